#include "core/client/group/assignors.hpp"

#include <gtest/gtest.h>
#include <rapidcheck.h>

#include <algorithm>

namespace glasslog::client {
namespace {

// "a: x-0 x-1; b: x-2; "
std::string shown(const GroupAssignment& assignment) {
    std::string text;
    for (const auto& [member, partitions] : assignment) {
        text += member + ":";
        for (const TopicPartition& partition : partitions)
            text += fmt::format(" {}", partition.text());
        text += "; ";
    }
    return text;
}

enum class Interests : std::uint8_t { same, different };

struct AnyGroup {
    std::vector<Subscriber> members;
    PartitionCounts counts;
};

std::size_t any_below(std::size_t end) {
    return *rc::gen::resize(100, rc::gen::inRange<std::size_t>(0, end));
}

// Each partition is claimed by at most one member, which may not subscribe to its topic.
AnyGroup any_group(Interests interests) {
    AnyGroup group;
    for (std::size_t i = 1 + any_below(6); i > 0; --i)
        group.members.push_back({.member_id = std::to_string(i)});
    const std::size_t claimant_count = 1 + any_below(group.members.size() + 2);
    for (const char* const topic : {"x", "y", "z"}) {
        for (Subscriber& member : group.members) {
            if (interests == Interests::same || any_below(2) == 0) member.topics.insert(topic);
        }
        group.counts[topic] = any_below(10);
        for (int i = 0; i < static_cast<int>(group.counts[topic]); ++i) {
            const std::size_t claimant = any_below(claimant_count);
            if (claimant < group.members.size())
                group.members[claimant].claimed.insert({topic, PartitionIndex{i}});
        }
    }
    return group;
}

// True if each partition with a subscriber is assigned once, and to a subscriber.
bool is_complete(const AnyGroup& group, const GroupAssignment& assignment) {
    PartitionSet open;
    for (const Subscriber& member : group.members) {
        for (const std::string& topic : member.topics) {
            for (int i = 0; i < static_cast<int>(group.counts.at(topic)); ++i)
                open.insert({topic, PartitionIndex{i}});
        }
    }
    for (const Subscriber& member : group.members) {
        for (const TopicPartition& partition : assignment.at(member.member_id)) {
            if (!member.topics.contains(partition.topic) || open.erase(partition) == 0)
                return false;
        }
    }
    return open.empty();
}

// Runs cooperative rebalances until all partitions are assigned, or for ten rounds.
int cooperative_round_count(AnyGroup group) {
    for (int count = 1;; ++count) {
        const auto next =
            assign_partitions(Assignor::cooperative_sticky, group.members, group.counts);
        PartitionSet in_use;  // until the revocations, members use their old and new partitions
        for (Subscriber& member : group.members) {
            member.claimed.merge(PartitionSet(next.at(member.member_id)));
            for (const TopicPartition& partition : member.claimed)
                RC_ASSERT(in_use.insert(partition).second);
            member.claimed = next.at(member.member_id);
        }
        if (is_complete(group, next) || count == 10) return count;
    }
}

TEST(AssignorsTest, RangeGivesTheRestOfEachTopicToTheFirstMembers) {
    const std::vector<Subscriber> members{{.member_id = "b", .topics = {"x", "y"}},
                                          {.member_id = "a", .topics = {"x", "y"}}};

    EXPECT_EQ(shown(assign_partitions(Assignor::range, members, {{"x", 3}, {"y", 3}})),
              "a: x-0 x-1 y-0 y-1; b: x-2 y-2; ");
}

TEST(AssignorsTest, RoundRobinContinuesAcrossTopicsAndBeginsWithStaticMembers) {
    const std::vector<Subscriber> members{
        {.member_id = "a", .topics = {"x", "y"}},
        {.member_id = "b", .instance_id = "i", .topics = {"x", "y"}}};

    EXPECT_EQ(shown(assign_partitions(Assignor::round_robin, members, {{"x", 3}, {"y", 3}})),
              "a: x-1 y-0 y-2; b: x-0 x-2 y-1; ");
}

TEST(AssignorsTest, TheLatestClaimWinsAndEqualClaimsAreRevoked) {
    const PartitionSet claimed{{"x", PartitionIndex{0}}};
    const auto with_generation = [&claimed](std::int32_t generation) {
        return shown(assign_partitions(Assignor::cooperative_sticky,
                                       {{"a", std::nullopt, {"x"}, claimed, 5},
                                        {"b", std::nullopt, {"x"}, claimed, generation}},
                                       {{"x", 1}}));
    };

    EXPECT_EQ(with_generation(4), "a: x-0; b:; ");
    EXPECT_EQ(with_generation(5), "a:; b:; ");
    EXPECT_EQ(with_generation(6), "a:; b: x-0; ");
}

TEST(AssignorsTest, EagerAssignorsGiveEachPartitionToOneSubscriber) {
    EXPECT_TRUE(rc::check([] {
        const AnyGroup group = any_group(Interests::different);
        for (const Assignor assignor : {Assignor::range, Assignor::round_robin, Assignor::sticky})
            RC_ASSERT(is_complete(group, assign_partitions(assignor, group.members, group.counts)));
    }));
}

TEST(AssignorsTest, StickyLeavesNoMoveThatImprovesTheBalance) {
    EXPECT_TRUE(rc::check([] {
        const AnyGroup group = any_group(Interests::different);

        const auto assignment = assign_partitions(Assignor::sticky, group.members, group.counts);

        for (const Subscriber& taker : group.members) {
            for (const auto& [giver, partitions] : assignment) {
                if (partitions.size() < assignment.at(taker.member_id).size() + 2) continue;
                for (const TopicPartition& partition : partitions)
                    RC_ASSERT(!taker.topics.contains(partition.topic));
            }
        }
    }));
}

TEST(AssignorsTest, StickyKeepsAsManyClaimsAsABalancedAssignmentCan) {
    EXPECT_TRUE(rc::check([] {
        const AnyGroup group = any_group(Interests::same);

        const auto assignment = assign_partitions(Assignor::sticky, group.members, group.counts);

        const std::size_t total =
            group.counts.at("x") + group.counts.at("y") + group.counts.at("z");
        const std::size_t share = total / group.members.size();
        std::size_t kept = 0;
        std::size_t within_share = 0;
        std::size_t above_share = 0;  // members
        for (const Subscriber& member : group.members) {
            for (const TopicPartition& partition : member.claimed)
                kept += assignment.at(member.member_id).count(partition);
            within_share += std::min(member.claimed.size(), share);
            if (member.claimed.size() > share) ++above_share;
        }
        RC_ASSERT(kept == within_share + std::min(above_share, total % group.members.size()));
    }));
}

TEST(AssignorsTest, CooperativeRebalancesShareNoPartitionAndEnd) {
    EXPECT_TRUE(rc::check([] {
        RC_ASSERT(cooperative_round_count(any_group(Interests::same)) <= 2);
        RC_ASSERT(cooperative_round_count(any_group(Interests::different)) < 10);
    }));
}

}  // namespace
}  // namespace glasslog::client
