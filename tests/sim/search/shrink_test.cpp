#include "sim/search/shrink.hpp"

#include "sim/search/happens_before.hpp"
#include "sim/search/story.hpp"
#include "tests/sim/search/support.hpp"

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

// The controller refuses a topic whose name differs from another only by '.' and '_'.
TEST(FailureTest, TheNameOfAProblemOfTheClusterHasNoDetails) {
    const auto failure =
        first_failure(run("cluster brokers b1\ntopic a.b\ntopic a_b\nend at 1s\n"));

    ASSERT_TRUE(failure);
    EXPECT_EQ(failure->name, "the topics cannot be created");
    EXPECT_THAT(failure->text, HasSubstr("a_b"));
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
    EXPECT_EQ(causal_shape(timeline, {}), "crash, then log_truncated");
}

TEST(ShrinkTest, KeepsTheFrozenFaultsOfANodeTogether) {
    const auto shrunk =
        shrink(failing("cluster brokers 2 controllers 1\ntopic t partitions 2 replicas 2\n"
                       "load p produce t rate 1/s\nchaos frozen cut-off b1 from clients for 1s\n"
                       "chaos frozen cut-off b1 from brokers for 1s\nend at 1s\n"));

    ASSERT_TRUE(shrunk);
    EXPECT_THAT(shrunk->scenario.frozen_faults, SizeIs(2));
}

TEST(ShrinkTest, DoesNotSlipToALossOfAnotherProducer) {
    const Scenario scenario = parsed(
        "cluster brokers 3 controllers 1\ntopic orders replicas 3\ntopic other\n"
        "load p1 produce orders rate 20/s acks=1\nload p2 produce other rate 20/s\n"
        "at 1s power-loss leader(other-0) lose-unsynced for 1s\n"
        "at 6s slow-link leader(orders-0) | followers(orders-0) by 300ms\n"
        "at 6500ms crash leader(orders-0) for 1s\nalways acked-records-kept\nend at 8s");
    const auto producer_of = [](const Scenario& one) {
        const std::string text = run_trial(one, {}).failure->text;
        return text.substr(text.find("p1") == text.npos ? text.find("p2") : text.find("p1"), 2);
    };

    EXPECT_EQ(producer_of(shrink(scenario)->scenario), producer_of(scenario));
}

TEST(ShrinkTest, KeepsTheFailureOfARunThatAlsoExpectsAViolation) {
    const auto shrunk =
        shrink(parsed(three_brokers +
                      "at 3s slow-link leader(orders-0) | followers(orders-0) by 300ms\n"
                      "after 500ms crash leader(orders-0)\nexpect violation acked-records-kept\n"
                      "expect acked(p1) == 0\nend at 6s"));

    EXPECT_THAT(print(shrunk->scenario), HasSubstr("acked(p1) == 0"));
}

TEST(StoryTest, NamesWhoHasProcessedARecordTwice) {
    const std::vector<std::string> story = story_of(timeline_of(parsed(
        "cluster brokers 1 group.initial.rebalance.delay.ms=0 group.min.session.timeout.ms=1000\n"
        "topic orders\nload p1 produce orders rate 5/s\n"
        "load m1 consume orders group g commit auto session 1s heartbeat 200ms\n"
        "at 2s crash m1 for 1s\nalways at-most-once\nend at 6s")));

    EXPECT_THAT(story, testing::Contains(HasSubstr("m1 processed offset ")));
}

TEST(StoryTest, IncludesTheElectionThatHasFailed) {
    const std::vector<std::string> story = story_of(timeline_of(
        parsed("cluster brokers 1 controllers 3\ntopic orders\nat 3s crash c1\nat 3s crash c2\n"
               "expect elections(c3) == 0\nend at 12s")));

    EXPECT_THAT(story, testing::Contains(HasSubstr("c3 heard no leader in epoch ")));
    EXPECT_THAT(story, testing::Contains(HasSubstr("c3 failed to win its pre-vote")));
}

// The runs are made up: b2 must be cut, and with the mistake that is enough. Otherwise any run
// fails that lacks the pause.
Trial made_up(const Scenario& scenario) {
    const std::string text = print(scenario);
    const bool is_cut = text.find("cut b2") != text.npos;
    const bool is_paused = text.find("pause b3") != text.npos;
    if (!is_cut || (is_paused && scenario.mistake.empty())) return {};
    return {.failure = Failure{"property", "", Instant() + Duration::seconds(9)}};
}

const std::string four_faults =
    three_brokers +
    "mistake unclean-election\nchaos at 1s crash b1 for 1s\nchaos at 3s pause b3 for 1s\n"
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

TEST(FailureTest, IsNamedAfterThePropertyWithinAGroupOrWhatWasExpected) {
    RunReport report =
        run_scenario(parsed(three_brokers + "expect log-end(orders-0) < 0\nend at 1s"), 1);
    EXPECT_EQ(first_failure(report)->name, "expected log-end(orders-0) < 0");

    report.violations = {
        {"acked-records-kept", "acked-records-kept", {"lost"}, {}, true},
        {"replication-sound", "replicas-equal", {"orders-0: they differ"}, {}, false}};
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
