#pragma once

// The theorems of a controller that is elected by a znode.
//
// M9 "controller_fencing": a broker that has accepted a request of one controller epoch accepts
// none of an earlier epoch.
//
// M13 "controller_exclusion": each epoch has at most one controller, and only writes of the
// controller of the current epoch reach the tree.

#include "sim/properties/zookeeper/tree_model.hpp"

#include <fmt/format.h>

namespace glasslog::sim::zk {

// For one broker.
class ControllerFencing {
public:
    std::optional<std::string> see_accepted(std::int32_t epoch) {
        if (epoch < accepted_)
            return fmt::format("a broker accepts a request of controller epoch {} after one of {}",
                               epoch,
                               accepted_);
        accepted_ = epoch;
        return std::nullopt;
    }

private:
    std::int32_t accepted_ = 0;
};

class SoleController {
public:
    std::optional<std::string> see_elected(SessionId session, std::int32_t epoch) {
        const SessionId first = winners_.try_emplace(epoch, session).first->second;
        if (first == session) return std::nullopt;
        return fmt::format("sessions {} and {} both win epoch {}", hex(first), hex(session), epoch);
    }

private:
    std::map<std::int32_t, SessionId> winners_;  // by epoch
};

// A controller's write is committed. Both epochs are text, as in the znodes.
inline std::optional<std::string> written_in_own_epoch(std::string_view own,
                                                       std::string_view current) {
    if (own == current) return std::nullopt;
    return fmt::format("the controller of epoch {} writes in epoch {}", own, current);
}

}  // namespace glasslog::sim::zk
