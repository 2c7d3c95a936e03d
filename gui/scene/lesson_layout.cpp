#include "gui/scene/lesson_layout.hpp"

#include "gui/model/text/offers.hpp"

#include <algorithm>
#include <numeric>

namespace glasslog::gui {
namespace {

constexpr double lesson_margin = 14;
constexpr double button_height = 30;
constexpr double letter_width = 26;  // left of the text of a choice

// Draws the lesson from top to bottom, with one size of text.
class LessonLayout {
public:
    LessonLayout(const LessonView& view, int pixels)
        : view_(view),
          scene_(view.size),
          pixels_(pixels),
          smaller_(std::max(sizes::small, pixels - 4)),
          vote_count_(std::reduce(view.answers.votes.begin(), view.answers.votes.end())) {}

    // False if the texts do not fit above the buttons.
    bool build();

    Scene take() { return std::move(scene_); }

private:
    Box column() const { return {lesson_margin, y_, view_.size.width - 2 * lesson_margin, 0}; }

    void add(const std::string& text, const Letters& letters) {
        if (!text.empty()) y_ = scene_.paragraph(column(), text, letters) + smaller_ * 0.7;
    }

    void draw_choice(std::size_t index);
    void draw_offer(std::size_t index);
    void draw_buttons();

    const LessonView& view_;
    Scene scene_;
    int pixels_;   // the size of the narration
    int smaller_;  // the size of all other texts
    int vote_count_;
    double y_ = 8;
};

bool LessonLayout::build() {
    const Translator tr = view_.tr;
    const LessonState& state = view_.state;
    const Letters plain{.color = Color::secondary, .pixels = smaller_};
    const bool is_exercise = !view_.head.task.en.empty();
    if (state.stop == nullptr) {
        add(tr(view_.head.title), {.pixels = pixels_, .weight = Weight::bold});
        if (!view_.head.has_question && !is_exercise)
            add(tr(view_.head.about), plain);  // else it has the answer
    } else if (!is_exercise || view_.verdict.empty()) {
        add(tr("Stop %1 of %2", state.number, state.count), Letters::strong(Color::secondary));
        add(tr(state.stop->text), view_.is_changed ? plain : Letters{.pixels = pixels_});
    }
    if (view_.is_changed) {
        add(tr("You have changed the run, so the story may no longer be true. C compares it with "
               "the original, Ctrl+Z goes back."),
            {.pixels = smaller_});
    }
    if (state.question != nullptr) {
        add(tr(state.question->text),
            {.color = Color::quorum, .pixels = smaller_, .weight = Weight::bold});
        for (std::size_t i = 0; i < state.question->choices.size(); ++i)
            draw_choice(i);
        y_ += 4;
        if (vote_count_ > 0) add(tr("Votes counted: %1", vote_count_), Letters::small(plain.color));
    }
    add(tr(view_.head.task), {.color = Color::quorum, .pixels = smaller_, .weight = Weight::bold});
    for (std::size_t i = 0; i < view_.offers.size(); ++i)
        draw_offer(i);
    if (!view_.suggestion.en.empty()) {
        const std::string hint = tr("A right click shows the faults and settings of an object.");
        add(tr("Try: %1", tr(view_.suggestion)) + (view_.is_changed ? "" : " " + hint), plain);
    }
    if (view_.is_solved || (view_.head.has_question && !view_.verdict.empty() && !view_.is_changed))
        add(tr(view_.head.about), {.color = Color::quorum, .pixels = smaller_});
    const Color color = view_.is_verdict_bad ? Color::trouble : Color::ink;
    add(view_.verdict, {.color = color, .pixels = smaller_, .weight = Weight::bold});
    if (view_.is_changed || is_exercise) add(tr(view_.reason), plain);
    draw_buttons();
    return y_ <= view_.size.height - button_height - 8;
}

void LessonLayout::draw_choice(std::size_t index) {
    const LessonState& state = view_.state;
    const bool is_predicted = view_.answers.prediction == index;
    const bool is_right = state.is_revealed && state.question->right == index;
    const bool has_votes = state.is_revealed && vote_count_ > 0;
    const Letters letters{.pixels = smaller_, .weight = bold_if(is_right)};
    const Box inner = column().adjusted(letter_width + 4, 5, has_votes ? -54 : -24, 0);
    Scene text;
    Box box = column();
    box.height = text.paragraph(inner, view_.tr(state.question->choices[index]), letters) + 5 - y_;
    const Look look = Look::framed(is_right ? Color::cure : Color::outline,
                                   is_right ? 3 : 1,
                                   is_predicted ? Color::halo : Color::paper,
                                   6);
    scene_.rectangle(box, look, fmt::format("choice:{}", index));
    scene_.add(std::move(text));
    const Letters bold = Letters{.pixels = smaller_, .weight = Weight::bold}.centred();
    scene_.text({box.x + 2, box.y, letter_width, box.height}, choice_letter(index), bold);
    Letters sign = bold;
    if (state.is_revealed) sign.color = is_right ? Color::cure : Color::trouble;
    if (is_right || is_predicted) {
        const char* const mark = is_right ? "✓" : state.is_revealed ? "✕" : "●";
        scene_.text({box.right() - 24, box.y, 22, box.height}, mark, sign);
    }
    y_ = box.bottom() + 6;
    if (!has_votes) return;
    const int votes = index < view_.answers.votes.size() ? view_.answers.votes[index] : 0;
    scene_.text({box.right() - 56, box.y, 34, box.height}, std::to_string(votes), bold);
    scene_.rectangle({box.x, y_ - 3, box.width * votes / vote_count_, 6},
                     Look::solid(Color::quorum));
    y_ += 7;
}

void LessonLayout::draw_offer(std::size_t index) {
    const std::string& offer = view_.offers[index];
    const Letters letters{.pixels = smaller_};
    Scene text;
    Box box = column();
    box.height = text.paragraph(box.adjusted(letter_width + 4, 5, -4, 0),
                                offer_text(offer, view_.head, view_.tr),
                                letters) +
                 5 - y_;
    const Color fill = offer == view_.head.change ? Color::halo : Color::paper;
    scene_.rectangle(box, Look::framed(Color::outline, 1, fill, 6), fmt::format("offer:{}", index));
    scene_.add(std::move(text));
    const Letters bold = Letters{.pixels = smaller_, .weight = Weight::bold}.centred();
    scene_.text({box.x + 2, box.y, letter_width, box.height}, choice_letter(index), bold);
    y_ = box.bottom() + 6;
}

void LessonLayout::draw_buttons() {
    const Translator tr = view_.tr;
    const LessonState& state = view_.state;
    std::vector<std::pair<std::string, std::string>> buttons;
    if (view_.is_playing) {
        buttons = {{"next-stop", tr("Faster (PgDn)")}};
    } else if (!view_.verdict.empty()) {
        buttons = {{"twin", tr("Twin (T)")}, {"next-lesson", tr("Next lesson (N)")}};
        if (!view_.head.task.en.empty())
            buttons = {{"save", tr("Save (Ctrl+S)")}, {"next-lesson", tr("Next (N)")}};
    } else if (state.question != nullptr && !state.is_revealed) {
        buttons = {{"votes", tr("Votes (V)")}, {"reveal", tr("Reveal (R)")}};
        if (state.has_stop_before_reveal) buttons.back() = {"play", tr("Continue (Space)")};
    } else {
        buttons = {{"play", state.stop == nullptr ? tr("Start (Space)") : tr("Continue (Space)")}};
    }
    const double step = (column().width + 8) / double(buttons.size());
    Box box{lesson_margin, view_.size.height - button_height - 8, step - 8, button_height};
    for (const auto& [command, text] : buttons) {
        const bool is_main = command == buttons.back().first && !view_.is_playing;
        const Color fill = is_main ? Color::quorum : Color::paper;
        scene_.rectangle(box, Look::framed(Color::quorum, 1.4, fill, 6), "command:" + command);
        const Letters letters = Letters::strong(is_main ? Color::paper : Color::quorum).centred();
        scene_.text(box, text, letters.fitted(text, box.width - 6));
        box.x += step;
    }
}

}  // namespace

Scene layout_lesson(const LessonView& view) {
    for (int pixels = sizes::narration;; --pixels) {
        LessonLayout layout(view, pixels);
        if (layout.build() || pixels == sizes::small) return layout.take();
    }
}

std::string choice_letter(std::size_t index) {
    return std::string(1, char('A' + index));
}

}  // namespace glasslog::gui
