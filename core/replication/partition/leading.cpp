// A leader assigns offsets to the batch of a Produce request, and responds when its acks are
// satisfied or its timeout expires. followers.cpp has the leader's work with its followers.

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "core/replication/partition/isr.hpp"
#include "core/replication/partition/stepper.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::replication {

// -------------------------------------------------------------------------------------- leadership

void Stepper::on(const Lead& event) {
    CHECK(event.epoch >= state_.leader_epoch, "{} after {}", event.epoch, state_.leader_epoch);
    CHECK(is_isr_valid(event.isr, event.replicas), "the ISR is a subset of the replicas");
    const bool leads_already = state_.role == Role::leader && event.epoch == state_.leader_epoch;
    // The controller's answer to this leader can arrive before the same change in the metadata.
    // Older metadata must not undo it, or the leader would stop waiting for a member that the
    // controller has added. The property `replication-quorum-superset` checks it.
    if (leads_already && event.partition_epoch <= state_.partition_epoch) return;
    state_.isr = event.isr;
    state_.replicas = event.replicas;
    state_.partition_epoch = event.partition_epoch;
    // An open proposal is based on an older state, so the controller can only refuse it. If it was
    // accepted before, this ISR shows that.
    state_.proposed.reset();
    if (leads_already) {
        adopt_followers(event);
        // The proposal that was dropped may have been the confirmation. A partition without
        // followers has no other reason to ask again, and would stay in the state RECOVERING.
        if (event.is_recovering) propose(state_.isr);
        return isr_changed();
    }

    // A new epoch forgets what the followers have confirmed. stop_leading() is not enough, because
    // one metadata image can span two elections. Suppose that B confirms 10 to A in epoch 1, and
    // truncates to 7 under C in epoch 2. A learns only that it leads again in epoch 3. The old
    // confirmation would commit 7 to 9, and they would be lost if B were elected next. `check_step`
    // asserts it.
    const bool has_led_throughout =
        state_.role == Role::leader && event.epoch.value() - 1 == state_.leader_epoch.value();
    state_.role = Role::leader;
    state_.leader = event.self;
    state_.leader_epoch = event.epoch;
    state_.epoch_start = state_.log_end;
    // A former leader's high watermark can lie above this log after an unclean election. If it
    // stayed, a write that ends after this replica has resigned would count as committed.
    state_.leader_high_watermark = state_.high_watermark;
    const std::vector<Follower> former = std::exchange(state_.followers, {});
    adopt_followers(event);
    // A copy of the log goes on if no other leader can have supplied a part of it.
    for (const Follower& known : former) {
        Follower* const follower = find_follower(known.node);
        if (follower != nullptr && has_led_throughout) follower->copies_since = known.copies_since;
    }
    state_.epochs.assign(event.epoch, state_.log_end);
    CHECK(state_.epochs.latest() == event.epoch, "the log has a later epoch than its leader");
    effects_.assign_epoch = log::EpochStart{event.epoch, state_.log_end};
    effects_.follows = event.self;
    // Fetches that wait must check their epoch against the new one.
    wake_watchers();
    // After an unclean election, the controller waits for the leader's AlterPartition (KIP-704).
    if (event.is_recovering) propose(state_.isr);
    isr_changed();
}

void Stepper::on(const Resign&) {
    stop_leading();
    state_.role = Role::none;
    state_.leader = no_node;
    wake_watchers();
}

// Waiting requests fail at once. As a follower, this replica may replace the record at 5 by that of
// the new leader; when the high watermark passed 5, it would acknowledge the wrong record.
// `on(Truncated)` asserts it.
void Stepper::stop_leading() {
    reject_produces(WireError::not_leader_or_follower);
    for (const ParkedDelete& waiting : state_.deletes)
        effects_.reply.push_back(
            {waiting.token, DeleteRecordsReply{.error = WireError::not_leader_or_follower}});
    state_.deletes.clear();
    state_.followers.clear();
    state_.proposed.reset();
    state_.admission = {};
}

// ----------------------------------------------------------------------------------------- produce

void Stepper::on(const Produce& event) {
    if (const WireError error = produce_error(event); error != WireError::none) {
        reply_produce(event.token, {.error = error});
        return;
    }
    log::BatchFacts facts = event.facts;
    const std::int64_t count = facts.last_offset - facts.base_offset + 1;
    CHECK(count > 0, "a batch of {} records", count);
    facts.base_offset = state_.log_end;
    facts.last_offset = state_.log_end + (count - 1);
    facts.leader_epoch = state_.leader_epoch;
    std::visit(overloaded{
                   [&](const log::AppendIt&) { append_if_admitted(event, facts); },
                   [&](const log::Duplicate& duplicate) { answer_duplicate(event, duplicate); },
                   [&](WireError error) {
                       reply_produce(event.token, {.error = error, .log_start = state_.log_start});
                   },
               },
               judge(event, facts));
}

WireError Stepper::produce_error(const Produce& event) const {
    if (state_.role != Role::leader) return WireError::not_leader_or_follower;
    if (state_.is_failed) return WireError::kafka_storage_error;
    // With too few replicas in sync, the batch could not be committed. If it were appended anyway,
    // it would be committed when they return, although its producer got an error and has sent it
    // again. Without idempotence, both copies would stay. Other acks do not wait for the commit, so
    // they cause no such error.
    if (event.acks == -1 && !has_enough_replicas(state_)) return WireError::not_enough_replicas;
    if (is_overloaded()) return WireError::request_timed_out;
    return WireError::none;
}

bool Stepper::is_overloaded() const {
    return state_.produces.size() >= state_.config.parked_max ||
           state_.unwritten_bytes >= state_.config.unwritten_bytes_max;
}

