// The timers and votes that are derived from the traces of real quorums.

#include "core/raft/options.hpp"
#include "gui/scene/quorum_layout.hpp"
#include "tests/gui/space_time/sessions.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace glasslog::gui {
namespace {

using ::testing::HasSubstr;
using trace::QuorumRole;

constexpr Duration moment = Duration::nanoseconds(1);

VoterReading reading_before(const Run& run, const trace::Event& event, Duration by = moment) {
    return run.elections().at(event.time - by).at(event.node);
}

class ElectionsTest : public ::testing::TestWithParam<const char*> {};

INSTANTIATE_TEST_SUITE_P(Stories,
                         ElectionsTest,
                         ::testing::Values("controller-failover",
                                           "cut-off-controller",
                                           "znode-election"));

TEST_P(ElectionsTest, ATimerRunsOutExactlyWhenItsVoterAsksForPreVotes) {
    const Session session = story_session(GetParam());
    const auto firings = role_changes(session.run(), QuorumRole::prospective);

    ASSERT_GE(firings.size(), 2U);
    for (const trace::Event& event : firings)
        EXPECT_EQ(reading_before(session.run(), event).timer.value().left, moment);
}

TEST_P(ElectionsTest, ACandidateWinsWhenTheSecondOfThreeVotesArrives) {
    const Session session = story_session(GetParam());
    const auto victories = role_changes(session.run(), QuorumRole::leader);

    ASSERT_FALSE(victories.empty());
    for (const trace::Event& event : victories) {
        const VoterReading before = reading_before(session.run(), event);
        const VoterReading after = reading_before(session.run(), event, Duration());
        EXPECT_EQ(before.tally.value().granted, 1U);
        EXPECT_EQ(after.tally.value().granted, 2U);
        EXPECT_EQ(after.tally->ballot, Ballot::vote);
        EXPECT_FALSE(before.timer.value().left) << "its random deadline is not in the trace";
        EXPECT_FALSE(after.timer);
    }
}

TEST(TimerTest, TheTimerOfAHealthyFollowerHasTheLengthOfTheSetting) {
    const Session session = story_session("cut-off-controller");
    std::size_t count = 0;

    for (const auto& [id, voter] :
         session.run().elections().at(Instant() + Duration::seconds(20))) {
        if (!voter.timer) continue;
        const Duration length = voter.timer->waited + voter.timer->left.value();
        EXPECT_EQ(length.milliseconds(), raft::Timing().fetch_timeout.milliseconds());
        EXPECT_LT(voter.timer->waited, Duration::seconds(1));
        ++count;
    }

    EXPECT_EQ(count, 2U);
}

TEST(TimerTest, ATimerThatACrashCutsShortDoesNotAnnounceTheCrash) {
    const Session session = story_session("controller-failover");
    const trace::Event firing = role_changes(session.run(), QuorumRole::prospective).at(1);

    const VoterReading early = reading_before(session.run(), firing, Duration::milliseconds(60));

    EXPECT_FALSE(early.timer.value().left);
}

TEST(TimerTest, TheQuorumShowsTheTimersAndPreVotesOfZookeeper) {
    Session session = story_session("znode-election");
    const trace::Event firing = role_changes(session.run(), QuorumRole::prospective).at(1);

    session.seek(firing.time - Duration::milliseconds(2));
    const std::string before = layout_quorum(session.view({600, 300})).words();
    session.seek(firing.time);
    const std::string after = layout_quorum(session.view({600, 300})).words();

    EXPECT_THAT(before, HasSubstr("fires in 2.00 ms"));
    EXPECT_THAT(after, HasSubstr("1 of 3 pre-votes"));
}

TEST(TimerTest, AnElectionPlaysForSecondsUnlessASpeedIsChosen) {
    Session session = story_session("controller-failover");
    const Election election = session.run().elections().won().at(1);
    const auto frames_in_election = [&] {
        session.seek(election.begin - Duration::milliseconds(100));
        session.play(true);
        int count = 0;
        while (session.time() < election.end && session.advance(Duration::milliseconds(100)))
            count += session.time() >= election.begin ? 1 : 0;
        return count;
    };

    EXPECT_GE(frames_in_election(), 20);
    // The candidate and a voter each save their vote, with four syncs in a row. At a tenth of real
    // time a frame lasts 10 ms, and the first one is at the very beginning.
    const Duration length = election.end - election.begin;
    ASSERT_LT(length, Duration::milliseconds(30));
    session.set_speed(default_speed);
    EXPECT_EQ(frames_in_election(), 2 + length.milliseconds() / 10);
}

}  // namespace
}  // namespace glasslog::gui
