#include "cli/reference/markdown.hpp"

namespace glasslog::cli::markdown {
namespace {

std::string row_text(const std::vector<std::string>& cells) {
    std::string out = "|";
    for (const std::string& cell : cells) {
        out += ' ';
        bool is_in_code = false;
        for (const char c : cell) {
            if (c == '`') is_in_code = !is_in_code;
            if (c == '|') out += '\\';
            if (c == '<' && !is_in_code)
                out += "&lt;";
            else
                out += c == '\n' ? ' ' : c;
        }
        out += " |";
    }
    return out + "\n";
}

}  // namespace

std::string table(const std::vector<std::vector<std::string>>& rows) {
    std::string out;
    for (const auto& row : rows) {
        out += row_text(row);
        if (&row == &rows.front()) out += row_text(std::vector<std::string>(row.size(), "---"));
    }
    return out + "\n";
}

std::string code(std::string_view text) {
    return text.empty() ? "" : "`" + std::string(text) + "`";
}

}  // namespace glasslog::cli::markdown
