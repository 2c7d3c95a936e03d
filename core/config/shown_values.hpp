#pragma once

// Which values may appear where strangers read them: in a trace, and in the list of processes.

#include <string_view>

namespace glasslog::config {

// True for the key of a known setting whose value cannot hold a secret: a number, a word from a
// fixed list, or one of the texts that describe the layout of a cluster. Any other text can hold
// one, as a URL does, and an unknown key can be a misspelled password or belong to a plug-in.
bool has_harmless_value(std::string_view key);

}  // namespace glasslog::config
