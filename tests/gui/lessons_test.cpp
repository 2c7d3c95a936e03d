// The lessons about replication and groups, with a real simulator process, in a window of 1366x768.

#include "gui/main_window.hpp"
#include "gui/model/language.hpp"
#include "gui/panes/canvas.hpp"
#include "tests/gui/describe.hpp"

#include <QApplication>
#include <QToolButton>
#include <gmock/gmock.h>

namespace glasslog::gui {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

class LessonTest : public ::testing::Test {
protected:
    ~LessonTest() override { delete qApp->findChild<QTranslator*>(); }

    void open(const std::string& lesson) {
        const std::string path = GLASSLOG_SOURCE_DIR "/scenarios/lessons/" + lesson + ".scenario";
        auto source = start_simulator(GLASSLOG_BINARY, path);
        CHECK(source.has_value());
        window_ = std::make_unique<MainWindow>(std::move(*source), QString());
        window_->fit({1366, 768});
        window_->show();
        window_->load_until({});
    }

    Session& session() { return window_->session(); }

    // Simulates the whole lesson, and returns the times of its sentences.
    std::vector<Instant> sentences() {
        window_->load_until(Instant::never());
        std::vector<Instant> out;
        for (const Mark& mark : session().marks()) {
            if (mark.kind == MarkKind::said) out.push_back(mark.time);
        }
        return out;
    }

    void show(Instant time) {
        session().seek(time);
        window_->refresh();
        QApplication::processEvents();
    }

    const Canvas& pane(const char* name) const {
        return *window_->findChild<Canvas*>(QObject::tr(name));
    }

    std::string words(const char* name) const { return pane(name).scene().words().toStdString(); }

    std::unique_ptr<MainWindow> window_;
};

class EveryLessonTest : public LessonTest, public ::testing::WithParamInterface<const char*> {};

INSTANTIATE_TEST_SUITE_P(Replication,
                         EveryLessonTest,
                         ::testing::Values("acks",
                                           "cut-off-leader",
                                           "leader-crash",
                                           "rolling-restart",
                                           "slow-follower",
                                           "unclean-election"));

TEST_P(EveryLessonTest, NamesItsPartition) {
    open(GetParam());

    EXPECT_EQ(session().focus().toStdString(), "orders-0");
}

TEST_F(LessonTest, ThePartitionIsShownAloneAndLarger) {
    open("leader-crash");

    show(sentences().front());

    EXPECT_FALSE(pane("Metadata quorum").isVisible());
    const Canvas& logs = pane("Partition logs");
    EXPECT_GT(logs.width(), 1.2 * logs.scene().size().width());
}

TEST_F(LessonTest, TheFirstKeyLeadsQuicklyToTheFirstSentence) {
    open("acks");

    session().go_on();
    for (int frame = 0; frame < 120 && session().is_playing(); ++frame) {
        session().advance(Duration::milliseconds(16));
        while (!session().is_answered() && !session().is_ended())
            session().receive(50);
    }

    EXPECT_TRUE(session().is_at_stop());
    EXPECT_EQ(session().command_refusal().toStdString(), "");
}

TEST_P(EveryLessonTest, AllTextsAreReadableAtEachSentence) {
    for (const char* language : {"en", "pt"}) {
        ASSERT_TRUE(use_language(language));
        open(GetParam());

        for (const Instant time : sentences()) {
            show(time);
            for (const char* name : {"Cluster", "Partition logs", "Time"})
                EXPECT_EQ(unreadable_texts(pane(name).scene()), "") << session().now().scenario->en;
        }
    }
}

TEST_F(LessonTest, TheLessonsAboutGroupsAreReadableInPortuguese) {
    ASSERT_TRUE(use_language("pt"));
    for (const char* lesson :
         {"group-sharing", "member-crash", "slow-member", "commit-order", "replay"}) {
        open(lesson);

        for (const Instant time : sentences()) {
            show(time);
            for (const char* name : {"Cluster", "Consumer groups", "Partition logs", "Time"})
                EXPECT_EQ(unreadable_texts(pane(name).scene()), "") << session().now().scenario->en;
        }
    }
}

TEST_F(LessonTest, ShowsTheRebalanceAndThenEachMemberWithItsPartitions) {
    open("group-sharing");

    show(sentences().at(1));
    EXPECT_THAT(words("Consumer groups"), HasSubstr("↻ rebalance"));

    show(sentences().back());
    EXPECT_THAT(words("Consumer groups"), Not(HasSubstr("↻ rebalance")));
    EXPECT_THAT(words("Consumer groups"), HasSubstr("c1\norders-0\nc2\norders-1\nc3\nidle"));
    EXPECT_THAT(words("Partition logs"), HasSubstr("orders-1"));
}

TEST_F(LessonTest, ShowsCommittedOffsetsAndLagUnderTheLog) {
    open("commit-order");

    show(sentences().at(2));

    EXPECT_THAT(words("Partition logs"), HasSubstr("billing: committed offset 100 · lag 10"));
    EXPECT_THAT(words("Partition logs"), HasSubstr("metrics: committed offset 110 · lag 0"));
}

TEST_F(LessonTest, ShowsARefusedCommitAndRepeatedRecords) {
    open("slow-member");

    show(sentences().back());

    EXPECT_THAT(words("Consumer groups"),
                HasSubstr("twice: 10\nlast refused commit: c1, UNKNOWN_MEMBER_ID"));
}

TEST_F(LessonTest, TheToolBarFitsInPortuguese) {
    ASSERT_TRUE(use_language("pt"));
    open("leader-crash");

    show({});

    for (const QToolButton* button : window_->findChildren<QToolButton*>())
        EXPECT_TRUE(button->text().isEmpty() || button->isVisible()) << qPrintable(button->text());
}

TEST_F(LessonTest, RequestsWithAcks0AreNotPending) {
    open("acks");

    show(sentences().at(1));

    EXPECT_THAT(words("Cluster"), Not(HasSubstr("in total")));
}

TEST_F(LessonTest, AMessageIsVisibleForManyFrames) {
    open("leader-crash");
    const Instant begin = sentences().front();
    std::map<QString, int> frames;

    for (int frame = 0; frame < 40; ++frame) {
        show(begin + Duration::milliseconds(16) * frame * speeds[default_speed] / 1000);
        for (const Drawable& one : pane("Cluster").scene().drawables()) {
            if (one.id.startsWith("message:")) ++frames[one.id];
        }
    }

    EXPECT_GE(std::ranges::count_if(frames, [](const auto& one) { return one.second >= 15; }), 4);
}

}  // namespace
}  // namespace glasslog::gui
