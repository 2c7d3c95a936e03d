#include "sim/language/parser/setting_parser.hpp"

#include "core/base/check.hpp"
#include "core/base/text/nearest_word.hpp"
#include "core/config/advice.hpp"
#include "core/config/settings/node.hpp"
#include "core/metadata/configs/configs.hpp"
#include "core/metadata/configs/redundancy.hpp"
#include "sim/faults/duration_text.hpp"
#include "sim/language/load_options.hpp"
#include "sim/language/parser/ecosystem_parser.hpp"
#include "sim/language/parser/scenario_parser.hpp"
#include "sim/language/parser/zookeeper_parser.hpp"
#include "sim/language/setting_errors.hpp"
#include "sim/language/setup.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

constexpr Duration every_min = Duration::milliseconds(1);
constexpr std::int64_t partitions_max = 1'000;

Expected<void, InputError> check_producer(const TokenReader& line, const ProduceLoad& load) {
    const bool has_transactions = load.transaction_records > 0;
    if ((load.is_idempotent || has_transactions) && load.acks != Acks::all) {
        return Unexpected{
            line.error_at(line.place(),
                          phrase("an idempotent producer with acks=%1", trace::spelling(load.acks)),
                          Wording::verbatim("acks=all"),
                          phrase("Kafka rejects this combination, too"))};
    }
    if (const auto conflict = in_flight_conflict(load))
        return Unexpected{line.error_at(line.place(), *conflict, {}, {})};
    return {};
}

Expected<Step, InputError> take_load_options(TokenReader& line, LoadSpec load) {
    const std::vector<std::string> keys = option_keys(load);
    SetLoadStep step{load.client, {}};
    do {
        const TokenReader before = line;
        TRY(take_setting(line, step.options));
        const auto& [key, value] = step.options.back();
        const auto set = set_option(load, key, value);
        if (set) continue;
        const std::string meant = std::ranges::count(keys, key) > 0 ? "" : nearest_word(key, keys);
        const Wording reason = reason_against(load, key);
        return Unexpected{
            with_hint(before.error(set.error()), reason.empty() ? hint_at_word(meant) : reason)};
    } while (!line.is_at_end());
    return Step(std::move(step));
}

// Returns the key of the table in tuning.hpp that is equal or similar, or nothing.
std::string nearest_tuning_key(const std::string& key) {
    std::vector<std::string> keys;
    for (const TuningOption& option : tuning_options())
        keys.emplace_back(option.key);
    return key == "acks" ? "" : nearest_word(key, keys);
}

// The options of tuning.hpp may stand anywhere in the rest of a load line.
TokenReader extract_tuning(TokenReader& line) {
    return line.extract([](const std::string& word) {
        const std::size_t equals = word.find('=');
        return equals != std::string::npos && !nearest_tuning_key(word.substr(0, equals)).empty();
    });
}

Wording tuning_misfit(const TuningOption& option, const LoadSpec& load) {
    if (Wording reason = reason_against(load, option.key); !reason.empty()) return reason;
    switch (option.audience) {
        case Audience::kafka_clients:
            return phrase("it sends no requests to brokers");
        case Audience::producers:
            return phrase("only a producer makes up records");
        case Audience::writers:
            return phrase("it does not write with a producer");
        case Audience::fetchers:
            return phrase("it does not fetch with a consumer");
        case Audience::subscribers:
            return phrase("only the members of a consumer group can subscribe by a pattern");
        case Audience::applications:
            return phrase(
                "only producers, consumers, members and workers pause; use the fault pause");
    }
    UNREACHABLE();
}

Expected<void, InputError> take_tuning(TokenReader words, LoadSpec& load) {
    while (!words.is_at_end()) {
        const TokenReader before = words;
        Settings taken;
        TRY(take_setting(words, taken));
        const auto& [key, value] = taken.front();
        const TuningOption* const option = find_tuning_option(key);
        if (option == nullptr) {
            const Wording hint = phrase("did you mean '%1'?", nearest_tuning_key(key));
            return Unexpected{
                words.error_at(before.place(), phrase("unknown option %1", key), {}, hint)};
        }
        if (!fits(*option, load)) {
            const Wording what = phrase("this kind of load has no option %1", key);
            return Unexpected{
                words.error_at(before.place(), what, {}, tuning_misfit(*option, load))};
        }
        if (const auto set = set_tuning(*option, value, load.tuning); !set)
            return Unexpected{before.error(set.error())};
    }
    return {};
}

