#include "sim/search/failure.hpp"

#include "core/base/text/parse.hpp"
#include "sim/language/anomaly.hpp"
#include "sim/language/parser/step_parser.hpp"

#include <algorithm>

namespace glasslog::sim {
namespace {

Failure failure_of(const Violation& violation) {
    Failure failure{violation.promise, violation.text, violation.at};
    for (;;) {
        const std::string inner = failure.text.substr(0, failure.text.find(": "));
        const bool is_name =
            std::ranges::count(promise_names(), inner) > 0 || jepsen::is_anomaly(inner);
        if (inner == failure.text || !is_name) return failure;
        failure.name = inner;
        failure.text.erase(0, inner.size() + 2);
    }
}

// "line 9: expected lost(p1) == 0, but the left side was 3" is "expected lost(p1) == 0".
std::string problem_name(std::string_view text) {
    if (text.starts_with("line ")) text.remove_prefix(text.find(": ") + 2);
    const std::size_t values = text.find(", but ");
    return std::string(text.substr(0, values != text.npos ? values : text.find(": ")));
}

}  // namespace

std::optional<Failure> first_failure(const RunReport& report) {
    if (report.code != RunCode::violated) return std::nullopt;
    const auto first = std::ranges::find(report.violations, false, &Violation::is_expected);
    if (first != report.violations.end()) return failure_of(*first);
    return Failure{problem_name(report.verdict), report.verdict, std::nullopt};
}

// A failed assertion prints "core/log/epoch_cache.cpp:12: CHECK failed: a < b (7, 5)".
Failure abort_failure(std::string_view output, const std::string& status) {
    for (const std::string_view line : split_list(output, '\n')) {
        const std::size_t end = line.find(": CHECK failed: ");
        if (end == line.npos) continue;
        const std::string_view place = line.substr(0, end);
        return {"the assertion at " + std::string(place.substr(place.rfind('/') + 1)),
                std::string(line.substr(end + 2)),
                std::nullopt};
    }
    return {"a crash of the simulator", "its process " + status, std::nullopt};
}

std::size_t other_problem_count(const RunReport& report) {
    return static_cast<std::size_t>(std::ranges::count_if(report.problems, [](const auto& text) {
        return text.find(" violated at ") == std::string::npos;
    }));
}

}  // namespace glasslog::sim
