// Runs with the steps of lessons, with branches, and with changed settings.

#include "sim/run/run.hpp"

#include "core/timeline/query/diff.hpp"
#include "core/trace/file/reader.hpp"
#include "sim/checkers/conditions/condition_evaluator.hpp"
#include "sim/checkers/parse.hpp"
#include "sim/run/sent_message.hpp"
#include "sim/run/serve.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>
#include <string>
#include <vector>

namespace glasslog::sim {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;

Scenario scenario_with(const std::string& more) {
    auto parsed = parse_scenario(
        "cluster brokers 3 later b3 controllers 1\ntopic orders replicas 2\n"
        "load p1 produce orders rate 20/s idempotent\nload reader consume orders\n"
        "always acked-records-kept\nend at 4s\n" +
            more,
        "x");
    CHECK(parsed.has_value(), "{}", parsed.error().text());
    return *std::move(parsed);
}

struct Recorded {
    RunReport report;
    std::vector<trace::Event> events;
    std::vector<std::string> narration;

    // The fields of all events of a kind.
    std::vector<std::string> of(const std::string& kind) const {
        std::vector<std::string> found;
        for (const trace::Event& event : events) {
            if (trace::kind_number(kind) == event.kind.value())
                found.push_back(trace::fields_json(event.kind.value(), event.payload));
        }
        return found;
    }
};

Recorded record(const std::string& more, std::uint64_t seed = 1) {
    Recorded out;
    RunOptions options;
    options.observe = [&](const trace::Event& event) { out.events.push_back(event); };
    options.say = [&](Instant, const std::string& en, const std::string& pt) {
        out.narration.push_back(en + " / " + pt);
    };
    out.report = run_scenario(scenario_with(more), seed, std::move(options));
    return out;
}

std::vector<trace::Event> until(std::vector<trace::Event> events, Duration time) {
    std::erase_if(events, [&](const trace::Event& event) { return event.time > Instant() + time; });
    return events;
}

const std::string lesson = R"(
at 1s let L = b2
      let N = 2
      say "{L} has {N}"
      ask "Who?" "b1" "* {L}"
      ask.pt "Quem?" "um" "{L}"
      highlight {L} p1 orders-0 high-watermark(orders-0)
      show map logs
at 2s say "so"
      say.pt "logo"
      reveal
      try "crash {L}"
)";

TEST(RunTest, EmitsTheStepsOfALessonWithTheValuesOfLets) {
    const Recorded run = record(lesson);

    EXPECT_THAT(run.of("asked"), ElementsAre(HasSubstr(R"("choices_pt":"um\nb2","right":1)")));
    EXPECT_THAT(run.of("highlighted"),
                ElementsAre(R"({"targets":"node:2 node:6 log:orders-0 hw:orders-0"})"));
    EXPECT_THAT(run.of("panes_shown"), ElementsAre(R"({"panes":"map logs"})"));
    EXPECT_THAT(run.of("revealed"), ElementsAre("{}"));
    EXPECT_THAT(run.of("suggested"), ElementsAre(R"({"en":"crash b2","pt":""})"));
    EXPECT_THAT(run.narration,
                ElementsAre("b2 has 2 / ",
                            "Question: Who? / Pergunta: Quem?",
                            "  a) b1 /   a) um",
                            "  b) b2 /   b) b2",
                            "so / logo",
                            "Answer: b) b2 / Resposta: b) b2",
                            "Try in the GUI: crash b2 / "));
}

TEST(RunTest, AStagedLessonUsesTheNamesOfTheStageAndReportsStressesAndDetails) {
    const Recorded run = record(R"(stage replicas
actor p1 "Shop" "Loja"
at 1s let C = c1
      let P = p1
      draw values
      say "{P} and *{C}*"
      say.pt "*{P}* e {C}"
      note "This is only for the speaker."
      hide values
)");

    EXPECT_THAT(run.narration, ElementsAre("Shop and Controller 1 / Loja e Controlador 1"));
    EXPECT_THAT(run.of("stressed"), ElementsAre(R"({"en":"Controller 1","pt":"Loja"})"));
    EXPECT_THAT(run.of("detail_changed"),
                ElementsAre(R"({"detail":"values","is_drawn":true})",
                            R"({"detail":"values","is_drawn":false})"));
}

TEST(RunTest, ABranchChangesNoEventUpToItsTime) {
    const std::string first = lesson + "branch at 1s cut b1 | b2 as b1-b2\n";
    for (std::uint64_t seed = 1; seed <= 5; ++seed) {
        const auto plain = until(record(lesson, seed).events, Duration::seconds(1));
        auto one = record(first, seed).events;
        auto two = record("branch at 2s heal b1-b2\n" + first, seed).events;

        const auto before_heal = until(one, Duration::seconds(2));
        EXPECT_EQ(trace::kind_name(one.at(plain.size()).kind.value()), "fault_injected");
        EXPECT_EQ(trace::kind_name(two.at(before_heal.size()).kind.value()), "fault_injected");
        one.resize(plain.size());
        two.resize(before_heal.size());
        EXPECT_TRUE(one == plain) << trace::diff_text(one, plain);
        EXPECT_TRUE(two == before_heal) << trace::diff_text(two, before_heal);
    }
}

