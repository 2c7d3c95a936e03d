#include "sim/run/chaos_counts.hpp"

#include "core/base/text/json.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::sim {
namespace {

const SkipWords& words_of(Skip skip) {
    return *std::ranges::find(skip_words, skip, &SkipWords::skip);
}

}  // namespace

void ChaosCounts::add(const ChaosCounts& other) {
    for (const auto& [line, count] : other.injected)
        injected[line] += count;
    for (const auto& [kind, reasons] : other.skipped) {
        for (const auto& [skip, count] : reasons)
            skipped[kind][skip] += count;
    }
}

std::string chaos_text(const ChaosCounts& counts) {
    if (counts.injected.empty() && counts.skipped.empty()) return {};
    std::int64_t injected = 0;
    for (const auto& [line, count] : counts.injected)
        injected += count;
    std::int64_t skipped = 0;
    std::map<Skip, std::int64_t> by_reason;
    for (const auto& [kind, reasons] : counts.skipped) {
        for (const auto& [skip, count] : reasons) {
            skipped += count;
            by_reason[skip] += count;
        }
    }
    std::string text = fmt::format("  random faults: {} injected, {} skipped\n", injected, skipped);
    for (const auto& [skip, count] : by_reason)
        text += fmt::format("    {} because {}\n", count, words_of(skip).text);
    return text;
}

std::string chaos_json(const ChaosCounts& counts) {
    JsonObject injected;
    for (const auto& [line, count] : counts.injected)
        injected.value(line, count);
    JsonObject skipped;
    for (const auto& [kind, reasons] : counts.skipped) {
        JsonObject by_reason;
        for (const auto& [skip, count] : reasons)
            by_reason.value(words_of(skip).name, count);
        skipped.json(kind, by_reason.done());
    }
    return JsonObject().json("injected", injected.done()).json("skipped", skipped.done()).done();
}

}  // namespace glasslog::sim
