#pragma once

// ChaosCounts: what has become of the random faults of a run, or of a campaign. A fault that is due
// can be skipped, and a line whose faults are all skipped tests nothing.

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace glasslog::sim {

// Why a random fault was not injected.
enum class Skip : std::uint8_t {
    too_many,
    not_running,
    data_budget,
    no_target,
    after_end,
    too_few_left
};

struct SkipWords {
    Skip skip;
    std::string_view name;  // in JSON
    std::string_view text;
};

inline constexpr std::array skip_words{
    SkipWords{Skip::too_many, "too_many", "the node or too many others were already faulty"},
    SkipWords{Skip::not_running, "not_running", "the node was not running"},
    SkipWords{Skip::data_budget, "data_budget", "replication does not promise to survive it"},
    SkipWords{Skip::no_target, "no_target", "no node fitted"},
    SkipWords{Skip::after_end, "after_end", "the scenario had ended"},
    SkipWords{Skip::too_few_left,
              "too_few_left",
              "the other servers would lack a majority or min.insync.replicas"}};

struct ChaosCounts {
    // The injected faults of each `chaos` line, by name_of() the line.
    std::map<std::string, std::int64_t> injected;

    // The skipped faults, by the name of their kind.
    std::map<std::string, std::map<Skip, std::int64_t>> skipped;

    void add(const ChaosCounts& other);
};

// Returns a line with the sums, and one for each reason of skipped faults. It is empty without
// `chaos` lines.
std::string chaos_text(const ChaosCounts& counts);

// Returns {"injected": {LINE: N}, "skipped": {KIND: {REASON: N}}}.
std::string chaos_json(const ChaosCounts& counts);

}  // namespace glasslog::sim
