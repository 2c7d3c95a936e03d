// The picture of a cluster whose brokers send no trace events.

#include "core/os/trace/trace_feed.hpp"
#include "core/timeline/fold/fold.hpp"
#include "gui/window/sources/cluster_source.hpp"
#include "gui/window/sources/observer.hpp"
#include "tests/gui/window/browser/broker_process.hpp"

namespace glasslog::gui {
namespace {

const trace::ReplicaKey first_replica{{"t", PartitionIndex(0)}, NodeId(1)};

// Topic t has two messages, and group g has committed offset 2, before the source attaches.
class SamplingTest : public ::testing::Test {
protected:
    void SetUp() override {
        broker_.run("topic create t --partitions 1");
        broker_.run("produce t", "a\nb\n");
        broker_.run("group reset g --topic t --to-latest --execute");
    }

    // The feed then rejects the source.
    void occupy_feed() {
        for (std::size_t i = 0; i < os::TraceFeed::watchers_max; ++i)
            watchers_.push_back(std::move(*os::watch_node(broker_.endpoint().port)));
    }

    bool receive_until(const std::function<bool()>& condition) {
        if (!source_) source_ = attach(broker_.access());
        return eventually([&] {
            const Batch batch = source_->take();
            is_sampled_ = batch.is_sampled;
            for (const trace::Event& event : batch.events)
                trace::apply(now_, event);
            return condition();
        });
    }

    BrokerProcess broker_;
    std::vector<os::Descriptor> watchers_;
    std::unique_ptr<Source> source_;
    trace::Snapshot now_;
    bool is_sampled_ = false;
};

TEST_F(SamplingTest, ANodeWithAFeedShowsItsOlderGroups) {
    ASSERT_TRUE(receive_until([this] { return now_.groups->contains("g"); }));

    EXPECT_EQ(now_.groups->at("g")->committed.at("t-0"), Offset(2));
    EXPECT_FALSE(is_sampled_);
}

TEST_F(SamplingTest, LogsAndGroupsChangeWithoutAFeed) {
    occupy_feed();
    ASSERT_TRUE(receive_until([this] { return is_sampled_ && now_.groups->contains("g"); }));

    broker_.run("produce t", "c\n");
    broker_.start("consume t --group g --group-protocol consumer --client-id reader");

    ASSERT_TRUE(receive_until([this] {
        const auto& members = now_.groups->at("g")->members;
        return members.size() == 1 && members.begin()->second.partitions.size() == 1 &&
               now_.replicas->at(first_replica)->high_watermark == Offset(3);
    }));
    EXPECT_EQ(now_.groups->at("g")->members.begin()->second.client, "reader");
    EXPECT_EQ(now_.replicas->at(first_replica)->log_end, Offset(3));
    EXPECT_EQ(now_.nodes->at(NodeId(1))->state, trace::NodeState::up);
}

// Brokers 1 and 2 have no feed. Each partition of topic t is on both; only 1 is in the ISR.
class ClusterObserverTest : public ::testing::Test {
protected:
    void set_partitions(int count) {
        protocol::MetadataResponse response;
        response.brokers = {{NodeId(1), "a", 1, {}}, {NodeId(2), "b", 1, {}}};
        response.topics.emplace_back().name = "t";
        for (int i = 0; i < count; ++i) {
            auto& partition = response.topics.back().partitions.emplace_back();
            partition.partition_index = PartitionIndex(i);
            partition.leader_id = NodeId(1);
            partition.replica_nodes = {NodeId(1), NodeId(2)};
            partition.isr_nodes = {NodeId(1)};
        }
        view_.apply(response);
    }

    // Every requested partition has these ends. Returns the number of events.
    std::size_t poll(client::LogEnds ends, client::SurveyResult survey = {}) {
        for (const auto& partition : observer_.choose_partitions(view_, sampled_)) {
            survey.starts[partition] = ends.start;
            survey.ends[partition] = ends.end;
        }
        const auto events = observer_.see({Instant(), view_, survey, std::nullopt, sampled_});
        for (const trace::Event& event : events)
            trace::apply(now_, event);
        return events.size();
    }

    // Group g with one member, at broker 1.
    static client::SurveyResult group_with(const std::string& member, Offset committed) {
        const client::TopicPartition partition{"t", PartitionIndex(0)};
        client::SurveyResult survey;
        survey.listed = {NodeId(1)};
        survey.groups["g"] = {.description = {{"g", "classic", "Stable"},
                                              "range",
                                              {{member, {}, "client", "host", {partition}}},
                                              {NodeId(1), {}}},
                              .offsets = {{partition, {committed}}},
                              .is_described = true};
        return survey;
    }

    const std::set<NodeId> sampled_{NodeId(1), NodeId(2)};
    client::ClusterView view_;
    ClusterObserver observer_;
    trace::Snapshot now_;
};

TEST_F(ClusterObserverTest, OnlyReplicasInTheIsrFollowTheOffsets) {
    set_partitions(1);
    poll({Offset(0), Offset(5)});

    poll({Offset(2), Offset(9)});

    const trace::ReplicaPicture& leader = *now_.replicas->at(first_replica);
    EXPECT_EQ(leader.log_start, Offset(2));
    EXPECT_EQ(leader.log_end, Offset(9));
    EXPECT_EQ(leader.high_watermark, Offset(9));
    EXPECT_EQ(now_.replicas->at({first_replica.name, NodeId(2)})->log_end, Offset(5));
}

TEST_F(ClusterObserverTest, AnIdleClusterCausesNoEvents) {
    set_partitions(3);
    poll({Offset(0), Offset(5)}, group_with("m", Offset(1)));

    EXPECT_EQ(poll({Offset(0), Offset(5)}, group_with("m", Offset(1))), 0U);
}

TEST_F(ClusterObserverTest, ManyPartitionsAreSampledInTurns) {
    set_partitions(2 * ClusterObserver::sampled_partitions_max);
    poll({Offset(0), Offset(5)});

    const std::size_t event_count = poll({Offset(0), Offset(6)});
    poll({Offset(0), Offset(6)});

    EXPECT_EQ(event_count, 2 * ClusterObserver::sampled_partitions_max);
    EXPECT_EQ(poll({Offset(0), Offset(6)}), 0U);
}

TEST_F(ClusterObserverTest, ADeletedTopicLeavesThePicture) {
    set_partitions(2);
    poll({Offset(0), Offset(5)});

    view_.forget_topics();
    poll({});

    EXPECT_TRUE(now_.replicas->empty());
}

TEST_F(ClusterObserverTest, MembersAndCommitsAreReplaced) {
    set_partitions(1);
    poll({}, group_with("old", Offset(1)));

    poll({}, group_with("new", Offset(4)));

    const trace::GroupPicture& group = *now_.groups->at("g");
    ASSERT_EQ(group.members.size(), 1U);
    EXPECT_EQ(group.members.at("new").partitions, std::vector<std::string>{"t-0"});
    EXPECT_EQ(group.committed.at("t-0"), Offset(4));
}

TEST_F(ClusterObserverTest, AGroupIsRemovedOnlyIfItsCoordinatorResponds) {
    set_partitions(1);
    poll({}, group_with("m", Offset(1)));
    client::SurveyResult without_groups;
    without_groups.listed = {NodeId(1)};

    poll({});
    EXPECT_TRUE(now_.groups->contains("g"));

    poll({}, without_groups);
    EXPECT_TRUE(now_.groups->empty());
}

}  // namespace
}  // namespace glasslog::gui
