#include "gui/window/live/interpreter.hpp"

#include "core/trace/kinds/metadata.hpp"
#include "gui/window/sources/observer.hpp"

#include <gtest/gtest.h>

namespace glasslog::gui {
namespace {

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
        interpreter.take();
    }

    void open_log(int index) {
        see(trace::kinds::LogOpened{"orders", PartitionIndex(index), Offset(0), Offset(0)});
    }

    Interpreter interpreter;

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

}  // namespace
}  // namespace glasslog::gui
