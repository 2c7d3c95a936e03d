#include "gui/stage/layout/drawing/lettering.hpp"

#include "gui/controls/surface.hpp"

#include <algorithm>
#include <optional>
#include <utility>

namespace glasslog::gui::staging {
namespace {

// Breaks a text at the space that makes its two lines most alike in width.
std::optional<std::pair<std::string, std::string>> two_lines(const std::string& text,
                                                             const Letters& letters,
                                                             double room) {
    std::optional<std::pair<std::string, std::string>> best;
    for (auto space = text.find(' '); space != text.npos; space = text.find(' ', space + 1)) {
        std::pair lines(text.substr(0, space), text.substr(space + 1));
        const double width = std::max(letters.width(lines.first), letters.width(lines.second));
        if (width > room) continue;
        room = width;
        best = std::move(lines);
    }
    return best;
}

}  // namespace

Box draw_fitting(Scene& scene, Point at, Wordings wordings, const Letters& letters, double room) {
    for (const std::string& text : wordings) {
        if (letters.width(text) <= room) return draw_text(scene, at, text, letters);
    }
    return Box::around(at, {});
}

Box draw_note(Scene& scene, Box box, Wordings wordings, const Letters& letters) {
    const double line = letters.pixels + 3;
    const Point at(box.x, box.center().y);
    for (const std::string& text : wordings) {
        if (letters.width(text) <= box.width) return draw_text(scene, at, text, letters);
        const auto lines =
            box.height < 2 * line ? std::nullopt : two_lines(text, letters, box.width);
        if (!lines) continue;
        const Box first = draw_text(scene, at - Point(0, line / 2), lines->first, letters);
        return first.united(draw_text(scene, at + Point(0, line / 2), lines->second, letters));
    }
    return {};
}

Box draw_name(Scene& scene, Point at, const std::string& name, Letters letters, double room) {
    while (letters.width(name) > room) {
        if (letters.pixels <= type::pixels_min)
            return draw_fitting(scene, at, {letters.elide(name, room - 1)}, letters, room);
        --letters.pixels;
    }
    return draw_text(scene, at, name, letters);
}

double draw_kind_and_name(
    Scene& scene, Point at, const std::string& kind, const TextRun& name, double room) {
    const Letters soft{Color::text_soft, name.letters.pixels};
    const TextRun before{kind + " ", soft};
    if (width_of({before, name}) <= room) return draw_runs(scene, at, {before, name});
    return draw_name(scene, at, name.text, name.letters, room).right();
}

std::vector<std::string> even_lines(const std::string& text, const Letters& letters, double room) {
    std::vector<std::string> lines = letters.wrap(text, room);
    if (lines.size() < 2) return lines;
    const double even = letters.width(text) / double(lines.size()) + 2 * letters.pixels;
    std::vector<std::string> narrower = letters.wrap(text, std::min(even, room));
    return narrower.size() == lines.size() ? narrower : lines;
}

std::string excerpt_of(std::string_view text) {
    std::size_t size = std::min<std::size_t>(text.size(), 64);
    while (size > 0 && size < text.size() &&
           (static_cast<unsigned char>(text[size]) & 0xC0) == 0x80)
        --size;
    std::string line(text.substr(0, size));
    std::ranges::replace_if(line, [](unsigned char byte) { return byte < ' '; }, ' ');
    return size < text.size() ? line + "…" : line;
}

}  // namespace glasslog::gui::staging
