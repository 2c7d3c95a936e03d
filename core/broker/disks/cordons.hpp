#pragma once

// The log directories that cordoned.log.dirs keeps free of new replicas. Source: KIP-1066.

#include "core/broker/config/config.hpp"
#include "core/metadata/image/image.hpp"
#include "core/runtime/trace.hpp"
#include "core/storage/log_directory.hpp"

#include <memory>
#include <set>

namespace glasslog::broker {

// Returns their positions in log_directories().
std::set<std::size_t> cordoned_directories(const Config& config, const metadata::Image& image);

// Returns an error message unless `value` is * or a list of this broker's directories.
std::optional<std::string> cordon_complaint(const Config& config, std::string_view value);

// Returns `opened` without the interrupted moves into these directories, and logs a warning for
// each. A disk that failed still has the copies of its moves when it comes back, so a start would
// otherwise fill it again, although the operator has cordoned it.
std::shared_ptr<const storage::OpenedDirectory> without_cordoned_moves(
    std::shared_ptr<const storage::OpenedDirectory> opened,
    const std::set<std::size_t>& cordoned,
    runtime::Trace& trace);

}  // namespace glasslog::broker
