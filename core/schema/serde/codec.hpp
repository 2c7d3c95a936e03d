#pragma once

// Converts between JSON and the bytes that follow the frame, for one schema.

#include "core/base/bytes.hpp"
#include "core/schema/schema_error.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::schema {

using Json = nlohmann::json;

inline constexpr int depth_max = 100;

// name: as other schemas refer to it; the full name of an Avro type, a $ref, or an import.
struct NamedSchema {
    std::string name;
    std::string text;
};

// references: direct and indirect ones, each after those that it needs.
struct Schema {
    std::string type;
    std::string text;
    std::vector<NamedSchema> references;
};

// Libraries may throw in any call; main.cpp catches that.
class Codec {
public:
    virtual ~Codec() = default;

    // Returns one line.
    virtual Result<std::string> decode(ByteView payload) = 0;

    // message: see WriterSchema.
    virtual Result<std::string> encode(std::string_view json, const std::string& message) = 0;
};

Result<std::unique_ptr<Codec>> make_avro_codec(const Schema& schema);
Result<std::unique_ptr<Codec>> make_json_codec(const Schema& schema);
Result<std::unique_ptr<Codec>> make_protobuf_codec(const Schema& schema);

// Calls one of the functions above, according to the type of the schema.
Result<std::unique_ptr<Codec>> make_codec(const Schema& schema);

// Rejects JSON that is nested deeper than depth_max, so that callers can use recursion.
Result<Json> parse_json(std::string_view text);

// Parsers read a number with a point or an exponent as a double, which has 53 bits. Both functions
// take valid JSON. This one writes whole numbers that need more, and fit into 64, as integers.
std::string with_exact_integers(std::string_view json);

// Writes 0.5 for each number that is no integer of 64 bits, but whose double is whole, such as
// 1.00000000000000000001. A field that accepts only integers then refuses it.
std::string with_plain_fractions(std::string_view json);

// Rejects invalid UTF-8, because replacing it would lose bytes.
Result<std::string> string_json(std::string_view text);

// An error that concerns one record or one schema.
template <typename... Arguments>
Unexpected<SchemaError> invalid(fmt::format_string<Arguments...> what, Arguments&&... arguments) {
    return {SchemaError{fmt::format(what, std::forward<Arguments>(arguments)...)}};
}

}  // namespace glasslog::schema
