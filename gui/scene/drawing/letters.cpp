#include "gui/scene/drawing/letters.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

constexpr double text_margin = 2;
constexpr int units_per_em = 2048;

// The width of a character in each Weight.
struct Advance {
    char32_t character;
    std::uint16_t units[4];
};

// tests/gui/window/export_test.cpp compares these with the installed font.
constexpr Advance advances[] = {
#include "gui/scene/drawing/advances.inc"
};

// Characters that the table does not have count as wide ones.
int units_of(char32_t character, Weight weight) {
    if (character >= ' ' && character <= '~') return advances[character - ' '].units[int(weight)];
    const auto* const found =
        std::ranges::lower_bound(advances, character, {}, &Advance::character);
    const bool is_there = found != std::end(advances) && found->character == character;
    return is_there ? found->units[int(weight)] : units_per_em;
}

// Removes the first character of the text. Invalid UTF-8 gives some other character.
char32_t take_character(std::string_view& text) {
    const auto first = static_cast<unsigned char>(text.front());
    const std::size_t wanted = first < 0xC0 ? 1 : first < 0xE0 ? 2 : first < 0xF0 ? 3 : 4;
    const std::size_t size = std::min(wanted, text.size());
    char32_t character = size == 1 ? first : first & (0x7FU >> size);
    for (std::size_t i = 1; i < size; ++i)
        character = character << 6 | (static_cast<unsigned char>(text[i]) & 0x3FU);
    text.remove_prefix(size);
    return character;
}

double take_width(const Letters& letters, std::string_view& text) {
    return units_of(take_character(text), letters.weight) * letters.pixels / double(units_per_em);
}

// The bytes of the longest prefix that is at most `room` wide; at least one character.
std::size_t fitting_bytes(const Letters& letters, std::string_view text, double room) {
    std::size_t bytes = 0;
    double width = text_margin;
    for (std::string_view rest = text; !rest.empty(); bytes = text.size() - rest.size()) {
        width += take_width(letters, rest);
        if (width > room + 0.01 && bytes > 0) break;
    }
    return bytes;
}

}  // namespace

Letters Letters::fitted(std::string_view text, double room) const {
    Letters smaller = *this;
    while (smaller.pixels > sizes::small && smaller.width(text) > room)
        --smaller.pixels;
    return smaller;
}

double Letters::width(std::string_view text) const {
    double sum = text_margin;
    while (!text.empty())
        sum += take_width(*this, text);
    return sum;
}

std::vector<std::string> Letters::wrap(std::string_view text, double room) const {
    std::vector<std::string> lines;
    while (!text.empty()) {
        std::size_t end = fitting_bytes(*this, text, room);
        if (end < text.size()) {
            const std::size_t space = text.substr(0, end + 1).rfind(' ');
            const std::size_t sign = text.substr(0, end).find_last_of("-_.");
            if (sign != text.npos && sign > 1) end = sign + 1;
            if (space != text.npos && space > 0) end = space;
        }
        lines.emplace_back(text.substr(0, end));
        text.remove_prefix(std::min(text.find_first_not_of(' ', end), text.size()));
    }
    return lines;
}

std::string Letters::elide(std::string_view text, double room) const {
    if (fitting_bytes(*this, text, room + 1) == text.size()) return std::string(text);
    return std::string(text.substr(0, fitting_bytes(*this, text, room - pixels))) + "…";
}

}  // namespace glasslog::gui
