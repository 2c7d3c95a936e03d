#include "gui/app/parts/plain_text.hpp"

#include "gui/controls/surface.hpp"

#include <algorithm>

namespace glasslog::gui {

std::string in_lower_case(std::string text) {
    for (char& letter : text)
        letter = letter >= 'A' && letter <= 'Z' ? char(letter - 'A' + 'a') : letter;
    return text;
}

bool is_plain_text(const std::string& bytes) {
    return bytes.find('\0') == bytes.npos;
}

Phrase not_plain_text() {
    return phrase("This file is not a scenario. If it is a text, save it as UTF-8.");
}

std::string_view without_byte_order_mark(std::string_view text) {
    constexpr std::string_view mark = "\xEF\xBB\xBF";
    return text.substr(text.starts_with(mark) ? mark.size() : 0);
}

std::string file_name_for(const std::string& title) {
    constexpr std::size_t name_bytes_max = 80;
    std::string plain = in_lower_case(title);
    const auto is_separator = [](unsigned char c) {
        return c < 0x80 && (c < 'a' || c > 'z') && (c < '0' || c > '9');
    };
    std::ranges::replace_if(plain, is_separator, ' ');
    std::string name;
    for (const std::string& word : split(plain, ' ')) {
        if (name.size() + word.size() > name_bytes_max) break;
        if (!word.empty()) name += (name.empty() ? "" : "-") + word;
    }
    return name.empty() ? "kafka" : name;
}

}  // namespace glasslog::gui
