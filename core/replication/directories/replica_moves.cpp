#include "core/replication/directories/replica_moves.hpp"

#include "core/config/settings/replication.hpp"
#include "core/trace/log.hpp"

#include <fmt/format.h>

#include <utility>

namespace glasslog::replication {

WireError ReplicaMoves::request(const PartitionId& id, std::size_t directory) {
    if (replicas_.has_failed(directory)) return WireError::kafka_storage_error;
    Replica* const replica = replicas_.find(id);
    if (replica == nullptr) {
        replicas_.create_in(id, directory);
        return WireError::replica_not_available;
    }
    if (!replica->is_open()) return WireError::replica_not_available;
    if (replica->has_failed()) return WireError::kafka_storage_error;
    // After a crash, only the name of the copy shows which partition it is.
    const storage::PartitionName& name = replica->name();
    const bool is_name_cut = !storage::future_directory_name(name, {}).starts_with(
        storage::partition_directory_name(name) + ".");
    if (is_name_cut && directory != replica->place().directory)
        return WireError::invalid_topic_exception;
    if (directory == replica->place().wanted) return WireError::none;
    replica->want_directory(directory);
    waiting_.insert(id);
    if (!running_) begin_next();
    return WireError::none;
}

void ReplicaMoves::configure(const metadata::ConfigLayers& layers) {
    std::optional<std::int64_t> rate = config::parse_integer(
        metadata::broker_value(layers, settings::replica_alter_log_dirs_io_max_bytes_per_second));
    if (rate) rate = std::max<std::int64_t>(*rate / runtime_.reactor_count, 1);
    throttle_.set_rate(runtime_.clock.now(), rate);
}

void ReplicaMoves::resume(const std::map<storage::PartitionName, std::size_t>& interrupted) {
    for (const auto& [name, directory] : interrupted) {
        const metadata::Topic* const topic = replicas_.image()->find_topic(name.topic);
        if (topic != nullptr && replicas_.find({topic->id, name.index}) != nullptr)
            request({topic->id, name.index}, directory);
    }
}

// Returns nullptr if the running move can no longer complete, or is no longer wanted.
Replica* ReplicaMoves::moving() const {
    Replica* const replica = is_stopped_ ? nullptr : replicas_.find(running_->id);
    if (replica == nullptr || replica->has_failed()) return nullptr;
    const Replica::Place& place = replica->place();
    const bool is_wanted = place.future == running_->directory && place.wanted == place.future;
    return is_wanted && !replicas_.has_failed(place.wanted) ? replica : nullptr;
}

void ReplicaMoves::begin_next() {
    while (!waiting_.empty() && !is_stopped_) {
        Replica* const replica = replicas_.find(waiting_.extract(waiting_.begin()).value());
        if (replica == nullptr || replica->place().wanted == replica->place().directory) continue;
        running_ = {replica->id(), replica->name(), replica->place().wanted};
        replica->begin_move();
        return directory_.ask(&DirectorySet::begin_move,
                              *running_,
                              gate_.wrap([this](const DirectoryReply& reply) {
                                  if (!reply.outcome) return end(reply.outcome);
                                  save_offsets(0);
                              }));
    }
}

// Both directories get the replica's offsets before the copy begins, because either may have the
// replica after a crash. Without its log start, deleted records would come back there. The test
// `NoAcknowledgedRecordIsLostByAPowerLossAtAnyBoundary` checks it.
void ReplicaMoves::save_offsets(std::size_t kind) {
    Replica* const replica = moving();
    if (replica == nullptr) return end(Unexpected{IoError{IoCode::closed, {}, 0, {}}});
    if (kind == storage::checkpoint_kind_count) return copy(*replica);
    maintenance_.save(*replica,
                      static_cast<storage::CheckpointKind>(kind),
                      gate_.wrap([this, kind] { save_offsets(kind + 1); }));
}

void ReplicaMoves::copy(Replica& replica) {
    const Uuid unique = runtime_.random.draw_uuid("replica.move", replica.name().topic);
    const std::string& from = directory_.paths()[replica.place().directory];
    const std::string& to = directory_.paths()[*running_->directory];
    const storage::MovePlan plan{
        .future = to + "/" + storage::future_directory_name(replica.name(), unique),
        .target = directory_.path_of(*running_->directory, replica.name()),
        .deleted = from + "/" + storage::deleted_directory_name(replica.name(), unique),
        .topic_id = replica.id().topic,
        .throttle = [this](std::size_t bytes) {
            if (bytes > 0) throttle_.add(runtime_.clock.now(), bytes);
            return throttle_.free_at(runtime_.clock.now());
        }};
    // Called by the replica, also when it is being removed.
    replica.move(plan, gate_.wrap([this, plan, &replica](const Expected<void, IoError>& outcome) {
        MoveEnd how{.has_moved = replica.log().directory() == plan.target,
                    .is_offline = replica.has_failed()};
        // After a failed rename, the next start decides which folder is kept.
        // After a stop, the copy tells it which move to resume.
        const bool is_interrupted = is_stopped_ && !how.has_moved;
        if (!replica.log().failure() && !is_interrupted)
            how.leftover = how.has_moved ? plan.deleted : plan.future;
        end(outcome, std::move(how));
    }));
}

void ReplicaMoves::end(const Expected<void, IoError>& outcome, MoveEnd how) {
    const ReplicaFolder folder = *std::exchange(running_, std::nullopt);
    const std::string what = fmt::format("{} to {}",
                                         storage::partition_directory_name(folder.name),
                                         directory_.paths()[*folder.directory]);
    if (outcome) {
        trace::log(runtime_.trace, trace::LogLevel::info, "replication", "moved " + what);
    } else if (outcome.error().code != IoCode::closed) {
        trace::log(runtime_.trace,
                   trace::LogLevel::warning,
                   "replication",
                   fmt::format("cannot move {}: {}", what, outcome.error().text()));
    }
    directory_.send(
        [folder, how = std::move(how)](DirectorySet& set) { set.end_move(folder, how); });
    Replica* const replica = replicas_.find(folder.id);
    if (replica != nullptr && replica->place().future) {
        // A move that was cancelled and then requested again is repeated; one that failed is not.
        const bool is_repeated =
            waiting_.contains(folder.id) && !replicas_.has_failed(replica->place().wanted);
        replica->end_move(is_repeated ? replica->place().wanted : replica->place().directory);
        replicas_.placed(*replica);
        maintenance_.notice(*replica);
    }
    begin_next();
}

}  // namespace glasslog::replication
