#pragma once

// The sentence of a lesson, with its stressed words and its terms.

#include "gui/controls/surface.hpp"
#include "gui/stage/model/subject.hpp"

#include <functional>
#include <string>

namespace glasslog::gui {

// A sentence is this dim while the stage shows something else.
inline constexpr double dim_sentence_opacity = 0.3;

struct BandSentence {
    std::string text = {};
    std::string stressed = {};  // some words of the text
    Color stress = Color::key_4;
    std::function<void(const Subject& term)> explain = {};  // without it, terms are plain text
};

// Returns the largest letters, down to the smallest of all, with which the text fits into the box.
Letters letters_to_fill(Letters letters, const std::string& text, Box box);

double wrapped_height(const Letters& letters, const std::string& text, double width);

// Draws from the top of the box, and shrinks the letters if the box has a height. The first use of
// each term is underlined, and is a button. Returns the y below the sentence.
double add_sentence(Surface& surface, Box box, const BandSentence& sentence, Letters letters);

}  // namespace glasslog::gui
