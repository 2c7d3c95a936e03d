// Replication on the leader: serves fetches, tracks the durable log end of each follower, and
// advances the high watermark. KIP-595; docs/explanation/raft.md, "Commit".

#include "core/base/check.hpp"
#include "core/raft/machine/quorum.hpp"
#include "core/raft/machine/stepper.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::raft {

namespace {

// The directory id must match, too. Suppose that B is started with another disk, and acknowledges
// x, which A then commits. If B came back with its own disk, B and C would be a majority without x,
// and could elect a leader that lacks it. The property `quorum-backed` checks it. The configuration
// of a static quorum names no directories, so it lacks this protection.
Progress* find_progress(std::vector<Progress>& all, const ReplicaKey& key) {
    const auto at = std::find_if(all.begin(), all.end(), [&](const Progress& one) {
        return one.key == key || (one.key.id == key.id && one.key.directory.is_zero());
    });
    return at == all.end() ? nullptr : &*at;
}

Progress* find_observer(std::vector<Progress>& all, const ReplicaKey& key) {
    const auto at =
        std::find_if(all.begin(), all.end(), [&](const Progress& one) { return one.key == key; });
    return at == all.end() ? nullptr : &*at;
}

}  // namespace

void Stepper::on(const Propose& event) {
    ProposeReply answer;
    if (!is_leader()) {
        answer.error = WireError::not_leader_or_follower;
    } else if (event.record_count <= 0) {
        answer.error = WireError::invalid_request;
    } else {
        answer.base = state_.log_end;
        answer.epoch = state_.epoch;
        append({state_.log_end,
                state_.log_end + event.record_count,
                state_.epoch,
                Proposed{event.token}});
    }
    effects_.reply.push_back({event.token, answer});
}

void Stepper::on(const Read& event) {
    if (!is_leader()) {
        effects_.reply.push_back({event.token, ReadReply{WireError::not_leader_or_follower}});
        return;
    }
    // This planted mistake answers without the barrier that is explained below.
    if (options_.rules.read == ReadRule::from_memory) {
        effects_.reply.push_back({event.token, ReadReply{WireError::none, state_.high_watermark}});
        return;
    }
    if (state_.leading.reads.size() >= options_.limits.parked_max) {
        effects_.reply.push_back({event.token, ReadReply{WireError::request_timed_out}});
        return;
    }
    // A leader cannot know that it still leads. Suppose that A is cut off, and B is elected and
    // commits x. If A answered from memory, a client that has written x would not read it. So A
    // appends a record and answers when that is committed, which a deposed leader cannot achieve.
    // B's majority has left A's epoch, and no longer fetches from A. The property
    // `linearizable-read` checks it.
    const Instant deadline = now_ + options_.timing.request_timeout;
    state_.leading.reads.push_back({event.token, state_.log_end, deadline});
    append({state_.log_end, state_.log_end + 1, state_.epoch, Barrier{}});
}

void Stepper::on(const Resign&) {
    if (is_leader()) become_resigned();
}

// ------------------------------------------------------------------------------------- fetches

FetchResponse Stepper::new_fetch_response() const {
    FetchResponse head;
    head.view = view();
    head.log_start = state_.log_start;
    // Until the leader has committed a record of its own epoch, its high watermark is the one that
    // it had as a follower, which can be too low. Suppose that A has announced 10, and B takes over
    // knowing 7. Announcing 7 would lose no record, but it would mislead a replica that has just
    // started into taking 7 for all that is committed. So B announces nothing until the first
    // record of its epoch is committed, which lies above all that earlier leaders committed.
    // `serve_parked_fetches` asserts it.
    if (is_leader() && state_.leading.has_committed) head.high_watermark = state_.high_watermark;
    return head;
}

WireError Stepper::fetch_error(const FetchRequest& request) const {
    const bool is_possible = request.offset >= Offset(0) &&
                             request.last_fetched_epoch >= LeaderEpoch(0) &&
                             request.last_fetched_epoch <= request.epoch;
    if (!is_possible) return WireError::invalid_request;
    // A fetch counts only in the epoch in which it was sent. Suppose that, of five voters, A is cut
    // off in epoch 5 after it has sent x to B alone. E leads epoch 6 and writes y there; B leads
    // epoch 7 and copies x to a majority. If A counted fetches of epoch 7, it would commit x, which
    // E can still replace (figure 8, see advance_high_watermark). A fetch of an older epoch could
    // commit nothing, because it ends before this epoch's first record; the error leads its sender
    // to the new epoch. `record_fetch` asserts both.
    if (request.epoch < state_.epoch) return WireError::fenced_leader_epoch;
    if (request.epoch > state_.epoch) return WireError::unknown_leader_epoch;
    if (!is_leader()) return WireError::not_leader_or_follower;
    return WireError::none;
}

