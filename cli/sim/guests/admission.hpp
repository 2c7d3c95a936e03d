#pragma once

// Decides whether the guests of a scenario may run, and its election rule. Both are code, so a
// file that somebody else may have sent never starts them unless the user has asked for that
// (docs/reference/guests.md, "Safety").

#include "cli/common/commands.hpp"
#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "sim/language/scenario.hpp"

#include <string>

namespace glasslog::cli {

// What a command does about the guests of a scenario.
enum class GuestPolicy : std::uint8_t {
    refused,      // It has no use for guests.
    inert,        // It runs nothing, so the scenario gets no host.
    unless_link,  // The user has named a scenario in order to run it, as one names a script.
    on_request,   // The file may be a received one, and --allow-guests is missing.
    allowed,
};

// Where a scenario comes from.
struct ScenarioOrigin {
    std::string path;  // The directories of guests are relative to this file.
    bool is_link = false;
};

// Gives the scenario a host and its election rule, and makes their paths absolute, if the policy
// allows that.
Expected<sim::Scenario, InputError> admit_guests(sim::Scenario scenario,
                                                 const ScenarioOrigin& origin,
                                                 GuestPolicy policy);

// Returns an admitted scenario as it must be written to a file at this path.
sim::Scenario relative_to_file(sim::Scenario scenario, const std::string& path);

// Adds --allow-guests.
void add_allow_guests_flag(CLI::App& command, bool& is_set);

inline GuestPolicy policy_of_flag(bool allows_guests) {
    return allows_guests ? GuestPolicy::allowed : GuestPolicy::on_request;
}

}  // namespace glasslog::cli
