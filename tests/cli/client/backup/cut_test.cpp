#include "cli/client/backup/cut.hpp"

#include <gtest/gtest.h>

namespace glasslog::cli::backup {
namespace {

using Producers = std::set<ProducerId>;

class CutTest : public testing::Test {
protected:
    // Appends a batch of one record, and returns its offset.
    Offset write(const client::TopicPartition& log,
                 ProducerId producer,
                 const std::vector<OffsetChange>& changes = {},
                 std::optional<log::EndMarker> marker = {}) {
        const Offset offset = ends_.at(log);
        ends_.at(log) = offset + 1;
        cut_.see(log,
                 {.base_offset = offset,
                  .producer_id = producer,
                  .is_transactional = producer != no_producer_id,
                  .marker = marker},
                 changes);
        return offset;
    }

    void commit(const client::TopicPartition& log, ProducerId producer) {
        write(log, producer, {}, log::EndMarker{log::EndMarker::Kind::commit});
    }

    void commit_offset(ProducerId producer, std::int64_t offset) {
        write(offsets_, producer, {{"g", a_, Offset(offset)}});
        commit(offsets_, producer);
    }

    // A window during which nothing is written.
    Producers settle(Producers ongoing = {}) { return cut_.settle({ends_, ongoing, ends_}); }

    const client::TopicPartition a_{"a", PartitionIndex(0)};
    const client::TopicPartition b_{"b", PartitionIndex(0)};
    const client::TopicPartition offsets_{"offsets", PartitionIndex(0)};
    const ProducerId one_{1};
    const ProducerId two_{2};
    const ProducerId slow_{3};
    LogOffsets ends_{{a_, Offset(0)}, {b_, Offset(0)}, {offsets_, Offset(0)}};
    Cut cut_;
};

TEST_F(CutTest, WaitsForTheLastMarkerOfATransaction) {
    const Offset in_a = write(a_, one_);
    const Offset in_b = write(b_, one_);
    commit(a_, one_);
    EXPECT_EQ(settle(), Producers{one_});

    commit(b_, one_);

    EXPECT_EQ(settle(), Producers{});
    EXPECT_TRUE(cut_.includes(a_, one_, in_a) && cut_.includes(b_, one_, in_b));
}

TEST_F(CutTest, LeavesOutAnOngoingTransaction) {
    const Offset first = write(a_, one_);
    commit(a_, one_);
    const Offset second = write(b_, one_);

    EXPECT_EQ(settle({one_}), Producers{});
    EXPECT_TRUE(cut_.includes(a_, one_, first));
    EXPECT_FALSE(cut_.includes(b_, one_, second));
}

TEST_F(CutTest, DoubtsTheCoordinatorIfAMarkerArrivesInTheWindow) {
    write(a_, one_);
    write(b_, one_);
    const LogOffsets before = ends_;
    commit(a_, one_);

    EXPECT_EQ(cut_.settle({before, {one_}, ends_}), Producers{one_});
}

TEST_F(CutTest, KeepsTheCutOfAProducerWhileAnotherIsBusy) {
    write(b_, slow_);
    EXPECT_EQ(settle(), Producers{slow_});
    const Offset late = write(a_, one_);
    commit_offset(one_, 0);
    commit(b_, slow_);

    EXPECT_EQ(settle(), Producers{});
    EXPECT_FALSE(cut_.includes(a_, one_, late));
    EXPECT_TRUE(cut_.offset_changes().empty());
}

TEST_F(CutTest, IncludesTheInputThatAnOffsetHasPassed) {
    write(b_, slow_);
    EXPECT_EQ(settle(), Producers{slow_});
    const Offset input = write(a_, one_);
    commit(a_, one_);
    commit_offset(slow_, 1);
    commit(b_, slow_);

    EXPECT_EQ(settle(), Producers{});
    EXPECT_TRUE(cut_.includes(a_, one_, input));
    EXPECT_EQ(cut_.offset_changes().at(0).offset, Offset(1));
}

TEST_F(CutTest, IncludesTheResultsOfTheFormerOwnerOfAPartition) {
    write(b_, slow_);
    EXPECT_EQ(settle(), Producers{slow_});
    const Offset result = write(b_, two_);
    commit_offset(two_, 5);
    commit(b_, two_);
    commit_offset(slow_, 9);
    commit(b_, slow_);

    EXPECT_EQ(settle(), Producers{});
    EXPECT_TRUE(cut_.includes(b_, two_, result));
    EXPECT_EQ(cut_.offset_changes().back().offset, Offset(9));
}

}  // namespace
}  // namespace glasslog::cli::backup
