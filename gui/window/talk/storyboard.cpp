#include "gui/window/talk/storyboard.hpp"

#include "gui/app/course/course.hpp"
#include "gui/scene/lesson_layout.hpp"
#include "gui/stage/model/harm.hpp"
#include "gui/window/talk/slide_texts.hpp"
#include "gui/workshop/playback/playback.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::gui::talk {
namespace {

constexpr std::size_t slides_max = 300;
constexpr std::size_t motion_frames_max = 6'000;

// The film of one stop begins with the previous one, or a crash would be over in its first frame.
constexpr std::size_t lead_in_frames = 25;

// These are times on the screen. Without motion, a frame can be longer.
constexpr Duration long_frame_time = frame_time * 5;
constexpr Duration effect_time = Duration::seconds(4);
constexpr Duration aftermath_max = Duration::seconds(20);
constexpr Duration rehearsal_max = Duration::seconds(2 * 3'600);

// Plays a run as the screen does, and cuts it into slides. A stop ends the slide that leads to it.
// A gesture or a moment begins a slide, which follows the stage until the next one begins or its
// effect has had time to show.
class Rehearsal {
public:
    Rehearsal(const ExportedRun& wanted,
              const workshop::Script& script,
              LessonRun& lesson,
              Translator tr)
        : wanted_(wanted), script_(script), lesson_(lesson), tr_(tr) {}

    Expected<std::vector<Slide>, Phrase> play(Motion motion, const Meter& meter);

private:
    bool is_on_way_to_stop() const { return stop_count_ < stops_.size() && move_count_ == 0; }

    bool is_following() const { return has_open_slide_ && age_ < effect_time; }

    bool is_over() const;
    double share_done() const;
    StageModel picture() const;
    void begin(Slide slide);
    void see_gestures();
    void see_moment();
    void see_stop();
    void keep_frame();
    bool wants_result() const;
    Expected<LessonRun::Result, Phrase> judge(LessonRun& run, const Meter& meter) const;
    Expected<std::string, Phrase> right_offers(const Meter& meter) const;
    Outcome add_result(const Meter& meter);
    Expected<std::vector<Slide>, Phrase> excerpt(std::optional<std::size_t> stop);

    const ExportedRun& wanted_;
    const workshop::Script& script_;
    LessonRun& lesson_;
    Workshop& run_ = lesson_.workshop();
    Translator tr_;
    std::vector<const sim::Block*> stops_ = workshop::stops_of(script_.scenario());
    std::vector<Slide> slides_;
    std::vector<StageModel> way_to_stop_;
    std::optional<Moment> last_moment_;
    std::size_t stop_count_ = 0;
    std::size_t move_count_ = 0;
    std::size_t frame_count_ = 0;
    std::size_t last_gesture_slide_ = 0;
    Duration age_;  // since the last stop, gesture or moment
    bool has_open_slide_ = false;
};

Expected<std::vector<Slide>, Phrase> Rehearsal::play(Motion motion, const Meter& meter) {
    const Duration step = motion == Motion::kept ? frame_time : long_frame_time;
    if (stops_.empty()) begin(opening_slide(run_.model(), tr_));
    bool is_at_rest = false;
    for (Duration played; !is_at_rest && !is_over(); played = played + step) {
        TRY(meter.reach(share_done()));
        if (slides_.size() > slides_max || frame_count_ > motion_frames_max ||
            played > rehearsal_max)
            return Unexpected{phrase("This run is too long for one file. Export a part of it.")};
        is_at_rest = run_.advance(step).wait == Duration::max() && !run_.is_at_stop();
        age_ = age_ + step;
        see_gestures();
        see_moment();
        if (is_following()) slides_.back().stage = picture();
        if (motion == Motion::kept) keep_frame();
        see_stop();
    }
    if (!wants_result()) return excerpt(wanted_.stop);
    TRY(add_result(meter));

    // On the screen, the result comes after all stops, including those that the run never reached.
    return excerpt(wanted_.stop == stops_.size() ? slides_.size() - 1 : wanted_.stop);
}

bool Rehearsal::is_over() const {
    if (wanted_.stop && slides_.size() > *wanted_.stop + (is_following() ? 1 : 0)) return true;
    if (!stops_.empty() && stop_count_ == stops_.size() && script_.moves.empty()) return true;
    if (move_count_ < script_.moves.size() || run_.now() < script_.steps_end()) return false;
    return age_ >= (run_.now() >= script_.end ? effect_time : aftermath_max);
}

double Rehearsal::share_done() const {
    return double(stop_count_ + move_count_) / double(stops_.size() + script_.moves.size() + 1);
}

// The sentences of a fail-over name the controller, so it has to be in the picture.
StageModel Rehearsal::picture() const {
    StageModel model = run_.model();
    if (stops_.empty() || move_count_ > 0) model.details.insert(StageDetail::controller);
    return model;
}

void Rehearsal::begin(Slide slide) {
    slide.stage = picture();
    slide.is_from_workshop = move_count_ > 0;
    const std::int64_t old_harm = slides_.empty() ? 0 : count_harmed_records(slides_.back().stage);
    if (count_harmed_records(slide.stage) > old_harm) slide.stress = Color::band_harm;
    slides_.push_back(std::move(slide));
    age_ = {};
    has_open_slide_ = true;
}

// Repeated gestures share the slide of the last one.
void Rehearsal::see_gestures() {
    while (move_count_ < script_.moves.size() && script_.moves[move_count_]->time <= run_.now()) {
        const std::size_t index = move_count_++;
        std::optional<Slide> slide = gesture_slide(*script_.moves[index], run_, tr_);
        const bool follows_gesture = index > 0 && slides_.size() == last_gesture_slide_ + 1;
        if (slide && follows_gesture &&
            is_repeat(*script_.moves[index - 1], *script_.moves[index])) {
            slide->motion = std::move(slides_.back().motion);
            slides_.pop_back();
        }
        last_gesture_slide_ = slides_.size();
        age_ = {};
        has_open_slide_ = false;
        if (slide) begin(std::move(*slide));
    }
}

void Rehearsal::see_moment() {
    const std::optional<Moment>& moment = run_.model().moment;
    if (!moment || moment == last_moment_) return;
    last_moment_ = moment;
    if (!is_on_way_to_stop()) begin(moment_slide(*moment, run_, tr_));
}

void Rehearsal::see_stop() {
    const Narration* const narration = run_.narration();
    if (narration == nullptr || narration->index < stop_count_) return;
    stop_count_ = narration->index + 1;
    if (narration->index < stops_.size() && move_count_ == 0) {
        begin(stop_slide(*narration, *stops_[narration->index], tr_));
        slides_.back().motion = std::exchange(way_to_stop_, {});
        slides_.back().early_frame_count = slides_.back().motion.size();
        if (wanted_.stop == slides_.size()) way_to_stop_.assign(lead_in_frames, picture());
        has_open_slide_ = false;
    }
    if (run_.is_at_stop()) run_.go_on();
}

void Rehearsal::keep_frame() {
    if (!is_following() && !is_on_way_to_stop()) return;
    const std::size_t index = slides_.size() - (is_following() ? 1 : 0);
    if (wanted_.stop.value_or(index) != index) return;
    if (wanted_.is_from_last_gesture && move_count_ < script_.moves.size()) return;
    (is_following() ? slides_.back().motion : way_to_stop_).push_back(picture());
    ++frame_count_;
}

// As on the screen, a lesson has a result only if one of its stops never comes.
bool Rehearsal::wants_result() const {
    if (stops_.empty() || !script_.moves.empty()) return false;
    if (wanted_.stop && *wanted_.stop < slides_.size()) return false;
    return lesson_.kind() != LessonKind::lesson || stop_count_ < stops_.size();
}

Expected<LessonRun::Result, Phrase> Rehearsal::judge(LessonRun& run, const Meter& meter) const {
    const LessonRun::Result* result = nullptr;
    while (result == nullptr) {
        TRY(meter.reach(share_done()));
        result = run.judge_a_little();
    }
    return *result;
}

// An exercise does not name its right offer, so each is run. Returns "C: orders: replicas 1 → 3. ".
Expected<std::string, Phrase> Rehearsal::right_offers(const Meter& meter) const {
    const std::vector<trace::SettingChange>& offers = lesson_.head().offers;
    std::string text;
    for (std::size_t i = 0; i < offers.size(); ++i) {
        const auto changed = LessonRun::open(lesson_.text_with(offers[i]));
        if (!changed) continue;
        const LessonRun::Result result = TRY(judge(**changed, meter));
        if (result.is_held) text += choice_letter(i) + ": " + tr_(lesson_.offer_name(i)) + ". ";
    }
    return text;
}

Outcome Rehearsal::add_result(const Meter& meter) {
    const LessonRun::Result result = TRY(judge(lesson_, meter));
    Slide slide = result_slide(lesson_, result, tr_);
    if (slide.quiz) {
        const std::string offers = TRY(right_offers(meter));
        std::string& solution = slide.quiz->solution;
        solution.insert(0, offers);
        if (!solution.empty())
            slide.notes.push_back(offers.empty() ? solution
                                                 : tr_("The right answer is %1", solution));
    }
    slide.stage = slides_.empty() ? picture() : slides_.back().stage;
    slides_.push_back(std::move(slide));
    return {};
}

// The slide before the last gesture stays, because a film has to show what the gesture changes.
Expected<std::vector<Slide>, Phrase> Rehearsal::excerpt(std::optional<std::size_t> stop) {
    if (stop.value_or(0) >= slides_.size()) {
        return Unexpected{
            phrase("This run has no step %1; it has %2.", stop.value_or(0) + 1, slides_.size())};
    }
    std::size_t first = stop.value_or(0);
    if (stop) slides_.resize(first + 1);
    if (!stop && wanted_.is_from_last_gesture && last_gesture_slide_ > 0) {
        first = last_gesture_slide_ - 1;
        Slide opening = slide_before_change(tr_);
        opening.stage = std::move(slides_[first].stage);
        slides_[first] = std::move(opening);
    }
    slides_.erase(slides_.begin(), slides_.begin() + std::ptrdiff_t(first));
    return std::move(slides_);
}

// The sentence about an exercise gives its answer away, so its task stands there instead.
Storyboard cover_of(const sim::Scenario& scenario, const Translator& tr) {
    const CoursePart* const part = course_part(scenario.course.session);
    const Bilingual about = scenario.task.empty() ? Bilingual{scenario.about, scenario.about_pt}
                                                  : Bilingual{scenario.task, scenario.task_pt};
    Storyboard board{.title = tr(Bilingual{scenario.title, scenario.title_pt}),
                     .about = tr(about),
                     .part = part == nullptr ? "" : tr(part->name),
                     .is_lesson = !workshop::stops_of(scenario).empty()};
    for (const sim::Homework& one : scenario.homework) {
        board.homework.push_back(
            {tr(Bilingual{one.task, one.task_pt}), tr(Bilingual{one.answer, one.answer_pt})});
    }
    return board;
}

}  // namespace

std::string Quiz::answer() const {
    return right ? choice_letter(*right) + ": " + choices[*right] : solution;
}

std::string Talk::title() const {
    if (runs.size() == 1) return runs.front().title;
    const std::string& part = runs.front().part;
    const bool is_one_part = std::ranges::count(runs, part, &Storyboard::part) == std::ssize(runs);
    return is_one_part && !part.empty() ? part : tr("How Kafka works");
}

std::size_t Talk::slide_count() const {
    std::size_t count = 0;
    for (const Storyboard& run : runs)
        count += run.slides.size();
    return count;
}

Expected<Storyboard, Phrase> make_storyboard(const ExportedRun& run,
                                             const Translator& tr,
                                             Motion motion,
                                             const Meter& meter) {
    const auto script = workshop::Script::read(run.scenario);
    const auto opened = LessonRun::open(run.scenario);
    if (!opened)
        return Unexpected{phrase("This lesson cannot be played: %1", opened.error().text())};
    Workshop& played = (*opened)->workshop();
    Storyboard board = cover_of(script->scenario(), tr);
    board.layer = run.layer.value_or(played.first_layer());
    played.ignore_real_time();
    played.set_layer(board.layer);
    if (!script->moves.empty()) played.rewind(Instant());
    while (played.catching_up()) {
        TRY(meter.reach(0));
        played.advance({});
    }
    played.play(true);
    board.slides = TRY(Rehearsal(run, *script, **opened, tr).play(motion, meter));
    return board;
}

}  // namespace glasslog::gui::talk
