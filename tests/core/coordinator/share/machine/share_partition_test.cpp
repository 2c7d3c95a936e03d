#include "core/coordinator/share/machine/share_partition.hpp"

#include <gmock/gmock.h>
#include <rapidcheck.h>

namespace glasslog::coordinator::share {
namespace {

using protocol::WireError;
using testing::ElementsAre;
using testing::IsEmpty;

constexpr SessionId ana(1);
constexpr SessionId bia(2);

OffsetRange range(std::int64_t first, std::int64_t last) {
    return {Offset(first), Offset(last)};
}

Acquired got(std::int64_t first, std::int64_t last, std::int16_t count = 1) {
    return {range(first, last), count};
}

class SharePartitionTest : public testing::Test {
protected:
    std::vector<Acquired> acquire(SessionId session,
                                  std::int64_t count_max = 100,
                                  bool is_strict = false) {
        const std::optional<Offset> from = partition.next_offset();
        if (!from) return {};
        std::vector<LogBatch> read = log;
        std::erase_if(read, [&](const LogBatch& batch) { return batch.range.last < *from; });
        return partition.acquire({session, *from, read, count_max, is_strict}, now);
    }

    WireError acknowledge(SessionId session,
                          OffsetRange offsets,
                          AcknowledgeType type = AcknowledgeType::accept) {
        const std::vector<Acknowledgement> all{{offsets, type}};
        return partition.acknowledge(session, all, now);
    }

    void TearDown() override { EXPECT_EQ(check_invariants(partition.state()), std::nullopt); }

