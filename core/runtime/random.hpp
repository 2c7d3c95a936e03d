#pragma once

// Random numbers by key. The mapping is in core/base/random.hpp.

#include "core/base/uuid.hpp"

#include <cstdint>
#include <string_view>

namespace glasslog::runtime {

class Random {
public:
    virtual ~Random() = default;

    // 64 uniform bits. Simulated: keyed_draw(seed, domain, node/entity, n), where n counts draws
    // of (node, domain, entity) across restarts. Real: entropy.
    // domain: what the number is for ("election"); entity: what it belongs to ("orders-0").
    virtual std::uint64_t draw(std::string_view domain, std::string_view entity) = 0;

    // A random id of version 4, from two draws.
    Uuid draw_uuid(std::string_view domain, std::string_view entity) {
        const std::uint64_t high = draw(domain, entity);
        const std::uint64_t low = draw(domain, entity);
        return Uuid::version_4(high, low);
    }
};

}  // namespace glasslog::runtime
