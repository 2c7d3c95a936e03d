// Rare cases of the protocol. Random runs of the direct simulation found them; each is one test
// here.

#include "tests/core/raft/raft_lab.hpp"

#include <gtest/gtest.h>

#include <algorithm>

namespace glasslog::raft::test {
namespace {

// Node 1 of three with an empty log, in epoch 0.
class EdgeCasesTest : public testing::Test {
protected:
    EdgeCasesTest() {
        options_.self = key_of(voter(1));
        opened_.voters = {{no_offset, VoterSet({voter(1), voter(2), voter(3)}), 1}};
    }

    Effects step(Raft& raft, const Event& event) { return raft.step(now_, event); }

    // Runs the next timer.
    Effects tick(Raft& raft) {
        now_ = std::max(now_, raft.state().next_wake_up);
        return raft.step(now_, Tick{});
    }

    static bool sends_to(const std::vector<Send>& sends, NodeId node) {
        return std::ranges::any_of(sends, [&](const Send& one) { return one.to == node; });
    }

    static bool sends_to(const Effects& effects, NodeId node) {
        return sends_to(effects.send, node) || sends_to(effects.send_after_sync, node);
    }

    // Makes it a candidate of epoch 1 whose quorum state is not durable yet.
    void become_candidate(Raft& raft) {
        const Effects asked = tick(raft);
        ASSERT_EQ(raft.state().role, Role::prospective);
        const VoteResponse granted{WireError::none, {LeaderEpoch(0), no_node, {}}, true};
        const Effects won = step(raft, Answered{asked.send.at(0).id, granted});
        ASSERT_EQ(raft.state().role, Role::candidate);
        ASSERT_TRUE(won.save);
        asked_ = won.send_after_sync;
    }

