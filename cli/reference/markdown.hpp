#pragma once

// Pieces of Markdown for the generated pages of docs/reference.

#include <string>
#include <string_view>
#include <vector>

namespace glasslog::cli::markdown {

// Returns a table and an empty line. The first row is the head. Cells may contain '|' and '\n'.
std::string table(const std::vector<std::vector<std::string>>& rows);

// Returns the text between backticks, or "" for an empty text.
std::string code(std::string_view text);

}  // namespace glasslog::cli::markdown
