#pragma once

// The generated pages of docs/reference. Each function returns Markdown that begins with the title,
// and derives it from one catalogue. `glasslog reference NAME` prints them.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/manual/manual.hpp"

#include <string>

namespace glasslog::cli {

std::string commands_page(const manual::Command& program);
std::string kafka_tools_page();
std::string settings_page();
std::string faults_page();
std::string rare_paths_page();
std::string conditions_page();
std::string properties_page();
std::string mistakes_page();
std::string events_page();
std::string metrics_page();

// Returns an error if the files of the exhibits cannot be read.
Expected<std::string, InputError> exhibits_page();

}  // namespace glasslog::cli
