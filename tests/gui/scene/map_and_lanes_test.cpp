#include "gui/model/flights.hpp"
#include "gui/model/text/sentences.hpp"
#include "gui/scene/logs/cells.hpp"
#include "gui/scene/logs/partition_logs_layout.hpp"
#include "gui/scene/map/map_layout.hpp"
#include "tests/core/trace/sample.hpp"
#include "tests/gui/describe.hpp"

#include <gtest/gtest.h>

namespace glasslog::gui {
namespace {

using trace::Timeline;

Scene map_at(const Timeline& timeline, std::int64_t ms) {
    return layout_map(view_at(timeline, ms, {700, 560}));
}

Scene lanes_at(const Timeline& timeline, std::int64_t ms, double width = 800) {
    return layout_lanes(view_at(timeline, ms, {width, 300}));
}

class SceneTest : public ::testing::Test {
protected:
    Timeline timeline_ = trace::timeline_of(trace::power_loss_events(10, 7));
};

TEST_F(SceneTest, TheMapShowsARunningCluster) {
    EXPECT_EQ(describe(map_at(timeline_, 265)),
              "text 'Brokers'\n"
              "text 'Clients'\n"
              "line link:1:1001\n"
              "line link:1:1002\n"
              "ellipse message:59 filled\n"
              "rectangle node:1 filled\n"
              "text 'b1'\n"
              "text '2 reactors'\n"
              "rectangle log:orders-0 filled\n"
              "text 'orders-0'\n"
              "text 'end 18 · HW 18'\n"
              "polygon node:1001 filled\n"
              "text 'p1'\n"
              "text '15 acked'\n"
              "text '18 sent'\n"
              "ellipse node:1002 filled\n"
              "text 'c1'\n"
              "text 'Produce response'\n"
              "text 'Produce'\n"
              "text 'filled = request, hollow = response'\n"
              "text '★ = leader'");
}

TEST_F(SceneTest, TheMapShowsAPowerLossAndDroppedMessages) {
    const Scene scene = map_at(timeline_, 650);

    EXPECT_EQ(lines_with(scene, "node:1 "), "rectangle node:1 filled dashed");
    EXPECT_EQ(lines_with(scene, "power lost"), "text 'b1  ✕ power lost'");
    EXPECT_EQ(lines_with(scene, "Produce lost"), "text 'Produce lost'");
    EXPECT_EQ(lines_with(map_at(timeline_, 1250), "lost"), "");
    EXPECT_EQ(lines_with(map_at(timeline_, 1050), "b1"), "text 'b1  ↻ recovering'");
}

TEST_F(SceneTest, PlacesDoNotDependOnTime) {
    const Box before = box_of(map_at(timeline_, 1), "node:1002");
    const Box after = box_of(map_at(timeline_, 1300), "node:1002");

    EXPECT_FALSE(before.empty());
    EXPECT_EQ(before, after);
}

TEST_F(SceneTest, TheTimeDeterminesThePositionOfAMessage) {
    trace::MessagePicture message;
    message.sent = at_ms(100);
    message.due = at_ms(108);

    EXPECT_EQ(progress(message, at_ms(100)), 0);
    EXPECT_EQ(progress(message, at_ms(102)), 0.25);
    EXPECT_EQ(progress(message, at_ms(108)), 1);
    EXPECT_EQ(progress(message, at_ms(200)), 1) << "never beyond its receiver";
    message.due.reset();
    EXPECT_EQ(progress(message, at_ms(200)), 0) << "arrival unknown";

    const double early = box_of(map_at(timeline_, 101), "message:9").center().y;
    const double late = box_of(map_at(timeline_, 107), "message:9").center().y;
    EXPECT_GT(early, late) << "from the client below to the broker above";
}

TEST_F(SceneTest, AMessageWithUnknownArrivalIsDrawnAtItsSender) {
    trace::EventScript script;
    script.add(0, trace::broker, trace::kinds::NodeStarted{"b1", "broker", 1});
    script.add(0, trace::producer, trace::kinds::NodeStarted{"p1", "producer", 1});
    for (const std::int64_t position : {100, 200}) {
        script.add(1,
                   trace::producer,
                   trace::kinds::MessageSent{.connection = 1,
                                             .is_from_opener = true,
                                             .position = position,
                                             .to = trace::broker,
                                             .due_ns = -1});
    }
    script.add(2, trace::producer, trace::kinds::MessageDueMoved{1, true, 200, -1});
    const auto timeline = trace::timeline_of(script.events());

    const Scene unknown = map_at(timeline, 1);
    const Scene held = map_at(timeline, 2);

    EXPECT_EQ(lines_with(unknown, "Produce "), "text 'Produce arrival unknown · 2 in total'");
    EXPECT_EQ(lines_with(held, "Produce "), "text 'Produce held · 2 in total'");
    EXPECT_LT(box_of(held, "node:1001").top() - box_of(held, "message:4").bottom(), 30);
}

TEST_F(SceneTest, APendingRequestIsDrawnAtTheBroker) {
    trace::EventScript script;
    script.add(0, trace::broker, trace::kinds::NodeStarted{"b1", "broker", 1});
    script.add(0, trace::broker, trace::kinds::ConnectionOpened{1, no_node, trace::broker});
    script.add(0, trace::broker, trace::kinds::ClientNamed{1, "kcat"});
    script.add(1, trace::broker, trace::kinds::RequestReceived{1, 1, 1, 17, 80});
    script.add(2, trace::broker, trace::kinds::RequestAnswered{1, 1, 1, 0});
    const auto timeline = trace::timeline_of(script.events());

    const Scene pending = map_at(timeline, 1);

    EXPECT_EQ(lines_with(pending, "pending"), "text 'Fetch pending'");
    EXPECT_LT(box_of(pending, "request:4").top() - box_of(pending, "node:1").bottom(), 30);
    EXPECT_TRUE(box_of(map_at(timeline, 2), "request:4").empty());
}

TEST_F(SceneTest, PendingRequestsAreCounted) {
    trace::EventScript script;
    script.add(0, trace::broker, trace::kinds::NodeStarted{"b1", "broker", 1});
    script.add(0, trace::broker, trace::kinds::ConnectionOpened{1, no_node, trace::broker});
    script.add(0, trace::broker, trace::kinds::ClientNamed{1, "kcat"});
    for (int i = 0; i < 3; ++i)
        script.add(1, trace::broker, trace::kinds::RequestReceived{1, i, 0, 9, 80});

    const Scene scene = map_at(trace::timeline_of(script.events()), 1);

    EXPECT_EQ(lines_with(scene, "pending"), "text 'Produce pending · 3 in total'");
    EXPECT_EQ(lines_with(scene, "request:"), "ellipse request:4 filled");
}

TEST_F(SceneTest, AClickFindsTheDrawableAtItsPosition) {
    const Scene scene = map_at(timeline_, 265);

    EXPECT_EQ(scene.hit(box_of(scene, "node:1001").center()), "node:1001");
    EXPECT_EQ(scene.hit(box_of(scene, "link:1:1002").center()), "link:1:1002");
    EXPECT_EQ(scene.hit({1, 1}), std::string());
}

TEST_F(SceneTest, ACutLinkIsBrokenAndNamed) {
    trace::EventScript script;
    script.add(0, trace::broker, trace::kinds::NodeStarted{"b1", "broker", 1});
    script.add(0, trace::producer, trace::kinds::NodeStarted{"p1", "producer", 1});
    script.add(1, no_node, trace::kinds::LinkChanged{trace::broker, trace::producer, "cut"});

    const Scene scene = map_at(trace::timeline_of(script.events()), 1);

    EXPECT_EQ(lines_with(scene, "link:1:1001"), "line link:1:1001 dashed\nline link:1:1001 dashed");
    EXPECT_EQ(lines_with(scene, "cut"), "text '✂ cut'");
}

TEST_F(SceneTest, ManyMessagesOnALinkAreCounted) {
    trace::EventScript script;
    script.add(0, trace::broker, trace::kinds::NodeStarted{"b1", "broker", 1});
    script.add(0, trace::producer, trace::kinds::NodeStarted{"p1", "producer", 1});
    for (int i = 0; i < 41; ++i)
        script.send(1, trace::producer, trace::broker, 0, trace::no_event);

    EXPECT_EQ(lines_with(map_at(trace::timeline_of(script.events()), 2), "message"),
              "text '41 messages'");
}

// One broker with partitions, and clients.
Scene map_of(int partitions, int clients) {
    trace::EventScript script;
    script.add(0, trace::broker, trace::kinds::NodeStarted{"b1", "broker", 1});
    for (int i = 0; i < partitions; ++i) {
        const PartitionIndex partition{i};
        script.add(0,
                   trace::broker,
                   trace::kinds::LogOpened{"orders", partition, Offset(0), Offset(0)});
    }
    for (int i = 1; i <= clients; ++i) {
        const std::string name = "consumer" + std::to_string(i);
        script.add(0, NodeId(1000 + i), trace::kinds::NodeStarted{name, "consumer", 1});
    }
    return map_at(trace::timeline_of(script.events()), 1);
}

TEST_F(SceneTest, TheNamesOfTwelveClientsCanBeRead) {
    const Scene scene = map_of(1, 12);

    Box before;
    for (const Drawable& drawable : scene.drawables()) {
        if (drawable.id.starts_with("node:10")) {
            EXPECT_FALSE(drawable.box.intersects(before)) << drawable.id;
            before = drawable.box;
        }
        if (drawable.text.starts_with("consumer")) {
            EXPECT_LE(drawable.letters.width(drawable.text), drawable.box.width);
        }
    }
}

TEST_F(SceneTest, ManyReplicasAreSquaresOrANumber) {
    EXPECT_EQ(lines_with(map_of(2, 1), "'orders"), "text 'orders-0'\ntext 'orders-1'");
    EXPECT_EQ(lines_with(map_of(15, 1), "'orders"), "text 'orders'");
    EXPECT_FALSE(box_of(map_of(15, 1), "log:orders-14").empty());
    EXPECT_EQ(lines_with(map_of(3'000, 1), "leads"), "text 'leads 0 of 3000'");
}

TEST_F(SceneTest, AStrokeFindsTheLinksThatItCrosses) {
    const Scene scene = map_at(timeline_, 265);
    const double y = box_of(scene, "link:1:1001").center().y;

    EXPECT_EQ(join(scene.crossed_by({{0, y}, {700, y}}), " "), "link:1:1001 link:1:1002");
    EXPECT_EQ(join(scene.crossed_by({{0, y}, {350, y}}), " "), "link:1:1001");
}

TEST_F(SceneTest, ALostMessageDoesNotCoverItsRetransmission) {
    trace::EventScript script;
    script.add(0, trace::broker, trace::kinds::NodeStarted{"b1", "broker", 1});
    script.add(0, trace::producer, trace::kinds::NodeStarted{"p1", "producer", 1});
    for (int i = 0; i < 2; ++i) {
        script.send(1, trace::producer, trace::broker, 0, trace::no_event);
        script.add(
            1,
            trace::producer,
            trace::kinds::MessageDropped{trace::producer.value(), true, 100 + i * 100, "cut"});
    }
    script.send(1, trace::producer, trace::broker, 0, trace::no_event);

    const Scene scene = map_at(trace::timeline_of(script.events()), 1);

    const Box lost = box_of(scene, "message:3");
    const Box again = box_of(scene, "message:7");
    EXPECT_FALSE(lost.empty());
    EXPECT_FALSE(lost.intersects(again));
    EXPECT_EQ(lines_with(scene, "'Produce lost'"), "text 'Produce lost'");
}

TEST_F(SceneTest, TheLaneShowsTheSyncedPart) {
    const Scene scene = lanes_at(timeline_, 599);

    EXPECT_EQ(lines_with(scene, "HW 30"), "text 'HW 30'");
    EXPECT_EQ(lines_with(scene, "end 30"), "text 'end 30'");
    EXPECT_EQ(lines_with(scene, "'synced"), "text 'synced to 21'");
    EXPECT_EQ(lines_with(scene, "page cache"), "text 'page cache only'");
    EXPECT_EQ(lines_with(scene, "c1"), "text 'c1: consumed up to 11'");
}

TEST_F(SceneTest, AnUnknownHighWatermarkIsShownAsUnknown) {
    trace::EventScript script;
    const PartitionIndex p{0};
    script.add(0, trace::broker, trace::kinds::NodeStarted{"b1", "broker", 1});
    script.add(1, trace::broker, trace::kinds::LogOpened{"old", p, Offset(0), Offset(5)});
    const Timeline timeline = trace::timeline_of(script.events());

    EXPECT_EQ(lines_with(lanes_at(timeline, 1), "HW ?"), "text 'HW ?'");
    EXPECT_EQ(lines_with(lanes_at(timeline, 1), "unknown"), "text 'unknown'");
    EXPECT_EQ(lines_with(map_at(timeline, 1), "HW "), "text 'end 5 · HW ?'");
}

TEST_F(SceneTest, TheLaneShowsPowerLossRecoveryAndLostRecords) {
    EXPECT_EQ(lines_with(lanes_at(timeline_, 600), "power lost"),
              "text '✕ power lost · tail uncertain: unsynced records may be lost'");
    EXPECT_EQ(lines_with(lanes_at(timeline_, 1050), "recovering"),
              "text '↻ recovering: every batch is checked'");
    const Scene after = lanes_at(timeline_, 1300);
    EXPECT_EQ(lines_with(after, "records lost"),
              "text '9 records lost, 9 of them acknowledged · an incomplete batch of 70 bytes was "
              "removed'");
    EXPECT_EQ(lines_with(after, "p1:"), "text 'p1: acknowledged up to 29'");
    EXPECT_EQ(lines_with(after, "torn"), "text 'torn'");
}

TEST(PositionTest, HasItsLabelInThePaneEvenIfItLiesBeyond) {
    Scene scene({300, 100});

    add_position(scene, {400, 50}, Color::produce, "p1: acknowledged up to 14");

    const Box label = scene.drawables().back().box;
    EXPECT_LE(label.x + label.width, 300);
}

TEST_F(SceneTest, LostCellsThatDoNotFitAreCounted) {
    const Timeline timeline = trace::timeline_of(trace::power_loss_events(60, 10));

    EXPECT_NE(lines_with(lanes_at(timeline, 3000, 600), "… +"), "");
    EXPECT_EQ(lines_with(lanes_at(timeline_, 1300), "… +"), "");
}

TEST_F(SceneTest, OldLostRecordsAreNotAlignedWithTheRow) {
    trace::Snapshot now = timeline_.after(timeline_.events().size());
    auto& log = now.replicas.edit().begin()->second.edit();
    const Offset first = log.lost.front().base;
    log.log_end = log.synced = log.high_watermark = Offset(900);
    log.recent.clear();

    const Scene scene = layout_lanes({now, now, {}, {800, 300}});

    EXPECT_EQ(first, Offset(21));
    EXPECT_EQ(lines_with(scene, "lost 2"), "text 'lost 21–29'");
    EXPECT_NE(lines_with(scene, "'29'"), "");
}

TEST_F(SceneTest, ALongTailIsShownAsBatches) {
    const Timeline timeline = trace::timeline_of(trace::power_loss_events(40, 10));
    const Scene scene = lanes_at(timeline, 1290);

    EXPECT_NE(lines_with(scene, "each cell is a batch"), "");
    EXPECT_EQ(lines_with(scene, "'27'"), "text '27'") << "the newest batch";
}

TEST_F(SceneTest, ALaneThatDoesNotFitIsNotDrawn) {
    trace::EventScript script;
    for (const char* topic : {"ledger", "orders"}) {
        script.add(0,
                   trace::broker,
                   trace::kinds::LogOpened{topic, PartitionIndex(0), Offset(0), Offset(9)});
    }
    const trace::Snapshot now = trace::timeline_of(script.events()).after(2);

    const Scene both = layout_lanes({now, now, {}, {800, 400}});
    const Scene first = layout_lanes({now, now, {}, {800, 200}});
    const Scene second = layout_lanes({.now = now, .size = {800, 200}, .skipped = 1});

    EXPECT_FALSE(box_of(both, "log:orders-0").empty());
    EXPECT_TRUE(box_of(first, "log:orders-0").empty());
    EXPECT_NE(lines_with(first, "scroll for"), "");
    EXPECT_FALSE(box_of(second, "log:orders-0").empty());
    EXPECT_TRUE(box_of(second, "log:ledger-0").empty());
}

TEST_F(SceneTest, InternalTopicsComeLast) {
    trace::EventScript script;
    const PartitionIndex p{0};
    script.add(0,
               trace::broker,
               trace::kinds::LogOpened{"__cluster_metadata", p, Offset(0), Offset(9)});
    script.add(0, trace::broker, trace::kinds::LogOpened{"orders", p, Offset(0), Offset(5)});
    const Timeline timeline = trace::timeline_of(script.events());

    const auto logs = logs_in_order(timeline.after(2));

    ASSERT_EQ(logs.size(), 2U);
    EXPECT_EQ(logs[0]->name.topic, "orders");
}

TEST(SentenceTest, NamesNodesAndApis) {
    const auto events = trace::power_loss_events(1, 1);
    trace::Snapshot names;
    for (const trace::Event& event : events)
        trace::apply(names, event);
    const auto said = [&](std::size_t at) { return sentence(events[at], names); };

    EXPECT_EQ(said(0), "“One broker, one producer.”");
    EXPECT_EQ(said(8), "sends Produce request to b1, 100 bytes");
    EXPECT_EQ(said(10), "orders-0 appends 0 to 2");
    EXPECT_EQ(said(12), "orders-0 high watermark 3");
    trace::EventScript script;
    script.add(0, no_node, trace::kinds::LinkChanged{trace::broker, trace::producer, "cut"});
    EXPECT_EQ(sentence(script.events()[0], names), "link from b1 to p1 is cut");
    EXPECT_EQ(time_text(at_ms(1250)), "1.250 000");
}

TEST(SentenceTest, EveryKindHasItsOwnSentence) {
    trace::EventScript script;
    for (const trace::KindType* type : trace::all_kinds()) {
        const auto fields = type->make();
        script.add(0, trace::broker, *type, trace::encode_fields(*type, fields.get()));
    }

    for (const trace::Event& event : script.events()) {
        const std::uint16_t number = event.kind.value();
        const std::string text = sentence(event, {});
        const std::string without_sentence =
            trace::kind_name(number) + " " + trace::fields_text(number, event.payload);
        EXPECT_NE(text, without_sentence);
        EXPECT_EQ(text.find('{'), std::string::npos) << text;
    }
}

}  // namespace
}  // namespace glasslog::gui
