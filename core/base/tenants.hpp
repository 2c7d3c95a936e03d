#pragma once

// A tenant is a user, or for clients without a login their address. Until a limit is reached, any
// tenant may use all of it. From then on each can still grow to a small share, so that the one who
// has used up the limit stops only itself.

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

namespace glasslog {

// What one tenant uses of a resource, and what all use together.
struct TenantUse {
    std::int64_t own = 0;
    std::int64_t total = 0;
    std::int64_t tenant_count = 0;  // those that use any of it

    // By how much the tenant may grow although `limit` is reached. The shares of n tenants that
    // come one after another add up to limit / 4 * (1/2 + … + 1/n), so it takes 80 of them to reach
    // twice the limit. There everybody stops.
    std::int64_t share_left(std::int64_t limit) const;

    bool may_grow(std::int64_t limit) const { return total < limit || share_left(limit) > 0; }
};

class TenantLedger {
public:
    // A negative amount returns what was added before.
    void add(std::string_view tenant, std::int64_t amount);

    TenantUse use_of(std::string_view tenant) const;

    std::int64_t total() const { return total_; }

    // The tenant that uses most, or "" if nothing is used. It visits all tenants.
    std::string_view heaviest() const;

private:
    std::map<std::string, std::int64_t, std::less<>> amounts_;  // none is 0
    std::int64_t total_ = 0;
};

}  // namespace glasslog
