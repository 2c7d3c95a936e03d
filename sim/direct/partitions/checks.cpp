// The properties that a world of partitions checks, and the losses that they allow.

#include "core/metadata/image/node_sets.hpp"
#include "core/replication/partition/isr.hpp"
#include "sim/direct/partitions/world.hpp"
#include "sim/properties/replication.hpp"
#include "sim/properties/storage.hpp"

#include <utility>

namespace glasslog::sim::partitions {

void World::note(const Property& property, std::optional<std::string> violation) {
    if (!violation || finding_ || !options_.watched.contains(property)) return;
    finding_ = Finding{&property, std::move(*violation), steps_};
}

// The controller knows the running process of the broker.
bool World::is_registered(const Broker& broker) const {
    return broker.is_up && controller_.latest().broker(broker.id)->epoch == broker.epoch;
}

bool World::leads_now(const Place& place) const {
    const metadata::PartitionState& state = controller_.latest().partition(place.index);
    return place.replica().leads() && state.leader == place.broker.id &&
           state.leader_epoch == place.replica().state().leader_epoch;
}

// ----------------------------------------------------------------------------------- one replica

void World::check_step(const Place& place, const replication::Mark& before) {
    Replica& replica = place.replica();
    const replication::State& state = replica.state();
    note(property::partition_sanity, partition_sanity(place.broker.id, before, state));
    note(property::committed_records_same,
         deletion_requested(place.broker.id, state.log_start, partitions_.at(place.index).deleted));
    replica.log.high_watermark = state.high_watermark;
    if (state.high_watermark > before.high_watermark)
        check_high_watermark(place, before.high_watermark);
    if (replica.leads()) check_quorum(place.index);
}

void World::check_high_watermark(const Place& place, Offset before) {
    const Replica& replica = place.replica();
    note(property::committed_records_same,
         partitions_.at(place.index).committed.see(replica.log, before, replica.leads()));
    if (!replica.leads()) return;
    const replication::State& state = replica.state();
    note(property::min_isr_respected,
         min_isr_respected(place.broker.id,
                           "commits",
                           state.high_watermark,
                           std::ssize(state.isr),
                           replication::effective_min_isr(state)));
    check_candidates(place.index, before);
}

void World::check_new_leader(const Place& place) {
    if (!leads_now(place)) return;
    const Partition& partition = partitions_.at(place.index);
    const ReplicaLog& log = place.replica().log;
    note(property::acked_records_kept,
         partition.acked.see_leader(place.broker.id, log, partition.committed.end()));
    note(property::consumed_stable, partition.read.see_leader(place.broker.id, log));
    check_producers(place);
}

void World::check_producers(const Place& place) {
    if (!place.replica().is_running()) return;
    note(property::producer_state_kept,
         epoch_cache_exact(place.broker.id, place.replica().state().epochs, place.replica().log));
    if (partitions_.at(place.index).is_pruned()) return;
    note(property::producer_state_kept,
         producer_state_is_a_fold(place.broker.id,
                                  place.replica().state().producers,
                                  fold(place.replica().log, place.index)));
}

// The leader is about to append a batch of a client.
void World::check_stored(const Place& place, const StoredBatch& batch) {
    Partition& partition = partitions_.at(place.index);
    const ReplicaLog& log = place.replica().log;
    note(property::epoch_offset_unique,
         partition.unique.see_sent(place.broker.id,
                                   {.base = batch.base,
                                    .end = batch.last + 1,
                                    .epoch = batch.epoch,
                                    .digest = static_cast<std::uint64_t>(batch.crc)}));
    const SentBatch& sent = partition.sent.at(static_cast<std::size_t>(batch.crc - 1));
    if (sent.sequence == no_sequence) return;
    note(property::no_duplicate_in_log, no_duplicate_in_log(log, batch));
    if (partition.is_pruned() || !leads_now(place)) return;
    Sequence expected(0);
    for (const StoredBatch& stored : log.batches) {
        const SentBatch& other = partition.sent.at(static_cast<std::size_t>(stored.crc - 1));
        if (other.client == sent.client)
            expected = log::sequence_after(other.sequence, other.record_count);
    }
    note(property::sequence_contiguous,
         sequence_contiguous(ProducerId(sent.client), expected, sent.sequence));
}

// The leader acknowledges a batch with acks=all.
void World::check_acked(const Place& place, const StoredBatch& batch) {
    const replication::State& state = place.replica().state();
    partitions_.at(place.index).acked.see_ack(batch);
    note(property::min_isr_respected,
         min_isr_respected(place.broker.id,
                           "acknowledges",
                           batch.last + 1,
                           std::ssize(state.isr),
                           replication::effective_min_isr(state)));
    for (const Broker& other : brokers()) {
        const Replica& replica = other.replicas.at(place.index);
        if (!replica.leads() || replica.state().leader_epoch <= state.leader_epoch) continue;
        note(property::stale_leader_fenced,
             stale_leader_fenced(place.broker.id, batch, replica.log));
    }
}

// ------------------------------------------------------------------------------------ all replicas

void World::check_candidates(std::size_t index, Offset from) {
    const metadata::PartitionState& state = controller_.latest().partition(index);
    for (const Broker& broker : brokers()) {
        const bool is_candidate = metadata::contains(state.isr, broker.id) ||
                                  metadata::contains(state.eligible_leader_replicas, broker.id);
        const Replica& replica = broker.replicas.at(index);
        if (!is_candidate || !is_registered(broker) || !replica.is_running()) continue;
        note(property::leader_candidate_complete,
             leader_candidate_complete(fmt::format("broker {}", broker.id),
                                       replica.log,
                                       partitions_.at(index).committed,
                                       from));
    }
}

void World::check_quorum(std::size_t index) {
    const metadata::PartitionState& state = controller_.latest().partition(index);
    if (state.leader == no_node) return;
    Broker& leader = brokers_.at(static_cast<std::size_t>(state.leader.value() - 1));
    if (!leads_now({leader, index})) return;
    const replication::State& leading = leader.replicas.at(index).state();
    const bool counts_proposed =
        options_.rules.replication.commit == replication::CommitRule::maximal_isr;
    std::vector<NodeId> counted = leading.isr;
    if (leading.proposed && counts_proposed)
        counted.insert(counted.end(), leading.proposed->isr.begin(), leading.proposed->isr.end());
    note(property::replication_quorum_superset,
         replication_quorum_superset(leader.id, counted, state.isr));
}

// Called after every request to the controller.
void World::check_metadata() {
    note(property::controller_sanity, controller_.broken());
    const std::size_t last = controller_.versions().size() - 1;
    if (std::exchange(checked_version_, last) == last) return;
    for (std::size_t index = 0; index < static_cast<std::size_t>(options_.partitions); ++index) {
        const metadata::PartitionState& state = controller_.latest().partition(index);
        std::vector<NodeId> electable = state.isr;
        electable.insert(electable.end(),
                         state.eligible_leader_replicas.begin(),
                         state.eligible_leader_replicas.end());
        // The winner of a comparison may have lost records, but no committed ones.
        if (options_.reports_logs && state.leader != no_node && state.leader_recovery_state != 0)
            brokers_.at(static_cast<std::size_t>(state.leader.value() - 1)).is_suspect.at(index) =
                false;
        for (const Broker& broker : brokers()) {
            if (broker.is_suspect.at(index) && is_registered(broker))
                note(property::unclean_exclusion, unclean_exclusion(broker.id, electable));
        }
        check_candidates(index, Offset(0));
        check_quorum(index);
    }
    renew_budget();
}

// ------------------------------------------------------------------------------------------ budget

// Replication survives a loss of power of one broker, if no other has ended uncleanly since all
// replicas were in sync (KIP-966). If the logs are compared, the others may crash.
bool World::may_crash(const Broker& broker) const {
    return options_.reports_logs || (lossy_ & ~(1U << broker.id.value())) == 0;
}

bool World::may_lose_power(const Broker& broker) const {
    const auto excluding = options_.reports_logs ? lossy_ : crashed_;
    return std::min(options_.min_isr, options_.replicas) > 1 &&
           (excluding & ~(1U << broker.id.value())) == 0;
}

void World::renew_budget() {
    for (const Broker& broker : brokers()) {
        if (!is_registered(broker)) return;
    }
    for (std::size_t index = 0; index < static_cast<std::size_t>(options_.partitions); ++index) {
        const metadata::PartitionState& state = controller_.latest().partition(index);
        if (state.isr.size() < state.replicas.size()) return;
    }
    crashed_ = 0;
    lossy_ = 0;
}

}  // namespace glasslog::sim::partitions
