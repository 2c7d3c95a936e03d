#include "core/broker/metrics/sample.hpp"

#include "core/broker/broker.hpp"
#include "core/broker/handlers/fetch/consumer_sessions.hpp"
#include "core/broker/handlers/share/shares.hpp"
#include "core/broker/quotas/client_quotas.hpp"
#include "core/broker/reactor.hpp"
#include "core/coordinator/group/driver/service.hpp"
#include "core/coordinator/group/machine/coordinator.hpp"
#include "core/coordinator/transaction/driver/transaction_service.hpp"
#include "core/coordinator/transaction/machine/coordinator.hpp"
#include "core/log/elapsed.hpp"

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

trace::LimitUse& use_of(trace::Limit limit, NodeSample& sample) {
    return sample.limits.at(static_cast<std::size_t>(limit)).use;
}

void sample_limit(trace::Limit limit, trace::LimitUse use, NodeSample& sample) {
    trace::LimitUse& fullest = use_of(limit, sample);
    fullest = {std::max(fullest.used, use.used), use.max};
}

void sample_server(const rpc::Server& server, NodeSample& sample) {
    const auto use = [](std::size_t used, std::size_t max) {
        return trace::LimitUse{static_cast<std::int64_t>(used), static_cast<std::int64_t>(max)};
    };
    sample_limit(trace::Limit::connections,
                 use(server.member_count(), server.limits().connection_count_max),
                 sample);
    sample_limit(trace::Limit::request_memory,
                 use(server.memory_bytes(), server.limits().memory_bytes_max),
                 sample);
    const rpc::ServerCounters& counters = server.counters();
    sample.connection_count += server.connection_count();
    sample.request_memory_bytes += server.memory_bytes();
    sample.accepted_count += counters.accepted_count;
    sample.rejected_count += counters.rejected_count;
    sample.received_bytes += counters.received_bytes;
    sample.sent_bytes += counters.sent_bytes;
    for (const auto& [key, times] : counters.request_times)
        sample.requests[key].add(times);
    for (const auto& [key, tally] : counters.errors)
        sample.errors[key].add(tally);
}

ReplicaSample sample_replica(const replication::LogSize& size, const replication::State& state) {
    ReplicaSample replica{.topic = size.name.topic,
                          .index = size.partition.index,
                          .size_bytes = static_cast<std::int64_t>(size.size_bytes),
                          .log_start = state.log_start.value(),
                          .log_end = state.log_end.value(),
                          .is_offline = state.is_failed,
                          .is_leader = state.role == replication::Role::leader,
                          .is_uncleanable = size.is_uncleanable};
    if (state.role == replication::Role::follower) {
        replica.follower_lag =
            std::max(state.leader_high_watermark, state.log_end).value() - replica.log_end;
    }
    if (!replica.is_leader) return replica;
    replica.replica_count = std::ssize(state.replicas);
    replica.isr_count = std::ssize(state.isr);
    replica.isr_count_min = std::min(state.config.min_insync_replicas, replica.replica_count);
    replica.high_watermark = state.high_watermark.value();
    replica.unstable_count = state.high_watermark - state.last_stable_offset();
    replica.uncopied_bytes = static_cast<std::int64_t>(size.uncopied_bytes);
    return replica;
}

void sample_producers(const replication::State& state, WallTime now, NodeSample& sample) {
    const replication::LedProducers led = state.led_producers();
    const bool may_be_fullest =
        state.role == replication::Role::leader &&
        std::ssize(led.table.producers()) > use_of(trace::Limit::producers, sample).used;
    sample_limit(trace::Limit::producers,
                 {may_be_fullest ? led.count_writers(now) : 0, led.active_max()},
                 sample);
}

