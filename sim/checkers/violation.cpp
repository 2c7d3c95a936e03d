#include "sim/checkers/violation.hpp"

#include <fmt/format.h>

namespace glasslog::sim {
namespace {

std::string packed_summary(const std::optional<Phrase>& summary) {
    return summary ? summary->packed() : std::string();
}

}  // namespace

std::string Violation::text() const {
    return name == property ? evidence.text : property + ": " + evidence.text;
}

trace::kinds::InvariantViolated Violation::event() const {
    return {name, text(), property, packed_summary(evidence.summary), evidence.affected};
}

std::string Problem::text_with_line() const {
    return line == 0 ? text : fmt::format("line {}: {}", line, text);
}

// The line is left out: the trace has the printed scenario, whose lines have other numbers, and
// must replay from it.
trace::kinds::Verdict Problem::verdict() const {
    return {false, text, property, packed_summary(summary), affected, is_damage};
}

}  // namespace glasslog::sim
