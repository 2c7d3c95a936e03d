// The layout Debug on a cluster that the stage already watches, with two consumers of one client
// id.

#include "gui/window/sources/cluster_source.hpp"
#include "tests/gui/window/live/live_lab.hpp"
#include "tests/gui/window/window_lab.hpp"

namespace glasslog::gui {
namespace {

class DebugLayoutTest : public WindowLab {
protected:
    void SetUp() override {
        ASSERT_TRUE(lab_.start());
        for (int i = 0; i < 2; ++i)
            lab_.start_client("consume orders --group billing --client-id app");
        ASSERT_TRUE(lab_.until([this] { return lab_.consumers().size() == 2; }));
        const std::string address = split(lab_.cluster->address(), ',').front();
        window_ = std::make_unique<MainWindow>(attach(*read_cluster_access(address)),
                                               Input{.address = address},
                                               test_simulator());
        window_->set_layout(Layout::debug);
        window_->resize(1920, 1080);
        window_->show();
        ASSERT_TRUE(shows("map", "app 2")) << words("map");
    }

    bool shows(const char* pane, const std::string& part, bool is_wanted = true) {
        return lab_.until(
            [&] { return (words(pane).find(part) != std::string::npos) == is_wanted; });
    }

    std::vector<std::string> client_names() {
        std::vector<std::string> names;
        for (const auto& [id, node] : *session().now().nodes) {
            if (id < no_node) names.push_back(node->name);
        }
        return names;
    }

    LiveLab lab_;
};

TEST_F(DebugLayoutTest, AnIdleClusterHasNoMovingMarksAndOnlyItsRealClients) {
    const Instant settled = session().time() + Duration::seconds(2);
    ASSERT_TRUE(lab_.until([&] { return session().time() > settled; }));

    std::size_t mark_count = 0;
    ASSERT_TRUE(lab_.until([&] {
        mark_count += session().moving().size();
        return session().time() > settled + Duration::seconds(3);
    }));

    EXPECT_EQ(mark_count, 0U);
    EXPECT_THAT(client_names(), ::testing::UnorderedElementsAre("app", "app 2"));
}

TEST_F(DebugLayoutTest, RecordsAreReadAndTheirProducerLeaves) {
    lab_.run_client("produce orders --partition 2 --client-id shop", "a\n");

    EXPECT_TRUE(lab_.until([this] { return !session().moving().empty(); }));
    EXPECT_TRUE(shows("map", "shop"));
    EXPECT_TRUE(shows("logs", "committed offset 1"));
    EXPECT_TRUE(shows("logs", "not consumed yet", false));
    const std::string logs = words("logs");
    EXPECT_LT(logs.find("orders-0"), logs.find("orders-1"));
    EXPECT_LT(logs.find("orders-1"), logs.find("orders-2"));
    EXPECT_NE(logs.find("orders-2"), std::string::npos);
    EXPECT_TRUE(shows("map", "shop", false));
}

TEST_F(DebugLayoutTest, TheMenuKillsANodeAndTheMapStaysBesideTheBrowser) {
    session().selected = node_id(NodeId(1));
    window_->refresh();
    EXPECT_FALSE(window_->action("power-loss")->isVisible());

    window_->action("crash")->trigger();
    window_->action("only-browser")->trigger();

    EXPECT_TRUE(shows("map", "crashed"));
    EXPECT_TRUE(window_->docks().is_shown("map"));
    ASSERT_TRUE(lab_.until([this] { return window_->action("restart")->isEnabled(); }));
    window_->action("restart")->trigger();
    EXPECT_TRUE(shows("map", "crashed", false));
}

}  // namespace
}  // namespace glasslog::gui
