#pragma once

// The file `quorum-memory` lies in the data directory, beside the folder of the metadata log. It
// says what this folder must contain, so a node notices that it has lost the whole folder, or a
// snapshot. It also keeps a loss across restarts. Apache Kafka ignores the file, and nothing that
// Kafka does to the folder makes it wrong. It has the format of a snapshot.

#include "core/base/bytes.hpp"
#include "core/raft/options.hpp"
#include "core/storage/integrity/seal.hpp"

#include <optional>
#include <string_view>

namespace glasslog::raft {

inline constexpr std::string_view quorum_memory_file_name = "quorum-memory";

// Nothing in a snapshot file names its end offset, so only the sum shows that it is not an older
// one.
struct SnapshotSum {
    SnapshotId id;
    storage::FileSum sum;

    friend bool operator==(const SnapshotSum&, const SnapshotSum&) = default;
};

struct QuorumMemory {
    std::int64_t write_count = 0;
    Uuid directory;
    QuorumState state;
    Offset committed_end{0};              // the records below were committed, and once durable here
    std::optional<SnapshotSum> snapshot;  // the newest
    bool has_bootstrap_snapshot = false;  // Kafka removes it when it has a newer one
    VotersAt voters;                      // the newest; empty with kraft.version 0
    NodeId partner = no_node;             // see Loss
    std::optional<LogTail> lost;

    Loss loss_of(LogTail tail) const { return {tail, partner, committed_end}; }

    friend bool operator==(const QuorumMemory&, const QuorumMemory&) = default;
};

Bytes encode_quorum_memory(const QuorumMemory& memory);

// Returns nothing if the content is damaged.
std::optional<QuorumMemory> decode_quorum_memory(const Bytes& content);

// Combines two states that one node has saved at different times, so that no promise is forgotten.
QuorumState later_of(const QuorumState& one, const QuorumState& other);

}  // namespace glasslog::raft
