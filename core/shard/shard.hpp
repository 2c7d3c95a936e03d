#pragma once

// Shard: runs a state machine on one log partition, on the node that leads the partition. For each
// request the machine returns a decision: records and replies. The shard appends the records and
// replays them in the machine immediately, so that the next decision is based on them.
//
//               begin_load             finish_load
//   unloaded ───────────────> loading ─────────────> active: ask, on_timer
//       ^─────── unload ─────────┴──────────────────────┘
//
// The machine is thus ahead of what is committed, and an election can discard its latest records.
// No client may ever learn of such a record. Three rules ensure this:
// - A reply waits until the log is committed up to the end that it had at the decision (carry_out).
// - The machine and its waiting replies are dropped when the leader epoch ends (unload).
// - A machine decides only in the epoch in which it has read the whole log (finish_load,
//   is_active).
//
// Source: Kafka's CoordinatorRuntime (KIP-848); docs/explanation/controller.md, "Shards".

#include "core/shard/append.hpp"
#include "core/shard/waiting_requests.hpp"

#include <optional>

namespace glasslog::shard {

template <typename Machine>
class Shard {
public:
    using Request = typename Machine::Request;
    using Batch = typename Machine::Batch;
    using Answer = typename WaitingRequests<Machine>::Answer;

    Shard(const runtime::Clock& clock,
          runtime::Executor& executor,
          LeaderLog<Batch>& log,
          ShardOptions options)
        : clock_(clock), executor_(executor), log_(log), options_(options) {}

    // This node leads the partition in `epoch`. News of an older epoch than epoch() is ignored,
    // here and in unload(). It would discard the machine of the current epoch, and no further news
    // would come to load another. The test `IgnoresEventsOfAnOlderEpoch` checks it.
    void begin_load(LeaderEpoch epoch) {
        if (epoch <= epoch_) return;
        unload(epoch);
        is_loading_ = true;
    }

    // Takes a machine that has replayed the whole log. Returns false, without effect, if this node
    // is no longer the leader of `epoch`. Suppose that the reading for epoch 3 ends when this node
    // already leads in epoch 5. The machine lacks the records of epoch 4, and would, for example,
    // give out a producer epoch for the second time. A Host stops such a reading itself, so for it
    // this is a second line of defence. See the test
    // `DropsAMachineThatWasLoadedAfterTheLeadershipEnded`.
    bool finish_load(LeaderEpoch epoch, Machine machine) {
        if (!is_loading_ || epoch != epoch_ || log_.leader_epoch() != epoch) return false;
        is_loading_ = false;
        // The new machine must not answer a request that its predecessor has decided.
        CHECK(waiting_.size() == 0);
        machine_.emplace(std::move(machine));
        carry_out(machine_->begin(clock_.now()));
        return true;
    }

    // This node is no longer the leader. `epoch` is the one in which it led, or a later one.
    //
    // All waiting requests are refused, although their records may still be committed. Suppose that
    // a reply kept waiting for offset 7. The next leader overwrites offset 7 and commits it, and
    // the client would receive a success for a record that no longer exists. finish_load() asserts
    // that none is left.
    void unload(LeaderEpoch epoch) {
        if (epoch < epoch_) return;
        epoch_ = epoch;
        is_loading_ = false;
        machine_.reset();
        wake_timer_.cancel();
        waiting_.refuse_all(Refusal::not_leader);
    }

    // Allows begin_load() for the epoch of the last unload(), because the log is opened again.
    void forget_epoch() {
        if (!machine_ && !is_loading_) epoch_ = no_leader_epoch;
    }

    // The log is committed below `end`. After an unclean election, `end` can decrease.
    void commit(Offset end) { waiting_.commit(end); }

    // `done` is called exactly once, unless the shard is destroyed before, and never from inside
    // this call. Replies are sent in the order of the decisions.
    void ask(Request request, Answer done) {
        if (const auto why = refusal()) return waiting_.refuse(request, *why, std::move(done));
        const auto token = waiting_.next_token();
        auto decision = machine_->handle(request, token, clock_.now(), log_.end());
        waiting_.add(token, std::move(request), std::move(done));
        carry_out(std::move(decision));
    }

