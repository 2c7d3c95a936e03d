#include "core/coordinator/group/machine/assignment.hpp"

#include <gtest/gtest.h>
#include <rapidcheck.h>

#include <algorithm>

namespace glasslog::coordinator {
namespace {

struct AssignorInput {
    TopicSizes sizes;
    std::vector<Subscriber> members;
};

// Member 0 subscribes to all topics. Previous targets may name topics that a member has dropped.
AssignorInput any_input(int subscribed_percent) {
    const auto draw = [](int end) { return *rc::gen::resize(100, rc::gen::inRange(0, end)); };
    const int member_count = 1 + draw(6);
    AssignorInput input{.members = std::vector<Subscriber>(static_cast<std::size_t>(member_count))};
    for (std::uint64_t number = 1; number <= 3; ++number) {
        const Uuid topic{0, number};
        input.sizes[topic] = 1 + draw(7);
        input.members[0].topics.insert(topic);
        for (Subscriber& member : input.members) {
            if (draw(100) < subscribed_percent) member.topics.insert(topic);
        }
        for (int index = draw(8); index > 0; --index)
            input.members[static_cast<std::size_t>(draw(member_count))].previous.insert(
                {topic, PartitionIndex(index)});
    }
    return input;
}

bool is_legal(const AssignorInput& input, const std::vector<Partitions>& targets) {
    Partitions all;
    TopicSizes counts;
    for (std::size_t i = 0; i < targets.size(); ++i) {
        for (const TopicIdPartition& one : targets[i]) {
            if (!input.members[i].topics.contains(one.topic) || !all.insert(one).second)
                return false;
            if (one.index.value() >= input.sizes.at(one.topic)) return false;
            ++counts[one.topic];
        }
    }
    return counts == input.sizes;
}

// No partition could go to a subscriber that has at least two fewer.
bool is_balanced(const AssignorInput& input, const std::vector<Partitions>& targets) {
    for (const Partitions& heavy : targets) {
        for (std::size_t i = 0; i < targets.size(); ++i) {
            const auto fits = [&](const auto& one) {
                return input.members[i].topics.contains(one.topic);
            };
            if (heavy.size() > targets[i].size() + 1 && std::ranges::any_of(heavy, fits))
                return false;
        }
    }
    return true;
}

TEST(ServerAssignorTest, EveryPartitionGoesToOneSubscriber) {
    EXPECT_TRUE(rc::check([] {
        const AssignorInput input = any_input(60);
        const auto uniform = assign_uniform(input.members, input.sizes);
        return is_legal(input, uniform) && is_balanced(input, uniform) &&
               is_legal(input, assign_range(input.members, input.sizes));
    }));
}

TEST(ServerAssignorTest, UniformMovesPartitionsOnlyToANewMember) {
    EXPECT_TRUE(rc::check([] {
        AssignorInput input = any_input(100);
        const auto before = assign_uniform(input.members, input.sizes);
        for (std::size_t i = 0; i < before.size(); ++i)
            input.members[i].previous = before[i];
        input.members.push_back({input.members[0].topics});
        const auto after = assign_uniform(input.members, input.sizes);
        return std::equal(before.begin(), before.end(), after.begin(), std::ranges::includes);
    }));
}

TEST(ServerAssignorTest, RangeGivesAMemberTheSameNumbersOfEachTopic) {
    const Uuid a{0, 1};
    const Uuid b{0, 2};
    const std::vector<Subscriber> members(2, Subscriber{{a, b}});

    const auto targets = assign_range(members, {{a, 3}, {b, 3}});

    EXPECT_EQ(targets[1], (Partitions{{a, PartitionIndex(2)}, {b, PartitionIndex(2)}}));
}

}  // namespace
}  // namespace glasslog::coordinator
