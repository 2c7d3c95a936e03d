#pragma once

// The types of the options of loads. Each points to a field of a load, and says which values it
// accepts. load_options.cpp declares the options.

#include "sim/language/parser/token_reader.hpp"

#include <functional>
#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace glasslog::sim {

// One of a few words.
struct ChoiceField {
    std::vector<std::string> choices;
    std::string chosen;
    std::function<void(const std::string&)> choose;
};

template <typename Enum>
ChoiceField choice_field(Enum& field) {
    const auto& words = trace::spellings_of<Enum>;
    return {
        {words.begin(), words.end()},
        std::string(trace::spelling(field)),
        [&field](const std::string& word) { field = *trace::Word<Enum>::from_text(word).value(); }};
}

struct CountField {
    std::variant<std::int64_t*, std::optional<std::int64_t>*> count;
    std::int64_t low = 0;
    std::int64_t high = INT64_MAX;
    bool can_end = false;  // a `set` step can turn it off with 0
};

struct TimeField {
    std::variant<Duration*, std::optional<Duration>*> time;
    Duration low = {};
};

struct NameField {
    std::string* name;
    Wording kind;
    bool is_topic = false;  // which must be defined above
};

// A producer has either a rate or a time between its records.
struct RateField {
    ProduceLoad* work;
};

// `keyed`, `key ana`, `keys 5` or `keys ana, bia`. The last of them wins.
struct KeysField {
    enum class Form : std::uint8_t { numbered, one, several };

    ProduceLoad* work;
    Form form;
};

using ListField = std::vector<std::string>*;

using OptionField = std::variant<ChoiceField,
                                 CountField,
                                 TimeField,
                                 NameField,
                                 RateField,
                                 KeysField,
                                 ListField,
                                 SchemaUse*,
                                 bool*>;

// In a load line: takes what follows the key, or prints a blank, the key and the value. An option
// without a value prints nothing.
Expected<void, InputError> take_field(TokenReader& line,
                                      const Scenario& above,
                                      const OptionField& field);
std::string print_field(const std::string& key, const OptionField& field);

// In a `set` step: the value of key=value. The error says what was expected.
Expected<void, Phrase> read_field(const OptionField& field, const std::string& text);
std::string field_text(const OptionField& field);

}  // namespace glasslog::sim