    // Like ask(), for work that began in `epoch`: refuses it in any other epoch. Another leader may
    // have changed what the caller checked when it began. The test
    // `RefusesToContinueWorkOfAnOlderLeadership` checks it.
    void ask_in(LeaderEpoch epoch, Request request, Answer done) {
        if (epoch == epoch_) return ask(std::move(request), std::move(done));
        waiting_.refuse(request, Refusal::not_leader, std::move(done));
    }

    // Refuses all later requests. Requests that already wait are answered by commit() or unload().
    void stop() {
        is_stopped_ = true;
        wake_timer_.cancel();
    }

    // Schedules on_timer. The owner calls this after it has changed the machine directly.
    void wake_now() { wake(clock_.now()); }

    // Returns why ask() would refuse a request now, or nullopt if it would accept one.
    std::optional<Refusal> refusal() const {
        if (is_stopped_) return Refusal::stopping;
        if (is_loading_) return Refusal::loading;
        if (!is_active()) return Refusal::not_leader;
        if (waiting_.size() >= options_.waiting_requests_max) return Refusal::overloaded;
        return std::nullopt;
    }

    // The log is asked directly, because unload() is called only in a later task. A follower's log
    // refuses appends by itself. But if this node already leads again, the log would accept the
    // decisions of a machine that has missed the leader in between; append() asserts the epoch of
    // every write. Outdated reads become rarer, but remain possible: a leader that is cut off does
    // not know that it is deposed.
    bool is_active() const { return machine_.has_value() && log_.leader_epoch() == epoch_; }

    // The epoch of the last begin_load() or unload().
    LeaderEpoch epoch() const { return epoch_; }

    // Returns nullptr unless this node is the leader and has loaded the log.
    Machine* machine() { return machine_ ? &*machine_ : nullptr; }

private:
    void carry_out(Decision<Machine> decision) {
        // roll_back() undoes a whole decision, which is wrong if a part of it is in the log.
        if constexpr (requires { &Machine::roll_back; }) CHECK(decision.batches.size() <= 1);
        if (const auto why = append(decision, *machine_, log_, options_, epoch_)) {
            // Ignore wake_at of the decision, because its records were not appended.
            wake(clock_.now() + options_.retry_backoff);
            if constexpr (requires { &Machine::roll_back; })
                carry_out(machine_->roll_back(clock_.now()));
            return waiting_.refuse_replies(std::move(decision.replies), *why);
        }
        // A reply without records of its own waits too. Otherwise a client could read an offset
        // that another has just written, and an election could then take that offset back. The
        // machine has seen nothing beyond the end of the log, and no election removes what is
        // committed, so waiting for that end is enough. The property `offsets-survive-failover`
        // checks it for commits, and the test `AReplyWaitsForTheRecordsThatItsDecisionSaw` for
        // reads.
        if (!decision.replies.empty()) waiting_.park(std::move(decision.replies), log_.end());
        wake(decision.wake_at);
    }

    void wake(Instant when) {
        if (when == Instant::never() || is_stopped_) return wake_timer_.cancel();
        wake_timer_ = executor_.at(when, gate_.wrap([this] {
            if (is_active()) carry_out(machine_->on_timer(clock_.now(), log_.end()));
        }));
    }

    const runtime::Clock& clock_;
    runtime::Executor& executor_;
    LeaderLog<Batch>& log_;
    ShardOptions options_;

    LeaderEpoch epoch_ = no_leader_epoch;
    std::optional<Machine> machine_;  // while this node is leader; has replayed the whole log
    WaitingRequests<Machine> waiting_{clock_, executor_, options_.commit_timeout};
    runtime::Timer wake_timer_;
    bool is_loading_ = false;
    bool is_stopped_ = false;
    runtime::Gate gate_;
};

}  // namespace glasslog::shard
