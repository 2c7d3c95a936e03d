#pragma once

// Expectations: checks the `always` and `expect` lines of a scenario, during the run and at its
// end.

#include "sim/checkers/conditions/condition_evaluator.hpp"
#include "sim/checkers/violation.hpp"
#include "sim/language/scenario.hpp"
#include "sim/specification/catalogue.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace glasslog::sim {

class Expectations {
public:
    explicit Expectations(const Scenario& scenario) : scenario_(scenario) {}

    // True if an `always` or `expect violation` line has this property.
    bool is_named(const Property& property) const;

    // True if such a line has any property of this subject.
    bool names_any(const PropertySubject& subject) const;

    // True if such a line has `whole`, or a property that is a part of it.
    bool names_part_of(const Property& whole) const;

    // True if an `expect violation` line has it.
    bool is_expected_broken(const Property& property) const;

    // --- while it runs

    // The violation counts for the property itself, and for the one that it is a part of.
    void report(const Property& property, const Evidence& evidence);

    // Returns a Reporter that calls report().
    Reporter reporter();

    // A violation of `property` counts for the lines that have `name`, and for no others.
    void count_as(const Property& name, const Property& property, const Evidence& evidence);

    // Called if an invariant of a state machine is violated (machine_checks.hpp). No scenario can
    // expect this.
    const Violation& see_broken_rule(const std::string& invariants, const Evidence& evidence);

    // Called if an extension reports a violation. Its `use` line demands it.
    void see_extension(const std::string& name, const Evidence& evidence);

    // An event has happened that `always … unless` can name.
    void see_excuse(std::string_view event) { excuses_.emplace(event); }

    void problem(Problem reason) { problems_.push_back(std::move(reason)); }

    // Called if the condition of an `expect` or a `check` is false.
    void see_mismatch(TextPlace place, const Mismatch& mismatch);

    void on_violation(UniqueFunction<void(const Violation&)> callback) {
        on_violation_ = std::move(callback);
    }

    void on_now(UniqueFunction<Instant()> now) { now_ = std::move(now); }

    // --- at the end

    void conclude(const std::map<std::string, std::int64_t>& bound,
                  const ConditionEvaluator& conditions);

    const std::vector<Problem>& problems() const { return problems_; }

    const std::vector<Violation>& violations() const { return violations_; }

    // Returns one event for each `expect`, after conclude().
    const std::vector<trace::kinds::Expectation>& checked() const { return checked_; }

    // The verdict of a run without problems: the list of checks that passed.
    std::string summary() const;

private:
    void check(const ExpectViolation& expect);
    void check(const ExpectCondition& expect, const std::optional<Mismatch>& mismatch);
    bool is_expected(const Property& name, const Affected& affected) const;
    bool is_demanded(const Property& name, const Affected& affected) const;

    // client: if not empty, the violation must affect it.
    const Violation* find(std::string_view name,
                          bool is_expected,
                          std::string_view client = {}) const;

    const Scenario& scenario_;
    std::set<std::string> excuses_;
    std::vector<Violation> violations_;  // the first for each name and expected load
    std::vector<Problem> problems_;
    std::vector<trace::kinds::Expectation> checked_;
    UniqueFunction<void(const Violation&)> on_violation_;
    UniqueFunction<Instant()> now_;
};

}  // namespace glasslog::sim
