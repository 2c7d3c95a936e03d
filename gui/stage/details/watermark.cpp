// The high watermark in the log of each leader, and a board with the in-sync replicas.

#include "gui/stage/details/shown_logs.hpp"
#include "gui/stage/details/subjects.hpp"

namespace glasslog::gui::pace {
namespace {

Caption membership_of(const ShownLog& shown, const StageModel& model) {
    if (shown.log.is_new_copy) return {phrase("copying"), Tone::muted};
    if (!shown.log.is_in_sync) return {phrase("is out"), Tone::warning, Icon::cross};
    const std::optional<Instant> joined = shown.partition.log_on(shown.broker.id)->sync_changed;
    const bool is_back = joined && model.is_news(*joined);
    return {is_back ? phrase("is back") : Phrase(), Tone::good, Icon::check};
}

Tray in_sync_tray(const std::vector<ShownLog>& logs, const StageModel& model) {
    Tray tray{{phrase("in-sync replicas"), Tone::muted}};
    for (const ShownLog& shown : logs) {
        const Tone tone = shown.log.is_in_sync ? Tone::plain : Tone::muted;
        tray.rows.push_back({{phrase("%1", shown.broker.name), tone}, membership_of(shown, model)});
    }
    return tray;
}

class WatermarkAnnotator final : public Annotator {
public:
    void annotate(const Facts& facts, StageModel& model) const override {
        if (!model.draws(StageDetail::watermark)) return;
        const std::vector<ShownLog> logs = shown_logs(facts, model);
        for (const ShownLog& shown : logs) {
            if (shown.broker.id != shown.partition.leader) continue;
            shown.annotation.boundaries.push_back(
                {shown.partition.high_watermark, {phrase("high watermark"), Tone::accent}});
        }

        // Each partition has its own ISR. With several, the label of each log says enough.
        if (facts.partitions.size() != 1) return;
        model.annotations.boards.push_back({"isr",
                                            {phrase("ISR"), Tone::plain, Icon::copy},
                                            Board::Column::consumers,
                                            {in_sync_tray(logs, model)}});
    }
};

}  // namespace

std::unique_ptr<Annotator> make_watermark() {
    return std::make_unique<WatermarkAnnotator>();
}

}  // namespace glasslog::gui::pace
