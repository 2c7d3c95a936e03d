#pragma once

// Access control entries (ACLs), with the numbers and names that Kafka has for their parts.
// Sources: KIP-11, KIP-140, KIP-290.

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace glasslog::protocol {

// In these four enums, `any` occurs only in filters.
enum class ResourceType : std::int8_t {
    any = 1,
    topic,
    group,
    cluster,
    transactional_id,
    delegation_token,
    user
};

// match: in a filter, all patterns that apply to its name.
enum class PatternType : std::int8_t { any = 1, match, literal, prefixed };

enum class AclOperation : std::int8_t {
    any = 1,
    all,
    read,
    write,
    create,
    remove,  // Delete
    alter,
    describe,
    cluster_action,
    describe_configs,
    alter_configs,
    idempotent_write,
    create_tokens,
    describe_tokens,
    two_phase_commit
};

enum class Permission : std::int8_t { any = 1, deny, allow };

inline constexpr std::string_view cluster_resource = "kafka-cluster";

// "Topic", "DescribeConfigs"; "Unknown" for an invalid number.
std::string_view name(ResourceType type);
std::string_view name(AclOperation operation);

// These parse the names above, ignoring case, '_' and '-'. They return nothing for an unknown name,
// and for "Any".
std::optional<ResourceType> parse_resource_type(std::string_view text);
std::optional<AclOperation> parse_acl_operation(std::string_view text);

// The literal name "*", the principal "User:*" and the host "*" stand for all.
struct Acl {
    ResourceType type = ResourceType::topic;
    PatternType pattern = PatternType::literal;
    std::string resource;
    std::string principal;
    std::string host = "*";
    AclOperation operation = AclOperation::all;
    Permission permission = Permission::allow;

    // "deny User:bob Write on Topic:pay* from 10.0.0.1", where "pay" is a prefix.
    std::string text() const;

    friend auto operator<=>(const Acl&, const Acl&) = default;
};

// An empty member matches every ACL.
struct AclFilter {
    ResourceType type = ResourceType::any;
    PatternType pattern = PatternType::any;
    std::optional<std::string> resource;
    std::optional<std::string> principal;
    std::optional<std::string> host;
    AclOperation operation = AclOperation::any;
    Permission permission = Permission::any;

    bool matches(const Acl& acl) const;
};

// These return why the argument is invalid, or nothing if it is valid.
std::optional<std::string> acl_complaint(const Acl& acl);
std::optional<std::string> acl_complaint(const AclFilter& filter);

// Converts a message or record that has the members of AccessControlEntryRecord.
Acl acl_of(const auto& wire, std::int8_t pattern) {
    return {ResourceType{wire.resource_type},
            PatternType{pattern},
            wire.resource_name,
            wire.principal,
            wire.host,
            AclOperation{wire.operation},
            Permission{wire.permission_type}};
}

// Converts a DescribeAclsRequest, or a filter of DeleteAclsRequest.
AclFilter acl_filter_of(const auto& wire) {
    return {ResourceType{wire.resource_type_filter},
            PatternType{wire.pattern_type_filter},
            wire.resource_name_filter,
            wire.principal_filter,
            wire.host_filter,
            AclOperation{wire.operation},
            Permission{wire.permission_type}};
}

}  // namespace glasslog::protocol
