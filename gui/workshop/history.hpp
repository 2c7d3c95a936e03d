#pragma once

// The scripts of the workshop: one for each branch, and what undo and redo need. It runs nothing.
// Each function that changes the past returns the time to which the run must go.

#include "gui/workshop/text/appendix.hpp"
#include "gui/workshop/text/script.hpp"

#include <deque>
#include <variant>
#include <vector>

namespace glasslog::gui::workshop {

// A script, and how far it has run.
struct Version {
    Script script;
    Instant edge;
    Instant time;  // at which the user has left it, or enters it
};

class History {
public:
    History(Script script, Instant edge);

    // The opposite of sections(). `script` is the scenario above them; if somebody has edited it,
    // undo brings back the stored one. The result is empty if a section is damaged.
    static std::optional<History> restored(const Script& script,
                                           const std::vector<Section>& sections);

    // Returns all branches, with what undo and redo need. It is empty if script() says it all.
    std::vector<Section> sections() const;

    const Script& script() const { return branches_[current_].script; }

    Instant edge() const { return branches_[current_].edge; }

    // Says that the run has come this far.
    void reach(Instant time);

    // False if a move at this time would need a branch, and there are too many.
    bool has_room_at(Instant now) const;

    // Appends a move that the user makes at `now`. Before the edge, it begins a branch.
    void add(MovePtr move, Instant now);

    // Replaces the script of this branch, which the user leaves at `now`.
    Instant rewrite(Version version, Instant now);

    bool can_undo() const;

    bool can_redo() const { return !undone_.empty(); }

    Instant undo(Instant now);
    Instant redo(Instant now);

    std::vector<Instant> fork_times() const;

    std::size_t current() const { return current_; }

    Instant switch_to(std::size_t branch);

private:
    struct Rewrite {
        Version before;
        std::size_t move_count = 0;  // how many moves the script that replaced it had
    };

    struct Branch {
        Script script;
        Instant edge;
        Instant fork_time = {};
        std::size_t inherited_count = 0;  // the moves that it began with
        std::deque<Rewrite> rewrites = {};
    };

    struct UndoneMove {
        MovePtr move;
        bool has_forked = false;
    };

    bool restore(const Section& section, std::vector<Script>& known);
    void fork(Instant time);
    void append(MovePtr move);
    Instant replace(Version version, Instant now);
    Instant undo_rewrite(Instant now);
    bool return_to_parent();

    std::vector<Branch> branches_;
    std::size_t current_ = 0;
    std::vector<std::variant<UndoneMove, Version>> undone_;  // the next to redo is last
};

}  // namespace glasslog::gui::workshop
