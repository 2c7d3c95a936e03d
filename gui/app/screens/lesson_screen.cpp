#include "gui/app/screens/lesson_screen.hpp"

#include "gui/app/parts/top_bar.hpp"
#include "gui/controls/shapes.hpp"
#include "gui/controls/widgets.hpp"
#include "gui/model/objects.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::gui {
namespace {

constexpr double two_column_band_width = 1000;
constexpr double wide_band_height = 230;
constexpr double lesson_button_height = 44;
constexpr double choice_gap = 8;

// Returns the largest letters, down to `pixels_min`, with which the text fits into the box.
Letters letters_to_fill(Letters letters, const std::string& text, Box box, int pixels_min) {
    const auto height = [&] {
        return double(letters.wrap(text, box.width).size()) * letters.line_height();
    };
    while (letters.pixels > pixels_min && height() > box.height)
        --letters.pixels;
    return letters;
}

// Returns the names of the nodes and topics that a stop points at.
std::vector<std::string> highlighted_names(const StageModel& model,
                                           const std::vector<std::string>& ids,
                                           const Translator& tr) {
    std::vector<std::string> names;
    const auto add = [&](const StageNode& node) {
        if (std::ranges::count(ids, node_id(node.id)) > 0)
            names.push_back(model.cast.name_of(node.name, tr));
    };
    for (const StageProducer& producer : model.producers)
        add(producer.node);
    for (const StageBroker& broker : model.brokers)
        add(broker.node);
    for (const StageGroup& group : model.groups) {
        for (const StageConsumer& consumer : group.consumers)
            add(consumer.node);
    }
    for (const std::string& id : ids) {
        if (const auto partition = partition_in(id))
            names.push_back(model.cast.name_of(partition->topic, tr));
    }
    return names;
}

bool is_letter_at(const std::string& text, std::size_t at) {
    if (at >= text.size()) return false;
    return (text[at] >= 'a' && text[at] <= 'z') || static_cast<unsigned char>(text[at]) >= 0x80;
}

// Marks where a text in lower case has the term as a whole word, in the singular or the plural.
void mark_term(std::vector<bool>& marks, const std::string& text, const std::string& term) {
    for (auto at = text.find(term); at != text.npos; at = text.find(term, at + 1)) {
        std::size_t end = at + term.size();
        if (text.compare(end, 2, "es") == 0) ++end;
        if (text.compare(end, 1, "s") == 0) ++end;
        if ((at > 0 && is_letter_at(text, at - 1)) || is_letter_at(text, end)) continue;
        std::fill_n(marks.begin() + std::ptrdiff_t(at), end - at, true);
    }
}

// Draws a wrapped sentence in which Kafka's terms stand out, or without any, the names of the
// highlighted things. Returns the y below it.
double add_sentence(Surface& surface,
                    Box box,
                    const std::string& sentence,
                    const Letters& letters,
                    const std::vector<std::string>& names) {
    std::vector<bool> is_name(sentence.size());
    const std::string folded = in_lower_case(sentence);
    const Translator& tr = surface.tr;
    for (const std::string& term : {tr("producer"),
                                    tr("broker"),
                                    tr("topic"),
                                    tr("record"),
                                    tr("consumer"),
                                    tr("bookmark"),
                                    std::string("lag")})
        mark_term(is_name, folded, term);
    if (std::count(is_name.begin(), is_name.end(), true) == 0) {
        for (const std::string& name : names) {
            if (!name.empty()) mark_term(is_name, folded, in_lower_case(name));
        }
    }
    const Letters strong{Color::key_4, letters.pixels, Weight::semibold};
    Point at(box.x, box.y + letters.line_height() / 2);
    std::size_t begin = 0;
    for (const std::string& line : letters.wrap(sentence, box.width)) {
        begin = sentence.find(line, begin);
        for (const std::size_t line_end = begin + line.size(); begin < line_end;) {
            std::size_t end = begin;
            while (end < line_end && is_name[end] == is_name[begin])
                ++end;
            at.x = draw_runs(
                surface.scene,
                at,
                {{sentence.substr(begin, end - begin), is_name[begin] ? strong : letters}});
            begin = end;
        }
        at = {box.x, at.y + letters.line_height()};
    }
    box.height = at.y - letters.line_height() / 2 - box.y;
    describe(surface, "sentence", box, sentence);
    return box.bottom();
}

}  // namespace

