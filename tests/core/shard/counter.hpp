#pragma once

// Counter: the smallest machine for a shard. It adds numbers, and its log has one number per batch.

#include "core/base/strong.hpp"
#include "core/shard/shard.hpp"

#include <optional>
#include <utility>
#include <vector>

namespace glasslog::shard::test {

class Counter {
public:
    struct Request {
        int add = 0;                     // 0: only returns the total, and appends nothing
        bool is_answered_later = false;  // by the next on_timer
    };

    struct Response {
        int total = -1;
        std::optional<Refusal> refusal = {};

        friend bool operator==(const Response&, const Response&) = default;
    };

    struct Batch {
        int add = 0;

        std::size_t size_bytes() const { return static_cast<std::size_t>(add); }
    };

    using Token = Strong<struct CounterTokenTag, std::uint64_t>;

    struct Reply {
        Token token;
        Response response;
    };

    using Decision = shard::Decision<Counter>;

    // log: what was appended by earlier leaders.
    explicit Counter(const std::vector<int>& log) {
        for (const int add : log)
            total_ += add;
    }

    Decision begin(Instant /*now*/) const { return {}; }

    Decision handle(const Request& request, Token token, Instant now, Offset /*log_end*/) {
        Decision decision;
        if (request.add != 0) decision.batches.push_back({request.add});
        if (request.is_answered_later) {
            later_ = token;
            decision.wake_at = now + Duration::seconds(1);
        } else {
            decision.replies.push_back({token, {total_ + request.add}});
        }
        return decision;
    }

    // Adds 100 and answers the request that waits for it.
    Decision on_timer(Instant /*now*/, Offset /*log_end*/) {
        ++timer_count;
        if (!later_) return {};
        return {{{100}}, {{*later_, {total_ + 100}}}, Instant::never()};
    }

    void replay(const Batch& batch, const Appended& /*at*/) {
        total_ += batch.add;
        if (batch.add == 100) later_.reset();
    }

    static Response refuse(const Request& /*request*/, Refusal why) { return {-1, why}; }

    int total() const { return total_; }

    int timer_count = 0;

private:
    int total_ = 0;
    std::optional<Token> later_;
};

// A log in memory. The test decides who leads and what is committed.
class CounterLog final : public LeaderLog<Counter::Batch> {
public:
    Expected<Appended, Refusal> propose(const Counter::Batch& batch) override {
        if (!leader) return Unexpected{Refusal::not_leader};
        if (refusal) return Unexpected{*refusal};
        const Appended at{end(), *leader};
        batches.push_back(batch.add);
        return at;
    }

    Offset end() const override { return Offset(static_cast<std::int64_t>(batches.size())); }

    std::optional<LeaderEpoch> leader_epoch() const override { return leader; }

    std::vector<int> batches;
    std::optional<LeaderEpoch> leader;
    std::optional<Refusal> refusal;  // if set, every append is refused
};

}  // namespace glasslog::shard::test
