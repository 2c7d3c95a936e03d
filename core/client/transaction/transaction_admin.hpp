#pragma once

// Admin client for transactions: their state at the coordinators and in the partitions, and two
// ways to abort them. Source: KIP-664.

#include "core/client/group/coordinator_link.hpp"
#include "core/client/retries.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace glasslog::client {

// A transactional id, as ListTransactions returns it.
struct TransactionSummary {
    std::string transactional_id;
    ProducerId producer_id;
    std::string state;  // "Empty", "Ongoing", "PrepareCommit", ...
    NodeId coordinator = no_node;
};

// partitions: those of the open transaction.
struct TransactionDescription {
    TransactionSummary summary;
    ProducerEpoch epoch;
    Duration timeout;
    std::optional<WallTime> start;  // when the last transaction began
    std::set<TopicPartition> partitions;
};

// What the leader of a partition stores about an idempotent or transactional producer.
struct PartitionProducer {
    TopicPartition partition;
    ProducerId producer_id;
    ProducerEpoch epoch;
    Sequence last_sequence;
    WallTime last_write;
    std::int32_t coordinator_epoch = -1;  // the epoch in its last marker
    std::optional<Offset> open_from;      // the first offset of its open transaction
};

// These three are sent to one broker, which must be in the view of the cluster.
void list_transactions(Retries& retries,
                       NodeId broker,
                       ClientDone<std::vector<TransactionSummary>> done);
void describe_producers(Retries& retries,
                        NodeId leader,
                        const std::set<TopicPartition>& partitions,
                        ClientDone<std::vector<PartitionProducer>> done);

// Appends an abort marker without the coordinator. Only for a hanging transaction: any other one
// could still commit in its other partitions.
void abort_in_partition(Retries& retries,
                        NodeId leader,
                        const PartitionProducer& producer,
                        ClientDone<void> done);

// The calls for one transactional id. They are retried like those of Admin.
class TransactionAdmin {
public:
    TransactionAdmin(Cluster& cluster, const std::string& transactional_id);

    // Error: TRANSACTIONAL_ID_NOT_FOUND.
    void describe(ClientDone<TransactionDescription> done);

    // Starts a new epoch, as a new producer with this transaction timeout would. This fences the
    // present producer and aborts its open transaction. Completes when the markers are written.
    void fence(Duration transaction_timeout, ClientDone<void> done);

private:
    template <typename Out, typename Request>
    void ask(const Request& request, ClientDone<Out> done);

    std::string transactional_id_;
    Retries retries_;
    CoordinatorLink link_;
};

}  // namespace glasslog::client
