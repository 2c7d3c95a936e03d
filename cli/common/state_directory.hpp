#pragma once

// Where data lies if the user names no place: in $XDG_STATE_HOME/glasslog, which no system empties.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"

#include <map>
#include <string>

namespace glasslog::cli {

// Returns $XDG_STATE_HOME/glasslog/NAME, by default below ~/.local/state, and creates nothing.
// While that is missing and this user owns the folder /tmp/glasslog-NAME, in which versions up to
// 1.0 keep their data, it returns that folder. Fails for a user without a home directory.
Expected<std::string, InputError> state_directory(const std::string& name);

// Replaces ${XDG_STATE_HOME} at the beginning of each data directory of a server.properties or a
// zoo.cfg. ${XDG_STATE_HOME}/glasslog/NAME becomes state_directory(NAME).
Expected<void, InputError> expand_state_home(std::map<std::string, std::string>& properties);

}  // namespace glasslog::cli
