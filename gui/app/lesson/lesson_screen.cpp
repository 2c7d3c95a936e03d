#include "gui/app/lesson/lesson_screen.hpp"

#include "gui/app/parts/plain_text.hpp"
#include "gui/scene/lesson_layout.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::gui {
namespace {

constexpr Duration turnout_interval = Duration::milliseconds(200);
constexpr const char* offers_question = tr_later("Which change prevents this?");
constexpr std::string_view twin_folder = "twins/";
constexpr std::string_view exercise_folder = "exercises/";

std::string without_twin_folder(const std::string& name) {
    return name.starts_with(twin_folder) ? name.substr(twin_folder.size()) : name;
}

}  // namespace

// --- playing

Expected<void, Phrase> LessonScreen::open(const std::string& name) {
    const CourseEntry* const entry = course_.find(without_twin_folder(name));
    if (entry == nullptr) return Unexpected{phrase("There is no lesson %1.", name)};
    const std::string scenario = TRY(navigator_.platform().lesson_text(name));
    return open_text(scenario, name);
}

Expected<void, Phrase> LessonScreen::open_text(const std::string& scenario,
                                               const std::string& name) {
    TRY(play(scenario));
    name_ = name;
    has_twin_ = !name.empty() &&
                navigator_.platform().lesson_text(std::string(twin_folder) + name).has_value();
    failed_offers_.clear();
    return {};
}

Expected<void, Phrase> LessonScreen::play(const std::string& scenario) {
    auto opened = LessonRun::open(scenario);
    if (!opened)
        return Unexpected{phrase("This lesson cannot be played: %1", opened.error().text())};
    run_ = std::move(*opened);
    previous_.reset();
    answers_.clear();
    hand_in_sheet_.close();
    stage_.show(&run_->workshop(), run_->workshop().first_layer());
    if (poll_.is_inviting()) toggle_invitation();
    navigator_.move_focus("continue");
    return {};
}

void LessonScreen::report(const Expected<void, Phrase>& outcome) {
    if (!outcome) navigator_.notify(outcome.error());
}

Progress LessonScreen::advance(Duration elapsed) {
    run_->workshop().ignore_real_time(navigator_.platform().is_scripted());
    Progress progress = run_->advance(elapsed);
    if (const auto offer = run_->taken_offer(); offer && is_choosing_offer())
        failed_offers_.insert(*offer);
    if (run_->is_at_end() && !is_choosing_offer() && !course_.mark_finished(name_))
        navigator_.notify(
            phrase("Your progress cannot be stored, so the next visit will not know this lesson as "
                   "finished."));
    if (poll_.is_open()) {
        if (poll_.follow(ballot())) progress.has_changed = true;
        progress.wait = std::min(progress.wait, turnout_interval);
    }
    return progress;
}

void LessonScreen::go_on() {
    stage_.view.selected.reset();
    if (!run_->is_at_end()) return run_->go_on();
    if (is_choosing_offer()) {
        if (const auto offer = answer()) report(play(run_->text_with(run_->head().offers[*offer])));
        return;
    }
    const CourseEntry* const next = next_entry();
    if (next == nullptr) return navigator_.show(Tab::course);
    const LessonPlace left = place();
    navigator_.open_lesson(*next);
    if (name_ != left.name) previous_ = left;
}

// A remote control has no other way to undo one press too many.
void LessonScreen::go_back() {
    const bool is_at_start =
        run_->step() == 0 && !run_->is_between_stops() && run_->result() == nullptr;
    if (!is_at_start || !previous_) return run_->go_back();
    navigator_.return_to(*std::exchange(previous_, std::nullopt));
}

void LessonScreen::open_twin() {
    const LessonPlace left = place();
    report(open(std::string(twin_folder) + name_));
    if (name_ != left.name) previous_ = left;
}

void LessonScreen::leave_for_workshop() {
    const LessonPlace left = place();
    stage_.show(nullptr, Layer::records);
    navigator_.play_with(std::exchange(run_, nullptr)->take_workshop(), left);
}

// The QR code needs the whole screen to be scanned from the last row.
void LessonScreen::toggle_invitation() {
    navigator_.close_sheet();
    hand_in_sheet_.close();
    stage_.view.selected.reset();
    poll_.toggle_invitation();
}

std::string LessonScreen::file_name() const {
    return name_.empty() ? file_name_for(run_->head().title) : name_.substr(name_.rfind('/') + 1);
}

