#pragma once

// Limits log lines per second, so that a client that causes one per request cannot fill the disk.

#include "core/base/time.hpp"

#include <cstdint>
#include <optional>
#include <utility>

namespace glasslog::cli {

class LogRateLimit {
public:
    static constexpr std::uint32_t lines_max = 100;
    static constexpr Duration period = Duration::seconds(1);

    // Returns nothing if this line must be suppressed, and otherwise the number of lines suppressed
    // since the last printed one.
    std::optional<std::uint64_t> admit(Instant now) {
        if (!since_ || now - *since_ >= period) {
            since_ = now;
            printed_count_ = 0;
        }
        if (printed_count_ == lines_max) {
            ++suppressed_count_;
            return std::nullopt;
        }
        ++printed_count_;
        return std::exchange(suppressed_count_, 0);
    }

private:
    std::optional<Instant> since_;
    std::uint32_t printed_count_ = 0;
    std::uint64_t suppressed_count_ = 0;
};

}  // namespace glasslog::cli
