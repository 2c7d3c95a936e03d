#pragma once

// Breadth: how much of the catalogues the generated runs of a campaign have reached. They have the
// features and their pairs, the faults, the named events, the rare paths and the properties.

#include "cli/common/json.hpp"
#include "cli/sim/campaign.hpp"
#include "sim/fuzz/feature.hpp"
#include "sim/specification/property_result.hpp"

#include <set>
#include <span>
#include <string>
#include <vector>

namespace glasslog::cli {

// Returns 1 for each named event that the run has had, and for each rare path that it has taken.
Counts generated_marks(const sim::RunReport& report, std::span<const trace::Event> events);

class Breadth {
public:
    using Properties = std::span<const sim::PropertyResult>;

    // `effects` are by the names of faults.
    void add(const sim::fuzz::Features& features, const Counts& effects, const Counts& marks);

    bool is_empty() const { return !has_runs_; }

    const Counts& effects() const { return effects_; }

    const Counts& marks() const { return marks_; }

    // Returns a text such as "290 of 329 pairs of features met".
    std::string progress() const;

    // These take the sums of the campaign's properties. The text has indented lines.
    std::string text(Properties properties, sim::Detail detail) const;
    Json json(Properties properties) const;
    bool is_complete(Properties properties) const;

private:
    // One catalogue, and what it has that no run has reached.
    struct Reach {
        const char* key;    // in JSON
        const char* title;  // completes "30 of 32 …"
        std::size_t possible_count = 0;
        std::vector<std::string> missing = {};

        void note(std::string name, bool is_reached);
    };

    std::vector<Reach> reaches(Properties properties) const;

    bool has_runs_ = false;
    Counts features_;  // the number of runs, by name
    std::set<sim::fuzz::FeaturePair> pairs_;
    Counts effects_;
    Counts marks_;
};

}  // namespace glasslog::cli
