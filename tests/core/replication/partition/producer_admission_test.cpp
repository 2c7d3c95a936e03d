#include "core/replication/partition/producer_admission.hpp"

#include <gtest/gtest.h>

namespace glasslog::replication {
namespace {

class ProducerAdmissionTest : public testing::Test {
protected:
    static constexpr std::int64_t active_max = 400;

    log::BatchFacts batch_of(std::int64_t producer, std::int32_t sequence = 0) const {
        return {.base_offset = end,
                .last_offset = end,
                .max_timestamp = WallTime() + elapsed,
                .producer_id = ProducerId(producer),
                .producer_epoch = ProducerEpoch(0),
                .base_sequence = Sequence(sequence),
                .appended_at = WallTime() + elapsed};
    }

    bool write(const std::string& tenant, const log::BatchFacts& facts) {
        if (!admission.admit({table, epoch_start}, facts, tenant, Instant() + elapsed))
            return false;
        table.apply(facts);
        ++end;
        return true;
    }

    // Returns how many of the new producers are admitted.
    int flood(const std::string& tenant, int count) {
        int admitted = 0;
        for (int i = 0; i < count; ++i)
            admitted += write(tenant, batch_of(++last_producer)) ? 1 : 0;
        return admitted;
    }

    bool is_remembered(std::int64_t producer) const {
        return std::holds_alternative<log::Duplicate>(table.check(batch_of(producer)));
    }

    log::ProducerState table{2 * active_max};
    ProducerAdmission admission;
    Offset epoch_start{0};
    Offset end{0};
    Duration elapsed = Duration::seconds(1'000);
    std::int64_t last_producer = 100;
};

TEST_F(ProducerAdmissionTest, NoNumberOfFloodsEvictsAProducerThatMayRetry) {
    for (int round = 0; round < 5; ++round) {
        ASSERT_TRUE(write("shop", batch_of(round)));

        for (int tenant = 0; tenant < 29; ++tenant) {
            flood(std::to_string(tenant), 1'000);
            elapsed = elapsed + Duration::seconds(10);
        }

        ASSERT_TRUE(is_remembered(round));
        elapsed = elapsed + log::retry_time_max;
    }
}

TEST_F(ProducerAdmissionTest, AFloodStopsOnlyTheNewProducersOfItsOwnTenant) {
    ASSERT_TRUE(write("eve", batch_of(1)));
    EXPECT_LT(flood("eve", 2'000), active_max * 5 / 4);

    EXPECT_EQ(flood("eve", 1), 0);
    EXPECT_TRUE(write("eve", batch_of(1, 1)));
    EXPECT_EQ(flood("shop", 20), 20);
    elapsed = elapsed + log::retry_time_max;
    EXPECT_EQ(flood("eve", 100), 100);
}

TEST_F(ProducerAdmissionTest, ASecondBatchDoesNotOvertakeARefusedFirstOne) {
    flood("eve", 2'000);
    elapsed = elapsed + log::retry_time_max - Duration::seconds(1);
    ASSERT_FALSE(write("eve", batch_of(1, 100)));

    elapsed = elapsed + Duration::seconds(1);

    EXPECT_FALSE(write("eve", batch_of(1, 101)));
    EXPECT_TRUE(write("eve", batch_of(1, 100)));
    EXPECT_TRUE(write("eve", batch_of(1, 101)));
}

TEST_F(ProducerAdmissionTest, AFloodOnManyLeadersEvictsNoProducerThatMayRetry) {
    ASSERT_TRUE(write("shop", batch_of(1)));
    flood("eve", 2'000);

    for (int leader = 0; leader < 20; ++leader) {
        admission = {};
        epoch_start = end;
        flood("eve", 2'000);
    }

    EXPECT_TRUE(is_remembered(1));
    EXPECT_TRUE(write("eve", batch_of(200, 1))) << "an active producer goes on";
}

TEST_F(ProducerAdmissionTest, AFullTableThatWasLoadedLeavesEachTenantAShare) {
    for (int i = 0; i < 2 * active_max; ++i, ++end) {
        log::BatchFacts old = batch_of(5'000 - i);
        old.max_timestamp = old.max_timestamp - log::retry_time_max;
        table.apply(old);
    }
    epoch_start = end;

    EXPECT_EQ(flood("shop", 50), 50);
    EXPECT_TRUE(is_remembered(5'001 - 2 * active_max)) << "the last one in the log stays";
}

}  // namespace
}  // namespace glasslog::replication
