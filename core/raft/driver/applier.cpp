#include "core/raft/driver/applier.hpp"

#include "core/base/check.hpp"
#include "core/protocol/batch/record_batch.hpp"
#include "core/runtime/rare_paths.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::raft {

namespace {

constexpr std::size_t apply_bytes_max = 1 << 20;
constexpr Duration damaged_read_backoff = Duration::milliseconds(200);

}  // namespace

void Applier::start(LogListener listener) {
    listener_ = std::move(listener);
    schedule();
}

void Applier::commit(Offset upto) {
    committed_ = std::max(committed_, upto);
    schedule();
}

void Applier::snapshot_installed() {
    schedule();
}

void Applier::lead(std::optional<Leadership> leadership) {
    if (leadership == leadership_) return;
    leadership_ = leadership;
    schedule();
}

void Applier::stop() {
    is_stopped_ = true;
    gate_.close();
}

void Applier::fail(const IoError& error) {
    if (is_stopped_) return;
    stop();
    runtime_.executor.post(gate_.wrap([this, error] {
        if (listener_.on_failure) listener_.on_failure(error);
    }));
}

// Posts advance(): the listener is never called inside a call to this class.
void Applier::schedule() {
    if (is_scheduled_ || is_reading_ || is_stopped_) return;
    is_scheduled_ = true;
    auto task = gate_.wrap([this] {
        is_scheduled_ = false;
        advance();
    });
    const Duration pause = forced_pause(runtime_, runtime::RarePath::slow_apply);
    if (pause == Duration()) return runtime_.executor.post(std::move(task));
    pause_timer_ = runtime_.executor.at(runtime_.clock.now() + pause, std::move(task));
}

// The listener hears that it has lost the leadership before it gets further records. Suppose that
// its record at 9 was truncated, and the next leader has committed another there. A controller that
// still believed itself active would see the commit pass 9, and report its own write as done.
// `read_committed` asserts it. A disk read that is under way may still deliver first, which is
// safe: it ends at a high watermark that this node reached as leader.
void Applier::advance() {
    notify_leadership_lost();
    if (applied_ < log_.log_start()) return load_snapshot();
    if (applied_ < committed_) return read_committed();
    notify_leadership();
}

void Applier::notify_leadership_lost() {
    if (!notified_epoch_ || is_active()) return;
    const LeaderEpoch lost = *std::exchange(notified_epoch_, std::nullopt);
    if (listener_.on_leadership_lost) listener_.on_leadership_lost(lost);
}

// A new leader's listener must first receive all records of earlier epochs. Suppose that the last
// leader has committed "create topic t", and the controller here began to decide before it had that
// record: it would create t a second time. The property `controller-exclusion` checks it.
void Applier::notify_leadership() {
    if (notified_epoch_ || !leadership_ || applied_ <= leadership_->epoch_start) return;
    notified_epoch_ = leadership_->epoch;
    if (listener_.on_leadership) listener_.on_leadership(*notified_epoch_);
}

void Applier::load_snapshot() {
    // The snapshot that ends at the log start. A newer snapshot may exist, but is not needed.
    const auto& all = log_.snapshots().all();
    const auto at = std::find_if(all.begin(), all.end(), [&](const SnapshotId& id) {
        return id.end == log_.log_start();
    });
    CHECK(at != all.end(), "no snapshot ends at the log start {}", log_.log_start());
    const SnapshotId id = *at;
    is_reading_ = true;
    auto loaded = [this, id](Expected<Snapshot, IoError> snapshot) {
        is_reading_ = false;
        // The log start has changed during the read, and the snapshot may have been removed.
        if (log_.log_start() != id.end) return schedule();
        if (!snapshot) return failed_(std::move(snapshot).error());
        is_blocked_ = false;
        applied_ = id.end;
        committed_ = std::max(committed_, id.end);
        if (listener_.on_snapshot) {
            listener_.on_snapshot({id, snapshot->kraft_version, std::move(snapshot->records)});
        }
        progressed_();
        schedule();
    };
    log_.snapshots().load(id, gate_.wrap(std::move(loaded)));
}

// The read ends at the high watermark. The next leader may replace any record above it, and a
// listener cannot undo a record: a broker would keep a topic that the cluster never created. The
// property `only-committed-visible` checks it.
void Applier::read_committed() {
    CHECK(!notified_epoch_ || is_active(), "a deposed listener hears so before further records");
    const bool is_short = is_forced(runtime_, runtime::RarePath::one_batch_apply);
    const MetadataLog::Wanted wanted{applied_, committed_, is_short ? 1 : apply_bytes_max};
    if (const auto cached = log_.read_cached(wanted)) return notify_batches(*cached);
    is_reading_ = true;
    log_.read(wanted, gate_.wrap([this](Expected<storage::ReadResult, IoError> result) {
        is_reading_ = false;
        // A snapshot may have replaced the requested records.
        if (applied_ < log_.log_start()) return schedule();
        if (!result && result.error().code == IoCode::damaged) return wait_for_repair();
        if (!result) return failed_(std::move(result).error());
        notify_batches(*result);
    }));
}

void Applier::wait_for_repair() {
    is_blocked_ = true;
    is_scheduled_ = true;
    pause_timer_ =
        runtime_.executor.at(runtime_.clock.now() + damaged_read_backoff, gate_.wrap([this] {
            is_scheduled_ = false;
            advance();
        }));
}

void Applier::ask_for_snapshot() {
    if (!is_stopped_ && listener_.on_snapshot_wanted) listener_.on_snapshot_wanted();
}

void Applier::notify_batches(const storage::ReadResult& result) {
    is_blocked_ = false;
    const Bytes bytes = result.batches.flatten();
    if (bytes.empty()) {
        return failed_(
            {.subject = log_.path(),
             .detail = fmt::format("committed record at offset {} is missing", applied_)});
    }
    for (std::size_t at = 0; at < bytes.size();) {
        const auto batch = protocol::BatchView::read(bytes.view().subspan(at));
        if (!batch) return failed_({.subject = log_.path(), .detail = "invalid batch in the log"});
        // A damaged batch stops the node: one changed bit can turn the Deny of an ACL into an
        // Allow.
        if (!batch->is_crc_right()) return failed_(log_.wrong_crc(batch->base_offset()));
        const std::size_t size = batch->size();
        if (batch->next_offset() > applied_) {
            applied_ = batch->next_offset();
            if (listener_.on_batch) {
                listener_.on_batch({batch->base_offset(),
                                    batch->next_offset(),
                                    batch->leader_epoch(),
                                    bytes.slice(at, size)});
            }
        }
        at += size;
    }
    progressed_();
    // The next part is a new task, so that a long log does not block the reactor.
    schedule();
}

}  // namespace glasslog::raft
