// Replica, continued: its part in tiered storage.

#include "core/replication/replica.hpp"
#include "core/replication/tiered/remote_log.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::replication {

Lineage Replica::lineage() const {
    return {state()->epochs, state()->log_start, state()->log_end};
}

void Replica::set_copies(const Chain& chain) {
    log_.set_copied_end(chain.covered_from(log_.local_start()));
    run({Tiered{log_.local_start(), chain.whole_end}});
}

void Replica::advance_log_start(Offset to) {
    to = std::min(to, state()->high_watermark);
    log_.advance_log_start(to);
    run({LogStartMoved{to}});
}

void Replica::start_from_store(const Requested& requested, storage::History history) {
    if (!setup_.settings.is_tiered) return;
    // The next response of the leader corrects it.
    history.log_start = state()->log_start;
    const Offset end = history.end;
    history_ = std::move(history);
    run({MovedToStore{requested, end}});
    history_.reset();
}

// Called when the local start or remote.storage.enable may have changed.
void Replica::report_local_start() {
    if (!partition_ || state()->is_truncating) return;
    if (setup_.settings.is_tiered) return run({Tiered{log_.local_start(), state()->copied_end}});
    log_.set_copied_end(Offset(0));
    if (state()->local_start > Offset(0) || state()->copied_end > Offset(0))
        run({Tiered{Offset(0), Offset(0)}});
    if (has_remote_part()) advance_log_start(log_.local_start());
}

}  // namespace glasslog::replication
