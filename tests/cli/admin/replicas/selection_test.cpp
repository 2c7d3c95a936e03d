// Names of partitions on a command line.

#include "cli/admin/replicas/selection.hpp"

#include <gmock/gmock.h>

namespace glasslog::cli {
namespace {

using client::TopicPartition;
using client::TopicView;
using testing::ElementsAre;
using testing::HasSubstr;

TopicView topic(const std::string& name, std::int32_t partitions) {
    TopicView view{.name = name, .id = {}, .partitions = {}};
    for (std::int32_t i = 0; i < partitions; ++i)
        view.partitions[PartitionIndex(i)] = {};
    return view;
}

TopicPartition partition(const std::string& name, std::int32_t index) {
    return {name, PartitionIndex(index)};
}

const std::vector<TopicView> topics{topic("a-b", 1), topic("orders", 2), topic("orders-1", 1)};

TEST(SelectionTest, AcceptsTopicsAndSinglePartitions) {
    const auto chosen = select_partitions(topics, {.names = {"orders-0", "a-b"}});

    ASSERT_TRUE(chosen.has_value());
    EXPECT_THAT(*chosen, ElementsAre(partition("a-b", 0), partition("orders", 0)));
}

TEST(SelectionTest, AcceptsAllPartitionsAndNumberedOnes) {
    EXPECT_EQ(select_partitions(topics, {.has_all = true})->size(), 4U);
    EXPECT_THAT(*select_partitions(topics, {.names = {"orders"}, .partitions = {1}}),
                ElementsAre(partition("orders", 1)));
}

TEST(SelectionTest, RefusesNamesWithTwoMeanings) {
    const auto chosen = select_partitions(topics, {.names = {"orders-1"}});

    ASSERT_FALSE(chosen.has_value());
    EXPECT_THAT(chosen.error().text(), HasSubstr("orders --partition 1"));
}

TEST(SelectionTest, ReportsWhatDoesNotExist) {
    const auto complaint = [](const SelectionFlags& flags) {
        const auto chosen = select_partitions(topics, flags);
        return chosen ? std::string() : chosen.error().text();
    };

    EXPECT_THAT(complaint({.names = {"nothing"}}), HasSubstr("there is no such topic"));
    EXPECT_THAT(complaint({.names = {"orders-7"}}), HasSubstr("topic orders has 2 partitions"));
    EXPECT_THAT(complaint({.names = {"orders"}, .partitions = {7}}), HasSubstr("has 2 partitions"));
    EXPECT_THAT(complaint({}), HasSubstr("TOPIC-N or --all"));
    EXPECT_THAT(complaint({.names = {"orders"}, .has_all = true}), HasSubstr("both"));
}

TEST(SelectionTest, ReadsListsOfNodes) {
    EXPECT_THAT(*parse_nodes("2,3,1", "--to"), ElementsAre(NodeId(2), NodeId(3), NodeId(1)));
    for (const char* wrong : {"", "1,1", "1,x", "-1"})
        EXPECT_FALSE(parse_nodes(wrong, "--to").has_value()) << wrong;
}

}  // namespace
}  // namespace glasslog::cli
