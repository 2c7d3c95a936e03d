// Groups of the consumer protocol, and the migration between the protocols.

#include "core/coordinator/group/machine/subscriptions.hpp"
#include "core/protocol/codec/codec.hpp"
#include "tests/core/coordinator/group/machine/group_test.hpp"

namespace glasslog::coordinator::test {
namespace {

using ConsumerGroupTest = GroupTest;

Partitions assigned(const BeatResponse& response) {
    return from_topic_list(response.assignment.value().topic_partitions);
}

TEST_F(ConsumerGroupTest, MovesPartitionsOnlyAfterTheyAreRevoked) {
    const Partitions all = assigned(lab.beat(joining_beat("a")));
    const BeatResponse waiting = lab.beat(joining_beat("b"));
    EXPECT_EQ(assigned(lab.beat(owning_beat("a", 2, all))), orders({0, 1}));
    EXPECT_TRUE(assigned(lab.beat(owning_beat("b", 3, {}))).empty());

    EXPECT_EQ(lab.beat(owning_beat("a", 2, orders({0, 1}))).member_epoch, 3);
    const BeatResponse served = lab.beat(owning_beat("b", 3, {}));

    EXPECT_EQ(assigned(served), orders({2, 3}));
    EXPECT_EQ(lab.group_state(), "Stable");
    // A shorter interval for waiting members makes a race in librdkafka likely.
    EXPECT_EQ(waiting.heartbeat_interval_ms, served.heartbeat_interval_ms);
}

TEST_F(ConsumerGroupTest, ExpelsAMemberThatDoesNotRevoke) {
    const Partitions all = assigned(lab.beat(joining_beat("a")));
    lab.beat(joining_beat("b"));

    for (int i = 0; i < 2; ++i) {
        lab.beat(owning_beat("a", 2, all));
        lab.beat(owning_beat("b", 3, {}));
        lab.run_for(Duration::seconds(30));
    }

    EXPECT_EQ(lab.error_of(owning_beat("a", 2, all)), WireError::unknown_member_id);
    EXPECT_EQ(assigned(lab.beat(owning_beat("b", 3, {}))), all);
}

TEST_F(ConsumerGroupTest, ADelayedHeartbeatConfirmsNoRevocation) {
    lab.beat(joining_beat("a"));
    const Beat delayed = owning_beat("b", lab.beat(joining_beat("b")).member_epoch, {});
    lab.beat(owning_beat("a", -1, {}));
    const Partitions all = assigned(lab.beat(delayed));
    lab.beat(joining_beat("c"));
    EXPECT_EQ(assigned(lab.beat(owning_beat("b", 4, all))).size(), 2U);

    EXPECT_EQ(lab.error_of(delayed), WireError::fenced_member_epoch);

    EXPECT_TRUE(assigned(lab.beat(owning_beat("c", 5, {}))).empty());
}

TEST_F(ConsumerGroupTest, AHeartbeatOnAFormerConnectionIsRefused) {
    lab.beat(joining_beat("a"));
    const Beat delayed = owning_beat("b", lab.beat(joining_beat("b")).member_epoch, {});
    lab.use_connection(1);
    lab.beat(owning_beat("a", -1, {}));
    const Partitions all = assigned(lab.beat(delayed));
    lab.beat(joining_beat("c"));

    lab.use_connection(0);
    EXPECT_EQ(lab.error_of(delayed), WireError::coordinator_load_in_progress);
    EXPECT_EQ(lab.error_of(owning_beat("b", -1, {})), WireError::coordinator_load_in_progress);

    lab.use_connection(1);
    EXPECT_TRUE(assigned(lab.beat(owning_beat("c", 5, {}))).empty());
    EXPECT_EQ(assigned(lab.beat(owning_beat("b", 4, all))).size(), 2U);
}

TEST_F(ConsumerGroupTest, AConnectionFromBeforeTheLoadMustRepeatItsHeartbeat) {
    lab.use_connection(1);
    lab.beat(joining_beat("a"));
    const Beat delayed = owning_beat("b", lab.beat(joining_beat("b")).member_epoch, {});
    lab.use_connection(3);
    lab.beat(owning_beat("a", -1, {}));
    const Partitions all = assigned(lab.beat(delayed));
    lab.beat(joining_beat("c"));
    lab.run_for(Duration::seconds(4));
    lab.fail_over();

    for (const std::int64_t abandoned : {1, 2}) {
        lab.use_connection(abandoned);
        EXPECT_EQ(lab.error_of(delayed), WireError::coordinator_load_in_progress);
        EXPECT_EQ(lab.error_of(owning_beat("b", -1, {})), WireError::coordinator_load_in_progress);
    }

    lab.use_connection(4);
    EXPECT_TRUE(assigned(lab.beat(owning_beat("c", 5, {}))).empty());
    lab.use_connection(3);
    EXPECT_EQ(lab.error_of(owning_beat("b", 4, all)), WireError::coordinator_load_in_progress);
    lab.run_for(Duration::milliseconds(100));
    EXPECT_EQ(assigned(lab.beat(owning_beat("b", 4, all))).size(), 2U);
}

TEST_F(ConsumerGroupTest, AMemberCanReturnToAnOlderConnection) {
    lab.use_connection(2);
    const BeatResponse joined = lab.beat(joining_beat("a"));
    const Beat beat = owning_beat("a", joined.member_epoch, assigned(joined));
    lab.use_connection(1);
    lab.send(beat);

    lab.run_for(Duration::milliseconds(100));

    EXPECT_EQ(lab.error_of(beat), WireError::none);
}

TEST_F(ConsumerGroupTest, AcceptsAnOlderEpochOnlyForPartitionsOwnedSinceThen) {
    lab.beat(joining_beat("a"));
    lab.beat(joining_beat("b"));
    lab.beat(owning_beat("a", 2, orders({0, 1})));
    EXPECT_EQ(commit("a", 2), WireError::none);

    lab.beat(owning_beat("a", -1, {}));
    lab.beat(owning_beat("b", 3, {}));

    EXPECT_EQ(commit("b", 3), WireError::stale_member_epoch);
    EXPECT_EQ(commit("b", 4), WireError::none);
}

TEST_F(ConsumerGroupTest, KeepsThePartitionsOfARestartingStaticMember) {
    const Partitions all = assigned(lab.beat(joining_beat("a", "host-1")));
    EXPECT_EQ(lab.error_of(joining_beat("b", "host-1")), WireError::unreleased_instance_id);
    Beat leave = joining_beat("a", "host-1");
    leave.member_epoch = -2;
    lab.beat(leave);

    const BeatResponse back = lab.beat(joining_beat("b", "host-1"));

    EXPECT_EQ(assigned(back), all);
    EXPECT_EQ(back.member_epoch, 2);
}

TEST_F(ConsumerGroupTest, AssignsNewTopicsThatMatchTheRegularExpression) {
    Beat join = joining_beat("a");
    join.subscribed_topic_names.reset();
    join.subscribed_topic_regex = "ord.*";
    EXPECT_TRUE(assigned(lab.beat(join)).empty());
    EXPECT_EQ(assigned(lab.beat({.member_id = "a", .member_epoch = 2})).size(), 4U);

    lab.set_topic("ordinals", Uuid{7, 2}, 1);
    lab.set_topic("words", Uuid{7, 3}, 1);

    EXPECT_EQ(assigned(lab.beat({.member_id = "a", .member_epoch = 3})).size(), 5U);
}

TEST_F(ConsumerGroupTest, AcceptsNamedGroupsInJavasSyntax) {
    Beat join = joining_beat("a");
    join.subscribed_topic_names.reset();
    join.subscribed_topic_regex = "(?<first>ord)(?<rest>.*)";

    ASSERT_EQ(lab.error_of(join), WireError::none);

    EXPECT_EQ(assigned(lab.beat({.member_id = "a", .member_epoch = 2})).size(), 4U);
}

TEST_F(ConsumerGroupTest, UsesTheSettingsOfTheGroup) {
    lab.configure_group(
        {{"consumer.session.timeout.ms", "50000"}, {"consumer.heartbeat.interval.ms", "\n7000"}});

    EXPECT_EQ(lab.beat(joining_beat("a")).heartbeat_interval_ms, 7000);
    lab.run_for(Duration::seconds(49));
    EXPECT_EQ(lab.group_state(), "Stable");
    lab.run_for(Duration::seconds(1));

    EXPECT_EQ(lab.group_state(), "Empty");
}

TEST_F(ConsumerGroupTest, ComputesOneTargetForManyJoiningMembers) {
    for (int i = 0; i < 40; ++i)
        lab.beat(joining_beat(std::to_string(i)));
    EXPECT_EQ(lab.group_state(), "Assigning");

    lab.run_for(Duration::seconds(1));

    EXPECT_EQ(lab.beat(joining_beat("39")).member_epoch, 41);
}

// More than 32 members postpone the next target. "a" owns all of "orders". Source: KAFKA-19431.
class PostponedTargetTest : public GroupTest {
protected:
    PostponedTargetTest() {
        lab.beat(joining_beat("a", "host-1"));
        for (int i = 0; i < 40; ++i)
            lab.beat(joining_other(std::to_string(i)));
        epoch = lab.beat(owning_beat("a", 2, all)).member_epoch;
    }

