#pragma once

// Planted mistakes, and the search for one by its name, for the direct simulations.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"

#include <span>
#include <string>
#include <string_view>

namespace glasslog::sim::direct {

// exhibit: the name of a script that shows the mistake.
template <typename PlantedRules>
struct NamedMistake {
    std::string_view rule;
    std::string_view value;
    std::string_view exhibit;
    void (*plant)(PlantedRules&);

    std::string text() const { return std::string(rule) + "=" + std::string(value); }
};

// text: "commit=any_epoch", or the name of an exhibit. where: for the error.
template <typename Mistake>
Expected<const Mistake*, InputError> find_named(std::span<const Mistake> all,
                                                std::string_view text,
                                                std::string_view where) {
    std::string known;
    for (const Mistake& one : all) {
        if (one.text() == text || one.exhibit == text) return &one;
        known += (known.empty() ? "" : ", ") + one.text();
    }
    return Unexpected{InputError{.where = std::string(where),
                                 .what = "unknown mistake '" + std::string(text) + "'",
                                 .expected = known,
                                 .hint = {}}};
}

}  // namespace glasslog::sim::direct
