// The requests that a server answers from its own tree.

#include "core/zookeeper/tree/acl.hpp"
#include "core/zookeeper/tree/tree.hpp"

#include <algorithm>

namespace glasslog::zookeeper {
namespace {

Reply read_znode(const Znodes& znodes, const Request& request, const Caller& caller) {
    const OpCode op = request.op;
    if (op == OpCode::exists && request.path.find('\0') != std::string::npos)
        return {.error = Error::bad_arguments};
    const Znode* const znode = znodes.find(request.path);
    if (znode == nullptr) return {.error = Error::no_node};
    // `exists` needs the permission, too: its Stat would show a stranger the size, the owner and
    // every change of a protected znode. Each part of a multiRead passes through here, so it is no
    // way around an ACL. The test `NoReadPassesAnAcl` checks it.
    const bool is_permitted =
        caller.skips_acl || permits(znode->acl, Permission::read, caller.identities) ||
        (op == OpCode::get_acl && permits(znode->acl, Permission::admin, caller.identities));
    if (!is_permitted) return {.error = Error::no_auth};
    Reply reply{.stat = znode->stat()};
    if (op == OpCode::get_data) reply.data = znode->data;
    if (op == OpCode::get_acl) reply.acl = visible_acl(znode->acl, caller.identities);
    if (op == OpCode::get_children || op == OpCode::get_children2)
        reply.names = znodes.children_of(request.path);
    if (op == OpCode::get_all_children_number)
        znodes.for_each_below(request.path,
                              [&](std::string_view, const Znode&) { ++reply.number; });
    return reply;
}

Reply read_many(const Znodes& znodes, const Request& request, const Caller& caller) {
    Reply reply;
    std::int64_t bytes = 0;
    for (const Request& part : request.parts) {
        const bool is_allowed = part.op == OpCode::get_data || part.op == OpCode::get_children;
        if (!is_allowed || bytes > multi_read_bytes_max) return {.error = Error::marshalling_error};
        Reply& result = reply.parts.emplace_back(read_znode(znodes, part, caller));
        result.op = result.error == Error::ok ? part.op : OpCode::error;
        bytes += bytes_of(result.data);
        for (const std::string& child : result.names)
            bytes += std::ssize(child) + 4;
    }
    return reply;
}

Reply read_ephemerals(const Znodes& znodes, const Request& request, const Caller& caller) {
    Reply reply{.names = znodes.ephemerals_of(caller.session)};
    const std::string prefix = request.data.value_or("");
    std::erase_if(reply.names, [&](const std::string& path) { return !path.starts_with(prefix); });
    return reply;
}

}  // namespace

Reply Tree::read(const Request& request, const Caller& caller) const {
    const auto reader = request.op == OpCode::multi_read       ? read_many
                        : request.op == OpCode::get_ephemerals ? read_ephemerals
                                                               : read_znode;
    Reply reply = reader(state_.znodes, request, caller);
    reply.op = request.op;
    reply.xid = request.xid;
    reply.zxid = state_.zxid;
    return reply;
}

}  // namespace glasslog::zookeeper
