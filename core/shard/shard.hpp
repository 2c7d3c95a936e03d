#pragma once

// Shard: runs a state machine on one log partition, on the node that leads the partition. For each
// request the machine returns a decision: records and replies. The shard appends the records and
// replays them in the machine immediately, so that the next decision is based on them. It sends the
// replies when all records up to this point of the log are committed.
//
//   leadership gained ──> begin_load ──> finish_load(machine) ──> ask … ──> unload <── lost
//
// A new leader builds a new machine from the log, which can take a long time; until then, requests
// are refused. This is similar to Kafka's CoordinatorRuntime (KIP-848), whose CoordinatorShard
// corresponds to the machine. docs/metadata.md, "Shards".

#include "core/base/check.hpp"
#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "core/base/unique_function.hpp"
#include "core/runtime/clock.hpp"
#include "core/runtime/executor.hpp"
#include "core/runtime/gate.hpp"
#include "core/shard/decision.hpp"
#include "core/shard/leader_log.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <utility>
#include <vector>

namespace glasslog::shard {

struct ShardOptions {
    std::size_t waiting_requests_max = 10'000;
    std::size_t batch_bytes_max = SIZE_MAX;
    Duration commit_timeout = Duration::max();  // from the append to the reply
    // The time from a refused append to the next on_timer.
    Duration retry_backoff = Duration::milliseconds(500);
};

template <typename Machine>
class Shard {
public:
    using Request = typename Machine::Request;
    using Response = typename Machine::Response;
    using Batch = typename Machine::Batch;
    using Reply = typename Machine::Reply;
    using Token = decltype(Reply::token);
    using Answer = UniqueFunction<void(Response)>;

    Shard(const runtime::Clock& clock,
          runtime::Executor& executor,
          LeaderLog<Batch>& log,
          ShardOptions options)
        : clock_(clock), executor_(executor), log_(log), options_(options) {}

    // --- events of the log. They have no effect if `epoch` is older than epoch().

    // This node leads the partition in `epoch`.
    void begin_load(LeaderEpoch epoch) {
        if (epoch <= epoch_) return;
        unload(epoch);
        is_loading_ = true;
    }

    // machine: has replayed all records of the log. Returns false, without effect, if this node is
    // no longer the leader of `epoch`.
    bool finish_load(LeaderEpoch epoch, Machine machine) {
        if (!is_loading_ || epoch != epoch_ || log_.leader_epoch() != epoch) return false;
        is_loading_ = false;
        machine_.emplace(std::move(machine));
        carry_out(machine_->begin(clock_.now()));
        return true;
    }

    // This node is no longer the leader. epoch: the epoch in which it was leader, or a later one.
    // All waiting requests are refused, although their records may still be committed.
    void unload(LeaderEpoch epoch) {
        if (epoch < epoch_) return;
        epoch_ = epoch;
        is_loading_ = false;
        machine_.reset();
        parked_.clear();
        wake_timer_.cancel();
        commit_timer_.cancel();
        auto waiting = std::exchange(waiting_, {});
        for (auto& [token, one] : waiting)
            one.done(Machine::refuse(one.request, Refusal::not_leader));
    }

    // The high watermark has changed. It can decrease after an unclean election, before
    // begin_load().
    void commit(Offset end) {
        committed_end_ = end;
        answer_committed();
    }

    // --- requests

    // `done` is called exactly once, unless the shard is destroyed before, and never from inside
    // this call. Replies are sent in the order of the decisions.
    void ask(Request request, Answer done) {
        if (const auto why = refusal()) return refuse(std::move(request), *why, std::move(done));
        const Token token(++last_token_);
        auto decision = machine_->handle(request, token, clock_.now(), log_.end());
        waiting_.emplace(token, Waiting{std::move(request), std::move(done)});
        carry_out(std::move(decision));
    }

    // Like ask(), but refuses the request if `epoch` is not the current leader epoch. For work that
    // began in that epoch.
    void ask_in(LeaderEpoch epoch, Request request, Answer done) {
        if (epoch == epoch_) return ask(std::move(request), std::move(done));
        refuse(std::move(request), Refusal::not_leader, std::move(done));
    }

    // Refuses all later requests. Requests that already wait are answered by commit() or unload().
    void stop() {
        is_stopped_ = true;
        wake_timer_.cancel();
    }

    // Calls on_timer soon. For a change of the machine from outside.
    void wake_now() { wake(clock_.now()); }

    // Why ask() would refuse a request now.
    std::optional<Refusal> refusal() const {
        if (is_stopped_) return Refusal::stopping;
        if (is_loading_) return Refusal::loading;
        if (!is_active()) return Refusal::not_leader;
        if (waiting_.size() >= options_.waiting_requests_max) return Refusal::overloaded;
        return std::nullopt;
    }

