#include "core/broker/disks/stall_detector.hpp"

#include <algorithm>

namespace glasslog::broker {

StallDetector::Verdict StallDetector::look(const runtime::DiskProgress& progress,
                                           Duration interval) {
    bool is_idle = true;
    for (std::size_t at = 0; at < waits_.size(); ++at) {
        const auto& before = last_.counts[at];
        const auto& now = progress.counts[at];
        const bool has_waited = before.begun > before.ended && now.ended == before.ended;
        waits_[at] = has_waited ? waits_[at] + interval : Duration();
        is_idle = is_idle && now.begun == now.ended;
    }
    last_ = progress;
    if (is_idle) probe_count_ = 0;
    const Duration longest = std::ranges::max(waits_);
    const bool is_suspect = longest >= timeout_ / 2;
    const bool wants_probe = is_suspect && !has_probed_ && probe_count_ < probe_count_max;
    has_probed_ = is_suspect;
    if (wants_probe) ++probe_count_;
    return {.is_stalled = longest >= timeout_, .wants_probe = wants_probe};
}

}  // namespace glasslog::broker
