#include "gui/scene/logs/partition_logs_layout.hpp"
#include "gui/scene/map/map_layout.hpp"
#include "gui/scene/quorum_layout.hpp"
#include "tests/core/trace/sample.hpp"
#include "tests/gui/describe.hpp"

#include <gtest/gtest.h>

namespace glasslog::gui {
namespace {

namespace kinds = trace::kinds;

constexpr NodeId b1{1};
constexpr NodeId b2{2};
constexpr NodeId b3{3};
constexpr PartitionIndex p0{0};

// Three controllers, three brokers, four clients; orders-0 has a replica on each broker. b1 leads
// epoch 1, with records 0 to 9; b2 has all of them, b3 only 0 to 5. b1 crashes at 500 ms with
// record 10, which no other replica has. b2 leads epoch 2 from 600 ms on and appends record 10; b1
// is back at 800 ms and truncates its record 10.
class ReplicatedTest : public ::testing::Test {
protected:
    ReplicatedTest() {
        for (int i = 1; i <= 3; ++i)
            start(NodeId(10 + i), "c" + std::to_string(i), "controller");
        for (const NodeId id : {b1, b2, b3})
            start(id, "b" + std::to_string(id.value()), "broker");
        for (const char* name : {"payments", "p2"})
            start(NodeId(clients_++), name, "producer");
        for (const char* name : {"billing", "c2"})
            start(NodeId(clients_++), name, "consumer");
        for (int i = 1; i <= 3; ++i) {
            const auto role = i == 1 ? trace::QuorumRole::leader : trace::QuorumRole::follower;
            const NodeId controller(10 + i);
            const kinds::QuorumRoleChanged changed{role, LeaderEpoch(1), NodeId(11), NodeId(11)};
            script_.add(2, controller, changed);
        }
        for (const NodeId id : {b1, b2, b3}) {
            script_.add(3, id, kinds::LogOpened{"orders", p0, Offset(0), Offset(0)});
            script_.add(4, id, kinds::LeaderChanged{"orders", p0, b1, LeaderEpoch(1)});
        }
        script_.add(4, b1, kinds::IsrChanged{"orders", p0, "1,2,3", LeaderEpoch(1)});
        append(100, b1, 0, 9, 1);
        append(110, b2, 0, 9, 1);
        append(110, b3, 0, 5, 1);
        for (const NodeId id : {b1, b2})
            script_.add(120, id, kinds::HighWatermarkMoved{"orders", p0, Offset(10)});
        script_.add(130, b1, kinds::IsrChanged{"orders", p0, "1,2", LeaderEpoch(1)});
        append(490, b1, 10, 10, 1);
        script_.add(500, b1, kinds::NodeCrashed{"process"});
        for (const NodeId id : {b2, b3})
            script_.add(600, id, kinds::LeaderChanged{"orders", p0, b2, LeaderEpoch(2)});
        script_.add(600, b2, kinds::IsrChanged{"orders", p0, "2", LeaderEpoch(2)});
        append(610, b2, 10, 10, 2);
        start(b1, "b1", "broker", 800);
        script_.add(801, b1, kinds::LogOpened{"orders", p0, Offset(0), Offset(11)});
        script_.add(802, b1, kinds::LeaderChanged{"orders", p0, b2, LeaderEpoch(2)});
        script_.add(803, b1, kinds::LogTruncated{"orders", p0, Offset(10)});
    }

    void start(NodeId id,
               const std::string& name,
               const trace::Word<trace::NodeRole>& role,
               std::int64_t ms = 0) {
        script_.add(ms, id, kinds::NodeStarted{name, role, 1});
    }

    void append(std::int64_t ms, NodeId id, std::int64_t base, std::int64_t last, int epoch) {
        for (std::int64_t at = base; at <= last; ++at) {
            script_.add(ms,
                        id,
                        kinds::BatchAppended{.topic = "orders",
                                             .partition = p0,
                                             .base = Offset(at),
                                             .last = Offset(at),
                                             .leader_epoch = LeaderEpoch(epoch),
                                             .bytes = 100,
                                             .records = 1,
                                             .is_control = false});
        }
    }

    Scene lanes_at(std::int64_t ms) const {
        return layout_lanes(view_at(trace::timeline_of(script_.events()), ms, {740, 320}));
    }

