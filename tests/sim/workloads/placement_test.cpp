#include "sim/workloads/changes/placement.hpp"

#include "core/base/random.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>

namespace glasslog::sim {
namespace {

constexpr NodeId b1{1};
constexpr NodeId b2{2};
constexpr NodeId b3{3};

int spread_of(const std::vector<NodeId>& brokers, std::map<NodeId, int> counts) {
    const auto [low, high] = std::ranges::minmax(brokers, {}, [&](NodeId b) { return counts[b]; });
    return counts[high] - counts[low];
}

TEST(PlacementTest, GivesEachBrokerThePartitionOfItsPosition) {
    const Placement crowded{{b1}, {b1}, {b1}};

    EXPECT_EQ(place_replicas(crowded, {1, {b1, b2, b3}, {}, true}), (Placement{{b1}, {b2}, {b3}}));
    EXPECT_EQ(place_replicas(Placement(3), {2, {b1, b2, b3}, {}, true}),
              (Placement{{b1, b2}, {b2, b3}, {b3, b1}}));
}

TEST(PlacementTest, MovesNothingThatIsEven) {
    const Placement even{{b2, b1}, {b3, b2}, {b1, b3}};

    EXPECT_EQ(place_replicas(even, {2, {b1, b2, b3}, {}, true}), even);
}

TEST(PlacementTest, LeavesAReplicaOnABrokerThatIsDownOnlyIfItMust) {
    const Placement current{{b3, b1}};

    EXPECT_EQ(place_replicas(current, {2, {b1, b2}, {b3}, true}), (Placement{{b1, b2}}));
    EXPECT_EQ(place_replicas(current, {3, {b1, b2}, {b3}, true}), (Placement{{b1, b2, b3}}));
    EXPECT_EQ(place_replicas(current, {2, {b1, b2}, {b3}, false}), current);
}

TEST(PlacementTest, IsEvenAndStableFromAnyStart) {
    for (std::uint64_t seed = 0; seed < 500; ++seed) {
        std::uint64_t draws = 0;
        const auto draw = [&](std::size_t bound) {
            return std::size_t(below(StableHash().add(seed).add(++draws).value(), bound));
        };
        PlacementGoal goal{.usable = std::vector<NodeId>(1 + draw(6)),
                           .resting = {},
                           .is_even = true};
        for (std::size_t i = 0; i < goal.usable.size(); ++i)
            goal.usable[i] = NodeId(std::int32_t(i) + 1);
        goal.replica_count = 1 + draw(goal.usable.size());
        Placement current(1 + draw(12));
        for (std::vector<NodeId>& replicas : current) {
            for (std::int32_t broker = 1; broker <= 7; ++broker) {
                if (draw(3) == 0) replicas.emplace_back(broker);
            }
        }

        const Placement placed = place_replicas(current, goal);

        std::map<NodeId, int> leaders;
        std::map<NodeId, int> copies;
        for (const std::vector<NodeId>& replicas : placed) {
            ASSERT_EQ(std::set(replicas.begin(), replicas.end()).size(), goal.replica_count)
                << seed;
            ++leaders[replicas.front()];
            for (const NodeId broker : replicas)
                ++copies[broker];
        }
        ASSERT_LE(spread_of(goal.usable, leaders), 1) << seed;
        ASSERT_LE(spread_of(goal.usable, copies), 1) << seed;
        ASSERT_EQ(place_replicas(placed, goal), placed) << seed;
    }
}

}  // namespace
}  // namespace glasslog::sim
