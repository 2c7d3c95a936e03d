#include "core/trace/file/merge.hpp"

#include "tests/core/trace/sample.hpp"

#include <gtest/gtest.h>

namespace glasslog::trace {
namespace {

constexpr NodeId node_1{1};
constexpr NodeId node_2{2};

TraceFile file_of(const EventScript& script,
                  std::int64_t origin_ms,
                  const std::string& machine = "m") {
    return {.header = {.seed = 0,
                       .build = "test",
                       .configuration = {},
                       .origin = {machine, origin_ms * 1'000'000}},
            .events = script.events(),
            .torn_bytes = 0,
            .error = {}};
}

std::vector<NamedTrace> named(std::vector<TraceFile> files) {
    std::vector<NamedTrace> traces;
    for (TraceFile& file : files) {
        const std::string name = "node-" + std::to_string(traces.size() + 1);
        traces.push_back({name, std::move(file)});
    }
    return traces;
}

Snapshot after_all(const TraceFile& file) {
    Snapshot snapshot;
    for (const Event& event : file.events)
        apply(snapshot, event);
    return snapshot;
}

// Each process has connection ids of its own: 7 at one end is 3 at the other.
kinds::ConnectionOpened opener_side(std::uint16_t port = 50'000) {
    return {7, node_1, no_node, "127.0.0.1:" + std::to_string(port), "127.0.0.1:10093"};
}

kinds::ConnectionOpened acceptor_side(std::uint16_t port = 50'000) {
    return {3, no_node, node_2, "127.0.0.1:10093", "127.0.0.1:" + std::to_string(port)};
}

class TraceMergerTest : public ::testing::Test {
protected:
    TraceMergerTest() {
        one_.add(0, node_1, kinds::NodeStarted{"node 1", "broker", 1});
        two_.add(0, node_2, kinds::NodeStarted{"node 2", "broker", 1});
    }

    // Node 2 started 100 ms after node 1.
    Expected<TraceFile, InputError> merged() const {
        return merge_traces(named({file_of(one_, 5'000), file_of(two_, 5'100)}));
    }

