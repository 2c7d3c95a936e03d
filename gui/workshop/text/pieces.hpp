#pragma once

// Divides the text of a scenario into lines, and a line into pieces. Unlike the parser, it accepts
// any line and keeps its comment, so it serves for colouring and for editing.

#include <cstdint>
#include <string_view>
#include <vector>

namespace glasslog::gui::workshop {

struct Piece {
    enum class Kind : std::uint8_t { word, quoted, sign, comment };

    Kind kind = Kind::word;
    std::size_t begin = 0;
    std::string_view text;  // with its quotes, or its #

    std::size_t end() const { return begin + text.size(); }
};

struct SplitLine {
    explicit SplitLine(std::string_view line);

    // Returns the piece with this index if it is a word, and else an empty text.
    std::string_view word(std::size_t index) const;

    bool is_blank() const { return pieces.empty(); }

    bool is_comment() const { return !is_blank() && pieces[0].kind == Piece::Kind::comment; }

    bool is_indented() const { return !is_blank() && pieces[0].begin > 0; }

    std::string_view text;  // without its line break
    std::vector<Piece> pieces;
};

// The result refers to `text`. The line with the number n has the index n - 1.
std::vector<SplitLine> split_lines(std::string_view text);

}  // namespace glasslog::gui::workshop
