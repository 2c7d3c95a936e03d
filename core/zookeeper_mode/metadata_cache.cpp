#include "core/zookeeper_mode/metadata_cache.hpp"

#include "core/base/check.hpp"
#include "core/metadata/controller/topic_name.hpp"
#include "core/metadata/image/node_sets.hpp"
#include "core/zookeeper_mode/znodes.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::zookeeper::kafka {
namespace {

using protocol::WireError;

constexpr std::size_t cached_partitions_max = 1'000'000;
constexpr std::size_t cached_brokers_max = 2'000;

// The fields that LeaderAndIsr and UpdateMetadata share.
metadata::PartitionState state_in(const auto& sent) {
    metadata::PartitionState state;
    state.replicas = sent.replicas;
    // At the end of a reassignment, Kafka removes replicas before it takes them out of the ISR.
    for (const NodeId leaving : metadata::without(sent.isr, sent.replicas))
        state.replicas.push_back(leaving);
    state.isr = sent.isr;
    state.leader = sent.leader;
    state.leader_epoch = sent.leader_epoch;
    state.partition_epoch = sent.partition_epoch;
    return state;
}

bool is_usable(const auto& sent) {
    if (std::max(sent.replicas.size(), sent.isr.size()) > cached_brokers_max) return false;
    const bool has_valid_leader =
        sent.leader == no_node || metadata::contains(sent.isr, sent.leader);
    return has_valid_leader && sent.leader_epoch.value() >= 0 && !sent.replicas.empty() &&
           !metadata::has_repeats(sent.replicas) && !metadata::has_repeats(sent.isr) &&
           sent.partition_index.value() >= 0 &&
           sent.partition_index.value() < partitions_per_topic_max;
}

// True if `topic` has each partition of `before`, in the same or a later leader epoch.
bool is_successor(const metadata::Topic& topic, const metadata::Topic& before) {
    return topic.partitions.size() >= before.partitions.size() &&
           std::equal(
               before.partitions.begin(),
               before.partitions.end(),
               topic.partitions.begin(),
               [](const auto& was, const auto& is) { return was.leader_epoch <= is.leader_epoch; });
}

}  // namespace

MetadataCache::MetadataCache(metadata::Broker self, std::vector<metadata::Topic> assigned)
    : self_(self.id) {
    put(std::move(self));
    for (metadata::Topic& topic : assigned) {
        Known* const known = find_or_add(topic.name, topic.id);
        if (known == nullptr) continue;
        partition_count_ += topic.partitions.size();
        *known = {std::move(topic), {}, true, true};
    }
    news_ = {};
}

// Null if the name or the id belongs to another topic. That happens if the znodes of a topic were
// removed by hand, and it was created again.
MetadataCache::Known* MetadataCache::find_or_add(const std::string& name, const Uuid& id) {
    const auto found = topics_.find(name);
    if (found != topics_.end() && found->second.topic.id == id) return &found->second;
    if (id.is_zero() || names_.contains(id) || metadata::topic_name_complaint(name)) return nullptr;
    if (topics_.size() >= cached_partitions_max) return nullptr;
    if (found != topics_.end()) drop_or_stop(found->second);
    if (topics_.contains(name)) return nullptr;
    names_[id] = name;
    news_.added.push_back(id);
    changed_.insert(name);
    Known& known = topics_[name];
    known.topic = {name, id, {}};
    return &known;
}

// Epochs never go back, whichever request arrives first. Suppose that a request makes this broker
// the leader in epoch 4, times out, and is repeated. A later one makes it a follower in epoch 5,
// and then the first copy arrives. The broker would lead again, and accept records that its
// successor never gets. Every write of a state raises one of the epochs, so comparing them is
// enough. image() asserts it.
WireError MetadataCache::update(Known& known,
                                PartitionIndex index,
                                metadata::PartitionState state) {
    auto& partitions = known.topic.partitions;
    const auto at = static_cast<std::size_t>(index.value());
    if (at >= partitions.size()) {
        const std::size_t added = at + 1 - partitions.size();
        if (partition_count_ + added > cached_partitions_max) return WireError::invalid_request;
        partition_count_ += added;
        partitions.resize(at + 1, {.leader_epoch = no_leader_epoch});
    }
    metadata::PartitionState& before = partitions[at];
    const std::pair epochs(state.leader_epoch, state.partition_epoch);
    const std::pair epochs_before(before.leader_epoch, before.partition_epoch);
    if (epochs < epochs_before) return WireError::stale_controller_epoch;
    // UpdateMetadata does not have this field.
    if (epochs == epochs_before)
        state.leader_recovery_state =
            std::max(state.leader_recovery_state, before.leader_recovery_state);
    if (state == before) return WireError::none;
    before = std::move(state);
    changed_.insert(known.topic.name);
    return WireError::none;
}

