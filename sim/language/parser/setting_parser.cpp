#include "sim/language/parser/setting_parser.hpp"

#include "core/base/text/nearest_word.hpp"
#include "core/base/text/parse.hpp"
#include "core/config/advice.hpp"
#include "core/metadata/configs/configs.hpp"
#include "sim/language/parser/ecosystem_parser.hpp"
#include "sim/language/parser/scenario_parser.hpp"
#include "sim/language/parser/transaction_parser.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

constexpr Duration every_min = Duration::milliseconds(1);
constexpr std::int64_t size_max = 10'000'000;  // bytes of a record
constexpr std::int64_t key_count_max = 1'000'000;

// "200/s", after `prefix`.
Expected<std::int64_t, InputError> take_rate(TokenReader& line, std::string_view prefix = {}) {
    const std::string expected = fmt::format("a rate such as {}200/s, at most 100000/s", prefix);
    const std::string text = line.peek().text.substr(prefix.size());
    const auto rate = text.ends_with("/s")
                          ? parse_number<std::int64_t>(text.substr(0, text.size() - 2))
                          : std::nullopt;
    if (!rate || *rate < 1 || *rate > 100'000) return Unexpected{line.error(expected)};
    TRY(line.take_word(expected));
    return *rate;
}

Expected<Duration, InputError> take_interval(TokenReader& line) {
    const Duration every = TRY(line.take_duration());
    if (every >= every_min) return every;
    return Unexpected{line.error_at(line.place(),
                                    fmt::format("every {}", every),
                                    fmt::format("at least {}", every_min),
                                    "each change waits for the previous one")};
}

Expected<void, InputError> take_producer_setting(TokenReader& line, SetProducerStep& step) {
    if (line.peek().text.starts_with("rate=")) {
        step.rate_per_second = TRY(take_rate(line, "rate="));
        return {};
    }
    step.acks = TRY(line.take_one_of({"acks=0", "acks=1", "acks=all", "rate=50/s"})).substr(5);
    return {};
}

}  // namespace

Expected<void, InputError> take_setting(TokenReader& line, Settings& into) {
    const TextPlace place = line.place();
    const std::string text = TRY(line.take_word("key=value"));
    const std::size_t equals = text.find('=');
    if (equals == std::string::npos || equals == 0) {
        return Unexpected{
            line.error_at(place, fmt::format("unexpected word '{}'", text), "key=value", {})};
    }
    const std::string key = text.substr(0, equals);
    std::erase_if(into, [&](const auto& setting) { return setting.first == key; });
    into.emplace_back(key, text.substr(equals + 1));
    return {};
}

std::string similar_setting(config::Resource resource, const std::string& key) {
    const std::string nearest = config::nearest_key(resource, key);
    return nearest.empty() ? "" : fmt::format("did you mean '{}'?", nearest);
}

Expected<void, InputError> take_topic_setting(TokenReader& line, Settings& into) {
    const TextPlace place = line.place();
    TRY(take_setting(line, into));
    const auto complaint = metadata::topic_config_complaint({into.back()});
    if (!complaint) return {};
    const std::string& key = into.back().first;
    const std::string hint = similar_setting(config::Resource::topic, key);
    return Unexpected{line.error_at(place, *complaint, {}, hint)};
}

