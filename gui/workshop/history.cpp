#include "gui/workshop/history.hpp"

#include "gui/workshop/limits.hpp"
#include "gui/workshop/text/whole_time.hpp"

#include <algorithm>
#include <tuple>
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

std::int64_t stored_time(Instant time) {
    return (tick_at_or_after(time) - Instant()).milliseconds();
}

Instant restored_time(std::int64_t milliseconds) {
    return Instant() + Duration::milliseconds(std::min(milliseconds, run_max.milliseconds()));
}

// Branches are compared by the parts that they share, so equal texts must become one part again.
void share_parts(Script& script, const Script& other) {
    const auto texts_of = [](const Outline& one) {
        return std::tie(one.above, one.before_end, one.after_end);
    };
    if (texts_of(*script.outline) != texts_of(*other.outline)) return;
    script.outline = other.outline;
    for (std::size_t i = 0; i < std::min(script.moves.size(), other.moves.size()); ++i) {
        if (script.moves[i]->lines != other.moves[i]->lines) return;
        script.moves[i] = other.moves[i];
    }
}

bool has_same_lines(const Script& one, const Script& other) {
    const Instant end = std::max(one.end, other.end);
    return one.text(end) == other.text(end);
}

}  // namespace

History::History(Script script, Instant edge) {
    branches_.push_back({std::move(script), edge});
}

// What was undone is stored as done, with the number of steps to undo again.
std::vector<Section> History::sections() const {
    using Kind = Section::Kind;
    if (branches_.size() == 1 && branches_[0].rewrites.empty() && !can_redo()) return {};
    History whole = *this;
    while (whole.can_redo())
        whole.redo(whole.edge());
    std::vector<Section> all;
    for (const Branch& one : whole.branches_) {
        all.push_back(
            {Kind::branch,
             {stored_time(one.edge), stored_time(one.fork_time), std::int64_t(one.inherited_count)},
             one.script.text(one.script.last_move_time())});
        for (const auto& [before, move_count] : one.rewrites) {
            all.push_back(
                {Kind::rewrite,
                 {stored_time(before.edge), stored_time(before.time), std::int64_t(move_count)},
                 before.script.text(before.script.last_move_time())});
        }
    }
    all.push_back({Kind::position, {std::int64_t(whole.current_), std::ssize(undone_)}});
    return all;
}

std::optional<History> History::restored(const Script& script,
                                         const std::vector<Section>& sections) {
    const Instant time = script.last_move_time();
    History history(script, time);
    history.branches_.clear();
    std::vector<Script> known{script};
    for (const Section& section : sections) {
        if (!history.restore(section, known)) return std::nullopt;
    }
    if (history.branches_.empty()) return History(script, time);
    if (!has_same_lines(history.script(), script))
        history.rewrite({script, time, time}, history.edge());
    return history;
}

bool History::restore(const Section& section, std::vector<Script>& known) {
    using Kind = Section::Kind;
    const std::vector<std::int64_t>& numbers = section.numbers;
    if (section.kind == Kind::draft) return true;
    if (section.kind == Kind::position) {
        if (numbers.size() != 2 || numbers[0] >= std::ssize(branches_)) return false;
        current_ = std::size_t(numbers[0]);
        for (std::int64_t i = 0; i < numbers[1] && can_undo(); ++i)
            undo(edge());
        return true;
    }
    if (section.kind == Kind::unknown || numbers.size() != 3) return false;
    auto read = Script::read(section.text, known.front().outline->consent);
    if (!read) return false;
    for (const Script& other : known)
        share_parts(*read, other);
    known.push_back(*read);
    const Instant last = std::max(restored_time(numbers[0]), read->last_move_time());
    const Instant time = std::min(restored_time(numbers[1]), last);
    const auto count = std::size_t(numbers[2]);
    if (section.kind == Kind::branch) {
        branches_.push_back({std::move(*read), last, time, count});
        return branches_.size() <= branches_max;
    }
    if (branches_.empty() || branches_.back().rewrites.size() == rewrites_max) return false;
    branches_.back().rewrites.push_back({{std::move(*read), last, time}, count});
    return true;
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
