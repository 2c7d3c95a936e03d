#pragma once

// Parses and prints the `guest` lines of a scenario, and says what a scenario with guests may have.

#include "sim/language/parser/token_reader.hpp"

namespace glasslog::sim {

// Takes what follows the name of the guest.
Expected<GuestLoad, InputError> take_guest(TokenReader& line);
std::string print(const GuestLoad& guest);

// Returns null if the name is not that of a guest.
const GuestLoad* find_guest(const Scenario& scenario, const std::string& name);

// The names of the guests with this role, or of all guests.
std::vector<std::string> guest_names(const Scenario& scenario, std::optional<GuestRole> role = {});

bool has_guests(const Scenario& scenario);

// The files of guests are not on a simulated disk, so no fault of a disk can strike them.
bool can_strike_guest(const FaultKind& kind);

// Fails if the cluster is one that guests cannot use. `where` names the file.
Expected<void, InputError> check_guests(const Scenario& scenario, const std::string& where);

// Lets the guests run, and makes their directories absolute. `folder` is that of the file.
void give_host(Scenario& scenario, GuestHostFactory host, const std::string& folder);

// Fails if the scenario has guests. This is for all that must not run the commands of a file.
// `way_out` tells the user how to run it, if they trust it.
Expected<void, InputError> check_without_guests(const Scenario& scenario,
                                                const std::string& where,
                                                const Wording& way_out);

}  // namespace glasslog::sim
