#pragma once

// The dark band below the stage of a lesson. On a phone, its parts stand above each other.
//
//     sentence                           heading
//     detail                             aside, or choices with their votes
//     commands                           turnout, and the command of the vote

#include "gui/app/lesson/sentence.hpp"
#include "gui/app/parts/composer.hpp"
#include "gui/controls/icons.hpp"

#include <optional>
#include <vector>

namespace glasslog::gui {

// From this width on, the band has two columns, and the header has one row.
inline constexpr double wide_lesson_width = 1000;

struct LessonBand {
    struct Choice {
        std::string text;
        bool is_chosen = false;
        std::optional<bool> is_right = {};
        std::function<void()> choose = {};
        std::optional<int> votes = {};
        std::optional<int> earlier_votes = {};
        std::string meaning = {};  // replaces the detail while this is pointed at or chosen
    };

    // Where room is short, a command shows only its icon.
    struct Command {
        std::string id;
        Icon icon = Icon::onward;
        std::string text;
        std::function<void()> run;
        std::string refusal = {};
        bool is_featured = false;
    };

    BandSentence sentence = {};
    bool is_outdated = false;  // the stage has moved on from the sentence
    std::string detail = {};
    std::vector<Command> commands = {};  // the most important first

    std::string heading = {};
    std::string aside = {};
    std::vector<Choice> choices = {};
    std::string turnout = {};
    std::optional<Command> vote_command = {};
};

void add_band(Composer& composer, const LessonBand& band);

}  // namespace glasslog::gui