// True when the log no longer contains the records that the follower needs.
bool Stepper::needs_snapshot(const FetchRequest& request) const {
    if (!state_.snapshot) return false;
    if (request.offset < state_.log_start) return true;
    // An empty log starts from the snapshot, as in Kafka.
    if (request.offset == Offset(0)) return true;
    // The epochs below the snapshot are gone, so divergence() cannot compare them. A follower whose
    // log ends at the snapshot, but in another epoch, has records that were never committed; it
    // would keep them if it were sent the records that follow. If its log is longer, divergence()
    // first makes it truncate to here. The property `log-matching` checks it.
    const LeaderEpoch epoch = request.last_fetched_epoch;
    if (epoch < state_.snapshot->epoch && request.offset <= state_.snapshot->end) return true;
    return request.offset == state_.log_start && state_.log_start > Offset(0) &&
           state_.log_start == state_.snapshot->end && epoch != state_.snapshot->epoch;
}

// Returns the end of the last epoch that both logs may share; nothing if the follower's log is a
// prefix of this one. The offset alone proves nothing. Suppose that a follower fetches from offset
// 10 with records 8 and 9 of epoch 3, and this leader has written other records there in epoch 4.
// It would count the follower for records that the follower does not have, and commit them. The
// property `log-matching` checks it.
std::optional<log::EpochEnd> Stepper::divergence(const FetchRequest& request) const {
    // This planted mistake compares only the offsets.
    if (options_.rules.prefix == PrefixRule::offset_only) {
        if (request.offset <= state_.log_end) return std::nullopt;
        return log::EpochEnd{state_.last_epoch(), state_.log_end};
    }
    const LeaderEpoch epoch = request.last_fetched_epoch;
    const log::EpochEnd end = state_.epochs.end_offset_for(epoch, state_.log_end);
    // The lookup fails only for an epoch above all in this log. That is a precaution: this log ends
    // in the leader's epoch, and fetch_error() has rejected higher ones.
    if (end.end == no_offset) return log::EpochEnd{state_.last_epoch(), state_.log_end};
    // The follower's last record is in this log only if its epoch is, and reaches that far. One
    // leader wrote that epoch, so the logs are then equal up to that record.
    if (end.epoch != epoch || end.end < request.offset) return end;
    return std::nullopt;
}

void Stepper::handle_request(RequestToken token, const FetchRequest& request) {
    if (request.is_inquiry()) return send_report(token, request);
    const auto answer_at_once = [&](auto fill) {
        FetchResponse head = new_fetch_response();
        fill(head);
        reply(token, std::move(head));
    };
    if (const WireError error = fetch_error(request); error != WireError::none) {
        return answer_at_once([&](FetchResponse& head) { head.error = error; });
    }
    if (needs_snapshot(request)) {
        return answer_at_once([&](FetchResponse& head) { head.snapshot = state_.snapshot; });
    }
    if (const auto end = divergence(request)) {
        return answer_at_once([&](FetchResponse& head) { head.diverging = *end; });
    }
    if (record_fetch(request) != nullptr) {
        renew_quorum_deadline();
        advance_high_watermark();
        if (!is_leader()) {  // its own removal has just been committed
            return answer_at_once(
                [](FetchResponse& head) { head.error = WireError::not_leader_or_follower; });
        }
    }
    const Instant deadline = now_ + request.max_wait;
    park_fetch({token, request.replica, request.offset, request.high_watermark, deadline});
}

// Holds the fetch until there is a response for it, which may be at once.
void Stepper::park_fetch(ParkedFetch fetch) {
    // An older fetch of the same replica keeps waiting: it can be from another process, such as a
    // copy of the machine. If each fetch completed the other, both would fetch in a loop.
    std::vector<ParkedFetch>& fetches = state_.leading.fetches;
    if (fetches.size() >= options_.limits.parked_max) fetch.deadline = now_;
    fetches.push_back(fetch);
    serve_parked_fetches();
}