Expected<void, InputError> take_work_on_topic(TokenReader& line,
                                              const std::string& verb,
                                              const Scenario& above,
                                              LoadSpec& load) {
    load.topic = TRY(take_topic_name(line, above));
    if (verb == "produce") {
        load.work = ProduceLoad();
    } else if (verb == "consume" && line.skip("group")) {
        MemberLoad member{.group = TRY(line.take_word(phrase("the name of a group")))};
        if (line.skip("protocol")) member.protocol = TRY(line.take_enum<MemberProtocol>());
        load.work = std::move(member);
    } else if (verb == "consume" && line.skip("share")) {
        if (above.is_zookeeper_mode) {
            return Unexpected{line.error_at(load.place,
                                            phrase("a share group in ZooKeeper mode"),
                                            Wording::verbatim("group"),
                                            phrase("only KRaft has share groups"))};
        }
        load.work = WorkerLoad{.group = TRY(line.take_word(phrase("the name of a share group")))};
    } else if (verb == "consume") {
        load.work = ConsumeLoad();
    } else if (verb == "pipeline") {
        load.work = PipelineLoad{TRY(take_every(line))};
    } else {
        load.work = ReassignLoad{TRY(take_every(line))};
    }
    while (!line.is_at_end()) {
        if (line.peek().text == "protocol" && std::holds_alternative<MemberLoad>(load.work)) {
            return Unexpected{line.error_at(line.place(),
                                            phrase("protocol after other options"),
                                            phrase("protocol directly after the name of the group"),
                                            phrase("the other options depend on it"))};
        }
        TRY(take_option(line, above, load));
    }
    const auto* const producer = std::get_if<ProduceLoad>(&load.work);
    return producer == nullptr ? Expected<void, InputError>() : check_producer(line, *producer);
}

