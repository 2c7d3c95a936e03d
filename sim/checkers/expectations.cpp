#include "sim/checkers/expectations.hpp"

#include "core/base/overloaded.hpp"
#include "sim/checkers/access_checks.hpp"
#include "sim/checkers/group_checks.hpp"
#include "sim/checkers/liveness_checks.hpp"
#include "sim/checkers/quorum_checks.hpp"
#include "sim/checkers/replica_checks.hpp"
#include "sim/checkers/storage_checks.hpp"
#include "sim/checkers/transaction_checks.hpp"
#include "sim/checkers/zookeeper/zookeeper_checks.hpp"
#include "sim/history/share_history.hpp"
#include "sim/language/anomaly.hpp"
#include "sim/language/parser/step_parser.hpp"
#include "sim/properties/clients/acked_records_kept.hpp"
#include "sim/properties/clients/consumed_in_order.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::sim {
namespace {

const std::string acked_kept = "acked-records-kept";
const std::string contiguous = "log-contiguous";
const std::string watermark = "high-watermark-sound";
const std::string quorum_sound = "quorum-sound";            // all theorems about the quorum
const std::string replication_sound = "replication-sound";  // all theorems about replicas
const std::string groups_sound = "groups-sound";            // all theorems about groups
const std::string queues_sound = "queues-sound";            // all theorems about share groups
const std::string tasks_sound = "tasks-sound";              // all theorems about streams groups
const std::string in_order = "consumed-in-order";

}  // namespace

const std::vector<std::string>& promise_names() {
    static const std::vector<std::string> names = [] {
        std::vector<std::string> out{acked_kept,
                                     contiguous,
                                     watermark,
                                     in_order,
                                     quorum_sound,
                                     replication_sound,
                                     groups_sound,
                                     queues_sound,
                                     tasks_sound};
        out.insert(out.end(), quorum_promises().begin(), quorum_promises().end());
        out.insert(out.end(), replica_promises().begin(), replica_promises().end());
        out.insert(out.end(), liveness_promises().begin(), liveness_promises().end());
        out.insert(out.end(), group_promises().begin(), group_promises().end());
        out.insert(out.end(), delivery_promises().begin(), delivery_promises().end());
        out.insert(out.end(), queue_promises().begin(), queue_promises().end());
        out.insert(out.end(), task_promises().begin(), task_promises().end());
        out.insert(out.end(), work_promises().begin(), work_promises().end());
        out.insert(out.end(), storage_promises().begin(), storage_promises().end());
        out.insert(out.end(), transaction_promises().begin(), transaction_promises().end());
        out.insert(out.end(), zookeeper_promises().begin(), zookeeper_promises().end());
        out.emplace_back(acls_respected);
        return out;
    }();
    return names;
}

const Violation* Expectations::find(const std::string& promise,
                                    bool is_expected,
                                    const std::string& prefix) const {
    const auto found = std::ranges::find_if(violations_, [&](const Violation& one) {
        return one.promise == promise && one.is_expected == is_expected &&
               one.text.starts_with(prefix);
    });
    return found == violations_.end() ? nullptr : &*found;
}

bool Expectations::is_named(const std::string& promise) const {
    return is_expected_broken(promise) ||
           std::ranges::find(scenario_.always, promise, &Always::name) != scenario_.always.end();
}

bool Expectations::is_expected(const std::string& promise, const std::string& text) const {
    return std::ranges::any_of(scenario_.expects, [&](const Expect& expect) {
        const auto* const violation = std::get_if<ExpectViolation>(&expect);
        return violation != nullptr && violation->name == promise &&
               (violation->load.empty() || text.starts_with(violation->load + ":"));
    });
}

// The text of a violation begins with its partition or load, if it has one.
bool Expectations::is_demanded(const std::string& promise, const std::string& text) const {
    return std::ranges::any_of(scenario_.always, [&](const Always& always) {
        return always.name == promise && !excuses_.contains(always.unless) &&
               (always.subject.empty() || text.starts_with(always.subject + ":"));
    });
}