Expected<ProduceLoad, InputError> take_produce_load(TokenReader& line, const Scenario& above) {
    std::vector<std::string> words{"rate",
                                   "every",
                                   "size",
                                   "count",
                                   "linger",
                                   "acks=all",
                                   "acks=1",
                                   "acks=0",
                                   "idempotent",
                                   "keyed",
                                   "key",
                                   "keys",
                                   "delete-every",
                                   "in-flight",
                                   "request-timeout",
                                   "transaction",
                                   "fields",
                                   "later"};
    ProduceLoad load;
    while (!line.is_at_end()) {
        if (load.transaction_records == 0) TRY(reject_transaction_option(line, "transaction N"));
        const std::string word = TRY(line.take_one_of(words));
        if (word == "rate") load.rate_per_second = TRY(take_rate(line));
        if (word == "rate") load.every.reset();
        if (word == "every") load.every = TRY(take_interval(line));
        if (word == "size") load.size_bytes = TRY(line.take_count(1, size_max));
        if (word == "count") load.count = TRY(line.take_count(0));
        if (word == "linger") load.linger = TRY(line.take_duration());
        if (word == "idempotent") load.is_idempotent = true;
        if (word == "keyed") load.is_keyed = true;
        if (word == "keyed") load.key.clear();
        if (word == "key") load.key = TRY(line.take_word("the key of all records"));
        if (word == "keyed" || word == "key") load.key_count = 0;
        if (word == "keys") load.key_count = TRY(line.take_count(1, key_count_max));
        if (word == "delete-every") load.delete_every = TRY(line.take_count(1));
        if (word == "in-flight") load.in_flight_count = TRY(line.take_count(1, 5));
        if (word == "later") load.starts_later = true;
        if (word == "fields") load.schema = TRY(take_schema_use(line, above));
        if (word == "request-timeout") load.request_timeout = TRY(line.take_timeout());
        if (word == "transaction") {
            if (load.transaction_records == 0)
                words.insert(words.end(), transaction_words().begin(), transaction_words().end());
            load.transaction_records = TRY(line.take_count(1, 100'000));
        }
        TRY(take_transaction_option(line, word, load.transactions));
        if (word.starts_with("acks=")) load.acks = word.substr(5);
    }
    if ((load.is_idempotent || load.transaction_records > 0) && load.acks != "all") {
        return Unexpected{line.error_at(line.place(),
                                        "an idempotent producer with acks=" + load.acks,
                                        "acks=all",
                                        "Kafka rejects this combination, too")};
    }
    if (!load.schema.fields.empty() && load.transaction_records > 0) {
        return Unexpected{line.error_at(line.place(),
                                        "fields in a producer with transactions",
                                        "only one of fields and transaction",
                                        "the simulator does not combine them")};
    }
    return load;
}

Expected<ConsumeLoad, InputError> take_consume_load(TokenReader& line, const Scenario& above) {
    ConsumeLoad load;
    while (!line.is_at_end()) {
        if (line.skip("forgetful")) {
            load.is_repeating = true;
        } else if (line.skip("read-committed")) {
            load.is_read_committed = true;
        } else if (line.skip("request-timeout")) {
            load.request_timeout = TRY(line.take_timeout());
        } else if (line.skip("needs")) {
            load.schema = TRY(take_schema_use(line, above));
        } else {
            return Unexpected{
                line.error("group, needs, forgetful, read-committed or request-timeout",
                           {"group", "needs", "forgetful", "read-committed", "request-timeout"})};
        }
    }
    return load;
}

Expected<TopicsLoad, InputError> take_topics_load(TokenReader& line) {
    TopicsLoad load;
    while (!line.is_at_end()) {
        const std::string word = TRY(line.take_one_of({"rate", "partitions", "count"}));
        if (word == "rate") load.rate_per_second = TRY(take_rate(line));
        if (word == "partitions") load.partitions = TRY(line.take_count(1, 100));
        if (word == "count") load.count = TRY(line.take_count(0));
    }
    return load;
}

Expected<Duration, InputError> take_every(TokenReader& line) {
    Duration every = Duration::seconds(1);
    while (!line.is_at_end()) {
        TRY(line.take_one_of({"every"}));
        every = TRY(take_interval(line));
    }
    return every;
}

Expected<Step, InputError> take_set_step(TokenReader& line, const Vocabulary& words) {
    std::vector<std::string> names = words.topics;
    names.insert(names.end(), words.producers.begin(), words.producers.end());
    const std::string name = TRY(line.take_name("a topic or producer", names));
    if (std::ranges::count(words.topics, name) > 0) {
        SetTopicStep step{name, {}};
        do {
            TRY(take_topic_setting(line, step.configs));
        } while (!line.is_at_end());
        return Step(std::move(step));
    }
    if (std::ranges::count(words.writers, name) > 0) {
        return Unexpected{line.error_at(line.place(),
                                        "set for a producer with transactions",
                                        "a topic or a producer without transactions",
                                        "its settings are fixed")};
    }
    SetProducerStep step;
    step.producer = name;
    do {
        TRY(take_producer_setting(line, step));
    } while (!line.is_at_end());
    return Step(std::move(step));
}

}  // namespace glasslog::sim
