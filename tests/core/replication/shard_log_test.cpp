// The partition of a coordinator: appends of a shard, and what the shard is notified of.

#include "core/replication/shard_log.hpp"

#include "core/replication/follower/received_batches.hpp"
#include "tests/core/replication/replica_lab.hpp"

#include <gmock/gmock.h>

#include <string>
#include <vector>

namespace glasslog::replication::test {
namespace {

using testing::ElementsAre;

class Notes final : public ShardLogListener {
public:
    void on_leader(LeaderEpoch epoch) override { all.push_back(fmt::format("leads {}", epoch)); }

    void on_resigned(LeaderEpoch epoch) override {
        all.push_back(fmt::format("resigned {}", epoch));
    }

    void on_committed(Offset end) override { all.push_back(fmt::format("committed {}", end)); }

    std::vector<std::string> all;
};

TEST(ShardLogTest, AppendsOnTheLeaderAndReportsCommits) {
    ReplicaLab lab;
    ASSERT_TRUE(lab.start());
    lab.create("groups");
    const PartitionId id = lab.id("groups");
    lab.append(id, {.count = 1});
    Notes notes;
    const auto log = lab.manager(id).shard_log(id, &notes);

    const auto first = log->propose({make_batch({.count = 3}).flatten()});
    const auto second = log->propose({make_batch({.count = 2}).flatten()});
    lab.lab().run_until([&] { return !notes.all.empty() && notes.all.back() == "committed 6"; });

    ASSERT_TRUE(first.has_value() && second.has_value());
    EXPECT_EQ(first->base, Offset(1));
    EXPECT_EQ(second->base, Offset(4));
    EXPECT_EQ(second->epoch, log->leader_epoch());
    EXPECT_EQ(log->end(), Offset(6));
    EXPECT_EQ(notes.all.front(), "leads 0");
    EXPECT_EQ(notes.all.back(), "committed 6");
}

TEST(ShardLogTest, HasNoLeaderEpochAfterItsReplicaHasResigned) {
    ReplicaLab lab;
    ASSERT_TRUE(lab.start());
    lab.create("groups");
    const PartitionId id = lab.id("groups");
    lab.append(id, {.count = 1});
    const auto log = lab.manager(id).shard_log(id, nullptr);
    ASSERT_EQ(log->leader_epoch(), LeaderEpoch(0));

    lab.fence();

    EXPECT_EQ(log->leader_epoch(), std::nullopt);
}

TEST(ShardLogTest, NotifiesNobodyAfterItsEnd) {
    ReplicaLab lab;
    ASSERT_TRUE(lab.start());
    lab.create("groups");
    const PartitionId id = lab.id("groups");
    lab.append(id, {.count = 1});
    Notes notes;
    const auto log = lab.manager(id).shard_log(id, &notes);
    const auto ended = lab.manager(id).shard_log(id, nullptr);
    lab.append(id, {.count = 1});

    EXPECT_THAT(notes.all, testing::IsEmpty());
}

TEST(ReceivedBatchesTest, LeaveOutABatchThatIsCutOff) {
    const Bytes one = make_batch({.count = 3}).flatten();
    std::string twice(as_text(one.view()));
    twice += twice;
    const Bytes cut_off = Bytes::copy_of(as_bytes(twice).first(twice.size() - 5));

    const auto received = received_batches(cut_off, WallTime());

    ASSERT_TRUE(received.has_value());
    EXPECT_EQ(received->facts.size(), 1U);
    EXPECT_EQ(received->bytes.size(), one.size());
    EXPECT_FALSE(received_batches(one.slice(0, one.size() - 5), WallTime()).has_value());
}

TEST(ReceivedBatchesTest, RefuseABatchWithAWrongCrc) {
    const Bytes intact = make_batch({.count = 3}).flatten();
    std::string damaged(as_text(intact.view()));
    damaged.back() = static_cast<char>(damaged.back() ^ 1);

    const auto received = received_batches(Bytes::copy_of(as_bytes(damaged)), WallTime());

    EXPECT_FALSE(received.has_value());
}

TEST(FollowerFeedsTest, AnswerAWaitingFetchWhenTheConnectionIsClosed) {
    ReplicaLab lab;
    ASSERT_TRUE(lab.start());
    lab.create("orders");
    ReplicaManager& manager = lab.manager(lab.id("orders"));
    const FeedId feed(1);
    bool is_answered = false;
    manager.feed({.feed = feed, .follower = {.node = NodeId(9)}, .max_wait = Duration::seconds(60)},
                 [&](const std::vector<FeedResult>& /*results*/) { is_answered = true; });
    manager.close_feed(feed);

    EXPECT_TRUE(is_answered);
}

TEST(FollowerFeedsTest, KeepNoPartitionOfAClientThatActsAsAFollower) {
    ReplicaLab lab;
    ASSERT_TRUE(lab.start());
    lab.create("orders");
    const PartitionId id = lab.id("orders");
    const auto feed = [&](std::vector<PartitionRead> reads) {
        return lab.await<std::vector<FeedResult>>([&](auto done) {
            lab.manager().feed(
                {.feed = FeedId(1), .follower = {.node = lab.options.node}, .reads = reads},
                std::move(done));
        });
    };

    const auto first = feed({{.partition = id, .offset = Offset(0)}});
    lab.append(id, {});

    EXPECT_EQ(first->at(0).result.error, WireError::not_leader_or_follower);
    EXPECT_TRUE(feed({})->empty());
}

TEST(ShardLogTest, RefusesBatchesThatCannotBeStored) {
    ReplicaLab lab;
    ASSERT_TRUE(lab.start());
    lab.create("groups", 1, {{"max.message.bytes", "200"}});
    const PartitionId id = lab.id("groups");
    lab.append(id, {.count = 1});
    const auto log = lab.manager(id).shard_log(id, nullptr);
    const auto other = lab.manager(id).shard_log({Uuid{1, 2}, PartitionIndex(0)}, nullptr);

    const Bytes large = make_batch({.count = 1, .value_bytes = 500}).flatten();

    EXPECT_EQ(log->propose({large}).error(), shard::Refusal::too_large);
    EXPECT_EQ(other->propose({large}).error(), shard::Refusal::not_leader);
    EXPECT_EQ(other->leader_epoch(), std::nullopt);
}

}  // namespace
}  // namespace glasslog::replication::test
