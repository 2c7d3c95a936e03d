// Replica, continued: the truncation of a follower's log.

#include "core/replication/replica.hpp"
#include "core/trace/event.hpp"
#include "core/trace/kinds/storage/tiered.hpp"

#include <utility>

namespace glasslog::replication {

// Recovery deletes all records below the saved log start, so a lower one is saved first.
void Replica::truncate(const Truncate& how) {
    const Offset end = how.restart_at.value_or(how.end);
    if (end >= log_.log_start()) return truncate_log(how);
    lowered_start_ = end;
    listener_.save_log_starts(gate_.wrap([this, how] {
        if (!is_closing_ && !has_failed_) truncate_log(how);
    }));
}

void Replica::truncate_log(const Truncate& how) {
    auto done = gate_.wrap([this](const Expected<void, IoError>& outcome) { truncated(outcome); });
    if (history_) return log_.restart_after(*std::exchange(history_, {}), std::move(done));
    if (how.restart_at) return log_.restart_at(*how.restart_at, std::move(done));
    log_.truncate_to(how.end, std::move(done));
}

void Replica::truncated(const Expected<void, IoError>& outcome) {
    if (!outcome) return fail(outcome.error());
    lowered_start_.reset();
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
    take_due_role();
    listener_.on_following(*this);
}

}  // namespace glasslog::replication
