#include "sim/history/schemas.hpp"

#include "core/base/text/parse.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>
#include <vector>

namespace glasslog::sim {
namespace {

constexpr std::uint8_t schema_magic = 0;
constexpr std::size_t schema_prefix_bytes = 5;

}  // namespace

std::string schema_text(const Schema& schema) {
    return fmt::format("{}", fmt::join(schema, ","));
}

Schema schema_from(std::string_view text) {
    const std::vector<std::string_view> names = split_list(text, ',');
    return Schema(names.begin(), names.end());
}

Bytes encode_fields(const Schema& schema, std::optional<std::int32_t> id, std::int64_t number) {
    std::vector<std::string> parts;
    for (const std::string& field : schema) {
        const std::string content = std::to_string(10 * (number + 1) + std::ssize(parts));
        parts.push_back(id ? content : field + "=" + content);
    }
    std::vector<std::uint8_t> value;
    if (id) {
        value.push_back(schema_magic);
        append_be(value, *id);
    }
    const std::string text = fmt::format("{}", fmt::join(parts, ","));
    value.insert(value.end(), text.begin(), text.end());
    return Bytes::from(std::move(value));
}

std::optional<std::int32_t> schema_id_of(ByteView value) {
    if (value.size() < schema_prefix_bytes || value.front() != schema_magic) return std::nullopt;
    return load_be<std::int32_t>(value.data() + 1);
}

Schema named_fields(ByteView value) {
    Schema schema;
    for (const std::string_view part : split_list(as_text(value), ',')) {
        const std::size_t equals = part.find('=');
        if (equals != std::string_view::npos) schema.emplace_back(part.substr(0, equals));
    }
    return schema;
}

std::string readable_value(ByteView value) {
    const std::optional<std::int32_t> id = schema_id_of(value);
    if (!id) return std::string(as_text(value));
    return fmt::format("#{} {}", *id, as_text(value.subspan(schema_prefix_bytes)));
}

std::optional<std::string> missing_field(const Schema& schema, const Schema& needed) {
    for (const std::string& field : needed) {
        if (std::ranges::count(schema, field) == 0) return field;
    }
    return std::nullopt;
}

std::optional<std::string> incompatibility(const RegistryLoad& registry,
                                           const Schema& latest,
                                           const Schema& next) {
    const auto demands = [&](Compatibility direction) {
        return registry.compatibility == direction || registry.compatibility == Compatibility::full;
    };
    if (const auto field = missing_field(next, latest); field && demands(Compatibility::forward))
        return fmt::format("old consumers need the field '{}', which new records lack", *field);
    if (const auto field = missing_field(latest, next); field && demands(Compatibility::backward))
        return fmt::format("new consumers need the field '{}', which old records lack", *field);
    return std::nullopt;
}

}  // namespace glasslog::sim