Expected<void, Phrase> LessonScreen::open(const CourseEntry& entry,
                                          std::optional<std::size_t> stop) {
    const std::string scenario = TRY(navigator_.platform().lesson_text(entry.name));
    auto opened = Workshop::open(scenario);
    if (!opened)
        return Unexpected{phrase("This lesson cannot be played: %1", opened.error().text())};
    if (entry.name != entry_.name) answers_.clear();
    entry_ = entry;
    run_ = std::move(*opened);
    beats_ = run_->beats();
    goes_on_at_stop_ = false;
    stage_.show(run_.get(), run_->first_layer());
    if (stop && !beats_.empty()) run_->go_to_stop(std::min(*stop, beats_.size() - 1));
    return {};
}

Progress LessonScreen::advance(Duration elapsed) {
    const bool was_at_stop = run_->is_at_stop();
    run_->ignore_real_time(navigator_.platform().is_scripted());
    Progress progress = run_->advance(elapsed);
    if (run_->is_at_stop() && std::exchange(goes_on_at_stop_, false)) {
        run_->go_on();
        progress = {true, Duration()};
    }
    if (run_->is_at_stop() != was_at_stop) progress.has_changed = true;
    if (is_at_end()) course_.mark_finished(entry_.name);
    return progress;
}

bool LessonScreen::is_at_end() const {
    const Narration* const narration = run_->narration();
    return narration != nullptr && narration->index + 1 >= beats_.size();
}

void LessonScreen::go_on() {
    if (!is_at_end()) return run_->go_on();
    const CourseEntry* const next = course_.after(entry_.name);
    if (next == nullptr) return navigator_.show(Tab::course);
    navigator_.open_lesson(*next);
}

void LessonScreen::go_back() {
    const Narration* const narration = run_->narration();
    if (narration == nullptr) return;
    const bool is_past_it = !run_->is_at_stop() || narration->index == 0;
    run_->go_to_stop(is_past_it ? narration->index : narration->index - 1);
}

// Plays the way to the present stop again.
void LessonScreen::watch_again() {
    const Narration* const narration = run_->narration();
    if (narration == nullptr || (narration->index == 0 && run_->is_at_stop())) {
        if (const auto opened = open(CourseEntry(entry_), {}); !opened)
            navigator_.notify(opened.error());
        return;
    }
    go_back();
    goes_on_at_stop_ = true;
}

void LessonScreen::leave_for_workshop() {
    const std::string suggestion =
        run_->narration() == nullptr
            ? ""
            : Translator(navigator_.appearance().language)(run_->narration()->suggestion);
    run_->leave_lesson();
    stage_.show(nullptr, Layer::records);
    navigator_.play_with(std::move(run_));
    if (!suggestion.empty()) navigator_.notify(phrase("%1", suggestion));
}

void LessonScreen::lay_out_bars(Composer& composer) {
    const Translator& tr = composer.tr();
    const bool is_wide = composer.window().width >= two_column_band_width;
    composer.add(
        {"stops", tr(entry_.title), composer.take_top(is_wide ? 68 : 80)},
        Color::ground,
        [&](Surface& surface, Size size) {
            const double margin = is_wide ? 24 : 12;
            const double stops_width = std::min(size.width * 0.48, 125.0 * double(beats_.size()));
            const Box stops = is_wide ? Box{size.width - 80 - stops_width, 8, stops_width, 56}
                                      : Box{margin, 54, size.width - 2 * margin, 26};
            add_heading(surface,
                        {margin,
                         is_wide ? 15.0 : 10.0,
                         (is_wide ? stops.x : size.width - 56) - margin - 8,
                         38});
            add_stops(surface, stops);
            add_menu_button(surface,
                            {size.width - margin - 40, is_wide ? 15.0 : 10.0, 40, 38},
                            navigator_);
            return size.height;
        });

    // On a phone, the band is as high as its content, which a first layout finds.
    double height = wide_band_height;
    if (!is_wide) {
        Easing easing;
        Surface trial{.tr = tr, .easing = easing};
        height = std::min(std::ceil(add_band(trial, {composer.window().width, 0})),
                          std::round(composer.window().height * 0.55));
    }
    composer.add({"band", tr("Lesson"), composer.take_bottom(height)},
                 Color::band,
                 [&](Surface& surface, Size size) { return add_band(surface, size); });
}

void LessonScreen::lay_out_body(Composer& composer) {
    const Narration* const narration = run_->narration();
    stage_.view.highlights.clear();
    if (narration != nullptr && run_->is_at_stop()) stage_.view.highlights = narration->highlights;
    stage_.lay_out_panel(composer, "lesson");
}

