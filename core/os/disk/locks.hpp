#pragma once

// The locks that keep a second writer out of a data directory. Apache Kafka locks the same file.

#include "core/runtime/disk.hpp"

#include <memory>
#include <string>

namespace glasslog::os {

// Creates the file if it is missing. Fails with IoCode::exists if this process or another one holds
// the lock.
Expected<std::unique_ptr<runtime::DirectoryLock>, IoError> lock_file(const std::string& path);

// Locks the file `.lock` of an existing directory, for a command that changes it while no node
// runs. If the file was missing, it is removed again with the lock.
Expected<std::unique_ptr<runtime::DirectoryLock>, IoError> lock_directory(
    const std::string& directory);

// Fails with IoCode::exists if the directory is locked, and changes nothing. Other errors are left
// to the code that opens the directory.
Expected<void, IoError> check_unlocked(const std::string& directory);

}  // namespace glasslog::os
