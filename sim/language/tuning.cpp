#include "sim/language/tuning.hpp"

#include "core/base/check.hpp"
#include "core/base/text/parse.hpp"
#include "core/trace/kinds/field_types.hpp"
#include "sim/faults/duration_text.hpp"
#include "sim/language/load_options.hpp"
#include "sim/language/parser/token_reader.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

namespace glasslog::sim {
namespace {

constexpr std::int64_t hour_ms = 3'600'000;
constexpr std::int64_t year_ms = 365 * 24 * hour_ms;

constexpr auto version_words = [] {
    std::array<const char*, std::size(client_releases) + 1> words{random_versions.data()};
    for (std::size_t at = 1; at < words.size(); ++at)
        words[at] = client_releases[at - 1].data();
    return words;
}();

constexpr TuningWord versions_word{
    version_words,
    [](const Tuning& tuning) -> std::string_view { return tuning.versions; },
    [](Tuning& tuning, std::string_view word) { tuning.versions = word; }};

template <typename Enum, Enum Tuning::* Field>
constexpr TuningWord enum_word{
    std::span(trace::spellings_of<Enum>).subspan(1),
    [](const Tuning& tuning) -> std::string_view { return trace::spelling(tuning.*Field); },
    [](Tuning& tuning, std::string_view word) {
        tuning.*Field = *trace::Word<Enum>::from_text(word).value();
    }};

constexpr TuningOption tuning_table[]{
    {.key = "versions", .word = &versions_word},
    {.key = "compression",
     .audience = Audience::writers,
     .word = &enum_word<BatchCodec, &Tuning::compression>},
    {.key = "batch-bytes",
     .audience = Audience::writers,
     .count = &Tuning::batch_bytes,
     .legal = {0, record_bytes_max},
     .drawn = {1, 100'000}},
    {.key = "size-max",
     .audience = Audience::producers,
     .count = &Tuning::size_bytes_max,
     .legal = {0, record_bytes_max},
     .drawn = {100, 20'000}},
    {.key = "burst",
     .audience = Audience::producers,
     .count = &Tuning::burst_count,
     .legal = {0, 10'000},
     .drawn = {2, 50}},
    {.key = "time-shift",
     .audience = Audience::producers,
     .time = &Tuning::time_shift,
     .legal = {-year_ms, year_ms},
     .drawn = {-hour_ms, 60'000}},
    {.key = "time-jitter",
     .audience = Audience::producers,
     .time = &Tuning::time_jitter,
     .legal = {0, year_ms},
     .drawn = {1, 60'000}},
    {.key = "timestamps",
     .audience = Audience::producers,
     .word = &enum_word<Timestamps, &Tuning::timestamps>},
    {.key = "pause",
     .audience = Audience::applications,
     .time = &Tuning::pause,
     .legal = {0, 24 * hour_ms},
     .drawn = {100, 20'000}},
    {.key = "active",
     .audience = Audience::applications,
     .time = &Tuning::active,
     .legal = {0, 24 * hour_ms},
     .drawn = {500, 10'000}},
    {.key = "fetch-bytes",
     .audience = Audience::fetchers,
     .count = &Tuning::fetch_bytes_max,
     .legal = {0, INT32_MAX},
     .drawn = {1, 10'000}},
    {.key = "fetch-min-bytes",
     .audience = Audience::fetchers,
     .count = &Tuning::fetch_bytes_min,
     .legal = {0, INT32_MAX},
     .drawn = {2, 10'000}},
    {.key = "subscribe",
     .audience = Audience::subscribers,
     .word = &enum_word<SubscribeBy, &Tuning::subscribe>},
    {.key = "decoys",
     .audience = Audience::applications,
     .count = &Tuning::decoy_weight,
     .legal = {0, 1'000},
     .drawn = {1, 8}},
};

// Returns the value as it is written, or nothing if the option is not set.
std::string tuning_text(const TuningOption& option, const Tuning& tuning) {
    if (option.word != nullptr) return std::string(option.word->get(tuning));
    if (option.count != nullptr)
        return tuning.*option.count == 0 ? "" : std::to_string(tuning.*option.count);
    return tuning.*option.time == Duration() ? "" : duration_text(tuning.*option.time);
}

}  // namespace

std::span<const TuningOption> tuning_options() {
    return tuning_table;
}

const TuningOption* find_tuning_option(std::string_view key) {
    const auto* const found = std::ranges::find(tuning_table, key, &TuningOption::key);
    return found == std::end(tuning_table) ? nullptr : found;
}

bool fits(const TuningOption& option, const LoadSpec& load) {
    const auto* const member = std::get_if<MemberLoad>(&load.work);
    const bool is_producer = std::holds_alternative<ProduceLoad>(load.work);
    const bool is_fetcher = member != nullptr || std::holds_alternative<ConsumeLoad>(load.work);
    const bool is_model = std::holds_alternative<SourceLoad>(load.work) ||
                          std::holds_alternative<JobLoad>(load.work) ||
                          std::holds_alternative<RegistryLoad>(load.work);
    switch (option.audience) {
        case Audience::kafka_clients:
            return !std::holds_alternative<SessionLoad>(load.work) &&
                   !std::holds_alternative<ResourceLoad>(load.work) &&
                   !std::holds_alternative<GuestLoad>(load.work);
        case Audience::producers:
            return is_producer;
        case Audience::writers:
            return is_producer || is_model ||
                   (member != nullptr &&
                    (!member->output.empty() || member->protocol == MemberProtocol::streams));
        case Audience::fetchers:
            return is_fetcher || is_model;
        case Audience::subscribers:
            return member != nullptr && member->protocol != MemberProtocol::streams;
        case Audience::applications:
            return is_producer || is_fetcher || std::holds_alternative<WorkerLoad>(load.work);
    }
    UNREACHABLE();
}

Expected<void, Phrase> set_tuning(const TuningOption& option, std::string_view text, Tuning& into) {
    const auto [low, high] = option.legal;
    if (option.word != nullptr) {
        if (std::ranges::count(option.word->choices, text) == 0)
            return Unexpected{
                phrase("one of %1", fmt::format("{}", fmt::join(option.word->choices, ", ")))};
        option.word->set(into, text);
    } else if (option.count != nullptr) {
        const auto count = parse_number<std::int64_t>(text);
        if (!count || *count < low || *count > high)
            return Unexpected{phrase("a number from %1 to %2", low, high)};
        into.*option.count = *count;
    } else {
        const Duration shortest = Duration::milliseconds(low);
        const Duration longest = Duration::milliseconds(high);
        const std::optional<Duration> time = to_duration(text);
        if (!time || *time < shortest || *time > longest) {
            return Unexpected{
                phrase("a time from %1 to %2", duration_text(shortest), duration_text(longest))};
        }
        into.*option.time = *time;
    }
    return {};
}

void clear_tuning(const TuningOption& option, Tuning& into) {
    if (option.word != nullptr) option.word->set(into, "");
    if (option.count != nullptr) into.*option.count = 0;
    if (option.time != nullptr) into.*option.time = Duration();
}

std::string print(const Tuning& tuning) {
    std::string out;
    for (const TuningOption& option : tuning_table) {
        const std::string text = tuning_text(option, tuning);
        if (!text.empty()) out += fmt::format(" {}={}", option.key, text);
    }
    return out;
}

}  // namespace glasslog::sim
