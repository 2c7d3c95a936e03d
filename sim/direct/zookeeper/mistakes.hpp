#pragma once

// The planted mistakes of ZooKeeper by name, for scripts and the command line: those of
// core/zookeeper/rules.hpp, and those of the recipes.

#include "sim/direct/zookeeper/options.hpp"
#include "sim/mistakes/named_mistake.hpp"

namespace glasslog::sim::zk {

// Exhibits are in scenarios/exhibits/zookeeper-direct.
using Mistake = direct::NamedMistake<PlantedRules>;

std::span<const Mistake> mistakes();

// text: "last_zxid=ignored", or the name of the exhibit.
Expected<const Mistake*, InputError> find_mistake(std::string_view text, std::string_view where);

}  // namespace glasslog::sim::zk
