// The report of a run as text and as JSON; see run.hpp.

#include "core/base/text/json.hpp"
#include "sim/run/run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

namespace glasslog::sim {
namespace {

// A brief report omits the random faults if there are more than this.
constexpr std::ptrdiff_t brief_random_faults_max = 10;

const char* word(RunCode code) {
    switch (code) {
        case RunCode::holds:
            return "holds";
        case RunCode::violated:
            return "violated";
        case RunCode::diverged:
            return "diverged";
        case RunCode::false_green:
            return "inconclusive";
        case RunCode::refused:
            return "cannot be simulated";
    }
    return "";
}

}  // namespace

std::string report_text(const RunReport& report, Detail detail) {
    std::string out = fmt::format("{} (seed {})\n",
                                  report.title.empty() ? "The scenario" : report.title,
                                  report.seed);
    out += fmt::format("  {}: {}\n", word(report.code), report.verdict);
    if (report.code == RunCode::refused) return out;
    for (std::size_t i = 1; i < report.problems.size(); ++i)
        out += fmt::format("  also: {}\n", report.problems[i]);
    for (const Violation& violation : report.violations) {
        if (!violation.is_expected) continue;
        out += fmt::format("  violated, as expected: {}: {}\n", violation.name, violation.text());
    }
    for (const Violation& violation : report.side_effects)
        out += fmt::format("  violated with it: {}: {}\n", violation.name, violation.text());
    if (report.breach) out += fmt::format("  wild: {}\n", report.breach->text());
    out += properties_text(report.properties, detail) + chaos_text(report.chaos);
    for (const Mark& mark : report.marks)
        out += fmt::format("  sometimes {}: {}reached\n", mark.text, mark.is_reached ? "" : "not ");
    for (const Measurement& one : report.measurements) {
        std::string text = "its first condition never held";
        if (one.began) text = fmt::format("it began at {}, and did not end", *one.began);
        if (one.time) text = fmt::format("{}, from {}", *one.time, *one.began);
        out += fmt::format("  measure {}: {}\n", one.name, text);
    }
    const bool lists_random_faults =
        detail == Detail::full ||
        std::ranges::count(report.are_random, true) <= brief_random_faults_max;
    for (std::size_t i = 0; i < report.faults.size(); ++i) {
        if (report.are_random[i] && !lists_random_faults) continue;
        out += fmt::format("  {} {}: had an effect {} time{}\n",
                           report.faults[i].injected_at,
                           report.fault_texts[i],
                           report.faults[i].effects,
                           report.faults[i].effects == 1 ? "" : "s");
    }
    for (const std::string& problem : report.unread_trace)
        out += fmt::format("  the trace is incomplete: {}\n", problem);
    return out + fmt::format(
                     "  {} simulated, {} events, {} records produced, {} acked, {} consumed, "
                     "hash {:016x}\n",
                     report.simulated,
                     report.event_count,
                     report.produced,
                     report.acked,
                     report.consumed,
                     report.hash);
}

std::string report_json(const RunReport& report) {
    const auto violation_json = [](const Violation& violation) {
        return JsonObject()
            .text("property", violation.name)
            .text("text", violation.text())
            .value("at_ns", violation.at.nanoseconds())
            .done();
    };
    const auto mark_json = [](const auto& mark) {
        return JsonObject().text("mark", mark.text).value("is_reached", mark.is_reached).done();
    };
    const auto measurement_json = [](const Measurement& one) {
        JsonObject json;
        json.text("name", one.name);
        if (one.began) json.value("began_ns", (*one.began - Instant()).nanoseconds());
        if (one.time) json.value("time_ns", one.time->nanoseconds());
        return json.done();
    };
    std::vector<std::string> faults;
    for (std::size_t i = 0; i < report.faults.size(); ++i) {
        JsonObject fault;
        fault.text("fault", report.fault_texts[i])
            .value("at_ns", report.faults[i].injected_at.nanoseconds())
            .value("effects", report.faults[i].effects);
        if (report.are_random[i]) fault.text("random", kind_of(report.faults[i].fault).name);
        faults.push_back(fault.done());
    }
    return JsonObject()
        .text("title", report.title)
        .value("seed", report.seed)
        .value("code", static_cast<int>(report.code))
        .text("outcome", report.code == RunCode::refused ? "refused" : word(report.code))
        .text("verdict", report.verdict)
        .json("problems", json_array(report.problems, json_string))
        .json("violations", json_array(report.violations, violation_json))
        .json("side_effects", json_array(report.side_effects, violation_json))
        .json("properties", properties_json(report.properties))
        .json("chaos", chaos_json(report.chaos))
        .value("runs_without_promises", report.breach ? 1 : 0)
        .json("sometimes", json_array(report.marks, mark_json))
        .json("measures", json_array(report.measurements, measurement_json))
        .json("faults", json_array(faults))
        .value("simulated_ns", report.simulated.nanoseconds())
        .value("events", report.event_count)
        .value("produced", report.produced)
        .value("acked", report.acked)
        .value("consumed", report.consumed)
        .text("hash", fmt::format("{:016x}", report.hash))
        .done();
}

}  // namespace glasslog::sim
