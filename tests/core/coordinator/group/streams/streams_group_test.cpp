#include "core/coordinator/group/streams/tasks.hpp"
#include "tests/core/coordinator/group/group_test.hpp"

#include <gmock/gmock.h>
#include <rapidcheck.h>

namespace glasslog::coordinator::test {
namespace {

using StreamsBeat = protocol::StreamsGroupHeartbeatRequest;

// A member that does what the last response asks.
struct Instance {
    std::string id;
    std::string process;
    std::int32_t epoch = 0;
    RoleTasks tasks = {};
};

// Subtopology 0 reads "orders" and writes "by-key"; subtopology 1 reads that, and has a store.
class StreamsGroupTest : public GroupTest {
protected:
    StreamsGroupTest() { configure(); }

    void configure() {
        lab.configure_group(
            {{"streams.initial.rebalance.delay.ms", "0"}, {"streams.num.standby.replicas", "1"}});
    }

    void create_internal_topics() {
        lab.set_topic("by-key", {7, 2}, 4);
        lab.set_topic("store", {7, 3}, 4);
    }

    StreamsBeat beat_of(const Instance& member) const {
        StreamsBeat beat{.member_id = member.id,
                         .member_epoch = member.epoch,
                         .rebalance_timeout_ms = 30'000,
                         .process_id = member.process};
        beat.active_tasks = beat.standby_tasks = beat.warmup_tasks =
            std::vector<protocol::StreamsTaskIds>();
        to_task_list(member.tasks.active, *beat.active_tasks);
        to_task_list(member.tasks.standby, *beat.standby_tasks);
        if (member.epoch == 0) beat.topology = topology;
        return beat;
    }

    void step(Instance& member) {
        const Token token = lab.send(beat_of(member));
        const WireError error = lab.error(token);
        if (error == WireError::coordinator_not_available) return;
        if (error != WireError::none) {
            member = {member.id, member.process};
            return;
        }
        const auto& response = lab.result<StreamsHeartbeatResult>(token).response;
        member.epoch = response.member_epoch;
        if (response.active_tasks)
            member.tasks = {from_task_list(*response.active_tasks),
                            from_task_list(*response.standby_tasks)};
    }

    void settle(std::vector<Instance>& members) {
        for (int round = 0; round < 8; ++round)
            std::ranges::for_each(members, [this](Instance& member) { step(member); });
    }

    StreamsBeat::Topology topology{
        0, {{"0", {"orders"}, {}, {}, {"by-key"}}, {"1", {}, {}, {{"store"}}, {}, {{"by-key"}}}}};
};

TEST_F(StreamsGroupTest, InternalTopicsGetTheSizeOfTheSourceBeforeThem) {
    const auto& result = lab.result<StreamsHeartbeatResult>(lab.send(beat_of({"a", "p"})));

    EXPECT_THAT(result.missing,
                testing::ElementsAre(protocol::StreamsTopic{"by-key", 4},
                                     protocol::StreamsTopic{"store", 4}));
    EXPECT_EQ(lab.group_state(), "NotReady");
}

TEST_F(StreamsGroupTest, DoesNotCreateTopicsForAnEnormousTopology) {
    topology.subtopologies[1].repartition_source_topics[0].partitions = INT32_MAX;

    const auto& result = lab.result<StreamsHeartbeatResult>(lab.send(beat_of({"a", "p"})));

    EXPECT_TRUE(result.missing.empty());
    EXPECT_THAT(result.response.status->at(0).status_detail,
                testing::HasSubstr("more than 100000 tasks"));
}

TEST_F(StreamsGroupTest, RejectsACopartitionGroupWithAnInvalidIndex) {
    topology.subtopologies[0].copartition_groups.push_back({{1}});

    EXPECT_EQ(lab.error_of(beat_of({"a", "p"})), WireError::streams_invalid_topology);
}

TEST_F(StreamsGroupTest, RejectsSmallRequestsThatWouldTakeMuchMemoryOrTime) {
    StreamsBeat long_ids = beat_of({"a", "p", 1});
    long_ids.active_tasks->push_back({std::string(32'000, 'x'), {PartitionIndex(0)}});
    topology.subtopologies[0].source_topics.assign(1000, "orders");

    EXPECT_EQ(lab.error_of(long_ids), WireError::invalid_request);
    EXPECT_EQ(lab.error_of(beat_of({"a", "p"})), WireError::streams_invalid_topology);
}

TEST_F(StreamsGroupTest, TakesAllTasksAwayWhenTheSourceIsDeleted) {
    create_internal_topics();
    std::vector<Instance> members{{"a", "p"}};
    settle(members);
    ASSERT_EQ(members[0].tasks.active.size(), 8U);

    lab.delete_topic("orders");
    settle(members);

    EXPECT_EQ(members[0].tasks, RoleTasks());
}

TEST_F(StreamsGroupTest, TheTasksOfAMemberThatLeavesGoToTheirStandbys) {
    create_internal_topics();
    std::vector<Instance> members{{"a", "p"}, {"b", "q"}, {"c", "r"}, {"d", "s"}};
    settle(members);
    const std::vector<Instance> before = members;
    members.pop_back();

    lab.send(StreamsBeat{.member_id = "d", .member_epoch = -1});
    settle(members);

    for (std::size_t i = 0; i < members.size(); ++i) {
        EXPECT_TRUE(std::ranges::includes(members[i].tasks.active, before[i].tasks.active));
        for (const Task& task : members[i].tasks.active) {
            if (task.subtopology == "1" && !before[i].tasks.active.contains(task)) {
                EXPECT_TRUE(before[i].tasks.standby.contains(task));
            }
        }
    }
}

TEST_F(StreamsGroupTest, KeepsTheOffsetsOfAClassicGroupInBothDirections) {
    commit("", -1, Offset(5));

    EXPECT_EQ(lab.error_of(beat_of({"a", "p"})), WireError::none);
    lab.send(StreamsBeat{.member_id = "a", .member_epoch = -1});
    form_pair();

    EXPECT_EQ(lab.group().type(), GroupType::classic);
    EXPECT_EQ(lab.committed(), Offset(5));
}

// The lab checks that no task has two owners, and no process two copies.
TEST_F(StreamsGroupTest, ConvergesAfterLostResponsesRefusedAppendsAndFailOvers) {
    EXPECT_TRUE(rc::check([this] {
        lab = GroupLab();
        configure();
        create_internal_topics();
        std::vector<Instance> members{{"a", "p"}, {"b", "p"}, {"c", "q"}, {"d", "r"}};
        for (int steps = *rc::gen::inRange(0, 30); steps > 0; --steps) {
            Instance& member = members[*rc::gen::inRange<std::size_t>(0, members.size())];
            const int action = *rc::gen::inRange(0, 10);
            lab.refuse_appends(action == 0);
            if (action == 1) lab.send(beat_of(member));
            if (action == 2) lab.fail_over();
            if (action == 3) lab.run_for(Duration::seconds(20));
            if (action == 0 || action > 3) step(member);
        }
        lab.refuse_appends(false);
        settle(members);
        RC_ASSERT(lab.violation().empty());
        RC_ASSERT(lab.group_state() == "Stable");
        std::size_t standby_count = 0;
        for (const Instance& member : members) {
            RC_ASSERT(member.tasks.active.size() == 2U);
            standby_count += member.tasks.standby.size();
        }
        RC_ASSERT(standby_count == 4U);
    }));
}

}  // namespace
}  // namespace glasslog::coordinator::test
