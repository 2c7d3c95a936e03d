#pragma once

// EpochCache holds the start offset of each leader epoch of a partition. Followers and consumers
// ask for the end offset of an epoch to detect that a log was truncated (KIP-101, KIP-279,
// KIP-320).
//
//   epoch 0        epoch 3      epoch 4
//   |0 ......... 11|12 ..... 19|20 ... log end        entries (0,0) (3,12) (4,20)
//
// Entries are strictly increasing in epoch and in start offset. An epoch without records (1, 2
// above) has no entry. docs/explanation/storage.md, "Leader epochs".

#include "core/base/bytes.hpp"
#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/base/ids.hpp"

#include <optional>
#include <span>
#include <string>
#include <vector>

namespace glasslog::log {

struct EpochStart {
    LeaderEpoch epoch;
    Offset start;  // the first offset of the epoch: the log end when it began

    friend auto operator<=>(const EpochStart&, const EpochStart&) = default;
};

// An unknown end is (no_leader_epoch, no_offset).
struct EpochEnd {
    LeaderEpoch epoch = no_leader_epoch;
    Offset end = no_offset;  // exclusive

    friend auto operator<=>(const EpochEnd&, const EpochEnd&) = default;
};

class EpochCache {
public:
    EpochCache() = default;

    // Records that `epoch` starts at `start`; both are >= 0. Removes all entries with an epoch >=
    // `epoch` or a start >= `start`, then appends the new entry. Has no effect if `epoch` is the
    // latest epoch and its entry starts at or before `start`. Returns true if the entries changed,
    // and leader-epoch-checkpoint must be written. Called for each appended batch, and when a
    // replica becomes leader.
    bool assign(LeaderEpoch epoch, Offset start);

    // Called when the log is truncated to `end`. Removes the entries that start at or after `end`.
    // Returns true if the entries changed.
    bool truncate_from_end(Offset end);

    // Called when the log start advances to `log_start`. Removes the entries of epochs that end at
    // or before `log_start`; the epoch that contains `log_start` now starts there. Returns true if
    // the entries changed.
    bool truncate_from_start(Offset log_start);

    // The end offset of `epoch` in a log with the log end `log_end`:
    // - for the latest epoch: (epoch, log_end);
    // - for -1, or an epoch above the latest: unknown;
    // - otherwise with h = the first entry above `epoch` and f = the last entry not above it:
    //   (f.epoch, h.start), or (epoch, h.start) when there is no f.
    EpochEnd end_offset_for(LeaderEpoch epoch, Offset log_end) const;

    // Returns the epoch of the record at `offset`, or nothing before the first entry.
    std::optional<LeaderEpoch> epoch_at(Offset offset) const;

    std::optional<LeaderEpoch> latest() const;

    std::span<const EpochStart> entries() const { return entries_; }

    friend bool operator==(const EpochCache&, const EpochCache&) = default;

private:
    std::vector<EpochStart> entries_;
};

// The text of leader-epoch-checkpoint: version 0, the count, then one "epoch start" per line.
//   "0\n2\n0 0\n3 12\n"
std::string encode_epoch_checkpoint(const EpochCache& cache);

// Errors: another version, a wrong count, anything but decimal numbers >= 0, entries that do not
// increase. The last newline may be missing.
Expected<EpochCache, DecodeError> decode_epoch_checkpoint(ByteView text);

}  // namespace glasslog::log
