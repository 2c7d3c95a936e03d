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

// A number with which a schema compares values.
struct Limit {
    Json number;
    bool is_divisor = false;
};

bool is_beyond_int64(const Json& number) {
    return number.is_number_unsigned() && number.get<std::uint64_t>() > INT64_MAX;
}

bool is_int64(const Json& number) {
    return number.is_number_integer() && !is_beyond_int64(number);
}

// Appends the limits of a schema. valijson would read one beyond int64 as a negative number.
void collect_limits(Json& schema, std::vector<Limit>& limits, const std::string& keyword = {}) {
    constexpr std::array keywords{"minimum",
                                  "maximum",
                                  "exclusiveMinimum",
                                  "exclusiveMaximum",
                                  "multipleOf",
                                  "const",
                                  "enum"};
    if (schema.is_structured()) {
        for (auto& item : schema.items()) {
            const bool is_keyword = std::ranges::count(keywords, item.key()) > 0;
            const bool is_constant = keyword == "const" || keyword == "enum";
            collect_limits(item.value(),
                           limits,
                           is_constant  ? keyword
                           : is_keyword ? item.key()
                                        : "");
        }
    } else if (!keyword.empty() && schema.is_number()) {
        limits.push_back({schema, keyword == "multipleOf"});
        if (is_beyond_int64(schema)) schema = schema.get<double>();
    }
}

// valijson compares doubles, and gets INT64_MAX in place of a larger integer.
bool may_be_misjudged(const Json& value, const Limit& limit) {
    const auto number = value.get<double>();
    const auto bound = limit.number.get<double>();
    const bool are_int64 = is_int64(value) && is_int64(limit.number);
    if (limit.is_divisor) return !are_int64;
    if (is_beyond_int64(value)) return 0x1p63 <= bound && bound <= number;
    return bound == number && !(are_int64 && limit.number == value);
}

// Prepares a value for valijson, or refuses a number that is too long to be judged exactly.
Result<void> fit_numbers(Json& value, const std::vector<Limit>& limits) {
    if (value.is_structured()) {
        for (Json& inner : value)
            TRY(fit_numbers(inner, limits));
    }
    if (!value.is_number() || std::abs(value.get<double>()) < 0x1p53) return {};
    if (std::ranges::any_of(limits, [&](const Limit& one) { return may_be_misjudged(value, one); }))
        return invalid("{} has too many digits to compare it with the schema's limits",
                       value.dump());
    if (is_beyond_int64(value)) value = INT64_MAX;
    return {};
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
        Json value = TRY(parse_json(json));
        if (!limits_.empty()) {
            value = TRY(parse_json(with_exact_integers(json)));
            TRY(fit_numbers(value, limits_));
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
    std::vector<Limit> limits_;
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
