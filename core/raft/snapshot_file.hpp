#pragma once

// Snapshots of the metadata log in Kafka's file format: record batches with the state after all
// records below an end offset. Encodes and decodes them; no I/O, and no interpretation of records.
//
//   batch    offset  record                  kind
//   first    0       SNAPSHOT_HEADER  (3)    control
//            1, 2    KRAFT_VERSION (5), KRAFT_VOTERS (6): when kraft.version >= 1
//   more     …       metadata records        data; none in the bootstrap snapshot
//   last     last    SNAPSHOT_FOOTER  (4)    control
//
// Offsets in the file start at 0 and are independent of log offsets. All batches have the leader
// epoch in the snapshot's name. Sources: KIP-630, KIP-853; docs/explanation/controller.md.

#include "core/base/bytes.hpp"
#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/base/ids.hpp"
#include "core/protocol/messages/quorum/control_records.hpp"
#include "core/raft/types.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::raft {

// `glasslog storage format` writes this snapshot with the first voters, before a log exists. It is
// never sent to other nodes.
inline constexpr SnapshotId bootstrap_snapshot{};

// whole: ".checkpoint", complete; partial: ".checkpoint.part", being written or fetched; deleted:
// ".checkpoint.deleted", about to be removed.
enum class SnapshotFileKind : std::uint8_t { whole, partial, deleted };

struct SnapshotFileName {
    SnapshotId id;
    SnapshotFileKind kind = SnapshotFileKind::whole;

    friend bool operator==(const SnapshotFileName&, const SnapshotFileName&) = default;
};

// "00000000000000004692-0000000003.checkpoint".
std::string snapshot_file_name(const SnapshotFileName& name);

// Nothing if `name` is not the name of a snapshot file.
std::optional<SnapshotFileName> parse_snapshot_file_name(std::string_view name);

struct Snapshot {
    std::int64_t last_contained_time = 0;  // the newest included batch's time, in ms since 1970
    std::int16_t kraft_version = 0;        // 0: the voters are in configuration files
    protocol::VotersRecord voters;         // only written when kraft_version >= 1
    std::vector<Bytes> records;            // values of log records, in order

    friend bool operator==(const Snapshot&, const Snapshot&) = default;
};

// Options for encode_snapshot().
struct SnapshotWriting {
    LeaderEpoch epoch{0};                    // the epoch in the snapshot's id
    std::int64_t written_at = 0;             // milliseconds since 1970
    std::size_t batch_bytes_max = 8U << 20;  // a larger record gets its own batch
};

// The batches of the file, in order.
std::vector<Bytes> encode_snapshot(const Snapshot& snapshot, const SnapshotWriting& how);

// Maximum sizes for decode_snapshot(): of the file, and of each batch after decompression.
struct SnapshotLimits {
    std::size_t file_bytes_max = std::size_t{1} << 30;
    std::size_t batch_content_max = 64U << 20;
};

// Decodes the content of a whole file. Errors, each with its position: invalid batch, wrong CRC,
// gap between offsets, wrong leader epoch, records not in the order above, missing header or
// footer, bytes after the footer, record without a value, limit exceeded.
Expected<Snapshot, DecodeError> decode_snapshot(const Bytes& file,
                                                LeaderEpoch epoch,
                                                const SnapshotLimits& limits = {});

}  // namespace glasslog::raft
