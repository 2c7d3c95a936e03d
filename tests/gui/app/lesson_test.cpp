// The screen of a lesson: presenting, a class, twins and exercises.

#include "tests/gui/app/app_lab.hpp"

#include <gmock/gmock.h>

#include <algorithm>
#include <utility>

namespace glasslog::gui {
namespace {

using ::testing::ContainsRegex;
using ::testing::HasSubstr;
using ::testing::Not;

const std::string power_failure = R"(scenario "A power failure"
about    "Only a sync survives it."
stage    records
cluster  brokers 1
disk     crash-model lose-unsynced
topic    orders
load     p1 produce orders rate 0/s
actor    p1 "Shop" icon shop
at 500ms send p1 key "ana"
when     acked(p1) == 1
         say "The producer has *one order*."
         ask "Is it safe?" "Yes" "* No"
after 100ms power-loss b1
after 100ms restart b1
after 1s say "The power *has failed*."
         beat "All gone"
         reveal
         try "Switch it off again."
always   acked-records-kept
end      at 2s
)";

const std::string two_wages = R"(stage replicas
cluster  brokers 2 controllers 1 broker.session.timeout.ms=1000 broker.heartbeat.interval.ms=200
topic    wages
load     p1 produce wages rate 4/s count 2 keys eva values "900"
when     acked(p1) == 2
         say "Two wages are paid."
after 100ms spread wages replicas 2
when     isr(wages-0) == 2
         say "Each has a copy."
end      at 3s
)";

// The first round has three votes to one, and the second one to three.
class FourPhones final : public Audience {
public:
    explicit FourPhones(ClassBallot& shown) : shown_(shown) {}

    std::vector<Invitation> invitations() const override { return {{"wlan0", "http://teacher/c"}}; }

    void show(const ClassBallot& ballot) override { shown_ = ballot; }

    Turnout turnout() const override {
        return {4, shown_.round == 0 ? std::vector{3, 1} : std::vector{1, 3}};
    }

private:
    ClassBallot& shown_;
};

class LessonScreenTest : public AppTest {
protected:
    void open(const std::string& scenario) {
        platform_.texts["restaurant"] = scenario;
        app_.open_lesson("restaurant");
        ASSERT_TRUE(rest());
    }

    void press_and_rest(const std::string& id) {
        press(id);
        ASSERT_TRUE(rest());
    }

    Color color_in_band(const std::string& text) const {
        const std::vector<Drawable>& all = app_.frame().panels.back().scene.drawables();
        const auto found = std::ranges::find(all, text, &Drawable::text);
        return found == all.end() ? Color::none : found->letters.color;
    }

    double opacity_in_band(const std::string& text) const {
        const std::vector<Drawable>& all = app_.frame().panels.back().scene.drawables();
        const auto found = std::ranges::find(all, text, &Drawable::text);
        return found == all.end() ? 0 : found->opacity;
    }

    ClassBallot on_phones_;
};

TEST_F(LessonScreenTest, StressedWordsAreRedOnlyWhenRecordsComeToHarm) {
    open(power_failure);
    press("present");
    EXPECT_TRUE(platform_.is_full_screen);
    EXPECT_EQ(color_in_band("one order"), Color::key_4);

    key(Key::forward);
    ASSERT_TRUE(rest());

    EXPECT_EQ(color_in_band("has failed"), Color::band_harm);
}

TEST_F(LessonScreenTest, ATermOfTheSentenceExplainsItself) {
    open(power_failure);

    press("sentence/producer");

    EXPECT_NE(control("why/summary"), nullptr);
}

TEST_F(LessonScreenTest, SevenLongStepsAllHaveTheirNames) {
    std::string scenario = "stage records\ncluster brokers 1\n";
    for (int i = 1; i <= 7; ++i)
        scenario += fmt::format("after 200ms say \"Look.\"\n  beat \"A named step {}\"\n", i);

    app_.open_scenario(scenario);
    ASSERT_TRUE(rest());

    for (int i = 1; i <= 7; ++i)
        EXPECT_THAT(words(), HasSubstr(fmt::format("A named step {}", i)));
}

TEST_F(LessonScreenTest, TheNameOfALaterStepDoesNotAnswerAnOpenQuestion) {
    open(power_failure);
    EXPECT_THAT(words() + control("stop/2")->name, Not(HasSubstr("All gone")));

    press_and_rest("continue");

    EXPECT_THAT(words(), HasSubstr("All gone"));
}

