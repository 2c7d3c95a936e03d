#pragma once

// Records with fields, and which changes of a schema a registry accepts.
//
// Without a registry, a value names its fields, as JSON does: "id=10,price=11". With one, it has
// the byte 0, the id of its schema in four bytes, and only the numbers, as Avro does: "10,11".

#include "core/base/bytes.hpp"
#include "sim/language/ecosystem_loads.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace glasslog::sim {

// These convert a schema to a text such as "id,price", and back.
std::string schema_text(const Schema& schema);
Schema schema_from(std::string_view text);

// The value of the record with this number, counted from 0. id: from a registry, if there is one.
Bytes encode_fields(const Schema& schema, std::optional<std::int32_t> id, std::int64_t number);

// Empty if the value does not begin with a schema id.
std::optional<std::int32_t> schema_id_of(ByteView value);

// The fields that a value without a schema id names.
Schema named_fields(ByteView value);

// The value, with its schema id as text: "#1 10,11".
std::string readable_value(ByteView value);

// The first of the `needed` fields that the schema lacks.
std::optional<std::string> missing_field(const Schema& schema, const Schema& needed);

// Why a registry refuses `next` as the version after `latest`; empty if it accepts it.
std::optional<std::string> incompatibility(const RegistryLoad& registry,
                                           const Schema& latest,
                                           const Schema& next);

}  // namespace glasslog::sim
