// Members against a real broker in a simulated world. Every application checks that no other member
// has a partition that it is assigned, and that it receives records only of its own partitions.

#include "core/client/group/group_consumer.hpp"

#include "core/client/admin/admin.hpp"
#include "core/client/admin/group_admin.hpp"
#include "core/client/group/committed_offsets.hpp"
#include "core/client/producer/producer.hpp"
#include "tests/core/client/nodes.hpp"

#include <gtest/gtest.h>

#include <list>

namespace glasslog::client {
namespace {

using protocol::WireError;

struct Application {
    std::optional<GroupConsumer> consumer;  // empty after a crash
    bool is_stalled = false;                // it does not poll again
    std::size_t revoked_count = 0;
    std::size_t lost_count = 0;
    std::optional<ClientError> error;
    runtime::Timer timer;

    std::size_t partition_count() const { return consumer->assignment().size(); }
};

// The parameter is the assignor of the classic protocol, or empty for the consumer protocol.
class GroupConsumerTest : public testing::TestWithParam<std::optional<Assignor>> {
protected:
    GroupConsumerTest() : world_({.seed = 5}) {
        broker_ = world_.add_node({.name = "broker"}, [](const auto& runtimes) {
            return std::make_unique<BrokerNode>(runtimes);
        });
        world_.start(broker_);
        world_.start(world_.add_node({.name = "client"}, [this](const auto& runtimes) {
            runtime_.emplace(runtimes.front());
            return std::make_unique<ClientNode>();
        }));
        world_.run_for(Duration::seconds(1));
        admin_.emplace(*runtime_, cluster_);
        create("orders");
        config_.protocol = GetParam() ? GroupProtocol::classic : GroupProtocol::consumer;
        config_.assignors.front() = GetParam().value_or(Assignor::range);
    }

    bool soon(UniqueFunction<bool()> holds) {
        return world_.run_until(std::move(holds), Duration::seconds(60));
    }

    template <typename T, typename Call>
    Expected<T, ClientError> result_of(Call call) {
        std::optional<Expected<T, ClientError>> result;
        call([&result](Expected<T, ClientError> given) { result.emplace(std::move(given)); });
        CHECK(soon([&result] { return result.has_value(); }));
        return std::move(*result);
    }

    void create(const std::string& topic) {
        EXPECT_TRUE(result_of<CreatedTopic>([&](auto done) {
            admin_->create_topic({.name = topic, .partition_count = 4}, std::move(done));
        }));
    }

    void produce(int count) {
        Producer producer(*runtime_, cluster_, {});
        for (int i = 0; i < count; ++i) {
            EXPECT_TRUE(producer.produce({.topic = "orders", .partition = PartitionIndex{i % 4}},
                                         [](const auto& place) { EXPECT_TRUE(place); }));
        }
        bool is_flushed = false;
        producer.flush([&is_flushed] { is_flushed = true; });
        EXPECT_TRUE(soon([&is_flushed] { return is_flushed; }));
    }

    Application& start(const Subscription& subscription = {.topics = {"orders"}}) {
        Application& app = applications_.emplace_back();
        RebalanceListener listener;
        listener.assigned = [this](const PartitionSet& added) { expect_one_owner(added); };
        listener.revoked = [&app](const PartitionSet& gone) { app.revoked_count += gone.size(); };
        listener.lost = [&app](const PartitionSet& gone) { app.lost_count += gone.size(); };
        app.consumer.emplace(*runtime_, cluster_, config_, std::move(listener));
        app.consumer->subscribe(subscription);
        poll(app);
        return app;
    }

    Application& start_and_get(std::size_t partition_count) {
        Application& app = start();
        EXPECT_TRUE(soon([&] { return app.consumer->positions().size() == partition_count; }));
        return app;
    }

    // Takes five records every 100 ms, so that fetched records are waiting during rebalances.
    void poll(Application& app) {
        if (!app.consumer || app.is_stalled) return;
        app.consumer->poll(5, Duration::seconds(1), [this, &app](const auto& records) {
            app.timer = runtime_->executor.at(runtime_->clock.now() + Duration::milliseconds(100),
                                              [this, &app] { poll(app); });
            if (records) return process(app, *records);
            app.error = records.error();
        });
    }

    void process(const Application& app, const std::vector<ConsumedRecord>& records) {
        for (const ConsumedRecord& record : records) {
            EXPECT_TRUE(app.consumer->assignment().contains(record.partition));
            if (!seen_.emplace(record.partition, record.offset).second) ++duplicate_count_;
        }
    }

    void expect_one_owner(const PartitionSet& partitions) const {
        for (const TopicPartition& partition : partitions) {
            std::size_t count = 0;
            for (const Application& app : applications_) {
                if (app.consumer && !app.is_stalled)
                    count += app.consumer->assignment().count(partition);
            }
            EXPECT_EQ(count, 1U) << partition.text();
        }
    }

