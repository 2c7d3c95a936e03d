#include "gui/model/text/loss.hpp"

#include "core/timeline/query/event_index.hpp"
#include "gui/model/partitions.hpp"

#include <algorithm>
#include <optional>
#include <ranges>

namespace glasslog::gui {
namespace {

namespace kinds = trace::kinds;

struct MissingRecord {
    std::string producer;
    trace::PartitionName partition;
    Offset offset;
};

enum class Removal : std::uint8_t {
    unknown,
    replaced_disk,
    restored_disk,
    failed_sync,
    power_loss,
    damage,
    truncation,
    deletion
};

// A batch with the offset of the lost record, on one replica. Offsets are used again after a loss;
// epoch and CRC distinguish the batches.
struct BatchCopy {
    NodeId node;
    std::pair<LeaderEpoch, std::int64_t> batch;
    bool is_before_acknowledgement = false;
    bool is_synced = false;
    Removal threat = Removal::unknown;  // the fault that explains it if a recovery misses the copy
    std::optional<Removal> removal = {};
};

struct Leadership {
    NodeId node;
    LeaderEpoch epoch;
    bool was_in_sync = true;
    std::optional<BatchCopy> copy;  // its newest one, at that time
};

// Receives the events in order, and collects the copies of a record and the leaders of its log.
class RecordHistory {
public:
    RecordHistory(MissingRecord record, trace::Snapshot names)
        : record_(std::move(record)), names_(std::move(names)) {}

    void see(const trace::Event& event);
    Bilingual explain() const;

private:
    void see_fault(const kinds::FaultInjected& fault);
    void see_log(NodeId node, const trace::AnyKind& kind);
    void see_leader(NodeId node, LeaderEpoch epoch);
    void see_log_end(NodeId node, Offset end, Removal reason);
    void threaten(NodeId node, Removal threat);
    BatchCopy* present_on(NodeId node);
    std::vector<BatchCopy> lost_copies() const;
    Bilingual removal_text(const BatchCopy& copy, const std::vector<BatchCopy>& all) const;