Offset Stepper::end_to_send(const ParkedFetch& fetch) const {
    // The only voter sends no records before they are durable. It needs no vote request to win, so
    // it leads before its new epoch is saved. Suppose that it sent x at offset 9 in epoch 3, and
    // lost power before the sync. It would restart in epoch 2, lead epoch 3 again, and write y at
    // offset 9; an observer with x would pass for one with y forever. The sync that covers the
    // records also covers the epoch. The property `lone-voter-durable` checks it.
    if (state_.voters().size() == 1 && state_.is_voter()) return state_.synced_end;
    // When two voters become three, the change goes from the leader's disk to the other voter's,
    // and only then to the third. Suppose that A adds C to {A, B}, commits x with C alone, and is
    // emptied. It would ask only B, which knows neither x nor C, and help to elect it
    // (inquiry.hpp). By this order, a voter that fetches the change knows that its predecessors
    // have it. In a larger quorum, each majority has two former voters.
    const std::vector<VotersAt>& history = state_.voter_history;
    if (history.size() < 2 || state_.voters().size() != 3) return state_.log_end;
    const VoterSet& former = history[history.size() - 2].voters;
    const Offset change = history.back().offset;
    if (former.size() != 2 ||
        change < std::max({fetch.offset, state_.fetched_end, state_.high_watermark}))
        return state_.log_end;
    const auto is_added = [&](NodeId id) {
        return former.find(id) == nullptr && state_.voters().find(id) != nullptr;
    };
    const auto lacks_it = [&](const Progress& one) {
        return one.end <= change && !is_added(one.key.id);
    };
    const bool is_early =
        state_.synced_end <= change ||
        (is_added(fetch.replica.id) && std::ranges::any_of(state_.leading.voters, lacks_it));
    return is_early ? change : state_.log_end;
}

void Stepper::serve_parked_fetches() {
    if (state_.leading.fetches.empty()) return;
    const FetchResponse head = new_fetch_response();
    CHECK(options_.rules.commit != CommitRule::own_epoch || head.high_watermark == no_offset ||
              head.high_watermark > state_.leading.epoch_start,
          "an announced high watermark covers the commits of earlier leaders");
    std::erase_if(state_.leading.fetches, [&](const ParkedFetch& fetch) {
        if (const Offset end = end_to_send(fetch); fetch.offset < end) {
            effects_.reply_from_log.push_back({fetch.token, fetch.offset, end, head});
            return true;
        }
        const bool has_news = head.high_watermark > fetch.high_watermark;
        if (!has_news && now_ < fetch.deadline) return false;
        reply(fetch.token, head);
        return true;
    });
}

// Makes room for a new observer: removes those whose session has expired, then, at the limit, the
// one with the oldest fetch.
void Stepper::drop_expired_observers() {
    std::vector<Progress>& observers = state_.leading.observers;
    std::erase_if(observers, [this](const Progress& one) {
        return now_ - one.last_fetch >= options_.timing.observer_session;
    });
    if (observers.size() < options_.limits.observers_max) return;
    observers.erase(std::min_element(
        observers.begin(),
        observers.end(),
        [](const Progress& a, const Progress& b) { return a.last_fetch < b.last_fetch; }));
}

// The fetch acknowledges that the replica has all records below the offset on its disk. Returns
// null for a fetch that names no replica.
Progress* Stepper::record_fetch(const FetchRequest& request) {
    Leading& leading = state_.leading;
    Progress* progress = find_progress(leading.voters, request.replica);
    if (progress == nullptr) {
        if (request.replica.id < NodeId(0)) return nullptr;
        progress = find_observer(leading.observers, request.replica);
    }
    if (progress == nullptr) {
        drop_expired_observers();
        progress = &leading.observers.emplace_back();
        progress->key = request.replica;
    }
    // A static voter that fetches with another disk must report itself again. Otherwise the upgrade
    // to dynamic voters would name the disk that is gone, and that voter would stop counting. The
    // test `DropsTheReportOfAReplacedDisk` checks it.
    std::erase_if(leading.reported_voters, [&](const Voter& one) {
        return one.voter_id == request.replica.id && key_of(one) != request.replica;
    });
    CHECK(is_leader() && request.epoch == state_.epoch, "a fetch counts only in its own epoch");
    CHECK(request.offset <= state_.log_end, "only a prefix of the leader's log is acknowledged");
    progress->last_fetch = now_;
    progress->has_fetched = true;
    // Fetches can overtake each other, so the highest offset counts. That is safe, because a
    // follower has synced what it acknowledges, and only the leader of a later epoch can make it
    // truncate a prefix of this log. The property `quorum-backed` checks it.
    progress->end = std::max(progress->end, request.offset);
    if (request.offset >= state_.log_end) {
        progress->has_caught_up = true;
        progress->last_caught_up = now_;
    }
    return progress;
}

