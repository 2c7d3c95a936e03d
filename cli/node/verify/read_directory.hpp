#pragma once

// Reads the small files of a data directory as a starting node would judge them. These functions
// block, and change nothing.

#include "core/storage/integrity/directory_check.hpp"

#include <optional>
#include <string>

namespace glasslog::cli {

// Has no value if the file is missing.
Expected<std::optional<Bytes>, IoError> read_if_present(const std::string& path);

Expected<storage::CheckedPair, IoError> read_pair_of(const std::string& path);

storage::Authorship authorship_of(const std::string& directory);

// Returns the content of meta.properties, or of its copy if the node would restore it from there.
Expected<Bytes, IoError> read_meta_text(const std::string& directory);

// True if the directory has a meta.properties, or a copy from which it is restored.
bool is_formatted_directory(const std::string& directory);

}  // namespace glasslog::cli
