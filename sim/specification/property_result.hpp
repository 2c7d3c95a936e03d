#pragma once

// PropertyResult: what a run, or a campaign, has shown about one property. "Held" means that the
// property was compared with something, so a green run says what it has tested.

#include "sim/specification/property.hpp"

#include <array>
#include <cstdint>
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

struct PropertyResult {
    const Property* property = nullptr;
    Standing standing = Standing::not_applicable;
    std::int64_t comparisons = 0;
    std::string reason = {};  // why it is not applicable, allowed or waived
    bool is_named = false;    // an `always` line demands it, so it must be exercised

    // It stands for others, whose comparisons it repeats. Only a named one has a result.
    bool is_sum = false;

    // True if the scenario demands the property, but has not put it to the test.
    bool is_untested() const { return is_named && standing <= Standing::never_exercised; }
};

// Adds the results of one more run to those of a campaign.
void add_results(std::vector<PropertyResult>& sums, std::span<const PropertyResult> results);

enum class Detail : std::uint8_t { brief, full };

// Returns indented lines. The brief form has the sums, and the reasons for what was allowed or
// waived. The full form adds every property.
std::string properties_text(std::span<const PropertyResult> results, Detail detail);

// Returns {NAME: {"standing": "held", "comparisons": N, "reason": …, "is_named": true, "is_sum":
// true}}. Members that are 0, empty or false are left out.
std::string properties_json(std::span<const PropertyResult> results);

}  // namespace glasslog::sim
