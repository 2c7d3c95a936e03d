#pragma once

// The planted mistakes of core/raft/rules.hpp by name, for scripts and the command line.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/raft/rules.hpp"

#include <span>
#include <string>
#include <string_view>

namespace glasslog::sim::direct {

// exhibit: the name of its script in scenarios/exhibits/direct. theorem: the id of the theorem that
// it breaks first.
struct Mistake {
    std::string_view rule;
    std::string_view value;
    std::string_view exhibit;
    std::string_view theorem;
    void (*plant)(raft::Rules&);

    std::string text() const { return std::string(rule) + "=" + std::string(value); }
};

std::span<const Mistake> mistakes();

// text: "commit=any_epoch", or the name of the exhibit.
Expected<const Mistake*, InputError> find_mistake(std::string_view text, std::string_view where);

}  // namespace glasslog::sim::direct
