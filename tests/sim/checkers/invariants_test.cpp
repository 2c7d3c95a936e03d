// Each property is broken once here: a checker that never reports anything proves nothing.

#include "sim/properties/clients.hpp"
#include "sim/properties/controller.hpp"
#include "sim/properties/replication.hpp"
#include "tests/sim/evidence.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace glasslog::sim {
namespace {

namespace kinds = trace::kinds;
using testing::HasSubstr;
using testing::Optional;

constexpr NodeId b1{1};
constexpr PartitionIndex zero{0};

kinds::BatchAppended batch(std::int64_t base, std::int64_t last) {
    return {.topic = "orders", .partition = zero, .base = Offset(base), .last = Offset(last)};
}

kinds::HighWatermarkMoved watermark(std::int64_t to) {
    return {"orders", zero, Offset(to)};
}

kinds::LogOpened opened(std::int64_t end) {
    return {"orders", zero, Offset(0), Offset(end)};
}

TEST(LogContiguousTest, ReportsAGap) {
    LogContiguous check;
    EXPECT_EQ(check.see(b1, opened(0)), std::nullopt);
    EXPECT_EQ(check.see(b1, batch(0, 4)), std::nullopt);
    EXPECT_EQ(check.see(NodeId(2), batch(9, 9)), std::nullopt) << "another replica";

    EXPECT_THAT(check.see(b1, batch(6, 6)), says("batch at 6, but the log ends at 5"));
}

TEST(LogContiguousTest, FollowsATruncation) {
    LogContiguous check;
    ignore(check.see(b1, batch(0, 9)), "the beginning");
    ignore(check.see(b1, kinds::LogTruncated{"orders", zero, Offset(5), 0}), "cut");

    EXPECT_EQ(check.see(b1, batch(5, 5)), std::nullopt);
}

TEST(HighWatermarkSoundTest, ReportsAHighWatermarkThatFallsOrPassesTheLogEnd) {
    HighWatermarkSound check;
    ignore(check.see(b1, opened(0)), "the beginning");
    ignore(check.see(b1, batch(0, 9)), "ten records");
    EXPECT_EQ(check.see(b1, watermark(10)), std::nullopt);

    EXPECT_THAT(check.see(b1, watermark(9)), says("decreased from 10 to 9"));
    EXPECT_THAT(check.see(b1, watermark(11)), says("above the log end 10"));
}

TEST(HighWatermarkSoundTest, StartsAgainAfterARestart) {
    HighWatermarkSound check;
    ignore(check.see(b1, batch(0, 9)), "ten records");
    ignore(check.see(b1, watermark(10)), "all of them");
    ignore(check.see(b1, kinds::NodeCrashed{"power"}), "gone");
    ignore(check.see(b1, opened(4)), "back");

    EXPECT_EQ(check.see(b1, watermark(4)), std::nullopt);
}

TEST(CommittedRecordsTest, ReportsChangedAndUncommittedRecords) {
    CommittedRecords check;
    ReplicaLog leader;
    leader.append(batch(0, 4));
    leader.high_watermark = Offset(5);
    EXPECT_EQ(check.see(leader, Offset(0), true), std::nullopt);
    EXPECT_EQ(check.see_consumed(Offset(5)), std::nullopt);
    EXPECT_THAT(check.see_consumed(Offset(6)),
                Optional(HasSubstr("received offset 5, but only offsets below 5 are committed")));

    ReplicaLog other;
    kinds::BatchAppended changed = batch(0, 4);
    changed.crc = 7;
    other.append(changed);
    other.high_watermark = Offset(5);
    EXPECT_THAT(check.see(other, Offset(0), false), Optional(HasSubstr("CRC 7")));
}

TEST(MetadataLogMatchingTest, ReportsTwoImagesAtOneOffset) {
    MetadataLogMatching check;
    EXPECT_EQ(check.see_image(b1, Offset(7), 1), std::nullopt);
    EXPECT_EQ(check.see_image(NodeId(2), Offset(8), 2), std::nullopt);
    EXPECT_EQ(check.see_image(NodeId(2), Offset(7), 1), std::nullopt);

    EXPECT_THAT(check.see_image(NodeId(3), Offset(8), 3),
                Optional(HasSubstr("at offset 8 nodes 2 and 3 have different metadata")));
}

TEST(BrokerEpochsTest, ReportsAReusedEpochAndOneThatFalls) {
    BrokerEpochs check;
    const Uuid first = Uuid::version_4(1, 1);
    const Uuid second = Uuid::version_4(2, 2);
    EXPECT_EQ(check.see(Offset(10), b1, BrokerEpoch(5), first), std::nullopt);
    EXPECT_EQ(check.see(Offset(20), b1, BrokerEpoch(15), second), std::nullopt);
    EXPECT_EQ(check.see(Offset(12), b1, BrokerEpoch(5), first), std::nullopt) << "a slow node";

    EXPECT_THAT(check.see(Offset(21), b1, BrokerEpoch(15), first),
                Optional(HasSubstr("two incarnations of broker")));
    EXPECT_THAT(check.see(Offset(30), b1, BrokerEpoch(5), first),
                Optional(HasSubstr("has epoch 15 at 20 and 5 at 30")));
}

TEST(ControllerExclusionTest, ReportsADecisionBeforeTheFirstCommitOfTheEpoch) {
    ControllerExclusion check;
    const LeaderEpoch three(3);
    EXPECT_THAT(check.see_batch(b1, three, Offset(4), true),
                Optional(HasSubstr("which has had no leader")));
    check.see_leader(b1, three);
    EXPECT_EQ(check.see_batch(b1, three, Offset(4), true), std::nullopt);

    EXPECT_THAT(check.see_batch(b1, three, Offset(5), false),
                Optional(HasSubstr("node 1 writes metadata at 5 before")));
    check.see_committed(b1, three, Offset(5));
    EXPECT_EQ(check.see_batch(b1, three, Offset(6), false), std::nullopt);
}

TEST(ControllerExclusionTest, JudgesTheCopiesOfALeaderWhoseDiskIsBehind) {
    ControllerExclusion check;
    const LeaderEpoch three(3);
    const NodeId follower(2);
    check.see_leader(b1, three);
    EXPECT_EQ(check.see_batch(follower, three, Offset(4), true), std::nullopt);

    EXPECT_THAT(check.see_batch(follower, three, Offset(5), false),
                Optional(HasSubstr("node 1 writes metadata at 5 before")));
    check.see_committed(b1, three, Offset(5));
    EXPECT_EQ(check.see_batch(b1, three, Offset(4), true), std::nullopt);
    EXPECT_EQ(check.see_batch(b1, three, Offset(6), false), std::nullopt);
}

TEST(AckedTopicsKeptTest, ReportsAMissingTopicAndOneWithAnotherId) {
    History history;
    const Uuid id = Uuid::version_4(1, 1);
    history.created_topic("a1", history.asked_topic("a1"), id);
    metadata::Image image;
    EXPECT_THAT(acked_topics_kept(history, "c1", image),
                Optional(HasSubstr("topic a1-0 was acknowledged, but is missing on c1")));

    const auto topic = [&image](const Uuid& one) {
        image.topics = image.topics.with(
            "a1-0",
            std::make_shared<const metadata::Topic>(metadata::Topic{"a1-0", one, {}}));
    };
    topic(Uuid::version_4(2, 2));
    EXPECT_THAT(acked_topics_kept(history, "c1", image),
                Optional(HasSubstr("but on c1 it has id")));
    topic(id);
    EXPECT_EQ(acked_topics_kept(history, "c1", image), std::nullopt);
}

class HistoryTest : public testing::Test {
protected:
    // Hands a record over and acknowledges it at `offset`.
    void ack(std::int64_t offset) {
        const std::int64_t number = history_.produced("p1");
        history_.acked("p1", number, {orders_, Offset(offset), WallTime()});
    }

