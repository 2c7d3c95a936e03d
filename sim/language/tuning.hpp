#pragma once

// The options that several kinds of loads share, written as key=value in a `load` line or a `set`
// step. One row of the table in tuning.cpp says all about an option. The parser, the printer, the
// fuzzer and the shrinker derive from these rows.

#include "core/base/expected.hpp"
#include "core/base/text/phrase.hpp"
#include "core/base/time.hpp"

#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::sim {

struct LoadSpec;

enum class BatchCodec : std::uint8_t { unset, none, gzip, snappy, lz4, zstd };

constexpr auto spellings(BatchCodec) {
    return std::array{"", "none", "gzip", "snappy", "lz4", "zstd"};
}

enum class SubscribeBy : std::uint8_t { unset, name, pattern };

constexpr auto spellings(SubscribeBy) {
    return std::array{"", "name", "pattern"};
}

// Which records have a timestamp.
enum class Timestamps : std::uint8_t { unset, all, some, none };

constexpr auto spellings(Timestamps) {
    return std::array{"", "all", "some", "none"};
}

// unset, an empty word, a zero and a time of zero leave the load as it is without the option.
struct Tuning {
    std::string versions;  // one of client_releases(), or random_versions
    BatchCodec compression = BatchCodec::unset;
    SubscribeBy subscribe = SubscribeBy::unset;
    Timestamps timestamps = Timestamps::unset;
    std::int64_t batch_bytes = 0;
    std::int64_t size_bytes_max = 0;
    std::int64_t burst_count = 0;
    std::int64_t fetch_bytes_max = 0;  // for one partition
    std::int64_t fetch_bytes_min = 0;
    std::int64_t decoy_weight = 0;
    Duration active;  // between two pauses; zero means as long as a pause
    Duration pause;
    Duration time_shift;
    Duration time_jitter;

    bool operator==(const Tuning&) const = default;
};

// The releases of Kafka whose clients a load can imitate, the oldest first.
inline constexpr std::string_view client_releases[]{"2.1", "2.4", "2.8", "3.3", "3.9"};

// With this word, each start of a load draws the highest version of each request.
inline constexpr std::string_view random_versions = "random";

// The loads that accept an option.
enum class Audience : std::uint8_t {
    kafka_clients,
    producers,
    writers,       // producers, members that write, streams members, and the models
    fetchers,      // consumers, members, and the models
    subscribers,   // members, except those of streams groups
    applications,  // producers, consumers, members and workers
};

// A closed range of numbers, or of milliseconds.
struct NumberRange {
    std::int64_t low = 0;
    std::int64_t high = 0;
};

// A field that is one of a few words. The empty word leaves it unset.
struct TuningWord {
    std::span<const char* const> choices;
    std::string_view (*get)(const Tuning& tuning);
    void (*set)(Tuning& tuning, std::string_view word);
};

// Exactly one of `word`, `count` and `time` is set.
struct TuningOption {
    std::string_view key;
    Audience audience = Audience::kafka_clients;
    const TuningWord* word = nullptr;
    std::int64_t Tuning::* count = nullptr;
    Duration Tuning::* time = nullptr;
    NumberRange legal = {};
    NumberRange drawn = {};  // the part of `legal` that matters in a run of seconds
};

std::span<const TuningOption> tuning_options();

// Returns null for an unknown key.
const TuningOption* find_tuning_option(std::string_view key);

bool fits(const TuningOption& option, const LoadSpec& load);

// The error says what was expected.
Expected<void, Phrase> set_tuning(const TuningOption& option, std::string_view text, Tuning& into);
void clear_tuning(const TuningOption& option, Tuning& into);

// Prints each option that is set as " key=value".
std::string print(const Tuning& tuning);

}  // namespace glasslog::sim
