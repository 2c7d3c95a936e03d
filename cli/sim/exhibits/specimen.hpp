#pragma once

// Specimen: an exhibit, with its bug or corrected, in the simulation that its file is written for.

#include "cli/sim/exhibits/catalogue.hpp"
#include "core/trace/file/sink.hpp"

#include <functional>
#include <optional>

namespace glasslog::cli {

enum class Variant : std::uint8_t { wrong, corrected };

// What the file of an exhibit shows.
struct Showing {
    std::vector<std::string> detectors;  // the properties that were violated
    std::string verdict;
    bool holds = false;
    std::vector<std::string> story;  // only if a scenario fails
};

// One run of a search. `strategy` is one of Specimen::strategies.
struct Attempt {
    std::string strategy;
    std::uint64_t seed = 1;
};

struct Specimen {
    std::string depth;                    // "full", "raft" or "partitions"
    std::string text;                     // the content of its file
    std::string narrated;                 // `text` with narration, or with comments
    std::string search;                   // for a scenario, its variant with random faults
    std::vector<std::string> strategies;  // "portfolio", "uniform", and others

    std::function<Showing()> show;
    std::function<Expected<void, IoError>(trace::Sink&)> write_trace;

    // Returns the first violation of a random run, which has none of the file's steps.
    std::function<std::optional<std::string>(const Attempt&)> attempt;

    // Shrinks a failing attempt, and counts its faults or, in a direct simulation, its commands.
    std::function<std::size_t(const Attempt&)> shrunk_length;
};

Expected<Specimen, InputError> specimen_of(const Exhibit& exhibit, Variant variant);

}  // namespace glasslog::cli
