#pragma once

// Z7 "lock_exclusion": a client gets a lock only after the znode of the previous holder is gone,
// and the protected resource accepts nothing from a holder after it has accepted something from a
// later one. A client can be paused while it holds the lock, so the resource needs a fencing token:
// the czxid of the holder's znode.

#include "sim/properties/zookeeper/tree_model.hpp"

#include <fmt/format.h>

namespace glasslog::sim::zk {

// For one lock.
class LockExclusion {
public:
    // The reply with zxid `at` has shown a client that it holds the lock with the znode `path`.
    // Replies can be late, so grants are reported in any order.
    std::optional<std::string> see_granted(const TreeModel& model,
                                           const std::string& path,
                                           Zxid at) {
        const TreeModel::Znode* const znode = model.find(path, at);
        if (znode == nullptr)
            return fmt::format("a client gets the lock with {}, which does not exist", path);
        const Grant grant{path, znode->stat.czxid, at};
        for (const Grant& other : grants_) {
            if (other.token == grant.token) continue;
            if (!holds(model, other, at) && !holds(model, grant, other.at)) continue;
            return fmt::format("{} and {} hold the lock at the same time", other.path, path);
        }
        grants_.push_back(grant);
        return std::nullopt;
    }

    // The resource has accepted a write from the holder with this token.
    std::optional<std::string> see_accepted(Zxid token) {
        if (token < accepted_)
            return fmt::format("the resource accepts a write of holder {} after one of holder {}",
                               hex(token),
                               hex(accepted_));
        accepted_ = token;
        return std::nullopt;
    }

private:
    struct Grant {
        std::string path;
        Zxid token;
        Zxid at;
    };

    static bool holds(const TreeModel& model, const Grant& grant, Zxid at) {
        const TreeModel::Znode* const znode = model.find(grant.path, at);
        return grant.at <= at && znode != nullptr && znode->stat.czxid == grant.token;
    }

    std::vector<Grant> grants_;
    Zxid accepted_;
};

}  // namespace glasslog::sim::zk
