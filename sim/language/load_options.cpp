#include "sim/language/load_options.hpp"

#include "core/base/overloaded.hpp"
#include "core/base/text/parse.hpp"
#include "core/config/values.hpp"
#include "sim/faults/duration_text.hpp"
#include "sim/language/parser/token_reader.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <initializer_list>
#include <utility>

namespace glasslog::sim {
namespace {

using OptionSet = Expected<void, Phrase>;

// Each of these points to a field of a load, and says which values it accepts.
struct WordField {
    std::string* word;
    std::vector<std::string> choices;
};

struct CountField {
    std::int64_t* count;
    std::int64_t low;
    std::int64_t high;
};

struct TimeField {
    Duration* time;
    Duration low = {};
    Duration high = load_time_max;
};

// A producer has either a rate or a time between its records.
struct RateField {
    ProduceLoad* work;
};

struct EveryField {
    ProduceLoad* work;
};

using ListField = std::vector<std::string>*;

struct LoadOption {
    const char* key;
    std::variant<WordField, CountField, TimeField, RateField, EveryField, ListField, bool*> field;
};

TimeField timeout_field(Duration& time) {
    return {&time, Duration::milliseconds(10)};
}

void add_transaction_options(TransactionOptions& transactions, std::vector<LoadOption>& options) {
    options.push_back({"hold", TimeField{&transactions.hold}});
    options.push_back({"abort-every", CountField{&transactions.abort_every, 0, INT32_MAX}});
}

// Transactions determine the acknowledgements, the idempotence and the delivery timeout.
std::vector<LoadOption> options_with_transactions(ProduceLoad& work) {
    std::vector<LoadOption> options{
        {"rate", RateField{&work}},
        {"every", EveryField{&work}},
        {"linger", TimeField{&work.linger}},
        {"size", CountField{&work.size_bytes, 1, record_bytes_max}},
        {"request-timeout", timeout_field(work.request_timeout)},
        {"in-flight", CountField{&work.in_flight_count, 0, in_flight_limit}},
        {"keys", &work.keys},
        {"values", &work.values}};
    add_transaction_options(work.transactions, options);
    return options;
}

std::vector<LoadOption> options_in(ProduceLoad& work) {
    if (work.transaction_records > 0) return options_with_transactions(work);
    return {{"acks", WordField{&work.acks, {"0", "1", "all"}}},
            {"rate", RateField{&work}},
            {"every", EveryField{&work}},
            {"idempotent", &work.is_idempotent},
            {"linger", TimeField{&work.linger}},
            {"in-flight", CountField{&work.in_flight_count, 0, in_flight_limit}},
            {"size", CountField{&work.size_bytes, 1, record_bytes_max}},
            {"request-timeout", timeout_field(work.request_timeout)},
            {"delivery-timeout", timeout_field(work.delivery_timeout)},
            {"keys", &work.keys},
            {"values", &work.values}};
}

std::vector<LoadOption> options_in(MemberLoad& work) {
    std::vector<LoadOption> options{
        {"work", TimeField{&work.work}},
        {"batch", CountField{&work.poll_records_max, 1, poll_records_limit}},
        {"commit", WordField{&work.commit, {"after", "before", "auto", "never"}}},
        {"from", WordField{&work.from, {"earliest", "latest"}}},
        {"assignor", WordField{&work.assignor, assignors_of(work)}},
        {"poll-interval", timeout_field(work.poll_interval_max)},
        {"request-timeout", timeout_field(work.request_timeout)},
        {"fetch-wait", timeout_field(work.fetch_wait_max)},
        {"static", &work.is_static},
        {"read-committed", &work.is_read_committed}};
    const auto erase = [&](std::initializer_list<std::string_view> keys) {
        std::erase_if(options,
                      [&](const LoadOption& one) { return std::ranges::count(keys, one.key) > 0; });
    };
    if (work.protocol == "streams") erase({"commit", "assignor"});
    if (!work.output.empty()) {
        erase({"read-committed"});
        add_transaction_options(work.transactions, options);
    }
    if (work.protocol != "classic") return options;
    options.push_back({"session", timeout_field(work.session_timeout)});
    options.push_back({"heartbeat", timeout_field(work.heartbeat_interval)});
    return options;
}

std::vector<LoadOption> options_in(WorkerLoad& work) {
    return {{"work", TimeField{&work.work}},
            {"batch", CountField{&work.poll_records_max, 1, poll_records_limit}},
            {"fail-every", CountField{&work.fail_every, 0, INT32_MAX}},
            {"reject-every", CountField{&work.reject_every, 0, INT32_MAX}},
            {"request-timeout", timeout_field(work.request_timeout)}};
}

std::vector<LoadOption> options_in(LoadSpec& load) {
    if (auto* const producer = std::get_if<ProduceLoad>(&load.work)) return options_in(*producer);
    if (auto* const member = std::get_if<MemberLoad>(&load.work)) return options_in(*member);
    if (auto* const worker = std::get_if<WorkerLoad>(&load.work)) return options_in(*worker);
    return {};
}

std::string option_text(const LoadOption& option) {
    return std::visit(
        overloaded{
            [](const WordField& f) { return *f.word; },
            [](const CountField& f) { return std::to_string(*f.count); },
            [](const TimeField& f) { return duration_text(*f.time); },
            [](const RateField& f) {
                return f.work->every ? "" : fmt::format("{}/s", f.work->rate_per_second);
            },
            [](const EveryField& f) { return f.work->every ? duration_text(*f.work->every) : ""; },
            [](ListField list) { return fmt::format("{}", fmt::join(*list, ", ")); },
            [](bool* flag) { return std::string(*flag ? "true" : "false"); }},
        option.field);
}

OptionSet read_field(const WordField& field, const std::string& text) {
    if (std::ranges::count(field.choices, text) == 0)
        return Unexpected{phrase("one of %1", fmt::format("{}", fmt::join(field.choices, ", ")))};
    *field.word = text;
    return {};
}

OptionSet read_field(const CountField& field, const std::string& text) {
    const auto count = parse_number<std::int64_t>(text);
    if (!count || *count < field.low || *count > field.high)
        return Unexpected{phrase("a number from %1 to %2", field.low, field.high)};
    *field.count = *count;
    return {};
}

OptionSet read_field(const TimeField& field, const std::string& text) {
    const std::optional<Duration> time = to_duration(text);
    if (!time || *time < field.low || *time > field.high) {
        return Unexpected{
            phrase("a time from %1 to %2", duration_text(field.low), duration_text(field.high))};
    }
    *field.time = *time;
    return {};
}

OptionSet read_field(const RateField& field, const std::string& text) {
    const std::optional<std::int64_t> rate = to_rate(text);
    if (!rate) return Unexpected{phrase("a rate such as 200/s, at most %1/s", rate_max)};
    field.work->rate_per_second = *rate;
    field.work->every.reset();
    return {};
}

OptionSet read_field(const EveryField& field, const std::string& text) {
    Duration every;
    TRY(read_field(TimeField{&every, Duration::milliseconds(1)}, text));
    field.work->every = every;
    return {};
}

OptionSet read_field(ListField list, const std::string& text) {
    list->clear();
    for (const std::string_view word : config::words_of(text)) {
        if (!word.empty()) list->emplace_back(word);
    }
    return {};
}

OptionSet read_field(bool* flag, const std::string& text) {
    if (text != "true" && text != "false") return Unexpected{phrase("true or false")};
    *flag = text == "true";
    return {};
}

}  // namespace

std::optional<std::int64_t> to_rate(std::string_view text) {
    if (!text.ends_with("/s")) return std::nullopt;
    const auto rate = parse_number<std::int64_t>(text.substr(0, text.size() - 2));
    return rate && *rate >= 0 && *rate <= rate_max ? rate : std::nullopt;
}

std::vector<std::string> assignors_of(const MemberLoad& member) {
    if (member.protocol != "classic") return {"uniform", "range"};
    return {"range", "roundrobin", "sticky", "cooperative-sticky"};
}

bool is_plain(const LoadSpec& load) {
    return std::visit(overloaded{[](const ProduceLoad& p) {
                                     return p.transaction_records == 0 && p.schema.fields.empty();
                                 },
                                 [](const ConsumeLoad& c) { return c.schema.fields.empty(); },
                                 [](const MemberLoad& m) {
                                     return m.output.empty() && m.protocol != "streams" &&
                                            m.schema.fields.empty();
                                 },
                                 [](const auto&) { return false; }},
                      load.work);
}

Settings options_of(const LoadSpec& load) {
    if (!is_plain(load)) return {};
    LoadSpec copy = load;
    Settings options;
    for (const LoadOption& option : options_in(copy))
        options.emplace_back(option.key, option_text(option));
    return options;
}

std::vector<std::string> option_keys(const LoadSpec& load) {
    LoadSpec copy = load;
    std::vector<std::string> keys;
    for (const LoadOption& option : options_in(copy))
        keys.emplace_back(option.key);
    for (const TuningOption& option : tuning_options()) {
        if (fits(option, load)) keys.emplace_back(option.key);
    }
    return keys;
}

std::vector<std::string> choices_of(const LoadSpec& load, const std::string& key) {
    LoadSpec copy = load;
    for (const LoadOption& option : options_in(copy)) {
        if (key != option.key) continue;
        if (const auto* words = std::get_if<WordField>(&option.field)) return words->choices;
        if (std::holds_alternative<bool*>(option.field)) return {"true", "false"};
    }
    return {};
}

Wording reason_against(const LoadSpec& load, std::string_view key) {
    const auto* const producer = std::get_if<ProduceLoad>(&load.work);
    if (producer != nullptr && producer->transaction_records > 0) {
        if (key == "acks" || key == "idempotent")
            return phrase("transactions need acks=all and idempotence");
        if (key == "delivery-timeout")
            return phrase("the timeout of the transaction takes its place");
    }
    const auto* const member = std::get_if<MemberLoad>(&load.work);
    if (member == nullptr) return {};
    const bool is_streams = member->protocol == "streams";
    if (is_streams && key == "assignor")
        return phrase("the broker assigns the tasks of a streams group");
    if (is_streams && key == "commit")
        return phrase("Kafka Streams decides itself when it commits");
    if (is_streams && key == "subscribe")
        return phrase("the broker refuses a topology with a pattern");
    if (!is_streams && key == "process") return phrase("only a streams group knows processes");
    if (member->protocol != "classic" && (key == "session" || key == "heartbeat"))
        return phrase(
            "with this protocol the broker sets the timeouts, so put them on the cluster line");
    return {};
}

std::optional<Wording> in_flight_conflict(const ProduceLoad& producer) {
    const bool has_sequences = producer.is_idempotent || producer.transaction_records > 0;
    if (!has_sequences || producer.in_flight_count <= idempotent_in_flight_limit)
        return std::nullopt;
    return phrase(
        "Kafka refuses an idempotent producer with %1 batches in flight, because a broker "
        "remembers only %2",
        producer.in_flight_count,
        idempotent_in_flight_limit);
}

Expected<void, Phrase> set_option(LoadSpec& load,
                                  const std::string& key,
                                  const std::string& value) {
    const TuningOption* const tuned = find_tuning_option(key);
    if (tuned != nullptr && fits(*tuned, load)) return set_tuning(*tuned, value, load.tuning);
    for (const LoadOption& option : options_in(load)) {
        if (key != option.key) continue;
        return std::visit([&](const auto& field) { return read_field(field, value); },
                          option.field);
    }
    return Unexpected{
        phrase("one of the options %1", fmt::format("{}", fmt::join(option_keys(load), ", ")))};
}

}  // namespace glasslog::sim
