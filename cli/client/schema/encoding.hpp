#pragma once

// Encodes the JSON lines of `glasslog produce` with the schemas of a registry.

#include "cli/client/schema/decoding.hpp"
#include "cli/common/session.hpp"
#include "core/client/records.hpp"
#include "core/schema/registry.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <variant>

namespace glasslog::cli {

// key, value: a file, an id, "latest" or "none".
struct SchemaFlags {
    std::optional<std::string> registry;
    std::optional<std::string> key;
    std::optional<std::string> value;
    std::optional<std::string> message;
};

// --schema-registry and the options that depend on it.
void add_schema_flags(CLI::App& command, SchemaFlags& flags);

// The subjects are TOPIC-key and TOPIC-value, as with the default of Kafka's serializers. Without a
// registry it changes nothing. The calls that return false have printed the error.
class RecordEncoder {
public:
    // Checks the options, and reads the schema files.
    Expected<void, InputError> configure(const SchemaFlags& flags, Duration timeout);

    // Registers or finds the schemas.
    bool resolve(const std::string& topic);

    // Replaces the JSON in key and value. line: its number in the input, from 1.
    bool encode(client::NewRecord& record, std::uint64_t line);

    // Empty if that part is not encoded.
    std::optional<schema::SchemaId> id_of(RecordPart part) const;

    // For example "values have Avro schema 7"; one line for each part that is encoded.
    const std::string& summary() const { return summary_; }

private:
    struct Latest {};

    using Source = std::variant<Latest, schema::SchemaId, schema::SchemaText>;

    struct Part {
        const char* name;
        std::optional<Source> source = {};
        schema::WriterSchema schema = {};
    };

    static Expected<std::optional<Source>, InputError> source_of(const Part& part,
                                                                 const std::string& choice);
    bool resolve(Part& part, const std::string& subject);
    bool encode(const Part& part, std::optional<Bytes>& bytes, std::uint64_t line);

    std::optional<schema::Registry> registry_;
    Part key_{"key"};
    Part value_{"value"};
    std::string summary_;
};

}  // namespace glasslog::cli
