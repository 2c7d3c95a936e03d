#include "sim/language/option_fields.hpp"

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "core/base/text/parse.hpp"
#include "core/config/values.hpp"
#include "sim/faults/duration_text.hpp"
#include "sim/language/load_options.hpp"
#include "sim/language/parser/ecosystem_parser.hpp"
#include "sim/language/parser/setting_parser.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace glasslog::sim {
namespace {

using FieldTaken = Expected<void, InputError>;
using FieldRead = Expected<void, Phrase>;

// These two take the pointer of a CountField or a TimeField.
void assign_to(const auto& pointer, const auto& value) {
    std::visit([&](auto* field) { *field = value; }, pointer);
}

template <typename T>
std::optional<T> value_at(const std::variant<T*, std::optional<T>*>& pointer) {
    return std::visit([](auto* field) { return std::optional<T>(*field); }, pointer);
}

FieldTaken take_texts(TokenReader& line, std::vector<std::string>& texts) {
    texts.clear();
    do {
        texts.push_back(TRY(take_word_or_text(line)));
    } while (line.skip(","));
    return {};
}

FieldTaken take_keys(TokenReader& line, const KeysField& field) {
    constexpr std::int64_t key_count_max = 1'000'000;
    ProduceLoad& load = *field.work;
    load.keys.clear();
    load.key_count = 0;
    TokenReader ahead = line;
    if (field.form == KeysField::Form::numbered) {
        load.is_keyed = true;
        load.key.clear();
    } else if (field.form == KeysField::Form::one) {
        load.key = TRY(line.take_word(phrase("the key of all records")));
    } else if (ahead.take_count(INT64_MIN) && !ahead.skip(",")) {
        load.key_count = TRY(line.take_count(1, key_count_max));
    } else {
        return take_texts(line, load.keys);
    }
    return {};
}

std::string print_texts(const std::string& key, const std::vector<std::string>& texts) {
    return texts.empty() ? "" : fmt::format(" {} \"{}\"", key, fmt::join(texts, "\", \""));
}

std::string print_keys(const std::string& key, const KeysField& field) {
    const ProduceLoad& load = *field.work;
    if (field.form == KeysField::Form::numbered) return load.is_keyed ? " " + key : "";
    if (field.form == KeysField::Form::one)
        return load.key.empty() ? "" : fmt::format(" {} {}", key, load.key);
    const std::string count = load.key_count > 0 ? fmt::format(" {} {}", key, load.key_count) : "";
    return count + print_texts(key, load.keys);
}

FieldRead read_value(const ChoiceField& field, const std::string& text) {
    if (std::ranges::count(field.choices, text) == 0)
        return Unexpected{phrase("one of %1", fmt::format("{}", fmt::join(field.choices, ", ")))};
    field.choose(text);
    return {};
}

FieldRead read_value(const CountField& field, const std::string& text) {
    const std::int64_t low = field.can_end ? 0 : field.low;
    const std::int64_t high = std::min<std::int64_t>(field.high, INT32_MAX);
    const auto count = parse_number<std::int64_t>(text);
    if (!count || *count < low || *count > high)
        return Unexpected{phrase("a number from %1 to %2", low, high)};
    assign_to(field.count, *count);
    return {};
}

FieldRead read_value(const TimeField& field, const std::string& text) {
    const std::optional<Duration> time = to_duration(text);
    if (!time || *time < field.low || *time > load_time_max) {
        return Unexpected{
            phrase("a time from %1 to %2", duration_text(field.low), duration_text(load_time_max))};
    }
    assign_to(field.time, *time);
    return {};
}

FieldRead read_value(const RateField& field, const std::string& text) {
    const std::optional<std::int64_t> rate = to_rate(text);
    if (!rate) return Unexpected{phrase("a rate such as 200/s, at most %1/s", rate_max)};
    field.work->rate_per_second = *rate;
    field.work->every.reset();
    return {};
}

FieldRead read_value(ListField list, const std::string& text) {
    list->clear();
    for (const std::string_view word : config::words_of(text)) {
        if (!word.empty()) list->emplace_back(word);
    }
    return {};
}

FieldRead read_value(const KeysField& field, const std::string& text) {
    return read_value(&field.work->keys, text);
}

FieldRead read_value(bool* flag, const std::string& text) {
    if (text != "true" && text != "false") return Unexpected{phrase("true or false")};
    *flag = text == "true";
    return {};
}

// No `set` step changes a name or a schema.
FieldRead read_value(const auto& /*field*/, const std::string& /*text*/) {
    UNREACHABLE();
}

}  // namespace

