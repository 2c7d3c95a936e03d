#pragma once

// Makes the bytes of a stranger safe for terminals, JSON and the comments of a file.

#include <string>
#include <string_view>

namespace glasslog {

// Drops colours and carriage returns. Any other control character except a tab becomes '?', and so
// does each byte that is not UTF-8.
std::string printable_line(std::string_view line);

}  // namespace glasslog
