// The colours of a scenario in the editor; declared in workshop.hpp.

#include "gui/workshop/text/pieces.hpp"
#include "gui/workshop/workshop.hpp"

namespace glasslog::gui {
namespace {

// A step may share the line of its time: "branch at 2s crash b1", "after 1s restart b1".
std::size_t index_of_step_word(const workshop::SplitLine& line) {
    if (line.word(0) == "branch") return 3;
    return line.word(0) == "at" || line.word(0) == "after" ? 2 : 0;
}

void color_argument(const workshop::Piece& word, std::vector<ColoredSpan>& spans) {
    const std::size_t equals = word.text.find('=');
    const bool is_setting = equals != word.text.npos && equals > 0;
    const bool is_number = word.text.front() >= '0' && word.text.front() <= '9';
    const std::size_t begin = word.begin + (is_setting ? equals + 1 : 0);
    if ((is_setting || is_number) && begin < word.end())
        spans.push_back({begin, word.end(), Color::warning});
}

}  // namespace

std::vector<ColoredSpan> scenario_colors(std::string_view line) {
    using Kind = workshop::Piece::Kind;
    const workshop::SplitLine split(line);
    const std::size_t step = index_of_step_word(split);
    std::vector<ColoredSpan> spans;
    for (std::size_t i = 0; i < split.pieces.size(); ++i) {
        const workshop::Piece& piece = split.pieces[i];
        if (piece.kind == Kind::comment) {
            spans.push_back({piece.begin, piece.end(), Color::text_soft});
        } else if (piece.kind == Kind::quoted) {
            spans.push_back({piece.begin, piece.end(), Color::good});
        } else if (piece.kind == Kind::word && (i == 0 || i == step)) {
            spans.push_back({piece.begin, piece.end(), Color::accent});
        } else if (piece.kind == Kind::word) {
            color_argument(piece, spans);
        }
    }
    return spans;
}

}  // namespace glasslog::gui
