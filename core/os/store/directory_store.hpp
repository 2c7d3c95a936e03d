#pragma once

// The store of tiered storage in a directory: the object "folder/name" is the file
// ROOT/folder/name. It is written as "name~", synced and renamed. A folder exists while it has
// files. Several brokers can share the directory.

#include "core/os/store/blocking_store.hpp"

#include <memory>
#include <string>

namespace glasslog::os {

// Never creates `root`. While it is missing, every call fails with IoCode::failed: a file system
// that is not mounted must not look like an empty store.
std::unique_ptr<BlockingStore> make_directory_store(std::string root);

}  // namespace glasslog::os
