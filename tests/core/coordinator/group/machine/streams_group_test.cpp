#include "core/coordinator/group/machine/tasks.hpp"
#include "tests/core/coordinator/group/machine/group_test.hpp"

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
    std::optional<std::string> instance_id = {};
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
                         .instance_id = member.instance_id,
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
            member = {member.id, member.process, 0, {}, member.instance_id};
            return;
        }
        const auto& response = lab.result<StreamsHeartbeatResult>(token).response;
        member.epoch = response.member_epoch;
        if (response.active_tasks)
            member.tasks = {from_task_list(*response.active_tasks),
                            from_task_list(*response.standby_tasks)};
    }

    // A static member stops, and will join with another id.
    void restart(Instance& member, const std::string& process) {
        lab.send(StreamsBeat{.member_id = member.id,
                             .member_epoch = -2,
                             .instance_id = member.instance_id});
        member = {member.id + "+", process, 0, {}, member.instance_id};
    }

    bool asks_for_description(const Instance& member) {
        return lab.result<StreamsHeartbeatResult>(lab.send(beat_of(member)))
            .response.topology_description_required;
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

TEST_F(StreamsGroupTest, AHeartbeatOnAFormerConnectionIsRefused) {
    Instance member{"a", "p"};
    lab.use_connection(1);
    step(member);

    lab.use_connection(0);
    const WireError error = lab.error_of(StreamsBeat{.member_id = "a", .member_epoch = -1});

    EXPECT_EQ(error, WireError::coordinator_load_in_progress);
    EXPECT_TRUE(lab.group().stored.streams.members.contains("a"));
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

TEST_F(StreamsGroupTest, RefusesAMemberWithAnotherTopology) {
    lab.send(beat_of({"a", "p"}));

    topology.subtopologies[0].source_topics[0] = "payments";

    EXPECT_EQ(lab.error_of(beat_of({"b", "q"})), WireError::invalid_request);
}

TEST_F(StreamsGroupTest, ExpelsAMemberThatKeepsItsTasks) {
    create_internal_topics();
    Instance stubborn{"a", "p"};
    step(stubborn);
    lab.send(beat_of({"b", "q"}));

    for (int i = 0; i < 2; ++i) {
        EXPECT_EQ(lab.error_of(beat_of(stubborn)), WireError::none);
        lab.run_for(Duration::seconds(20));
    }

    EXPECT_EQ(lab.error_of(beat_of(stubborn)), WireError::unknown_member_id);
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

TEST_F(StreamsGroupTest, AStaticMemberGetsItsTasksBackAfterARestartAndAFailOver) {
    create_internal_topics();
    std::vector<Instance> members{{"a", "p", 0, {}, "i"}, {"b", "q"}};
    settle(members);
    const std::vector<Instance> before = members;
    EXPECT_EQ(lab.error_of(beat_of({"x", "p", 0, {}, "i"})), WireError::unreleased_instance_id);

    restart(members[0], "p");
    lab.fail_over();
    step(members[1]);
    step(members[0]);

    for (std::size_t i = 0; i < members.size(); ++i) {
        EXPECT_EQ(members[i].tasks, before[i].tasks);
        EXPECT_EQ(members[i].epoch, before[i].epoch);
    }
    EXPECT_EQ(lab.error_of(beat_of(before[0])), WireError::fenced_instance_id);
}

TEST_F(StreamsGroupTest, AStaticMemberThatStaysAwayLosesItsTasks) {
    create_internal_topics();
    std::vector<Instance> members{{"a", "p", 0, {}, "i"}};
    settle(members);

    restart(members[0], "p");
    lab.run_for(Duration::seconds(46));

    EXPECT_EQ(lab.group_state(), "Empty");
}

TEST_F(StreamsGroupTest, AStaticMemberDoesNotTakeItsTasksToTheProcessOfTheirStandbys) {
    create_internal_topics();
    std::vector<Instance> members{{"a", "p", 0, {}, "i"}, {"b", "q"}};
    settle(members);

    restart(members[0], "q");
    settle(members);

    EXPECT_EQ(lab.violation(), "");
    EXPECT_EQ(members[0].tasks.active.size(), 4U);
}

TEST_F(StreamsGroupTest, TasksGoToTheMembersThatHaveTheirStateOnDisk) {
    lab.configure_group({{"streams.initial.rebalance.delay.ms", "1000"}});
    create_internal_topics();
    std::vector<Instance> members{{"a", "p"}, {"b", "q"}};
    StreamsBeat beat = beat_of(members[0]);
    beat.task_offsets.emplace();
    for (const int index : {1, 2, 3})
        beat.task_offsets->push_back({"1", PartitionIndex(index), Offset(50)});

    lab.send(beat);
    step(members[1]);
    lab.run_for(Duration::seconds(2));
    settle(members);

    for (const int index : {1, 2, 3})
        EXPECT_TRUE(members[0].tasks.active.contains({"1", PartitionIndex(index)})) << index;
}

TEST_F(StreamsGroupTest, AsksForTheDescriptionUntilItHasOneAndAfterAFailOver) {
    lab = GroupLab({.streams = {.keeps_descriptions = true}});
    const protocol::TopologyDescription graph{{{"0", {{"source", 1, {"orders"}}}}}};
    const Instance member{"a", "p"};
    EXPECT_TRUE(asks_for_description(member));
    EXPECT_FALSE(asks_for_description(member));
    lab.run_for(Duration::seconds(31));
    EXPECT_TRUE(asks_for_description(member));

    lab.send(protocol::StreamsGroupTopologyDescriptionUpdateRequest{"g", "a", 0, graph});
    lab.run_for(Duration::seconds(31));

    EXPECT_FALSE(asks_for_description(member));
    const Token described = lab.send(DescribeStreamsGroup{true});
    EXPECT_EQ(
        lab.result<protocol::StreamsGroupDescribeResponse::Group>(described).topology_description,
        graph);
    lab.fail_over();
    EXPECT_TRUE(asks_for_description(member));
}

// The lab checks that no task has two owners, and no process two copies.
TEST_F(StreamsGroupTest, ConvergesAfterLostResponsesRefusedAppendsAndFailOvers) {
    EXPECT_TRUE(rc::check([this] {
        lab = GroupLab();
        configure();
        create_internal_topics();
        std::vector<Instance> members{{"a", "p"}, {"b", "p"}, {"c", "q"}, {"d", "r", 0, {}, "i"}};
        for (int steps = *rc::gen::inRange(0, 30); steps > 0; --steps) {
            Instance& member = members[*rc::gen::inRange<std::size_t>(0, members.size())];
            const int action = *rc::gen::inRange(0, 10);
            lab.refuse_appends(action == 0);
            if (action == 1) lab.send(beat_of(member));
            if (action == 2) lab.fail_over();
            if (action == 3) lab.run_for(Duration::seconds(20));
            if (action == 4 && member.instance_id) restart(member, member.process);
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
