#include "gui/stage/model/harm.hpp"

#include <algorithm>

namespace glasslog::gui {

std::int64_t count_harmed_records(const StageModel& model) {
    const auto is_harmed = [](const TileMark& mark) {
        return mark.frame == Tone::harm || mark.badge.tone == Tone::harm;
    };
    std::int64_t count = 0;
    for (const StageProducer& producer : model.producers)
        count += producer.lost_count;
    for (const auto& [replica, log] : model.annotations.logs) {
        for (const auto& [offset, tile] : log.tiles)
            count += is_harmed(tile.mark) ? 1 : 0;
    }
    for (const auto& [id, node] : model.annotations.nodes) {
        for (const Tray& tray : node.trays)
            count += std::ranges::count_if(tray.chips, is_harmed, &Chip::mark);
    }
    return count;
}

}  // namespace glasslog::gui
