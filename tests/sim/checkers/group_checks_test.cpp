// Each property about groups is violated by a short history, and holds in a similar legal one.

#include "sim/checkers/group_checks.hpp"

#include "core/trace/kinds/group.hpp"
#include "core/trace/kinds/transaction.hpp"
#include "sim/checkers/parse.hpp"
#include "sim/run/run.hpp"

#include <gmock/gmock.h>

namespace glasslog::sim {
namespace {

namespace kinds = trace::kinds;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class FixedBrokers final : public BrokerFacts {
public:
    bool has_former_topic(NodeId /*broker*/, const std::string& /*topic*/) override {
        return false;
    }

    GroupLimits group_limits(NodeId /*broker*/, const std::string& /*group*/) override {
        return {.offsets_retention = Duration::seconds(60)};
    }

    QueueRules queue_rules(NodeId /*broker*/, const std::string& /*group*/) override {
        return {.delivery_count_min = 3, .is_read_committed = false};
    }

    bool verifies_transactions(NodeId /*broker*/) override { return true; }
};

// The members a and b are in generation 2. a owns t-0, and its commit of offset 5 is acknowledged.
class GroupChecksTest : public testing::Test {
protected:
    GroupChecksTest() {
        history_.promises().set_clock([this] { return now_; });
        conditions_.group_history().consult(brokers_);
        fate().offsets.resize(20);
        declare({.group = "g"});
        for (const NodeId node : {a_, b_})
            see(node, kinds::NodeStarted{});
        see(old_, kinds::LogOpened{.topic = "t", .partition = zero_});
        load_at(old_, LeaderEpoch(0));
        see(a_, kinds::PartitionsChanged{"g", "a", "assigned", "t-0"});
        process(a_, {0, 1, 2, 3, 4});
        commit_with_response(Offset(5));
    }

    void declare(const MemberLoad& options) {
        for (const NodeId node : {a_, b_}) {
            const LoadSpec load{node == a_ ? "a" : "b", "t", options, {}};
            conditions_.group_history().add_application(node, load, zero_);
        }
    }

    PartitionFate& fate() { return history_.promises().edit({"t", zero_}); }

    void process(NodeId node, std::initializer_list<std::int64_t> offsets) {
        for (const std::int64_t offset : offsets)
            see(node, kinds::RecordProcessed{"g", "t", zero_, Offset(offset)});
    }

    void seek(std::int64_t offset) {
        conditions_.group_history().seek({.group = "g", .topic = "t", .offset = offset});
    }

    // Lets a join phase last this long, and gives t-0 to b.
    void rebalance(Duration join_phase) {
        see(old_, kinds::GroupChanged{"g", "classic", "PreparingRebalance", 2, 2, ""});
        now_ = now_ + join_phase;
        see(old_, kinds::GroupChanged{"g", "classic", "CompletingRebalance", 3, 2, ""});
        see(old_, kinds::MemberAssigned{"g", "a", 3, ""});
        see(old_, kinds::MemberAssigned{"g", "b", 3, "t-0"});
        see(b_, kinds::PartitionsChanged{"g", "b", "assigned", "t-0"});
    }

    void stop_members() {
        for (const auto& [node, member] : {std::pair{a_, "a"}, std::pair{b_, "b"}}) {
            see(node, kinds::NodeStopped{});
            see(old_, kinds::MemberRemoved{"g", member, ""});
        }
    }

    void recreate_topic() {
        TopicFate& topic = history_.promises().edit_topic("t");
        topic.may_be_deleted = true;
        ++topic.incarnation;
        see(old_, kinds::LogOpened{.topic = "t", .partition = zero_});
    }

    void commit_with_response(Offset offset) {
        commit(old_, "a", offset);
        see(a_, kinds::CommitAnswered{"g", "t", zero_, offset, 0});
    }