WireError MetadataCache::command(Known& known,
                                 const protocol::LeaderAndIsrRequest::Partition& sent) {
    if (!is_usable(sent)) return WireError::invalid_request;
    if (!metadata::contains(sent.replicas, self_)) return WireError::unknown_topic_or_partition;
    metadata::PartitionState state = state_in(sent);
    state.leader_recovery_state = sent.leader_recovery_state;
    const WireError error = update(known, sent.partition_index, std::move(state));
    if (error != WireError::none) return error;
    Local& local = known.replicas[sent.partition_index];
    if (std::exchange(local.stop, Stop::no) != Stop::no) changed_.insert(known.topic.name);
    const bool is_repeated = std::exchange(local.commanded, sent.leader_epoch) == sent.leader_epoch;
    return is_repeated ? WireError::stale_controller_epoch : WireError::none;
}

protocol::LeaderAndIsrResponse MetadataCache::take(const protocol::LeaderAndIsrRequest& request) {
    protocol::LeaderAndIsrResponse response;
    for (const auto& topic : request.topic_states) {
        Known* const known = find_or_add(topic.topic_name, topic.topic_id);
        response.topics.push_back({topic.topic_id, {}});
        for (const auto& sent : topic.partition_states) {
            const WireError error =
                known == nullptr ? WireError::inconsistent_topic_id : command(*known, sent);
            response.topics.back().partition_errors.push_back({sent.partition_index, error});
        }
    }
    return response;
}

WireError MetadataCache::stop(Known& known, const protocol::StopReplicaRequest::Partition& sent) {
    const metadata::PartitionState* const state = known.topic.find(sent.partition_index);
    if (state == nullptr) return WireError::none;
    // Suppose that a reassignment removes this replica, and its StopReplica is delayed. A second
    // one brings the replica back, and it joins the ISR. The old request would then delete a log
    // that counts as in sync. Each reassignment raises the leader epoch, so that request has a
    // lower one (KIP-570). The property `leader-candidate-complete` checks it.
    if (sent.leader_epoch.value() >= 0 && sent.leader_epoch < state->leader_epoch)
        return WireError::fenced_leader_epoch;
    if (!metadata::contains(state->replicas, self_)) return WireError::none;
    Stop& stop = known.replicas[sent.partition_index].stop;
    stop = std::max(stop, sent.delete_partition ? Stop::deleted : Stop::stopped);
    changed_.insert(known.topic.name);
    return WireError::none;
}

protocol::StopReplicaResponse MetadataCache::take(const protocol::StopReplicaRequest& request) {
    protocol::StopReplicaResponse response;
    for (const auto& topic : request.topic_states) {
        const auto known = topics_.find(topic.topic_name);
        for (const auto& sent : topic.partition_states) {
            const WireError error =
                known == topics_.end() ? WireError::none : stop(known->second, sent);
            response.partition_errors.push_back({topic.topic_name, sent.partition_index, error});
        }
    }
    return response;
}

protocol::UpdateMetadataResponse MetadataCache::take(
    const protocol::UpdateMetadataRequest& request) {
    if (request.live_brokers.size() > cached_brokers_max) return {WireError::invalid_request};
    image_.controller = request.controller_id;
    update_brokers(request.live_brokers);
    for (const auto& topic : request.topic_states)
        update_topic(topic);
    return {};
}

void MetadataCache::update_topic(const protocol::UpdateMetadataRequest::Topic& sent) {
    if (sent.partition_states.empty()) return;
    if (sent.partition_states.front().leader == protocol::leader_during_deletion) {
        if (const std::string* const name = find_name(sent.topic_id)) drop(*name);
        return;
    }
    Known* const known = find_or_add(sent.topic_name, sent.topic_id);
    if (known == nullptr) return;
    if (!std::exchange(known->is_complete, true)) changed_.insert(sent.topic_name);
    for (const auto& partition : sent.partition_states) {
        if (!is_usable(partition)) continue;
        ignore(update(*known, partition.partition_index, state_in(partition)),
               "the response has no errors of partitions");
    }
}

