#include "sim/world/network/topology.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace glasslog::sim {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;

constexpr NodeId a(1), b(2), c(3), d(4), e(5);
const std::vector<NodeId> all{a, b, c, d, e};

Topology under(const std::vector<Fault>& faults) {
    std::vector<FaultReport> reports;
    for (const Fault& fault : faults)
        reports.push_back({.fault = fault});
    return {{all.begin(), all.end()}, reports};
}

TEST(TopologyTest, ACutInOneDirectionEndsALink) {
    const Topology topology = under({CutOneWay{a, b}});

    EXPECT_FALSE(topology.are_linked(b, a));
    EXPECT_TRUE(topology.are_linked(a, c));
    EXPECT_THAT(topology.largest_clique(all), SizeIs(4));
}

TEST(TopologyTest, AnIsolatedNodeIsLinkedOnlyToItself) {
    const Topology topology = under({Cut{a, no_node}, CutOneWay{no_node, c}});

    EXPECT_TRUE(topology.are_linked(a, a));
    EXPECT_THAT(topology.largest_clique(all), ElementsAre(b, d, e));
    EXPECT_THAT(topology.largest_clique(std::vector{a}), ElementsAre(a));
}

TEST(TopologyTest, ARingOfFiveHasNoLinkedMajority) {
    const Topology ring = under({Cut{a, c}, Cut{a, d}, Cut{b, d}, Cut{b, e}, Clog{c, e}});

    EXPECT_THAT(ring.largest_clique(all), SizeIs(2));
}

TEST(TopologyTest, IgnoresHealedFaultsAndNodesThatAreDown) {
    const std::vector<FaultReport> healed{{.fault = Cut{a, b}, .is_healed = true}};

    const Topology topology({a, b}, healed);

    EXPECT_THAT(topology.largest_clique(all), ElementsAre(a, b));
    EXPECT_THAT(topology.largest_clique(std::vector{c}), IsEmpty());
}

TEST(TopologyTest, IsNotExactWhileADiskIsStalled) {
    EXPECT_TRUE(under({Cut{a, b}, Crash{c}, Pause{d}}).is_exact());
    EXPECT_FALSE(under({StallDisk{a}}).is_exact());
}

}  // namespace
}  // namespace glasslog::sim
