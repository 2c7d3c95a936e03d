#include "sim/direct/partitions/world.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::sim::partitions {

using replication::Truncate;

namespace {

const Duration produce_timeout = Duration::seconds(30);

std::int16_t acks_of(std::size_t client) {
    constexpr std::array<std::int16_t, client_count> acks{-1, -1, 1, 0};
    return acks.at(client);
}

}  // namespace

World::World(const WorldOptions& options) : options_(options), controller_(options) {
    for (int number = 1; number <= options_.brokers; ++number) {
        Broker& broker = brokers_.at(static_cast<std::size_t>(number - 1));
        broker.id = NodeId(number);
        broker.epoch = controller_.latest().broker(broker.id)->epoch;
        broker.is_up = true;
        for (std::size_t index = 0; index < static_cast<std::size_t>(options_.partitions); ++index)
            take_role({broker, index}, controller_.latest().partition(index));
    }
}

bool World::apply(const Command& command) {
    const auto partition_count = static_cast<std::size_t>(options_.partitions);
    if (finding_ || command.partition >= partition_count) return false;
    const std::size_t version_count = controller_.versions().size();
    switch (command.verb) {
        case Verb::elect:
            controller_.elect_preferred(command.partition);
            break;
        case Verb::move:
            return move(command.partition, command.count);
        case Verb::settle:
            settle();
            return true;
        default: {
            const bool is_known = command.broker >= 1 && command.broker <= options_.brokers;
            if (!is_known) return false;
            Broker& broker = brokers_.at(command.broker - std::size_t{1});
            return apply_to_broker(command, broker) ||
                   apply_to_replica(command, {broker, command.partition});
        }
    }
    check_metadata();
    return controller_.versions().size() > version_count;
}

bool World::apply_to_broker(const Command& command, Broker& broker) {
    switch (command.verb) {
        case Verb::learn:
            return learn(broker, command.count);
        case Verb::beat:
            return beat(broker);
        case Verb::fence:
            return fence(broker, command.count != 0);
        case Verb::kill:
            return crash(broker);
        case Verb::power:
            return lose_power(broker, command.count);
        case Verb::shutdown:
            return broker.is_up && !std::exchange(broker.wants_shutdown, true);
        case Verb::start:
            return start(broker);
        default:
            return false;
    }
}

bool World::apply_to_replica(const Command& command, const Place& place) {
    if (!place.replica().is_running()) return false;
    switch (command.verb) {
        case Verb::produce:
            return produce(place, command.count % client_count, false);
        case Verb::retry:
            return produce(place, command.count % client_count, true);
        case Verb::consume:
            return consume(place, command.count % 2);
        case Verb::list:
            return list(place);
        case Verb::prune:
            return prune(place, command.count);
        case Verb::fetch:
            return fetch(place);
        case Verb::serve:
            return serve(place);
        case Verb::take:
            return take(place);
        case Verb::lose:
            return lose(place);
        case Verb::late:
            return serve_late(place);
        case Verb::write:
            return write(place);
        case Verb::sync:
            return sync(place);
        case Verb::tick:
            return tick(place);
        case Verb::save:
            return std::exchange(place.replica().checkpoint,
                                 place.replica().state().high_watermark) !=
                   place.replica().checkpoint;
        case Verb::alter:
            return alter(place, command.count);
        case Verb::altered:
            return altered(place);
        default:
            return false;
    }
}

// ----------------------------------------------------------------------------------------- clients

bool World::produce(const Place& place, std::size_t client, bool is_again) {
    if (!place.replica().leads()) return false;
    Partition& partition = partitions_.at(place.index);
    std::uint32_t& last = partition.last_sent.at(client);
    if (is_again && last == 0) return false;
    const bool is_new = !is_again && (last == 0 || partition.sent[last - 1].is_acked);
    if (is_new) {
        SentBatch batch{.client = static_cast<std::uint8_t>(client)};
        if (options_.has_larger_batches)
            batch.record_count = record_count_of(std::ssize(partition.sent) + 1);
        if (client < idempotent_count) {
            batch.sequence = last == 0 ? Sequence(0)
                                       : log::sequence_after(partition.sent[last - 1].sequence,
                                                             partition.sent[last - 1].record_count);
        }
        partition.sent.push_back(batch);
        last = static_cast<std::uint32_t>(partition.sent.size());
    }
    log::BatchFacts facts =
        facts_of({.base = Offset(0), .last = Offset(0), .epoch = no_leader_epoch, .crc = last},
                 place.index);
    facts.last_offset = Offset(partition.sent[last - 1].record_count - 1);
    step(place,
         replication::Produce{.token = replication::RequestToken(last),
                              .facts = facts,
                              .acks = acks_of(client),
                              .timeout = produce_timeout});
    return true;
}

