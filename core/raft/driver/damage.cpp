// What the driver does about damaged files. docs/explanation/raft.md, "Damage".
//
// At the start there is no machine until the log is complete. The node fetches the damaged batches
// from any peer. If none has them, it waits until an undamaged peer has a log that is as up to date
// as its own was, gives up the rest, and catches up as a follower with a Loss. Giving up earlier
// could destroy the only copy of later records. has_lost_unsent_records() is the one exception.
//
// While the node runs, it also asks its peers first. What it has applied, it can instead replace by
// a snapshot from memory, even as the only voter.

#include "core/raft/driver/driver.hpp"
#include "core/storage/integrity/report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::raft {

namespace {

constexpr Duration repair_backoff = Duration::milliseconds(500);
constexpr int hopeless_count_max = 10;
constexpr std::size_t repair_read_count_max = 8;
constexpr std::size_t repair_bytes_max = 1 << 20;

}  // namespace

void ReplicatedLog::Driver::tend_damage() {
    if (is_repairing_ || has_failed_ || is_stopping_ || (!raft_ && !log_.stall())) return;
    if (!raft_) {
        // Without the first voters, only a second bootstrap server shows that the node has a peer.
        const bool knows_no_peer = options_.machine.can_vote &&
                                   log_.known_voters().voters.size() == 0 &&
                                   options_.bootstrap_servers.size() < 2;
        if (knows_no_peer && log_.stall()->tail.end == Offset(0) &&
            log_.snapshots().damaged().contains(bootstrap_snapshot)) {
            return fail({.code = IoCode::damaged,
                         .subject = log_.snapshots().path_of(bootstrap_snapshot),
                         .detail = "the file with the first voters is damaged; the node has no "
                                   "data yet, so empty its directory and format it again, or name "
                                   "the other voters in controller.quorum.bootstrap.servers"});
        }
        // Other nodes can reach this one only after its start.
        if (!log_.is_alone()) complete_start();
        is_repairing_ = true;
        return repairer_.run(repair_peers(),
                             [this](const RepairFindings& found) { end_repair_at_start(found); });
    }
    update_readability();
    if (log_.damage()) {
        is_repairing_ = true;
        return repairer_.run(repair_peers(),
                             [this](const RepairFindings& found) { end_repair(found); });
    }
    hopeless_count_ = 0;
    last_unsent_ = no_offset;
    if (std::exchange(is_outgrowing_, false)) {
        storage::report_repair(runtime_.trace,
                               log_.path(),
                               "a snapshot has replaced the damaged segment");
    }
    if (log_.snapshots().damaged().empty()) return;
    is_repairing_ = true;
    const Offset end = log_.snapshots().damaged().rbegin()->end;
    log_.forget_damaged_snapshot(gate_.wrap([this, end](const Expected<void, IoError>& saved) {
        if (!saved) return fail(saved.error());
        want_snapshot(end);
        tend_damage_later();
    }));
}

void ReplicatedLog::Driver::tend_damage_later() {
    is_repairing_ = true;
    repair_timer_ = runtime_.executor.at(runtime_.clock.now() + repair_backoff, [this] {
        is_repairing_ = false;
        tend_damage();
    });
}

// Records that the node has applied are not lost, because its memory can replace them. Later ones
// count even before the applier reaches them. A leader that cannot send an uncommitted record would
// otherwise stay in office, and never commit again. The log names only one damaged record, so those
// that a Fetch has met count, too. The only voter stays leader, since nobody could succeed it.
void ReplicatedLog::Driver::update_readability() {
    const auto& damage = log_.damage();
    const bool lacks_records = damage && damage->extent != storage::DamageExtent::index &&
                               (log_.is_incomplete() || applier_.is_blocked() ||
                                std::max(damage->offset, last_unsent_) >= applier_.applied());
    const bool is_unreadable = lacks_records && !log_.is_alone();
    if (is_unreadable != state().is_unreadable) step({Readability{!is_unreadable}});
}

// A broker that starts asks nobody: its copy backs no commit, so it can give up records at once.
std::vector<runtime::Endpoint> ReplicatedLog::Driver::repair_peers() const {
    if (log_.is_alone() || (!raft_ && !options_.machine.can_vote)) return {};
    std::vector<runtime::Endpoint> peers;
    std::vector<runtime::Endpoint> own;
    for (const Voter& voter : (raft_ ? state().voters() : log_.known_voters().voters).all()) {
        const Endpoint* const at = choose_endpoint(voter.endpoints, context_.listener);
        if (at == nullptr) continue;
        (voter.voter_id == options_.machine.self.id ? own : peers).push_back({at->host, at->port});
    }
    for (const runtime::Endpoint& at : options_.bootstrap_servers) {
        if (std::ranges::count(peers, at) + std::ranges::count(own, at) == 0) peers.push_back(at);
    }
    return peers;
}

