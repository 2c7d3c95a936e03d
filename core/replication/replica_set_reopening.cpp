// ReplicaSet, continued: a replica that has failed alone is closed, and replaced by a new one that
// recovers its log.

#include "core/replication/replica_set.hpp"
#include "core/storage/integrity/report.hpp"
#include "core/trace/log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::replication {

namespace {

constexpr Duration reopen_delay_min = Duration::seconds(1);
constexpr Duration reopen_delay_max = Duration::seconds(8);

}  // namespace

void ReplicaSet::reopen_later(const Replica& replica, const IoError& error) {
    const PartitionId& id = replica.id();
    if (find(id) != &replica || has_failed(replica.place().directory)) return;
    Reopening& reopening = reopenings_[id];
    const Instant now = runtime_.clock.now();
    const bool is_repeated = reopening.is_offline || now < reopening.opened_at + reopen_delay_max;
    reopening.delay = std::clamp(is_repeated ? reopening.delay * 2 : Duration(),
                                 reopen_delay_min,
                                 reopen_delay_max);
    plan_reopening(id);
    if (std::exchange(reopening.is_offline, true)) return;
    const char* const remedy = "the replica is offline until its log can be opened again";
    if (error.code == IoCode::full) {
        trace::log(runtime_.trace,
                   trace::LogLevel::error,
                   "replication",
                   fmt::format("partition {} has failed: {}; {}",
                               storage::partition_directory_name(replica.name()),
                               error.text(),
                               remedy));
    } else {
        storage::report_damage(runtime_.trace, error.subject, error.reason(), remedy);
    }
    listener_.on_withdrawn(replica, true);
}

void ReplicaSet::plan_reopening(const PartitionId& id) {
    Reopening& reopening = reopenings_.at(id);
    reopening.timer = runtime_.executor.at(runtime_.clock.now() + reopening.delay,
                                           gate_.wrap([this, id] { reopen(id); }));
}

// A leader waits until the controller has ended its epoch. Suppose that it has asked to add B to
// the ISR. Its successor would not know that, and could commit records without B.
void ReplicaSet::reopen(const PartitionId& id) {
    Replica* const replica = find(id);
    if (replica == nullptr || is_closing_ || has_failed(replica->place().directory)) return;
    const bool leads = image_->find_partition(id.topic, id.index)->leader == options_.node;
    if (leads && replica->has_peers()) {
        listener_.on_withdrawn(*replica, true);  // it may have had no peers when it failed
        return plan_reopening(id);
    }
    Reopening& reopening = reopenings_.at(id);
    reopening.setup.emplace(replica->setup_of_successor());
    reopening.directory = replica->place().directory;
    removing_.insert(id);
    closing_.insert(replicas_.extract(id));
    replica->close(gate_.wrap([this, id](bool) {
        runtime_.executor.post(gate_.wrap([this, id] { replace_closed(id); }));
    }));
}

// The topic may have been deleted, or the broker may be stopping, since the log began to close.
void ReplicaSet::replace_closed(const PartitionId& id) {
    const storage::PartitionName name = closing_.at(id)->name();
    reopenings_.at(id).directory = closing_.at(id)->place().directory;
    closing_.erase(id);
    const metadata::PartitionState* const partition = image_->find_partition(id.topic, id.index);
    if (partition == nullptr || !is_mine(id, *partition)) {
        reopenings_.erase(id);
        return remove_folder(id, name);
    }
    removing_.erase(id);
    if (is_closing_) return closed_one(false);
    add_returned(id);
}

void ReplicaSet::note_opened(const Replica& replica) {
    const auto at = reopenings_.find(replica.id());
    if (at == reopenings_.end() || replica.has_failed() || find(replica.id()) != &replica) return;
    Reopening& reopening = at->second;
    reopening.is_offline = false;
    reopening.opened_at = runtime_.clock.now();
    reopening.setup.reset();
    trace::log(runtime_.trace,
               trace::LogLevel::info,
               "replication",
               fmt::format("opened partition {} again",
                           storage::partition_directory_name(replica.name())));
    // Repairs ends the withdrawal of an incomplete log.
    if (replica.log().is_incomplete())
        return find(replica.id())->set_damage_state({.is_withdrawn = true});
    listener_.on_withdrawn(replica, false);
}

// Without these lines, a crash would bring deleted records back, and hide the loss of the folder.
void ReplicaSet::add_reopening(storage::CheckpointKind kind,
                               std::vector<storage::OffsetCheckpoint>& by_directory) const {
    for (const auto& [id, reopening] : reopenings_) {
        if (!reopening.setup || !reopening.has_folder) continue;
        const ReplicaSetup& setup = *reopening.setup;
        std::optional<Offset> offset = setup.high_watermark;
        if (kind == storage::CheckpointKind::recovery_point) offset = setup.how.recovery_point;
        if (kind == storage::CheckpointKind::log_start) offset = setup.how.log_start;
        if (kind == storage::CheckpointKind::clean_end) offset = setup.how.clean_end;
        if (!offset || (kind == storage::CheckpointKind::clean_end && *offset == Offset(0)))
            continue;
        if (kind != storage::CheckpointKind::high_watermark)
            by_directory.front().emplace(setup.name, *offset);
        by_directory.at(reopening.directory).emplace(setup.name, *offset);
    }
}

std::size_t ReplicaSet::unopened_count() const {
    const auto is_unopened = [this](const auto& entry) {
        const Replica* const replica = find(entry.first);
        return entry.second.is_offline && (replica == nullptr || replica->state() == nullptr);
    };
    return static_cast<std::size_t>(std::ranges::count_if(reopenings_, is_unopened));
}

}  // namespace glasslog::replication
