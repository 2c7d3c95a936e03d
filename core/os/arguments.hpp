#pragma once

// The arguments of this process, which every user of the machine can list with `ps`.

#include <span>
#include <string>
#include <vector>

namespace glasslog::os {

// Returns a copy of main()'s arguments, and overwrites with 'x' what could be a secret in the
// originals: the value of an option for a password, the login in a URL, and the value of KEY=VALUE
// unless config::has_harmless_value(KEY). It goes by the words alone, so that it also covers the
// options of Kafka's tools, and a command line that turns out to be invalid.
std::vector<std::string> take_arguments(std::span<char* const> arguments);

}  // namespace glasslog::os
