#include "core/timeline/query/explanation.hpp"
#include "core/timeline/snapshot/zookeeper_picture.hpp"
#include "tests/core/trace/zookeeper_sample.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace glasslog::trace {
namespace {

class ZookeeperFoldTest : public ::testing::Test {
protected:
    ZookeeperPicture picture() const {
        return *timeline_of(script_.events()).after(script_.events().size()).zookeeper;
    }

    FailoverScript script_;
};

TEST_F(ZookeeperFoldTest, CountsZnodesAndReportsAnExpiryOnce) {
    const ZookeeperPicture now = picture();

    EXPECT_EQ(now.root->descendant_count, 6U);
    EXPECT_EQ(now.root->ephemeral_count, 3U);
    EXPECT_EQ(now.root->find("/controller")->owner, 20);
    EXPECT_EQ(std::ranges::count(*now.history,
                                 EventKind(kinds::SessionChanged::kind.number),
                                 &Event::kind),
              1);
}

TEST_F(ZookeeperFoldTest, IgnoresWhatARestartedServerReportsAgain) {
    ZookeeperPicture expected = picture();
    const std::vector<Event> earlier = script_.events();

    script_.add(10'000, zookeeper_servers[1], kinds::NodeCrashed{"process"});
    expected.history.edit().push_back(script_.events().back());
    for (const Event& event : earlier) {
        if (event.node != zookeeper_servers[1]) continue;
        script_.add(11'000, event.node, decode(event).type(), event.payload);
    }

    EXPECT_EQ(picture(), expected);
}

TEST_F(ZookeeperFoldTest, KeepsAllPartsOfAMultiWhoseReportsInterleave) {
    const std::int64_t zxid = script_.zxid + 1;

    script_.add(10'000, zookeeper_servers[0], kinds::ZnodeChanged{zxid, "created", "/a"});
    script_.add(10'000, zookeeper_servers[1], kinds::ZnodeChanged{zxid, "created", "/a"});
    script_.add(10'000, zookeeper_servers[1], kinds::ZnodeChanged{zxid, "created", "/b"});
    script_.add(10'000, zookeeper_servers[1], kinds::ZnodeChanged{zxid + 1, "deleted", "/a"});
    script_.add(10'000, zookeeper_servers[2], kinds::ZnodeChanged{zxid, "created", "/a"});

    EXPECT_EQ(picture().root->find("/a"), nullptr);
    EXPECT_NE(picture().root->find("/b"), nullptr);
}

TEST_F(ZookeeperFoldTest, ACrashEndsTheWatchesOfAServerAndTheRolesOfAClient) {
    ASSERT_EQ(picture().watches->size(), 1U);

    script_.add(10'000, FailoverScript::leader, kinds::NodeCrashed{"process"});
    script_.add(10'000, NodeId(2), kinds::NodeCrashed{"process"});

    EXPECT_TRUE(picture().watches->empty());
    EXPECT_FALSE(picture().claims->contains({NodeId(2), "/controller"}));
    EXPECT_FALSE(picture().session(20)->has_ended());
}

TEST_F(ZookeeperFoldTest, SnapshotsShareTheSubtreesThatHaveNotChanged) {
    const Snapshot before = timeline_of(script_.events()).after(script_.events().size());
    Snapshot after = before;

    script_.write(10'000, {0, "changed", "/controller_epoch", "3", 3});
    apply(after, script_.events().back());

    EXPECT_EQ(before.zookeeper->root->find("/controller_epoch")->data, "2");
    EXPECT_EQ(after.zookeeper->root->find("/controller_epoch")->data, "3");
    EXPECT_EQ(after.zookeeper->root->find("/brokers"), before.zookeeper->root->find("/brokers"));
}

TEST_F(ZookeeperFoldTest, LimitsTheEndedSessionsAndTheDepthOfTheTree) {
    std::string path;

    for (std::int64_t id = 100; id < 500; ++id) {
        script_.add(10'000,
                    FailoverScript::leader,
                    kinds::SessionChanged{++script_.zxid, id, "expired"});
        script_.write(10'000, {0, "created", path += "/a"});
    }

    const ZookeeperPicture now = picture();
    EXPECT_EQ(now.sessions->size(), ended_sessions_max + 2);
    EXPECT_EQ(now.history->size(), zookeeper_history_max);
    EXPECT_EQ(now.root->descendant_count, 6 + pictured_depth_max);
}

TEST_F(ZookeeperFoldTest, WhyNamesTheExpiryAndTheElectionBeforeARejection) {
    EXPECT_THAT(explanation_text(timeline_of(script_.events()), script_.rejection),
                ::testing::ContainsRegex("b3 rejected LeaderAndIsr from b1 with the token 1.*"
                                         "The ZooKeeper session of b1 expired.*"
                                         "b2 won /controller with the token 2"));
}

}  // namespace
}  // namespace glasslog::trace
