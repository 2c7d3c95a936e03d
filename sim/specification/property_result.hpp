#pragma once

// PropertyResult: what a run, or a campaign, has shown about one property. "Held" means that the
// property was compared with something, so a green run says what it has tested.

#include "sim/specification/property.hpp"

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::sim {

// The standing of a campaign is the last one in this list that any of its runs has.
enum class Standing : std::uint8_t {
    not_applicable,
    never_exercised,  // it applies, but there was nothing to compare
    held,
    allowed,  // it was broken, but only as Kafka allows
    waived,
    violated,  // also if the scenario expects that
};

// The names in JSON, in the order of Standing.
inline constexpr std::array<std::string_view, 6> standing_names{
    "not_applicable", "never_exercised", "held", "allowed", "waived", "violated"};

// The comparisons for each partition or load that an `always` line of the property names.
using SubjectCounts = std::map<std::string, std::int64_t, std::less<>>;

// The runs of a campaign in which a property has had one standing.
struct StandingRuns {
    std::int64_t count = 0;
    std::uint64_t lowest_seed = 0;
};

struct PropertyResult {
    const Property* property = nullptr;
    Standing standing = Standing::not_applicable;
    std::int64_t comparisons = 0;
    std::string reason = {};  // why it is not applicable, allowed or waived
    bool is_named = false;    // an `always` line demands it, so it must be exercised

    // It stands for others, whose comparisons it repeats. Only a named one has a result.
    bool is_sum = false;

    SubjectCounts subjects = {};

    // This is empty for a single run. `reason` is that of the lowest seed with `standing`.
    std::map<Standing, StandingRuns> runs = {};

    // True if the scenario demands the property, but has not put it to the test, at all or for one
    // of the subjects that it names.
    bool is_untested() const { return !untested_name().empty(); }

    // Returns "poll-skip" or "poll-skip of c1", or nothing if all that is demanded was tested.
    std::string untested_name() const;
};

// Makes the results of a run those of a campaign with this one seed.
void count_as_run(std::span<PropertyResult> results, std::uint64_t seed);

// Adds the results of more runs to those of a campaign.
void add_results(std::vector<PropertyResult>& sums, std::span<const PropertyResult> results);

enum class Detail : std::uint8_t { brief, full };

// Returns indented lines. The brief form has the sums, and the reasons for what was allowed or
// waived; of a campaign, it has the properties that were allowed in the most runs. The full form
// adds every property.
std::string properties_text(std::span<const PropertyResult> results, Detail detail);

// Returns {NAME: {"standing": "held", "comparisons": N, "reason": …, "is_named": true, "is_sum":
// true, "subjects": {SUBJECT: N}, "runs": {STANDING: {"count": N, "lowest_seed": N}}}}. Members
// that are 0, empty or false are left out.
std::string properties_json(std::span<const PropertyResult> results);

}  // namespace glasslog::sim
