#include "gui/page/player.hpp"

#include "core/base/text/json.hpp"
#include "core/base/text/parse.hpp"
#include "gui/model/inspection.hpp"
#include "gui/page/state.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::page {
namespace {

using gui::Session;
using Text = const std::string&;

constexpr Instant beginning = Instant::never();  // as a wanted time; see beginning_of()
constexpr int receive_budget_ms = 24;
constexpr int free_speed = 8;  // half of the real speed, for a run without narration
constexpr double finger_radius = 18;
constexpr std::size_t objects_max = 60;
constexpr Duration drift_max = Duration::milliseconds(400);  // behind the teacher, in playing time

std::int64_t number_in(std::string_view text) {
    return std::clamp<std::int64_t>(parse_number<std::int64_t>(text).value_or(0), 0, INT64_MAX / 2);
}

Instant time_in(std::string_view nanoseconds) {
    return Instant::from_nanoseconds(number_in(nanoseconds));
}

double thousandths_in(std::string_view text) {
    return std::clamp(parse_number<int>(text).value_or(0), -1'000, 1'000) / 1e3;
}

int speed_in(std::string_view index) {
    return int(std::min<std::int64_t>(number_in(index), std::ssize(gui::speeds) - 1));
}

// The first stop, or else the moment when the first record is acknowledged. Empty if the run has
// not got there yet.
std::optional<Instant> beginning_of(const gui::Branch& branch) {
    const gui::Run& run = branch.run();
    if (!run.stops().empty()) return run.stops().front().time;
    if (!branch.is_ended()) return std::nullopt;
    const auto acked = std::ranges::find_if(run.events(), [](const trace::Event& event) {
        return event.kind.value() == trace::kinds::ProduceAcked::kind.number;
    });
    return acked == run.events().end() ? Instant() : acked->time;
}

}  // namespace

void Player::run(std::string_view command) {
    using Handler = void (*)(Player&, Session&, Text);
    // clang-format off
    static constexpr std::pair<std::string_view, Handler> commands[] = {
        {"play", [](Player&, Session& s, Text) { s.play(true); }},
        {"pause", [](Player&, Session& s, Text) { s.play(false); }},
        {"next", [](Player&, Session& s, Text) { s.go_on(); }},
        {"back", [](Player&, Session& s, Text) { s.go_back(); }},
        {"reveal", [](Player&, Session& s, Text) { s.reveal(); }},
        {"finish", [](Player&, Session& s, Text) { s.hurry_to_end(); }},
        {"seek", [](Player& p, Session&, Text ns) { p.wanted_ = time_in(ns); }},
        {"begin", [](Player& p, Session&, Text) { p.wanted_ = beginning; }},
        {"speed", [](Player&, Session& s, Text index) { s.set_speed(speed_in(index)); }},
        {"scroll", [](Player&, Session& s, Text by) { s.scroll_diagram(thousandths_in(by)); }},
        {"press", [](Player& p, Session&, Text id) { p.press(id); }},
        {"act", [](Player& p, Session&, Text steps) { p.act(gui::split(steps, '\n')); }},
        {"undo", [](Player&, Session& s, Text) { s.undo(); }},
        {"add", [](Player& p, Session&, Text text) { p.add(text); }},
        {"follow", [](Player& p, Session&, Text text) { p.follow(text); }},
        {"leave", [](Player& p, Session& s, Text) { p.lead_.reset(); s.pointed_at.clear(); }}};
    // clang-format on
    const std::string_view name = command.substr(0, command.find_first_of(" \n"));
    const std::string argument(command.substr(std::min(name.size() + 1, command.size())));
    const auto* const found =
        std::ranges::find(commands, name, [](auto& one) { return one.first; });
    if (name == "language") tr_ = gui::parse_language(argument).value_or(tr_.language());
    if (name == "theme") theme_ = argument == "dark" ? gui::Theme::dark : gui::Theme::light;
    if (name == "open") open(argument);
    if (!session_) return;
    session_->tr = tr_;
    if (found != std::end(commands)) found->second(*this, *session_, argument);
    has_changed_ = true;
    arrive();
}

void Player::open(Text scenario) {
    session_.emplace(scenario, simulate_);
    wanted_ = beginning;
    plays_after_act_ = false;
    heights_ = {};
    lead_.reset();
}

// The name is the first line.
void Player::add(Text name_and_scenario) {
    const std::size_t end = std::min(name_and_scenario.find('\n'), name_and_scenario.size());
    const std::string scenario =
        name_and_scenario.substr(std::min(end + 1, name_and_scenario.size()));
    make_room();
    session_->add_run(name_and_scenario.substr(0, end), scenario);
    session_->selected.clear();
    wanted_ = beginning;
    heights_ = {};
}

void Player::act(const std::vector<std::string>& steps) {
    make_room();
    session_->act(steps);
    plays_after_act_ = session_->is_branching();
}

void Player::make_room() {
    const auto is_full = [this] {
        return session_->event_count() + session_->run().events().size() > kept_events_max ||
               session_->branches().size() >= gui::branches_max;
    };
    while (is_full() && session_->discard_oldest())
        ++discarded_count_;
}

