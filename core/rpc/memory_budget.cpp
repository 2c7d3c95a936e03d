#include "core/rpc/memory_budget.hpp"

#include "core/base/check.hpp"
#include "core/base/tenants.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::rpc {

MemoryAccount& MemoryBudget::hold(const std::string& tenant) {
    auto& [name, account] = *accounts_.try_emplace(tenant).first;
    account.tenant = name;
    ++account.holder_count;
    return account;
}

void MemoryBudget::let_go(MemoryAccount& account) {
    if (--account.holder_count > 0) return;
    CHECK(account.bytes == 0, "{} bytes belong to no connection", account.bytes);
    accounts_.erase(std::string(account.tenant));
}

void MemoryBudget::set_bytes(MemoryAccount& account, std::size_t bytes) {
    const std::size_t former = std::exchange(account.bytes, bytes);
    const std::size_t share_max = bytes_max_ / 8;
    used_bytes_ = used_bytes_ - former + bytes;
    shared_bytes_ = shared_bytes_ - std::min(former, share_max) + std::min(bytes, share_max);
    using_count_ += (bytes > 0 ? 1 : 0) - (former > 0 ? 1 : 0);
}

void MemoryBudget::take(MemoryAccount& account, std::size_t bytes) {
    set_bytes(account, account.bytes + bytes);
    peak_bytes_ = std::max(peak_bytes_, used_bytes_);
}

void MemoryBudget::release(MemoryAccount& account, std::size_t bytes) {
    CHECK(bytes <= account.bytes, "released {}, used {}", bytes, account.bytes);
    set_bytes(account, account.bytes - bytes);
    if (!account.is_waiting || share_left(account) == 0) return;
    account.is_waiting = false;
    has_relief_ = true;
}

// One tenant can exceed the limit by far, with a large request or with unread responses. If all of
// that counted, it would take the shares of the others.
std::size_t MemoryBudget::share_left(const MemoryAccount& account) const {
    const TenantUse use{
        .own = static_cast<std::int64_t>(account.bytes),
        .total = static_cast<std::int64_t>(std::min(used_bytes_, bytes_max_ + shared_bytes_)),
        .tenant_count = using_count_};
    return static_cast<std::size_t>(use.share_left(static_cast<std::int64_t>(bytes_max_)));
}

bool MemoryBudget::take_relief() {
    return std::exchange(has_relief_, false);
}

}  // namespace glasslog::rpc
