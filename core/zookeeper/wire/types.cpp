#include "core/zookeeper/wire/types.hpp"

#include "core/zookeeper/wire/operations.hpp"

#include <fmt/format.h>

namespace glasslog::zookeeper {

std::string name(OpCode op) {
    if (op == OpCode::connect) return "connect";
    const Operation* const operation = find_operation(op);
    return operation ? std::string(operation->name) : fmt::to_string(static_cast<int>(op));
}

std::string name(Error error) {
    switch (error) {
        case Error::ok:
            return "OK";
        case Error::runtime_inconsistency:
            return "RuntimeInconsistency";
        case Error::connection_loss:
            return "ConnectionLoss";
        case Error::marshalling_error:
            return "MarshallingError";
        case Error::unimplemented:
            return "Unimplemented";
        case Error::bad_arguments:
            return "BadArguments";
        case Error::new_config_no_quorum:
            return "NewConfigNoQuorum";
        case Error::reconfig_in_progress:
            return "ReconfigInProgress";
        case Error::no_node:
            return "NoNode";
        case Error::no_auth:
            return "NoAuth";
        case Error::bad_version:
            return "BadVersion";
        case Error::no_children_for_ephemerals:
            return "NoChildrenForEphemerals";
        case Error::node_exists:
            return "NodeExists";
        case Error::not_empty:
            return "NotEmpty";
        case Error::session_expired:
            return "SessionExpired";
        case Error::invalid_acl:
            return "InvalidACL";
        case Error::auth_failed:
            return "AuthFailed";
        case Error::session_moved:
            return "SessionMoved";
        case Error::not_read_only:
            return "NotReadOnly";
        case Error::no_watcher:
            return "NoWatcher";
        case Error::reconfig_disabled:
            return "ReconfigDisabled";
        case Error::sasl_required:
            return "SessionClosedRequireAuth";
        case Error::quota_exceeded:
            return "QuotaExceeded";
        case Error::throttled:
            return "ThrottledOp";
    }
    return fmt::to_string(static_cast<int>(error));
}

std::string name(EventType type) {
    switch (type) {
        case EventType::created:
            return "NodeCreated";
        case EventType::deleted:
            return "NodeDeleted";
        case EventType::data_changed:
            return "NodeDataChanged";
        case EventType::children_changed:
            return "NodeChildrenChanged";
    }
    return fmt::to_string(static_cast<int>(type));
}

std::string hex(Zxid zxid) {
    return fmt::format("0x{:x}", static_cast<std::uint64_t>(zxid.value()));
}

std::string hex(SessionId session) {
    return hex(Zxid(session.value()));
}

const std::vector<Acl>& open_acl() {
    static const std::vector<Acl> acl{{all_permissions, {"world", "anyone"}}};
    return acl;
}

}  // namespace glasslog::zookeeper
