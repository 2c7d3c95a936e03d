// The sequence numbers of idempotent producers, the records that a producer has sent again, and
// whether the log has them once or twice.

#include "gui/stage/details/clients.hpp"
#include "gui/stage/details/shown_logs.hpp"
#include "gui/stage/details/subjects.hpp"

#include <algorithm>
#include <deque>

namespace glasslog::gui::pace {
namespace {

constexpr std::size_t sequenced_records_max = 4 * tiles_max;

struct SequencedRecord {
    RecordId id() const { return {partition_in(stored), stored.offset, stored.leader_epoch}; }

    TileMark mark() const {
        if (stored.sequence < 0) return {};
        return {.badge = {phrase("#%1", stored.sequence), Tone::accent}};
    }

    Chip chip() const { return {{stored.key, stored.value, true}, mark()}; }

    // A consumer cannot tell a retry from a record that the application has repeated.
    bool repeats(const SequencedRecord& other) const {
        return stored.producer == other.stored.producer && stored.key == other.stored.key &&
               stored.value == other.stored.value;
    }

    kinds::RecordStored stored;
    bool is_retried = false;
};

class SequencesAnnotator final
    : public AnnotatorOf<SequencesAnnotator, kinds::RecordStored, kinds::RecordSettled> {
public:
    bool on(const Facts& /*facts*/, Origin /*at*/, const kinds::RecordStored& k) {
        append_within(records_, sequenced_records_max, {k});
        return true;
    }

    // A retry stays on the stage until the next result of its producer.
    bool on(const Facts& facts, Origin at, const kinds::RecordSettled& k) {
        const NodeFacts* const producer = facts.node(at.node);
        if (producer == nullptr) return false;
        for (auto& [stored, is_retried] : records_) {
            if (stored.producer != producer->node.name) continue;
            is_retried = k.retries > 0 && stored.number == k.number && stored.offset == k.offset;
        }
        return true;
    }

    void annotate(const Facts& facts, StageModel& model) const override {
        if (!model.draws(StageDetail::sequences)) return;
        for (const ShownLog& shown : shown_logs(facts, model))
            mark_log(shown);
        for (const StageProducer& producer : model.producers)
            add_trays(producer.node.name, model.annotations.nodes[producer.node.id].trays);
    }

private:
    void add_trays(const std::string& producer, std::vector<Tray>& trays) const {
        bool is_idempotent = false;
        Tray retries{{phrase("sent again"), Tone::plain, Icon::redo}};
        for (const SequencedRecord& record : records_) {
            if (record.stored.producer != producer) continue;
            is_idempotent = record.stored.sequence >= 0;
            if (record.is_retried) retries.chips.push_back(record.chip());
        }
        if (is_idempotent) trays.push_back({{phrase("idempotent"), Tone::accent, Icon::shield}});
        if (!retries.chips.empty()) trays.push_back(std::move(retries));
    }

    // All replicas show the numbers, since they are part of the log. Only the leader has captions.
    void mark_log(const ShownLog& shown) const {
        std::vector<const SequencedRecord*> earlier;
        for (const Tile& tile : shown.log.tiles) {
            const RecordId id{shown.log.partition, tile.offset, tile.epoch};
            const auto record = std::ranges::find(records_, id, &SequencedRecord::id);
            if (record == records_.end() || tile.state == TileState::arriving) continue;
            Caption caption;
            if (std::ranges::any_of(earlier,
                                    [&](const auto* one) { return record->repeats(*one); })) {
                caption = {phrase("duplicate"), Tone::harm};
            } else if (record->is_retried) {
                caption = {phrase("only once"), Tone::good};
            }
            earlier.push_back(&*record);

            MarkedTile& marked = shown.annotation.tiles[tile.offset];
            marked = {record->mark(), tile.content};
            if (caption.empty() || shown.broker.id != shown.partition.leader) continue;
            marked.mark.frame = caption.tone;
            shown.add_span(tile.offset, tile.offset + 1, caption);
        }
    }

    std::deque<SequencedRecord> records_;  // oldest first
};

}  // namespace

std::unique_ptr<Annotator> make_sequences() {
    return std::make_unique<SequencesAnnotator>();
}

}  // namespace glasslog::gui::pace
