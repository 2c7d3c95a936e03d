#pragma once

// The page's layout Debug without its browser: a gui::Session that is driven by commands, and whose
// state and pictures the script shows. Scenarios are simulated elsewhere, in workers.

#include "gui/page/drawing.hpp"
#include "gui/page/panes.hpp"
#include "gui/session/session.hpp"

#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace glasslog::page {

// Beyond this many events in all branches, the oldest branches are discarded. An event takes about
// 200 bytes.
inline constexpr std::size_t kept_events_max = 250'000;

// Simulates a scenario up to a time in advance, because a branch is likely to begin there.
using Prepare = std::function<void(const std::string& scenario, Instant until)>;

// The state of the layout Debug.
class Player {
public:
    Player(gui::Simulate simulate, Prepare prepare)
        : simulate_(std::move(simulate)), prepare_(std::move(prepare)) {}

    // The argument is the text after the first space or line break; see `commands` in player.cpp.
    // Unknown commands have no effect, nor have those that need a scenario before one is open.
    void run(std::string_view command);

    // Call it for each frame, to receive events and move the time. Returns true if anything has
    // changed since the last call.
    bool tick(Duration elapsed);

    // A JSON object with all that the page shows as text; see state.hpp. "null" without a scenario.
    std::string state();

    // Lays out a pane for a room of this size. Null if it looks as at the last call.
    const Drawing* draw(Pane pane, gui::Size room, Canvas canvas);

    // The objects of the last picture of a pane, for the keyboard and screen readers: a JSON array
    // of {id, name, box}.
    std::string objects(Pane pane) const;

    // The id of the object at a point of the last picture of a pane; empty if there is no object.
    std::string object_at(Pane pane, gui::Point point) const;

    gui::Translator tr() const { return tr_; }

    const gui::Session& session() const { return *session_; }

private:
    // Where the teacher is. speed: as gui::speeds, or 0.
    struct Lead {
        Instant time;
        std::int64_t speed = 0;
    };

    void open(const std::string& scenario);
    void add(const std::string& name_and_scenario);
    void act(const std::vector<std::string>& steps);
    void press(const std::string& id);
    void follow(const std::string& time_speed_and_id);
    void make_room();
    bool arrive();
    bool keep_up(Duration elapsed);

    gui::Simulate simulate_;
    Prepare prepare_;
    std::optional<gui::Session> session_;
    gui::Translator tr_;
    gui::Theme theme_ = gui::Theme::light;
    std::map<Pane, Picture> shown_;
    PaneHeights heights_;
    std::optional<Instant> wanted_;  // shown as soon as the run gets there
    std::optional<Lead> lead_;
    int discarded_count_ = 0;  // counts branches
    bool plays_after_act_ = false;
    bool has_changed_ = false;
};

}  // namespace glasslog::page
