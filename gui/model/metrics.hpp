#pragma once

// The numbers of the metrics pane.

#include "core/timeline/snapshot/snapshot.hpp"
#include "gui/model/text/language.hpp"

#include <string>
#include <vector>

namespace glasslog::gui {

// With `is_alarm`, a healthy cluster has the value 0.
struct Metric {
    std::string name;
    std::int64_t value = 0;
    bool is_alarm = false;
};

// Every snapshot of a run has the same metrics, in the same order. Internal topics do not count.
// `all` is the last snapshot. Only simulated clients report their records.
std::vector<Metric> metrics_of(const trace::Snapshot& now,
                               const trace::Snapshot& all,
                               Translator tr);

}  // namespace glasslog::gui
