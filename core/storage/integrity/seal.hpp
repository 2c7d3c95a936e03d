#pragma once

// The seal of a log is a file that says what the other files of its folder must contain. Kafka's
// formats have no checksum for base offsets, leader epochs and indexes, and nothing in them shows
// that a segment is missing or has lost its end. The seal supplies all this.
//
// It is a text of lines, each with a CRC-32C of itself and all lines before it:
//
//   seal 1 3 7Tn0LJ1hQ2mYlWx3u8kq5A 2b9f1c07     version, further lines of the head, topic id
//   start 0 0 0 5d1e88a2                         first segment, log start, encoded gaps_below
//   epoch 0 0 90c4e7b3
//   segment 0 104 1047904 …
//   synced 131 0e6a41fd
//
// The head is written atomically, and further lines are appended. A line only ever adds a claim
// that is already true, so a seal that has lost its last lines is weaker, but not wrong. To
// withdraw a claim, as before a truncation, the file is replaced.
//
// The name ends like that of a deleted file, so Apache Kafka removes it when it opens the log. A
// seal therefore never describes files that Kafka has changed.

#include "core/base/bytes.hpp"
#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/base/ids.hpp"
#include "core/base/uuid.hpp"
#include "core/log/epoch_cache.hpp"
#include "core/log/producer_state.hpp"
#include "core/storage/names.hpp"
#include "core/storage/segment/segment.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace glasslog::storage {

inline constexpr std::string_view seal_file_name = "seal.deleted";

// The size and the CRC-32C of a small file. A missing file counts as empty.
struct FileSum {
    std::uint64_t size_bytes = 0;
    std::uint32_t crc = 0;

    friend bool operator==(const FileSum&, const FileSum&) = default;
};

FileSum sum_of(ByteView content);

// Describes the durable files of one segment.
struct SegmentClaim {
    Offset base;
    Offset end;  // after its last batch
    std::uint64_t log_bytes = 0;
    TimestampOffset largest = {};
    FileSum offset_index = {};
    FileSum time_index = {};
    FileSum txn_index = {};
    bool is_compacted = false;  // compaction has written it, or its offsets have gaps
    bool has_snapshot = false;  // there is a producer snapshot at `end`

    // `kind` is one of the three indexes.
    const FileSum& sum_for(SegmentFile kind) const;

    friend bool operator==(const SegmentClaim&, const SegmentClaim&) = default;
};

// Describes a segment whose files have all entries of `indexes`.
SegmentClaim claim_for(const Segment& segment, const SegmentIndexes& indexes);

// A seal with this first_base claims nothing. It stands while all files of a log are replaced.
inline constexpr Offset withdrawn_base{INT64_MAX};

// As gaps_below, it allows gaps in all segments.
inline constexpr Offset any_segment{INT64_MAX};

// The first offsets of the transactions that began before the first segment, and did not end there.
using OpenTransactions = std::map<ProducerId, Offset>;

struct Seal {
    Uuid topic_id;                            // zero if it is unknown
    Offset first_base{0};                     // no segment from this offset on was deleted
    Offset log_start{0};                      // the log start is at least this
    Offset gaps_below{0};                     // see allows_gaps_in()
    bool has_first_snapshot = false;          // there is a producer snapshot at first_base
    OpenTransactions open_transactions = {};  // only a tiered log has them
    log::EpochCache epochs;
    std::optional<FileSum> epoch_file;        // after a crash, leader-epoch-checkpoint can be newer
    std::map<Offset, SegmentClaim> segments;  // sealed ones, by base offset
    Offset synced_end{0};
    std::optional<SegmentClaim> closed;  // the active segment, if nothing was claimed after a close

    // True if the batches of a segment without a claim may leave gaps in the offsets. A flipped bit
    // in the base offset of its last batch then passes for a gap, so the bound stays below the
    // active segment unless that has a gap itself.
    bool allows_gaps_in(Offset base) const { return base < gaps_below; }

    void allow_gaps_in(Offset base) { gaps_below = std::max(gaps_below, base + 1); }

    // Removes the claim of a segment whose files are about to change, but remembers its gaps.
    void withdraw(Offset base);

    friend bool operator==(const Seal&, const Seal&) = default;
};

// The seal repeats this part of the first snapshot. If that file were damaged, a replay would
// otherwise not connect an abort with its records in the store, and consumers would receive them.
// `state` is that at the log end. Committed transactions are left out.
OpenTransactions open_transactions_of(const auto& segments, const log::ProducerState& state) {
    OpenTransactions open;
    const auto claim = [&](ProducerId id, Offset start) {
        if (start != no_offset && start < segments.front().base) open[id] = start;
    };
    for (const auto& [id, producer] : state.producers())
        claim(id, producer.transaction_start);
    for (const Segment& segment : segments) {
        for (const log::AbortedTransaction& aborted : segment.aborted)
            claim(aborted.producer_id, aborted.first_offset);
    }
    return open;
}

// Returns a whole file, which consists of a head. `crc` becomes that of its last line.
std::string encode_seal(const Seal& seal, std::uint32_t& crc);

struct DecodedSeal {
    Seal seal;
    bool has_broken_end = false;  // an appended line is torn or damaged; it ends the seal
    std::size_t line_count = 0;
    std::uint32_t crc = 0;  // the last line has it
};

// Fails if the head is damaged.
Expected<DecodedSeal, DecodeError> decode_seal(ByteView text);

// These return a line to append. `crc` is that of the previous line, and becomes that of this one.
std::string epoch_line(const log::EpochStart& epoch, std::uint32_t& crc);
std::string epoch_file_line(const FileSum& sum, std::uint32_t& crc);
std::string segment_line(const SegmentClaim& claim, std::uint32_t& crc);
std::string closed_line(const SegmentClaim& claim, std::uint32_t& crc);
std::string synced_line(Offset end, std::uint32_t& crc);

}  // namespace glasslog::storage