// Consumer 1 also reads from followers.
bool World::consume(const Place& place, std::size_t consumer) {
    Partition& partition = partitions_.at(place.index);
    Offset& position = partition.consumed.at(consumer);
    const ReplicaLog& log = place.replica().log;
    if (log.start <= position && position >= log.high_watermark) return false;
    fetched_ = {};
    step(place,
         replication::Fetch{.token = {},
                            .offset = position,
                            .reader = {.node = no_node, .accepts_followers = consumer == 1}});
    if (fetched_.error == protocol::WireError::offset_out_of_range && position < log.start) {
        position = log.start;
        return true;
    }
    if (fetched_.error != protocol::WireError::none) return true;
    for (auto batch = log.from(position); batch != log.batches.end(); ++batch) {
        if (batch->last >= fetched_.upto) break;
        note(property::consumed_stable, partition.read.see_read(*batch, partition.committed.end()));
        position = batch->last + 1;
    }
    return true;
}

// The client knows the epoch of the last response, so an earlier leader rejects its request. It
// finds a later leader through new metadata, which also gives it that leader's epoch.
bool World::list(const Place& place) {
    if (!place.replica().leads()) return false;
    Partition& partition = partitions_.at(place.index);
    const LeaderEpoch epoch = std::max(partition.known_epoch, place.replica().state().leader_epoch);
    listed_ = {};
    step(place, replication::ListOffset{.token = {}, .current_leader_epoch = epoch});
    if (listed_.error != protocol::WireError::none) return true;
    partition.known_epoch = listed_.leader_epoch;
    note(property::end_offset_monotonic, partition.ends.see(place.broker.id, listed_.offset));
    return true;
}

bool World::prune(const Place& place, std::uint32_t kept) {
    if (!place.replica().leads()) return false;
    const replication::State& state = place.replica().state();
    const Offset to = state.high_watermark - std::int64_t{kept};
    if (to <= state.log_start) return false;
    Offset& deleted = partitions_.at(place.index).deleted;
    deleted = std::max(deleted, to);
    step(place, replication::DeleteRecords{.token = {}, .offset = to, .timeout = produce_timeout});
    return true;
}

// ----------------------------------------------------------------------------------------- the log

bool World::write(const Place& place) {
    Replica& replica = place.replica();
    if (!replica.writes.empty()) {
        const Offset upto = replica.writes.back();
        replica.writes.clear();
        replica.written = std::max(replica.written, upto);
        step(place, replication::Appended{upto});
        return true;
    }
    if (!replica.truncation) return false;
    truncate(place);
    return true;
}

// Removes whole batches. Then takes the role that waits for the truncation.
void World::truncate(const Place& place) {
    Replica& replica = place.replica();
    ReplicaLog& log = replica.log;
    const Truncate how = *std::exchange(replica.truncation, std::nullopt);
    Offset to = how.restart_at.value_or(how.end);
    const auto cut = log.from(to);
    if (!how.restart_at && cut != log.batches.end()) to = std::min(to, cut->base);
    const bool is_emptied = how.restart_at || to <= log.start;
    log.cut_to(is_emptied ? Offset(0) : to);
    if (is_emptied) {
        log.start = to;
        log.end = to;
        replica.epochs = {};
    }
    replica.epochs.truncate_from_end(to);
    replica.written = to;
    replica.synced = to;
    replica.checkpoint = std::min(replica.checkpoint, to);
    step(place,
         replication::Truncated{log.start,
                                log.end,
                                replica.epochs_of_log(),
                                fold(log, place.index)});
    check_candidates(place.index, Offset(0));
    const auto role = std::exchange(replica.due_role, std::monostate());
    if (const auto* lead = std::get_if<replication::Lead>(&role)) step(place, *lead);
    if (const auto* follow = std::get_if<replication::Follow>(&role)) step(place, *follow);
}

