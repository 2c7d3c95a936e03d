// What `glasslog elect` prints for each partition.

#include "cli/admin/replicas/election_report.hpp"

#include <gmock/gmock.h>

namespace glasslog::cli {
namespace {

using client::PartitionView;
using client::TopicPartition;
using protocol::ElectionType;
using protocol::WireError;
using testing::ElementsAre;

constexpr NodeId broker_1{1};
constexpr NodeId broker_2{2};
constexpr NodeId broker_3{3};

// Partitions 0 and 1 are led by node 2, partition 2 by its preferred leader, partition 3 by none.
// Node 3 is down.
ElectionScene scene(ElectionType type) {
    const auto partition = [](NodeId leader, std::vector<NodeId> replicas) {
        PartitionView view;
        view.leader = leader;
        view.replicas = std::move(replicas);
        view.isr = {broker_2};
        return view;
    };
    client::TopicView topic{.name = "orders", .id = {}, .partitions = {}};
    topic.partitions = {{PartitionIndex(0), partition(broker_2, {broker_1, broker_2})},
                        {PartitionIndex(1), partition(broker_2, {broker_3, broker_2})},
                        {PartitionIndex(2), partition(broker_2, {broker_2, broker_1})},
                        {PartitionIndex(3), partition(no_node, {broker_3})}};
    return {.type = type, .topics = {topic}, .alive = {broker_1, broker_2}};
}

TopicPartition partition_of_orders(std::int32_t index) {
    return {"orders", PartitionIndex(index)};
}

TEST(ElectionReportTest, NamesOldAndNewLeaders) {
    const auto report = report_election(scene(ElectionType::preferred),
                                        {partition_of_orders(0), partition_of_orders(2)},
                                        {{partition_of_orders(0), {}}});

    EXPECT_THAT(
        election_text(ElectionType::preferred, report),
        ElementsAre("orders-0: leader 1, before 2",
                    "partitions that got a new leader: 1, already had the preferred leader: 1"));
}

TEST(ElectionReportTest, ExplainsWhyThePreferredLeaderCannotLead) {
    const client::PartitionResult refusal{WireError::preferred_leader_not_available, ""};

    const auto report =
        report_election(scene(ElectionType::preferred),
                        {partition_of_orders(0), partition_of_orders(1)},
                        {{partition_of_orders(0), refusal}, {partition_of_orders(1), refusal}});

    EXPECT_THAT(
        election_text(ElectionType::preferred, report),
        ElementsAre("orders-0: no election: its preferred leader, node 1, is not in the ISR (2); "
                    "try again when it has caught up",
                    "orders-1: no election: its preferred leader, node 3, is not running; restart "
                    "it",
                    "partitions that got a new leader: 0, already had the preferred leader: 0, no "
                    "election: 2"));
}

TEST(ElectionReportTest, ExplainsFailedUncleanElections) {
    const auto report = report_election(
        scene(ElectionType::unclean),
        {partition_of_orders(0), partition_of_orders(3)},
        {{partition_of_orders(0), {WireError::election_not_needed, ""}},
         {partition_of_orders(3), {WireError::eligible_leaders_not_available, ""}}});

    EXPECT_THAT(
        election_text(ElectionType::unclean, report),
        ElementsAre(
            "orders-3: no election: none of its replicas is running; restart node 3",
            "partitions that got a new leader: 0, already had a leader: 1, no election: 1"));
    EXPECT_EQ(json_of(ElectionType::unclean, report)["partitions"][1]["result"], "failed");
}

}  // namespace
}  // namespace glasslog::cli
