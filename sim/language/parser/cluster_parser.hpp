#pragma once

// Parses the `cluster` line of a scenario.

#include "sim/language/parser/token_reader.hpp"

#include <set>
#include <string>

namespace glasslog::sim {

// Reads the rest of the line. names: all that the scenario has defined; it gets those of the
// servers. loads: the names of all loads, which are defined later.
Expected<void, InputError> take_cluster(TokenReader& line,
                                        const std::set<std::string>& loads,
                                        std::set<std::string>& names,
                                        Scenario& into);

// Reads a name that is not in `names`, and adds it.
Expected<std::string, InputError> take_new_name(TokenReader& line, std::set<std::string>& names);

// Reads and adds a new name, which must not be that of a node that the simulator adds by itself.
Expected<std::string, InputError> take_node_name(TokenReader& line, std::set<std::string>& names);

}  // namespace glasslog::sim