    EventScript one_;
    EventScript two_;
};

TEST_F(TraceMergerTest, ShiftsTimesToOneClock) {
    one_.add(150, node_1, kinds::DiskState{"slow"});
    two_.add(20, node_2, kinds::DiskState{"full"});

    const auto all = merged();

    ASSERT_TRUE(all);
    ASSERT_EQ(all->events.size(), 4U);
    EXPECT_EQ(all->events[2].node, node_2);
    EXPECT_EQ(all->events[2].time, Instant::from_nanoseconds(120'000'000));
    EXPECT_EQ(all->events[3].time, Instant::from_nanoseconds(150'000'000));
}

// Clock origins and connection ids that no process writes.
TEST_F(TraceMergerTest, AcceptsAnyNumberInADamagedFile) {
    EventScript strange;
    strange.add(0, node_2, kinds::ConnectionOpened{INT64_MAX, no_node, node_2, "a:1", "b:2"});
    strange.add(1, node_2, kinds::ConnectionClosed{INT64_MIN, "reset"});
    NamedTrace first{"node-1", file_of(one_, 0)};
    NamedTrace second{"node-2", file_of(strange, 0)};
    first.file.header.origin.steady_ns = INT64_MIN;
    second.file.header.origin.steady_ns = INT64_MAX;

    const auto both = merge_traces({first, second});

    ASSERT_TRUE(both.has_value()) << both.error().text();
    EXPECT_EQ(both->events.size(), 3U);
    for (const Event& event : both->events)
        EXPECT_GE(event.time, Instant());
}

TEST_F(TraceMergerTest, MakesEventIdsUniqueAndKeepsCauses) {
    const EventId cause = two_.add(1, node_2, kinds::DiskState{"slow"});
    two_.add(2, node_2, kinds::DiskState{"full"}, cause);

    const auto all = merged();

    ASSERT_TRUE(all);
    EXPECT_EQ(all->events[0].id, EventId(101));
    EXPECT_EQ(all->events[1].id, EventId(102));
    EXPECT_EQ(all->events[2].id, EventId(202));
    EXPECT_EQ(all->events[3].cause, EventId(202));
    EXPECT_EQ(all->events[3].second_cause, no_event) << "an event without a second cause";
}

TEST_F(TraceMergerTest, BothEndsOfAConnectionGetOneId) {
    one_.add(201, node_1, opener_side());
    two_.add(102, node_2, acceptor_side());
    two_.add(103, node_2, kinds::ClientNamed{3, "raft"});
    two_.add(104, node_2, kinds::RequestReceived{3, 1, 52, 2, 80});

    const auto all = merged();
    const Snapshot now = after_all(*all);

    ASSERT_EQ(now.connections->size(), 1U);
    const ConnectionPicture& connection = now.connections->begin()->second;
    EXPECT_EQ(connection.id, 701);
    EXPECT_EQ(connection.from, node_1);
    EXPECT_EQ(connection.to, node_2);
    EXPECT_EQ(now.requests->at(701).front().at, node_2);
    EXPECT_EQ(now.nodes->size(), 2U) << "no external client";
}

TEST_F(TraceMergerTest, MatchesEndsWhenTheAcceptingSideIsReadFirst) {
    one_.add(201, node_1, opener_side());
    two_.add(102, node_2, acceptor_side());
    TraceMerger merger;
    ASSERT_TRUE(merger.add("2", file_of(two_, 5'100).header));
    ASSERT_TRUE(merger.add("1", file_of(one_, 5'000).header));
    Timeline timeline;

    for (const Event& event : two_.events())
        ASSERT_TRUE(timeline.append(merger.take(1, event)));
    for (const Event& event : one_.events())
        ASSERT_TRUE(timeline.append(merger.take(2, event)));

    const Snapshot now = timeline.after(4);
    ASSERT_EQ(now.connections->size(), 1U);
    EXPECT_EQ(now.connections->at(301).from, node_1);
    EXPECT_EQ(now.connections->at(301).to, node_2);
}

TEST_F(TraceMergerTest, EitherEndClosesTheConnection) {
    one_.add(201, node_1, opener_side());
    two_.add(102, node_2, acceptor_side());
    two_.add(103, node_2, kinds::ConnectionClosed{3, "closed"});
    two_.add(104, node_2, acceptor_side(50'001));

    const Snapshot now = after_all(*merged());

    ASSERT_EQ(now.connections->size(), 1U) << "another port is another connection";
    EXPECT_EQ(now.connections->begin()->second.from, no_node);
}

TEST_F(TraceMergerTest, AReusedPortIsAnotherConnection) {
    for (const std::int64_t ms : {200, 9'000}) {
        kinds::ConnectionOpened opened = opener_side();
        opened.connection = ms;
        one_.add(ms, node_1, opened);
    }
    two_.add(8'901, node_2, acceptor_side());

    const auto all = merged();

    const Snapshot now = after_all(*all);
    EXPECT_EQ(now.connections->at(20'001).to, no_node);
    EXPECT_EQ(now.connections->at(900'001).to, node_2) << "nearest in time";
}

TEST_F(TraceMergerTest, AcceptsSeveralTracesOfARestartedNode) {
    EventScript again;
    again.add(0, node_1, kinds::NodeStarted{"node 1", "broker", 1});

    const auto all = merge_traces(named({file_of(one_, 5'000), file_of(again, 9'000)}));

    ASSERT_TRUE(all);
    EXPECT_EQ(after_all(*all).nodes->at(node_1)->starts, 2);
}

TEST_F(TraceMergerTest, RejectsTwoTracesOfOneNodeAtTheSameTime) {
    one_.add(900, node_1, kinds::DiskState{"slow"});
    EventScript other;
    other.add(500, node_1, kinds::NodeStarted{"node 1", "broker", 1});

    const auto all = merge_traces(named({file_of(one_, 5'000), file_of(other, 5'000)}));

    ASSERT_FALSE(all);
    EXPECT_NE(all.error().text().find("events of node 1 at the same time as node-1"),
              std::string::npos)
        << all.error().text();
}

TEST_F(TraceMergerTest, RejectsTracesWithDifferentClocks) {
    const auto simulated = merge_traces(named({file_of(one_, 0, ""), file_of(two_, 0)}));
    const auto elsewhere = merge_traces(named({file_of(one_, 0, "a"), file_of(two_, 0, "b")}));

    ASSERT_FALSE(simulated);
    EXPECT_NE(simulated.error().text().find("a trace of a simulation"), std::string::npos);
    ASSERT_FALSE(elsewhere);
    EXPECT_NE(elsewhere.error().text().find("a different machine than node-1"), std::string::npos);
}

TEST_F(TraceMergerTest, ReturnsASingleTraceUnchanged) {
    const auto all = merge_traces(named({file_of(one_, 0, "")}));

    ASSERT_TRUE(all);
    EXPECT_EQ(all->events, one_.events());
}

// glasslog up writes events about its nodes; it is not a second process of that node.
TEST_F(TraceMergerTest, AcceptsEventsAboutANodeInTheTraceOfAnotherProcess) {
    EventScript up;
    up.add(300, node_1, kinds::NodeCrashed{"process"});
    one_.add(301, node_1, kinds::DiskState{"slow"});

    const auto all = merge_traces(named({file_of(up, 5'000), file_of(one_, 5'000)}));

    ASSERT_TRUE(all);
    EXPECT_EQ(after_all(*all).nodes->at(node_1)->state, NodeState::crashed);
}

TEST(ClockOriginTest, IsPartOfTheHeader) {
    MemorySink sink;
    const TraceHeader header{.seed = 1,
                             .build = "b",
                             .configuration = "c",
                             .origin = {"machine", 123'456'789}};
    TraceWriter(sink, header).finish();

    const auto file = read_trace(sink.bytes());

    ASSERT_TRUE(file);
    EXPECT_EQ(file->header, header);
}

}  // namespace
}  // namespace glasslog::trace
