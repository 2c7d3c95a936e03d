// The generator draws valid scenarios, and leaves out nothing that a catalogue has.

#include "sim/fuzz/generator.hpp"

#include "core/runtime/rare_paths.hpp"
#include "sim/checkers/parse.hpp"
#include "sim/fuzz/setting_rules.hpp"
#include "sim/fuzz/stages.hpp"
#include "sim/fuzz/workable.hpp"
#include "sim/language/event_words.hpp"
#include "sim/language/load_options.hpp"
#include "sim/language/parser/guest_parser.hpp"
#include "sim/language/parser/setting_parser.hpp"
#include "sim/language/server_properties.hpp"
#include "sim/language/setup.hpp"
#include "sim/search/shrink.hpp"
#include "tests/sim/search/support.hpp"

#include <map>
#include <set>

namespace glasslog::sim::fuzz {
namespace {

using test::parsed;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

constexpr std::uint64_t sample_size = 1'500;

Scenario generated(const Recipe& recipe) {
    auto scenario = generate(recipe);
    CHECK(scenario.has_value(), "{}", scenario.error().text());
    return *std::move(scenario);
}

const std::vector<Scenario>& sample() {
    static const std::vector<Scenario> scenarios = [] {
        std::vector<Scenario> all;
        for (std::uint64_t seed = 1; seed <= sample_size; ++seed)
            all.push_back(generated({.seed = seed}));
        return all;
    }();
    return scenarios;
}

template <typename Kind>
std::vector<Kind> drawn_steps() {
    std::vector<Kind> steps;
    for (const Scenario& scenario : sample()) {
        for (const Branch& branch : scenario.branches) {
            if (const auto* const step = std::get_if<Kind>(&branch.step)) steps.push_back(*step);
        }
    }
    return steps;
}

TEST(GeneratorTest, ASeedAlwaysGivesTheSameTextWhichParsesToItself) {
    for (std::uint64_t seed = 1; seed <= 100; ++seed) {
        const std::string text = print(sample()[seed - 1]);

        EXPECT_EQ(print(generated({.seed = seed})), text);
        EXPECT_EQ(print(parsed(text)), text);
    }
}

TEST(GeneratorTest, AScenarioKeepsTheRelationsOfSettingsAndSwitchesNothingOff) {
    for (const Scenario& scenario : sample()) {
        EXPECT_TRUE(stays_workable(scenario)) << scenario.seed;
        EXPECT_TRUE(scenario.always.empty() && scenario.waivers.empty()) << scenario.seed;
    }
}

// Few seeds draw the longest session of ZooKeeper without the tick on which the shortest depends.
TEST(GeneratorTest, AnEnsembleAcceptsItsSettingsInRareCombinations) {
    for (std::uint64_t seed = 1; seed <= 5'000; ++seed) {
        Dice dice(seed, "test");
        const Plan plan = draw_plan({Feature::zookeeper_clients}, dice);
        Scenario scenario;
        draw_cluster(plan, dice, scenario);
        if (plan.has_brokers) continue;
        draw_server_settings(plan, dice, scenario);

        EXPECT_TRUE(ensemble_config(scenario, scenario.ensemble.front(), "").has_value()) << seed;
    }
}

TEST(GeneratorTest, DrawsEverySettingOrSaysWhyNot) {
    using config::Resource;
    std::map<Resource, std::set<std::string>> keys;
    std::set<std::string> ensemble_keys;
    for (const Scenario& scenario : sample()) {
        for (const auto& [key, value] : scenario.broker_configs)
            keys[Resource::broker].insert(key);
        for (const auto& [key, value] : scenario.ensemble_configs)
            ensemble_keys.insert(key);
        for (const TopicSpec& topic : scenario.topics) {
            for (const auto& [key, value] : topic.configs)
                keys[Resource::topic].insert(key);
        }
    }
    for (const AdminStep& step : drawn_steps<AdminStep>())
        keys[Resource::group].insert(step.word.substr(0, step.word.find('=')));

    const auto expect_drawn = [](const config::Definition& setting, const auto& drawn) {
        EXPECT_TRUE(drawn.contains(std::string(setting.key)) || !rule_of(setting).reason.empty())
            << setting.key << " needs values or a reason in sim/fuzz/setting_rules.cpp";
    };
    for (const config::Definition& setting : config::all_definitions())
        expect_drawn(setting, keys[setting.resource]);
    for (const config::Definition& setting : ensemble_settings())
        expect_drawn(setting, ensemble_keys);
}

TEST(GeneratorTest, DrawsEveryFaultOrSaysWhyNot) {
    const std::map<std::string_view, std::string_view> reasons{
        {"resume", "every pause ends by itself"},
        {"renew-certificate", "the end of expire-certificate does the same"}};
    std::set<const FaultKind*> drawn;
    for (const Scenario& scenario : sample()) {
        for (const Chaos& line : scenario.chaos) {
            for (const ChaosKind& kind : line.kinds)
                drawn.insert(kind.fault);
        }
        for (const TimedFault& fault : scenario.timed_faults)
            drawn.insert(fault.step.kind);
    }
    for (const FaultStep& step : drawn_steps<FaultStep>())
        drawn.insert(step.kind);

    for (const FaultKind& kind : fault_kinds())
        EXPECT_NE(drawn.contains(&kind), reasons.contains(kind.name)) << kind.name;
}

TEST(GeneratorTest, DrawsEveryRarePathAndEveryEventThatCanTriggerAFault) {
    std::set<std::int64_t> paths;
    std::set<std::string> events;
    for (const Scenario& scenario : sample()) {
        for (const TimedFault& fault : scenario.timed_faults) {
            if (fault.step.kind->part == FaultPart::code)
                paths.insert(std::get<std::int64_t>(fault.step.values.front()));
        }
        for (const Chaos& line : scenario.chaos)
            events.insert(line.event);
    }

    EXPECT_EQ(std::ssize(paths), std::ssize(runtime::rare_paths()) + ForceRarePath::first_named);
    EXPECT_THAT(events, testing::IsSupersetOf(event_words()));
    EXPECT_TRUE(events.contains(std::string(rare_event_word)));
}

TEST(GeneratorTest, AnOperatorOftenMovesOnePartitionManyTimes) {
    const auto has_routine = [](const Scenario& scenario) {
        std::map<std::string, int> counts;
        return std::ranges::any_of(scenario.branches, [&](const Branch& branch) {
            const auto* const step = std::get_if<ReassignStep>(&branch.step);
            return step != nullptr && ++counts[step->partition] == 6;
        });
    };

    EXPECT_GT(std::ranges::count_if(sample(), has_routine), std::ssize(sample()) / 20);
}

TEST(GeneratorTest, ATopicOfATransactionalProducerOftenStaysDeleted) {
    const auto has_removal = [](const Scenario& scenario) {
        return std::ranges::any_of(scenario.branches, [&](const Branch& branch) {
            const auto* const step = std::get_if<RemoveStep>(&branch.step);
            return std::ranges::any_of(scenario.loads, [&](const LoadSpec& load) {
                const auto* const work = std::get_if<ProduceLoad>(&load.work);
                return step != nullptr && step->name == load.topic && work != nullptr &&
                       work->transaction_records > 0;
            });
        });
    };

    EXPECT_GT(std::ranges::count_if(sample(), has_removal), std::ssize(sample()) / 40);
}

TEST(GeneratorTest, DrawsEveryCoincidence) {
    std::set<std::string_view> faults;
    for (const FaultStep& step : drawn_steps<FaultStep>())
        faults.insert(step.kind->name);

    // No other episode has these faults.
    EXPECT_THAT(
        faults,
        testing::IsSupersetOf({"clog", "cut-off", "half-open", "move-replicas", "slow-store"}));
}

TEST(GeneratorTest, KnowsWhichServersHoldWhatAStepChanges) {
    const Scenario scenario = parsed(
        "cluster brokers 2 controllers 1\ntopic t partitions 2 replicas 2\n"
        "load m consume t group g static\n"
        "branch at 1s crash m for 50ms\nbranch at 2s delete-records t-1\nend at 3s\n");

    EXPECT_THAT(holders_of(scenario, scenario.branches[0].step),
                testing::ElementsAre("coordinator(g)", "coordinator(g)"));
    EXPECT_THAT(holders_of(scenario, scenario.branches[1].step),
                testing::ElementsAre("leader(t-1)", "leader(t-1)", "follower(t-1)"));
}

TEST(GeneratorTest, DrawsEveryStepThatChangesSomething) {
    // These narrate, observe, or end a fault that has no duration.
    const std::vector<Step> passive{SayStep(),
                                    BeatStep(),
                                    NoteStep(),
                                    DrawStep(),
                                    AskStep(),
                                    RevealStep(),
                                    HighlightStep(),
                                    ShowStep(),
                                    TryStep(),
                                    HealStep(),
                                    LetStep(),
                                    CheckStep()};
    std::set<std::size_t> covered;
    for (const Step& step : passive)
        covered.insert(step.index());
    for (const Scenario& scenario : sample()) {
        for (const Branch& branch : scenario.branches)
            covered.insert(branch.step.index());
    }
    std::set<const AdminKind*> requests;
    for (const AdminStep& step : drawn_steps<AdminStep>())
        requests.insert(step.kind);

    for (std::size_t index = 0; index < std::variant_size_v<Step>; ++index)
        EXPECT_TRUE(covered.contains(index)) << "alternative " << index << " of Step";
    for (const AdminKind& kind : admin_kinds())
        EXPECT_TRUE(requests.contains(&kind)) << kind.name;
}

TEST(GeneratorTest, DrawsEveryKindOfLoadAndVariesEachOption) {
    // The checkers recognize a record by its numbered value. A producer's `every` is its rate.
    const std::set<std::string> fixed{"keys", "values", "rate"};
    std::set<std::size_t> kinds;
    std::set<std::size_t> session_kinds;
    std::map<std::pair<std::size_t, std::string>, std::set<std::string>> values;
    std::string tunings;
    for (const Scenario& scenario : sample()) {
        for (const LoadSpec& load : scenario.loads) {
            kinds.insert(load.work.index());
            if (const auto* const session = std::get_if<SessionLoad>(&load.work))
                session_kinds.insert(session->work.index());
            for (const auto& [key, value] : options_of(load))
                values[{load.work.index(), key}].insert(value);
            tunings += print(load.tuning);
        }
    }

    // Only a user can bring a guest, which the next test does.
    EXPECT_EQ(kinds.size(), std::variant_size_v<decltype(LoadSpec::work)> - 1);
    EXPECT_EQ(session_kinds.size(), std::variant_size_v<decltype(SessionLoad::work)>);
    for (const auto& [option, drawn] : values)
        EXPECT_TRUE(drawn.size() > 1 || fixed.contains(option.second)) << option.second;
    for (const TuningOption& option : tuning_options())
        EXPECT_NE(tunings.find(fmt::format(" {}=", option.key)), tunings.npos) << option.key;
}

TEST(GeneratorTest, AddsTheApplicationsAndTopicsOfAUser) {
    const auto given = parse_scenario(
        "cluster brokers 3 controllers 1\ntopic orders replicas 3\n"
        "guest till \"./till\"\nguest audit \"./audit\" last\n",
        "given");

    for (std::uint64_t seed = 1; seed <= 200; ++seed) {
        const auto scenario =
            generate({.seed = seed, .guests = std::make_shared<Scenario>(*given)});

        ASSERT_TRUE(scenario) << scenario.error().text();
        EXPECT_EQ(guest_names(*scenario), std::vector<std::string>{"till"});
        EXPECT_NE(find_topic(*scenario, "orders"), nullptr);
        EXPECT_FALSE(scenario->security.is_given);
    }
}

TEST(GeneratorTest, WritesEveryWordOfALoadLineOrSaysWhyNot) {
    const std::map<std::string, std::string_view> reasons{
        {"values", "the checkers recognize a record by its numbered value"}};
    std::map<std::size_t, std::string> lines;  // by the kind of work
    for (const Scenario& scenario : sample()) {
        for (const LoadSpec& load : scenario.loads)
            lines[load.work.index()] += print(load) + " ";
    }

    const auto expect_words = [&](const decltype(LoadSpec::work)& work) {
        const std::string& text = lines[work.index()];
        for (const std::string& word : option_words({.work = work}))
            EXPECT_NE(text.find(" " + word + " ") != text.npos, reasons.contains(word)) << word;
    };
    expect_words(ProduceLoad{.transaction_records = 1});
    expect_words(ConsumeLoad());
    expect_words(MemberLoad());
    expect_words(MemberLoad{.protocol = MemberProtocol::streams});
    expect_words(WorkerLoad());
}

TEST(FeatureTest, TheRowsAreInOrderAndNameRealEvents) {
    for (std::size_t at = 0; at < feature_kinds().size(); ++at) {
        EXPECT_EQ(static_cast<std::size_t>(feature_kinds()[at].feature), at);
        for (const std::string_view word : feature_kinds()[at].events)
            EXPECT_TRUE(word.empty() || find_event_word(word) != nullptr) << word;
    }
}

Features used_in(const Scenario& scenario) {
    std::vector<trace::Event> events;
    RunOptions options;
    options.observe = [&](const trace::Event& event) { events.push_back(event); };
    const RunReport report = run_scenario(scenario, scenario.seed, std::move(options));
    return features_in(scenario, report, events);
}

TEST(FeatureTest, AFeatureCountsOnlyIfTheRunHasUsedIt) {
    const std::string text =
        "cluster brokers 1 log.cleaner.backoff.ms=100\ntopic t cleanup.policy=compact\n"
        "load p produce t keys 2 rate 20/s\nend at 2s\n";

    EXPECT_THAT(used_in(parsed(text)), IsEmpty());
    EXPECT_EQ(used_in(parsed(text + "change t segment.ms=200")), Features{Feature::compaction});
}

TEST(FeatureTest, AFocusSoonLeadsToARunThatUsesItsFeature) {
    for (const FeatureKind& kind : feature_kinds()) {
        bool is_used = false;
        for (std::uint64_t seed = 1; seed <= 10 && !is_used; ++seed)
            is_used =
                used_in(generated({.seed = seed, .foci = {kind.feature}})).contains(kind.feature);

        EXPECT_TRUE(is_used) << kind.name;
    }
}

TEST(WorkableTest, AHeartbeatMustFitIntoItsSessionAfterEveryStep) {
    const std::string text =
        "cluster brokers 1 controllers 1 broker.heartbeat.interval.ms=300\n"
        "branch at 1s set cluster broker.session.timeout.ms=";

    EXPECT_TRUE(stays_workable(parsed(text + "900")));
    EXPECT_FALSE(stays_workable(parsed(text + "800")));
}

TEST(WorkableTest, ATransactionalIdMustOutliveTheFetchOfAMemberThatWrites) {
    const std::string loads =
        "\ntopic t\ntopic out\nload m consume t group g fetch-wait 1s writes out\n";
    const std::string cluster = "cluster brokers 1 transactional.id.expiration.ms=";

    EXPECT_TRUE(stays_workable(parsed(cluster + "3500" + loads)));
    EXPECT_FALSE(stays_workable(parsed(cluster + "2000" + loads)));
}

// The runs are made up. The failure needs a short session, a compression and a `grow`.
Trial made_up_trial(const Scenario& scenario) {
    const std::string text = print(scenario);
    for (const char* const part : {"broker.session.timeout.ms=900", "compression=zstd", "grow t"}) {
        if (text.find(part) == text.npos) return {};
    }
    return {.failure = Failure{"property", "", Instant() + scenario.end}};
}

const std::string cluttered =
    "cluster brokers 3 controllers 3 directories 2 broker.session.timeout.ms=900 "
    "broker.heartbeat.interval.ms=200 log.roll.ms=5\ntopic t replicas 3 retention.ms=7\n"
    "load p produce t acks=1 keys 3 burst=4 compression=zstd\n"
    "branch at 1s set t segment.ms=9\nbranch at 2s grow t to 2\nend at 3s\n";

TEST(ShrinkingTest, RemovesTheSettingsStepsAndOptionsThatAreNotNeeded) {
    const auto shrunk =
        shrink(parsed(cluttered), {.run = made_up_trial, .is_sensible = stays_workable});

    const std::string text = print(shrunk->scenario);
    for (const char* const part :
         {"b2", "directories", "roll.ms", "retention.ms", "acks=1", "keys", "burst", "segment.ms"})
        EXPECT_THAT(text, Not(HasSubstr(part)));
    EXPECT_THAT(text, HasSubstr("broker.heartbeat.interval.ms=200"));
}

TEST(ShrinkingTest, KeepsTheSettingsIfTheFailureNeedsAnAlwaysLine) {
    const auto run = [](const Scenario& one) {
        return one.always.empty() ? Trial() : made_up_trial(one);
    };

    const auto shrunk = shrink(parsed(cluttered + "always acked-records-kept"), {.run = run});

    EXPECT_THAT(print(shrunk->scenario), HasSubstr("replicas 3 retention.ms=7"));
}

}  // namespace
}  // namespace glasslog::sim::fuzz
