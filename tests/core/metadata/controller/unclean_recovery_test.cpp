#include "core/metadata/controller/unclean_recovery.hpp"

#include "core/metadata/image/directories.hpp"
#include "tests/core/metadata/controller_lab.hpp"

#include <map>

namespace glasslog::metadata::test {
namespace {

using protocol::LogCondition;
using protocol::LogReport;

// `epochs` lists each epoch with its first offset.
ReportedLog log_of(int node, const std::map<int, int>& epochs, int end, int high_watermark = 0) {
    ReportedLog one{NodeId(node), {}, true};
    one.log.log_end = Offset(end);
    one.log.high_watermark = Offset(high_watermark);
    for (const auto& [epoch, start] : epochs)
        one.log.epochs.push_back({LeaderEpoch(epoch), Offset(start)});
    return one;
}

ReportedLog damaged(ReportedLog one) {
    one.log.condition = LogCondition::incomplete;
    return one;
}

int winner_of(std::vector<ReportedLog> logs, int last_leader, Duration waited = {}) {
    return most_complete({.logs = std::move(logs),
                          .last_leader = NodeId(last_leader),
                          .min_isr = 2,
                          .waited = waited})
        .value();
}

TEST(MostCompleteTest, ComparesEpochsThenEndsThenPrefersTheLastLeader) {
    EXPECT_EQ(winner_of({log_of(1, {{0, 0}}, 5), log_of(2, {{0, 0}}, 9)}, 1), 2);
    EXPECT_EQ(winner_of({log_of(1, {{0, 0}}, 9), log_of(2, {{0, 0}, {1, 5}}, 6)}, 2), 2);
    EXPECT_EQ(winner_of({log_of(1, {{0, 0}}, 9), log_of(2, {{0, 0}}, 9)}, 2), 2);
    EXPECT_EQ(winner_of({log_of(1, {}, 0), log_of(2, {{0, 0}}, 1)}, 1), 2);
    EXPECT_EQ(winner_of({log_of(1, {}, 20), log_of(2, {{0, 0}}, 9)}, 2), 1) << "all is deleted";
}

TEST(MostCompleteTest, PassesOverTheBranchOfADeposedLeader) {
    const ReportedLog deposed = log_of(3, {{3, 0}, {4, 10}}, 11, 10);

    EXPECT_EQ(winner_of({log_of(1, {{3, 0}}, 11), log_of(2, {{3, 0}}, 11), deposed}, 2), 2);
    EXPECT_EQ(winner_of({log_of(1, {{3, 0}}, 11), log_of(2, {{3, 0}}, 11), deposed}, 3), 3);
}

TEST(MostCompleteTest, PassesOverALastLeaderThatWasRolledBackToAnOldBranch) {
    const std::map<int, int> later{{3, 0}, {4, 10}};

    EXPECT_EQ(winner_of({log_of(1, {{3, 0}}, 30), log_of(2, later, 20), log_of(3, later, 19)}, 1),
              2);
    EXPECT_EQ(winner_of({log_of(1, {{3, 0}}, 30, 10), log_of(2, later, 20, 15)}, 1), 2);
}

// 1 and 2 have an old branch, 3 has a later one, and the last leader 4 has lost its end.
std::vector<ReportedLog> forked_logs(int present_epoch, int old_high_watermark = 10) {
    std::vector<ReportedLog> logs{log_of(1, {{3, 0}}, 12, old_high_watermark),
                                  log_of(2, {{3, 0}}, 12, 10),
                                  log_of(3, {{3, 0}, {4, 10}}, 15, 10),
                                  log_of(4, {{3, 0}}, 8, 8)};
    for (ReportedLog& one : logs)
        one.log.leader_epoch = LeaderEpoch(present_epoch);
    return logs;
}

TEST(MostCompleteTest, NoMajorityOutvotesTheBranchOfTheLastEpochWithALeader) {
    EXPECT_EQ(winner_of(forked_logs(5), 4), 3);
}

TEST(MostCompleteTest, LeavesAForkToTheOperatorIfNothingShowsWhichBranchWasCommitted) {
    LogComparison comparison{.logs = forked_logs(7), .last_leader = NodeId(4)};
    EXPECT_EQ(most_complete(comparison), no_node);
    EXPECT_EQ(longest_available(comparison), NodeId(3));

    EXPECT_EQ(winner_of(forked_logs(7, 12), 4), 1);
    comparison.witnesses = {NodeId(2), NodeId(4)};
    EXPECT_EQ(most_complete(comparison), NodeId(1));
    comparison.witnesses = {NodeId(3), NodeId(4)};
    EXPECT_EQ(most_complete(comparison), NodeId(3));
}

TEST(MostCompleteTest, WaitsForADamagedLogOnlyWhileItMayHaveCommittedRecords) {
    const ReportedLog intact = log_of(2, {{0, 0}}, 9);
    const ReportedLog longer = damaged(log_of(1, {{0, 0}}, 12, 9));
    const Duration hour = Duration::seconds(3'600);

    EXPECT_EQ(winner_of({damaged(log_of(1, {{0, 0}}, 9)), intact}, 1), 2);
    EXPECT_EQ(winner_of({longer, intact}, 1), -1);
    EXPECT_EQ(winner_of({longer, intact}, 1, repair_patience), 2);
    EXPECT_EQ(winner_of({damaged(log_of(1, {{0, 0}}, 12, 10)), intact}, 1, hour), -1);
    EXPECT_EQ(winner_of({longer, intact, damaged(log_of(3, {{0, 0}}, 11))}, 1, hour), -1);
}

// Three brokers have the only partition, and 1 leads it.
class UncleanRecoveryTest : public testing::Test {
protected:
    void create(const char* allows_unclean = "false") {
        ask_to_fence(1);
        for (int id = 1; id <= 3; ++id)
            start(id);
        protocol::CreateTopicsRequest body;
        auto& topic = body.topics.emplace_back();
        topic.name = "orders";
        topic.num_partitions = topic.replication_factor = -1;
        topic.assignments.push_back({PartitionIndex(0), {NodeId(1), NodeId(2), NodeId(3)}});
        topic.configs = {{"min.insync.replicas", "2"},
                         {"unclean.leader.election.enable", allows_unclean}};
        ASSERT_EQ(lab.create(body).topics.at(0).error_code, protocol::WireError::none);
    }

    BrokerEpoch epoch_of(int id) { return lab.image().find_broker(NodeId(id))->epoch; }

    static Uuid directory(int id) { return {9, static_cast<std::uint64_t>(id)}; }

    void ask_to_fence(int id) {
        lab.ask<FenceBrokerResponse>(FenceBroker{NodeId(id), epoch_of(id)});
    }

    // It starts without a clean shutdown.
    void start(int id, bool is_glasslog = true) {
        auto request = registration_of(NodeId(id), ++incarnations + 1, {directory(id)});
        if (is_glasslog) request.incarnation_id.high = 0x8000;
        lab.ask<protocol::BrokerRegistrationResponse>(request);
        lab.ask<protocol::BrokerHeartbeatResponse>(
            heartbeat_of(NodeId(id), epoch_of(id), lab.image().offset));
    }

    // Broker 3 leaves the ISR first, and the leader last.
    void crash_all() {
        for (const int id : {3, 2, 1})
            ask_to_fence(id);
    }

    void report(int id, int end, bool is_withdrawn = false) {
        LogReport log = log_of(id, {{0, 0}}, end).log;
        log.topic_id = lab.image().find_topic("orders")->id;
        log.leader_epoch = state().leader_epoch;
        log.is_withdrawn = is_withdrawn;
        const protocol::AlterPartitionRequest request{NodeId(id), epoch_of(id), {}, {log}};
        EXPECT_TRUE(lab.ask<protocol::AlterPartitionResponse>(request).has_read_reports);
    }

    void assign(int id, const Uuid& to) {
        const Uuid topic = lab.image().find_topic("orders")->id;
        lab.ask<protocol::AssignReplicasToDirsResponse>(
            protocol::AssignReplicasToDirsRequest{NodeId(id),
                                                  epoch_of(id),
                                                  {{to, {{topic, {{PartitionIndex(0)}}}}}}});
    }

    const PartitionState& state() { return lab.image().find_topic("orders")->partitions.at(0); }

    int leader() { return state().leader.value(); }

    ControllerLab lab;
    std::uint64_t incarnations = 0;
};

TEST_F(UncleanRecoveryTest, ElectsTheLongestLogWhenAllHaveReported) {
    create();
    crash_all();
    for (int id = 1; id <= 3; ++id)
        start(id);

    report(1, 5);
    report(2, 7);
    EXPECT_EQ(leader(), -1);
    report(3, 9);

    EXPECT_EQ(leader(), 3);
}

TEST_F(UncleanRecoveryTest, GoesOnWithoutAReplicaThatWasOutOfSync) {
    create();
    crash_all();
    start(1);
    start(2);
    report(1, 5);
    report(2, 7);

    lab.now = lab.now + straggler_patience;
    report(1, 5);

    EXPECT_EQ(leader(), 2);
}

TEST(MostCompleteTest, GoesOnWithoutASilentReplicaButNeverOnOneLogAlone) {
    LogComparison comparison{.silent = {NodeId(3)},
                             .witnesses = {NodeId(1), NodeId(3)},
                             .last_leader = NodeId(1),
                             .waited = straggler_patience};
    comparison.logs.push_back({.node = NodeId(1), .is_acceptable = true});
    EXPECT_EQ(most_complete(comparison), no_node);

    comparison.waited = Duration::seconds(300);
    EXPECT_EQ(most_complete(comparison), no_node);

    comparison.waited = straggler_patience;
    comparison.witnesses.emplace_back(2);
    comparison.logs.push_back({.node = NodeId(2), .is_acceptable = true});
    EXPECT_EQ(most_complete(comparison), NodeId(1));

    comparison.witnesses.clear();
    EXPECT_EQ(most_complete(comparison), no_node);
    comparison.waited = Duration::seconds(300);
    EXPECT_EQ(most_complete(comparison), NodeId(1));
}

TEST_F(UncleanRecoveryTest, WaitsForAMemberOfTheLastIsrUntilAnOperatorElects) {
    create();
    crash_all();
    start(2);
    ask_to_fence(2);
    start(1);
    start(3);
    report(1, 5);
    lab.now = lab.now + straggler_patience;
    report(3, 7);
    EXPECT_EQ(leader(), -1);

    protocol::ElectLeadersRequest election;
    election.election_type = protocol::ElectionType::unclean;
    lab.ask<protocol::ElectLeadersResponse>(election);

    EXPECT_EQ(leader(), 3);
}

TEST_F(UncleanRecoveryTest, ForgetsTheReportOfAnEarlierProcess) {
    create();
    crash_all();
    for (int id = 1; id <= 3; ++id)
        start(id);
    report(1, 9);
    ask_to_fence(1);
    start(1);

    report(2, 7);
    report(3, 7);
    EXPECT_EQ(leader(), -1);
    report(1, 2);

    EXPECT_EQ(leader(), 2);
}

TEST_F(UncleanRecoveryTest, ElectsTheLastLeaderIfABrokerOfKafkaHasAReplica) {
    create();
    crash_all();

    start(2, false);
    start(1);

    EXPECT_EQ(leader(), 1);
}

TEST_F(UncleanRecoveryTest, AnAllowedUncleanElectionTakesTheLongestRunningLog) {
    create("true");
    for (const int id : {3, 2}) {
        ask_to_fence(id);
        start(id);
    }

    ask_to_fence(1);
    report(2, 5);
    EXPECT_EQ(leader(), -1);
    report(3, 7);

    EXPECT_EQ(leader(), 3);
}

TEST_F(UncleanRecoveryTest, EndsALeaderEpochOnceForAWithdrawnReplica) {
    create();
    assign(3, lost_directory);
    const LeaderEpoch epoch = state().leader_epoch;
    LogReport log;
    log.topic_id = lab.image().find_topic("orders")->id;
    log.is_withdrawn = true;
    log.epoch_to_end = epoch;

    for (int repetition = 0; repetition < 3; ++repetition)
        lab.ask<protocol::AlterPartitionResponse>(
            protocol::AlterPartitionRequest{NodeId(3), epoch_of(3), {}, {log}});

    EXPECT_EQ(leader(), 1);
    EXPECT_EQ(state().leader_epoch.value(), epoch.value() + 1);
}

TEST_F(UncleanRecoveryTest, ElectsAgainAfterAllReplicasHaveWithdrawn) {
    create();
    for (int id = 1; id <= 3; ++id)
        assign(id, lost_directory);
    for (int id = 1; id <= 3; ++id)
        report(id, id == 3 ? 9 : 8, true);
    EXPECT_TRUE(state().eligible_leader_replicas.empty());

    for (int id = 1; id <= 3; ++id) {
        EXPECT_EQ(leader(), -1);
        assign(id, directory(id));
        for (int other = 1; other <= 3; ++other)
            report(other, other == 3 ? 9 : 8, other > id);
    }

    EXPECT_EQ(leader(), 3);
}

}  // namespace
}  // namespace glasslog::metadata::test