void Player::press(Text id) {
    const std::string_view kind = gui::kind_in(id);
    const bool is_selection =
        kind != "stop" && kind != "branch" && kind != "offer" && kind != "event";
    if (lead_ && !is_selection) return;
    if (kind == "offer") make_room();
    if (kind != "choice" && !id.empty()) session_->play(false);
    wanted_.reset();
    session_->press(id);
    const bool has_actions = kind == "node" || kind == "link" || kind == "log";
    if (has_actions && !lead_ && session_->act_refusal().empty())
        prepare_(scenario_text(session_->past()), session_->time());
}

void Player::follow(Text time_speed_and_id) {
    const std::vector<std::string> words = gui::split(time_speed_and_id, ' ');
    if (words.size() < 2) return;
    session_->pointed_at = words.size() > 2 ? words[2] : "";
    Lead lead{time_in(words[0]), std::min<std::int64_t>(number_in(words[1]), 10'000'000)};
    // A message is late by varying amounts, and the picture must not jump back and forth.
    const bool is_near = lead_ && lead.speed > 0 && lead.time < lead_->time &&
                         lead_->time - lead.time < drift_max * lead.speed / 1000;
    if (is_near) lead.time = lead_->time;
    lead_ = lead;
    wanted_.reset();
    session_->play(false);
}

// Goes to the wanted time, if the run has got there.
bool Player::arrive() {
    if (!wanted_) return false;
    const gui::Branch& branch = session_->branch();
    const auto time = *wanted_ == beginning ? beginning_of(branch) : wanted_;
    if (!time || (!branch.is_ended() && branch.run().edge() <= *time)) return false;
    wanted_.reset();
    session_->play(false);
    session_->seek(std::min(*time, branch.run().story_end()));
    if (!branch.run().head().has_narration && !session_->has_speed())
        session_->set_speed(free_speed);
    return true;
}

// The teacher's window pauses at the next stop, or reports that it has passed it.
bool Player::keep_up(Duration elapsed) {
    if (!lead_) return false;
    const gui::Run& run = session_->run();
    const std::size_t next = run.stop_count_at(lead_->time);
    const Instant limit =
        next < run.stops().size() ? run.stops()[next].time - Duration::nanoseconds(1) : run.edge();
    const Duration passed = std::min(elapsed, Duration::seconds(1)) * lead_->speed / 1000;
    lead_->time = std::max(lead_->time, std::min(lead_->time + passed, limit));
    const Instant before = session_->time();
    if (lead_->time != before) session_->seek(lead_->time);
    return session_->time() != before;
}

bool Player::tick(Duration elapsed) {
    if (!session_) return false;
    bool has_changed = std::exchange(has_changed_, false);
    has_changed |= session_->receive(receive_budget_ms);
    has_changed |= arrive();
    if (plays_after_act_ && !session_->is_branching()) {
        plays_after_act_ = false;
        session_->selected.clear();
        session_->play(session_->problem().empty());
    }
    has_changed |= session_->advance(elapsed);
    has_changed |= keep_up(elapsed);
    return has_changed;
}

std::string Player::state() {
    if (!session_) return "null";
    const bool is_behind =
        lead_ && lead_->time > session_->time() && !session_->branch().is_ended();
    return state_json(*session_,
                      {.is_loading = wanted_.has_value() || is_behind,
                       .is_moving = session_->is_playing() || (lead_ && lead_->speed > 0),
                       .is_following = lead_.has_value(),
                       .discarded_count = discarded_count_});
}

const Drawing* Player::draw(Pane pane, gui::Size room, Canvas canvas) {
    if (!session_) return nullptr;
    const gui::Scene scene = layout_pane(*session_, pane, room, heights_);
    return shown_[pane].show(scene,
                             theme_,
                             {0, 0, scene.size().width, scene.size().height},
                             canvas);
}

std::string Player::objects(Pane pane) const {
    std::vector<std::string> items;
    const auto shown = shown_.find(pane);
    if (shown == shown_.end()) return "[]";
    const gui::Scene& scene = shown->second.scene();
    for (const std::string& id : scene.ids()) {
        const std::string_view kind = gui::kind_in(id);
        const bool is_listed = pane == Pane::map
                                   ? kind == "node"
                                   : kind == "log" || kind == "group" || kind == "event";
        if (!is_listed || items.size() == objects_max) continue;
        const gui::Box box = *scene.box_of(id);
        items.push_back(
            JsonObject()
                .text("id", id)
                .text("name", gui::inspect(session_->run(), session_->now(), id, tr_).title)
                .json("box",
                      fmt::format("[{:.0f},{:.0f},{:.0f},{:.0f}]",
                                  box.x,
                                  box.y,
                                  box.width,
                                  box.height))
                .done());
    }
    return json_array(items);
}

std::string Player::object_at(Pane pane, gui::Point point) const {
    const auto shown = shown_.find(pane);
    return shown == shown_.end() ? "" : shown->second.scene().hit_near(point, finger_radius);
}

}  // namespace glasslog::page
