#pragma once

// Narration, faults and checks of a scenario; the node of the event is -1.

#include "core/base/ids.hpp"
#include "core/protocol/codec/walk.hpp"
#include "core/trace/kinds/kind.hpp"

#include <cstdint>
#include <string>

namespace glasslog::trace::kinds {

// Narration, English and Portuguese; `pt` may be empty.
struct Said {
    static constexpr KindFacts kind{140, "said", Level::state};

    std::string en;
    std::string pt;

    static void walk(auto& self, auto& w) {
        w.field("en", self.en);
        w.field("pt", self.pt);
    }
};

// text: the fault as a line of the scenario language, "crash b1 power".
struct FaultInjected {
    static constexpr KindFacts kind{141, "fault_injected", Level::state};

    std::string text;

    static void walk(auto& self, auto& w) { w.field("text", self.text); }
};

// What a violation or a failed check is about, as far as it is known. Empty fields do not apply.
struct Affected {
    std::string partition = {};  // "orders-0"
    Offset offset = no_offset;   // of the record in question
    std::string group = {};
    std::string client = {};
    std::int64_t lost_count = 0;  // acknowledged records of `client`; the first was at `offset`

    static void walk(auto& self, auto& w) {
        w.field("partition", self.partition, protocol::tagged(2));
        w.field("offset", self.offset, protocol::tagged(3));
        w.field("group", self.group, protocol::tagged(4));
        w.field("client", self.client, protocol::tagged(5));
        w.field("lost_count", self.lost_count, protocol::tagged(6));
    }

    friend bool operator==(const Affected&, const Affected&) = default;
};

// A property does not hold. Older traces have only `name` and `text`: read it with violation_in().
struct InvariantViolated {
    static constexpr KindFacts kind{142, "invariant_violated", Level::state};

    std::string name;           // as the scenario names it: "replication-sound"
    std::string text;           // all details, in English
    std::string property = {};  // the one that does not hold: "replicas-equal"
    std::string summary = {};   // a packed Phrase; may be empty
    Affected affected = {};

    static void walk(auto& self, auto& w) {
        w.field("name", self.name);
        w.field("text", self.text);
        w.field("property", self.property, protocol::tagged(0));
        w.field("summary", self.summary, protocol::tagged(1));
        Affected::walk(self.affected, w);
    }
};

// One `expect` of the scenario was evaluated.
struct Expectation {
    static constexpr KindFacts kind{143, "expectation", Level::state};

    std::string text;
    bool is_met = false;

    static void walk(auto& self, auto& w) {
        w.field("text", self.text);
        w.field("is_met", self.is_met);
    }
};

// The result of a run. The tagged fields describe the first reason why it has failed.
struct Verdict {
    static constexpr KindFacts kind{144, "verdict", Level::state};

    bool is_held = false;
    std::string text;           // all details, in English
    std::string property = {};  // empty if the reason is not a violation
    std::string summary = {};   // a packed Phrase; may be empty
    Affected affected = {};

    static void walk(auto& self, auto& w) {
        w.field("is_held", self.is_held);
        w.field("text", self.text);
        w.field("property", self.property, protocol::tagged(0));
        w.field("summary", self.summary, protocol::tagged(1));
        Affected::walk(self.affected, w);
    }
};

// A run of `sim serve` reached the time that was requested.
struct TimeReached {
    static constexpr KindFacts kind{145, "time_reached", Level::state};

    static void walk(auto& /*self*/, auto& /*w*/) {}
};

}  // namespace glasslog::trace::kinds