// Check quorum: postpones the time at which the leader resigns if a majority has fetched since the
// last call that did so. Observers do not count: brokers that still fetch would keep a leader in
// office that can commit nothing. The property `progress` checks it.
void Stepper::renew_quorum_deadline() {
    Leading& leading = state_.leading;
    const VoterSet& voters = state_.voters();
    const std::size_t needed = voters.majority() - (state_.is_voter() ? 1 : 0);
    CHECK(is_leader(), "only a leader needs a quorum of followers");
    const auto fetched = std::count_if(leading.voters.begin(),
                                       leading.voters.end(),
                                       [](const Progress& one) { return one.has_fetched; });
    if (needed == 0) {
        leading.quorum_deadline = Instant::never();
        return;
    }
    const bool is_first =
        leading.quorum_deadline == Instant() || leading.quorum_deadline == Instant::never();
    if (static_cast<std::size_t>(fetched) < needed && !is_first) return;
    leading.quorum_deadline = now_ + options_.timing.fetch_timeout * 3 / 2;
    for (Progress& one : leading.voters)
        one.has_fetched = false;
}

// -------------------------------------------------------------------------------------- commit

void Stepper::append(Append batch) {
    CHECK(is_leader(), "only a leader writes records");
    CHECK(batch.epoch == state_.epoch, "a leader writes in its own epoch");
    CHECK(batch.base == state_.log_end, "a leader only appends");
    CHECK(batch.end > batch.base, "a batch has at least one record");
    state_.epochs.assign(batch.epoch, batch.base);
    state_.log_end = batch.end;
    effects_.append.push_back(std::move(batch));
    if (options_.rules.flush == FlushRule::before_acknowledging) {
        effects_.sync = true;
    } else {
        // This planted mistake counts the leader's copy without a sync.
        state_.synced_end = state_.log_end;
        advance_high_watermark();
    }
    if (is_leader()) serve_parked_fetches();
}

// A new leader writes a record at once, because it can commit the records of earlier epochs only
// together with one of its own. In an idle quorum they would otherwise stay uncommitted.
void Stepper::append_leader_change(std::vector<NodeId> granting) {
    CHECK(state_.log_end == state_.leading.epoch_start, "an epoch begins with its LeaderChange");
    const VotersAt now = state_.voter_history.back();
    LeaderChange change{now.voters, std::move(granting), false, now.kraft_version};
    std::int64_t count = 1;
    if (now.offset == no_offset && now.kraft_version >= 1) {
        // The voters are known only from the bootstrap snapshot: write them into the log.
        change.writes_voters = true;
        count = 3;
        state_.voter_history.push_back({state_.log_end + 2, now.voters, now.kraft_version});
    }
    append({state_.log_end, state_.log_end + count, state_.epoch, std::move(change)});
}

