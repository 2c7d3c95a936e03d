#include "gui/workshop/text/pieces.hpp"

#include <algorithm>

namespace glasslog::gui::workshop {
namespace {

constexpr std::string_view blank_characters = " \t\r";
constexpr std::string_view sign_characters = "(){},<>|";
constexpr std::string_view word_ends = " \t\r(){},<>|\"#";

Piece piece_at(std::string_view line, std::size_t begin) {
    const std::string_view rest = line.substr(begin);
    if (rest.front() == '#') return {Piece::Kind::comment, begin, rest};
    if (rest.front() == '"') {
        const std::size_t close = std::min(rest.find('"', 1), rest.size());
        return {Piece::Kind::quoted, begin, rest.substr(0, close + 1)};
    }
    if (sign_characters.find(rest.front()) != std::string_view::npos)
        return {Piece::Kind::sign, begin, rest.substr(0, 1)};
    return {Piece::Kind::word, begin, rest.substr(0, rest.find_first_of(word_ends))};
}

}  // namespace

SplitLine::SplitLine(std::string_view line) : text(line) {
    std::size_t begin = line.find_first_not_of(blank_characters);
    while (begin != std::string_view::npos) {
        pieces.push_back(piece_at(line, begin));
        begin = line.find_first_not_of(blank_characters, pieces.back().end());
    }
}

std::string_view SplitLine::word(std::size_t index) const {
    const bool is_word = index < pieces.size() && pieces[index].kind == Piece::Kind::word;
    return is_word ? pieces[index].text : std::string_view();
}

std::vector<SplitLine> split_lines(std::string_view text) {
    std::vector<SplitLine> lines;
    while (!text.empty()) {
        const std::size_t end = std::min(text.find('\n'), text.size());
        lines.emplace_back(text.substr(0, end));
        text.remove_prefix(std::min(end + 1, text.size()));
    }
    return lines;
}

}  // namespace glasslog::gui::workshop
