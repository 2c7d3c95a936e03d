#pragma once

// The tools of Kafka whose names and options the program takes.

#include "cli/kafka/tools/translation.hpp"

namespace glasslog::cli::kafka {

// Kafka's tools wait this long for a broker, and scripts rely on that while a cluster starts.
inline constexpr std::string_view patient = "--kafka-format --request-timeout 60000";

std::span<const Tool> all_tools();

// `name` may end in ".sh". Returns null if no tool has it.
const Tool* find_tool(std::string_view name);

// The forms of kafka-configs, which depend on the type of entity (configs.cpp).
Expected<Translation, InputError> describe_entity(Call call);
Expected<Translation, InputError> alter_entity(Call call);

// The kafka-topics of Kafka 2 also changes settings.
Expected<Translation, InputError> alter_topic(Call call);

}  // namespace glasslog::cli::kafka
