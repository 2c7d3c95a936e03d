#pragma once

// A replica describes its log for the controller, which compares the logs of a partition without a
// leader (KIP-966).

#include "core/protocol/messages/cluster/log_report.hpp"
#include "core/replication/partition/state.hpp"

#include <algorithm>

namespace glasslog::replication {

// Fills in the end, the high watermark and the epochs. An epoch without records counts, too: its
// leader had all committed records when it began.
inline void describe_log(const State& state, protocol::LogReport& report) {
    report.log_end = state.log_end;
    report.high_watermark = state.high_watermark;
    const auto epochs = state.epochs.entries();
    const std::size_t count = std::min(epochs.size(), protocol::LogReport::epoch_count_max);
    for (const log::EpochStart& one : epochs.last(count))
        report.epochs.push_back({one.epoch, one.start});
}

}  // namespace glasslog::replication
