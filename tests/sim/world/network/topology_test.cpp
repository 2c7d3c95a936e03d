#include "sim/world/network/topology.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace glasslog::sim {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;

constexpr NodeId node_a(1), node_b(2), node_c(3), node_d(4), node_e(5);
const std::vector<NodeId> all{node_a, node_b, node_c, node_d, node_e};

Topology under(const std::vector<Fault>& faults) {
    std::vector<FaultReport> reports;
    for (const Fault& fault : faults)
        reports.push_back({.fault = fault});
    return {{all.begin(), all.end()}, reports};
}

TEST(TopologyTest, ACutInOneDirectionEndsALink) {
    const Topology topology = under({CutOneWay{node_a, node_b}});

    EXPECT_FALSE(topology.are_linked(node_b, node_a));
    EXPECT_TRUE(topology.are_linked(node_a, node_c));
    EXPECT_THAT(topology.largest_clique(all), SizeIs(4));
}

TEST(TopologyTest, AnIsolatedNodeIsLinkedOnlyToItself) {
    const Topology topology = under({Cut{node_a, no_node}, CutOneWay{no_node, node_c}});

    EXPECT_TRUE(topology.are_linked(node_a, node_a));
    EXPECT_THAT(topology.largest_clique(all), ElementsAre(node_b, node_d, node_e));
    EXPECT_THAT(topology.largest_clique(std::vector{node_a}), ElementsAre(node_a));
}

TEST(TopologyTest, ARingOfFiveHasNoLinkedMajority) {
    const Topology ring = under({Cut{node_a, node_c},
                                 Cut{node_a, node_d},
                                 Cut{node_b, node_d},
                                 Cut{node_b, node_e},
                                 Clog{node_c, node_e}});

    EXPECT_THAT(ring.largest_clique(all), SizeIs(2));
}

TEST(TopologyTest, IgnoresHealedFaultsAndNodesThatAreDown) {
    const std::vector<FaultReport> healed{{.fault = Cut{node_a, node_b}, .is_healed = true}};

    const Topology topology({node_a, node_b}, healed);

    EXPECT_THAT(topology.largest_clique(all), ElementsAre(node_a, node_b));
    EXPECT_THAT(topology.largest_clique(std::vector{node_c}), IsEmpty());
}

TEST(TopologyTest, IsNotExactWhileADiskIsStalled) {
    EXPECT_TRUE(under({Cut{node_a, node_b}, Crash{node_c}, Pause{node_d}}).is_exact());
    EXPECT_FALSE(under({StallDisk{node_a}}).is_exact());
}

}  // namespace
}  // namespace glasslog::sim
