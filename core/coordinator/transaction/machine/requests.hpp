#pragma once

// Requests to the coordinator of a transactional id, and their responses. They are independent of
// the versions on the wire.

#include "core/coordinator/transaction/machine/transaction.hpp"
#include "core/protocol/errors.hpp"

#include <variant>
#include <vector>

namespace glasslog::coordinator::transaction {

using protocol::WireError;

// Returns the Producer. A running producer that wants a new epoch for itself sends its id and epoch
// as `current` (KIP-360).
struct InitProducer {
    std::int32_t timeout_ms = 0;
    std::optional<Producer> current;
};

// Who adds partitions, and how.
enum class Addition : std::uint8_t {
    by_producer,  // AddPartitionsToTxn up to version 3
    for_offsets,  // AddOffsetsToTxn
    by_leader,    // for the first write to a partition (KIP-890)
    verify_only,  // by the leader, if the producer adds its partitions itself
};

// Returns a WireError for all partitions, which is `none` on success, or PartitionErrors.
struct AddPartitions {
    Producer producer;
    Partitions partitions;
    Addition addition = Addition::by_producer;
};

// Returns the Producer for the next transaction. `bumps_epoch` is set from version 5 of EndTxn on.
struct EndTransaction {
    Producer producer;
    bool commits = false;
    bool bumps_epoch = false;
};

// Returns the Transaction. After the decision it has only the partitions that lack their marker.
struct Describe {};

// Returns the Listing of one partition of __transaction_state.
struct List {};

struct Request {
    std::string id;
    std::variant<InitProducer, AddPartitions, EndTransaction, Describe, List> body;
    std::optional<ProducerId> unused_id;  // is set when repeating after NeedsProducerId
    std::string tenant = {};              // empty if a broker asks
};

// Nothing has changed. The request must be repeated with a newly allocated producer id.
struct NeedsProducerId {};

// The result for each partition of the request, by topic.
using PartitionErrors = std::map<std::string, std::map<PartitionIndex, WireError>>;

// `age_ms` counts from the start of the current or last transaction.
struct Listed {
    std::string id;
    ProducerId producer_id;
    Phase phase = Phase::empty;
    std::int64_t age_ms = 0;
};

using Listing = std::vector<Listed>;

using Response =
    std::variant<WireError, NeedsProducerId, Producer, PartitionErrors, Transaction, Listing>;

}  // namespace glasslog::coordinator::transaction
