#pragma once

// Stepper executes one step of the Raft machine (raft.hpp). Private to the machine: only the files
// named below include this header.

#include "core/raft/machine/raft.hpp"

#include <cstdint>

namespace glasslog::raft {

class Stepper {
public:
    Stepper(const Options& options, State& state, Instant now, Effects& effects)
        : options_(options), state_(state), now_(now), effects_(effects) {}

    void run(const Event& event);

private:
    // --- raft.cpp: dispatch of events, timers
    void on(const Start&);
    void on(const Tick&);
    void on(const Received& event);
    void on(const Answered& event);
    void on(const Failed& event);
    void on(const Synced& event);
    void expire_requests();
    void finish();
    Instant next_deadline() const;

    // --- roles.cpp: role transitions
    void become_unattached(LeaderEpoch epoch);
    void become_leader();
    void become_follower(const View& view);
    void become_resigned();
    void schedule_voter_update();
    void leave_role(WireError why);
    bool names_another_leader(const View& view) const;
    void maybe_transition(const View& view);
    bool enter_epoch_gradually(LeaderEpoch epoch);
    bool can_return_to(LeaderEpoch epoch) const;
    View view() const;

    // --- outgoing_requests.cpp
    void send_due_requests();
    void send_vote_requests();
    void send_begin_quorum_epoch();
    Instant next_begin_quorum_epoch(const Progress& voter) const;
    void send_end_quorum_epoch();
    void send_request_to_leader();
    void send_fetch(NodeId to, Duration max_wait);
    void discover_leader();
    bool send_voter_change(NodeId leader);
    void send_request(NodeId to, Request&& request, bool after_sync);
    bool can_send_to(NodeId to) const;
    void back_off(NodeId to);
    void reply(RequestToken token, Response&& response);

    // --- candidate.cpp
    void handle_role_timeout();
    void on(const Refused& event);
    void become_prospective();
    void become_candidate();
    void abandon_pre_vote();
    void handle_response(const Outstanding& sent, const VoteResponse& response);
    void count_votes();
    Duration election_timeout();
    Duration election_backoff();
    std::uint64_t draw();

    // --- votes.cpp
    void handle_request(RequestToken token, const VoteRequest& request);
    void handle_request(RequestToken token, const BeginQuorumEpochRequest& request);
    void handle_request(RequestToken token, const EndQuorumEpochRequest& request);
    WireError vote_error(const VoteRequest& request) const;
    bool grants_vote(const VoteRequest& request) const;
    bool is_up_to_date(const VoteRequest& request) const;
    void handle_response(const Outstanding& sent, const BeginQuorumEpochResponse& response);
    void handle_response(const Outstanding& sent, const EndQuorumEpochResponse& response);
    Duration succession_delay(const std::vector<ReplicaKey>& successors) const;
    bool is_self(const ReplicaKey& voter) const;
    bool is_addressed_to_self(const ReplicaKey& voter) const;

    // --- damaged_voter.cpp
    void on(const Readability& event);
    bool defers_to(NodeId candidate) const;
    bool covers_loss(const VoteRequest& request) const;
    void end_loss_if_restored();
    void end_loss_if_caught_up(const FetchResponse& response);
    void resume_standing();

    // --- empty_voter.cpp
    void send_report(RequestToken token, const FetchRequest& request);
    void send_inquiries();
    void take_answer(const Outstanding& sent, const FetchResponse& response);
    void take_candidacy(const VoteRequest& request);
    void conclude_inquiry();
    void end_inquiry();

    // --- forged_requests.cpp
    void detect_forgery(NodeId sender, LeaderEpoch epoch);
    WireError verify_with(NodeId sender);

    bool distrusts_requests() const { return now_ < state_.distrust_deadline; }

    // --- leader.cpp
    void on(const Propose& event);
    void on(const Read& event);
    void on(const Resign&);
    void handle_request(RequestToken token, const FetchRequest& request);
    WireError fetch_error(const FetchRequest& request) const;
    std::optional<log::EpochEnd> divergence(const FetchRequest& request) const;
    bool needs_snapshot(const FetchRequest& request) const;
    Offset end_to_send(const ParkedFetch& fetch) const;
    Progress* record_fetch(const FetchRequest& request);
    void drop_expired_observers();
    void renew_quorum_deadline();
    void park_fetch(ParkedFetch fetch);
    FetchResponse new_fetch_response() const;
    void serve_parked_fetches();
    void append(Append batch);
    void append_leader_change(std::vector<NodeId> granting);
    void advance_high_watermark();
    void set_high_watermark(Offset to);
    void complete_reads();
    void rebuild_progress();

    // --- follower.cpp
    void handle_response(const Outstanding& sent, const FetchResponse& response);
    void handle_late_fetch(RequestId id, const FetchResponse& response);
    void append_fetched(RequestId id, const FetchResponse& response);
    void truncate(Offset end);
    void update_follower_high_watermark(Offset leader_high_watermark);

    // --- snapshots.cpp
    void on(const SnapshotTaken& event);
    void on(const SnapshotInstalled& event);
    void on(const SnapshotRefused& event);
    void handle_request(RequestToken token, const FetchSnapshotRequest& request);
    void handle_response(const Outstanding& sent, const FetchSnapshotResponse& response);

    // --- membership.cpp
    void handle_request(RequestToken token, const AddVoterRequest& request);
    void handle_request(RequestToken token, const RemoveVoterRequest& request);
    void handle_request(RequestToken token, const UpdateVoterRequest& request);
    void record_reported_voter(const Voter& voter);
    void handle_request(RequestToken token, const ProbeRequest& request);
    void handle_response(const Outstanding& sent, const VoterChangeResponse& response);
    void handle_response(const Outstanding& sent, const ProbeResponse& response);
    WireError voter_change_error(bool needs_dynamic_voters) const;
    bool is_caught_up(const ReplicaKey& key) const;
    void append_voters(VoterChange change);
    void fail_change(WireError error);
    void complete_change();
    bool may_finish_removal() const;
    void stand_if_still_needed(const VoteRequest& refused);
    void await_leader_after_removal();
    void reply_to_change(RequestToken token, WireError error);
    void reply_to_waiting_client(VoterChange& change, WireError error);

    // --- kraft_version_upgrade.cpp
    void on(const UpgradeKraftVersion& event);
    UpgradeReply upgrade_error(std::int16_t level) const;
    VoterLack find_voter_lack(NodeId id, std::int16_t level) const;
    const Voter* reported_voter(NodeId id) const;
    UpgradeReply collect_dynamic_voters(std::int16_t level, VoterSet& target);
    Voter own_voter() const;

    bool is_leader() const { return state_.role == Role::leader; }

    const Options& options_;
    State& state_;
    Instant now_;
    Effects& effects_;
    // This step sends a vote or a vote request, which must wait until quorum-state is durable.
    bool needs_durable_quorum_state_ = false;
};

}  // namespace glasslog::raft
