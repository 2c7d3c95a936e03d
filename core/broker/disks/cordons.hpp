#pragma once

// The log directories that cordoned.log.dirs keeps free of new replicas. Source: KIP-1066.

#include "core/broker/config/config.hpp"
#include "core/metadata/image/image.hpp"

#include <set>

namespace glasslog::broker {

// Returns their positions in log_directories().
std::set<std::size_t> cordoned_directories(const Config& config, const metadata::Image& image);

// Returns an error message unless `value` is * or a list of this broker's directories.
std::optional<std::string> cordon_complaint(const Config& config, std::string_view value);

}  // namespace glasslog::broker
