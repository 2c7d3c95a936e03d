// The Director with events that are written by hand.

#include "core/trace/kinds/group.hpp"
#include "core/trace/kinds/guest.hpp"
#include "core/trace/kinds/lesson.hpp"
#include "core/trace/kinds/stage.hpp"
#include "gui/stage/model/moment_text.hpp"
#include "tests/gui/stage/pace/viewer.hpp"

#include <gmock/gmock.h>

#include <map>

namespace glasslog::gui {
namespace {

namespace kinds = trace::kinds;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;
using trace::NodeRole;

constexpr NodeId b1{1};
constexpr NodeId b2{2};
constexpr NodeId c1{3};
constexpr NodeId shop_node{4};
constexpr NodeId reader{5};
constexpr PartitionIndex p0{0};
constexpr LeaderEpoch first_epoch{0};

// Two brokers with the topic "orders", of which b1 leads all partitions, and two clients.
class Script : public Viewer {
public:
    explicit Script(int partition_count = 1, Timing timing = Timing::simulated) : Viewer(timing) {
        add(0, b1, kinds::NodeStarted{"b1", NodeRole::broker, 1});
        add(0, b2, kinds::NodeStarted{"b2", NodeRole::broker, 1});
        add(0, c1, kinds::NodeStarted{"c1", NodeRole::controller, 1});
        add(1, c1, kinds::QuorumRoleChanged{trace::QuorumRole::leader, LeaderEpoch(1), c1, c1});
        add(2, c1, kinds::BrokerFenced{b1, false});
        for (PartitionIndex p; p < PartitionIndex(partition_count); ++p) {
            for (const NodeId broker : {b1, b2}) {
                add(3, broker, kinds::LogOpened{"orders", p, Offset(0), Offset(0)});
                add(3, broker, kinds::LeaderChanged{"orders", p, b1, first_epoch});
            }
            add(3, b1, kinds::IsrChanged{"orders", p, "1,2", first_epoch});
        }
        add(4, shop_node, kinds::NodeStarted{"shop", NodeRole::producer, 1});
        add(4, reader, kinds::NodeStarted{"reader", NodeRole::consumer, 1});
        add(5, b2, kinds::MemberJoined{"billing", "m1", "reader"});
        add(6, b2, kinds::MemberAssigned{"billing", "m1", 1, "orders-0"});
    }

    template <typename Kind>
    void add(std::int64_t at_ms, NodeId node, const Kind& fields) {
        trace::Event event;
        event.time = Instant() + ms(at_ms);
        event.node = node;
        event.kind = trace::EventKind(Kind::kind.number);
        event.payload = trace::encode(fields);
        events_.emplace(event.time, std::move(event));
    }

    static kinds::BatchAppended batch(int base, int count = 1, LeaderEpoch epoch = first_epoch) {
        return {"orders", p0, Offset(base), Offset(base + count - 1), epoch, 100, count};
    }

    // The record has the number of its offset.
    void append(std::int64_t at_ms, int offset, const std::string& key = "ana") {
        add(at_ms, shop_node, kinds::RecordOffered{"orders", offset, key, "pizza"});
        add(at_ms + 1, b1, batch(offset));
        add(at_ms + 1,
            b1,
            kinds::RecordStored{"orders",
                                p0,
                                Offset(offset),
                                first_epoch,
                                key,
                                "pizza",
                                "shop",
                                offset});
    }

    void confirm(std::int64_t at_ms, int offset) {
        add(at_ms, shop_node, kinds::RecordSettled{"orders", p0, offset, Offset(offset), 0});
    }

    void write(std::int64_t at_ms, int offset, const std::string& key = "ana") {
        append(at_ms, offset, key);
        add(at_ms + 2, b2, batch(offset));
        add(at_ms + 3, b1, kinds::HighWatermarkMoved{"orders", p0, Offset(offset + 1)});
        confirm(at_ms + 4, offset);
    }

    void write_and_read(std::int64_t at_ms, int offset, std::int64_t work_ms = 1) {
        write(at_ms, offset);
        const Offset next(offset + 1);
        const std::int64_t done_ms = at_ms + 5 + work_ms;
        add(at_ms + 5, reader, kinds::RecordConsumed{"orders", p0, Offset(offset), 1, next});
        add(done_ms, reader, kinds::RecordProcessed{"billing", "orders", p0, Offset(offset)});
        add(done_ms + 1, b2, kinds::OffsetCommitted{"billing", "m1", 1, "orders", p0, next});
    }