    trace::EventScript script_;
    int clients_ = 1001;
};

TEST_F(ReplicatedTest, ShowsLeaderInSyncReplicasAndLag) {
    const Scene scene = lanes_at(300);

    EXPECT_EQ(lines_with(scene, "leader b1"), "text 'leader b1 · epoch 1 · in sync: b1, b2'");
    EXPECT_EQ(lines_with(scene, "★ "), "text '★ b1'");
    EXPECT_EQ(lines_with(scene, "not in sync"), "text 'not in sync'");
    EXPECT_EQ(lines_with(scene, " behind"), "text '4 behind'");
    EXPECT_EQ(lines_with(scene, "HW 10"), "text 'HW 10'");
}

TEST_F(ReplicatedTest, APartitionWithoutARunningLeaderHasNone) {
    const Scene scene = lanes_at(550);

    EXPECT_EQ(lines_with(scene, "no leader"), "text 'no leader'");
    EXPECT_EQ(lines_with(scene, "crashed"), "text '✕ crashed'");
}

TEST_F(ReplicatedTest, AnElectionShowsTheNewLeaderAndItsEpoch) {
    const Scene scene = lanes_at(700);

    EXPECT_EQ(lines_with(scene, "leader b2"), "text 'leader b2 · epoch 2 · in sync: b2'");
    EXPECT_EQ(lines_with(scene, "'epoch 2'"), "text 'epoch 2'");
}

TEST_F(ReplicatedTest, ATruncatedRecordStaysVisible) {
    EXPECT_EQ(lines_with(lanes_at(700), "'lost'"), "");
    EXPECT_EQ(lines_with(lanes_at(810), "'lost'"), "text 'lost'");
}

TEST_F(ReplicatedTest, ALongTailHasSeveralRecordsInACell) {
    append(900, b2, 11, 200, 2);

    const Scene scene = lanes_at(900);

    EXPECT_NE(lines_with(scene, "a cell has 20 records"), "");
    EXPECT_NE(lines_with(scene, "end 201"), "");
}

// The sizes are those of the panes in a window of 1366x768.
TEST_F(ReplicatedTest, NothingOverlapsOnASmallScreen) {
    for (const NodeId follower : {b2, b3}) {
        const auto connection = std::int64_t(follower.value());
        script_.add(900, follower, kinds::ConnectionOpened{connection, follower, b1});
        script_.add(901, b1, kinds::RequestReceived{connection, 1, 1, 17, 80});
    }
    for (int client = 1001; client < clients_; ++client)
        script_.send(901, NodeId(client), b1, client < 1003 ? 0 : 1, trace::no_event);
    const auto timeline = trace::timeline_of(script_.events());
    const trace::Snapshot now = timeline.after(timeline.events().size());
    const Scene map = layout_map({now, now, at_ms(905), Size(612, 560), {}});

    std::vector<Box> nodes;
    for (const Drawable& drawable : map.drawables()) {
        if (drawable.id.starts_with("node:")) nodes.push_back(drawable.box);
    }
    EXPECT_EQ(nodes.size(), 10U);
    for (std::size_t i = 0; i < nodes.size(); ++i) {
        for (std::size_t j = 0; j < i; ++j)
            EXPECT_FALSE(nodes[i].intersects(nodes[j])) << i << " and " << j;
    }
    EXPECT_EQ(unreadable_texts(map), "");
    EXPECT_GT(box_of(map, "link:1:1004").left(), box_of(map, "link:1:1003").left() + 20);
}

TEST_F(ReplicatedTest, TheNewLeaderDoesNotCommitTheRecordsOfTheOldOne) {
    script_.add(620, b2, kinds::HighWatermarkMoved{"orders", p0, Offset(11)});

    EXPECT_NE(lines_with(lanes_at(700), "above the high watermark"), "");
}

TEST_F(ReplicatedTest, AnUncleanElectionLowersTheHighWatermark) {
    script_.add(900, b3, kinds::LeaderChanged{"orders", p0, b3, LeaderEpoch(3)});
    script_.add(900, b3, kinds::HighWatermarkMoved{"orders", p0, Offset(6)});

    const Scene scene = lanes_at(900);

    EXPECT_EQ(lines_with(scene, "HW 6"), "text 'HW 6'");
    EXPECT_EQ(lines_with(scene, "old leader"), "text 'old leader'");
}

TEST_F(ReplicatedTest, ALongTruncationIsShownCompletelyAndStaysNamed) {
    append(900, b1, 10, 409, 1);
    script_.add(910, b1, kinds::LogTruncated{"orders", p0, Offset(10)});
    append(920, b1, 10, 500, 2);

    EXPECT_EQ(lines_with(lanes_at(910), "'100'"), "text '100'");
    EXPECT_EQ(lines_with(lanes_at(920), "truncated"),
              "text '✕ b1 truncated its log: its records 10–409 were removed'");
}

TEST_F(ReplicatedTest, TheProbeOfGlasslogUpIsNotShown) {
    script_.add(900, b1, kinds::ConnectionOpened{1, no_node, b1});
    script_.add(900, b1, kinds::ClientNamed{1, "glasslog-up"});
    const auto timeline = trace::timeline_of(script_.events());
    const trace::Snapshot now = timeline.after(timeline.events().size());

    const Scene map = layout_map({now, now, at_ms(900), Size(612, 560), {}});

    EXPECT_EQ(lines_with(map, "glasslog-up"), "");
}

}  // namespace
}  // namespace glasslog::gui