// Suppose that the leader A of the voters A and B adds C, and loses that record before anybody has
// fetched it. B still needs A's vote, and A would wait for ever for a log as long as its own was.
// The same happens if A removes C, and loses later records before that change is committed.
//
// A record that none of the other voters has was not committed, if each majority included one of
// them. That is so from a set of two voters on, and also just before a set of three or more.
//
// Nor can it be committed later, if this node wrote it as the leader. Suppose that it had instead
// acknowledged the record to a leader that has removed itself, and is therefore not asked. That
// leader would go on counting the lost copy. The scenario `loser-passes-for-the-leader` checks it.
bool ReplicatedLog::Driver::has_lost_unsent_records(const RepairFindings& findings) const {
    const NodeId self = options_.machine.self.id;
    const Loss& loss = *log_.stall();
    const QuorumState& last = log_.memory().state;
    const VotersAt& newest = log_.known_voters();
    if (!findings.best || findings.best->end < loss.committed_end) return false;
    // Only quorum-memory shows that the lost records held no newer voters.
    if (log_.memory().voters != newest) return false;
    const bool has_written_them =
        last.leader == self && last.epoch == loss.tail.epoch && last.epoch == findings.best->epoch;
    // A set of three or more has a majority without this node, once the others have fetched it.
    const bool is_change_sent = findings.best->end > newest.offset;
    const bool may_block = is_change_sent ? newest.voters.size() == 2 : newest.voters.size() >= 3;
    if (!has_written_them || !may_block) return false;
    return std::ranges::all_of(newest.voters.all(), [&](const Voter& voter) {
        return voter.voter_id == self || findings.undamaged.contains(voter.voter_directory_id);
    });
}

void ReplicatedLog::Driver::end_repair_at_start(const RepairFindings& findings) {
    is_repairing_ = false;
    if (is_stopping_) return;
    if (findings.is_repaired) return log_.resume_open();
    // The planted mistake does not wait for a peer that has the records.
    const bool need_not_wait = !options_.machine.can_vote || log_.is_alone() ||
                               options_.machine.rules.loss == LossRule::forgets;
    if (need_not_wait || findings.can_replace(*log_.stall())) return log_.give_up();
    if (has_lost_unsent_records(findings)) return log_.give_up_behind(*findings.best);
    tend_damage_later();
}

void ReplicatedLog::Driver::end_repair(const RepairFindings& findings) {
    is_repairing_ = false;
    if (is_stopping_) return;
    if (findings.is_repaired) is_outgrowing_ = false;
    update_readability();
    tend_damage_later();
    if (!log_.damage()) return;
    if (!log_.is_incomplete() && !applier_.is_blocked() && !state().is_unreadable) {
        is_outgrowing_ = true;
        if (const auto end = log_.outgrow_damage()) want_snapshot(*end);
        return;
    }
    // The peers have replaced these records by a snapshot, or the partner has never had them. The
    // machine cannot take back what it believes to be in the log, but after a restart it begins
    // with a Loss.
    const Loss all = log_.memory().loss_of({state().last_epoch(), state().log_end});
    const bool is_hopeless = log_.is_alone() || findings.can_replace(all);
    hopeless_count_ = is_hopeless ? hopeless_count_ + 1 : 0;
    if (hopeless_count_ < hopeless_count_max) return;
    fail({.code = IoCode::damaged,
          .subject = log_.path(),
          .detail = fmt::format(
              "the records from offset {} on are damaged, and no other node has "
              "sent them; {}",
              log_.damage()->offset,
              log_.is_alone() ? "restore the data directory from a backup"
                              : "restart this node, which then copies the log of the leader")});
}

void ReplicatedLog::Driver::want_snapshot(Offset end) {
    wanted_snapshot_end_ = std::min(wanted_snapshot_end_, end);
    applier_.ask_for_snapshot();
}

void ReplicatedLog::Driver::serve_repair(const FetchRequest& request,
                                         Answer<protocol::FetchResponse> done) {
    const Offset from = request.offset;
    FetchResponse head;
    const State& now = state();
    const Uuid& meant = request.replica.directory;
    const bool may_speak =
        meant.is_zero() || meant == now.self.directory || now.role == Role::leader;
    const bool may_have_forgotten = now.loss || (now.inquiry && now.inquiry->has_found_cluster());
    if (is_alive() && may_speak && !may_have_forgotten && !now.is_unreadable) {
        head.diverging = log::EpochEnd{now.last_epoch(), now.log_end};
        if (now.role == Role::leader) head.view = {now.epoch, now.leader, {}};
    }
    auto respond = [this, head, done = std::move(done)](Payload batches) mutable {
        done(to_fetch_response(head, {context_, std::move(batches)}));
    };
    if (repair_read_count_ >= repair_read_count_max || !log_.has_record(from))
        return post_in_order([respond = std::move(respond)]() mutable { respond({}); });
    ++repair_read_count_;
    auto read = [this, respond = std::move(respond)](
                    Expected<storage::ReadResult, IoError> result) mutable {
        --repair_read_count_;
        respond(result ? std::move(result->batches) : Payload());
    };
    log_.read_for_repair(from, repair_bytes_max, gate_.wrap(std::move(read)));
}

}  // namespace glasslog::raft
