#include "cli/client/schema/encoding.hpp"

#include "core/base/text/parse.hpp"

#include <fmt/format.h>

namespace glasslog::cli {
namespace {

constexpr std::size_t schema_file_bytes_max = 1024 * 1024;

// Empty for other files.
std::string schema_type_of(std::string_view path) {
    if (path.ends_with(".avsc")) return "AVRO";
    if (path.ends_with(".proto")) return "PROTOBUF";
    return path.ends_with(".json") ? "JSON" : "";
}

}  // namespace

void add_schema_flags(CLI::App& command, SchemaFlags& flags) {
    command.add_option("--schema-registry URL",
                       flags.registry,
                       "Values are JSON; encode them with a schema of this registry");
    command.add_option(
        "--value-schema FILE|ID|latest|none",
        flags.value,
        "A file (.avsc, .proto, or .json for JSON Schema) to register under the subject "
        "TOPIC-value, a schema id, or the latest version of that subject (default)");
    command.add_option("--key-schema FILE|ID|latest|none",
                       flags.key,
                       "The same for keys and the subject TOPIC-key (default: none)");
    command.add_option("--proto-message NAME",
                       flags.message,
                       "The Protobuf message of values (default: the first one of the schema)");
}

Expected<void, InputError> RecordEncoder::configure(const SchemaFlags& flags, Duration timeout) {
    if (!flags.registry) {
        if (!flags.key && !flags.value && !flags.message) return {};
        return Unexpected{InputError{"--schema-registry",
                                     "missing, but another option needs it",
                                     {},
                                     "add --schema-registry URL"}};
    }
    key_.source = TRY(source_of(key_, flags.key.value_or("none")));
    value_.source = TRY(source_of(value_, flags.value.value_or("latest")));
    value_.schema.message = flags.message.value_or("");
    registry_.emplace(schema::RegistryConfig{*flags.registry, timeout});
    return {};
}

Expected<std::optional<RecordEncoder::Source>, InputError> RecordEncoder::source_of(
    const Part& part, const std::string& choice) {
    using Chosen = std::optional<Source>;
    if (choice == "none") return Chosen();
    if (choice == "latest") return Chosen(Latest{});
    if (const auto id = parse_digits<std::int32_t>(choice); id > 0)
        return Chosen(schema::SchemaId(*id));
    const std::string type = schema_type_of(choice);
    if (type.empty()) {
        return Unexpected{InputError{fmt::format("--{}-schema", part.name),
                                     fmt::format("'{}' is not a schema", choice),
                                     "a file .avsc, .proto or .json, a schema id, latest or none",
                                     {}}};
    }
    const auto text = os::read_file(choice, schema_file_bytes_max);
    if (!text) return Unexpected{unreadable(text.error(), "a schema file")};
    return Chosen(schema::SchemaText{type, std::string(as_text(text->view()))});
}

bool RecordEncoder::resolve(const std::string& topic) {
    return resolve(key_, topic + "-key") && resolve(value_, topic + "-value");
}

bool RecordEncoder::resolve(Part& part, const std::string& subject) {
    if (!part.source) return true;
    const auto* const given = std::get_if<schema::SchemaId>(&*part.source);
    const auto* const text = std::get_if<schema::SchemaText>(&*part.source);
    schema::Result<schema::SchemaId> id = given  ? *given
                                          : text ? registry_->add(subject, *text)
                                                 : registry_->latest(subject);
    if (!id) {
        if (!text && !id.error().is_outage)
            id.error().fix = fmt::format("register a schema with --{}-schema FILE", part.name);
        const char* const action = text ? "cannot register the schema" : "cannot find the schema";
        print_schema_error("produce", fmt::format("{} of subject {}", action, subject), id.error());
        return false;
    }
    part.schema.id = *id;
    const auto type = registry_->type_of(*id);
    if (type)
        summary_ +=
            fmt::format("{}s have {} schema {}\n", part.name, schema::type_name(*type), *id);
    else
        print_schema_error("produce", fmt::format("cannot use schema {}", *id), type.error());
    return type.has_value();
}

bool RecordEncoder::encode(client::NewRecord& record, std::uint64_t line) {
    return encode(key_, record.key, line) && encode(value_, record.value, line);
}

bool RecordEncoder::encode(const Part& part, std::optional<Bytes>& bytes, std::uint64_t line) {
    if (!part.source || !bytes) return true;
    auto encoded = registry_->encode(part.schema, as_text(bytes->view()));
    if (encoded) {
        bytes = std::move(*encoded);
        return true;
    }
    schema::SchemaError& error = encoded.error();
    if (error.fix.empty())
        error.fix = fmt::format("correct the line, or choose another --{}-schema", part.name);
    const std::string context = fmt::format("cannot encode the {} in line {} with schema {}",
                                            part.name,
                                            line,
                                            part.schema.id);
    print_schema_error("produce", context, error);
    return false;
}

std::optional<schema::SchemaId> RecordEncoder::id_of(RecordPart part) const {
    const Part& chosen = part == RecordPart::key ? key_ : value_;
    return chosen.source ? std::optional(chosen.schema.id) : std::nullopt;
}

}  // namespace glasslog::cli
