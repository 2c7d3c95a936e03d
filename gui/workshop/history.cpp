#include "gui/workshop/history.hpp"

#include "gui/workshop/limits.hpp"
#include "gui/workshop/text/whole_time.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::gui::workshop {
namespace {

bool begins_with(const Script& script, const Script& beginning) {
    return script.outline == beginning.outline && script.moves.size() >= beginning.moves.size() &&
           std::equal(beginning.moves.begin(), beginning.moves.end(), script.moves.begin());
}

Instant tick_before(const Move& move) {
    return tick_at_or_before(move.time - Duration::nanoseconds(1));
}

}  // namespace

History::History(Script script, Instant edge) {
    branches_.push_back({std::move(script), edge});
}

void History::reach(Instant time) {
    branches_[current_].edge = std::max(edge(), time);
}

bool History::has_room_at(Instant now) const {
    return now >= edge() || branches_.size() < branches_max;
}

void History::add(MovePtr move, Instant now) {
    undone_.clear();
    if (now < edge()) fork(now);
    append(std::move(move));
}

void History::fork(Instant time) {
    Branch branch{script(), time, time};
    branch.script.cut_after(time);
    branch.inherited_count = branch.script.moves.size();
    current_ = branches_.size();
    branches_.push_back(std::move(branch));
}

void History::append(MovePtr move) {
    Branch& branch = branches_[current_];
    branch.script.moves.push_back(std::move(move));
    branch.script.end = branch.script.steps_end();
    branch.edge = branch.script.last_move_time();
}

Instant History::rewrite(Version version, Instant now) {
    undone_.clear();
    return replace(std::move(version), now);
}

Instant History::replace(Version version, Instant now) {
    Branch& branch = branches_[current_];
    if (branch.rewrites.size() == rewrites_max) branch.rewrites.pop_front();
    branch.rewrites.push_back({{branch.script, branch.edge, now}, version.script.moves.size()});
    branch.script = std::move(version.script);
    branch.edge = version.edge;
    return version.time;
}

bool History::can_undo() const {
    return !script().moves.empty() || !branches_[current_].rewrites.empty();
}

Instant History::undo(Instant now) {
    Branch& branch = branches_[current_];
    Script& own = branch.script;
    if (!branch.rewrites.empty() && own.moves.size() <= branch.rewrites.back().move_count)
        return undo_rewrite(now);
    const MovePtr move = std::move(own.moves.back());
    own.moves.pop_back();
    own.end = own.steps_end();
    const Instant time = std::max(tick_before(*move), own.last_move_time());
    branch.edge = time;
    const bool has_forked = return_to_parent();
    undone_.emplace_back(UndoneMove{move, has_forked});
    return time;
}

Instant History::undo_rewrite(Instant now) {
    Branch& branch = branches_[current_];
    Version before = std::move(branch.rewrites.back().before);
    branch.rewrites.pop_back();
    undone_.emplace_back(Version{std::move(branch.script), branch.edge, now});
    branch.script = std::move(before.script);
    branch.edge = before.edge;
    return before.time;
}

// A branch that has lost its last own move is dissolved, so that an accidental gesture in the past
// does not cost the user the future. The parent may have changed meanwhile, so it is searched for.
bool History::return_to_parent() {
    const Branch& own = branches_[current_];
    if (!own.rewrites.empty() || own.script.moves.size() != own.inherited_count) return false;
    for (std::size_t parent = current_; parent-- > 0;) {
        if (branches_[parent].edge < own.edge) continue;
        if (!begins_with(branches_[parent].script, own.script)) continue;
        Script until_fork = branches_[parent].script;
        until_fork.cut_after(own.edge);
        if (until_fork.moves.size() != own.inherited_count) continue;
        branches_.erase(branches_.begin() + std::ptrdiff_t(current_));
        current_ = parent;
        return true;
    }
    return false;
}

Instant History::redo(Instant now) {
    auto undone = std::move(undone_.back());
    undone_.pop_back();
    if (auto* const version = std::get_if<Version>(&undone))
        return replace(std::move(*version), now);
    const UndoneMove& again = *std::get_if<UndoneMove>(&undone);
    if (again.has_forked) fork(tick_before(*again.move));
    append(again.move);
    return edge();
}

std::vector<Instant> History::fork_times() const {
    std::vector<Instant> times;
    for (const Branch& branch : branches_)
        times.push_back(branch.fork_time);
    return times;
}

Instant History::switch_to(std::size_t branch) {
    undone_.clear();
    current_ = branch;
    return edge();
}

}  // namespace glasslog::gui::workshop
