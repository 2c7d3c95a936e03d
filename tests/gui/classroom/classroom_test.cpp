// The real window with phones on loopback.

#include "tests/gui/window/window_lab.hpp"
#include "tests/support/web_client.hpp"

#include <QLabel>
#include <QUrl>

#include <future>

namespace glasslog::gui {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

constexpr int student_count = 60;
constexpr std::size_t class_page_bytes = 3'000'000;

// At the first question of a lesson, with an open class.
class ClassroomTest : public WindowLab {
protected:
    ClassroomTest() {
        open_story("leader-crash");
        show(session().run().stops().at(1).time);
        CHECK(window_->classroom().open(std::string(class_page_bytes, 'x'), 0).has_value());
        const QUrl url(shown(window_->classroom().url("127.0.0.1")));
        port_ = std::uint16_t(url.port());
        path_ = url.path().toStdString();
        settle();
    }

    // Runs `work` for each student in a thread of its own, while the window draws its frames.
    void together(int count, const std::function<void(int)>& work) {
        std::vector<std::future<void>> running;
        for (int student = 0; student < count; ++student)
            running.push_back(std::async(std::launch::async, work, student));
        for (const std::future<void>& one : running) {
            while (one.wait_for(std::chrono::seconds(0)) != std::future_status::ready)
                QApplication::processEvents(QEventLoop::WaitForMoreEvents);
        }
        window_->tick();
    }

    // Connects again, and returns the status of the student.
    std::string enter(int student) {
        WebClient& phone = phones_[student].emplace(port_, 2 + student);
        EXPECT_TRUE(phone.upgrade(path_));
        phone.send(fmt::format("hello student{:09}", student));
        return phone.receive_until(R"("type":"you")");
    }

    // Returns the reply. The views before it must not have a tally.
    std::string ask(int student, const std::string& message) {
        phones_[student]->send(message);
        std::string reply;
        while (!(reply = phones_[student]->receive().value_or("")).empty() &&
               reply.starts_with(R"({"type":"view")"))
            EXPECT_THAT(reply, HasSubstr(R"("tally":null)"));
        return reply;
    }

    bool has_label(const QString& part) {
        return std::ranges::any_of(window_->findChildren<QLabel*>(),
                                   [&](const QLabel* one) { return one->text().contains(part); });
    }

    void send_rubbish(int student);

