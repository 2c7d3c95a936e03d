#pragma once

// The narration, faults and checks of a scenario. kind.hpp explains the declarations.

#include "core/protocol/codec/walk.hpp"
#include "core/trace/kinds/kind.hpp"

namespace glasslog::trace {

// The faults that readers of a trace treat specially.
enum class FaultSort : std::uint8_t {
    other,
    crash,       // the node reports a NodeCrashed, too
    start,       // the node reports a NodeStarted, too
    pause,       // the node reports a NodePaused, too
    adjustment,  // an operator's step that does no harm by itself, such as a new setting
    disk_replaced,
    disk_restored,  // from a backup
    store,          // any fault of the object store
    eavesdropper,
    meddler,
    certificate_expired,
    certificate_renewed,
};

constexpr auto spellings(FaultSort) {
    return std::array{"other",
                      "crash",
                      "start",
                      "pause",
                      "adjustment",
                      "disk replaced",
                      "disk restored",
                      "store",
                      "eavesdropper",
                      "meddler",
                      "certificate expired",
                      "certificate renewed"};
}

}  // namespace glasslog::trace

namespace glasslog::trace::kinds {

struct Said {
    static constexpr KindFacts kind{140, "said", Level::state};
    static constexpr auto about =
        "A step of narration, in English and in Portuguese. `pt` may be empty.";

    std::string en;
    std::string pt;

    Sentence sentence() const { return tr_later("“{en}”"); }

    static void walk(auto& self, auto& w) {
        w.field("en", self.en);
        w.field("pt", self.pt);
    }
};

struct FaultInjected {
    static constexpr KindFacts kind{141, "fault_injected", Level::state};
    static constexpr auto about =
        "A fault has begun or ended, or an operator has changed the cluster. `text` is for people, "
        "such as `cut b1 | p1`. `name` is that of the fault, and `targets` are the names of what "
        "it strikes, or the numbers of the nodes of a real cluster. At the end of a fault, `ended` "
        "has the `text` with which it began.";

    std::string text;
    std::string name = {};
    NameList targets = {};
    Word<FaultSort> sort = {};
    std::string ended = {};

    bool is_end() const { return !ended.empty(); }

    Sentence sentence() const { return tr_later("fault: {text}"); }

    static void walk(auto& self, auto& w) {
        w.field("text", self.text);
        w.field("name", self.name, protocol::tagged(0));
        w.field("targets", self.targets, protocol::tagged(1));
        w.field("sort", self.sort, protocol::tagged(2));
        w.field("ended", self.ended, protocol::tagged(3));
    }
};

// What a violation or a failed check is about, as far as it is known. Empty fields do not apply.
struct Affected {
    std::string partition = {};  // "orders-0"
    Offset offset = no_offset;   // the record in question
    std::string group = {};
    std::string client = {};
    std::int64_t lost_count = 0;  // acknowledged records of `client`; the first was at `offset`

    static void walk(auto& self, auto& w) {
        w.field("partition", self.partition, protocol::tagged(2));
        w.field("offset", self.offset, protocol::tagged(3, no_offset.value()));
        w.field("group", self.group, protocol::tagged(4));
        w.field("client", self.client, protocol::tagged(5));
        w.field("lost_count", self.lost_count, protocol::tagged(6));
    }

    friend bool operator==(const Affected&, const Affected&) = default;
};

struct InvariantViolated {
    static constexpr KindFacts kind{142, "invariant_violated", Level::state};
    static constexpr auto about =
        "A `property` does not hold. `name` is how the scenario asks for it, and `text` has all "
        "details in English. `summary` is a pattern and its arguments, separated by tabs. The "
        "other fields say what is affected, as far as that is known.";

    std::string name;           // as the scenario names it: "replication-sound"
    std::string text;           // all details, in English
    std::string property = {};  // the one that does not hold: "replicas-equal"
    std::string summary = {};   // a packed Phrase
    Affected affected = {};

    Sentence sentence() const { return tr_later("✕ {summary}"); }

    static void walk(auto& self, auto& w) {
        w.field("name", self.name);
        w.field("text", self.text);
        w.field("property", self.property, protocol::tagged(0));
        w.field("summary", self.summary, protocol::tagged(1));
        Affected::walk(self.affected, w);
    }
};

struct Expectation {
    static constexpr KindFacts kind{143, "expectation", Level::state};
    static constexpr auto about =
        "An `expect` of the scenario was evaluated. If its condition is false, `comparison` is the "
        "first false part, `found` and `wanted` are the values of its two sides, and `summary` "
        "says what that means.";

    std::string text;  // as the scenario writes it: "acked(p1) > 0 and lost(p1) == 0"
    bool is_met = false;

    // These are set only if a condition is false.
    std::string comparison = {};
    std::string summary = {};  // a packed Phrase
    Affected affected = {};
    std::string found = {};   // a number, or "unknown"
    std::string wanted = {};  // empty if the right side is a set

    Sentence sentence() const {
        return is_met ? tr_later("expectation met: {text}")
                      : tr_later("expectation failed: {text}");
    }

    static void walk(auto& self, auto& w) {
        w.field("text", self.text);
        w.field("is_met", self.is_met);
        w.field("comparison", self.comparison, protocol::tagged(0));
        w.field("summary", self.summary, protocol::tagged(1));
        Affected::walk(self.affected, w);
        w.field("found", self.found, protocol::tagged(7));
        w.field("wanted", self.wanted, protocol::tagged(8));
    }
};

struct Verdict {
    static constexpr KindFacts kind{144, "verdict", Level::state};
    static constexpr auto about =
        "The run has ended with this result. The optional fields describe the first reason why "
        "it has failed, as in `invariant_violated`.";

    bool is_held = false;
    std::string text;           // all details, in English
    std::string property = {};  // empty if the reason is not a violation
    std::string summary = {};   // a packed Phrase; may be empty
    Affected affected = {};
    bool is_damage = false;  // a false condition shows that records were lost or duplicated

    Sentence sentence() const { return tr_later("verdict: {text}"); }

    static void walk(auto& self, auto& w) {
        w.field("is_held", self.is_held);
        w.field("text", self.text);
        w.field("property", self.property, protocol::tagged(0));
        w.field("summary", self.summary, protocol::tagged(1));
        Affected::walk(self.affected, w);
        w.field("is_damage", self.is_damage, protocol::tagged(7));
    }
};

struct TimeReached {
    static constexpr KindFacts kind{145, "time_reached", Level::state, Interest::routine};
    static constexpr auto about =
        "A run of `sim trace serve` has reached the time that was requested.";

    Sentence sentence() const { return tr_later("simulated up to here"); }

    static void walk(auto& /*self*/, auto& /*w*/) {}
};

struct ScenarioKinds
    : KindList<Said, FaultInjected, InvariantViolated, Expectation, Verdict, TimeReached> {
    static constexpr auto title = "Scenarios";
    static constexpr auto about = "These events have no node.";
};

}  // namespace glasslog::trace::kinds
