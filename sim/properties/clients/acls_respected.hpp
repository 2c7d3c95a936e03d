#pragma once

// acls-respected: nobody reads or writes what the ACLs of the broker forbade when the request
// arrived. This is the reference for it, which shares no code with metadata::Authorizer: it visits
// every ACL. Source: KIP-11, KIP-290, KIP-801.

#include "core/protocol/acl.hpp"

#include <span>

namespace glasslog::sim {

// wanted: a principal, an operation, and the type and name of a resource. Scenarios have no ACLs
// for single hosts.
inline bool reference_allows(std::span<const protocol::Acl> acls,
                             const protocol::Acl& wanted,
                             bool allows_without_acl) {
    using enum protocol::AclOperation;
    bool has_acl = false;
    bool is_allowed = false;
    for (const protocol::Acl& acl : acls) {
        const bool has_name = acl.pattern == protocol::PatternType::prefixed
                                  ? wanted.resource.starts_with(acl.resource)
                                  : acl.resource == wanted.resource || acl.resource == "*";
        if (acl.type != wanted.type || !has_name) continue;
        has_acl = true;
        if (acl.principal != wanted.principal && acl.principal != "User:*") continue;
        const protocol::AclOperation given = acl.operation;
        const bool is_named = given == all || given == wanted.operation;
        const bool is_implied =
            (wanted.operation == describe_configs && given == alter_configs) ||
            (wanted.operation == describe &&
             (given == read || given == write || given == remove || given == alter));
        if (acl.permission == protocol::Permission::deny && is_named) return false;
        if (acl.permission == protocol::Permission::allow && (is_named || is_implied))
            is_allowed = true;
    }
    return has_acl ? is_allowed : allows_without_acl;
}

}  // namespace glasslog::sim
