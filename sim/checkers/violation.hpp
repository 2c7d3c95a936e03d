#pragma once

// The reasons why a run fails.

#include "core/base/time.hpp"
#include "sim/specification/evidence.hpp"

#include <string>

namespace glasslog::sim {

// A property does not hold. An extension and the invariants of a machine
// count as properties here, although they are not in the catalogue.
struct Violation {
    std::string name;      // as the scenario names it: "replication-sound"
    std::string property;  // the one that does not hold: "replicas-equal"
    Evidence evidence;
    Instant at;
    bool is_expected = false;
    bool is_named = false;  // a line of the scenario has `name`

    // The text of the evidence, after the property if `name` stands for several.
    std::string text() const;

    trace::kinds::InvariantViolated event() const;
};

// One reason why a run fails: a violation, a false condition, or a wait without an end.
struct Problem {
    std::string text;
    std::int64_t line = 0;  // in the scenario; 0: no single line

    // All runs that fail for this reason have the same name: "expected lost(p1) == 0". If it is
    // empty, `text` is the name.
    std::string name = {};
    std::string property = {};  // empty if the problem is not a violation
    Affected affected = {};
    std::optional<Phrase> summary = {};  // for the window, which shows `text` without one
    bool is_damage = false;              // see FalseMeaning

    // Returns "line 9: expected …".
    std::string text_with_line() const;

    trace::kinds::Verdict verdict() const;
};

}  // namespace glasslog::sim
