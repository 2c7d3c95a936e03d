#include "gui/classroom/room.hpp"

#include "tests/gui/describe.hpp"

#include <gmock/gmock.h>

namespace glasslog::gui {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

// The teacher has cut a link at 1 s, with a step that no button makes.
SharedRun run_with_a_cut() {
    return {.origin = {.scenario = "offer    p1 acks=all\n",
                       .acts = {{at_ms(1'000), "cut b1 | b2 b3", "split"}}},
            .end = at_ms(9'000),
            .nodes = {"b1", "b2", "p1"},
            .settings = {"set p1 acks=0"}};
}

std::string name_of_hand_in(const std::string& text) {
    const auto read = read_hand_in(run_with_a_cut(), split(text, '\n'));
    return read ? read->name : "refused";
}

TEST(HandInTest, AcceptsWhatTheButtonsMake) {
    EXPECT_EQ(name_of_hand_in("branch   at 1000ms cut b1 | b2 b3 as split\n"
                              "branch   at 2000ms slow-link b1 | p1 by 500ms as f12\n"
                              "branch   at 2000ms set p1 acks=0\n"
                              "branch   at 3201ms heal f12\n"
                              "branch   at 3201ms heal split\n"),
              "2.000 s slow-link b1 | p1 by 500ms, 2.000 s set p1 acks=0, 3.201 s heal f12, "
              "3.201 s heal split");
    EXPECT_EQ(name_of_hand_in("branch at 5ms crash b1"), "0.005 s crash b1");
    EXPECT_EQ(name_of_hand_in("change p1 acks=all"), "p1 acks=all");
    EXPECT_EQ(name_of_hand_in("change p1 acks=all\nbranch at 5ms crash b1"),
              "p1 acks=all, 0.005 s crash b1");
}

TEST(HandInTest, RefusesEverythingElse) {
    std::string too_long;
    for (std::size_t i = 0; i <= hand_in_lines_max; ++i)
        too_long += "branch at 5ms crash b1\n";
    const std::string texts[] = {"",
                                 too_long,
                                 "branch at 1000ms cut b1 | b2 b3 as split",  // nothing of its own
                                 "branch at 5ms say \"a rude word\"",
                                 "branch at 5ms crash b9",
                                 "branch at 5ms crash b1 # a rude word",
                                 "branch at 5ms crash b1 as f1",
                                 "branch at 5ms cut b1 | b1",
                                 "branch at 5ms cut b1 |",
                                 "branch at 5ms cut b1 | b2 as rude",
                                 "branch at 5ms cut b1 | b2 as f1\nbranch at 6ms cut b1 | p1 as f1",
                                 "branch at 5ms heal f1",
                                 "branch at 5ms set p1 rate=999999/s",
                                 "branch at 6ms crash b1\nbranch at 5ms crash b2",
                                 "branch at 9001ms crash b1",
                                 "branch at -5ms crash b1",
                                 "branch at 0.5ms crash b1",
                                 "branch at 99999999999999999999ms crash b1",
                                 "branch at 5ms crash b1\nend at 100h",
                                 "change p1 acks=0",
                                 "change ",
                                 "change p1 acks=all\nbranch at 5ms crash b9"};

    for (const std::string& text : texts)
        EXPECT_EQ(name_of_hand_in(text), "refused") << text;
}

TEST(HandInTest, LeavesTheTeachersRunAtTheFirstActThatOnlyOneOfThemHas) {
    EXPECT_EQ(read_hand_in(run_with_a_cut(), {"branch at 500ms crash b1"})->origin.from,
              at_ms(500));
    EXPECT_EQ(read_hand_in(run_with_a_cut(), {"branch at 2000ms crash b1"})->origin.from,
              at_ms(1'000));
}

// The teacher shows a question with three choices. Connections and students are numbers.
class RoomTest : public ::testing::Test {
protected:
    RoomTest() { show(); }

    void show(std::int64_t real_ms = 0) { room_.show(view_, at_ms(real_ms)); }

    void send(int connection, std::optional<std::string> text, int address = 0) {
        room_.receive({os::WebConnection(connection), std::to_string(address), std::move(text)});
    }

    void hello(int connection, int student, int address = 0) {
        send(connection, fmt::format("hello {:016}", student), address);
    }

    void join(int student) {
        hello(student, student);
        room_.take_messages();
    }

    // Takes the messages of all connections.
    std::vector<std::string> sent_to(int connection) {
        std::vector<std::string> texts;
        for (const os::WebMessage& message : room_.take_messages()) {
            if (message.connection == os::WebConnection(connection))
                texts.push_back(message.text ? *message.text : "close");
        }
        return texts;
    }

    void show_other_run() {
        view_.run = std::make_shared<const SharedRun>();
        view_.question.clear();
        show();
    }

    TeacherView view_{.run = std::make_shared<const SharedRun>(run_with_a_cut()),
                      .time = at_ms(2),
                      .selected = "node:1",
                      .question = "Who?",
                      .choice_count = 3};
    Room room_;
};

TEST_F(RoomTest, ANewPhoneGetsTheRunTheViewAndItsStatus) {
    hello(1, 1);

    EXPECT_THAT(sent_to(1),
                ElementsAre(R"({"type":"run","run":1,"text":"offer    p1 acks=all\n)"
                            R"(branch   at 1000ms cut b1 | b2 b3 as split\n"})",
                            R"({"type":"view","run":1,"time":2000000,"speed":0,"mode":"follow",)"
                            R"("question":1,"tally":null,"selected":"node:1"})",
                            R"({"type":"you","question":1,"choice":-1,"branch":"none"})"));
    EXPECT_THAT(sent_to(1), IsEmpty());
}

TEST_F(RoomTest, TheLastVoteOfAStudentCountsOnceOnAnyConnection) {
    join(1);
    send(1, "vote 1 0");
    send(1, std::nullopt);

    hello(2, 1);
    EXPECT_THAT(sent_to(2).back(), HasSubstr(R"("choice":0)"));
    hello(3, 1);
    send(3, "vote 1 2");

    EXPECT_THAT(room_.tally(), ElementsAre(0, 0, 1));
    EXPECT_EQ(room_.phone_count(), 1U);
}

TEST_F(RoomTest, IgnoresVotesThatDoNotFitTheOpenQuestion) {
    join(1);

    for (const char* text : {"vote 2 0", "vote 0 0", "vote 1 3", "vote 1 -1", "vote 1 x"})
        send(1, text);
    view_.is_revealed = true;
    show();
    send(1, "vote 1 0");

    EXPECT_THAT(room_.tally(), ElementsAre(0, 0, 0));
}

TEST_F(RoomTest, AQuestionStaysClosedWhenTheTeacherGoesBackFromItsReveal) {
    join(1);
    send(1, "vote 1 1");

    for (const bool is_revealed : {true, false}) {
        view_.is_revealed = is_revealed;
        show();
    }
    send(1, "vote 1 0");

    EXPECT_THAT(room_.tally(), ElementsAre(0, 1, 0));
}

TEST_F(RoomTest, SendsTheTallyOnlyAfterTheReveal) {
    join(1);
    join(2);
    send(2, "vote 1 1");
    EXPECT_THAT(sent_to(1), IsEmpty());

    view_.is_revealed = true;
    show();

    EXPECT_THAT(sent_to(1), ElementsAre(HasSubstr(R"("tally":[0,1,0])")));
}

TEST_F(RoomTest, SendsTheTimeFiveTimesASecondAndOtherChangesAtOnce) {
    join(1);
    std::size_t count = 0;

    for (int ms = 10; ms <= 1'000; ms += 10) {
        view_.time = at_ms(ms);
        show(ms);
        count += sent_to(1).size();
    }
    view_.selected.clear();
    show(1'001);

    EXPECT_EQ(count, 5U);
    EXPECT_EQ(sent_to(1).size(), 1U);
}

TEST_F(RoomTest, InFreeModePhonesKeepTheirRunUntilTheyFollowAgain) {
    join(1);
    view_.speed = 100;
    show();

    room_.set_mode(ClassMode::free);
    show_other_run();

    EXPECT_THAT(sent_to(1),
                ElementsAre(HasSubstr(R"("run":1,"time":2000000,"speed":0,"mode":"free")")));
    room_.set_mode(ClassMode::follow);
    EXPECT_THAT(sent_to(1),
                ElementsAre(R"({"type":"run","run":2,"text":""})",
                            HasSubstr(R"("type":"view","run":2)"),
                            HasSubstr(R"("type":"you","question":0)")));
}

TEST_F(RoomTest, FreeModeBeforeTheFirstViewKeepsThatView) {
    room_ = {};
    room_.set_mode(ClassMode::free);

    show();
    show_other_run();
    hello(1, 1);

    EXPECT_THAT(sent_to(1).front(), HasSubstr("offer"));
}

TEST_F(RoomTest, GroupsTheLastHandInOfEachStudent) {
    for (const int student : {1, 2, 3}) {
        join(student);
        send(student, "branch 1\nbranch at 5ms crash b1\n");
    }

    send(1, "branch 1\nbranch at 5ms crash b2\n");
    EXPECT_THAT(sent_to(1), ElementsAre(HasSubstr("accepted")));
    send(2, "branch 7\nbranch at 5ms crash b2\n");
    EXPECT_THAT(sent_to(2), ElementsAre(HasSubstr("refused")));

    ASSERT_EQ(room_.hand_ins().size(), 2U);
    EXPECT_EQ(room_.hand_ins().front().hand_in.name, "0.005 s crash b1");
    EXPECT_EQ(room_.hand_ins().front().count, 2U);
}

TEST_F(RoomTest, HandInsStayUntilTheNextLesson) {
    join(1);
    send(1, "branch 1\nchange p1 acks=all");

    show_other_run();
    EXPECT_EQ(room_.hand_in_count(), 1U);
    ++view_.lesson;
    show_other_run();
    EXPECT_EQ(room_.hand_in_count(), 0U);
}

TEST_F(RoomTest, LimitsNewStudentsPerAddressAndInAll) {
    for (int student = 0; student <= int(address_students_max); ++student)
        hello(student, student);
    EXPECT_THAT(sent_to(address_students_max), ElementsAre(R"({"type":"full"})", "close"));
    for (int student = 1'000; student < 2'000; ++student)
        hello(student, student, student);
    EXPECT_EQ(room_.phone_count(), students_max);

    hello(5'000, 0);

    EXPECT_EQ(sent_to(5'000).size(), 3U);
}

TEST_F(RoomTest, AStudentWhoHasLeftMakesRoomAtItsAddress) {
    for (int student = 0; student < int(address_students_max); ++student)
        hello(student, student);
    room_.receive({.connection = os::WebConnection(0)});

    hello(1'000, 1'000);

    EXPECT_EQ(room_.phone_count(), address_students_max);
}

TEST_F(RoomTest, StudentsWhoHaveLeftCannotKeepTheRoomFull) {
    for (int student = 0; student < int(students_max); ++student) {
        hello(student, student, student % 2);
        send(student, std::nullopt);
    }

    hello(1'000, 1'000, 2);

    EXPECT_EQ(room_.phone_count(), 1U);
}

TEST_F(RoomTest, ClosesAConnectionThatViolatesTheProtocol) {
    for (const char* first : {"", "\n", "vote 1 0", "hello short", "hello ABCDEFGHIJKLMNOP"}) {
        send(1, first);
        EXPECT_THAT(sent_to(1), ElementsAre("close")) << first;
    }
    for (const char* later : {"", "vote 1", "branch", "hello 0123456789abcdef"}) {
        join(1);
        send(1, later);
        EXPECT_THAT(sent_to(1), ElementsAre("close")) << later;
    }
}

TEST_F(RoomTest, NotifiesPhonesOfTheEnd) {
    join(1);

    room_.end();

    EXPECT_THAT(sent_to(1), ElementsAre(R"({"type":"end"})", "close"));
}

}  // namespace
}  // namespace glasslog::gui
