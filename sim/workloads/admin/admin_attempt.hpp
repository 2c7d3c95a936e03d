#pragma once

// AdminAttempt: one try of one admin step, with the requests that Kafka's tools send for it. It has
// connections of its own and repeats nothing, so that the OperatorHistory learns the fate of each
// request.

#include "core/client/admin/admin.hpp"
#include "core/client/admin/group_admin.hpp"
#include "core/client/admin/quorum.hpp"
#include "core/client/admin/replicas.hpp"
#include "core/client/operations/operation_runner.hpp"
#include "core/client/transaction/transaction_admin.hpp"
#include "sim/history/operator_history.hpp"
#include "sim/language/scenario.hpp"

#include <cstdint>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::sim {

class Machines;

// A step whose roles are resolved. `node` is the server that its subject names, if it names one.
struct AdminOrder {
    AdminStep step;
    NodeId node = no_node;
};

// What all attempts of a run share.
struct AdminContext {
    const Scenario& setup;
    OperatorHistory& history;
    Machines* machines = nullptr;  // AdminQueue sets it

    // For each feature that a step has tried to lower, the highest level that it has had.
    std::map<std::string, std::int16_t> highest_levels = {};

    bool is_finished = false;  // the run has ended, and the operator undoes the hindrances
};

class AdminAttempt {
public:
    using Result = Expected<void, client::ClientError>;

    // Begins at once. `done` must not destroy the attempt.
    AdminAttempt(const runtime::Runtime& runtime,
                 const runtime::Endpoint& broker,
                 AdminOrder order,
                 AdminContext& context,
                 client::ClientDone<void> done);

    // Ends a rebalance, a drain or a rolling restart, as Ctrl-C does. Other steps go on.
    void interrupt();

private:
    using Producers = std::vector<client::PartitionProducer>;

    void send();

    void delete_records();
    void delete_records_before(Offset before);
    void move_replica();
    void elect(protocol::ElectionType type);
    void throttle();

    void delete_offsets();
    void find_offsets();
    void reset_offsets(const std::vector<client::ListedOffset>& listed);
    void remove_member();
    void set_group();

    void fence();
    void find_open_transactions();
    void ask_coordinators(Producers open, std::size_t load_index);
    void abort_if_still_open(const Producers& hanging);

    void set_quota();
    void change_voter();
    void read_feature();
    void set_feature(std::int16_t present);
    void issue_token();
    void renew_token(const Bytes& hmac);
    void operate(std::unique_ptr<client::operations::Operation> operation);
    void await_stop(NodeId node, client::ClientDone<void> done);

    const client::ClusterView& view() { return admin_.cluster().view(); }

    client::TopicPartition partition() const;

    // Returns the partitions of the step's topic, or all partitions if it has no topic.
    std::vector<client::TopicPartition> partitions();
    client::GroupAdmin& group();
    bool is_share_group() const;

    // These return callbacks. The first ends the attempt at an error, and otherwise calls `next`.
    template <typename Next>
    auto then(Next next);
    client::ClientDone<void> end();
    client::ClientDone<client::PartitionResults> end_by_partition();
    client::ClientDone<void> end_offset_change(OffsetChange change);

    // Sends a request whose response has one error code. `next` gets the response.
    template <typename Request, typename Next>
    void ask(const Request& request, Next next);

    runtime::Runtime runtime_;
    AdminStep step_;
    NodeId node_;
    AdminContext& context_;
    client::ClientDone<void> done_;
    client::Admin admin_;
    client::Retries retries_;
    std::optional<client::ReplicaAdmin> replicas_;
    std::optional<client::QuorumAdmin> quorum_;
    std::optional<client::GroupAdmin> group_;
    std::optional<client::CoordinatorLink> link_;
    std::list<client::TransactionAdmin> coordinators_;
    std::unique_ptr<client::operations::Operation> operation_;
    std::optional<client::operations::OperationRunner> runner_;
    runtime::Timer interruption_;
    runtime::Timer stop_check_;
    bool is_operating_ = false;
};

}  // namespace glasslog::sim
