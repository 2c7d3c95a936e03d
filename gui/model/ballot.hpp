#pragma once

// What the phones of a class show during a lesson on the stage.

#include "gui/model/text/language.hpp"

#include <optional>
#include <vector>

namespace glasslog::gui {

struct ClassBallot {
    Language language = Language::english;  // the teacher's; a student can choose the other one
    Bilingual title = {};
    Bilingual sentence = {};
    Bilingual question = {};
    std::vector<Bilingual> choices = {};    // empty while there is no question
    std::size_t round = 0;                  // each round of a question begins without votes
    bool is_closed = false;                 // no further vote counts, and phones show the tally
    std::optional<std::size_t> right = {};  // empty until the reveal

    friend bool operator==(const ClassBallot&, const ClassBallot&) = default;
};

}  // namespace glasslog::gui
