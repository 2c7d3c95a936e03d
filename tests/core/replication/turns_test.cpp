#include "core/replication/turns.hpp"

#include "tests/core/replication/replica_lab.hpp"

namespace glasslog::replication::test {
namespace {

class TurnsTest : public testing::Test {
protected:
    void add(std::int32_t partition, char name) {
        turns_.run({Uuid{1, 1}, PartitionIndex(partition)},
                   [this, name](Turns::Turn) { order_ += name; });
    }

    // Takes a turn, and keeps it for this time.
    void work_for(Duration time) {
        turns_.run({}, [this, time](Turns::Turn turn) {
            held_.emplace(std::move(turn));
            end_ = runtime_.executor.at(runtime_.clock.now() + time, [this] { held_.reset(); });
        });
    }

    sim::CrashTestNode node_;
    runtime::Runtime runtime_ = node_.runtime();
    Turns turns_{runtime_};
    std::optional<Turns::Turn> held_;
    runtime::Timer end_;
    std::string order_;
};

TEST_F(TurnsTest, RunsShortWorkAtOnce) {
    add(0, 'a');
    add(0, 'b');

    EXPECT_EQ(order_, "ab");
}

TEST_F(TurnsTest, PausesAfterLongWork) {
    work_for(Turns::slice);
    node_.run_until([this] { return !held_; });

    add(0, 'a');

    EXPECT_EQ(order_, "");
    node_.run();
    EXPECT_EQ(order_, "a");
}

TEST_F(TurnsTest, AlternatesBetweenPartitionsAndKeepsTheOrderOfEach) {
    work_for(Duration::milliseconds(1));
    for (const char name : {'a', 'b', 'c'})
        add(0, name);
    for (const char name : {'X', 'Y'})
        add(1, name);

    node_.run();

    EXPECT_EQ(order_, "aXbYc");
}

TEST(LargeRecordsTest, RejectsASmallBatchThatDecompressesToTooMuch) {
    ReplicaLab lab;
    ASSERT_TRUE(lab.start());
    lab.create("t");
    protocol::BatchBuilder builder(
        {.base_offset = Offset(0), .compression = protocol::Compression::zstd});
    builder.append({.timestamp = 1000, .value = as_bytes(std::string(33U << 20, 'x'))});

    const auto result = lab.append_bytes(lab.id("t"), builder.build());

    EXPECT_EQ(result->error, WireError::message_too_large);
}

}  // namespace
}  // namespace glasslog::replication::test
