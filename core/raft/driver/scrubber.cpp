#include "core/raft/driver/scrubber.hpp"

#include <algorithm>

namespace glasslog::raft {

namespace {

constexpr Duration first_pass_delay_max = Duration::seconds(60);
constexpr Duration pass_interval_max = Duration::seconds(INT32_MAX);
constexpr std::int64_t scrub_step_bytes_max = 1 << 20;

}  // namespace

void Scrubber::start() {
    if (bytes_per_second_ <= 0) return;
    timer_ = runtime_.executor.at(runtime_.clock.now() + std::min(interval_, first_pass_delay_max),
                                  [this] { begin_pass(); });
}

void Scrubber::stop() {
    timer_.cancel();
    gate_.close();
}

void Scrubber::begin_pass() {
    next_pass_ = runtime_.clock.now() + std::min(interval_, pass_interval_max);
    log_.recheck_small_files();
    const std::vector<SnapshotId>& all = log_.snapshots().all();
    if (all.empty() || all.back() == bootstrap_snapshot) return scrub(Offset(0));
    log_.snapshots().load(all.back(), gate_.wrap([this](const Expected<Snapshot, IoError>&) {
        scrub(Offset(0));
    }));
}

// The log knows of one damaged place at a time. Its repair checks the rest of that segment, and the
// next pass the later ones.
void Scrubber::scrub(Offset from) {
    if (log_.damage()) return end_pass();
    auto scrubbed = [this](const Expected<storage::Scrubbed, IoError>& result) {
        if (!result || result->next == no_offset) return end_pass();
        const auto bytes = static_cast<std::int64_t>(result->bytes);
        const Duration pause = Duration::milliseconds(1 + bytes * 1000 / bytes_per_second_);
        timer_ = runtime_.executor.at(runtime_.clock.now() + pause,
                                      [this, next = result->next] { scrub(next); });
    };
    const auto bytes_max =
        static_cast<std::size_t>(std::min(bytes_per_second_, scrub_step_bytes_max));
    log_.scrub(from, bytes_max, gate_.wrap(scrubbed));
}

void Scrubber::end_pass() {
    const Instant due = std::max(next_pass_, runtime_.clock.now() + Duration::milliseconds(1));
    timer_ = runtime_.executor.at(due, [this] { begin_pass(); });
}

}  // namespace glasslog::raft
