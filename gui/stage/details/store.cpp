// Tiered storage: the records in the object store, those that have left the disks of the brokers,
// and a bill that counts the copies in both places.

#include "core/trace/kinds/tiered.hpp"
#include "gui/stage/details/shown_logs.hpp"
#include "gui/stage/details/subjects.hpp"

#include <algorithm>

namespace glasslog::gui::pace {
namespace {

// What one broker has done with the store.
struct TieredLog {
    void see(const kinds::LocalStartMoved& k) { local_start = k.to; }

    void see(const kinds::StartedFromStore& k) { local_start = k.local_start; }

    void see(const kinds::SegmentCopied& k) {
        copied_end = k.upto;
        is_reading = false;
    }

    void see(const kinds::RemoteRead& /*k*/) { is_reading = true; }

    Offset local_start{0};
    Offset copied_end{0};
    bool is_reading = false;  // its last use of the store was a read
};

// These count copies of records.
struct StorageBill {
    Board board() const {
        const auto row = [](Phrase place, std::int64_t count, Tone tone) {
            return TrayRow{{std::move(place), tone}, {phrase("%1", count), tone}};
        };
        const Tray with{.title = {phrase("copies to pay for"), Tone::muted},
                        .rows = {row(phrase("on the disks"), on_disks, Tone::plain),
                                 row(phrase("in the cloud"), in_store, Tone::plain)}};
        const Tray without{.title = {phrase("without the cloud"), Tone::muted},
                           .rows = {row(phrase("on the disks"), without_store, Tone::warning)}};
        Board bill{"bill",
                   {phrase("The bill"), Tone::plain, Icon::receipt},
                   Board::Column::producers,
                   {with}};
        if (without_store > on_disks) bill.trays.push_back(without);
        return bill;
    }

    std::int64_t on_disks = 0;
    std::int64_t in_store = 0;
    std::int64_t without_store = 0;
};

Offset within_log(const StageLog& log, Offset offset) {
    return std::min(std::max(offset, log.start), log.end);
}

class StoreAnnotator final : public AnnotatorOf<StoreAnnotator,
                                                kinds::SegmentCopied,
                                                kinds::LocalStartMoved,
                                                kinds::StartedFromStore,
                                                kinds::RemoteRead> {
public:
    bool on(const Facts& facts, Origin at, const auto& k) {
        TieredLog* const state = replica_state(logs_, facts, at, k);
        if (state != nullptr) state->see(k);
        return state != nullptr;
    }

    void annotate(const Facts& facts, StageModel& model) const override {
        if (!model.draws(StageDetail::store)) return;
        Board store{"store", {phrase("Cloud"), Tone::plain, Icon::cloud}, Board::Column::consumers};
        store.trays.push_back({{phrase("object store"), Tone::muted}});
        StorageBill bill;
        for (const ShownLog& shown : shown_logs(facts, model)) {
            mark_tiers(shown, bill);
            const PartitionFacts& partition = shown.partition;
            const NodeId last_leader =
                partition.leader == no_node ? partition.former_leader : partition.leader;
            if (shown.broker.id == last_leader) add_copies(shown, store, bill);
        }
        model.annotations.boards.push_back(std::move(store));
        model.annotations.boards.push_back(bill.board());
    }

private:
    TieredLog state_of(const ShownLog& shown) const {
        const auto state = logs_.find(shown.name());
        return state == logs_.end() ? TieredLog() : state->second;
    }

    void mark_tiers(const ShownLog& shown, StorageBill& bill) const {
        const StageLog& log = shown.log;
        const Offset local_start = within_log(log, state_of(shown).local_start);
        shown.add_faded(log.start, local_start, {});
        shown.add_span(log.start, local_start, {phrase("only in the cloud"), Tone::accent});
        shown.add_span(local_start, log.end, {phrase("on the disk")});
        bill.on_disks += log.end - local_start;
        bill.without_store += log.end - log.start;
    }

    // Former leaders may have made the copies.
    void add_copies(const ShownLog& leader, Board& store, StorageBill& bill) const {
        const StageLog& log = leader.log;
        Offset end = log.start;
        for (const auto& [name, state] : logs_) {
            if (name.second == log.partition)
                end = std::max(end, within_log(log, state.copied_end));
        }
        if (end == log.start) return;
        bill.in_store += end - log.start;
        for (const Tile& tile : log.tiles) {
            if (tile.offset < end) store.trays.front().chips.push_back({tile.content});
        }
        using enum Board::Tie::Kind;
        store.ties.push_back({leader.broker.id, state_of(leader).is_reading ? to_node : from_node});
    }

    std::map<ReplicaName, TieredLog> logs_;
};

}  // namespace

std::unique_ptr<Annotator> make_store() {
    return std::make_unique<StoreAnnotator>();
}

}  // namespace glasslog::gui::pace
