#pragma once

// The schema ids and the decoded keys and values that `glasslog consume` prints.

#include "cli/common/exit_code.hpp"
#include "core/client/records.hpp"
#include "core/schema/registry.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace glasslog::cli {

enum class RecordPart : std::uint8_t { key, value };

// plain: bytes that are not decoded stay as they are, for pipes. labelled: "[schema 7] …".
enum class TextStyle : std::uint8_t { plain, labelled };

// The calls fail only if the registry cannot be used. A key or a value that cannot be decoded is
// printed with all its bytes, and reported on standard error.
class RecordDecoder {
public:
    explicit RecordDecoder(const std::optional<schema::RegistryConfig>& config);

    // One column of a line of text.
    schema::Result<std::string> text(const client::ConsumedRecord& record,
                                     RecordPart part,
                                     TextStyle style);

    // Members of a JSON object: "value":…, then "value_schema_id" and "value_error" if they exist.
    schema::Result<std::string> members(const client::ConsumedRecord& record, RecordPart part);

    // Reports how much was not decoded, which turns a success into a failure.
    ExitCode finish(ExitCode code) const;

private:
    struct Outcome {
        std::optional<schema::SchemaId> id;
        std::optional<std::string> json = {};
        std::optional<std::string> error = {};
    };

    schema::Result<Outcome> decode(const client::ConsumedRecord& record, RecordPart part);

    std::optional<schema::Registry> registry_;
    std::uint64_t failure_count_ = 0;
    bool has_named_option_ = false;
};

// Prints "glasslog COMMAND: CONTEXT: cause", and the fix in a second line.
void print_schema_error(const char* command,
                        std::string_view context,
                        const schema::SchemaError& error);

}  // namespace glasslog::cli
