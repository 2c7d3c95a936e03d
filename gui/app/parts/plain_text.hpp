#pragma once

// Texts as a search compares them, and as files are named.

#include "core/base/text/phrase.hpp"

#include <string>
#include <string_view>

namespace glasslog::gui {

// Changes only the letters of ASCII.
std::string in_lower_case(std::string text);

// False for the bytes of a picture, or of another file that is no text.
bool is_plain_text(const std::string& bytes);

// Tells the user so.
Phrase not_plain_text();

std::string_view without_byte_order_mark(std::string_view text);

// "O que é o Kafka?" becomes "o-que-é-o-kafka".
std::string file_name_for(const std::string& title);

}  // namespace glasslog::gui