    MissingRecord record_;
    trace::Snapshot names_;
    bool is_acknowledged_ = false;
    std::vector<BatchCopy> copies_;
    std::vector<Leadership> leaders_;
    std::vector<std::pair<NodeId, std::vector<NodeId>>> isrs_;  // with the leader that reported it
};

void RecordHistory::see(const trace::Event& event) {
    if (const auto fault = trace::decode<kinds::FaultInjected>(event)) see_fault(*fault);
    const auto crash = trace::decode<kinds::NodeCrashed>(event);
    if (crash && crash->how == trace::CrashSort::power) threaten(event.node, Removal::power_loss);
    const auto failure = trace::decode<kinds::DiskFailed>(event);
    if (failure && failure->is_sync() &&
        failure->path.find("/" + record_.partition.text() + "/") != failure->path.npos)
        threaten(event.node, Removal::failed_sync);
    if (trace::partition_of(event) == record_.partition) see_log(event.node, trace::decode(event));
}

// Both faults also cut the power, which is not the cause of the loss.
void RecordHistory::see_fault(const kinds::FaultInjected& fault) {
    for (BatchCopy& copy : copies_) {
        if (copy.removal || fault.targets.text() != names_.node_name(copy.node)) continue;
        if (fault.sort == trace::FaultSort::disk_replaced) copy.removal = Removal::replaced_disk;
        if (fault.sort == trace::FaultSort::disk_restored) copy.threat = Removal::restored_disk;
    }
}

void RecordHistory::see_log(NodeId node, const trace::AnyKind& kind) {
    const Offset offset = record_.offset;
    BatchCopy* const copy = present_on(node);
    const Removal threat = copy == nullptr ? Removal::unknown : copy->threat;
    kind.match(
        [&](const kinds::BatchAppended& k) {
            if (k.base <= offset && offset <= k.last)
                copies_.push_back({node, {k.leader_epoch, k.crc}, !is_acknowledged_});
        },
        [&](const kinds::ProduceAcked& k) {
            const bool has_it = k.base <= offset && offset < k.base + k.count;
            if (has_it && names_.node_name(node) == record_.producer) is_acknowledged_ = true;
        },
        [&](const kinds::LogSynced& k) {
            if (copy != nullptr && k.upto > offset) copy->is_synced = true;
        },
        [&](const kinds::RecoveryCut& k) {
            see_log_end(node, k.offset, threat == Removal::unknown ? Removal::damage : threat);
        },
        [&](const kinds::LogOpened& k) {
            see_log_end(node, k.log_end, threat);
            if (copy == nullptr) return;
            copy->is_synced = true;  // by the recovery
            copy->threat = Removal::unknown;
        },
        [&](const kinds::LogTruncated& k) { see_log_end(node, k.to, Removal::truncation); },
        [&](const kinds::PartitionDeleted&) { see_log_end(node, Offset(0), Removal::deletion); },
        [&](const kinds::IsrChanged& k) { isrs_.emplace_back(node, k.isr.items()); },
        [&](const kinds::LeaderChanged& k) {
            if (k.leader == node) see_leader(node, k.leader_epoch);
        });
}

void RecordHistory::see_leader(NodeId node, LeaderEpoch epoch) {
    Leadership& leader = leaders_.emplace_back(Leadership{node, epoch, true, std::nullopt});
    for (const auto& [reporter, isr] : isrs_) {
        if (reporter != node) leader.was_in_sync = std::ranges::count(isr, node) > 0;
    }
    for (const BatchCopy& copy : copies_) {
        if (copy.node == node) leader.copy = copy;
    }
}

void RecordHistory::see_log_end(NodeId node, Offset end, Removal reason) {
    BatchCopy* const copy = present_on(node);
    if (copy != nullptr && end <= record_.offset) copy->removal = reason;
}

// The first threat counts, and a synced copy survives both kinds.
void RecordHistory::threaten(NodeId node, Removal threat) {
    BatchCopy* const copy = present_on(node);
    if (copy != nullptr && !copy->is_synced && copy->threat == Removal::unknown)
        copy->threat = threat;
}

BatchCopy* RecordHistory::present_on(NodeId node) {
    const auto found = std::ranges::find_if(copies_, [node](const BatchCopy& copy) {
        return copy.node == node && !copy.removal;
    });
    return found == copies_.end() ? nullptr : &*found;
}

// Returns the copies of the last batch before the acknowledgement that no replica has kept. The
// first copy is the leader's.
std::vector<BatchCopy> RecordHistory::lost_copies() const {
    for (const BatchCopy& candidate : copies_ | std::views::reverse) {
        std::vector<BatchCopy> same = copies_;
        std::erase_if(same, [&](const BatchCopy& copy) { return copy.batch != candidate.batch; });
        const auto is_removed = [](const BatchCopy& copy) { return copy.removal.has_value(); };
        if (candidate.is_before_acknowledgement && std::ranges::all_of(same, is_removed))
            return same;
    }
    return {};
}

// The decisive replica is the first leader without the record, because all others copy its log.
Bilingual RecordHistory::explain() const {
    const std::vector<BatchCopy> copies = lost_copies();
    if (copies.empty()) return {};
    const BatchCopy& first = copies.front();
    const bool is_truncated =
        std::ranges::count(copies, Removal::truncation, &BatchCopy::removal) > 0;
    for (const Leadership& leader : leaders_) {
        if (leader.epoch <= first.batch.first) continue;
        const bool had_it = leader.copy && leader.copy->batch == first.batch;
        if (had_it && !leader.copy->removal) continue;
        if (had_it) return removal_text(*leader.copy, copies);
        if (!is_truncated) break;  // the copies were gone whichever replica leads
        if (!leader.was_in_sync) {
            return tr_both(
                "%1 became the leader although it was not in sync, and did not have the records. "
                "Its log replaced those of the other replicas.",
                names_.node_name(leader.node));
        }
        return tr_both(
            "%1 sent its acknowledgement before the next leader had a copy. When %1 followed "
            "that leader, it had to remove what only it had.",
            names_.node_name(first.node));
    }
    return removal_text(first, copies);
}

// Null for a removal that is only the consequence of something else.
const char* removal_sentence(Removal removal) {
    switch (removal) {
        case Removal::replaced_disk:
            return tr_later("The disk of %1 was replaced by an empty one.");
        case Removal::restored_disk:
            return tr_later(
                "The disk of %1 was restored from a backup that is older than the records.");
        case Removal::failed_sync:
            return tr_later("A sync failed on %1, so the records never reached its disk.");
        case Removal::power_loss:
            return tr_later(
                "%1 lost power when the records were only in its memory, and not yet on its disk.");
        case Removal::damage:
            return tr_later(
                "%1 found a damaged batch on its disk, and removed its log from there on.");
        case Removal::unknown:
        case Removal::truncation:
        case Removal::deletion:
            break;
    }
    return nullptr;
}

Bilingual RecordHistory::removal_text(const BatchCopy& copy,
                                      const std::vector<BatchCopy>& all) const {
    const char* const sentence = removal_sentence(*copy.removal);
    if (sentence == nullptr) return {};
    const char* others = tr_later("The other copies were lost, too.");
    if (std::ranges::count(all, copy.node, &BatchCopy::node) == std::ssize(all))
        others = tr_later("No other broker had a copy.");
    if (std::ranges::count(all, Removal::truncation, &BatchCopy::removal) > 0)
        others = tr_later("Then it became the leader, and its followers removed their copies.");
    const Bilingual cause = tr_both(sentence, names_.node_name(copy.node));
    const Bilingual rest = tr_both(others);
    return {cause.en + " " + rest.en, cause.pt + " " + rest.pt};
}

}  // namespace

Bilingual explain_loss(const Run& run) {
    const auto position = run.loss() ? run.timeline().find(*run.loss()) : std::nullopt;
    if (!position) return {};
    const auto violation = trace::decode<kinds::InvariantViolated>(run.events()[*position]);
    const kinds::Affected& lost = violation->affected;
    const auto partition = partition_named(lost.partition);
    if (!partition) return {};
    RecordHistory history({lost.client, *partition, lost.offset}, run.all());
    for (const trace::Event& event : run.events() | std::views::take(*position))
        history.see(event);
    return history.explain();
}

}  // namespace glasslog::gui
