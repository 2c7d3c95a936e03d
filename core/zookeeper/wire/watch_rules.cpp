#include "core/zookeeper/wire/watch_rules.hpp"

namespace glasslog::zookeeper {

std::optional<WatchType> watch_set_by(const Request& request, Error result) {
    if (request.op == OpCode::add_watch && result == Error::ok)
        return request.mode == 0 ? WatchType::persistent : WatchType::recursive;
    if (!request.watch) return std::nullopt;
    if (request.op == OpCode::exists && result == Error::no_node) return WatchType::exists;
    if (result != Error::ok) return std::nullopt;
    const bool reads_data = request.op == OpCode::exists || request.op == OpCode::get_data;
    return reads_data ? WatchType::data : WatchType::children;
}

std::span<const WatchType> watch_types_of(std::int32_t mode) {
    const std::span<const WatchType> all = all_watch_types;
    if (mode == 1) return all.subspan(2, 1);
    if (mode == 2) return all.first(2);
    if (mode == 3) return all;
    if (mode == 4) return all.subspan(3, 1);
    if (mode == 5) return all.last(1);
    return {};
}

bool is_fired_by(WatchType watch, EventType event) {
    if (watch == WatchType::persistent || event == EventType::deleted) return true;
    return (watch == WatchType::children) == (event == EventType::children_changed);
}

const char* name(WatchType type) {
    constexpr std::array names{"data", "exists", "children", "persistent", "recursive"};
    return names.at(static_cast<std::size_t>(type));
}

}  // namespace glasslog::zookeeper