    Options options_;
    Opened opened_;
    Instant now_ = Instant::from_nanoseconds(1);
    std::vector<Send> asked_;
};

// A peer can send any value: a negative node id, or an epoch without a next one.
TEST_F(EdgeCasesTest, RejectsInvalidNodeIdsAndEpochs) {
    const auto error_of = [&](Raft& raft, const Request& request) {
        const Effects done = step(raft, Received{RequestToken(7), request});
        const auto& response = std::get<Response>(done.reply.at(0).answer);
        return std::visit([](const auto& one) { return one.error; }, response);
    };
    Raft raft(options_, opened_);
    step(raft, Start{});
    const ReplicaKey self = key_of(voter(1));
    const ReplicaKey other = key_of(voter(2));
    const ReplicaKey ghost{NodeId(-5), {}};
    const LeaderEpoch beyond = epoch_max + 1;
    const auto vote = [&](LeaderEpoch epoch, const ReplicaKey& candidate) {
        return VoteRequest{epoch, candidate, self, {}, {}, false};
    };
    const View of_ghost{LeaderEpoch(50), NodeId(-7), {}};
    const View of_beyond{beyond, NodeId(2), {}};
    const WireError invalid = WireError::invalid_request;

    EXPECT_EQ(error_of(raft, vote(LeaderEpoch(50), ghost)), invalid);
    EXPECT_EQ(error_of(raft, vote(beyond, other)), invalid);
    for (const View& view : {of_ghost, of_beyond}) {
        EXPECT_EQ(error_of(raft, BeginQuorumEpochRequest{view, self}), invalid);
        EXPECT_EQ(error_of(raft, EndQuorumEpochRequest{view, {}}), invalid);
    }
    EXPECT_EQ(raft.state().epoch, LeaderEpoch(0));

    const Effects asked = tick(raft);
    step(raft, Answered{asked.send.at(0).id, VoteResponse{WireError::none, of_beyond, false}});
    EXPECT_EQ(raft.state().epoch, LeaderEpoch(0));
    step(raft, Answered{asked.send.at(1).id, VoteResponse{WireError::none, of_ghost, false}});
    EXPECT_EQ(raft.state().epoch, LeaderEpoch(50))
        << "a higher epoch counts, also with an invalid leader";
    EXPECT_EQ(raft.state().leader, no_node);
}

// Version 0 of Vote and BeginQuorumEpoch has no voter field.
TEST_F(EdgeCasesTest, ARequestWithoutAVoterIsForItsReceiver) {
    Raft raft(options_, opened_);
    step(raft, Start{});
    const VoteRequest request{LeaderEpoch(1), key_of(voter(2)), {no_node, {}}, {}, {}, false};

    step(raft, Received{RequestToken(1), request});

    EXPECT_EQ(raft.state().voted, key_of(voter(2)));
}

TEST_F(EdgeCasesTest, RejectsANewVoterWithoutEndpoints) {
    opened_.voters = {{no_offset, VoterSet({voter(1)}), 1}};
    Raft raft(options_, opened_);
    step(raft, Start{});
    ASSERT_EQ(raft.state().role, Role::leader);
    AddVoterRequest request;
    request.voter = voter(2);
    request.voter.endpoints.clear();

    const Effects done = step(raft, Received{RequestToken(1), request});

    const auto& response = std::get<Response>(done.reply.at(0).answer);
    EXPECT_EQ(std::get<VoterChangeResponse>(response).error, WireError::invalid_request);
    EXPECT_FALSE(raft.state().leading.change);
}

TEST_F(EdgeCasesTest, RemovesObserversThatNoLongerFetch) {
    opened_.voters = {{no_offset, VoterSet({voter(1)}), 1}};
    options_.limits.observers_max = 2;
    Raft raft(options_, opened_);
    step(raft, Start{});
    const auto fetch = [&](int id) {
        FetchRequest request;
        request.replica = key_of(voter(id));
        request.epoch = raft.state().epoch;
        step(raft, Received{RequestToken(static_cast<std::uint64_t>(id)), request});
        now_ = now_ + Duration::seconds(1);
    };
    const auto ids = [&] {
        std::vector<std::int32_t> known;
        for (const Progress& one : raft.state().leading.observers)
            known.push_back(one.key.id.value());
        return known;
    };

    for (const int id : {5, 6, 7})
        fetch(id);
    EXPECT_EQ(ids(), (std::vector{6, 7})) << "the observer with the oldest fetch is removed";
    now_ = now_ + Timing().observer_session;
    fetch(8);
    EXPECT_EQ(ids(), std::vector{8});
}

TEST_F(EdgeCasesTest, ARepeatedVoteRequestWaitsUntilTheVoteIsDurable) {
    Raft raft(options_, opened_);
    step(raft, Start{});
    become_candidate(raft);

    step(raft, Failed{asked_.at(0).id});
    const Effects again = tick(raft);

    EXPECT_TRUE(again.send.empty()) << "the vote for itself is not durable yet";
    EXPECT_TRUE(sends_to(again.send_after_sync, asked_.at(0).to));
    EXPECT_TRUE(again.sync);
}

TEST_F(EdgeCasesTest, ARepeatedVoteWaitsUntilItIsDurable) {
    Raft raft(options_, opened_);
    step(raft, Start{});
    const VoteRequest request{LeaderEpoch(1), key_of(voter(2)), key_of(voter(1)), {}, {}, false};
    step(raft, Received{RequestToken(1), request});

    const Effects again = step(raft, Received{RequestToken(2), request});

    EXPECT_TRUE(again.reply.empty());
    EXPECT_EQ(again.reply_after_sync.size(), 1U);
    EXPECT_TRUE(again.sync);
}

TEST_F(EdgeCasesTest, AnObserverFetchesAgainWhenItsLeaderIsFound) {
    options_.self = key_of(voter(4));
    options_.can_vote = false;
    options_.bootstrap_server_count = 1;
    opened_.voters = {{no_offset, VoterSet(), 0}};
    Raft raft(options_, opened_);
    FetchResponse response;
    response.error = WireError::not_leader_or_follower;
    response.view = {LeaderEpoch(1), NodeId(2), {}};
    const Effects first = step(raft, Start{});
    ASSERT_TRUE(sends_to(first.send, NodeId(-2)));
    const Effects found = step(raft, Answered{first.send.at(0).id, response});
    ASSERT_TRUE(sends_to(found, NodeId(2)));
    Effects looks = tick(raft);
    while (!sends_to(looks.send, NodeId(-2)))
        looks = tick(raft);

    const Effects again = step(raft, Answered{looks.send.at(0).id, response});

    EXPECT_FALSE(sends_to(again, NodeId(2))) << "a leader that refuses would be asked in a loop";
    EXPECT_TRUE(sends_to(tick(raft), NodeId(2)));
    EXPECT_FALSE(raft.state().is_leader_gone);
}

TEST_F(EdgeCasesTest, AnObserverAsksTheOthersAsSoonAsItsLeaderHasResigned) {
    options_.self = key_of(voter(4));
    options_.can_vote = false;
    opened_.quorum = {LeaderEpoch(1), NodeId(2), {}};
    Raft raft(options_, opened_);
    const Effects first = step(raft, Start{});
    ASSERT_TRUE(sends_to(first, NodeId(2)));
    FetchResponse refusal;
    refusal.error = WireError::not_leader_or_follower;
    refusal.view = {LeaderEpoch(1), no_node, {}};

    const Effects looks = step(raft, Answered{first.send.at(0).id, refusal});

    EXPECT_TRUE(sends_to(looks, NodeId(1)) || sends_to(looks, NodeId(3)));
}

TEST_F(EdgeCasesTest, ASnapshotInstallationContinuesUnderANewLeader) {
    Raft raft(options_, opened_);
    const View view{LeaderEpoch(1), NodeId(2), {}};
    step(raft, Start{});
    step(raft, Received{RequestToken(1), BeginQuorumEpochRequest{view, key_of(voter(1))}});
    FetchResponse far;
    far.view = view;
    far.snapshot = SnapshotId{Offset(9), LeaderEpoch(1)};
    const RequestId fetch = raft.state().outstanding.at(0).id;
    const Effects asks = step(raft, Answered{fetch, far});
    const FetchSnapshotResponse bytes{WireError::none, view, *far.snapshot, 1, 0, 1};
    ASSERT_TRUE(step(raft, Answered{asks.send.at(0).id, bytes}).write_snapshot);

    const View next{LeaderEpoch(2), NodeId(3), {}};
    const Effects moves =
        step(raft, Received{RequestToken(2), BeginQuorumEpochRequest{next, key_of(voter(1))}});

    EXPECT_EQ(raft.state().leader, NodeId(3));
    EXPECT_TRUE(raft.state().snapshot_fetch && raft.state().snapshot_fetch->is_installing);
    EXPECT_TRUE(moves.send.empty() && moves.send_after_sync.empty())
        << "no fetch while the log is being replaced";
}

TEST_F(EdgeCasesTest, TheOnlyVoterSendsRecordsOnlyWhenTheyAreDurable) {
    opened_.voters = {{no_offset, VoterSet({voter(1)}), 0}};
    Raft raft(options_, opened_);
    const Effects leads = step(raft, Start{});
    ASSERT_EQ(leads.append.size(), 1U);
    FetchRequest fetch;
    fetch.epoch = LeaderEpoch(1);
    fetch.replica = key_of(voter(4));
    fetch.max_wait = Duration::seconds(1);

    const Effects early = step(raft, Received{RequestToken(1), fetch});
    const Effects durable = step(raft, Synced{Offset(1)});

    EXPECT_TRUE(early.reply_from_log.empty());
    ASSERT_EQ(durable.reply_from_log.size(), 1U);
    EXPECT_EQ(durable.reply_from_log[0].upto, Offset(1));
}

// A copy of a broker's machine fetches with the same id. If its fetch completed the waiting one of
// the broker, both would send the next fetch at once, forever.
TEST_F(EdgeCasesTest, AFetchDoesNotCompleteAnotherOneOfTheSameReplica) {
    opened_.voters = {{no_offset, VoterSet({voter(1)}), 0}};
    Raft raft(options_, opened_);
    step(raft, Start{});
    step(raft, Synced{Offset(1)});
    FetchRequest fetch;
    fetch.epoch = LeaderEpoch(1);
    fetch.last_fetched_epoch = LeaderEpoch(1);
    fetch.replica = key_of(voter(4));
    fetch.offset = raft.state().log_end;
    fetch.high_watermark = raft.state().high_watermark;
    fetch.max_wait = Duration::seconds(1);

    const Effects broker = step(raft, Received{RequestToken(1), fetch});
    const Effects copy = step(raft, Received{RequestToken(2), fetch});

    EXPECT_TRUE(broker.reply.empty());
    EXPECT_TRUE(copy.reply.empty());
}

TEST_F(EdgeCasesTest, AControllerWithoutALeaderDoesNotFetchBeforeItsLogIsDurable) {
    options_.self = key_of(voter(4));
    Raft raft(options_, opened_);
    step(raft, Start{});
    FetchResponse records;
    records.view = {LeaderEpoch(1), NodeId(2), {}};
    records.batches = {{Offset(0), Offset(1), LeaderEpoch(1), 7, {}, {}}};
    for (int i = 0; i < 2; ++i) {  // the first response names the leader, the second is from it
        const auto& asked = raft.state().outstanding;
        ASSERT_FALSE(asked.empty());
        step(raft, Answered{asked.back().id, records});
    }
    ASSERT_EQ(raft.state().log_end, Offset(1));

    Effects looks = tick(raft);
    while (!raft.state().is_leader_gone)
        looks = tick(raft);

    for (const Send& one : looks.send)
        EXPECT_FALSE(std::holds_alternative<FetchRequest>(one.request)) << "record 0 is not synced";
}

TEST_F(EdgeCasesTest, OfTwoVotersTheLeaderResignsInsteadOfRemovingItself) {
    RaftLab lab(2);
    lab.run(Duration::seconds(5));
    const std::int32_t leader = lab.leader();
    ASSERT_NE(leader, 0);

    const RequestToken token = lab.send_request(leader, RemoveVoterRequest{key_of(voter(leader))});
    lab.run(Duration::seconds(5));

    EXPECT_EQ(lab.node(leader).changes[token].error, WireError::not_leader_or_follower);
    EXPECT_EQ(lab.leader(), 3 - leader);
}

TEST_F(EdgeCasesTest, ALeaderThatHasResignedContinuesInTheNextEpoch) {
    RaftLab lab(3);
    lab.run(Duration::seconds(5));
    const std::int32_t leader = lab.leader();
    ASSERT_NE(leader, 0);
    const LeaderEpoch epoch = lab.state(leader).epoch;
    lab.node(leader).is_cut = true;

    for (int i = 0; i < 1'000 && lab.state(leader).role != Role::unattached; ++i)
        lab.tick(leader);

    EXPECT_EQ(lab.state(leader).role, Role::unattached);
    EXPECT_EQ(lab.state(leader).epoch, epoch + 1);
}

TEST_F(EdgeCasesTest, AVoterInALaterEpochCausesANewElection) {
    RaftLab lab(3);
    lab.run(Duration::seconds(5));
    const std::int32_t leader = lab.leader();
    const std::int32_t away = leader == 1 ? 2 : 1;
    const LeaderEpoch epoch = lab.state(leader).epoch;
    lab.crash(away);
    lab.node(away).saved = {epoch + 1, no_node, key_of(voter(away))};
    lab.propose(leader);
    lab.run(Duration::seconds(1));

    lab.restart(away);
    lab.run(Duration::seconds(10));

    ASSERT_NE(lab.leader(), 0);
    EXPECT_GT(lab.state(lab.leader()).epoch, epoch);
    EXPECT_EQ(lab.state(away).leader, NodeId(lab.leader()));
}

// The requests with which any peer can raise the epoch of a node.
std::vector<Request> requests_of_epoch(LeaderEpoch epoch) {
    const View view{epoch, NodeId(99), {}};
    return {VoteRequest{epoch, {NodeId(99), {}}, {}, {}, {}, false},
            BeginQuorumEpochRequest{view, {}},
            EndQuorumEpochRequest{view, {}}};
}

TEST_F(EdgeCasesTest, NoSingleRequestEndsElections) {
    for (const Request& request : requests_of_epoch(epoch_max)) {
        SCOPED_TRACE(request.index());
        RaftLab lab = RaftLab::with_static_voters(3);
        lab.run(Duration::seconds(5));
        ASSERT_NE(lab.leader(), 0);

        lab.send_request(lab.leader(), request);
        lab.run(Duration::seconds(20));
        ASSERT_NE(lab.leader(), 0);
        for (const std::int32_t id : {1, 2, 3})
            lab.crash(id);
        for (const std::int32_t id : {1, 2, 3})
            lab.restart(id);
        lab.run(Duration::seconds(20));

        ASSERT_NE(lab.leader(), 0);
        EXPECT_LT(lab.state(lab.leader()).epoch, LeaderEpoch(epoch_max.value() / 8));
    }
}

// Its responses name that epoch: to Vote, BeginQuorumEpoch and Fetch requests.
TEST_F(EdgeCasesTest, AVoterInAnEnormousEpochCausesANewElection) {
    RaftLab lab(3);
    lab.run(Duration::seconds(5));
    const std::int32_t away = lab.leader() == 1 ? 2 : 1;
    lab.crash(away);
    lab.node(away).saved = {LeaderEpoch(1 << 30), no_node, {}};

    lab.restart(away);
    lab.run(Duration::seconds(60));

    ASSERT_NE(lab.leader(), 0);
    for (const std::int32_t id : {1, 2, 3})
        EXPECT_EQ(lab.state(id).epoch, lab.state(lab.leader()).epoch);
}

// A server outside the quorum has responded to the broker's Fetch, with a high epoch.
TEST_F(EdgeCasesTest, ABrokerReturnsFromAHigherEpochToTheQuorum) {
    options_.self = key_of(voter(4));
    options_.can_vote = false;
    const auto respond = [&](Raft& raft, LeaderEpoch epoch, NodeId leader) {
        while (raft.state().outstanding.empty())
            tick(raft);
        FetchResponse response;
        response.error = WireError::not_leader_or_follower;
        response.view = {epoch, leader, {}};
        return step(raft, Answered{raft.state().outstanding.back().id, response});
    };
    for (const LeaderEpoch epoch : {LeaderEpoch(5), epoch_max}) {
        Raft before(options_, opened_);
        step(before, Start{});
        respond(before, epoch, NodeId(99));
        ASSERT_GE(before.state().epoch, LeaderEpoch(5));
        opened_.quorum = before.state().saved;

        Raft restarted(options_, opened_);
        step(restarted, Start{});
        const Effects joined = respond(restarted, LeaderEpoch(1), NodeId(2));

        EXPECT_EQ(restarted.state().leader, NodeId(2));
        EXPECT_EQ(restarted.state().epoch, LeaderEpoch(1));
        EXPECT_EQ(joined.save, (QuorumState{LeaderEpoch(1), NodeId(2), {}}));
    }
}

TEST_F(EdgeCasesTest, AFollowerFetchesNoSnapshotOfALaterEpoch) {
    Raft raft(options_, opened_);
    step(raft, Start{});
    const BeginQuorumEpochRequest begin{{LeaderEpoch(1), NodeId(2), {}}, key_of(voter(1))};
    step(raft, Received{RequestToken(1), begin});
    FetchResponse response;
    response.view = {LeaderEpoch(1), NodeId(2), {}};
    response.snapshot = SnapshotId{Offset(10), epoch_max};

    step(raft, Answered{raft.state().outstanding.back().id, response});

    EXPECT_FALSE(raft.state().snapshot_fetch);
}

TEST_F(EdgeCasesTest, AFollowerHasReachedItsLeaderOnlyWithTheLeadersHighWatermark) {
    Raft raft(options_, opened_);
    step(raft, Start{});
    FetchResponse response;
    response.view = {LeaderEpoch(1), NodeId(2), {}};
    step(raft, Received{RequestToken(1), BeginQuorumEpochRequest{response.view, key_of(voter(1))}});
    const auto fetch = [&](Offset base, Offset high_watermark) {
        response.batches = {{.base = base, .end = base + 1, .epoch = LeaderEpoch(1)}};
        response.high_watermark = high_watermark;
        step(raft, Answered{raft.state().outstanding.at(0).id, response});
        step(raft, Synced{base + 1});
        return raft.state().has_reached_leader;
    };

    EXPECT_FALSE(fetch(Offset(0), no_offset));
    EXPECT_FALSE(fetch(Offset(1), Offset(3)));
    EXPECT_TRUE(fetch(Offset(2), Offset(3)));
}

TEST_F(EdgeCasesTest, AFollowerBacksOffAfterAResponseThatItCannotUse) {
    std::vector<FetchResponse> responses(3);
    responses[0].snapshot = SnapshotId{Offset(10), epoch_max};
    responses[1].diverging = log::EpochEnd{LeaderEpoch(0), Offset(0)};
    responses[2].batches = {{.base = Offset(5), .end = Offset(6), .epoch = LeaderEpoch(1)}};
    for (FetchResponse& response : responses) {
        Raft raft(options_, opened_);
        step(raft, Start{});
        response.view = {LeaderEpoch(1), NodeId(2), {}};
        const BeginQuorumEpochRequest begin{response.view, key_of(voter(1))};
        step(raft, Received{RequestToken(1), begin});

        const Effects done = step(raft, Answered{raft.state().outstanding.back().id, response});

        EXPECT_FALSE(sends_to(done, NodeId(2)));
        EXPECT_TRUE(sends_to(tick(raft), NodeId(2)));
    }
}

// Sends each node all requests for this epoch, in the name of each voter and of a stranger.
void forge_requests(RaftLab& lab, LeaderEpoch epoch) {
    for (const std::int32_t to : {1, 2, 3}) {
        for (const std::int32_t sender : {99, 1, 2, 3}) {
            const View view{epoch, NodeId(sender), voter(99).endpoints};
            lab.send_request(to, VoteRequest{epoch, key_of(voter(sender)), {}, {}, {}, false});
            lab.send_request(to, BeginQuorumEpochRequest{view, {}});
            lab.send_request(to, EndQuorumEpochRequest{view, {}});
        }
    }
}

TEST(ForgedRequestsTest, ChangeNeitherEpochNorLeaderAfterAnImplausibleOne) {
    RaftLab lab(3);
    lab.run(Duration::seconds(5));
    const std::int32_t leader = lab.leader();
    const LeaderEpoch epoch = lab.state(leader).epoch;

    for (int round = 0; round < 40; ++round) {
        for (const LeaderEpoch forged : {epoch_max, epoch + 1, epoch})
            forge_requests(lab, forged);
        lab.run(Duration::milliseconds(100));
    }

    EXPECT_EQ(lab.leader(), leader);
    for (const std::int32_t id : {1, 2, 3}) {
        EXPECT_EQ(lab.state(id).epoch, epoch);
        EXPECT_EQ(lab.state(id).leader_endpoints, voter(leader).endpoints);
    }
}

TEST(ForgedRequestsTest, SmallStepsDoNotUseUpTheEpochs) {
    RaftLab lab(3);
    lab.run(Duration::seconds(5));

    for (int round = 0; round < 100; ++round) {
        forge_requests(lab, lab.state(1).epoch + 20);
        lab.run(Duration::milliseconds(100));
    }

    EXPECT_NE(lab.leader(), 0);
    EXPECT_LT(lab.state(1).epoch, LeaderEpoch(200));
}

TEST(ForgedRequestsTest, DoNotDelayTheNextElection) {
    RaftLab lab(3);
    lab.run(Duration::seconds(5));
    const std::int32_t former = lab.leader();
    ASSERT_NE(former, 0);
    forge_requests(lab, epoch_max);

    lab.crash(former);
    for (const std::int32_t id : {1, 2, 3})
        lab.step(NodeId(id), Refused{NodeId(former)});
    lab.run(Duration::milliseconds(500));

    ASSERT_NE(lab.leader(), 0);
    EXPECT_TRUE(lab.state(lab.leader()).leading.has_committed);
}

TEST(ForgedRequestsTest, DoNotChangeTheEndpointsOfAVoter) {
    RaftLab lab(3);
    lab.run(Duration::seconds(5));
    const std::int32_t leader = lab.leader();
    lab.send_request(leader, BeginQuorumEpochRequest{{LeaderEpoch(1), NodeId(-5), {}}, {}});
    Voter moved = voter(2);
    moved.endpoints = voter(99).endpoints;

    lab.send_request(leader, UpdateVoterRequest{lab.state(leader).epoch, moved});

    EXPECT_EQ(*lab.state(leader).voters().find(NodeId(2)), voter(2));
}

}  // namespace
}  // namespace glasslog::raft::test
