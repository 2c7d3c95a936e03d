#include "sim/checkers/expectations.hpp"

#include "sim/language/applicability.hpp"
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

bool has_always_line(const Scenario& scenario, const Property& name) {
    return std::ranges::count(scenario.always, name.name, &Always::name) > 0;
}

bool has_expect_line(const Scenario& scenario, const Property& name) {
    return std::ranges::any_of(scenario.expects, [&](const Expect& expect) {
        const auto* const violation = std::get_if<ExpectViolation>(&expect);
        return violation != nullptr && violation->name == name.name;
    });
}

}  // namespace

Expectations::Expectations(const Scenario& scenario, CheckScope scope)
    : scenario_(scenario), scope_(scope) {
    const auto has_line = [&](const Property* name) {
        return has_always_line(scenario, *name) || has_expect_line(scenario, *name);
    };
    for (const Property* const one : properties_of(Simulation::scenario)) {
        if (std::ranges::any_of(names_of(*one), has_line)) named_.push_back(one);
        for (const Always& always : scenario.always) {
            if (always.name == one->name && !always.subject.empty())
                records_[one].subjects[always.subject] = 0;
        }
    }
}

const Violation* Expectations::find(std::string_view name,
                                    bool is_expected,
                                    std::string_view client) const {
    const auto found = std::ranges::find_if(violations_, [&](const Violation& one) {
        return one.name == name && one.is_expected == is_expected &&
               (client.empty() || one.evidence.affected.client == client);
    });
    return found == violations_.end() ? nullptr : &*found;
}

bool Expectations::checks_any(const PropertySubject& subject) const {
    return scope_ == CheckScope::all ||
           std::ranges::find_first_of(named_, subject.properties) != named_.end();
}

std::vector<const Property*> Expectations::names_of(const Property& property) const {
    return names_for(property, scenario_.is_zookeeper_mode);
}

const Waiver* Expectations::waiver_of(const Property& property) const {
    for (const Waiver& waiver : scenario_.waivers) {
        if (std::ranges::count(names_of(property), waiver.name, &Property::name) > 0)
            return &waiver;
    }
    return nullptr;
}

bool Expectations::is_expected(const Property& name, const Affected& affected) const {
    return std::ranges::any_of(scenario_.expects, [&](const Expect& expect) {
        const auto* const violation = std::get_if<ExpectViolation>(&expect);
        return violation != nullptr && violation->name == name.name &&
               (violation->load.empty() || violation->load == affected.client);
    });
}

// A whole cannot hold if the scenario expects that one of its parts is violated. Its other parts
// are then checked as if no line had named them.
bool Expectations::is_demanded(const Property& name, const Affected& affected) const {
    const bool has_line = std::ranges::any_of(scenario_.always, [&](const Always& always) {
        const bool has_subject = always.subject.empty() || always.subject == affected.partition ||
                                 always.subject == affected.client;
        return always.name == name.name && has_subject && !excuses_.contains(always.unless);
    });
    return has_line && std::ranges::none_of(named_, [&](const Property* part) {
               return part->part_of == &name && has_expect_line(scenario_, *part);
           });
}

void Expectations::report(const Property& property, Evidence evidence) {
    if (evidence.excuse.empty() && excuse_) evidence.excuse = excuse_(property);
    bool is_counted = false;
    for (const Property* const name : names_of(property))
        is_counted |= count_as(*name, property, evidence);
    if (!is_counted && scope_ == CheckScope::all) report_unnamed(property, evidence);
}

void Expectations::report_legal(const Property& anomaly, Evidence evidence) {
    evidence.excuse = "Kafka does not rule it out";
    if (!count_as(anomaly, anomaly, evidence)) report_unnamed(anomaly, evidence);
}

Reporter Expectations::reporter() {
    return Reporter(
        [this](const Property& one, const Evidence& evidence) { report(one, evidence); },
        [this](const Property& one, std::int64_t count, std::string_view subject) {
            Record& record = records_[&one];
            record.comparisons += count;
            if (const auto named = record.subjects.find(subject); named != record.subjects.end())
                named->second += count;
        });
}

Violation Expectations::violation_of(const Property& name,
                                     const Property& property,
                                     const Evidence& evidence) {
    Violation violation{std::string(name.name), std::string(property.name), evidence, now_()};
    if (!evidence.summary) violation.evidence.summary = Phrase{property.violated, {}};
    return violation;
}

bool Expectations::count_as(const Property& name,
                            const Property& property,
                            const Evidence& evidence) {
    if (waiver_of(property) != nullptr) return false;
    const bool is_awaited = is_expected(name, evidence.affected);
    if (!is_awaited && !is_demanded(name, evidence.affected)) return false;
    Record& record = records_[&property];
    record.is_violated = true;
    record.named_partitions.insert(evidence.affected.partition);
    // A scenario can expect the same anomaly of several loads.
    const bool is_per_load = is_awaited && is_anomaly(name.name);
    if (find(name.name, is_awaited, is_per_load ? evidence.affected.client : "") != nullptr)
        return true;
    Violation& violation = violations_.emplace_back(violation_of(name, property, evidence));
    violation.is_expected = is_awaited;
    violation.is_named = true;
    on_violation_(violation);
    return true;
}

