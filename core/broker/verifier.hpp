#pragma once

// Verifier: before the first batch of a transaction is appended to a partition, asks the
// transaction coordinator whether the partition belongs to the transaction, or has it added.
// Otherwise a late batch could begin a transaction that no marker ends. One for each reactor, for
// its partitions. Source: KIP-890; docs/explanation/transactions.md.

#include "core/metadata/driver/broker_channel.hpp"
#include "core/replication/requests.hpp"
#include "core/runtime/gate.hpp"

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::broker {

class Reactor;

// A producer that is about to write to a partition.
struct PendingWrite {
    replication::PartitionId partition;
    std::uint64_t connection = 0;
    // The partitions of a request share these bytes. A write without an id only waits for its turn.
    std::optional<Bytes> transactional_id = {};
    ProducerId producer_id{-1};
    ProducerEpoch producer_epoch{-1};
    Sequence base_sequence{0};
    bool adds_partition = false;  // transaction.version 2: the producer has not added it itself
};

class Verifier {
public:
    using Done = UniqueFunction<void(replication::VerifyReply)>;

    explicit Verifier(Reactor& reactor);
    ~Verifier();

    // Calls `done` in the order of the calls for the same connection and partition; inside this
    // call if the transaction is open in the partition and nothing waits. Errors: those of the
    // partition; those of AddPartitionsToTxn, with INVALID_PRODUCER_EPOCH for PRODUCER_FENCED and
    // TRANSACTION_ABORTABLE for INVALID_TXN_STATE; COORDINATOR_LOAD_IN_PROGRESS if it is worth
    // asking again.
    void verify(PendingWrite write, Done done);

    // If true, every further write of the connection to the partition must go through verify().
    // Otherwise a producer's second batch would overtake its first, which still waits for the
    // coordinator.
    bool is_waiting(const replication::PartitionId& partition, std::uint64_t connection) const {
        return !queues_.empty() && queues_.contains({partition, connection});
    }

private:
    using Key = std::pair<replication::PartitionId, std::uint64_t>;  // a partition and a connection

    struct Waiting {
        PendingWrite write;
        Done done;
    };

    // Only the first write is being verified.
    struct Queue {
        std::deque<Waiting> waiting;
        replication::Guard guard;
        Instant began;
        runtime::Timer retry;
    };

    std::optional<replication::VerifyReply> begin(const Key& key);
    void finish(const Key& key, replication::VerifyReply reply);
    void ask_soon(const Key& key);
    void ask_all();
    void ask(std::vector<Key> keys);
    void answered(const Key& key, protocol::WireError error);

    Reactor& reactor_;
    metadata::BrokerChannel channel_;
    std::map<Key, Queue> queues_;
    std::vector<Key> unsent_;
    std::size_t waiting_count_ = 0;
    std::uint64_t last_guard_ = 0;
    runtime::Gate gate_;
};

}  // namespace glasslog::broker
