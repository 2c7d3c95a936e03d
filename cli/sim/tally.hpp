#pragma once

// Tally: what the runs of a campaign have tested together. It sums the results of their properties,
// and their random faults.

#include "cli/common/json.hpp"
#include "sim/run/chaos_counts.hpp"
#include "sim/specification/property_result.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace glasslog::cli {

struct Tally {
    std::vector<sim::PropertyResult> properties;
    sim::ChaosCounts chaos;
    std::int64_t runs_without_promises = 0;  // they hold, but have lost their metadata

    // Reads the members of a report that have the names of those above. It skips the names
    // that this build does not know, and throws Json::exception if a member has the wrong type.
    static Tally of(const Json& report);

    // Sets these members.
    void write_to(Json& report) const;

    void add(const Tally& other);
    void add_run(Tally run, std::uint64_t seed);

    std::string text(sim::Detail detail) const;

    // Returns a line for each named property that was never exercised, and for each `chaos` line
    // that has injected nothing. A campaign with such a line is not green.
    std::string inconclusive_text() const;
};

}  // namespace glasslog::cli
