// One step of a Partition machine, and its effects on the simulated log and clients.

#include "core/base/overloaded.hpp"
#include "core/storage/recovery/kept_epochs.hpp"
#include "sim/direct/partitions/world.hpp"

#include <utility>

namespace glasslog::sim::partitions {

using replication::Effects;
using replication::Event;

void World::step(const Place& place, const Event& event) {
    Replica& replica = place.replica();
    const replication::Mark before = replication::mark(replica.state());
    const Effects effects = replica.machine->step(place.broker.clock, event);
    ++steps_;
    change_log(place, effects, event);
    for (const replication::WakeAt& alarm : effects.wake_at)
        replica.timers.at(static_cast<std::size_t>(alarm.timer)) = alarm.when;
    check_step(place, before);
    if (effects.follows == place.broker.id) check_new_leader(place);
    if (effects.alter_isr) replica.next_alter = effects.alter_isr;
    send_alter(place);
    for (const replication::Reply& reply : effects.reply) {
        std::visit(
            overloaded{[&](const replication::ProduceReply&) { answer_produce(place, reply); },
                       [&](const replication::FetchReply& one) { fetched_ = one; },
                       [&](const replication::ListOffsetReply& one) { listed_ = one; },
                       [](const auto&) {}},
            reply.reply);
    }
    digest_.add(static_cast<std::uint64_t>(place.broker.id.value()))
        .add(static_cast<std::uint64_t>(replica.log.end.value()))
        .add(static_cast<std::uint64_t>(replica.log.high_watermark.value()));
}

void World::change_log(const Place& place, const Effects& effects, const Event& event) {
    Replica& replica = place.replica();
    ReplicaLog& log = replica.log;
    if (effects.truncate) replica.truncation = effects.truncate;
    if (effects.assign_epoch)
        replica.epochs.assign(effects.assign_epoch->epoch, effects.assign_epoch->start);
    if (effects.append) {
        const auto& produce = std::get<replication::Produce>(event);
        const Offset base = effects.append->base_offset;
        const StoredBatch batch{.base = base,
                                .last = base + produce.facts.last_offset.value(),
                                .epoch = effects.append->leader_epoch,
                                .crc = static_cast<std::int64_t>(produce.token.value())};
        check_stored(place, batch);
        store(replica, batch);
    }
    if (effects.append_replicated) {
        for (const log::BatchFacts& facts : std::get<replication::Replicated>(event).batches) {
            store(replica,
                  {.base = facts.base_offset,
                   .last = facts.last_offset,
                   .epoch = facts.leader_epoch,
                   .crc = facts.size_bytes});
        }
    }
    if (effects.sync) replica.syncing = log.end;
    if (effects.advance_log_start) {
        log.start_at(*effects.advance_log_start);
        replica.epochs.truncate_from_start(
            storage::start_of_kept_epochs(controller_.latest().topic->id,
                                          log.start,
                                          replica.synced));
    }
}

void World::store(Replica& replica, const StoredBatch& batch) {
    // Epochs without records are not known to the leader of this batch.
    if (replica.epochs.latest() > batch.epoch) replica.epochs.truncate_from_end(batch.base);
    replica.epochs.assign(batch.epoch, batch.base);
    replica.log.batches.push_back(batch);
    replica.log.end = batch.last + 1;
    replica.writes.push_back(replica.log.end);
}

void World::answer_produce(const Place& place, const replication::Reply& reply) {
    const auto& answer = std::get<replication::ProduceReply>(reply.reply);
    Partition& partition = partitions_.at(place.index);
    SentBatch& sent = partition.sent.at(static_cast<std::size_t>(reply.token.value() - 1));
    const bool is_lost = answer.error == protocol::WireError::out_of_order_sequence_number;
    if (is_lost && leads_now(place) && !partition.is_pruned())
        note(property::sequence_contiguous, "the leader lacks an earlier batch of the producer");
    if (answer.error != protocol::WireError::none) return;
    sent.is_acked = true;
    const bool needs_all = sent.client < idempotent_count;
    const ReplicaLog& log = place.replica().log;
    const auto stored = log.from(answer.base_offset);
    // The stored batch of a duplicate can be deleted.
    const bool is_there = stored != log.batches.end() && stored->base == answer.base_offset;
    if (needs_all && is_there) check_acked(place, *stored);
}

// size_bytes stands for the content, so that a follower stores the same CRC.
log::BatchFacts World::facts_of(const StoredBatch& batch, std::size_t index) const {
    const SentBatch& sent = partitions_.at(index).sent.at(static_cast<std::size_t>(batch.crc - 1));
    log::BatchFacts facts;
    facts.base_offset = batch.base;
    facts.last_offset = batch.last;
    facts.leader_epoch = batch.epoch;
    if (sent.sequence != no_sequence) {
        facts.producer_id = ProducerId(sent.client);
        facts.producer_epoch = ProducerEpoch(0);
        facts.base_sequence = sent.sequence;
    }
    facts.size_bytes = static_cast<std::uint32_t>(batch.crc);
    return facts;
}

log::ProducerState World::fold(const ReplicaLog& log, std::size_t index) const {
    log::ProducerState state;
    for (const StoredBatch& batch : log.batches)
        state.apply(facts_of(batch, index));
    return state;
}

}  // namespace glasslog::sim::partitions
