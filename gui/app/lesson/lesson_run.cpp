#include "gui/app/lesson/lesson_run.hpp"

#include "gui/model/text/offers.hpp"
#include "gui/stage/model/harm.hpp"
#include "gui/workshop/playback/playback.hpp"
#include "gui/workshop/settings.hpp"
#include "gui/workshop/text/appendix.hpp"
#include "gui/workshop/text/pieces.hpp"
#include "sim/checkers/parse.hpp"
#include "sim/language/head.hpp"
#include "sim/run/run.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::gui {
namespace {

constexpr std::uint64_t judged_frame_events = 500;

// Other violations are usually the consequences of one that the scenario names.
LessonRun::Result result_in(const sim::RunReport& report) {
    if (report.code != sim::RunCode::violated) return {.is_held = true};
    auto violation = std::ranges::find_if(report.violations, [](const sim::Violation& one) {
        return one.is_named && !one.is_expected;
    });
    if (violation == report.violations.end())
        violation = std::ranges::find(report.violations, false, &sim::Violation::is_expected);
    if (violation != report.violations.end())
        return {.reason = Phrase::unpack(violation->event().summary)};
    for (const sim::Problem& problem : report.other_problems) {
        if (problem.summary) return {.reason = *problem.summary};
    }
    return {.reason = phrase("the run does not end as it should")};
}

}  // namespace

bool is_lesson_text(const std::string& scenario) {
    const auto parsed = sim::parse_scenario(scenario, "scenario");
    return parsed && parsed->stage && parsed->branches.empty() &&
           sim::head_of(*parsed).has_narration &&
           workshop::Document::read(scenario).sections.empty();
}

Expected<std::unique_ptr<LessonRun>, InputError> LessonRun::open(const std::string& scenario) {
    std::unique_ptr<Workshop> opened = TRY(Workshop::open(scenario));
    return std::make_unique<LessonRun>(scenario, std::move(opened));
}

LessonRun::LessonRun(std::string scenario, std::unique_ptr<Workshop> workshop)
    : text_(std::move(scenario)),
      workshop_(std::move(workshop)),
      head_(sim::head_of(workshop_->scenario())),
      part_(workshop_->scenario().course.session),
      steps_(workshop_->beats()),
      stop_count_(steps_.size()) {
    if (!workshop_->scenario().twin_of.empty()) kind_ = LessonKind::twin;
    if (!head_.offers.empty()) kind_ = LessonKind::exercise;
    if (kind_ != LessonKind::lesson) steps_.push_back(tr_both("Result"));
}

LessonRun::~LessonRun() = default;

Progress LessonRun::advance(Duration elapsed) {
    const bool was_at_stop = workshop_->is_at_stop();
    const Result* const shown = result();
    Progress progress = workshop_->advance(elapsed);
    if (workshop_->is_at_stop()) harm_counts_[step()] = count_harmed_records(workshop_->model());
    if (workshop_->is_at_stop() && std::exchange(goes_on_at_stop_, false)) {
        workshop_->go_on();
        progress = {true, Duration()};
    }

    // If the next stop never comes, the result says why.
    const bool is_over =
        progress.wait == Duration::max() || workshop_->now().nanoseconds() > head_.end_ns;
    if (is_over && !workshop_->is_at_stop() && !workshop_->catching_up()) wants_result_ = true;
    if (wants_result_ && !result_) {
        judge_a_little();
        progress.wait = Duration();
    }
    if (workshop_->is_at_stop() != was_at_stop || result() != shown) progress.has_changed = true;
    return progress;
}

const LessonRun::Result* LessonRun::judge_a_little() {
    if (result_) return &*result_;
    const sim::Scenario& scenario = workshop_->scenario();
    if (!judged_) judged_ = std::make_unique<sim::Run>(scenario, scenario.seed, sim::RunOptions());
    if (!judged_->run_slice(Instant::never(), judged_frame_events) && !judged_->is_aborted())
        return nullptr;
    result_ = result_in(judged_->finish());
    judged_.reset();
    return &*result_;
}

BandSentence LessonRun::sentence_about(const Result& result, const Translator& tr) const {
    if (result.is_held && taken_offer())
        return {tr("Solved!") + " " + tr("This change prevents the failure:"),
                tr("Solved!"),
                Color::band_good};
    if (result.is_held) return {tr("Nothing has gone wrong in this run.")};
    const std::string reason = workshop_->model().cast.text_of(result.reason, tr);
    return {taken_offer() ? tr("It still fails: %1.", reason) : tr("It fails: %1.", reason),
            reason,
            Color::band_harm};
}

std::string LessonRun::text_with(const trace::SettingChange& offer) const {
    const std::size_t own_count = head_.changes.size() - (taken_offer() ? 1 : 0);
    std::size_t change_count = 0;
    std::string changed;
    for (const workshop::SplitLine& line : workshop::split_lines(text_)) {
        if (line.word(0) != "change" || ++change_count <= own_count)
            changed.append(line.text) += '\n';
    }
    return changed + "change " + offer.text + "\n";
}

