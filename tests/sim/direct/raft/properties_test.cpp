// Properties that were added for the mutants in tests/planted/planted.py raft: each is violated
// exactly by its own condition, and is checked in a direct world.

#include "sim/direct/raft/model.hpp"
#include "sim/direct/raft/pacer.hpp"
#include "sim/mistakes/mistakes.hpp"
#include "sim/properties/quorum.hpp"

#include <gtest/gtest.h>

namespace glasslog::sim::kraft {
namespace {

// The first of 3,000 seeds that violates `property` with this mistake; 3,001 if no seed does.
std::uint64_t first_seed(std::string_view mistake, const Property& property) {
    const direct::ExploreOptions options{{mistake_named(mistake)}, {&property}};
    std::uint64_t seed = 1;
    while (seed <= 3'000 && !direct::explore<Model>(options, seed).finding)
        ++seed;
    return seed;
}

TEST(PropertiesTest, AVoteIsSentWhenItIsDurable) {
    const NodeId node{1};
    const VoteInEpoch said{LeaderEpoch(3), NodeId(2)};

    EXPECT_FALSE(vote_durable(node, said, said));
    EXPECT_FALSE(vote_durable(node, said, {LeaderEpoch(4), no_node})) << "it is in a later epoch";
    EXPECT_TRUE(vote_durable(node, said, {LeaderEpoch(2), NodeId(2)}));
    EXPECT_TRUE(vote_durable(node, said, {LeaderEpoch(3), no_node}));
    EXPECT_TRUE(vote_durable(node, said, {LeaderEpoch(3), NodeId(3)}));
    EXPECT_LE(first_seed("vote-not-persisted", property::vote_durable), 100U);
}

TEST(PropertiesTest, ANewVoterHasARecordOfTheEpoch) {
    EXPECT_FALSE(voter_caught_up(NodeId(4), Offset(10), Offset(11)));
    EXPECT_TRUE(voter_caught_up(NodeId(4), Offset(10), Offset(10)));
    EXPECT_TRUE(voter_caught_up(NodeId(4), Offset(10), Offset(0)));
    // Without flushing, a fetch does not prove that the records are durable.
    EXPECT_LE(first_seed("kraft-no-flush", property::voter_caught_up), 3'000U);
}

// Voter 1 alone has the last record of the leader that has removed it, and that leader is emptied.
TEST(PropertiesTest, ARemovedFollowerStandsIfAnEmptiedVoterOwesItsLog) {
    const auto script = direct::parse_script<Model>(
        "nodes 3 0 0\nkraft 1\nseed 74010\nfast 50\nlatency 12000000\nsync-time 2000000\n"
        "joins 0\nasks 0\nchunks 149\ntick 2\ndeliver 2>3 vote\ndeliver 3>2 vote-answer\n"
        "sync 2\ndeliver 2>1 vote\ndeliver 2>1 vote\nsync 1\ndeliver 1>2 vote-answer#2\nsync 2\n"
        "deliver 2>3 begin\ndeliver 2>1 begin\nsync 3\ndeliver 3>2 fetch\ndeliver 2>3 fetch-"
        "answer\nsync 3\ndeliver 3>2 fetch\ndeliver 2>3 fetch-answer\ndeliver 3>2 fetch\n"
        "remove-voter 2 1\nread 2\nsync 1\ndeliver 1>2 fetch\ncrash 2\nempty 2\nsettle 60000",
        "removed-follower");
    ASSERT_TRUE(script);

    const auto outcome = direct::replay(*script);

    EXPECT_EQ(outcome.script.commands.size(), script->commands.size());
    EXPECT_FALSE(outcome.finding) << outcome.finding->text;
}

TEST(PropertiesTest, ARemovedLeaderResignsWhenTheRemovalIsCommitted) {
    EXPECT_FALSE(removed_leader_resigns(NodeId(1), Offset(10), Offset(10)));
    EXPECT_TRUE(removed_leader_resigns(NodeId(1), Offset(10), Offset(11)));
    // A second change replaces the removal, so the leader does not notice that it is committed.
    EXPECT_LE(first_seed("single-server-change-no-noop", property::removed_leader_resigns), 3'000U);
}

TEST(PropertiesTest, TheOnlyVoterSendsOnlyDurableRecords) {
    EXPECT_FALSE(lone_voter_durable(NodeId(1), Offset(10), Offset(10)));
    EXPECT_TRUE(lone_voter_durable(NodeId(1), Offset(11), Offset(10)));
    EXPECT_LE(first_seed("kraft-no-flush", property::lone_voter_durable), 3'000U);
}

// An isolated leader has no majority, even if brokers continue to fetch from it.
TEST(PropertiesTest, AnIsolatedLeaderStillServesBrokers) {
    WorldOptions options;
    options.observers = 1;
    World world(options);
    Pacer pacer(world, {});
    pacer.apply({.verb = Verb::settle, .count = 30'000});
    const std::size_t leader = world.leader();
    ASSERT_NE(leader, 0U);
    const auto self = static_cast<std::uint8_t>(leader);
    const std::uint64_t before = world.node(4).state().request_count;

    pacer.apply({.verb = Verb::alone, .node = self, .count = 2'500});

    EXPECT_GT(world.node(4).state().request_count, before + 3);
}

// Some mutants are found only by these kinds of runs.
TEST(PropertiesTest, SomePlansHaveFewWritesOrLongSnapshots) {
    std::size_t idle = 0;
    std::size_t longest = 0;
    for (std::uint64_t seed = 1; seed <= 600; ++seed) {
        const Plan plan = Model::plan({}, seed % std::size(Model::strategies), seed);
        idle += plan.every_of(Act::propose) >= Duration::milliseconds(1'000) ? 1U : 0U;
        longest += plan.world.snapshot_chunks >= 50 ? 1U : 0U;
    }

    EXPECT_GT(idle, 50U);
    EXPECT_GT(longest, 50U);
}

// Without the fast election, followers wait for the fetch timeout, as in Kafka.
TEST(PropertiesTest, AboutHalfOfThePlansTurnTheFastElectionOff) {
    std::size_t slow = 0;
    for (std::uint64_t seed = 1; seed <= 600; ++seed) {
        const Plan plan = Model::plan({}, seed % std::size(Model::strategies), seed);
        slow += plan.world.timing.fast_election_delay_max == Duration{} ? 1U : 0U;
    }

    EXPECT_GT(slow, 200U);
    EXPECT_LT(slow, 400U);
}

// Node 3 is leader, removes itself and crashes. By its own uncommitted record it restarts as an
// observer. It votes while a snapshot that replaces this record is being installed, and is a voter
// again afterwards. Seed 159606.
TEST(PropertiesTest, AVoterByAnInstalledSnapshotHasATimeout) {
    const auto script = direct::parse_script<Model>(
        "nodes 3 0 0\nseed 159606\nfast 50\nlatency 38000000\nsync-time 230000000\n"
        "tick 3\ndeliver 3>2 vote\ndeliver 2>3 vote-answer\ndeliver 3>1 vote\nsync 3\n"
        "deliver 3>1 vote\nsync 1\ndeliver 1>3 vote-answer#2\nsync 3\ndeliver 3>2 begin\n"
        "sync 2\ndeliver 2>3 fetch\ndeliver 3>2 fetch-answer\nsync 2\ndeliver 2>3 fetch\n"
        "remove-voter 3 3\ntick 2\ndeliver 2>1 vote\ndeliver 1>2 vote-answer\nsync 2\n"
        "deliver 2>1 vote\nsync 1\ndeliver 1>2 vote-answer\nsync 2\ndeliver 2>1 begin\n"
        "sync 1\ndeliver 1>2 fetch\ndeliver 2>1 fetch-answer\nsync 1\ndeliver 1>2 fetch\n"
        "crash 3 2\nrestart 3\nsync 3\ndeliver 3>1 fetch\ndeliver 1>3 fetch-answer\n"
        "sync 3\nsnapshot 2\nsettle 60000\n",
        "x");
    ASSERT_TRUE(script);

    const auto result = direct::replay(*script);

    EXPECT_FALSE(result.finding) << result.finding->text;
}

// Node 4 stands although it is being removed. Its vote requests are lost, and the old leader
// commits the removal in its lower epoch.
TEST(PropertiesTest, ARemovedVoterThatHasStoodInVainCatchesUp) {
    const auto script = direct::parse_script<Model>(
        "nodes 4 0 0\nseed 47\nfast 50\nlatency 1000000\nsync-time 1000000\ntick 1\nrun 300\n"
        "cut 1>2\ncut 1>3\nremove-voter 1 4\nrun 50\ncrash 3\ncrash 4\nrestart 3\nrestart 4\n"
        "tick 2\ndeliver 2>4 vote\ndeliver 4>2 vote\ndeliver 4>3 vote\n"
        "deliver 2>4 vote-answer\ndeliver 3>4 vote-answer\nsync 4\ncut 4>1\ncut 4>2\ncut 4>3\n"
        "cut 2>3\ncut 3>2\nheal 1>2\nheal 1>3\nreset 3 1\nreset 2 1\nreset 1 2\nreset 1 3\n"
        "run 5000\nheal\npropose 1 3\nrun 60000\nsettle 30000\n",
        "x");
    ASSERT_TRUE(script);
    PacedWorld paced(script->world);
    World& world = paced.machines();

    for (const auto& command : script->commands)
        paced.apply(command);

    ASSERT_NE(world.leader(), 0U);
    EXPECT_EQ(world.node(4).state().log_end, world.node(world.leader()).state().log_end);
}

// A voter was removed while it was down. It starts an election while a snapshot is being installed;
// by the snapshot it is not a voter, so it returns to its leader or looks for one.
TEST(PropertiesTest, AFormerVoterByAnInstalledSnapshotStartsNoElection) {
    const char* const denied =
        "nodes 3 0 0\nseed 1\nchunks 1\nrun 5000\ncrash 3\nremove-voter 1 3\nrun 1000\n"
        "remove-voter 1 2\nrun 1000\npropose 1 5\nrun 500\nsnapshot 1\nrun 500\ncrash 2\n"
        "restart 3\ndeliver 3>1 fetch\ndeliver 1>3 fetch-answer\n"
        "deliver 3>1 fetch-snapshot\ndeliver 1>3 fetch-snapshot-answer\n"
        "@16000000000 tick 3\ndeliver 3>1 vote\ndeliver 1>3 vote-answer\nsync 3\nsync 3\n"
        "run 10000\npropose 1 5\nsettle 60000\n";
    const char* const granted =
        "nodes 3 0 0\nseed 1\nchunks 1\nrun 5000\ncrash 3\nremove-voter 1 3\nrun 1000\n"
        "propose 1 5\nrun 2000\nsnapshot 1\nrun 500\nrestart 3\ndeliver 3>1 fetch\n"
        "deliver 1>3 fetch-answer\ndeliver 3>1 fetch-snapshot\n"
        "deliver 1>3 fetch-snapshot-answer\n@16000000000 tick 3\nfail 3>1 vote\n"
        "fail 3>2 vote\nsync 3\ncrash 1\ncrash 2\nrestart 1\nrestart 2\n"
        "@16100000000 tick 3\ndeliver 3>1 vote\ndeliver 1>3 vote-answer\n"
        "deliver 3>2 vote\ndeliver 2>3 vote-answer\nrun 3000\n";
    for (const char* const text : {denied, granted}) {
        const auto script = direct::parse_script<Model>(text, "x");
        ASSERT_TRUE(script);

        const auto result = direct::replay(*script);

        EXPECT_FALSE(result.finding) << result.finding->text;
    }
}

}  // namespace
}  // namespace glasslog::sim::kraft
