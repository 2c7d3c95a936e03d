// A fault excuses only what it can have caused.

#include "sim/checkers/parse.hpp"
#include "sim/checkers/promises/clock_errors.hpp"
#include "sim/checkers/promises/majorities.hpp"
#include "sim/run/run.hpp"

#include <gmock/gmock.h>

#include <initializer_list>
#include <string>

namespace glasslog::sim {
namespace {

using testing::HasSubstr;
namespace kinds = trace::kinds;

RunReport run_with_fault(const std::string& text) {
    const auto scenario = parse_scenario(text, "limits");
    CHECK(scenario.has_value(), "{}", scenario.error().text());
    return run_scenario(*scenario, scenario->seed);
}

std::string stored_twice(const std::string& controllers, const std::string& fault) {
    return "cluster brokers 3 controllers " + controllers +
           "\nsecurity none\ntopic orders replicas 3\ntopic other replicas 3\n"
           "mistake retry-stored-twice\n"
           "load p1 produce orders rate 20/s idempotent\nload p2 produce other rate 10/s\n" +
           fault +
           "\nat 3s cut leader(orders-0) -> p1 for 400ms\n"
           "after 300ms reset leader(orders-0) | p1\nend at 5s\n";
}

TEST(LimitsOfExcusesTest, ACopyOfOneVoterDoesNotExcuseTheOthers) {
    const RunReport report = run_with_fault(
        "cluster brokers 1 controllers 5\nmistake kraft-no-flush\nload a1 topics rate 10/s\n"
        "at 100ms clone c5 for 1ms\nend at 2s\n");

    EXPECT_THAT(report_text(report), HasSubstr("quorum-backed violated"));
}

TEST(LimitsOfExcusesTest, AMeddlerDoesNotExcuseAnotherTopic) {
    const RunReport report =
        run_with_fault(stored_twice("3", "at 2s meddle p2 | leader(other-0) for 300ms"));

    EXPECT_EQ(report.code, RunCode::violated) << report_text(report);
    for (const Violation& violation : report.violations)
        EXPECT_NE(violation.evidence.affected.partition, "other-0") << violation.text();
}

TEST(LimitsOfExcusesTest, ARunThatLosesItsMetadataSaysSo) {
    const RunReport report = run_with_fault(stored_twice("1", "at 1s clone c1 for 100ms"));

    EXPECT_EQ(report.code, RunCode::false_green);
    EXPECT_TRUE(report.have_promises_ended);
    EXPECT_THAT(report.verdict, HasSubstr("little was promised after 1"));
    EXPECT_THAT(report_text(report), testing::Not(HasSubstr("the producer had expired")));
}

class MajoritiesTest : public testing::Test {
protected:
    MajoritiesTest() { memory_.see_rollback(NodeId(3)); }

    void elect(NodeId leader, std::int32_t epoch, std::initializer_list<std::int32_t> voters) {
        for (const std::int32_t voter : voters)
            vote(NodeId(voter), leader, epoch);
        majorities_.see(
            leader,
            leader,
            kinds::QuorumRoleChanged{trace::QuorumRole::leader, LeaderEpoch(epoch), leader});
    }

    void vote(NodeId voter, NodeId candidate, std::int32_t epoch) {
        majorities_.see(voter,
                        voter,
                        kinds::QuorumVoteAnswered{candidate, LeaderEpoch(epoch), false, true});
    }

    VoterMemory memory_{{NodeId(1), NodeId(2), NodeId(3)}};
    Majorities majorities_{memory_};
};

TEST_F(MajoritiesTest, AForgetfulVoterCountsOnlyIfALeaderNeedsIt) {
    elect(NodeId(1), 1, {2, 3});
    EXPECT_FALSE(majorities_.are_in_doubt());

    elect(NodeId(1), 2, {3});
    EXPECT_TRUE(majorities_.are_in_doubt());
}

TEST_F(MajoritiesTest, AForgetfulLeaderCountsUntilItHasCaughtUp) {
    elect(NodeId(3), 1, {1, 2});
    EXPECT_TRUE(majorities_.are_in_doubt());

    memory_.see(NodeId(3), kinds::QuorumCommitted{Offset(1)});
    EXPECT_FALSE(majorities_.are_in_doubt());
}

TEST_F(MajoritiesTest, AForgetfulVoterCanHelpADeposedLeaderToCommit) {
    elect(NodeId(1), 1, {2});
    vote(NodeId(3), NodeId(2), 2);
    EXPECT_FALSE(majorities_.are_in_doubt());

    majorities_.see(NodeId(1), NodeId(1), kinds::QuorumCommitted{Offset(5)});
    EXPECT_TRUE(majorities_.are_in_doubt());
}

Instant at_second(std::int64_t second) {
    return Instant() + Duration::seconds(second);
}

TEST(ClockErrorsTest, AHealedSkewDoesNotAgeLaterRecords) {
    const std::int64_t skew_ns = Duration::seconds(30).nanoseconds();
    ClockErrors clocks;
    clocks.see(NodeId(1), {skew_ns, 0}, at_second(1));
    clocks.see(NodeId(1), {-skew_ns, 0}, at_second(2));

    EXPECT_EQ(clocks.lead_ms(NodeId(1), at_second(0), at_second(4)), 28'001);
    EXPECT_EQ(clocks.lead_ms(NodeId(1), at_second(3), at_second(4)), 0);
    EXPECT_EQ(clocks.lead_ms(NodeId(2), at_second(0), at_second(4)), 0);
}

TEST(ClockErrorsTest, ASlowClockHasNoLeadAndItsErrorStopsGrowingWhenItIsHealed) {
    ClockErrors clocks;
    clocks.see(NodeId(1), {0, -100'000}, at_second(1));
    clocks.see(NodeId(1), {0, 0}, at_second(2));

    EXPECT_EQ(clocks.lead_ms(NodeId(1), at_second(0), at_second(9)), 0);
    EXPECT_EQ(clocks.spread_ms(at_second(9)), 101);
}

}  // namespace
}  // namespace glasslog::sim
