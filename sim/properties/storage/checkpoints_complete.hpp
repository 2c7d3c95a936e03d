#pragma once

// S9 "checkpoints-complete": after any crash, each small state file has its old or its new content,
// and never a part of one.

#include "core/log/epoch_cache.hpp"
#include "core/storage/checkpoints.hpp"
#include "sim/world/disk/disk_image.hpp"

#include <optional>
#include <string>

namespace glasslog::sim {

inline bool is_complete_file(const DiskImage& disk, const std::string& path) {
    const auto decodes = [&](const auto& decode) {
        return decode(disk.contents(path)->view()).has_value();
    };
    if (path.ends_with("-offset-checkpoint")) return decodes(storage::decode_offset_checkpoint);
    if (path.ends_with("/leader-epoch-checkpoint")) return decodes(log::decode_epoch_checkpoint);
    if (path.ends_with("/partition.metadata")) return decodes(storage::decode_partition_metadata);
    if (path.ends_with("/meta.properties")) return decodes(storage::decode_meta_properties);
    return true;
}

inline std::optional<std::string> checkpoints_complete(const DiskImage& disk) {
    for (const std::string& path : disk.files()) {
        if (!is_complete_file(disk, path)) return path + " cannot be decoded";
    }
    return std::nullopt;
}

}  // namespace glasslog::sim
