#pragma once

// Shared by the commands that can print what one of Kafka's tools prints.

#include "cli/common/options.hpp"

#include <string>

namespace glasslog::cli {

// Adds --kafka-format. `tool` is the name of Kafka's script, without ".sh".
void add_kafka_format_flag(options::App& command, bool& is_kafka_format, const std::string& tool);

// Returns a number as Java prints a double: "1024.0", "2.0E7".
std::string java_double_text(double number);

}  // namespace glasslog::cli
