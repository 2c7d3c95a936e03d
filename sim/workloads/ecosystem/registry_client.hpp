#pragma once

// RegistryClient: what the serializer of a producer and the deserializer of a consumer do with
// schemas. A real registry uses HTTP; here a connection carries one text in each direction:
//
//   "register orders id,price"    "ok 1", or "error " and the reason
//   "schema 1"                    "ok id,price", or the same

#include "core/client/records.hpp"
#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"
#include "sim/language/ecosystem_loads.hpp"
#include "sim/world/network/exchange.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::sim {

inline constexpr std::uint16_t registry_port = 8081;

// One call at a time. It waits as long as the registry does not respond.
class RegistryClient {
public:
    using Done = UniqueFunction<void(std::optional<std::string> problem)>;

    RegistryClient(const runtime::Runtime& runtime, SchemaUse use)
        : runtime_(runtime), use_(std::move(use)) {}

    // Registers the fields as the next version for this topic, if there is a registry.
    void register_schema(const std::string& topic, Done done);

    bool can_encode() const { return use_.registry.empty() || id_.has_value(); }

    Bytes encode(std::int64_t number) const;

    bool needs_fields() const { return !use_.fields.empty(); }

    // Decodes the records of a poll, and reports the first one that lacks a field. `done` is called
    // at once unless the registry has to be asked.
    void decode(std::vector<client::ConsumedRecord> records, Done done);

private:
    using Reply = Expected<std::string, std::string>;

    void call(std::string request, UniqueFunction<void(Reply)> done);
    void attempt();
    std::optional<std::int32_t> unknown_id_in(const client::ConsumedRecord& record) const;
    std::optional<std::string> problem_with(const client::ConsumedRecord& record) const;

    runtime::Runtime runtime_;
    SchemaUse use_;
    std::optional<std::int32_t> id_;
    std::map<std::int32_t, Schema> cache_;  // the schema of an id never changes
    std::string request_;
    UniqueFunction<void(Reply)> replied_;
    std::optional<Exchange> exchange_;
    runtime::Timer retry_;
    runtime::Gate gate_;
};

}  // namespace glasslog::sim