    void close(Application& app) {
        EXPECT_TRUE(result_of<void>([&app](auto done) { app.consumer->close(std::move(done)); }));
        app.consumer.reset();
    }

    Expected<void, ClientError> commit(Application& app, const GroupOffsets& offsets) {
        return result_of<void>([&](auto done) { app.consumer->commit(offsets, std::move(done)); });
    }

    std::int64_t committed_sum() {
        GroupAdmin group(admin_->cluster(), config_.group_id);
        const auto offsets =
            result_of<CommittedOffsets>([&](auto done) { group.list_offsets(std::move(done)); });
        std::int64_t sum = 0;
        for (const auto& [partition, committed] : *offsets)
            sum += committed.offset.value();
        return sum;
    }

    const TopicPartition orders_0_{"orders", PartitionIndex{0}};
    const ClusterConfig cluster_{.bootstrap = {{.host = "broker", .port = 9092}},
                                 .metadata_age_max = Duration::seconds(3)};
    GroupConfig config_{.group_id = "billing",
                        .session_timeout = Duration::seconds(6),
                        .heartbeat_interval = Duration::seconds(1),
                        .auto_commit_interval = Duration::seconds(1)};
    sim::World world_;
    NodeId broker_;
    std::optional<runtime::Runtime> runtime_;
    std::optional<Admin> admin_;
    std::list<Application> applications_;
    std::set<std::pair<TopicPartition, Offset>> seen_;
    std::size_t duplicate_count_ = 0;
};

TEST_P(GroupConsumerTest, DeliversEachRecordOnceWhileMembersJoinAndLeave) {
    produce(600);

    Application& first = start_and_get(4);
    start_and_get(2);
    const std::size_t revoked_count = first.revoked_count;
    close(first);

    EXPECT_LT(seen_.size(), 600U);
    EXPECT_TRUE(soon([this] { return seen_.size() == 600; }));
    EXPECT_EQ(duplicate_count_, 0U);
    EXPECT_EQ(revoked_count, GetParam() == Assignor::sticky ? 4U : 2U);
}

TEST_P(GroupConsumerTest, RepeatsOnlyTheUncommittedRecordsOfACrashedMember) {
    produce(200);
    Application& first = start();
    ASSERT_TRUE(soon([this] { return seen_.size() == 80; }));

    first.consumer.reset();
    const auto committed = static_cast<std::size_t>(committed_sum());
    start();

    EXPECT_TRUE(soon([this] { return seen_.size() == 200; }));
    EXPECT_GT(committed, 0U);
    EXPECT_EQ(duplicate_count_, 80 - committed);
}

TEST_P(GroupConsumerTest, ASlowMemberLeavesCannotCommitAndJoinsAgain) {
    produce(20);
    config_.poll_interval_max = Duration::seconds(3);
    Application& slow = start();
    ASSERT_TRUE(soon([this] { return !seen_.empty(); }));

    slow.is_stalled = true;
    world_.run_for(Duration::seconds(4));

    EXPECT_EQ(commit(slow, slow.consumer->positions()).error().code, WireError::unknown_member_id);
    EXPECT_EQ(committed_sum(), 0);
    slow.is_stalled = false;
    poll(slow);
    EXPECT_TRUE(soon([this] { return seen_.size() == 20; }));
    EXPECT_EQ(slow.lost_count, 4U);
}

TEST_P(GroupConsumerTest, LosesItsPartitionsWhenItsSessionExpiresDuringACut) {
    Application& app = start_and_get(4);

    const auto cut = world_.inject(sim::Cut{broker_, no_node});
    world_.run_for(Duration::seconds(8));
    world_.heal(cut);

    EXPECT_TRUE(soon([&app] { return app.lost_count == 4 && app.partition_count() == 4; }));
    EXPECT_FALSE(app.error.has_value());
}

TEST_P(GroupConsumerTest, CommitsKeepTheirOrderWhenTheCoordinatorRestarts) {
    config_.auto_commit_interval.reset();
    Application& app = start_and_get(4);
    int last = 0;
    for (int i = 1; i <= 10; ++i) {
        app.consumer->commit({{orders_0_, Offset{i}}}, [&last, i](const auto& result) {
            EXPECT_TRUE(result);
            EXPECT_EQ(std::exchange(last, i), i - 1);
        });
    }
    ASSERT_TRUE(soon([&last] { return last == 3; }));

    world_.crash(broker_);
    world_.restart(broker_);

    EXPECT_TRUE(soon([&last] { return last == 10; }));
    EXPECT_EQ(committed_sum(), 10);
    EXPECT_EQ(app.lost_count + app.revoked_count, 0U);
}

TEST_P(GroupConsumerTest, ARefusedOffsetByNameDoesNotHoldBackThoseById) {
    const auto created = result_of<CreatedTopic>([&](auto done) {
        admin_->create_topic({.name = "healthy", .partition_count = 1}, std::move(done));
    });
    ASSERT_EQ(committed_sum(), 0);
    CoordinatorLink link(admin_->cluster(), config_.group_id);
    const CommittedOffsets offsets{
        {{"gone", PartitionIndex{0}}, {.offset = Offset{1}}},
        {{"healthy", PartitionIndex{0}}, {.offset = Offset{7}, .topic_id = created->id}}};

    const auto result = result_of<void>([&](auto done) {
        commit_offsets(link, {}, offsets, Duration::seconds(5), std::move(done));
    });

    EXPECT_EQ(result.error().code, WireError::unknown_topic_or_partition);
    EXPECT_EQ(committed_sum(), 7);
}

TEST_P(GroupConsumerTest, RejectsCommitsOfForeignPartitionsAndBeyondTheLimit) {
    config_.queued_commit_count_max = 1;
    Application& app = start_and_get(4);

    app.consumer->commit({});

    EXPECT_EQ(commit(app, {{orders_0_, Offset{1}}}).error().cause, Cause::full);
    EXPECT_EQ(commit(app, {{{"other", PartitionIndex{0}}, Offset{1}}}).error().code,
              WireError::illegal_generation);
}

TEST_P(GroupConsumerTest, AStaticMemberRestartsWithoutARebalance) {
    config_.instance_id = "one";
    Application& first = start_and_get(4);
    config_.instance_id = "two";
    const Application& other = start_and_get(2);
    const std::int32_t generation = other.consumer->generation();

    close(first);
    config_.instance_id = "one";
    start_and_get(2);
    world_.run_for(Duration::seconds(2));

    EXPECT_EQ(other.consumer->generation(), generation);
    EXPECT_EQ(other.revoked_count, 0U);
}

TEST_P(GroupConsumerTest, ReportsAnInstanceIdThatIsUsedTwice) {
    config_.instance_id = "one";
    Application& first = start_and_get(4);
    first.is_stalled = true;

    Application& second = start();
    world_.run_for(Duration::seconds(3));
    first.is_stalled = false;
    poll(first);

    const Application& loser = GetParam() ? first : second;
    ASSERT_TRUE(soon([&loser] { return loser.error.has_value(); }));
    EXPECT_EQ(loser.error->code,
              GetParam() ? WireError::fenced_instance_id : WireError::unreleased_instance_id);
    EXPECT_EQ(loser.partition_count(), 0U);
}

TEST_P(GroupConsumerTest, FollowsNewTopicsPartitionsAndSubscriptions) {
    create("old-orders");
    Application& app = start({.pattern = "orders.*"});
    ASSERT_TRUE(soon([&app] { return app.partition_count() == 4; }));

    create("orders-eu");
    EXPECT_TRUE(soon([&app] { return app.partition_count() == 8; }));
    admin_->create_partitions("orders", 5, [](const auto& result) { EXPECT_TRUE(result); });
    EXPECT_TRUE(soon([&app] { return app.partition_count() == 9; }));
    app.consumer->subscribe({.topics = {"orders"}});
    EXPECT_TRUE(soon([&app] { return app.partition_count() == 5; }));
}

TEST_P(GroupConsumerTest, ClosesAtOnceWhileARebalanceWaitsForAnotherMember) {
    start_and_get(4).is_stalled = true;
    world_.run_for(Duration::seconds(2));
    Application& waiting = start();
    world_.run_for(Duration::seconds(1));
    const Instant before = world_.now();

    close(waiting);

    EXPECT_LT(world_.now() - before, Duration::milliseconds(500));
}

TEST_P(GroupConsumerTest, WithoutAResetPolicyTheApplicationChoosesTheStart) {
    produce(20);
    config_.fetching.out_of_range = OutOfRange::fail;
    Application& app = start();
    ASSERT_TRUE(soon([&app] { return app.error.has_value(); }));

    app.consumer->seek(orders_0_, Offset{3});
    world_.run_for(Duration::seconds(2));

    EXPECT_EQ(app.error->cause, Cause::out_of_range);
    EXPECT_EQ(seen_.size(), 2U);
}

TEST_P(GroupConsumerTest, ReportsAnInvalidPattern) {
    Application& app = start({.pattern = "("});

    ASSERT_TRUE(soon([&app] { return app.error.has_value(); }));
    EXPECT_EQ(app.error->code, WireError::invalid_regular_expression);
}

std::string protocol_label(const testing::TestParamInfo<std::optional<Assignor>>& test) {
    if (!test.param.has_value()) return "Consumer";
    return test.param == Assignor::sticky ? "Eager" : "Cooperative";
}

INSTANTIATE_TEST_SUITE_P(Protocols,
                         GroupConsumerTest,
                         testing::Values(Assignor::sticky,
                                         Assignor::cooperative_sticky,
                                         std::nullopt),
                         protocol_label);

}  // namespace
}  // namespace glasslog::client
