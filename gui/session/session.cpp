#include "gui/session/session.hpp"

#include "core/timeline/query/diff.hpp"
#include "gui/model/faults.hpp"
#include "gui/model/text/offers.hpp"
#include "gui/model/text/verdict.hpp"
#include "gui/scene/page_layout.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::gui {
namespace {

// "f1", "f2", …: one that the scenario and its acts do not contain.
std::string new_label(const Origin& origin) {
    const std::string text = scenario_text(origin);
    int number = 1;
    while (text.find(fmt::format(" f{}", number)) != text.npos)
        ++number;
    return fmt::format("f{}", number);
}

Instant next_millisecond(Instant time) {
    return Instant() + Duration::milliseconds((time - Instant()).milliseconds() + 1);
}

}  // namespace

Session::Session(std::unique_ptr<Source> source, Simulate simulate, Origin origin)
    : simulate_(std::move(simulate)) {
    branches_.emplace_back("", std::move(source), std::move(origin));
    if (!branch().is_live()) return;
    set_speed(real_speed);
    play(true);
}

bool Session::receive(int budget_ms) {
    const bool is_stepped = count() < run().timeline().count_at(time_);
    const auto open_count = std::ranges::count(branches_, false, &Branch::is_ended);
    bool has_changed = false;
    const bool is_full = open_count > 0 && event_count() > trace::Timeline::events_max;
    for (std::size_t i = 0; i < branches_.size(); ++i) {
        Branch& one = branches_[i];
        if (is_full && i != current_ && i != other_ && i != pending_) continue;
        if (!one.is_ended() && one.receive(std::chrono::milliseconds(budget_ms / open_count)))
            has_changed = true;
    }
    if (!has_changed) return false;
    show(is_stepped ? count() : run().timeline().count_at(time_));
    if (pending_) finish_branching();
    return true;
}

void Session::wait_for(Instant time) {
    constexpr Duration pause = Duration::milliseconds(2);
    constexpr Duration quiet_max = Duration::milliseconds(500);  // for a file that is still written
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(20);
    for (Duration quiet; pending_ || (!branch().is_ended() && run().edge() <= time);) {
        const bool is_late = std::chrono::steady_clock::now() > deadline;
        const bool has_paused = quiet > quiet_max && !branch().is_live();
        if (!pending_ && branch().may_be_endless() && (is_late || has_paused)) return;
        quiet = receive(100) ? Duration() : quiet + pause;
        if (quiet > Duration()) branches_[pending_.value_or(current_)].wait(pause);
    }
}

void Session::act(const std::vector<std::string>& steps, const std::string& name) {
    if (!act_refusal().empty()) return;
    const Origin& parent = branch().origin();
    Origin origin = past();
    origin.parent = current_;
    origin.from = next_millisecond(time_);
    for (const std::string& step : steps) {
        Act& act = origin.acts.emplace_back(act_of(origin.from, step));
        if (act.label.empty() && is_lasting(step)) act.label = new_label(origin);
    }

    // Nobody has seen the future of the parent, so it needs no row of its own.
    origin.continues = parent.parent && name.empty() && time_ >= branch().seen &&
                       std::ranges::none_of(branches_, [this](const Branch& one) {
                           return one.origin().parent == current_;
                       });
    std::string title = origin.continues ? branch().name + ", " + join(steps, ", ") : name;
    const auto has_row = [](const Branch& one) { return !one.origin().continues; };
    if (title.empty())
        title = fmt::format("{}: {}", std::ranges::count_if(branches_, has_row), join(steps, ", "));
    add_branch(std::move(title), std::move(origin));
}

void Session::add_branch(std::string name, Origin origin) {
    std::unique_ptr<Source> source = simulate_(scenario_text(origin));
    pending_ = branches_.size();
    problem_ = {};
    branches_.emplace_back(std::move(name), std::move(source), std::move(origin));
}

void Session::finish_branching() {
    const Branch& made = branches_[*pending_];
    const Instant from = made.origin().from;
    if (made.run().edge() <= from && !made.is_ended()) return;
    const std::size_t index = *std::exchange(pending_, std::nullopt);
    if (!made.run().header()) {
        problem_ = made.problem();
        return branches_.pop_back();
    }
    const std::size_t parent = *made.origin().parent;
    if (made.run().hash_before(from) != branches_[parent].run().hash_before(from)) {
        problem_ = tr_both(
            "The past of this branch differs from the run that it began in. "
            "Was that recorded by another version of Glasslog?");
    }
    // A fault can end the story before the step that starts a node.
    branches_[index].expect_nodes_of(branches_[root_of(index)]);
    const std::optional<std::size_t> compared = other_;
    const Bilingual problem = problem_;
    switch_to(index);
    problem_ = problem;
    if (made.origin().continues) other_ = compared;
    seek(std::max(time_, from));
}

std::size_t Session::event_count() const {
    std::size_t count = 0;
    for (const Branch& one : branches_)
        count += one.run().events().size();
    return count;
}

