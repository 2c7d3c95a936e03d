#pragma once
// An Operation decides what a long change of a cluster does next. It does no I/O; OperationRunner
// inspects the cluster for it, and carries out its actions. All that must outlast an interruption
// is in the cluster, so a new Operation continues where an old one has stopped.

#include "core/client/operations/balance.hpp"
#include "core/client/operations/inspector.hpp"
#include "core/client/operations/throttle.hpp"

#include <variant>

namespace glasslog::client::operations {

namespace actions {

struct Wait {
    enum class For : std::uint8_t {
        controller,
        agreement,       // the brokers have different metadata
        broker,          // `node` is down
        voter,           // `node` lags
        in_sync,         // `count` partitions lack in-sync replicas, such as `partition` on `node`
        copies,          // `count` partitions are moving, with `bytes` left
        hidden_replica,  // `node` has `partition`, which the metadata does not show there
        restart,         // `node` is restarting
    };

    For what = For::agreement;
    NodeId node = no_node;
    TopicPartition partition = {};
    std::size_t count = 0;
    std::int64_t bytes = 0;

    friend bool operator==(const Wait&, const Wait&) = default;
};

struct Cordon {
    NodeId broker;
    bool is_on = true;
    bool is_down = false;  // then another broker takes the request
};

// The throttle is changed first. A partition without a target returns to its previous replicas.
struct Move {
    ThrottleChanges throttle = {};
    std::map<TopicPartition, std::optional<std::vector<NodeId>>> targets = {};
};

struct ElectPreferred {};

struct Unregister {
    NodeId broker;
};

struct Restart {
    NodeId node;
    std::string host;
};

struct Finish {};

}  // namespace actions

using Action = std::variant<actions::Wait,
                            actions::Cordon,
                            actions::Move,
                            actions::ElectPreferred,
                            actions::Unregister,
                            actions::Restart,
                            actions::Finish,
                            TooFewBrokers>;

class Operation {
public:
    virtual ~Operation() = default;

    // `now` has no controller_error.
    virtual Action next(const Inspection& now) = 0;

    // Reports that the last action has succeeded. Without this call, its outcome is unknown.
    virtual void confirm(const Action& action) = 0;
};

// Metadata omits the topics that the user may not describe, but DescribeLogDirs does not. Without
// this check, a broker with the only replica of such a topic would seem to be dispensable.
std::optional<actions::Wait> find_hidden_replica(const Inspection& now);

}  // namespace glasslog::client::operations
