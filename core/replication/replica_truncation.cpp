// How a Replica removes records from its log, and keeps its checkpoints valid meanwhile.

#include "core/base/check.hpp"
#include "core/replication/replica.hpp"
#include "core/trace/event.hpp"
#include "core/trace/kinds/tiered.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::replication {

// A Fetch also confirms the log start, and the leader then answers DeleteRecords. If this replica
// crashed before it had saved that start, and were elected, the deleted records would be back. As
// in Kafka, that is accepted unless every record is synced. The scenario
// `deletion-confirmed-before-it-is-saved` checks it.
bool Replica::owes_log_start() const {
    return setup_.settings.flush_messages == 1 && state()->role == Role::follower &&
           state()->log_start > saved_log_start_;
}

// An empty log waits, because its leader recognizes it by its start (may_skip_new_records).
std::optional<Offset> Replica::confirmed_log_start() const {
    if (!owes_log_start()) return state()->log_start;
    if (state()->log_start == state()->log_end) return std::nullopt;
    return saved_log_start_;
}

void Replica::save_log_start_if_due() {
    saved_log_start_ = std::min(saved_log_start_, state()->log_start);
    if (!owes_log_start() || is_saving_log_start_ || state()->is_truncating) return;
    is_saving_log_start_ = true;
    auto saved = [this, start = state()->log_start] {
        is_saving_log_start_ = false;
        saved_log_start_ = start;
        save_log_start_if_due();
        listener_.on_following(*this);
    };
    listener_.save_checkpoint(*this, storage::CheckpointKind::log_start, gate_.wrap(saved));
}

// Lower offsets are saved before the truncation. Suppose that both checkpoints say 20, and after an
// unclean election this log is cut to 10 and refilled. After a crash, the old high watermark would
// commit the new records below 20; the test `ALowerHighWatermarkIsSavedBeforeATruncation` checks
// it. And the old log start would discard them, although this replica has confirmed them; the
// property `committed-records-recovered` checks it.
void Replica::truncate(const Truncate& how) {
    const Offset end = how.restart_at.value_or(how.end);
    if (end >= state()->high_watermark && end >= log_.log_start()) return truncate_log(how);
    if (log_.log_start() == log_.log_end()) return move_back(end);
    save_lowered(end, end < log_.log_start(), [this, how] {
        if (!is_closing_ && !has_failed_) truncate_log(how);
    });
}

// An empty log restarts first, and saves its lower start afterwards, but before it fetches. After a
// crash between the two, it is empty at its old start. In the other order, it would have its
// deleted records again, or a tiered log would take the offsets below its first segment for those
// of the store. The scenario `crash-while-sent-back` checks it.
void Replica::move_back(Offset start) {
    auto done = [this, start, before = log_.clean_end()](const Expected<void, IoError>& outcome) {
        if (!outcome || is_closing_) return truncated(outcome);
        save_lowered(start, true, [this, before] {
            save_clean_end(before, [this] { truncated({}); });
        });
    };
    log_.restart_at(start, gate_.wrap(std::move(done)));
}

// A checkpoint of the cleaner that has fallen below `before` is saved before the log is refilled.
// After a restart, the new records would otherwise count as compacted, and older values of their
// keys would stay for ever. The scenario `cleaner-checkpoint-after-a-cut` checks it.
void Replica::save_clean_end(Offset before, UniqueFunction<void()> done) {
    if (log_.clean_end() >= before) return done();
    listener_.save_checkpoint(*this,
                              storage::CheckpointKind::clean_end,
                              gate_.wrap(std::move(done)));
}

void Replica::truncate_log(const Truncate& how) {
    const Offset before = log_.clean_end();
    auto done = gate_.wrap([this, before](const Expected<void, IoError>& outcome) {
        if (!outcome || is_closing_) return truncated(outcome);
        save_clean_end(before, [this] { truncated({}); });
    });
    CHECK(!history_ || history_->end > state()->log_end, "the store covers all that is dropped");
    if (history_) return log_.restart_after(*std::exchange(history_, {}), std::move(done));
    if (how.restart_at) return log_.restart_at(*how.restart_at, std::move(done));
    // Deleted records can still be on the disk, and a cut would rebuild the producers from them.
    // After an unclean election, no leader has compared them, and the cut can remove the marker of
    // their transaction, which would stay open for ever. The scenarios `sent-back-over-a-marker`
    // and `cut-at-the-log-start` check it. A cut at the high watermark may follow a clean election,
    // so Stepper::drop_uncompared_transactions decides afterwards.
    const bool leaves_only_deleted = how.end > Offset(0) && how.end <= log_.log_start();
    log_.set_committed_end(state()->high_watermark);
    if (leaves_only_deleted && how.end < state()->high_watermark)
        return log_.restart_at(how.end, std::move(done));
    log_.truncate_to(how.end, std::move(done));
}

void Replica::truncated(const Expected<void, IoError>& outcome) {
    if (!outcome && outcome.error().code != IoCode::damaged) return fail(outcome.error());
    cut_at_.reset();
    if (is_incomplete_ || log_.is_incomplete()) return is_closing_ ? void() : log_damaged();
    const bool is_from_store = has_remote_part() && log_.local_start() == log_.log_end();
    if (is_from_store && log_.log_end() > state()->log_end) {
        trace::emit(runtime_.trace,
                    trace::kinds::StartedFromStore{name().topic,
                                                   name().index,
                                                   log_.log_start(),
                                                   log_.log_end()});
    }
    run({Truncated{log_.log_start(),
                   log_.log_end(),
                   log_.epochs(),
                   log_.producers(),
                   is_from_store}});
    report_local_start();
    // The machine may have begun another truncation.
    if (may_change_role()) take_due_role();
    listener_.on_following(*this);
}

}  // namespace glasslog::replication
