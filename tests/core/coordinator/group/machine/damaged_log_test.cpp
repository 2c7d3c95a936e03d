// A coordinator skips the damaged batches of its log, so any rows of a group can be missing.

#include "tests/core/coordinator/group/machine/group_lab.hpp"

#include <gtest/gtest.h>

#include <random>

namespace glasslog::coordinator::test {
namespace {

constexpr Duration all_sessions_end = Duration::seconds(300);

class DamagedLogTest : public testing::Test {
protected:
    template <typename Kind>
    static bool is_a(const Record& record) {
        return std::holds_alternative<Kind>(record);
    }

    static protocol::ShareGroupHeartbeatRequest share_beat(const std::string& member,
                                                           std::int32_t epoch) {
        return {"g", member, epoch, {}, {{"orders"}}};
    }

    static protocol::StreamsGroupHeartbeatRequest streams_beat(const std::string& member,
                                                               std::int32_t epoch) {
        protocol::StreamsGroupHeartbeatRequest beat{.member_id = member,
                                                    .member_epoch = epoch,
                                                    .rebalance_timeout_ms = 30'000};
        beat.active_tasks = beat.standby_tasks = beat.warmup_tasks =
            std::vector<protocol::StreamsTaskIds>();
        const protocol::StreamsGroupHeartbeatRequest::Topology topology{0, {{"0", {"orders"}}}};
        if (epoch == 0) beat.topology = topology;
        return beat;
    }

    // The group is classic, consumer, share and streams in turn, up to the type `last`. Returns the
    // id of its classic member; the others are "a" and "b".
    std::string write_history(GroupType last) {
        std::string classic = lab.new_member();
        lab.rebalance({classic});
        if (last == GroupType::classic) return classic;

        lab.send(joining_beat("a", "instance"));
        lab.send(joining_beat("b"));
        if (last == GroupType::consumer) return classic;

        lab.run_for(all_sessions_end);
        lab.send(DeleteGroup{});
        lab.send(share_beat("a", 0));
        lab.send(ShareWorkDone{orders({0, 1, 2, 3})});
        lab.send(share_beat("b", 0));
        if (last == GroupType::share) return classic;

        lab.run_for(all_sessions_end);
        lab.send(DeleteGroup{});
        lab.send(ShareWorkDone{.removed = {orders_id}});
        lab.send(DeleteGroup{});
        lab.configure_group({{"streams.initial.rebalance.delay.ms", "0"}});
        lab.send(streams_beat("a", 0));
        lab.send(streams_beat("b", 0));
        return classic;
    }

    // The epoch 0 comes last, because a member that joins replaces some of the rows.
    void send_all_requests(const std::string& member) {
        for (const std::int32_t epoch : {3, 2, 1, 0}) {
            lab.send(protocol::SyncGroupRequest{"g", epoch, member});
            lab.send(protocol::HeartbeatRequest{"g", epoch, member});
            lab.send(commit_request(member, epoch, Offset(5)));
            lab.send(owning_beat(member, epoch, {}));
            lab.send(share_beat(member, epoch));
            lab.send(streams_beat(member, epoch));
        }
    }

    GroupLab lab;
};

TEST_F(DamagedLogTest, MembersOfAGroupWithoutAnEpochMustJoinAgain) {
    lab.beat(joining_beat("a"));
    lab.send(commit_request("a", 2, Offset(5)));

    lab.fail_over_without(is_a<GroupEpochRecord>);

    EXPECT_EQ(lab.error_of(protocol::SyncGroupRequest{"g", 0, "a"}), WireError::unknown_member_id);
    EXPECT_EQ(lab.error_of(protocol::HeartbeatRequest{"g", 0, "a"}), WireError::unknown_member_id);
    EXPECT_EQ(lab.committed(), Offset(5));
    EXPECT_EQ(lab.error_of(joining_beat("a")), WireError::none);
}

TEST_F(DamagedLogTest, ThePartitionsOfALostMemberAreFree) {
    lab.beat(joining_beat("a"));

    lab.fail_over_without(is_a<MemberRecord>);

    const BeatResponse response = lab.beat(joining_beat("b"));
    EXPECT_EQ(from_topic_list(response.assignment->topic_partitions), orders({0, 1, 2, 3}));
}

TEST_F(DamagedLogTest, AnySubsetOfTheRecordsGivesAGroupThatAnswersAndExpelsItsMembers) {
    for (std::uint32_t seed = 0; seed < 100; ++seed) {
        lab = GroupLab();
        const std::string classic = write_history(static_cast<GroupType>(seed % 4));
        std::mt19937 random(seed);

        lab.fail_over_without([&](const Record&) { return random() % 2 == 0; });
        for (const std::string& member : {std::string("a"), classic})
            send_all_requests(member);
        lab.run_for(all_sessions_end);

        EXPECT_TRUE(lab.state().groups.empty() || !lab.group().has_members()) << "seed " << seed;
    }
}

}  // namespace
}  // namespace glasslog::coordinator::test
