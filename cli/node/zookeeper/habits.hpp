#pragma once

// Advice for people who type what courses teach: commands of ZooKeeper or of old Kafka releases.

#include <span>
#include <string_view>

namespace glasslog::cli {

// What to type instead, for a command line that has failed; empty if it has no such word.
// words: the arguments after the name of the program.
std::string_view advice_for_habit(std::span<char* const> words);

}  // namespace glasslog::cli
