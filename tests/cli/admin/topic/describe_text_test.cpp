// The table and the objects of `glasslog topic describe`.

#include "cli/admin/topic/describe_text.hpp"

#include <gmock/gmock.h>

namespace glasslog::cli {
namespace {

using testing::ElementsAre;

constexpr NodeId node_1{1};
constexpr NodeId node_2{2};
constexpr NodeId node_3{3};

PartitionFacts healthy() {
    PartitionFacts facts{.partition = {"orders", PartitionIndex(0)}};
    facts.view.leader = node_1;
    facts.view.leader_epoch = LeaderEpoch(4);
    facts.view.replicas = {node_1, node_2, node_3};
    facts.view.isr = {node_1, node_2, node_3};
    facts.lags = {{node_1, 0}, {node_2, 0}, {node_3, 0}};
    facts.min_isr = 2;
    return facts;
}

PartitionFacts behind() {
    PartitionFacts facts = healthy();
    facts.partition.partition = PartitionIndex(1);
    facts.view.isr = {node_1};
    facts.sets.elr = {node_2};
    facts.lags = {{node_1, 0}, {node_2, 1200}};  // node 3 does not respond
    return facts;
}

TEST(DescribeTextTest, ShowsReplicasThatAreBehind) {
    EXPECT_THAT(partition_table({healthy(), behind()}, PartitionLabel::index),
                ElementsAre("partition  leader  epoch  replicas  isr    elr  lag",
                            "0          1       4      1,2,3     1,2,3  -    0",
                            "1          1       4      1,2,3     1      2    2:1200,3:?  "
                            "under-replicated, below min.insync.replicas=2"));
}

TEST(DescribeTextTest, ShowsPartitionsWithoutALeader) {
    PartitionFacts facts = behind();
    facts.view.leader = no_node;
    facts.view.isr = {};

    EXPECT_TRUE(is_offline(facts));
    EXPECT_THAT(partition_table({facts}, PartitionLabel::name).back(),
                testing::StartsWith("orders-1   none "));
}

TEST(DescribeTextTest, DoesNotMissReplicasThatAreStillBeingAdded) {
    PartitionFacts facts = healthy();
    facts.view.isr = {node_1, node_2};
    EXPECT_TRUE(is_under_replicated(facts));
    EXPECT_TRUE(is_at_min_isr(facts));

    facts.reassignment = {.replicas = {node_1, node_2, node_3}, .adding = {node_3}, .removing = {}};

    EXPECT_FALSE(is_under_replicated(facts));
    EXPECT_THAT(partition_table({facts}, PartitionLabel::index).back(),
                testing::EndsWith("adding 3"));
}

TEST(DescribeTextTest, ShowsTheOffsetsOnEachTier) {
    const auto tiered = [](const TierOffsets& tiers) {
        PartitionFacts facts = healthy();
        facts.tiers = tiers;
        return facts;
    };

    EXPECT_THAT(tier_table({healthy()}), testing::IsEmpty());
    EXPECT_THAT(tier_table({tiered({Offset(0), Offset(3), Offset(5), Offset(9)}),
                            tiered({Offset(0), Offset(0), no_offset, Offset(2)}),
                            tiered({Offset(4), Offset(9), no_offset, Offset(9)})}),
                ElementsAre("partition  in the store  on the leader's disk",
                            "0          0-5           3-8",
                            "0          -             0-1",
                            "0          4-8           -"));
}

TEST(DescribeTextTest, WritesUnknownLagsAsNull) {
    PartitionFacts facts = behind();
    facts.lags[node_3] = std::nullopt;
    facts.sizes[node_1] = 77;

    const Json json = json_of(facts);

    EXPECT_EQ(to_line(json["lag"]), R"({"1":0,"2":1200,"3":null})");
    EXPECT_EQ(json["size_bytes"]["1"], 77);
    EXPECT_EQ(json["elr"][0], 2);
}

}  // namespace
}  // namespace glasslog::cli
