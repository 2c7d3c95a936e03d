#include "sim/language/load_options.hpp"

#include "core/base/overloaded.hpp"
#include "core/base/text/parse.hpp"
#include "sim/language/option_fields.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

// A table has its options in the order in which a load line is printed.
struct LoadOption {
    std::string key;
    OptionField field;
    int place_in_set = 0;            // its position among the options of a `set` step, from 1 on
    bool is_always_printed = false;  // otherwise only if it differs from the default
    bool applies = true;
    bool has_equals_sign = false;  // it is written as one word, such as acks=all
};

using LoadOptions = std::vector<LoadOption>;

constexpr bool always_printed = true;
constexpr bool if_changed = false;

TimeField timeout_field(auto& time) {
    return {&time, Duration::milliseconds(10)};
}

CountField every_nth_field(std::int64_t& count) {
    return {.count = &count, .low = 1, .can_end = true};
}

LoadOptions transaction_options(TransactionOptions& own, bool applies) {
    return {{"id", NameField{&own.id, phrase("a transactional id")}, 0, if_changed, applies},
            {"abort-every", CountField{&own.abort_every}, 21, if_changed, applies},
            {"hold", TimeField{&own.hold}, 20, if_changed, applies},
            {"timeout", timeout_field(own.timeout), 0, if_changed, applies},
            {"keeps-epoch", &own.keeps_epoch, 0, if_changed, applies}};
}

