#pragma once

// A choice tape has every random choice of a run, and its trace. It repeats the run without the
// seed, and shows where a run of changed code departs from it. Integers are big-endian:
//
//   "GLTAPE1\n", count u64, count times (key u64, value u64), crc32c u32 of all this, trace file

#include "core/base/errors.hpp"
#include "core/trace/file/reader.hpp"
#include "sim/run/run.hpp"

namespace glasslog::sim {

struct Choice {
    std::uint64_t key = 0;
    std::uint64_t value = 0;
};

struct Tape {
    std::vector<Choice> choices;
    trace::TraceFile trace;  // its header has the scenario and the seed
};

// Records a run.
class TapeRecorder {
public:
    static constexpr std::size_t choice_count_max = 50'000'000;

    // Sets the sink and the chooser. This object must outlive the run.
    void attach(RunOptions& options);

    // Returns the tape file, or nothing if the run had more than choice_count_max choices.
    std::optional<std::vector<std::uint8_t>> finish() const;

private:
    std::vector<Choice> choices_;
    trace::MemorySink sink_;
};

// Returns the trace in a tape, or the whole of any other file. Fails if the choices are damaged.
Expected<ByteView, DecodeError> trace_in(ByteView file);

// Also reads a trace file, as a tape without choices.
Expected<Tape, DecodeError> read_tape(ByteView file);

// A strict replay ends soon after the first event that differs. `onward` runs to the verdict.
enum class ReplayMode : std::uint8_t { strict, onward };

struct Replayed {
    // The first choice that the tape does not have at this position, and the last event before it.
    // May be empty.
    std::string choice_divergence;

    // The last equal event, and the first two that differ. May be empty.
    std::string event_divergence;

    std::size_t choice_count = 0;
    std::size_t new_choice_count = 0;  // drawn from the seed, because the tape had none left
    std::optional<RunReport> report;   // empty if the replay has ended early

    bool has_diverged() const { return !choice_divergence.empty() || !event_divergence.empty(); }
};

// Runs the scenario, with its seed. The n-th choice of a key gets the n-th value of this key on the
// tape, so a changed run keeps most of the recorded latencies and timeouts. `sink` may be null.
Replayed replay(const Tape& tape, const Scenario& scenario, ReplayMode mode, trace::Sink* sink);

}  // namespace glasslog::sim
