#include "gui/workshop/workshop.hpp"

#include "gui/workshop/gestures/refusals.hpp"
#include "gui/workshop/gestures/steps.hpp"
#include "gui/workshop/history.hpp"
#include "gui/workshop/limits.hpp"
#include "gui/workshop/playback/playback.hpp"
#include "gui/workshop/settings.hpp"
#include "gui/workshop/text/rewrites.hpp"
#include "gui/workshop/text/whole_time.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::gui {
namespace {

// The picture stands still while the run catches up, so a frame has more time for it.
constexpr std::chrono::milliseconds playing_budget{5};
constexpr std::chrono::milliseconds catching_up_budget{20};

// A longer time between two calls means that the host has slept.
constexpr Duration frame_time_max = Duration::milliseconds(250);

Duration at_speed(Duration elapsed, Speed speed) {
    const Duration time = std::clamp(elapsed, Duration(), frame_time_max);
    return speed == Speed::slow ? time * 2 / 5 : speed == Speed::fast ? time * 3 : time;
}

Layer layer_of(const workshop::Script& script) {
    const sim::StageLayer layer = *script.scenario().stage;
    if (layer == sim::StageLayer::records) return Layer::records;
    return layer == sim::StageLayer::replicas ? Layer::replicas : Layer::protocol;
}

}  // namespace

struct Workshop::Parts {
    // What stays on the screen while the run catches up.
    struct LastPicture {
        StageModel model;
        std::vector<Moment> moments;
        std::optional<Narration> narration;
    };

    explicit Parts(workshop::History given)
        : history(std::move(given)), layer(layer_of(history.script())) {
        passes_stops = history.can_undo() || history.edge() > Instant();
        restart({history.edge(), passes_stops ? std::nullopt : std::optional<std::size_t>(0)});
    }

    const workshop::Inventory& inventory() const { return playback->simulation().inventory(); }

    // While the run catches up, the user is already at the goal.
    Instant now() const { return std::max(playback->simulation().now(), wanted_time); }

    void keep_picture();
    void restart(workshop::Goal goal);
    void go_forward(workshop::Goal goal);
    void revise(Instant time);
    Expected<void, Phrase> change_quorum(workshop::Script script, gestures::SetQuorum quorum);
    Expected<void, Phrase> add_second_broker();
    Expected<void, Phrase> make_move(const Gesture& gesture);

    workshop::History history;
    std::unique_ptr<workshop::Playback> playback;
    std::optional<LastPicture> last_picture;  // present while the run catches up
    std::optional<std::string> title;         // in place of that of the script
    Instant wanted_time;
    Layer layer;
    Speed speed = Speed::normal;
    std::uint64_t revision = 0;
    bool is_playing = true;
    bool passes_stops = false;
    bool has_clock = true;
    bool has_changed = true;  // since the last advance()
};

void Workshop::Parts::keep_picture() {
    if (last_picture) return;
    last_picture.emplace();
    if (!playback) return;
    Director& director = playback->director();
    last_picture->model = director.model();
    last_picture->moments = director.moments();
    if (const Narration* const narration = director.narration())
        last_picture->narration = *narration;
}

void Workshop::Parts::restart(workshop::Goal goal) {
    keep_picture();
    playback.reset();  // two runs need not fit into the memory
    playback = std::make_unique<workshop::Playback>(history.script().without_orphans(), goal);
    playback->director().set_layer(layer);
    if (passes_stops) playback->pass_stops();
    wanted_time = goal.stop ? Instant() : goal.time;
}

void Workshop::Parts::go_forward(workshop::Goal goal) {
    keep_picture();
    playback->set_goal(goal);
    wanted_time = goal.stop ? Instant() : goal.time;
}

// Runs the present script of the history up to this time.
void Workshop::Parts::revise(Instant time) {
    ++revision;
    restart({time});
}

