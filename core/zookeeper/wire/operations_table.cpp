#include "core/zookeeper/wire/operations.hpp"

#include <algorithm>

namespace glasslog::zookeeper {
namespace {

constexpr auto operation_table() {
    using enum Field;
    constexpr bool logged = true;
    constexpr bool local = false;
    return std::to_array<Operation>({
        {OpCode::get_data, "getData", local, {path, watch}, {data, stat}},
        {OpCode::set_data, "setData", logged, {path, data, version}, {stat}},
        {OpCode::create, "create", logged, {path, data, acl, mode}, {path}},
        {OpCode::remove, "delete", logged, {path, version}, {}},
        {OpCode::exists, "exists", local, {path, watch}, {stat}},
        {OpCode::ping, "ping", local, {}, {}},
        {OpCode::notification, "notification", local, {}, {number, state, path}},
        {OpCode::multi, "multi", logged, {parts}, {parts}},
        {OpCode::check, "check", local, {path, version}, {}},
        {OpCode::get_children, "getChildren", local, {path, watch}, {names}},
        {OpCode::get_children2, "getChildren2", local, {path, watch}, {names, stat}},
        {OpCode::get_acl, "getACL", local, {path}, {acl, stat}},
        {OpCode::set_acl, "setACL", logged, {path, acl, version}, {stat}},
        {OpCode::sync, "sync", logged, {path}, {path}},
        {OpCode::create2, "create2", logged, {path, data, acl, mode}, {path, stat}},
        {OpCode::reconfig, "reconfig", logged, {text, text, text, zxid}, {data, stat}},
        {OpCode::check_watches, "checkWatches", local, {path, mode}, {}},
        {OpCode::remove_watches, "removeWatches", local, {path, mode}, {}},
        {OpCode::create_container,
         "createContainer",
         logged,
         {path, data, acl, mode},
         {path, stat}},
        {OpCode::create_ttl, "createTTL", logged, {path, data, acl, mode, ttl}, {path, stat}},
        {OpCode::multi_read, "multiRead", local, {parts}, {parts}},
        {OpCode::auth, "auth", local, {mode, text, data}, {}},
        {OpCode::set_watches, "setWatches", local, {zxid, watches, watches, watches}, {}},
        {OpCode::sasl, "sasl", local, {data}, {data}},
        {OpCode::get_ephemerals, "getEphemerals", local, {data}, {names}},
        {OpCode::get_all_children_number, "getAllChildrenNumber", local, {path}, {number}},
        {OpCode::set_watches2,
         "setWatches2",
         local,
         {zxid, watches, watches, watches, watches, watches},
         {}},
        {OpCode::add_watch, "addWatch", local, {path, mode}, {number}},
        {OpCode::who_am_i, "whoAmI", local, {}, {identities}},
        {OpCode::close_session, "closeSession", logged, {}, {}},
    });
}

}  // namespace

const Operation* find_operation(OpCode op) {
    static constexpr auto table = operation_table();
    const auto found = std::ranges::find(table, op, &Operation::op);
    return found == table.end() ? nullptr : &*found;
}

}  // namespace glasslog::zookeeper
