// One Replica and its log on the simulated disk, without a manager.

#include "core/replication/replica.hpp"

#include "core/replication/fetch/follower_feeds.hpp"
#include "core/replication/tiered/remote_reads.hpp"
#include "sim/world/disk/crash_test_node.hpp"
#include "tests/core/replication/replica_lab.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

namespace glasslog::replication::test {
namespace {

using testing::ElementsAre;

class FailOnError final : public ReplicaListener {
public:
    void on_damage(const Replica&) override { ADD_FAILURE() << "damaged"; }

    void on_withdrawn(const Replica&, bool) override { ADD_FAILURE() << "withdrawn"; }

    void on_notify(const Notify&) override {}

    void on_failure(const IoError& error) override { ADD_FAILURE() << error.text(); }

    void on_partition_failure(const storage::PartitionName&, const IoError& error) override {
        ADD_FAILURE() << error.text();
    }

    void on_replica_failure(const Replica&, const IoError& error) override { on_failure(error); }

    void on_directory_failure(std::size_t, const IoError& error) override {
        ADD_FAILURE() << error.text();
    }

    void on_alter_isr(const Replica&, AlterIsr) override {}

    void on_readable(const Replica&) override {}

    void on_reconfigured(const Replica&) override {}

    void on_following(const Replica&) override {}

    void save_checkpoint(const Replica&,
                         storage::CheckpointKind kind,
                         UniqueFunction<void()> done) override {
        on_save(kind);
        done();
    }

    UniqueFunction<void(storage::CheckpointKind)> on_save = [](storage::CheckpointKind) {};
};

class ReplicaTest : public testing::Test {
protected:
    ReplicaTest() : runtime_(lab_.runtime()) {
        EXPECT_TRUE(lab_.image().make_directory("data/orders-0").has_value());
        options_.on_step =
            [this](const std::string&, PartitionIndex, const Mark& before, const State& after) {
                EXPECT_EQ(check_step(before, after).value_or(""), "");
                EXPECT_EQ(check_invariants(after).value_or(""), "");
                if (after.log_end == before.log_end) return;
                events_.push_back(fmt::format("log end {}", after.log_end));
            };
        open({});
    }

    void open(std::optional<Offset> saved_high_watermark) {
        metadata::TopicSettings settings;
        settings.flush_messages = 1;
        replica_ = std::make_unique<Replica>(runtime_,
                                             listener_,
                                             ReplicaSetup{.id = {},
                                                          .name = {"orders", PartitionIndex(0)},
                                                          .path = "data/orders-0",
                                                          .how = {},
                                                          .high_watermark = saved_high_watermark,
                                                          .settings = settings,
                                                          .options = options_});
        lead(0);
        bool is_open = false;
        replica_->open([&] { is_open = true; });
        lab_.run_until([&] { return is_open; });
    }

    void lead(int epoch) {
        replica_->lead({LeaderEpoch(epoch), {NodeId(1)}, {NodeId(1)}, NodeId(1)});
    }

    void follow(int epoch) {
        const std::vector<NodeId> replicas{NodeId(1), NodeId(2)};
        replica_->follow({.leader = NodeId(2),
                          .epoch = LeaderEpoch(epoch),
                          .replicas = replicas,
                          .isr = replicas});
    }

    // Adds "answer <sequence>" to events_, then calls `next`.
    void append(int sequence, UniqueFunction<void()> next = [] {}) {
        replica_->append({.partition = {},
                          .records = make_batch({.producer = 7, .sequence = sequence}),
                          .acks = -1,
                          .timeout = Duration::seconds(1),
                          .version = protocol::Version(12)},
                         [this, sequence, next = std::move(next)](AppendResult result) mutable {
                             EXPECT_EQ(result.error, WireError::none) << sequence;
                             last_ = result;
                             events_.push_back(fmt::format("answer {}", sequence));
                             next();
                         });
    }

    void append_and_wait(int sequence) {
        bool is_answered = false;
        append(sequence, [&] { is_answered = true; });
        lab_.run_until([&] { return is_answered; });
    }

    const State& state() const { return *replica_->state(); }

