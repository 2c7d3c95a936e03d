#pragma once

// How this program was compiled, so that nobody judges the speed of the demo's build.

#include <optional>
#include <string>

namespace glasslog::cli {

// A sentence that names the way to a fast program; empty if this one is optimized.
std::optional<std::string> optimization_warning();

// The output of --version: the name and `version`, and the warning in a second line.
std::string version_text(const std::string& version);

}  // namespace glasslog::cli
