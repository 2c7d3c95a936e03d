#include "gui/model/space_time/elections.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::gui {
namespace {

namespace kinds = trace::kinds;
using trace::QuorumRole;

// A new leader shows the votes that have elected it for this long.
constexpr Duration victory_shown = Duration::milliseconds(600);

}  // namespace

double TimerReading::part_left() const {
    const Duration whole = waited + left.value();
    return whole > Duration() ? double(left->nanoseconds()) / double(whole.nanoseconds()) : 0;
}

void Elections::note(const trace::Event& event) {
    switch (event.kind.value()) {
        case kinds::QuorumRoleChanged::kind.number:
            if (const auto k = trace::decode<kinds::QuorumRoleChanged>(event))
                note_role(event.node, *k, event.time);
            break;
        case kinds::NodeCrashed::kind.number:
            note_end(event.node, event.time);
            // A machine without power refuses no connection, so its followers notice nothing.
            if (const auto k = trace::decode<kinds::NodeCrashed>(event);
                k && k->how != trace::CrashSort::power)
                note_step_down(event.node, event.time);
            break;
        case kinds::NodeStopped::kind.number:
        case kinds::NodeStarted::kind.number:
            note_end(event.node, event.time);
            note_step_down(event.node, event.time);
            break;
        case kinds::NodePaused::kind.number:
            if (voters_.contains(event.node)) voters_[event.node].was_paused = true;
            break;
        default:
            break;
    }
}

void Elections::note_delivery(const Passage& passage) {
    const auto found = voters_.find(passage.to);
    if (found == voters_.end()) return;
    Voter& voter = found->second;
    voter.last_delivery = passage.ended;
    has_arrivals_ = has_arrivals_ || passage.ended > passage.sent;
    if (!passage.is_response || !passage.is_of_quorum || passage.error != 0) return;
    const bool is_from_leader =
        voter.state.role == QuorumRole::follower && voter.state.leader == passage.from;
    if (is_from_leader && passage.is_fetch()) {
        has_fetches_ = true;
        end_wait(voter, passage.ended, false);
        begin_wait(voter, passage.ended);
    }
    if (voter.campaigns.empty()) return;
    Campaign& campaign = voter.campaigns.back();
    if (campaign.end == Instant::never() && campaign.ballot == passage.ballot)
        campaign.answers.push_back({passage.ended, passage.from, passage.is_granted});
}

void Elections::note_role(NodeId node, const kinds::QuorumRoleChanged& next, Instant time) {
    if (next.role == QuorumRole::observer) return note_end(node, time);
    Voter& voter = voters_[node];
    const kinds::QuorumRoleChanged last = voter.state;
    // These changes also happen without a timeout, but then a message arrives at the same instant.
    const bool is_unprompted = has_arrivals_ && voter.last_delivery != time;
    const bool has_given_up = last.role.is_one_of(QuorumRole::prospective, QuorumRole::resigned) &&
                              next.role != QuorumRole::candidate && is_unprompted;
    const bool has_fired = next.role == QuorumRole::prospective || has_given_up ||
                           (next.role == QuorumRole::candidate && is_unprompted &&
                            last.role != QuorumRole::prospective);
    // Losing the leader or a pre-vote does not restart the timer, but a new vote does.
    const bool has_new_vote =
        next.role == QuorumRole::voted && (next.voted != last.voted || next.epoch != last.epoch);
    const bool continues = next.role.is_one_of(QuorumRole::unattached, QuorumRole::voted) &&
                           !has_fired && !has_new_vote && !last.role.empty() &&
                           !last.role.is_one_of(QuorumRole::leader, QuorumRole::resigned);
    note_campaign(voter, next, time);
    voter.state = next;
    if (next.role == QuorumRole::leader) voter.has_stepped_down = false;
    if (next.role == QuorumRole::resigned) note_step_down(node, time);
    if (continues) return;
    end_wait(voter, time, has_fired);
    if (next.role != QuorumRole::leader) begin_wait(voter, time);
}