TEST_F(LessonScreenTest, TheTallyIsHiddenUntilTheTeacherAsksOrTheAnswerComes) {
    open(power_failure);
    app_.hold_class(std::make_unique<FourPhones>(on_phones_));
    play(frame_time);
    EXPECT_THAT(words(), HasSubstr("Phones: 4 · votes: 4"));
    EXPECT_EQ(control("choice/0")->value, "");

    press("votes");
    EXPECT_EQ(control("choice/0")->value, "votes: 3");
    EXPECT_TRUE(on_phones_.is_closed && !on_phones_.right);

    key(Key::votes);
    EXPECT_EQ(control("choice/0")->value, "");
    EXPECT_FALSE(on_phones_.is_closed);

    press("stop/2");
    play(Duration::seconds(3));
    EXPECT_EQ(control("choice/1")->value, "the right answer, votes: 3");
    EXPECT_THAT(words(), HasSubstr("1 →"));
    EXPECT_EQ(on_phones_.right, 1U);
}

TEST_F(LessonScreenTest, AVoteStaysClosedWhenTheTeacherGoesBackFromItsAnswer) {
    open(power_failure);
    app_.hold_class(std::make_unique<FourPhones>(on_phones_));
    press("stop/2");
    play(Duration::seconds(3));
    ASSERT_EQ(on_phones_.right, 1U);

    press("stop/1");
    play(Duration::seconds(3));

    EXPECT_TRUE(on_phones_.is_closed && !on_phones_.right);
    EXPECT_EQ(control("votes")->name, "Vote again");
}

TEST_F(LessonScreenTest, AMarkThatCannotBeStoredIsAnnounced) {
    platform_.files.is_full = true;
    open(power_failure);

    press("stop/2");
    play(Duration::seconds(2));

    EXPECT_THAT(app_.frame().announcement, HasSubstr("progress cannot be stored"));
}

TEST_F(LessonScreenTest, WithoutAServerTheKeyOfTheClassSaysWhatToRun) {
    open(power_failure);

    key(Key::invite);

    EXPECT_THAT(app_.frame().announcement, HasSubstr("run glasslog-gui"));
}

TEST_F(LessonScreenTest, TheSuggestionStaysInTheWorkshopUntilItIsClosed) {
    open(power_failure);
    press_and_rest("stop/2");

    press("play-with");
    press_and_rest("switch/b1");
    EXPECT_THAT(words(), HasSubstr("Switch it off again."));

    press("suggestion/close");
    EXPECT_THAT(words(), Not(HasSubstr("Switch it off again.")));
}

TEST_F(LessonScreenTest, ATwinEndsWithItsVerdictInTheUsersLanguage) {
    platform_.texts["twins/restaurant"] = "twin-of \"A restaurant\"\n" + power_failure;
    app_.set_appearance({.language = Language::portuguese});
    open(power_failure);

    for (const char* id : {"stop/2", "twin", "continue", "continue"})
        press_and_rest(id);

    EXPECT_THAT(control("sentence")->name, HasSubstr("Deu errado: 1 registro"));
    EXPECT_EQ(control("twin"), nullptr);
}

TEST_F(LessonScreenTest, AStopThatNeverComesSaysWhy) {
    open(
        "stage records\ncluster brokers 1\ntopic t\nat 500ms say \"One.\"\n"
        "when log-end(t-0) == 1 within 1s else fail \"nobody writes\"\n  say \"Two.\"\nend at "
        "2s\n");

    press_and_rest("continue");

    EXPECT_EQ(control("sentence")->name, "It fails: nobody writes.");
}

TEST_F(LessonScreenTest, AnExerciseIsExplainedAndFinishedOnlyOnceItIsSolved) {
    open("task \"Keep it.\"\noffer p1 acks=1\noffer orders flush.messages=1\n" + power_failure);

    for (const char* id : {"stop/3", "choice/0", "continue", "stop/3"})
        press_and_rest(id);
    EXPECT_THAT(control("choice/0")->name, HasSubstr("Shop: acks"));
    EXPECT_EQ(control("choice/0")->value, "a wrong answer");
    EXPECT_THAT(words(), Not(HasSubstr("Only a sync")));
    EXPECT_EQ(platform_.stored["finished"], "");

    for (const char* id : {"choice/1", "continue", "stop/3", "save", "answer/save"})
        press_and_rest(id);
    EXPECT_THAT(words(), HasSubstr("Only a sync"));
    EXPECT_EQ(platform_.stored["finished"], "restaurant");
    EXPECT_THAT(platform_.saved, ContainsRegex("change +orders flush.messages=1\n"));
}