    std::vector<LogBatch> log{{range(0, 7)}, {range(8, 15)}};
    SharePartition partition{Progress{Offset(0)}, {}};
    Instant now;
};

TEST_F(SharePartitionTest, CompletesABatchUnlessTheLimitIsStrict) {
    EXPECT_THAT(acquire(ana, 2), ElementsAre(got(0, 7)));
    EXPECT_THAT(acquire(bia, 2, true), ElementsAre(got(8, 9)));
}

TEST_F(SharePartitionTest, RejectsAllAcknowledgementsIfOneRecordIsOfAnotherSession) {
    acquire(ana, 1);
    acquire(bia, 1);

    EXPECT_EQ(acknowledge(ana, range(0, 8)), WireError::invalid_record_state);
    EXPECT_EQ(acknowledge(bia, range(8, 16)), WireError::invalid_request);
    EXPECT_FALSE(partition.has_unwritten());
}

TEST_F(SharePartitionTest, MovesTheStartOnlyOverFinishedRecords) {
    acquire(ana);

    acknowledge(ana, range(1, 15));
    EXPECT_EQ(partition.state().start, Offset(0));
    EXPECT_EQ(partition.finished_count(), 15);

    acknowledge(ana, range(0, 0), AcknowledgeType::reject);
    EXPECT_EQ(partition.take_unwritten(), Progress{Offset(16)});
}

TEST_F(SharePartitionTest, EndsALockAtItsTimeUnlessItIsRenewed) {
    acquire(ana, 1);
    now = now + Duration::seconds(20);
    acknowledge(ana, range(0, 3), AcknowledgeType::renew);

    partition.expire_locks(partition.wake_at());

    EXPECT_THAT(acquire(bia, 1), ElementsAre(got(4, 7, 2)));
    EXPECT_EQ(partition.wake_at(), now + Duration::seconds(30));
}

// KAFKA-19953.
TEST_F(SharePartitionTest, ReleasesTheRecordsOfASessionOnBothSidesOfAnother) {
    acquire(ana, 2, true);
    acquire(bia, 2, true);
    acquire(ana, 2, true);

    partition.end_session(ana);

    EXPECT_THAT(acquire(bia, 1), ElementsAre(got(0, 1, 2), got(4, 5, 2), got(6, 7)));
}

// The sequence that Apache Kafka 4.3.1 delivers.
TEST_F(SharePartitionTest, DeliversRecordsThatOftenFailInSmallerParts) {
    log.pop_back();
    std::vector<Acquired> all;

    for (auto next = acquire(ana); !next.empty(); next = acquire(ana)) {
        all.push_back(next.at(0));
        acknowledge(ana, next[0].range, AcknowledgeType::release);
    }

    EXPECT_THAT(all,
                ElementsAre(got(0, 7),
                            got(0, 7, 2),
                            got(0, 7, 3),
                            got(0, 3, 4),
                            got(0, 0, 5),
                            got(1, 1, 5),
                            got(2, 2, 5),
                            got(3, 3, 5),
                            got(4, 7, 4),
                            got(4, 4, 5),
                            got(5, 5, 5),
                            got(6, 6, 5),
                            got(7, 7, 5)));
    EXPECT_EQ(partition.state().start, Offset(8));
}

TEST_F(SharePartitionTest, OneUnfinishedRecordStopsNewOnesAtTheLimitOfLocks) {
    partition.set_limits({.lock_count_max = 10});
    EXPECT_THAT(acquire(ana), ElementsAre(got(0, 9)));

    acknowledge(ana, range(1, 9));
    EXPECT_THAT(acquire(bia), IsEmpty());

    acknowledge(ana, range(0, 0));
    EXPECT_THAT(acquire(bia), ElementsAre(got(10, 15)));
}

TEST_F(SharePartitionTest, PassesOverMarkersAbortedRecordsAndHugeGaps) {
    log = {{range(0, 3), true}, {range(1'000'000'000, 1'000'000'001)}};

    EXPECT_THAT(acquire(ana), ElementsAre(got(1'000'000'000, 1'000'000'001)));
    EXPECT_EQ(partition.state().start, Offset(1'000'000'000));
}

TEST_F(SharePartitionTest, KeepsLocksBelowTheStartOfTheLog) {
    acquire(ana, 2, true);

    partition.follow_log_start(Offset(12));

    EXPECT_EQ(acknowledge(ana, range(0, 1)), WireError::none);
    EXPECT_EQ(partition.state().start, Offset(12));
}

TEST_F(SharePartitionTest, HoldsTheStartUntilTheDeadLettersAreWritten) {
    partition.set_limits({.delivery_count_max = 1, .has_dead_letters = true});
    acquire(ana);
    acknowledge(ana, range(0, 1), AcknowledgeType::reject);
    acknowledge(ana, range(2, 2), AcknowledgeType::gap);
    acknowledge(ana, range(3, 3), AcknowledgeType::release);
    partition.take_unwritten();
    acknowledge(ana, range(4, 4), AcknowledgeType::reject);
    EXPECT_THAT(partition.due_letters(), IsEmpty());

    partition.confirm_writes();
    EXPECT_THAT(partition.due_letters(),
                ElementsAre(DeadLetters{range(0, 1), 1, true}, DeadLetters{range(3, 3), 1, false}));
    EXPECT_EQ(partition.state().start, Offset(0));
    EXPECT_THAT(acquire(bia), IsEmpty());

    partition.finish_letters(range(0, 1));
    EXPECT_EQ(partition.state().start, Offset(3));
}

TEST_F(SharePartitionTest, TheNextLeaderWritesTheDeadLettersOfTheFormerOne) {
    Progress stored{Offset(0)};
    stored.merge(range(0, 0), {stored_state(3), 1});
    stored.merge(range(1, 1), {stored_state(3), 5});
    stored.merge(range(0, 1), {RecordState::available, 6});

    partition = SharePartition(stored, {});

    EXPECT_THAT(partition.due_letters(),
                ElementsAre(DeadLetters{range(0, 0), 1, true}, DeadLetters{range(1, 1), 5, false}));
    EXPECT_THAT(acquire(ana, 1), ElementsAre(got(2, 7)));
}

// Includes KAFKA-19954: finished records came again after a reload.
TEST_F(SharePartitionTest, WritesInAnyOrderRestoreExactlyTheFinishedRecords) {
    EXPECT_TRUE(rc::check([this] {
        partition = SharePartition(Progress{Offset(0)},
                                   {.delivery_count_max = 3,
                                    .lock_count_max = 10,
                                    .has_dead_letters = *rc::gen::arbitrary<bool>()});
        std::vector<Progress> writes;
        for (int steps = *rc::gen::inRange(0, 100); steps > 0; --steps) {
            const SharePartition::State before = partition.state();
            const SessionId session = *rc::gen::element(ana, bia);
            const std::int64_t first = *rc::gen::inRange(0, 16);
            const int action = *rc::gen::inRange(0, 10);
            if (action < 5)
                acknowledge(session,
                            range(first, first + *rc::gen::inRange(0, 2)),
                            AcknowledgeType(action));
            if (action == 5) partition.end_session(session);
            if (action == 6) partition.finish_letters(range(0, first));
            if (action > 5) acquire(session, first + 1, action > 7);
            RC_ASSERT(!check_invariants(partition.state()));
            RC_ASSERT(!check_step(before, partition.state()));
            if (const auto unwritten = partition.take_unwritten())
                writes.insert(
                    writes.begin() + *rc::gen::inRange<std::ptrdiff_t>(0, std::ssize(writes) + 1),
                    *unwritten);
        }
        Progress stored{Offset(0)};
        for (const Progress& write : writes)
            stored.merge(write);
        const SharePartition loaded(stored, {});
        RC_ASSERT(loaded.state().start == partition.state().start);
        RC_ASSERT(loaded.finished_count() == partition.finished_count());
        partition.confirm_writes();
        RC_ASSERT(loaded.due_letters().empty() == partition.due_letters().empty());
    }));
}

}  // namespace
}  // namespace glasslog::coordinator::share
