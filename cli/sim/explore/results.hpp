#pragma once

// The results of `glasslog sim explore` and `fuzz`: one JSON line for each run
// (docs/how-to/search-for-failures.md, "Results"). Files of such lines merge, because a run counts
// once, however often it is added.

#include "cli/common/exit_code.hpp"
#include "cli/common/json.hpp"
#include "cli/sim/campaign.hpp"
#include "cli/sim/explore/breadth.hpp"
#include "cli/sim/tally.hpp"
#include "sim/search/failure.hpp"
#include "sim/search/strategy.hpp"

#include <set>

namespace glasslog::cli {

// The version of this program and a checksum of its file: "1.0.0+9f2c41d7".
std::string build_name();

// Returns the name for commands in hints: "glasslog", or that of a program with extensions.
std::string program_name();

// The RunKey::strategy of a run whose scenario was generated.
inline constexpr std::string_view generated_strategy = "fuzz";

// Two runs with the same key have the same events.
struct RunKey {
    std::string build;
    std::string scenario_hash;  // a hash of its printed text
    std::string strategy;       // never "portfolio"
    std::uint64_t seed = 0;

    friend auto operator<=>(const RunKey&, const RunKey&) = default;
};

// `--part 2/5`: every fifth run, beginning with the second.
struct Part {
    std::uint64_t number = 1;
    std::uint64_t count = 1;
};

// The options of `sim fuzz` that decide what a seed draws. Each may be empty.
struct FuzzOptions {
    std::string focus;  // names with commas between them
    std::string mistake;
    std::string guests;  // a scenario file

    // Returns the words after `sim`, quoted for a shell.
    std::string command() const;
};

// What a search was asked for, with all its parts. Results of version 1.0 have an empty one.
struct Request {
    std::string path;  // the explored scenarios; empty for generated ones
    FuzzOptions fuzz;
    std::vector<std::string> scenario_hashes;
    std::optional<sim::Strategy> strategy;  // empty for generated scenarios
    std::uint64_t first_seed = 1;
    std::uint64_t seed_count = 0;  // 0 without --seeds
    std::string minutes;
    std::uint64_t run_count = 0;  // 0: as many as the time allows
    std::int64_t at_ms = 0;       // when this process has begun it, since 1970

    bool is_known() const { return !scenario_hashes.empty(); }

    // Returns the words after `sim` that repeat it, quoted for a shell, without --part and --out.
    std::string command() const;

    // Runs count from 0. The order of the scenarios rotates, or a worker or a part could get the
    // same one for every seed.
    std::size_t scenario_of(std::uint64_t run) const;
    RunKey key_of(std::uint64_t run, const std::string& build) const;
};

// A part of a search that lacks results.
struct Gap {
    Part part;
    std::optional<std::uint64_t> seed = {};  // the first that is missing, unless time is the limit
    std::string command = {};                // fills the gap; empty if it is not known
};

struct RunResult {
    RunKey key;
    std::string scenario;  // its path, or the words after `sim` that generate it
    std::string hash;      // the hash of the trace
    std::int64_t simulated_ms = 0;
    bool is_unacknowledged = false;  // it is generated and has producers, but no record was acked
    Counts effects;                  // by the text of a fault, or its kind
    Counts marks;                    // 1 if reached
    std::vector<std::uint32_t> coverage;  // the pairs that were new to its worker
    Tally tally;
    sim::fuzz::Features features;  // only for a generated scenario
    std::optional<sim::Failure> failure;
    std::string shape;    // the causal shape of the failure
    std::string direct;   // if a direct simulation has failed: the words after `sim` that repeat it
    std::string refusal;  // why a guest cannot be simulated
    bool is_diverged = false;  // a second run with this key had other events
    Part part;                 // The run belongs to this part of its search.
    Request request;
    bool is_void = false;  // The strategy has no run for this seed, so only the key is set.

    bool is_generated() const { return key.strategy == generated_strategy; }
};

std::string line_of(const RunResult& result);

// Empty unless the line is complete and valid.
std::optional<RunResult> parse_result(std::string_view line);

// Calls `take` for each result in the files *.jsonl in the directory and below it. Returns the
// number of lines that are not valid, such as the last one of a process that was killed.
Expected<std::uint64_t, IoError> read_results(const std::string& directory,
                                              const std::function<void(RunResult)>& take);

class Summary {
public:
    // Returns false if the summary has this run already.
    bool add(const RunResult& result);

    bool has(const RunKey& key) const { return runs_.contains(key) || void_keys_.contains(key); }

    std::uint64_t run_count() const { return runs_.size(); }

    // Returns a line such as "312 runs, 72 min simulated, coverage 840, 12 of 13 kinds of fault
    // took effect, 1 failure".
    std::string progress() const;

    std::string text(sim::Detail detail = sim::Detail::brief) const;
    Json json() const;
    ExitCode exit_code() const;

    // Says why further runs are useless, because a guest is refused or two runs of one seed differ.
    // Empty if neither has happened.
    std::string obstacle() const;

    // The random faults that were injected.
    std::uint64_t fault_count() const;

    // Returns the run with the lowest seed for each kind of failure.
    std::vector<RunResult> first_failures() const;

    // Notes where the shrunk scenario of a failure is.
    void set_file(const std::string& failure, const std::string& path) {
        findings_.at(failure).file = path;
    }

    bool has_file(const std::string& failure) const {
        const auto finding = findings_.find(failure);
        return finding == findings_.end() || !finding->second.file.empty();
    }

    void set_gaps(std::vector<Gap> gaps) { gaps_ = std::move(gaps); }

    // True if the generated runs have reached all that they can.
    bool is_complete() const { return breadth_.is_complete(total().properties); }

private:
    // Runs with one failure, or with one of its shapes.
    struct Group {
        std::uint64_t count = 0;
        RunResult first;  // with the lowest seed

        void add(const RunResult& result);
    };

    struct Finding {
        Group all;
        std::map<std::string, Group> shapes;
        std::set<std::uint64_t> seeds;  // the lowest ones
        std::string file;               // may be empty
    };

    static std::string text_of(const Finding& finding);

    // Joins the counts of all scenarios. If there are several, each name ends with the path of its
    // scenario.
    static Counts joined(const std::map<std::string, Counts>& by_scenario);

    Tally total() const;
    std::string untested_text() const;
    std::string gaps_text() const;

    std::map<RunKey, std::string> runs_;  // their hashes
    std::optional<RunResult> diverged_;   // the first run that has had two hashes
    std::optional<RunResult> refused_;
    std::set<RunKey> void_keys_;
    std::vector<Gap> gaps_;
    std::set<std::string> builds_;
    std::set<std::uint32_t> coverage_;
    std::int64_t simulated_ms_ = 0;
    std::uint64_t unacknowledged_count_ = 0;
    Counts by_strategy_;
    std::map<std::string, std::string> paths_;  // the path of each scenario, by its hash
    std::map<std::string, Counts> effects_;     // by these paths
    std::map<std::string, Counts> marks_;
    std::map<std::string, Tally> tallies_;
    Breadth breadth_;                          // has the effects and marks of generated runs
    std::map<std::string, Finding> findings_;  // by Failure::name
};

}  // namespace glasslog::cli
