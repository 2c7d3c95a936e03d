#pragma once

// What `glasslog verify` has found, as facts. The command makes text or JSON of them.

#include "core/base/ids.hpp"

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace glasslog::cli {

enum class FindingKind : std::uint8_t {
    damage,
    unchecked,  // a file or replica that cannot be read
    torn,       // the trace of a crash, in bytes that were never synced
    note,
};

struct VerifyFinding {
    FindingKind kind = FindingKind::damage;
    std::string subject;  // a path, or a partition
    std::string reason;
    // The offsets [from, end) are affected. An end that is not above `from` is unknown.
    Offset from = no_offset;
    Offset end = no_offset;
    NodeId replica = no_node;

    friend bool operator==(const VerifyFinding&, const VerifyFinding&) = default;
};

struct VerifyReport {
    std::vector<VerifyFinding> findings;
    std::uint64_t log_count = 0;
    std::uint64_t batch_count = 0;
    std::uint64_t bytes = 0;
    bool do_replicas_differ = false;  // no node can notice this, so none repairs it
};

// Gets the name of the log that is being read, and the totals so far.
using VerifyProgress = std::function<void(const std::string& subject, const VerifyReport& so_far)>;

// Returns "offset 7", "offsets 7 to 9", or "offsets from 7 on".
std::string offsets_text(Offset from, Offset end);

// Returns one line: "PATH: offset 7: wrong checksum at byte 700".
std::string finding_text(const VerifyFinding& finding);

}  // namespace glasslog::cli
