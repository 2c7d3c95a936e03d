#include "sim/specification/property_result.hpp"

#include "core/base/text/json.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

// A campaign breaks dozens of properties as Kafka allows, which would bury its failures.
constexpr std::size_t brief_allowed_max = 5;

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

StandingRuns runs_with(const PropertyResult& result, Standing standing) {
    const auto found = result.runs.find(standing);
    return found == result.runs.end() ? StandingRuns() : found->second;
}

// One run with an excuse does not take from a campaign what all its other runs have shown.
bool counts_as(const PropertyResult& result, Standing standing) {
    return result.standing == standing ||
           (standing == Standing::held && result.standing == Standing::allowed &&
            result.runs.contains(Standing::held));
}

// Returns a text such as "31 held in 9120 comparisons", or nothing if no property has the standing.
std::string standing_sum(std::span<const PropertyResult> results, const StandingTitle& title) {
    std::int64_t count = 0;
    std::int64_t comparisons = 0;
    bool has_also_held = false;
    for (const PropertyResult& result : results) {
        if (!counts_as(result, title.standing) || result.is_sum) continue;
        ++count;
        comparisons += result.comparisons;
        has_also_held |= counts_as(result, Standing::held);
    }
    if (count == 0) return {};
    const std::string text = fmt::format("{} {}", count, title.words);
    if (title.standing == Standing::held) return text + " in " + comparisons_text(comparisons);
    return has_also_held ? text + " in some runs" : text;
}

// Returns a text such as "held in 95 runs, broken as Kafka allows in 1 run (seed 7)".
std::string runs_text(const PropertyResult& result) {
    std::string text;
    for (const StandingTitle& title : standing_titles) {
        const auto [count, seed] = runs_with(result, title.standing);
        if (count == 0) continue;
        if (!text.empty()) text += ", ";
        text += fmt::format("{} in {} run{}", title.words, count, count == 1 ? "" : "s");
        if (title.standing == Standing::allowed || title.standing == Standing::violated)
            text += fmt::format(" ({}seed {})", count == 1 ? "" : "first with ", seed);
    }
    return text;
}

std::string result_line(const PropertyResult& result, const StandingTitle& title) {
    const std::string words = result.runs.empty() ? std::string(title.words) : runs_text(result);
    std::string line = fmt::format("    {}: {}", result.property->name, words);
    if (result.comparisons > 0) line += ", " + comparisons_text(result.comparisons);
    for (const auto& [subject, count] : result.subjects)
        line += fmt::format(", {} of {}", count, subject);
    if (!result.reason.empty()) line += ": " + result.reason;
    return line + "\n";
}

// An excuse that has become too wide shows in a campaign as the one that most runs need.
std::vector<const PropertyResult*> briefly_allowed(std::span<const PropertyResult> results) {
    std::vector<const PropertyResult*> allowed;
    for (const PropertyResult& result : results) {
        if (result.standing == Standing::allowed) allowed.push_back(&result);
    }
    if (allowed.size() <= brief_allowed_max) return allowed;
    if (allowed.front()->runs.empty()) return {};
    std::ranges::sort(allowed, {}, [](const PropertyResult* one) {
        return std::pair(-runs_with(*one, Standing::allowed).count, one->property->name);
    });
    allowed.resize(brief_allowed_max);
    return allowed;
}

// The lowest seed and then the smaller reason win, so that the order of the runs does not matter.
void add_result(PropertyResult& sum, const PropertyResult& result) {
    const auto rank = [](const PropertyResult& one) {
        return std::pair(runs_with(one, one.standing).lowest_seed, std::string_view(one.reason));
    };
    if (result.standing == sum.standing ? rank(result) < rank(sum)
                                        : result.standing > sum.standing) {
        sum.standing = result.standing;
        sum.reason = result.reason;
    }
    sum.comparisons += result.comparisons;
    sum.is_named |= result.is_named;
    for (const auto& [subject, count] : result.subjects)
        sum.subjects[subject] += count;
    for (const auto& [standing, runs] : result.runs) {
        StandingRuns& all = sum.runs[standing];
        if (all.count == 0 || runs.lowest_seed < all.lowest_seed)
            all.lowest_seed = runs.lowest_seed;
        all.count += runs.count;
    }
}

std::string_view standing_name(Standing standing) {
    return standing_names.at(static_cast<std::size_t>(standing));
}

std::string subjects_json(const SubjectCounts& subjects) {
    JsonObject all;
    for (const auto& [subject, count] : subjects)
        all.value(subject, count);
    return all.done();
}

std::string runs_json(const PropertyResult& result) {
    JsonObject all;
    for (const auto& [standing, runs] : result.runs) {
        JsonObject one;
        one.value("count", runs.count).value("lowest_seed", runs.lowest_seed);
        all.json(standing_name(standing), one.done());
    }
    return all.done();
}

}  // namespace

std::string PropertyResult::untested_name() const {
    if (is_named && standing <= Standing::never_exercised) return std::string(property->name);
    for (const auto& [subject, count] : subjects) {
        if (count == 0) return fmt::format("{} of {}", property->name, subject);
    }
    return {};
}

void count_as_run(std::span<PropertyResult> results, std::uint64_t seed) {
    for (PropertyResult& result : results)
        result.runs = {{result.standing, {1, seed}}};
}

void add_results(std::vector<PropertyResult>& sums, std::span<const PropertyResult> results) {
    for (const PropertyResult& result : results) {
        const auto sum = std::ranges::find(sums, result.property, &PropertyResult::property);
        if (sum == sums.end()) {
            sums.push_back(result);
        } else {
            add_result(*sum, result);
        }
    }
}

std::string properties_text(std::span<const PropertyResult> results, Detail detail) {
    std::string sums;
    std::string lines;
    const std::vector<const PropertyResult*> allowed = briefly_allowed(results);
    for (const StandingTitle& title : standing_titles) {
        if (const std::string sum = standing_sum(results, title); !sum.empty())
            sums += (sums.empty() ? "" : ", ") + sum;
        const bool are_all_listed = detail == Detail::full || title.standing == Standing::waived;
        for (const PropertyResult& result : results) {
            const bool is_listed = are_all_listed || std::ranges::count(allowed, &result) > 0;
            if (is_listed && result.standing == title.standing) lines += result_line(result, title);
        }
    }
    return sums.empty() ? "" : fmt::format("  properties: {}\n{}", sums, lines);
}

std::string properties_json(std::span<const PropertyResult> results) {
    JsonObject all;
    for (const PropertyResult& result : results) {
        JsonObject one;
        one.text("standing", standing_name(result.standing));
        if (result.comparisons > 0) one.value("comparisons", result.comparisons);
        if (!result.reason.empty()) one.text("reason", result.reason);
        if (result.is_named) one.value("is_named", true);
        if (result.is_sum) one.value("is_sum", true);
        if (!result.subjects.empty()) one.json("subjects", subjects_json(result.subjects));
        if (!result.runs.empty()) one.json("runs", runs_json(result));
        all.json(result.property->name, one.done());
    }
    return all.done();
}

}  // namespace glasslog::sim
