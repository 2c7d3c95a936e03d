#pragma once

// The lines of a parsed scenario that state what must hold. The grammar:
// docs/reference/scenario-language.md.

#include "sim/language/steps.hpp"

namespace glasslog::sim {

// Demands a property of sim/specification even where Kafka does not promise it. The run must also
// exercise it.
struct Always {
    std::string name;
    TextPlace place;
    std::string subject;  // the only partition or load that is checked; empty: all
    std::string unless;   // an event after which this line no longer counts; may be empty
};

// Switches a property off, which no other line can do.
struct Waiver {
    std::string name;
    TextPlace place;
    std::string reason;  // never empty
};

// Something that a campaign must reach in at least one run: an event, or else a condition.
struct Sometimes {
    std::string event;
    std::string node;  // where the event happens: "b1" or "{L}"; empty: anywhere
    Condition condition;
};

// Must be true at some moment from `from` to `from + within`.
struct Eventually {
    Duration within;
    Duration from;
    Condition condition;
    std::string equal_partition;  // in place of a condition: all its replicas are equal
    TextPlace place;
};

// The time from the first moment at which `from` holds to the first one after it at which `to`
// holds.
struct Measure {
    std::string name;
    Condition from;
    Condition to;
};

// Inverts a check: the scenario passes only if this check fails.
struct ExpectViolation {
    std::string name;
    TextPlace place;
    std::string load;  // the load that must have the anomaly; empty: any
};

// Checked at the end, after all faults are healed and the logs are read.
struct ExpectCondition {
    Condition condition;
    TextPlace place;
};

using Expect = std::variant<ExpectViolation, ExpectCondition>;

}  // namespace glasslog::sim
