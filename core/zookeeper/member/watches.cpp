#include "core/zookeeper/member/watches.hpp"

#include "core/zookeeper/wire/path.hpp"
#include "core/zookeeper/wire/watch_rules.hpp"

#include <algorithm>

namespace glasslog::zookeeper {
namespace {

std::size_t watch_bytes(const WatchEntry& watch) {
    return 160 + 2 * watch.path.size();
}

}  // namespace

bool Watches::add(const WatchEntry& watch) {
    if (!by_path_.insert(watch).second) return false;
    Owned& owned = by_connection_[watch.connection];
    owned.watches.emplace(watch.path, watch.type);
    owned.bytes += watch_bytes(watch);
    bytes_ += watch_bytes(watch);
    if (watch.type == WatchType::recursive) ++recursive_count_;
    return true;
}

bool Watches::remove(const WatchEntry& watch) {
    if (by_path_.erase(watch) == 0) return false;
    Owned& owned = by_connection_.at(watch.connection);
    owned.watches.erase({watch.path, watch.type});
    owned.bytes -= watch_bytes(watch);
    if (owned.watches.empty()) by_connection_.erase(watch.connection);
    bytes_ -= watch_bytes(watch);
    if (watch.type == WatchType::recursive) --recursive_count_;
    return true;
}

std::vector<WatchEntry> Watches::fired_by(EventType type, std::string_view path) const {
    std::vector<WatchEntry> fired;
    if (by_path_.empty()) return fired;
    for (std::string_view watched = path; !watched.empty(); watched = parent_of(watched)) {
        auto at = by_path_.lower_bound({std::string(watched), ConnectionId(0)});
        for (; at != by_path_.end() && at->path == watched; ++at) {
            const bool is_in_reach = watched == path || at->type == WatchType::recursive;
            if (is_in_reach && is_fired_by(at->type, type)) fired.push_back(*at);
        }
        if (recursive_count_ == 0) break;
    }
    std::ranges::stable_sort(fired, {}, &WatchEntry::connection);
    return fired;
}

std::vector<WatchEntry> Watches::of(ConnectionId connection) const {
    std::vector<WatchEntry> watches;
    const auto found = by_connection_.find(connection);
    if (found == by_connection_.end()) return watches;
    for (const auto& [path, type] : found->second.watches)
        watches.push_back({path, connection, type});
    return watches;
}

std::size_t Watches::bytes_of(ConnectionId connection) const {
    const auto found = by_connection_.find(connection);
    return found == by_connection_.end() ? 0 : found->second.bytes;
}

}  // namespace glasslog::zookeeper
