#pragma once

// Tables for the terminal, and for a spreadsheet.

#include <string>
#include <string_view>
#include <vector>

namespace glasslog::cli {

// The rows of a table, with its head if it has one. Rows may differ in length.
using TextRows = std::vector<std::vector<std::string>>;

// Returns a line for each row, with left-aligned columns two spaces apart and no trailing spaces.
// A control character becomes "?", because other clients choose the names of groups and members.
std::vector<std::string> aligned_lines(const TextRows& rows);

// Returns these lines as one text. An empty cell becomes "-", so that awk finds every column.
std::string aligned_text(TextRows rows);

// Quotes as in RFC 4180. An apostrophe keeps a spreadsheet from evaluating a cell as a formula. In
// many languages, such as Portuguese, spreadsheets also begin a cell after a semicolon.
std::string csv_cell(std::string_view text);

}  // namespace glasslog::cli
