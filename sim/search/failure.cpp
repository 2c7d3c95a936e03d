#include "sim/search/failure.hpp"

#include "core/base/check.hpp"
#include "core/base/text/parse.hpp"

#include <algorithm>

namespace glasslog::sim {

std::optional<Failure> first_failure(const RunReport& report) {
    if (report.code != RunCode::violated) return std::nullopt;
    auto first = std::ranges::find_if(report.violations, [](const Violation& violation) {
        return violation.is_named && !violation.is_expected;
    });
    if (first == report.violations.end())
        first = std::ranges::find(report.violations, false, &Violation::is_expected);
    if (first != report.violations.end()) {
        const Evidence& evidence = first->evidence;
        const std::string variant = evidence.variant.empty() ? "" : " (" + evidence.variant + ")";
        return Failure{first->property + variant, evidence.text, first->at, evidence.affected};
    }
    const Problem& problem = report.other_problems.front();
    return Failure{problem.name.empty() ? problem.text : problem.name,
                   problem.text_with_line(),
                   std::nullopt,
                   problem.affected};
}

// A failed assertion prints "core/log/epoch_cache.cpp:12: CHECK failed: a < b (7, 5)".
Failure abort_failure(std::string_view output, const std::string& status) {
    const std::string mark = fmt::format(": {}: ", check_failed_mark);
    for (const std::string_view line : split_list(output, '\n')) {
        const std::size_t end = line.find(mark);
        if (end == line.npos) continue;
        const std::string_view place = line.substr(0, end);
        return {"the assertion at " + std::string(place.substr(place.rfind('/') + 1)),
                std::string(line.substr(end + 2)),
                std::nullopt};
    }
    return {"a crash of the simulator", "its process " + status, std::nullopt};
}

}  // namespace glasslog::sim