void Expectations::report_unnamed(const Property& property, const Evidence& evidence) {
    if (waiver_of(property) != nullptr || *property.not_promised != '\0') return;
    Record& record = records_[&property];
    if (!evidence.excuse.empty()) {
        if (record.allowed.empty())
            record.allowed = fmt::format("{} ({})", evidence.excuse, evidence.text);
        return;
    }
    record.is_violated = true;
    const bool may_be_side_effect = std::ranges::any_of(named_, [&](const Property* named) {
        return break_together(*named, property);
    });
    if (may_be_side_effect) {
        const bool is_known = std::ranges::any_of(pending_, [&](const auto& entry) {
            return entry.first == &property &&
                   entry.second.evidence.affected.partition == evidence.affected.partition;
        });
        if (!is_known) pending_.emplace_back(&property, violation_of(property, property, evidence));
    } else if (find(property.name, false) == nullptr) {
        on_violation_(violations_.emplace_back(violation_of(property, property, evidence)));
    }
}

// One accident cannot strike two partitions. A violation without a partition may be about any.
bool Expectations::is_side_effect(const Property& property, const Affected& affected) const {
    return std::ranges::any_of(named_, [&](const Property* named) {
        const auto record = records_.find(named);
        if (record == records_.end() || named == &property || !break_together(*named, property))
            return false;
        return std::ranges::any_of(record->second.named_partitions,
                                   [&](const std::string& partition) {
                                       return partition == affected.partition ||
                                              partition.empty() || affected.partition.empty();
                                   });
    });
}

void Expectations::decide_pending() {
    for (auto& [property, violation] : std::exchange(pending_, {})) {
        if (!is_side_effect(*property, violation.evidence.affected)) {
            if (find(violation.name, false) == nullptr)
                on_violation_(violations_.emplace_back(std::move(violation)));
        } else if (std::ranges::count(side_effects_, violation.name, &Violation::name) == 0) {
            side_effects_.push_back(std::move(violation));
        }
    }
}

const Violation& Expectations::see_broken_rule(const std::string& invariants,
                                               const Evidence& evidence) {
    violations_.push_back({invariants, invariants, evidence, now_(), false});
    problem(problem_of(violations_.back()));
    return violations_.back();
}

void Expectations::see_extension(const std::string& name, const Evidence& evidence) {
    if (find(name, false) != nullptr) return;
    see_broken_rule(name, evidence);
    violations_.back().is_named = true;
    on_violation_(violations_.back());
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
    decide_pending();
    for (const Always& always : scenario_.always) {
        const Violation* const violation = find(always.name, false);
        if (violation != nullptr && violation->is_named) problem(problem_of(*violation));
    }
    for (const Expect& expect : scenario_.expects) {
        if (const auto* const violation = std::get_if<ExpectViolation>(&expect)) {
            check(*violation);
        } else {
            const auto& wanted = std::get<ExpectCondition>(expect);
            check(wanted, conditions.mismatch(wanted.condition, bound));
        }
    }
    // What the scenario names comes first, because the first problem is the verdict.
    for (const Violation& violation : violations_) {
        if (!violation.is_named) problem(problem_of(violation));
    }
}

std::vector<PropertyResult> Expectations::results() const {
    std::map<const Property*, Record> sums = records_;
    std::set<const Property*> sum_names;
    const std::vector<const Property*> all = properties_of(Simulation::scenario);
    for (const Property* const one : all) {
        const Record own = sums[one];
        for (const Property* const name : names_of(*one)) {
            if (name == one) continue;
            sum_names.insert(name);
            sums[name].comparisons += own.comparisons;
            sums[name].is_violated |= own.is_violated;
        }
    }
    std::vector<PropertyResult> results;
    for (const Property* const one : all) {
        PropertyResult result = result_of(*one, sums[one]);
        result.is_sum = sum_names.contains(one);
        if (result.standing != Standing::waived) result.subjects = sums[one].subjects;
        if (result.is_named || !result.is_sum) results.push_back(std::move(result));
    }
    return results;
}

// A checker may have compared what the needs of a property do not foresee, so its facts come first.
PropertyResult Expectations::result_of(const Property& property, const Record& record) const {
    const bool is_named = has_always_line(scenario_, property);
    const auto result = [&](Standing standing, std::string_view reason = {}) {
        const bool has_count = standing != Standing::not_applicable && standing != Standing::waived;
        return PropertyResult{&property,
                              standing,
                              has_count ? record.comparisons : 0,
                              std::string(reason),
                              is_named};
    };
    if (const Waiver* const waiver = waiver_of(property))
        return result(Standing::waived, waiver->reason);
    if (record.is_violated) return result(Standing::violated);
    if (!record.allowed.empty()) return result(Standing::allowed, record.allowed);
    const bool is_promised = *property.not_promised == '\0';
    const bool is_checked =
        (is_promised && scope_ == CheckScope::all) || std::ranges::count(named_, &property) > 0;
    if (is_checked && record.comparisons > 0) return result(Standing::held);
    if (const auto lack = lack_for(property, scenario_))
        return result(Standing::not_applicable, lack->reason);
    if (!is_checked && !is_promised) return result(Standing::not_applicable, property.not_promised);
    return result(Standing::never_exercised);
}

std::string Expectations::summary(const std::string& limit, bool is_grave) const {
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
    if (is_grave) out += (out.empty() ? "" : ", but ") + limit;
    if (out.empty()) {
        out = "no promise was broken";
        const std::vector<PropertyResult> all = results();
        const auto allowed = std::ranges::find(all, Standing::allowed, &PropertyResult::standing);
        if (allowed != all.end()) {
            out += fmt::format(", but {}, as Kafka allows", allowed->property->violated);
        } else if (!limit.empty()) {
            out += ", but " + limit;
        }
    }
    for (const Waiver& waiver : scenario_.waivers)
        out += fmt::format("; {} is waived: {}", waiver.name, waiver.reason);
    return out;
}

}  // namespace glasslog::sim
