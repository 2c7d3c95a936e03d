#include "core/raft/machine/inquiry.hpp"

#include "core/raft/options.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::raft {

namespace {

constexpr LogTail empty_tail{LeaderEpoch(0), Offset(0)};

// Each bootstrap server can name any id.
constexpr std::size_t answer_count_max = 1'000;

NodeId sender_of(const Inquiry::Answer& answer) {
    return answer.report.from;
}

// The last batch of a node that sends no Report is at most of its current epoch.
Report assumed_report(NodeId from, LeaderEpoch epoch) {
    return {from, epoch == LeaderEpoch(0) ? empty_tail : LogTail{epoch, unknown_end}, {}};
}

// Among equal logs, the one with fewer sets knows that its newest set is committed.
bool has_newer_voters(const Report& one, const Report& other) {
    if (one.tail != other.tail) return one.tail > other.tail;
    return one.voters.size() < other.voters.size();
}

}  // namespace

Inquiry::Inquiry(ReplicaKey self, VoterSet configured)
    : self_(self), configured_(std::move(configured)) {}

void Inquiry::take(NodeId asked, const FetchResponse& response) {
    const View& view = response.view;
    // Any other error comes without a view, such as that of a node that has not read its disk yet.
    const bool has_view = response.error == WireError::fenced_leader_epoch ||
                          response.error == WireError::not_leader_or_follower;
    if (!has_view || view.epoch < LeaderEpoch(0) || view.epoch > epoch_max) return;
    Report report = response.report.value_or(assumed_report(asked, view.epoch));
    if (report.from == self_.id || report.tail < empty_tail || report.tail.epoch > epoch_max)
        return;
    // An unnamed server stands for no voter. It only helps a node that knows of none to ask.
    if (report.from < no_node && (view.leader == no_node || !others().empty())) return;
    std::erase_if(answers_, [&](const Answer& one) { return sender_of(one) == report.from; });
    if (answers_.size() >= answer_count_max) return;
    const auto at = std::ranges::lower_bound(answers_, report.from, {}, sender_of);
    answers_.insert(at, {view, std::move(report)});
}

void Inquiry::take(const VoteRequest& request) {
    const auto at = std::ranges::find(answers_, request.candidate.id, sender_of);
    if (at == answers_.end() || at->report.tail.end != unknown_end) return;
    if (request.epoch < at->view.epoch) return;
    if (request.epoch > at->view.epoch) at->view = {request.epoch, no_node, {}};
    at->report.tail = {request.last_epoch, request.end};
}

bool Inquiry::is_complete() const {
    if (!answers_.empty() && sender_of(answers_.front()) < no_node) return true;
    const std::vector<VoterSet> sets = voters();
    if (sets.empty()) return false;
    // A debt of unknown length is paid only by following a leader. Without one, this node could
    // vote for nobody, although the others may need its vote.
    const bool has_leader = has_reached_leader();
    if (!has_leader && debt().end == unknown_end) return false;
    if (awaited().empty()) return true;
    if (!std::ranges::all_of(sets, [this](const VoterSet& one) { return has_majority(one); }))
        return false;
    if (!has_found_cluster()) return !is_patient_;
    // A node that is no voter must be able to replace one that is down. The majority shows that no
    // committed change has added it, and the leader that none is under way.
    return has_leader && !is_voter();
}

bool Inquiry::has_found_cluster() const {
    return std::ranges::any_of(answers_of_voters(), [](const Answer* one) {
        return one->report.tail > empty_tail || one->view.leader != no_node;
    });
}

// Suppose that {A, B, C} has grown to {A, B, C, D, E}, and B is formatted with the first three
// again. A record can be committed on B, D and E alone. But A or C has the change that added D, and
// D has the next, so following the best log reaches all.
std::vector<VoterSet> Inquiry::voters() const {
    const Report* best = nullptr;
    for (const Answer& answer : answers_) {
        const Report& one = answer.report;
        if (one.voters.empty() || one.tail.end == unknown_end) continue;
        if (best == nullptr || has_newer_voters(one, *best)) best = &one;
    }
    const bool is_configured = configured_.size() > 0;
    if (best != nullptr && (best->tail > empty_tail || !is_configured)) return best->voters;
    if (!is_configured) return {};
    return {configured_};
}

bool Inquiry::is_voter() const {
    return std::ranges::any_of(voters(),
                               [this](const VoterSet& one) { return one.contains(self_); });
}

const Voter* Inquiry::find_voter(NodeId id) const {
    const Voter* found = configured_.find(id);
    LogTail found_in{no_leader_epoch, no_offset};
    for (const Answer& answer : answers_) {
        for (const VoterSet& set : answer.report.voters) {
            if (set.find(id) == nullptr || answer.report.tail < found_in) continue;
            found = set.find(id);
            found_in = answer.report.tail;
        }
    }
    return found;
}

std::vector<NodeId> Inquiry::others() const {
    std::vector<NodeId> ids;
    for (const VoterSet& set : voters()) {
        for (const Voter& voter : set.all()) {
            if (voter.voter_id != self_.id && std::ranges::count(ids, voter.voter_id) == 0)
                ids.push_back(voter.voter_id);
        }
    }
    return ids;
}

std::vector<NodeId> Inquiry::awaited() const {
    std::vector<NodeId> ids = others();
    std::erase_if(ids, [this](NodeId id) { return has_answered(id); });
    return ids;
}

LogTail Inquiry::debt() const {
    LogTail best = empty_tail;
    for (const Answer* one : answers_of_voters())
        best = std::max(best, one->report.tail);
    return best;
}

View Inquiry::latest_view() const {
    View latest{debt().epoch, no_node, {}};
    for (const Answer& one : answers_) {
        const bool names_leader = one.view.epoch == latest.epoch && latest.leader == no_node;
        if (one.view.epoch > latest.epoch || names_leader) latest = one.view;
    }
    return latest;
}

bool Inquiry::has_answered(NodeId id) const {
    return std::ranges::binary_search(answers_, id, {}, sender_of);
}

bool Inquiry::has_majority(const VoterSet& voters) const {
    const auto count = std::ranges::count_if(voters.all(), [this](const Voter& one) {
        return has_answered(one.voter_id);
    });
    return static_cast<std::size_t>(count) + (voters.contains(self_) ? 1 : 0) >= voters.majority();
}

bool Inquiry::has_reached_leader() const {
    const LeaderEpoch epoch = latest_view().epoch;
    return std::ranges::any_of(answers_, [&](const Answer& one) {
        return one.view.epoch == epoch && one.view.leader == sender_of(one);
    });
}

// No voter may have the log of a former voter or of an observer, so it could never be fetched.
std::vector<const Inquiry::Answer*> Inquiry::answers_of_voters() const {
    const std::vector<NodeId> ids = others();
    std::vector<const Answer*> found;
    for (const Answer& one : answers_) {
        if (sender_of(one) < no_node || std::ranges::count(ids, sender_of(one)) > 0)
            found.push_back(&one);
    }
    return found;
}

}  // namespace glasslog::raft
