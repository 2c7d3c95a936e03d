// Transcripts of the Partition machine (tests/transcripts/partition_*.txt), and tests that need
// other options. With GLASSLOG_UPDATE set the transcripts are rewritten.

#include "core/replication/partition/partition.hpp"

#include "tests/core/replication/partition_script.hpp"

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>

namespace glasslog::replication::test {
namespace {

std::string read_file(const std::filesystem::path& path) {
    std::ifstream in(path);
    std::ostringstream text;
    text << in.rdbuf();
    return text.str();
}

TEST(PartitionTest, MatchesTheTranscripts) {
    std::set<std::filesystem::path> transcripts;
    const std::filesystem::path folder(GLASSLOG_SOURCE_DIR "/tests/transcripts");
    for (const auto& entry : std::filesystem::directory_iterator(folder)) {
        if (entry.path().filename().string().starts_with("partition_")) {
            transcripts.insert(entry.path());
        }
    }
    ASSERT_FALSE(transcripts.empty());

    for (const auto& path : transcripts) {
        const std::string expected = read_file(path);
        const std::string actual = replay_transcript(expected);
        if (std::getenv("GLASSLOG_UPDATE") != nullptr) std::ofstream(path) << actual;
        EXPECT_EQ(actual, expected) << path;
    }
}

Event produce(std::uint64_t token) {
    log::BatchFacts facts;
    facts.size_bytes = 100;
    return Produce{.token = RequestToken(token), .facts = facts, .acks = -1, .timeout = {}};
}

TEST(PartitionTest, TheInvariantsDetectAHighWatermarkAboveTheWrittenEnd) {
    Partition partition({}, {}, {.high_watermark = HighWatermarkRule::ahead_of_log_end});
    const NodeId self(1);
    ignore(partition.step({}, Lead{LeaderEpoch(0), {self}, {self}, self}),
           "only the state matters");

    const Effects effects = partition.step({}, produce(1));

    EXPECT_FALSE(effects.reply.empty()) << "the mistake answers before the batch is written";
    EXPECT_TRUE(check_invariants(partition.state()).has_value());
}

TEST(PartitionTest, RejectsProducesAboveUnwrittenBytesMax) {
    PartitionConfig config;
    config.unwritten_bytes_max = 250;
    Partition partition({}, config);
    const NodeId self(1);
    ignore(partition.step({}, Lead{LeaderEpoch(0), {self}, {self}, self}),
           "only the state matters");
    for (std::uint64_t token = 1; token <= 3; ++token)
        ignore(partition.step({}, produce(token)), "appended");

    const Effects effects = partition.step({}, produce(4));

    ASSERT_EQ(effects.reply.size(), 1U);
    EXPECT_EQ(std::get<ProduceReply>(effects.reply[0].reply).error, WireError::request_timed_out);
    EXPECT_EQ(partition.state().log_end, Offset(3));
}

// Broker 2 is in the ISR, 3 is an eligible leader replica, and 4 is neither.
TEST(PartitionTest, SendsAnEmptyFollowerBackOnlyIfItCannotBeElected) {
    Partition partition({.log_start = Offset(2), .log_end = Offset(10)}, {});
    const Lead lead{.epoch = LeaderEpoch(3),
                    .replicas = {NodeId(1), NodeId(2), NodeId(3), NodeId(4)},
                    .isr = {NodeId(1), NodeId(2)},
                    .self = NodeId(1),
                    .eligible_leader_replicas = {NodeId(3)}};
    ignore(partition.step({}, lead), "only the state matters");
    const auto end_for_empty = [&](std::int32_t node, Offset at) {
        const Fetch fetch{.offset = at, .reader = {.node = NodeId(node)}, .log_start = at};
        const auto reply = std::get<FetchReply>(partition.step({}, fetch).reply.at(0).reply);
        return reply.diverging ? reply.diverging->end : no_offset;
    };

    EXPECT_EQ(end_for_empty(2, Offset(8)), no_offset);
    EXPECT_EQ(end_for_empty(3, Offset(8)), no_offset);
    EXPECT_EQ(end_for_empty(4, Offset(8)), Offset(2));
    EXPECT_EQ(end_for_empty(4, Offset(12)), Offset(2));
    EXPECT_EQ(end_for_empty(4, Offset(2)), no_offset);
    EXPECT_EQ(end_for_empty(4, Offset(8)), no_offset) << "it was compared in this epoch";
}

TEST(PartitionTest, AFollowerCopiesWhileTheLeaderSyncsAndTheCommitWaitsForBoth) {
    Partition partition({}, {.flush_messages = 1});
    const std::vector both{NodeId(1), NodeId(2)};
    ignore(partition.step({}, Lead{LeaderEpoch(0), both, both, NodeId(1)}),
           "only the state matters");
    ignore(partition.step({}, produce(1)), "only the state matters");
    ignore(partition.step({}, Appended{Offset(1)}), "only the state matters");
    const auto fetch_at = [&](Offset at, LeaderEpoch last) {
        const Fetch fetch{.offset = at, .last_fetched_epoch = last, .reader = {.node = NodeId(2)}};
        return std::get<FetchReply>(partition.step({}, fetch).reply.at(0).reply);
    };

    EXPECT_EQ(fetch_at(Offset(0), no_leader_epoch).upto, Offset(1));
    EXPECT_FALSE(fetch_at(Offset(1), LeaderEpoch(0)).diverging.has_value());
    EXPECT_EQ(partition.state().high_watermark, Offset(0));
    EXPECT_EQ(partition.step({}, Synced{Offset(1)}).reply.size(), 1U);
    EXPECT_EQ(partition.state().high_watermark, Offset(1));
}

// The former leader had committed ten records. This replica has none, and wins an unclean election.
TEST(PartitionTest, AWriteThatEndsAfterTheLeaderHasResignedIsNotCommitted) {
    PartitionScript script;
    for (const char* const line : {"follow 1 leader=2 replicas=1,2 isr=2",
                                   "replicated 0 epoch=1 high=10",
                                   "lead 2 isr=1,2 replicas=1,2",
                                   "produce 1 n=1 acks=-1",
                                   "resign"})
        script.run(line);

    const std::string state = script.run("appended 1");

    EXPECT_NE(state.find("committed 0 local 1"), std::string::npos) << state;
}

// Broker 1 leads with ten records, of which seven are committed. Broker 2 has five.
State leader_with_lagging_follower() {
    State state;
    state.role = Role::leader;
    state.isr = {NodeId(1)};
    state.followers = {{.node = NodeId(2), .log_end = Offset(5)}};
    state.high_watermark = Offset(7);
    state.log_end = Offset(10);
    return state;
}

TEST(PartitionTest, NoticesACommitWithoutAMemberOfTheIsr) {
    State state = leader_with_lagging_follower();
    state.isr.push_back(NodeId(2));
    const Mark before = mark(state);

    state.high_watermark = Offset(8);

    EXPECT_EQ(check_step(before, state), "the high watermark has passed a member of the ISR");
}

TEST(PartitionTest, NoticesAJoinWithoutTheCommittedRecords) {
    State state = leader_with_lagging_follower();
    const Mark before = mark(state);

    state.proposed = ProposedIsr{{NodeId(1), NodeId(2)}};

    EXPECT_EQ(check_step(before, state), "a follower joins the ISR without the committed records");
}

}  // namespace
}  // namespace glasslog::replication::test
