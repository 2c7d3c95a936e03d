// A shard with a machine that counts, on a log in memory: the order of replies, leadership, limits.

#include "core/shard/shard.hpp"

#include "sim/world/disk/crash_test_node.hpp"
#include "tests/core/shard/counter.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace glasslog::shard::test {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

class ShardTest : public testing::Test {
protected:
    ShardTest() : ShardTest(ShardOptions{}) {}

    explicit ShardTest(ShardOptions options)
        : runtime_(node_.runtime()), shard_(runtime_.clock, runtime_.executor, log_, options) {
        lead(1);
    }

    void lead(int epoch) {
        log_.leader = LeaderEpoch(epoch);
        shard_.begin_load(LeaderEpoch(epoch));
        shard_.finish_load(LeaderEpoch(epoch), Counter(log_.batches));
    }

    void lose(int epoch) {
        log_.leader.reset();
        shard_.unload(LeaderEpoch(epoch));
    }

    // The answer goes to answers_ as "name=total" or "name refused: number of the refusal".
    Counter::Request add(int number) { return {number}; }

    auto record(const std::string& name) {
        return [this, name](const Counter::Response& response) {
            answers_.push_back(response.refusal ? name + " " + text_of(*response.refusal)
                                                : name + "=" + std::to_string(response.total));
        };
    }

    void ask(const std::string& name, Counter::Request request) {
        const std::size_t before = answers_.size();
        shard_.ask(request, record(name));
        EXPECT_EQ(answers_.size(), before) << "answered from inside the call";
    }

    static std::string text_of(Refusal why) {
        switch (why) {
            case Refusal::not_leader:
                return "not_leader";
            case Refusal::loading:
                return "loading";
            case Refusal::log_unavailable:
                return "log_unavailable";
            case Refusal::too_large:
                return "too_large";
            case Refusal::overloaded:
                return "overloaded";
            case Refusal::timed_out:
                return "timed_out";
            case Refusal::stopping:
                return "stopping";
        }
        return "?";
    }

    // Runs what was posted, and timers up to this time.
    void run(Duration time = Duration::milliseconds(1)) {
        const Instant end = runtime_.clock.now() + time;
        runtime::Timer timer = runtime_.executor.at(end, [] {});
        node_.run_until([&] { return runtime_.clock.now() >= end; });
    }

    sim::CrashTestNode node_;
    runtime::Runtime runtime_;
    CounterLog log_;
    Shard<Counter> shard_;
    std::vector<std::string> answers_;
};

TEST_F(ShardTest, SendsRepliesInOrderWhenTheirRecordsAreCommitted) {
    ask("a", {1});
    ask("b", {2});
    ask("c", {4});
    run();
    EXPECT_THAT(answers_, IsEmpty());

    shard_.commit(Offset(2));
    EXPECT_THAT(answers_, ElementsAre("a=1", "b=3"));

    shard_.commit(Offset(3));
    EXPECT_THAT(answers_, ElementsAre("a=1", "b=3", "c=7"));
}

TEST_F(ShardTest, AReplyWaitsForTheRecordsThatItsDecisionSaw) {
    ask("write", {5});
    ask("read", {});
    run();
    EXPECT_THAT(answers_, IsEmpty());

    shard_.commit(Offset(1));
    EXPECT_THAT(answers_, ElementsAre("write=5", "read=5"));

    ask("read again", {});
    run();
    EXPECT_THAT(answers_, ElementsAre("write=5", "read=5", "read again=5"));
}

TEST_F(ShardTest, ALaterDecisionCanReply) {
    ask("waits", {.add = 1, .is_answered_later = true});
    shard_.commit(Offset(1));
    run(Duration::milliseconds(900));
    EXPECT_THAT(answers_, IsEmpty());

    run(Duration::milliseconds(200));
    shard_.commit(Offset(2));

    EXPECT_THAT(answers_, ElementsAre("waits=101"));
}

TEST_F(ShardTest, LossOfLeadershipRefusesAllThatWait) {
    ask("a", {1});
    ask("b", {2});

    lose(1);
    EXPECT_THAT(answers_, ElementsAre("a not_leader", "b not_leader"));

    shard_.commit(Offset(2));
    ask("c", {4});
    run();
    EXPECT_THAT(answers_, ElementsAre("a not_leader", "b not_leader", "c not_leader"));
    EXPECT_THAT(log_.batches, ElementsAre(1, 2));
}

TEST_F(ShardTest, ANewLeaderBeginsWithTheStateOfTheLog) {
    ask("a", {1});
    lose(1);
    answers_.clear();
    log_.batches = {1, 10};  // 10: by the leader of epoch 2
    log_.leader = LeaderEpoch(3);
    shard_.begin_load(LeaderEpoch(3));
    ask("early", {});
    run();

    ASSERT_TRUE(shard_.finish_load(LeaderEpoch(3), Counter(log_.batches)));
    ask("late", {});
    shard_.commit(Offset(2));

    EXPECT_THAT(answers_, ElementsAre("early loading", "late=11"));
}

