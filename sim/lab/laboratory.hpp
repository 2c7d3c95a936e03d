#pragma once

// Laboratory: searches for a run in which an Experiment's rule violates a property.
//
//   all runs up to a depth, --> random, longer --> shrink --> tell() --> words and a trace
//   the shortest first          runs
//
// `glasslog sim lab` compiles and loads the experiment. A test that links the simulator can also
// construct a Laboratory itself, and call holds() from a RapidCheck property.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/trace/file/sink.hpp"
#include "core/trace/file/writer.hpp"
#include "sim/lab/trial.hpp"

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::sim::lab {

struct Effort {
    int depth = 0;           // how far the exhaustive search goes
    std::uint64_t runs = 0;  // random ones, if that search finds nothing
    std::uint64_t seed = 1;
    std::uint64_t states_max = 5'000'000;  // The exhaustive search stops there.
};

inline constexpr int random_steps_max = 40;

// A run in plain words.
struct Story {
    struct Scene {
        std::string text;   // whole sentences
        std::string state;  // one line with all logs, after the step
    };

    struct Skip {
        Step step;
        std::string_view reason;
    };

    Scene opening;
    std::vector<Scene> steps;
    std::vector<Skip> skipped;          // the steps that were not possible
    std::size_t election_step = 0;      // the last step with an election, from 1; 0 if none has one
    std::vector<std::string> election;  // what the rule has seen there, as the lines of a table
    std::optional<Finding> finding;
};

// Returns the numbered steps, the election and the violation, as lines for a terminal.
std::string text(const Story& story);

// Returns what is wrong with the experiment, or "" if a Laboratory accepts it.
std::string flaw_of(const Experiment& experiment);

// Its findings point into it, so they must not outlive it.
class Laboratory final : public Bench {
public:
    Laboratory(const Experiment& experiment, const Setup& setup, Probe& probe);
    Laboratory(const Laboratory&) = delete;
    Laboratory& operator=(const Laboratory&) = delete;

    // Calls Experiment::search instead, if the experiment has one. Returns false if that one has
    // failed, which it may do without a counter-example.
    bool search(const Effort& effort);

    bool holds(std::span<const std::uint8_t> steps) override;

    // The shortest failing run so far, shrunk until it needs each of its steps. Empty if all runs
    // have held.
    std::vector<Step> counter_example();

    // Runs the steps again. If a sink is given, it gets a trace for the window, with this header.
    Expected<Story, IoError> tell(std::span<const Step> steps,
                                  trace::Sink* sink = nullptr,
                                  const trace::TraceHeader& header = {});

    const Referee& referee() const { return referee_; }

    const Trial& start() const { return start_; }

private:
    using Path = std::vector<Step>;

    void search_all(const Effort& effort);
    void run_randomly(std::uint64_t seed);
    void note_situation(const Trial& trial);
    Trial replay(std::span<const Step> steps) const;
    bool note(const Trial& trial);

    bool is_over() const { return violated_ != nullptr || !referee_.is_consistent(); }

    Experiment experiment_;
    Probe& probe_;
    Referee referee_;
    std::vector<Step> steps_;  // all that can happen
    Trial start_;
    std::map<std::uint64_t, Path> situations_;  // the shortest known way into each
    Path failing_;
    const Property* violated_ = nullptr;  // by failing_
};

}  // namespace glasslog::sim::lab
