#pragma once

// Expected<T, E>: a value, or the error that prevented it. For failures that can occur in a correct
// program. Ignoring one is a warning, and an error with GLASSLOG_WERROR; to ignore it deliberately,
// use ignore(x, "why").

#include "core/base/check.hpp"

#include <new>
#include <optional>
#include <type_traits>
#include <utility>

namespace glasslog {

template <typename E>
struct Unexpected {
    E error;
};

template <typename E>
Unexpected(E) -> Unexpected<E>;

template <typename T, typename E>
class [[nodiscard]] Expected {
public:
    using Value = T;
    using Error = E;

    Expected(T value)
        : value_(std::move(value)), has_value_(true) {}  // NOLINT: implicit on purpose

    template <typename F>
    Expected(Unexpected<F> unexpected)  // NOLINT: implicit on purpose
        : error_(std::move(unexpected.error)), has_value_(false) {}

    Expected(const Expected& other)
        requires(std::is_copy_constructible_v<T> && std::is_copy_constructible_v<E>)
        : has_value_(other.has_value_) {
        if (has_value_) {
            ::new (&value_) T(other.value_);
        } else {
            ::new (&error_) E(other.error_);
        }
    }

    Expected(Expected&& other) noexcept : has_value_(other.has_value_) {
        if (has_value_) {
            ::new (&value_) T(std::move(other.value_));
        } else {
            ::new (&error_) E(std::move(other.error_));
        }
    }

    // The parameter is a value, so it outlives the old content even if it came from there.
    Expected& operator=(Expected other) noexcept {
        this->~Expected();
        ::new (this) Expected(std::move(other));
        return *this;
    }

    ~Expected() {
        if (has_value_) {
            value_.~T();
        } else {
            error_.~E();
        }
    }

    bool has_value() const { return has_value_; }

    explicit operator bool() const { return has_value(); }

    T& value() & {
        CHECK(has_value());
        return value_;
    }

    const T& value() const& {
        CHECK(has_value());
        return value_;
    }

    T&& value() && {
        CHECK(has_value());
        return std::move(value_);
    }

    T& operator*() & { return value(); }

    const T& operator*() const& { return value(); }

    T&& operator*() && { return std::move(*this).value(); }

    T* operator->() { return &value(); }

    const T* operator->() const { return &value(); }

    E& error() & {
        CHECK(!has_value());
        return error_;
    }

    const E& error() const& {
        CHECK(!has_value());
        return error_;
    }

    E&& error() && {
        CHECK(!has_value());
        return std::move(error_);
    }

private:
    // A std::variant would instantiate about a hundred functions for each of hundreds of types.
    union {
        T value_;
        E error_;
    };

    bool has_value_;
};

template <typename E>
class [[nodiscard]] Expected<void, E> {
public:
    using Value = void;
    using Error = E;

    Expected() = default;

    template <typename F>
    Expected(Unexpected<F> unexpected)  // NOLINT: implicit on purpose
        : error_(std::move(unexpected.error)) {}

    bool has_value() const { return !error_.has_value(); }

    explicit operator bool() const { return has_value(); }

    void value() const { CHECK(has_value()); }

    void operator*() const { value(); }

    E& error() & {
        CHECK(!has_value());
        return *error_;
    }

    const E& error() const& {
        CHECK(!has_value());
        return *error_;
    }

    E&& error() && {
        CHECK(!has_value());
        return std::move(*error_);
    }

private:
    std::optional<E> error_;
};

// Drops a result on purpose; `why` is for the reader.
template <typename T>
void ignore(T&&, const char* /*why*/) {}

}  // namespace glasslog

// auto x = TRY(f()); returns the error of f from the enclosing function if f failed.
#define TRY(...)                                                           \
    __extension__({                                                        \
        auto try_result_ = (__VA_ARGS__);                                  \
        if (!try_result_.has_value()) [[unlikely]]                         \
            return ::glasslog::Unexpected{std::move(try_result_).error()}; \
        *std::move(try_result_);                                           \
    })