// A broker that is not live stays as fenced, as in KRaft. The request has no broker epochs.
void MetadataCache::update_brokers(
    const std::vector<protocol::UpdateMetadataRequest::Broker>& live) {
    const auto before = image_.brokers;
    before.for_each([&](NodeId id, const metadata::BrokerPtr& broker) {
        if (std::ranges::count(live, id, &protocol::UpdateMetadataRequest::Broker::id) > 0) return;
        metadata::Broker gone = *broker;
        gone.is_fenced = true;
        put(std::move(gone));
        if (before.size() > cached_brokers_max && id != self_)
            image_.brokers = image_.brokers.without(id);
    });
    for (const auto& sent : live) {
        metadata::Broker broker;
        broker.id = sent.id;
        if (sent.id == self_) broker.epoch = image_.find_broker(self_)->epoch;
        broker.rack = sent.rack;
        broker.is_fenced = false;
        for (const auto& one : sent.endpoints) {
            const auto port = static_cast<std::uint16_t>(one.port);
            broker.endpoints.push_back({one.listener, one.host, port, one.security_protocol});
        }
        if (sent.id.value() >= 0) put(std::move(broker));
    }
}

void MetadataCache::put(metadata::Broker broker) {
    const NodeId id = broker.id;
    const metadata::Broker* const before = image_.find_broker(id);
    if (before != nullptr && *before == broker) return;
    image_.brokers =
        image_.brokers.with(id, std::make_shared<const metadata::Broker>(std::move(broker)));
}

void MetadataCache::set_own_epoch(BrokerEpoch epoch) {
    metadata::Broker self = *image_.find_broker(self_);
    self.epoch = epoch;
    put(std::move(self));
}

void MetadataCache::configured(const Uuid& topic) {
    const std::string* const name = find_name(topic);
    if (name == nullptr) return;
    topics_.at(*name).is_configured = true;
    changed_.insert(*name);
}

void MetadataCache::note_deletion(const std::string& topic) {
    const auto known = topics_.find(topic);
    if (known != topics_.end()) known->second.is_being_deleted = true;
}

void MetadataCache::drop_unless_hosted(const Uuid& topic) {
    const std::string* const name = find_name(topic);
    if (name != nullptr) drop_or_stop(topics_.at(*name));
}

// For a topic that has ended while this broker was away. No controller has asked to delete its
// logs, but they must not accept records that are meant for a new topic with this name.
void MetadataCache::drop_or_stop(Known& known) {
    if (known.is_being_deleted || !is_hosted(known)) return drop(known.topic.name);
    for (std::size_t at = 0; at < known.topic.partitions.size(); ++at) {
        Stop& stop = known.replicas[index_at(at)].stop;
        stop = std::max(stop, Stop::stopped);
    }
    changed_.insert(known.topic.name);
}

void MetadataCache::drop(std::string name) {
    const auto gone = topics_.extract(name);
    if (!gone) return;
    const metadata::Topic& topic = gone.mapped().topic;
    names_.erase(topic.id);
    partition_count_ -= topic.partitions.size();
    image_.topics = image_.topics.without(name);
    image_.topics_by_id = image_.topics_by_id.without(topic.id);
    news_.removed.push_back(std::move(name));
}

TopicNews MetadataCache::take_news() {
    return std::exchange(news_, {});
}

const std::string* MetadataCache::find_name(const Uuid& topic) const {
    const auto found = names_.find(topic);
    return found == names_.end() ? nullptr : &found->second;
}

bool MetadataCache::is_hosted(const Known& known) const {
    return std::ranges::any_of(shown(known).partitions, [&](const metadata::PartitionState& one) {
        return metadata::contains(one.replicas, self_);
    });
}

// A replica neither leads nor fetches without a leader, and is deleted if it is not assigned.
metadata::Topic MetadataCache::shown(const Known& known) const {
    metadata::Topic topic = known.topic;
    for (const auto& [index, local] : known.replicas) {
        metadata::PartitionState& state = topic.partitions[static_cast<std::size_t>(index.value())];
        if (local.stop == Stop::no || !metadata::contains(state.replicas, self_)) continue;
        if (local.stop == Stop::stopped || state.leader == self_) state.leader = no_node;
        if (local.stop == Stop::stopped) continue;
        std::erase(state.replicas, self_);
        std::erase(state.isr, self_);
    }
    return topic;
}

const metadata::Image& MetadataCache::image() {
    for (const std::string& name : std::exchange(changed_, {})) {
        const auto known = topics_.find(name);
        if (known == topics_.end() || known->second.topic.partitions.empty()) continue;
        // A topic stays hidden until its settings are read: with the defaults, retention could
        // delete records that it is meant to keep. It also waits for all its partitions, because
        // producers would hash keys by too small a count.
        if (!known->second.is_complete || !known->second.is_configured) continue;
        const auto topic = std::make_shared<const metadata::Topic>(shown(known->second));
        const metadata::Topic* const before = image_.find_topic(topic->id);
        CHECK(before == nullptr || is_successor(*topic, *before), "leader epochs never go back");
        image_.topics = image_.topics.with(name, topic);
        image_.topics_by_id = image_.topics_by_id.with(topic->id, topic);
    }
    return image_;
}

}  // namespace glasslog::zookeeper::kafka