Expected<HogLoad, InputError> take_hog_load(TokenReader& line) {
    HogLoad load;
    if (line.skip("connections")) load.connection_count = TRY(line.take_count(1, 1'000));
    if (line.skip("size")) load.request_bytes = TRY(line.take_count(0, 16 << 20));
    load.every = TRY(take_every(line));
    return load;
}

Expected<void, InputError> take_work(TokenReader& line, const Scenario& above, LoadSpec& load) {
    std::vector<std::string> verbs{"produce",
                                   "consume",
                                   "topics",
                                   "voters",
                                   "misfit",
                                   "reassign",
                                   "pipeline",
                                   "inspect",
                                   "drift",
                                   "hog",
                                   "source",
                                   "count",
                                   "registry"};
    if (above.brokers.empty() && !above.ensemble.empty()) verbs.clear();
    const auto& of_zookeeper = zookeeper_load_words();
    if (std::ranges::count(of_zookeeper, line.peek().text) > 0) {
        if (above.ensemble.empty())
            return Unexpected{
                cluster_lacks(line, load.place, phrase("a ZooKeeper client"), "ensemble")};
        const std::string verb = TRY(line.take_one_of(of_zookeeper));
        return take_zookeeper_load(line, verb, above, load);
    }
    if (!above.ensemble.empty())
        verbs.insert(verbs.end(), of_zookeeper.begin(), of_zookeeper.end());
    const std::string verb = TRY(line.take_one_of(verbs));
    if (verb == "voters" && above.controllers.empty()) {
        return Unexpected{
            line.error_at(load.place,
                          phrase("a voters load without controllers"),
                          phrase("controllers in the cluster line"),
                          phrase("for example %1", "cluster brokers b1 controllers 3"))};
    }
    if (verb == "source") return take_source(line, above, load);
    if (verb == "count") return take_job(line, above, load);
    if (verb == "registry") return take_registry(line, above, load);
    if (verb == "topics") {
        load.work = TRY(take_topics_load(line));
    } else if (verb == "misfit") {
        load.work = MisfitLoad{TRY(take_every(line))};
    } else if (verb == "voters") {
        load.work = VotersLoad{TRY(take_every(line))};
    } else if (verb == "inspect") {
        const bool is_of_records = line.skip("records");
        load.work = InspectLoad{TRY(take_every(line, InspectLoad().every)), is_of_records};
    } else if (verb == "drift") {
        load.work = DriftLoad{TRY(take_every(line, DriftLoad().every))};
    } else if (verb == "hog") {
        load.work = TRY(take_hog_load(line));
    } else {
        return take_work_on_topic(line, verb, above, load);
    }
    return {};
}

// Whether the settings fit together is a matter of setup_conflict().
Expected<Step, InputError> take_broker_settings(TokenReader& line, std::string broker) {
    SetBrokerStep step{std::move(broker), {}};
    do {
        const TextPlace place = line.place();
        TRY(take_setting(line, step.configs));
        const auto& [key, value] = step.configs.back();
        const config::Definition* setting = config::find_in_file(key);
        if (setting == nullptr) setting = config::find_alterable(config::Resource::broker, key);
        if (setting == nullptr) {
            return Unexpected{line.error_at(place,
                                            phrase("unknown broker setting %1", key),
                                            {},
                                            similar_setting(config::Resource::broker, key))};
        }
        if (const auto complaint = value_error(*setting, value))
            return Unexpected{line.error_at(place, *complaint, {}, {})};
    } while (!line.is_at_end());
    return Step(std::move(step));
}

// A topic line without `replicas` has one, unless the scenario says glasslog.defaults=safe.
std::int32_t usual_replica_count(const Scenario& above) {
    const Settings::value_type safe{settings::glasslog_defaults.key, "safe"};
    if (std::ranges::count(above.broker_configs, safe) == 0) return 1;
    return static_cast<std::int32_t>(
        metadata::safe_replicas_on(std::ssize(above.brokers) - std::ssize(above.late_brokers)));
}

}  // namespace

Expected<std::string, InputError> take_word_or_text(TokenReader& line) {
    if (line.peek().kind == TokenKind::text) return line.take_text();
    return line.take_word(phrase("a word, or a text in \"quotes\""));
}

Expected<void, InputError> take_setting(TokenReader& line, Settings& into) {
    const TextPlace place = line.place();
    const std::string text = TRY(line.take_word(phrase("key=value")));
    const std::size_t equals = text.find('=');
    if (equals == std::string::npos || equals == 0) {
        return Unexpected{
            line.error_at(place, phrase("unexpected word '%1'", text), phrase("key=value"), {})};
    }
    const std::string key = text.substr(0, equals);
    std::erase_if(into, [&](const auto& setting) { return setting.first == key; });
    into.emplace_back(key, text.substr(equals + 1));
    if (into.back().second.empty() && line.peek().kind == TokenKind::text)
        into.back().second = TRY(line.take_text());
    return {};
}

Wording similar_setting(config::Resource resource, const std::string& key) {
    return hint_at_word(config::nearest_key(resource, key));
}

Expected<void, InputError> take_topic_setting(TokenReader& line, Settings& into) {
    const TextPlace place = line.place();
    TRY(take_setting(line, into));
    const auto complaint = topic_settings_error({into.back()});
    if (!complaint) return {};
    const std::string& key = into.back().first;
    const Wording hint = similar_setting(config::Resource::topic, key);
    return Unexpected{line.error_at(place, *complaint, {}, hint)};
}

InputError cluster_lacks(const TokenReader& line,
                         TextPlace place,
                         const Wording& what,
                         const std::string& part) {
    return line.error_at(
        place,
        Wording(tr_later("%1, but the cluster has no %2"), {what, Wording::verbatim(part)}),
        phrase("%1 in the cluster line", part),
        phrase("for example %1", "cluster brokers b1 ensemble 3"));
}

Expected<std::string, InputError> take_topic_name(TokenReader& line, const Scenario& above) {
    std::vector<std::string> names;
    for (const TopicSpec& topic : above.topics)
        names.push_back(topic.name);
    return line.take_name(phrase("a topic defined above"), names);
}

Expected<std::int32_t, InputError> take_replica_count(TokenReader& line, const Scenario& above) {
    const std::int64_t high = std::max<std::int64_t>(std::ssize(above.brokers), 1);
    const auto count = line.take_count(1, high);
    if (count) return static_cast<std::int32_t>(*count);
    return Unexpected{with_hint(count.error(), phrase("each replica needs a broker of its own"))};
}

Expected<TopicSpec, InputError> take_topic_options(TokenReader& line,
                                                   std::string name,
                                                   const Scenario& above) {
    TopicSpec topic;
    topic.name = std::move(name);
    topic.replicas = usual_replica_count(above);
    while (!line.is_at_end()) {
        if (line.skip("partitions")) {
            topic.partitions = static_cast<std::int32_t>(TRY(line.take_count(1, partitions_max)));
        } else if (line.skip("replicas")) {
            topic.replicas = TRY(take_replica_count(line, above));
        } else if (line.peek().text.find('=') != std::string::npos) {
            TRY(take_topic_setting(line, topic.configs));
        } else {
            return Unexpected{line.error(phrase("partitions, replicas or key=value"),
                                         {"partitions", "replicas"})};
        }
    }
    return topic;
}

Expected<std::int64_t, InputError> take_rate(TokenReader& line, std::int64_t low) {
    const Wording expected = phrase("a rate such as 200/s, at most %1/s", rate_max);
    const std::optional<std::int64_t> rate = to_rate(line.peek().text);
    if (!rate || *rate < low) return Unexpected{line.error(expected)};
    TRY(line.take_word(expected));
    return *rate;
}

Expected<TopicsLoad, InputError> take_topics_load(TokenReader& line) {
    TopicsLoad load;
    while (!line.is_at_end()) {
        const std::string word = TRY(line.take_one_of({"rate", "partitions", "count"}));
        if (word == "rate") load.rate_per_second = TRY(take_rate(line, 1));
        if (word == "partitions") load.partitions = TRY(line.take_count(1, 100));
        if (word == "count") load.count = TRY(line.take_count(0));
    }
    return load;
}

Expected<void, InputError> take_load(TokenReader& line, const Scenario& above, LoadSpec& load) {
    const TokenReader tuning = extract_tuning(line);
    TRY(take_work(line, above, load));
    return take_tuning(tuning, load);
}

Expected<Duration, InputError> take_load_time(TokenReader& line, Duration low) {
    const InputError outside = line.error(
        phrase("a time from %1 to %2", duration_text(low), duration_text(load_time_max)));
    const Duration time = TRY(line.take_duration());
    if (time < low || time > load_time_max) return Unexpected{outside};
    return time;
}

Expected<Duration, InputError> take_every(TokenReader& line, Duration every) {
    while (!line.is_at_end()) {
        TRY(line.take_one_of({"every"}));
        every = TRY(take_load_time(line, every_min));
    }
    return every;
}

Expected<Step, InputError> take_set_step(TokenReader& line, const Vocabulary& words) {
    const Scenario& setup = *words.setup;
    std::vector<std::string> names = words.topics;
    for (const LoadSpec& load : setup.loads) {
        if (!option_keys(load).empty()) names.push_back(load.client);
    }
    names.insert(names.end(), setup.brokers.begin(), setup.brokers.end());
    names.emplace_back("cluster");
    const std::string name =
        TRY(line.take_name(phrase("a topic, a load, a broker or cluster"), names));
    if (const LoadSpec* const load = find_load(setup, name)) return take_load_options(line, *load);
    if (find_topic(setup, name) == nullptr)
        return take_broker_settings(line, std::ranges::count(setup.brokers, name) > 0 ? name : "");
    SetTopicStep step{name, {}};
    do {
        TRY(take_topic_setting(line, step.configs));
    } while (!line.is_at_end());
    return Step(std::move(step));
}

}  // namespace glasslog::sim
