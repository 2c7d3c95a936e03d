#pragma once

// Advice for people who type the commands of ZooKeeper or of old Kafka releases, which courses
// teach, or the names that older versions of Glasslog had for some commands.

#include <span>
#include <string_view>

namespace glasslog::cli {

// What to type instead, for a command line that has failed; empty if it has no such word.
// words: the arguments after the name of the program.
std::string_view advice_for_habit(std::span<char* const> words);

}  // namespace glasslog::cli
