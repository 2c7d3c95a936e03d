#pragma once

// Runs a scenario: run_scenario() from the beginning to the verdict, or a Run that is driven step
// by step (serve.hpp).

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/trace/file/sink.hpp"
#include "sim/checkers/violation.hpp"
#include "sim/history/operation.hpp"
#include "sim/history/promises.hpp"
#include "sim/language/scenario.hpp"
#include "sim/run/chaos_counts.hpp"
#include "sim/run/stored_records.hpp"
#include "sim/specification/property_result.hpp"
#include "sim/world/world.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::sim {

// How a run ended; the numbers are the exit codes of `glasslog sim run`.
enum class RunCode : std::uint8_t {
    holds = 0,
    violated = 1,
    diverged = 3,     // two runs of one seed differed
    false_green = 4,  // it holds, but a fault had no effect, or a named property no comparison
    refused = 5,      // a guest cannot be simulated, or may not run; the verdict says why
};

// A `sometimes` line.
struct Mark {
    std::string text;
    bool is_reached = false;
};

// A `measure` line.
struct Measurement {
    std::string name;
    std::optional<Instant> began = {};
    std::optional<Duration> time = {};  // empty unless it has ended before `end at`
};

// What one guest has asked of the brokers.
struct GuestSummary {
    std::string name;
    GuestRole role = GuestRole::application;
    std::set<std::string> wanted_topics;
    std::set<std::string> created_topics;
    std::map<std::int16_t, std::int64_t> request_counts;  // by API key
    std::int64_t acked = 0;
    std::int64_t fetched = 0;
    Instant active_at;  // when it has last printed, written, received or committed something new
    bool is_reader = false;
    std::optional<int> own_exit_code;
    std::vector<std::string> last_lines;
};

// The result of a run.
struct RunReport {
    std::string title;
    std::uint64_t seed = 0;
    RunCode code = RunCode::holds;
    std::optional<Breach> breach;         // empty if the run has stayed strict
    std::string verdict;                  // one sentence
    std::vector<std::string> problems;    // why it is not `holds`
    std::vector<Violation> violations;    // expected ones too
    std::vector<Violation> side_effects;  // further signs of the same accidents
    std::vector<Problem> other_problems;  // those of `problems` that are not violations
    std::vector<PropertyResult> properties;
    ChaosCounts chaos;
    std::vector<Mark> marks;
    std::vector<Measurement> measurements;
    std::vector<FaultReport> faults;
    std::vector<std::string> fault_texts;  // each of `faults` in the scenario language
    std::vector<bool> are_random;          // for each of `faults`: a chaos line injected it
    std::uint64_t hash = 0;
    std::uint64_t event_count = 0;
    Duration simulated;
    std::int64_t produced = 0;
    std::int64_t acked = 0;
    std::int64_t consumed = 0;
    std::int64_t topics_acked = 0;
    std::int64_t znode_changes = 0;
    std::vector<GuestSummary> guests;
    std::vector<std::string> unread_trace;  // why the trace could not be written
};

struct RunOptions {
    // Receives the trace while it grows. nullptr: the events are only hashed.
    trace::Sink* sink = nullptr;

    // Called with each line of narration when its step runs: sentences, questions, choices,
    // answers.
    UniqueFunction<void(Instant at, const std::string& en, const std::string& pt)> say;

    // Called with a line for each login, denial and attack; repetitions are omitted.
    UniqueFunction<void(Instant at, const std::string& en, const std::string& pt)> note;

    // Called with each event; for comparing two runs.
    Observer observe;

    // Called before each fault that a chaos line injects.
    UniqueFunction<void(const TimedFault&)> on_random_fault;

    // Gets the history of the loads, at the end (docs/reference/histories.md).
    std::function<void(const jepsen::Operation&)> on_operation;

    // The run ends early, when the event with this id is emitted. Its verdict then has no meaning.
    std::optional<trace::EventId> last_event;

    // Checks only the properties that the scenario names. A run that goes on for an hour needs
    // this, because some checkers remember every record. It changes no event of a run that holds.
    bool checks_only_named = false;
};

class Run {
public:
    Run(const Scenario& scenario, std::uint64_t seed, RunOptions options);
    ~Run();
    Run(const Run&) = delete;
    Run& operator=(const Run&) = delete;

    // Runs up to `when`, at most to the end of the scenario. Returns early after a broken rule of a
    // state machine (machine_checks.hpp), which ends the run.
    void run_until(Instant when);

    // Works like run_until(), but returns false after `event_count_max` events of the world, or as
    // soon as `should_stop` is true between two of them. Slices do not change the trace.
    bool run_slice(Instant when,
                   std::uint64_t event_count_max,
                   UniqueFunction<bool()> should_stop = {});

    // Moves the end of the scenario in either direction, but not into the past.
    void set_end(Duration end);

    // Plans commands for the time `when`, or for now if that is in the past. A command that is not
    // possible then (an unknown label, the crash of a stopped process) is reported in a log line,
    // and the run continues.
    void plan(std::optional<Instant> when, std::vector<Step> steps);

    // Continues as if the scenario had had these branches from the start. Those up to now must be
    // the same as before.
    void set_branches(std::vector<Branch> branches);

    // Adds a branch at the present time, and runs it, together with all other events of this time.
    void add_branch(Step step);

    const std::vector<Branch>& branches() const;

    // The number of blocks that have run, or that were given up.
    std::size_t blocks_done() const;

    // Parses the step of one more `branch` line, such as "add broker b2".
    Expected<Step, InputError> parse_step(std::string_view text) const;

    // The reason why a command is not possible now; empty if it is possible.
    std::optional<std::string> refusal_of(const Step& step);

    // The brokers, topics, loads and settings that the steps so far have asked for. The cluster
    // follows as fast as it can.
    const Scenario& setup() const;

    // True once a state machine has broken one of its rules. No further event runs.
    bool is_aborted() const;

    // Says why a guest cannot be simulated, which also aborts the run. It is usually empty.
    const std::string& refusal() const;

    // The violations of the scenario's properties so far.
    const std::vector<Violation>& violations() const;

    // Reads the records of a replica, such as "orders-0", from the files of a node.
    std::vector<StoredRecord> log_of(NodeId broker, const std::string& partition);

    // Runs to the end, heals all faults, starts stopped servers, reads the logs, and evaluates all
    // `always` and `expect` lines. Called once.
    RunReport finish();

    // Writes all events so far to the sink, for readers that follow the trace.
    void flush();

    World& world();

private:
    struct Parts;
    std::unique_ptr<Parts> parts_;
};

RunReport run_scenario(const Scenario& scenario, std::uint64_t seed, RunOptions options = {});

// Runs the seed twice and compares every event. When they differ, the code is RunCode::diverged,
// and the problem names the first event that differs.
RunReport check_determinism(const Scenario& scenario, std::uint64_t seed);

// Returns the report as text: title, verdict, problems, properties, faults with their effects,
// numbers.
std::string report_text(const RunReport& report, Detail detail = Detail::brief);

// Returns the report as one JSON object on one line.
std::string report_json(const RunReport& report);

}  // namespace glasslog::sim
