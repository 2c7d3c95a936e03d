// Lessons and stories in the layout Debug, with a real simulator process.

#include "gui/model/text/verdict.hpp"
#include "gui/scene/page_layout.hpp"
#include "gui/scene/quorum_layout.hpp"
#include "tests/gui/window/window_lab.hpp"

#include <QDir>
#include <QSpinBox>
#include <QToolBar>
#include <QToolButton>

namespace glasslog::gui {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

class LessonTest : public WindowLab {
protected:
    void show_stop(std::size_t index) { show(session().run().stops().at(index).time); }

    void expect_readable(const std::string& where) {
        for (const PaneSpec& spec : pane_specs()) {
            const auto* const picture = dynamic_cast<Canvas*>(&window_->docks().pane(spec.name));
            if (picture == nullptr || !picture->isVisible()) continue;
            EXPECT_EQ(unreadable_texts(picture->scene()), "") << where << ", " << spec.name;
        }
        EXPECT_EQ(window_->size(), QSize(1366, 768)) << where;
    }

    void expect_readable_stops(const std::string& name) {
        for (std::size_t stop = 0; stop < session().run().stops().size(); ++stop) {
            show_stop(stop);
            expect_readable(fmt::format("{}, stop {}", name, stop + 1));
        }
        show(session().run().story_end());
        expect_readable(name + ", end");
    }
};

TEST_F(LessonTest, AllTextsOfAllLessonsAreReadableInBothLanguages) {
    const std::vector<Lesson> lessons = list_lessons(test_simulator());
    ASSERT_GE(lessons.size(), 20U);

    for (const Lesson& lesson : lessons) {
        const std::string name = lesson.name.toStdString();
        open_lesson(name);
        expect_readable_stops(name);
        window_->set_language(Language::portuguese);
        expect_readable_stops(name);
        window_->set_layout(Layout::present);
        expect_readable_stops(name + ", presented");
    }
}

TEST_F(LessonTest, IsPlayedToItsVerdictByKeysAndMouse) {
    open_story("leader-crash");
    const auto press_and_watch = [this](const char* key) {
        press(key);
        play_out(session());
        settle();
    };
    press_and_watch("Space");
    press_and_watch("PgDown");
    EXPECT_THAT(words("lesson"), HasSubstr("Who chooses the new leader?"));

    click("lesson", "choice:0");
    press("V");
    QTest::keyClicks(dialog()->findChild<QSpinBox*>(), "7");
    dialog()->findChildren<QSpinBox*>()[1]->setValue(31);
    dialog()->accept();
    settle();
    EXPECT_THAT(words("timeline"), Not(HasSubstr("crash")));
    press_and_watch("R");

    EXPECT_THAT(words("lesson"), HasSubstr("A\n✕\n7\n"));
    EXPECT_THAT(words("lesson"), HasSubstr("B\n✓\n31\n"));
    EXPECT_THAT(words("logs"), HasSubstr("✕ crashed"));
    while (!session().is_at_end())
        press_and_watch("PgDown");
    EXPECT_THAT(words("lesson"), HasSubstr("✓ holds"));
    EXPECT_LT(session().time(), session().run().head().end) << "where all faults are healed";

    click("lesson", "command:twin");
    EXPECT_EQ(session().time(), Instant());
    press("End");
    EXPECT_THAT(words("lesson"), HasSubstr("\n✕ "));
    EXPECT_THAT(words("lesson"), Not(HasSubstr("line ")));
    EXPECT_THAT(words("timeline"), HasSubstr("\n✕ "));
}

TEST_F(LessonTest, AFrozenWatcherShowsWhichValuesItHasMissed) {
    open_lesson("watches");

    show_stop(3);

    EXPECT_THAT(words("zookeeper"), HasSubstr("has read 10, 20, 30, 40, 50"));
    EXPECT_THAT(words("zookeeper"), HasSubstr("has read 10, 20, 50"));
}

TEST_F(LessonTest, TheMapShowsUsersDenialsAndWhatAnEavesdropperReads) {
    open_lesson("acls");
    show_stop(3);
    EXPECT_THAT(words("map"), HasSubstr("User:ivo"));
    EXPECT_THAT(words("map"), HasSubstr("denied\nRead Topic:payroll"));

    open_lesson("scram");
    show_stop(1);
    EXPECT_THAT(words("map"), HasSubstr("tulip42"));
    EXPECT_THAT(words("map"), Not(HasSubstr("cactus7")));
}

TEST_F(LessonTest, TheMapShowsAttackersAndAnExpiredCertificateWhileTheyLast) {
    open_lesson("tls");
    EXPECT_THAT(words("map"), Not(HasSubstr("eavesdropper")));
    show_stop(1);
    EXPECT_THAT(words("map"), HasSubstr("eavesdropper"));
    show_stop(3);
    EXPECT_THAT(words("map"), HasSubstr("meddler"));

    open_lesson("certificate");
    show_stop(1);
    EXPECT_THAT(words("map"), HasSubstr("✕ certificate"));
    show_stop(4);
    EXPECT_THAT(words("map"), Not(HasSubstr("✕ certificate")));
}

TEST_F(LessonTest, AShareGroupShowsItsLocksAndArchivedRecords) {
    open_lesson("lock-timeout");
    show_stop(0);
    EXPECT_THAT(words("groups"), HasSubstr("0 · 1x\nleo 1.9 s"));

    open_lesson("poison-record");
    show_stop(3);
    EXPECT_THAT(words("groups"), HasSubstr("2 · 3x\narchived"));
}

TEST_F(LessonTest, ATieredLogShowsWhatIsOnlyInTheStore) {
    open_lesson("the-bill");

    show_stop(2);

    EXPECT_THAT(words("logs"), HasSubstr("only in the store"));
}

TEST_F(LessonTest, TheMenuTakesTheStoreDown) {
    open_lesson("the-bill");
    show_stop(1);

    window_->action("dead-store")->trigger();
    settle();
    show(at_ms(6'000));

    EXPECT_THAT(words("logs"), HasSubstr("segments in the store: 1,"));
    EXPECT_THAT(words("logs"), HasSubstr("✕ dead-store"));
}

TEST_F(LessonTest, NothingGivesTheAnswerAway) {
    open_story("leader-crash");
    EXPECT_THAT(words("lesson"), Not(HasSubstr(session().run().head().about.en.substr(0, 15))));
    show_stop(1);

    session().act({}, "copy");
    settle();
    QTest::mouseClick(&canvas("lesson"),
                      Qt::RightButton,
                      {},
                      canvas("lesson").place_of("command:reveal").center());

    EXPECT_THAT(words("timeline"), Not(HasSubstr("crash")));
    EXPECT_FALSE(session().is_playing());
}

TEST_F(LessonTest, ASavedBranchHasNoQuestionsAndItsFaultsCanBeHealed) {
    open_lesson("leader-crash");
    show_stop(0);
    session().act({"cut b1 | b2 as mine"});
    settle();

    open(test_simulator().run_text(scenario_text(session().branch().origin())));
    show_stop(1);

    EXPECT_EQ(session().lesson().question, nullptr);
    EXPECT_EQ(session().heal_steps(), std::vector<std::string>{"heal mine"});
}

TEST_F(LessonTest, TheProjectorShowsWhatAcksAllWaitsFor) {
    open_story("acks");
    press("F11");

    show_stop(2);

    EXPECT_EQ(shown_panes(), "logs lesson");
}

TEST_F(LessonTest, TheMapMarksAReplicaThatIsNotInSync) {
    open_lesson("slow-follower");
    std::string shown;

    for (const Stop& stop : session().run().stops()) {
        show(stop.time);
        shown += words("map");
    }

    EXPECT_THAT(shown, HasSubstr("✕ ISR"));
}

TEST(PageTest, ASampledClusterHasNoDisks) {
    gui::Run run;
    EXPECT_TRUE(view_of(run, {}, {}, {}).has_disks);

    run.is_sampled = true;

    EXPECT_FALSE(view_of(run, {}, {}, {}).has_disks);
}

TEST_F(LessonTest, ShowsOnlyThePanesThatItHasIntroduced) {
    open_lesson("leader-crash");
    show_stop(0);
    EXPECT_EQ(shown_panes(), "map logs lesson timeline");

    open_lesson("group-sharing");
    show_stop(1);
    EXPECT_THAT(shown_panes(), HasSubstr("groups"));
}

TEST_F(LessonTest, ShowsTheRebalanceAndThenEachMemberWithItsPartitions) {
    open_story("group-sharing");

    show_stop(1);
    EXPECT_THAT(words("groups"), HasSubstr("↻ rebalance"));

    show(session().run().stops().back().time);
    EXPECT_THAT(words("groups"), Not(HasSubstr("↻ rebalance")));
    EXPECT_THAT(words("groups"), HasSubstr("c1\norders-0\nc2\norders-1\nc3\nidle"));
    EXPECT_THAT(words("logs"), HasSubstr("orders-1"));
}

TEST_F(LessonTest, ShowsCommittedOffsetsAndLagUnderTheLog) {
    open_lesson("consumer-away");

    show_stop(3);

    EXPECT_THAT(words("logs"), HasSubstr("reports: committed offset 2 · lag 4"));
    EXPECT_THAT(words("logs"), HasSubstr("billing: committed offset 6 · lag 0"));
}

TEST_F(LessonTest, ShowsARefusedCommitAndRepeatedRecords) {
    open_lesson("slow-member");

    show(session().run().stops().back().time);

    EXPECT_THAT(words("groups"),
                HasSubstr("twice: 3\nlast refused commit: cook-1, UNKNOWN_MEMBER_ID"));
}

TEST_F(LessonTest, ShowsTheDuplicateOfAProducerWithoutIdempotence) {
    open_lesson("idempotence");

    show_stop(1);

    EXPECT_THAT(words("logs"), HasSubstr("bia\nR$50\nbia\nR$50\n"));
}

TEST_F(LessonTest, ShowsTheRejectedZombieAndWhoHasWrittenEachTransaction) {
    open_lesson("zombie");

    show_stop(3);

    EXPECT_THAT(words("transactions"),
                HasSubstr("rejected: EndTxn of payer · epoch 0, PRODUCER_FENCED"));
    EXPECT_THAT(words("logs"), HasSubstr("payer: aborted\nstandby: open"));

    show_stop(4);

    EXPECT_THAT(words("transactions"), HasSubstr("rejected earlier: EndTxn of payer"));
    EXPECT_THAT(words("map"), HasSubstr("payer\n3 acked\n⊘ fenced"));
    EXPECT_THAT(words("map"), HasSubstr("standby\n3 acked\n3 sent"));
}

TEST_F(LessonTest, ShowsWhoHasReadAbortedRecords) {
    open_lesson("read-committed");

    show_stop(2);
    EXPECT_THAT(words("map"), Not(HasSubstr("aborted")));
    EXPECT_THAT(words("logs"), HasSubstr("not consumed by all"));

    show_stop(3);
    EXPECT_THAT(words("map"), HasSubstr("display\n6 read\n2 aborted"));
    EXPECT_THAT(words("map"), Not(HasSubstr("4 read\n2 aborted")));
    EXPECT_THAT(words("logs"), HasSubstr("display: consumed up to 6"));
}

TEST_F(LessonTest, AConsumerMovesPastAnAbortedTransaction) {
    open_lesson("transaction");

    show_stop(2);
    EXPECT_THAT(words("transactions"), HasSubstr("CompleteCommit"));

    show_stop(4);
    EXPECT_THAT(words("logs"), HasSubstr("statement: consumed up to 5"));
    EXPECT_THAT(words("map"), Not(HasSubstr("aborted")));
}

TEST_F(LessonTest, TheProducersContinueIfAUserCrashesTheLeaderEarly) {
    open_story("idempotence");
    show_stop(1);

    session().act({"crash leader(orders-0)"});
    settle();
    press("End");

    EXPECT_THAT(words("map"), HasSubstr("p1\n3 acked"));
    EXPECT_THAT(words("map"), HasSubstr("p2\n3 acked"));
    EXPECT_THAT(words("map"), HasSubstr("reader\n6 read"));
}

TEST_F(LessonTest, TheTwinsOfTransactionsAndCompactionFailWithATranslatedSentence) {
    const std::pair<const char*, const char*> twins[] = {
        {"transaction", "✕ statement deveria receber 6 registros, mas recebeu 7"},
        {"zombie", "✕ bank deveria receber 3 registros, mas recebeu 6"},
        {"read-committed", "✕ um consumidor recebeu um registro abortado"},
        {"compaction", "✕ chaves na tabela de till: 1 em vez de 2"}};

    for (const auto& [name, result] : twins) {
        open_lesson(std::string("twins/") + name);
        window_->set_language(Language::portuguese);
        press("End");

        EXPECT_EQ(session().result(), result);
    }
}

TEST_F(LessonTest, EveryTwinFailsWithATranslatedSentence) {
    const QDir twins(GLASSLOG_SOURCE_DIR "/scenarios/lessons/twins");
    ASSERT_GE(twins.entryList(QDir::Files).size(), 42);

    for (const QFileInfo& twin : twins.entryInfoList(QDir::Files)) {
        open_lesson("twins/" + twin.baseName().toStdString());

        EXPECT_NE(outcome_text(session().run(), Language::portuguese),
                  outcome_text(session().run(), Language::english));
    }
}

TEST_F(LessonTest, TheTimelineNamesAFirstStartAndTheEndOfAPause) {
    open_lesson("restaurant");

    std::vector<std::string> texts;
    for (const Mark& mark : session().run().marks())
        texts.push_back(mark.text.en);

    EXPECT_EQ(join(texts, "; "),
              "pizza-chef starts; pasta-chef starts; pause pizza-chef; pizza-chef continues; "
              "salad-chef starts");
}

TEST_F(LessonTest, ShowsATableThatIsLostAndRebuiltFromACompactedLog) {
    open_lesson("compaction");

    show_stop(4);
    EXPECT_THAT(words("logs"), HasSubstr("table of till: empty"));
    EXPECT_THAT(words("logs"), Not(HasSubstr("committed")));

    show_stop(5);
    EXPECT_THAT(words("logs"), HasSubstr("value\ncake\nR$8\ntea\nR$5\njuice\nnull\n"));
    EXPECT_THAT(words("logs"), HasSubstr("table of till: cake=R$8, tea=R$5"));
}

TEST_F(LessonTest, ShowsTheCommittedOffsetsOfFourGroups) {
    open_story("four-readers");

    show(session().run().stops().back().time);

    for (const std::string group : {"billing", "mail", "reports", "shipping"})
        EXPECT_THAT(words("logs"), HasSubstr(group + ": committed offset 10"));
}

TEST_F(LessonTest, ShowsTheRepeatedRowsOfAConnectorAndTheTableOfItsSink) {
    open_lesson("connectors");

    show(session().run().stops().back().time);

    EXPECT_THAT(words("logs"), HasSubstr("davi\nManaus\neva\nRio\ndavi\nManaus\neva\nRio\n"));
    EXPECT_THAT(words("logs"),
                HasSubstr("table of sink: ana=Recife, bia=Natal, caio=Santos, davi=Manaus,"));
}

TEST_F(LessonTest, ShowsTheFieldsOrTheSchemaIdOfEachRecord) {
    open_lesson("schema-change");

    show_stop(1);
    EXPECT_THAT(words("logs"), HasSubstr("price=10\nbia\nprice=20\ncaio\ncost=10\n"));

    show_stop(4);
    EXPECT_THAT(words("logs"), HasSubstr("#1 10\nbia\n#1 20\n"));
}

TEST_F(LessonTest, TheRestartedControllerHasTheRecordsThatItMissed) {
    open_story("controller-failover");

    show_stop(4);

    EXPECT_THAT(words("quorum"), Not(HasSubstr("behind")));
}

TEST_F(LessonTest, NoControllerIsCommittedBeyondItsLogEnd) {
    open_story("controller-failover");
    const auto is_beyond = [](const auto& entry) {
        return entry.second->high_watermark > entry.second->log_end;
    };
    show_stop(3);

    while (std::ranges::none_of(*session().now().replicas, is_beyond))
        ASSERT_TRUE(session().step(Direction::forward, [](const trace::Event&) { return true; }));

    const auto log = std::ranges::find_if(*session().now().replicas, is_beyond)->second;
    EXPECT_THAT(layout_quorum(session().view({1200, 400})).words(),
                HasSubstr(fmt::format("committed below {}", log->log_end)));
}

TEST_F(LessonTest, ARecoveredBrokerIsNotFencedAtTheAnswer) {
    open_lesson("power-loss");

    for (const std::size_t stop : {2U, 5U}) {
        show_stop(stop);

        EXPECT_THAT(words("map"), Not(HasSubstr("fenced"))) << stop;
    }
}

TEST_F(LessonTest, AProducerThatContinuesHasNoWarning) {
    open_lesson("certificate");

    show_stop(4);

    EXPECT_THAT(words("map"), Not(HasSubstr("TLS fails")));
}

TEST_F(LessonTest, ARecordThatIsFinishedIsNotLocked) {
    open_lesson("queue-or-log");

    show_stop(2);
    EXPECT_THAT(words("groups"), HasSubstr("0 · 1x\nleo"));

    show_stop(3);
    EXPECT_THAT(words("groups"), Not(HasSubstr("0 · 1x\nleo")));
}

TEST_F(LessonTest, AStopShowsOnlyMessagesThatAreOnTheirWay) {
    open_lesson("restaurant");

    show_stop(0);

    EXPECT_THAT(words("map"), HasSubstr("farm\n1 acked"));
    EXPECT_EQ(lines_with(canvas("map").scene(), "message:"), "");
}

TEST_F(LessonTest, APausedPictureShowsNoResponseThatHasArrived) {
    open_lesson("restaurant");

    show(session().run().stops().front().time + Duration::milliseconds(5));

    for (const trace::MessagePicture& message : session().moving())
        EXPECT_TRUE(!message.is_response || session().now().in_flight->contains(message.key));
}

// The pantry is down while the farm sends three tomatoes.
class CrashedPantryTest : public LessonTest {
protected:
    void SetUp() override {
        open_lesson("restaurant");
        show_stop(5);
        show_stop(2);
        session().act({"crash pantry for 4s"});
        settle();
        press("End");
    }
};

TEST_F(CrashedPantryTest, ARetryDoesNotCountAsSent) {
    EXPECT_THAT(words("map"), HasSubstr("farm\n6 acked\n6 sent"));
}

TEST_F(CrashedPantryTest, TheTaskAndAllChefsStay) {
    EXPECT_THAT(words("lesson"), HasSubstr("Try: Switch"));
    EXPECT_THAT(words("map"), HasSubstr("salad-chef"));
}

TEST_F(LessonTest, TheToolBarFitsInPortuguese) {
    open_lesson("leader-crash");

    press("L");

    const auto* const bar = window_->findChild<QToolBar*>();
    EXPECT_LE(bar->sizeHint().width(), bar->width());
}

TEST_F(LessonTest, RequestsWithAcks0AreNotPending) {
    open_story("acks");

    show_stop(1);

    EXPECT_THAT(words("map"), Not(HasSubstr("in total")));
}

TEST_F(LessonTest, AMessageIsVisibleForManyFrames) {
    open_story("leader-crash");
    const Instant begin = session().run().stops().front().time;
    std::map<std::string, int> frames;

    for (int frame = 0; frame < 100; ++frame) {
        session().seek(begin + Duration::milliseconds(16) * frame * speeds[default_speed] / 1000);
        window_->refresh();
        for (const std::string& id : canvas("map").scene().ids())
            frames[id] += kind_in(id) == "message" ? 1 : 0;
    }

    EXPECT_GE(std::ranges::count_if(frames, [](const auto& one) { return one.second >= 15; }), 4);
}

TEST_F(LessonTest, ALargeClusterIsReadable) {
    open(test_simulator().run_file(GLASSLOG_SOURCE_DIR "/tests/gui/large.scenario"));

    show(at_ms(3'500));

    EXPECT_EQ(unreadable_texts(canvas("map").scene()), "");
    EXPECT_THAT(words("map"), HasSubstr("service"));
    EXPECT_FALSE(canvas("map").place_of("log:payments-49").isEmpty());
    click("map", "log:payments-49");
    EXPECT_THAT(words("logs"), ::testing::StartsWith("payments-49"));
}

}  // namespace
}  // namespace glasslog::gui
