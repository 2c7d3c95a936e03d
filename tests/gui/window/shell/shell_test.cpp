// The screens in a window of 1366x768, used by mouse, keyboard and screen reader.

#include "gui/window/shell/shell.hpp"

#include "core/base/encoding/form_encoding.hpp"
#include "gui/window/appearance.hpp"
#include "gui/window/paint/painter.hpp"
#include "gui/window/shell/script.hpp"
#include "gui/window/shell/view/panel_view.hpp"
#include "tests/support/web_client.hpp"

#include <QAbstractEventDispatcher>
#include <QAccessible>
#include <QAction>
#include <QApplication>
#include <QClipboard>
#include <QLineEdit>
#include <QMessageBox>
#include <QPlainTextEdit>
#include <QTemporaryDir>
#include <QTest>
#include <QTextBlock>
#include <QToolTip>
#include <QUrl>
#include <gmock/gmock.h>

#include <list>

namespace glasslog::gui {
namespace {

using ::testing::HasSubstr;

// Listing the lessons is most of the time of a test, so all tests share the list.
CourseFiles& listed_course() {
    static CourseFiles course{Simulator(GLASSLOG_BINARY)};
    return course;
}

class ShellTest : public ::testing::Test {
protected:
    ShellTest() {
        shell_.appearance = {};
        shell_.use_own_clock(false);
        shell_.resize(1366, 768);
        shell_.show();
        shell_.activateWindow();
        shell_.show_screens();
        settle();
    }

    ~ShellTest() override { use_language(Language::english); }

    static void settle() {
        QApplication::processEvents();
        QApplication::sendPostedEvents(nullptr, QEvent::DeferredDelete);
    }

    // Returns the error, or "".
    std::string play(const QString& steps) {
        const Success outcome = Script(shell_, {}).play(steps.split(','));
        shell_.use_own_clock(false);
        settle();
        return outcome ? "" : outcome.error().toStdString();
    }

    Screens& screens() { return shell_.show_screens(); }

    bool has(const std::string& id) { return screens().control(id) != nullptr; }

    const Control& control(const std::string& id) {
        CHECK(has(id), "no control {}", id);
        return *screens().control(id);
    }

    QRect place(const std::string& id) {
        const Box box = control(id).box;
        return screens().view_with(id)->place_of(box);
    }

    void click(const std::string& id) {
        const QPoint at = place(id).center();
        QTest::mouseClick(screens().view_with(id), Qt::LeftButton, {}, at);
        settle();
    }

    void key(Qt::Key code, Qt::KeyboardModifiers modifiers = {}) {
        QTest::keyClick(shell_.focusWidget(), code, modifiers);
        settle();
    }

    bool tab_to(const std::string& id) {
        for (int i = 0; i < 200 && screens().frame().focused != id; ++i)
            key(Qt::Key_Tab);
        return screens().frame().focused == id;
    }

    QAccessibleInterface* accessible(const std::string& id) {
        const Control& wanted = control(id);
        PanelView* const view = screens().view_with(id);
        return QAccessible::queryAccessibleInterface(view)->child(
            int(&wanted - view->controls().data()));
    }

    QPlainTextEdit& open_editor() {
        EXPECT_EQ(play("tab/1,script"), "");
        QPlainTextEdit& editor = *shell_.findChild<QPlainTextEdit*>();
        editor.setFocus();
        return editor;
    }

    int timer_count() {
        qsizetype count = 0;
        for (QObject* const object : shell_.findChildren<QObject*>())
            count += QAbstractEventDispatcher::instance()->registeredTimers(object).size();
        return int(count) + (screens().is_resting() ? 0 : 1);
    }

