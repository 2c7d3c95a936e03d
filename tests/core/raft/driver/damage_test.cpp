// Quorum nodes whose files are damaged: docs/explanation/raft.md, "Damage".

#include "core/protocol/batch/record_batch.hpp"
#include "core/raft/snapshot_file.hpp"
#include "core/raft/wire/wire.hpp"
#include "core/runtime/rare_paths.hpp"
#include "core/trace/event.hpp"
#include "core/trace/kinds/disk.hpp"
#include "tests/core/raft/quorum_lab.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace glasslog::raft::test {
namespace {

const std::string quorum_folder = "data/__cluster_metadata-0";
const std::string quorum_segment = quorum_folder + "/00000000000000000000.log";
const std::array three_voters{NodeId(1), NodeId(2), NodeId(3)};

class DamagedQuorum : public QuorumLab {
public:
    explicit DamagedQuorum(const LabOptions& options)
        : QuorumLab(options), voter_count_(options.voters) {
        world().observe([this](const trace::Event& event) {
            if (trace::decode<trace::kinds::DamageFound>(event)) ++found_counts[event.node];
            if (trace::decode<trace::kinds::DamageRepaired>(event)) ++repaired_counts[event.node];
        });
        start_all();
    }

    void write_all(const std::vector<std::string>& values) {
        for (const std::string& value : values)
            write(value);
    }

    NodeId follower(std::size_t index = 0) {
        std::vector<NodeId> others(three_voters.begin(), three_voters.end());
        std::erase(others, leader());
        return others.at(index);
    }

    Bytes content(NodeId node, const std::string& path) {
        return world().disk(node).contents(path).value_or(Bytes());
    }

    void flip(NodeId node, const std::string& path, std::uint64_t position) {
        world().inject(sim::BitRot{node, path, position, 1});
    }

    void flip_value(NodeId node, const std::string& value) {
        const Bytes segment = content(node, quorum_segment);
        const std::size_t position = as_text(segment.view()).find(value);
        ASSERT_NE(position, std::string_view::npos) << value;
        flip(node, quorum_segment, position);
    }

    std::string snapshot_path(NodeId node) {
        return quorum_folder + "/" + snapshot_file_name({*log(node).state().snapshot});
    }

    bool is_whole(NodeId node) {
        return is_open(node) && !log(node).state().loss && !log(node).state().is_unreadable;
    }

    // Writes a last value. Expects that a node has found damage, and that all running nodes are
    // whole and have all values.
    void expect_everywhere(std::vector<std::string> values) {
        write(values.emplace_back("last"));
        for (const NodeId node : three_voters) {
            if (node.value() > voter_count_ || !is_up(node)) continue;
            EXPECT_TRUE(run_until([&] { return is_whole(node); }));
            EXPECT_EQ(received(node).values, values);
            EXPECT_FALSE(received(node).failure) << received(node).failure->text();
        }
        EXPECT_THAT(found_counts, testing::Contains(testing::Pair(testing::_, testing::Gt(0))));
    }

