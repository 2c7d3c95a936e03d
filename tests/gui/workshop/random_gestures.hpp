#pragma once

// Gestures on what a stage shows, as a curious and impatient user would make them.

#include "gui/stage/model/gesture.hpp"

#include <cstdint>
#include <iterator>
#include <type_traits>

namespace glasslog::gui {

// Gives the same numbers with every standard library.
class Dice {
public:
    explicit Dice(std::uint64_t seed) : state_(seed) {}

    // Returns a number from 0 to `count`, exclusive.
    int below(int count);

    bool one_in(int count) { return below(count) == 0; }

    template <typename List>
    auto pick(const List& list) {
        using Item = std::remove_cvref_t<decltype(list[0])>;
        return std::size(list) == 0 ? Item() : list[std::size_t(below(int(std::size(list))))];
    }

private:
    std::uint64_t state_;
};

// The workshop may refuse it, for example if the model has nothing that it could be about.
Gesture random_gesture(const StageModel& model, Dice& dice);

// Returns a gesture that makes the cluster larger.
Gesture random_growth(const StageModel& model, Dice& dice);

}  // namespace glasslog::gui
