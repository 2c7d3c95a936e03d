#pragma once

// Authorizer: decides whether a principal may do an operation on a resource, by the ACLs of an
// image. A value without I/O. The rules are those of Kafka's StandardAuthorizer (KIP-801):
//
//   1. A super user may do everything.
//   2. An ACL that denies the operation wins over all that allow it.
//   3. An ACL allows its operation. Read, Write, Delete and Alter also allow Describe, and
//      AlterConfigs allows DescribeConfigs.
//   4. All else is denied, unless the resource has no ACL for anybody and `allows_without_acl`.

#include "core/metadata/image/image.hpp"
#include "core/protocol/acl.hpp"

#include <map>
#include <set>
#include <string>
#include <string_view>

namespace glasslog::metadata {

struct AuthorizerOptions {
    std::set<std::string, std::less<>> super_users;  // principals
    bool allows_without_acl = false;                 // allow.everyone.if.no.acl.found
};

struct AccessQuery {
    std::string_view principal;
    std::string_view host;
    protocol::AclOperation operation = protocol::AclOperation::all;
    protocol::ResourceType type = protocol::ResourceType::cluster;
    std::string_view resource;
};

struct AccessVerdict {
    bool is_allowed = false;
    const protocol::Acl* rule = nullptr;  // the ACL that decided, if any; valid until apply()
};

class Authorizer {
public:
    explicit Authorizer(AuthorizerOptions options) : options_(std::move(options)) {}

    // The cost is proportional to the changes. Before the first call, only super users are allowed.
    void apply(ImagePtr image);

    // The cost grows with the logarithm of the number of ACLs.
    AccessVerdict decide(const AccessQuery& query) const;

    // True if the query is allowed for at least one resource of its type. Visits all of their ACLs.
    bool allows_any(AccessQuery query) const;

    // The last one that was applied, or an empty one.
    const Image& image() const { return *image_; }

private:
    template <typename Value>
    using ByName = std::map<std::string, Value, std::less<>>;

    // No inner map is empty.
    using ByPrincipal = ByName<std::map<Uuid, protocol::Acl>>;
    using ByResource = ByName<ByPrincipal>;

    void remove(const protocol::AccessControlEntryRecord& record);
    const ByResource& patterns(protocol::ResourceType type, protocol::PatternType pattern) const;

    // Calls `visit` with the ACLs of each pattern that applies to the resource.
    template <typename Visit>
    void for_each_pattern(const AccessQuery& query, Visit visit) const;

    AuthorizerOptions options_;
    ImagePtr image_ = std::make_shared<const Image>();
    bool is_loaded_ = false;
    std::map<std::pair<protocol::ResourceType, protocol::PatternType>, ByResource> acls_;
};

}  // namespace glasslog::metadata
