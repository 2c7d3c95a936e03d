// The layout Debug on a cluster that the stage already watches, with two consumers of one client
// id.

#include "core/os/os_clock.hpp"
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
        const auto has_partitions = [](const StageConsumer& one) {
            return !one.partitions.empty();
        };
        ASSERT_TRUE(lab_.until(
            [&] { return std::ranges::count_if(lab_.consumers(), has_partitions) == 2; }));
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

    std::set<std::int16_t> moving_apis;
    ASSERT_TRUE(lab_.until([&] {
        for (const trace::MessagePicture& message : session().moving()) {
            if (message.from != no_node && message.to != no_node)
                moving_apis.insert(message.api_key);
        }
        return session().time() > settled + Duration::seconds(3);
    }));

    EXPECT_THAT(moving_apis, ::testing::IsEmpty());
    EXPECT_THAT(client_names(), ::testing::UnorderedElementsAre("app", "app 2"));
}

TEST_F(DebugLayoutTest, TimeBeginsWhenTheWindowAttaches) {
    const Instant of_process = os::OsClock().now();

    const auto source = attach(*read_cluster_access(lab_.cluster->address()));
    source->wait(Duration::seconds(15));

    EXPECT_LT(source->take().events.at(0).time, of_process);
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

TEST_F(DebugLayoutTest, TheMenuKillsANodeOnceItIsUnlockedAndTheMapStaysBesideTheBrowser) {
    session().selected = node_id(NodeId(1));
    window_->refresh();
    EXPECT_FALSE(window_->action("power-loss")->isVisible());
    ASSERT_TRUE(
        lab_.until([this] { return window_->action("crash")->toolTip().contains("read-only"); }));
    EXPECT_FALSE(window_->action("crash")->isEnabled());
    window_->action("unlock")->trigger();
    ASSERT_TRUE(lab_.until([this] { return window_->action("crash")->isEnabled(); }));

    window_->action("crash")->trigger();
    window_->action("only-browser")->trigger();

    EXPECT_TRUE(shows("map", "crashed")) << words("map");
    EXPECT_TRUE(window_->docks().is_shown("map"));
    ASSERT_TRUE(lab_.until([this] { return window_->action("restart")->isEnabled(); }));
    window_->action("restart")->trigger();
    EXPECT_TRUE(shows("map", "crashed", false));
}

}  // namespace
}  // namespace glasslog::gui