    std::map<NodeId, int> found_counts;
    std::map<NodeId, int> repaired_counts;

private:
    std::int32_t voter_count_;
};

// The faults are applied in the middle of the file.
void strike(DamagedQuorum& lab, NodeId node, const std::string& path, int kind) {
    const std::uint64_t middle = lab.content(node, path).size() / 2;
    const std::array<sim::Fault, 4> faults{sim::BitRot{node, path, middle, 1},
                                           sim::LoseFile{node, path},
                                           sim::ShortenFile{node, path, middle},
                                           sim::ZeroFile{node, path}};
    lab.world().inject(faults.at(static_cast<std::size_t>(kind)));
}

TEST(QuorumDamageTest, AVoterRepairsAnyOfItsFilesAtItsStart) {
    for (const std::string name : {"__cluster_metadata-0/00000000000000000000.log",
                                   "__cluster_metadata-0/quorum-state",
                                   "__cluster_metadata-0/quorum-state.checked",
                                   "quorum-memory",
                                   "quorum-memory.checked",
                                   "snapshot"}) {
        for (int kind = 0; kind < 8; ++kind) {
            SCOPED_TRACE(name + " " + std::to_string(kind));
            DamagedQuorum lab({});
            lab.write_all({"alpha", "beta"});
            const NodeId node = kind < 4 ? lab.leader() : lab.follower();
            if (name == "snapshot") lab.snapshot(node);
            const std::string path = name == "snapshot" ? lab.snapshot_path(node) : "data/" + name;
            lab.write("gamma");
            lab.run_for(Duration::milliseconds(100));

            lab.world().crash(node);
            strike(lab, node, path, kind % 4);
            lab.world().restart(node);

            lab.expect_everywhere({"alpha", "beta", "gamma"});
            EXPECT_GT(lab.found_counts[node], 0);
            EXPECT_GT(lab.repaired_counts[node], 0);
        }
    }
}

// Only the leader and the damaged node have "beta". Returns whether the damaged node helps the
// third one to lead while the leader is away.
bool elects_without_the_record(const std::string& lost, const LabOptions& options) {
    DamagedQuorum lab(options);
    lab.write("alpha");
    const NodeId leader = lab.leader();
    const NodeId damaged = lab.follower(0);
    const NodeId behind = lab.follower(1);
    lab.world().crash(behind);
    lab.write("beta");
    lab.world().crash(leader);
    lab.world().crash(damaged);
    if (lost.empty()) {
        lab.flip_value(damaged, "beta");
    } else {
        lab.world().inject(sim::LoseFile{damaged, lost});
    }
    lab.world().restart(behind);
    for (int start = 0; start < 2; ++start) {
        lab.world().restart(damaged);
        if (lab.run_until([&] { return lab.has_leader_other_than(leader); }, Duration::seconds(10)))
            return true;
        lab.world().crash(damaged);
    }
    lab.world().restart(damaged);
    lab.world().restart(leader);
    lab.expect_everywhere({"alpha", "beta"});
    return false;
}

TEST(QuorumDamageTest, AVoterHelpsToElectNoLeaderThatLacksWhatItHasLost) {
    for (const std::string& lost : {std::string(), quorum_segment, quorum_folder}) {
        EXPECT_FALSE(elects_without_the_record(lost, {})) << lost;
        EXPECT_FALSE(elects_without_the_record(lost, {.is_static = true})) << lost;
        EXPECT_TRUE(elects_without_the_record(lost, {.rules = {.loss = LossRule::forgets}}));
    }
}

TEST(QuorumDamageTest, VotersWithDifferentDamageRepairEachOtherWithoutALeader) {
    DamagedQuorum lab({});
    lab.write_all({"alpha", "beta", "gamma", "delta"});
    for (const NodeId node : three_voters)
        lab.world().crash(node);

    lab.flip_value(NodeId(1), "alpha");
    lab.flip_value(NodeId(1), "gamma");
    lab.flip_value(NodeId(2), "beta");
    lab.flip_value(NodeId(2), "delta");
    lab.world().restart(NodeId(1));
    lab.world().restart(NodeId(2));

    lab.expect_everywhere({"alpha", "beta", "gamma", "delta"});
}

TEST(QuorumDamageTest, FetchesASnapshotIfThePeersHaveDeletedTheDamagedRecords) {
    DamagedQuorum lab({});
    lab.write_all({"alpha", "beta"});
    const NodeId node = lab.follower(0);
    lab.snapshot(lab.leader());
    lab.snapshot(lab.follower(1));

    lab.world().crash(node);
    lab.flip_value(node, "alpha");
    lab.world().restart(node);

    lab.expect_everywhere({"alpha", "beta"});
    EXPECT_THAT(lab.received(node).snapshots, testing::SizeIs(1));
}

TEST(QuorumDamageTest, OneOfTwoVotersGivesUpARecordThatTheOtherNeverHad) {
    DamagedQuorum lab({.voters = 2});
    lab.write("alpha");
    const NodeId leader = lab.leader();
    lab.run_for(Duration::milliseconds(100));
    lab.world().crash(NodeId(3 - leader.value()));
    lab.propose(leader, {"uncommitted"});
    lab.run_for(Duration::milliseconds(100));

    lab.world().crash(leader);
    lab.flip_value(leader, "uncommitted");
    lab.world().restart(NodeId(1));
    lab.world().restart(NodeId(2));

    lab.expect_everywhere({"alpha"});
}

TEST(QuorumDamageTest, OneOfTwoVotersElectsTheOtherAlthoughItsOwnRestIsLonger) {
    DamagedQuorum lab({.voters = 2});
    lab.write("alpha");
    const NodeId leader = lab.leader();
    lab.run_for(Duration::milliseconds(100));
    lab.world().crash(NodeId(3 - leader.value()));
    for (const char* const value : {"intact", "damaged"}) {
        lab.propose(leader, {value});
        lab.run_for(Duration::milliseconds(100));
    }

    lab.world().crash(leader);
    lab.flip_value(leader, "damaged");
    lab.world().restart(NodeId(1));
    lab.world().restart(NodeId(2));

    lab.expect_everywhere({"alpha"});
}

TEST(QuorumDamageTest, NoticesAnOlderSnapshotUnderTheNameOfTheNewest) {
    DamagedQuorum lab({});
    lab.write("alpha");
    const NodeId node = lab.follower();
    lab.snapshot(node);
    const Bytes older = lab.content(node, lab.snapshot_path(node));
    lab.write("beta");
    lab.snapshot(node);
    lab.run_for(Duration::milliseconds(100));
    const std::string path = lab.snapshot_path(node);

    lab.world().crash(node);
    lab.world().inject(sim::LoseFile{node, path});
    lab.world().disk(node).put(path, older);
    lab.world().restart(node);

    lab.expect_everywhere({"alpha", "beta"});
    EXPECT_GT(lab.found_counts[node], 0);
}

TEST(QuorumDamageTest, ALeaderReplacesItsDamagedSnapshotBeforeItServesIt) {
    DamagedQuorum lab({});
    lab.write("alpha");
    const NodeId leader = lab.leader();
    const NodeId away = lab.follower();
    lab.world().crash(away);
    lab.write("beta");
    lab.snapshot(leader);

    lab.flip(leader, lab.snapshot_path(leader), 100);
    lab.world().restart(away);

    lab.expect_everywhere({"alpha", "beta"});
    EXPECT_EQ(lab.repaired_counts, (std::map<NodeId, int>{{leader, 1}}));
}

TEST(QuorumDamageTest, ALeaderResignsIfAnUncommittedRecordIsDamagedBehindAnAppliedOne) {
    DamagedQuorum lab({});
    lab.write("alpha");
    const NodeId leader = lab.leader();
    const NodeId lagging = lab.follower(0);
    const NodeId current = lab.follower(1);
    const auto evicted_tail = static_cast<std::int64_t>(runtime::RarePath::evicted_tail);
    lab.world().inject(
        sim::ForceRarePath{.path = sim::ForceRarePath::first_named + evicted_tail, .every = 1});
    lab.world().crash(lagging);
    lab.write("beta");
    lab.world().crash(current);
    lab.propose(leader, {"unsent"});
    lab.run_for(Duration::milliseconds(50));
    lab.flip_value(leader, "beta");
    lab.flip_value(leader, "unsent");

    lab.world().restart(lagging);

    EXPECT_TRUE(lab.run_until([&] { return lab.log(leader).state().is_unreadable; }));
    lab.world().restart(current);
    EXPECT_TRUE(lab.run_until([&] { return lab.has_leader_other_than(leader); }));
}

TEST(QuorumDamageTest, TheScrubberFindsWhatARunningNodeThenRepairs) {
    for (const std::int32_t voter_count : {1, 3}) {
        DamagedQuorum lab({.voters = voter_count, .scrub_interval = Duration::seconds(1)});
        lab.write_all({"alpha", "beta"});
        const NodeId leader = lab.leader();

        lab.flip_value(leader, "alpha");
        ASSERT_TRUE(lab.run_until([&] { return lab.repaired_counts[leader] > 0; }));
        lab.write("gamma");
        lab.world().crash(leader);
        lab.world().restart(leader);

        lab.expect_everywhere({"alpha", "beta", "gamma"});
        EXPECT_EQ(lab.found_counts[leader], 1);
    }
}

TEST(QuorumDamageTest, ATruncationThatMeetsDamageWaitsForTheRepair) {
    DamagedQuorum lab({});
    lab.write("alpha");
    const NodeId old = lab.leader();
    const auto cut = lab.world().inject(sim::Cut{old, no_node});
    lab.propose(old, {"lost"});
    ASSERT_TRUE(lab.run_until([&] { return lab.has_leader_other_than(old); }));

    lab.flip_value(old, "alpha");
    lab.world().heal(cut);

    lab.expect_everywhere({"alpha"});
    ASSERT_TRUE(lab.run_until([&] { return lab.repaired_counts[old] > 0; }));
    lab.run_for(Duration::seconds(1));
    EXPECT_EQ(lab.content(old, quorum_segment), lab.content(lab.leader(), quorum_segment));
}

TEST(QuorumDamageTest, AVoteOutlastsTheLossOfTheWholeFolder) {
    DamagedQuorum lab({});
    lab.write("alpha");
    const NodeId node = lab.follower();
    lab.world().inject(sim::Cut{node, no_node});
    const auto is_granted = [&](NodeId candidate) {
        const VoteRequest request{LeaderEpoch(9),
                                  {candidate, QuorumLab::directory_of(candidate)},
                                  {node, QuorumLab::directory_of(node)},
                                  LeaderEpoch(8),
                                  Offset(100)};
        const auto response = lab.ask<protocol::VoteResponse>(node, to_wire(request, {"cluster"}));
        return response.topics.at(0).partitions.at(0).vote_granted;
    };
    ASSERT_TRUE(is_granted(NodeId(7)));

    lab.world().crash(node);
    lab.world().inject(sim::LoseFile{node, quorum_folder});
    lab.world().restart(node);
    ASSERT_TRUE(lab.run_until([&] { return lab.is_open(node); }));

    EXPECT_FALSE(is_granted(NodeId(8)));
    EXPECT_TRUE(is_granted(NodeId(7)));
}

TEST(QuorumDamageTest, TheOnlyVoterRefusesEveryStartAndKeepsItsLog) {
    const NodeId node(1);
    for (int kind = 0; kind < 5; ++kind) {
        DamagedQuorum lab({.voters = 1});
        lab.write_all({"alpha", "beta"});
        lab.world().crash(node);
        strike(lab, node, kind < 4 ? quorum_segment : quorum_folder, kind < 4 ? kind : 1);
        const Bytes damaged = lab.content(node, quorum_segment);

        for (int start = 0; start < 2; ++start) {
            lab.world().restart(node);
            lab.run_for(Duration::seconds(1));
            ASSERT_TRUE(lab.received(node).failure) << kind;
            EXPECT_THAT(lab.received(node).failure->text(), testing::HasSubstr("from a backup"));
            lab.world().crash(node);
        }

        EXPECT_EQ(lab.content(node, quorum_segment), damaged);
        EXPECT_GE(lab.found_counts[node], 2);
    }
}

TEST(QuorumDamageTest, TheOnlyVoterReplaysItsLogInPlaceOfADamagedSnapshot) {
    const NodeId node(1);
    DamagedQuorum lab({.voters = 1});
    lab.write("alpha");
    lab.propose(node, {"beta"});
    lab.snapshot(node);
    lab.write("gamma");
    const std::string path = lab.snapshot_path(node);

    lab.world().crash(node);
    lab.flip(node, path, 100);
    lab.world().restart(node);

    lab.expect_everywhere({"alpha", "beta", "gamma"});
    EXPECT_THAT(lab.received(node).snapshots, testing::IsEmpty());
}

// Kafka leaves no seal, which would know the epochs.
TEST(QuorumDamageTest, AWrongEpochInALogWithoutASealWinsNoElection) {
    DamagedQuorum lab({});
    lab.write("alpha");
    const NodeId node = lab.follower();
    lab.world().crash(node);
    lab.write("beta");
    const Bytes segment = lab.content(node, quorum_segment);
    const std::size_t last_batch = protocol::BatchView::read(segment.view())->size();

    lab.world().inject(sim::LoseFile{node, quorum_folder + "/seal.deleted"});
    lab.world().inject(sim::BitRot{node, quorum_segment, last_batch + 15, 4});
    lab.world().restart(node);

    lab.expect_everywhere({"alpha", "beta"});
    EXPECT_GT(lab.found_counts[node], 0);
}

}  // namespace
}  // namespace glasslog::raft::test