TEST_F(LessonScreenTest, TheKeyForTheNextStepStopsAtASolvedExercise) {
    open("task \"Keep it.\"\noffer orders flush.messages=1\n" + power_failure);
    for (const char* id : {"stop/3", "choice/0", "continue", "stop/3"})
        press_and_rest(id);

    key(Key::forward);

    EXPECT_NE(control("save"), nullptr);
}

TEST_F(LessonScreenTest, AWrongAnswerIsSavedUnderTheNamesOfItsExerciseAndItsStudent) {
    open("task \"Keep it.\"\noffer p1 acks=1\n" + power_failure);
    for (const char* id : {"stop/3", "choice/0", "continue", "stop/3", "save"})
        press_and_rest(id);

    type_into("answer/student", "../João Silva");
    key(Key::enter);

    EXPECT_EQ(platform_.saved_name, "restaurant-joão-silva");
    EXPECT_THAT(platform_.saved, testing::StartsWith("# joão-silva\n"));
    EXPECT_THAT(platform_.saved, ContainsRegex("change +p1 acks=1\n"));
    EXPECT_EQ(control("answer/student"), nullptr);
}

TEST_F(LessonScreenTest, TheAnswerThatIsSavedIsTheSelectedOneAndNotTheLastThatRan) {
    open("task \"Keep it.\"\noffer p1 acks=1\noffer orders flush.messages=1\n" + power_failure);

    for (const char* id :
         {"stop/3", "choice/0", "continue", "stop/3", "choice/1", "save", "answer/save"})
        press_and_rest(id);

    EXPECT_THAT(platform_.saved, ContainsRegex("change +orders flush.messages=1\n"));
    EXPECT_THAT(platform_.saved, Not(ContainsRegex("change +p1 acks=1")));
}

TEST_F(LessonScreenTest, AnAnswerOnlyNamesAnInstalledExerciseAlsoAfterItWasOpenedAgain) {
    platform_.entries.back().name = "exercises/one-copy";
    platform_.entries.back().is_staged = true;
    const std::string answer = "from exercises/one-copy\nchange orders partitions 3\n";
    app_.open_lesson("exercises/one-copy");
    ASSERT_TRUE(rest());

    for (const char* id : {"stop/4", "choice/0", "continue", "stop/4", "save", "answer/save"})
        press_and_rest(id);
    EXPECT_EQ(std::exchange(platform_.saved, ""), answer);

    app_.open_scenario(*platform_.lesson_text("exercises/one-copy") +
                       "change orders partitions 3\n");
    ASSERT_TRUE(rest());
    key(Key::save);
    play(frame_time);
    press("answer/save");
    EXPECT_EQ(platform_.saved, answer);
}

TEST_F(LessonScreenTest, AnAnswerToATeachersOwnExerciseReplaysWithoutItsSolution) {
    open(R"(# Secret: the sync.
task "Keep it."   about.pt "Secret"
offer p1 acks=1
homework "Why?" "Secret"
at 1ms note "Secret"
)" + power_failure);
    for (const char* id : {"stop/3", "choice/0", "continue", "stop/3", "save", "answer/save"})
        press_and_rest(id);
    const std::string result = control("sentence")->name;
    EXPECT_THAT(platform_.saved, Not(ContainsRegex("Secret|Only a sync")));

    app_.open_scenario(platform_.saved);
    ASSERT_TRUE(rest());
    press_and_rest("stop/3");

    EXPECT_THAT(result, HasSubstr("It still fails"));
    EXPECT_EQ(control("sentence")->name, result);
    EXPECT_EQ(control("title")->name, "A power failure");
}

TEST_F(LessonScreenTest, AnOfferRunsWithTheChangesOfTheExerciseItself) {
    open("task \"Keep it.\"\noffer p1 acks=1\noffer orders flush.messages=1\n" + power_failure +
         "change p1 size 5\n");

    for (const char* id : {"stop/3", "choice/0", "continue", "stop/3", "choice/1", "continue"})
        press_and_rest(id);
    key(Key::save);
    press("answer/save");

    EXPECT_THAT(platform_.saved,
                ContainsRegex("change +p1 size 5\nchange +orders flush.messages=1\n"));
    EXPECT_THAT(platform_.saved, Not(ContainsRegex("change +p1 acks=1")));
}

