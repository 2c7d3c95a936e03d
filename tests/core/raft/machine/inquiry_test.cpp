// What a node with an empty directory concludes from answers that only other programs, or rare
// histories, give.

#include "tests/core/raft/raft_lab.hpp"

#include <gtest/gtest.h>

namespace glasslog::raft::test {
namespace {

class InquiryTest : public testing::Test {
protected:
    // Starts node 1 with these voters.
    void boot(std::vector<Voter> voters, std::size_t bootstrap_server_count = 0) {
        Options options;
        options.self = key_of(voter(1));
        options.bootstrap_server_count = bootstrap_server_count;
        Opened opened;
        opened.voters = {{no_offset, VoterSet(std::move(voters)), 1}};
        opened.is_empty = true;
        raft_.emplace(options, opened);
        step(Start{});
    }

    void step(const Event& event) { last_ = raft_->step(now_, event); }

    RequestId request_to(std::int32_t node) const {
        const auto at = std::ranges::find(state().outstanding, NodeId(node), &Outstanding::to);
        EXPECT_NE(at, state().outstanding.end()) << node;
        return at == state().outstanding.end() ? RequestId() : at->id;
    }

    // Without a report, this is what Kafka and Glasslog 1.0 answer.
    void answer(std::int32_t node, View view, std::optional<Report> report = {}) {
        FetchResponse response;
        response.error = view.epoch == LeaderEpoch(0) ? WireError::not_leader_or_follower
                                                      : WireError::fenced_leader_epoch;
        response.view = std::move(view);
        response.report = std::move(report);
        step(Answered{request_to(node), response});
    }

    VoteResponse ask_vote(std::int32_t epoch, LogTail tail, bool is_pre_vote) {
        const VoteRequest request{LeaderEpoch(epoch),
                                  key_of(voter(2)),
                                  state().self,
                                  tail.epoch,
                                  tail.end,
                                  is_pre_vote};
        step(Received{RequestToken(1), request});
        const auto& replies = last_.reply.empty() ? last_.reply_after_sync : last_.reply;
        return std::get<VoteResponse>(std::get<Response>(replies.at(0).answer));
    }

    static View view_of(std::int32_t epoch, std::int32_t leader = -1) {
        return {LeaderEpoch(epoch), NodeId(leader), {}};
    }

    const State& state() const { return raft_->state(); }

    const LogTail best_{LeaderEpoch(4), Offset(9)};
    Instant now_ = Instant::from_nanoseconds(1);
    std::optional<Raft> raft_;
    Effects last_;
};

TEST_F(InquiryTest, SavesTheDebtAndThenSpendsTheHighestEpoch) {
    boot({voter(1), voter(2), voter(3)});

    answer(2, view_of(4), Report{NodeId(2), best_, {}});
    answer(3, view_of(6), Report{NodeId(3), {LeaderEpoch(3), Offset(20)}, {}});

    EXPECT_EQ(last_.save_debt, best_);
    EXPECT_FALSE(last_.save);
    step(Synced{Offset(0)});
    EXPECT_FALSE(ask_vote(6, best_, false).is_granted);
    EXPECT_FALSE(ask_vote(7, {LeaderEpoch(4), Offset(8)}, false).is_granted);
    EXPECT_TRUE(ask_vote(7, best_, false).is_granted);
}

TEST_F(InquiryTest, ANodeAtTheWrongAddressSpeaksOnlyForItself) {
    boot({voter(1), voter(2), voter(3)});

    answer(2, view_of(4), Report{NodeId(2), best_, {}});
    answer(3, view_of(4), Report{NodeId(2), best_, {}});

    EXPECT_FALSE(last_.save_debt);
    EXPECT_EQ(state().inquiry->awaited(), std::vector{NodeId(3)});
}

TEST_F(InquiryTest, OwesAllThatKafkasLeaderHas) {
    boot({voter(1), voter(2), voter(3)});

    answer(2, view_of(4, 2));
    answer(3, view_of(4, 2));

    EXPECT_EQ(last_.save_debt, (LogTail{LeaderEpoch(4), unknown_end}));
    step(Synced{Offset(0)});
    EXPECT_EQ(state().leader, NodeId(2));
}

TEST_F(InquiryTest, LearnsTheTailOfKafkaFromItsPreVote) {
    boot({voter(1), voter(2)});
    answer(2, view_of(5, 1));
    ASSERT_FALSE(last_.save_debt);

    EXPECT_EQ(ask_vote(5, best_, true).error, WireError::broker_not_available);

    EXPECT_EQ(last_.save_debt, best_);
    step(Synced{Offset(0)});
    EXPECT_TRUE(ask_vote(6, best_, false).is_granted);
}

TEST_F(InquiryTest, FoundsAClusterWithKafka) {
    boot({voter(1), voter(2), voter(3)});

    answer(2, view_of(0));

    EXPECT_TRUE(ask_vote(0, {}, true).is_granted);
    EXPECT_FALSE(state().loss);
}

TEST_F(InquiryTest, FoundsNoClusterWithAnEmptyLogThatHasHadALeader) {
    boot({voter(1), voter(2), voter(3)});

    answer(2, view_of(1, 3));

    EXPECT_EQ(ask_vote(1, {}, true).error, WireError::broker_not_available);
}

TEST_F(InquiryTest, ANewControllerFollowsKafkasLeader) {
    boot({}, 2);

    answer(-3, view_of(4, 2));
    step(Synced{Offset(0)});

    EXPECT_EQ(state().leader, NodeId(2));
    EXPECT_EQ(state().voted.id, no_node);
}

TEST_F(InquiryTest, TheOnlyVoterLeadsAtOnce) {
    boot({voter(1)}, 3);

    EXPECT_EQ(state().role, Role::leader);
}

}  // namespace
}  // namespace glasslog::raft::test
