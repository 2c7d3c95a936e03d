// For each rule of the controller: the planted mistake breaks its invariant, and the correct value
// does not, in the same sequence of events.

#include "core/metadata/image/node_sets.hpp"
#include "tests/core/metadata/cluster_lab.hpp"
#include "tests/core/metadata/node_ids.hpp"

#include <gmock/gmock.h>

#include <functional>

namespace glasslog::metadata::test {
namespace {

using protocol::WireError;
using testing::ElementsAre;

// Three brokers, and a topic with three replicas and min.insync.replicas=2.
class Story {
public:
    explicit Story(Rules rules) : lab(rules, false) {
        for (const int id : {1, 2, 3})
            lab.start(id);
        lab.create("t", {{1, 2, 3}}, {{"min.insync.replicas", "2"}});
    }

    // A new process, with a log that has lost records.
    void restart_uncleanly(int id) {
        auto request = lab.registration(id, 500 + static_cast<std::uint64_t>(id));
        request.previous_broker_epoch = no_broker_epoch;
        lab.enroll(request);
    }

    ClusterLab lab;
};

std::string found(Rules rules, const std::function<void(Story&)>& play) {
    Story story(rules);
    play(story);
    return story.lab.finding().value_or("");
}

// check_step and check_decision find these mistakes.
void expect_finding(const Rules& wrong,
                    const std::string& invariant,
                    const std::function<void(Story&)>& play) {
    EXPECT_THAT(found(wrong, play), testing::StartsWith(invariant));
    EXPECT_EQ(found({}, play), "");
}

TEST(ControllerRulesTest, IgnoringTheBrokerEpochBreaksAnInvariant) {
    expect_finding({.broker_epoch = BrokerEpochRule::ignored}, "broker-epochs", [](Story& story) {
        auto late = story.lab.in_sync("t", {1, 2});
        late.broker_epoch = BrokerEpoch(0);
        story.lab.alter(late);
    });
}

TEST(ControllerRulesTest, IgnoringThePartitionEpochBreaksAnInvariant) {
    expect_finding({.partition_epoch = PartitionEpochRule::ignored},
                   "partition-epochs",
                   [](Story& story) {
                       const auto delayed = story.lab.in_sync("t", {1, 2, 3});
                       story.lab.alter(story.lab.in_sync("t", {1, 2}));
                       story.lab.alter(delayed);
                   });
}

TEST(ControllerRulesTest, KeepingTheLeaderEpochAfterARemovalBreaksAnInvariant) {
    expect_finding(
        {.reassignment_epoch = ReassignmentEpochRule::by_leader_only},
        "leader-epochs",
        [](Story& story) {
            protocol::AlterPartitionReassignmentsRequest request;
            request.topics.push_back({"t", {{PartitionIndex(0), std::vector{broker_1, broker_2}}}});
            story.lab.ask<protocol::AlterPartitionReassignmentsResponse>(request);
        });
}

TEST(ControllerRulesTest, AllocatingProducerIdsWithoutARecordBreaksAnInvariant) {
    expect_finding({.producer_ids = ProducerIdRule::answered_only},
                   "producer-ids",
                   [](Story& story) {
                       protocol::AllocateProducerIdsRequest request;
                       request.broker_id = broker_1;
                       request.broker_epoch = story.lab.epoch_of(1);
                       story.lab.ask<protocol::AllocateProducerIdsResponse>(request);
                   });
}

TEST(ControllerRulesTest, AddingAnyReplicaToTheIsrBreaksAnInvariant) {
    expect_finding({.isr = IsrRule::any_replica}, "replica-sets", [](Story& story) {
        const auto late = story.lab.in_sync("t", {1, 2, 3});
        story.lab.fence(3);
        auto again = story.lab.in_sync("t", {1, 2, 3});
        again.topics[0].partitions[0].new_isr_with_epochs =
            late.topics[0].partitions[0].new_isr_with_epochs;
        story.lab.alter(again);
    });
}

// A late request of the deleted topic's leader is applied to the new topic.
TEST(ControllerRulesTest, IdentityByNameAppliesRequestsOfADeletedTopic) {
    const auto answer_to_the_dead = [](Rules rules) {
        Story story(rules);
        const auto late = story.lab.in_sync("t", {1});
        story.lab.remove("t");
        story.lab.create("t", {{1, 2, 3}});
        return story.lab.alter_error(late);
    };

    EXPECT_EQ(answer_to_the_dead({}), WireError::unknown_topic_id);
    EXPECT_EQ(answer_to_the_dead({.topic_identity = TopicIdentity::name}), WireError::none);
}

// This is the exhibit `unclean-election`.
TEST(ControllerRulesTest, ElectingAnyLiveReplicaLosesRecords) {
    const auto leader_of = [](Rules rules) {
        Story story(rules);
        story.lab.alter(story.lab.in_sync("t", {1, 2}));
        story.lab.alter(story.lab.in_sync("t", {1}));
        story.lab.fence(1);
        story.lab.fence(2);
        return story.lab.partition("t").leader;
    };

    EXPECT_EQ(leader_of({}), no_node) << "3 is not in sync, and two replicas could commit records";
    EXPECT_EQ(leader_of({.election = ElectionRule::any_live_replica}), NodeId(3));
}

// This is the exhibit `last-replica-standing`. The last in-sync replica loses its log. One of the
// other two, which have all committed records, must become leader.
TEST(ControllerRulesTest, TheLastMemberOfTheIsrCannotLeadAfterLosingItsLog) {
    const auto play = [](Rules rules) {
        Story story(rules);
        story.lab.alter(story.lab.in_sync("t", {1, 2}));
        story.lab.fence(2);
        story.lab.fence(1);
        story.restart_uncleanly(1);
        story.lab.beat(1);
        const NodeId first = story.lab.partition("t").leader;
        story.lab.beat(2);
        return std::pair{first, story.lab.partition("t").leader};
    };

    EXPECT_EQ(play({}), (std::pair{no_node, broker_2})) << "waits for 2, which has all records";
    EXPECT_EQ(play({.last_member = LastMemberRule::stays_in_sync}),
              (std::pair{broker_1, broker_1}));
    EXPECT_EQ(play({.unclean_restart = UncleanRestartRule::keeps_eligibility}),
              (std::pair{broker_1, broker_1}));
}

}  // namespace
}  // namespace glasslog::metadata::test
