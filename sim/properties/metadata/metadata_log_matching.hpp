#pragma once

// M5 "metadata-log-matching": at the same offset of the metadata log, all controllers and brokers
// have the same metadata image.

#include "core/base/ids.hpp"

#include <fmt/format.h>

#include <cstdint>
#include <map>
#include <optional>
#include <string>

namespace glasslog::sim {

class MetadataLogMatching {
public:
    // digest: hash of the image that `node` has at `offset`.
    std::optional<std::string> see_image(NodeId node, Offset offset, std::uint64_t digest) {
        const auto [found, is_new] = images_.try_emplace(offset, Seen{node, digest});
        if (is_new || found->second.digest == digest) return std::nullopt;
        return fmt::format("at offset {} nodes {} and {} have different metadata",
                           offset,
                           found->second.by,
                           node);
    }

private:
    struct Seen {
        NodeId by;
        std::uint64_t digest = 0;
    };

    std::map<Offset, Seen> images_;
};

}  // namespace glasslog::sim