void LessonScreen::save() {
    if (!chosen_offer()) return navigator_.platform().save_scenario(run_->text(), file_name());
    stage_.view.selected.reset();
    hand_in_sheet_.open();
}

// A browser or a learning platform may rename the file, so it has the name of the student too.
void LessonScreen::save_answer(const std::string& student) {
    const std::string signature = student.empty() ? "" : "# " + file_name_for(student) + "\n";
    navigator_.platform().save_scenario(signature + answer_text(*chosen_offer()),
                                        file_name_for(file_name() + " " + student));
}

// An installed exercise needs only its name, but nobody could replay a teacher's own by that. The
// texts are compared, because an answer that was opened from a file has no name.
std::string LessonScreen::answer_text(std::size_t offer) const {
    Platform& platform = navigator_.platform();
    const std::string text = run_->text_with(run_->head().offers[offer]);
    const std::string change = "change " + run_->head().offers[offer].text + "\n";
    for (const CourseEntry& entry : platform.course()) {
        if (!entry.name.starts_with(exercise_folder)) continue;
        const auto installed = platform.lesson_text(entry.name);
        if (installed && *installed + change == text) return "from " + entry.name + "\n" + change;
    }
    return without_solution(text);
}

// Some remote controls send the arrows for up and down, which otherwise scroll.
bool LessonScreen::key(Key key) {
    const bool is_presenting = navigator_.is_presenting();
    const bool is_back =
        key == Key::backward || key == Key::left || (key == Key::up && is_presenting);
    const bool is_onward = key == Key::forward || key == Key::right || key == Key::space ||
                           key == Key::enter || (key == Key::down && is_presenting);
    const bool is_over = run_->is_at_end() && !is_choosing_offer() && next_entry() == nullptr;
    if (key == Key::invite || (poll_.is_inviting() && (key == Key::escape || is_back || is_onward)))
        toggle_invitation();
    else if (key == Key::votes)
        poll_.toggle_round();
    else if (key == Key::save)
        save();
    else if (is_back)
        go_back();
    else if (is_onward && key != Key::enter && run_->is_at_end() && is_solved())
        navigator_.move_focus("save");  // One key too many must not discard the answer.
    else if (is_onward && key != Key::enter && is_presenting && is_over)
        navigator_.move_focus("continue");  // From the course, a remote control cannot return.
    else if (is_onward)
        go_on();
    else
        return key == Key::escape && (stage_.escape() || hand_in_sheet_.close());
    return true;
}

// --- what it says

LessonPlace LessonScreen::place() const {
    const Narration* const narration = run_->workshop().narration();
    return {name_,
            run_->text(),
            run_->step(),
            narration == nullptr ? Bilingual() : narration->suggestion};
}

const CourseEntry* LessonScreen::next_entry() const {
    return course_.after(without_twin_folder(name_));
}

bool LessonScreen::is_choosing_offer() const {
    return run_->kind() == LessonKind::exercise && run_->result() != nullptr && !is_solved();
}

bool LessonScreen::is_solved() const {
    return run_->taken_offer() && run_->result() != nullptr && run_->result()->is_held;
}

// Returns what the user has chosen for the present question.
std::optional<std::size_t> LessonScreen::answer() const {
    const auto found = answers_.find(ballot().question.en);
    return found == answers_.end() ? std::nullopt : std::optional(found->second);
}

// The change that the user has selected counts, even if another one has run last.
std::optional<std::size_t> LessonScreen::chosen_offer() const {
    const auto found = answers_.find(offers_question);
    return found == answers_.end() || run_->kind() != LessonKind::exercise
               ? run_->taken_offer()
               : std::optional(found->second);
}

BandSentence LessonScreen::sentence(const Translator& tr) const {
    if (const LessonRun::Result* const result = run_->result())
        return run_->sentence_about(*result, tr);
    const Narration* const narration = run_->workshop().narration();
    if (narration == nullptr) return {tr(Bilingual{run_->head().title, run_->head().title_pt})};
    return {tr(narration->text),
            tr(narration->stressed),
            run_->has_new_harm() ? Color::band_harm : Color::key_4};
}