    std::uint16_t port_ = 0;
    std::string path_;
    std::optional<WebClient> phones_[student_count];
    std::optional<WebClient> stalled_[student_count];  // they stay connected
};

// On a second connection.
void ClassroomTest::send_rubbish(int student) {
    WebClient& client = stalled_[student].emplace(port_, 2 + student);
    const int kind = student % 8;
    if (kind == 0) return client.write("GET /c/aaaaaaaaaa HTTP/1.1\r\n\r\n");
    if (kind == 1) return client.write("GET /c/");
    if (kind == 2) return client.write("GET " + path_ + " HTTP/1.1\r\n\r\n");  // and never reads
    EXPECT_TRUE(client.upgrade(path_));
    if (kind == 3) client.send(std::string(60'000, 'x'));
    if (kind == 4) client.send("vote 1 0", WebClient::binary);
    if (kind == 5) client.send("vote 1 0");  // without hello
    if (kind == 6) client.write(std::string(100, '\xFF'));
    if (kind == 7) client.send(fmt::format("hello student{:09}", student));
    for (int i = 0; kind == 7 && i < 1'000; ++i)
        client.send("vote 1 99");
    EXPECT_EQ(client.receive_until("no such text"), "");
}

TEST_F(ClassroomTest, SixtyStudentsTakePartWhileTheLessonPlays) {
    session().set_speed(0);  // the answer is many minutes away
    session().play(true);

    together(student_count, [this](int student) {
        EXPECT_GT(WebClient(port_, 2 + student).get(path_).size(), class_page_bytes);
        EXPECT_THAT(enter(student), HasSubstr(R"("question":1,"choice":-1)"));
        EXPECT_THAT(ask(student, "vote 1 3"), HasSubstr(R"("choice":3)"));
        send_rubbish(student);
        if (student % 2 == 0) {
            EXPECT_THAT(enter(student), HasSubstr(R"("choice":3)"));
        }
        if (student >= 6) ask(student, fmt::format("vote 1 {}", student % 3));
        EXPECT_THAT(ask(student, "branch 1\nbranch at 5ms say \"boo\""), HasSubstr("refused"));
        const std::string line = fmt::format("branch at 1500ms crash b{}", student < 40 ? 2 : 3);
        EXPECT_THAT(ask(student, "branch 1\n" + line), HasSubstr("accepted"));
    });

    EXPECT_TRUE(session().is_playing());
    EXPECT_THAT(session().answers()->votes, ElementsAre(18, 18, 18, 6));
    EXPECT_TRUE(has_label("Phones: 60 · votes: 60 · handed in: 60"));
    EXPECT_THAT(words("lesson"), HasSubstr("Votes counted: 60"));
    EXPECT_THAT(words("lesson"), ::testing::Not(HasSubstr("18")));
    EXPECT_EQ(window_->classroom().room().hand_ins().front().count, 40U);
    press("R");
    play_out(session());
    settle();
    together(student_count, [this](int student) {
        EXPECT_THAT(phones_[student]->receive_until(R"("tally":[)"), HasSubstr("[18,18,18,6]"));
    });
    EXPECT_THAT(words("lesson"), HasSubstr("18"));
    press("Shift+Q");
    for (std::optional<WebClient>& phone : phones_)
        EXPECT_EQ(phone->receive_until(R"("type":"end")"), R"({"type":"end"})");
    EXPECT_EQ(window_->classroom().room().hand_in_count(), 0U);
}

TEST_F(ClassroomTest, TheTeacherOpensAHandInForAllBesideItsRun) {
    press("E");
    ASSERT_TRUE(has_label("Playing: 0"));
    together(1, [this](int student) {
        enter(student);
        ask(student,
            "branch 1\nbranch at 1500ms cut b1 | others as f7\nbranch at 1600ms set p1 acks=1");
    });
    session().act({"crash b2"});
    settle();

    press("I");
    dialog()->accept();
    settle();

    EXPECT_EQ(session().problem(), "");
    EXPECT_EQ(session().name_of(session().current()),
              "1.500 s cut b1 | others, 1.600 s set p1 acks=1");
    EXPECT_EQ(session().time(), at_ms(1'500));
    EXPECT_EQ(session().other(), 0U);
    together(1, [this](int student) {
        EXPECT_NE(phones_[student]->receive_until("1500ms cut b1 | others as f7"), "");
        EXPECT_THAT(*phones_[student]->receive(), HasSubstr(R"("mode":"follow")"));
    });
}

TEST_F(ClassroomTest, AHandInCanBeOpenedAfterItsLessonWasClosed) {
    press("E");
    together(1, [this](int student) {
        enter(student);
        ask(student, "branch 1\nbranch at 1500ms crash b1");
    });
    window_->open({.paths = {shown(story_path("acks"))}});
    settle();

    press("I");
    dialog()->accept();
    settle();

    EXPECT_THAT(session().run().head().title.en, HasSubstr("The leader crashes"));
    EXPECT_EQ(session().run().head().changed_at, at_ms(1'500));
}

TEST_F(ClassroomTest, PhonesStayForAnotherLanguageAndAnotherLesson) {
    together(1, [this](int student) { enter(student); });

    press("L");
    window_->open({.paths = {shown(story_path("acks"))}});
    settle();

    together(1, [this](int student) {
        EXPECT_THAT(phones_[student]->receive_until(R"("type":"run")"), HasSubstr(R"("run":2)"));
    });
    press("Q");
    EXPECT_TRUE(has_label("Celulares: 1"));
    EXPECT_TRUE(has_label(shown(path_)));
}

TEST_F(ClassroomTest, TheInvitationReportsWhyThereIsNoPage) {
    window_ = std::make_unique<MainWindow>(test_simulator().run_text(calm_scenario),
                                           Input(),
                                           Simulator("false"));

    window_->action("invite")->trigger();

    EXPECT_TRUE(has_label("The class cannot be invited"));
    EXPECT_FALSE(window_->classroom().is_open());
}

}  // namespace
}  // namespace glasslog::gui
