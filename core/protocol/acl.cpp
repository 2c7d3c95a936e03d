#include "core/protocol/acl.hpp"

#include <fmt/format.h>

#include <array>
#include <span>

namespace glasslog::protocol {
namespace {

using AclNames = std::span<const std::string_view>;

// These names are indexed by their number.
constexpr std::array<std::string_view, 8> resource_type_names{
    "Unknown", "Any", "Topic", "Group", "Cluster", "TransactionalId", "DelegationToken", "User"};

constexpr std::array<std::string_view, 16> acl_operation_names{"Unknown",
                                                               "Any",
                                                               "All",
                                                               "Read",
                                                               "Write",
                                                               "Create",
                                                               "Delete",
                                                               "Alter",
                                                               "Describe",
                                                               "ClusterAction",
                                                               "DescribeConfigs",
                                                               "AlterConfigs",
                                                               "IdempotentWrite",
                                                               "CreateTokens",
                                                               "DescribeTokens",
                                                               "TwoPhaseCommit"};

constexpr std::size_t acl_text_bytes_max = 2'048;

std::string_view acl_name(AclNames names, auto number) {
    const auto index = static_cast<std::size_t>(number);
    return names[index < names.size() ? index : 0];
}

std::string folded_acl_name(std::string_view text) {
    std::string folded;
    for (const char c : text) {
        if (c != '_' && c != '-') folded.push_back(static_cast<char>(c | ('a' - 'A')));
    }
    return folded;
}

template <typename Number>
std::optional<Number> parse_acl_name(AclNames names, std::string_view text) {
    for (std::size_t index = 2; index < names.size(); ++index) {
        if (folded_acl_name(names[index]) == folded_acl_name(text))
            return static_cast<Number>(index);
    }
    return std::nullopt;
}

bool has_valid_numbers(const auto& acl) {
    return acl.type >= ResourceType::any && acl.type <= ResourceType::user &&
           acl.pattern >= PatternType::any && acl.pattern <= PatternType::prefixed &&
           acl.operation >= AclOperation::any && acl.operation <= AclOperation::two_phase_commit &&
           acl.permission >= Permission::any && acl.permission <= Permission::allow;
}

bool matches_pattern(const AclFilter& filter, const Acl& acl) {
    if (filter.pattern >= PatternType::literal && filter.pattern != acl.pattern) return false;
    if (!filter.resource || filter.resource == acl.resource) return true;
    if (filter.pattern != PatternType::match) return false;
    return acl.pattern == PatternType::literal ? acl.resource == "*"
                                               : filter.resource->starts_with(acl.resource);
}

}  // namespace

std::string_view name(ResourceType type) {
    return acl_name(resource_type_names, type);
}

std::string_view name(AclOperation operation) {
    return acl_name(acl_operation_names, operation);
}

std::optional<ResourceType> parse_resource_type(std::string_view text) {
    return parse_acl_name<ResourceType>(resource_type_names, text);
}

std::optional<AclOperation> parse_acl_operation(std::string_view text) {
    return parse_acl_name<AclOperation>(acl_operation_names, text);
}

std::string Acl::text() const {
    return fmt::format("{} {} {} on {}:{}{}{}",
                       permission == Permission::allow ? "allow" : "deny",
                       principal,
                       name(operation),
                       name(type),
                       resource,
                       pattern == PatternType::prefixed                 ? "*"
                       : resource.size() > 1 && resource.ends_with('*') ? " (not a prefix)"
                                                                        : "",
                       host == "*" ? "" : " from " + host);
}

bool AclFilter::matches(const Acl& acl) const {
    return (type == ResourceType::any || type == acl.type) && matches_pattern(*this, acl) &&
           (!principal || principal == acl.principal) && (!host || host == acl.host) &&
           (operation == AclOperation::any || operation == acl.operation) &&
           (permission == Permission::any || permission == acl.permission);
}

std::optional<std::string> acl_complaint(const Acl& acl) {
    if (!has_valid_numbers(acl) || acl.type == ResourceType::any ||
        acl.pattern < PatternType::literal || acl.operation == AclOperation::any ||
        acl.permission == Permission::any)
        return "an ACL needs one resource type, pattern type, operation and permission";
    if (acl.resource.empty()) return "the name of the resource is empty";
    if (acl.type == ResourceType::cluster && acl.resource != cluster_resource)
        return fmt::format("the name of the cluster is {}", cluster_resource);
    if (acl.principal.find(':') == std::string::npos) return "a principal has the form User:NAME";
    if (acl.resource.size() + acl.principal.size() + acl.host.size() > acl_text_bytes_max)
        return fmt::format("the ACL is longer than {} bytes", acl_text_bytes_max);
    return std::nullopt;
}

std::optional<std::string> acl_complaint(const AclFilter& filter) {
    if (has_valid_numbers(filter)) return std::nullopt;
    return "the filter has an unknown resource type, pattern type, operation or permission";
}

}  // namespace glasslog::protocol