    // The client sees its transaction succeed, and no marker is written yet.
    void commit_in_transaction(Offset offset) {
        see(old_, kinds::OffsetPending{"g", "t", zero_, offset, ProducerId(7)});
        see(a_, kinds::CommitAnswered{"g", "t", zero_, offset, 0});
    }

    void append_marker(NodeId node) {
        see(node,
            kinds::MarkerAppended{.topic = "__consumer_offsets",
                                  .partition = zero_,
                                  .offset = Offset(30),
                                  .producer_id = ProducerId(7),
                                  .result = trace::MarkerResult::commit});
    }

    void see(NodeId node, const trace::AnyKind& kind) {
        checks_.see(node, kind);
        conditions_.see(node, kind);
    }

    void load_at(NodeId node, LeaderEpoch epoch) {
        see(node, kinds::LeaderChanged{"__consumer_offsets", zero_, node, epoch});
        see(node, kinds::GroupLoaded{"g"});
        see(node, kinds::GroupChanged{"g", "classic", "Stable", 2, 2, ""});
        see(node, kinds::MemberAssigned{"g", "a", 2, "t-0"});
        see(node, kinds::MemberAssigned{"g", "b", 2, ""});
    }

    void commit(NodeId node, const std::string& member, Offset offset) {
        see(node, kinds::OffsetCommitted{"g", member, 2, "t", zero_, offset});
    }

