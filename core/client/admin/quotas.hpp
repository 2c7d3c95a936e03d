#pragma once

// Admin calls for client quotas. Source: KIP-546.

#include "core/client/retries.hpp"

#include <map>
#include <optional>
#include <string>

namespace glasslog::client {

// The name for each type, "user" or "client-id"; no name stands for the default of the type.
using QuotaEntity = std::map<std::string, std::optional<std::string>>;

// By key, such as "producer_byte_rate".
using Quotas = std::map<std::string, protocol::Float64>;

// The quotas that are set for exactly this entity.
void describe_quotas(Retries& retries, const QuotaEntity& entity, ClientDone<Quotas> done);

// The quotas of all entities that have a part of this type.
using QuotasByEntity = std::map<QuotaEntity, Quotas>;
void list_quotas(Retries& retries, const std::string& type, ClientDone<QuotasByEntity> done);

// A key without a value is removed.
void alter_quotas(Retries& retries,
                  const QuotaEntity& entity,
                  const std::map<std::string, std::optional<protocol::Float64>>& changes,
                  ClientDone<void> done);

}  // namespace glasslog::client
