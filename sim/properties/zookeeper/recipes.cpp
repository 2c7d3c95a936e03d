#include "sim/properties/zookeeper/recipes.hpp"

#include <fmt/format.h>

#include <utility>

namespace glasslog::sim::zk {

std::optional<std::string> LockExclusion::see_granted(const TreeModel& model,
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

std::optional<std::string> LockExclusion::see_accepted(Zxid token) {
    if (token < accepted_)
        return fmt::format("the resource accepts a write of holder {} after one of holder {}",
                           hex(token),
                           hex(accepted_));
    accepted_ = token;
    return std::nullopt;
}

bool LockExclusion::holds(const TreeModel& model, const Grant& grant, Zxid at) {
    const TreeModel::Znode* const znode = model.find(grant.path, at);
    return grant.at <= at && znode != nullptr && znode->stat.czxid == grant.token;
}

std::optional<std::string> ControllerFencing::see_accepted(std::int32_t epoch) {
    if (epoch < accepted_)
        return fmt::format("a broker accepts a request of controller epoch {} after one of {}",
                           epoch,
                           accepted_);
    accepted_ = epoch;
    return std::nullopt;
}

std::optional<std::string> SoleController::see_elected(SessionId session, std::int32_t epoch) {
    const SessionId first = winners_.try_emplace(epoch, session).first->second;
    if (first == session) return std::nullopt;
    return fmt::format("sessions {} and {} both win epoch {}", hex(first), hex(session), epoch);
}

std::optional<std::string> written_in_own_epoch(std::string_view own, std::string_view current) {
    if (own == current) return std::nullopt;
    return fmt::format("the controller of epoch {} writes in epoch {}", own, current);
}

}  // namespace glasslog::sim::zk