    static Beat joining_other(const std::string& member, std::optional<std::string> instance = {}) {
        Beat join = joining_beat(member, std::move(instance));
        join.subscribed_topic_names = std::vector<std::string>{"other"};
        return join;
    }

    const Partitions all = orders({0, 1, 2, 3});
    std::int32_t epoch = 0;
};

TEST_F(PostponedTargetTest, AMemberRevokesATopicWhenItUnsubscribes) {
    Beat change = owning_beat("a", epoch, all);
    change.subscribed_topic_names = std::vector<std::string>{"other"};

    EXPECT_TRUE(assigned(lab.beat(change)).empty());
    change.topic_partitions->clear();
    lab.beat(change);

    EXPECT_TRUE(lab.group().stored.owners.empty());
    EXPECT_EQ(lab.group_state(), "Assigning");
}

TEST_F(PostponedTargetTest, AStaticMemberThatReturnsWithOtherTopicsDoesNotGetItsOldOnes) {
    Beat leave = joining_beat("a", "host-1");
    leave.member_epoch = -2;
    lab.beat(leave);

    EXPECT_TRUE(assigned(lab.beat(joining_other("b", "host-1"))).empty());
    EXPECT_EQ(lab.group_state(), "Assigning");
}

TEST_F(ConsumerGroupTest, ConvertsAClassicGroupAndBack) {
    form_pair();

    EXPECT_TRUE(assigned(lab.beat(joining_beat("new"))).empty());
    EXPECT_EQ(commit(first, 1), WireError::none);
    EXPECT_EQ(heartbeat(first, 1), WireError::rebalance_in_progress);
    lab.rebalance({first, second});
    EXPECT_EQ(assigned(lab.beat(owning_beat("new", 2, {}))).size(), 1U);
    lab.beat(owning_beat("new", -1, {}));
    lab.fail_over();

    EXPECT_FALSE(lab.group().is_consumer_group());
    EXPECT_EQ(heartbeat(first, 2), WireError::rebalance_in_progress);
    EXPECT_EQ(lab.committed(), Offset(5));
}

TEST_F(ConsumerGroupTest, AConvertedMemberKeepsThePartitionsThatItReported) {
    protocol::ConsumerProtocolSubscription subscription{{"orders"}};
    subscription.owned_partitions.push_back({"orders"});
    for (std::int32_t index = 0; index < 4; ++index)
        subscription.owned_partitions[0].partitions.push_back(PartitionIndex(index));
    Payload bytes(Bytes::from({0, 1}));
    bytes.append(protocol::encode(subscription, protocol::Version(1)));
    protocol::JoinGroupRequest join = join_request("", "host-1");
    join.protocols[0].metadata = bytes.flatten();
    lab.send(join);

    EXPECT_TRUE(assigned(lab.beat(joining_beat("new"))).empty());
    EXPECT_EQ(lab.group().stored.target_of("new").size(), 2U);
}

TEST_F(ConsumerGroupTest, DoesNotConvertTheGroupOfAnotherApplication) {
    protocol::JoinGroupRequest worker = join_request("", "worker-1");
    worker.protocol_type = "connect";
    lab.send(worker);

    EXPECT_EQ(lab.error_of(joining_beat("a")), WireError::group_id_not_found);
}

TEST_F(ConsumerGroupTest, AStaticMemberChangesItsProtocolWithoutANewEpoch) {
    lab.send(lab.sync_request(joined(lab.send(join_request("", "host-1")))));

    const BeatResponse response = lab.beat(joining_beat("a", "host-1"));

    EXPECT_EQ(response.member_epoch, 1);
    EXPECT_EQ(assigned(response).size(), 4U);
}

TEST_F(ConsumerGroupTest, ARefusedJoinReplacesNoMember) {
    lab.beat(joining_beat("a", "host-1"));
    protocol::JoinGroupRequest worker = join_request("", "host-1");
    worker.protocol_type = "connect";

    EXPECT_EQ(lab.error_of(worker), WireError::inconsistent_group_protocol);
    EXPECT_EQ(commit("a", 2), WireError::none);
}

TEST_F(ConsumerGroupTest, StaysAConsumerGroupIfTheClassicRecordWouldBeTooLarge) {
    lab.beat(joining_beat("a"));
    lab.send(join_without_topics("host-1", 1 << 20));

    lab.beat(owning_beat("a", -1, {}));

    EXPECT_EQ(lab.group().stored.members.size(), 1U);
}

TEST_F(ConsumerGroupTest, RefusesExpensiveRegularExpressions) {
    Beat join = joining_beat("a");
    for (const char* regex : {"\\pL", "(.?a?){999}(.?b?){999}"}) {
        join.subscribed_topic_regex = regex;
        EXPECT_EQ(lab.error_of(join), WireError::invalid_regular_expression) << regex;
    }
}

TEST_F(ConsumerGroupTest, ASubscriptionCannotGrowAtTheMemoryLimit) {
    lab = GroupLab({.memory_bytes_max = 1});
    Beat larger = owning_beat("a", lab.beat(joining_beat("a")).member_epoch, {});
    larger.subscribed_topic_names->emplace_back(10'000, 't');

    EXPECT_EQ(lab.error_of(larger), WireError::coordinator_not_available);
}

TEST_F(ConsumerGroupTest, ARackCannotGrowAtTheMemoryLimit) {
    lab = GroupLab({.memory_bytes_max = 1});
    Beat larger = owning_beat("a", lab.beat(joining_beat("a")).member_epoch, {});
    larger.rack_id = std::string(10'000, 'r');

    EXPECT_EQ(lab.error_of(larger), WireError::coordinator_not_available);
}

TEST_F(ConsumerGroupTest, ARemovedMemberLearnsOfItsRemovalAtTheMemoryLimit) {
    lab = GroupLab({.memory_bytes_max = 1});
    lab.beat(joining_beat("a"));
    Beat with_regex = owning_beat("removed", 1, orders({0}));
    with_regex.subscribed_topic_regex = "ord.*";

    EXPECT_EQ(lab.error_of(with_regex), WireError::unknown_member_id);
    EXPECT_EQ(lab.error_of(join_request("removed")), WireError::unknown_member_id);
    EXPECT_EQ(lab.error_of(join_request("")), WireError::coordinator_not_available);
}

TEST_F(ConsumerGroupTest, LimitsTheTotalSizeOfItsRegularExpressions) {
    const auto join = [this](const std::string& member) {
        Beat beat = joining_beat(member);
        beat.subscribed_topic_regex = member + "{900}x{900}";
        return lab.error_of(beat);
    };

    EXPECT_EQ(join("a"), WireError::none);
    EXPECT_EQ(join("b"), WireError::none);
    EXPECT_EQ(join("c"), WireError::invalid_regular_expression);
}

TEST_F(ConsumerGroupTest, DoesNotConvertAnEnormousClassicGroup) {
    for (int i = 0; i < 5; ++i)
        lab.send(join_without_topics(std::to_string(i), 2'000'000));

    EXPECT_EQ(lab.error_of(joining_beat("a")), WireError::group_id_not_found);
}

TEST_F(ConsumerGroupTest, CollectsOnlySubscribedTopicsThatExist) {
    lab.beat(joining_beat("a"));

    EXPECT_TRUE(subscribed_topics(lab.group(), metadata::Image()).value().empty());
}

TEST_F(ConsumerGroupTest, AClientIdCannotGrowAtTheMemoryLimit) {
    const metadata::Image image;
    const Context roomy{.image = image};
    const Context full{.image = image, .is_reactor_full = true};
    const std::vector<Request::Body> joins{joining_beat("a"), join_request("", "host")};
    for (const Request::Body& join : joins) {
        Coordinator machine(lab_options());
        Request request{"g", {"app", "/10.0.0.1", protocol::Version(9)}, join};
        ignore(machine.handle(request, Token(1), roomy), "only the state matters");
        const std::int64_t before = machine.state().memory.total();
        request.client.id = std::string(30'000, 'c');

        const Outcome outcome = machine.handle(request, Token(2), full);

        EXPECT_TRUE(std::holds_alternative<Failure>(outcome.replies.at(0).response));
        EXPECT_EQ(machine.state().memory.total(), before);
    }
}

TEST_F(ConsumerGroupTest, CountsTheMemoryOfAProtocolType) {
    protocol::JoinGroupRequest join = join_request("", "host");
    join.protocol_type = std::string(30'000, 'p');

    lab.send(join);

    EXPECT_GT(lab.state().memory.total(), 30'000);
}

}  // namespace
}  // namespace glasslog::coordinator::test