Expected<void, InputError> take_field(TokenReader& line,
                                      const Scenario& above,
                                      const OptionField& field) {
    if (const auto* const f = std::get_if<ChoiceField>(&field)) {
        f->choose(TRY(line.take_one_of(f->choices)));
    } else if (const auto* const count = std::get_if<CountField>(&field)) {
        assign_to(count->count, TRY(line.take_count(count->low, count->high)));
    } else if (const auto* const time = std::get_if<TimeField>(&field)) {
        assign_to(time->time, TRY(take_load_time(line, time->low)));
    } else if (const auto* const name = std::get_if<NameField>(&field)) {
        *name->name =
            TRY(name->is_topic ? take_topic_name(line, above) : line.take_word(name->kind));
    } else if (const auto* const rate = std::get_if<RateField>(&field)) {
        rate->work->rate_per_second = TRY(take_rate(line, 0));
        rate->work->every.reset();
    } else if (const auto* const keys = std::get_if<KeysField>(&field)) {
        return take_keys(line, *keys);
    } else if (const auto* const list = std::get_if<ListField>(&field)) {
        return take_texts(line, **list);
    } else if (SchemaUse* const* const schema = std::get_if<SchemaUse*>(&field)) {
        **schema = TRY(take_schema_use(line, above));
    } else {
        *std::get<bool*>(field) = true;
    }
    return {};
}

std::string print_field(const std::string& key, const OptionField& field) {
    return std::visit(overloaded{[&](const RateField& f) {
                                     return fmt::format(" {} {}/s", key, f.work->rate_per_second);
                                 },
                                 [&](const KeysField& f) { return print_keys(key, f); },
                                 [&](ListField list) { return print_texts(key, *list); },
                                 [&](SchemaUse* schema) { return print_schema_use(key, *schema); },
                                 [&](bool* flag) { return *flag ? " " + key : ""; },
                                 [&](const auto&) {
                                     const std::string text = field_text(field);
                                     return text.empty() ? text : fmt::format(" {} {}", key, text);
                                 }},
                      field);
}

Expected<void, Phrase> read_field(const OptionField& field, const std::string& text) {
    return std::visit([&](const auto& one) { return read_value(one, text); }, field);
}

std::string field_text(const OptionField& field) {
    const auto joined = [](const auto& texts) { return fmt::format("{}", fmt::join(texts, ", ")); };
    return std::visit(
        overloaded{[](const ChoiceField& f) { return f.chosen; },
                   [](const CountField& f) {
                       const auto count = value_at(f.count);
                       return count ? std::to_string(*count) : "";
                   },
                   [](const TimeField& f) {
                       const auto time = value_at(f.time);
                       return time ? duration_text(*time) : "";
                   },
                   [](const NameField& f) { return *f.name; },
                   [](const RateField& f) {
                       return f.work->every ? "" : fmt::format("{}/s", f.work->rate_per_second);
                   },
                   [&](const KeysField& f) { return joined(f.work->keys); },
                   [&](ListField list) { return joined(*list); },
                   [&](SchemaUse* schema) { return joined(schema->fields); },
                   [](bool* flag) { return std::string(*flag ? "true" : "false"); }},
        field);
}

}  // namespace glasslog::sim