TEST_F(ShardTest, IgnoresEventsOfAnOlderEpoch) {
    log_.leader = LeaderEpoch(3);
    shard_.begin_load(LeaderEpoch(3));

    EXPECT_FALSE(shard_.finish_load(LeaderEpoch(2), Counter({7})));
    EXPECT_FALSE(shard_.is_active());
    EXPECT_TRUE(shard_.finish_load(LeaderEpoch(3), Counter({})));
    shard_.unload(LeaderEpoch(2));
    shard_.begin_load(LeaderEpoch(2));

    EXPECT_TRUE(shard_.is_active());
    EXPECT_EQ(shard_.machine()->total(), 0);
}

TEST_F(ShardTest, DropsAMachineThatWasLoadedAfterTheLeadershipEnded) {
    lose(1);
    log_.leader = LeaderEpoch(2);
    shard_.begin_load(LeaderEpoch(2));
    log_.leader.reset();  // unload() is not called yet

    EXPECT_FALSE(shard_.finish_load(LeaderEpoch(2), Counter({})));
    EXPECT_FALSE(shard_.is_active());
}

TEST_F(ShardTest, RefusesToContinueWorkOfAnOlderLeadership) {
    lose(1);
    lead(2);

    shard_.ask_in(LeaderEpoch(1), add(1), record("old"));
    shard_.ask_in(LeaderEpoch(2), add(2), record("new"));
    run();
    shard_.commit(log_.end());

    EXPECT_THAT(answers_, ElementsAre("old not_leader", "new=2"));
}

TEST_F(ShardTest, ARefusedAppendChangesNothing) {
    ask("a", {1});
    log_.refusal = Refusal::log_unavailable;
    ask("b", {2});
    run();
    EXPECT_THAT(answers_, ElementsAre("b log_unavailable"));

    log_.refusal.reset();
    ask("c", {4});
    shard_.commit(Offset(2));

    EXPECT_THAT(answers_, ElementsAre("b log_unavailable", "a=1", "c=5"));
}

TEST_F(ShardTest, ARefusedAppendAndTheLossThatFollowsAnswerOnce) {
    log_.refusal = Refusal::not_leader;
    ask("a", {1});

    lose(1);
    run();

    EXPECT_THAT(answers_, ElementsAre("a not_leader"));
}

TEST_F(ShardTest, CallsTheTimerAgainAfterARefusedAppend) {
    ask("waits", {.add = 1, .is_answered_later = true});
    log_.refusal = Refusal::log_unavailable;

    run(Duration::milliseconds(1'700));

    EXPECT_EQ(shard_.machine()->timer_count, 2) << "after 1 s, and 500 ms later";
    log_.refusal.reset();
    run(Duration::milliseconds(500));
    shard_.commit(log_.end());

    EXPECT_THAT(log_.batches, ElementsAre(1, 100));
    EXPECT_THAT(answers_, ElementsAre("waits log_unavailable"));
}

TEST_F(ShardTest, RefusesRequestsAfterStop) {
    ask("a", {1});
    shard_.stop();
    ask("b", {2});
    run();

    shard_.commit(Offset(1));

    EXPECT_THAT(answers_, ElementsAre("b stopping", "a=1"));
}

class LimitedShardTest : public ShardTest {
protected:
    LimitedShardTest()
        : ShardTest({.waiting_requests_max = 2,
                     .batch_bytes_max = 50,
                     .commit_timeout = Duration::seconds(5)}) {}
};

TEST_F(LimitedShardTest, RefusesRequestsWhenTooManyWait) {
    ask("a", {1});
    ask("b", {2});
    ask("c", {4});
    run();
    EXPECT_THAT(answers_, ElementsAre("c overloaded"));

    shard_.commit(Offset(2));
    ask("d", {8});
    shard_.commit(Offset(3));

    EXPECT_THAT(answers_, ElementsAre("c overloaded", "a=1", "b=3", "d=11"));
}

TEST_F(LimitedShardTest, RefusesABatchThatIsTooLarge) {
    ask("a", {51});
    run();

    EXPECT_THAT(answers_, ElementsAre("a too_large"));
    EXPECT_THAT(log_.batches, IsEmpty());
}

TEST_F(LimitedShardTest, RefusesWhatIsNotCommittedInTime) {
    ask("a", {1});
    run(Duration::seconds(3));
    ask("b", {2});
    run(Duration::seconds(3));
    EXPECT_THAT(answers_, ElementsAre("a timed_out"));

    shard_.commit(Offset(2));

    EXPECT_THAT(answers_, ElementsAre("a timed_out", "b=3")) << "the records of a are kept";
}

}  // namespace
}  // namespace glasslog::shard::test
