#pragma once

// A run as a sequence of slides in one language. Decks, films, pictures and hand-outs are all made
// from it.

#include "gui/app/exporter.hpp"
#include "gui/window/talk/meter.hpp"

namespace glasslog::gui::talk {

inline constexpr Duration frame_time = Duration::milliseconds(40);

struct Quiz {
    std::string text;
    std::vector<std::string> choices;
    std::optional<std::size_t> right = {};  // An exercise does not name its right offer.
    bool is_revealed = false;
    std::string solution = {};  // the right offers of an exercise, and the reason

    // Returns "B: It delivers as before", or the solution.
    std::string answer() const;
};

// A stop of a lesson, or a gesture or a moment in the workshop.
struct Slide {
    std::string title;
    std::string sentence;
    std::string stressed = {};  // some words of the sentence
    Color stress = Color::key_4;
    std::optional<Quiz> quiz = {};
    std::vector<std::string> notes = {};  // paragraphs for the speaker
    std::vector<std::string> highlights = {};
    std::optional<Moment> moment = {};  // that of `stage` may be over, or an earlier one
    StageModel stage = {};
    std::vector<StageModel> motion = {};  // the frames that lead to `stage`
    std::size_t early_frame_count = 0;    // in so many of them, the sentence is not true yet
    bool is_from_workshop = false;        // it follows a gesture
};

struct Task {
    std::string text;
    std::string answer;
};

struct Storyboard {
    std::string title;
    std::string about;
    std::string part;  // the name of its part of the course, if it has one
    bool is_lesson = false;
    Layer layer = Layer::records;
    std::vector<Slide> slides = {};  // at least one
    std::vector<Task> homework = {};
};

// All that goes into one file.
struct Talk {
    std::vector<Storyboard> runs;  // at least one
    Translator tr;
    Theme theme = Theme::light;

    std::string title() const;
    std::size_t slide_count() const;
};

enum class Motion : std::uint8_t { dropped, kept };

// Plays the run from its start. It is an error if it has too many slides or frames.
Expected<Storyboard, Phrase> make_storyboard(const ExportedRun& run,
                                             const Translator& tr,
                                             Motion motion,
                                             const Meter& meter);

}  // namespace glasslog::gui::talk