    void fail_over(std::int64_t crash_ms, std::int64_t fence_ms, int partition_count = 1) {
        add(crash_ms, b1, kinds::NodeCrashed{trace::CrashSort::process});
        add(fence_ms, c1, kinds::BrokerFenced{b1, true});
        for (int p = 0; p < partition_count; ++p) {
            add(fence_ms + 1 + 25 * p,
                b2,
                kinds::LeaderChanged{"orders", PartitionIndex(p), b2, LeaderEpoch(1)});
        }
    }

    Duration until_end(NodeId broker, int end) {
        return until([&] { return log(broker) != nullptr && log(broker)->end >= Offset(end); });
    }

    Duration until_flight(FlightKind kind) {
        return until([&] { return flying(kind) > 0; });
    }

    const StageConsumer& consumer() { return model().groups.at(0).consumers.at(0); }

    const StagePartition& partition() { return model().topics.at(0).partitions.at(0); }

private:
    void run_until(Instant time) override {
        while (!events_.empty() && events_.begin()->first <= time)
            see(events_.extract(events_.begin()).mapped());
    }

    std::multimap<Instant, trace::Event> events_;
};

Subject record_at(int offset) {
    return {Subject::Kind::record, {{"orders", p0}, Offset(offset), first_epoch}};
}

Subject about(Subject::Kind kind, std::string name, std::string other = {}) {
    return {kind, record_at(0).record, std::move(name), std::move(other)};
}

// ------------------------------------------------------------------------------------------
// records

TEST(Director, ShowsTheStepsOfARecordOneAfterTheOther) {
    Script s;
    s.write_and_read(2'000, 0);

    const Duration sent = s.until_flight(FlightKind::produce);
    EXPECT_EQ(s.model().flights.at(0).from, shop_node);
    EXPECT_EQ(s.model().flights.at(0).content.key, "ana");
    EXPECT_EQ(s.log(b1)->tiles.at(0).state, TileState::arriving);

    EXPECT_GE(s.until_flight(FlightKind::replicate) - sent, ms(560));
    EXPECT_EQ(s.log(b1)->tiles.at(0).state, TileState::unreadable);
    EXPECT_THAT(s.log(b1)->lacking, ElementsAre(b2));
    EXPECT_EQ(s.model().producers.at(0).confirmed_count, 0);

    s.until_flight(FlightKind::consume);
    EXPECT_EQ(s.log(b2)->tiles.at(0).state, TileState::readable);
    EXPECT_EQ(s.model().producers.at(0).confirmed_count, 1);
    EXPECT_TRUE(s.partition().bookmarks.empty());

    s.until_rest();
    EXPECT_EQ(s.consumer().lag, 0);
    EXPECT_EQ(s.partition().bookmarks.at(0).offset, Offset(1));
    EXPECT_TRUE(s.director.moments().empty());
}

TEST(Director, GivesNoTimeToCopiesInTheLayerRecords) {
    Script s;
    s.director.set_layer(Layer::records);
    s.write(2'000, 0);

    s.until_end(b1, 1);

    EXPECT_EQ(s.log(b1)->tiles.at(0).state, TileState::readable);
    EXPECT_TRUE(s.model().flights.empty());
}

TEST(Director, KeepsTheRhythmOfAProducerAndOfASlowConsumer) {
    Script s;
    for (int i = 0; i < 4; ++i)
        s.write(2'000 + i * 1'000, i);
    s.write_and_read(6'000, 4, 3'000);

    const Duration first = s.until_end(b1, 1);
    const Duration fourth = s.until_end(b1, 4);
    const Duration received = s.until([&] { return !s.partition().bookmarks.empty(); });
    s.until([&] { return s.consumer().lag == 1; });
    const Duration processed = s.until([&] { return s.consumer().processed_count == 1; });

    EXPECT_NEAR(double((fourth - first).milliseconds()), 3'000, 40);
    EXPECT_NEAR(double((processed - received).milliseconds()), 3'000, 40);
}

TEST(Director, ShowsTwentyRecordsASecondAsAStream) {
    Script s;
    for (int i = 0; i < 200; ++i)
        s.write_and_read(2'000 + i * 50, i);

    s.until_end(b1, 150);

    EXPECT_GE(s.model().flights.size(), 28U);
    EXPECT_EQ(s.consumer().lag, 0);
    EXPECT_TRUE(s.model().producers.at(0).queued.empty());
    EXPECT_LE(s.run_time - s.model().time, ms(100));
}

TEST(Director, LetsOnlyTheNewestTilesOfAHugeBatchFly) {
    Script s;
    s.add(2'000, b1, Script::batch(0, 1'000'000));

    s.until_flight(FlightKind::produce);
    EXPECT_EQ(s.model().flights.at(0).record.offset, Offset(999'992));
    EXPECT_EQ(s.model().flights.at(0).from, no_node);

    s.until_rest();
    EXPECT_EQ(s.log(b1)->tiles.back().offset, Offset(999'999));
    EXPECT_FALSE(s.log(b1)->tiles.back().content.is_known);
}

TEST(Director, QueuesRecordsAtTheProducerUntilALeaderTakesThem) {
    Script s;
    s.add(2'000, no_node, kinds::LinkChanged{shop_node, b1, trace::LinkState::cut});
    s.add(2'500, shop_node, kinds::RecordOffered{"orders", 0, "ana", "pizza"});
    s.add(4'000, no_node, kinds::LinkChanged{shop_node, b1, trace::LinkState::up});
    s.add(4'100, b1, Script::batch(0));
    s.add(4'100,
          b1,
          kinds::RecordStored{"orders", p0, Offset(0), first_epoch, "ana", "", "shop", 0});

    s.until([&] { return !s.model().producers.empty() && !s.model().producers[0].queued.empty(); });
    EXPECT_EQ(s.model().cuts.size(), 1U);
    EXPECT_THAT(s.why(about(Subject::Kind::queued, "shop")),
                HasSubstr("The link between shop and Broker 1 was cut."));

    s.until_flight(FlightKind::produce);
    EXPECT_TRUE(s.model().producers[0].queued.empty());
    EXPECT_THAT(s.moment_kinds(), ElementsAre(MomentKind::cut, MomentKind::healed));
}

TEST(Director, LeavesOutControlBatchesAndWhatWasDeleted) {
    Script s;
    kinds::BatchAppended marker = Script::batch(5);
    marker.is_control = true;
    s.add(2'000, b1, Script::batch(0, 5));
    s.add(2'001, b1, marker);
    s.add(2'002, b1, kinds::LogStartMoved{"orders", p0, Offset(1)});
    s.add(2'003, b1, kinds::SegmentsCompacted{.topic = "orders", .removed = "2-3"});

    s.until_rest();

    ASSERT_EQ(s.log(b1)->tiles.size(), 2U);
    EXPECT_EQ(s.log(b1)->tiles[0].offset, Offset(1));
    EXPECT_EQ(s.log(b1)->tiles[1].offset, Offset(4));
    EXPECT_EQ(s.log(b1)->end, Offset(6));
}

// ------------------------------------------------------------------------------------------
// moments

TEST(Director, GivesASecondToEachMomentOfAFailOverAndSkipsTheTimeout) {
    Script s(3);
    s.fail_over(2'000, 11'000, 3);
    for (int i = 0; i < 9; ++i)
        s.add(2'500 + i * 1'000, shop_node, kinds::RecordOffered{"orders", i, "ana", ""});
    s.add(11'100, b2, Script::batch(0, 1, LeaderEpoch(1)));

    const Duration off = s.until_moment(MomentKind::switched_off);
    const Duration detected = s.until_moment(MomentKind::detected);
    EXPECT_EQ(s.log(b1)->role, ReplicaRole::leader);
    EXPECT_TRUE(s.model().brokers.at(0).is_fenced);
    const Duration elected = s.until_moment(MomentKind::elected);
    EXPECT_TRUE(s.log(b2, 2)->is_new_leader);
    EXPECT_EQ(sentence_of(*s.model().moment, {}, {}),
              "The controller has chosen Broker 2 to lead partition 0 in place of Broker 1.");
    const Duration written = s.until_moment(MomentKind::first_record);
    EXPECT_EQ(s.flying(FlightKind::produce), 1);

    for (const Duration gap : {detected - off, elected - detected, written - elected}) {
        EXPECT_GE(gap, ms(960));
        EXPECT_LE(gap, ms(1'300));
    }
    EXPECT_EQ(s.director.moments().size(), 4U);
}

TEST(Director, TakesAPlannedMoveOfALeaderForNoFailOver) {
    Script s;
    s.add(2'000, b2, kinds::LeaderChanged{"orders", p0, b2, LeaderEpoch(1)});
    s.add(2'001, b1, kinds::LeaderChanged{"orders", p0, b1, first_epoch});

    s.until_rest();

    EXPECT_EQ(s.partition().leader, b2);
    EXPECT_FALSE(s.log(b2)->is_new_leader);
    EXPECT_TRUE(s.director.moments().empty());
}

TEST(Director, KeepsAConfirmedRecordThatTheNewLeaderLacksAsLost) {
    Script s;
    s.write(2'000, 0);
    s.append(2'100, 1, "bia");
    s.confirm(2'102, 1);
    s.append(2'200, 2, "caio");
    s.fail_over(2'300, 2'400);
    s.add(4'000, b1, kinds::NodeStarted{"b1", NodeRole::broker, 1});
    s.add(4'010, b1, kinds::LogOpened{"orders", p0, Offset(0), Offset(3)});
    s.add(4'020, b1, kinds::LogTruncated{"orders", p0, Offset(1), 0});

    s.until_moment(MomentKind::elected);
    EXPECT_TRUE(s.partition().lost.empty());
    s.until_moment(MomentKind::switched_on);
    EXPECT_EQ(s.log(b1)->tiles.at(0).state, TileState::readable);
    EXPECT_EQ(s.log(b1)->tiles.at(2).state, TileState::doomed);
    EXPECT_EQ(s.log(b1)->tiles.at(2).content.key, "caio");
    s.until_rest();

    EXPECT_EQ(s.log(b1)->tiles.size(), 1U);
    ASSERT_EQ(s.partition().lost.size(), 1U);
    EXPECT_EQ(s.partition().lost[0].content.key, "bia");
    EXPECT_EQ(s.model().producers.at(0).lost_count, 1);
    EXPECT_EQ(s.model().producers.at(0).confirmed.size(), 1U);
    EXPECT_THAT(s.why(record_at(1)), HasSubstr("It is lost."));
    EXPECT_THAT(s.why(record_at(1)), HasSubstr("acks=1"));
    EXPECT_THAT(s.why(record_at(2)), HasSubstr("It was never confirmed"));
}

TEST(Director, ShowsTheEffectOfAGestureAtOnceDuringAFailOver) {
    Script s;
    s.fail_over(2'005, 2'006);
    s.until_moment(MomentKind::switched_off);

    s.director.hurry();
    const Duration clicked = s.screen_time;
    const std::int64_t now_ms = (s.run_time - Instant()).milliseconds();
    s.add(now_ms + 1, b2, kinds::NodeCrashed{trace::CrashSort::process});
    const Duration shown = s.until([&] { return !s.model().brokers.at(1).node.is_up(); });

    EXPECT_LE(shown - clicked, ms(200));
    EXPECT_EQ(s.partition().leader, b2);
}

TEST(Director, RemovesANodeWithoutCallingItSwitchedOff) {
    Script s;
    s.add(2'000, b2, kinds::NodeStopped{});
    s.add(2'000, b2, kinds::NodeRemoved{});
    s.add(2'100, c1, kinds::TopicDeleted{"orders"});
    s.add(2'200, b1, kinds::LogOpened{"orders", p0, Offset(0), Offset(0)});

    s.until_rest();

    EXPECT_EQ(s.model().brokers.size(), 1U);
    EXPECT_TRUE(s.model().topics.empty());
    EXPECT_THAT(s.moment_kinds(), ElementsAre(MomentKind::removed));
}

TEST(Director, TellsAGuestThatEndsFromOneThatIsSwitchedOff) {
    constexpr NodeId till{9};
    Script s;
    std::int64_t time_ms = 0;
    for (const kinds::GuestExited& exit : {kinds::GuestExited{trace::GuestEnd::own, 1},
                                           kinds::GuestExited{trace::GuestEnd::stopped, 0},
                                           kinds::GuestExited{trace::GuestEnd::own, 0}}) {
        s.add(time_ms += 10'000, till, kinds::NodeStarted{"till", NodeRole::guest, 1});
        s.add(time_ms, till, kinds::GuestRecognized{NodeRole::producer});
        s.add(time_ms += 10'000, till, exit);
        s.add(time_ms, till, kinds::NodeStopped{});
    }

    s.until_rest();

    EXPECT_THAT(s.moment_kinds(),
                ElementsAre(MomentKind::failed,
                            MomentKind::switched_on,
                            MomentKind::switched_off,
                            MomentKind::switched_on,
                            MomentKind::finished));
    EXPECT_EQ(s.model().producers.back().node.outcome, GuestOutcome::finished);
}

// ---------------------------------------------------------------------------------------------
// time

TEST(Director, SkipsIdleTimeAndThenRestsUntilAGesture) {
    Script s;
    s.write(2'000, 0);
    s.write(12'000, 1);

    const Duration first = s.until_end(b1, 1);
    EXPECT_LE(s.until_end(b1, 2) - first, ms(1'400));
    s.until_rest();
    EXPECT_LE(s.run_time, Instant() + ms(27'100));
    EXPECT_FALSE(s.director.advance(Viewer::frame));

    s.director.hurry();
    EXPECT_NE(s.director.demand(), Demand::rest);
}

TEST(Director, StopsALessonAfterWhatCameBeforeAndNeverRestsBeforeAStop) {
    Script s;
    s.director.expect_stops(2);
    s.write(2'000, 0);
    s.add(2'005, no_node, kinds::Said{"One.", "Um."});
    s.add(2'005, no_node, kinds::Asked{"Why?", "", "a\nb", "", 1});
    s.write(2'006, 1);
    s.add(90'000, no_node, kinds::Revealed{});
    s.add(90'000, no_node, kinds::Said{"Two.", ""});

    s.until([&] { return s.director.is_at_stop(); });
    for (int i = 0; i < 100; ++i)
        s.step();
    EXPECT_EQ(s.log(b2)->end, Offset(1));
    EXPECT_EQ(s.log(b1)->tiles.size(), 1U);
    EXPECT_FALSE(s.director.narration()->is_revealed);
    EXPECT_FALSE(s.director.is_busy());

    s.director.go_on();
    s.until([&] { return s.director.is_at_stop(); });
    EXPECT_EQ(s.director.narration()->index, 1U);
    EXPECT_EQ(s.director.narration()->question.value().text.en, "Why?");
    EXPECT_TRUE(s.director.narration()->is_revealed);
}

TEST(Director, StaysWithinTwoSecondsOfARealCluster) {
    Script s(1, Timing::real);
    s.add(6'000, b2, Script::batch(0));  // the follower's report comes first
    s.add(6'001, b1, Script::batch(0));
    s.add(6'900, b1, kinds::RecordStored{"orders", p0, Offset(0), first_epoch, "ana", "", "", -1});
    s.fail_over(7'000, 7'001);
    s.add(7'010, b2, Script::batch(1, 1, LeaderEpoch(1)));

    EXPECT_LE(s.until_end(b2, 2), ms(7'010 + 2'300));
    EXPECT_EQ(s.log(b1)->tiles.size(), 1U);
    EXPECT_EQ(s.log(b2)->tiles.at(0).content.key, "ana");
    EXPECT_EQ(s.director.moments().size(), 4U);
}

TEST(Director, ForgetsOldRecordsAndMomentsWithinAnHour) {
    Script s;
    for (int i = 0; i < 3'600; ++i) {
        s.write(2'000 + i * 1'000, i);
        if (i % 10 != 0) continue;
        s.add(2'500 + i * 1'000, reader, kinds::NodePaused{});
        s.add(2'600 + i * 1'000, reader, kinds::NodeResumed{});
    }

    s.director.set_instant(true);
    while (s.run_time < Instant() + Duration::seconds(3'602))
        s.step();
    s.director.set_instant(false);
    s.step();

    EXPECT_EQ(s.log(b2)->end, Offset(3'600));
    EXPECT_EQ(s.log(b2)->tiles.front().content.key, "ana");
    EXPECT_EQ(s.director.moments().size(), 200U);
    EXPECT_THAT(s.why(record_at(0)), HasSubstr("older than what the stage remembers"));
    EXPECT_FALSE(s.director.is_busy());
}

// ----------------------------------------------------------------------------------------------
// why

TEST(Director, ExplainsOnlyWhatTheScreenHasShown) {
    Script s;
    s.write_and_read(2'000, 0);

    s.until_flight(FlightKind::replicate);
    EXPECT_THAT(s.why(record_at(0)), HasSubstr("it still has to reach Broker 2"));
    EXPECT_THAT(s.why(record_at(0)), Not(HasSubstr("read it")));

    s.until_rest();
    EXPECT_EQ(s.why(record_at(0)),
              "Record 0 of partition 0\n"
              "It has been read, and stays at offset 0. Reading does not remove a record.\n"
              "shop sent it.\n"
              "The topic had only one partition, so there was no choice.\n"
              "The leader, Broker 1, added it to the end of its log, at offset 0.\n"
              "Broker 2 fetched a copy.\n"
              "It became readable, because all replicas in sync had it.\n"
              "shop got the confirmation.\n"
              "reader read it.\n"
              "reader finished its work on it.\n");
}

TEST(Director, NamesTheHashOfAKeyOnlyIfItHasChosenThePartition) {
    Script s(3);
    s.write(2'000, 0, "eva");
    s.write(2'100, 1, "ana");

    s.until_rest();

    EXPECT_THAT(s.why(record_at(0)), HasSubstr("hash(eva) mod 3 = 0"));
    EXPECT_THAT(s.why(record_at(1)), HasSubstr("another partitioner"));
}

TEST(Director, HashesAKeyOnARealClusterOnlyIfTheWindowHasSentIt) {
    Script s(3, Timing::real);
    s.write(2'000, 0, "eva");
    s.add(2'100, b1, Script::batch(1));
    s.add(2'100, b1, kinds::RecordStored{"orders", p0, Offset(1), first_epoch, "00 2a", "pizza"});

    s.until_end(b1, 2);

    EXPECT_THAT(s.why(record_at(0)), HasSubstr("hash(eva) mod 3 = 0"));
    EXPECT_THAT(s.why(record_at(1)), HasSubstr("added it to the end of its log"));
    EXPECT_THAT(s.why(record_at(1)), testing::Not(HasSubstr("hash")));
}

TEST(Director, ExplainsEveryKindOfSubject) {
    using enum Subject::Kind;
    Script s;
    s.write_and_read(2'000, 0);
    s.add(2'100, no_node, kinds::LinkChanged{b1, b2, trace::LinkState::cut});
    s.add(2'200, b1, kinds::IsrChanged{"orders", p0, "1", first_epoch});
    s.add(2'300, NodeId(6), kinds::NodeStarted{"spare", NodeRole::consumer, 1});
    s.add(2'301, b2, kinds::MemberJoined{"billing", "m2", "spare"});

    s.until_rest();

    EXPECT_THAT(s.why(about(replica, "b1")), HasSubstr("Broker 1 is the leader."));
    EXPECT_THAT(s.why(about(replica, "b2")), HasSubstr("Broker 2 is out of sync."));
    EXPECT_THAT(s.why(about(bookmark, "billing")), HasSubstr("reader moved it to offset 1"));
    EXPECT_THAT(s.why(about(node, "b2")), HasSubstr("It stores 1 partition, and leads 0."));
    EXPECT_THAT(s.why(about(node, "c1")), HasSubstr("It is the active controller."));
    EXPECT_THAT(s.why(about(node, "shop")), HasSubstr("Confirmed: 1. Waiting: 0."));
    EXPECT_THAT(s.why(about(node, "spare")), HasSubstr("no partition is left"));
    EXPECT_THAT(s.why(about(group, "billing")), HasSubstr("Its 2 members share"));
    EXPECT_THAT(s.why(about(topic, "orders")), HasSubstr("Broker 1 became the leader"));
    EXPECT_THAT(s.why(about(link, "b2", "b1")), HasSubstr("The link was cut."));
    EXPECT_THAT(s.why(about(queued, "shop")), HasSubstr("No record waits"));
    EXPECT_THAT(s.why(about(node, "b9")), HasSubstr("no longer in the cluster"));
}

}  // namespace
}  // namespace glasslog::gui