Expected<void, Phrase> Workshop::Parts::change_quorum(workshop::Script script,
                                                      gestures::SetQuorum quorum) {
    const Instant time = std::max(now(), script.last_move_time());
    auto changed = workshop::with_quorum(script, quorum);
    if (!changed) return Unexpected{workshop::refused_by_simulator(changed.error().message())};
    revise(history.rewrite({std::move(*changed), time, time}, now()));
    return {};
}

// A broker that is its own controller cannot have company, so the cluster first gets a controller.
Expected<void, Phrase> Workshop::Parts::add_second_broker() {
    workshop::Move move{now() + workshop::tick, {}, {}};
    for (const std::string& step : workshop::steps_of(gestures::AddBroker{}, inventory()))
        move.lines += workshop::branch_line(move.time, step);
    workshop::Script script = history.script();
    script.cut_after(now());
    script.moves.push_back(std::make_shared<const workshop::Move>(std::move(move)));
    return change_quorum(std::move(script), {.is_zookeeper = false, .count = 1});
}

// A new branch may lose claims with the later moves. Claims take part in the run, so it then begins
// again.
Expected<void, Phrase> Workshop::Parts::make_move(const Gesture& gesture) {
    const Instant time = now();
    const bool begins_branch = time < history.edge();
    workshop::MovePtr move = TRY(playback->make_move(workshop::steps_of(gesture, inventory())));
    history.add(std::move(move), time);
    ++revision;
    const workshop::Script& script = history.script();
    if (begins_branch && script.without_orphans().outline != script.outline)
        restart({history.edge()});
    return {};
}

Workshop::Workshop(std::unique_ptr<Parts> parts) : parts_(std::move(parts)) {}

Workshop::~Workshop() = default;

Expected<std::unique_ptr<Workshop>, InputError> Workshop::open(const std::string& scenario,
                                                               const GuestConsent& consent) {
    const auto document = workshop::Document::read(scenario);
    workshop::Script script = TRY(workshop::Script::read(document.scenario, consent));
    auto history = workshop::History::restored(script, document.sections);
    if (!history) {
        // A damaged appendix stays in the text as comments, where the user can find it.
        script = TRY(workshop::Script::read(scenario, consent));
        history.emplace(script, script.last_move_time());
    }
    return std::unique_ptr<Workshop>(new Workshop(std::make_unique<Parts>(std::move(*history))));
}

Progress Workshop::advance(Duration elapsed) {
    Parts& p = *parts_;
    Progress progress;
    if (p.last_picture) {
        p.playback->catch_up({catching_up_budget, p.has_clock});
        if (!p.playback->catching_up()) {
            p.last_picture.reset();
            p.wanted_time = {};
        }
        progress = {true, Duration()};
    } else if (p.is_playing) {
        const bool is_in_past = now() < edge();
        const bool had_problem = problem().has_value();
        progress =
            p.playback->play(at_speed(elapsed, p.speed), edge(), {playing_budget, p.has_clock});
        if (is_in_past || had_problem != problem().has_value()) progress.has_changed = true;
    }
    p.history.reach(p.playback->simulation().now());
    if (std::exchange(p.has_changed, false)) progress.has_changed = true;
    return progress;
}

const StageModel& Workshop::model() const {
    return parts_->last_picture ? parts_->last_picture->model
                                : parts_->playback->director().model();
}

const std::vector<Moment>& Workshop::moments() const {
    const Parts& p = *parts_;
    return p.last_picture ? p.last_picture->moments : p.playback->director().moments();
}

Explanation Workshop::why(const Subject& subject, const Translator& tr) const {
    if (!parts_->last_picture) return parts_->playback->director().why(subject, tr);
    return {tr("One moment"), tr("The answer comes when the run has caught up."), {}, {}};
}

void Workshop::set_layer(Layer layer) {
    parts_->layer = layer;
    parts_->playback->director().set_layer(layer);
}

std::optional<Phrase> Workshop::refusal_of(const Gesture& gesture) const {
    const Parts& p = *parts_;
    if (p.last_picture) return phrase("The run is catching up. Try again in a moment.");
    if (const auto& obstacle = p.playback->simulation().obstacle()) return obstacle;
    if (p.history.script().moves.size() >= workshop::gestures_max) return workshop::run_is_full();
    if (!p.history.has_room_at(now())) {
        return phrase("The workshop has room for %1 branches. Go on at the end of one of them.",
                      workshop::branches_max);
    }
    return workshop::refusal_of(gesture, p.inventory());
}

