#include "core/broker/security/guesses.hpp"

#include "core/base/random.hpp"

#include <algorithm>

namespace glasslog::broker {
namespace {

constexpr std::uint64_t guess_counters_max = 4'096;
constexpr Duration forgive_interval = Duration::seconds(10);
constexpr std::int64_t free_failures = 5;
constexpr std::int64_t counted_failures_max = 30;

// The delay is 100 ms after the free failures, and doubles with every second failure.
Duration delay_of_failures(Instant forgiven_at, Instant now) {
    const Duration debt = forgiven_at - now + forgive_interval - Duration::nanoseconds(1);
    const std::int64_t excess = debt.nanoseconds() / forgive_interval.nanoseconds() - free_failures;
    if (excess <= 0) return {};
    return Duration::milliseconds(100 << std::min<std::int64_t>((excess - 1) / 2, 5));
}

void count_failure(Instant& forgiven_at, Instant now) {
    forgiven_at = std::min(std::max(forgiven_at, now) + forgive_interval,
                           now + forgive_interval * counted_failures_max);
}

}  // namespace

Duration Guesses::add(const Guess& guess, Instant now) {
    Instant& host = hosts_[StableHash().add(key_).add(guess.host).value() % guess_counters_max];
    Instant& user = users_[StableHash().add(key_).add(guess.user).value() % guess_counters_max];
    const auto known = known_.find(pair_of(guess.host, guess.user));
    const bool is_known = known != known_.end();
    const Duration delay = delay_of_failures(is_known ? known->second : std::max(host, user), now);
    if (!guess.is_right) {
        count_failure(host, now);
        count_failure(user, now);
        if (is_known) count_failure(known->second, now);
    }
    return delay;
}

void Guesses::confirm(std::string_view host, std::string_view user) {
    const std::uint64_t pair = pair_of(host, user);
    if (known_.size() >= guess_counters_max && !known_.contains(pair)) known_.erase(known_.begin());
    known_.try_emplace(pair);
}

std::uint64_t Guesses::pair_of(std::string_view host, std::string_view user) const {
    return StableHash().add(key_).add(host).add(user).value();
}

}  // namespace glasslog::broker
