#pragma once

// JSON output of the commands. Keys keep their order; bytes that are not UTF-8 are printed as hex.

#include "core/base/bytes.hpp"

#include <nlohmann/json.hpp>

#include <optional>
#include <string>

namespace glasslog::cli {

using Json = nlohmann::ordered_json;

// Returns the JSON, indented by two spaces.
std::string to_text(const Json& json);

std::string to_line(const Json& json);

// Returns a string, or {"hex": "00ff"} if the bytes are not UTF-8, or null if there are none.
Json json_of(const std::optional<Bytes>& bytes);

bool is_utf8(ByteView bytes);

}  // namespace glasslog::cli
