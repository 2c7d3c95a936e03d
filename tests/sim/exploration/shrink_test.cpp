#include "sim/exploration/shrink.hpp"

#include "sim/causality/happens_before.hpp"
#include "sim/causality/story.hpp"
#include "tests/sim/exploration/support.hpp"

#include <fmt/ranges.h>

namespace glasslog::sim::test {
namespace {

Scenario failing(const std::string& text) {
    Scenario scenario = parsed(text);
    while (!run_trial(scenario, {}).failure)
        CHECK(++scenario.seed < 100, "no seed fails");
    return scenario;
}

trace::Timeline timeline_of(const Scenario& scenario) {
    std::vector<trace::Event> events;
    RunOptions options;
    options.observe = [&](const trace::Event& event) { events.push_back(event); };
    run_scenario(scenario, scenario.seed, std::move(options));
    trace::Timeline timeline;
    CHECK(timeline.append(std::move(events)));
    return timeline;
}

TEST(ShrinkTest, LeavesOneCrashAndTellsHowItLostARecord) {
    const auto shrunk =
        shrink(failing(crashes + "load reader consume orders\nalways quorum-sound"));

    ASSERT_TRUE(shrunk && shrunk->is_minimal);
    const Scenario small = parsed(print(shrunk->scenario));
    EXPECT_GT(shrunk->fault_count_before, 1U);
    EXPECT_EQ(fault_count(small), 1U);
    EXPECT_THAT(small.loads, SizeIs(1));
    EXPECT_THAT(small.always, SizeIs(1));
    EXPECT_EQ(run_trial(small, {}).failure->name, "acked-records-kept");
    const trace::Timeline timeline = timeline_of(small);
    const std::vector<std::string> story = story_of(timeline);
    const std::string text = fmt::format("{}", fmt::join(story, "\n"));
    EXPECT_THAT(story.back(), HasSubstr("acked-records-kept was violated"));
    for (const char* part : {" crashed.", "an acknowledgement", "became the leader", "lost offset"})
        EXPECT_THAT(text, HasSubstr(part));
    EXPECT_THAT(text, testing::Not(HasSubstr("admin")));
    EXPECT_EQ(causal_shape(timeline), "crash, then log_truncated");
}

// The runs are made up: b2 must be cut, and with the mistake that is enough. Otherwise any run
// fails that lacks the pause.
Trial made_up(const Scenario& scenario) {
    const std::string text = print(scenario);
    const bool is_cut = text.find("cut b2") != text.npos;
    const bool is_paused = text.find("pause b3") != text.npos;
    if (!is_cut || (is_paused && scenario.mistake.empty())) return {};
    return {.failure = Failure{"promise", "", Instant() + Duration::seconds(9)}};
}

const std::string four_faults =
    three_brokers +
    "mistake elect-any-replica\nchaos at 1s crash b1 for 1s\nchaos at 3s pause b3 for 1s\n"
    "chaos at 7.123s cut b2 | b1 for 876ms\nchaos at 9s crash b1 for 1s\n";

TEST(ShrinkTest, KeepsAScenarioThatHoldsWithoutItsMistake) {
    const auto shrunk = shrink(parsed(four_faults), {.run = made_up});

    EXPECT_THAT(
        print(shrunk->scenario),
        HasSubstr("\n\nchaos    at 1s pause b3 for 1s\nchaos    at 3s cut b2 | b1 for 1s\n\n"));
}

TEST(ShrinkTest, ReturnsTheBestSoFarWhenItIsStopped) {
    const auto may_continue = [](const Scenario&, std::int64_t run_count) { return run_count < 3; };

    const auto shrunk = shrink(parsed(four_faults), {made_up, may_continue});

    EXPECT_FALSE(shrunk->is_minimal);
    EXPECT_TRUE(made_up(shrunk->scenario).failure);
}

TEST(ShrinkTest, HasNothingToDoIfTheScenarioHolds) {
    EXPECT_FALSE(shrink(parsed(three_brokers + "always acked-records-kept\nend at 3s")));
}

TEST(FailureTest, IsNamedAfterThePromiseWithinAGroupOrWhatWasExpected) {
    RunReport report{.code = RunCode::violated,
                     .verdict = "line 9: expected lost(p1) == 0, but the left side was 3"};
    EXPECT_EQ(first_failure(report)->name, "expected lost(p1) == 0");

    report.violations = {{"acked-records-kept", "lost", {}, true},
                         {"replication-sound", "replicas-equal: orders-0: they differ", {}, false}};
    EXPECT_EQ(first_failure(report)->name, "replicas-equal");
    EXPECT_EQ(first_failure(report)->text, "orders-0: they differ");
    EXPECT_EQ(abort_failure("x\n/a/log.cpp:12: CHECK failed: a < b (7)\n", "").name,
              "the assertion at log.cpp:12");
}

// Node 1 sends to node 2, and then crashes. Node 3 has no connection to either.
TEST(HappensBeforeTest, FollowsMessagesNodesAndTheSilenceAfterACrash) {
    namespace kinds = trace::kinds;
    std::vector<trace::Event> events;
    const auto add = [&]<typename Kind>(int node, const Kind& kind, std::uint64_t cause) {
        events.push_back({.id = trace::EventId(events.size() + 1),
                          .cause = trace::EventId(cause),
                          .node = NodeId(node),
                          .kind = trace::EventKind(Kind::kind.number),
                          .payload = Bytes::copy_of(trace::encode(kind).view())});
    };
    add(1, kinds::MessageSent{.to = NodeId(2)}, 0);
    add(2, kinds::NodeResumed{}, 0);
    add(2, kinds::MessageDelivered{}, 1);
    add(1, kinds::NodeCrashed{"power"}, 0);
    add(3, kinds::NodeResumed{}, 0);
    add(2, kinds::NodeResumed{}, 0);
    trace::Timeline timeline;
    ASSERT_TRUE(timeline.append(events));

    const HappensBefore order(timeline);

    EXPECT_THAT(order.later_than(0), ElementsAre(false, false, true, true, false, true));
    EXPECT_THAT(order.later_than(3), ElementsAre(false, false, false, false, false, true));
}

}  // namespace
}  // namespace glasslog::sim::test
