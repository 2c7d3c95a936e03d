// Requests to other nodes. After every event, send_due_requests() sends all requests that the
// current role needs and that are not outstanding, so a lost request is always repeated. Each node
// gets one request at a time; a role change abandons the outstanding ones (leave_role).

#include "core/base/check.hpp"
#include "core/raft/machine/stepper.hpp"

#include <algorithm>
#include <type_traits>
#include <utility>

namespace glasslog::raft {

namespace {

constexpr std::uint8_t fetch_kind = 3;
static_assert(std::is_same_v<std::variant_alternative_t<fetch_kind, Request>, FetchRequest>);

}  // namespace

void Stepper::send_due_requests() {
    switch (state_.role) {
        case Role::prospective:
        case Role::candidate:
            return send_vote_requests();
        case Role::leader:
            return send_begin_quorum_epoch();
        case Role::resigned:
            return send_end_quorum_epoch();
        case Role::follower:
            return send_request_to_leader();
        case Role::unattached:
            if (state_.inquiry) return send_inquiries();
            if (!state_.may_stand()) discover_leader();
            return;
    }
}

void Stepper::send_vote_requests() {
    CHECK(state_.is_voter() || may_finish_removal(), "an observer asks for no votes");
    const auto has = [](const std::vector<NodeId>& nodes, NodeId id) {
        return std::find(nodes.begin(), nodes.end(), id) != nodes.end();
    };
    for (const Voter& voter : state_.voters().all()) {
        const NodeId id = voter.voter_id;
        // A voter that has answered is not asked again. It would repeat its vote, and one voter
        // could fill a majority. `handle_response` for votes asserts it.
        if (has(state_.election.granted, id) || has(state_.election.rejected, id) ||
            !can_send_to(id))
            continue;
        // A request waits until the candidate's own vote is durable, also when it is a repetition.
        // Suppose that A wins epoch 5, sends x, and loses power before its save is complete. It
        // would restart in epoch 4, win epoch 5 again because its voters repeat their votes, and
        // write y in place of x. A pre-vote binds nobody, and does not wait. The driver asserts the
        // rule in `check_immediate_messages`.
        needs_durable_quorum_state_ |= state_.role == Role::candidate;
        send_request(id,
                     VoteRequest{state_.epoch,
                                 state_.self,
                                 key_of(voter),
                                 state_.last_epoch(),
                                 state_.log_end,
                                 state_.role == Role::prospective},
                     false);
    }
}

// Returns when to send BeginQuorumEpoch to this voter. It is also repeated to a voter that has
// acknowledged it but does not fetch: it may be in a later epoch in which it cannot win. Its
// response has the later epoch and makes this leader step down, so that a new election can include
// that voter.
Instant Stepper::next_begin_quorum_epoch(const Progress& voter) const {
    if (!voter.has_acknowledged) return voter.begin_due;
    return std::max(voter.begin_due, voter.last_fetch + options_.timing.fetch_timeout);
}

void Stepper::send_begin_quorum_epoch() {
    for (Progress& voter : state_.leading.voters) {
        if (now_ < next_begin_quorum_epoch(voter) || !can_send_to(voter.key.id)) continue;
        voter.begin_due = now_ + options_.timing.fetch_timeout / 2;
        send_request(voter.key.id, BeginQuorumEpochRequest{view(), voter.key}, false);
    }
    // Check which kraft.version a new voter supports.
    const auto& change = state_.leading.change;
    if (!change || change->step != ChangeStep::probing) return;
    if (can_send_to(change->added.voter_id))
        send_request(change->added.voter_id, ProbeRequest{}, false);
}

void Stepper::send_end_quorum_epoch() {
    for (const NodeId id : state_.unnotified_voters) {
        if (!can_send_to(id)) continue;
        EndQuorumEpochRequest request;
        request.view = {state_.epoch, state_.self.id, options_.endpoints};
        for (const NodeId successor : state_.unnotified_voters) {
            const Voter* voter = state_.voters().find(successor);
            if (voter != nullptr) request.successors.push_back(key_of(*voter));
        }
        send_request(id, std::move(request), false);
    }
}

void Stepper::send_request_to_leader() {
    if (!state_.may_stand() && state_.is_leader_gone) return discover_leader();
    const NodeId leader = state_.leader;
    if (!can_send_to(leader) || send_voter_change(leader)) return;
    if (state_.snapshot_fetch) {
        if (state_.snapshot_fetch->is_installing) return;
        const FetchSnapshotRequest request{state_.epoch,
                                           state_.self,
                                           state_.snapshot_fetch->id,
                                           state_.snapshot_fetch->position};
        return send_request(leader, request, false);
    }
    send_fetch(leader, options_.timing.fetch_wait_max);
}

// A fetch acknowledges that all records below its offset are durable. Suppose that B acknowledged x
// from its page cache, leader A committed x, and B lost power. B and C would be a majority without
// x, and could elect a leader that overwrites it. So a controller fetches only when its log is
// synced, or after the sync of this step. This includes a controller that is not a voter, because
// its fetches count as soon as it becomes one. A broker never counts, and does not wait. With the
// planted mistake of FlushRule, no node waits. The driver asserts the rule in
// `check_immediate_messages` and `end_sync`.
void Stepper::send_fetch(NodeId to, Duration max_wait) {
    CHECK(!is_leader(), "a leader fetches from no other node");
    const bool must_flush =
        options_.can_vote && options_.rules.flush == FlushRule::before_acknowledging;
    const bool is_durable = state_.synced_end >= state_.log_end;
    // The sync of an earlier step is still running. The event Synced leads here again.
    if (must_flush && !is_durable && !effects_.sync) return;
    const FetchRequest request{state_.epoch,
                               state_.self,
                               state_.log_end,
                               state_.last_epoch(),
                               state_.high_watermark,
                               max_wait};
    send_request(to, request, must_flush && !is_durable);
}

// An observer without a leader sends a Fetch to the voters and bootstrap servers in turn; the
// response names the leader.
void Stepper::discover_leader() {
    const auto is_fetch = [](const Outstanding& one) { return one.kind == fetch_kind; };
    if (std::any_of(state_.outstanding.begin(), state_.outstanding.end(), is_fetch)) return;
    const auto voters = state_.voters().all();
    const std::size_t count = voters.size() + options_.bootstrap_server_count;
    for (std::size_t tried = 0; tried < count; ++tried) {
        const std::size_t at = state_.next_bootstrap++ % count;
        const NodeId to = at < voters.size()
                              ? voters[at].voter_id
                              : NodeId(-2 - static_cast<std::int32_t>(at - voters.size()));
        if (to == state_.self.id || !can_send_to(to)) continue;
        return send_fetch(to, Duration());
    }
}

// Sends UpdateVoter if the log's entry for this voter is out of date, or once to each leader of a
// static quorum, which has no entries in its log. A controller with automatic join sends AddVoter,
// after RemoveVoter if its id is registered with another disk. Returns true if it sent a request.
bool Stepper::send_voter_change(NodeId leader) {
    if (!options_.can_vote || now_ < state_.voter_update_due) return false;
    const bool is_static = state_.kraft_version() < dynamic_voters;
    const bool is_voter = state_.is_voter();
    if (is_static && (!is_voter || !state_.has_fetched || state_.has_reported_itself)) return false;
    const Voter self = own_voter();
    const Voter* registered = state_.voters().find(state_.self.id);
    state_.voter_update_due = now_ + options_.timing.fetch_timeout * 3;
    if (is_voter) {
        if (*registered == self) return false;
        send_request(leader, UpdateVoterRequest{state_.epoch, self}, false);
        return true;
    }
    if (!options_.joins_by_itself || !state_.has_fetched) return false;
    if (registered != nullptr) {
        send_request(leader, RemoveVoterRequest{key_of(*registered)}, false);
        return true;
    }
    send_request(leader, AddVoterRequest{self, options_.timing.change_voter_timeout, false}, false);
    return true;
}

// Each node gets one request at a time, so that a response describes the log as it still is.
// Suppose that two fetches from offset 10 were open, and the leader answered both with "epoch 3
// ends at 8". After the first, this node truncates, and fetches and acknowledges new records 8 and
// 9. The second would make it cut those, too. An id is never used twice, so the response to an
// abandoned request matches nothing.
void Stepper::send_request(NodeId to, Request&& request, bool after_sync) {
    CHECK(can_send_to(to), "a request goes to another node, which has none outstanding");
    const RequestId id(++state_.request_count);
    state_.outstanding.push_back({to,
                                  id,
                                  static_cast<std::uint8_t>(request.index()),
                                  state_.epoch,
                                  now_ + options_.timing.request_timeout});
    auto& group = after_sync ? effects_.send_after_sync : effects_.send;
    group.push_back({id, to, std::move(request)});
}

bool Stepper::can_send_to(NodeId to) const {
    if (to == no_node || to == state_.self.id) return false;
    return std::ranges::find(state_.outstanding, to, &Outstanding::to) ==
               state_.outstanding.end() &&
           std::ranges::find(state_.backoffs, to, &Backoff::to) == state_.backoffs.end();
}

void Stepper::back_off(NodeId to) {
    std::erase_if(state_.backoffs, [&](const Backoff& one) { return one.to == to; });
    state_.backoffs.push_back({to, now_ + options_.timing.retry_backoff});
}

void Stepper::reply(RequestToken token, Response&& response) {
    effects_.reply.push_back({token, std::move(response)});
}

}  // namespace glasslog::raft
