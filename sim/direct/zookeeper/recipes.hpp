#pragma once

// What clients build on ZooKeeper: a lock, and a model of Kafka's controller election. A recipe
// returns the request that it sends next, and is given the reply.

#include "sim/direct/zookeeper/options.hpp"
#include "sim/properties/zookeeper/tree_model.hpp"

namespace glasslog::sim::zk {

// Whether a receiver rejects what comes with an older token or epoch than it has seen.
enum class Fencing : std::uint8_t { checked, ignored };

constexpr Fencing fencing_unless(bool is_ignored) {
    return is_ignored ? Fencing::ignored : Fencing::checked;
}

inline constexpr const char* lock_path = "/lock";
inline constexpr const char* controller_path = "/controller";
inline constexpr const char* controller_epoch_path = "/controller_epoch";
inline constexpr const char* partition_state_path = "/state";

// The lock of "ZooKeeper Recipes and Solutions": a queue of ephemeral sequential znodes, in which
// each client watches the one before its own. Their names contain the session, so that a client
// finds its znode if the reply to `create` was lost. The recipe ends with its session.
class LockRecipe {
public:
    std::optional<Request> acquire(SessionId session);
    std::optional<Request> release();
    std::optional<Request> on_reply(const Request& request, const Reply& reply);
    std::optional<Request> on_event(const WatchEvent& event);
    std::optional<Request> on_reconnection();

    // Returns the czxid of its znode, while the client believes that it holds the lock.
    const std::optional<Zxid>& token() const { return token_; }

private:
    Request look_at(std::vector<std::string> queue);

    bool is_queued_ = false;
    std::string prefix_;
    std::string own_;
    std::string awaited_;  // the znode that it watches
    std::optional<Zxid> token_;
};

// A broker becomes the controller by creating /controller and raising /controller_epoch in one
// multi. Here the epoch is the version of that znode. Every write of the controller checks it: as
// in Kafka, a controller can continue on a new session before it notices that the old one has
// expired.
class ElectionRecipe {
public:
    // Resigns first, if it has won with another session.
    std::optional<Request> run(SessionId session);
    std::optional<Request> write(Fencing fencing) const;
    std::optional<Request> on_reply(const Request& request, const Reply& reply);

    // Returns the controller epoch, while the broker believes that it is the controller.
    const std::optional<std::int32_t>& epoch() const { return epoch_; }

private:
    SessionId session_;  // the one that it had in the last election
    std::optional<std::int32_t> epoch_;
};

// The resource that a lock protects, or a broker that a controller directs.
class Fence {
public:
    bool accepts(std::int64_t token, Fencing fencing);

private:
    std::int64_t highest_ = 0;
};

}  // namespace glasslog::sim::zk