    sim::CrashTestNode lab_;
    runtime::Runtime runtime_;
    FailOnError listener_;
    ReplicaOptions options_;
    std::unique_ptr<Replica> replica_;
    std::vector<std::string> events_;
    AppendResult last_;
};

// Batches 1 and 2 are appended during the sync of batch 0. They share the next sync, so that one
// step answers both.
TEST_F(ReplicaTest, AnAppendFromAnAnswerWaitsForTheOtherAnswersOfTheStep) {
    append(0);
    append(1, [this] {
        append(3);
        EXPECT_EQ(replica_->fetch({.offset = Offset(0)}).upto, Offset(3)) << "answered at once";
    });
    append(2);

    lab_.run_until([this] { return state().high_watermark == Offset(4); });

    EXPECT_THAT(events_,
                ElementsAre("log end 1",
                            "log end 2",
                            "log end 3",
                            "answer 0",
                            "answer 1",
                            "answer 2",
                            "log end 4",
                            "answer 3"));
}

TEST_F(ReplicaTest, ATruncationReplacesOffsetsEpochsAndProducers) {
    for (int sequence = 0; sequence < 5; ++sequence)
        append_and_wait(sequence);
    lead(1);
    append_and_wait(5);
    append_and_wait(6);
    follow(2);

    replica_->diverged({{LeaderEpoch(2), Offset(7)}, {LeaderEpoch(0), Offset(5)}});
    lab_.run_until([&] { return !state().is_truncating; });

    EXPECT_EQ(state().log_end, Offset(5));
    EXPECT_EQ(state().high_watermark, Offset(5));
    EXPECT_EQ(state().epochs.latest(), LeaderEpoch(0));
    const auto& producer = state().producers.producers().at(ProducerId(7));
    EXPECT_EQ(producer.batches().back().last_sequence, Sequence(4));
    lead(3);
    append_and_wait(5);
    EXPECT_EQ(last_.base_offset, Offset(5));
    append_and_wait(4);
    EXPECT_EQ(last_.base_offset, Offset(4)) << "a duplicate";
}

TEST_F(ReplicaTest, LeadershipDuringATruncationStartsAtTheNewLogEnd) {
    for (int sequence = 0; sequence < 5; ++sequence)
        append_and_wait(sequence);
    follow(1);

    replica_->leader_range({{LeaderEpoch(1), Offset(5)}, Offset(0), Offset(3)});
    lead(2);
    EXPECT_EQ(state().role, Role::follower);
    lab_.run_until([this] { return state().role == Role::leader; });

    EXPECT_EQ(state().leader_epoch, LeaderEpoch(2));
    EXPECT_EQ(state().epoch_start, Offset(3));
}

TEST_F(ReplicaTest, ALowerHighWatermarkIsSavedBeforeATruncation) {
    for (int sequence = 0; sequence < 5; ++sequence)
        append_and_wait(sequence);
    follow(1);
    std::vector<Offset> saved;
    listener_.on_save = [&](storage::CheckpointKind kind) {
        EXPECT_EQ(kind, storage::CheckpointKind::high_watermark);
        EXPECT_EQ(replica_->log().log_end(), Offset(5));
        saved.push_back(replica_->to_save(state().high_watermark));
    };

    replica_->leader_range({{LeaderEpoch(1), Offset(5)}, Offset(0), Offset(3)});
    lab_.run_until([this] { return !state().is_truncating; });

    EXPECT_THAT(saved, ElementsAre(Offset(3)));
    EXPECT_EQ(state().log_end, Offset(3));
}

TEST_F(ReplicaTest, ARecoveredLogLowersTheSavedHighWatermarkFirst) {
    append_and_wait(0);
    std::vector<Offset> saved;
    listener_.on_save = [&](storage::CheckpointKind kind) {
        EXPECT_EQ(kind, storage::CheckpointKind::high_watermark);
        lead(1);
        EXPECT_EQ(state().role, Role::none);
        saved.push_back(replica_->to_save(state().high_watermark));
    };

    open(Offset(5));

    EXPECT_THAT(saved, ElementsAre(Offset(1)));
    EXPECT_EQ(state().role, Role::leader);
}

TEST_F(ReplicaTest, TakesNoRoleInAnEpochBelowThatOfItsLastRecord) {
    lead(3);
    append_and_wait(0);

    open({});

    EXPECT_EQ(state().role, Role::none);
    follow(2);
    EXPECT_EQ(state().role, Role::none);
    follow(3);
    EXPECT_EQ(state().role, Role::follower);
}

TEST_F(ReplicaTest, TakesNoRoleInAnEpochThatTheControllersReachASecondTime) {
    lead(3);

    follow(2);
    follow(3);

    EXPECT_EQ(state().role, Role::none);
    follow(4);
    EXPECT_EQ(state().role, Role::follower);
}

// What a replica has fetched as a follower is only on its disk.
TEST_F(ReplicaTest, ADiskReadThatOutlastsItsEpochReturnsNoRecords) {
    follow(1);
    const Bytes batch = make_batch({}).flatten();
    replica_->replicate(
        {.requested = {LeaderEpoch(1), Offset(0)}, .batches = {*log::read_facts(batch.view())}},
        batch,
        [] {});
    lab_.run_until([this] { return state().local_end == Offset(1); });
    lead(2);
    const auto find = [this](const PartitionId&) { return replica_.get(); };
    MetadataTopic remote_metadata(runtime_, "PLAINTEXT");
    RemoteReads remote(runtime_, remote_metadata, TieringRule::correct, find, {});
    FetchJoin fetches(runtime_, {find, {}}, remote);
    std::vector<ReadResult> results;

    fetches.start({.partitions = {{{}, Offset(0), LeaderEpoch(2)}}},
                  [&](std::vector<ReadResult> read) { results = std::move(read); });
    follow(3);
    lab_.run_until([&] { return !results.empty(); });

    ASSERT_EQ(results.size(), 1U);
    EXPECT_EQ(results.front().error, WireError::not_leader_or_follower);
    EXPECT_TRUE(results.front().records.empty());
}

TEST_F(ReplicaTest, AFollowerDoesNotKeepTheResponseInMemory) {
    follow(1);
    const auto response = std::make_shared<Bytes>(make_batch({}).flatten());
    const Replicated event{.requested = {LeaderEpoch(1), Offset(0)},
                           .batches = {*log::read_facts(response->view())}};

    replica_->replicate(event, Bytes::sharing(response, response->view()), [] {});
    lab_.run_until([this] { return state().local_end == Offset(1); });

    EXPECT_EQ(state().local_end, Offset(1));
    EXPECT_EQ(response.use_count(), 1);
}

// A follower drops the response to a position from which it has moved on.
TEST_F(ReplicaTest, AFeedRepeatsTheHighWatermarkForEachNewPosition) {
    append_and_wait(0);
    lead(1);
    replica_->lead({LeaderEpoch(1), {NodeId(1), NodeId(2)}, {NodeId(1)}, NodeId(1), 1});
    const auto find = [this](const PartitionId&) { return replica_.get(); };
    MetadataTopic remote_metadata(runtime_, "PLAINTEXT");
    RemoteReads remote(runtime_, remote_metadata, TieringRule::correct, find, {});
    FetchJoin fetches(runtime_, {find, {}}, remote);
    Throttle throttle;
    FollowerFeeds feeds(runtime_, NodeId(1), fetches, throttle, find);
    const auto high_watermarks_at = [&](Offset offset) {
        std::vector<Offset> sent;
        feeds.start({.feed = FeedId(1),
                     .follower = {.node = NodeId(2)},
                     .reads = {{.partition = {},
                                .offset = offset,
                                .current_leader_epoch = LeaderEpoch(1),
                                .log_start = Offset(0)}},
                     .forgotten = {},
                     .max_wait = Duration::seconds(2)},
                    [&](const std::vector<FeedResult>& results) {
                        for (const auto& [partition, result] : results)
                            sent.push_back(result.high_watermark);
                    });
        lab_.run();
        return sent;
    };

    EXPECT_THAT(high_watermarks_at(Offset(0)), ElementsAre(Offset(1)));
    EXPECT_THAT(high_watermarks_at(Offset(1)), ElementsAre(Offset(1)));
}

// One replica stands for all partitions of the feed.
TEST_F(ReplicaTest, AnIdleFeedLooksOnlyAtPartitionsWhoseIsrLacksTheFollower) {
    const std::vector<NodeId> both{NodeId(1), NodeId(2)};
    replica_->lead({LeaderEpoch(1), both, both, NodeId(1)});
    int lookup_count = 0;
    const auto find = [&](const PartitionId&) {
        ++lookup_count;
        return replica_.get();
    };
    MetadataTopic remote_metadata(runtime_, "PLAINTEXT");
    RemoteReads remote(runtime_, remote_metadata, TieringRule::correct, find, {});
    FetchJoin fetches(runtime_, {find, {}}, remote);
    Throttle throttle;
    FollowerFeeds feeds(runtime_, NodeId(1), fetches, throttle, find);
    const auto lookups_of_fetch = [&](std::vector<PartitionRead> reads) {
        lookup_count = 0;
        feeds.start({.feed = FeedId(1),
                     .follower = {.node = NodeId(2), .is_eligible = true},
                     .reads = std::move(reads),
                     .forgotten = {},
                     .max_wait = Duration::seconds(2)},
                    [](const std::vector<FeedResult>&) {});
        lab_.run();
        return lookup_count;
    };
    std::vector<PartitionRead> all;
    for (std::int32_t index = 0; index < 100; ++index)
        all.push_back({{Uuid{}, PartitionIndex(index)}, Offset(0), LeaderEpoch(1)});
    EXPECT_GE(lookups_of_fetch(all), 100);

    EXPECT_EQ(lookups_of_fetch({}), 0);

    replica_->lead({LeaderEpoch(1), both, {NodeId(1)}, NodeId(1), 5});
    feeds.check_isr(*replica_);
    EXPECT_LE(lookups_of_fetch({}), 5);
    EXPECT_TRUE(state().proposed) << "the follower joins again without a new offset";
}

}  // namespace
}  // namespace glasslog::replication::test
