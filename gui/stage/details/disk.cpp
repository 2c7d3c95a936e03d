// Which records of each log are on the disk and which only in the page cache, what a power loss has
// taken, and which records are damaged.

#include "core/trace/kinds/disk.hpp"

#include "gui/stage/details/shown_logs.hpp"
#include "gui/stage/details/subjects.hpp"

#include <algorithm>
#include <optional>
#include <string>

namespace glasslog::gui::pace {
namespace {

struct DamagedBatch {
    enum class State : std::uint8_t { unnoticed, found, repaired };

    Caption caption() const {
        if (state == State::unnoticed)
            return {phrase("damaged, unnoticed"), Tone::harm, Icon::bolt};
        if (state == State::found)
            return {phrase("found: wrong checksum"), Tone::harm, Icon::search};
        return {phrase("repaired"), Tone::good, Icon::check};
    }

    Offset end;
    std::string path;
    State state = State::unnoticed;
};

struct LogOnDisk {
    void see(const kinds::LogSynced& k) { synced_end = k.upto; }

    void see(const kinds::LogOpened& k) {
        synced_end = k.log_end;
        forget_from(damages, k.log_end);
        if (std::exchange(is_torn, false)) torn_at = k.log_end;
    }

    void see(const kinds::LogTruncated& k) {
        synced_end = std::min(synced_end, k.to);
        forget_from(damages, k.to);
    }

    void see(const kinds::RecoveryCut& /*k*/) {
        is_torn = false;
        torn_at.reset();
    }

    // New records take the offsets of those that a power loss has taken.
    void see(const kinds::BatchAppended& /*k*/) { end_at_power_loss = Offset(0); }

    void see(const kinds::BatchDamaged& k) {
        if (is_sound(k.base) && is_sound(k.last)) damages[k.base] = {k.last + 1, k.path};
        keep_newest_tiles(damages);
    }

    void advance_damages(const std::string& path, DamagedBatch::State state) {
        for (auto& [base, damage] : damages) {
            if (damage.path == path) damage.state = std::max(damage.state, state);
        }
    }

    Offset synced_end{0};
    Offset end_at_power_loss{0};
    bool is_torn = false;           // until the log is opened, its end is unknown
    std::optional<Offset> torn_at;  // a recovery has left a part of a batch before this offset
    std::map<Offset, DamagedBatch> damages;
};

bool is_segment_of(const PartitionName& partition, const std::string& path) {
    return path.ends_with(".log") && path.find("/" + partition.text() + "/") != std::string::npos;
}

void bracket_durability(const ShownLog& shown, const LogOnDisk& disk) {
    const StageLog& log = shown.log;
    const Offset synced = std::min(std::max(disk.synced_end, log.start), log.end);
    shown.add_span(log.start, synced, {phrase("on the disk"), Tone::good, Icon::disk});
    shown.add_span(synced,
                   log.end,
                   shown.broker.state == trace::NodeState::lost_power
                       ? Caption{phrase("memory without power"), Tone::harm, Icon::bolt}
                       : Caption{phrase("only in memory"), Tone::warning});
    for (const Tile& tile : log.tiles) {
        if (tile.offset >= synced && tile.offset < log.end)
            shown.annotation.tiles.try_emplace(tile.offset,
                                               MarkedTile{{.frame = Tone::warning}, tile.content});
    }
    shown.add_faded(log.end, disk.end_at_power_loss, {{}, Tone::harm, Icon::cross});
    shown.add_span(log.end, disk.end_at_power_loss, {phrase("lost in the power cut"), Tone::harm});
    if (!disk.torn_at) return;
    shown.annotation.boundaries.push_back({*disk.torn_at, {phrase("half a record"), Tone::harm}});
}

void mark_damages(const ShownLog& shown, const LogOnDisk& disk) {
    for (const auto& [base, damage] : disk.damages) {
        const Caption caption = damage.caption();
        const TileMark mark{.badge = {{}, caption.tone, caption.icon}, .frame = caption.tone};
        shown.add_span(base, damage.end, {caption.text, caption.tone});
        for (const Tile& tile : shown.log.tiles) {
            if (tile.offset >= base && tile.offset < damage.end)
                shown.annotation.tiles[tile.offset] = {mark, tile.content};
        }
    }
}

class DiskAnnotator final : public Annotator {
public:
    bool takes(trace::EventKind kind) const override {
        return KindsOfLog::contains(kind) || KindsOfBroker::contains(kind);
    }

    bool see(const Facts& facts, Origin at, const trace::AnyKind& kind) override {
        bool has_changed = false;
        KindsOfLog::visit(kind, [&](const auto& k) {
            LogOnDisk* const disk = replica_state(logs_, facts, at, k);
            has_changed = disk != nullptr;
            if (disk != nullptr) disk->see(k);
        });
        for (auto& [name, disk] : logs_) {
            if (name.first == at.node && see_broker(facts, name, disk, kind)) has_changed = true;
        }
        return has_changed;
    }

    void annotate(const Facts& facts, StageModel& model) const override {
        if (!model.draws(StageDetail::disk)) return;
        for (const ShownLog& shown : shown_logs(facts, model)) {
            const auto disk = logs_.find(shown.name());
            if (disk == logs_.end()) continue;
            mark_damages(shown, disk->second);
            bracket_durability(shown, disk->second);
        }
    }

private:
    using KindsOfLog = KindSet<kinds::LogOpened,
                               kinds::LogSynced,
                               kinds::LogTruncated,
                               kinds::RecoveryCut,
                               kinds::BatchAppended,
                               kinds::BatchDamaged>;
    using KindsOfBroker =
        KindSet<kinds::NodeCrashed, kinds::DiskCrashed, kinds::DamageFound, kinds::DamageRepaired>;

    static bool see_broker(const Facts& facts,
                           const ReplicaName& name,
                           LogOnDisk& disk,
                           const trace::AnyKind& kind) {
        return kind.match(
            [&](const kinds::NodeCrashed& k) {
                const PartitionFacts* const partition = facts.partition(name.second);
                const LogFacts* const log = partition ? partition->log_on(name.first) : nullptr;
                if (log != nullptr && k.how == trace::CrashSort::power)
                    disk.end_at_power_loss = log->spans.end();
            },
            [&](const kinds::DiskCrashed& k) {
                if (k.is_torn && is_segment_of(name.second, k.path)) disk.is_torn = true;
            },
            [&](const kinds::DamageFound& k) {
                disk.advance_damages(k.path, DamagedBatch::State::found);
            },
            [&](const kinds::DamageRepaired& k) {
                disk.advance_damages(k.path, DamagedBatch::State::repaired);
            });
    }

    std::map<ReplicaName, LogOnDisk> logs_;
};

}  // namespace

std::unique_ptr<Annotator> make_disk() {
    return std::make_unique<DiskAnnotator>();
}

}  // namespace glasslog::gui::pace