    const NodeId old_{1};
    const NodeId new_{2};
    const NodeId a_{3};
    const NodeId b_{4};
    const PartitionIndex zero_{0};
    Instant now_;
    FixedBrokers brokers_;
    std::vector<std::string> broken_;
    std::vector<std::string> excused_;
    History history_;
    ConditionEvaluator conditions_{history_};
    GroupChecks checks_{conditions_,
                        Reporter([this](const Property& one, const Evidence& evidence) {
                            (evidence.excuse.empty() ? broken_ : excused_).emplace_back(one.name);
                        })};
};

TEST_F(GroupChecksTest, FindsTwoOwners) {
    see(b_, kinds::PartitionsChanged{"g", "b", "assigned", "t-0"});

    EXPECT_THAT(broken_, ElementsAre("single-owner"));
}

TEST_F(GroupChecksTest, AnExpelledMemberMayStillActAsOwner) {
    see(old_, kinds::MemberRemoved{"g", "a", ""});
    see(b_, kinds::PartitionsChanged{"g", "b", "assigned", "t-0"});

    see(b_, kinds::ReadingResumed{"g", "t", zero_, Offset(5)});

    EXPECT_THAT(broken_, IsEmpty());
}

TEST_F(GroupChecksTest, FindsAMemberThatIgnoresTheCommittedOffset) {
    see(old_, kinds::MemberRemoved{"g", "a", ""});
    see(b_, kinds::PartitionsChanged{"g", "b", "assigned", "t-0"});

    see(b_, kinds::ReadingResumed{"g", "t", zero_, Offset(0)});

    EXPECT_THAT(broken_, ElementsAre("resume-rule"));
}

TEST_F(GroupChecksTest, FindsACommitOfAnOldGeneration) {
    see(old_, kinds::GroupChanged{"g", "classic", "Stable", 3, 2, ""});

    commit(old_, "a", Offset(6));

    EXPECT_THAT(broken_, ElementsAre("commit-fenced"));
}

TEST_F(GroupChecksTest, FindsALowerCommitOfAnotherMember) {
    commit(old_, "b", Offset(4));

    EXPECT_THAT(broken_, ElementsAre("committed-no-regress"));
}

TEST_F(GroupChecksTest, AMemberThatRevokesIsTheOwnerUntilAnotherHasThePartition) {
    see(old_, kinds::MemberAssigned{"g", "a", 2, ""});
    see(old_, kinds::MemberAssigned{"g", "b", 2, "t-0"});
    see(old_, kinds::MemberAssigned{"g", "b", 2, ""});
    commit(old_, "b", Offset(4));
    EXPECT_THAT(broken_, IsEmpty());

    see(old_, kinds::MemberAssigned{"g", "a", 2, "t-0"});
    commit(old_, "a", Offset(5));
    commit(old_, "b", Offset(4));

    EXPECT_THAT(broken_, ElementsAre("committed-no-regress"));
}

TEST_F(GroupChecksTest, FindsAGenerationThatGoesBack) {
    see(old_, kinds::GroupChanged{"g", "classic", "Stable", 1, 2, ""});

    EXPECT_THAT(broken_, ElementsAre("generation-monotonic"));
}

TEST_F(GroupChecksTest, FindsARebalanceThatKeepsItsGeneration) {
    see(old_, kinds::GroupChanged{"g", "classic", "PreparingRebalance", 2, 2, ""});
    EXPECT_THAT(broken_, IsEmpty());

    see(old_, kinds::GroupChanged{"g", "classic", "CompletingRebalance", 2, 2, ""});

    EXPECT_THAT(broken_, ElementsAre("generation-monotonic"));
}

TEST_F(GroupChecksTest, AGroupHasNotConvergedWhileOneMemberHasAllPartitions) {
    see(old_, kinds::LogOpened{.topic = "t", .partition = PartitionIndex(1)});
    see(a_, kinds::PartitionsChanged{"g", "a", "assigned", "t-1"});
    EXPECT_FALSE(checks_.have_converged());

    see(a_, kinds::PartitionsChanged{"g", "a", "revoked", "t-1"});
    see(b_, kinds::PartitionsChanged{"g", "b", "assigned", "t-1"});

    EXPECT_TRUE(checks_.have_converged());
}

TEST_F(GroupChecksTest, TheLogStartMayPassTheFirstRecordBeforeItsPollReturns) {
    see(old_, kinds::MemberRemoved{"g", "a", ""});
    see(b_, kinds::PartitionsChanged{"g", "b", "assigned", "t-0"});
    fate().log_start = Offset(9);
    see(b_, kinds::ReadingResumed{"g", "t", zero_, Offset(7)});
    EXPECT_THAT(broken_, IsEmpty());

    see(b_, kinds::ReadingResumed{"g", "t", zero_, Offset(10)});

    EXPECT_THAT(broken_, ElementsAre("resume-rule"));
}

TEST_F(GroupChecksTest, FindsAnAcknowledgedCommitThatAFailOverLost) {
    load_at(new_, LeaderEpoch(1));

    checks_.check_convergence();

    EXPECT_THAT(broken_, ElementsAre("offsets-survive-failover"));
}

TEST_F(GroupChecksTest, AnOffsetMayWaitForAMarkerThatTheNextCoordinatorLacks) {
    commit_in_transaction(Offset(8));
    append_marker(old_);
    load_at(new_, LeaderEpoch(1));
    commit(new_, "", Offset(5));

    commit(new_, "a", Offset(9));

    EXPECT_THAT(broken_, IsEmpty());
}

TEST_F(GroupChecksTest, FindsAnOffsetThatIsMissingAfterItsMarker) {
    commit_in_transaction(Offset(8));
    append_marker(old_);
    see(old_, kinds::HighWatermarkMoved{"__consumer_offsets", zero_, Offset(31)});

    commit(old_, "a", Offset(9));

    EXPECT_THAT(broken_, ElementsAre("offsets-survive-failover"));
}

TEST_F(GroupChecksTest, AMissingMarkerDoesNotExcuseTheLossOfAnEarlierCommit) {
    commit_in_transaction(Offset(8));
    load_at(new_, LeaderEpoch(1));

    commit(new_, "a", Offset(9));

    EXPECT_THAT(broken_, ElementsAre("offsets-survive-failover"));
}

TEST_F(GroupChecksTest, WhatAFormerCoordinatorAppendsMayBeLost) {
    load_at(new_, LeaderEpoch(1));
    commit(new_, "", Offset(5));
    commit(old_, "a", Offset(9));
    see(old_, kinds::MemberRemoved{"g", "a", ""});

    checks_.check_convergence();

    EXPECT_THAT(broken_, IsEmpty());
}

TEST_F(GroupChecksTest, FindsACommitBeyondTheProcessedRecords) {
    commit(old_, "a", Offset(6));

    checks_.check_convergence();

    EXPECT_THAT(broken_, ElementsAre("at-least-once"));
}

TEST_F(GroupChecksTest, FindsAPartitionWithoutOwnerAtTheEnd) {
    see(a_, kinds::PartitionsChanged{"g", "a", "lost", "t-0"});

    checks_.check_convergence();

    EXPECT_THAT(broken_, ElementsAre("groups-converge"));
}

TEST_F(GroupChecksTest, AStaticMemberThatHasMissedARebalanceMayStillActAsOwner) {
    declare({.group = "g", .poll_interval_max = Duration::seconds(3), .is_static = true});

    rebalance(Duration::seconds(3));

    EXPECT_THAT(broken_, IsEmpty());
}

TEST_F(GroupChecksTest, FindsARebalanceThatHasNotWaitedForAStaticMember) {
    declare({.group = "g", .poll_interval_max = Duration::seconds(3), .is_static = true});

    rebalance(Duration::seconds(2));

    EXPECT_THAT(broken_, ElementsAre("single-owner"));
}

TEST_F(GroupChecksTest, AStaticMemberThatHasLeftKeepsOnlyWhatItWasNotRevoking) {
    declare({.group = "g", .is_static = true});
    see(old_, kinds::MemberAssigned{"g", "a", -2, ""});
    see(b_, kinds::PartitionsChanged{"g", "b", "assigned", "t-0"});
    EXPECT_THAT(broken_, IsEmpty());

    see(old_, kinds::MemberAssigned{"g", "a", -2, "t-0"});
    see(b_, kinds::PartitionsChanged{"g", "b", "assigned", "t-0"});

    EXPECT_THAT(broken_, ElementsAre("single-owner"));
}

TEST_F(GroupChecksTest, FindsAStaticMemberThatAFailOverHasForgotten) {
    declare({.group = "g", .is_static = true});
    see(new_, kinds::LeaderChanged{"__consumer_offsets", zero_, new_, LeaderEpoch(1)});
    see(new_, kinds::GroupLoaded{"g"});

    see(a_, kinds::PartitionsChanged{"g", "a", "lost", "t-0"});

    EXPECT_THAT(broken_, ElementsAre("offsets-survive-failover"));
}

TEST_F(GroupChecksTest, ASeekMaySkipRecords) {
    seek(10);
    process(a_, {10, 11});

    checks_.check_convergence();

    EXPECT_THAT(broken_, testing::Not(testing::Contains("at-least-once")));
}

TEST_F(GroupChecksTest, FindsASkipRightAfterASeek) {
    seek(10);
    process(a_, {11});

    checks_.check_convergence();

    EXPECT_THAT(broken_, testing::Contains("at-least-once"));
}

TEST_F(GroupChecksTest, FindsASkipRightBeforeASeek) {
    process(a_, {6});
    seek(10);
    process(a_, {10});

    checks_.check_convergence();

    EXPECT_THAT(broken_, testing::Contains("at-least-once"));
}

TEST_F(GroupChecksTest, ASeekMayRepeatOnlyTheRecordsFromItsOffsetOnAndOnlyOnce) {
    seek(3);
    process(a_, {3, 4});
    EXPECT_THAT(excused_, IsEmpty());

    process(a_, {2, 3});

    EXPECT_THAT(excused_, ElementsAre("at-most-once", "at-most-once"));
}

TEST_F(GroupChecksTest, AGroupMaySkipOnlyWhatCompactionHasRemoved) {
    fate().compacted_end = Offset(10);
    fate().offsets[5].is_obsolete = true;
    process(a_, {6});
    checks_.check_convergence();
    EXPECT_THAT(broken_, IsEmpty());

    process(a_, {8});
    checks_.check_convergence();

    EXPECT_THAT(broken_, ElementsAre("at-least-once"));
}

TEST_F(GroupChecksTest, RetentionExcusesASkipOnlyIfItCameFirst) {
    fate().log_start = Offset(7);
    process(a_, {7});
    checks_.check_convergence();
    EXPECT_THAT(broken_, IsEmpty());
    EXPECT_THAT(excused_, ElementsAre("at-least-once"));

    process(a_, {9});
    fate().log_start = Offset(10);
    checks_.check_convergence();

    EXPECT_THAT(broken_, ElementsAre("at-least-once"));
}

TEST_F(GroupChecksTest, LatestIsNoExcuseForAMemberWithAPosition) {
    declare({.group = "g", .from = OffsetReset::latest});

    process(a_, {9});
    checks_.check_convergence();

    EXPECT_THAT(broken_, ElementsAre("at-least-once"));
}

TEST_F(GroupChecksTest, AWriterMayCommitTheLogEndOnlyIfItsOffsetWasDeleted) {
    declare({.group = "g", .from = OffsetReset::latest, .output = "results"});
    fate().log_start = Offset(7);
    commit_with_response(Offset(10));
    process(a_, {10});
    checks_.check_convergence();
    EXPECT_THAT(broken_, testing::Not(testing::Contains("at-least-once")));

    commit_with_response(Offset(12));
    process(a_, {12});
    checks_.check_convergence();

    EXPECT_THAT(broken_, testing::Contains("at-least-once"));
}

TEST_F(GroupChecksTest, TheRetentionOfAnOffsetBeginsWhenTheLastMemberLeaves) {
    now_ = now_ + Duration::seconds(100);
    stop_members();
    now_ = now_ + Duration::seconds(30);
    commit(old_, "", no_offset);
    EXPECT_THAT(std::exchange(broken_, {}), ElementsAre("offsets-survive-failover"));

    now_ = now_ + Duration::seconds(30);
    commit(old_, "", no_offset);

    EXPECT_THAT(broken_, IsEmpty());
}

TEST_F(GroupChecksTest, OnlyTheClockOfACoordinatorExcusesAnEarlyExpiry) {
    const auto skew_clock = [this](NodeId node) {
        see(node, kinds::ClockJumped{.by_ns = Duration::seconds(60).nanoseconds()});
    };
    stop_members();

    skew_clock(a_);
    skew_clock(new_);
    commit(old_, "", no_offset);
    EXPECT_THAT(std::exchange(broken_, {}), ElementsAre("offsets-survive-failover"));

    skew_clock(old_);
    commit(old_, "", no_offset);
    EXPECT_THAT(broken_, IsEmpty());
}

TEST_F(GroupChecksTest, FindsTheOffsetOfADeletedTopicInItsSuccessor) {
    stop_members();
    recreate_topic();
    see(b_, kinds::NodeStarted{});
    see(old_, kinds::MemberAssigned{"g", "b", 4, "t-0"});
    see(b_, kinds::PartitionsChanged{"g", "b", "assigned", "t-0"});

    see(b_, kinds::ReadingResumed{"g", "t", zero_, Offset(5)});

    EXPECT_THAT(broken_, ElementsAre("resume-rule"));
}

TEST_F(GroupChecksTest, OnlyTheOffsetOfTheFormerTopicGoesWithIt) {
    stop_members();
    recreate_topic();
    commit(old_, "", no_offset);
    see(a_, kinds::NodeStarted{});
    see(old_, kinds::MemberAssigned{"g", "a", 2, "t-0"});
    commit_with_response(Offset(1));
    EXPECT_THAT(broken_, IsEmpty());

    commit(old_, "", no_offset);

    EXPECT_THAT(broken_, ElementsAre("offsets-survive-failover"));
}

TEST_F(GroupChecksTest, ACommitMustSurviveAlthoughTheTopicWasRecreatedUnderItsMember) {
    recreate_topic();
    commit(old_, "", no_offset);
    commit_with_response(Offset(7));
    checks_.check_convergence();
    EXPECT_THAT(broken_, IsEmpty());

    load_at(new_, LeaderEpoch(1));
    checks_.check_convergence();

    EXPECT_THAT(broken_, ElementsAre("offsets-survive-failover"));
}

TEST_F(GroupChecksTest, AnOffsetBeyondTheEndOfARecreatedTopicIsNoProgress) {
    recreate_topic();
    commit(old_, "", no_offset);
    commit_with_response(Offset(7));
    see(old_, kinds::BatchAppended{.topic = "t", .partition = zero_, .last = Offset(2)});
    see(old_, kinds::LeaderChanged{"t", zero_, old_, LeaderEpoch(0)});
    EXPECT_FALSE(checks_.have_converged());

    process(a_, {0, 1, 2});
    commit_with_response(Offset(3));
    EXPECT_TRUE(checks_.have_converged());

    commit(old_, "a", Offset(7));
    see(a_, kinds::PartitionsChanged{"g", "a", "assigned", "t-0"});
    EXPECT_TRUE(checks_.have_converged());
}

TEST_F(GroupChecksTest, AResetOfTheOffsetsDoesNotExcuseTheirDeletion) {
    history_.operations().changing_offsets({"g", "t", {{zero_, Offset(2)}}});
    commit(old_, "", no_offset);
    EXPECT_THAT(std::exchange(broken_, {}), ElementsAre("offsets-survive-failover"));

    history_.operations().changing_offsets({"g", "t"});
    commit(old_, "", no_offset);

    EXPECT_THAT(broken_, IsEmpty());
}

TEST_F(GroupChecksTest, ALateCommitMayLeaveALagButNotAnUnreadRecord) {
    see(old_, kinds::BatchAppended{.topic = "t", .partition = zero_, .last = Offset(4)});
    see(old_, kinds::LeaderChanged{"t", zero_, old_, LeaderEpoch(0)});
    commit(old_, "a", Offset(3));
    EXPECT_TRUE(checks_.have_converged());

    see(old_, kinds::BatchAppended{.topic = "t", .partition = zero_, .last = Offset(5)});

    EXPECT_FALSE(checks_.have_converged());
}

// A leader has loaded the state of t-0, which has ten records. The delivery limit is 3.
class QueueChecksTest : public testing::Test {
protected:
    QueueChecksTest() {
        fate().offsets.resize(10);
        shares_.watch(brokers_, Reporter([this](const Property& one, const Evidence& evidence) {
                          if (evidence.excuse.empty()) broken_.emplace_back(one.name);
                      }));
        shares_.add_queue("q", {"t", zero_});
        load(LeaderEpoch(0));
    }

