// The end of a run: without faults, all replicas of a world must come into sync.

#include "sim/direct/partitions/world.hpp"
#include "sim/properties/replication.hpp"

namespace glasslog::sim::partitions {

namespace {

constexpr int rounds_max = 120;
constexpr int rounds_per_tick = 8;
constexpr int large_response = 1'000;  // batches

}  // namespace

// Every broker runs, and every message arrives.
void World::run_round(bool ticks) {
    for (int number = 1; number <= options_.brokers; ++number) {
        const auto broker = static_cast<std::uint8_t>(number);
        for (const Verb verb : {Verb::start, Verb::beat, Verb::learn})
            apply({.verb = verb, .broker = broker});
        for (int index = 0; index < options_.partitions; ++index) {
            for (const Verb verb : {Verb::write,
                                    Verb::write,
                                    Verb::sync,
                                    Verb::altered,
                                    Verb::alter,
                                    Verb::take,
                                    Verb::fetch,
                                    Verb::serve})
                apply({.verb = verb,
                       .broker = broker,
                       .partition = static_cast<std::uint8_t>(index)});
            if (ticks)
                tick_at_end(
                    {brokers_.at(broker - std::size_t{1}), static_cast<std::size_t>(index)});
        }
    }
}

void World::tick_at_end(const Place& place) {
    if (place.replica().is_running() && !finding_) tick(place);
}

bool World::is_settled(std::size_t index) const {
    const metadata::PartitionState& state = controller_.latest().partition(index);
    if (isr_heals(state, true)) return false;
    const ReplicaLog& leader =
        brokers_.at(static_cast<std::size_t>(state.leader.value() - 1)).replicas.at(index).log;
    for (const NodeId node : state.replicas) {
        const Broker& broker = brokers_.at(static_cast<std::size_t>(node.value() - 1));
        const Replica& replica = broker.replicas.at(index);
        const bool is_done = replica.is_running() && replica.log.end == leader.end &&
                             replica.log.high_watermark == leader.end &&
                             replica.log.start >= leader.start &&
                             broker.seen + 1 == controller_.versions().size();
        if (!is_done) return false;
    }
    return true;
}

void World::deliver_all() {
    for (std::size_t index = 0; index < static_cast<std::size_t>(options_.partitions); ++index) {
        run_round(false);
        for (int round = 0; round < rounds_max && !is_settled(index); ++round)
            run_round(false);
    }
}

void World::settle() {
    options_.batch_count = large_response;
    for (std::size_t index = 0; index < static_cast<std::size_t>(options_.partitions); ++index) {
        int round = 0;
        while (round < rounds_max && !is_settled(index) && !finding_)
            run_round(++round % rounds_per_tick == 0);
        bool is_done = false;
        while (round < rounds_max && !is_done && !finding_) {
            const NodeId leader = controller_.latest().partition(index).leader;
            apply({.verb = Verb::produce,
                   .broker = static_cast<std::uint8_t>(std::max(leader.value(), 0)),
                   .partition = static_cast<std::uint8_t>(index)});
            for (int i = 0; i < rounds_per_tick; ++i)
                run_round(++round % rounds_per_tick == 0);
            is_done = is_last_acked(index) && is_settled(index);
        }
        check_settled(index);
    }
}

bool World::is_last_acked(std::size_t index) const {
    const Partition& partition = partitions_.at(index);
    const std::uint32_t last = partition.last_sent[0];
    return last > 0 && partition.sent[last - 1].is_acked;
}

void World::check_settled(std::size_t index) {
    const metadata::PartitionState& state = controller_.latest().partition(index);
    note(property::isr_heals, isr_heals(state, is_last_acked(index)));
    if (finding_ || state.leader == no_node) return;
    const auto replica = [&](NodeId node) -> Broker& {
        return brokers_.at(static_cast<std::size_t>(node.value() - 1));
    };
    for (const NodeId node : state.replicas) {
        note(property::isr_heals,
             replicas_equal(replica(state.leader).replicas.at(index).log,
                            replica(node).replicas.at(index).log));
        check_producers({replica(node), index});
    }
}

}  // namespace glasslog::sim::partitions
