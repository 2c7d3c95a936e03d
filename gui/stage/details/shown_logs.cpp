#include "gui/stage/details/shown_logs.hpp"

#include <algorithm>

namespace glasslog::gui::pace {

void ShownLog::add_span(Offset first, Offset end, const Caption& caption) const {
    if (first < end) annotation.spans.push_back({first, end, caption});
}

void ShownLog::add_faded(Offset first, Offset end, const Caption& badge) const {
    if (first >= end) return;
    const Offset oldest = std::max(end, log.end) - std::int64_t(tiles_max);
    for (Offset offset = std::max(first, oldest); offset < end; offset = offset + 1) {
        if (const RecordFacts* const record = partition.find({offset, no_leader_epoch}))
            annotation.tiles[offset] = {{TileMark::Form::faded, badge}, record->content};
    }
}

std::vector<ShownLog> shown_logs(const Facts& facts, StageModel& model) {
    std::vector<ShownLog> shown;
    for (const StageBroker& broker : model.brokers) {
        for (const StageLog& log : broker.logs) {
            shown.push_back({broker.node,
                             log,
                             *facts.partition(log.partition),
                             model.annotations.logs[{broker.node.id, log.partition}]});
        }
    }
    return shown;
}

}  // namespace glasslog::gui::pace