// NOT_ENOUGH_REPLICAS is the error after which every client retries, knowing that nothing is
// stored.
void Stepper::append_if_admitted(const Produce& event, const log::BatchFacts& facts) {
    if (event.writer != log::Writer::client ||
        state_.admission.admit(state_.led_producers(), facts, event.tenant, now_))
        return append(event, facts);
    reply_produce(event.token, {.error = WireError::not_enough_replicas, .is_crowded = true});
}

void Stepper::append(const Produce& event, const log::BatchFacts& facts) {
    CHECK(state_.role == Role::leader, "only the leader assigns offsets");
    CHECK(facts.base_offset == state_.log_end, "{} {}", facts.base_offset, state_.log_end);
    const auto* const producer = state_.producers.find(facts.producer_id);
    CHECK(producer == nullptr || facts.producer_id == no_producer_id ||
              facts.producer_epoch >= producer->epoch ||
              rules_.duplicates == log::DuplicateRule::forget,
          "a fenced producer appends nothing");
    record_batch(facts);
    effects_.append = Append{event.token, facts.base_offset, state_.leader_epoch};
    park({.token = event.token,
          .end = state_.log_end,
          .base_offset = facts.base_offset,
          .append_time = {},
          .acks = event.acks,
          .timeout = event.timeout});
    // This planted mistake counts the batch before it is written.
    if (rules_.high_watermark == HighWatermarkRule::ahead_of_log_end) advance_local_end();
}

// A duplicate waits like the original, because the stored batch may not be committed yet. If a
// retry were acknowledged at once and the leader then crashed, an acknowledged record would be
// lost. `answer_produce` asserts it.
void Stepper::answer_duplicate(const Produce& event, const log::Duplicate& duplicate) {
    CHECK(duplicate.last_offset < state_.log_end, "{} {}", duplicate.last_offset, state_.log_end);
    park({.token = event.token,
          .end = duplicate.last_offset + 1,
          .base_offset = duplicate.base_offset,
          .append_time = duplicate.timestamp,
          .acks = event.acks,
          .timeout = event.timeout});
    start_deadlines();  // the stored batch may be written already, and no other write need follow
    answer_produces();
}

// Keeps the waiting requests sorted by `end`.
void Stepper::park(ParkedProduce produce) {
    const auto at =
        std::upper_bound(state_.produces.begin(),
                         state_.produces.end(),
                         produce.end,
                         [](Offset end, const ParkedProduce& other) { return end < other.end; });
    state_.produces.insert(at, std::move(produce));
}

// --------------------------------------------------------------------------------- parked produces

// The timeout of a Produce covers the time that other replicas take to fetch its batch, not the
// time that this one takes to write it.
void Stepper::start_deadlines() {
    for (ParkedProduce& produce : state_.produces) {
        if (produce.end > state_.local_end) break;
        if (produce.deadline != Instant::never()) continue;
        produce.deadline = now_ + produce.timeout;
    }
}

// A request with acks=-1 waits for the high watermark, because the next leader may lack any record
// above it. One with acks=1 waits only for local_end, and can be complete behind one with acks=-1
// that is not. So the search through the sorted requests goes on to local_end. `answer_produce`
// asserts both waits.
void Stepper::answer_produces() {
    for (auto at = state_.produces.begin();
         at != state_.produces.end() && at->end <= state_.local_end;) {
        const Offset reached = at->acks == -1 ? state_.high_watermark : state_.local_end;
        if (at->end > reached) {
            ++at;
            continue;
        }
        answer_produce(*at);
        at = state_.produces.erase(at);
    }
    arm_timeout();
}

void Stepper::answer_produce(const ParkedProduce& produce) {
    CHECK(produce.end <= (produce.acks == -1 ? state_.high_watermark : state_.local_end),
          "acknowledges {} too early",
          produce.end);
    // This is Kafka's answer if the ISR has shrunk below min.insync.replicas while the request
    // waited: success would claim that many copies. Here it is a second line of defence, which only
    // the planted mistake MinIsrRule::ignored reaches. Otherwise the high watermark stands still,
    // and the request waits for the ISR to grow, or times out.
    const bool is_short = produce.acks == -1 && !has_enough_replicas(state_);
    reply_produce(
        produce.token,
        {.error = is_short ? WireError::not_enough_replicas_after_append : WireError::none,
         .base_offset = produce.base_offset,
         .log_start = state_.log_start,
         .append_time = produce.append_time});
}

void Stepper::reject_produces(WireError error) {
    for (const ParkedProduce& produce : state_.produces)
        reply_produce(produce.token, {.error = error});
    state_.produces.clear();
}

void Stepper::reply_produce(RequestToken token, ProduceReply reply) {
    effects_.reply.push_back({token, reply});
}

void Stepper::expire_requests() {
    state_.timeout_timer = Instant::never();
    for (auto at = state_.produces.begin(); at != state_.produces.end();) {
        if (at->deadline > now_) {
            ++at;
            continue;
        }
        reply_produce(at->token, {.error = WireError::request_timed_out});
        at = state_.produces.erase(at);
    }
    answer_deletes();
    arm_timeout();
}

void Stepper::arm_timeout() {
    Instant first = Instant::never();
    for (const ParkedProduce& produce : state_.produces) {
        if (produce.end > state_.local_end) break;
        first = std::min(first, produce.deadline);
    }
    for (const ParkedDelete& waiting : state_.deletes)
        first = std::min(first, waiting.deadline);
    arm(Timer::timeout, state_.timeout_timer, first);
}

}  // namespace glasslog::replication
