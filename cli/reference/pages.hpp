#pragma once

// The generated pages of docs/reference. Each function returns Markdown that begins with the title,
// and derives it from one catalogue. `glasslog reference NAME` prints them.

#include "core/manual/manual.hpp"

#include <string>

namespace glasslog::cli {

std::string commands_page(const manual::Command& program);
std::string settings_page();
std::string faults_page();
std::string conditions_page();
std::string properties_page();
std::string mistakes_page();
std::string events_page();
std::string metrics_page();

}  // namespace glasslog::cli
