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

}  // namespace glasslog::cli