// After an attempt, the task is known, and what its setting does tells why it has not helped.
std::string LessonScreen::advice(const Translator& tr) const {
    if (const auto offer = run_->taken_offer()) {
        const std::string meaning = run_->offer_meaning(*offer, tr);
        if (!meaning.empty()) return choice_letter(*offer) + ": " + meaning;
    }
    return tr(Bilingual{run_->head().task, run_->head().task_pt}) + " " +
           tr("Click a choice to see what it means.");
}

ClassBallot LessonScreen::ballot() const {
    ClassBallot ballot{
        .language = navigator_.appearance().language,
        .title = {run_->head().title, run_->head().title_pt},
        .sentence = {sentence(Language::english).text, sentence(Language::portuguese).text}};
    const Narration* const narration = run_->workshop().narration();
    if (is_choosing_offer()) {
        ballot.question = tr_both(offers_question);
        for (std::size_t i = 0; i < run_->head().offers.size(); ++i)
            ballot.choices.push_back(run_->offer_name(i));
    } else if (run_->result() == nullptr && narration != nullptr && narration->question) {
        ballot.question = narration->question->text;
        ballot.choices = narration->question->choices;
        if (narration->is_revealed) ballot.right = narration->question->right;
    }
    return ballot;
}

std::string LessonScreen::announcement(const Translator& tr) const {
    const ClassBallot shown = ballot();
    const bool asks = !shown.choices.empty() && !shown.right;
    return tr(shown.sentence) + (asks ? " " + tr(shown.question) : "");
}

// A presentation keeps only the tools that are needed in front of a class.
LessonHeader LessonScreen::header(const Translator& tr) {
    LessonHeader header{.title = tr(Bilingual{run_->head().title, run_->head().title_pt}),
                        .is_secret = [this](std::size_t step) { return run_->is_secret(step); },
                        .step = run_->step(),
                        .go_to = [this](std::size_t step) { go_to(step); }};
    const CourseEntry* const entry = course_.find(without_twin_folder(name_));
    const int number = entry == nullptr ? run_->part() : part_of(*entry);
    if (const CoursePart* const part = course_part(number))
        header.part = fmt::format("{} {}", number, tr(part->name));
    for (const Bilingual& step : run_->steps())
        header.steps.push_back(tr(step));
    if (navigator_.platform().can_invite_class()) {
        header.tools.push_back(
            {"invite",
             Icon::phone,
             poll_.is_open() ? tr("Class: %1", poll_.phone_count()) : tr("Class"),
             [this] { toggle_invitation(); },
             poll_.is_inviting()});
    }
    if (navigator_.is_presenting()) {
        header.tools.push_back(
            {"present", Icon::cross, tr("Stop presenting"), [this] { navigator_.present(false); }});
    } else {
        header.back = [this] { navigator_.show(Tab::course); };
        header.tools.push_back(
            {"export", Icon::picture, tr("Export"), [this] { navigator_.export_stage(); }});
        header.tools.push_back(
            {"present", Icon::screen, tr("Present"), [this] { navigator_.present(true); }});
    }
    header.tools.push_back({"menu",
                            Icon::menu,
                            tr("Menu"),
                            [this] { navigator_.toggle_menu(); },
                            navigator_.is_menu_open()});
    return header;
}

LessonBand LessonScreen::band(const Translator& tr) {
    LessonBand band{.sentence = sentence(tr), .commands = commands(tr)};
    band.is_outdated = run_->is_between_stops();
    band.sentence.explain = [this](const Subject& term) { stage_.view.selected = term; };
    if (is_choosing_offer()) band.detail = advice(tr);
    if (is_solved()) band.detail = tr(run_->offer_name(*run_->taken_offer()));
    put_choices(band, tr);
    if (band.choices.empty()) put_aside(band, tr);
    poll_.complete(band, tr);
    return band;
}

void LessonScreen::put_choices(LessonBand& band, const Translator& tr) {
    const ClassBallot shown = ballot();
    const std::optional<std::size_t> chosen = answer();
    band.heading = tr(shown.question);
    for (std::size_t i = 0; i < shown.choices.size(); ++i) {
        LessonBand::Choice choice{.text = tr(shown.choices[i]), .is_chosen = chosen == i};
        if (!shown.right)
            choice.choose = [this, i, question = shown.question.en] { answers_[question] = i; };
        else if (choice.is_chosen || shown.right == i)
            choice.is_right = shown.right == i;
        if (is_choosing_offer() && failed_offers_.contains(i)) choice.is_right = false;
        if (is_choosing_offer()) choice.meaning = run_->offer_meaning(i, tr);
        band.choices.push_back(std::move(choice));
    }
}

