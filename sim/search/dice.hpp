#pragma once

// Dice: the random choices from which a scenario is varied or generated.

#include "core/base/random.hpp"
#include "core/base/time.hpp"

#include <algorithm>
#include <cstdint>
#include <initializer_list>
#include <iterator>
#include <string_view>
#include <utility>
#include <vector>

namespace glasslog::sim {

// All ranges are closed. One whose end is below its beginning has only that beginning.
class Dice {
public:
    // Dice with different purposes are independent. The text must outlive them.
    Dice(std::uint64_t seed, std::string_view purpose) : seed_(seed), purpose_(purpose) {}

    std::uint64_t next() { return keyed_draw(seed_, purpose_, "", count_++); }

    std::size_t below(std::size_t bound) { return glasslog::below(next(), bound); }

    bool percent(std::size_t chance) { return below(100) < chance; }

    template <typename List>
    const auto& pick(const List& choices) {
        return choices[below(std::size(choices))];
    }

    template <typename T>
    T pick(std::initializer_list<T> choices) {
        return choices.begin()[below(choices.size())];
    }

    // Returns this many of the choices, or all, in a random order.
    template <typename T>
    std::vector<T> some(std::vector<T> choices, std::size_t count) {
        for (std::size_t left = choices.size(); left > 1; --left)
            std::swap(choices[left - 1], choices[below(left)]);
        choices.resize(std::min(count, choices.size()));
        return choices;
    }

    std::int64_t between(std::int64_t low, std::int64_t high) {
        return glasslog::between(next(), low, std::max(low, high));
    }

    // Each doubling of `low`, which must be positive, is equally likely. So 1 to 10 is drawn as
    // often as 100 to 1,000.
    std::int64_t magnitude(std::int64_t low, std::int64_t high) {
        std::size_t doubling_count = 1;
        while ((low << doubling_count) < high)
            ++doubling_count;
        const std::size_t doubling = below(doubling_count);
        const std::int64_t first = low << doubling;
        return between(first, doubling + 1 == doubling_count ? high : 2 * first - 1);
    }

    // These return a whole number of milliseconds; the second at least one.
    Duration between(Duration low, Duration high) {
        return Duration::milliseconds(between(low.milliseconds(), high.milliseconds()));
    }

    Duration magnitude(Duration low, Duration high) {
        const std::int64_t low_ms = std::max<std::int64_t>(low.milliseconds(), 1);
        return Duration::milliseconds(magnitude(low_ms, high.milliseconds()));
    }

private:
    std::uint64_t seed_;
    std::string_view purpose_;
    std::uint64_t count_ = 0;
};

}  // namespace glasslog::sim
