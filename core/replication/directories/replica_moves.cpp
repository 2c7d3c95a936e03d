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
    enqueue(*replica);
    if (!running_) begin_next();
    return WireError::none;
}

// A wish for the present directory waits, too. The running move may be beyond cancelling, and the
// replica then has to move back.
void ReplicaMoves::enqueue(const Replica& replica) {
    if (const auto replaced = waiting_.extract(replica.id())) drop(replaced.mapped());
    const std::size_t to = replica.place().wanted;
    const Uuid unique = runtime_.random.draw_uuid("replica.move", replica.name().topic);
    const std::string copy =
        directory_.paths()[to] + "/" + storage::future_directory_name(replica.name(), unique);
    const Move move{{replica.id(), replica.name(), to, copy}, unique};
    waiting_.emplace(replica.id(), move);
    // After an error, the move tries again when it begins.
    if (running_ && to != replica.place().directory)
        directory_.ask(&DirectorySet::create_copy, move.folder, [](const DirectoryReply&) {});
}

void ReplicaMoves::drop(const Move& move) {
    directory_.ask(&DirectorySet::discard_copy, move.folder, [](const DirectoryReply&) {});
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
    Replica* const replica = is_stopped_ ? nullptr : replicas_.find(running_->folder.id);
    if (replica == nullptr || replica->has_failed()) return nullptr;
    const Replica::Place& place = replica->place();
    const bool is_wanted =
        place.future == running_->folder.directory && place.wanted == place.future;
    return is_wanted && !replicas_.has_failed(place.wanted) ? replica : nullptr;
}

void ReplicaMoves::begin_next() {
    while (!waiting_.empty() && !is_stopped_) {
        Move move = std::move(waiting_.extract(waiting_.begin()).mapped());
        Replica* const replica = replicas_.find(move.folder.id);
        if (replica == nullptr || replica->place().wanted == replica->place().directory) {
            drop(move);
            continue;
        }
        // The target has failed while the replica was moving elsewhere, so it returns.
        if (replica->place().wanted != move.folder.directory) {
            enqueue(*replica);
            continue;
        }
        running_ = std::move(move);
        replica->begin_move();
        return directory_.ask(&DirectorySet::begin_move,
                              running_->folder,
                              gate_.wrap([this](const DirectoryReply& reply) {
                                  if (!reply.outcome) return abandon(reply.outcome.error());
                                  save_offsets(0);
                              }));
    }
}

// Both directories get the replica's offsets before the copy begins, because either may have the
// replica after a crash. Without its log start, deleted records would come back there. The test
// `NoAcknowledgedRecordIsLostByAPowerLossAtAnyBoundary` checks it.
void ReplicaMoves::save_offsets(std::size_t kind) {
    Replica* const replica = moving();
    if (replica == nullptr) return abandon({IoCode::closed, {}, 0, {}});
    if (kind == storage::checkpoint_kind_count) return copy(*replica);
    maintenance_.save(*replica,
                      static_cast<storage::CheckpointKind>(kind),
                      gate_.wrap([this, kind] { save_offsets(kind + 1); }));
}

void ReplicaMoves::copy(Replica& replica) {
    const auto& [folder, unique] = *running_;
    const std::string& from = directory_.paths()[replica.place().directory];
    const storage::MovePlan plan{
        .future = folder.copy,
        .target = directory_.path_of(*folder.directory, replica.name()),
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
        // After a failed rename, the next start decides which folder is kept. For a stop, see
        // abandon().
        const bool is_interrupted =
            is_stopped_ && !how.has_moved && !waiting_.contains(replica.id());
        if (!replica.log().failure() && !is_interrupted)
            how.leftover = how.has_moved ? plan.deleted : plan.future;
        end(outcome, std::move(how));
    }));
}

// Ends a move whose log has not begun to copy itself. After a stop, the copy tells the next start
// which move to resume, unless a later request has replaced it.
void ReplicaMoves::abandon(const IoError& error) {
    const bool is_interrupted = is_stopped_ && !waiting_.contains(running_->folder.id);
    end(Unexpected{error}, {.leftover = is_interrupted ? "" : running_->folder.copy});
}

void ReplicaMoves::end(const Expected<void, IoError>& outcome, MoveEnd how) {
    const ReplicaFolder folder = std::exchange(running_, std::nullopt)->folder;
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
