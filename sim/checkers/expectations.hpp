#pragma once

// Expectations: checks the `always` and `expect` lines of a scenario, during the run and at its
// end.

#include "sim/checkers/condition_evaluator.hpp"
#include "sim/history/history.hpp"
#include "sim/language/scenario.hpp"
#include "sim/properties/replication/high_watermark_sound.hpp"
#include "sim/properties/replication/log_contiguous.hpp"
#include "sim/properties/violation.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace glasslog::sim {

class Expectations {
public:
    // One `expect`, after it was checked.
    struct Checked {
        std::string text;
        bool is_met = false;
    };

    Expectations(const Scenario& scenario, const History& history)
        : scenario_(scenario), history_(history) {}

    // True if an `always` or `expect violation` line has this promise.
    bool is_named(const std::string& promise) const;

    // True if an `expect violation` line has it.
    bool is_expected_broken(const std::string& promise) const;

    // --- while it runs
    void see(NodeId node, const trace::AnyKind& kind);
    void see_consumers();

    // Called if a theorem about the quorum or the replicas is violated (quorum_checks.hpp,
    // replica_checks.hpp, liveness_checks.hpp).
    void see_broken(const std::string& promise, const std::string& text);

    // The same for exactly this name, whatever group it belongs to.
    void violate(const std::string& promise, const std::string& text);

    // Called if an invariant of a state machine is violated (machine_checks.hpp). No scenario can
    // expect this.
    void see_broken_rule(const std::string& invariants, const std::string& text);

    // Called if an extension reports a violation. Its `use` line demands it.
    void see_extension(const std::string& name, const std::string& text);

    // An event has happened that `always … unless` can name.
    void see_excuse(std::string_view event) { excuses_.emplace(event); }

    void problem(std::string text) { problems_.push_back(std::move(text)); }

    void on_violation(UniqueFunction<void(const Violation&)> callback) {
        on_violation_ = std::move(callback);
    }

    void on_now(UniqueFunction<Instant()> now) { now_ = std::move(now); }

    // --- at the end. unread: why the logs could not be read.
    void conclude(const std::optional<std::string>& unread,
                  const std::map<std::string, std::int64_t>& bound,
                  const ConditionEvaluator& conditions);

    const std::vector<std::string>& problems() const { return problems_; }

    const std::vector<Violation>& violations() const { return violations_; }

    const std::vector<Checked>& checked() const { return checked_; }

    // The verdict of a run without problems: the list of checks that passed.
    std::string summary() const;

private:
    void note_result(const std::string& text, bool is_met, const std::string& why);
    bool is_expected(const std::string& promise, const std::string& text) const;
    bool is_demanded(const std::string& promise, const std::string& text) const;
    const Violation* find(const std::string& promise,
                          bool is_expected,
                          const std::string& prefix = "") const;

    const Scenario& scenario_;
    const History& history_;
    LogContiguous log_contiguous_;
    HighWatermarkSound high_watermark_sound_;
    std::set<std::string> excuses_;
    std::vector<Violation> violations_;  // the first of each promise; if expected, of each load
    std::vector<std::string> problems_;
    std::vector<Checked> checked_;
    UniqueFunction<void(const Violation&)> on_violation_;
    UniqueFunction<Instant()> now_;
};

}  // namespace glasslog::sim
