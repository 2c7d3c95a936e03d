// Plans of `glasslog reassign`: plan files, balanced plans, throttles.

#include "cli/admin/replicas/assignment.hpp"

#include "core/base/random.hpp"
#include "core/client/operations/balance.hpp"
#include "core/client/operations/throttle.hpp"

#include <gmock/gmock.h>

#include <algorithm>
#include <bit>
#include <set>

namespace glasslog::cli {
namespace {

using client::BrokerView;
using client::TopicPartition;
using operations::balance;
using operations::BalanceWish;
using operations::copy_count;
using operations::current_assignment;
using operations::throttle;
using operations::ThrottleChanges;
using testing::ElementsAre;
using testing::HasSubstr;
using Replicas = std::vector<NodeId>;

TopicPartition orders(std::int32_t index) {
    return {"orders", PartitionIndex(index)};
}

Replicas nodes(std::initializer_list<std::int32_t> ids) {
    Replicas replicas;
    for (const std::int32_t id : ids)
        replicas.emplace_back(id);
    return replicas;
}

// Nodes 1 to `count`, spread over `racks` racks.
std::vector<BrokerView> brokers(std::int32_t count, std::int32_t racks) {
    std::vector<BrokerView> all;
    for (std::int32_t i = 1; i <= count; ++i)
        all.push_back({.id = NodeId(i), .endpoint = {}, .rack = fmt::format("r{}", i % racks)});
    return all;
}

std::string complaint(std::string_view text) {
    const auto parsed = parse_assignment(text, "plan.json");
    return parsed ? "" : parsed.error().text();
}

TEST(AssignmentTest, ReadsThePlansOfKafka) {
    const auto plan = parse_assignment(
        R"({"version":1,"partitions":[{"topic":"orders","partition":1,"replicas":[2,1],)"
        R"("log_dirs":["any","/d"]}]})",
        "plan.json");

    ASSERT_TRUE(plan.has_value());
    EXPECT_EQ(plan->replicas, (Assignment{{orders(1), nodes({2, 1})}}));
    EXPECT_EQ(plan->directories, (WantedDirectories{{{orders(1), NodeId(1)}, "/d"}}));
    EXPECT_EQ(parse_assignment(to_line(json_of(plan->replicas)), "again")->replicas,
              plan->replicas);
}

TEST(AssignmentTest, NamesTheMistakeInAPlan) {
    const std::string begin = R"({"version":1,"partitions":[{"topic":"orders","partition":0)";
    EXPECT_THAT(complaint("[1]"), HasSubstr("not a reassignment plan"));
    EXPECT_THAT(complaint(R"({"partitions":[]})"), HasSubstr("no partitions"));
    EXPECT_THAT(complaint(R"({"partitions":[{"topic":"orders"}]})"), HasSubstr("has no partition"));
    EXPECT_THAT(complaint(begin + R"(,"replicas":[1,1]}]})"), HasSubstr("different node ids"));
    EXPECT_THAT(complaint(begin + R"(,"replicas":["1"]}]})"), HasSubstr("different node ids"));
    EXPECT_THAT(complaint(begin + R"(,"replicas":[1],"log_dirs":["/d","/e"]}]})"),
                HasSubstr("for each replica"));
}

TEST(AssignmentTest, ContinuesFromTheTargetOfACurrentReassignment) {
    client::TopicView topic{.name = "orders", .id = {}, .partitions = {}};
    topic.partitions[PartitionIndex(0)].replicas = nodes({3, 2, 1});
    const client::Reassignments ongoing{
        {orders(0), {.replicas = nodes({3, 2, 1}), .adding = nodes({3}), .removing = nodes({1})}}};

    EXPECT_EQ(current_assignment({topic}, ongoing), (Assignment{{orders(0), nodes({3, 2})}}));
}

TEST(BalanceTest, KeepsABalancedAssignment) {
    const Assignment current{{orders(0), nodes({1, 2})},
                             {orders(1), nodes({2, 3})},
                             {orders(2), nodes({3, 1})}};

    EXPECT_EQ(*balance({.current = current, .brokers = brokers(3, 1)}), current);
}

TEST(BalanceTest, AddsReplicasWhereFewAre) {
    const Assignment current{{orders(0), nodes({1})}, {orders(1), nodes({1})}};

    const auto plan =
        balance({.current = current, .brokers = brokers(2, 1), .replication_factor = 2});

    ASSERT_TRUE(plan.has_value());
    EXPECT_EQ(*plan, (Assignment{{orders(0), nodes({2, 1})}, {orders(1), nodes({1, 2})}}));
    EXPECT_EQ(copy_count(current, *plan), 2U);
}

TEST(BalanceTest, NeedsABrokerForEachReplica) {
    const auto plan = balance(
        {.current = {{orders(0), nodes({1})}}, .brokers = brokers(2, 1), .replication_factor = 3});

    ASSERT_FALSE(plan.has_value());
    EXPECT_EQ(plan.error().replica_count, 3U);
    EXPECT_EQ(plan.error().broker_count, 2U);
}

std::pair<std::int64_t, std::int64_t> extremes(const std::map<NodeId, std::int64_t>& counts) {
    std::vector<std::int64_t> all;
    for (const auto& [id, count] : counts)
        all.push_back(count);
    return {*std::ranges::min_element(all), *std::ranges::max_element(all)};
}

// Random assignments on 2 to 9 brokers without racks. The numbers of replicas differ by at most
// one; those of leaders by two, because only a replica can lead.
TEST(BalanceTest, SpreadsReplicasAndLeadersEvenly) {
    for (std::uint64_t seed = 0; seed < 200; ++seed) {
        std::uint64_t draws = 0;
        const auto below = [&](std::size_t limit) {
            return static_cast<std::int32_t>(
                static_cast<std::size_t>(keyed_draw(seed, "balance", "", draws++) % limit));
        };
        const std::int32_t broker_count = 2 + below(8);
        const std::size_t factor =
            1 + static_cast<std::size_t>(below(3)) % static_cast<std::size_t>(broker_count);
        Assignment current;
        for (std::int32_t i = 0; i < 1 + below(40); ++i)
            current[orders(i)] = nodes({1 + below(12)});

        const auto plan = balance({.current = current,
                                   .brokers = brokers(broker_count, 1),
                                   .replication_factor = factor});

        ASSERT_TRUE(plan.has_value());
        std::map<NodeId, std::int64_t> replicas;
        std::map<NodeId, std::int64_t> leaders;
        for (std::int32_t i = 1; i <= broker_count; ++i)
            replicas[NodeId(i)] = leaders[NodeId(i)] = 0;
        for (const auto& [partition, placed] : *plan) {
            EXPECT_EQ(std::set<NodeId>(placed.begin(), placed.end()).size(), factor);
            ++leaders.at(placed.front());
            for (const NodeId id : placed)
                ++replicas.at(id);
        }
        const auto [fewest, most] = extremes(replicas);
        EXPECT_LE(most - fewest, 1) << "seed " << seed;
        const auto [least_led, most_led] = extremes(leaders);
        EXPECT_LE(most_led - least_led, 2) << "seed " << seed;
    }
}

TEST(BalanceTest, PutsTheReplicasOfAPartitionOnDifferentRacks) {
    Assignment current;
    for (std::int32_t i = 0; i < 12; ++i)
        current[orders(i)] = nodes({3, 6});  // both on rack 0

    const auto plan =
        balance({.current = current, .brokers = brokers(6, 3), .replication_factor = 3});

    ASSERT_TRUE(plan.has_value());
    for (const auto& [partition, placed] : *plan) {
        std::set<std::int32_t> racks;
        for (const NodeId id : placed)
            racks.insert(id.value() % 3);
        EXPECT_EQ(racks.size(), 3U) << partition.text();
    }
}

// The criteria of balance(), in their order. A sum of squares is smallest for even numbers.
std::array<std::size_t, 3> faults_of(const BalanceWish& wish, const Assignment& plan) {
    std::array<std::size_t, 3> faults{0, 0, copy_count(wish.current, plan)};
    std::map<NodeId, std::size_t> loads;
    for (const auto& [partition, replicas] : plan) {
        std::map<std::string, std::size_t> racks;
        for (const NodeId id : replicas) {
            faults[0] +=
                2 * racks[*std::ranges::find(wish.brokers, id, &BrokerView::id)->rack]++ + 1;
            faults[1] += 2 * loads[id]++ + 1;
        }
    }
    return faults;
}

Replicas nodes_in(std::uint64_t bits) {
    Replicas replicas;
    for (std::int32_t i = 0; i < 8; ++i) {
        if ((bits >> i & 1) != 0) replicas.emplace_back(i + 1);
    }
    return replicas;
}

std::array<std::size_t, 3> fewest_faults(const BalanceWish& wish,
                                         Assignment& plan,
                                         Assignment::iterator next) {
    if (next == plan.end()) return faults_of(wish, plan);
    std::array<std::size_t, 3> best{SIZE_MAX};
    for (unsigned bits = 1; bits < 1U << wish.brokers.size(); ++bits) {
        if (std::popcount(bits) != std::ssize(next->second)) continue;
        next->second = nodes_in(bits);
        best = std::min(best, fewest_faults(wish, plan, std::next(next)));
    }
    return best;
}

// Node 5 leaves.
TEST(BalanceTest, NoAssignmentIsBetterAndASecondPlanChangesNothing) {
    for (std::uint64_t seed = 0; seed < 150; ++seed) {
        std::uint64_t draws = 0;
        const auto draw = [&] { return keyed_draw(seed, "best", "", draws++); };
        BalanceWish wish{.current = {}, .brokers = brokers(4, 1)};
        for (BrokerView& broker : wish.brokers)
            broker.rack = std::to_string(draw() % (1 + seed % 3));
        for (std::int32_t i = 0; i < 4; ++i)
            wish.current[orders(i)] = nodes_in(1 + draw() % 30);
        Assignment tried = wish.current;

        const Assignment plan = *balance(wish);

        EXPECT_EQ(faults_of(wish, plan), fewest_faults(wish, tried, tried.begin())) << seed;
        EXPECT_EQ(*balance({plan, wish.brokers}), plan) << seed;
    }
}

TEST(BalanceTest, ANewBrokerGetsSomeOfEachTopicAndACordonedOneStaysAsItIs) {
    Assignment current{{{"old", PartitionIndex(0)}, nodes({3})}};
    for (std::int32_t i = 0; i < 8; ++i)
        current[orders(i)] = current[{"clicks", PartitionIndex(i)}] = nodes({1});

    const Assignment plan = *balance({current, brokers(3, 1), {}, {NodeId(3)}});

    std::map<std::string, int> counts;
    for (const auto& [partition, replicas] : plan)
        ++counts[fmt::format("{} {}", partition.topic, replicas.front())];
    EXPECT_EQ(counts,
              (std::map<std::string, int>{{"clicks 1", 4},
                                          {"clicks 2", 4},
                                          {"old 3", 1},
                                          {"orders 1", 4},
                                          {"orders 2", 4}}));
}

TEST(ThrottleTest, ChangesTheSettingsOfKafkaReassignPartitions) {
    const ThrottleChanges changes = throttle({{orders(0), nodes({1, 2})}, {orders(1), nodes({2})}},
                                             {{orders(0), nodes({2, 3})}, {orders(1), nodes({1})}},
                                             {},
                                             1000);

    ASSERT_EQ(changes.topics.size(), 1U);
    EXPECT_EQ(changes.topics[0].configs[0].name, "leader.replication.throttled.replicas");
    EXPECT_EQ(changes.topics[0].configs[0].value, "0:1,0:2,1:2");
    EXPECT_EQ(changes.topics[0].configs[1].value, "0:3,1:1");
    ASSERT_EQ(changes.brokers.size(), 3U);
    EXPECT_EQ(changes.brokers.at(NodeId(3)).configs[1].name, "follower.replication.throttled.rate");
    EXPECT_EQ(changes.brokers.at(NodeId(3)).configs[1].value, "1000");
}

const client::Reassignments first_moves{{orders(0), {nodes({2, 1}), nodes({2}), nodes({1})}}};

TEST(ThrottleTest, KeepsTheThrottleOfAnotherPartitionThatIsMoving) {
    const ThrottleChanges changes =
        throttle({{orders(1), nodes({3})}}, {{orders(1), nodes({4})}}, first_moves, 1000);

    EXPECT_EQ(changes.topics.at(0).configs[0].value, "0:1,1:3");
    EXPECT_EQ(changes.topics.at(0).configs[1].value, "0:2,1:4");
}

TEST(ThrottleTest, ARepeatedPlanChangesOnlyTheRate) {
    const Assignment target{{orders(0), nodes({2})}};

    const ThrottleChanges changes = throttle(target, target, first_moves, 2000);

    EXPECT_EQ(changes.topics.at(0).configs[0].value, "0:1");
    EXPECT_EQ(changes.topics.at(0).configs[1].value, "0:2");
    EXPECT_EQ(changes.brokers.at(NodeId(1)).configs[0].value, "2000");
}

}  // namespace
}  // namespace glasslog::cli
