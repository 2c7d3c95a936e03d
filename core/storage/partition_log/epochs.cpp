// A log saves its leader epochs in leader-epoch-checkpoint. The file contains stored_epochs_:
// epochs_, and the epochs of records below the log start whose segment still exists. They are
// needed after a crash, because the checkpoint may contain an older log start.

#include "core/storage/partition_log/state.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::storage {

void PartitionLog::State::assign_epoch(LeaderEpoch epoch, Offset start) {
    if (is_rebuilding_) {
        deferred_.emplace_back([this, epoch, start] { assign_epoch(epoch, start); });
        return;
    }
    if (!is_incomplete()) begin_epoch(epoch, start);
}

// A follower can get records of an older epoch than the latest: this replica was elected then, but
// has appended nothing, so that epoch has no records. It is removed first. Suppose that epoch 4
// begins at 0, and the empty epoch 5 at 10. Assigning epoch 4 at 10 would replace both entries, so
// 0 to 9 would lose their epoch, and a comparison with the leader's log would truncate at the wrong
// offset. The test `RecordsKeepTheirEpochWhenItContinuesAfterAnEmptyOne` checks it.
void PartitionLog::State::follow_epoch(const log::BatchFacts& facts) {
    const LeaderEpoch latest = epochs_.latest().value_or(no_leader_epoch);
    if (facts.leader_epoch == latest) return;
    if (facts.leader_epoch < latest) {
        epochs_.truncate_from_end(facts.base_offset);
        if (stored_epochs_.truncate_from_end(facts.base_offset)) epochs_changed(facts.base_offset);
    }
    // The first batches of an old log can lack an epoch. They end an empty one, too.
    if (facts.leader_epoch >= LeaderEpoch(0)) begin_epoch(facts.leader_epoch, facts.base_offset);
}

void PartitionLog::State::begin_epoch(LeaderEpoch epoch, Offset start) {
    const bool is_new = epochs_.assign(epoch, start);
    if (stored_epochs_.assign(epoch, start) || is_new) epochs_changed(start);
}

// `from` is the first offset whose epoch has changed. The recovery point must not pass it until the
// file is durable, because recovery takes the epochs of older records from this file alone. After a
// crash, records of epoch 4 would otherwise count as epoch 3, and a comparison with another log
// would truncate at the wrong offset. Until then a scan finds the epochs, so the file need not be
// written at every change of the leader. `PartitionLog::recovery_point` asserts it.
void PartitionLog::State::epochs_changed(Offset from) {
    unsaved_epochs_ = std::min(unsaved_epochs_, from);
    ++epoch_changes_;
    last_epoch_change_ = from;
    // A write would not wait for the last pass of a move.
    if (config_.saves_epochs_at_once && !mover_) save_epochs();
}

// A write covers only the changes before it. If epoch 5 begins while the file for epoch 4 is
// written, and the completion released the recovery point, it would pass records whose epoch a
// crash loses. So unsaved_epochs_ is reset only if nothing has changed meanwhile.
// `PartitionLog::recovery_point` asserts it.
void PartitionLog::State::save_epochs(Action then) {
    has_postponed_epochs_ = false;
    if (failure_ || unsaved_epochs_ == Offset(INT64_MAX)) return then();
    const std::string text = log::encode_epoch_checkpoint(stored_epochs_);
    ++epoch_writes_;
    auto saved = [this, at = epoch_changes_, sum = sum_of(as_bytes(text)), then = std::move(then)](
                     Expected<void, IoError> outcome) mutable {
        --epoch_writes_;
        if (!outcome) fail(outcome.error());
        if (outcome) saved_epoch_changes_ = std::max(saved_epoch_changes_, at);
        if (at == epoch_changes_ && !failure_) unsaved_epochs_ = Offset(INT64_MAX);
        if (epoch_writes_ == 0 && !failure_) {
            seal_.add_epoch_file(sum);
            write_seal(SealFile::Durability::written, [] {});
        }
        // In an idle log, no later flush would release the recovery point.
        if (epoch_writes_ == 0 && recovery_point_ > unsaved_epochs_) save_epochs();
        then();
        check_settled();
    };
    epoch_file_.write(Bytes::copy_of(as_bytes(text)), gate_.wrap(std::move(saved)));
}

}  // namespace glasslog::storage