    CourseFiles& course_ = listed_course();
    Settings settings_{Memory::transient};
    Shell shell_{course_, settings_};
};

TEST_F(ShellTest, AClickPressesAControl) {
    click("tab/1");

    EXPECT_TRUE(control("tab/1").is_on);
    EXPECT_TRUE(has("undo"));
}

TEST_F(ShellTest, APointerThatLeavesAButtonBeforeItGoesUpDoesNotPressIt) {
    PanelView* const view = screens().view_with("tab/1");
    const QPoint away = place("tab/1").center() + QPoint(400, 0);
    QMouseEvent move(QEvent::MouseMove, away, view->mapToGlobal(away), {}, Qt::LeftButton, {});

    QTest::mousePress(view, Qt::LeftButton, {}, place("tab/1").center());
    QApplication::sendEvent(view, &move);
    QTest::mouseRelease(view, Qt::LeftButton, {}, away);

    EXPECT_FALSE(control("tab/1").is_on);
}

TEST_F(ShellTest, OnlyIconsAndDisabledControlsHaveToolTips) {
    ASSERT_EQ(play("tab/1"), "");
    const auto tip_of = [this](const std::string& id) {
        QHelpEvent help(QEvent::ToolTip, place(id).center(), {});
        QApplication::sendEvent(screens().view_with(id), &help);
        return QToolTip::text().toStdString();
    };

    EXPECT_EQ(tip_of("cut"), "");
    EXPECT_THAT(tip_of("play"), HasSubstr(control("play").name));
    EXPECT_THAT(tip_of("undo"), HasSubstr("nothing to undo"));
}

TEST_F(ShellTest, TheKeyboardAloneReachesTheWorkshop) {
    ASSERT_TRUE(tab_to("build"));

    key(Qt::Key_Return);

    EXPECT_TRUE(control("tab/1").is_on);
}

TEST_F(ShellTest, TheFocusIsScrolledIntoView) {
    shell_.resize(420, 500);
    settle();
    const PanelView& view = *screens().view_with("search");
    ASSERT_FALSE(view.rect().intersects(place("search")));

    ASSERT_TRUE(tab_to("search"));

    EXPECT_TRUE(view.rect().contains(place("search")));
}

TEST_F(ShellTest, TheWheelScrollsAPanelUpToItsTop) {
    shell_.resize(420, 500);
    settle();
    const int top = place("search").top();
    const auto turn = [this](int angle) {
        QWheelEvent wheel({50, 50}, {}, {}, {0, angle}, {}, {}, Qt::NoScrollPhase, false);
        QApplication::sendEvent(screens().view_with("search"), &wheel);
    };

    turn(-120);
    EXPECT_LT(place("search").top(), top);
    turn(1'200);
    EXPECT_EQ(place("search").top(), top);
}

TEST_F(ShellTest, TypingReplacesTheTextOfAField) {
    ASSERT_EQ(play("search=old,key=Tab"), "");

    click("search");
    QTest::keyClicks(shell_.focusWidget(), "the leader");

    EXPECT_EQ(control("search").value, "the leader");
    key(Qt::Key_Tab);
    EXPECT_EQ(shell_.findChild<QLineEdit*>(), nullptr);
}

TEST_F(ShellTest, ASecondClickLeavesTheFocusInAField) {
    click("search");
    click("search");

    EXPECT_EQ(shell_.focusWidget(), shell_.findChild<QLineEdit*>());
}

TEST_F(ShellTest, DraggingASliderMovesIt) {
    ASSERT_EQ(play("tab/1,focus=send/shop"), "");
    const std::string before = control("rate/shop").value;
    PanelView* const view = screens().view_with("rate/shop");
    const QRect rail = place("rate/shop");
    QMouseEvent move(QEvent::MouseMove, rail.center(), QPoint(), {}, Qt::LeftButton, {});

    QTest::mousePress(view, Qt::LeftButton, {}, {rail.left() + 3, rail.center().y()});
    QApplication::sendEvent(view, &move);
    QTest::mouseRelease(view, Qt::LeftButton, {}, rail.center());
    ASSERT_EQ(play("wait=1s"), "");

    EXPECT_NE(control("rate/shop").value, before);
    EXPECT_EQ(control("undo").refusal, "");
}

TEST_F(ShellTest, AFieldCountsBytes) {
    click("search");
    auto& field = *shell_.findChild<QLineEdit*>();
    const std::size_t bytes_max = control("search").typing.bytes_max;

    for (std::size_t i = 0; i < bytes_max; ++i)
        field.insert("ç");

    EXPECT_EQ(control("search").value.size(), bytes_max / 2 * 2);
    EXPECT_EQ(field.text().toStdString(), control("search").value);
}

TEST_F(ShellTest, TheEditorMarksTheLineOfAnError) {
    QPlainTextEdit& editor = open_editor();

    key(Qt::Key_End, Qt::ControlModifier);
    QTest::keyClicks(&editor, "crsh b1");

    EXPECT_EQ(control("editor").value, editor.toPlainText().toStdString());
    ASSERT_FALSE(editor.extraSelections().isEmpty());
    EXPECT_EQ(editor.extraSelections().front().cursor.block().text().toStdString(), "crsh b1");
}

TEST_F(ShellTest, TheEditorKeepsItsCursorWhenItsTextGrows) {
    QPlainTextEdit& editor = open_editor();
    key(Qt::Key_Home, Qt::ControlModifier);
    key(Qt::Key_Right);
    const std::string longer = control("editor").value + "# one more line\n";

    screens().act([&](App& app) { app.edit("editor", longer); });

    EXPECT_EQ(editor.toPlainText().toStdString(), longer);
    EXPECT_EQ(editor.textCursor().position(), 1);
    EXPECT_FALSE(editor.textCursor().hasSelection());
}

TEST_F(ShellTest, ANewTextInTheEditorIsNotSelected) {
    const QPlainTextEdit& editor = open_editor();
    EXPECT_FALSE(editor.textCursor().hasSelection());
    key(Qt::Key_End, Qt::ControlModifier);
    const std::string longer = control("editor").value + "# one more line\n";

    screens().act([&](App& app) { app.edit("editor", longer); });

    EXPECT_FALSE(editor.textCursor().hasSelection());
}

TEST_F(ShellTest, TabLeavesTheEditor) {
    const QPlainTextEdit& editor = open_editor();
    const QString text = editor.toPlainText();
    ASSERT_EQ(screens().frame().focused, "editor");

    key(Qt::Key_Tab);

    EXPECT_NE(screens().frame().focused, "editor");
    EXPECT_FALSE(editor.hasFocus());
    EXPECT_EQ(editor.toPlainText(), text);
}

TEST_F(ShellTest, EveryControlIsInTheAccessibilityTree) {
    open_editor();

    for (const Panel& panel : screens().frame().panels) {
        for (const Control& one : panel.controls) {
            const QAccessibleInterface* const found = accessible(one.id);
            EXPECT_EQ(found->text(QAccessible::Name).toStdString(), one.name);
            EXPECT_EQ(found->parent()->indexOfChild(found), &one - panel.controls.data()) << one.id;
        }
    }
    EXPECT_EQ(accessible("tab/1")->role(), QAccessible::RadioButton);
    EXPECT_TRUE(accessible("tab/1")->state().checked);
    EXPECT_TRUE(accessible("undo")->state().disabled);
    EXPECT_NE(accessible("editor")->textInterface(), nullptr);
}

TEST_F(ShellTest, AScreenReaderPressesAButtonAndHearsWhyAnotherOneIsDisabled) {
    accessible("build")->actionInterface()->doAction(QAccessibleActionInterface::pressAction());
    settle();
    accessible("undo")->actionInterface()->doAction(QAccessibleActionInterface::pressAction());
    settle();

    const QAccessibleInterface* const all = QAccessible::queryAccessibleInterface(&screens());
    ASSERT_EQ(all->child(0)->role(), QAccessible::Notification);
    EXPECT_EQ(all->child(0)->text(QAccessible::Name).toStdString(), "There is nothing to undo.");
}

TEST_F(ShellTest, NoTimerRunsInAPauseEvenWithACursorInTheEditor) {
    open_editor();
    shell_.use_own_clock(true);
    EXPECT_GT(timer_count(), 0);

    ASSERT_EQ(play("play,focus=editor,wait=2s"), "");
    shell_.use_own_clock(true);

    EXPECT_TRUE(QTest::qWaitFor([this] { return timer_count() == 0; }, 60'000));
}

TEST_F(ShellTest, DebugTakesTheAppearanceAndBringsItBack) {
    screens().act([](App& app) { app.set_appearance({Language::portuguese, Theme::light}); });
    ASSERT_EQ(play("tab/1,wait=1s,menu,menu/debug"), "");
    ASSERT_NE(shell_.debug(), nullptr);
    EXPECT_EQ(shell_.debug()->preferences().language, Language::portuguese);

    ASSERT_EQ(play("language,dark"), "");
    EXPECT_EQ(shell_.debug()->action("back")->iconText().toStdString(), "← Workshop");
    ASSERT_EQ(play("back"), "");

    EXPECT_EQ(shell_.debug(), nullptr);
    EXPECT_EQ(control("undo").name, "Undo");
    EXPECT_EQ(screens().frame().theme, Theme::dark);
}

TEST_F(ShellTest, ALessonThatEndsInDebugCountsAsFinished) {
    shell_.debug_lesson("leader-crash");
    settle();
    shell_.debug()->session().wait_for(Instant::never());
    shell_.debug()->refresh();
    settle();
    EXPECT_EQ(shell_.load("finished"), "");

    ASSERT_EQ(play("end,lessons"), "");

    EXPECT_EQ(shell_.debug(), nullptr);
    EXPECT_THAT(shell_.load("finished"), HasSubstr("leader-crash"));
}

TEST_F(ShellTest, AnExerciseCanHaveTheNameOfALesson) {
    ASSERT_EQ(play("part/14,lesson/exercises/blackout"), "");

    EXPECT_EQ(control("aside/title").name, "First watch what goes wrong. Then comes your task:");
}

TEST_F(ShellTest, InDebugAnExerciseWithTheNameOfALessonLeadsToTheNextExercise) {
    shell_.debug_lesson("exercises/blackout");
    settle();

    ASSERT_EQ(play("next-lesson"), "");

    EXPECT_EQ(screens().frame().lesson, "exercises/long-break");
}

TEST_F(ShellTest, ALessonAndAnExerciseAreFoundByTheirNumbers) {
    EXPECT_EQ(course_.find("1.4"), course_.find("textbook"));
    EXPECT_EQ(course_.find("14.4"), course_.find("exercises/blackout"));
    EXPECT_NE(course_.find("1.4"), nullptr);
    EXPECT_NE(course_.find("14.4"), nullptr);
}

TEST_F(ShellTest, AWholeClassVotesFromOneAddress) {
    shell_.class_port = 0;
    screens().act([](App& app) {
        app.open_scenario(
            "stage records\ncluster brokers 1\nat 500ms say \"Look.\"\n"
            "  ask \"Who?\" \"Ana\" \"* Bia\"\nafter 1s say \"Bia.\"\n  reveal\n");
    });
    ASSERT_EQ(play("wait=2s,key=Q"), "");
    const QUrl url(shown(control("invitation/address").name));
    const std::string path = url.path().toStdString();
    const auto port = std::uint16_t(url.port());

    std::list<WebClient> phones;
    for (std::size_t student = 0; student <= address_students_max; ++student) {
        ASSERT_THAT(WebClient(port, 2).get(path), HasSubstr("new WebSocket"));
        WebClient& phone = phones.emplace_back(port, 2);
        ASSERT_TRUE(phone.upgrade(path));
        phone.send(fmt::format("hello student{:09}", student));
        phone.send(fmt::format("vote 1 {}", student < 100 ? 0 : 1));
    }
    key(Qt::Key_Escape);
    const auto have_all_voted = [this] {
        return play("wait=40ms").empty() && control("turnout").name == "Phones: 300 · votes: 300";
    };
    ASSERT_TRUE(QTest::qWaitFor(have_all_voted, 60'000));
    key(Qt::Key_V);

    EXPECT_EQ(control("choice/0").value, "votes: 100");
    EXPECT_THAT(phones.front().receive_until("Who?"), HasSubstr(R"("right":null)"));
    ASSERT_EQ(play("invite,invitation/end"), "");
    EXPECT_EQ(phones.back().receive_until("Who?"), "");
}

TEST_F(ShellTest, TheTallyOutlastsAnotherLessonAndStaysClosed) {
    const auto open = [this](const std::string& title, std::size_t stop) {
        screens().act([title, stop](App& app) {
            app.open_lesson_text(
                "scenario \"" + title +
                    "\"\nstage records\ncluster brokers 1\nat 500ms say \"Look.\"\n"
                    "  ask \"Who?\" \"Ana\" \"* Bia\"\nafter 1s say \"Bia.\"\n  reveal\n",
                stop);
        });
        ASSERT_EQ(play("wait=2s"), "");
    };
    shell_.class_port = 0;
    open("One", 0);
    ASSERT_EQ(play("key=Q"), "");
    const QUrl url(shown(control("invitation/address").name));
    WebClient phone(std::uint16_t(url.port()), 2);
    ASSERT_TRUE(phone.upgrade(url.path().toStdString()));
    phone.send("hello student000000001");
    phone.send("vote 1 0");
    key(Qt::Key_Escape);
    const auto has_voted = [this] {
        return play("wait=40ms").empty() && control("turnout").name == "Phones: 1 · votes: 1";
    };
    ASSERT_TRUE(QTest::qWaitFor(has_voted, 60'000));
    open("One", 1);

    open("Two", 0);
    EXPECT_EQ(control("turnout").name, "Phones: 1 · votes: 0");
    open("One", 0);

    EXPECT_EQ(control("choice/0").value, "votes: 1");
    EXPECT_EQ(control("votes").name, "Vote again");
}

TEST_F(ShellTest, ClosingAsksFirstIfTheFolderOfTheDocumentsCannotBeWritten) {
    const QTemporaryDir home;
    ASSERT_TRUE(QFile(home.filePath("a-file")).open(QIODevice::WriteOnly));
    QSettings::setPath(QSettings::NativeFormat, QSettings::UserScope, home.path());
    qputenv("XDG_DATA_HOME", home.filePath("a-file").toUtf8());
    Settings settings(Memory::lasting);
    qunsetenv("XDG_DATA_HOME");
    Shell shell(course_, settings);
    shell.resize(1366, 768);
    shell.show();
    ASSERT_TRUE(Script(shell, {}).play({"tab/1", "add-broker"}));
    EXPECT_THAT(shell.show_screens().frame().announcement, HasSubstr("a-file"));

    EXPECT_FALSE(shell.close());

    const auto* const question = shell.findChild<QMessageBox*>();
    ASSERT_NE(question, nullptr);
    EXPECT_THAT(question->text().toStdString(), HasSubstr("is not saved"));
}

TEST_F(ShellTest, ALinkHasTheWholeScenario) {
    const std::string scenario = "scenario \"Açaí + 100% & #1\"\nstage records\n";

    shell_.share_scenario(scenario);

    EXPECT_EQ(scenario_in_link(QGuiApplication::clipboard()->text().toStdString()), scenario);
}

TEST_F(ShellTest, AFromLineIsReplacedByItsLesson) {
    const std::string expanded = course_.expanded("page.html#s=%23+mine%0Afrom+acks%0Aend+9s");

    EXPECT_EQ(expanded, *shell_.lesson_text("acks") + "end 9s");
    EXPECT_EQ(course_.expanded("from ../acks\n"), "from ../acks\n");
}

TEST_F(ShellTest, TheWordStageInATitleOrACommentIsNoStageLine) {
    EXPECT_FALSE(has_stage_line("scenario \"stage\"\n# stage records\n"));
    EXPECT_TRUE(has_stage_line(*shell_.lesson_text("restaurant")));
}

TEST_F(ShellTest, TheSameScriptGivesTheSamePicture) {
    const auto picture = [this] {
        Shell other(course_, settings_);
        Script script(other, {});
        other.resize(1366, 768);
        other.show();
        EXPECT_TRUE(script.play({"wait=3s"}));
        return other.grab().toImage();
    };

    EXPECT_TRUE(picture() == picture());
}

TEST_F(ShellTest, AScriptNamesTheKnownControls) {
    EXPECT_THAT(play("nothing"), HasSubstr("first-lesson"));
    EXPECT_THAT(play("wait=soon"), HasSubstr("expected a time"));
    EXPECT_THAT(play("build=3"), HasSubstr("only a field takes a text"));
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