TEST_F(LessonScreenTest, AfterAWrongAnswerItsMeaningReplacesTheTask) {
    open("task \"Keep it.\"\noffer orders partitions 2\n" + power_failure);

    for (const char* id : {"stop/3", "choice/0", "continue", "stop/3"})
        press_and_rest(id);

    EXPECT_THAT(control("sentence")->name, HasSubstr("It still fails"));
    EXPECT_THAT(control("detail")->name, HasSubstr("A: Into how many parts"));
}

TEST_F(LessonScreenTest, GoingBackFromTheFirstStepReturnsToTheLessonThatWasLeft) {
    platform_.entries[1].is_staged = true;
    platform_.texts["what-is-a-log"] = two_wages;
    open(power_failure);
    press_and_rest("stop/2");
    key(Key::forward);
    ASSERT_TRUE(rest());
    ASSERT_EQ(app_.frame().lesson, "what-is-a-log");

    key(Key::backward);
    ASSERT_TRUE(rest());

    EXPECT_EQ(app_.frame().lesson, "restaurant");
    EXPECT_EQ(control("sentence")->name, "The power has failed.");
}

TEST_F(LessonScreenTest, APresentationStaysAtTheEndOfTheLastLesson) {
    platform_.entries.resize(1);
    open(power_failure);
    press("present");
    press_and_rest("stop/2");

    key(Key::forward);

    EXPECT_EQ(app_.frame().screen, ScreenKind::lesson);
}

TEST_F(LessonScreenTest, TheWorkshopDoesNotCallRecordsLostThatWereSentAgain) {
    platform_.entries.push_back({.name = "acks", .is_staged = true});
    app_.open_lesson("acks", 5);
    ASSERT_TRUE(rest());

    press("play-with");
    play(Duration::seconds(3));

    EXPECT_THAT(words(), HasSubstr("3 were sent again"));
    EXPECT_THAT(words(), ContainsRegex("leo (never confirmed|unconfirmed)"));
    EXPECT_THAT(words(), Not(HasSubstr("only here")));
    EXPECT_EQ(control("losses/orders-0"), nullptr);

    press("send/shop");
    play(Duration::seconds(5));

    EXPECT_THAT(words(), HasSubstr("3 lost earlier"));
}

TEST_F(LessonScreenTest, AnOfferSaysWhatItsSettingMeans) {
    open("task \"Keep it.\"\noffer orders flush.messages=1\noffer orders partitions 2\n" +
         power_failure);
    press_and_rest("stop/3");

    press("choice/0");
    EXPECT_THAT(control("detail")->name, HasSubstr("disk"));

    app_.hover("choice/1");
    play(frame_time);
    EXPECT_THAT(control("detail")->name, HasSubstr("split"));
}

TEST_F(LessonScreenTest, OnTheWayToAStopTheOldSentenceIsDimAndANewReplicaIsCalm) {
    open(two_wages);
    EXPECT_EQ(opacity_in_band("Two wages are paid."), 1);

    press("continue");
    play(frame_time * 4);
    EXPECT_GT(opacity_in_band("Two wages are paid."), 0);
    EXPECT_LT(opacity_in_band("Two wages are paid."), 0.7);

    std::string seen;
    for (int i = 0; i < 200 && opacity_in_band("Each has a copy.") == 0; ++i) {
        seen += words();
        play(frame_time);
    }
    EXPECT_GT(opacity_in_band("Each has a copy."), 0);
    EXPECT_THAT(seen, HasSubstr("copying"));
    EXPECT_THAT(seen, Not(HasSubstr("out of sync")));
}

TEST_F(LessonScreenTest, TheButtonThatGoesOnKeepsItsPlaceAtTheLastStop) {
    open(power_failure);
    const Point place = control("continue")->box.center();

    press_and_rest("continue");

    EXPECT_TRUE(control("continue")->box.contains(place));
}

TEST_F(LessonScreenTest, APresentationShowsItsExit) {
    open(power_failure);

    press("present");
    ASSERT_TRUE(platform_.is_full_screen);
    press("present");

    EXPECT_FALSE(platform_.is_full_screen);
}