void Expectations::violate(const std::string& promise, const std::string& text) {
    const bool is_awaited = is_expected(promise, text);
    if (!is_awaited && !is_demanded(promise, text)) return;
    const std::string load = jepsen::is_anomaly(promise) ? text.substr(0, text.find(':') + 1) : "";
    if (find(promise, is_awaited, is_awaited ? load : "") != nullptr) return;
    violations_.push_back({promise, text, now_(), is_awaited});
    on_violation_(violations_.back());
}

void Expectations::see_extension(const std::string& name, const std::string& text) {
    if (find(name, false) != nullptr) return;
    see_broken_rule(name, text);
    on_violation_(violations_.back());
}

void Expectations::see(NodeId node, const trace::AnyKind& kind) {
    if (const auto text = log_contiguous_.see(node, kind)) violate(contiguous, *text);
    if (const auto text = high_watermark_sound_.see(node, kind)) violate(watermark, *text);
}

void Expectations::see_consumers() {
    if (const auto text = consumed_in_order(history_)) violate(in_order, *text);
}

void Expectations::see_broken(const std::string& promise, const std::string& text) {
    violate(promise, text);
    if (std::ranges::count(replica_promises(), promise) > 0)
        violate(replication_sound, promise + ": " + text);
    if (std::ranges::count(group_promises(), promise) > 0)
        violate(groups_sound, promise + ": " + text);
    if (std::ranges::count(queue_promises(), promise) > 0)
        violate(queues_sound, promise + ": " + text);
    if (std::ranges::count(task_promises(), promise) > 0)
        violate(tasks_sound, promise + ": " + text);
    if (std::ranges::count(quorum_promises(), promise) > 0)
        violate(quorum_sound, promise + ": " + text);
}

void Expectations::see_broken_rule(const std::string& invariants, const std::string& text) {
    violations_.push_back({invariants, text, now_(), false});
    problem(fmt::format("{} violated at {}: {}", invariants, now_(), text));
}

bool Expectations::is_expected_broken(const std::string& promise) const {
    return std::ranges::any_of(scenario_.expects, [&](const Expect& expect) {
        const auto* const violation = std::get_if<ExpectViolation>(&expect);
        return violation != nullptr && violation->name == promise;
    });
}

void Expectations::note_result(const std::string& text, bool is_met, const std::string& why) {
    checked_.push_back({text, is_met});
    if (!is_met) problem(why);
}

void Expectations::conclude(const std::optional<std::string>& unread,
                            const std::map<std::string, std::int64_t>& bound,
                            const ConditionEvaluator& conditions) {
    if (unread) {
        problem(*unread);
    } else {
        if (const auto text = acked_records_kept(history_)) violate(acked_kept, *text);
        if (const auto text = consumed_is_in_log(history_)) violate(in_order, *text);
    }
    for (const Always& always : scenario_.always) {
        const Violation* const violation = find(always.name, false);
        if (violation == nullptr) continue;
        problem(fmt::format("{} violated at {}: {}", always.name, violation->at, violation->text));
    }
    for (const Expect& expect : scenario_.expects) {
        std::visit(
            overloaded{[&](const ExpectViolation& e) {
                           const bool has_load = !e.load.empty();
                           const std::string name = has_load ? e.name + " of " + e.load : e.name;
                           note_result(
                               "violation " + name,
                               find(e.name, true, has_load ? e.load + ":" : "") != nullptr,
                               fmt::format("expected a violation of {}, but there was none", name));
                       },
                       [&](const ExpectCondition& e) {
                           note_result(print(e.condition),
                                       conditions.holds(e.condition, bound),
                                       fmt::format("line {}: expected {}",
                                                   e.place.line,
                                                   conditions.why_not(e.condition, bound)));
                       }},
            expect);
    }
}

std::string Expectations::summary() const {
    std::string out;
    for (const Always& always : scenario_.always)
        out += (out.empty() ? "" : ", ") +
               (jepsen::is_anomaly(always.name) ? "no " + always.name : always.name);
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
