#pragma once

// Operations on directories. They may block, so they run in the worker threads of a disk. Paths are
// absolute.

#include "core/os/process.hpp"
#include "core/runtime/disk.hpp"

#include <memory>
#include <string>
#include <vector>

namespace glasslog::os {

Expected<void, IoError> sync_directory_at(const std::string& path);

// Syncs the whole file system that contains the directory.
Expected<void, IoError> sync_file_system_of(const std::string& path);

// Returns one folder in the directory for each other file system that is mounted or linked there.
Expected<std::vector<std::string>, IoError> folders_on_other_file_systems(const std::string& path);

// Sorted by name, without "." and "..".
Expected<std::vector<runtime::DirectoryEntry>, IoError> list_directory(const std::string& path);

Expected<WallTime, IoError> modification_time(const std::string& path);

Expected<runtime::Disk::Space, IoError> free_space(const std::string& path);

}  // namespace glasslog::os
