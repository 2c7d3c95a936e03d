#include "sim/specification/property_result.hpp"

#include "core/base/text/json.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::sim {
namespace {

// A campaign breaks dozens of properties as Kafka allows, which would bury its failures.
constexpr std::ptrdiff_t brief_allowed_max = 5;

// The standings in the order of a report, with their words.
struct StandingTitle {
    Standing standing;
    std::string_view words;
};

constexpr std::array standing_titles{StandingTitle{Standing::held, "held"},
                                     StandingTitle{Standing::violated, "violated"},
                                     StandingTitle{Standing::allowed, "broken as Kafka allows"},
                                     StandingTitle{Standing::waived, "waived"},
                                     StandingTitle{Standing::never_exercised, "never exercised"},
                                     StandingTitle{Standing::not_applicable, "not applicable"}};

std::string comparisons_text(std::int64_t count) {
    return fmt::format("{} comparison{}", count, count == 1 ? "" : "s");
}

// Returns a text such as "31 held in 9120 comparisons", or nothing if no property has the standing.
std::string standing_sum(std::span<const PropertyResult> results, const StandingTitle& title) {
    std::int64_t count = 0;
    std::int64_t comparisons = 0;
    for (const PropertyResult& result : results) {
        if (result.standing != title.standing || result.is_sum) continue;
        ++count;
        comparisons += result.comparisons;
    }
    if (count == 0) return {};
    const std::string text = fmt::format("{} {}", count, title.words);
    return title.standing == Standing::held ? text + " in " + comparisons_text(comparisons) : text;
}

std::string result_line(const PropertyResult& result, const StandingTitle& title) {
    std::string line = fmt::format("    {}: {}", result.property->name, title.words);
    if (result.comparisons > 0) line += ", " + comparisons_text(result.comparisons);
    if (!result.reason.empty()) line += ": " + result.reason;
    return line + "\n";
}

}  // namespace

void add_results(std::vector<PropertyResult>& sums, std::span<const PropertyResult> results) {
    for (const PropertyResult& result : results) {
        const auto sum = std::ranges::find(sums, result.property, &PropertyResult::property);
        if (sum == sums.end()) {
            sums.push_back(result);
            continue;
        }
        sum->comparisons += result.comparisons;
        sum->is_named |= result.is_named;
        // The smaller reason wins, so that the order of the runs does not matter.
        const bool is_same = result.standing == sum->standing;
        if (is_same ? result.reason >= sum->reason : result.standing < sum->standing) continue;
        sum->standing = result.standing;
        sum->reason = result.reason;
    }
}

std::string properties_text(std::span<const PropertyResult> results, Detail detail) {
    std::string sums;
    std::string lines;
    const bool are_few_allowed =
        std::ranges::count(results, Standing::allowed, &PropertyResult::standing) <=
        brief_allowed_max;
    for (const StandingTitle& title : standing_titles) {
        if (const std::string sum = standing_sum(results, title); !sum.empty())
            sums += (sums.empty() ? "" : ", ") + sum;
        const bool is_listed = detail == Detail::full || title.standing == Standing::waived ||
                               (title.standing == Standing::allowed && are_few_allowed);
        for (const PropertyResult& result : results) {
            if (is_listed && result.standing == title.standing) lines += result_line(result, title);
        }
    }
    return sums.empty() ? "" : fmt::format("  properties: {}\n{}", sums, lines);
}

std::string properties_json(std::span<const PropertyResult> results) {
    JsonObject all;
    for (const PropertyResult& result : results) {
        JsonObject one;
        one.text("standing", standing_names.at(static_cast<std::size_t>(result.standing)));
        if (result.comparisons > 0) one.value("comparisons", result.comparisons);
        if (!result.reason.empty()) one.text("reason", result.reason);
        if (result.is_named) one.value("is_named", true);
        if (result.is_sum) one.value("is_sum", true);
        all.json(result.property->name, one.done());
    }
    return all.done();
}

}  // namespace glasslog::sim
