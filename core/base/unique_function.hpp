#pragma once

// UniqueFunction<R(Args...)>: a callable that can own values that cannot be copied. Like
// std::move_only_function of C++23, which is not available in C++20.

#include "core/base/check.hpp"

#include <cstddef>
#include <memory>
#include <new>
#include <type_traits>
#include <utility>

namespace glasslog {

template <typename Signature>
class UniqueFunction;

template <typename R, typename... Args>
class UniqueFunction<R(Args...)> {
public:
    UniqueFunction() = default;

    template <typename F>
        requires(!std::is_same_v<std::remove_cvref_t<F>, UniqueFunction> &&
                 std::is_invocable_r_v<R, std::remove_cvref_t<F>&, Args...>)
    UniqueFunction(F&& callable) {  // NOLINT: implicit on purpose
        using Callable = std::remove_cvref_t<F>;
        if constexpr (fits<Callable>) {
            ::new (static_cast<void*>(space_)) Callable(std::forward<F>(callable));
            table_ = &Local<Callable>::table;
        } else {
            ::new (static_cast<void*>(space_)) Callable*(new Callable(std::forward<F>(callable)));
            table_ = &OnHeap<Callable>::table;
        }
    }

    UniqueFunction(UniqueFunction&& other) noexcept { take(other); }

    UniqueFunction& operator=(UniqueFunction&& other) noexcept {
        if (this == &other) return *this;
        reset();
        take(other);
        return *this;
    }

    ~UniqueFunction() { reset(); }

    explicit operator bool() const { return table_ != nullptr; }

    R operator()(Args... args) {
        CHECK(table_ != nullptr);
        return table_->call(space_, std::forward<Args>(args)...);
    }

private:
    struct Table {
        R (*call)(void* space, Args&&... args);
        void (*move)(void* from, void* to);  // leaves `from` destroyed
        void (*destroy)(void* space);
    };

    static constexpr std::size_t space_bytes = 48;

    template <typename F>
    static constexpr bool fits = sizeof(F) <= space_bytes && alignof(F) <= alignof(void*) &&
                                 std::is_nothrow_move_constructible_v<F>;

    // The space holds the callable itself.
    template <typename F>
    struct Local {
        static R call(void* space, Args&&... args) {
            return (*static_cast<F*>(space))(std::forward<Args>(args)...);
        }

        static void move(void* from, void* to) {
            ::new (to) F(std::move(*static_cast<F*>(from)));
            destroy(from);
        }

        static void destroy(void* space) { static_cast<F*>(space)->~F(); }

        static constexpr Table table{call, move, destroy};
    };

    // The space holds a pointer to the callable.
    template <typename F>
    struct OnHeap {
        static R call(void* space, Args&&... args) {
            return (**static_cast<F**>(space))(std::forward<Args>(args)...);
        }

        static void move(void* from, void* to) { ::new (to) F*(*static_cast<F**>(from)); }

        static void destroy(void* space) { delete *static_cast<F**>(space); }

        static constexpr Table table{call, move, destroy};
    };

    void take(UniqueFunction& other) noexcept {
        if (other.table_ == nullptr) return;
        other.table_->move(other.space_, space_);
        table_ = std::exchange(other.table_, nullptr);
    }

    void reset() {
        if (table_ == nullptr) return;
        std::exchange(table_, nullptr)->destroy(space_);
    }

    alignas(void*) std::byte space_[space_bytes];
    const Table* table_ = nullptr;
};

}  // namespace glasslog
