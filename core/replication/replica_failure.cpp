// Replica, continued: errors of its disk.

#include "core/replication/replica.hpp"
#include "core/storage/integrity/report.hpp"

#include <cerrno>
#include <utility>

namespace glasslog::replication {

bool Replica::enter_failure() {
    if (std::exchange(has_failed_, true)) return false;
    log_.cancel_move();
    if (partition_) run({LogFailed{}});
    return true;
}

// Without space, file descriptors or permission only this replica fails. After any other error of a
// write or a sync, the disk may have lost earlier writes to other files, too. If the other
// partitions went on, they would count as copies of records that they no longer have. The test
// `AFailedSyncIsReportedOnceAndLaterAppendsFail` checks it.
void Replica::fail(const IoError& error) {
    // An incomplete log refuses changes, and calls log_damaged().
    if (error.code == IoCode::damaged) return;
    if (error.code == IoCode::not_found && partition_) {  // somebody has removed its folder
        setup_.how.former_end = state()->log_end;
        return fail_alone(error);
    }
    if (error.code == IoCode::full || error.errno_value == EACCES || error.errno_value == EPERM)
        return fail_alone(error);
    if (!enter_failure()) return;
    if (place_.directory == 0) return listener_.on_partition_failure(setup_.name, error);
    listener_.on_following(*this);
    listener_.on_directory_failure(place_.directory, error);
}

void Replica::fail_alone(const IoError& error) {
    if (!enter_failure()) return;
    listener_.on_following(*this);
    listener_.on_replica_failure(*this, error);
}

// After a failed sync, only a new process can use the file.
void Replica::fail_to_open(const IoError& error) {
    error.code == IoCode::poisoned ? fail(error) : fail_alone(error);
}

// Errors without a number, such as a corrupt batch, concern only this read. The last in-sync
// replica goes on serving what it can, because nobody could take over.
void Replica::note_read_error(const IoError& error) {
    if (error.code != IoCode::failed || error.errno_value == 0 || is_closing_) return;
    if (has_peers() && (!is_leader() || state()->isr.size() > 1)) return fail_alone(error);
    if (std::exchange(has_reported_read_, true)) return;
    storage::report_damage(runtime_.trace,
                           error.subject,
                           error.reason(),
                           "no other replica is in sync, so such reads fail; check the disk");
}

ReplicaSetup Replica::setup_of_successor() const {
    ReplicaSetup next = setup_;
    next.how.shutdown = storage::Shutdown::unclean;
    next.how.is_synced = next.how.is_start_exact = false;
    if (!partition_) return next;
    next.how.recovery_point = recovery_point();
    next.high_watermark = known_high_watermark();
    if (is_incomplete_) return next;
    next.how.log_start = to_save(state()->log_start);
    next.how.is_compacted = next.how.is_compacted || setup_.settings.is_compacting;
    next.how.clean_end = log_.clean_end();
    next.high_watermark = to_save(state()->high_watermark);
    return next;
}

std::optional<std::string> Replica::disk_refusal(DiskWriter writer, std::uint64_t bytes) const {
    DiskGuard* const guard = setup_.options.guard;
    return guard == nullptr ? std::nullopt : guard->refusal(*this, writer, bytes);
}

bool Replica::is_outdated() const {
    return setup_.options.guard != nullptr && setup_.options.guard->is_outdated(*this);
}

}  // namespace glasslog::replication
