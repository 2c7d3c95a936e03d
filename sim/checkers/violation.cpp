#include "sim/checkers/violation.hpp"

#include <fmt/format.h>

namespace glasslog::sim {

std::string Violation::text() const {
    return name == property ? evidence.text : property + ": " + evidence.text;
}

trace::kinds::InvariantViolated Violation::event() const {
    const Phrase summary = evidence.summary.value_or(Phrase{"%1: %2", {name, text()}});
    return {name, text(), property, summary.packed(), evidence.affected};
}

std::string Problem::text_with_line() const {
    return line == 0 ? text : fmt::format("line {}: {}", line, text);
}

// The line is left out: the trace has the printed scenario, whose lines have other numbers, and
// must replay from it.
trace::kinds::Verdict Problem::verdict() const {
    return {false, text, property, summary ? summary->packed() : "", affected, is_damage};
}

}  // namespace glasslog::sim
