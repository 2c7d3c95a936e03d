// The document of the workshop: nothing that the user has made is lost.

#include "tests/gui/app/app_lab.hpp"

#include <gmock/gmock.h>

namespace glasslog::gui {
namespace {

using ::testing::ContainsRegex;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::StartsWith;

const std::string foreign_cluster = "scenario \"Theirs\"\ncluster brokers 1\ntopic news\n";

class DocumentTest : public AppTest {
protected:
    void enter() {
        app_.open_workshop();
        ASSERT_TRUE(rest());
    }

    void use(std::initializer_list<const char*> ids) {
        for (const char* id : ids) {
            press(id);
            ASSERT_TRUE(rest());
        }
    }

    void send(const std::string& value) {
        type_into("value/shop", value);
        use({"send/shop"});
    }

    void rename(const std::string& title) {
        use({"document", "document/rename"});
        type_into("document/title", title);
        key(Key::enter);
    }

    // Returns the scenario of the run on the stage.
    std::string shown() {
        key(Key::save);
        return platform_.saved;
    }

    std::vector<std::string> names() { return platform_.files.names(); }
};

TEST_F(DocumentTest, TheNextVisitContinuesWithTheLastDocument) {
    enter();
    EXPECT_THAT(names(), ElementsAre());
    send("monday");
    EXPECT_EQ(control("document")->value, "Saved");

    visit_again();
    use({"build"});
    send("tuesday");

    EXPECT_THAT(names(), ElementsAre("my-cluster"));
    EXPECT_THAT(platform_.document(), ContainsRegex("monday.*tuesday"));
    EXPECT_EQ(app_.frame().title, "My cluster — Glasslog");
}

TEST_F(DocumentTest, NewKeepsEveryEarlierDocumentInRecent) {
    enter();
    send("first");
    use({"document", "document/new"});
    send("second");
    use({"menu", "menu/new", "menu", "menu/new"});

    visit_again();
    enter();
    EXPECT_THAT(shown(), Not(HasSubstr("send")));
    use({"document"});
    EXPECT_EQ(control("document/recent/0")->name, "My cluster 2");
    use({"document/recent/1"});
    visit_again();
    enter();

    EXPECT_THAT(shown(), HasSubstr("first"));
    EXPECT_THAT(names(), ElementsAre("my-cluster", "my-cluster-2", "my-cluster-3"));
}

TEST_F(DocumentTest, AFileIsKeptAtOnceAndOnlyOnceButALinkWhenItIsChanged) {
    app_.open_scenario(foreign_cluster, Keeping::when_changed);
    ASSERT_TRUE(rest());
    EXPECT_THAT(names(), ElementsAre());

    for (int i = 0; i < 2; ++i)
        app_.open_scenario(foreign_cluster);
    visit_again();
    enter();

    EXPECT_THAT(names(), ElementsAre("theirs"));
    EXPECT_THAT(shown(), HasSubstr("topic news"));
}

TEST_F(DocumentTest, ADocumentThatAnotherWindowHasChangedIsNotOverwritten) {
    enter();
    send("shared");
    const std::string before = platform_.document();
    ASSERT_TRUE(platform_.files.replace({"my-cluster", before}, "# theirs\n" + before));

    press("add-broker");

    EXPECT_THAT(app_.frame().announcement, HasSubstr("Yours is now “My cluster 2”"));
    EXPECT_EQ(platform_.files.read("my-cluster"), "# theirs\n" + before);
    EXPECT_THAT(platform_.files.read("my-cluster-2"), ContainsRegex("shared.*add broker"));
}

TEST_F(DocumentTest, AReloadOfAnOldTabLeavesTheNewerDocumentTheLastOne) {
    enter();
    send("monday");
    const std::string monday = platform_.document();
    send("tuesday");

    platform_.files.of_tab = {"my-cluster", monday};
    visit_again();
    enter();
    EXPECT_THAT(shown(), Not(HasSubstr("tuesday")));
    EXPECT_THAT(names(), ElementsAre("my-cluster"));
    use({"document", "document/recent/0"});

    EXPECT_THAT(shown(), HasSubstr("tuesday"));
}

TEST_F(DocumentTest, TheWorkshopReturnsFromAnUnchangedLinkToTheUsersCluster) {
    enter();
    send("mine");
    app_.open_scenario(foreign_cluster, Keeping::when_changed);

    enter();

    EXPECT_THAT(shown(), HasSubstr("mine"));
}

TEST_F(DocumentTest, AnEqualFileUnderAnotherNameIsLeftAlone) {
    enter();
    send("monday");
    const std::string text = platform_.document();
    ASSERT_TRUE(platform_.files.replace({"my-cluster", text}, ""));
    ASSERT_TRUE(platform_.files.replace({"my-cluster-backup", ""}, text));

    app_.open_scenario(text);
    ASSERT_TRUE(rest());
    send("tuesday");

    EXPECT_EQ(platform_.files.read("my-cluster-backup"), text);
}

TEST_F(DocumentTest, ANewTitleOutlastsTheUndoOfAnEdit) {
    enter();
    use({"add-broker"});
    rename("Shop");
    use({"script"});
    type_into("editor", shown() + "# edited\n");

    use({"editor/run", "undo"});

    EXPECT_THAT(names(), ElementsAre("shop"));
}

TEST_F(DocumentTest, BranchesAndRedoComeBackAndStillDissolve) {
    enter();
    send("original");
    app_.drag("time", {.from = {}, .to = {}, .is_done = true});
    ASSERT_TRUE(rest());
    send("other");
    send("undone");
    use({"undo"});

    visit_again();
    enter();
    EXPECT_THAT(shown(), testing::AllOf(HasSubstr("other"), Not(ContainsRegex("undone|original"))));
    use({"menu", "menu/redo"});
    EXPECT_THAT(shown(), HasSubstr("undone"));
    use({"undo", "undo"});
    EXPECT_THAT(shown(), HasSubstr("original"));

    visit_again();
    enter();
    use({"menu", "menu/redo", "menu", "menu/branch/0"});
    EXPECT_THAT(shown(), HasSubstr("original"));
    use({"menu", "menu/branch/1"});
    EXPECT_THAT(shown(), HasSubstr("other"));
}

TEST_F(DocumentTest, ATextThatHasReplacedTheClusterCanBeUndoneInTheNextVisit) {
    enter();
    send("mine");
    use({"script"});
    type_into("editor", foreign_cluster);
    use({"editor/run"});

    visit_again();
    enter();
    use({"undo"});

    EXPECT_THAT(shown(), HasSubstr("mine"));
    EXPECT_THAT(names(), ElementsAre("my-cluster"));
}

TEST_F(DocumentTest, AnEditOfTheFileWinsAndADamagedAppendixStaysInIt) {
    enter();
    send("kept");
    send("undone");
    use({"undo"});
    std::string text = platform_.document();

    app_.open_scenario(std::string(text).replace(text.find("kept"), 4, "edited"));
    ASSERT_TRUE(rest());
    EXPECT_THAT(shown(), HasSubstr("edited"));

    app_.open_scenario(text.replace(text.find("#: position 0"), 13, "#: position 7"));
    ASSERT_TRUE(rest());
    send("later");
    EXPECT_THAT(platform_.document(), ContainsRegex("kept.*later.*#\\| branch[^\n]*undone"));
}

TEST_F(DocumentTest, ACopyHasWhatTheStageShowsAndTheDraftStaysInTheDocument) {
    enter();
    use({"script"});
    type_into("editor", "cluster half\n\n written");
    use({"sheet/close", "add-broker"});

    EXPECT_THAT(shown(), testing::AllOf(HasSubstr("add broker b2"), Not(HasSubstr("half"))));

    visit_again();
    enter();
    EXPECT_EQ(control("editor")->value, "cluster half\n\n written");
    use({"editor/discard"});
    EXPECT_THAT(platform_.document(), Not(HasSubstr("half")));
}

TEST_F(DocumentTest, AWrongFileChangesNeitherTheDocumentNorItsDraft) {
    enter();
    use({"add-broker", "script"});
    type_into("editor", "my draft");
    const std::string before = platform_.document();

    app_.open_scenario(std::string("\x89PNG\r\n\x1a\n\0\0\0\rIHDR", 16));
    play(frame_time);
    EXPECT_EQ(app_.frame().announcement,
              "This file is not a scenario. If it is a text, save it as UTF-8.");
    EXPECT_EQ(control("editor")->value, "my draft");

    app_.open_scenario("cluster nonsense\n");
    play(frame_time);
    EXPECT_EQ(control("editor")->value, "cluster nonsense\n");
    EXPECT_EQ(platform_.files.read("my-cluster"), before);
}

TEST_F(DocumentTest, AStoredDocumentInAnotherEncodingIsNamedAndLeftAlone) {
    const std::string wide("\xFF\xFE#\0\n\0", 6);
    ASSERT_TRUE(platform_.files.replace({"mine", ""}, wide));

    app_.open_workshop();
    play(frame_time);
    EXPECT_THAT(app_.frame().announcement, HasSubstr("save it as UTF-8"));
    enter();
    use({"add-broker"});

    EXPECT_EQ(platform_.files.read("mine"), wide);
    EXPECT_EQ(platform_.document().find('\0'), std::string::npos);
}

TEST_F(DocumentTest, AStoredDocumentThatCannotRunIsNotOverwritten) {
    const std::string broken = "scenario \"My cluster\"\ncluster nonsense\n";
    ASSERT_TRUE(platform_.files.replace({"my-cluster", ""}, broken));

    enter();
    EXPECT_EQ(control("editor")->value, broken);
    use({"editor/discard", "add-broker"});

    EXPECT_EQ(platform_.files.read("my-cluster"), broken);
}

TEST_F(DocumentTest, WorkThatCannotBeSavedIsAnnouncedAndKeptUntilItCan) {
    platform_.files.is_full = true;
    enter();

    press("add-broker");
    EXPECT_THAT(app_.frame().announcement, HasSubstr("not saved: the disk is full"));
    EXPECT_EQ(control("document")->value, "Not saved");
    use({"add-broker", "undo"});
    EXPECT_THAT(shown(), ContainsRegex("#\\| branch[^\n]*add broker b3"));

    platform_.files.is_full = false;
    use({"document", "document/new", "document"});
    EXPECT_TRUE(app_.frame().has_unsaved_work);
    EXPECT_EQ(control("document/recent/0")->name, "My cluster (not saved)");
    use({"document/recent/0"});

    EXPECT_THAT(platform_.document(), HasSubstr("add broker b2"));
    EXPECT_FALSE(app_.frame().has_unsaved_work);
}

TEST_F(DocumentTest, RenamingMovesTheFileAndTakesNoOtherName) {
    ASSERT_TRUE(platform_.files.replace({"a-líder-cai", ""}, foreign_cluster));
    app_.open_workshop("stage records scenario \"Old\"\ncluster brokers 1 controllers 1\n");
    ASSERT_TRUE(rest());
    use({"add-broker", "add-broker", "undo"});

    rename(" A \"líder\"\tcai ");
    visit_again();
    enter();
    use({"menu", "menu/redo"});

    EXPECT_THAT(names(), ElementsAre("a-líder-cai", "a-líder-cai-2"));
    EXPECT_EQ(platform_.files.read("a-líder-cai"), foreign_cluster);
    EXPECT_THAT(shown(), StartsWith("scenario \"A 'líder' cai\"\nstage "));
    EXPECT_THAT(shown(), HasSubstr("add broker b3"));
    EXPECT_EQ(platform_.saved_name, "a-líder-cai-2");
}

TEST_F(DocumentTest, ATitleReplacesOnlyTheTitlesOfAScenario) {
    const std::string cluster = "cluster brokers 1\ntopic scenario\nactor scenario \"Plays\"\n";
    app_.open_workshop("stage records scenario \"Old\" seed 7\nscenario.pt \"Velho\"\n" + cluster);
    ASSERT_TRUE(rest());

    rename("New");

    EXPECT_THAT(shown(), StartsWith("scenario \"New\"\nstage records seed 7\n" + cluster));
}

TEST_F(DocumentTest, TheSlotOfVersion1BecomesADocumentOnceWithItsDraft) {
    platform_.stored["workshop"] = foreign_cluster;
    platform_.stored["workshop-draft"] = "cluster half written";

    enter();
    EXPECT_EQ(control("editor")->value, "cluster half written");
    use({"editor/discard", "add-broker"});
    visit_again();
    enter();

    EXPECT_THAT(names(), ElementsAre("theirs"));
    EXPECT_THAT(shown(), ContainsRegex("topic news.*add broker"));
}

TEST_F(DocumentTest, TwoWindowsKeepEachOthersFinishedLessons) {
    App other(platform_, {});

    other.mark_finished("restaurant");
    app_.mark_finished("leader-crash");

    EXPECT_EQ(platform_.stored["finished"], "leader-crash restaurant");
}

}  // namespace
}  // namespace glasslog::gui
