#pragma once

// Expectations: decides what the findings of the checkers mean for a scenario
// (docs/reference/verdicts.md). The first of these that fits a violation applies:
//
// 1. The scenario waives the property: nothing happens.
// 2. An `always` or `expect violation` line names it: it counts, even if Kafka allows it.
// 3. Kafka allows it: the report mentions it.
// 4. It is another sign of an accident that breaks a named property: the report lists it with that
//    one. Only the end of the run can tell.
// 5. The run fails.

#include "sim/checkers/conditions/condition_evaluator.hpp"
#include "sim/checkers/violation.hpp"
#include "sim/language/scenario.hpp"
#include "sim/specification/catalogue.hpp"
#include "sim/specification/property_result.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace glasslog::sim {

// Which properties a run checks.
enum class CheckScope : std::uint8_t {
    all,
    named,  // for a run without an end, because some checkers remember every record
};

class Expectations {
public:
    explicit Expectations(const Scenario& scenario, CheckScope scope = CheckScope::all);

    // True if the run needs the checker of this subject.
    bool checks_any(const PropertySubject& subject) const;

    // False if the run checks no property at all.
    bool checks_anything() const { return scope_ == CheckScope::all || !named_.empty(); }

    // `excuse` is asked about each violation that comes without one. It returns "" or an excuse.
    void on_unexcused(UniqueFunction<std::string(const Property&)> excuse) {
        excuse_ = std::move(excuse);
    }

    // --- while it runs

    void report(const Property& property, Evidence evidence);

    // Returns a Reporter that calls report(), and counts the comparisons.
    Reporter reporter();

    // Reports an anomaly that Kafka does not rule out. Only a line with its own name forbids it.
    void report_legal(const Property& anomaly, Evidence evidence);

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

    // After conclude(): the violations that only accompany one of violations().
    const std::vector<Violation>& side_effects() const { return side_effects_; }

    // Returns one event for each `expect`, after conclude().
    const std::vector<trace::kinds::Expectation>& checked() const { return checked_; }

    // Returns the standing of each property, in the order of the catalogue.
    std::vector<PropertyResult> results() const;

    // The verdict of a run without problems: what the scenario names, and what it waives.
    // `limit` says when and why the promises have ended; it is empty if they have not. Unless it is
    // grave, it stands only in a verdict that has nothing else to say.
    std::string summary(const std::string& limit, bool is_grave) const;

private:
    // What has happened to one property.
    struct Record {
        std::int64_t comparisons = 0;
        SubjectCounts subjects;
        std::set<std::string> named_partitions;  // where a line has counted a violation
        bool is_violated = false;
        std::string allowed;  // describes the first violation that Kafka allows
    };

    std::vector<const Property*> names_of(const Property& property) const;
    const Waiver* waiver_of(const Property& property) const;
    bool is_expected(const Property& name, const Affected& affected) const;
    bool is_demanded(const Property& name, const Affected& affected) const;
    Violation violation_of(const Property& name,
                           const Property& property,
                           const Evidence& evidence);

    // Counts the violation for the lines that have `name`. Returns false if none applies to it.
    bool count_as(const Property& name, const Property& property, const Evidence& evidence);
    void report_unnamed(const Property& property, const Evidence& evidence);
    bool is_side_effect(const Property& property, const Affected& affected) const;
    void decide_pending();
    void check(const ExpectViolation& expect);
    void check(const ExpectCondition& expect, const std::optional<Mismatch>& mismatch);
    PropertyResult result_of(const Property& property, const Record& record) const;

    // client: if not empty, the violation must affect it.
    const Violation* find(std::string_view name,
                          bool is_expected,
                          std::string_view client = {}) const;

    const Scenario& scenario_;
    CheckScope scope_;
    std::vector<const Property*> named_;  // by an `always` or `expect violation` line, or as a part
    std::map<const Property*, Record>
        records_;  // only for look-ups: its order is not deterministic
    std::set<std::string> excuses_;
    std::vector<Violation> violations_;  // the first for each name and expected load

    // The first violation of each property and partition that may turn out to be a side effect.
    std::vector<std::pair<const Property*, Violation>> pending_;
    std::vector<Violation> side_effects_;
    std::vector<Problem> problems_;
    std::vector<trace::kinds::Expectation> checked_;
    UniqueFunction<void(const Violation&)> on_violation_;
    UniqueFunction<std::string(const Property&)> excuse_;
    UniqueFunction<Instant()> now_;
};

}  // namespace glasslog::sim