void LessonScreen::add_heading(Surface& surface, Box box) {
    const Translator& tr = surface.tr;
    add_button(surface,
               {.id = "back",
                .box = {box.x, box.y, 40, box.height},
                .name = tr("Back to the course"),
                .press = [this] { navigator_.show(Tab::course); }},
               {ButtonStyle::plain, Icon::left, ""});
    const Box room = box.adjusted(52, 0, 0, 0);
    const int number = part_of(entry_);
    const std::string title = tr(entry_.title);
    const std::string part =
        fmt::format("{} {}", number, tr(course_parts()[std::size_t(number - 1)].name));
    const Letters letters{Color::text, 18, Weight::bold};
    if (letters.width(title) <= room.width) {
        draw_text(surface.scene, {room.x, room.y + 8}, part, type::label);
        draw_text(surface.scene, {room.x, room.y + 29}, title, letters);
    } else {
        surface.scene.paragraph(room,
                                title,
                                letters_to_fill(letters, title, room.grown(1), type::pixels_min));
    }
    describe(surface, "title", room, title, Role::heading);
}

void LessonScreen::add_stops(Surface& surface, Box box) {
    if (beats_.empty()) return;
    Scene& scene = surface.scene;
    const Narration* const narration = run_->narration();
    const std::size_t reached = narration == nullptr ? 0 : narration->index + 1;
    const double pitch = box.width / double(beats_.size());
    const Point first(box.x + pitch / 2, box.y + 14);
    const double done = surface.easing.of("stops", double(std::max<std::size_t>(reached, 1) - 1));
    scene.rectangle({first.x, first.y - 1.5, box.width - pitch, 3}, Look::solid(Color::edge));
    scene.rectangle({first.x, first.y - 1.5, done * pitch, 3}, Look::solid(Color::accent));
    for (std::size_t i = 0; i < beats_.size(); ++i) {
        const Point at = first + Point(pitch * double(i), 0);
        const bool is_current = i + 1 == reached;
        const double size = is_current ? 19 : 13;
        scene.ellipse(Box::around(at, {size, size}),
                      i < reached ? Look::framed(Color::ground, 2, Color::accent)
                                  : Look::framed(Color::edge_strong, 1.5, Color::card));
        const std::string& beat = surface.tr(beats_[i]);
        const Letters letters{is_current ? Color::text : Color::text_soft,
                              14,
                              bold_if(is_current),
                              Align::centre};
        if (box.height > 40 && letters.width(beat) <= pitch)
            draw_text(scene, at + Point(0, 24), beat, letters);
        surface.add({.id = "stop/" + std::to_string(i + 1),
                     .role = Role::option,
                     .box = {at.x - pitch / 2, box.y, pitch, box.height - 2},
                     .name = surface.tr("Step %1 of %2", i + 1, beats_.size()) + ": " + beat,
                     .is_on = is_current,
                     .is_tab_stop = is_current,
                     .press = [this, i] { run_->go_to_stop(i); }});
    }
}

double LessonScreen::add_band(Surface& surface, Size size) {
    const Narration* const narration = run_->narration();
    const bool has_question = narration != nullptr && narration->question;
    const std::string& sentence = surface.tr(narration == nullptr ? entry_.about : narration->text);
    const Letters letters{Color::on_band, 29, Weight::medium};
    const std::vector<std::string> names =
        narration == nullptr ? std::vector<std::string>()
                             : highlighted_names(run_->model(), narration->highlights, surface.tr);
    if (size.width < two_column_band_width) {
        Box box{16, 14, size.width - 32, lesson_button_height};
        box.y =
            add_sentence(surface, box, sentence, {Color::on_band, 17, Weight::medium}, names) + 12;
        if (has_question) box.y = add_question(surface, {box.x, box.y, box.width, 0}, 15) + 4;
        add_commands(surface, box);
        return box.bottom() + 14;
    }
    const double question_x = std::round(size.width * 0.556);
    const Box text{40, 26, has_question ? question_x - 76 : std::min(size.width - 80, 1100.0), 128};
    add_sentence(surface, text, sentence, letters_to_fill(letters, sentence, text, 18), names);
    if (has_question)
        add_question(surface, {question_x, 20, size.width - 32 - question_x, size.height - 40}, 20);
    add_commands(
        surface,
        {text.x, size.height - 22 - lesson_button_height, text.width, lesson_button_height});
    return size.height;
}

