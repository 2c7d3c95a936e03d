// Quorum nodes that start with an empty directory: docs/explanation/raft.md, "An empty directory".

#include "tests/core/raft/quorum_lab.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace glasslog::raft::test {
namespace {

constexpr Duration several_elections = Duration::seconds(10);

class EmptiedQuorum : public QuorumLab {
public:
    explicit EmptiedQuorum(const LabOptions& options) : QuorumLab(options) {}

    // The node keeps its directory id and its first voters.
    void empty(NodeId node) {
        if (is_up(node)) world().crash(node);
        world().disk(node) = sim::DiskImage();
    }

    // Leaves "beta" only on `holder` and `emptied`, and all three down.
    void write_without_one() {
        start_all();
        write("alpha");
        holder = leader();
        emptied = NodeId(holder.value() % 3 + 1);
        behind = NodeId(emptied.value() % 3 + 1);
        world().crash(behind);
        write("beta");
        world().crash(holder);
        world().crash(emptied);
    }

    bool elects() {
        return run_until([this] { return has_leader_other_than(no_node); }, several_elections);
    }

    bool has_asked(NodeId node) { return is_open(node) && !log(node).state().inquiry; }

    void expect_values(NodeId node, std::vector<std::string> values) {
        write(values.emplace_back("last"));
        EXPECT_EQ(received(node).values, values);
        EXPECT_TRUE(run_until([&] { return log(node).state().may_stand(); }));
    }

    WireError add_voter(NodeId node) {
        protocol::AddRaftVoterRequest add;
        add.timeout_ms = 10'000;
        add.voter_id = node;
        add.voter_directory_id = directory_of(node);
        add.listeners = options_of(node).machine.endpoints;
        return ask<protocol::AddRaftVoterResponse>(leader(), add).error_code;
    }

    NodeId holder;
    NodeId emptied;
    NodeId behind;
};

TEST(EmptyVoterTest, WaitsForEveryOtherVoter) {
    for (const bool is_static : {false, true}) {
        EmptiedQuorum lab({.is_static = is_static});
        lab.write_without_one();
        lab.empty(lab.emptied);

        lab.world().restart(lab.emptied);
        lab.world().restart(lab.behind);

        EXPECT_FALSE(lab.elects());
        lab.world().restart(lab.holder);
        lab.expect_values(lab.emptied, {"alpha", "beta"});
    }
}

TEST(EmptyVoterTest, WithTheMistakeARecordIsLost) {
    EmptiedQuorum lab({.rules = {.empty = EmptyRule::takes_itself_for_new}});
    lab.write_without_one();
    lab.empty(lab.emptied);

    lab.world().restart(lab.emptied);
    lab.world().restart(lab.behind);

    lab.expect_values(lab.emptied, {"alpha"});
}

// The holder answers, and is gone again before anybody has copied its record.
TEST(EmptyVoterTest, ItsDebtOutlastsAPowerLossAtAnyMoment) {
    bool has_ended = false;
    for (int count = 0; !has_ended; ++count) {
        SCOPED_TRACE(count);
        EmptiedQuorum lab({.is_static = count % 2 == 0});
        lab.write_without_one();
        lab.empty(lab.emptied);
        for (const NodeId node : {lab.holder, lab.behind, lab.emptied})
            lab.world().restart(node);
        ASSERT_TRUE(lab.run_until([&] {
            return lab.is_open(lab.emptied) && lab.log(lab.emptied).state().loss.has_value();
        }));
        lab.world().crash(lab.holder);
        lab.run_for(Duration::microseconds(500) * count);
        has_ended = !lab.file(lab.emptied, "quorum-state").empty() && count >= 60;

        lab.world().power_loss(lab.emptied, sim::CrashModel{});
        lab.world().restart(lab.emptied);

        ASSERT_FALSE(lab.elects());
        lab.world().restart(lab.holder);
        lab.expect_values(lab.emptied, {"alpha", "beta"});
    }
}

TEST(EmptyVoterTest, VotesWhileItOwes) {
    EmptiedQuorum lab({.voters = 2, .is_static = true});
    lab.start_all();
    lab.write("alpha");
    const NodeId leader = lab.leader();

    lab.empty(leader);
    lab.world().restart(leader);

    lab.expect_values(leader, {"alpha"});
}

TEST(EmptyVoterTest, TwoOfThreeFoundNoClusterBesideTheThird) {
    for (std::uint64_t seed = 1; seed <= 10; ++seed) {
        EmptiedQuorum lab({.seed = seed, .is_static = true});
        lab.write_without_one();
        lab.empty(lab.emptied);
        lab.empty(lab.behind);

        for (const NodeId node : {lab.emptied, lab.behind, lab.holder})
            lab.world().restart(node);

        lab.expect_values(lab.emptied, {"alpha", "beta"});
    }
}

TEST(EmptyVoterTest, AMajorityFoundsAClusterAndTheThirdNeedsBoth) {
    EmptiedQuorum lab({});
    lab.world().start(NodeId(1));
    lab.world().start(NodeId(2));
    lab.write("alpha");
    lab.world().crash(NodeId(1));
    lab.run_for(several_elections);

    lab.world().start(NodeId(3));

    EXPECT_FALSE(lab.elects());
    EXPECT_THAT(lab.log(NodeId(3)).state().inquiry->awaited(), testing::ElementsAre(NodeId(1)));
    lab.world().restart(NodeId(1));
    lab.expect_values(NodeId(3), {"alpha"});
}

TEST(EmptyVoterTest, ANewVoterJoinsWhileAnotherIsDown) {
    EmptiedQuorum lab({.spares = 1});
    for (const int node : {1, 2})
        lab.world().start(NodeId(node));
    lab.write("alpha");

    lab.world().start(NodeId(4));
    lab.write("beta");
    lab.run_for(Duration::seconds(1));

    EXPECT_EQ(lab.add_voter(NodeId(4)), WireError::none);
    lab.expect_values(NodeId(4), {"alpha", "beta"});
}

// Its configuration names only the first voters, among which it need not be.
TEST(EmptyVoterTest, AsksTheVotersThatWereAddedSince) {
    for (const int number : {1, 4}) {
        const NodeId emptied(number);
        EmptiedQuorum lab({.spares = 2, .spares_join = true});
        lab.start_all();
        lab.write("alpha");
        ASSERT_TRUE(lab.run_until([&] { return lab.voters_seen_by(NodeId(2)).size() == 5; }));
        lab.write("beta");
        lab.world().crash(NodeId(5));
        lab.empty(emptied);

        lab.world().restart(emptied);

        EXPECT_FALSE(lab.run_until([&] { return lab.has_asked(emptied); }, several_elections));
        lab.world().restart(NodeId(5));
        lab.expect_values(emptied, {"alpha", "beta"});
    }
}

}  // namespace
}  // namespace glasslog::raft::test
