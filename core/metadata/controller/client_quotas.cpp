// AlterClientQuotas (KIP-546). The controller only stores quotas; each broker enforces them.

#include "core/base/text/ip_address.hpp"
#include "core/metadata/controller/controller.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <map>
#include <set>
#include <string_view>

namespace glasslog::metadata {

namespace {

using QuotaEntry = protocol::AlterClientQuotasRequest::Entry;
using QuotaOperation = protocol::AlterClientQuotasRequest::Operation;
using QuotaEntity = decltype(QuotaName::entity);

// Core has no floating point. But the bits of positive float64 values have the order of the values,
// and those of negative values, infinity and NaN are above them.
constexpr protocol::Float64 int32_max_as_float{0x41DF'FFFF'FFC0'0000};
constexpr protocol::Float64 int64_max_as_float{0x43E0'0000'0000'0000};
constexpr protocol::Float64 float64_max{0x7FEFFFFFFFFFFFFF};

struct QuotaDefinition {
    std::string_view key;
    protocol::Float64 value_max = float64_max;
    bool is_integer = false;
    bool is_for_addresses = false;
};

constexpr std::array<QuotaDefinition, 5> quota_definitions{{
    {.key = "producer_byte_rate", .value_max = int64_max_as_float, .is_integer = true},
    {.key = "consumer_byte_rate", .value_max = int64_max_as_float, .is_integer = true},
    {.key = "request_percentage"},
    {.key = "controller_mutation_rate"},
    {.key = "connection_creation_rate",
     .value_max = int32_max_as_float,
     .is_integer = true,
     .is_for_addresses = true},
}};

// For a positive value: 12 bits of sign and exponent, then 52 bits of mantissa.
bool has_fraction(protocol::Float64 number) {
    const int exponent = static_cast<int>(number.value() >> 52) - 1023;
    return exponent < 0 || (exponent < 52 && (number.value() << (12 + exponent)) != 0);
}

QuotaEntity entity_of(const QuotaEntry& entry) {
    QuotaEntity entity;
    for (const protocol::QuotaEntityPart& part : entry.entity)
        entity[part.entity_type] = part.entity_name;
    return entity;
}

std::optional<std::string> entity_complaint(const QuotaEntity& entity) {
    if (entity.empty()) return "the entity is empty";
    for (const auto& [type, name] : entity) {
        if (type != "user" && type != "client-id" && type != "ip")
            return fmt::format("entity type '{}' is not one of user, client-id, ip", type);
        if (name && name->empty()) return fmt::format("the name of the {} is empty", type);
        if (type != "ip") continue;
        if (entity.size() > 1) return "ip cannot be combined with user or client-id";
        if (name && !parse_ip_address(*name))
            return fmt::format("'{}' is not an IP address", *name);
    }
    return std::nullopt;
}

std::optional<std::string> operation_complaint(const QuotaEntity& entity,
                                               const QuotaOperation& operation) {
    if (operation.remove) return std::nullopt;
    const auto quota = std::ranges::find(quota_definitions, operation.key, &QuotaDefinition::key);
    if (quota == quota_definitions.end() || quota->is_for_addresses != entity.contains("ip"))
        return fmt::format("unknown quota '{}' for this type of entity", operation.key);
    if (operation.value.value() == 0 || operation.value > float64_max)
        return fmt::format("{} must be a number greater than 0", operation.key);
    if (operation.value > quota->value_max) return fmt::format("{} is too large", operation.key);
    if (quota->is_integer && has_fraction(operation.value))
        return fmt::format("{} must be an integer", operation.key);
    return std::nullopt;
}

std::optional<std::string> entry_complaint(const QuotaEntry& entry) {
    const QuotaEntity entity = entity_of(entry);
    if (entity.size() != entry.entity.size()) return "duplicate entity type";
    if (auto sentence = entity_complaint(entity)) return sentence;
    std::set<std::string_view> keys;
    for (const QuotaOperation& operation : entry.ops) {
        if (!keys.insert(operation.key).second)
            return fmt::format("duplicate quota '{}'", operation.key);
        if (auto sentence = operation_complaint(entity, operation)) return sentence;
    }
    return std::nullopt;
}

// Adds a record for each quota that changes.
void add_quota_records(const Security& security,
                       const QuotaEntry& entry,
                       std::vector<Record>& records) {
    QuotaName name{entity_of(entry), {}};
    for (const QuotaOperation& operation : entry.ops) {
        name.quota = operation.key;
        const auto* present = security.quotas.find(name);
        const bool has_value = present != nullptr && (*present)->value == operation.value;
        if (operation.remove ? present == nullptr : has_value) continue;
        protocol::ClientQuotaRecord record{{}, operation.key, operation.value, operation.remove};
        for (const protocol::QuotaEntityPart& part : entry.entity)
            record.entity.push_back({part.entity_type, part.entity_name});
        records.emplace_back(std::move(record));
    }
}

}  // namespace

template <>
Response Controller::decide(const protocol::AlterClientQuotasRequest& request,
                            const Moment& /*at*/,
                            Records& records) {
    std::map<QuotaEntity, int> times;
    for (const QuotaEntry& entry : request.entries)
        ++times[entity_of(entry)];

    protocol::AlterClientQuotasResponse response;
    for (const QuotaEntry& entry : request.entries) {
        auto& result = response.entries.emplace_back();
        result.entity = entry.entity;
        // Each entry is compared with the image. If one changed a quota and a second set it back,
        // the second would write no record, and report success for a value that is not stored.
        result.error_message =
            times[entity_of(entry)] > 1 ? "duplicate entity" : entry_complaint(entry);
        if (result.error_message) {
            result.error_code = protocol::WireError::invalid_request;
        } else {
            add_quota_records(image_.security, entry, records);
        }
    }
    return response;
}

}  // namespace glasslog::metadata
