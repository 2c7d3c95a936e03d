// What only the model of Raft has: the exhaustive search, and the coverage of role transitions.

#include "sim/direct/raft/exhaustive.hpp"
#include "sim/direct/raft/model.hpp"

#include <gtest/gtest.h>

#include <fstream>
#include <set>
#include <sstream>
#include <string>

namespace glasslog::sim::kraft {
namespace {

TEST(RunsTest, AllRunsOfThreeVotersHoldToASmallDepth) {
    for (const bool begins_led : {false, true}) {
        ExhaustiveOptions options;
        options.depth = 6;
        options.begins_led = begins_led;

        const ExhaustiveReport report = explore_all(options);

        EXPECT_TRUE(report.is_complete) << report.states;
        EXPECT_FALSE(report.finding) << report.finding->text;
        EXPECT_GT(report.states, 500U);
    }
}

TEST(RunsTest, ExhaustiveSearchFindsAMissingFlush) {
    ExhaustiveOptions options;
    options.depth = 3;
    options.rules.quorum.flush = raft::FlushRule::never;
    options.begins_led = true;

    const ExhaustiveReport report = explore_all(options);

    ASSERT_TRUE(report.finding);
    EXPECT_EQ(report.finding->property->name, "quorum-backed");
    EXPECT_LE(report.path.size(), 3U);
}

// Six steps reach an election in which the emptied voter takes part with its debt.
ExhaustiveOptions with_an_emptied_voter() {
    return {.depth = 7,
            .proposals_max = 0,
            .emptied_max = 1,
            .begins_led = true,
            .is_coarse = true};
}

TEST(RunsTest, AllRunsWithAnEmptiedVoterHold) {
    for (const int voters : {2, 3}) {
        ExhaustiveOptions options = with_an_emptied_voter();
        options.voters = voters;

        const ExhaustiveReport report = explore_all(options);

        EXPECT_TRUE(report.is_complete) << report.states;
        EXPECT_FALSE(report.finding) << report.finding->text;
    }
}

TEST(RunsTest, AllRunsOfANewClusterHold) {
    const ExhaustiveReport report = explore_all({.depth = 5, .emptied_max = 1, .is_coarse = true});

    EXPECT_TRUE(report.is_complete) << report.states;
    EXPECT_FALSE(report.finding) << report.finding->text;
}

TEST(RunsTest, ExhaustiveSearchFindsAnEmptiedVoterThatVotes) {
    ExhaustiveOptions options = with_an_emptied_voter();
    options.rules.quorum.empty = raft::EmptyRule::takes_itself_for_new;

    const ExhaustiveReport report = explore_all(options);

    ASSERT_TRUE(report.finding);
    EXPECT_EQ(report.finding->property->name, "leader-completeness");
}

// The snapshot takes longer than the leader stays in office without a sign of a majority.
TEST(RunsTest, AStaticVoterThatFetchesASnapshotKeepsItsLeaderInOffice) {
    const auto script = direct::parse_script<Model>(
        "nodes 2 0 0\nkraft 0\nchunks 2000\ntick 1\nrun 200\nsnapshot 1\ncrash 2\nempty 2\n"
        "settle 60000\n",
        "x");
    ASSERT_TRUE(script) << script.error().text();

    const auto finding = direct::replay(*script).finding;

    EXPECT_FALSE(finding) << finding->text;
}

// The table of role transitions in docs/explanation/raft.md.
std::set<std::pair<std::string, std::string>> documented_moves() {
    std::ifstream page(std::string(GLASSLOG_SOURCE_DIR) + "/docs/explanation/raft.md");
    std::set<std::pair<std::string, std::string>> moves;
    bool is_in_table = false;
    for (std::string line; std::getline(page, line);) {
        if (line.starts_with("| from | to |")) is_in_table = true;
        if (is_in_table && !line.starts_with("|")) break;
        if (!is_in_table || line.starts_with("|---") || line.starts_with("| from")) continue;
        std::stringstream cells(line);
        std::string bar;
        std::string from;
        std::string to;
        cells >> bar >> from >> bar >> to;
        moves.insert({from, to});
    }
    return moves;
}

std::string role_of(VisibleRole look) {
    return std::string(look == VisibleRole::voted ? "unattached" : name_of(look));
}

// Runs without voter changes, most of them with three voters, some with one.
TEST(RunsTest, TheTransitionTableMatchesTheRuns) {
    const auto documented = documented_moves();
    ASSERT_GT(documented.size(), 15U);
    Coverage coverage;
    for (std::uint64_t seed = 1; seed <= 300; ++seed) {
        const auto strategy = seed % 2 == 0 ? Strategy::paired_crashes : Strategy::state_triggered;
        const direct::ExploreOptions options{.strategy = static_cast<std::size_t>(strategy),
                                             .voters = seed % 10 == 0 ? 1 : 3};
        direct::Explorer<Model> explorer(options, seed);
        explorer.run();
        coverage.add(explorer.world().machines().coverage());
    }

    std::set<std::pair<std::string, std::string>> seen;
    for (std::size_t i = 0; i < visible_role_count * visible_role_count * 4; ++i) {
        const Move move{static_cast<VisibleRole>(i / 4 / visible_role_count),
                        static_cast<VisibleRole>(i / 4 % visible_role_count),
                        (i & 2) != 0,
                        (i & 1) != 0};
        if (coverage.count(move) == 0) continue;
        if (move.from == VisibleRole::observer || move.to == VisibleRole::observer) continue;
        const std::pair pair{role_of(move.from), role_of(move.to)};
        seen.insert(pair);
        if (pair.first == pair.second && !move.is_epoch_higher) continue;
        EXPECT_TRUE(documented.contains(pair)) << pair.first << " -> " << pair.second;
    }
    for (const auto& [from, to] : documented)
        EXPECT_TRUE(seen.contains({from, to})) << "never occurred: " << from << " -> " << to;
}

}  // namespace
}  // namespace glasslog::sim::kraft
