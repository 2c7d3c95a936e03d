#include "cli/common/table.hpp"

#include <algorithm>

namespace glasslog::cli {

std::vector<std::string> aligned_lines(const TextRows& rows) {
    std::vector<std::size_t> widths;
    for (const auto& row : rows) {
        widths.resize(std::max(widths.size(), row.size()));
        for (std::size_t i = 0; i < row.size(); ++i)
            widths[i] = std::max(widths[i], row[i].size());
    }
    const auto is_control = [](char c) { return static_cast<unsigned char>(c) < ' '; };
    std::vector<std::string> lines;
    for (const auto& row : rows) {
        std::string& line = lines.emplace_back();
        for (std::size_t i = 0; i < row.size(); ++i)
            line += row[i] + std::string(widths[i] - row[i].size() + 2, ' ');
        line.erase(line.find_last_not_of(' ') + 1);
        std::ranges::replace_if(line, is_control, '?');
    }
    return lines;
}

std::string aligned_text(TextRows rows) {
    for (auto& row : rows)
        std::ranges::replace(row, std::string(), std::string("-"));
    std::string text;
    for (const std::string& line : aligned_lines(rows))
        text += line + '\n';
    return text;
}

std::string csv_cell(std::string_view text) {
    constexpr std::string_view formula_signs = "=+-@\t\r";
    constexpr std::string_view separators = ";\t\r\n";
    std::string out;
    bool is_at_start = true;
    for (const char c : text) {
        if (is_at_start && formula_signs.find(c) != std::string_view::npos) out += '\'';
        if (c == '"') out += '"';
        out += c;
        if (c != ' ' && c != '"') is_at_start = separators.find(c) != std::string_view::npos;
    }
    return out.find_first_of(",;\"\r\n") == std::string::npos ? out : '"' + out + '"';
}

}  // namespace glasslog::cli
