#pragma once

// The planted mistakes of partitions by name, for scripts and the command line: those of
// core/replication/partition/rules.hpp, and of core/metadata/controller/rules.hpp.

#include "sim/direct/partitions/options.hpp"
#include "sim/mistakes/named_mistake.hpp"

#include <span>
#include <string_view>

namespace glasslog::sim::partitions {

// Exhibits are in scenarios/exhibits/partitions.
using Mistake = direct::NamedMistake<PlantedRules>;

std::span<const Mistake> mistakes();

// text: "commit=isr_before", or the name of the exhibit.
Expected<const Mistake*, InputError> find_mistake(std::string_view text, std::string_view where);

}  // namespace glasslog::sim::partitions
