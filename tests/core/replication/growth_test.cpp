// How the periodic work of a reactor grows with its partitions: counts of tasks, allocations and
// changes of the disk. And that no work is skipped that is due.

#include "core/metadata/image/image_delta.hpp"
#include "core/storage/checkpoints.hpp"
#include "tests/core/replication/replica_lab.hpp"
#include "tests/support/allocations.hpp"

#include <gtest/gtest.h>

#include <string>

namespace glasslog::replication::test {
namespace {

constexpr Duration hour = Duration::seconds(3600);
constexpr Duration all_intervals = Duration::seconds(601);

struct Work {
    std::uint64_t event_count = 0;
    std::uint64_t allocation_count = 0;
    std::uint64_t disk_change_count = 0;
};

class Node {
public:
    Node() {
        lab.options.producer_expiration = hour * 5;
        EXPECT_TRUE(lab.start());
    }

    // Each partition gets one batch of an idempotent producer.
    void fill(const std::string& topic, std::int32_t count, Configs configs) {
        lab.create(topic, count, std::move(configs));
        for (std::int32_t index = 0; index < count; ++index)
            EXPECT_EQ(append(topic, index, {.producer = 7}), WireError::none);
    }

    WireError append(const std::string& topic, std::int32_t index, Batch batch) {
        batch.time = lab.lab().runtime().clock.wall().milliseconds();
        return lab.append(lab.id(topic, index), batch)->error;
    }

    Work pass(Duration time) {
        const Work before = total();
        lab.lab().run_until([] { return false; }, time);
        const Work after = total();
        return {after.event_count - before.event_count,
                after.allocation_count - before.allocation_count,
                after.disk_change_count - before.disk_change_count};
    }

    storage::OffsetCheckpoint checkpoint(const std::string& kind) {
        const auto bytes = lab.lab().image().contents("data/" + kind + "-offset-checkpoint");
        return bytes ? *storage::decode_offset_checkpoint(bytes->view())
                     : storage::OffsetCheckpoint();
    }

    Offset saved(const std::string& kind, const std::string& topic) {
        return checkpoint(kind)[{topic, PartitionIndex(0)}];
    }

    const State& state(const std::string& topic) { return *lab.manager().find(lab.id(topic)); }

