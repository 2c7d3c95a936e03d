#include "gui/scene/zookeeper/zookeeper_layout.hpp"

#include "gui/model/inspection.hpp"
#include "gui/model/text/sentences.hpp"
#include "gui/model/zookeeper/znode_texts.hpp"
#include "gui/scene/map/map_layout.hpp"
#include "gui/scene/page_layout.hpp"
#include "tests/core/trace/zookeeper_sample.hpp"
#include "tests/gui/describe.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace glasslog::gui {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

class ZookeeperLayoutTest : public ::testing::Test {
protected:
    View view(std::int64_t ms, Size size = {570, 480}) const {
        return view_at(trace::timeline_of(script_.events()), ms, size);
    }

    // The texts in the row of an object, from left to right.
    static std::string row(const View& view, const std::string& id) {
        const Scene scene = layout_zookeeper(view);
        std::map<double, std::string> texts;
        for (const Drawable& one : scene.drawables()) {
            if (one.shape == Shape::text && box_of(scene, id).contains(one.box.center()))
                texts[one.box.x] = one.text;
        }
        std::vector<std::string> parts;
        for (const auto& [x, text] : texts)
            parts.push_back(text);
        return join(parts, " | ");
    }

    void add_partitions(int count) {
        for (int i = 0; i < count; ++i) {
            const std::string path = fmt::format("/brokers/topics/t/partitions/{}/state", i);
            script_.write(9'000, {0, "created", path, R"({"leader":2,"version":1,"isr":[2,3]})"});
        }
    }

    trace::FailoverScript script_;
};

TEST_F(ZookeeperLayoutTest, AZnodeHasDataVersionOwnerAndWatchers) {
    EXPECT_EQ(row(view(500), "znode:/controller"),
              "/controller | brokerid: 1 | who is the controller | 0 | b1 | b2 b3");
    EXPECT_EQ(row(view(8'000), "znode:/controller"),
              "/controller | brokerid: 2 | who is the controller | 0 | b2 | b3");
    EXPECT_EQ(row(view(8'000), "znode:/controller_epoch"),
              "/controller_epoch | 2 | counts the elections | 2");
}

TEST_F(ZookeeperLayoutTest, TheSessionOfAPausedClientRunsOut) {
    EXPECT_EQ(row(view(5'010), "session:10"), "b1 | 1.0 s left | ❚❚ paused | controller, epoch 1");
    EXPECT_EQ(row(view(5'000), "session:20"), "b2 | 5.0 s left | lost the race for /controller");
}

TEST_F(ZookeeperLayoutTest, AWatchEventIsInFlightUntilItsClientReceivesIt) {
    EXPECT_THAT(row(view(7'025), "session:30"), ::testing::EndsWith("NodeDeleted"));
    EXPECT_THAT(row(view(7'025), "session:20"), ::testing::EndsWith("/controller"));
    EXPECT_EQ(row(view(7'025), "znode:/controller"), "/controller | deleted | b1");
    EXPECT_THAT(layout_zookeeper(view(7'025)).words(),
                HasSubstr("watch: NodeDeleted /controller → b2 ✓, b3 …"));
}

TEST_F(ZookeeperLayoutTest, AWatchEventForADisconnectedClientIsLost) {
    script_.add(9'000, NodeId(3), trace::kinds::SessionSeen{30, "connecting"});
    script_.add(9'000, script_.leader, trace::kinds::WatchFired{99, 30, "/a", "NodeCreated"});
    script_.add(9'000, NodeId(3), trace::kinds::SessionSeen{30, "connected"});

    EXPECT_THAT(layout_zookeeper(view(9'000)).words(), HasSubstr("NodeCreated /a → b3 ✕"));
}

TEST_F(ZookeeperLayoutTest, TwoControllersMeet) {
    EXPECT_EQ(row(view(9'000), "session:10"), "b1 | ✕ expired | still acts as controller, epoch 1");
    EXPECT_EQ(row(view(9'000), event_id("event", script_.rejection)),
              "9.000 s | b3 rejects LeaderAndIsr from b1: epoch 1 is older than 2");
    EXPECT_EQ(lines_with(layout_map(view(9'000)), "controller"),
              "text 'old controller, epoch 1'\ntext 'controller, epoch 2'");
}

TEST_F(ZookeeperLayoutTest, ALargeTreeLeavesTheControllerAndTheBrokersInView) {
    add_partitions(1'000);

    EXPECT_EQ(lines_with(layout_zookeeper(view(9'000, {570, zookeeper_height_min})), "znode:"),
              "rectangle znode:/controller filled\n"
              "rectangle znode:/controller_epoch filled\n"
              "rectangle znode:/brokers filled\n"
              "rectangle znode:/brokers/ids filled\n"
              "rectangle znode:/brokers/ids/2 filled\n"
              "rectangle znode:/brokers/ids/3 filled\n"
              "rectangle znode:/brokers/topics filled");
    EXPECT_EQ(row(view(9'000, {570, zookeeper_height_min}), "znode:/brokers/topics"),
              "/topics | +2002 more | replicas and leaders");
}

TEST_F(ZookeeperLayoutTest, AHighlightedZnodeGetsARow) {
    add_partitions(1'000);
    View lesson = view(9'000);
    lesson.highlights = {"znode:/brokers/topics/t/partitions/777/state"};

    EXPECT_EQ(row(lesson, lesson.highlights[0]), "/777/state | leader: 2, isr: [2,3] | 0");
}

TEST_F(ZookeeperLayoutTest, TheWaitersForALockAreInTheOrderOfTheQueue) {
    script_.write(9'000, {0, "created", "/lock/b-0000000000", "", 0, 20});
    script_.write(9'000, {0, "created", "/lock/a-0000000001", "", 0, 30});

    EXPECT_EQ(
        lines_with(layout_zookeeper(view(9'000)), "znode:/lock/"),
        "rectangle znode:/lock/b-0000000000 filled\nrectangle znode:/lock/a-0000000001 filled");
}

TEST_F(ZookeeperLayoutTest, TheHolderOfALockIsShownIfNotAllWaitersFit) {
    for (int i = 0; i < 20; ++i) {
        const std::string path = fmt::format("/lock/{}-{:010}", char('z' - i), i);
        script_.write(9'000, {0, "created", path, "", 0, 20});
    }

    EXPECT_THAT(lines_with(layout_zookeeper(view(9'000)), "znode:/lock/"),
                ::testing::StartsWith("rectangle znode:/lock/z-0000000000"));
}

TEST_F(ZookeeperLayoutTest, TheStoryHasFaultsTheNewLeaderAndTheLastOfSeveralWrites) {
    script_.write(9'100, {0, "changed", "/a", "1", 1, 0, 20});
    script_.write(9'100, {0, "changed", "/b", "2", 1, 0, 20});
    script_.add(9'200, NodeId(3), trace::kinds::NodePaused{});
    script_.add(9'300, script_.leader, trace::kinds::NodeCrashed{"process"});
    const NodeId next(102);
    script_.add(9'400, next, trace::kinds::QuorumRoleChanged{"leader", LeaderEpoch(2), next, next});

    EXPECT_THAT(layout_zookeeper(view(9'400)).words(),
                ::testing::EndsWith("older than 2\n9.100 s\nb2 writes /b: 2\n"
                                    "9.200 s\nb3 is paused\n"
                                    "9.300 s\nz1 goes down: process crash\n"
                                    "9.400 s\nz2 becomes the leader of ZooKeeper"));
}

TEST_F(ZookeeperLayoutTest, NoSessionRunsOutWhileTheEnsembleHasNoLeader) {
    script_.add(9'000, script_.leader, trace::kinds::NodeCrashed{"process"});

    EXPECT_THAT(row(view(9'000), "session:20"), ::testing::StartsWith("b2 | cannot expire now"));
}

TEST_F(ZookeeperLayoutTest, AWatcherShowsTheLastValuesThatItsProcessHasRead) {
    for (const char* value : {"1", "2", "3", "4", "5", "\n"})
        script_.add(9'000, NodeId(2), trace::kinds::ZnodeRead{"/limit", value});
    script_.add(9'100, NodeId(2), trace::kinds::NodeCrashed{"process"});

    EXPECT_THAT(row(view(9'000), "session:20"), ::testing::EndsWith("has read 2, 3, 4, 5, \\x0a"));
    EXPECT_THAT(row(view(9'100), "session:20"), Not(HasSubstr("has read")));
}

TEST_F(ZookeeperLayoutTest, AResourceShowsTheHighestTokenThatItHasSeen) {
    script_.add(9'000, NodeId(50), trace::kinds::NodeStarted{"storage", "resource", 1});
    script_.add(9'000, NodeId(50), trace::kinds::TokenChecked{"write", 2, 7, 6, true});
    script_.add(9'000, NodeId(50), trace::kinds::TokenChecked{"write", 1, 6, 7, false});

    EXPECT_THAT(layout_map(view(9'000)).words(), HasSubstr("storage\nhighest token: 7"));
}

TEST_F(ZookeeperLayoutTest, TheReplicationOfTheTreeDoesNotLookLikeThatOfRecords) {
    View shown = view(500);
    shown.moving = {{.from = NodeId(102), .to = script_.leader, .due = at_ms(600), .api_key = 1}};

    EXPECT_THAT(layout_map(shown).words(), HasSubstr("Fetch"));
    EXPECT_THAT(layout_map(shown).words(), Not(HasSubstr("Replica fetch")));
    shown.is_lesson = true;
    EXPECT_THAT(layout_map(shown).words(), Not(HasSubstr("Fetch")));
}

TEST_F(ZookeeperLayoutTest, AMessageBetweenTwoClientsStaysClearOfTheLegend) {
    for (const int id : {50, 51, 52})
        script_.add(9'000, NodeId(id), trace::kinds::NodeStarted{"a", "resource", 1});

    for (const std::int64_t ms : {9'010, 9'050, 9'090}) {
        View shown = view(ms, {470, 600});
        shown.moving = {{.from = NodeId(50),
                         .to = NodeId(52),
                         .sent = at_ms(9'000),
                         .due = at_ms(9'100),
                         .is_response = true}};
        EXPECT_THAT(layout_map(shown).words(), HasSubstr("TCP response"));
        EXPECT_EQ(unreadable_texts(layout_map(shown)), "") << ms;
    }
}

TEST_F(ZookeeperLayoutTest, AllTextsAreReadableInBothLanguages) {
    add_partitions(5);
    for (const Size size : {Size{420, zookeeper_height_min}, Size{570, 600}}) {
        for (const Language language : {Language::english, Language::portuguese}) {
            for (const std::int64_t ms : {0, 5'000, 7'025, 9'000}) {
                View one = view(ms, size);
                one.tr = language;
                EXPECT_EQ(unreadable_texts(layout_zookeeper(one)), "") << ms;
                EXPECT_EQ(unreadable_texts(layout_map(one.sized({470, 600}))), "") << ms;
            }
        }
    }
}

TEST_F(ZookeeperLayoutTest, TheEnsembleIsNotShownAsTheMetadataQuorum) {
    script_.add(9'000, trace::FailoverScript::leader, trace::kinds::QuorumCommitted{Offset(5)});
    gui::Run run;
    ASSERT_TRUE(run.append(script_.events()));

    EXPECT_TRUE(shows_pane(run, {}, "zookeeper"));
    EXPECT_FALSE(shows_pane(run, {}, "quorum"));
    EXPECT_EQ(sentence(run.events().back(), run.all()), "transaction log committed below 5");
    const Scene map = layout_map(view(500));
    const auto server = std::ranges::find(map.drawables(), "node:101", &Drawable::id);
    EXPECT_EQ(server->points.size(), 8U);
}

TEST_F(ZookeeperLayoutTest, TheTimelineAndTheInspectorNameTheOwnerOfASession) {
    gui::Run run;
    ASSERT_TRUE(run.append(script_.events()));

    ASSERT_EQ(run.marks().size(), 4U);
    EXPECT_EQ(run.marks()[2].text.pt, "a sessão de b1 expira");
    EXPECT_THAT(inspect(run, run.all(), "znode:/controller", {}).summary(),
                HasSubstr("owner: session of b2; children: 0; watched by: b3"));
    EXPECT_THAT(inspect(run, run.all(), "session:10", {}).summary(),
                HasSubstr("state: ✕ expired; server: z1; timeout: 6.0 s"));
}

TEST(ZnodeTextTest, SummarisesJsonThatIsCutShortAndEscapesBytes) {
    EXPECT_EQ(data_summary(R"({"endpoints":["PLAINTEXT://kafka1:9092"],"rack":"r)"), "kafka1:9092");
    EXPECT_EQ(data_summary(R"({"partitions":{"0":[1,2],"1":[)"), "partitions: {0:[1,2],1:[");
    EXPECT_EQ(data_summary("a\n\xff"), "a\\x0a\\xff");
}

TEST(ZnodeTextTest, NamesTheMessagesOfZookeeperAndOfItsController) {
    EXPECT_EQ(api_name(1004), "getData");
    EXPECT_EQ(api_name(4), "LeaderAndIsr");
}

}  // namespace
}  // namespace glasslog::gui