    PartitionFate& fate() { return history_.promises().edit({"t", zero_}); }

    void load(LeaderEpoch epoch) {
        shares_.see(leader_, kinds::ShareLoaded{"q", "t", zero_, epoch, Offset(0)});
    }

    // These two concern record 0.
    void change(trace::ShareState state, std::int16_t deliveries, const std::string& member = "") {
        const Offset at(0);
        shares_.see(leader_,
                    kinds::ShareChanged{"q", "t", zero_, at, at, state, deliveries, member, 0, at});
    }

    void work(trace::WorkStep what) {
        shares_.see(NodeId(9), kinds::WorkReported{"q", "t", zero_, Offset(0), what, 1});
    }

    const std::vector<std::string>& broken() {
        shares_.conclude();
        return broken_;
    }

    const NodeId leader_{1};
    const PartitionIndex zero_{0};
    FixedBrokers brokers_;
    History history_;
    ShareHistory shares_{history_};
    std::vector<std::string> broken_;
};

TEST_F(QueueChecksTest, FindsARecordThatIsArchivedBelowTheDeliveryLimit) {
    change(trace::ShareState::archived, 2);

    EXPECT_THAT(broken(), ElementsAre("no-record-passed"));
}

TEST_F(QueueChecksTest, ARecordMayBeArchivedAtTheDeliveryLimit) {
    change(trace::ShareState::archived, 3);

    EXPECT_THAT(broken(), IsEmpty());
}

TEST_F(QueueChecksTest, ARecordMayBeArchivedBelowTheLogStart) {
    fate().log_start = Offset(1);

    change(trace::ShareState::archived, 0);

    EXPECT_THAT(broken(), IsEmpty());
}

TEST_F(QueueChecksTest, FindsAnAbortedRecordThatIsHiddenWithoutReadCommitted) {
    fate().offsets[0].is_aborted = true;

    change(trace::ShareState::archived, 0);

    EXPECT_THAT(broken(), ElementsAre("no-record-passed"));
}

TEST_F(QueueChecksTest, FindsAnAcceptanceThatNoWorkerHasSent) {
    change(trace::ShareState::acquired, 1, "w");

    change(trace::ShareState::acknowledged, 1, "w");

    EXPECT_THAT(broken(), ElementsAre("no-record-passed"));
}

TEST_F(QueueChecksTest, ANewLeaderMayForgetADeliveryOnlyUntilItsReleaseIsConfirmed) {
    change(trace::ShareState::acquired, 1, "w");
    load(LeaderEpoch(1));
    change(trace::ShareState::acquired, 1, "w");
    change(trace::ShareState::available, 1, "w");
    work(trace::WorkStep::released);
    EXPECT_THAT(broken(), IsEmpty());

    load(LeaderEpoch(2));
    change(trace::ShareState::acquired, 1, "w");

    EXPECT_THAT(broken(), ElementsAre("delivery-limit"));
}

TEST_F(QueueChecksTest, ADeletionOfOffsetsExcusesNoLossOfWhatIsStoredAfterIt) {
    const auto accept_after_load = [this](LeaderEpoch epoch) {
        load(epoch);
        change(trace::ShareState::acquired, 1, "w");
        work(trace::WorkStep::processed);
        change(trace::ShareState::acknowledged, 1, "w");
        work(trace::WorkStep::accepted);
    };
    OperatorHistory& operations = history_.operations();
    const std::size_t deletion = operations.changing_offsets({"q", "t"});
    accept_after_load(LeaderEpoch(1));  // This leader can still have the former state.
    operations.confirm_offset_change(deletion);
    accept_after_load(LeaderEpoch(2));
    EXPECT_THAT(broken(), IsEmpty());

    load(LeaderEpoch(3));
    change(trace::ShareState::acquired, 1, "w");

    EXPECT_THAT(broken(), ElementsAre("accepted-stays"));
}

TEST(MemberParserTest, RejectsOptionsThatCannotApply) {
    const auto error_of = [](const std::string& options) {
        const auto parsed =
            parse_scenario("cluster brokers b1\ntopic t\nload c consume t group g " + options,
                           "test");
        return parsed ? "" : parsed.error().text();
    };

    EXPECT_EQ(error_of("assignor sticky session 6s"), "");
    EXPECT_THAT(error_of("protocol consumer assignor sticky"), HasSubstr("uniform"));
    EXPECT_THAT(error_of("static protocol consumer"), HasSubstr("directly after"));
    EXPECT_THAT(error_of("heartbeat 0ms"), HasSubstr("from 10ms"));
    EXPECT_EQ(error_of("protocol streams process p batch 2"), "");
    EXPECT_EQ(error_of("protocol streams static"), "");
}

// The states that the leader gives to records, if a worker starts after this fault of the disk.
std::set<std::string> share_states_after(const std::string& fault) {
    const auto scenario = parse_scenario(
        "cluster brokers b1\ntopic t\nload p produce t rate 20/s count 10\n"
        "load w consume t share g batch 10 later\nat 1s stop b1\nat 1500ms restart b1\n"
        "at 2s restart w\nat 2s " +
            fault + "\nat 5s crash w\nend at 6s\n",
        "test");
    std::set<std::string> states;
    RunOptions options;
    options.observe = [&states](const trace::Event& event) {
        if (trace::decode<kinds::ShareLoaded>(event)) states.insert("loaded");
        if (const auto change = trace::decode<kinds::ShareChanged>(event))
            states.insert(change->state.text());
    };
    const RunReport report = run_scenario(scenario.value(), 1, std::move(options));
    for (const FaultReport& one : report.faults)
        EXPECT_GT(one.effects, 0) << fault;
    return states;
}

TEST(ShareGroupTest, DeliversTheRecordsAfterReadsHaveFailed) {
    EXPECT_THAT(share_states_after("fail-read b1 data/t-0 for 1s"),
                ElementsAre("acknowledged", "acquired", "loaded"));
}

TEST(ShareGroupTest, ArchivesNoRecordBecauseOfADamagedBaseOffset) {
    EXPECT_THAT(share_states_after("bit-rot b1 data/t-0/00000000000000000000.log byte 4 bit 3"),
                ElementsAre("loaded"));
}

// Runs a streams group with these lines, which holds, and returns its verdict with the mistake.
std::string streams_verdict(const std::string& mistake, const std::string& lines) {
    auto scenario = parse_scenario(
        "cluster brokers b1 group.streams.session.timeout.ms=1000 "
        "group.streams.heartbeat.interval.ms=200 group.streams.initial.rebalance.delay.ms=0 "
        "group.streams.num.standby.replicas=1\n"
        "topic t partitions 2\n"
        "load p produce t rate 20/s keyed count 30\n" +
            lines + "always tasks-sound\nalways groups-sound\nalways at-least-once\nend at 3s\n",
        "test");
    if (!scenario) return scenario.error().text();
    const RunReport correct = run_scenario(*scenario, 1);
    EXPECT_EQ(correct.code, RunCode::holds) << correct.verdict;
    EXPECT_GE(correct.consumed, 60);  // each record in both subtopologies
    scenario->mistake = mistake;
    std::string problems;
    for (const std::string& problem : run_scenario(*scenario, 1).problems)
        problems += problem + "\n";
    return problems;
}

TEST(StreamsGroupTest, FindsATaskThatIsAssignedBeforeItIsRevoked) {
    EXPECT_THAT(streams_verdict("streams-task-unrevoked",
                                "load a consume t group g protocol streams work 300ms\n"
                                "load b consume t group g protocol streams later\n"
                                "at 1500ms restart b\n"),
                HasSubstr("one-active-task: g: "));
}

TEST(StreamsGroupTest, FindsAStandbyTaskInTheProcessOfTheActiveOne) {
    EXPECT_THAT(streams_verdict("streams-process-ignored",
                                "load a consume t group g protocol streams process one\n"
                                "load b consume t group g protocol streams process one\n"),
                HasSubstr("one-copy-per-process: g: "));
}

TEST(StreamsGroupTest, FindsTheTasksOfAMemberThatHasCrashedWithItsCoordinator) {
    EXPECT_THAT(streams_verdict("streams-sessions-not-resumed",
                                "load a consume t group g protocol streams\n"
                                "load b consume t group g protocol streams\n"
                                "at 2s crash b\n"
                                "at 2100ms bounce b1\n"),
                HasSubstr("tasks-assigned: g: "));
}

}  // namespace
}  // namespace glasslog::sim