    ReplicaLab lab;

private:
    Work total() {
        return {lab.lab().world().event_count(),
                support::allocations().count,
                lab.lab().boundaries()};
    }
};

Configs compacted_after(Duration lag) {
    return {{"cleanup.policy", "compact"},
            {"max.compaction.lag.ms", std::to_string(lag.milliseconds())}};
}

Work idle_hour(std::int32_t partition_count) {
    Node node;
    node.fill("deleted", partition_count, {});
    node.fill("compacted", partition_count, compacted_after(hour * 24));
    node.pass(all_intervals);
    return node.pass(hour);
}

TEST(GrowthTest, AnIdleHourCostsTheSameWithManyPartitions) {
    const Work few = idle_hour(1);
    const Work many = idle_hour(100);

    EXPECT_EQ(many.disk_change_count, 0U);
    // A timer can fall on either side of the hour's end.
    EXPECT_LE(many.event_count, few.event_count + 5);
    EXPECT_LE(many.allocation_count, few.allocation_count + 50);
}

TEST(GrowthTest, RetentionVisitsOnlyThePartitionThatExpires) {
    const auto events_with = [](std::int32_t partition_count) {
        Node node;
        node.fill("kept", partition_count, {});
        node.fill("short", 1, {{"retention.ms", "1800000"}});
        node.pass(all_intervals);
        const Work work = node.pass(hour);
        EXPECT_EQ(node.state("short").log_start, Offset(1));
        return work.event_count;
    };

    EXPECT_LE(events_with(100), events_with(1) + 20);
}

// A checkpoint has a line for each partition, so one for each compaction would be quadratic.
TEST(GrowthTest, ManyCompactionsShareTheirCheckpoints) {
    const auto disk_changes = [](std::int32_t partition_count) {
        Node node;
        node.fill("t", partition_count, compacted_after(hour / 4));
        node.pass(all_intervals);
        const Work work = node.pass(all_intervals);
        EXPECT_EQ(std::ssize(node.checkpoint("cleaner")), partition_count);
        return work.disk_change_count;
    };

    const std::uint64_t of_one_among_few = (disk_changes(16) - disk_changes(8)) / 8;
    const std::uint64_t of_one_among_many = (disk_changes(96) - disk_changes(48)) / 48;

    EXPECT_LT(of_one_among_many + 1, of_one_among_few);
}

// The names are too long for a string without an allocation.
TEST(GrowthTest, AnImageWithoutChangesCostsTheSameUnderAThrottle) {
    const auto allocations_with = [](std::uint64_t topic_count) {
        metadata::ImageDelta delta({});
        delta.apply(protocol::ConfigRecord{metadata::ConfigResourceType::broker,
                                           "",
                                           "leader.replication.throttled.rate",
                                           "1000"});
        for (std::uint64_t i = 0; i < topic_count; ++i)
            delta.apply(
                protocol::TopicRecord{std::string(40, 't') + std::to_string(i), Uuid{7, i}});
        const auto image = std::make_shared<const metadata::Image>(delta.finish());
        Node node;
        node.lab.manager().apply(image);
        const std::uint64_t before = support::allocations().count;
        node.lab.manager().apply(image);
        return support::allocations().count - before;
    };

    EXPECT_EQ(allocations_with(100), allocations_with(1));
}

TEST(GrowthTest, AChangeAfterAnIdleTimeReachesTheCheckpoints) {
    Node node;
    node.fill("t", 1, {});
    node.pass(hour);

    node.append("t", 0, {.count = 4});
    node.pass(Duration::seconds(6));
    EXPECT_EQ(node.saved("replication", "t"), Offset(5));

    node.lab.delete_records(node.lab.id("t"), 2);
    node.pass(Duration::seconds(61));
    EXPECT_EQ(node.saved("log-start", "t"), Offset(2));

    node.lab.remove("t");
    node.pass(Duration::seconds(6));
    EXPECT_TRUE(node.checkpoint("replication").empty());
}

// The checkpoint is written at every moment between the roll and the end of its sync.
TEST(GrowthTest, ARecoveryPointIsSavedThatAdvancesAfterTheLastAppend) {
    ReplicaLab lab;
    lab.options.recovery_point_checkpoint_interval = Duration::microseconds(10);
    ASSERT_TRUE(lab.start());
    lab.create("t", 1, {{"segment.bytes", "1048576"}});
    for (int i = 0; i < 3; ++i)
        lab.append(lab.id("t"), {.value_bytes = 600'000});

    lab.lab().run_until([] { return false; }, Duration::milliseconds(300));

    const auto saved = lab.lab().image().contents("data/recovery-point-offset-checkpoint");
    EXPECT_EQ(as_text(saved->view()), "0\n1\nt 0 2\n");
}

TEST(GrowthTest, AnIdleLogCatchesUpOnWhatItsRecoveryHasPostponed) {
    Node node;
    node.fill("t", 1, {});
    node.lab.crash(std::nullopt);
    ASSERT_TRUE(node.lab.start());
    node.pass(Duration::seconds(120));
    ASSERT_EQ(node.saved("recovery-point", "t"), Offset(0));

    node.pass(Duration::seconds(245));

    EXPECT_EQ(node.saved("recovery-point", "t"), Offset(1));
}

TEST(GrowthTest, RetentionOfAnIdlePartitionFollowsANewSetting) {
    Node node;
    node.fill("t", 1, {});
    node.pass(hour);

    node.lab.configure("t", {{"retention.ms", "1000"}});
    node.pass(Duration::seconds(301));

    EXPECT_EQ(node.state("t").log_start, Offset(1));
}

TEST(GrowthTest, ProducersOfAnIdlePartitionExpireOnTime) {
    Node node;
    node.fill("t", 1, {});

    node.pass(hour * 5 - Duration::seconds(10));
    EXPECT_EQ(node.state("t").producers.producers().size(), 1U);

    node.pass(Duration::seconds(320));
    EXPECT_EQ(node.state("t").producers.producers().size(), 0U);
}

TEST(GrowthTest, AVerificationOnAnIdlePartitionExpires) {
    Node node;
    node.fill("t", 1, {});
    node.pass(hour * 6);

    node.lab.manager().verify(node.lab.id("t"), {.producer_id = ProducerId(8)});
    EXPECT_EQ(node.state("t").verifications.size(), 1U);
    node.pass(hour * 5 + all_intervals);

    EXPECT_EQ(node.state("t").verifications.size(), 0U);
}

TEST(GrowthTest, AnIdlePartitionIsCompactedOnTime) {
    Node node;
    node.fill("t", 1, compacted_after(hour));

    node.pass(hour - Duration::seconds(10));
    EXPECT_EQ(node.saved("cleaner", "t"), Offset(0));

    node.pass(Duration::seconds(110));
    EXPECT_EQ(node.saved("cleaner", "t"), Offset(1));
    EXPECT_EQ(node.saved("recovery-point", "t"), Offset(1));
}

}  // namespace
}  // namespace glasslog::replication::test
