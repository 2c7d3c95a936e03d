#include "gui/window/live/interpreter.hpp"

#include "core/protocol/messages/partitions/fetch.hpp"
#include "core/trace/kinds/metadata.hpp"
#include "gui/window/sources/observer.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

namespace glasslog::gui {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

class InterpreterTest : public ::testing::Test {
protected:
    InterpreterTest() {
        see(trace::kinds::NodeStarted{.name = "b1",
                                      .role = trace::NodeRole::broker,
                                      .reactors = 1});
    }

    // Time passes afterwards, so that the event is no longer held.
    void see(const auto& fields) {
        interpreter.add({observer_.make(now_, NodeId(1), fields)});
        now_ = now_ + Duration::seconds(1);
        interpreter.add({observer_.make(now_, no_node, trace::kinds::TimeReached{})});
        for (const trace::Event& event : interpreter.take().events) {
            if (const auto read = trace::decode<trace::kinds::RecordConsumed>(event))
                reads.push_back(fmt::format("{}: {}..{}", read->partition, read->from, read->next));
        }
    }

    void lead(int index) {
        open_log(index);
        see(trace::kinds::LeaderChanged{"orders", PartitionIndex(index), NodeId(1)});
    }

    void move_watermark(int index, int to) {
        see(trace::kinds::HighWatermarkMoved{"orders", PartitionIndex(index), Offset(to)});
    }

    // Connection 7 sends a Fetch, which is answered after this time without having been woken.
    void fetch(int wait_ms) {
        const auto key = std::int16_t(protocol::FetchRequest::key);
        const trace::kinds::RequestReceived received{.connection = 7, .api_key = key};
        const trace::kinds::RequestAnswered answered{.connection = 7, .api_key = key};
        const trace::Event request = observer_.make(now_, NodeId(1), received);
        now_ = now_ + Duration::milliseconds(wait_ms);
        trace::Event answer = observer_.make(now_, NodeId(1), answered);
        answer.cause = answer.second_cause = request.id;
        interpreter.add({request, answer});
        see(trace::kinds::TimeReached{});
    }

    void open_log(int index) {
        see(trace::kinds::LogOpened{"orders", PartitionIndex(index), Offset(0), Offset(0)});
    }

    Interpreter interpreter;
    std::vector<std::string> reads;  // the partition, the first offset and the next one

private:
    ClusterObserver observer_;
    Instant now_;
};

TEST_F(InterpreterTest, ATopicHasAllItsPartitionsBeforeTheirLogsAreOpen) {
    see(trace::kinds::TopicCreated{"orders", "id", 3});
    open_log(0);
    EXPECT_EQ(interpreter.partition_count("orders"), 3);

    open_log(4);
    EXPECT_EQ(interpreter.partition_count("orders"), 5);

    see(trace::kinds::TopicDeleted{"orders"});
    EXPECT_EQ(interpreter.partition_count("orders"), 0);
}

TEST_F(InterpreterTest, ARecordThatArrivesBetweenTwoFetchesIsRead) {
    lead(0);
    move_watermark(0, 5);
    see(trace::kinds::ClientNamed{7, "kcat"});
    fetch(500);

    move_watermark(0, 6);
    fetch(40);

    EXPECT_THAT(reads, ElementsAre("0: 5..6"));
}

TEST_F(InterpreterTest, ARecordBetweenTwoFetchesDoesNotMakeAMemberReadTheWholeLog) {
    lead(0);
    move_watermark(0, 5);
    see(trace::kinds::MemberJoined{"billing", "m", "kcat"});
    trace::kinds::MemberAssigned assigned{.group = "billing", .member = "m"};
    assigned.partitions.add("orders-0");
    see(assigned);
    see(trace::kinds::ClientNamed{7, "kcat"});
    fetch(500);

    move_watermark(0, 6);
    fetch(1);
    see(trace::kinds::OffsetCommitted{.group = "billing",
                                      .topic = "orders",
                                      .partition = PartitionIndex(0),
                                      .offset = Offset(6)});

    EXPECT_THAT(reads, ElementsAre("0: 5..6"));
}

TEST_F(InterpreterTest, NoReadIsShownUnlessItsPartitionIsCertain) {
    lead(0);
    lead(1);
    see(trace::kinds::ClientNamed{7, "kcat"});
    fetch(500);

    move_watermark(0, 1);
    fetch(500);
    move_watermark(0, 2);
    move_watermark(1, 1);
    fetch(1);

    EXPECT_THAT(reads, IsEmpty());
}

}  // namespace
}  // namespace glasslog::gui
