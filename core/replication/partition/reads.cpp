// A replica answers Fetch, long polls, ListOffsets, the ends of epochs and DeleteRecords. A
// follower serves a Fetch only to consumers that accept this (KIP-392).

#include "core/base/check.hpp"
#include "core/protocol/messages/partitions/special_timestamps.hpp"
#include "core/replication/partition/isr.hpp"
#include "core/replication/partition/stepper.hpp"

#include <algorithm>

namespace glasslog::replication {

namespace {

// True if a follower's last epoch is older than all that this log knows. That epoch can have ended
// anywhere before the first batch here. Suppose that epoch 2 began at 5, and that this replica has
// copied a compacted log with a start of 6 and no batch before 9. It knows epoch 2 only from 9 on,
// so a follower would keep its uncommitted records of epoch 1 below 9. A member of the ISR has no
// such records, because only committed ones are compacted. The scenario `uncompared-in-a-gap`
// checks it.
bool is_before_known_epochs(const State& state, const Fetch& event) {
    const auto epochs = state.epochs.entries();
    return event.reader.is_follower() && !is_member(state.isr, event.reader.node) &&
           !epochs.empty() && event.last_fetched_epoch < epochs.front().epoch;
}

// True if a follower has deleted offsets that this log still has, and has no record left to
// compare. Suppose that its empty log is at 10, and that an unclean election has replaced 2 to 9.
// It would join the ISR without the new records, which would be lost if it led. So it goes back to
// this log's start. A replica that can be elected must not, or it could lead with a log that ends
// too early. Nor does it need to, because an unclean election leaves no such replica. The scenario
// `empty-after-unclean-election` checks it.
bool may_skip_new_records(const State& state, const Fetch& event) {
    if (event.last_fetched_epoch.value() >= 0 || event.log_start != event.offset ||
        event.offset <= state.log_start)
        return false;
    const auto follower = std::ranges::find(state.followers, event.reader.node, &Follower::node);
    return follower != state.followers.end() && !follower->was_electable &&
           follower->log_end == no_offset;
}

// True if a follower has records, and lacks later ones among which tombstones or markers have
// expired. Suppose that it has a=1 at 5, and that this log has removed that record, and then the
// tombstone at 9. If the follower went on at 6, it would keep the key, and serve it as a leader.
// Without an abort marker, it would count aborted records to the producer's next commit. A copy
// that began with an empty log is safe while nothing further expires, because the records that a
// tombstone or marker concerns never outlast it. The properties `compaction-keeps-latest` and
// `marker-outlives-data` check it.
bool may_miss_expired(const State& state, const Fetch& event) {
    if (event.last_fetched_epoch.value() < 0 || event.offset >= event.expiry.end) return false;
    const auto follower = std::ranges::find(state.followers, event.reader.node, &Follower::node);
    if (follower == state.followers.end() || follower->copies_since == event.expiry.count)
        return false;
    // The end can be an estimate. A replica that can be elected has all committed records.
    return !follower->was_electable || event.offset < state.high_watermark;
}

// Makes a follower give up all its records, with the state of their producers. It lacks committed
// ones, so the controller cannot elect it, unless it is still in the ISR. It also waits until this
// log is known to be intact, because it may have the only good copy of a batch. If no replica can
// repair this log, it waits for the operator: to let it go on could bring deleted keys back.
FetchReply send_back(const State& state, const Fetch& event, FetchReply reply) {
    if (!event.is_log_intact || is_member(state.isr, event.reader.node))
        return {.error = WireError::offset_not_available};
    reply.diverging = log::EpochEnd{event.last_fetched_epoch, Offset(0)};
    reply.upto = reply.offset;
    return reply;
}

}  // namespace

// ------------------------------------------------------------------------------------------ errors

// Whichever side has the older epoch has missed an election. Suppose that a consumer has read up to
// 10 from B, and then asks the deposed A, whose log ends at 7. It would get an end offset of 7, or
// OFFSET_OUT_OF_RANGE, and reset its position (KIP-320). A request without an epoch, as from an old
// client, cannot be checked. The property `end-offset-monotonic` checks it.
WireError Stepper::epoch_error(LeaderEpoch current) const {
    if (current.value() < 0) return WireError::none;
    if (current < state_.leader_epoch) return WireError::fenced_leader_epoch;
    if (current > state_.leader_epoch) return WireError::unknown_leader_epoch;
    return WireError::none;
}

// Checks what every request to the leader needs.
WireError Stepper::read_error(LeaderEpoch current) const {
    if (state_.role != Role::leader) return WireError::not_leader_or_follower;
    if (state_.is_failed) return WireError::kafka_storage_error;
    return epoch_error(current);
}

WireError Stepper::fetch_error(const Fetch& event) const {
    if (event.reader.is_follower()) return follower_error(event);
    // Damaged replicas repair each other in this way, and no leader is elected until one of them is
    // complete. A request with an epoch is that of a coordinator, for the leader's log.
    const bool is_repair = event.reader.is_tool() && event.current_leader_epoch == no_leader_epoch;
    if (is_repair && state_.is_truncating) return WireError::offset_not_available;
    if (is_repair && state_.role == Role::none && event.offset >= state_.local_end)
        return WireError::offset_not_available;
    const bool follows = is_repair || (state_.role == Role::follower && state_.leader != no_node);
    if (!follows || !event.reader.accepts_followers) return read_error(event.current_leader_epoch);
    if (state_.is_failed) return WireError::kafka_storage_error;
    return epoch_error(event.current_leader_epoch);
}

// A follower's Fetch commits records, so it must come from a replica of the partition, and from
// this leader epoch. Suppose that B's Fetch at 10 is delayed, while B truncates to 7 under another
// leader. When A leads again, that Fetch would confirm three records that B has removed. The
// planted mistake FetchEpochRule::ignored accepts it. `note_progress` asserts the rule.
WireError Stepper::follower_error(const Fetch& event) const {
    const bool checks_epoch = rules_.fetch_epoch == FetchEpochRule::must_match;
    const WireError error = read_error(checks_epoch ? event.current_leader_epoch : no_leader_epoch);
    if (error != WireError::none) return error;
    const auto follower = std::ranges::find(state_.followers, event.reader.node, &Follower::node);
    if (follower == state_.followers.end()) {
        return event.current_leader_epoch.value() >= 0 ? WireError::unknown_leader_epoch
                                                       : WireError::not_leader_or_follower;
    }
    // Suppose that B sends a Fetch at 10, loses power, and fetches at 7 with a new broker epoch. If
    // the first Fetch arrived last, it would confirm three records that B has lost (KIP-903). A
    // Fetch without a broker epoch, from an old follower, cannot be checked. `note_progress`
    // asserts it.
    const bool is_former = event.reader.broker_epoch.value() >= 0 &&
                           event.reader.broker_epoch < follower->broker_epoch;
    return is_former ? WireError::not_leader_or_follower : WireError::none;
}

// ------------------------------------------------------------------------------------------- fetch

// Consumers stop at the high watermark, because the next leader may replace any record above it.
// With read_committed they stop at the last stable offset, because a transaction that is open there
// may still abort. Followers read further, because a record is committed only after they have it.
// `fetch_reply` asserts the first limit, and the property `no-precommitted-read` checks the second.
Offset Stepper::readable_end(const Reader& reader, IsolationLevel isolation) const {
    // A follower need not wait for the sync here, so both sync at the same time. The high watermark
    // waits for both. If this leader loses such a record with its power, it leads again only in a
    // later epoch, and the follower finds that their logs diverge.
    if (reader.is_follower()) return copyable_end(state_);
    if (reader.is_tool()) return state_.local_end;
    if (isolation != IsolationLevel::read_committed) return state_.high_watermark;
    // This planted mistake also shows the first record of the open transaction.
    if (rules_.stable_read == StableReadRule::inclusive)
        return std::min(state_.last_stable_offset() + 1, state_.high_watermark);
    return state_.last_stable_offset();
}

// The answer names the epoch that really ends there. If a follower asks for epoch 2 and this log
// has only 1 and 3, the offset alone would let it keep its records of epoch 2 below that offset,
// where this log has those of epoch 1 (KIP-279). The property `prefix-after-reconcile` checks it.
log::EpochEnd Stepper::end_of(LeaderEpoch epoch) const {
    log::EpochEnd end = state_.epochs.end_offset_for(epoch, copyable_end(state_));
    const bool is_known = end.epoch != no_leader_epoch;
    // This planted mistake names the requested epoch instead.
    if (is_known && rules_.epoch_end == EpochEndRule::next_start) end.epoch = epoch;
    return end;
}

void Stepper::on(const Fetch& event) {
    WireError error = fetch_error(event);
    if (error == WireError::none && event.offset < state_.log_start) {
        error = WireError::offset_out_of_range;
    }
    const FetchReply reply =
        error == WireError::none ? fetch_reply(event) : FetchReply{.error = error};
    // A follower whose log diverges confirms nothing: it has ten records, but not the leader's ten.
    // If it counted, the leader would commit records of which it has the only copy. The property
    // `leader-candidate-complete` checks it.
    const bool is_progress =
        event.reader.is_follower() && reply.error == WireError::none && !reply.diverging;
    effects_.reply.push_back({event.token, reply});
    if (is_progress) note_progress(event);
}

// Returns the range that may be read, or where the reader's log diverges from this one (KIP-595).
FetchReply Stepper::fetch_reply(const Fetch& event) const {
    FetchReply reply{.offset = event.offset,
                     .upto = readable_end(event.reader, event.isolation),
                     .high_watermark = state_.high_watermark,
                     .last_stable_offset = state_.last_stable_offset(),
                     .log_start = state_.log_start,
                     .committed_bytes = state_.committed_bytes};
    CHECK(reply.upto <= copyable_end(state_),
          "readable to {}, this replica has {}",
          reply.upto,
          copyable_end(state_));
    CHECK(
        event.reader.is_follower() || event.reader.is_tool() || reply.upto <= state_.high_watermark,
        "a consumer would read uncommitted records");
    if (may_skip_new_records(state_, event)) {
        reply.diverging = log::EpochEnd{state_.leader_epoch, state_.log_start};
        reply.upto = reply.offset;
        return reply;
    }
    // An epoch has one leader, which never truncates. So if the reader's last record has the same
    // epoch here, the two logs are equal up to it, and comparing that one record is enough. A
    // reader without an epoch has no record to compare, or is too old to send one. The property
    // `prefix-after-reconcile` checks it.
    if (event.last_fetched_epoch.value() >= 0) {
        log::EpochEnd end = end_of(event.last_fetched_epoch);
        if (end.epoch == no_leader_epoch) return {.error = WireError::offset_out_of_range};
        if (is_before_known_epochs(state_, event)) end.end = std::min(end.end, state_.log_start);
        // Either this log lacks the reader's last epoch, or that epoch ends earlier here. In both
        // cases the reader's last record is not in this log.
        if (end.epoch < event.last_fetched_epoch || end.end < event.offset) {
            reply.diverging = end;
            reply.upto = reply.offset;
            return reply;
        }
    }
    if (rules_.expiry == ExpiryRule::copies_again && may_miss_expired(state_, event))
        return send_back(state_, event, reply);
    // A follower below the local start skips to the end of a copied segment. If no known segment
    // ends beyond its offset, it could not advance that way, so the records are read for it from
    // the store.
    if (event.reader.is_follower() &&
        event.offset < std::min(state_.local_start, state_.copied_end))
        return {.error = WireError::offset_moved_to_tiered_storage};
    if (event.offset <= std::max(state_.local_end, reply.upto)) return reply;
    // A new leader may still have to write records that are committed. A follower that has
    // them gets no error, because OFFSET_OUT_OF_RANGE would make it truncate them.
    if (event.reader.is_follower() && event.offset <= state_.log_end) {
        reply.upto = event.offset;
        return reply;
    }
    // On a follower the offset may be valid, because the leader can have more records.
    return {.error = state_.role == Role::leader ? WireError::offset_out_of_range
                                                 : WireError::offset_not_available};
}

// -------------------------------------------------------------------------------------- long polls

void Stepper::on(const Watch& event) {
    const bool is_readable = state_.role != Role::none && !state_.is_failed;
    const bool must_read_again = !is_readable ||
                                 state_.watchers.size() >= state_.config.parked_max ||
                                 event.committed_bytes > state_.committed_bytes;
    if (must_read_again) {
        effects_.notify.push_back({event.token, 0, true});
        return;
    }
    // Batches were committed between the read and the watch.
    if (readable_end({}, event.isolation) > event.seen) {
        const std::uint64_t bytes = state_.committed_bytes - event.committed_bytes;
        effects_.notify.push_back({event.token, std::max<std::uint64_t>(bytes, 1), false});
    }
    state_.watchers.push_back({event.token, event.isolation});
}

void Stepper::on(const Unwatch& event) {
    const auto at =
        std::find_if(state_.watchers.begin(), state_.watchers.end(), [&](const Watcher& watcher) {
            return watcher.token == event.token;
        });
    if (at != state_.watchers.end()) state_.watchers.erase(at);
}

void Stepper::notify_watchers(IsolationLevel isolation, std::uint64_t bytes) {
    for (const Watcher& watcher : state_.watchers) {
        if (watcher.isolation == isolation)
            effects_.notify.push_back({watcher.token, bytes, false});
    }
}

void Stepper::wake_watchers() {
    for (const Watcher& watcher : state_.watchers)
        effects_.notify.push_back({watcher.token, 0, true});
}

// ----------------------------------------------------------------------------------------- offsets

void Stepper::on(const ListOffset& event) {
    const bool is_by_time = event.timestamp >= 0 || event.timestamp == protocol::max_timestamp;
    const bool is_replica_fine = state_.role == Role::follower && !state_.is_failed;
    WireError error = event.reader.is_tool() && is_replica_fine
                          ? epoch_error(event.current_leader_epoch)
                          : read_error(event.current_leader_epoch);

    // Until its high watermark has reached the start of its epoch, a new leader may know a lower
    // one than its predecessor. A consumer that has seen the end at 10 must not be sent back to 7,
    // where it would read three records twice (KIP-207). The property `end-offset-monotonic` checks
    // it.
    const bool asks_for_end = is_by_time || event.timestamp == protocol::latest_timestamp;
    const bool is_end_known =
        state_.high_watermark >= state_.epoch_start || rules_.end_offset == EndOffsetRule::at_once;
    const bool is_consumer = !event.reader.is_follower() && !event.reader.is_tool();
    if (error == WireError::none && asks_for_end && is_consumer && !is_end_known) {
        error = WireError::offset_not_available;
    }
    if (error != WireError::none) {
        effects_.reply.push_back({event.token, ListOffsetReply{.error = error}});
        return;
    }
    const Offset upto = readable_end(event.reader, event.isolation);
    if (is_by_time) {
        effects_.reply_by_time = ReplyByTime{event.token, event.timestamp, upto};
        return;
    }
    effects_.reply.push_back({event.token, list_offset(event.timestamp, upto)});
}

ListOffsetReply Stepper::list_offset(std::int64_t timestamp, Offset upto) const {
    const auto at = [this](Offset offset) {
        return ListOffsetReply{
            .offset = offset,
            .leader_epoch = state_.epochs.epoch_at(offset).value_or(no_leader_epoch)};
    };
    const bool has_copies = state_.copied_end > state_.log_start;
    switch (timestamp) {
        case protocol::latest_timestamp:
            return {.offset = upto, .leader_epoch = state_.leader_epoch};
        case protocol::earliest_timestamp:
            return at(state_.log_start);
        case protocol::earliest_local_timestamp:
            return at(std::max(state_.log_start, state_.local_start));
        case protocol::latest_tiered_timestamp:
            return has_copies ? at(state_.copied_end - 1) : ListOffsetReply();
        case protocol::earliest_pending_upload_timestamp:
            return has_copies && state_.copied_end < state_.log_end ? at(state_.copied_end)
                                                                    : ListOffsetReply();
        default:
            return {.error = WireError::unsupported_version};
    }
}

void Stepper::on(const EndOfEpoch& event) {
    EndOfEpochReply reply{.error = read_error(event.current_leader_epoch), .end = {}};
    if (reply.error == WireError::none) {
        reply.end = end_of(event.epoch);
    }
    effects_.reply.push_back({event.token, reply});
}

// --------------------------------------------------------------------------------- delete records

void Stepper::on(const DeleteRecords& event) {
    const WireError error = delete_error(event);
    if (error != WireError::none) {
        effects_.reply.push_back({event.token, DeleteRecordsReply{.error = error}});
        return;
    }
    const Offset wanted = event.offset == no_offset ? state_.high_watermark : event.offset;
    if (wanted > state_.log_start) {
        effects_.advance_log_start = wanted;
        move_log_start(wanted);
    }
    state_.deletes.push_back({event.token, wanted, now_ + event.timeout});
    answer_deletes();
}

// Returns the lowest log start of this replica and the followers that are alive. DeleteRecords
// waits for it. Suppose that A answered as soon as it had moved its own log start to 4, and then
// crashed. B would be elected with a log start of 0, and serve records that the client knows as
// deleted. Every member of the ISR counts, because the controller may elect any of them. A replica
// that is down and outside the ISR does not, or the request could never succeed; if it is elected
// later, the records can reappear. The transcript `partition_replicated_deletes` checks it.
Offset Stepper::low_watermark() const {
    Offset low = state_.log_start;
    for (const Follower& follower : state_.followers) {
        if (follower.is_eligible || is_member(state_.isr, follower.node))
            low = std::min(low, follower.log_start);
    }
    return low;
}

void Stepper::answer_deletes() {
    if (state_.deletes.empty()) return;
    const Offset low = low_watermark();
    std::erase_if(state_.deletes, [&](const ParkedDelete& waiting) {
        const bool is_over = waiting.deadline <= now_;
        if (low < waiting.offset && !is_over) return false;
        const WireError error =
            low < waiting.offset ? WireError::request_timed_out : WireError::none;
        const DeleteRecordsReply reply = error == WireError::none
                                             ? DeleteRecordsReply{.low_watermark = low}
                                             : DeleteRecordsReply{.error = error};
        effects_.reply.push_back({waiting.token, reply});
        return true;
    });
    arm_timeout();
}

WireError Stepper::delete_error(const DeleteRecords& event) const {
    if (const WireError error = read_error(no_leader_epoch); error != WireError::none) {
        return error;
    }
    if (!state_.config.may_delete_records) return WireError::policy_violation;
    if (state_.deletes.size() >= state_.config.parked_max) return WireError::request_timed_out;
    // Only committed records can be deleted. The next leader may lack the others, and would put new
    // records at offsets that this replica considers deleted. `move_log_start` asserts it.
    const bool is_inside = event.offset == no_offset ||
                           (event.offset >= Offset(0) && event.offset <= state_.high_watermark);
    return is_inside ? WireError::none : WireError::offset_out_of_range;
}

}  // namespace glasslog::replication
