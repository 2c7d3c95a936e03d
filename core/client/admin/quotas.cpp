#include "core/client/admin/quotas.hpp"

#include "core/protocol/messages/configs/alter_client_quotas.hpp"
#include "core/protocol/messages/configs/describe_client_quotas.hpp"

#include <utility>

namespace glasslog::client {
namespace {

Expected<QuotasByEntity, ClientError> all_quotas_in(
    const protocol::DescribeClientQuotasResponse& response) {
    if (response.error_code != protocol::WireError::none)
        return Unexpected{refused(response.error_code, response.error_message.value_or(""))};
    QuotasByEntity all;
    if (!response.entries.has_value()) return all;
    for (const auto& entry : *response.entries) {
        QuotaEntity entity;
        for (const auto& [type, entity_name] : entry.entity)
            entity.emplace(type, entity_name);
        for (const auto& [key, value] : entry.values)
            all[entity].emplace(key, value);
    }
    return all;
}

Expected<Quotas, ClientError> quotas_in(const protocol::DescribeClientQuotasResponse& response) {
    const QuotasByEntity all = TRY(all_quotas_in(response));
    return all.empty() ? Quotas() : all.begin()->second;
}

Expected<void, ClientError> quota_error_in(const protocol::AlterClientQuotasResponse& response) {
    for (const auto& entry : response.entries) {
        if (entry.error_code != protocol::WireError::none)
            return Unexpected{refused(entry.error_code, entry.error_message.value_or(""))};
    }
    return {};
}

}  // namespace

void describe_quotas(Retries& retries, const QuotaEntity& entity, ClientDone<Quotas> done) {
    using protocol::QuotaMatch;
    protocol::DescribeClientQuotasRequest request{.strict = true};
    for (const auto& [type, entity_name] : entity) {
        const QuotaMatch match = entity_name ? QuotaMatch::exact_name : QuotaMatch::default_name;
        request.components.push_back({type, match, entity_name});
    }
    retries.ask<protocol::DescribeClientQuotasResponse, Quotas>(request,
                                                                &quotas_in,
                                                                std::move(done));
}

void list_quotas(Retries& retries, const std::string& type, ClientDone<QuotasByEntity> done) {
    protocol::DescribeClientQuotasRequest request{.strict = false};
    request.components.push_back({type, protocol::QuotaMatch::any_name, std::nullopt});
    retries.ask<protocol::DescribeClientQuotasResponse, QuotasByEntity>(request,
                                                                        &all_quotas_in,
                                                                        std::move(done));
}

void alter_quotas(Retries& retries,
                  const QuotaEntity& entity,
                  const std::map<std::string, std::optional<protocol::Float64>>& changes,
                  ClientDone<void> done) {
    protocol::AlterClientQuotasRequest request;
    auto& entry = request.entries.emplace_back();
    for (const auto& [type, entity_name] : entity)
        entry.entity.push_back({type, entity_name});
    for (const auto& [key, value] : changes)
        entry.ops.push_back({key, value.value_or(protocol::Float64{}), !value.has_value()});
    retries.ask<protocol::AlterClientQuotasResponse, void>(request,
                                                           &quota_error_in,
                                                           std::move(done));
}

}  // namespace glasslog::client