Origin Session::past() const {
    Origin origin{.scenario = branch().origin().scenario, .acts = branch().origin().acts};
    std::erase_if(origin.acts, [this](const Act& act) { return act.time > time_; });
    return origin;
}

std::string Session::act_refusal() const {
    if (!run().is_simulation()) return tr("only a simulation can be changed; open a scenario");
    if (pending_) return tr("the previous fault has not been applied yet");
    if (time_ >= std::min(run().head().end - Duration::milliseconds(1), run().edge()))
        return tr("the scenario has ended; go back in time");
    if (branches_.size() >= branches_max ||
        event_count() + run().events().size() > 2 * trace::Timeline::events_max)
        return tr("there are too many branches; save this one, and open it");
    return {};
}

std::vector<std::string> Session::heal_steps() const {
    std::vector<std::string> steps;
    for (const Act& act : past().acts) {
        if (!act.label.empty()) steps.push_back(heal_step(act.label));
        if (!act.healed_label().empty()) std::erase(steps, act.step);
    }
    return steps;
}

void Session::add_run(std::string name, std::unique_ptr<Source> source) {
    if (pending_ || branches_.size() >= branches_max) return;
    branches_.emplace_back(std::move(name), std::move(source));
    play(false);
    switch_to(branches_.size() - 1);
}

void Session::add_run(std::string name, const std::string& scenario) {
    if (pending_ || branches_.size() >= branches_max) return;
    branches_.emplace_back(std::move(name), simulate_(scenario), origin_of(scenario));
    play(false);
    switch_to(branches_.size() - 1);
}

std::optional<std::size_t> Session::branch_of(const std::string& offer) const {
    const auto found = std::ranges::find_if(branches_, [&offer](const Branch& one) {
        const std::string& change = one.run().header() ? one.run().head().change : one.name;
        return change == offer && one.origin().acts.empty();
    });
    if (found == branches_.end()) return std::nullopt;
    return std::size_t(found - branches_.begin());
}

void Session::try_offer(std::size_t index) {
    if (index >= offers().size() || pending_) return;
    const std::string offer = offers()[index];
    if (const auto tried = branch_of(offer)) {
        switch_to(*tried);
    } else {
        add_run(offer, with_change(branches_.front().origin().scenario, offer));
    }
    selected.clear();
    seek({});
    hurry_to_end();
}

bool Session::discard_oldest() {
    std::size_t index = 1;
    while (index == current_ || index == other_)
        ++index;
    if (index >= branches_.size() || pending_) return false;
    const Origin origin = branches_[index].origin();
    branches_.erase(branches_.begin() + std::ptrdiff_t(index));
    for (Branch& one : branches_)
        one.detach(index, origin);
    if (current_ > index) --current_;
    if (other_ > index) --*other_;
    return true;
}

void Session::switch_to(std::size_t index) {
    if (index == current_ || index >= branches_.size() || index == pending_) return;
    if (root_of(index) != root_of(current_)) {  // its story has other times
        branches_[root_of(current_)].left_at = time_;
        time_ = branches_[root_of(index)].left_at;
    }
    other_ = std::exchange(current_, index);
    problem_ = {};
    equal_count_ = 0;
    reveal_.reset();
    now_ = {};
    explained_.reset();
    causes_ = {};
    if (event_in(selected)) selected.clear();  // another event has that id here
    seek(time_);
}

std::size_t Session::root_of(std::size_t index) const {
    while (const auto parent = branches_[index].origin().parent)
        index = *parent;
    return index;
}

void Session::switch_to(Direction direction) {
    const std::vector<std::size_t> listed = listed_branches();
    const auto at = std::size_t(std::ranges::find(listed, current_) - listed.begin());
    switch_to(
        listed[(at + (direction == Direction::back ? listed.size() - 1 : 1)) % listed.size()]);
}

void Session::undo() {
    const Origin& origin = branch().origin();
    if (!origin.parent || pending_) return;
    play(false);
    time_ = origin.from - Duration::nanoseconds(1);
    switch_to(*origin.parent);
}

void Session::redo() {
    for (std::size_t i = branches_.size(); i-- > current_;) {
        if (branches_[i].origin().parent != current_ || i == pending_) continue;
        time_ = branches_[i].origin().from;
        return switch_to(i);
    }
}

std::optional<std::size_t> Session::difference() const {
    if (!other_) return std::nullopt;
    const auto rest = [this](const Run& one) {
        return std::span(one.events()).subspan(equal_count_);
    };
    const auto found = trace::first_divergence(rest(run()), rest(branches_[*other_].run()));
    equal_count_ = found ? equal_count_ + found->position : run().events().size();
    return found ? std::optional(equal_count_) : std::nullopt;
}

std::string Session::name_of(std::size_t index) const {
    return branches_[index].name.empty() ? tr("original") : tr(branches_[index].name);
}

// A branch that was continued is listed only while it is shown.
std::vector<std::size_t> Session::listed_branches() const {
    std::vector<std::size_t> listed;
    for (std::size_t i = 0; i < branches_.size() && i != pending_; ++i) {
        const Origin& origin = branches_[i].origin();
        if (origin.continues && origin.parent != current_) std::erase(listed, *origin.parent);
        listed.push_back(i);
    }
    return listed;
}

