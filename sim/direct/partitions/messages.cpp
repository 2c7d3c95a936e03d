// Messages between the brokers of a world of partitions, and between brokers and the controller.

#include "core/metadata/image/node_sets.hpp"
#include "core/replication/partition/describe_log.hpp"
#include "core/replication/partition/next_request.hpp"
#include "sim/direct/partitions/world.hpp"
#include "sim/properties/replication.hpp"

#include <utility>

namespace glasslog::sim::partitions {

using protocol::WireError;
using replication::IsrAltered;
using replication::Role;

namespace {

constexpr std::size_t late_count_max = 2;

// Operands of `alter`.
constexpr std::uint32_t repeated_request = 1;
constexpr std::uint32_t former_request = 2;

bool is_active_broker(const metadata::BrokerPtr& broker) {
    return broker != nullptr && !broker->is_fenced && !broker->is_in_controlled_shutdown;
}

// The broker epoch of the last Fetch that this leader accepted from a follower.
BrokerEpoch accepted_epoch(const replication::State& leader, NodeId node) {
    const auto follower = std::ranges::find(leader.followers, node, &replication::Follower::node);
    return follower == leader.followers.end() ? no_broker_epoch : follower->broker_epoch;
}

}  // namespace

// ------------------------------------------------------------------------------------------- fetch

// Like ReplicaFetcher, a follower has one request at a time, and sends none while it writes the
// last response.
bool World::fetch(const Place& place) {
    Replica& replica = place.replica();
    const replication::State& state = replica.state();
    if (replica.flight || !replication::may_fetch(state)) return false;
    FetchFlight& flight = replica.flight.emplace();
    flight.leader = state.leader;
    flight.requested = replication::next_request(state);
    flight.asks_range = std::exchange(replica.must_ask_range, false);
    flight.fetch = {.token = {},
                    .offset = flight.requested.offset,
                    .current_leader_epoch = flight.requested.epoch,
                    .last_fetched_epoch = replication::last_fetched_epoch(state),
                    .reader = {.node = place.broker.id, .broker_epoch = place.broker.epoch},
                    .log_start = state.log_start};
    note(property::prefix_after_reconcile,
         fetch_names_last_epoch(replica.log, flight.fetch.last_fetched_epoch));
    return true;
}

bool World::serve(const Place& place) {
    std::optional<FetchFlight>& flight = place.replica().flight;
    if (!flight || flight->answer) return false;
    FetchAnswer answered = answer(*flight, place.index);
    flight->answer = std::move(answered);
    return true;
}

bool World::serve_late(const Place& place) {
    if (place.replica().late.empty()) return false;
    const FetchFlight flight = std::move(place.replica().late.front());
    place.replica().late.pop_front();
    answer(flight, place.index);
    return true;
}

bool World::lose(const Place& place) {
    Replica& replica = place.replica();
    if (!replica.flight) return false;
    const FetchFlight flight = *std::exchange(replica.flight, std::nullopt);
    if (!flight.answer && !flight.asks_range) replica.late.push_back(flight);
    if (replica.late.size() > late_count_max) replica.late.pop_front();
    return true;
}

// The leader decides with the metadata that it has whether the follower can join the ISR.
FetchAnswer World::answer(const FetchFlight& flight, std::size_t index) {
    Broker& leader = brokers_.at(static_cast<std::size_t>(flight.leader.value() - 1));
    const Place place{leader, index};
    FetchAnswer out{.reply = {.error = WireError::not_leader_or_follower}};
    if (!leader.is_up || !place.replica().is_running()) return out;
    replication::Fetch fetch = flight.fetch;
    if (flight.asks_range) {
        replication::ListOffset ask{.token = {},
                                    .timestamp = -2,
                                    .current_leader_epoch = fetch.current_leader_epoch,
                                    .reader = fetch.reader};
        step(place, ask);
        const Offset start = listed_.offset;
        ask.timestamp = -1;
        step(place, ask);
        if (listed_.error == WireError::none)
            out.range = replication::LeaderRange{flight.requested, start, listed_.offset};
        return out;
    }
    const metadata::BrokerPtr& sender =
        controller_.versions()[leader.seen].broker(fetch.reader.node);
    fetch.reader.is_eligible =
        is_active_broker(sender) && sender->epoch == fetch.reader.broker_epoch;
    const BrokerEpoch latest = accepted_epoch(place.replica().state(), fetch.reader.node);
    step(place, fetch);
    out.reply = fetched_;
    if (out.reply.error != WireError::none || out.reply.diverging) return out;
    note(property::prefix_after_reconcile,
         reconciled_in_epoch(fetch.reader.node,
                             fetch.current_leader_epoch,
                             place.replica().state().leader_epoch));
    note(property::prefix_after_reconcile,
         fetch_of_latest_incarnation(fetch.reader.broker_epoch, latest));
    const ReplicaLog& log = place.replica().log;
    const auto count_max = static_cast<std::size_t>(options_.batch_count);
    for (auto batch = log.from(fetch.offset); batch != log.batches.end(); ++batch) {
        if (batch->last >= out.reply.upto || out.batches.size() == count_max) break;
        out.batches.push_back(*batch);
    }
    return out;
}

bool World::take(const Place& place) {
    Replica& replica = place.replica();
    if (!replica.flight || !replica.flight->answer) return false;
    const FetchFlight flight = *std::exchange(replica.flight, std::nullopt);
    const FetchAnswer& answer = *flight.answer;
    if (answer.range) {
        step(place, *answer.range);
        return true;
    }
    replica.must_ask_range = answer.reply.error == WireError::offset_out_of_range;
    if (answer.reply.error != WireError::none) return true;
    if (answer.reply.diverging) {
        step(place, replication::Diverged{flight.requested, *answer.reply.diverging});
        return true;
    }
    replication::Replicated response{.requested = flight.requested,
                                     .batches = {},
                                     .high_watermark = answer.reply.high_watermark,
                                     .log_start = answer.reply.log_start};
    for (const StoredBatch& batch : answer.batches)
        response.batches.push_back(facts_of(batch, place.index));
    const replication::State& state = replica.state();
    if (replication::complaint(state, response)) return true;
    const bool is_current = state.role == Role::follower && !state.is_truncating &&
                            flight.requested == replication::next_request(state);
    const Offset before = replica.log.end;
    step(place, response);
    if (before < replica.log.end)
        note(property::prefix_after_reconcile,
             response_of_current_epoch(flight.requested.epoch, state.leader_epoch));
    if (!is_current || state.is_truncating) return true;
    const Replica& leader =
        brokers_.at(static_cast<std::size_t>(flight.leader.value() - 1)).replicas.at(place.index);
    const bool still_leads =
        leader.leads() && leader.state().leader_epoch == flight.requested.epoch;
    if (still_leads && (before < replica.log.end || !answer.batches.empty()))
        note(property::prefix_after_reconcile,
             prefix_after_reconcile(place.broker.id, replica.log, leader.log));
    return true;
}

// ---------------------------------------------------------------------------------------- metadata

bool World::learn(Broker& broker, std::uint32_t count) {
    const std::vector<MetadataVersion>& versions = controller_.versions();
    const std::size_t last = versions.size() - 1;
    if (!broker.is_up || broker.seen == last) return false;
    const std::size_t target = count == 0 ? last : std::min(last, broker.seen + count);
    const MetadataVersion& before = versions[std::exchange(broker.seen, target)];
    const MetadataVersion& after = versions[target];
    for (std::size_t index = 0; index < static_cast<std::size_t>(options_.partitions); ++index) {
        if (before.partition(index) != after.partition(index))
            take_role({broker, index}, after.partition(index));
    }
    for (std::size_t other = 0; other < brokers_max; ++other) {
        const metadata::BrokerPtr& changed = after.brokers.at(other);
        if (before.brokers.at(other) == changed) continue;
        for (std::size_t index = 0; index < partitions_max; ++index) {
            if (!broker.replicas.at(index).leads()) continue;
            step(
                {broker, index},
                replication::BrokerChanged{changed->id, changed->epoch, is_active_broker(changed)});
        }
    }
    return true;
}

void World::take_role(const Place& place, const metadata::PartitionState& state) {
    Replica& replica = place.replica();
    const NodeId self = place.broker.id;
    if (!metadata::contains(state.replicas, self)) return remove(place);
    if (!replica.is_running()) open(place);
    const bool must_wait = replica.state().is_truncating;
    if (state.leader == self) {
        replication::Lead lead{.epoch = state.leader_epoch,
                               .replicas = state.replicas,
                               .isr = state.isr,
                               .self = self,
                               .partition_epoch = state.partition_epoch,
                               .is_recovering = state.leader_recovery_state != 0,
                               .eligible_leader_replicas = state.eligible_leader_replicas};
        if (!must_wait) return step(place, lead);
        replica.due_role = std::move(lead);
        return;
    }
    replication::Follow follow{.leader = state.leader,
                               .epoch = state.leader_epoch,
                               .partition_epoch = state.partition_epoch,
                               .self = self,
                               .replicas = state.replicas,
                               .isr = state.isr};
    // The connection to the former leader is closed.
    if (replica.flight && replica.flight->leader != state.leader) lose(place);
    if (!must_wait) return step(place, follow);
    replica.due_role = std::move(follow);
}

void World::open(const Place& place) {
    Replica& replica = place.replica();
    const ReplicaLog& log = replica.log;
    replica.synced = log.end;  // The recovery has synced the log.
    replica.machine.emplace(replication::OpenedLog{.log_start = log.start,
                                                   .log_end = log.end,
                                                   .synced_end = replica.synced,
                                                   .high_watermark = replica.checkpoint,
                                                   .epochs = replica.epochs_of_log(),
                                                   .producers = fold(log, place.index)},
                            replication::PartitionConfig{
                                .min_insync_replicas = options_.min_isr,
                                .flush_messages = options_.flush == 0 ? INT64_MAX : options_.flush},
                            options_.rules.replication);
    replica.log.high_watermark = replica.state().high_watermark;
}

// The replica was moved to another broker: its log is deleted.
void World::remove(const Place& place) {
    if (place.replica().is_running()) step(place, replication::Resign{});
    place.replica() = Replica();
    place.broker.is_suspect.at(place.index) = false;
}

// Like IsrChanges, a leader has one request at a time, with its latest change.
void World::send_alter(const Place& place) {
    Replica& replica = place.replica();
    if (replica.alter || !replica.next_alter) return;
    replica.alter =
        AlterFlight{*std::exchange(replica.next_alter, std::nullopt), place.broker.epoch, {}};
}

bool World::alter(const Place& place, std::uint32_t which) {
    Replica& replica = place.replica();
    if (which == former_request) {
        if (!replica.former_alter) return false;
        ask_controller(place, *std::exchange(replica.former_alter, std::nullopt));
        return true;
    }
    if (!replica.alter || replica.alter->answer.has_value() != (which == repeated_request))
        return false;
    replica.alter->answer = ask_controller(place, *replica.alter);
    if (replica.alter->answer) {
        replica.alter->answer->is_retry = which == repeated_request;
        return true;
    }
    // The change is sent again, unless there is a newer one.
    if (!replica.next_alter) replica.next_alter = replica.alter->change;
    replica.alter.reset();
    send_alter(place);
    return true;
}

// Returns nothing if the leader has to ask again.
std::optional<IsrAltered> World::ask_controller(const Place& place, const AlterFlight& flight) {
    const replication::AlterIsr& change = flight.change;
    protocol::AlterPartitionRequest request;
    request.broker_id = place.broker.id;
    request.broker_epoch = flight.sender;
    auto& topic = request.topics.emplace_back();
    topic.topic_id = controller_.latest().topic->id;
    auto& partition = topic.partitions.emplace_back();
    partition.partition_index = PartitionIndex(static_cast<std::int32_t>(place.index));
    partition.leader_epoch = change.leader_epoch;
    partition.partition_epoch = change.partition_epoch;
    for (const replication::IsrMember& member : change.isr) {
        const bool is_self = member.node == place.broker.id;
        partition.new_isr.push_back(member.node);
        partition.new_isr_with_epochs.push_back(
            {member.node, is_self ? flight.sender : member.epoch});
    }
    const std::size_t version_count = controller_.versions().size();
    const auto response = controller_.ask<protocol::AlterPartitionResponse>(std::move(request));
    if (response.error_code != WireError::none) return std::nullopt;
    const auto& answered = response.topics[0].partitions[0];
    if (answered.error_code == WireError::not_controller) return std::nullopt;
    // The change can also complete a reassignment that removes the leader.
    if (controller_.versions().size() > version_count) {
        for (const replication::IsrMember& member : change.isr)
            brokers_.at(static_cast<std::size_t>(member.node.value() - 1))
                .is_suspect.at(place.index) = false;
    }
    check_metadata();
    return IsrAltered{.error = answered.error_code,
                      .leader_epoch = change.leader_epoch,
                      .partition_epoch = answered.partition_epoch,
                      .isr = answered.isr,
                      .based_on = change.partition_epoch};
}

bool World::altered(const Place& place) {
    Replica& replica = place.replica();
    if (!replica.alter || !replica.alter->answer) return false;
    const IsrAltered answer = *replica.alter->answer;
    replica.alter.reset();
    step(place, answer);
    send_alter(place);
    return true;
}

bool World::report_logs(const Broker& broker) {
    if (!options_.reports_logs || !broker.is_up) return false;
    const MetadataVersion& seen = controller_.versions()[broker.seen];
    protocol::AlterPartitionRequest request{broker.id, broker.epoch, {}};
    for (std::size_t index = 0; index < static_cast<std::size_t>(options_.partitions); ++index) {
        const Replica& replica = broker.replicas.at(index);
        if (!replica.is_running() || replica.state().leader != no_node ||
            replica.state().is_truncating)
            continue;
        protocol::LogReport& report = request.log_reports.emplace_back();
        report.topic_id = seen.topic->id;
        report.partition_index = PartitionIndex(static_cast<std::int32_t>(index));
        report.leader_epoch = replica.state().leader_epoch;
        replication::describe_log(replica.state(), report);
    }
    if (request.log_reports.empty()) return false;
    controller_.ask<protocol::AlterPartitionResponse>(request);
    check_metadata();
    return true;
}

// A heartbeat applies only if it can change something: the broker is fenced, shuts down, or has
// logs to report.
bool World::beat(Broker& broker) {
    const bool is_needed = std::ranges::any_of(brokers_, &Broker::wants_shutdown) ||
                           options_.rules.controller.chooser != nullptr ||
                           controller_.latest().broker(broker.id)->is_fenced;
    const bool has_reported = report_logs(broker);
    if (!broker.is_up || !is_needed) return has_reported;
    const Offset applied = controller_.versions()[broker.seen].offset;
    const bool may_stop = controller_.beat(broker.id, broker.epoch, applied, broker.wants_shutdown);
    if (may_stop) shut_down(broker);
    check_metadata();
    return true;
}

bool World::fence(Broker& broker, bool is_former) {
    const metadata::BrokerPtr known = controller_.latest().broker(broker.id);
    const BrokerEpoch epoch = is_former ? broker.former_epoch : known->epoch;
    if (known->is_fenced || epoch == no_broker_epoch) return false;
    controller_.fence(broker.id, epoch);
    check_metadata();
    return true;
}

bool World::move(std::size_t index, std::uint32_t target) {
    const std::size_t version_count = controller_.versions().size();
    controller_.reassign(index, target == 0 ? std::nullopt : std::optional(brokers_of(target)));
    check_metadata();
    return controller_.versions().size() > version_count;
}

}  // namespace glasslog::sim::partitions
