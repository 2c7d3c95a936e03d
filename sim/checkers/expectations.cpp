#include "sim/checkers/expectations.hpp"

#include "sim/language/parser/step_parser.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::sim {
namespace {

Problem problem_of(const Violation& violation) {
    return {
        .text =
            fmt::format("{} violated at {}: {}", violation.name, violation.at, violation.text()),
        .property = violation.property,
        .affected = violation.evidence.affected,
        .summary = violation.evidence.summary};
}

}  // namespace

const Violation* Expectations::find(std::string_view name,
                                    bool is_expected,
                                    std::string_view client) const {
    const auto found = std::ranges::find_if(violations_, [&](const Violation& one) {
        return one.name == name && one.is_expected == is_expected &&
               (client.empty() || one.evidence.affected.client == client);
    });
    return found == violations_.end() ? nullptr : &*found;
}

bool Expectations::is_named(const Property& property) const {
    return is_expected_broken(property) ||
           std::ranges::any_of(scenario_.always,
                               [&](const Always& always) { return always.name == property.name; });
}

bool Expectations::names_any(const PropertySubject& subject) const {
    return std::ranges::any_of(subject.properties,
                               [this](const Property* one) { return is_named(*one); });
}

bool Expectations::names_part_of(const Property& whole) const {
    return std::ranges::any_of(properties_of(Simulation::scenario), [&](const Property* one) {
        return (one == &whole || one->part_of == &whole) && is_named(*one);
    });
}

bool Expectations::is_expected_broken(const Property& property) const {
    return std::ranges::any_of(scenario_.expects, [&](const Expect& expect) {
        const auto* const violation = std::get_if<ExpectViolation>(&expect);
        return violation != nullptr && violation->name == property.name;
    });
}

bool Expectations::is_expected(const Property& name, const Affected& affected) const {
    return std::ranges::any_of(scenario_.expects, [&](const Expect& expect) {
        const auto* const violation = std::get_if<ExpectViolation>(&expect);
        return violation != nullptr && violation->name == name.name &&
               (violation->load.empty() || violation->load == affected.client);
    });
}

bool Expectations::is_demanded(const Property& name, const Affected& affected) const {
    return std::ranges::any_of(scenario_.always, [&](const Always& always) {
        const bool has_subject = always.subject.empty() || always.subject == affected.partition ||
                                 always.subject == affected.client;
        return always.name == name.name && has_subject && !excuses_.contains(always.unless);
    });
}

void Expectations::report(const Property& property, const Evidence& evidence) {
    count_as(property, property, evidence);
    if (property.part_of != nullptr) count_as(*property.part_of, property, evidence);
}

Reporter Expectations::reporter() {
    return Reporter(
        [this](const Property& one, const Evidence& evidence) { report(one, evidence); });
}

void Expectations::count_as(const Property& name,
                            const Property& property,
                            const Evidence& evidence) {
    const bool is_awaited = is_expected(name, evidence.affected);
    if (!is_awaited && !is_demanded(name, evidence.affected)) return;
    // A scenario can expect the same anomaly of several loads.
    const bool is_per_load = is_awaited && is_anomaly(name.name);
    if (find(name.name, is_awaited, is_per_load ? evidence.affected.client : "") != nullptr) return;
    Violation violation{std::string(name.name),
                        std::string(property.name),
                        evidence,
                        now_(),
                        is_awaited};
    if (!evidence.summary) violation.evidence.summary = Phrase{property.violated, {}};
    on_violation_(violations_.emplace_back(std::move(violation)));
}

const Violation& Expectations::see_broken_rule(const std::string& invariants,
                                               const Evidence& evidence) {
    violations_.push_back({invariants, invariants, evidence, now_(), false});
    problem(problem_of(violations_.back()));
    return violations_.back();
}

void Expectations::see_extension(const std::string& name, const Evidence& evidence) {
    if (find(name, false) == nullptr) on_violation_(see_broken_rule(name, evidence));
}

void Expectations::check(const ExpectViolation& expect) {
    const std::string name = expect.load.empty() ? expect.name : expect.name + " of " + expect.load;
    const bool is_met = find(expect.name, true, expect.load) != nullptr;
    checked_.push_back({"violation " + name, is_met});
    if (is_met) return;
    const Phrase summary = phrase("expected a violation of %1, but there was none", name);
    problem(
        {.text = summary.text(), .name = "expected a violation of " + name, .summary = summary});
}

void Expectations::check(const ExpectCondition& expect, const std::optional<Mismatch>& mismatch) {
    if (!mismatch) return checked_.push_back({.text = print(expect.condition), .is_met = true});
    checked_.push_back({.text = print(expect.condition),
                        .is_met = false,
                        .comparison = mismatch->comparison,
                        .summary = mismatch->meaning.packed(),
                        .affected = mismatch->affected,
                        .found = mismatch->found,
                        .wanted = mismatch->wanted});
    see_mismatch(expect.place, *mismatch);
}

void Expectations::see_mismatch(TextPlace place, const Mismatch& mismatch) {
    problem({.text = "expected " + mismatch.text(),
             .line = place.line,
             .name = "expected " + mismatch.comparison,
             .affected = mismatch.affected,
             .summary = mismatch.meaning,
             .is_damage = mismatch.is_damage});
}

void Expectations::conclude(const std::map<std::string, std::int64_t>& bound,
                            const ConditionEvaluator& conditions) {
    for (const Always& always : scenario_.always) {
        if (const Violation* const violation = find(always.name, false))
            problem(problem_of(*violation));
    }
    for (const Expect& expect : scenario_.expects) {
        if (const auto* const violation = std::get_if<ExpectViolation>(&expect)) {
            check(*violation);
        } else {
            const auto& wanted = std::get<ExpectCondition>(expect);
            check(wanted, conditions.mismatch(wanted.condition, bound));
        }
    }
}

std::string Expectations::summary() const {
    std::string out;
    for (const Always& always : scenario_.always)
        out += (out.empty() ? "" : ", ") +
               (is_anomaly(always.name) ? "no " + always.name : always.name);
    const std::size_t met = checked_.size();
    if (met > 0) {
        out += fmt::format("{}{} expectation{} met",
                           out.empty() ? "" : ", ",
                           met,
                           met == 1 ? "" : "s");
    }
    return out.empty() ? "the scenario was completed" : out;
}

}  // namespace glasslog::sim
