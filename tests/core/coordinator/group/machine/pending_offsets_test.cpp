// Offsets that are committed in transactions.

#include "tests/core/coordinator/group/machine/group_test.hpp"

namespace glasslog::coordinator::test {
namespace {

class PendingOffsetsTest : public GroupTest {
protected:
    static constexpr ProducerId early{7};
    static constexpr ProducerId late{8};
    static constexpr auto commits = log::EndMarker::Kind::commit;
    static constexpr auto aborts = log::EndMarker::Kind::abort;

    WireError commit_in(ProducerId producer,
                        Offset offset,
                        const std::string& member = "",
                        std::int32_t generation = -1) {
        const CommitInTransaction request{commit_request(member, generation, offset),
                                          producer,
                                          ProducerEpoch(0)};
        return lab.error(lab.send(request, version));
    }

    protocol::Version version{5};
};

TEST_F(PendingOffsetsTest, AreUnstableUntilTheMarkerAlsoAfterAFailOver) {
    commit("", -1, Offset(5));
    commit_in(early, Offset(9));

    lab.fail_over();
    EXPECT_EQ(lab.committed(), Offset(5));
    EXPECT_EQ(lab.stable().error_code, WireError::unstable_offset_commit);
    lab.end_transaction(early, commits);

    EXPECT_EQ(lab.stable().committed_offset, Offset(9));
}

TEST_F(PendingOffsetsTest, NewVersionsHaveTheErrorsOfOffsetCommit) {
    version = protocol::Version(9);
    EXPECT_EQ(commit_in(early, Offset(9), "a", 3), WireError::group_id_not_found);

    lab.beat(joining_beat("a"));

    EXPECT_EQ(commit_in(early, Offset(9), "a", 99), WireError::stale_member_epoch);
}

TEST_F(PendingOffsetsTest, AnAbortLeavesNoGroup) {
    commit_in(early, Offset(9));

    lab.end_transaction(early, aborts);

    EXPECT_TRUE(lab.state().groups.empty());
    EXPECT_TRUE(lab.state().with_pending.empty());
}

TEST_F(PendingOffsetsTest, TheLatestRecordCountsWhateverTheOrderOfTheMarkers) {
    commit_in(early, Offset(1));
    commit_in(late, Offset(2));

    lab.end_transaction(late, commits);
    lab.end_transaction(early, commits);

    EXPECT_EQ(lab.stable().committed_offset, Offset(2));
}

TEST_F(PendingOffsetsTest, AnAbortKeepsTheOffsetOfAnotherTransaction) {
    commit_in(early, Offset(1));
    commit_in(late, Offset(2));

    lab.end_transaction(late, aborts);
    lab.end_transaction(early, commits);

    EXPECT_EQ(lab.stable().committed_offset, Offset(1));
}

TEST_F(PendingOffsetsTest, ALaterCommitReplacesThemUnlessTheLogRefusesIt) {
    commit_in(early, Offset(9));
    lab.refuse_appends(true);
    commit("", -1, Offset(4));
    EXPECT_EQ(lab.stable().error_code, WireError::unstable_offset_commit);
    lab.refuse_appends(false);

    commit("", -1, Offset(5));
    lab.end_transaction(early, commits);

    EXPECT_EQ(lab.committed(), Offset(5));
}

TEST_F(PendingOffsetsTest, ACommitThatTheLogRefusesIsNotPending) {
    lab.refuse_appends(true);

    EXPECT_EQ(commit_in(early, Offset(9)), WireError::coordinator_not_available);
    EXPECT_EQ(lab.stable().error_code, WireError::none);
}

TEST_F(PendingOffsetsTest, KeepAGroupThatHasNothingElse) {
    commit_in(early, Offset(9));

    lab.run_for(lab_options().offsets.retention_check_interval);
    lab.end_transaction(early, commits);

    EXPECT_EQ(lab.committed(), Offset(9));
}

TEST_F(PendingOffsetsTest, TheyAreDeletedWithTheirGroupButDoNotExpire) {
    commit("", -1, Offset(5));
    commit_in(early, Offset(9));
    lab.run_for(Duration::seconds(8 * 86'400));
    EXPECT_EQ(lab.committed(), Offset(5));

    lab.send(DeleteGroup{});
    lab.end_transaction(early, commits);

    EXPECT_EQ(lab.committed(), no_offset);
}

TEST_F(PendingOffsetsTest, SurviveTheCleanupAfterAFormerTopicWithTheSameName) {
    commit("", -1, Offset(500));
    lab.delete_topic("orders");
    lab.set_topic("orders", Uuid{7, 9}, 1);
    lab.fail_over();
    commit_in(early, Offset(9));

    lab.run_for(lab_options().offsets.retention_check_interval);
    lab.end_transaction(early, commits);

    EXPECT_EQ(lab.committed(), Offset(9));
}

TEST_F(PendingOffsetsTest, AreAcceptedInTheSyncPhase) {
    first = joined(lab.send(join_request(lab.new_member()))).member_id;

    EXPECT_EQ(commit_in(early, Offset(9), first, 1), WireError::none);

    EXPECT_EQ(lab.group_state(), "CompletingRebalance");
    EXPECT_EQ(lab.stable().error_code, WireError::unstable_offset_commit);
}

TEST_F(PendingOffsetsTest, AProducerIsFencedOnlyIfItNamesAMember) {
    form_pair();

    EXPECT_EQ(commit_in(early, Offset(1)), WireError::none);
    EXPECT_EQ(commit_in(early, Offset(2), first, 1), WireError::none);
    EXPECT_EQ(commit_in(early, Offset(3), first, 0), WireError::illegal_generation);
    EXPECT_EQ(commit_in(early, Offset(4), "gone", 1), WireError::unknown_member_id);
}

}  // namespace
}  // namespace glasslog::coordinator::test
