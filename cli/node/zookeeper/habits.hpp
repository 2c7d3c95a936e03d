#pragma once

// Courses teach the scripts of ZooKeeper and of old Kafka releases, so people type their words
// here. Older versions of Glasslog also had other names for some commands.

#include <span>
#include <string_view>

namespace glasslog::cli {

// What to type instead, for a command line that has failed; empty if it has no such word.
// words: the arguments after the name of the program.
std::string_view advice_for_habit(std::span<char* const> words);

}  // namespace glasslog::cli
