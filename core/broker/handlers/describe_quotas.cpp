// DescribeClientQuotas, from the image of this reactor (KIP-546).

#include "core/broker/handlers/routes.hpp"
#include "core/broker/reactor.hpp"
#include "core/protocol/messages/configs/describe_client_quotas.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

namespace glasslog::broker {
namespace {

using protocol::DescribeClientQuotasRequest;
using protocol::DescribeClientQuotasResponse;
using protocol::QuotaMatch;
using protocol::WireError;

// The response to an invalid filter.
std::optional<DescribeClientQuotasResponse> filter_error(
    const DescribeClientQuotasRequest& filter) {
    const auto error = [](std::string message, WireError code = WireError::invalid_request) {
        return DescribeClientQuotasResponse{0, code, std::move(message), std::nullopt};
    };
    std::set<std::string_view> types;
    for (const auto& [type, match_type, match] : filter.components) {
        if (type.empty()) return error("the entity type is empty");
        if (!types.insert(type).second) return error("duplicate entity type");
        if (type != "user" && type != "client-id" && type != "ip") {
            return error(fmt::format("entity type '{}' is not one of user, client-id, ip", type),
                         WireError::unsupported_version);
        }
        if (match_type < QuotaMatch::exact_name || match_type > QuotaMatch::any_name)
            return error(fmt::format("unknown match type {}", static_cast<int>(match_type)));
        if (match.has_value() != (match_type == QuotaMatch::exact_name))
            return error("an exact match requires a name, and other matches must have none");
    }
    if (types.contains("ip") && types.size() > 1)
        return error("ip cannot be combined with user or client-id");
    return std::nullopt;
}

bool matches_entity(const DescribeClientQuotasRequest& filter, const metadata::QuotaName& name) {
    if (filter.strict && name.entity.size() != filter.components.size()) return false;
    return std::ranges::all_of(filter.components, [&](const auto& component) {
        const auto part = name.entity.find(component.entity_type);
        if (part == name.entity.end()) return false;
        return component.match_type == QuotaMatch::any_name || part->second == component.match;
    });
}

void handle_describe_client_quotas(Reactor& reactor, Call<DescribeClientQuotasRequest> call) {
    if (const auto error = filter_error(call.body)) return call.answer(*error);
    DescribeClientQuotasResponse response;
    auto& entries = response.entries.emplace();
    const auto add = [&](const metadata::QuotaName& name, const auto& record) {
        if (!matches_entity(call.body, name)) return;
        std::vector<protocol::QuotaEntityPart> entity;
        for (const auto& [type, entity_name] : name.entity)
            entity.push_back({type, entity_name});
        // The quotas are sorted by entity.
        if (entries.empty() || entries.back().entity != entity)
            entries.push_back({std::move(entity), {}});
        entries.back().values.push_back({name.quota, record->value});
    };
    reactor.image().security.quotas.for_each(add);
    call.answer(response);
}

}  // namespace

Routes describe_quotas_routes() {
    return routes_to<handle_describe_client_quotas>;
}

}  // namespace glasslog::broker