    // True if this node is the leader and has loaded the log.
    bool is_active() const { return machine_.has_value() && log_.leader_epoch() == epoch_; }

    // The epoch of the last begin_load() or unload().
    LeaderEpoch epoch() const { return epoch_; }

    // nullptr unless this node is leader and has loaded the log.
    Machine* machine() { return machine_ ? &*machine_ : nullptr; }

private:
    struct Waiting {
        Request request;
        Answer done;
    };

    // Replies that wait until everything below `end` is committed.
    struct Parked {
        Offset end;
        Instant deadline;
        std::vector<Reply> replies;
    };

    void refuse(Request request, Refusal why, Answer done) {
        executor_.post(gate_.wrap(
            [done = std::move(done), response = Machine::refuse(request, why)]() mutable {
                done(std::move(response));
            }));
    }

    void carry_out(Decision<Machine> decision) {
        if (const auto why =
                decision.is_too_large ? Refusal::too_large : append(decision.batches)) {
            // Ignore wake_at of the decision, because its records were not appended.
            wake(clock_.now() + options_.retry_backoff);
            if constexpr (requires { &Machine::roll_back; })
                carry_out(machine_->roll_back(clock_.now()));
            return refuse_replies(std::move(decision.replies), *why);
        }
        if (!decision.replies.empty()) park(std::move(decision.replies));
        wake(decision.wake_at);
    }

    std::optional<Refusal> append(const std::vector<Batch>& batches) {
        for (const Batch& batch : batches) {
            if (batch.size_bytes() > options_.batch_bytes_max) return Refusal::too_large;
        }
        for (const Batch& batch : batches) {
            const auto appended = log_.propose(batch);
            if (!appended) return appended.error();
            CHECK(appended->epoch == epoch_, "epoch {}, leader since {}", appended->epoch, epoch_);
            machine_->replay(batch, *appended);
        }
        return std::nullopt;
    }

    void park(std::vector<Reply> replies) {
        const Instant deadline = clock_.now() + options_.commit_timeout;
        parked_.push_back({log_.end(), deadline, std::move(replies)});
        if (parked_.size() == 1) await_commit();
        const bool is_committed = parked_.front().end <= committed_end_;
        if (!is_committed || std::exchange(is_answering_, true)) return;
        executor_.post(gate_.wrap([this] {
            is_answering_ = false;
            answer_committed();
        }));
    }

    void answer_committed() {
        if (parked_.empty()) return;
        while (!parked_.empty() && parked_.front().end <= committed_end_) {
            for (Reply& reply : take_parked())
                answer(std::move(reply));
        }
        await_commit();
    }

    // Sets the timer for the deadline of the first waiting replies, which is the earliest.
    void await_commit() {
        const Instant deadline = parked_.empty() ? Instant::never() : parked_.front().deadline;
        if (deadline == Instant::never()) return commit_timer_.cancel();
        commit_timer_ = executor_.at(deadline, gate_.wrap([this] {
            while (!parked_.empty() && parked_.front().deadline <= clock_.now()) {
                for (Reply& reply : take_parked())
                    refuse_reply(std::move(reply), Refusal::timed_out);
            }
            await_commit();
        }));
    }

    std::vector<Reply> take_parked() {
        std::vector<Reply> replies = std::move(parked_.front().replies);
        parked_.pop_front();
        return replies;
    }

    // The records of these replies are not in the log.
    void refuse_replies(std::vector<Reply> replies, Refusal why) {
        if (replies.empty()) return;
        executor_.post(gate_.wrap([this, why, replies = std::move(replies)]() mutable {
            for (Reply& reply : replies)
                refuse_reply(std::move(reply), why);
        }));
    }

    void refuse_reply(Reply reply, Refusal why) {
        const auto at = waiting_.find(reply.token);
        if (at == waiting_.end()) return;
        reply.response = Machine::refuse(at->second.request, why);
        answer(std::move(reply));
    }

    void answer(Reply reply) {
        CHECK(reply.token <= Token(last_token_), "reply to the unknown request {}", reply.token);
        const auto at = waiting_.find(reply.token);
        // The request was already refused. The machine is not notified of this, and replies anyway.
        if (at == waiting_.end()) return;
        Answer done = std::move(at->second.done);
        waiting_.erase(at);
        done(std::move(reply.response));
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
    Offset committed_end_{0};
    std::uint64_t last_token_ = 0;
    std::map<Token, Waiting> waiting_;
    std::deque<Parked> parked_;  // by end, and by deadline
    runtime::Timer wake_timer_;
    runtime::Timer commit_timer_;
    bool is_loading_ = false;
    bool is_answering_ = false;
    bool is_stopped_ = false;
    runtime::Gate gate_;
};

}  // namespace glasslog::shard
