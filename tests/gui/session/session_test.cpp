#include "tests/gui/runs.hpp"

#include <QFile>
#include <QTemporaryDir>
#include <gmock/gmock.h>

namespace glasslog::gui {
namespace {

using ::testing::HasSubstr;

Session recorded(const std::vector<trace::Event>& events) {
    Session session(std::make_unique<ScriptedSource>(events));
    session.wait_for(Instant::never());
    return session;
}

// Stops at 100, 200 and 400 ms, and an hour later.
Session narrated() {
    trace::EventScript script;
    for (const int ms : {100, 200, 400, 3'600'400})
        script.add(ms, no_node, trace::kinds::Said{"at " + std::to_string(ms), {}});
    return recorded(script.events());
}

TEST(BranchOriginTest, KeepsItsAncestorsWhenAnotherBranchIsRemoved) {
    const auto parent_after_removal_of_2 = [](std::size_t parent) {
        Branch branch("",
                      std::make_unique<ScriptedSource>(std::vector<trace::Event>()),
                      {.parent = parent});
        branch.detach(2, {.parent = 0U});
        return branch.origin().parent;
    };

    EXPECT_EQ(parent_after_removal_of_2(1), 1U);
    EXPECT_EQ(parent_after_removal_of_2(2), 0U);
    EXPECT_EQ(parent_after_removal_of_2(3), 2U);
}

TEST(PlayingTest, SeekingPlayingAndSteppingShowTheSamePicture) {
    Session played = recorded(trace::power_loss_events());
    Session sought = recorded(trace::power_loss_events());
    Session stepped = recorded(trace::power_loss_events());
    const auto any = [](const trace::Event&) { return true; };
    played.has_stops = false;
    played.set_speed(real_speed);
    stepped.seek(Instant::never());

    for (played.play(true); played.is_playing(); played.advance(Duration::milliseconds(7))) {
        sought.seek(Instant::never());
        sought.seek(played.time());
        while (stepped.count() != played.count())
            stepped.step(stepped.count() < played.count() ? Direction::forward : Direction::back,
                         any);
        ASSERT_EQ(sought.now(), played.now());
        ASSERT_EQ(stepped.now(), played.now());
    }

    EXPECT_EQ(played.time(), played.run().edge());
}

TEST(PlayingTest, PausesAtEachStopAndNeedsSecondsForAnHour) {
    Session session = narrated();
    std::vector<Instant> stops;
    int frames = 0;

    while (session.time() < session.run().edge()) {
        for (session.go_on(); session.is_playing(); ++frames)
            session.advance(Duration::milliseconds(100));
        stops.push_back(session.time());
    }

    EXPECT_EQ(stops, (std::vector{at_ms(100), at_ms(200), at_ms(400), at_ms(3'600'400)}));
    EXPECT_LT(frames, 120);
}

TEST(PlayingTest, GoingOnWhilePlayingHurriesAndGoingBackReturns) {
    Session session = narrated();
    session.seek(at_ms(200));
    session.go_on();
    session.advance(Duration::milliseconds(10));
    EXPECT_EQ(session.time(), at_ms(201));

    session.go_on();
    session.advance(Duration::milliseconds(600));
    EXPECT_EQ(session.time(), at_ms(400));

    session.go_back();
    EXPECT_EQ(session.time(), at_ms(200));
}

TEST(PlayingTest, GoesToATimeAnEventOrAnOffset) {
    Session session = recorded(trace::power_loss_events());

    EXPECT_TRUE(session.go_to("0.25s"));
    EXPECT_EQ(session.time(), at_ms(250));
    EXPECT_TRUE(session.go_to("#9"));
    EXPECT_EQ(session.selected, "message:9");
    EXPECT_TRUE(session.go_to("orders-0@4"));
    EXPECT_EQ(session.time(), at_ms(138));
    for (const char* place : {"#99999", "orders-0@999", "orders@1", "soon", "@"})
        EXPECT_FALSE(session.go_to(place)) << place;
}

TEST(PlayingTest, ZoomsAroundATime) {
    Session session = recorded(trace::power_loss_events());

    session.zoom(0.5, at_ms(1300));

    EXPECT_EQ(session.time_view({}).begin, at_ms(650));
    session.zoom(3, at_ms(700));
    EXPECT_EQ(session.time_view({}).begin, Instant());
}

TEST(SourceTest, AGrowingFileIsReadContinuously) {
    const QTemporaryDir directory;
    const auto events = trace::power_loss_events();
    const auto bytes = trace::trace_file(events);
    QFile file(directory.filePath("run.trace"));
    ASSERT_TRUE(file.open(QIODevice::WriteOnly | QIODevice::Unbuffered));
    const auto half = static_cast<qint64>(bytes.size() / 2);
    const auto* const begin = reinterpret_cast<const char*>(bytes.data());
    file.write(begin, half);
    Session session(open_file(file.fileName().toStdString()));
    while (!session.run().header())
        session.receive(50);
    EXPECT_TRUE(session.run().events().empty()) << "the block is incomplete";

    file.write(begin + half, static_cast<qint64>(bytes.size()) - half);

    while (!session.branch().is_ended())
        session.receive(50);
    EXPECT_EQ(session.run().events(), events);
}

TEST(SourceTest, AFileThatIsNotATraceIsReported) {
    Session session(open_file(GLASSLOG_SOURCE_DIR "/README.md"));

    while (!session.branch().is_ended())
        session.receive(50);

    EXPECT_THAT(session.problem(), HasSubstr("not a trace"));
}

TEST(SourceTest, ASimulatorThatDiesIsReported) {
    const QTemporaryDir directory;
    QFile program(directory.filePath("glasslog"));
    ASSERT_TRUE(program.open(QIODevice::WriteOnly));
    program.write("#!/bin/sh\necho 'CHECK failed: x' >&2\nkill -ABRT $$\n");
    program.close();
    program.setPermissions(QFile::ReadOwner | QFile::ExeOwner);
    Session session(Simulator(program.fileName().toStdString()).run_text(calm_scenario));

    session.wait_for(Instant::never());

    EXPECT_THAT(session.problem(), HasSubstr("killed by signal 6"));
    EXPECT_THAT(session.problem(), HasSubstr("CHECK failed: x"));
}

// With real simulator processes.
class BranchTest : public ::testing::Test {
protected:
    BranchTest() { session_.wait_for(Instant::never()); }

