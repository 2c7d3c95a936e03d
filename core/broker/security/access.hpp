#pragma once

// Access: who has sent a request, and what the ACLs allow that client to do.

#include "core/metadata/access/authorizer.hpp"
#include "core/protocol/api.hpp"
#include "core/protocol/errors.hpp"
#include "core/runtime/trace.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace glasslog::broker {

using protocol::AclOperation;
using protocol::ResourceType;

inline constexpr std::string_view anonymous_principal = "User:ANONYMOUS";

// A broker uses this principal for what it forwards on its own behalf. No client can have it,
// because the principals of clients begin with "User:".
inline constexpr std::string_view node_principal = "Node:self";

struct Requester {
    std::string principal{anonymous_principal};
    std::string host = {};  // its IP address
    bool has_delegation_token = false;

    // Only a client with its own login may create, renew or see delegation tokens. Otherwise the
    // thief of a token could obtain new ones, and keep access after the stolen one has expired.
    bool has_own_login() const { return principal != anonymous_principal && !has_delegation_token; }

    // Who pays for what the client makes the broker keep (core/base/tenants.hpp).
    const std::string& tenant() const {
        return principal == anonymous_principal ? host : principal;
    }
};

struct AclResource {
    ResourceType type = ResourceType::cluster;
    std::string_view name = protocol::cluster_resource;

    static AclResource cluster() { return {}; }

    static AclResource topic(std::string_view of) { return {ResourceType::topic, of}; }

    static AclResource group(std::string_view of) { return {ResourceType::group, of}; }

    static AclResource transaction(std::string_view of) {
        return {ResourceType::transactional_id, of};
    }

    // Returns the error code for a denied operation on this resource.
    protocol::WireError denial() const;
};

class Access {
public:
    // Where a request has arrived. All of it must outlive the Access.
    struct Scene {
        const metadata::Authorizer* authorizer = nullptr;  // null: everything is allowed
        runtime::Trace* trace = nullptr;
        std::uint64_t connection = 0;
        protocol::ApiKey key{};
        bool is_zookeeper_mode = false;
    };

    Access() = default;

    Access(const Scene& scene, Requester requester)
        : scene_(scene), requester_(std::move(requester)) {}

    // Checks a right without logging a denial. Use it for what a response leaves out, and for the
    // first of two sufficient rights.
    bool may(AclOperation operation, const AclResource& resource) const;

    // Works like may(), but a denial is logged and traced, up to ten times for one request.
    bool require(AclOperation operation, const AclResource& resource) const;

    bool may_write_any_topic() const;

    // In KRaft, Delete on the cluster allows deleting every topic. Kafka with ZooKeeper has no such
    // rule, and its users protect topics while they leave the cluster without ACLs.
    bool may_delete_all_topics() const;

    // The field authorized_operations of a topic, a group or the cluster: bit N for operation N.
    std::int32_t operations(const AclResource& resource) const;

    // The entries that the screening has removed from the request. Each keeps a result in memory
    // until the response, so with more than the limit the connection is closed.
    static constexpr std::size_t removed_count_max = 10'000;

    std::size_t removed_count() const { return removed_count_; }

    void count_removed() const { ++removed_count_; }

    // The access of the client in an Envelope.
    Access on_behalf_of(Requester client, protocol::ApiKey key) const;

    bool is_checked() const { return scene_.authorizer != nullptr; }

    const Requester& requester() const { return requester_; }

    // The newest metadata that the authorizer has. Requires is_checked().
    const metadata::Image& image() const { return scene_.authorizer->image(); }

private:
    metadata::AccessQuery query(AclOperation operation, const AclResource& resource) const {
        return {requester_.principal, requester_.host, operation, resource.type, resource.name};
    }

    void report(AclOperation operation,
                const AclResource& resource,
                const protocol::Acl* rule) const;

    Scene scene_;
    Requester requester_;
    mutable int denial_count_ = 0;
    mutable std::size_t removed_count_ = 0;
};

}  // namespace glasslog::broker
