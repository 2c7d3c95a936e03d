// Reads the state of the running servers; a part of ScenarioCluster.

#include "core/metadata/image/features.hpp"
#include "core/zookeeper_mode/coordination.hpp"
#include "sim/cluster/scenario_cluster.hpp"

#include <algorithm>

namespace glasslog::sim {

zookeeper::kafka::Coordination* ScenarioCluster::zookeeper_mode(NodeId node) {
    auto* const server = dynamic_cast<BrokerProgram*>(world_.program(node));
    return server == nullptr ? nullptr : server->zookeeper_mode();
}

const std::vector<std::string>& ScenarioCluster::candidates() const {
    return scenario_.is_zookeeper_mode ? scenario_.brokers : controllers_;
}

metadata::Service* ScenarioCluster::metadata(NodeId node) {
    auto* const server = dynamic_cast<BrokerProgram*>(world_.program(node));
    return server == nullptr ? nullptr : server->metadata();
}

const raft::State* ScenarioCluster::quorum_state(NodeId node) {
    metadata::Service* const service = metadata(node);
    const zookeeper::Server* const server = ensemble_.server(node);
    const raft::ReplicatedLog* log = service == nullptr ? nullptr : &service->log();
    if (server != nullptr) log = server->log();
    return log == nullptr || log->state().voter_history.empty() ? nullptr : &log->state();
}

std::int16_t ScenarioCluster::metadata_version(NodeId node) {
    const metadata::Service* const service = metadata(node);
    if (service == nullptr) return -1;
    const metadata::ImagePtr image = service->image();
    const auto level = image->features.find(std::string(metadata::metadata_version));
    return level == image->features.end() ? std::int16_t{-1} : level->second;
}

std::optional<NodeId> ScenarioCluster::controller() {
    std::optional<NodeId> found;
    LeaderEpoch newest{-1};
    std::vector<std::string> names = candidates();
    // A broker leaves the set-up as soon as a step removes it. In ZooKeeper mode, it can be the
    // controller until it has stopped, which waits for earlier steps and for its replicas to move.
    for (const std::string& name : scenario_.removed_names) {
        if (scenario_.is_zookeeper_mode && configs_.contains(name)) names.push_back(name);
    }
    for (const std::string& name : names) {
        const NodeId node = *world_.find_node(name);
        LeaderEpoch epoch{-1};
        if (auto* const service = metadata(node); service != nullptr && service->is_active())
            epoch = service->log().state().epoch;
        if (auto* const mode = zookeeper_mode(node))
            epoch = LeaderEpoch(mode->controller_epoch().value_or(-1));
        if (epoch > newest) found = node;
        newest = std::max(newest, epoch);
    }
    return found;
}

std::optional<NodeId> ScenarioCluster::follower() {
    const auto active = controller();
    for (const std::string& name : candidates()) {
        const NodeId node = *world_.find_node(name);
        if (active && node != *active && world_.is_running(node)) return node;
    }
    return std::nullopt;
}

metadata::ImagePtr ScenarioCluster::latest_image() {
    if (scenario_.is_zookeeper_mode) return ensemble_.stored_image();
    metadata::ImagePtr latest;
    for (const std::string& name : controllers_) {
        metadata::Service* const service = metadata(*world_.find_node(name));
        if (service == nullptr) continue;
        const metadata::ImagePtr image = service->image();
        if (latest == nullptr || image->offset > latest->offset) latest = image;
    }
    return latest;
}

// A broker can be ahead of a controller that replays its log.
std::optional<Uuid> ScenarioCluster::topic_id(const std::string& name) {
    metadata::ImagePtr newest = latest_image();
    for (const std::string& broker : scenario_.brokers) {
        metadata::Service* const service = metadata(*world_.find_node(broker));
        const metadata::ImagePtr own = service == nullptr ? nullptr : service->image();
        if (own != nullptr && (newest == nullptr || own->offset > newest->offset)) newest = own;
    }
    if (newest == nullptr) return std::nullopt;
    const metadata::Topic* const topic = newest->find_topic(name);
    return topic == nullptr ? Uuid() : topic->id;
}

bool ScenarioCluster::are_replicas_in_sync() {
    const metadata::ImagePtr image = latest_image();
    if (image == nullptr) return false;
    bool are_all = true;
    image->topics.for_each([&](const std::string& /*name*/, const metadata::TopicPtr& topic) {
        for (const metadata::PartitionState& state : topic->partitions) {
            are_all =
                are_all && state.leader != no_node && state.isr.size() == state.replicas.size();
        }
    });
    return are_all;
}

// True if the broker is registered, and has the leader of each partition in the image.
bool ScenarioCluster::has_same_partitions(const metadata::Image& image, const std::string& name) {
    const NodeId node = *world_.find_node(name);
    auto* const mode = zookeeper_mode(node);
    const metadata::ImagePtr own = mode == nullptr ? nullptr : mode->image();
    bool is_same = own != nullptr && image.find_broker(node) != nullptr;
    image.topics.for_each([&](const std::string& topic, const metadata::TopicPtr& stored) {
        const metadata::Topic* const known = is_same ? own->find_topic(topic) : nullptr;
        const auto leader = &metadata::PartitionState::leader;
        is_same = known != nullptr &&
                  std::ranges::equal(stored->partitions, known->partitions, {}, leader, leader);
    });
    return is_same;
}

bool ScenarioCluster::is_metadata_quiet() {
    if (candidates().empty()) return true;
    const auto active = controller();
    if (!active) return false;
    if (scenario_.is_zookeeper_mode) {
        const metadata::ImagePtr stored = latest_image();
        return stored != nullptr && std::ranges::all_of(scenario_.brokers, [&](const auto& name) {
                   return has_same_partitions(*stored, name);
               });
    }
    if (!quiet_at_) quiet_at_ = metadata(*active)->image()->offset;
    return std::ranges::all_of(server_names(scenario_), [this](const std::string& name) {
        metadata::Service* const service = metadata(*world_.find_node(name));
        return service != nullptr && service->image()->offset >= *quiet_at_;
    });
}

}  // namespace glasslog::sim
