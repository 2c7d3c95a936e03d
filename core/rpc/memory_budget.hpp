#pragma once

// Counts the memory that requests and responses of one reactor use, by tenant. The sum may exceed
// the limit, because responses that exist must be sent; callers check is_used_up() before they read
// more.

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace glasslog::rpc {

// The part of one tenant. It stays in place while a connection or a responder holds it.
struct MemoryAccount {
    std::string_view tenant;
    std::size_t bytes = 0;
    std::size_t holder_count = 0;
    bool is_waiting = false;  // one of its connections waits for memory
};

class MemoryBudget {
public:
    explicit MemoryBudget(std::size_t bytes_max) : bytes_max_(bytes_max) {}

    // Each call needs one of let_go().
    MemoryAccount& hold(const std::string& tenant);
    void let_go(MemoryAccount& account);

    void take(MemoryAccount& account, std::size_t bytes);
    void release(MemoryAccount& account, std::size_t bytes);

    // What the tenant may take although the budget is used up (core/base/tenants.hpp).
    std::size_t share_left(const MemoryAccount& account) const;

    // True once after a waiting tenant has fallen below its share.
    bool take_relief();

    bool is_used_up() const { return used_bytes_ >= bytes_max_; }

    std::size_t used_bytes() const { return used_bytes_; }

    std::size_t left_bytes() const { return is_used_up() ? 0 : bytes_max_ - used_bytes_; }

    std::size_t peak_bytes() const { return peak_bytes_; }

private:
    void set_bytes(MemoryAccount& account, std::size_t bytes);

    std::size_t bytes_max_;
    std::size_t shared_bytes_ = 0;  // counts each account up to the largest share
    std::size_t used_bytes_ = 0;
    std::size_t peak_bytes_ = 0;
    std::map<std::string, MemoryAccount> accounts_;
    std::int64_t using_count_ = 0;  // accounts with any bytes
    bool has_relief_ = false;
};

}  // namespace glasslog::rpc