void Stepper::advance_high_watermark() {
    if (!is_leader()) return;
    // Suppose that A removes B, commits x alone, and loses power before the removal is durable. If
    // its disk then damaged x, A would take itself for one of two voters, and give x up because B
    // lacks it. The scenario `last-voter-commits-too-early` checks it.
    const bool is_alone = state_.is_voter() && state_.voters().size() == 1;
    if (is_alone && state_.synced_end <= state_.voter_history.back().offset) return;
    std::vector<Offset> ends;
    ends.reserve(state_.leading.voters.size() + 1);
    for (const Progress& voter : state_.leading.voters)
        ends.push_back(voter.end);
    // The leader counts only what it has synced. Suppose that leader A has x in its page cache, and
    // B has x on disk. If A committed x and lost power, A and C could elect a leader without x. A
    // leader that is removing itself does not count at all: the next election does not ask it. The
    // property `quorum-backed` checks it.
    if (state_.is_voter()) ends.push_back(state_.synced_end);
    const Offset end = std::min(majority_end(std::move(ends)), state_.log_end);
    // A majority is not enough for a record of an earlier epoch (Raft paper, figure 8). Suppose
    // that, of five voters, A and B have x from epoch 1, and E has y from epoch 2 at the same
    // offset. A leads epoch 3 and copies x to C, so a majority has x. If A committed x and crashed,
    // E could still win, because its last epoch is the highest, and replace x by y. Once a majority
    // has a record of epoch 3, it rejects E. That record is at `start`, and `end` is exclusive, so
    // `end` must be greater.
    const Offset start = state_.leading.epoch_start;
    bool may_commit = false;
    switch (options_.rules.commit) {
        case CommitRule::own_epoch:
            may_commit = end > start;
            break;
        case CommitRule::reaches_epoch_start:  // a planted mistake: one record too early
            may_commit = end >= start;
            break;
        case CommitRule::any_epoch:  // a planted mistake: any majority commits
            may_commit = end > Offset(0);
            break;
    }
    if (!may_commit) return;
    CHECK(options_.rules.commit != CommitRule::own_epoch || end <= state_.high_watermark ||
              state_.epochs.epoch_at(end - 1) == state_.epoch,
          "a commit ends with a record of the leader's epoch");
    state_.leading.has_committed = true;
    set_high_watermark(end);
    complete_reads();
    serve_parked_fetches();
    complete_change();
}

void Stepper::set_high_watermark(Offset to) {
    CHECK(to <= state_.log_end, "the high watermark never passes the log end");
    // What was committed stays committed. A follower can have learned 10 from the last leader, and
    // then get no_offset from a new one that has yet to commit. If it went back, truncate() would
    // no longer protect records that it has applied. `check_step` asserts it.
    if (to <= state_.high_watermark) return;
    state_.high_watermark = to;
    effects_.apply_upto = to;
}

void Stepper::complete_reads() {
    std::erase_if(state_.leading.reads, [&](const ParkedRead& read) {
        // The barrier itself must be committed. Suppose that B's acknowledgement of the records
        // before it is delayed while B helps to elect another leader, which commits x. That
        // acknowledgement would complete a later read without x. The barrier was written after the
        // read arrived, so a majority that fetches it was still in this epoch then. The property
        // `linearizable-read` checks it.
        if (state_.high_watermark <= read.barrier) return false;
        effects_.reply.push_back({read.token, ReadReply{WireError::none, state_.high_watermark}});
        return true;
    });
}

// After a voter change: rebuilds the lists of voters and observers and keeps the progress of each
// replica.
void Stepper::rebuild_progress() {
    Leading& leading = state_.leading;
    std::vector<Progress> known = std::move(leading.voters);
    std::move(leading.observers.begin(), leading.observers.end(), std::back_inserter(known));
    leading.voters.clear();
    leading.observers.clear();
    for (const Voter& voter : state_.voters().all()) {
        if (is_self(key_of(voter))) continue;
        Progress progress;
        if (const Progress* before = find_progress(known, key_of(voter))) progress = *before;
        // At the upgrade to dynamic voters, an entry gains a directory id. Its progress was
        // recorded by node id alone, and may be that of a former disk. If it were kept, the new
        // disk would be counted for records that it never had, and they could be committed without
        // a majority. The test `ResetsTheProgressOfUnidentifiedDisks` checks it.
        if (progress.key != key_of(voter)) progress.end = no_offset;
        progress.key = key_of(voter);
        leading.voters.push_back(std::move(progress));
    }
    CHECK(leading.voters.size() + (state_.is_voter() ? 1U : 0U) == state_.voters().size(),
          "a majority counts each voter once");
    for (Progress& one : known) {
        // A key without a directory is the former entry of a static voter, not an observer.
        const bool is_voter =
            state_.voters().contains(one.key) ||
            (one.key.directory.is_zero() && state_.voters().find(one.key.id) != nullptr);
        if (!is_voter && !is_self(one.key)) leading.observers.push_back(std::move(one));
    }
}

}  // namespace glasslog::raft
