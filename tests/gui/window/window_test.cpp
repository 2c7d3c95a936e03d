#include "gui/window/panes/events.hpp"
#include "tests/gui/window/window_lab.hpp"

#include <QAccessible>
#include <QClipboard>
#include <QFileDialog>
#include <QInputDialog>
#include <QLabel>
#include <QLineEdit>
#include <QListWidget>
#include <QMenu>
#include <QPlainTextEdit>
#include <QStatusBar>
#include <QTableView>
#include <QTemporaryDir>
#include <QTextBrowser>
#include <QToolButton>

#include <ranges>
#include <set>

namespace glasslog::gui {
namespace {

using ::testing::HasSubstr;

class WindowTest : public WindowLab {
protected:
    void open_recorded() { open(std::make_unique<ScriptedSource>(trace::power_loss_events())); }

    void open_calm() {
        open(test_simulator().run_text(calm_scenario));
        show(at_ms(3'000));
    }

    void type(const char* key, const QString& text) {
        press(key);
        qobject_cast<QInputDialog*>(dialog())->setTextValue(text);
        dialog()->accept();
        settle();
    }

    void choose_file(const char* key, const QString& path) {
        press(key);
        dialog()->findChild<QLineEdit*>("fileNameEdit")->setText(path);
        dialog()->accept();
        settle();
    }

    template <typename Widget>
    Widget& part_of(const char* pane) {
        return *window_->docks().pane(pane).findChild<Widget*>();
    }

    std::string labels() {
        QStringList texts;
        for (const QLabel* label : window_->findChildren<QLabel*>())
            texts << label->text();
        return texts.join('\n').toStdString();
    }

    // All that a command can change.
    std::string state() {
        const Answers* const answers = session().answers();
        const QWidget* const focus = QApplication::focusWidget();
        return fmt::format("{} {} {} {} {} {} {} {} {} {} {} {} {} {} {} {} {} {}",
                           exits_.size(),
                           session().count(),
                           session().is_playing(),
                           session().speed_index(),
                           session().has_stops,
                           session().bookmark.value_or(Instant()),
                           session().current(),
                           answers ? answers->prediction.value_or(9) : 9,
                           session().selected,
                           shown_panes(),
                           session().diagram_view({}).window.begin(),
                           session().diagram_view({}).shows_routine,
                           int(window_->theme()),
                           window_->scale(),
                           labels(),
                           window_->input().name().toStdString(),
                           window_->childAt(600, 300)->metaObject()->className() +
                               std::to_string(window_->childAt(600, 300)->width()),
                           focus == nullptr ? "" : focus->metaObject()->className());
    }

    void prepare(const std::string& command);
    void prepare_class(const std::string& command);
};

// At a question, in a branch of a branch, with the selection that the command needs.
void WindowTest::prepare(const std::string& command) {
    if (window_->input().name() != "leader-crash.scenario" || session().branches().size() > 40)
        open_lesson("leader-crash");
    window_->set_language(Language::english);
    const bool is_of_diagram = command.starts_with("diagram");
    window_->set_layout(command == "teach" || is_of_diagram ? Layout::debug : Layout::teach);
    window_->set_theme(command == "light" ? Theme::dark : Theme::light);
    window_->zoom(0);
    if (command == "fit") window_->zoom(0.9);
    session().play(false);
    session().set_speed(default_speed);
    session().switch_to(0);
    session().seek(session().run().stops().at(1).time);
    session().bookmark = at_ms(100);
    session().answers()->prediction.reset();
    const std::map<std::string, const char*> steps{{"restart", "crash b3"},
                                                   {"resume", "pause b3"},
                                                   {"heal", "cut b2 | b3"},
                                                   {"undo", "crash b2"}};
    if (steps.contains(command)) session().act({steps.at(command)});
    const bool is_of_link = command == "cut" || command == "clog" || command == "slow-link";
    session().selected = is_of_link ? "link:2:3" : command == "setting" ? "log:orders-0" : "node:3";
    if (is_of_diagram) session().selected = event_id("event", session().now().last);
    window_->setFocus();
    settle();
    prepare_class(command);
}

// With a hand-in, for the commands that need a class.
void WindowTest::prepare_class(const std::string& command) {
    Classroom& classroom = window_->classroom();
    classroom.close();
    if (!std::set<std::string>{"invite", "everybody", "hand-ins", "end-class"}.contains(command))
        return;
    ASSERT_TRUE(classroom.open("a page", 0));
    settle();
    for (const char* text : {"hello 0123456789abcdef", "branch 1\nbranch at 5ms crash b1"})
        classroom.room().receive({.text = text});
    settle();
}

TEST_F(WindowTest, EveryCommandHasAnEffectByItsKeyOrItsMenuEntry) {
    open_lesson("leader-crash");
    std::set<std::string> keys;
    const auto check = [&](const Command& command, const std::string& key) {
        prepare(command.name);
        const std::string before = state();
        QAction* const action = window_->action(command.name);
        ASSERT_TRUE(action->isEnabled()) << command.name << ": " << qPrintable(action->toolTip());
        key.empty() ? action->trigger()
                    : QTest::keySequence(window_.get(), QKeySequence(shown(key)));
        const bool is_playing = session().is_playing();
        QWidget* const opened = dialog() ? dialog() : QApplication::activePopupWidget();
        if (opened != nullptr) opened->close();
        settle();
        EXPECT_TRUE(opened != nullptr || is_playing || state() != before)
            << command.name << ' ' << key;
        EXPECT_EQ(session().problem(), "") << command.name;
        EXPECT_TRUE(key.empty() || keys.insert(key).second) << key;
        if (command.name == "blank") action->trigger();
    };

    for (const Menu& menu : command_menus()) {
        for (const Command& command : menu.sections | std::views::join) {
            // The store needs another lesson, leaving needs the screens, and unlocking a real
            // cluster: see lessons_test.cpp, shell/shell_test.cpp and live/debug_layout_test.cpp.
            const std::set<std::string> others{"quit", "dead-store", "back", "lessons", "unlock"};
            if (others.contains(command.name)) continue;
            if (command.keys.empty()) check(command, "");
            for (const std::string& key : split(command.keys, ' '))
                check(command, key);
        }
    }
}

TEST_F(WindowTest, UnsavedBranchesAreDiscardedOnlyOnRequest) {
    open_lesson("leader-crash");
    show(at_ms(3'000));
    type(":", "crash b1");

    press("N");
    dialog()->reject();
    settle();
    press("Ctrl+Q");

    EXPECT_EQ(session().branches().size(), 2U);
    EXPECT_TRUE(exits_.empty());
    EXPECT_TRUE(window_->isVisible());
    dialog()->accept();
    settle();
    EXPECT_FALSE(window_->isVisible());
}

TEST_F(WindowTest, TheNextLessonOpensOnTheStage) {
    open_lesson("leader-crash");

    press("N");

    EXPECT_EQ(exits_.at(0).lesson, "acks");
}

TEST_F(WindowTest, ReloadingKeepsTheStopAndClosesDialogs) {
    open_lesson("leader-crash");
    show(session().run().stops().at(1).time);
    press("V");

    window_->open(window_->input());
    settle();
    settle();

    EXPECT_EQ(dialog(), nullptr);
    EXPECT_EQ(session().lesson().number, 2U);
}

TEST_F(WindowTest, TheKeyOfADisabledCommandShowsTheReason) {
    open_calm();

    press("K");

    EXPECT_THAT(labels(), HasSubstr("Not available: click a node first."));
}

TEST_F(WindowTest, TheSheetOfKeysHasEveryCommand) {
    open_recorded();

    press("?");

    const QString sheet = dialog()->findChild<QTextBrowser*>()->toPlainText();
    for (const QAction* action : window_->actions())
        EXPECT_TRUE(sheet.contains(action->text())) << qPrintable(action->text());
}

TEST_F(WindowTest, EachLayoutHasItsPanes) {
    open_lesson("leader-crash");
    show(session().run().stops().front().time);

    press("F7");
    EXPECT_EQ(shown_panes(), "space-time logs inspector events metrics timeline");
    press("Ctrl+Shift+D");
    EXPECT_EQ(shown_panes(), "map logs inspector events metrics timeline");
    press("F11");
    EXPECT_EQ(shown_panes(), "logs lesson");
    EXPECT_EQ(window_->theme(), Theme::projector);
    press("1");
    EXPECT_EQ(shown_panes(), "map lesson");
    press("F8");
    EXPECT_EQ(shown_panes(), "map logs lesson");
    EXPECT_EQ(window_->theme(), Theme::print);
}

TEST_F(WindowTest, AClosedDockStaysClosed) {
    open_recorded();

    window_->docks().pane("logs").parentWidget()->close();
    show(at_ms(500));

    EXPECT_EQ(shown_panes(), "map lesson timeline");
    EXPECT_FALSE(window_->action("pane-logs")->isChecked());
}

TEST_F(WindowTest, AStrokeAcrossTheLinksOfAClientCutsThem) {
    open_calm();
    Canvas& map = canvas("map");
    const int y = map.place_of("node:5").top() - 30;

    QTest::mousePress(&map, Qt::LeftButton, {}, {5, y});
    QMouseEvent move(QEvent::MouseMove,
                     QPointF(map.width() - 5, y),
                     {},
                     Qt::NoButton,
                     Qt::LeftButton,
                     {});
    QApplication::sendEvent(&map, &move);
    QTest::mouseRelease(&map, Qt::LeftButton, {}, {map.width() - 5, y});
    settle();

    EXPECT_THAT(words("map"), HasSubstr("✂ cut"));
    press("H");
    EXPECT_TRUE(session().now().links->empty());
}

TEST_F(WindowTest, ABranchThatLosesRecordsIsShownBesideOneThatDoesNot) {
    open_calm();
    type(":", "clog leader(orders-0) | followers(orders-0)");
    show(at_ms(3'500));
    type(":", "crash leader(orders-0)");

    press("C");

    EXPECT_THAT(words("comparison"), ::testing::StartsWith("original\n✓ no property was violated"));
    EXPECT_THAT(words("comparison"), HasSubstr("acknowledged records were lost"));
    EXPECT_THAT(words("comparison"), HasSubstr("First difference: 3.001 s  fault: clog"));
    EXPECT_THAT(words("timeline"), HasSubstr("acknowledged records were lost"));
}

TEST_F(WindowTest, ASavedBranchThatFailsOpensAtItsViolation) {
    const QTemporaryDir directory;
    open_calm();
    session().act({"power-loss b1", "power-loss b2", "power-loss b3"});
    settle();
    choose_file("Ctrl+S", directory.filePath("mine"));
    const std::uint64_t hash = session().run().hash_before(Instant::never());

    choose_file("Ctrl+O", directory.filePath("mine.scenario"));
    window_->tick();

    EXPECT_EQ(session().run().hash_before(Instant::never()), hash);
    EXPECT_EQ(window_->docks().layout(), Layout::debug);
    const std::string why = part_of<QTextBrowser>("inspector").toPlainText().toStdString();
    EXPECT_THAT(why, HasSubstr("acknowledged records were lost"));
    EXPECT_THAT(why, HasSubstr("goes down: power loss"));
    EXPECT_THAT(words("space-time"), HasSubstr("acknowledged records were lost"));
    EXPECT_THAT(words("space-time"), HasSubstr("goes down: power loss"));
}

TEST_F(WindowTest, ADragScrollsTheDiagramAndAClickSelectsOrSeeks) {
    open_calm();
    press("F7");
    Canvas& diagram = canvas("space-time");
    const Instant top = session().diagram_view({}).window.begin();
    click("space-time", "node:1");

    QTest::mousePress(&diagram, Qt::LeftButton, {}, {200, 200});
    QMouseEvent move(QEvent::MouseMove, QPointF(200, 300), {}, Qt::NoButton, Qt::LeftButton, {});
    QApplication::sendEvent(&diagram, &move);
    QTest::mouseRelease(&diagram, Qt::LeftButton, {}, {200, 300});
    QTest::mouseClick(&diagram, Qt::LeftButton, {}, {10, 80});

    EXPECT_EQ(session().selected, "node:1");
    EXPECT_GT(session().time(), session().diagram_view({}).window.begin());
    EXPECT_LT(session().time(), top);
}

TEST_F(WindowTest, ALongMessageDoesNotSwellTheStatusBar) {
    open_calm();
    const int height = window_->statusBar()->height();

    window_->report(QString("expected a step\n").repeated(200));
    settle();

    EXPECT_LE(window_->statusBar()->height(), 2 * height);
    EXPECT_EQ(window_->width(), 1366);
}

TEST_F(WindowTest, ASettingOfAProducerIsChangedInABranch) {
    open_calm();
    click("map", "node:5");

    type("Shift+S", "set p1 acks=all");

    EXPECT_THAT(words("timeline"), HasSubstr("set p1 acks=all"));
}

TEST_F(WindowTest, ThePaletteOffersTheFaultsOfTheSelection) {
    open_calm();
    press("Ctrl+Shift+F");
    click("map", "node:1");
    const auto offered = [this] {
        QStringList names;
        for (QToolButton* button : window_->docks().pane("faults").findChildren<QToolButton*>()) {
            if (button->isVisible()) names << button->defaultAction()->objectName();
        }
        return names.join(' ').toStdString();
    };
    EXPECT_EQ(offered(), "crash power-loss stop pause isolate skew slow-disk full-disk");

    press("K");

    EXPECT_EQ(offered(), "restart undo");
}

TEST_F(WindowTest, FaultsAreDisabledForARecordedRun) {
    open_recorded();

    click("map", "node:1");

    EXPECT_EQ(window_->action("crash")->toolTip().toStdString(),
              "Not available: only a simulation can be changed; open a scenario.");
    EXPECT_THAT(labels(), HasSubstr("■ RECORDED"));
}

TEST_F(WindowTest, AMessageIsShownWithItsFieldsAndBytes) {
    open_calm();
    session().step(Direction::forward, [](const trace::Event& event) {
        const auto sent = trace::decode<trace::kinds::MessageSent>(event);
        return sent && sent->api_key == 0 && !sent->is_response;
    });

    session().go_to(session().now().last);
    settle();

    const auto& text = part_of<QPlainTextEdit>("message");
    ASSERT_TRUE(QTest::qWaitFor([&] { return text.toPlainText().contains("\n0000 "); }, 60'000));
    EXPECT_THAT(text.toPlainText().toStdString(), HasSubstr("\"acks\":1"));
}

TEST_F(WindowTest, AFilteredEventShowsItsTimeAndTheFaultBeforeIt) {
    open_recorded();
    press("/");
    QTest::keyClicks(QApplication::focusWidget(), "b1 truncates");
    settle();
    auto& table = part_of<QTableView>("events");
    ASSERT_EQ(table.model()->rowCount(), 1);

    QTest::mouseClick(table.viewport(), Qt::LeftButton, {}, {10, 5});

    EXPECT_EQ(session().time(), at_ms(1100));
    EXPECT_THAT(part_of<QTextBrowser>("inspector").toPlainText().toStdString(),
                HasSubstr("0.600 s b1: goes down: power loss"));
}

TEST_F(WindowTest, TheNarrationListsWhatHasHappenedSoFar) {
    open_recorded();
    press("Ctrl+Shift+N");

    show(at_ms(650));

    EXPECT_EQ(part_of<QListWidget>("narration").currentItem()->text().left(7), "0.600 s");
}

TEST_F(WindowTest, OpensACopiedLinkOfThePage) {
    open_recorded();
    QApplication::clipboard()->setText(
        "https://example.org/#s=from+acks%0Abranch+at+3s+crash+b2%0A");

    press("Ctrl+V");

    EXPECT_THAT(session().run().head().title.en, HasSubstr("What is a confirmation worth?"));
    EXPECT_EQ(session().run().head().changed_at, at_ms(3'000));
}

TEST_F(WindowTest, AnExerciseJudgesEachOffer) {
    open_lesson("exercises/stalled-link");

    click("lesson", "offer:0");
    press("End");
    EXPECT_EQ(session().result(),
              "✕ 3 acknowledged records were lost, also with orders: min.insync.replicas 2 → 3");

    press("Shift+B");
    press("End");
    EXPECT_EQ(session().result(), "✓ Solved with p1: acks 1 → all");
}

TEST_F(WindowTest, TheLanguageChangesWithoutLosingTheMoment) {
    open_recorded();
    show(at_ms(650));

    press("L");

    EXPECT_THAT(words("map"), HasSubstr("✕ sem energia"));
    EXPECT_EQ(window_->action("undo")->text(), "Desfazer");
    EXPECT_EQ(session().time(), at_ms(650));
}

TEST_F(WindowTest, EveryObjectIsInTheAccessibilityTreeAndReachedByKeys) {
    open_recorded();
    show(at_ms(265));
    QAccessibleInterface* const map = QAccessible::queryAccessibleInterface(&canvas("map"));
    const std::vector<std::string> ids = canvas("map").scene().ids();
    ASSERT_EQ(map->childCount(), std::ssize(ids));

    for (int i = 0; i < map->childCount(); ++i) {
        QTest::keyClick(&canvas("map"), Qt::Key_Down);
        EXPECT_EQ(session().selected, ids[std::size_t(i)]);
        EXPECT_TRUE(map->child(i)->state().focused);
        EXPECT_NE(map->child(i)->text(QAccessible::Name), shown(session().selected));
        EXPECT_FALSE(map->child(i)->text(QAccessible::Description).isEmpty());
    }
    map->child(0)->actionInterface()->doAction(QAccessibleActionInterface::pressAction());
    settle();
    EXPECT_EQ(session().selected, ids.front());
}

TEST_F(WindowTest, AnEventOfAnUnknownNodeAtTheEndOfTimeIsShown) {
    auto events = trace::power_loss_events();
    events.back().time = Instant::never();
    events.back().node = NodeId(77);
    open(std::make_unique<ScriptedSource>(events));
    session().selected = "node:77";

    press("End");

    EXPECT_EQ(session().time(), Instant::never());
}

TEST_F(WindowTest, ATimeAfterTheEndIsReported) {
    open_recorded();

    window_->load_until(at_ms(9'000));

    EXPECT_THAT(labels(), HasSubstr("The run ends before 9.000 s."));
}

TEST(EventModelTest, LateEventsMoveOnlyLaterRows) {
    const auto events = trace::power_loss_events(100, 7);
    std::vector<trace::Event> late;
    for (const std::size_t first : {0U, 1U}) {
        for (std::size_t i = first; i < events.size(); i += 2)
            late.push_back(events[i]);
    }
    Session session(std::make_unique<ScriptedSource>(late));
    EventModel model(session, nullptr);
    model.set_filter({}, true);
    int resets = 0;
    QObject::connect(&model, &QAbstractItemModel::modelReset, [&] { ++resets; });

    while (!session.branch().is_ended()) {
        session.receive(0);
        while (model.update()) {
        }
    }

    EXPECT_EQ(resets, 0);
    ASSERT_EQ(model.rowCount(), std::ssize(events));
    for (int row = 0; row < model.rowCount(); ++row)
        EXPECT_EQ(model.position(row), std::size_t(row));
}

}  // namespace
}  // namespace glasslog::gui

int main(int argc, char** argv) {
    if (!qEnvironmentVariableIsSet("QT_QPA_PLATFORM")) qputenv("QT_QPA_PLATFORM", "offscreen");
    const QApplication application(argc, argv);
    glasslog::gui::use_style();
    ::testing::InitGoogleTest(&argc, argv);
    return RUN_ALL_TESTS();
}
