#include "tests/gui/app/app_lab.hpp"
#include "tests/gui/describe.hpp"

#include <gmock/gmock.h>

#include <set>

namespace glasslog::gui {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

TEST_F(AppTest, TheRestaurantRunsAtOnceAndComesToRest) {
    play(Duration::seconds(2));

    EXPECT_THAT(words(), HasSubstr("Pantry"));
    EXPECT_THAT(words(), HasSubstr("1 sent"));
    EXPECT_TRUE(rest());
    EXPECT_THAT(words(), HasSubstr("30 sent"));
}

TEST_F(AppTest, TheSearchIgnoresCaseAccentsAndTheLanguage) {
    type_into("search", "LIDER cai");

    EXPECT_NE(control("lesson/leader-crash"), nullptr);
    EXPECT_EQ(control("lesson/restaurant"), nullptr);

    type_into("search", "kerberos");

    EXPECT_THAT(words(), HasSubstr("No lesson has these words"));
}

TEST_F(AppTest, ATeachersSelectionIsAListInItsOwnOrder) {
    EXPECT_THAT(words(), HasSubstr("Begin the first hour"));

    platform_.entries = {platform_.entries[1], platform_.entries.back(), platform_.entries[2]};
    app_.resize({400, 768});
    play(frame_time);

    EXPECT_THAT(words(), Not(HasSubstr("first hour")));
    EXPECT_EQ(control("part/5"), nullptr);
    ASSERT_NE(control("lesson/what-is-a-log"), nullptr);
    EXPECT_LT(control("lesson/what-is-a-log")->box.y, control("lesson/one-copy")->box.y);
    EXPECT_LT(control("lesson/one-copy")->box.y, control("lesson/leader-crash")->box.y);
}

TEST_F(AppTest, ATeachersOwnLessonStandsAboveTheParts) {
    platform_.entries.push_back({.name = "mine", .title = {"My lesson", ""}});

    press("part/14");

    EXPECT_LT(control("lesson/mine")->box.y, control("part/1")->box.y);
    EXPECT_EQ(control("lesson/mine")->value, "From your teacher. ");
    EXPECT_EQ(control("part/14")->value, "0 of 1 finished");
}

TEST_F(AppTest, ASavedWorkshopAmongTheLessonsOpensInTheWorkshop) {
    platform_.entries.push_back({.name = "mine", .title = {"My cluster", ""}, .is_staged = true});
    platform_.texts["mine"] = "stage records\ncluster brokers 1\nbranch at 2s crash b1\n";
    play(frame_time * 20);

    press("lesson/mine");

    EXPECT_EQ(app_.frame().screen, ScreenKind::workshop);
}

TEST_F(AppTest, TheCourseDoesNotGiveTheAnswerOfAnExerciseAway) {
    platform_.entries.back().about = {"Only more copies help.", ""};

    press("part/14");
    ASSERT_NE(control("lesson/one-copy"), nullptr);
    EXPECT_THAT(words(), Not(HasSubstr("copies help")));

    type_into("search", "copies help");
    EXPECT_EQ(control("lesson/one-copy"), nullptr);
}

TEST_F(AppTest, ALessonThatIsNotStagedOpensInDebug) {
    press("part/5");
    press("lesson/leader-crash");

    EXPECT_EQ(platform_.debugged, "leader-crash");
}

TEST_F(AppTest, ALessonThatCannotBeReadSaysSo) {
    press("part/5");
    press("lesson/gone");

    EXPECT_THAT(words(), HasSubstr("gone is missing"));
}

TEST_F(AppTest, TheFirstLessonAsksRevealsAndCountsAsFinished) {
    press("first-lesson");
    for (int stop = 1; stop < 3; ++stop) {
        ASSERT_TRUE(rest());
        press("continue");
    }
    ASSERT_TRUE(rest());
    press("choice/0");
    EXPECT_EQ(control("choice/1")->value, "");

    press("continue");
    ASSERT_TRUE(rest());
    EXPECT_EQ(control("choice/0")->value, "a wrong answer");
    EXPECT_EQ(control("choice/1")->value, "the right answer");
    EXPECT_EQ(platform_.stored["finished"], "");

    press("stop/6");
    ASSERT_TRUE(rest());
    EXPECT_EQ(platform_.stored["finished"], "restaurant");
    press("back");
    EXPECT_THAT(control("first-lesson")->name, HasSubstr("What is a log?"));
    EXPECT_EQ(control("path/restaurant")->value, "finished");
}

TEST_F(AppTest, TheFlagsOfTheStartScreenStayAtTheirBookmarks) {
    int flag_count = 0;
    for (int second = 0; second < 8; ++second) {
        play(Duration::seconds(1));
        for (const Control& pole : app_.frame().panels.back().controls) {
            const Control* const flag = control(pole.id + "/flag");
            if (flag == nullptr) continue;
            ++flag_count;
            EXPECT_LE(flag->box.x, pole.box.right());
        }
    }
    EXPECT_GT(flag_count, 0);
}

TEST_F(AppTest, ALessonContinuesInTheWorkshop) {
    app_.open_lesson("restaurant", 5);
    ASSERT_TRUE(rest());

    press("play-with");
    press("switch/pantry");
    key(Key::save);

    EXPECT_THAT(platform_.saved, HasSubstr("crash pantry"));
}

TEST_F(AppTest, TheRateSliderWarnsBeforeItRestartsATransactionalProducer) {
    app_.open_workshop(
        "stage records\ncluster brokers 1\ntopic t\nload bank produce t rate 0/s transaction 2\n");
    ASSERT_TRUE(rest());

    app_.step("rate/bank", 1);
    play(frame_time);
    EXPECT_THAT(words(), HasSubstr("restarts this producer"));
    EXPECT_THAT(platform_.document(), Not(HasSubstr("set bank")));

    app_.step("rate/bank", 1);
    play(frame_time);
    EXPECT_THAT(platform_.document(), HasSubstr("set bank rate=1/s"));
}

TEST_F(AppTest, TheKeyboardAloneAddsABroker) {
    app_.open_workshop();
    ASSERT_TRUE(rest());

    for (int i = 0; i < 100 && app_.frame().focused != "add-broker"; ++i)
        key(Key::next);
    key(Key::space);

    ASSERT_TRUE(rest());
    EXPECT_THAT(words(), HasSubstr("Broker 2"));
}

TEST_F(AppTest, APartitionWithoutAnotherCopySaysWhyNoBrokerTakesOver) {
    app_.open_workshop();
    ASSERT_TRUE(rest());
    press("add-broker");
    press("send/shop");
    ASSERT_TRUE(rest());
    EXPECT_THAT(words(), HasSubstr("Choose a record to follow it"));

    press("switch/b1");
    ASSERT_TRUE(rest());
    press("tile/b1/orders-0/0");

    EXPECT_THAT(words(), HasSubstr("Partition 0 waits for Broker 1, which has its only copy"));
    EXPECT_THAT(words(), HasSubstr("nobody can read it until"));
}

class WaitingRecordTest : public AppTest {
protected:
    // Returns the caption after the producer has sent a record to a cluster with this fault.
    std::string caption_after(const std::string& step) {
        app_.open_workshop(
            "cluster brokers 2 controllers 1 broker.session.timeout.ms=1000 "
            "broker.heartbeat.interval.ms=200\n"
            "topic orders replicas 2 min.insync.replicas=2\n"
            "load shop produce orders rate 0/s acks=all delivery-timeout 60min\n"
            "branch at 2s " +
            step + "\n");
        play(Duration::seconds(10));
        EXPECT_THAT(words(), Not(HasSubstr("Records for")));
        press("send/shop");
        play(Duration::seconds(6));
        return app_.frame().announcement;
    }
};

TEST_F(WaitingRecordTest, TheWorkshopNamesTooFewReplicasInSync) {
    EXPECT_THAT(caption_after("crash follower(orders-0)"),
                HasSubstr("in sync (1, but min.insync.replicas=2)"));
}

TEST_F(WaitingRecordTest, TheWorkshopNamesACutLinkToAnAudienceToo) {
    app_.present();

    EXPECT_THAT(caption_after("cut shop | leader(orders-0)"), HasSubstr("the link to its leader"));
}

TEST_F(WaitingRecordTest, TheWorkshopNamesAMissingLeader) {
    EXPECT_THAT(caption_after("crash c1\nbranch at 3s crash leader(orders-0)"),
                HasSubstr("until it has a leader"));
}

TEST_F(AppTest, WaitingRecordsDoNotMoveTheButtonSend) {
    app_.open_workshop();
    ASSERT_TRUE(rest());
    press("switch/b1");
    ASSERT_TRUE(rest());
    const auto places = [this] {
        std::vector<double> tops;
        app_.set_appearance({.is_motion_reduced = true});
        for (double height = 560; height <= 800; height += 20) {
            app_.resize({1366, height});
            app_.update();
            tops.push_back(control("send/shop")->box.y);
        }
        return tops;
    };
    const std::vector<double> before = places();

    press("send/shop");
    play(Duration::seconds(2));

    EXPECT_EQ(places(), before);
    EXPECT_NE(control("queue/shop"), nullptr);
}

TEST_F(AppTest, AMomentKeepsItsIdWhileNewerOnesPushItAlongTheTimeline) {
    app_.open_workshop();
    ASSERT_TRUE(rest());
    std::map<std::string, std::string> names;

    for (int i = 0; i < 4; ++i) {
        press("switch/b1");
        ASSERT_TRUE(rest());
        for (const Control& mark : app_.frame().panels.back().controls) {
            if (!mark.id.starts_with("moment/")) continue;
            EXPECT_EQ(names.try_emplace(mark.id, mark.name).first->second, mark.name) << mark.id;
        }
    }

    EXPECT_TRUE(names.contains("moment/0"));
    EXPECT_EQ(control("moment/0"), nullptr);
}

TEST_F(AppTest, ADisabledControlSaysWhy) {
    app_.open_workshop();
    ASSERT_TRUE(rest());

    press("undo");

    EXPECT_EQ(app_.frame().announcement, "There is nothing to undo.");
    ASSERT_TRUE(rest());
    EXPECT_THAT(words(), Not(HasSubstr("nothing to undo")));
}

TEST_F(AppTest, TheEditorShowsEachGestureAndAnErrorAtItsLine) {
    app_.open_workshop();
    ASSERT_TRUE(rest());
    press("script");
    press("add-broker");
    const std::string text = control("editor")->value;
    EXPECT_THAT(text, HasSubstr("add broker b2"));

    type_into("editor", "\n\ntopci x\n" + text);
    EXPECT_EQ(control("editor")->typing.error_line, 3);
    EXPECT_NE(control("editor/run")->refusal, "");

    type_into("editor", "cluster brokers 4 controllers 1\ntopic news\n");
    press("editor/run");
    ASSERT_TRUE(rest());
    EXPECT_THAT(words(), HasSubstr("Broker 4"));
}

TEST_F(AppTest, AScenarioWithAnErrorOpensInTheEditor) {
    app_.open_workshop("cluster brokers 1\nnonsense\n");
    play(frame_time);

    EXPECT_EQ(control("editor")->typing.error_line, 2);
}

TEST_F(AppTest, ASettingShowsItsValueAndWritesALine) {
    app_.open_workshop();
    ASSERT_TRUE(rest());
    press("menu");
    press("menu/settings");
    type_into("settings/search", "log.retention.ms");

    type_into("setting/log.retention.ms", "90000");
    press("setting/log.retention.ms/apply");

    EXPECT_EQ(control("setting/log.retention.ms")->value, "90000");
    EXPECT_THAT(platform_.document(), HasSubstr("set cluster log.retention.ms=90000"));
}

TEST_F(AppTest, TheSettingsFollowTheTime) {
    app_.open_workshop();
    ASSERT_TRUE(rest());
    press("menu");
    press("menu/settings");
    type_into("settings/search", "log.retention.ms");
    type_into("setting/log.retention.ms", "90000");
    press("setting/log.retention.ms/apply");

    app_.drag("time", {.from = {}, .to = {}, .is_done = true});
    play(frame_time);
    ASSERT_TRUE(rest());
    EXPECT_EQ(control("setting/log.retention.ms")->value, "");

    press("play");
    ASSERT_TRUE(rest());
    EXPECT_EQ(control("setting/log.retention.ms")->value, "90000");
}

TEST_F(AppTest, ADragOfTheTimelineEndsWithItsRun) {
    app_.open_workshop();
    ASSERT_TRUE(rest());
    app_.drag("time", {});
    play(frame_time);
    ASSERT_THAT(words(), HasSubstr("Go to 0.0 s"));

    app_.open_workshop("cluster brokers 1\n");
    ASSERT_TRUE(rest());

    EXPECT_THAT(words(), Not(HasSubstr("Go to 0.0 s")));
}

// Three brokers, of which the first is off.
class ClusterWithoutItsFirstBroker : public RealCluster {
public:
    ClusterWithoutItsFirstBroker() {
        for (const int id : {2, 1, 3}) {
            const auto state = id == 1 ? trace::NodeState::crashed : trace::NodeState::up;
            model_.brokers.push_back({.node = {NodeId(id), "b" + std::to_string(id), state}});
        }
        model_.topics.push_back({.name = "orders"});
        model_.producers.push_back(
            {.node = {NodeId(9), "you", trace::NodeState::up}, .topic = "orders"});
    }

