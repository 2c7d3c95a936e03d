#include "cli/node/verify/findings.hpp"

#include <fmt/format.h>

namespace glasslog::cli {

std::string offsets_text(Offset from, Offset end) {
    if (end <= from) return fmt::format("offsets from {} on", from);
    if (end == from + 1) return fmt::format("offset {}", from);
    return fmt::format("offsets {} to {}", from, end - 1);
}

std::string finding_text(const VerifyFinding& finding) {
    std::string text = finding.subject;
    if (finding.replica != no_node) text += fmt::format(" on node {}", finding.replica);
    if (finding.from != no_offset) text += ": " + offsets_text(finding.from, finding.end);
    return text + ": " + finding.reason;
}

}  // namespace glasslog::cli