void Elections::note_campaign(Voter& voter, const kinds::QuorumRoleChanged& next, Instant time) {
    const bool has_won =
        next.role == QuorumRole::leader && voter.state.role == QuorumRole::candidate;
    if (!voter.campaigns.empty())
        voter.campaigns.back().end = std::min(voter.campaigns.back().end, time);
    if (has_won) {
        // The trace of a direct world lacks the answers, and its winner must not show one vote.
        const bool is_counted = !voter.campaigns.back().answers.empty() || voters_.size() == 1;
        if (is_counted) voter.campaigns.back().end = time + victory_shown;
        if (voter.timed_out < time) won_.push_back({voter.timed_out, time});
    }
    if (!next.role.is_one_of(QuorumRole::prospective, QuorumRole::candidate)) return;
    if (voter.state.role != QuorumRole::prospective) voter.timed_out = time;
    const Ballot ballot = next.role == QuorumRole::candidate ? Ballot::vote : Ballot::pre_vote;
    voter.campaigns.push_back({.begin = time, .ballot = ballot});
}

// Followers that notice it replace the fetch timeout by a short random delay.
void Elections::note_step_down(NodeId leader, Instant time) {
    const auto found = voters_.find(leader);
    if (found == voters_.end() || std::exchange(found->second.has_stepped_down, true)) return;
    for (auto& [id, voter] : voters_) {
        if (voter.state.role != QuorumRole::follower || voter.state.leader != leader) continue;
        end_wait(voter, time, false);
        begin_wait(voter, time);
    }
}

void Elections::note_end(NodeId node, Instant time) {
    const auto found = voters_.find(node);
    if (found == voters_.end()) return;
    note_campaign(found->second, {}, time);
    end_wait(found->second, time, false);
    found->second.state = {};
}

void Elections::begin_wait(Voter& voter, Instant time) {
    const auto leader = voters_.find(voter.state.leader);
    const bool is_following = voter.state.role == QuorumRole::follower && leader != voters_.end() &&
                              !leader->second.has_stepped_down;
    voter.waits.push_back(
        {.begin = time, .timeout = is_following ? Timeout::fetch : Timeout::election});
    voter.was_paused = false;
}

// The fetch timeout is the length of a wait that has fired, unless another one has outlasted it.
void Elections::end_wait(Voter& voter, Instant time, bool has_fired) {
    if (voter.waits.empty() || voter.waits.back().end != Instant::never()) return;
    Wait& wait = voter.waits.back();
    wait.end = time;
    wait.has_fired = has_fired;
    const Duration length = wait.end - wait.begin;
    if (wait.timeout != Timeout::fetch || voter.was_paused || length < longest_fetch_wait_) return;
    longest_fetch_wait_ = length;
    fetch_timeout_ = has_fired ? std::optional(length) : std::nullopt;
}

std::span<const Wait> Elections::waits_of(NodeId voter, Instant begin, Instant end) const {
    const auto found = voters_.find(voter);
    if (found == voters_.end()) return {};
    if (!has_fetches_ && !has_arrivals_) return {};
    const std::vector<Wait>& waits = found->second.waits;
    const auto first = std::ranges::upper_bound(waits, begin, {}, &Wait::end);
    return {first, std::ranges::upper_bound(first, waits.end(), end, {}, &Wait::begin)};
}

std::optional<Instant> Elections::deadline_of(const Wait& wait) const {
    if (wait.has_fired) return wait.end;
    if (wait.timeout != Timeout::fetch || !fetch_timeout_) return std::nullopt;
    return wait.begin + *fetch_timeout_;
}

std::map<NodeId, VoterReading> Elections::at(Instant time) const {
    std::map<NodeId, VoterReading> readings;
    for (const auto& [id, voter] : voters_) {
        VoterReading& reading = readings[id];
        reading.tally = tally_of(voter, time);
        const std::span<const Wait> running = waits_of(id, time, time);
        if (running.empty()) continue;
        reading.timer = {.waited = time - running.back().begin};
        if (const auto deadline = deadline_of(running.back()))
            reading.timer->left = std::max(*deadline - time, Duration());
    }
    return readings;
}

std::optional<Tally> Elections::tally_of(const Voter& voter, Instant time) {
    const auto next = std::ranges::upper_bound(voter.campaigns, time, {}, &Campaign::begin);
    if (next == voter.campaigns.begin() || std::prev(next)->end <= time) return std::nullopt;
    const Campaign& campaign = *std::prev(next);
    std::map<NodeId, bool> latest;  // a voter that has refused a pre-vote can be asked again
    for (const Answer& answer : campaign.answers) {
        if (answer.time <= time) latest[answer.voter] = answer.is_granted;
    }
    Tally tally{.ballot = campaign.ballot};
    for (const auto& [id, is_granted] : latest)
        ++(is_granted ? tally.granted : tally.refused);
    return tally;
}

}  // namespace glasslog::gui
