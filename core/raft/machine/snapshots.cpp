// Snapshots replace the log below their end. Each node takes its own; a follower fetches the
// leader's if the leader's log no longer contains its next record. KIP-630.

#include "core/base/check.hpp"
#include "core/raft/machine/stepper.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::raft {

// A snapshot cannot be truncated. If it contained x, and the next leader put y at that offset, this
// node would keep the effect of x forever. So only applied records, which are committed, go into
// it.
void Stepper::on(const SnapshotTaken& event) {
    CHECK(event.id.end <= state_.high_watermark, "a snapshot contains only committed records");
    // A fetched snapshot may have overtaken this one, and the log start must not move back.
    if (state_.snapshot && event.id <= *state_.snapshot) return;
    CHECK(event.id.end >= state_.log_start, "the log start never decreases");
    state_.snapshot = event.id;
    state_.log_start = event.id.end;
    state_.epochs.truncate_from_start(event.id.end);
    // Keep the last voters below the snapshot's end, and all later ones. A later change can still
    // be truncated, and then the former must apply again. If only an uncommitted change were left,
    // it would outlive its record. `check_invariants` asserts it.
    auto& history = state_.voter_history;
    const auto first_above = std::find_if(history.begin(), history.end(), [&](const VotersAt& one) {
        return one.offset >= event.id.end;
    });
    if (first_above - history.begin() > 1) history.erase(history.begin(), first_above - 1);
    effects_.log_start = event.id.end;
}

void Stepper::handle_request(RequestToken token, const FetchSnapshotRequest& request) {
    FetchSnapshotResponse head;
    head.view = view();
    head.snapshot = request.snapshot;
    head.position = request.position;
    const auto refuse = [&](WireError error) {
        head.error = error;
        reply(token, head);
    };
    // Any snapshot has only committed records, but a piece also postpones the follower's election
    // and this leader's resignation. So only the leader serves one, and only within its epoch.
    if (request.epoch < state_.epoch) return refuse(WireError::fenced_leader_epoch);
    if (request.epoch > state_.epoch) return refuse(WireError::unknown_leader_epoch);
    if (!is_leader()) return refuse(WireError::not_leader_or_follower);
    if (request.position < 0) return refuse(WireError::position_out_of_range);
    // For check quorum, fetching a snapshot counts like fetching records.
    for (Progress& voter : state_.leading.voters) {
        if (voter.key.id != request.replica.id || !state_.voters().contains(request.replica))
            continue;
        voter.last_fetch = now_;
        voter.has_fetched = true;
    }
    renew_quorum_deadline();
    effects_.reply_from_snapshot.push_back({token, request.snapshot, request.position, head});
}

void Stepper::handle_response(const Outstanding& sent, const FetchSnapshotResponse& response) {
    maybe_transition(response.view);
    // A piece counts only while its snapshot is being fetched. This response may itself have
    // changed the epoch, which abandons the fetch (leave_role). The rest is a precaution: after the
    // last piece, the node asks for no further one.
    const bool is_expected = state_.role == Role::follower && state_.epoch == sent.epoch &&
                             state_.snapshot_fetch && !state_.snapshot_fetch->is_installing;
    if (!is_expected) return;
    const auto start_over = [&] {
        state_.snapshot_fetch.reset();
        back_off(sent.to);
    };
    SnapshotFetch& fetch = *state_.snapshot_fetch;
    // The leader has just replaced the snapshot, and the next Fetch returns the new id. After a
    // pause, this node could begin too late for each new snapshot, and never finish one. A snapshot
    // that lacks even its first piece may be damaged, so then the pause prevents a busy loop.
    if (response.error == WireError::snapshot_not_found && fetch.position > 0)
        return state_.snapshot_fetch.reset();
    if (response.error == WireError::snapshot_not_found ||
        response.error == WireError::position_out_of_range) {
        return start_over();
    }
    if (response.error != WireError::none) return back_off(sent.to);
    // A correct leader returns the piece that was asked for. Any other would make a file that no
    // node ever wrote. This is the first of three defences: `SnapshotStore::receive` compares the
    // position again, and `SnapshotStore::accept` decodes the whole file.
    const bool fits = response.snapshot == fetch.id && response.position == fetch.position &&
                      response.byte_count > 0 &&
                      response.byte_count <= response.size - response.position;
    if (!fits) return start_over();
    // Each piece shows that the leader is alive. Otherwise a snapshot that takes longer than the
    // fetch timeout would be abandoned every time.
    state_.role_deadline = now_ + options_.timing.fetch_timeout;
    const bool is_last = response.position + response.byte_count == response.size;
    effects_.write_snapshot = {fetch.id, sent.id, fetch.position, is_last};
    fetch.position += response.byte_count;
    fetch.is_installing = is_last;
}

// The node may have started an election meanwhile, but it cannot have won: its old log lacked the
// snapshot's last record, which is committed. So no leader loses its log here.
void Stepper::on(const SnapshotInstalled& event) {
    CHECK(state_.snapshot_fetch.has_value(), "only a fetched snapshot replaces the log");
    CHECK(state_.snapshot_fetch->id == event.id);
    state_.snapshot_fetch.reset();
    state_.snapshot = event.id;
    state_.log_start = event.id.end;
    state_.log_end = event.id.end;
    state_.synced_end = event.id.end;
    state_.epochs = {};
    // The log is empty, and continues in the epoch of the snapshot. This mirrors what
    // `MetadataLog::restart_at` stores; votes and fetches would also get it from
    // State::last_epoch().
    state_.epochs.assign(event.id.epoch, event.id.end);
    state_.voter_history = {event.voters};
    // By the voters of the snapshot, this node may no longer be a voter: then it ends its election.
    // Otherwise it could lead a quorum that has removed it. `send_vote_requests` asserts it.
    if (!state_.is_voter() && state_.role == Role::prospective) abandon_pre_vote();
    if (!state_.is_voter() && state_.role == Role::candidate) become_unattached(state_.epoch);
    // Or it may be a voter again, if the replaced log contained its uncommitted removal: then it
    // needs an election timeout. `check_invariants` asserts it.
    const bool has_no_timeout = !is_leader() && state_.role_deadline == Instant::never();
    if (state_.is_voter() && has_no_timeout) state_.role_deadline = now_ + election_timeout();
    effects_.has_role_changed = true;
    set_high_watermark(event.id.end);
}

void Stepper::on(const SnapshotRefused& event) {
    if (state_.snapshot_fetch && state_.snapshot_fetch->id == event.id)
        state_.snapshot_fetch.reset();
    if (state_.leader != no_node) back_off(state_.leader);
}

}  // namespace glasslog::raft
