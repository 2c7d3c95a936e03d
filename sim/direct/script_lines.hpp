#pragma once

// The lines that the scripts of Raft and of partitions have in common.

#include "sim/specification/catalogue.hpp"

#include <fmt/format.h>

#include <string>

namespace glasslog::sim::direct {

// The lines `rule`, `watch` and `expect`, then the commands.
template <typename Script>
std::string rules_and_commands(const Script& script) {
    std::string out;
    for (const auto* const mistake : script.planted)
        out += fmt::format("mistake {}\n", mistake->name);
    for (const Property* const watched : script.world.watched.listed())
        out += fmt::format("watch {}\n", watched->name);
    if (script.is_expected)
        out += fmt::format("expect {}\n", script.expected ? (*script.expected)->name : "holds");
    for (const auto& command : script.commands)
        out += text(command) + "\n";
    return out;
}

}  // namespace glasslog::sim::direct
