// The report of a run as text and as JSON; see run.hpp.

#include "core/base/text/json.hpp"
#include "sim/run/run.hpp"

#include <fmt/format.h>

#include <iterator>

namespace glasslog::sim {
namespace {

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
    }
    return "";
}

}  // namespace

std::string report_text(const RunReport& report) {
    std::string out = fmt::format("{} (seed {})\n",
                                  report.title.empty() ? "The scenario" : report.title,
                                  report.seed);
    out += fmt::format("  {}: {}\n", word(report.code), report.verdict);
    for (std::size_t i = 1; i < report.problems.size(); ++i)
        out += fmt::format("  also: {}\n", report.problems[i]);
    for (const Violation& violation : report.violations) {
        if (!violation.is_expected) continue;
        out += fmt::format("  violated, as expected: {}: {}\n", violation.name, violation.text());
    }
    for (const Mark& mark : report.marks)
        out += fmt::format("  sometimes {}: {}reached\n", mark.text, mark.is_reached ? "" : "not ");
    for (std::size_t i = 0; i < report.faults.size(); ++i) {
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
    std::string out = fmt::format(
        "{{\"title\":{},\"seed\":{},\"code\":{},\"outcome\":\"{}\","
        "\"verdict\":{},\"problems\":[",
        json_string(report.title),
        report.seed,
        static_cast<int>(report.code),
        word(report.code),
        json_string(report.verdict));
    for (std::size_t i = 0; i < report.problems.size(); ++i)
        out += (i > 0 ? "," : "") + json_string(report.problems[i]);
    out += "],\"violations\":[";
    for (std::size_t i = 0; i < report.violations.size(); ++i) {
        const Violation& violation = report.violations[i];
        // Scripts that were written for older versions read the name under another key.
        out += fmt::format("{0}{{\"property\":{1},\"promise\":{1},\"text\":{2},\"at_ns\":{3}}}",
                           i > 0 ? "," : "",
                           json_string(violation.name),
                           json_string(violation.text()),
                           violation.at.nanoseconds());
    }
    out += "],\"sometimes\":[";
    for (std::size_t i = 0; i < report.marks.size(); ++i) {
        out += fmt::format("{}{{\"mark\":{},\"is_reached\":{}}}",
                           i > 0 ? "," : "",
                           json_string(report.marks[i].text),
                           report.marks[i].is_reached);
    }
    out += "],\"faults\":[";
    for (std::size_t i = 0; i < report.faults.size(); ++i) {
        const std::string kind =
            report.are_random[i]
                ? fmt::format(",\"random\":\"{}\"", kind_of(report.faults[i].fault).name)
                : "";
        out += fmt::format("{}{{\"fault\":{},\"at_ns\":{},\"effects\":{}{}}}",
                           i > 0 ? "," : "",
                           json_string(report.fault_texts[i]),
                           report.faults[i].injected_at.nanoseconds(),
                           report.faults[i].effects,
                           kind);
    }
    return out + fmt::format(
                     "],\"simulated_ns\":{},\"events\":{},\"produced\":{},\"acked\":{},"
                     "\"consumed\":{},\"hash\":\"{:016x}\"}}",
                     report.simulated.nanoseconds(),
                     report.event_count,
                     report.produced,
                     report.acked,
                     report.consumed,
                     report.hash);
}

}  // namespace glasslog::sim