std::string without_solution(const std::string& text) {
    const auto script = workshop::Script::read(text);
    if (!script) return text;
    sim::Scenario scenario = script->scenario();
    scenario.about.clear();
    scenario.about_pt.clear();
    scenario.homework.clear();
    for (sim::Block& block : scenario.blocks) {
        std::erase_if(block.steps, [](const sim::Step& step) {
            return std::holds_alternative<sim::NoteStep>(step);
        });
    }
    return sim::print(scenario);
}

std::optional<std::size_t> LessonRun::taken_offer() const {
    if (head_.changes.empty()) return std::nullopt;
    const auto found = std::ranges::find(head_.offers, head_.changes.back());
    if (found == head_.offers.end()) return std::nullopt;
    return std::size_t(found - head_.offers.begin());
}

Bilingual LessonRun::offer_name(std::size_t index) const {
    const auto in = [&](const Translator& tr) {
        trace::SettingChange offer = head_.offers[index];
        offer.subject = workshop_->model().cast.name_of(offer.subject, tr);
        return offer_text(offer, tr);
    };
    return {in(Language::english), in(Language::portuguese)};
}

std::string LessonRun::offer_meaning(std::size_t index, const Translator& tr) const {
    const char* const sentence = workshop::plain_sentence_of(head_.offers[index].setting);
    return sentence == nullptr ? "" : tr(sentence);
}

std::unique_ptr<Workshop> LessonRun::take_workshop() {
    workshop_->leave_lesson();
    return std::move(workshop_);
}

std::size_t LessonRun::step() const {
    if (result() != nullptr && kind_ != LessonKind::lesson) return stop_count_;
    const Narration* const narration = workshop_->narration();
    return narration == nullptr ? 0 : narration->index;
}

bool LessonRun::is_secret(std::size_t step) const {
    const Narration* const narration = workshop_->narration();
    if (narration == nullptr || !narration->question || narration->is_revealed) return false;
    const auto is_reveal = [](const sim::Step& one) {
        return std::holds_alternative<sim::RevealStep>(one);
    };
    const std::vector<const sim::Block*> stops = workshop::stops_of(workshop_->scenario());
    for (std::size_t i = narration->index + 1; i < stops.size(); ++i) {
        if (i == step) return true;
        if (std::ranges::any_of(stops[i]->steps, is_reveal)) break;
    }
    return false;
}

bool LessonRun::is_at_end() const {
    return result() != nullptr ||
           (workshop_->narration() != nullptr && step() + 1 >= steps_.size());
}

bool LessonRun::is_between_stops() const {
    return workshop_->narration() != nullptr && !workshop_->is_at_stop() && result() == nullptr;
}

bool LessonRun::has_new_harm() const {
    const auto present = harm_counts_.find(step());
    if (present == harm_counts_.end()) return false;
    if (step() == 0) return present->second > 0;
    if (harm_counts_.contains(step() - 1)) return present->second > harm_counts_.at(step() - 1);

    // The user has jumped over the previous stop, so only a loss can be dated.
    return std::ranges::any_of(workshop_->moments(), [this](const Moment& moment) {
        return moment.kind == MomentKind::lost && workshop_->model().is_news(moment.time);
    });
}

const LessonRun::Result* LessonRun::result() const {
    return wants_result_ && result_ && !workshop_->catching_up() ? &*result_ : nullptr;
}

void LessonRun::go_on() {
    if (is_at_end()) return;
    const bool is_at_last_stop = workshop_->is_at_stop() && step() + 1 == stop_count_;
    is_at_last_stop ? go_to(stop_count_) : workshop_->go_on();
}

void LessonRun::go_back() {
    const Narration* const narration = workshop_->narration();
    if (narration == nullptr) return;
    const bool is_past_it = wants_result_ || !workshop_->is_at_stop() || narration->index == 0;
    go_to(is_past_it ? narration->index : narration->index - 1);
}

void LessonRun::go_to(std::size_t step) {
    goes_on_at_stop_ = false;
    wants_result_ = step >= stop_count_ && kind_ != LessonKind::lesson;
    if (stop_count_ == 0) return;
    const std::size_t stop = std::min(step, stop_count_ - 1);
    const bool is_there = workshop_->is_at_stop() && workshop_->narration()->index == stop;
    if (!is_there) workshop_->go_to_stop(stop);
}

void LessonRun::watch_again() {
    if (wants_result_) return go_to(0);
    if (workshop_->narration() == nullptr) return;
    if (step() == 0 && workshop_->is_at_stop()) return workshop_->go_to_stop(0);
    go_back();
    goes_on_at_stop_ = true;
}

}  // namespace glasslog::gui
