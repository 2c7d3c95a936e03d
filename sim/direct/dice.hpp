#pragma once

// Random choices for the plans and commands of direct simulations.

#include "core/base/random.hpp"
#include "core/base/time.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <initializer_list>
#include <iterator>
#include <numeric>
#include <vector>

namespace glasslog::sim::direct {

// A sequence of random numbers that depends only on its key. A copy continues the same sequence.
class Dice {
public:
    explicit Dice(StableHash key) : key_(key) {}

    std::uint64_t draw() { return StableHash(key_).add(++count_).value(); }

    // Returns a number in [0, bound). The bound must fit in 32 bits.
    std::uint32_t upto(std::size_t bound) {
        return static_cast<std::uint32_t>(below(draw(), bound));
    }

    // Returns true in `parts` of `whole` cases.
    bool holds(std::uint32_t parts, std::uint32_t whole) {
        return Ratio{parts, whole}.holds(draw());
    }

    Duration between_ms(std::int64_t low, std::int64_t high) {
        return Duration::milliseconds(between(draw(), low, high));
    }

private:
    StableHash key_;
    std::uint64_t count_ = 0;
};

// How often each enumerator of Choice is picked, relative to the others.
template <typename Choice>
class Weights {
public:
    // Takes the member `weight` of each row of a table that is indexed by Choice.
    template <typename Row, std::size_t count>
    explicit Weights(const Row (&rows)[count]) {
        for (const Row& row : rows)
            weights_.push_back(row.weight);
    }

    std::uint32_t& operator[](Choice choice) {
        sums_.clear();
        return weights_.at(index_of(choice));
    }

    std::uint32_t operator[](Choice choice) const { return weights_.at(index_of(choice)); }

    void scale(std::initializer_list<Choice> choices, std::uint32_t factor) {
        for (const Choice choice : choices)
            (*this)[choice] *= factor;
    }

    // Disables the choice in half of the cases, and multiplies it by `boost` in a quarter. A run
    // with few kinds of faults reaches states that the others would keep destroying (Groce and
    // others, "Swarm Testing", 2012).
    void swarm(Choice choice, std::uint32_t boost, Dice& dice) {
        const std::array<std::uint32_t, 4> factors{0, 0, 1, boost};
        (*this)[choice] *= factors.at(dice.upto(factors.size()));
    }

    // Maps a random number to a choice. At least one weight must be positive.
    Choice pick(std::uint64_t draw) const {
        if (sums_.empty())
            std::partial_sum(weights_.begin(), weights_.end(), std::back_inserter(sums_));
        return static_cast<Choice>(std::ranges::upper_bound(sums_, below(draw, sums_.back())) -
                                   sums_.begin());
    }

private:
    static std::size_t index_of(Choice choice) { return static_cast<std::size_t>(choice); }

    std::vector<std::uint32_t> weights_;
    mutable std::vector<std::uint32_t> sums_;  // running totals of weights_; empty after a change
};

}  // namespace glasslog::sim::direct
