#include "core/broker/security/access.hpp"

#include "core/metadata/configs/configs.hpp"
#include "core/trace/kinds/security.hpp"
#include "core/trace/log.hpp"

namespace glasslog::broker {
namespace {

constexpr int reported_denials_max = 10;

template <AclOperation... operations>
constexpr std::int32_t operation_bits = ((1 << static_cast<int>(operations)) | ...);

// The operations that exist for a type of resource.
std::int32_t all_operations(ResourceType type) {
    using enum AclOperation;
    constexpr std::int32_t common = operation_bits<describe, describe_configs, alter_configs>;
    if (type == ResourceType::group) return common | operation_bits<read, remove>;
    if (type == ResourceType::topic)
        return common | operation_bits<read, write, create, remove, alter>;
    return common | operation_bits<create, alter, cluster_action, idempotent_write>;
}

const char* advice_for(AclOperation denied) {
    if (denied == AclOperation::idempotent_write) return "; Write on any topic includes it";
    return denied == AclOperation::cluster_action ? "; if this is a node, add it to super.users"
                                                  : "";
}

// A forged or deleted record of this topic loses the tiered records of any other, so a right on
// all topics is not enough.
bool needs_cluster_action(AclOperation operation, const AclResource& resource) {
    return resource.type == ResourceType::topic && resource.name == remote_log_metadata_topic &&
           (operation == AclOperation::write || operation == AclOperation::remove ||
            operation == AclOperation::alter);
}

}  // namespace

protocol::WireError AclResource::denial() const {
    using protocol::WireError;
    if (type == ResourceType::topic) return WireError::topic_authorization_failed;
    if (type == ResourceType::group) return WireError::group_authorization_failed;
    if (type == ResourceType::transactional_id)
        return WireError::transactional_id_authorization_failed;
    return type == ResourceType::cluster ? WireError::cluster_authorization_failed
                                         : WireError::delegation_token_authorization_failed;
}

bool Access::may(AclOperation operation, const AclResource& resource) const {
    if (needs_cluster_action(operation, resource) &&
        !may(AclOperation::cluster_action, AclResource::cluster()))
        return false;
    return !is_checked() || scene_.authorizer->decide(query(operation, resource)).is_allowed;
}

bool Access::require(AclOperation operation, const AclResource& resource) const {
    if (!is_checked()) return true;
    const metadata::AccessVerdict verdict = scene_.authorizer->decide(query(operation, resource));
    if (verdict.is_allowed) {
        return !needs_cluster_action(operation, resource) ||
               require(AclOperation::cluster_action, AclResource::cluster());
    }
    if (denial_count_ < reported_denials_max) report(operation, resource, verdict.rule);
    return false;
}

void Access::report(AclOperation operation,
                    const AclResource& resource,
                    const protocol::Acl* rule) const {
    ++denial_count_;
    trace::kinds::AccessDenied denied{
        .connection = static_cast<std::int64_t>(scene_.connection),
        .api_key = static_cast<std::int16_t>(scene_.key),
        .principal = fmt::format("{:.300}", requester_.principal),
        .operation = std::string(name(operation)),
        .resource = fmt::format("{}:{:.300}", name(resource.type), resource.name),
        .rule = rule == nullptr ? "" : rule->text()};
    trace::log(*scene_.trace,
               trace::LogLevel::info,
               "authorizer",
               fmt::format("denying {} from {} {} on {} for {}: {}{}",
                           denied.principal,
                           requester_.host,
                           denied.operation,
                           denied.resource,
                           protocol::api_name(scene_.key),
                           rule == nullptr ? "no ACL allows it" : "by the ACL " + denied.rule,
                           advice_for(operation)));
    trace::emit(*scene_.trace, denied);
}

bool Access::may_write_any_topic() const {
    return !is_checked() ||
           scene_.authorizer->allows_any(query(AclOperation::write, AclResource::topic("")));
}

std::int32_t Access::operations(const AclResource& resource) const {
    std::int32_t bits = all_operations(resource.type);
    if (!is_checked()) return bits;
    if (resource.type == ResourceType::cluster && !may(AclOperation::describe, resource)) return 0;
    for (int code = 0; bits >> code != 0; ++code) {
        if ((bits >> code & 1) != 0 && !may(static_cast<AclOperation>(code), resource))
            bits &= ~(1 << code);
    }
    return bits;
}

bool Access::may_delete_all_topics() const {
    return !scene_.is_zookeeper_mode && may(AclOperation::remove, AclResource::cluster());
}

// A node with ClusterAction could name any principal, so its own requests need no further check.
Access Access::on_behalf_of(Requester client, protocol::ApiKey key) const {
    Scene scene = scene_;
    scene.key = key;
    if (client.principal == node_principal) scene.authorizer = nullptr;
    return {scene, std::move(client)};
}

}  // namespace glasslog::broker
