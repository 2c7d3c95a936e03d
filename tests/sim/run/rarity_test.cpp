// An event weighs the less, the more often and the more recently its node has had the like.

#include "sim/run/rarity.hpp"

#include <gtest/gtest.h>

namespace glasslog::sim {
namespace {

using trace::kinds::MessageSent;
using trace::kinds::QuorumVoteAnswered;

class RarityTest : public testing::Test {
protected:
    template <typename Kind>
    RatedEvent see_after(std::int64_t milliseconds, const Kind& fields, std::int32_t node = 1) {
        trace::Event event;
        now_ = now_ + Duration::milliseconds(milliseconds);
        event.time = now_;
        event.node = NodeId(node);
        event.kind = trace::EventKind(Kind::kind.number);
        event.payload = trace::encode(fields);
        return rarity_.see(event);
    }

private:
    Rarity rarity_;
    Instant now_;
};

TEST_F(RarityTest, AFrequentMessageWeighsLittleAndHidesNoOther) {
    const MessageSent fetch{.to = NodeId(2), .api_key = 1};
    for (int i = 0; i < 100; ++i)
        see_after(10, fetch);

    const RatedEvent usual = see_after(10, fetch);
    const RatedEvent first = see_after(0, MessageSent{.to = NodeId(3), .api_key = 56});

    EXPECT_LT(usual.weight, rarity_weight_max / 100);
    EXPECT_EQ(first.weight, rarity_weight_max);
    EXPECT_EQ(first.peer, NodeId(3));
}

TEST_F(RarityTest, AnotherFlagOrNodeMakesAnotherSortOfEvent) {
    see_after(0, QuorumVoteAnswered{});

    EXPECT_EQ(see_after(0, QuorumVoteAnswered{}).weight, 0U);
    EXPECT_EQ(see_after(0, QuorumVoteAnswered{.is_granted = true}).weight, rarity_weight_max);
    EXPECT_EQ(see_after(0, QuorumVoteAnswered{}, 2).weight, rarity_weight_max);
}

TEST_F(RarityTest, ABurstCountsOnce) {
    for (int i = 0; i < 50; ++i)
        see_after(0, QuorumVoteAnswered{});

    EXPECT_GT(see_after(1'000, QuorumVoteAnswered{}).weight, rarity_weight_max * 3 / 4);
}

}  // namespace
}  // namespace glasslog::sim