    Progress advance(Duration /*elapsed*/) override { return {}; }

    const StageModel& model() const override { return model_; }

    std::optional<Phrase> refusal_of(const Gesture& /*gesture*/) const override { return {}; }

    Expected<void, Phrase> apply(const Gesture& /*gesture*/) override { return {}; }

    void set_layer(Layer /*layer*/) override {}

    Explanation why(const Subject& /*subject*/, const Translator& /*tr*/) const override {
        return {};
    }

    const std::vector<Moment>& moments() const override { return moments_; }

    State state() const override { return State::running; }

    Phrase status() const override { return {}; }

    std::string address() const override { return "host:9092,host:9093,host:9094"; }

private:
    StageModel model_;
    std::vector<Moment> moments_;
};

TEST_F(AppTest, TheSuggestedCommandNamesARunningBrokerAndKafkasHash) {
    app_.open_cluster(std::make_unique<ClusterWithoutItsFirstBroker>());
    play(frame_time);

    press("copy/1");

    EXPECT_EQ(platform_.saved,
              "echo ana:hello | kcat -P -b host:9093 -t orders -K: -X partitioner=murmur2");
}

// It is locked at first, and has a question before each gesture.
class ClusterOfSomebodyElse final : public ClusterWithoutItsFirstBroker {
public:
    std::optional<Phrase> question_before(const Gesture& /*gesture*/) const override {
        return Phrase{"For good?", {}};
    }

