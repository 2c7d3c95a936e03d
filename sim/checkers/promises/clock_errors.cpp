#include "sim/checkers/promises/clock_errors.hpp"

#include <algorithm>

namespace glasslog::sim {
namespace {

// A clock counts whole milliseconds, so the smallest error can change its reading by one.
std::int64_t rounded_up_ms(Duration error) {
    return error > Duration() ? error.milliseconds() + 1 : 0;
}

}  // namespace

Duration ClockErrors::Stretch::error_at(Instant at) const {
    constexpr std::int64_t million = 1'000'000;
    const std::int64_t ns = (at - from).nanoseconds();
    return error +
           Duration::nanoseconds(ns / million * drift_ppm + ns % million * drift_ppm / million);
}

void ClockErrors::see(NodeId node, const trace::kinds::ClockJumped& jump, Instant now) {
    std::vector<Stretch>& own = stretches_[node];
    Duration error = Duration::nanoseconds(jump.by_ns);
    if (!own.empty()) {
        own.back().to = now;
        error = error + own.back().error_at(now);
    }
    own.push_back({.from = now, .error = error, .drift_ppm = jump.drift_ppm});
}

Duration ClockErrors::error_of(NodeId node, Instant now) const {
    const auto own = stretches_.find(node);
    return own == stretches_.end() ? Duration() : own->second.back().error_at(now);
}

// No clock runs backwards within a stretch, so its highest reading is the last one.
std::int64_t ClockErrors::lead_ms(NodeId node, Instant since, Instant now) const {
    const auto own = stretches_.find(node);
    if (own == stretches_.end()) return 0;
    Duration lead;
    for (const Stretch& stretch : own->second) {
        const Instant end = std::min(stretch.to, now);
        if (end >= since) lead = std::max(lead, stretch.error_at(end) - (now - end));
    }
    return rounded_up_ms(lead);
}

std::int64_t ClockErrors::spread_ms(Instant now) const {
    Duration lowest;
    Duration highest;
    for (const auto& [node, own] : stretches_) {
        for (const Stretch& stretch : own) {
            const Duration last = stretch.error_at(std::min(stretch.to, now));
            lowest = std::min({lowest, stretch.error, last});
            highest = std::max({highest, stretch.error, last});
        }
    }
    return rounded_up_ms(highest - lowest);
}

}  // namespace glasslog::sim
