#pragma once

// The store of tiered storage that the settings of a node choose:
// docs/how-to/use-tiered-storage.md.

#include "core/broker/config/config.hpp"
#include "core/os/store/s3_store.hpp"
#include "core/os/store/store_threads.hpp"

#include <optional>
#include <string>

namespace glasslog::cli {

struct StoreSettings {
    std::optional<os::S3Options> s3;  // empty: the directory
    std::string directory;
    bool creates_directory = false;  // true only for the default directory
    os::StoreThreadOptions threads;
};

// Empty without tiered storage, and for a node that is only a controller. Also reads the
// environment, and checks that a configured directory exists. where: the file name, for errors.
Expected<std::optional<StoreSettings>, InputError> read_store_settings(const broker::Config& config,
                                                                       const std::string& where);

// The store of a single node without rsm.config.dir: "/data/log" has "/data/log-store".
std::string default_store_directory(const std::string& log_directory);

// Call it before the node starts its threads.
Expected<std::shared_ptr<os::BlockingStore>, InputError> open_store(const StoreSettings& settings);

}  // namespace glasslog::cli