std::optional<Phrase> Workshop::warning_of(const Gesture& gesture) const {
    if (refusal_of(gesture)) return std::nullopt;
    return workshop::warning_of(gesture, parts_->inventory());
}

Expected<void, Phrase> Workshop::apply(const Gesture& gesture) {
    if (auto refusal = refusal_of(gesture)) return Unexpected{std::move(*refusal)};
    Parts& p = *parts_;
    const sim::Scenario& setup = p.inventory().setup();
    const bool is_alone = setup.controllers.empty() && !setup.is_zookeeper_mode;
    if (const auto* quorum = std::get_if<gestures::SetQuorum>(&gesture)) {
        TRY(p.change_quorum(p.history.script(), *quorum));
    } else if (is_alone && std::holds_alternative<gestures::AddBroker>(gesture)) {
        TRY(p.add_second_broker());
    } else {
        TRY(p.make_move(gesture));
    }
    pass_stops();
    play(true);
    return {};
}

// --- time

void Workshop::play(bool is_playing) {
    parts_->is_playing = is_playing;
    parts_->has_changed = true;
}

bool Workshop::is_playing() const {
    return parts_->is_playing;
}

void Workshop::set_speed(Speed speed) {
    parts_->speed = speed;
}

Speed Workshop::speed() const {
    return parts_->speed;
}

Instant Workshop::now() const {
    return parts_->now();
}

Instant Workshop::edge() const {
    return parts_->history.edge();
}

void Workshop::rewind(Instant time) {
    const workshop::Goal goal{workshop::tick_at_or_after(std::clamp(time, Instant(), edge()))};
    const bool is_ahead = goal.time >= parts_->playback->simulation().now();
    is_ahead ? parts_->go_forward(goal) : parts_->restart(goal);
    play(false);
}

std::optional<double> Workshop::catching_up() const {
    return parts_->playback->catching_up();
}

std::optional<Phrase> Workshop::problem() const {
    const workshop::Simulation& simulation = parts_->playback->simulation();
    return simulation.obstacle() ? simulation.obstacle() : simulation.finding();
}

void Workshop::ignore_real_time(bool is_ignored) {
    parts_->has_clock = !is_ignored;
}

sim::Run& Workshop::run() {
    return parts_->playback->simulation().run();
}

// --- gestures

bool Workshop::can_undo() const {
    return parts_->history.can_undo();
}

bool Workshop::can_redo() const {
    return parts_->history.can_redo();
}

void Workshop::undo() {
    if (can_undo()) parts_->revise(parts_->history.undo(now()));
}

void Workshop::redo() {
    if (can_redo()) parts_->revise(parts_->history.redo(now()));
}

std::vector<Instant> Workshop::branches() const {
    return parts_->history.fork_times();
}

std::size_t Workshop::branch() const {
    return parts_->history.current();
}

void Workshop::switch_to(std::size_t branch) {
    if (branch != this->branch() && branch < branches().size())
        parts_->revise(parts_->history.switch_to(branch));
}

std::vector<Setting> Workshop::settings_of(const Part& part) const {
    return workshop::settings_of(part, parts_->inventory().setup());
}

int Workshop::min_in_sync_replicas(const std::string& topic) const {
    return workshop::min_in_sync_replicas(topic, parts_->inventory().setup());
}

// --- the scenario

std::string Workshop::text() const {
    const std::string written = parts_->history.script().text(edge());
    return parts_->title ? workshop::with_title(written, *parts_->title) : written;
}

std::string Workshop::document(const std::optional<std::string>& draft) const {
    workshop::Document whole{text(), parts_->history.sections()};
    for (workshop::Section& section : whole.sections) {
        if (parts_->title && !section.text.empty())
            section.text = workshop::with_title(section.text, *parts_->title);
    }
    if (draft) whole.sections.push_back({workshop::Section::Kind::draft, {}, *draft});
    return whole.text();
}