void LessonScreen::add_commands(Surface& surface, Box box) {
    const Translator& tr = surface.tr;
    const std::string onward = is_at_end() ? tr("Next lesson") : tr("Continue");
    const std::string again = tr("Watch again");
    const std::string play = tr("Play with this cluster");
    std::vector<std::pair<Control, ButtonFace>> buttons{
        {{.id = "continue", .name = onward, .press = [this] { go_on(); }},
         {ButtonStyle::band_main, Icon::onward, onward, 18}},
        {{.id = "again", .name = again, .press = [this] { watch_again(); }},
         {ButtonStyle::band_plain, {}, again, 18}},
        {{.id = "play-with", .name = play, .press = [this] { leave_for_workshop(); }},
         {ButtonStyle::band_plain, {}, play, 18}}};
    const auto spare = [&] {
        double rest = box.width + 12;
        for (const auto& [control, face] : buttons)
            rest -= button_width(*face.text, face) + 12;
        return rest;
    };
    if (spare() < 0) {
        buttons[0].second.pixels = 16;
        buttons[1].second = {ButtonStyle::band_plain, Icon::undo, ""};
        buttons[2].second = {ButtonStyle::band_plain, {}, tr("Try it"), 16};
    }
    const double extra = std::clamp(spare() / 3, -8.0, 24.0);
    for (auto& [control, face] : buttons) {
        control.box = {box.x,
                       box.y,
                       std::round(button_width(*face.text, face) + extra),
                       box.height};
        box.x = control.box.right() + 12;
        add_button(surface, std::move(control), face);
    }
}

// In a box without a height, each choice gets the height that a finger needs.
double LessonScreen::add_question(Surface& surface, Box box, int pixels) {
    const Question& question = *run_->narration()->question;
    const std::string& text = surface.tr(question.text);
    const Letters letters = letters_to_fill({Color::on_band, pixels + 1, Weight::bold},
                                            text,
                                            {0, 0, box.width, 30},
                                            16);
    double y = add_paragraph(surface, "question", box, text, letters) + 8;
    const auto count = double(question.choices.size());
    const double height =
        box.height == 0
            ? 36
            : std::min(42.0, std::floor((box.bottom() - y + choice_gap) / count) - choice_gap);
    for (std::size_t i = 0; i < question.choices.size(); ++i, y += height + choice_gap)
        add_choice(surface,
                   {box.x, std::round(y), box.width, height},
                   i,
                   height < 40 ? std::min(pixels, 18) : pixels);
    return y;
}

void LessonScreen::add_choice(Surface& surface, Box box, std::size_t index, int pixels) {
    Scene& scene = surface.scene;
    const Narration& narration = *run_->narration();
    const Question& question = *narration.question;
    const auto answer = answers_.find(question.text.en);
    const bool is_chosen = answer != answers_.end() && answer->second == index;
    const bool is_right = narration.is_revealed && index == question.right;
    const bool is_wrong = narration.is_revealed && is_chosen && !is_right;
    const std::string id = "choice/" + std::to_string(index);
    Color edge = is_chosen                                         ? Color::on_band
                 : surface.hovered == id && !narration.is_revealed ? Color::band_edge
                                                                   : Color::none;
    if (is_right || is_wrong) edge = is_right ? Color::band_good : Color::band_harm;
    scene.rectangle(box, Look::framed(edge, 2, Color::band_raised, 10));

    const double y = box.center().y;
    const std::string& text = surface.tr(question.choices[index]);
    const Letters letters = letters_to_fill({Color::on_band, pixels, Weight::medium},
                                            text,
                                            {0, 0, box.width - 84, pixels * 1.4},
                                            type::pixels_min);
    draw_text(scene,
              {box.x + 16, y},
              std::string(1, char('A' + index)),
              {Color::on_band, pixels, Weight::bold});
    draw_text(scene, {box.x + 44, y}, text, letters, box.width - 84);
    const Point sign(box.right() - 22, y);
    if (is_right || is_wrong)
        draw_icon(scene, is_right ? Icon::check : Icon::cross, sign, edge);
    else if (is_chosen)
        scene.ellipse(Box::around(sign, {12, 12}), Look::solid(Color::on_band));
    Control& control =
        surface.add({.id = id, .role = Role::option, .box = box, .name = text, .is_on = is_chosen});
    if (is_right || is_wrong)
        control.value = is_right ? surface.tr("the right answer") : surface.tr("a wrong answer");
    if (!narration.is_revealed)
        control.press = [this, index, key = question.text.en] { answers_[key] = index; };
}

bool LessonScreen::key(Key key) {
    if (key == Key::escape) return stage_.escape();
    if (key == Key::backward || key == Key::left)
        go_back();
    else if (key == Key::forward || key == Key::right || key == Key::space || key == Key::enter)
        go_on();
    else
        return false;
    return true;
}

std::vector<MenuEntry> LessonScreen::menu(const Translator& tr) {
    return {{"debug", Icon::code, tr("Open in Debug, or with a class"), [this] {
                 navigator_.platform().debug_lesson(entry_.name);
             }}};
}

std::string LessonScreen::announcement(const Translator& tr) const {
    const Narration* const narration = run_->narration();
    if (narration == nullptr) return tr(entry_.title);
    const bool asks = narration->question && !narration->is_revealed;
    return tr(narration->text) + (asks ? " " + tr(narration->question->text) : "");
}

}  // namespace glasslog::gui
