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
