#include "sim/direct/zookeeper/recipes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim::zk {

std::optional<Request> LockRecipe::acquire(SessionId session) {
    if (std::exchange(is_queued_, true)) return std::nullopt;
    prefix_ = fmt::format("{}/{}-", lock_path, hex(session));
    return zookeeper::get_children(lock_path);
}

std::optional<Request> LockRecipe::release() {
    if (!token_) return std::nullopt;
    token_.reset();
    is_queued_ = false;
    return zookeeper::remove(own_);
}

std::optional<Request> LockRecipe::on_reply(const Request& request, const Reply& reply) {
    if (request.op == OpCode::remove) return std::nullopt;
    if (request.op == OpCode::get_children2) return look_at(reply.names);
    if (request.op != OpCode::exists || reply.error != Error::ok)
        return zookeeper::get_children(lock_path);
    if (request.path == own_) {
        token_ = reply.stat.czxid;
    } else {
        awaited_ = request.path;
    }
    return std::nullopt;
}

Request LockRecipe::look_at(std::vector<std::string> queue) {
    for (std::string& name : queue)
        name = fmt::format("{}/{}", lock_path, name);
    std::ranges::sort(queue, {}, [](const std::string& path) {
        return path.substr(path.rfind('-'));
    });
    const auto own =
        std::ranges::find_if(queue, [this](const auto& path) { return path.starts_with(prefix_); });
    if (own == queue.end())
        return zookeeper::create(prefix_, "", zookeeper::CreateMode::ephemeral_sequential);
    own_ = *own;
    if (own == queue.begin()) return zookeeper::exists(own_);
    return zookeeper::exists(*std::prev(own), zookeeper::Watch::yes);
}

std::optional<Request> LockRecipe::on_event(const WatchEvent& event) {
    if (event.path != awaited_) return std::nullopt;
    awaited_.clear();
    return zookeeper::get_children(lock_path);
}

// A client that waits relies on its watch, which is set again.
std::optional<Request> LockRecipe::on_reconnection() {
    if (!is_queued_ || token_ || !awaited_.empty()) return std::nullopt;
    return zookeeper::get_children(lock_path);
}

std::optional<Request> ElectionRecipe::run(SessionId session) {
    if (std::exchange(session_, session) != session) epoch_.reset();
    if (epoch_) return std::nullopt;
    return zookeeper::get_data(controller_epoch_path);
}

std::optional<Request> ElectionRecipe::write(Fencing fencing) const {
    if (!epoch_) return std::nullopt;
    const std::int32_t version = fencing == Fencing::checked ? *epoch_ : zookeeper::any_version;
    return zookeeper::multi({zookeeper::check(controller_epoch_path, version),
                             zookeeper::set_data(partition_state_path, std::to_string(*epoch_))});
}

std::optional<Request> ElectionRecipe::on_reply(const Request& request, const Reply& reply) {
    if (request.op == OpCode::get_data && reply.error == Error::ok) {
        const std::int32_t version = reply.stat.version;
        return zookeeper::multi(
            {zookeeper::create(controller_path, "", zookeeper::CreateMode::ephemeral),
             zookeeper::set_data(controller_epoch_path, std::to_string(version + 1), version)});
    }
    if (reply.parts.size() != 2) return std::nullopt;
    const bool is_election = request.parts.front().op == OpCode::create;
    if (is_election && reply.first_error() == Error::ok) epoch_ = reply.parts.back().stat.version;
    if (!is_election && reply.first_error() == Error::bad_version) epoch_.reset();
    return std::nullopt;
}

bool Fence::accepts(std::int64_t token, Fencing fencing) {
    if (fencing == Fencing::checked && token < highest_) return false;
    highest_ = std::max(highest_, token);
    return true;
}

}  // namespace glasslog::sim::zk