Bilingual Workshop::title() const {
    if (parts_->title) return {*parts_->title, *parts_->title};
    return {scenario().title, scenario().title_pt};
}

void Workshop::set_title(const std::string& title) {
    parts_->title = title;
    ++parts_->revision;
}

const sim::Scenario& Workshop::scenario() const {
    return parts_->history.script().scenario();
}

std::uint64_t Workshop::revision() const {
    return parts_->revision;
}

Expected<void, InputError> Workshop::replace(const std::string& scenario) {
    workshop::Script script = TRY(workshop::Script::read(scenario, consent()));
    const Instant time = script.last_move_time();
    if (parts_->title != script.scenario().title) parts_->title.reset();
    parts_->revise(parts_->history.rewrite({std::move(script), time, time}, now()));
    play(true);
    return {};
}

std::optional<InputError> Workshop::error_in(const std::string& scenario,
                                             const GuestConsent& consent) {
    const auto script = workshop::Script::read(scenario, consent);
    return script ? std::nullopt : std::optional(script.error());
}

const GuestConsent& Workshop::consent() const {
    return parts_->history.script().outline->consent;
}

Layer Workshop::first_layer() const {
    return layer_of(parts_->history.script());
}

// --- a lesson

std::vector<Bilingual> Workshop::beats() const {
    std::vector<Bilingual> titles;
    for (const sim::Block* const block : workshop::stops_of(parts_->history.script().scenario())) {
        Bilingual& title = titles.emplace_back();
        for (const sim::Step& step : block->steps) {
            if (const auto* beat = std::get_if<sim::BeatStep>(&step)) title = {beat->en, beat->pt};
        }
    }
    return titles;
}

const Narration* Workshop::narration() const {
    const Parts& p = *parts_;
    if (!p.last_picture) return p.playback->director().narration();
    return p.last_picture->narration ? &*p.last_picture->narration : nullptr;
}

bool Workshop::is_at_stop() const {
    return !parts_->last_picture && parts_->playback->director().is_at_stop();
}

void Workshop::go_on() {
    if (catching_up()) return;
    Director& director = parts_->playback->director();
    const std::size_t next = narration() == nullptr ? 0 : narration()->index + 1;
    if (director.is_at_stop()) {
        director.go_on();
    } else if (next < parts_->playback->stop_count()) {
        director.hurry();
    } else if (next < beats().size()) {
        go_to_stop(next);
    }
    play(true);
}

void Workshop::go_to_stop(std::size_t index) {
    Parts& p = *parts_;
    if (index >= beats().size()) return;
    const workshop::Goal goal{workshop::tick_at_or_after(p.history.script().steps_end()), index};
    index >= p.playback->stop_count() ? p.go_forward(goal) : p.restart(goal);
    play(true);
}

void Workshop::pass_stops() {
    parts_->passes_stops = true;
    parts_->playback->pass_stops();
}

// The run has planned the next block, and that has left a mark on its random numbers. A text
// without the block is therefore a slightly different run, which begins again.
void Workshop::leave_lesson() {
    Parts& p = *parts_;
    const sim::Scenario& lesson = p.history.script().scenario();
    const std::size_t done_count = run().blocks_done();
    const bool is_same_run = done_count == lesson.blocks.size() && lesson.eventually.empty() &&
                             lesson.sometimes.empty() && !catching_up() && !can_undo();
    const Instant time = p.playback->simulation().now();
    workshop::Script script = p.history.script();
    script.cut_after(time);
    pass_stops();
    play(true);
    auto rest = workshop::with_first_blocks(script, done_count);
    if (!rest) return;  // a branch line needs a name from a later block, so all blocks stay
    rest->end = time;
    p.history = workshop::History(std::move(*rest), time);
    ++p.revision;
    is_same_run ? p.playback->end_steps() : p.restart({time});
}

}  // namespace glasslog::gui