    client::ConsumedRecord record(std::int64_t offset, std::int64_t number) {
        client::ConsumedRecord out;
        out.partition = orders_;
        out.offset = Offset(offset);
        out.value = record_value("p1", number, 20);
        return out;
    }

    client::TopicPartition orders_{"orders", zero};
    History history_;
};

TEST_F(HistoryTest, AMissingAckedRecordIsLost) {
    ack(0);
    ack(1);
    history_.audited(record(0, 0));

    EXPECT_THAT(acked_records_kept(history_),
                says("1 of 2 acked records of p1 are lost; the first: record 1"));
    const Evidence loss = *acked_records_kept(history_);
    EXPECT_EQ(loss.affected.client, "p1");
    EXPECT_EQ(loss.affected.partition, "orders-0");
    EXPECT_EQ(loss.affected.lost_count, 1);
    EXPECT_EQ(loss.summary->text(), "1 acknowledged record was lost");
}

TEST_F(HistoryTest, AnAckedRecordAtAnotherOffsetIsLost) {
    ack(0);
    history_.audited(record(1, 0));

    EXPECT_THAT(acked_records_kept(history_), says("are lost"));
}

TEST_F(HistoryTest, OnlyAnIdempotentProducerMustNotBeStoredTwice) {
    ack(0);
    history_.audited(record(0, 0));
    history_.audited(record(1, 0));
    EXPECT_EQ(acked_records_kept(history_), std::nullopt);

    history_.producer("p1").records[0].delivery.is_idempotent = true;

    EXPECT_THAT(acked_records_kept(history_), says("stored twice"));
}

TEST_F(HistoryTest, ReportsReorderedRecords) {
    ack(1);
    ack(0);
    history_.audited(record(0, 1));
    history_.audited(record(1, 0));

    EXPECT_THAT(acked_records_kept(history_), says("are out of order"));
}

TEST_F(HistoryTest, ReportsGapsAndRepeatsOfAConsumer) {
    history_.consumed("c1", record(5, 0));
    history_.consumed("c1", record(6, 1));
    EXPECT_EQ(consumed_in_order(history_), std::nullopt)
        << "only the audit shows where the log starts";

    history_.consumed("c1", record(8, 2));
    history_.consumed("c1", record(8, 2));

    EXPECT_THAT(consumed_in_order(history_), says("1 gaps and 1 repetitions"));
    EXPECT_THAT(consumed_in_order(history_), says("received offset 8, expected 7"));
}

TEST_F(HistoryTest, EachRecordReceivedAgainIsARepeat) {
    for (const std::int64_t offset : {0, 1, 2, 3, 0, 1, 2, 3, 4})
        history_.consumed("c1", record(offset, offset));

    EXPECT_EQ(history_.consumer("c1").repeats, 4);
    EXPECT_EQ(history_.consumer("c1").gaps, 0);
}

TEST_F(HistoryTest, ReportsAConsumerThatMissedTheFirstRecords) {
    history_.consumed("c1", record(5, 5));
    history_.audited(record(4, 4));
    history_.audited(record(5, 5));
    EXPECT_EQ(consumed_in_order(history_), std::nullopt);

    EXPECT_THAT(consumed_is_in_log(history_),
                says("started at orders-0 offset 5, but the log starts at 4"));
}

TEST_F(HistoryTest, AConsumerMayStartAtTheLogStart) {
    history_.consumed("c1", record(5, 5));
    history_.audited(record(5, 5));

    EXPECT_EQ(consumed_is_in_log(history_), std::nullopt);
}

TEST_F(HistoryTest, ReportsAConsumedRecordThatTheLogDoesNotHold) {
    history_.consumed("c1", record(0, 0));
    history_.audited(record(0, 7));

    EXPECT_THAT(consumed_is_in_log(history_), says("which is not in the log"));
}

TEST_F(HistoryTest, AConsumerMayBeAheadOfTheAuditOnlyByWhatTheLeaderHasAppended) {
    history_.promises().edit(orders_).terms = {{LeaderEpoch(0), Offset(0), Offset(2)}};
    history_.audited(record(0, 0));
    history_.consumed("c1", record(0, 0));
    history_.consumed("c1", record(1, 1));
    EXPECT_EQ(consumed_is_in_log(history_), std::nullopt);

    history_.consumed("c1", record(2, 2));

    EXPECT_THAT(consumed_is_in_log(history_), says("which is not in the log"));
}

TEST(CommittedRecordsRecoveredTest, ReportsALogThatEndsBelowItsHighWatermark) {
    EXPECT_EQ(committed_records_recovered(Offset(5), opened(5)), std::nullopt);
    EXPECT_THAT(committed_records_recovered(Offset(5), opened(4)),
                Optional(HasSubstr("ends at 4")));
}

TEST(PartitionAvailableTest, DemandsOnlyWhatTheLinksAllow) {
    const NodeId b2(2);
    const NodeId controller(3);
    const auto under = [&](const Fault& fault, std::vector<NodeId> isr) {
        const std::vector<FaultReport> faults{{.fault = fault}};
        return partition_available(Topology({b1, b2, controller}, faults),
                                   controller,
                                   {.replicas = {b1, b2}, .isr = std::move(isr), .leader = b1},
                                   {.high_watermark = 4, .log_end = 5, .min_isr = 2});
    };

    EXPECT_THAT(under(Cut{b1, controller}, {b1, b2}), Optional(HasSubstr("does not elect")));
    EXPECT_EQ(under(Cut{b1, controller}, {b1}), std::nullopt);
    EXPECT_THAT(under(Reset{b1, b2}, {b1}), Optional(HasSubstr("not in sync")));
    EXPECT_THAT(under(Reset{b1, b2}, {b1, b2}), Optional(HasSubstr("stays at 4")));
    EXPECT_EQ(under(Cut{b1, b2}, {b1}), std::nullopt);
}

TEST(PartitionAvailableTest, DemandsThatACompleteReplicaReplacesALeaderThatIsCutOff) {
    const NodeId b2(2);
    const NodeId b3(3);
    const NodeId controller(4);
    const auto with = [&](std::vector<NodeId> eligible, const Fault& further) {
        const std::vector<FaultReport> faults{{.fault = Cut{b1, b2}},
                                              {.fault = Cut{b1, b3}},
                                              {.fault = further}};
        metadata::PartitionState state{.replicas = {b1, b2, b3}, .isr = {b1}, .leader = b1};
        state.eligible_leader_replicas = std::move(eligible);
        return missed_successor(Topology({b1, b2, b3, controller}, faults), controller, state, 2);
    };

    EXPECT_THAT(with({b3}, Reset{b2, b3}), Optional(HasSubstr("node 3 does not take over")));
    EXPECT_EQ(with({}, Reset{b2, b3}), std::nullopt);
    EXPECT_EQ(with({b3}, Cut{b2, b3}), std::nullopt);
}

TEST(AckedRecordsKeptTest, GuaranteesNothingToAProducerWithoutAcknowledgements) {
    History history;
    history.acked("p1", history.produced("p1"), {.partition = {"orders", zero}});
    history.audit_is_complete();
    ASSERT_NE(acked_records_kept(history), std::nullopt);

    history.producer("p1").records[0].delivery.has_response = false;

    EXPECT_EQ(acked_records_kept(history), std::nullopt);
}

}  // namespace
}  // namespace glasslog::sim
