#pragma once

// The lines that the scripts of Raft and of partitions have in common.

#include "sim/specification/catalogue.hpp"

#include <fmt/format.h>

#include <string>

namespace glasslog::sim::direct {

// The lines `rule`, `watch` and `expect`, then the commands.
template <typename Script>
std::string rules_and_commands(const Script& script, std::size_t theorems) {
    using Kind = typename decltype(script.expected)::value_type;
    const bool watches_all = script.world.watched == (1U << theorems) - 1;
    std::string out;
    for (const auto* const mistake : script.planted)
        out += fmt::format("mistake {}\n", mistake->name);
    for (std::size_t i = 0; i < theorems && !watches_all; ++i) {
        const auto theorem = static_cast<Kind>(i);
        if ((script.world.watched & set_of(theorem)) != 0)
            out += fmt::format("watch {}\n", name_of(theorem).id);
    }
    if (script.is_expected)
        out += fmt::format("expect {}\n", script.expected ? name_of(*script.expected).id : "holds");
    for (const auto& command : script.commands)
        out += text(command) + "\n";
    return out;
}

}  // namespace glasslog::sim::direct
