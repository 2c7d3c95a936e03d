#include "core/timeline/query/explanation.hpp"

#include "core/trace/kinds/group.hpp"
#include "core/trace/kinds/guest.hpp"
#include "tests/core/trace/sample.hpp"

#include <gtest/gtest.h>

#include <algorithm>

namespace glasslog::trace {
namespace {

TEST(ExplanationTest, LeadsFromAPowerLossToTheCutOfALog) {
    const Timeline timeline = timeline_of(power_loss_events(2, 1));

    EXPECT_EQ(
        explanation_text(timeline, EventId(32)),
        "event:\n"
        "   1.100 s  b1 lost offsets 3 to 5 of orders-0: recovery found a damaged batch (#32).\n"
        "probably caused by:\n"
        "   0.600 s  b1 lost power (#28).\n"
        "   1.000 s  b1 started again (#30).\n");
}

TEST(ExplanationTest, OmitsFaultsOfOtherNodesAndThoseAfterTheLoss) {
    const PartitionIndex p{0};
    const NodeId second{2};
    EventScript s;
    s.add(0, broker, kinds::NodeStarted{"b1", "broker", 1});
    s.add(0, second, kinds::NodeStarted{"b2", "broker", 1});
    s.add(0, broker, kinds::LeaderChanged{"orders", p, broker, LeaderEpoch(0)});
    s.add(1, no_node, kinds::FaultInjected{"cut b1 | others"});
    s.add(2, no_node, kinds::FaultInjected{"pause b11"});
    s.add(2, NodeId(11), kinds::NodeCrashed{"process"});
    s.add(3, broker, kinds::BatchAppended{"orders", p, Offset(0), Offset(9)});
    s.add(4, second, kinds::LeaderChanged{"orders", p, second, LeaderEpoch(1)});
    s.add(5, broker, kinds::LogTruncated{"orders", p, Offset(0)});
    s.add(6, second, kinds::NodeCrashed{"process"});
    const EventId found =
        s.add(7,
              no_node,
              kinds::InvariantViolated{"kept", "gone", "kept", "gone", {"orders-0", Offset(4)}});

    EXPECT_EQ(
        explanation_text(timeline_of(s.events()), found),
        "event:\n"
        "   0.007 s  The property kept was violated: gone (#11).\n"
        "probably caused by:\n"
        "   0.001 s  The fault 'cut b1 | others' was injected (#4).\n"
        "   0.004 s  b2 became the leader of orders-0, with the records below offset 0 (#8).\n"
        "   0.005 s  b1 lost offsets 0 to 9 of orders-0: the leader does not have them (#9).\n");
}

TEST(ExplanationTest, LeadsFromTheCrashOfOneGuestToTheFailureOfAnother) {
    const NodeId wallet{7};
    const NodeId audit{8};
    EventScript s;
    s.add(0, broker, kinds::NodeStarted{"b1", "broker", 1});
    s.add(0, wallet, kinds::NodeStarted{"wallet", "guest", 1});
    const EventId crash = s.add(1, wallet, kinds::NodeCrashed{"process"});
    s.add(2, audit, kinds::NodeStarted{"audit", "guest", 1});
    s.add(2, audit, kinds::GuestRecognized{"consumer", "audit", "m1"});
    s.add(3, broker, kinds::GroupChanged{"audit", "classic", "Stable"});
    s.add(4, broker, kinds::MemberRemoved{"audit", "m1", "it has left"});
    const EventId exit = s.add(5, audit, kinds::GuestExited{"own", 1});
    const EventId found =
        s.add(5, no_node, kinds::InvariantViolated{"p", "t", "p", "t", {.client = "audit"}});

    EXPECT_EQ(main_causes(timeline_of(s.events()), found), (std::vector{crash, exit}));
}

TEST(ExplanationTest, ShowsOnlyTheLastThreeFaults) {
    EventScript script;
    for (int i = 0; i < 20; ++i)
        script.add(i, broker, kinds::NodeCrashed{"process"});
    const EventId end = script.add(20, no_node, kinds::Verdict{false, "no leader"});

    const std::string text = explanation_text(timeline_of(script.events()), end);

    EXPECT_EQ(std::ranges::count(text, '#'), 4);
    EXPECT_TRUE(text.ends_with("crashed (#20).\n"));
}

TEST(ExplanationTest, ListsOnlyTheLastMessageBeforeAnAcknowledgement) {
    const std::string text = explanation_text(timeline_of(power_loss_events(1, 1)), EventId(16));

    EXPECT_NE(text.find("caused by:\n   0.100 s  p1: record_produced"), std::string::npos) << text;
    EXPECT_NE(text.find("b1: message_sent"), std::string::npos) << text;
    EXPECT_EQ(text.find("message_"), text.rfind("message_")) << text;
}

TEST(ExplanationTest, AHighWatermarkIsCausedByTheAppendsOfAllReplicas) {
    EventScript script;
    const kinds::BatchAppended batch{"orders", PartitionIndex(0), Offset(4), Offset(5)};
    const EventId leader = script.add(1, NodeId(1), batch);
    script.add(2,
               NodeId(1),
               kinds::BatchAppended{"orders", PartitionIndex(0), Offset(6), Offset(6)});
    const EventId follower = script.add(3, NodeId(2), batch);
    const EventId moved =
        script.add(4, NodeId(1), kinds::HighWatermarkMoved{"orders", PartitionIndex(0), Offset(6)});

    EXPECT_EQ(main_causes(timeline_of(script.events()), moved), (std::vector{leader, follower}));
}

}  // namespace
}  // namespace glasslog::trace