std::size_t Session::unsaved_count() const {
    return std::size_t(std::ranges::count_if(listed_branches(), [this](std::size_t index) {
        const Branch& one = branches_[index];
        return one.origin().parent && !one.origin().acts.empty() && !one.is_saved;
    }));
}

std::string Session::result() const {
    const trace::Snapshot end = run().all();
    if (!is_at_end() || !end.scenario->is_held) return {};
    const std::string change = offer_text(run().head().change, run().head(), tr);
    if (is_solved()) return tr("✓ Solved with %1", change);
    if (!change.empty() && !is_changed() && !*end.scenario->is_held)
        return tr("%1, also with %2", outcome_text(run(), tr), change);
    if (is_changed() || !*end.scenario->is_held) return outcome_text(run(), tr);
    return verdict_text(*end.scenario, tr);
}

bool Session::is_result_bad() const {
    const std::optional<bool> is_held = run().all().scenario->is_held;
    if (!is_at_end() || !is_held || is_solved()) return false;
    return (is_changed() || !*is_held) && has_bad_outcome(run());
}

Bilingual Session::suggestion() const {
    const Stop* const stop = lesson().stop;
    if (!is_changed()) return stop == nullptr ? Bilingual() : stop->suggestion;
    const Branch& original = branches_[root_of(current_)];
    Bilingual last;
    for (const Stop& one : original.run().stops()) {
        if (one.time <= original.seen && !one.suggestion.en.empty()) last = one.suggestion;
    }
    return last;
}

bool Session::is_solved() const {
    const bool is_offered = std::ranges::count(run().head().offers, run().head().change) > 0;
    return is_offered && is_at_end() && !is_changed() && run().all().scenario->is_held == true;
}

Answers* Session::answers() {
    const Question* const question = lesson().question;
    return question == nullptr ? nullptr : &answers_[question->text.en];
}

View Session::view(Size size) const {
    const Stop* const stop = lesson().stop;
    const bool is_highlighted = stop != nullptr && !is_changed();
    std::vector<std::string> highlights =
        is_highlighted ? stop->highlights : std::vector<std::string>();
    if (!pointed_at.empty()) highlights.push_back(pointed_at);
    return {.now = now_,
            .all = run().all(),
            .time = time_,
            .size = size,
            .selected = selected,
            .focus = run().head().focus,
            .tr = tr,
            .highlights = std::move(highlights),
            .has_disks = !branch().is_sampled() &&
                         (is_detailed || is_changed() || shows_pane(run(), time_, "disk")),
            .has_values = is_detailed || shows_pane(run(), time_, "values"),
            .is_lesson = !is_detailed && !run().panes_at(time_).empty(),
            .effects = transaction_effects(run(), now_, time_),
            .voters = run().elections().at(time_)};
}

// The future of a lesson stays hidden; with several runs, only until the last answer was seen.
Instant Session::known_until(const Branch& one) const {
    const Instant seen = std::ranges::max_element(branches_, {}, &Branch::seen)->seen;
    const bool has_secret = std::ranges::any_of(one.run().stops(), [seen](const Stop& stop) {
        return stop.reveals && stop.time > seen;
    });
    const bool is_hidden = one.run().head().has_narration && (branches_.size() == 1 || has_secret);
    return is_hidden ? seen : Instant::never();
}

TimeView Session::time_view(Size size, std::size_t rows_max) const {
    std::vector<std::size_t> shown = listed_branches();
    for (auto at = shown.begin() + (rows_max > 2 ? 1 : 0); shown.size() > rows_max;)
        at = *at == current_ || *at == other_ ? at + 1 : shown.erase(at);
    const auto [begin, end] = axis();
    TimeView view{.time = time_, .begin = begin, .end = end, .bookmark = bookmark};
    view.size = size;
    view.tr = tr;
    for (const std::size_t index : shown) {
        const Branch& one = branches_[index];
        TimeRow row{.run = &one.run(), .branch = index, .name = name_of(index)};
        for (const Origin* origin = &one.origin(); origin->parent && !row.parent_row;) {
            const auto parent = std::ranges::find(shown, *origin->parent);
            row.from = origin->from;
            if (parent != shown.end()) row.parent_row = std::size_t(parent - shown.begin());
            origin = &branches_[*origin->parent].origin();
        }
        row.known = known_until(one);
        if (index == current_) view.current_row = view.rows.size();
        view.rows.push_back(std::move(row));
    }
    return view;
}

Comparison Session::comparison() const {
    const auto side = [this](std::size_t index) {
        return Side{branches_[index].run(), name_of(index)};
    };
    const std::size_t second = other_.value_or(current_);
    return {side(std::min(second, current_)), side(std::max(second, current_)), difference()};
}

std::string Session::problem() const {
    return tr(problem_.en.empty() ? branch().problem() : problem_);
}

}  // namespace glasslog::gui
