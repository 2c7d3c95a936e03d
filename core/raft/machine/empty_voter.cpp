// A node that starts with an empty directory, and the answers that it gets (inquiry.hpp).
//
//   asks the others ──> saves the best log as its debt ──> saves the highest epoch as spent
//
// Until the last step it has no epoch on its disk, so after a crash it asks again. From then on the
// debt is a Loss (damaged_voter.cpp). A new cluster has neither a debt nor an epoch to save.

#include "core/base/check.hpp"
#include "core/raft/machine/stepper.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::raft {

// The tail is the log end, because a leader can still commit records on an acknowledgement that the
// asking node has forgotten. It must be durable, or a crash could leave a debt that nobody can pay.
//
// A leader that removes itself answers only when it has resigned. Suppose that A leaves {A, B, C},
// and alone has a later record, which the emptied B takes as its debt. A then commits the removal,
// and no longer stands. B would refuse C for ever, because C cannot get that record.
void Stepper::send_report(RequestToken token, const FetchRequest& request) {
    if (is_leader() && !state_.is_voter())
        return reply(token, FetchResponse{.error = WireError::broker_not_available});
    Report report{state_.self.id, {state_.last_epoch(), state_.log_end}, {}};
    if (state_.loss) report.tail = std::max(report.tail, state_.loss->tail);
    // A leader that removes itself is only in the former set.
    const std::vector<VotersAt>& history = state_.voter_history;
    if (history.size() > 1 && history.back().offset >= state_.high_watermark)
        report.voters.push_back(history[history.size() - 2].voters);
    report.voters.push_back(state_.voters());
    std::erase(report.voters, VoterSet());
    FetchResponse response = new_fetch_response();
    response.error = fetch_error(request);
    response.report = std::move(report);
    if (state_.synced_end >= state_.log_end) return reply(token, std::move(response));
    effects_.sync = true;
    effects_.reply_after_sync.push_back({token, Response(std::move(response))});
}

// A node that has answered is asked again, because it may have found a leader or other voters.
void Stepper::send_inquiries() {
    if (state_.loss) return;
    const Inquiry& inquiry = *state_.inquiry;
    std::vector<NodeId> nodes = inquiry.others();
    if (nodes.empty() || !inquiry.is_patient()) {
        for (std::size_t i = 0; i < options_.bootstrap_server_count; ++i)
            nodes.emplace_back(-2 - static_cast<std::int32_t>(i));
    }
    const FetchRequest request{.epoch = LeaderEpoch(0),
                               .replica = {},
                               .offset = Offset(0),
                               .last_fetched_epoch = LeaderEpoch(0),
                               .max_wait = Duration()};
    for (const NodeId node : nodes) {
        if (can_send_to(node)) send_request(node, request, false);
    }
}

// Only a response counts. A request of another node may be older than this node's promises.
void Stepper::take_answer(const Outstanding& sent, const FetchResponse& response) {
    if (state_.loss) return;
    state_.inquiry->take(sent.to, response);
    const bool is_open = response.error != WireError::broker_not_available;
    const Duration pause = is_open ? options_.timing.fetch_wait_max : options_.timing.retry_backoff;
    state_.backoffs.push_back({sent.to, now_ + pause});
    conclude_inquiry();
}

// A candidate with an empty log has already waited for the other voters.
void Stepper::take_candidacy(const VoteRequest& request) {
    if (state_.loss) return;
    state_.inquiry->take(request);
    if (request.end == Offset(0)) state_.inquiry->end_patience();
    conclude_inquiry();
}

// The debt must be durable before the epoch is. With the epoch alone, this node would restart as an
// ordinary voter with an empty log, and vote for anybody.
void Stepper::conclude_inquiry() {
    if (state_.loss || !state_.inquiry->is_complete()) return;
    const LogTail debt = state_.inquiry->debt();
    if (debt.end == Offset(0)) return end_inquiry();
    state_.loss = Loss{debt};
    effects_.save_debt = debt;
    effects_.sync = true;
}

// Suppose that B has voted for A in epoch 5, and is emptied. If it voted for C in epoch 5, both
// would lead. So it spends its vote of the highest epoch on itself. The property `vote-once` checks
// it. A node that the leader does not know as a voter has no share in that election.
void Stepper::end_inquiry() {
    CHECK(state_.inquiry->is_complete(), "a node takes part only after enough answers");
    const View latest = state_.inquiry->latest_view();
    const bool may_have_voted = state_.inquiry->is_voter() || latest.leader == no_node;
    state_.inquiry.reset();
    state_.outstanding.clear();
    state_.backoffs.clear();
    if (latest.epoch > LeaderEpoch(0)) {
        names_another_leader(latest) ? become_follower(latest) : become_unattached(latest.epoch);
        if (may_have_voted) state_.voted = state_.self;
    } else if (!state_.may_stand()) {
        state_.role_deadline = Instant::never();
    } else if (state_.role_deadline == Instant::never()) {
        become_prospective();
    }
}

}  // namespace glasslog::raft
