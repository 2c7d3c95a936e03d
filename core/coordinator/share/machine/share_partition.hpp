#pragma once

// SharePartition: the machine for the records of one partition and one share group, on the leader
// of the partition. It lends records to sessions, and notes what becomes of each.
//
//             acquire          accept
//   available ───────> acquired ─────> acknowledged
//       ^─────────────────┤
//     release, timeout    └─────────> archiving ──> archived
//                    reject, or the    (only while a dead letter is due)
//                    delivery limit
//
// Only the records between two offsets need a state:
//
//   finished │ available, acquired, archiving or finished │ never delivered
//            └ start                                      └ end
//
// It must never happen that a record is skipped, that two sessions hold it at once on this leader,
// or that a later leader delivers it after its acceptance was confirmed. These rules prevent it:
// - Only available records are acquired (available_in), and only the holder of a lock can
//   acknowledge (acknowledge).
// - The start passes only finished records (advance_start), and is stored before the first delivery
//   (ShareLeader::choose_start).
// - A change counts here at once, but is confirmed only when the share coordinator has committed it
//   (ShareLeader::acknowledge). If that fails, the machine is dropped and loaded again.
// - A dead letter is written only after `archiving` is stored (due_letters), and the record is
//   archived only afterwards (finish_letters).
//
// Sources: KIP-932, KIP-1206 (strict limit), KIP-1222 (renew), KIP-1191 (dead letters);
// docs/explanation/share-groups.md.

#include "core/base/time.hpp"
#include "core/config/settings/share_groups.hpp"
#include "core/coordinator/group/machine/rules.hpp"
#include "core/coordinator/share/machine/progress.hpp"
#include "core/protocol/errors.hpp"

#include <optional>
#include <span>
#include <utility>

namespace glasslog::coordinator::share {

// Identifies a share session, uniquely among all reactors of a broker.
using SessionId = Strong<struct ShareSessionTag, std::uint64_t>;

struct LockLimits {
    Duration lock_duration = settings::group_share_record_lock_duration.default_value;
    std::int64_t delivery_count_max = settings::group_share_delivery_count_limit.default_value;
    // Limits end - start, apart from offsets without records.
    std::int64_t lock_count_max = settings::group_share_partition_max_record_locks.default_value;
    ShareMistake mistake = ShareMistake::none;
    bool has_dead_letters = false;
};

// `owner` and `lock_end` have a meaning only while the record is acquired.
struct InFlight {
    Delivery delivery;
    SessionId owner = {};
    Instant lock_end = {};

    friend bool operator==(const InFlight&, const InFlight&) = default;
};

// A batch of the log. It is hidden if it is a marker, is empty, or has aborted records that the
// group does not read.
struct LogBatch {
    OffsetRange range;
    bool is_hidden = false;
};

// The result of a read of the log at the offset `from`, and who may have how much of it. A strict
// offer never yields more than `record_count_max` records; any other completes its last batch.
struct Offer {
    SessionId session;
    Offset from;
    std::span<const LogBatch> batches;
    std::int64_t record_count_max = 0;
    bool is_strict = false;
};

struct Acquired {
    OffsetRange range;
    std::int16_t delivery_count = 0;

    friend bool operator==(const Acquired&, const Acquired&) = default;
};

// The numbers are those on the wire. With `gap`, a member reports that the offset has no record.
enum class AcknowledgeType : std::int8_t { gap, accept, release, reject, renew };

struct Acknowledgement {
    OffsetRange range;
    AcknowledgeType type = AcknowledgeType::accept;
};

// Records that are archiving. If they are not rejected, they have reached the delivery limit.
struct DeadLetters {
    OffsetRange range;
    std::int16_t delivery_count = 0;
    bool is_rejected = false;

    friend bool operator==(const DeadLetters&, const DeadLetters&) = default;
};

class SharePartition {
public:
    using Change = OffsetRanges<InFlight>::Piece;

    struct State {
        Offset start;
        Offset end;
        OffsetRanges<InFlight> records;  // all of [start, end)
    };

    // `stored` must have a start. Locks are not stored, so records that were acquired are
    // available.
    SharePartition(const Progress& stored, const LockLimits& limits);

    void set_limits(const LockLimits& limits) { limits_ = limits; }

    // Locks records for the session, and returns them in order. Offsets without a visible record
    // are archived.
    std::vector<Acquired> acquire(const Offer& offer, Instant now);

    // Applies all acknowledgements or none; they must be in order, and must not overlap. Fails with
    // INVALID_RECORD_STATE if the session does not hold a record, and with INVALID_REQUEST if a
    // record was never delivered. Records below the start are ignored.
    protocol::WireError acknowledge(SessionId session,
                                    std::span<const Acknowledgement> acknowledgements,
                                    Instant now);

    // Both release records. The delivery stays counted.
    void end_session(SessionId session);
    void expire_locks(Instant now);

    // Archives the available records below the start of the log.
    void follow_log_start(Offset log_start);

    // Returns what has changed since the last call, for the share coordinator, or nullopt.
    std::optional<Progress> take_unwritten();

    // Notes that everything that take_unwritten() has returned is committed.
    void confirm_writes() { confirmed_count_ = write_count_; }

    // Returns the records whose state `archiving` is stored, in order. Their dead letters may be
    // written.
    std::vector<DeadLetters> due_letters() const;

    // Archives the records in `range` that waited for their dead letters.
    void finish_letters(const OffsetRange& range);

    // Returns all changes since the last call, including locks, for the trace.
    std::vector<Change> take_changes() { return std::exchange(changes_, {}); }

    // Returns where the next read begins, or nullopt while the limit of locks is reached.
    std::optional<Offset> next_offset() const;

    // The earliest end of a lock.
    Instant wake_at() const;

    // The finished records from the start on, up to INT32_MAX.
    std::int32_t finished_count() const;

    bool has_unwritten() const {
        return is_start_unwritten_ || !unwritten_.deliveries.pieces().empty();
    }

    const State& state() const { return state_; }

private:
    struct Letter {
        std::int16_t delivery_count = 0;
        bool is_rejected = false;
        std::uint64_t write = 0;  // the number of the write that stores `archiving`, from 1

        friend bool operator==(const Letter&, const Letter&) = default;
    };

    bool acquire_batch(const Offer& offer,
                       const OffsetRange& batch,
                       Instant now,
                       std::vector<Acquired>& acquired);
    std::vector<Change> available_in(OffsetRange range) const;
    std::optional<std::int64_t> suspect_count_max(const Delivery& delivery,
                                                  const OffsetRange& batch) const;
    void archive_available(const OffsetRange& range);
    void release(const Change& locked);
    void give_up(const Change& locked, bool is_rejected);
    void change(const OffsetRange& range, const InFlight& to);
    void advance_start();

    LockLimits limits_;
    State state_;
    Progress unwritten_;
    bool is_start_unwritten_ = false;
    std::vector<Change> changes_;
    OffsetRanges<Letter> letters_;  // for each record that is archiving
    std::uint64_t write_count_ = 0;
    std::uint64_t confirmed_count_ = 0;
};

// One step of the machine, for the simulator to check.
struct PartitionStep {
    const ShareKey& key;
    const SharePartition::State& before;
    const SharePartition::State& after;
};

// Both return the name of a violated invariant, or nullopt.
std::optional<std::string_view> check_invariants(const SharePartition::State& state);
std::optional<std::string_view> check_step(const SharePartition::State& before,
                                           const SharePartition::State& after);

}  // namespace glasslog::coordinator::share
