#include "cli/client/schema/decoding.hpp"

#include "cli/common/json.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::cli {
namespace {

constexpr std::uint64_t reported_failures_max = 10;

const char* part_name(RecordPart part) {
    return part == RecordPart::key ? "key" : "value";
}

const std::optional<Bytes>& part_of(const client::ConsumedRecord& record, RecordPart part) {
    return part == RecordPart::key ? record.key : record.value;
}

std::string hex_object(const Bytes& bytes) {
    return fmt::format(R"({{"hex":"{}"}})", to_hex(bytes.view()));
}

// The payload of JSON Schema is readable without the schema.
std::string payload_text(const Bytes& bytes) {
    const ByteView payload = bytes.view().subspan(schema::frame_bytes);
    const bool is_json = as_text(payload).starts_with('{') && is_utf8(payload) &&
                         std::ranges::none_of(payload, [](std::uint8_t c) { return c < ' '; });
    return is_json ? std::string(as_text(payload)) : to_hex(payload);
}

}  // namespace

RecordDecoder::RecordDecoder(const std::optional<schema::RegistryConfig>& config) {
    if (config) registry_.emplace(*config);
}

schema::Result<std::string> RecordDecoder::text(const client::ConsumedRecord& record,
                                                RecordPart part,
                                                TextStyle style) {
    const std::optional<Bytes>& bytes = part_of(record, part);
    if (!bytes) return std::string("null");
    const Outcome outcome = TRY(decode(record, part));
    if (!outcome.id) return std::string(as_text(bytes->view()));
    const bool is_plain = style == TextStyle::plain;
    const std::string label = is_plain ? "" : fmt::format("[schema {}] ", *outcome.id);
    if (registry_) return label + (outcome.json ? *outcome.json : hex_object(*bytes));
    if (!std::exchange(has_named_option_, true)) {
        fmt::print(stderr,
                   "glasslog consume: a {} begins with schema id {}; to decode it, add "
                   "--schema-registry URL\n",
                   part_name(part),
                   *outcome.id);
    }
    return is_plain ? std::string(as_text(bytes->view())) : label + payload_text(*bytes);
}

// The decoded JSON is not parsed again, so that its numbers keep all their digits.
schema::Result<std::string> RecordDecoder::members(const client::ConsumedRecord& record,
                                                   RecordPart part) {
    const std::optional<Bytes>& bytes = part_of(record, part);
    const Outcome outcome = TRY(decode(record, part));
    const char* const name = part_name(part);
    const std::string json = outcome.json    ? *outcome.json
                             : outcome.error ? hex_object(*bytes)
                                             : to_line(json_of(bytes));
    std::string text = fmt::format(R"("{}":{})", name, json);
    if (outcome.id) text += fmt::format(R"(,"{}_schema_id":{})", name, *outcome.id);
    if (outcome.error) text += fmt::format(R"(,"{}_error":{})", name, to_line(*outcome.error));
    return text;
}

ExitCode RecordDecoder::finish(ExitCode code) const {
    if (failure_count_ == 0) return code;
    fmt::print(stderr,
               "glasslog consume: keys and values that were printed as hex, not decoded: {}\n",
               failure_count_);
    return code == ExitCode::done ? ExitCode::failed : code;
}

schema::Result<RecordDecoder::Outcome> RecordDecoder::decode(const client::ConsumedRecord& record,
                                                             RecordPart part) {
    const std::optional<Bytes>& bytes = part_of(record, part);
    if (!bytes || !schema::may_have_schemas(record.partition.topic)) return Outcome{};
    const auto id = schema::schema_id_of(bytes->view());
    if (!id || !registry_) return Outcome{id};
    auto decoded = registry_->decode(bytes->view());
    if (decoded) return Outcome{.id = id, .json = std::move(decoded->json)};
    if (decoded.error().is_outage) return Unexpected{decoded.error()};
    if (++failure_count_ <= reported_failures_max) {
        print_schema_error("consume",
                           fmt::format("cannot decode the {} at offset {} of {} with schema {}",
                                       part_name(part),
                                       record.offset,
                                       record.partition.text(),
                                       *id),
                           decoded.error());
    }
    return Outcome{.id = id, .error = decoded.error().what};
}

void print_schema_error(const char* command,
                        std::string_view context,
                        const schema::SchemaError& error) {
    fmt::print(stderr, "glasslog {}: {}: {}\n", command, context, error.what);
    if (!error.fix.empty()) fmt::print(stderr, "  {}\n", error.fix);
}

}  // namespace glasslog::cli
