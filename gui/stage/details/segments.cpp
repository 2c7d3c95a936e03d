// The segments of each log, its tombstones, and the records that retention and compaction have
// removed. If the clock is drawn too, each record shows its age.

#include "gui/stage/details/shown_logs.hpp"
#include "gui/stage/details/subjects.hpp"

#include <algorithm>
#include <iterator>
#include <set>

namespace glasslog::gui::pace {
namespace {

// A badge has room for two digits.
constexpr std::int64_t shown_age_seconds_max = 99;

struct SegmentedLog {
    void see(const kinds::LogOpened& k) { end_at(k.log_end); }

    void see(const kinds::LogTruncated& k) { end_at(k.to); }

    void see(const kinds::SegmentRolled& k) {
        if (is_sound(k.base)) bases.insert(k.base);
        keep_newest_tiles(bases);
    }

    // The cleaned segment replaces all that it covers.
    void see(const kinds::SegmentsCompacted& k) {
        std::erase_if(bases, [&](Offset base) { return base > k.base && base < k.upto; });
        compacted_end = std::max(compacted_end, k.upto);
    }

    void see(const kinds::RecordStored& k) {
        if (k.is_tombstone) tombstones.insert({k.offset, k.leader_epoch});
        keep_newest_tiles(tombstones);
    }

    void end_at(Offset end) {
        bases.erase(bases.upper_bound(end), bases.end());
        compacted_end = std::min(compacted_end, end);
        forget_from(tombstones, {end, no_leader_epoch});
    }

    std::set<Offset> bases{Offset(0)};  // including those of deleted segments
    Offset compacted_end{0};
    std::set<Place> tombstones;
};

// Below a single tile, there is room for only a short word or an icon.
Caption segment_caption(const SegmentedLog& state, Offset base, Offset end) {
    const bool is_narrow = end - base == 1;
    if (base == *state.bases.rbegin())
        return {is_narrow ? phrase("active") : phrase("active segment"), Tone::accent};
    if (is_narrow) return {.icon = Icon::lock};
    return {end <= state.compacted_end ? phrase("compacted segment") : phrase("closed segment")};
}

// The deleted segments share one bracket.
void bracket_segments(const ShownLog& shown, const SegmentedLog& state) {
    int deleted_count = 0;
    for (auto base = state.bases.begin(); base != state.bases.end(); ++base) {
        const auto next = std::next(base);
        const Offset end = next == state.bases.end() ? shown.log.end : *next;
        if (end > shown.log.start) {
            shown.add_span(*base, end, segment_caption(state, *base, end));
        } else if (*base < end) {
            ++deleted_count;
        }
    }
    if (deleted_count == 0) return;
    const Phrase text = plural("%1 deleted segment", "%1 deleted segments", deleted_count);
    shown.add_span(*state.bases.begin(), shown.log.start, {text, Tone::muted});
}

void fade_removed_records(const ShownLog& shown, const SegmentedLog& state) {
    const Offset end = std::min(std::max(shown.log.start, state.compacted_end), shown.log.end);
    const Caption bin{{}, Tone::muted, Icon::bin};
    Offset gap(0);
    for (const Tile& tile : shown.log.tiles) {
        shown.add_faded(gap, std::min(tile.offset, end), bin);
        gap = tile.offset + 1;
    }
    shown.add_faded(gap, end, bin);
}

void mark_tombstones(const ShownLog& shown, const SegmentedLog& state) {
    for (const Tile& tile : shown.log.tiles) {
        if (!state.tombstones.contains({tile.offset, tile.epoch})) continue;
        shown.annotation.tiles[tile.offset] = {{.badge = {{}, Tone::warning, Icon::cross}},
                                               tile.content};
        shown.add_span(tile.offset, tile.offset + 1, {phrase("tombstone"), Tone::warning});
    }
}

void mark_ages(const ShownLog& shown, Instant now) {
    for (const Tile& tile : shown.log.tiles) {
        const RecordFacts* const record = shown.partition.find({tile.offset, tile.epoch});
        if (record == nullptr || !record->appended) continue;
        const std::int64_t seconds = ((now - record->appended->time).milliseconds() + 500) / 1'000;
        if (seconds > shown_age_seconds_max) continue;
        shown.annotation.tiles[tile.offset] = {{.badge = {phrase("%1 s", seconds)}}, tile.content};
    }
}

class SegmentsAnnotator final : public AnnotatorOf<SegmentsAnnotator,
                                                   kinds::LogOpened,
                                                   kinds::LogTruncated,
                                                   kinds::SegmentRolled,
                                                   kinds::SegmentsCompacted,
                                                   kinds::RecordStored> {
public:
    bool on(const Facts& facts, Origin at, const auto& k) {
        SegmentedLog* const state = replica_state(logs_, facts, at, k);
        if (state != nullptr) state->see(k);
        return state != nullptr;
    }

    void annotate(const Facts& facts, StageModel& model) const override {
        if (!model.draws(StageDetail::segments)) return;
        for (const ShownLog& shown : shown_logs(facts, model)) {
            const auto state = logs_.find(shown.name());
            if (state == logs_.end()) continue;
            if (model.draws(StageDetail::clock)) mark_ages(shown, model.time);
            mark_tombstones(shown, state->second);
            fade_removed_records(shown, state->second);
            bracket_segments(shown, state->second);
        }
    }

private:
    std::map<ReplicaName, SegmentedLog> logs_;
};

}  // namespace

std::unique_ptr<Annotator> make_segments() {
    return std::make_unique<SegmentsAnnotator>();
}

}  // namespace glasslog::gui::pace
