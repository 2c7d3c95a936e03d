#pragma once

// Decides the properties of locks and of controllers that a znode elects, which
// sim/specification/zookeeper.hpp states. A result describes a violation, and is empty while the
// property holds.

#include "sim/properties/zookeeper/tree_model.hpp"

namespace glasslog::sim::zk {

// --- lock-exclusion

// A client can be paused while it holds the lock, so the resource needs a fencing token: the czxid
// of the holder's znode.
// Each lock needs its own object.
class LockExclusion {
public:
    // The reply with zxid `at` has shown a client that it holds the lock with the znode `path`.
    // Replies can be late, so grants are reported in any order.
    std::optional<std::string> see_granted(const TreeModel& model,
                                           const std::string& path,
                                           Zxid at);

    // The resource has accepted a write from the holder with this token.
    std::optional<std::string> see_accepted(Zxid token);

private:
    struct Grant {
        std::string path;
        Zxid token;
        Zxid at;
    };

    static bool holds(const TreeModel& model, const Grant& grant, Zxid at);

    std::vector<Grant> grants_;
    Zxid accepted_;
};

// --- controller-fencing, controller-exclusion

// Watches one broker.
class ControllerFencing {
public:
    std::optional<std::string> see_accepted(std::int32_t epoch);

private:
    std::int32_t accepted_ = 0;
};

// Checks that each controller epoch has one winner.
class SoleController {
public:
    std::optional<std::string> see_elected(SessionId session, std::int32_t epoch);

private:
    std::map<std::int32_t, SessionId> winners_;  // by epoch
};

// A controller's write is committed. Both epochs are text, as in the znodes.
std::optional<std::string> written_in_own_epoch(std::string_view own, std::string_view current);

}  // namespace glasslog::sim::zk