bool World::sync(const Place& place) {
    Replica& replica = place.replica();
    if (!replica.syncing) return false;
    const Offset upto = std::min(*std::exchange(replica.syncing, std::nullopt), replica.log.end);
    std::erase_if(replica.writes, [&](Offset end) { return end <= upto; });
    replica.written = std::max(replica.written, upto);
    replica.synced = std::max(replica.synced, upto);
    step(place, replication::Synced{upto});
    return true;
}

bool World::tick(const Place& place) {
    Replica& replica = place.replica();
    const auto first = std::ranges::min_element(replica.timers);
    if (*first == Instant::never()) return false;
    place.broker.clock = std::max(place.broker.clock, *first);
    *first = Instant::never();
    const auto timer = static_cast<replication::Timer>(first - replica.timers.begin());
    step(place, replication::TimerFired{timer});
    return true;
}

// --------------------------------------------------------------------------------------- processes

bool World::crash(Broker& broker) {
    if (!broker.is_up || !may_crash(broker)) return false;
    crashed_ |= 1U << broker.id.value();
    broker.is_clean = false;
    end_process(broker);
    return true;
}

bool World::lose_power(Broker& broker, std::uint32_t kept) {
    if (!broker.is_up || !may_lose_power(broker)) return false;
    crashed_ |= 1U << broker.id.value();
    lossy_ |= 1U << broker.id.value();
    broker.is_clean = false;
    end_process(broker);
    for (std::size_t index = 0; index < partitions_max; ++index) {
        Replica& replica = broker.replicas.at(index);
        ReplicaLog& log = replica.log;
        Offset end = replica.synced;
        auto next = log.from(end);
        for (std::uint32_t i = 0; i < kept && next != log.batches.end(); ++i, ++next)
            end = next->last + 1;
        if (end >= log.end) continue;
        broker.is_suspect.at(index) = true;
        log.cut_to(std::max(end, log.start));
        replica.epochs.truncate_from_end(log.end);
        replica.written = log.end;
        replica.checkpoint = std::min(replica.checkpoint, log.end);
    }
    return true;
}

void World::shut_down(Broker& broker) {
    for (Replica& replica : broker.replicas) {
        if (!replica.is_running()) continue;
        replica.written = replica.log.end;
        replica.synced = replica.log.end;
        replica.checkpoint = replica.state().high_watermark;
    }
    broker.is_clean = true;
    end_process(broker);
}

// What was not written is lost, and so are all connections. The requests of this broker that are
// on their way may still arrive.
void World::end_process(Broker& broker) {
    broker.is_up = false;
    broker.wants_shutdown = false;
    for (std::size_t index = 0; index < partitions_max; ++index) {
        Replica& replica = broker.replicas.at(index);
        replica.log.cut_to(replica.written);
        replica.epochs.truncate_from_end(replica.log.end);
        Replica rest;
        rest.log = std::move(replica.log);
        rest.epochs = std::move(replica.epochs);
        rest.written = replica.written;
        rest.synced = std::min(replica.synced, replica.written);
        rest.checkpoint = replica.checkpoint;
        rest.late = std::move(replica.late);
        if (replica.flight && !replica.flight->answer) rest.late.push_back(*replica.flight);
        if (replica.alter && !replica.alter->answer) rest.former_alter = replica.alter;
        replica = std::move(rest);
        for (Broker& other : brokers_) {
            Replica& follower = other.replicas.at(index);
            const auto is_here = [&](const FetchFlight& one) { return one.leader == broker.id; };
            if (follower.flight && is_here(*follower.flight)) follower.flight.reset();
            std::erase_if(follower.late, is_here);
        }
    }
}

bool World::start(Broker& broker) {
    if (broker.is_up) return false;
    broker.former_epoch = broker.epoch;
    broker.epoch = controller_.enroll(broker.id, broker.is_clean ? broker.epoch : no_broker_epoch);
    broker.is_up = true;
    broker.seen = controller_.versions().size() - 1;
    for (std::size_t index = 0; index < static_cast<std::size_t>(options_.partitions); ++index)
        take_role({broker, index}, controller_.latest().partition(index));
    check_metadata();
    return true;
}

}  // namespace glasslog::sim::partitions
