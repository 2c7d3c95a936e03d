#pragma once

// The text of a scenario in the workshop, divided into what the user has written and the `branch`
// lines of the gestures. The parts are immutable and shared, so a copy is cheap.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "gui/workshop/guest_consent.hpp"
#include "sim/language/scenario.hpp"

#include <memory>
#include <string>
#include <vector>

namespace glasslog::gui::workshop {

// The `branch` lines of one gesture. No two gestures have the same time, which is how a saved text
// tells them apart.
struct Move {
    Instant time;
    std::string lines;  // with their line breaks, and with the comments directly above them
    std::vector<sim::Step> steps;
};

using MovePtr = std::shared_ptr<const Move>;

// Returns "branch   at 2.5s crash b1", with a line break.
std::string branch_line(Instant time, const std::string& step);

// Everything in a scenario except its moves and the time of its end.
struct Outline {
    sim::Scenario scenario;  // without branches
    GuestConsent consent;
    std::string above;       // the lines above the moves
    std::string before_end;  // up to the time of the `end` line
    std::string after_end;

    // The moves with which it was read, up to the last that adds what an actor or a claim can name.
    std::vector<MovePtr> needed_moves;
};

struct Script {
    // Adds a `stage` line if the text has none. It is an error if the stage cannot show the
    // scenario.
    static Expected<Script, InputError> read(const std::string& text,
                                             const GuestConsent& consent = {});

    // Like read(), but leaves out the `actor` lines and claims about something that is not there.
    static Expected<Script, InputError> read_without_orphans(std::string text,
                                                             const GuestConsent& consent);

    const sim::Scenario& scenario() const { return outline->scenario; }

    // Returns the first whole millisecond at which all moves have been made.
    Instant last_move_time() const;

    // Returns the time up to which blocks, chaos lines and goals may act, or 0 without any.
    Instant steps_end() const;

    // Drops the moves after this time.
    void cut_after(Instant time);

    // Leaves out the orphans: `actor` lines and claims about something that a dropped move has
    // added. Without any, the result has the same outline.
    Script without_orphans() const;

    // Returns the scenario without its orphans. It ends at `edge`, unless `end` is later.
    std::string text(Instant edge) const;

    std::shared_ptr<const Outline> outline;
    std::vector<MovePtr> moves;  // by time
    Instant end;                 // as the user has written it
};

}  // namespace glasslog::gui::workshop