    void act_at(std::int64_t ms, const std::vector<std::string>& steps) {
        session_.seek(at_ms(ms));
        session_.act(steps);
        session_.wait_for(Instant::never());
    }

    std::string rows() const {
        std::vector<std::string> names;
        for (const TimeRow& row : session_.time_view({}).rows)
            names.push_back(row.name);
        return join(names, " / ");
    }

    Session session_{test_simulator().run_text(calm_scenario), test_simulator()};
};

TEST_F(BranchTest, HasThePastOfItsParentAndKeepsTheParent) {
    const std::uint64_t original = session_.run().hash_before(Instant::never());

    act_at(3'000, {"crash b1"});

    EXPECT_EQ(session_.problem(), "");
    EXPECT_EQ(session_.time(), at_ms(3'001));
    EXPECT_EQ(session_.now().nodes->at(NodeId(1))->state, trace::NodeState::crashed);
    EXPECT_EQ(session_.run().events()[*session_.difference()].time, at_ms(3'001));
    session_.undo();
    EXPECT_EQ(session_.run().hash_before(Instant::never()), original);
    EXPECT_EQ(session_.now().nodes->at(NodeId(1))->state, trace::NodeState::up);
    session_.redo();
    EXPECT_EQ(session_.current(), 1U);
}

TEST_F(BranchTest, ActsAtTheEdgeContinueARowAndActsInThePastBeginOne) {
    act_at(3'000, {"crash b1"});
    act_at(3'500, {"restart b1"});
    EXPECT_EQ(rows(), "original / 1: crash b1, restart b1");

    act_at(3'200, {"crash b2"});

    EXPECT_EQ(rows(), "original / 1: crash b1, restart b1 / 2: crash b2");
    EXPECT_THAT(scenario_text(session_.branch().origin()),
                ::testing::EndsWith("branch   at 3001ms crash b1\nbranch   at 3201ms crash b2\n"));
}

TEST_F(BranchTest, ItsScenarioGivesTheSameRun) {
    act_at(3'000, {"cut b1 | b2", "set p1 acks=all"});
    act_at(3'400, session_.heal_steps());
    EXPECT_TRUE(session_.now().links->empty());
    EXPECT_TRUE(session_.heal_steps().empty());

    Session again(test_simulator().run_text(scenario_text(session_.branch().origin())));
    again.wait_for(Instant::never());

    EXPECT_EQ(again.run().events(), session_.run().events());
}

TEST_F(BranchTest, OnlyMarksOfTheCurrentRunLeadToEvents) {
    act_at(3'000, {"crash b1"});
    const auto mark_count = [this] {
        return std::ranges::count(layout_time(session_.time_view({900, 200})).ids(),
                                  "event",
                                  kind_in);
    };
    EXPECT_GT(mark_count(), 0);

    session_.undo();

    EXPECT_EQ(mark_count(), 0);
}

TEST_F(BranchTest, AnInvalidStepLeavesTheRunAsItIs) {
    act_at(3'000, {"crsh b1"});

    EXPECT_THAT(session_.problem(), HasSubstr("'crsh'; did you mean 'crash'?"));
    EXPECT_EQ(session_.branches().size(), 1U);
}

TEST_F(BranchTest, IsRefusedAfterTheEndAndForARealTrace) {
    session_.seek(Instant::never());

    EXPECT_EQ(session_.act_refusal(), "the scenario has ended; go back in time");
    EXPECT_EQ(narrated().act_refusal(), "only a simulation can be changed; open a scenario");
}

TEST_F(BranchTest, ARecordedRunWithAnotherPastIsReported) {
    const QTemporaryDir directory;
    trace::MemorySink sink;
    trace::TraceWriter writer(sink, *session_.run().header());
    for (const trace::Event& event : std::span(session_.run().events()).subspan(1))
        writer.add(event);
    writer.finish();
    QFile file(directory.filePath("other.trace"));
    ASSERT_TRUE(file.open(QIODevice::WriteOnly | QIODevice::Unbuffered));
    file.write(reinterpret_cast<const char*>(sink.bytes().data()), qint64(sink.bytes().size()));
    session_ = Session(open_file(file.fileName().toStdString()), test_simulator());
    while (!session_.branch().is_ended())
        session_.receive(50);

    act_at(3'000, {"crash b1"});

    EXPECT_THAT(session_.problem(), HasSubstr("The past of this branch differs"));
}

TEST(OriginTest, AnOfferReplacesTheTakenOneAndKeepsTheChangesOfTheExercise) {
    const std::string exercise = "offer  p1 acks=1\noffer  p1 acks=all\nchange p1 size 5\n";

    const std::string changed = with_change(exercise + "change p1 acks=1\n", "p1 acks=all");

    EXPECT_EQ(changed, exercise + "change p1 acks=all\n");
}

}  // namespace
}  // namespace glasslog::gui
