// Commands and scripts as text.

#include "sim/direct/script.hpp"

#include "sim/direct/partitions/model.hpp"
#include "sim/direct/raft/model.hpp"
#include "sim/direct/zookeeper/model.hpp"

#include <gtest/gtest.h>

namespace glasslog::sim::direct {
namespace {

template <Model M>
void expect_round_trips(std::initializer_list<const char*> lines) {
    for (const char* const line : lines) {
        const auto command = M::parse_command(line, "x");
        ASSERT_TRUE(command) << line;
        EXPECT_EQ(text(*command), line);
    }
}

template <Model M>
void expect_rejected(std::initializer_list<const char*> scripts) {
    for (const char* const script : scripts)
        EXPECT_FALSE(parse_script<M>(script, "x")) << script;
}

TEST(ScriptTest, PrintsCommandsAsItReadsThem) {
    expect_round_trips<kraft::Model>({"deliver 1>2 vote",
                                      "@12000000 deliver 1>2 fetch-answer#17",
                                      "duplicate 3>1 any",
                                      "crash 1",
                                      "crash 1 2 1",
                                      "cut 1>2",
                                      "heal",
                                      "heal 2>1",
                                      "add-voter 1 4",
                                      "alone 2 9000",
                                      "settle 60000"});
    expect_round_trips<partitions::Model>({"produce 1 0 1",
                                           "fetch 2",
                                           "fetch 2 1",
                                           "learn 3",
                                           "learn 3 1",
                                           "move 0 243",
                                           "power 1 2",
                                           "settle"});
    expect_round_trips<zk::Model>({"connect 1 2", "get 1 /a 1", "delete 2 last", "wait 3"});
}

TEST(ScriptTest, RejectsInvalidLines) {
    expect_rejected<kraft::Model>({"nodes 30 0 0",
                                   "nodes 6 6 6",
                                   "nodes 3",
                                   "seed 1 2",
                                   "mistake commit-never",
                                   "mistake zombie-fetcher",
                                   "expect R99",
                                   "deliver 1>2 love",
                                   "tick"});
    expect_rejected<partitions::Model>({"brokers 30",
                                        "brokers 2",
                                        "mistake commit-never",
                                        "expect K99",
                                        "fetch 1 2 3 4",
                                        "fetch one"});
    expect_rejected<zk::Model>({"fly 1", "get 1", "get 1 /c", "take", "take 300", "wait 1 2"});
}

TEST(ScriptTest, ReportsThePlaceOfAnUnknownCommand) {
    const auto raft = parse_script<kraft::Model>("nodes 3 0 0\ntick 1\ntickle 1\n", "x.direct");
    const auto other = parse_script<partitions::Model>("brokers 3\nfetch 2\nfetsch 2\n", "x");

    ASSERT_FALSE(raft);
    EXPECT_EQ(raft.error().where, "x.direct:3:7");
    EXPECT_EQ(raft.error().what, "unknown command 'tickle'");
    ASSERT_FALSE(other);
    EXPECT_EQ(other.error().where, "x:3");
    EXPECT_EQ(other.error().what, "unknown command 'fetsch'");
    EXPECT_EQ(other.error().hint, "did you mean 'fetch'?");
}

TEST(ScriptTest, GivesAnExampleOfValidOperands) {
    const auto command = zk::parse_command("get 1 /c", "here");

    ASSERT_FALSE(command);
    EXPECT_NE(command.error().text().find("get 1 /a 1"), std::string::npos);
}

TEST(ScriptTest, PrintsTheWholeHeaderOfAShortScript) {
    const auto script = parse_script<kraft::Model>(
        "nodes 3 1 0\nchunks 70\njoins yes\nmistake raft-figure-8\nexpect leader-completeness\n"
        "settle 1000\n",
        "x");

    ASSERT_TRUE(script) << script.error().text();
    EXPECT_EQ(script->world.snapshot_chunks, 70U);
    EXPECT_EQ(text(*script),
              "nodes 3 1 0\nkraft 1\nseed 1\nfast 50\nlatency 5000000\nsync-time 4000000\njoins 1\n"
              "asks 0\nchunks 70\nmistake raft-figure-8\nexpect leader-completeness\n"
              "settle 1000\n");
}

}  // namespace
}  // namespace glasslog::sim::direct
