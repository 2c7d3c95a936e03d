#pragma once

// WaitingRequests: the requests of a Shard that have no response yet, and the replies that wait for
// the commit of their records. Each request gets exactly one response.

#include "core/base/check.hpp"
#include "core/base/unique_function.hpp"
#include "core/runtime/clock.hpp"
#include "core/runtime/executor.hpp"
#include "core/runtime/gate.hpp"
#include "core/shard/leader_log.hpp"

#include <cstdint>
#include <deque>
#include <map>
#include <utility>
#include <vector>

namespace glasslog::shard {

template <typename Machine>
class WaitingRequests {
public:
    using Request = typename Machine::Request;
    using Reply = typename Machine::Reply;
    using Token = decltype(Reply::token);
    using Answer = UniqueFunction<void(typename Machine::Response)>;

    WaitingRequests(const runtime::Clock& clock,
                    runtime::Executor& executor,
                    Duration commit_timeout)
        : clock_(clock), executor_(executor), commit_timeout_(commit_timeout) {}

    Token next_token() { return Token(++last_token_); }

    void add(Token token, Request request, Answer done) {
        waiting_.emplace(token, Waiting{std::move(request), std::move(done)});
    }

    // Sends the replies when everything below `end` is committed, and never from inside this call.
    void park(std::vector<Reply> replies, Offset end) {
        const Instant deadline = clock_.now() + commit_timeout_;
        parked_.push_back({end, deadline, std::move(replies)});
        if (parked_.size() == 1) await_commit();
        const bool is_committed = parked_.front().end <= committed_end_;
        if (!is_committed || std::exchange(is_answering_, true)) return;
        executor_.post(gate_.wrap([this] {
            is_answering_ = false;
            answer_committed();
        }));
    }

    // Sends the replies that waited for `end` or less, in the order of their decisions.
    void commit(Offset end) {
        committed_end_ = end;
        answer_committed();
    }

    // Refuses a request that was not added, in a later task.
    void refuse(const Request& request, Refusal why, Answer done) {
        executor_.post(gate_.wrap(
            [done = std::move(done), response = Machine::refuse(request, why)]() mutable {
                done(std::move(response));
            }));
    }

    // Replaces replies by errors, because the log has refused their records.
    void refuse_replies(std::vector<Reply> replies, Refusal why) {
        if (replies.empty()) return;
        executor_.post(gate_.wrap([this, why, replies = std::move(replies)]() mutable {
            for (Reply& reply : replies)
                refuse_reply(std::move(reply), why);
        }));
    }

    // Answers every request now, including those for which the machine has no reply yet.
    void refuse_all(Refusal why) {
        parked_.clear();
        commit_timer_.cancel();
        auto waiting = std::exchange(waiting_, {});
        for (auto& [token, one] : waiting)
            one.done(Machine::refuse(one.request, why));
    }

    std::size_t size() const { return waiting_.size(); }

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

    void answer_committed() {
        if (parked_.empty()) return;
        while (!parked_.empty() && parked_.front().end <= committed_end_) {
            for (Reply& reply : take_parked())
                answer(std::move(reply));
        }
        await_commit();
    }

    // Sets the timer for the deadline of the first waiting replies, which is the earliest.
    // A timeout only replaces the reply by an error. The records stay in the log and in the
    // machine, and may still be committed, so the client must regard the outcome as unknown.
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

    const runtime::Clock& clock_;
    runtime::Executor& executor_;
    Duration commit_timeout_;
    Offset committed_end_{0};
    std::uint64_t last_token_ = 0;
    std::map<Token, Waiting> waiting_;
    std::deque<Parked> parked_;  // ascending by `end`, and so also by deadline
    runtime::Timer commit_timer_;
    bool is_answering_ = false;
    runtime::Gate gate_;
};

}  // namespace glasslog::shard