// Transactions determine the acknowledgements, the idempotence and the delivery timeout.
LoadOptions options_in(ProduceLoad& load) {
    using Form = KeysField::Form;
    const bool is_plain = load.transaction_records == 0;
    LoadOptions options{
        {"rate", RateField{&load}, 2, always_printed},
        {"size", CountField{&load.size_bytes, 1, record_bytes_max}, 7, always_printed},
        {"acks", choice_field(load.acks), is_plain ? 1 : 0, always_printed, true, true},
        {"linger", TimeField{&load.linger}, 5, always_printed},
        {"every", TimeField{&load.every, Duration::milliseconds(1)}, 3},
        {"idempotent", &load.is_idempotent, is_plain ? 4 : 0},
        {"keyed", KeysField{&load, Form::numbered}},
        {"key", KeysField{&load, Form::one}},
        {"keys", KeysField{&load, Form::several}, 10},
        {"values", &load.values, 11},
        {"delete-every", every_nth_field(load.delete_every)},
        {"in-flight", CountField{&load.in_flight_count, 1, in_flight_limit, true}, 6},
        {"later", &load.starts_later},
        {"count", CountField{&load.count}},
        {"request-timeout", timeout_field(load.request_timeout), 8},
        {"delivery-timeout", timeout_field(load.delivery_timeout), is_plain ? 9 : 0},
        {"transaction", CountField{&load.transaction_records, 1, 100'000}}};
    std::ranges::move(transaction_options(load.transactions, !is_plain),
                      std::back_inserter(options));
    options.push_back({"fields", &load.schema});
    return options;
}

LoadOptions options_in(ConsumeLoad& load) {
    return {{"forgetful", &load.is_repeating},
            {"read-committed", &load.is_read_committed},
            {"request-timeout", timeout_field(load.request_timeout)},
            {"needs", &load.schema}};
}

// Except in the classic protocol, the broker sets session timeout and heartbeat interval.
LoadOptions options_in(MemberLoad& load) {
    const bool is_classic = load.protocol == MemberProtocol::classic;
    const bool is_streams = load.protocol == MemberProtocol::streams;
    const bool writes = !load.output.empty();
    ChoiceField assignor = choice_field(load.assignor);
    assignor.choices.clear();
    for (const Assignor one : assignors_of(load))
        assignor.choices.emplace_back(trace::spelling(one));
    const NameField process{&load.process, phrase("the name of a process")};
    LoadOptions options{
        {"assignor", assignor, 5, if_changed, !is_streams},
        {"process", process, 0, if_changed, is_streams},
        {"commit", choice_field(load.commit), 3, always_printed, !is_streams},
        {"from", choice_field(load.from), 4, is_streams ? if_changed : always_printed},
        {"batch", CountField{&load.poll_records_max, 1, poll_records_limit}, 2, always_printed},
        {"work", TimeField{&load.work}, 1, always_printed},
        {"session", timeout_field(load.session_timeout), 30, always_printed, is_classic},
        {"heartbeat", timeout_field(load.heartbeat_interval), 31, always_printed, is_classic},
        {"poll-interval", timeout_field(load.poll_interval_max), 6, always_printed},
        {"request-timeout", timeout_field(load.request_timeout), 7, always_printed},
        {"fetch-wait", timeout_field(load.fetch_wait_max), 8},
        {"static", &load.is_static, 9},
        {"later", &load.starts_later},
        {"read-committed", &load.is_read_committed, writes ? 0 : 10},
        {"writes", NameField{&load.output, {}, true}}};
    std::ranges::move(transaction_options(load.transactions, writes), std::back_inserter(options));
    options.push_back({"needs", &load.schema});
    return options;
}

LoadOptions options_in(WorkerLoad& load) {
    return {{"from", choice_field(load.from), 0, always_printed},
            {"batch", CountField{&load.poll_records_max, 1, poll_records_limit}, 2, always_printed},
            {"work", TimeField{&load.work}, 1, always_printed},
            {"poison", CountField{&load.poison}},
            {"fail-every", every_nth_field(load.fail_every), 3},
            {"reject-every", every_nth_field(load.reject_every), 4},
            {"renew-every", timeout_field(load.renew_every)},
            {"dead-letters", NameField{&load.dead_letters, phrase("the name of a topic")}},
            {"request-timeout", timeout_field(load.request_timeout), 5, always_printed},
            {"needs", &load.schema},
            {"later", &load.starts_later}};
}

LoadOptions options_in(auto& /*load*/) {
    return {};
}

// The options point into the load.
LoadOptions table_of(LoadSpec& load) {
    return std::visit([](auto& work) { return options_in(work); }, load.work);
}

LoadOptions settable_options(LoadSpec& load) {
    LoadOptions options = table_of(load);
    std::erase_if(options, [](const auto& one) { return !one.applies || one.place_in_set == 0; });
    std::ranges::sort(options, {}, &LoadOption::place_in_set);
    return options;
}

// Returns the words with which the option can begin in a load line.
std::vector<std::string> first_words(const LoadOption& option) {
    if (!option.has_equals_sign) return {option.key};
    std::vector<std::string> words;
    for (const std::string& choice : std::get<ChoiceField>(option.field).choices)
        words.push_back(option.key + "=" + choice);
    return words;
}

// The error for a next word that begins no option of the load.
InputError unknown_option(const TokenReader& line, LoadSpec& load) {
    const std::string& word = line.peek().text;
    TransactionOptions unused;
    const LoadOptions of_transactions = transaction_options(unused, true);
    const bool is_producer = std::holds_alternative<ProduceLoad>(load.work);
    if (std::ranges::count(of_transactions, word, &LoadOption::key) > 0 &&
        (is_producer || std::holds_alternative<MemberLoad>(load.work))) {
        return line.error_at(
            line.place(),
            phrase("'%1' in a load without transactions", word),
            phrase("'%1' before it", is_producer ? "transaction N" : "writes TOPIC"),
            {});
    }
    std::vector<std::string> words = option_words(load);
    if (std::holds_alternative<ConsumeLoad>(load.work)) words.insert(words.begin(), "group");
    TokenReader probe = line;
    return with_hint(probe.take_one_of(words).error(), reason_against(load, word));
}

}  // namespace

std::optional<std::int64_t> to_rate(std::string_view text) {
    if (!text.ends_with("/s")) return std::nullopt;
    const auto rate = parse_number<std::int64_t>(text.substr(0, text.size() - 2));
    return rate && *rate >= 0 && *rate <= rate_max ? rate : std::nullopt;
}

std::vector<Assignor> assignors_of(const MemberLoad& member) {
    using enum Assignor;
    if (member.protocol != MemberProtocol::classic) return {uniform, range};
    return {range, round_robin, sticky, cooperative_sticky};
}

bool is_plain(const LoadSpec& load) {
    return std::visit(overloaded{[](const ProduceLoad& p) {
                                     return p.transaction_records == 0 && p.schema.fields.empty();
                                 },
                                 [](const ConsumeLoad& c) { return c.schema.fields.empty(); },
                                 [](const MemberLoad& m) {
                                     return m.output.empty() &&
                                            m.protocol != MemberProtocol::streams &&
                                            m.schema.fields.empty();
                                 },
                                 [](const auto&) { return false; }},
                      load.work);
}

std::vector<std::string> option_words(LoadSpec load) {
    std::vector<std::string> words;
    for (const LoadOption& option : table_of(load)) {
        if (option.applies) std::ranges::move(first_words(option), std::back_inserter(words));
    }
    return words;
}

Expected<void, InputError> take_option(TokenReader& line, const Scenario& above, LoadSpec& load) {
    for (const LoadOption& option : table_of(load)) {
        for (const std::string& word : first_words(option)) {
            if (!option.applies || !line.skip(word)) continue;
            if (!option.has_equals_sign) return take_field(line, above, option.field);
            std::get<ChoiceField>(option.field).choose(word.substr(option.key.size() + 1));
            return {};
        }
    }
    return Unexpected{unknown_option(line, load)};
}

std::string print_options(LoadSpec load) {
    LoadSpec plain;
    std::visit([&]<typename Work>(const Work&) { plain.work = Work(); }, load.work);
    const LoadOptions options = table_of(load);
    const LoadOptions defaults = table_of(plain);
    std::string out;
    for (std::size_t at = 0; at < options.size(); ++at) {
        const LoadOption& one = options[at];
        std::string text = print_field(one.key, one.field);
        const bool is_changed = text != print_field(one.key, defaults[at].field);
        if (one.has_equals_sign) text[one.key.size() + 1] = '=';
        if (one.applies && (is_changed || one.is_always_printed)) out += text;
    }
    return out;
}

Settings options_of(const LoadSpec& load) {
    if (!is_plain(load)) return {};
    LoadSpec copy = load;
    Settings options;
    for (const LoadOption& option : settable_options(copy))
        options.emplace_back(option.key, field_text(option.field));
    return options;
}

std::vector<std::string> option_keys(const LoadSpec& load) {
    LoadSpec copy = load;
    std::vector<std::string> keys;
    for (const LoadOption& option : settable_options(copy))
        keys.emplace_back(option.key);
    for (const TuningOption& option : tuning_options()) {
        if (fits(option, load)) keys.emplace_back(option.key);
    }
    return keys;
}

std::vector<std::string> choices_of(const LoadSpec& load, const std::string& key) {
    LoadSpec copy = load;
    for (const LoadOption& option : settable_options(copy)) {
        if (key != option.key) continue;
        if (const auto* words = std::get_if<ChoiceField>(&option.field)) return words->choices;
        if (std::holds_alternative<bool*>(option.field)) return {"true", "false"};
    }
    return {};
}

const TransactionOptions* transactions_of(const LoadSpec& load) {
    if (const auto* const producer = std::get_if<ProduceLoad>(&load.work))
        return producer->transaction_records > 0 ? &producer->transactions : nullptr;
    const auto* const member = std::get_if<MemberLoad>(&load.work);
    return member != nullptr && !member->output.empty() ? &member->transactions : nullptr;
}

std::string transactional_id_of(const LoadSpec& load) {
    const std::string& id = transactions_of(load)->id;
    return id.empty() ? load.client : id;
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
    const bool is_streams = member->protocol == MemberProtocol::streams;
    if (is_streams && key == "assignor")
        return phrase("the broker assigns the tasks of a streams group");
    if (is_streams && key == "commit")
        return phrase("Kafka Streams decides itself when it commits");
    if (is_streams && key == "subscribe")
        return phrase("the broker refuses a topology with a pattern");
    if (!is_streams && key == "process") return phrase("only a streams group knows processes");
    if (member->protocol != MemberProtocol::classic && (key == "session" || key == "heartbeat"))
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
    for (const LoadOption& option : settable_options(load)) {
        if (key == option.key) return read_field(option.field, value);
    }
    return Unexpected{
        phrase("one of the options %1", fmt::format("{}", fmt::join(option_keys(load), ", ")))};
}

}  // namespace glasslog::sim
