#include "core/broker/metrics/sample.hpp"

#include "core/broker/broker.hpp"
#include "core/broker/handlers/fetch/consumer_sessions.hpp"
#include "core/broker/quotas/client_quotas.hpp"
#include "core/broker/reactor.hpp"
#include "core/coordinator/group/driver/service.hpp"
#include "core/coordinator/group/machine/coordinator.hpp"

#include <algorithm>
#include <iterator>

namespace glasslog::broker {
namespace {

// Null until the metadata log is open.
const raft::State* open_quorum(Broker& node) {
    if (node.metadata() == nullptr) return nullptr;
    const raft::State& state = node.metadata()->log().state();
    return state.voter_history.empty() ? nullptr : &state;
}

void sample_node(Broker& node, NodeSample& sample) {
    const Roles& roles = node.reactor(0).config().roles;
    sample.is_broker = roles.is_broker;
    sample.is_controller = roles.is_controller;
    sample.is_ready = is_ready(health_of(node));
    sample.directories = node.directories();
    const raft::State* const state = open_quorum(node);
    sample.image =
        state == nullptr ? std::make_shared<const metadata::Image>() : node.metadata()->image();
    if (state == nullptr) return;
    sample.quorum = {.role = std::string(raft::role_name(*state)),
                     .leader = state->leader,
                     .epoch = state->epoch,
                     .high_watermark = state->high_watermark,
                     .log_end = state->log_end,
                     .is_active_controller = node.metadata()->is_active()};
}

void sample_server(const rpc::Server& server, NodeSample& sample) {
    const rpc::ServerCounters& counters = server.counters();
    sample.connection_count += server.connection_count();
    sample.request_memory_bytes += server.memory_bytes();
    sample.accepted_count += counters.accepted_count;
    sample.rejected_count += counters.rejected_count;
    sample.received_bytes += counters.received_bytes;
    sample.sent_bytes += counters.sent_bytes;
    for (const auto& [key, times] : counters.request_times)
        sample.requests[key].add(times);
}

ReplicaSample sample_replica(const replication::LogSize& size, const replication::State& state) {
    ReplicaSample replica{.topic = size.name.topic,
                          .index = size.partition.index,
                          .size_bytes = static_cast<std::int64_t>(size.size_bytes),
                          .log_start = state.log_start.value(),
                          .log_end = state.log_end.value(),
                          .is_offline = state.is_failed,
                          .is_leader = state.role == replication::Role::leader};
    if (state.role == replication::Role::follower) {
        replica.follower_lag =
            std::max(state.leader_high_watermark, state.log_end).value() - replica.log_end;
    }
    if (!replica.is_leader) return replica;
    replica.replica_count = std::ssize(state.replicas);
    replica.isr_count = std::ssize(state.isr);
    replica.isr_count_min = std::min(state.config.min_insync_replicas, replica.replica_count);
    return replica;
}

void sample_replicas(const replication::ReplicaManager& replicas, NodeSample& sample) {
    sample.unopened_replica_count += replicas.unopened_count();
    sample.waiting_fetch_count += replicas.parked_fetch_count();
    for (const replication::LogSize& size : replicas.log_sizes()) {
        const replication::State& state = *replicas.find(size.partition);
        sample.replicas.push_back(sample_replica(size, state));
        sample.replicas.back().is_damaged = size.is_damaged;
        sample.waiting_produce_count += state.produces.size();
    }
}

void sample_groups(const coordinator::Service& service, NodeSample& sample) {
    const std::array by_type{&sample.classic_groups,
                             &sample.consumer_groups,
                             &sample.share_groups,
                             &sample.streams_groups};
    for (const coordinator::State* shard : service.states()) {
        for (const auto& [id, group] : shard->groups) {
            GroupCounts& counts = *by_type.at(static_cast<std::size_t>(group.type()));
            ++counts[std::string(group.summary().state)];
        }
    }
}

}  // namespace

void add_sample(Broker& node, ReactorId reactor, NodeSample& sample) {
    if (reactor == ReactorId(0)) sample_node(node, sample);
    Reactor& here = node.reactor(static_cast<std::size_t>(reactor.value()));
    sample_server(here.server(), sample);
    sample.activity.add(here.activity().counters());
    sample.damage.add(here.runtime().trace.damage_counters());
    sample.session_count += here.consumer_sessions().size();
    sample.session_partition_count += here.consumer_sessions().partition_count();
    sample.session_eviction_count += here.consumer_sessions().eviction_count();
    for (const auto& [kind, count] : here.quotas().violation_counts()) {
        const std::string quota(quota_kind_names.at(static_cast<std::size_t>(kind)));
        sample.quota_violation_counts[quota] += count;
    }
    if (!here.is_ready() || here.is_stopping()) return;
    sample_replicas(here.replicas(), sample);
    sample_groups(here.groups(), sample);
}

Health health_of(Broker& node) {
    const Reactor& reactor = node.reactor(0);
    if (reactor.is_stopping()) return Health::stopping;
    Health serving = Health::ready;
    for (const DirectoryHealth& directory : node.directories()) {
        if (directory.condition.is_stalled) return Health::disk_stalled;
        if (directory.condition.is_full) serving = Health::disk_full;
    }
    const raft::State* const quorum = open_quorum(node);
    if (quorum == nullptr && !reactor.config().zookeeper) return Health::starting;
    if (!reactor.config().roles.is_broker) {
        const bool is_following = quorum->role == raft::Role::follower && quorum->has_fetched;
        return is_following || node.metadata()->is_active() ? serving : Health::no_quorum;
    }
    if (!reactor.is_ready()) return Health::starting;
    if (node.reactor(0).replicas().is_outdated()) return Health::disk_stalled;
    const metadata::Broker* const self = reactor.image().find_broker(reactor.config().node_id);
    if (self != nullptr && self->is_in_controlled_shutdown) return Health::stopping;
    return self == nullptr || self->is_fenced ? Health::fenced : serving;
}

bool has_damaged_replica(Broker& node, ReactorId reactor) {
    Reactor& here = node.reactor(static_cast<std::size_t>(reactor.value()));
    return here.is_ready() && !here.is_stopping() &&
           std::ranges::any_of(here.replicas().log_sizes(), &replication::LogSize::is_damaged);
}

std::string_view health_name(Health health) {
    switch (health) {
        case Health::starting:
            return "starting";
        case Health::ready:
            return "ready";
        case Health::damaged:
            return "damaged";
        case Health::disk_full:
            return "disk-full";
        case Health::disk_stalled:
            return "disk-stalled";
        case Health::fenced:
            return "fenced";
        case Health::no_quorum:
            return "no-quorum";
        case Health::stopping:
            return "stopping";
    }
    return "unknown";
}

}  // namespace glasslog::broker
