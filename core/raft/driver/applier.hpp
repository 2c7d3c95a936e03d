#pragma once

// Applier: passes the committed log to the listener of a ReplicatedLog, beginning with the newest
// snapshot, and notifies it when this node becomes leader or stops being leader. The listener
// receives all records of earlier epochs before on_leadership.

#include "core/raft/driver/metadata_log.hpp"
#include "core/raft/driver/replicated_log.hpp"
#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"

#include <optional>

namespace glasslog::raft {

class Applier {
public:
    struct Leadership {
        LeaderEpoch epoch;
        Offset epoch_start;  // offset of the LeaderChange record

        friend bool operator==(const Leadership&, const Leadership&) = default;
    };

    Applier(const runtime::Runtime& runtime, MetadataLog& log) : runtime_(runtime), log_(log) {}

    void start(LogListener listener);

    // `report` is called once, if the log cannot be read.
    void on_failure(UniqueFunction<void(IoError)> report) { failed_ = std::move(report); }

    // `report` is called when applied() has advanced.
    void on_progress(UniqueFunction<void()> report) { progressed_ = std::move(report); }

    // All records below `upto` are committed.
    void commit(Offset upto);

    // A snapshot has replaced the log; the listener receives it if it is behind.
    void snapshot_installed();

    // leadership: the epoch in which this node is leader; nullopt if it is not leader.
    void lead(std::optional<Leadership> leadership);

    void stop();

    void fail(const IoError& error);

    // The listener has received all records below.
    Offset applied() const { return applied_; }

    // True while the next records are damaged on the disk. They are read again at intervals.
    bool is_blocked() const { return is_blocked_; }

    // Asks the listener to call take_snapshot(). Called in a task of its own.
    void ask_for_snapshot();

    // True while this node leads the epoch of the last on_leadership.
    bool is_active() const {
        return notified_epoch_ && leadership_ && notified_epoch_ == leadership_->epoch;
    }

private:
    void schedule();
    void advance();
    void notify_leadership_lost();
    void notify_leadership();
    void load_snapshot();
    void read_committed();
    void wait_for_repair();
    void notify_batches(const storage::ReadResult& result);

    const runtime::Runtime& runtime_;
    MetadataLog& log_;
    LogListener listener_;
    UniqueFunction<void(IoError)> failed_;
    UniqueFunction<void()> progressed_;
    Offset committed_{0};
    Offset applied_{0};
    std::optional<Leadership> leadership_;
    std::optional<LeaderEpoch> notified_epoch_;
    bool is_scheduled_ = false;  // advance() is posted
    bool is_reading_ = false;    // advance() is posted after the read
    bool is_blocked_ = false;
    bool is_stopped_ = false;
    runtime::Timer pause_timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::raft