    Expected<void, Phrase> apply(const Gesture& /*gesture*/) override {
        ++change_count;
        return {};
    }

    bool is_locked() const override { return is_locked_; }

    void set_locked(bool is_wanted) override { is_locked_ = is_wanted; }

    int change_count = 0;

private:
    bool is_locked_ = true;
};

TEST_F(AppTest, AChangeOfAnAttachedClusterWaitsForTheAnswerToItsQuestion) {
    auto owned = std::make_unique<ClusterOfSomebodyElse>();
    const ClusterOfSomebodyElse& cluster = *owned;
    app_.open_cluster(std::move(owned));
    play(frame_time);
    press("unlock");
    ASSERT_FALSE(cluster.is_locked());

    press("switch/b2");
    EXPECT_EQ(app_.frame().announcement, "For good?");
    key(Key::enter);
    EXPECT_EQ(cluster.change_count, 0);
    EXPECT_EQ(control("question/confirm"), nullptr);

    press("switch/b2");
    press("question/confirm");
    EXPECT_EQ(cluster.change_count, 1);

    press("send/you");
    ASSERT_NE(control("question/confirm"), nullptr);
    type_into("value/you", "another record");
    EXPECT_EQ(control("question/confirm"), nullptr);
}

TEST_F(AppTest, TheNextVisitHasTheChosenAppearance) {
    press("menu");
    press("theme/1");
    press("reduced-motion");
    press("menu/language/1");

    const Appearance stored = stored_appearance(platform_, {});
    EXPECT_EQ(stored.theme, Theme::dark);
    EXPECT_TRUE(stored.is_motion_reduced);
    EXPECT_EQ(stored.language, Language::portuguese);
}

// Returns a line for each text that is too small, cut or covered, and for each id that is not
// unique.
std::string faults_of(const Frame& frame) {
    std::vector<std::string> faults;
    std::set<std::string> ids;
    for (const Panel& panel : frame.panels) {
        faults.push_back(unreadable_texts(panel.scene));
        for (const Drawable& drawable : panel.scene.drawables()) {
            if (drawable.shape == Shape::text && drawable.letters.pixels < 14)
                faults.push_back(drawable.text + " is small");
        }
        for (const Control& control : panel.controls) {
            if (!ids.insert(control.id).second) faults.push_back(control.id + " is there twice");
            if (control.name.empty()) faults.push_back(control.id + " has no name");
        }
    }
    std::erase(faults, "");
    return join(faults, "\n");
}

class EveryScreenTest : public AppTest {
protected:
    void expect_readable(const std::string& screen) {
        for (const Language language : {Language::english, Language::portuguese}) {
            for (const Size size : {Size{1366, 768},
                                    {1366, 690},
                                    {1920, 1080},
                                    {820, 1180},
                                    {390, 844},
                                    {360, 640}}) {
                app_.set_appearance({.language = language, .is_motion_reduced = true});
                app_.resize(size);
                app_.update();
                EXPECT_EQ(faults_of(app_.frame()), "")
                    << screen << " in " << language.code << " at " << size.width << "x"
                    << size.height;
            }
        }
        app_.resize({1366, 768});
        app_.update();
    }
};

TEST_F(EveryScreenTest, TheStartIsReadable) {
    play(Duration::seconds(8));
    press("part/1");
    expect_readable("the start");
    press("menu");
    expect_readable("its menu");
    press("tab/2");
    expect_readable("the real cluster");
}

TEST_F(EveryScreenTest, EachStopOfTheFirstLessonIsReadable) {
    for (std::size_t stop = 0; stop < 6; ++stop) {
        app_.open_lesson("restaurant", stop);
        ASSERT_TRUE(rest());
        expect_readable("stop " + std::to_string(stop + 1));
    }
}

TEST_F(EveryScreenTest, TheWorkshopAndItsSheetsAreReadable) {
    app_.open_workshop();
    ASSERT_TRUE(rest());
    for (const char* id : {"add-broker",
                           "add-broker",
                           "partitions/higher",
                           "replicas/higher",
                           "add-group",
                           "send/shop",
                           "script",
                           "menu",
                           "menu/settings",
                           "document",
                           "document/new",
                           "document",
                           "document/rename"}) {
        press(id);
        ASSERT_TRUE(rest());
        expect_readable(id);
    }
}

}  // namespace
}  // namespace glasslog::gui
