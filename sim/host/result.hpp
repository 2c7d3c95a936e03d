#pragma once

// The values with which the system calls of a guest work.

#include "core/base/expected.hpp"

#include <cerrno>
#include <concepts>
#include <cstdint>

namespace glasslog::sim::host {

// A register, or an address in the memory of a guest.
using Word = std::uint64_t;

// A time on the monotonic clock of the guest's node, or a span of time.
using Nanoseconds = std::int64_t;

inline constexpr Nanoseconds microsecond = 1'000;
inline constexpr Nanoseconds millisecond = 1'000'000;
inline constexpr Nanoseconds second = 1'000'000'000;
inline constexpr Nanoseconds never = INT64_MAX;

// A value, or a number of errno.h.
template <typename T>
using OrErrno = Expected<T, int>;

inline Unexpected<int> fail(int number) {
    return {number};
}

// What a system call returns.
struct Result : OrErrno<std::int64_t> {
    template <std::integral Number>
    Result(Number number) : OrErrno<std::int64_t>(static_cast<std::int64_t>(number)) {}  // NOLINT

    Result(Unexpected<int> failure) : OrErrno<std::int64_t>(failure) {}  // NOLINT

    Result(const OrErrno<void>& outcome)  // NOLINT
        : Result(outcome ? Result(0) : Result(fail(outcome.error()))) {}

    bool is(int number) const { return !has_value() && error() == number; }
};

// This is no number of Linux. The call has no result to return, because its thread waits, is gone,
// or has a new program.
inline constexpr int is_settled = 10'000;

}  // namespace glasslog::sim::host
