#include "gui/workshop/limits.hpp"
#include "tests/gui/workshop/bench.hpp"

#include <gmock/gmock.h>

namespace glasslog::gui {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

constexpr const char* lines_about_a_branch = R"(cluster brokers b1 controllers 1
topic t
load p produce t rate 0/s
actor p "Farm"
actor c "Cook"
branch at 1s send p key "ana"
branch at 2s add load c consume t group g
eventually within 5s of 2s processed(g) == 1
expect acked(p) == 1
end at 3s
expect processed(g) == 1
)";

// Sends a record, and returns the time at which it has been stored.
Instant send_and_wait(Bench& bench, const std::string& key) {
    bench.make(gestures::Send{"shop", key, "1"});
    EXPECT_TRUE(bench.play_until([&] { return bench.keys_on("b1").ends_with(key); }));
    return bench.play(Duration::seconds(1))->now();
}

TEST(WorkshopHistory, UndoRemovesAllLinesOfAGestureAndRedoRestoresThem) {
    Bench bench;
    send_and_wait(bench, "ana");
    const std::string before = bench.steps();
    bench.make(gestures::AddBroker{});
    const std::string text = bench->text();
    EXPECT_EQ(bench.steps(), before + "add broker b2\nspread __consumer_offsets replicas 2\n");

    bench.settle()->undo();
    EXPECT_EQ(bench.catch_up().steps(), before);
    EXPECT_EQ(bench.model().brokers.size(), 1U);
    EXPECT_EQ(bench.keys_on("b1"), "ana");

    bench.play(Duration::seconds(1))->redo();
    EXPECT_EQ(bench.catch_up()->text(), text);
    EXPECT_FALSE(bench->can_redo());
    EXPECT_EQ(bench.difference_from_saved_run(), "");
}

TEST(WorkshopHistory, TheOldPictureStaysAndGesturesAreRefusedWhileItCatchesUp) {
    Bench bench;
    bench.settle().make(gestures::AddBroker{}).settle().make(gestures::AddBroker{}).settle();

    bench->undo();

    EXPECT_EQ(bench->catching_up(), 0.0);
    EXPECT_EQ(bench.model().brokers.size(), 3U);
    EXPECT_THAT(bench.refusal(gestures::AddTopic{}), HasSubstr("catching up"));
    bench->undo();
    EXPECT_EQ(bench.catch_up().model().brokers.size(), 1U);
}

TEST(WorkshopHistory, PlayingAfterARewindRepeatsTheLaterGestures) {
    Bench bench;
    const Instant past = send_and_wait(bench, "ana");
    const Instant edge = send_and_wait(bench, "bia");
    const std::uint64_t hash = bench->run().world().hash();

    bench->rewind(past);
    EXPECT_EQ(bench.catch_up().keys_on("b1"), "ana");
    EXPECT_FALSE(bench->is_playing());
    EXPECT_EQ(bench->edge(), edge);

    bench->rewind(edge);
    EXPECT_EQ(bench.catch_up()->run().world().hash(), hash);

    bench->rewind(past);
    bench->play(true);
    EXPECT_EQ(bench.settle().keys_on("b1"), "ana bia");
}

TEST(WorkshopHistory, AGestureInThePastBeginsABranchAndItsUndoReturnsToTheParent) {
    Bench bench;
    const Instant past = send_and_wait(bench, "ana");
    send_and_wait(bench, "bia");
    const std::string original = bench->text();

    bench->rewind(past);
    send_and_wait(bench.catch_up(), "caio");
    EXPECT_EQ(bench.keys_on("b1"), "ana caio");
    EXPECT_EQ(bench->branches(), (std::vector{Instant(), past}));

    bench->switch_to(0);
    EXPECT_EQ(bench.catch_up().keys_on("b1"), "ana bia");

    bench->switch_to(1);
    bench->undo();
    EXPECT_EQ(bench->branches().size(), 1U);
    EXPECT_EQ(bench.catch_up()->text(), original);

    bench->redo();
    EXPECT_EQ(bench->branch(), 1U);
    EXPECT_EQ(bench.settle().keys_on("b1"), "ana caio");
}

TEST(WorkshopHistory, TheNumberOfBranchesIsLimited) {
    Bench bench;
    const Instant start = bench->now();

    for (std::size_t i = 0; i < workshop::branches_max; ++i) {
        bench.make(gestures::SetAcks{"shop", Acks::none})->rewind(start);
        bench.catch_up();
    }

    EXPECT_THAT(bench.refusal(gestures::AddTopic{}), HasSubstr("12 branches"));
}

TEST(WorkshopHistory, ASavedTextOpensWithItsGesturesWhichCanBeUndone) {
    Bench first;
    send_and_wait(first, "ana");
    const std::string one_gesture = first.steps();
    first.make(gestures::AddBroker{}).play(Duration::seconds(1));

    Bench second(first->text());

    EXPECT_EQ(second->text(), first->text());
    EXPECT_EQ(second.keys_on("b1"), "ana");
    second->undo();
    EXPECT_EQ(second.steps(), one_gesture);
    second->undo();
    EXPECT_FALSE(second->can_undo());
}

TEST(WorkshopHistory, UndoTakesAlongTheLinesAboutWhatABranchAddsAndRedoRestoresThem) {
    Bench bench(lines_about_a_branch);
    const std::string text = bench->text();

    bench->undo();
    EXPECT_EQ(bench.catch_up().difference_from_saved_run(), "");
    EXPECT_THAT(bench->text(), Not(HasSubstr("Cook")));
    EXPECT_THAT(bench->text(), HasSubstr("Farm"));
    EXPECT_THAT(bench->text(), HasSubstr("expect acked(p) == 1"));

    bench->redo();
    EXPECT_EQ(bench.catch_up()->text(), text);
}

TEST(WorkshopHistory, AGestureBeforeABranchDropsTheLinesAboutWhatItAdds) {
    Bench bench(lines_about_a_branch);
    const std::string text = bench->text();
    bench->rewind(Instant() + Duration::milliseconds(1'500));

    bench.catch_up().make(gestures::AddTopic{}).catch_up();
    EXPECT_EQ(bench.difference_from_saved_run(), "");

    bench->undo();
    EXPECT_EQ(bench.catch_up()->text(), text);
}

TEST(WorkshopHistory, ReplacingTheTextCanBeUndoneAndAnErrorChangesNothing) {
    Bench bench;
    send_and_wait(bench, "ana");
    const std::string text = bench->text();

    const auto broken = bench->replace("cluster brokers b1\ntopik t\n");
    ASSERT_FALSE(broken);
    EXPECT_EQ(broken.error().line, 2);
    EXPECT_EQ(bench->text(), text);

    ASSERT_TRUE(bench->replace("cluster brokers 2 controllers 1\ntopic t\nload p produce t\n"));
    EXPECT_EQ(bench.catch_up().model().brokers.size(), 2U);

    bench->undo();
    EXPECT_EQ(bench.catch_up()->text(), text);
    EXPECT_EQ(bench.keys_on("b1"), "ana");
}

}  // namespace
}  // namespace glasslog::gui
