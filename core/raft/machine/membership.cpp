// Voter changes (KIP-853; Raft thesis, chapter 4). A change applies when its record is appended,
// and is complete when a majority of the new voters has committed it. One change adds or removes
// one voter, so every majority of the old voters overlaps every majority of the new ones.

#include "core/base/check.hpp"
#include "core/raft/machine/stepper.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::raft {

namespace {

// A new voter must have reached the leader's log end within this time.
const Duration caught_up_age_max = Duration::seconds(3'600);

}  // namespace

void Stepper::reply_to_change(RequestToken token, WireError error) {
    reply(token, VoterChangeResponse{error, view()});
}

// Returns why no voter change can start now; `none` if one can.
WireError Stepper::voter_change_error(bool needs_dynamic_voters) const {
    if (!is_leader()) return WireError::not_leader_or_follower;
    // The planted mistake ReconfigureRule::at_once skips the three waits below.
    const bool must_wait = options_.rules.reconfigure == ReconfigureRule::after_commit_in_own_epoch;
    // The leader tracks one change. While it probes a new voter, the log has no record of that
    // change, so only this check keeps a second request from taking its place. Once the record is
    // appended, the last check below refuses, too.
    if (must_wait && state_.leading.change) return WireError::request_timed_out;
    // An earlier leader may have begun a change that this one has never seen. Suppose that A, as
    // leader of {A, B, C, D}, appends "add E", sends it only to E, and is cut off. B is elected,
    // and commits "remove A" with C alone. A could then win with D and E, and overwrite that
    // record. B must first commit a record with three of the four old voters; then D rejects A, or
    // A has truncated its change. (This is the correction of 2015 to the thesis.) `append_voters`
    // asserts it.
    if (must_wait && !state_.leading.has_committed) return WireError::request_timed_out;
    if (needs_dynamic_voters && state_.kraft_version() < dynamic_voters) {
        return WireError::unsupported_version;
    }
    // The previous change must be committed, because two at once break the overlap. If {A, B, C}
    // grew to {A, B, C, D, E} before B and C had either record, then B and C would be a majority of
    // the old voters, and A, D and E one of the new voters. Each group could elect a leader. After
    // the first change is committed, a majority of {A, B, C, D} has it and rejects candidates that
    // lack it. The two waits above imply this one, for this leader's change and for those of
    // earlier leaders; it states the rule by the log alone. `append_voters` asserts it.
    if (must_wait && state_.voter_history.back().offset >= state_.high_watermark) {
        return WireError::request_timed_out;
    }
    return WireError::none;
}

void Stepper::handle_request(RequestToken token, const AddVoterRequest& request) {
    if (!is_leader()) return reply_to_change(token, WireError::not_leader_or_follower);
    const NodeId id = request.voter.voter_id;
    if (id < NodeId(0) || request.voter.voter_directory_id.is_zero() ||
        request.voter.endpoints.empty()) {
        return reply_to_change(token, WireError::invalid_request);
    }
    const WireError refusal = voter_change_error(true);
    if (refusal != WireError::none) return reply_to_change(token, refusal);
    // A node id has one entry, so adding another disk of a voter would replace the old disk: two
    // changes at once. If {A, B, C} became {A, B, C'}, then B and C would be a majority of the old
    // voters, A and C' one of the new voters, and each pair could elect a leader. `handle_response`
    // for the probe asserts it.
    if (state_.voters().find(id) != nullptr)
        return reply_to_change(token, WireError::duplicate_voter);
    // Only the planted mistake at_once gets here while a change is in progress.
    if (state_.leading.change) fail_change(WireError::request_timed_out);
    VoterChange change;
    change.token = token;
    change.step = ChangeStep::probing;
    change.added = request.voter;
    change.answers_when_committed = request.answers_when_committed;
    change.deadline = now_ + std::min(std::max(request.timeout, Duration()),
                                      options_.timing.change_voter_timeout);
    state_.leading.change = std::move(change);
}

void Stepper::handle_request(RequestToken token, const ProbeRequest&) {
    reply(token, ProbeResponse{WireError::none, options_.kraft_version});
}

void Stepper::handle_response(const Outstanding& sent, const ProbeResponse& response) {
    // The response must belong to the change that is waiting. That change has blocked all others
    // since voter_change_error() admitted it in this epoch, so those checks still hold.
    // `append_voters` asserts it.
    const bool is_expected = is_leader() && state_.epoch == sent.epoch && state_.leading.change &&
                             state_.leading.change->step == ChangeStep::probing &&
                             state_.leading.change->added.voter_id == sent.to;
    if (!is_expected) return;
    if (response.error != WireError::none) return back_off(sent.to);
    VoterChange change = *state_.leading.change;
    const std::int16_t level = state_.kraft_version();
    const bool can = response.kraft_version.min_supported_version <= level &&
                     level <= response.kraft_version.max_supported_version;
    // A voter that cannot read the log's format would raise the majority without ever helping it.
    if (!can) return fail_change(WireError::invalid_request);
    // A new voter counts at once. If one of three voters is down and an empty fourth is added, the
    // majority of three needs the new one, and nothing is committed until it has copied the log.
    // The property `voter-caught-up` checks it.
    if (!is_caught_up(key_of(change.added))) return fail_change(WireError::request_timed_out);
    change.added.kraft_version_feature = response.kraft_version;
    change.target = state_.voters().with(change.added);
    CHECK(change.target.size() > state_.voters().size(), "an added voter replaces no other");
    append_voters(std::move(change));
}

bool Stepper::is_caught_up(const ReplicaKey& key) const {
    const auto& observers = state_.leading.observers;
    return std::any_of(observers.begin(), observers.end(), [&](const Progress& one) {
        return one.key == key && one.has_caught_up && now_ - one.last_caught_up < caught_up_age_max;
    });
}

// Handles the response to a request of send_voter_change(), which repeats it later if necessary.
void Stepper::handle_response(const Outstanding& sent, const VoterChangeResponse& response) {
    maybe_transition(response.view);
    const bool is_of_leader =
        state_.role == Role::follower && state_.epoch == sent.epoch && sent.to == state_.leader;
    if (response.error != WireError::none) return back_off(sent.to);
    state_.has_reported_itself |= is_of_leader;
}

void Stepper::handle_request(RequestToken token, const RemoveVoterRequest& request) {
    const WireError refusal = voter_change_error(true);
    if (refusal != WireError::none) return reply_to_change(token, refusal);
    const Voter* voter = state_.voters().find(request.voter.id);
    // The directory must match, or a late request to remove a lost disk would remove its successor.
    if (voter == nullptr || key_of(*voter) != request.voter) {
        return reply_to_change(token, WireError::voter_not_found);
    }
    // Without voters, nothing could be committed and no leader elected, ever again.
    if (state_.voters().size() == 1) return reply_to_change(token, WireError::invalid_request);
    if (state_.voters().size() == 2 && is_self(request.voter)) {
        // With two voters, the other one could be unable to win afterwards: if only this node has
        // the record and then loses the leadership, it rejects the other node, whose log is
        // shorter. It is quicker if the other node leads, and removes this one.
        become_resigned();
        return reply_to_change(token, WireError::not_leader_or_follower);
    }
    VoterChange change;
    change.token = token;
    change.target = state_.voters().without(request.voter.id);
    append_voters(std::move(change));
}

void Stepper::handle_request(RequestToken token, const UpdateVoterRequest& request) {
    if (is_leader() && request.epoch < state_.epoch) {
        return reply_to_change(token, WireError::fenced_leader_epoch);
    }
    if (is_leader() && request.epoch > state_.epoch) {
        return reply_to_change(token, WireError::unknown_leader_epoch);
    }
    const std::int16_t level = state_.kraft_version();
    // In a static quorum nothing is written to the log, so the request does not have to wait.
    const WireError refusal =
        is_leader() && level < dynamic_voters ? WireError::none : voter_change_error(false);
    if (refusal != WireError::none) return reply_to_change(token, refusal);
    const Voter* voter = state_.voters().find(request.voter.voter_id);
    // An update must keep the directory. With another one it would remove one voter and add another
    // in a single record, which breaks the overlap as described for AddVoter above.
    if (voter == nullptr || !state_.voters().contains(key_of(request.voter))) {
        return reply_to_change(token, WireError::voter_not_found);
    }
    const KraftRange& range = request.voter.kraft_version_feature;
    if (request.voter.endpoints.empty() || level < range.min_supported_version ||
        level > range.max_supported_version) {
        return reply_to_change(token, WireError::invalid_request);
    }
    if (level < dynamic_voters) record_reported_voter(request.voter);
    if (level < dynamic_voters || *voter == request.voter) {
        return reply_to_change(token, WireError::none);
    }
    // With forged endpoints in the log, the voters could not reach each other. A voter retries.
    if (distrusts_requests()) return reply_to_change(token, WireError::request_timed_out);
    VoterChange change;
    change.token = token;
    change.answers_when_committed = false;
    change.target = state_.voters().with(request.voter);
    append_voters(std::move(change));
}

// The log of a static quorum has no voters. The leader keeps the reported endpoints and directory
// for the upgrade to kraft.version 1 (kraft_version_upgrade.cpp).
void Stepper::record_reported_voter(const Voter& voter) {
    std::vector<Voter>& reported = state_.leading.reported_voters;
    std::erase_if(reported, [&](const Voter& one) { return one.voter_id == voter.voter_id; });
    reported.push_back(voter);
}

// Appends the new voters, which apply at once.
void Stepper::append_voters(VoterChange change) {
    CHECK(is_leader(), "only a leader changes the voters");
    CHECK(change.target.size() > 0, "a quorum has a voter");
    CHECK(change.target.size() <= state_.voters().size() + 1, "one voter is added at a time");
    CHECK(change.target.size() + 1 >= state_.voters().size(), "one voter is removed at a time");
    CHECK(options_.rules.reconfigure == ReconfigureRule::at_once ||
              state_.voter_history.back().offset < state_.high_watermark,
          "a voter change starts after the previous one is committed");
    CHECK(options_.rules.reconfigure == ReconfigureRule::at_once || state_.leading.has_committed,
          "a voter change starts after a commit in the leader's epoch");
    const Offset end = state_.log_end + (change.kraft_version ? 2 : 1);
    change.step = ChangeStep::committing;
    change.offset = end - 1;
    change.deadline = now_ + options_.timing.change_voter_timeout;
    // A controller that adds or updates itself is answered before the commit. It has one request
    // open to the leader at a time, so it cannot fetch while it waits, and the commit may need its
    // fetch. If the record is truncated, it asks again (send_voter_change).
    if (!change.answers_when_committed && change.token) {
        reply_to_change(*change.token, WireError::none);
        change.token.reset();
    }
    VotersAt next = state_.voter_history.back();
    next.offset = change.offset;
    next.voters = change.target;
    next.kraft_version = change.kraft_version.value_or(next.kraft_version);
    VotersChange record{next.voters, change.kraft_version};
    state_.voter_history.push_back(std::move(next));
    state_.leading.change = std::move(change);
    rebuild_progress();
    renew_quorum_deadline();
    effects_.has_role_changed = true;
    append({state_.log_end, end, state_.epoch, std::move(record)});
}

void Stepper::reply_to_waiting_client(VoterChange& change, WireError error) {
    if (!change.token) return;
    const RequestToken token = *change.token;
    change.token.reset();
    if (!change.kraft_version) return reply_to_change(token, error);
    effects_.reply.push_back({token, UpgradeReply{.error = error, .is_written = true}});
}

// Sends `error` to the waiting client. If the record is already appended, the change stays in
// progress until the record is committed, or truncated by another leader.
void Stepper::fail_change(WireError error) {
    auto& change = state_.leading.change;
    if (!change) return;
    reply_to_waiting_client(*change, error);
    change->deadline = Instant::never();
    if (change->step == ChangeStep::probing) change.reset();
}

// True for an undamaged node whose log ends its membership, by a record that may be uncommitted.
bool Stepper::may_finish_removal() const {
    const std::vector<VotersAt>& history = state_.voter_history;
    if (history.size() < 2 || !state_.can_vote || state_.loss || state_.is_unreadable) return false;
    return history[history.size() - 2].voters.contains(state_.self) &&
           state_.voters().find(state_.self.id) == nullptr &&
           state_.high_watermark <= history.back().offset;
}

// Suppose that A and B have the removal of A from {A, B, C}, C is behind, and B's disk is damaged.
// Both refuse C, and B cannot stand, so only A can lead. It stands when a pre-vote shows that it is
// still taken for a voter, and its own vote does not count (Ongaro's thesis, 4.2.2). The property
// `quorum-available` checks it.
void Stepper::stand_if_still_needed(const VoteRequest& refused) {
    const bool has_no_leader =
        state_.role == Role::unattached ||
        (state_.role == Role::follower && (state_.is_leader_gone || !state_.has_fetched));
    if (refused.is_pre_vote && has_no_leader && may_finish_removal()) become_prospective();
}

// If C has the removal too, but less than B has lost, nobody asks A for its vote. So A also stands
// when the voters have had the time for an election, and still know no leader.
void Stepper::await_leader_after_removal() {
    if (state_.role == Role::unattached && state_.role_deadline == Instant::never() &&
        may_finish_removal())
        state_.role_deadline = now_ + options_.timing.fetch_timeout + election_timeout() * 2;
}

void Stepper::complete_change() {
    // A node that was elected after its removal has committed that with its own first record.
    const bool is_inherited = state_.voter_history.back().offset < state_.leading.epoch_start;
    if (is_leader() && is_inherited && !state_.is_voter()) return become_resigned();
    if (!is_leader() || !state_.leading.change) return;
    VoterChange& change = *state_.leading.change;
    // The client hears of success only after the commit. An operator who switched off a removed
    // voter earlier could see the next leader truncate the removal, and need that voter again.
    if (change.step != ChangeStep::committing || state_.high_watermark <= change.offset) return;
    reply_to_waiting_client(change, WireError::none);
    state_.leading.change.reset();
    // A leader that removes itself leads until the removal is committed. If it left earlier, the
    // others might need its vote, and it would refuse them for their shorter logs. Afterwards it
    // must go, because it cannot be elected again. The property `removed-leader-resigns` checks it.
    if (!state_.is_voter()) become_resigned();
}

}  // namespace glasslog::raft
