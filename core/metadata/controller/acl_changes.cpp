// CreateAcls and DeleteAcls (KIP-801).

#include "core/base/text/ip_address.hpp"
#include "core/metadata/access/acls.hpp"
#include "core/metadata/controller/controller.hpp"
#include "core/metadata/image/features.hpp"

#include <fmt/format.h>

#include <set>

namespace glasslog::metadata {
namespace {

using protocol::DeleteAclsResponse;
using protocol::WireError;

constexpr const char* controller_without_authorizer =
    "the controller has no authorizer; set authorizer.class.name on all nodes";

// Each filter is compared with each ACL, while the controller does nothing else.
constexpr std::uint64_t acl_comparisons_max = 20'000'000;

DeleteAclsResponse::Acl deleted_acl(const protocol::AccessControlEntryRecord& record) {
    return {.resource_type = record.resource_type,
            .resource_name = record.resource_name,
            .pattern_type = record.pattern_type,
            .principal = record.principal,
            .host = record.host,
            .operation = record.operation,
            .permission_type = record.permission_type};
}

// A range of addresses needs a metadata.version that only nodes which understand it support. An
// older broker would compare 10.0.0.0/8 with a client's address as text, find no match, and admit a
// client that the ACL denies.
protocol::CreateAclsResponse::Result checked_acl(const protocol::Acl& acl, const Image& image) {
    if (auto complaint = protocol::acl_complaint(acl))
        return {WireError::invalid_request, std::move(complaint)};
    if (acl.host.empty()) return {WireError::invalid_request, "the host is empty"};
    if (acl.host.find('/') == std::string::npos) return {};
    if (finalized_level(image, metadata_version) < address_ranges_since)
        return {WireError::unsupported_version, "a range of hosts needs metadata.version 4.4-IV1"};
    if (is_address_range(acl.host)) return {};
    return {WireError::invalid_request, "a range of hosts has the form 10.0.0.0/8 or fd00::/8"};
}

}  // namespace

template <>
Response Controller::decide(const protocol::CreateAclsRequest& request,
                            const Moment& /*at*/,
                            Records& records) {
    if (!options_.has_authorizer)
        return request.error_response(WireError::security_disabled, controller_without_authorizer);
    if (request.creations.size() > options_.records_per_request_max)
        return request.error_response(WireError::policy_violation, "too many ACLs");
    protocol::CreateAclsResponse response;
    std::set<Uuid> added;
    for (const auto& creation : request.creations) {
        const protocol::Acl acl = protocol::acl_of(creation, creation.resource_pattern_type);
        response.results.push_back(checked_acl(acl, image_));
        if (response.results.back().error_code != WireError::none) continue;
        auto record = record_of(acl);
        const bool exists = image_.security.access_rules.find(record.id) != nullptr;
        if (!exists && added.insert(record.id).second) records.emplace_back(std::move(record));
    }
    return response;
}

template <>
Response Controller::decide(const protocol::DeleteAclsRequest& request,
                            const Moment& /*at*/,
                            Records& records) {
    if (!options_.has_authorizer)
        return request.error_response(WireError::security_disabled, controller_without_authorizer);
    const auto& stored = image_.security.access_rules;
    if (std::uint64_t{request.filters.size()} * stored.size() > acl_comparisons_max)
        return request.error_response(WireError::policy_violation, "too many filters");
    DeleteAclsResponse response;
    std::vector<protocol::AclFilter> filters;
    for (const auto& wire : request.filters) {
        const auto complaint = acl_complaint(filters.emplace_back(protocol::acl_filter_of(wire)));
        response.filter_results.push_back(
            {complaint ? WireError::invalid_request : WireError::none, complaint});
    }
    std::size_t match_count = 0;
    stored.for_each([&](const Uuid& id, const auto& record) {
        const protocol::Acl acl = acl_of(*record);
        const std::size_t count_before = match_count;
        for (std::size_t i = 0; i < filters.size(); ++i) {
            DeleteAclsResponse::Result& result = response.filter_results[i];
            if (result.error_code != WireError::none || !filters[i].matches(acl)) continue;
            if (++match_count <= options_.records_per_request_max)
                result.matching_acls.push_back(deleted_acl(*record));
        }
        if (match_count > count_before)
            records.emplace_back(protocol::RemoveAccessControlEntryRecord{id});
    });
    if (match_count <= options_.records_per_request_max) return response;
    // The response must list every ACL that is deleted. Deleting only some would leave a mixture
    // that nobody has asked for, such as an ACL that allows without the one that denies.
    records.clear();
    return request.error_response(
        WireError::invalid_request,
        fmt::format("the filters match more than {} ACLs", options_.records_per_request_max));
}

}  // namespace glasslog::metadata