TEST_F(LessonScreenTest, TheInvitationClosesASheet) {
    open(power_failure);
    app_.hold_class(std::make_unique<FourPhones>(on_phones_));
    press("sentence/producer");
    press("menu");
    ASSERT_NE(control("sheet/close"), nullptr);

    key(Key::invite);

    EXPECT_EQ(control("sheet/close"), nullptr);
}

TEST_F(LessonScreenTest, ATermDoesNotReferToTheLessonThatIsOpen) {
    platform_.texts["what-is-a-log"] = platform_.texts["restaurant"] = power_failure;
    for (const std::string name : {"what-is-a-log", "restaurant"}) {
        app_.open_lesson(name);
        ASSERT_TRUE(rest());

        press("sentence/producer");

        EXPECT_EQ(words().find("teaches it") != name.npos, name == "restaurant");
    }
}

TEST_F(LessonScreenTest, TheWorkshopLeadsBackToTheStopFromWhichItCame) {
    open(power_failure);

    for (const char* id : {"stop/2", "play-with", "switch/b1", "back"})
        press_and_rest(id);

    ASSERT_EQ(app_.frame().lesson, "restaurant");
    EXPECT_EQ(control("sentence")->name, "The power has failed.");
}

TEST_F(LessonScreenTest, TryingALessonTwiceKeepsTheUsersOwnClusterInTheMenu) {
    app_.open_workshop();
    ASSERT_TRUE(rest());
    press_and_rest("add-broker");
    open(power_failure);

    for (const char* id :
         {"play-with", "switch/b1", "back", "play-with", "document", "document/recent/1"})
        press_and_rest(id);

    EXPECT_THAT(words(), HasSubstr("Broker 2"));
}

TEST_F(LessonScreenTest, TryingALessonKeepsTheUsersOwnClusterForTheNextVisit) {
    app_.open_workshop();
    ASSERT_TRUE(rest());
    press_and_rest("add-broker");
    open(power_failure);

    for (const char* id : {"play-with", "switch/b1"})
        press_and_rest(id);

    EXPECT_THAT(platform_.files.read("my-cluster"), HasSubstr("add broker b2"));
}

TEST_F(LessonScreenTest, WithoutAClusterOfTheUserTheMenuHasTheLastTrial) {
    open(power_failure);

    for (const char* id : {"play-with", "switch/b1", "back", "play-with", "add-broker"})
        press_and_rest(id);
    for (const char* id : {"back", "play-with", "document", "document/recent/0"})
        press_and_rest(id);

    EXPECT_THAT(words(), HasSubstr("Broker 2"));
}

TEST_F(LessonScreenTest, AProducerThatHasSentItsCountIsOffUntilItGetsANewRate) {
    open(two_wages);
    press_and_rest("play-with");
    EXPECT_EQ(control("rate/p1")->value, "off");
    EXPECT_EQ(control("value/p1")->value, "900");

    app_.step("rate/p1", 1);
    play(Duration::seconds(5));

    EXPECT_THAT(words(), testing::ContainsRegex("confirmed: [4-8] | [4-8] confirmed"));
}

TEST_F(LessonScreenTest, AnAudienceHasTimeToReadEachMomentAndTheLastOneStays) {
    open(two_wages);
    for (const char* id : {"stop/2", "play-with", "present"})
        press_and_rest(id);

    press("switch/b1");
    play(Duration::seconds(3));
    EXPECT_EQ(color_in_band("Broker 1 is off."), Color::on_band);

    ASSERT_TRUE(rest());
    EXPECT_THAT(words(), HasSubstr("The controller has"));
}

TEST_F(LessonScreenTest, ARecordThatIsSentDuringAFailoverDoesNotRushItsSentences) {
    open(two_wages);
    for (const char* id : {"stop/2", "play-with", "present"})
        press_and_rest(id);
    press("switch/b2");
    for (int i = 0; i < 2'000 && !control("caption")->name.starts_with("The controller"); ++i)
        play(frame_time);

    press("send/p1");
    play(Duration::seconds(2));

    EXPECT_THAT(control("caption")->name, HasSubstr("has noticed"));
    EXPECT_THAT(words(), HasSubstr("1 waiting"));
    play(Duration::seconds(2));
    EXPECT_THAT(control("caption")->name, HasSubstr("has chosen"));
    ASSERT_TRUE(rest());
    EXPECT_THAT(control("caption")->name, HasSubstr("The producer has found"));
}

}  // namespace
}  // namespace glasslog::gui
