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

// A number with which a schema compares or divides the values below `property`, or any value if
// that is empty. uniqueItems counts as the divisor 1, because it too is exact only within int64.
struct Limit {
    Json number;
    bool is_divisor = false;
    std::string property;
};

bool is_beyond_int64(const Json& number) {
    return number.is_number_unsigned() && number.get<std::uint64_t>() > INT64_MAX;
}

bool is_int64(const Json& number) {
    return number.is_number_integer() && !is_beyond_int64(number);
}

// Collects the limits of schemas, and rewrites those that valijson would misread.
class Limits {
public:
    void add_schema(Json& schema, const std::string& property = {}) {
        constexpr std::array bounds{"minimum",
                                    "maximum",
                                    "exclusiveMinimum",
                                    "exclusiveMaximum",
                                    "const",
                                    "enum"};
        constexpr std::array libraries{"definitions", "$defs"};
        if (!schema.is_structured()) return;
        const std::string scope = schema.contains("$id") || schema.contains("id") ? "" : property;
        for (auto& [key, inner] : schema.items()) {
            if (key == "properties" || std::ranges::count(libraries, key) > 0) {
                for (auto& [name, one] : inner.items())
                    add_schema(one, key == "properties" ? name : "");
            } else if (key == "multipleOf" || std::ranges::count(bounds, key) > 0) {
                add_numbers(inner, key == "multipleOf", scope);
            } else if (key == "uniqueItems" && inner == true) {
                limits_.push_back({1, true, scope});
            } else if (key == "$ref" && inner.is_string()) {
                has_scopes_ &= inner.get<std::string>().find("/properties/") == std::string::npos;
            } else {
                add_schema(inner, scope);
            }
        }
        // With an integer divisor, valijson ignores the fraction of a value.
        if (schema.contains("multipleOf") && schema["multipleOf"].is_number_integer())
            schema["allOf"].push_back({{"multipleOf", 1.0}});
    }

    bool is_empty() const { return limits_.empty(); }

    // Prepares a value for valijson, or refuses a number that is too long to be judged exactly.
    // `path` has the keys that lead to the value.
    Result<void> fit_numbers(Json& value, std::vector<std::string>& path) const {
        if (value.is_structured()) {
            for (auto& [key, inner] : value.items()) {
                path.push_back(key);
                TRY(fit_numbers(inner, path));
                path.pop_back();
            }
        }
        if (!value.is_number() || std::abs(value.get<double>()) < 0x1p53) return {};
        for (const Limit& limit : limits_) {
            const bool may_apply = !has_scopes_ || limit.property.empty() ||
                                   std::ranges::count(path, limit.property) > 0;
            if (may_apply && may_be_misjudged(value, limit))
                return invalid("{} has too many digits to compare it with the schema's limits",
                               value.dump());
        }
        if (is_beyond_int64(value)) value = INT64_MAX;
        return {};
    }

private:
    // valijson would read a limit beyond int64 as a negative number.
    void add_numbers(Json& numbers, bool is_divisor, const std::string& property) {
        if (numbers.is_structured()) {
            for (Json& inner : numbers)
                add_numbers(inner, is_divisor, property);
        } else if (numbers.is_number()) {
            limits_.push_back({numbers, is_divisor, property});
            if (is_beyond_int64(numbers)) numbers = numbers.get<double>();
        }
    }

    // valijson compares doubles, and gets INT64_MAX in place of a larger integer.
    static bool may_be_misjudged(const Json& value, const Limit& limit) {
        const auto number = value.get<double>();
        const auto bound = limit.number.get<double>();
        const bool are_int64 = is_int64(value) && is_int64(limit.number);
        if (limit.is_divisor) return !are_int64;
        if (is_beyond_int64(value)) return 0x1p63 <= bound && bound <= number;
        return bound == number && !(are_int64 && limit.number == value);
    }

    std::vector<Limit> limits_;
    bool has_scopes_ = true;  // a $ref into "properties" applies a limit under another name
};

class JsonCodec final : public Codec {
public:
    JsonCodec(Json schema, std::map<std::string, Json> references)
        : schema_(std::move(schema)), references_(std::move(references)) {
        limits_.add_schema(schema_);
        for (auto& [name, reference] : references_)
            limits_.add_schema(reference);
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
        if (!limits_.is_empty()) {
            std::vector<std::string> path;
            value = TRY(parse_json(with_exact_integers(json)));
            TRY(limits_.fit_numbers(value, path));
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
    Limits limits_;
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
