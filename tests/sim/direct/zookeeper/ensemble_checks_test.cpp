// The checks that no planted mistake of the machines reaches, and the facts of the tree model that
// come from Apache ZooKeeper.

#include "sim/properties/zookeeper/ensemble_checks.hpp"

#include "sim/properties/zookeeper/ensemble.hpp"
#include "sim/properties/zookeeper/recipes.hpp"

#include <gtest/gtest.h>

namespace glasslog::sim::zk {
namespace {

// One client has a session.
class EnsembleChecksTest : public testing::Test {
protected:
    EnsembleChecksTest() {
        checks.see_connect(link, {});
        commit({.op = OpCode::connect});
        checks.see_connected(link, {.timeout_ms = 4'000, .session = session});
    }

    void commit(Request request) {
        request.xid = ++xid;
        checks.see_transaction({++zxid, 0, session, std::move(request)});
    }

    std::string_view violated() const {
        return checks.finding() ? checks.finding()->property->name : "nothing";
    }

    const Link link{1};
    const SessionId session{7};
    std::int32_t xid = 0;
    Zxid zxid;
    EnsembleChecks checks;
};

TEST_F(EnsembleChecksTest, SequenceNumbersCountCreationsButNotDeletions) {
    const Request numbered =
        zookeeper::create("/p/n-", "", zookeeper::CreateMode::persistent_sequential);

    for (const Request& request : {zookeeper::create("/p", ""),
                                   zookeeper::create("/p/a", ""),
                                   numbered,
                                   zookeeper::remove("/p/n-0000000001"),
                                   numbered})
        commit(request);

    EXPECT_EQ(checks.model().children("/p", zxid), (std::vector<std::string>{"a", "n-0000000002"}));
    EXPECT_EQ(checks.model().find("/p", zxid)->stat.cversion, 4);
}

TEST_F(EnsembleChecksTest, ASyncMustReachWhatWasCommittedBeforeIt) {
    commit(zookeeper::create("/a", ""));
    checks.see_request(link, {.op = OpCode::sync, .xid = 9});

    checks.see_reply(link, {.op = OpCode::sync, .xid = 9, .zxid = zxid - 1});

    EXPECT_EQ(violated(), "replies-match-model");
}

TEST_F(EnsembleChecksTest, AWriteMustBeCommittedBeforeItsReply) {
    checks.see_request(link, {.op = OpCode::remove, .xid = 9, .path = "/a"});

    checks.see_reply(link, {.op = OpCode::remove, .xid = 9, .zxid = zxid, .error = Error::no_node});

    EXPECT_EQ(violated(), "replies-match-model");
}

TEST_F(EnsembleChecksTest, AnOpenSessionMustNotBeReportedAsExpired) {
    checks.see_connect(link + 1, {.session = session});

    checks.see_connected(link + 1, {});

    EXPECT_EQ(violated(), "ephemeral-iff-session");
}

TEST_F(EnsembleChecksTest, AnEventWithoutAZxidMustBelongToSetWatches) {
    checks.see_reply(link, {.xid = zookeeper::notification_xid, .zxid = Zxid(-1), .path = "/a"});

    checks.see_reply(link, {.op = OpCode::ping, .zxid = zxid});

    EXPECT_EQ(violated(), "watch-before-value");
}

TEST_F(EnsembleChecksTest, ALockIsGrantedOnlyAfterItsHolderIsGone) {
    for (const char* path : {"/first", "/second"})
        commit(zookeeper::create(path, ""));
    commit(zookeeper::remove("/first"));
    LockExclusion lock;

    EXPECT_FALSE(lock.see_granted(checks.model(), "/first", zxid - 1));
    EXPECT_FALSE(lock.see_granted(checks.model(), "/second", zxid));
    EXPECT_TRUE(lock.see_granted(checks.model(), "/second", zxid - 1));
}

TEST(TreesEqualTest, TheDigestCoversTheRootAndEachEntryOfAnAcl) {
    zookeeper::TreeState tree = zookeeper::Tree().state();
    tree.znodes.set_acl("/", {{1, {"sasl", "alice"}}});
    const std::uint64_t before = digest_of(tree);

    tree.znodes.set_acl("/", {{1, {"sasl", "bob"}}});

    EXPECT_NE(digest_of(tree), before);
}

TEST(SoleControllerTest, AnEpochHasOneWinner) {
    SoleController check;

    EXPECT_FALSE(check.see_elected(SessionId(1), 3));
    EXPECT_TRUE(check.see_elected(SessionId(2), 3));
}

TEST(HistoryContiguousTest, EachEpochCountsFromOne) {
    EXPECT_FALSE(history_contiguous(Zxid(0x100000005), Zxid(0x300000001)));
    EXPECT_TRUE(history_contiguous(Zxid(0x100000005), Zxid(0x100000007)));
    EXPECT_TRUE(history_contiguous(Zxid(0x100000005), Zxid(0x300000006)));
}

}  // namespace
}  // namespace glasslog::sim::zk
