#include "core/base/tenants.hpp"

#include "core/base/check.hpp"

#include <algorithm>
#include <iterator>

namespace glasslog {

std::int64_t TenantUse::share_left(std::int64_t limit) const {
    if (total / 2 >= limit) return 0;
    const std::int64_t sharers = tenant_count + (own == 0 ? 1 : 0);
    return std::max<std::int64_t>(limit / 4 / sharers - own, 0);
}

void TenantLedger::add(std::string_view tenant, std::int64_t amount) {
    auto found = amounts_.find(tenant);
    if (found == amounts_.end()) found = amounts_.emplace(tenant, 0).first;
    found->second += amount;
    total_ += amount;
    CHECK(found->second >= 0, "a tenant returns no more than it has");
    if (found->second == 0) amounts_.erase(found);
}

TenantUse TenantLedger::use_of(std::string_view tenant) const {
    const auto found = amounts_.find(tenant);
    return {found == amounts_.end() ? 0 : found->second, total_, std::ssize(amounts_)};
}

std::string_view TenantLedger::heaviest() const {
    const auto found =
        std::ranges::max_element(amounts_, {}, [](const auto& one) { return one.second; });
    return found == amounts_.end() ? std::string_view() : found->first;
}

}  // namespace glasslog
