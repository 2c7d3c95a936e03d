// JSON Schema, with valijson (draft 7). The payload is JSON text. Only what is encoded is
// validated: a reader should see what a topic contains.

#include "core/schema/serde/codec.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <valijson/adapters/nlohmann_json_adapter.hpp>
#include <valijson/schema.hpp>
#include <valijson/schema_parser.hpp>
#include <valijson/validator.hpp>

namespace glasslog::schema {
namespace {

using valijson::adapters::NlohmannJsonAdapter;

// valijson compares numbers as doubles, and reads every integer as a signed one of 64 bits.
bool is_beyond_int64(const Json& number) {
    return number.is_number_unsigned() && number.get<std::uint64_t>() > INT64_MAX;
}

// Appends the numbers with which a schema can compare a value, and makes valijson read them
// rightly.
void collect_limits(Json& schema, std::vector<Json>& limits, bool is_limit = false) {
    constexpr std::array keywords{"minimum",
                                  "maximum",
                                  "exclusiveMinimum",
                                  "exclusiveMaximum",
                                  "multipleOf",
                                  "const",
                                  "enum"};
    if (is_limit && schema.is_number()) limits.push_back(schema);
    if (is_beyond_int64(schema)) schema = schema.get<double>();
    if (!schema.is_structured()) return;
    for (auto& item : schema.items())
        collect_limits(item.value(),
                       limits,
                       is_limit || std::ranges::count(keywords, item.key()) > 0);
}

// Returns an integer of the value that valijson could compare wrongly with one of the limits.
const Json* find_incomparable(const Json& value, const std::vector<Json>& limits) {
    constexpr double exact_max = 0x1p53;
    if (value.is_structured()) {
        for (const Json& inner : value) {
            if (const Json* const found = find_incomparable(inner, limits)) return found;
        }
    }
    if (!value.is_number_integer() || std::abs(value.get<double>()) < exact_max) return nullptr;
    const auto is_confused_with = [&](const Json& limit) {
        const bool is_same = limit.is_number_integer() && limit == value;
        return is_beyond_int64(value) || (limit.get<double>() == value.get<double>() && !is_same);
    };
    return std::ranges::any_of(limits, is_confused_with) ? &value : nullptr;
}

class JsonCodec final : public Codec {
public:
    JsonCodec(Json schema, std::map<std::string, Json> references)
        : schema_(std::move(schema)), references_(std::move(references)) {
        collect_limits(schema_, limits_);
        for (auto& [name, reference] : references_)
            collect_limits(reference, limits_);
    }

    // The text is kept, and with it the order of keys and the digits of numbers.
    Result<std::string> decode(ByteView payload) override {
        TRY(parse_json(as_text(payload)));
        std::string line(as_text(payload));
        std::erase_if(line, [](char c) { return c == '\n' || c == '\r' || c == '\t'; });
        return line;
    }

    Result<std::string> encode(std::string_view json, const std::string&) override {
        const Json value = TRY(parse_json(json));
        if (!limits_.empty()) {
            const Json exact = TRY(parse_json(with_exact_integers(json)));
            if (const Json* const number = find_incomparable(exact, limits_))
                return invalid("{} has too many digits to compare it with the schema's limits",
                               number->dump());
        }
        valijson::ValidationResults results;
        if (validator_.validate(rules(), NlohmannJsonAdapter(value), &results))
            return std::string(json);
        valijson::ValidationResults::Error first;
        results.popError(first);
        return invalid("{}: {}", fmt::join(first.context, ""), first.description);
    }

private:
    // Parsed at the first use, so that a schema that valijson rejects can still be read.
    const valijson::Schema& rules() {
        if (rules_) return *rules_;
        auto parsed = std::make_unique<valijson::Schema>();
        const auto find = [this](const std::string& name) {
            const auto found = references_.find(name);
            return found == references_.end() ? nullptr : &std::as_const(found->second);
        };
        valijson::SchemaParser().populateSchema(NlohmannJsonAdapter(schema_),
                                                *parsed,
                                                find,
                                                [](const Json*) {});
        rules_ = std::move(parsed);
        return *rules_;
    }

    Json schema_;
    std::map<std::string, Json> references_;
    std::vector<Json> limits_;
    std::unique_ptr<valijson::Schema> rules_;
    valijson::Validator validator_;
};

}  // namespace

Result<std::unique_ptr<Codec>> make_json_codec(const Schema& schema) {
    std::map<std::string, Json> references;
    for (const NamedSchema& reference : schema.references)
        references[reference.name] = TRY(parse_json(reference.text));
    Json root = TRY(parse_json(schema.text));
    return {std::make_unique<JsonCodec>(std::move(root), std::move(references))};
}

}  // namespace glasslog::schema