void sample_replicas(Reactor& here, NodeSample& sample) {
    const replication::ReplicaManager& replicas = here.replicas();
    sample.unopened_replica_count += replicas.unopened_count();
    sample.waiting_fetch_count += replicas.parked_fetch_count();
    for (const replication::LogSize& size : replicas.log_sizes()) {
        const replication::State& state = *replicas.find(size.partition);
        sample.replicas.push_back(sample_replica(size, state));
        sample.replicas.back().is_damaged = size.is_damaged;
        sample.waiting_produce_count += state.produces.size();
        sample_producers(state, here.runtime().clock.wall(), sample);
        const auto* const partition =
            here.image().find_partition(size.partition.topic, size.partition.index);
        if (partition != nullptr && sample.replicas.back().is_leader)
            sample.replicas.back().adding_count = std::ssize(partition->adding_replicas);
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

// Returns false if the list is full.
bool list_offset(CommittedSample offset, OffsetsSample& sample) {
    constexpr std::size_t listed_bytes_max = 8 << 20;
    constexpr std::size_t line_bytes = 80;
    // A byte of the id can take three in a label.
    const std::size_t bytes = line_bytes + 3 * offset.group.size() + offset.topic.size();
    if (sample.listed_bytes + bytes > listed_bytes_max) return false;
    sample.listed_bytes += bytes;
    sample.listed.push_back(std::move(offset));
    return true;
}

void sample_offsets(const std::string& id, const coordinator::Group& group, OffsetsSample& sample) {
    std::size_t left = group.stored.offsets.size();
    for (const auto& [partition, committed] : group.stored.offsets) {
        if (!list_offset({id, partition.topic, partition.index, committed.offset}, sample)) break;
        --left;
    }
    sample.omitted_count += left;
}

void sample_share_offsets(Reactor& here, OffsetsSample& sample) {
    for (const auto* const shard : here.shares().coordinators().states()) {
        for (const auto& [key, stored] : shard->states) {
            const metadata::Topic* const topic = here.image().find_topic(key.topic);
            if (topic == nullptr || stored.progress.start == no_offset) continue;
            if (sample.omitted_count > 0 ||
                !list_offset({key.group, topic->name, key.index, stored.progress.start}, sample))
                ++sample.omitted_count;
        }
    }
}

// The groups of the smallest tenants come first, so that a flood hides only its own tenant's lag.
void sample_offsets(const coordinator::Service& service, OffsetsSample& sample) {
    std::vector<const std::pair<const std::string, coordinator::Group>*> groups;
    std::map<std::string_view, std::size_t> sizes;
    for (const coordinator::State* shard : service.states()) {
        for (const auto& entry : shard->groups) {
            groups.push_back(&entry);
            sizes[entry.second.tenant] +=
                (entry.first.size() + 100) * entry.second.stored.offsets.size();
        }
    }
    std::ranges::stable_sort(groups, {}, [&](auto* one) {
        return std::pair(sizes.at(one->second.tenant), !one->second.has_members());
    });
    for (const auto* const one : groups)
        sample_offsets(one->first, one->second, sample);
}

void sample_transactions(const coordinator::transaction::State& shard,
                         WallTime now,
                         NodeSample& sample) {
    for (const auto& [id, entry] : shard.entries) {
        if (!is_open(entry.stored.phase)) continue;
        ++sample.open_transaction_count;
        sample.oldest_transaction_ms =
            std::max(sample.oldest_transaction_ms, log::elapsed_ms(entry.stored.started, now));
    }
}

}  // namespace

void add_sample(Broker& node, ReactorId reactor, NodeSample& sample) {
    if (reactor == ReactorId(0)) sample_node(node, sample);
    Reactor& here = node.reactor(static_cast<std::size_t>(reactor.value()));
    add_brief_sample(here, sample);
    if (!here.is_ready() || here.is_stopping()) return;
    sample_groups(here.groups(), sample);
    sample_offsets(here.groups(), sample.offsets);
    sample_share_offsets(here, sample.share_offsets);
}

void add_brief_sample(Reactor& here, NodeSample& sample) {
    if (here.runtime().reactor == ReactorId(0)) {
        sample.directories = here.directories();
        if (const auto& expiries = here.config().security.certificate_expiries)
            sample.certificate_expiries = expiries();
    }
    sample_server(here.server(), sample);
    sample.syncs.add(here.runtime().disk.sync_times());
    for (std::size_t i = 0; i < runtime::counter_count; ++i)
        sample.tallies.at(i).add(here.runtime().trace.tally(static_cast<runtime::Counter>(i)));
    sample.activity.add(here.activity().counters());
    sample.damage.add(here.runtime().trace.damage_counters());
    sample.session_count += here.consumer_sessions().size();
    sample.session_partition_count += here.consumer_sessions().partition_count();
    sample.session_eviction_count += here.consumer_sessions().eviction_count();
    for (const auto& [kind, tally] : here.quotas().violations()) {
        const std::string quota(quota_kind_names.at(static_cast<std::size_t>(kind)));
        sample.quota_violations[quota].add(tally);
    }
    for (std::size_t i = 0; i < runtime::limit_count; ++i) {
        const auto limit = static_cast<trace::Limit>(i);
        sample.limits.at(i).hits.add(here.runtime().trace.limit_record(limit).hits);
    }
    if (!here.is_ready() || here.is_stopping()) return;
    sample_replicas(here, sample);
    sample_limit(trace::Limit::group_memory, here.groups().memory_use(), sample);
    sample_limit(trace::Limit::fetch_sessions,
                 here.consumer_sessions().use(here.runtime().clock.now()),
                 sample);
    sample_limit(trace::Limit::share_sessions, here.shares().session_use(), sample);
    for (const auto* const shard : here.shares().coordinators().states())
        sample_limit(trace::Limit::share_state,
                     {shard->memory_bytes, here.config().groups.memory_bytes_max},
                     sample);
    sample_limit(trace::Limit::transaction_memory, here.transactions().memory_use(), sample);

    for (const coordinator::transaction::State* const shard : here.transactions().states())
        sample_transactions(*shard, here.runtime().clock.wall(), sample);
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
