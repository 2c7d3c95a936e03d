#pragma once

// Files with records or secrets, to which only their owner has access. The functions block.

#include "core/os/process.hpp"

#include <sys/types.h>

namespace glasslog::os {

inline constexpr mode_t owner_file_mode = 0600;
inline constexpr mode_t owner_directory_mode = 0700;

// Works like create_file(). A regular file that exists becomes private, too.
Expected<Descriptor, IoError> create_private_file(const std::string& path);

// Works like replace_file().
Expected<void, IoError> replace_private_file(const std::string& path, ByteView bytes);

// Parents get the usual permissions, and a directory that exists keeps its own.
Expected<void, IoError> create_private_directory(const std::string& path);

}  // namespace glasslog::os