void LessonScreen::put_aside(LessonBand& band, const Translator& tr) const {
    const trace::ScenarioHead& head = run_->head();
    const Narration* const narration = run_->workshop().narration();
    const auto put = [&](const std::string& heading, const Bilingual& text) {
        band.aside = tr(text);
        if (!band.aside.empty()) band.heading = heading;
    };
    if (run_->result() != nullptr && run_->kind() != LessonKind::lesson)
        put(tr("Why?"), {head.about, head.about_pt});
    else if (const auto offer = run_->taken_offer())
        put(tr("The same story with your change"), run_->offer_name(*offer));
    else if (run_->kind() == LessonKind::exercise)
        put(tr("First watch what goes wrong. Then comes your task:"), {head.task, head.task_pt});
    else if (narration != nullptr)
        put(tr("Try it yourself"), narration->suggestion);
}

std::vector<LessonBand::Command> LessonScreen::commands(const Translator& tr) {
    using Command = LessonBand::Command;
    Command onward{"continue", Icon::onward, tr("Continue"), [this] { go_on(); }};
    const Command again{"again", Icon::undo, tr("Watch again"), [this] { run_->watch_again(); }};
    Command explore{"play-with", Icon::settings, tr("Play with this cluster"), [this] {
                        leave_for_workshop();
                    }};
    const Command keep{"save", Icon::save, tr("Save the answer…"), [this] { save(); }};
    if (!run_->is_at_end()) return {onward, again, explore};
    if (is_choosing_offer()) {
        onward.text = tr("Run with this change");
        if (!answer()) onward.refusal = tr("Choose one of the changes first.");
        if (run_->taken_offer()) return {onward, keep, again, explore};
        return {onward, again, explore};
    }
    const CourseEntry* const next = next_entry();
    onward.text = next == nullptr     ? tr("Course")
                  : next->is_exercise ? tr("Next exercise")
                                      : tr("Next lesson");
    if (is_solved()) return {onward, keep, explore};
    explore.is_featured = true;
    if (!has_twin_) return {onward, explore, again};
    const Command twin{"twin", Icon::branch, tr("Variant"), [this] { open_twin(); }};
    return {onward, explore, twin, again};
}

std::vector<MenuEntry> LessonScreen::menu(const Translator& tr) {
    Platform& platform = navigator_.platform();
    std::vector<MenuEntry> entries{
        {"course", Icon::left, tr("Back to the course"), [this] { navigator_.show(Tab::course); }}};
    if (platform.can_invite_class())
        entries.push_back(
            {"invite", Icon::phone, tr("Invite the class"), [this] { toggle_invitation(); }});
    entries.push_back({"save", Icon::save, tr("Save the scenario…"), [this] { save(); }});
    entries.push_back({"share", Icon::copy, tr("Copy a link to this run"), [this, &platform] {
                           platform.share_scenario(run_->text());
                       }});
    entries.push_back({"debug", Icon::code, tr("Open in Debug"), [this, &platform] {
                           if (!name_.empty() && !run_->taken_offer())
                               return platform.debug_lesson(name_);
                           platform.debug_scenario(run_->text(), run_->workshop().now());
                       }});
    return entries;
}

// --- layout

// The sheet "Export" needs the height of the band, and so does the narrower stage beside it.
void LessonScreen::lay_out_bars(Composer& composer) {
    const Translator& tr = composer.tr();
    add_lesson_header(composer, header(tr));
    if (!poll_.is_inviting() && !navigator_.is_export_open()) add_band(composer, band(tr));
}

void LessonScreen::lay_out_sheet(Composer& composer) {
    if (stage_.view.selected) return stage_.lay_out_why(composer, name_);
    if (const auto offer = chosen_offer())
        hand_in_sheet_.lay_out(composer, run_->offer_name(*offer));
}

void LessonScreen::lay_out_body(Composer& composer) {
    if (poll_.is_inviting()) return poll_.lay_out_invitation(composer);
    const Workshop& played = run_->workshop();
    stage_.view.highlights.clear();
    if (played.is_at_stop()) stage_.view.highlights = played.narration()->highlights;
    stage_.lay_out_panel(composer, "lesson");
}

}  // namespace glasslog::gui
