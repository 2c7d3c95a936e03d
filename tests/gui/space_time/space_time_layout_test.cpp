#include "gui/scene/space_time/space_time_layout.hpp"

#include "tests/core/trace/sample.hpp"
#include "tests/gui/describe.hpp"
#include "tests/gui/space_time/sessions.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <utility>

namespace glasslog::gui {
namespace {

namespace kinds = trace::kinds;
using ::testing::HasSubstr;
using ::testing::Not;

constexpr Size pane_size{544, 580};  // as in a window of 1366x768

// Also checks that all texts are inside the picture, and that none covers another.
Scene diagram_of(const Session& session, Size size = pane_size) {
    Scene scene = layout_space_time(session.diagram_view(size));
    std::vector<const Drawable*> texts;
    for (const Drawable& one : scene.drawables()) {
        if (one.shape != Shape::text) continue;
        EXPECT_TRUE(one.box.x >= 0 && one.box.right() <= size.width + 1) << one.text;
        for (const Drawable* other : texts) {
            EXPECT_FALSE(one.box.grown(-3).intersects(other->box.grown(-3)))
                << one.text << " covers " << other->text;
        }
        texts.push_back(&one);
    }
    return scene;
}

const Drawable& drawable_of(const Scene& scene, const std::string& id) {
    const auto found = std::ranges::find(scene.drawables(), id, &Drawable::id);
    CHECK(found != scene.drawables().end(), "no {}", id);
    return *found;
}

trace::EventScript two_nodes() {
    trace::EventScript script;
    script.add(0, trace::broker, kinds::NodeStarted{"b1", trace::NodeRole::broker, 1});
    script.add(0, trace::producer, kinds::NodeStarted{"p1", trace::NodeRole::producer, 1});
    return script;
}

TEST(SpaceTimeTest, AnArrowLeadsFromTheSendingToTheDelivery) {
    trace::EventScript script = two_nodes();
    const auto request = script.send(100, trace::producer, trace::broker, 0, trace::no_event);
    const auto arrival = script.deliver(150, trace::producer, trace::broker, request);
    const auto response = script.send(200, trace::broker, trace::producer, 0, arrival);
    script.deliver(250, trace::broker, trace::producer, response);
    const Session session = session_of({.events = script.events()});
    const DiagramFrame frame(session.diagram_view(pane_size));

    const Scene scene = diagram_of(session);

    const Drawable& there = drawable_of(scene, event_id("message", request));
    EXPECT_EQ(there.points.front(), Point(*frame.x_of(trace::producer), frame.y_of(at_ms(100))));
    EXPECT_NEAR(there.points.back().x, *frame.x_of(trace::broker), 7);
    EXPECT_NEAR(there.points.back().y, frame.y_of(at_ms(150)), 3);
    EXPECT_EQ(there.look.dash, Dash::solid);
    EXPECT_EQ(drawable_of(scene, event_id("message", response)).look.dash, Dash::dashed);
    EXPECT_EQ(scene.hit(there.box.center()), there.id);
    EXPECT_THAT(scene.words(), HasSubstr("Produce"));
}

TEST(SpaceTimeTest, ALostMessageEndsInACrossBetweenTheLanes) {
    trace::EventScript script = two_nodes();
    const auto request = script.send(100, trace::producer, trace::broker, 0, trace::no_event);
    script.add(110,
               trace::producer,
               kinds::MessageDropped{trace::producer.value(), true, 100, "cut"});
    const Session session = session_of({.events = script.events()});

    const Scene scene = diagram_of(session);

    const Drawable& line = drawable_of(scene, event_id("message", request));
    EXPECT_GT(line.box.x, *DiagramFrame(session.diagram_view(pane_size)).x_of(trace::broker) + 40);
    EXPECT_EQ(std::ranges::count_if(scene.drawables(),
                                    [&](const Drawable& one) {
                                        return one.id.empty() && one.look.line == Color::trouble &&
                                               one.box.contains(line.points.back());
                                    }),
              2);
}

TEST(SpaceTimeTest, ARealTraceHasArrowsForTheRequestsThatItsServersReport) {
    trace::EventScript script = two_nodes();
    script.add(1, trace::broker, kinds::ConnectionOpened{7, no_node, trace::broker, "", ""});
    script.add(2, trace::broker, kinds::ClientNamed{7, "kcat"});
    const auto request = script.add(100, trace::broker, kinds::RequestReceived{7, 1, 0, 9, 50});
    script.add(200, trace::broker, kinds::RequestAnswered{7, 1, 0, 6});

    const Scene scene = diagram_of(session_of({.events = script.events()}));

    EXPECT_EQ(drawable_of(scene, event_id("request", request)).box.height, 0);
    EXPECT_THAT(scene.words(), HasSubstr("kcat"));
    EXPECT_THAT(scene.words(), HasSubstr("NOT_LEADER_OR_FOLLOWER"));
}

TEST(SpaceTimeTest, TheTraceOfAClientMayArriveAfterThatOfItsServer) {
    trace::EventScript script = two_nodes();
    script.add(1, trace::producer, kinds::ConnectionOpened{7, trace::producer, no_node, "", ""});
    script.add(2, trace::broker, kinds::ConnectionOpened{7, no_node, trace::broker, "", ""});
    script.add(3, trace::broker, kinds::ClientNamed{7, "shop"});
    script.add(100, trace::broker, kinds::RequestReceived{7, 1, 0, 9, 50});
    gui::Run run;

    for (const NodeId node : {trace::broker, trace::producer}) {
        std::vector<trace::Event> file = script.events();
        std::erase_if(file, [node](const trace::Event& event) { return event.node != node; });
        ASSERT_TRUE(run.append(std::move(file)));
    }
    run.settle();

    ASSERT_EQ(run.traffic().all().size(), 1U);
    EXPECT_EQ(run.traffic()[0].from, trace::producer);
}

TEST(SpaceTimeTest, HidingTheRoutineKeepsTheFetchesThatBringRecords) {
    Session session = story_session("high-watermark");
    session.seek(at_ms(2'000));
    const Scene all = diagram_of(session);

    session.press(diagram_button::routine);

    const Scene notable = diagram_of(session);
    EXPECT_LT(notable.ids().size(), all.ids().size());
    EXPECT_THAT(notable.words(), Not(HasSubstr("Heartbeat")));
    const auto read = std::ranges::find_if(session.run().events(), [](const trace::Event& event) {
        return event.time > at_ms(2'000) && trace::decode<kinds::RecordConsumed>(event);
    });
    const Causes causes = causes_of(session.run(), read->id);
    const Traffic& traffic = session.run().traffic();
    EXPECT_FALSE(traffic.find(session.run().events()[causes.messages.back()])->is_routine);
    session.go_to(read->id);
    session.press(diagram_button::causes);
    EXPECT_TRUE(diagram_of(session).box_of(session.selected));
}

TEST(SpaceTimeTest, APausedDiagramGivesTheMessagesOfABurstRoom) {
    Session session = story_session("high-watermark");

    session.seek(at_ms(2'000));

    const Scene scene = diagram_of(session);
    const Traffic& traffic = session.run().traffic();
    const Passage& next =
        traffic[traffic.sent_between(traffic.notable(), at_ms(2'000), Instant::never()).front()];
    EXPECT_LT(next.ended - next.sent, Duration::milliseconds(2));
    EXPECT_GT(drawable_of(scene, event_id("message", next.event)).box.height, 10);
}

TEST(SpaceTimeTest, AFailureOpensWithItsStoryInOrder) {
    Session session = story_session("twins/acks");

    session.go_to_failure();

    const Scene scene = diagram_of(session);
    for (const char* text : {"clog", "goes down", "leads orders-0", "truncated", "are missing"})
        EXPECT_THAT(scene.words(), HasSubstr(text));
    double y = 0;
    for (const std::size_t step : session.diagram_view(pane_size).causes.steps) {
        const Box disc = drawable_of(scene, event_id("event", session.run().events()[step].id)).box;
        EXPECT_GE(disc.y, std::exchange(y, disc.y));
    }
}

TEST(SpaceTimeTest, TheStoriesOfOtherFailuresCanBeReadInAnyPane) {
    for (const std::string name : {"unclean-election", "fencing-token", "member-crash"}) {
        Session session = simulated_session(lesson_path("twins/" + name));
        session.go_to_failure();

        for (const Size size : {pane_size, Size{340, 400}, Size{1366, 580}}) {
            const Scene scene = diagram_of(session, size);
            EXPECT_TRUE(scene.box_of(session.selected)) << name;
        }
    }
}

TEST(SpaceTimeTest, AnElectionFillsTheDiagramWithItsVotes) {
    Session session = story_session("znode-election");

    session.seek(session.run().elections().won().at(1).end - Duration::milliseconds(12));

    const Scene scene = diagram_of(session);
    for (const char* text : {"timer fires", "pre-vote?", "✓ vote", "elected, epoch 2"})
        EXPECT_THAT(scene.words(), HasSubstr(text));

    // Two voters ask for pre-votes at once, so the labels of all the answers need more room.
    session.zoom_diagram(0.5, 1.0 / 3);
    const Scene closer = diagram_of(session);
    for (const char* text : {"timer fires", "✓ pre-vote", "\nvote?", "elected, epoch 2"})
        EXPECT_THAT(closer.words(), HasSubstr(text));
}

TEST(SpaceTimeTest, ANodeThatIsCutOffStandsBesideAWall) {
    Session session = story_session("cut-off-controller");
    session.seek(at_ms(5'000));

    session.press(diagram_button::spread);
    session.zoom_diagram(20, 0.5);

    const Scene scene = diagram_of(session);
    EXPECT_THAT(scene.ids(), ::testing::Contains(::testing::StartsWith("link:")));
}

TEST(SpaceTimeTest, ALessonDoesNotShowItsFuture) {
    Session seen = story_session("controller-failover");
    Session fresh = session_of({.events = seen.run().events(), .header = seen.run().header()});

    for (Session* session : {&seen, &fresh})
        session->seek(session->run().stops().at(1).time);

    EXPECT_THAT(diagram_of(seen).words(), HasSubstr("goes down"));
    EXPECT_THAT(diagram_of(fresh).words(), Not(HasSubstr("goes down")));
}

TEST(SpaceTimeTest, TheDrawablesDoNotGrowWithTheRun) {
    trace::EventScript script = two_nodes();
    for (std::int64_t i = 0; i < 10'000; ++i)
        script.produce(i * 20, i * 3, false);
    Session session = session_of({.events = script.events()});

    session.zoom_diagram(1e9, 0);

    const Scene scene = diagram_of(session);
    EXPECT_GE(session.diagram_view(pane_size).window.end(), session.run().edge());
    EXPECT_LT(scene.drawables().size(), 1'000U);
    EXPECT_THAT(scene.words(), HasSubstr("Zoom in to see every message"));
}

TEST(TimeWindowTest, ZoomingKeepsTheInstantUnderThePointer) {
    TimeWindow window = TimeWindow::stretched({at_ms(1'000), at_ms(1'001), at_ms(9'000)});
    const Instant pointed_at = window.time_at(0.3);
    EXPECT_NEAR(window.part_at(at_ms(1'001)), 0.5, 1e-9);

    window.zoom(0.25, 0.3, at_ms(10'000));

    EXPECT_NEAR(window.part_at(pointed_at), 0.3, 1e-5);
    EXPECT_LT(window.end(), at_ms(1'001));
}

}  // namespace
}  // namespace glasslog::gui
