#include "sim/properties/zookeeper/watch_before_value.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim::zk {
namespace {

std::string event_text(const WatchEvent& event) {
    return fmt::format("{} {}", name(event.type), event.path);
}

// Whether an event ends a watch of this type on its path.
bool ends_watch(EventType event, WatchType type) {
    if (type == WatchType::children)
        return event == EventType::children_changed || event == EventType::deleted;
    return type <= WatchType::exists && event != EventType::children_changed;
}

// The event that a watch has missed since `since`. A znode that was created and deleted in between
// is not reported, as in ZooKeeper.
std::optional<EventType> missed_event(WatchType type, const TreeModel::Znode* znode, Zxid since) {
    if (type > WatchType::children) return std::nullopt;
    if (type == WatchType::exists) return znode ? std::optional(EventType::created) : std::nullopt;
    if (znode == nullptr) return EventType::deleted;
    if (type == WatchType::data && znode->stat.mzxid > since) return EventType::data_changed;
    if (type == WatchType::children && znode->stat.pzxid > since)
        return EventType::children_changed;
    return std::nullopt;
}

// selector: the type in a removeWatches request.
bool is_selected(std::int32_t selector, WatchType type) {
    constexpr std::array<std::int32_t, zookeeper::watch_type_count> by_type{2, 2, 1, 4, 5};
    return selector == 3 || selector == by_type.at(static_cast<std::size_t>(type));
}

}  // namespace

std::optional<std::string> WatchBeforeValue::see_event(const TreeModel& model,
                                                       const WatchEvent& event) {
    if (event.zxid < Zxid(0)) {
        at_once_.push_back(event);
        std::erase_if(carried_, [&](const Watch& watch) {
            return watch.second == event.path && ends_watch(event.type, watch.first);
        });
        return std::nullopt;
    }
    advance(model, event.zxid);
    // The order in which the end of a session deletes its znodes is not specified.
    const auto found = std::ranges::find(due_, event);
    if (found == due_.end())
        return fmt::format("the client receives {} of zxid {}, which none of its watches reports",
                           event_text(event),
                           hex(event.zxid));
    if (due_.front().zxid < event.zxid)
        return fmt::format("the client receives {} before {}",
                           event_text(event),
                           event_text(due_.front()));
    due_.erase(found);
    return std::nullopt;
}

std::optional<std::string> WatchBeforeValue::see_reply(const TreeModel& model,
                                                       const Request& request,
                                                       const Reply& reply) {
    advance(model, reply.zxid);
    if (!due_.empty() && due_.front().zxid <= reply.zxid)
        return fmt::format("the client receives a reply with zxid {}, but not {} of zxid {}",
                           hex(reply.zxid),
                           event_text(due_.front()),
                           hex(due_.front().zxid));
    if (request.op == OpCode::set_watches || request.op == OpCode::set_watches2)
        return restore(model, request, reply.zxid);
    // Only setWatches causes events without a zxid, and they come just before its reply.
    if (const auto stray = std::exchange(at_once_, {}); !stray.empty())
        return fmt::format("the client receives {} without a zxid, but has not set watches again",
                           event_text(stray.front()));
    if (request.op == OpCode::ping && !carried_.empty()) return std::nullopt;
    if (!carried_.empty())
        return fmt::format("the watch on {} is not set again", carried_.begin()->second);
    seen_ = reply.zxid;
    set(request, reply);
    return std::nullopt;
}

// A watch whose event was lost with the connection is set again by the client, and then checked
// like all others in the setWatches request.
void WatchBeforeValue::see_disconnect() {
    carried_.merge(watches_);
    watches_.clear();
    due_.clear();
    at_once_.clear();
}

void WatchBeforeValue::advance(const TreeModel& model, Zxid upto) {
    const std::vector<WatchEvent>& changes = model.changes();
    // The next server may be behind the last event.
    while (watches_.empty() && next_change_ > 0 && changes[next_change_ - 1].zxid > upto)
        --next_change_;
    for (; next_change_ < changes.size() && changes[next_change_].zxid <= upto; ++next_change_) {
        if (!watches_.empty() && fires(changes[next_change_]))
            due_.push_back(changes[next_change_]);
    }
}

bool WatchBeforeValue::fires(const WatchEvent& change) {
    bool has_fired = watches_.contains({WatchType::persistent, change.path});
    for (const WatchType type : {WatchType::data, WatchType::exists, WatchType::children}) {
        if (ends_watch(change.type, type)) has_fired |= watches_.erase({type, change.path}) > 0;
    }
    if (change.type == EventType::children_changed) return has_fired;
    for (std::string path = change.path;; path = parent_of(path)) {
        has_fired |= watches_.contains({WatchType::recursive, path});
        if (path == "/") return has_fired;
    }
}

void WatchBeforeValue::set(const Request& request, const Reply& reply) {
    const OpCode op = request.op;
    if (op == OpCode::exists && request.watch && reply.error == Error::no_node)
        watches_.emplace(WatchType::exists, request.path);
    if (reply.error != Error::ok) return;
    const bool lists = op == OpCode::get_children || op == OpCode::get_children2;
    if (request.watch)
        watches_.emplace(lists ? WatchType::children : WatchType::data, request.path);
    if (op == OpCode::add_watch)
        watches_.emplace(request.mode == 0 ? WatchType::persistent : WatchType::recursive,
                         request.path);
    if (op == OpCode::remove_watches)
        std::erase_if(watches_, [&](const Watch& watch) {
            return watch.second == request.path && is_selected(request.mode, watch.first);
        });
    if (op != OpCode::multi_read) return;
    for (std::size_t i = 0; i < std::min(request.parts.size(), reply.parts.size()); ++i)
        set(request.parts[i], reply.parts[i]);
}

std::optional<std::string> WatchBeforeValue::restore(const TreeModel& model,
                                                     const Request& request,
                                                     Zxid at) {
    // A client that claims a newer zxid than that of its last reply would miss changes.
    const Zxid since = std::min(request.zxid, seen_);
    std::set<std::string> expected;
    for (std::size_t i = 0; i < request.watches.size(); ++i) {
        const auto type = static_cast<WatchType>(i);
        for (const std::string& path : request.watches[i]) {
            carried_.erase({type, path});
            const auto missed = missed_event(type, model.find(path, at), since);
            if (missed) expected.insert(event_text({*missed, path, at}));
            if (!missed) watches_.emplace(type, path);
        }
    }
    std::set<std::string> received;
    for (const WatchEvent& event : std::exchange(at_once_, {}))
        received.insert(event_text(event));
    if (carried_.empty()) seen_ = at;
    if (received == expected) return std::nullopt;
    return fmt::format("setWatches at zxid {} reports [{}], but the client has missed [{}]",
                       hex(at),
                       fmt::join(received, ", "),
                       fmt::join(expected, ", "));
}

}  // namespace glasslog::sim::zk
