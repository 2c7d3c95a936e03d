#include "core/metadata/access/authorizer.hpp"

#include "core/base/text/ip_address.hpp"
#include "core/metadata/access/acls.hpp"

#include <algorithm>

namespace glasslog::metadata {
namespace {

using protocol::Acl;
using protocol::AclOperation;
using protocol::PatternType;
using protocol::Permission;

bool implies(AclOperation allowed, AclOperation wanted) {
    using enum AclOperation;
    if (wanted == describe_configs) return allowed == alter_configs;
    return wanted == describe &&
           (allowed == read || allowed == write || allowed == remove || allowed == alter);
}

// The principal and the resource are known to match.
bool applies(const Acl& acl, const AccessQuery& query) {
    const bool has_operation =
        acl.operation == AclOperation::all || acl.operation == query.operation ||
        (acl.permission == Permission::allow && implies(acl.operation, query.operation));
    return has_operation && (acl.host == "*" || is_same_address(acl.host, query.host) ||
                             is_in_address_range(query.host, acl.host));
}

// Keeps the first ACL that denies, or else the first one that allows. If all users may read a topic
// but Eve may not, the result must not depend on which ACL is visited first, so nothing replaces a
// denial. The test `ADenialWinsAndImpliesNothing` checks it.
void weigh(const std::map<Uuid, Acl>& acls, const AccessQuery& query, AccessVerdict& verdict) {
    for (const auto& [id, acl] : acls) {
        if (!applies(acl, query)) continue;
        const bool allows = acl.permission == Permission::allow;
        if (verdict.rule == nullptr || (verdict.is_allowed && !allows)) verdict = {allows, &acl};
    }
}

}  // namespace

void Authorizer::apply(ImagePtr image) {
    using Stored = std::shared_ptr<const protocol::AccessControlEntryRecord>;
    const auto change = [this](const Uuid& id, const Stored* before, const Stored* after) {
        if (before != nullptr) remove(**before);
        if (after == nullptr) return;
        const Acl acl = acl_of(**after);
        acls_[{acl.type, acl.pattern}][acl.resource][acl.principal][id] = acl;
    };
    decltype(Security::access_rules)::for_each_change(image_->security.access_rules,
                                                      image->security.access_rules,
                                                      change);
    image_ = std::move(image);
    is_loaded_ = true;
}

void Authorizer::remove(const protocol::AccessControlEntryRecord& record) {
    const Acl acl = acl_of(record);
    ByResource& resources = acls_[{acl.type, acl.pattern}];
    ByPrincipal& principals = resources[acl.resource];
    principals[acl.principal].erase(record.id);
    if (principals[acl.principal].empty()) principals.erase(acl.principal);
    if (principals.empty()) resources.erase(acl.resource);
}

const Authorizer::ByResource& Authorizer::patterns(protocol::ResourceType type,
                                                   PatternType pattern) const {
    static const ByResource none;
    const auto found = acls_.find({type, pattern});
    return found == acls_.end() ? none : found->second;
}

// The greatest key up to a name is a prefix of it, or else no prefix is longer than what the two
// have in common.
template <typename Visit>
void Authorizer::for_each_pattern(const AccessQuery& query, Visit visit) const {
    const ByResource& literals = patterns(query.type, PatternType::literal);
    for (const std::string_view name : {query.resource, std::string_view("*")}) {
        if (const auto found = literals.find(name); found != literals.end()) visit(found->second);
    }
    const ByResource& prefixes = patterns(query.type, PatternType::prefixed);
    for (std::string_view rest = query.resource; !rest.empty();) {
        const auto after = prefixes.upper_bound(rest);
        if (after == prefixes.begin()) return;
        const auto& [key, principals] = *std::prev(after);
        const auto common =
            static_cast<std::size_t>(std::ranges::mismatch(rest, key).in1 - rest.begin());
        const bool is_prefix = common == key.size();
        if (is_prefix) visit(principals);
        rest = rest.substr(0, is_prefix && common > 0 ? common - 1 : common);
    }
}

AccessVerdict Authorizer::decide(const AccessQuery& query) const {
    if (options_.super_users.contains(query.principal)) return {.is_allowed = true};
    AccessVerdict verdict;
    bool has_acl = false;
    for_each_pattern(query, [&](const ByPrincipal& principals) {
        has_acl = true;
        for (const std::string_view principal : {query.principal, std::string_view("User:*")}) {
            const auto found = principals.find(principal);
            if (found != principals.end()) weigh(found->second, query, verdict);
        }
    });
    // Before the first image, every resource seems to have no ACL. A broker that has just restarted
    // would then open protected topics to everybody, so the default applies only after apply(). The
    // test `AResourceWithoutAclsIsOpenOnlyAfterTheyAreLoaded` checks it.
    if (!has_acl) verdict.is_allowed = is_loaded_ && options_.allows_without_acl;
    return verdict;
}

// Each pattern stands for itself as a name; the empty name for a resource without its own ACL.
bool Authorizer::allows_any(AccessQuery query) const {
    query.resource = "";
    if (decide(query).is_allowed) return true;
    for (const PatternType pattern : {PatternType::literal, PatternType::prefixed}) {
        for (const auto& [name, principals] : patterns(query.type, pattern)) {
            if (!principals.contains(query.principal) && !principals.contains("User:*")) continue;
            query.resource = name;
            if (decide(query).is_allowed) return true;
        }
    }
    return false;
}

}  // namespace glasslog::metadata
