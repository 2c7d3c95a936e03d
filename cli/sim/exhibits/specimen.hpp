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
    std::vector<std::string> detectors;  // that have fired
    std::string verdict;
    bool holds = false;
    std::vector<std::string> story;  // of a scenario that fails
};

// One run of a search. strategy: of Specimen::strategies.
struct Attempt {
    std::string strategy;
    std::uint64_t seed = 1;
};

struct Specimen {
    std::string depth;     // "full", "raft" or "partitions"
    std::string text;      // of its file
    std::string narrated;  // the same, with its explanation as narration, or with comments
    std::string search;    // of a scenario: the one with random faults
    std::vector<std::string> strategies;  // "portfolio", "uniform", and others

    std::function<Showing()> show;
    std::function<Expected<void, IoError>(trace::Sink&)> write_trace;

    // The first violation of a random run, which has none of the file's steps.
    std::function<std::optional<std::string>(const Attempt&)> attempt;

    // Of a failing attempt: its faults, or in a direct simulation its commands, after shrinking.
    std::function<std::size_t(const Attempt&)> shrunk_length;
};

Expected<Specimen, InputError> specimen_of(const Exhibit& exhibit, Variant variant);

}  // namespace glasslog::cli