TEST(RunTest, BranchesThatAreSetDuringARunGiveTheSameRun) {
    const std::string first = lesson + "branch at 1s cut b1 | b2 as split\n";
    const Scenario both =
        scenario_with(first + "branch at 1001ms heal split\nbranch at 1001ms set p1 acks=0\n");
    for (std::uint64_t seed = 1; seed <= 5; ++seed) {
        sim::Run run(scenario_with(first), seed, {});
        run.run_until(Instant() + Duration::seconds(1));

        run.set_branches(both.branches);

        EXPECT_EQ(run.finish().hash, run_scenario(both, seed).hash);
    }
}

TEST(RunTest, SkipsStepsThatABranchHasMadeImpossible) {
    const Recorded run = record(
        "at 2s crash b1 as down\nat 2.5s heal down\nat 3s restart b1\n"
        "branch at 1s crash b1\nbranch at 1s pause b1\nbranch at 2.8s restart b1\n"
        "branch at 4000000001ns crash b2\n");

    EXPECT_EQ(run.report.code, RunCode::holds) << report_text(run.report);
    EXPECT_THAT(run.report.fault_texts, ElementsAre("crash b1", "restart b1"));
    for (const std::string text : {"pause b1: b1 is not running",
                                   "crash b1 as down: b1 is not running",
                                   "heal down: there is no fault named 'down'",
                                   "restart b1: b1 is already running",
                                   "crash b2: the scenario has ended"})
        EXPECT_THAT(run.of("log_line"), Contains(HasSubstr(R"("serve","text":")" + text)));
}

TEST(RunTest, ServeWritesTheSameEventsAsARun) {
    const Scenario scenario = scenario_with(lesson + "branch at 1.5s crash p1\n");
    trace::MemorySink served;
    trace::MemorySink ran;
    RunOptions options;
    options.sink = &ran;

    ASSERT_TRUE(Serve(scenario, 9, served).line("end").has_value());
    run_scenario(scenario, 9, std::move(options));

    const auto events = trace::read_trace(served.bytes())->events;
    EXPECT_GT(events.size(), 1000U);
    EXPECT_TRUE(events == trace::read_trace(ran.bytes())->events);
}

TEST(RunTest, AProducerKeepsItsNewSettingsAfterARestart) {
    const Recorded run = record(
        "at 1s set p1 acks=1 rate=100/s\nat 1.5s bounce p1\n"
        "at 2s clog b1 | b2 for 1s\nat 2.1s let ACKED = acked(p1)\n"
        "at 2.9s check acked(p1) > ACKED\nexpect acked(p1) > 250\n");

    EXPECT_EQ(run.report.code, RunCode::holds) << report_text(run.report);
    EXPECT_THAT(run.of("fault_injected"), Contains(HasSubstr("set p1 acks=1 rate=100/s")));
}

TEST(RunTest, AnOperatorChangesATopicAsSoonAsItExists) {
    const Recorded run =
        record("at 0s set orders flush.messages=1\nat 2s check synced(orders-0) > 20\n");

    EXPECT_EQ(run.report.code, RunCode::holds) << report_text(run.report);
    EXPECT_THAT(run.of("fault_injected"), Contains(HasSubstr("set orders flush.messages=1")));
}

TEST(RunTest, APartitionMovesToABrokerThatStartsLater) {
    const Recorded run = record(
        "at 1s check running(b3) == 0 and in-sync-on(b1) == 1\n restart b3\n"
        "at 2s reassign orders-0 to b3\n"
        "at 3.5s check led-by(b3) == 1 and in-sync-on(b3) == 1 and in-sync-on(b1) == 0\n");

    EXPECT_EQ(run.report.code, RunCode::holds) << report_text(run.report);
}

TEST(RunTest, FindsTheBytesOfAMessageAndOfItsRetransmission) {
    const std::string cut = "branch at 1s cut p1 | others for 500ms\n";
    std::vector<trace::EventId> ids;
    for (const trace::Event& event : record(cut).events) {
        const bool is_sent = trace::decode(event).is<trace::kinds::MessageSent>();
        if (is_sent && event.node == NodeId(6) && event.time > Instant() + Duration::seconds(1))
            ids.push_back(event.id);
    }
    ids.resize(10);

    for (const trace::EventId id : ids) {
        const auto message = find_sent_message(scenario_with(cut), 1, id);
        ASSERT_TRUE(message.has_value());
        EXPECT_EQ(static_cast<std::int64_t>(message->bytes.size()), message->event.bytes);
    }
    EXPECT_FALSE(find_sent_message(scenario_with(cut), 1, trace::EventId(1)).has_value());
}

// A property about a kind that checkers do not receive would always hold.
TEST(RunTest, CheckersReceiveEveryKindOfEventAboutState) {
    std::set<std::string_view> received;
    std::set<std::string_view> withheld;
    RunOptions options;
    options.observe = [&](const trace::Event& event) {
        const trace::KindFacts& facts = trace::find_kind(event.kind.value())->facts;
        if (facts.level > trace::Level::state) return;
        (decode_if_relevant(event).empty() ? withheld : received).insert(facts.name);
    };

    run_scenario(scenario_with(""), 1, std::move(options));

    EXPECT_THAT(received, Contains("broker_registered"));
    EXPECT_THAT(withheld, testing::IsEmpty());
}

}  // namespace
}  // namespace glasslog::sim
