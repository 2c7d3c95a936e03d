#pragma once

// The tools of Kafka whose names and options the program takes.

#include "cli/kafka/tools/translation.hpp"

namespace glasslog::cli::kafka {

std::span<const Tool> all_tools();

// `name` may end in ".sh". Returns null if no tool has it.
const Tool* find_tool(std::string_view name);

// The forms of kafka-configs, which depend on the type of entity (configs.cpp).
Expected<Translation, InputError> describe_entity(Call call);
Expected<Translation, InputError> alter_entity(Call call);

}  // namespace glasslog::cli::kafka
