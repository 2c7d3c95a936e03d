#include "sim/checkers/liveness_checks.hpp"

#include "core/broker/quotas/connection_limits.hpp"
#include "core/broker/reactor.hpp"
#include "core/config/settings/replication.hpp"
#include "core/metadata/configs/configs.hpp"
#include "core/protocol/messages/control/control.hpp"
#include "core/replication/fetch/throttle.hpp"
#include "core/rpc/client.hpp"
#include "core/trace/kinds/network.hpp"
#include "core/zookeeper_mode/coordination.hpp"
#include "sim/properties/replication.hpp"
#include "sim/workloads/workload.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

constexpr Duration check_interval = Duration::milliseconds(250);
constexpr std::int64_t election_rounds_max = 2;

// A broker waits this long for the response to a heartbeat, whatever its settings are.
constexpr Duration heartbeat_response_timeout = Duration::seconds(5);

// One after the other: the voters elect a leader; a broker finds it, asking one at a time; a
// session ends.
Duration failover_time_max(const broker::Config& config) {
    const raft::Timing& quorum = config.quorum.timing;
    const Duration election =
        quorum.fetch_timeout + quorum.election_timeout * 2 * election_rounds_max;
    const Duration discovery = quorum.request_timeout * std::ssize(config.quorum.bootstrap_servers);
    return election + discovery + config.life.session_timeout;
}

// One after the other: a session ends, at a tick; a broker finds a server that responds; the
// controller connects to it. The ensemble may have made the session longer than the broker wishes.
Duration failover_time_max(const Scenario& scenario, const broker::ZookeeperConfig& config) {
    const zookeeper::MemberOptions server =
        ensemble_config(scenario, scenario.ensemble.front(), "")->member;
    const Duration session = std::max(config.session_timeout, server.session_timeout_min);
    return session * 2 + server.tick + rpc::ClientConfig().connect_timeout;
}

// After a fail-over, a broker gives up its silent connections, or a follower leaves the ISR.
Duration recovery_time_max(const Scenario& scenario, const broker::Config& config) {
    const Duration replication = std::max(config.get(settings::replica_lag_time_max),
                                          config.get(settings::replica_socket_timeout));
    if (config.zookeeper) return failover_time_max(scenario, *config.zookeeper) + replication;
    return failover_time_max(config) + std::max(replication, heartbeat_response_timeout);
}

bool is_command(const trace::kinds::MessageSent& message) {
    const protocol::ApiKey key{message.api_key};
    return !message.is_response &&
           (key == protocol::LeaderAndIsrRequest::key || key == protocol::StopReplicaRequest::key ||
            key == protocol::UpdateMetadataRequest::key);
}

// Returns the links between servers that the fault cuts. A Topology has one link for each pair of
// nodes, so it cannot tell the two roles of a combined node apart.
std::optional<std::vector<Cut>> links_of(const CutOff& cut,
                                         const Scenario& scenario,
                                         World& world) {
    if (std::ranges::find_first_of(scenario.brokers, scenario.controllers) !=
        scenario.brokers.end())
        return std::nullopt;
    std::vector<Cut> links;
    for (const std::string& name : all_server_names(scenario)) {
        const bool is_broker = std::ranges::count(scenario.brokers, name) > 0;
        if (cut.peers == (is_broker ? PeerRole::brokers : PeerRole::controllers))
            links.push_back({cut.node, *world.find_node(name)});
    }
    return links;
}

// The ISR stays, because its other members can still be elected.
metadata::PartitionState without_followers(metadata::PartitionState state) {
    state.replicas = {state.leader};
    return state;
}

// Returns null unless the broker is ready.
const replication::ReplicaManager* manager_of(World& world,
                                              NodeId node,
                                              const replication::PartitionId& id) {
    auto* const program =
        node == no_node ? nullptr : dynamic_cast<BrokerProgram*>(world.program(node));
    if (program == nullptr || !program->is_ready()) return nullptr;
    const auto owner = replication::reactor_of(id, program->reactor(0).runtime().reactor_count);
    return &program->reactor(static_cast<std::size_t>(owner.value())).replicas();
}

// No event shows the high watermark that a replica has from its checkpoint.
std::int64_t committed_end_on(World& world,
                              NodeId leader,
                              const replication::PartitionId& id,
                              const PartitionValues& traced) {
    const auto* const manager = manager_of(world, leader, id);
    const replication::State* const state = manager == nullptr ? nullptr : manager->find(id);
    return std::max({traced.high_watermark,
                     traced.log_start,
                     state == nullptr ? 0 : state->high_watermark.value()});
}

// True if this broker throttles the partition in this role, and has exceeded its rate.
bool is_throttling(World& world,
                   NodeId node,
                   const replication::PartitionId& id,
                   const metadata::TopicSettings& topic,
                   replication::Role role) {
    const bool leads = role == replication::Role::leader;
    const auto& listed =
        leads ? topic.leader_throttled_replicas : topic.follower_throttled_replicas;
    if (!replication::is_throttled(listed, id.index, node)) return false;
    const auto* const manager = manager_of(world, node, id);
    if (manager == nullptr) return false;
    return leads ? manager->is_throttling_as_leader() : manager->is_throttling_as_follower();
}

// A throttled replica that is out of sync gets nothing while its broker or its leader has exceeded
// the rate (KIP-73). After a large batch at a low rate, that lasts longer than any timeout.
metadata::PartitionState without_throttled(World& world,
                                           const Topology& topology,
                                           const replication::PartitionId& id,
                                           const metadata::TopicSettings& topic,
                                           metadata::PartitionState state) {
    std::erase_if(state.replicas, [&](NodeId node) {
        return std::ranges::count(state.isr, node) == 0 &&
               topology.are_linked(node, state.leader) &&
               (is_throttling(world, state.leader, id, topic, replication::Role::leader) ||
                is_throttling(world, node, id, topic, replication::Role::follower));
    });
    return state;
}

}  // namespace

LivenessChecks::LivenessChecks(const Scenario& scenario,
                               ScenarioCluster& cluster,
                               const ConditionEvaluator& conditions,
                               ZooKeeperChecks* zookeeper,
                               Reporter report)
    : scenario_(scenario),
      cluster_(cluster),
      conditions_(conditions),
      zookeeper_(zookeeper),
      report_(std::move(report)),
      config_(*broker::config_from(server_properties(scenario, scenario.brokers.front()), "")),
      patience_(recovery_time_max(scenario, config_)) {
    check();
}

void LivenessChecks::see_event(const trace::Event& event) {
    namespace kinds = trace::kinds;
    if (!scenario_.is_zookeeper_mode) return;
    if (const auto sent = trace::decode<kinds::MessageSent>(event); sent && is_command(*sent)) {
        CommandLink& link = command_links_[{event.node, sent->to}];
        if (link.connection != sent->connection) link = {.connection = sent->connection};
        if (!link.unanswered_since) link.unanswered_since = event.time;
    }
    const auto delivered = trace::decode<kinds::MessageDelivered>(event);
    const auto closed = trace::decode<kinds::ConnectionClosed>(event);
    if (!delivered && !closed) return;
    for (auto& [ends, link] : command_links_) {
        if (delivered && delivered->connection == link.connection && !delivered->is_from_opener)
            link.unanswered_since.reset();
        if (closed && closed->connection == link.connection)
            link.is_lost_by_broker = event.node == ends.second;
    }
}

void LivenessChecks::check() {
    World& world = cluster_.world();
    const Instant now = world.now();
    world.inspect_at(now + check_interval, [this] { check(); });
    std::map<Shortfall, Instant> earlier = std::exchange(since_, {});
    const Topology topology = present_topology();
    const std::size_t fault_count = world.faults().size();
    if (topology != topology_ || fault_count != fault_count_) {
        earlier.clear();
        changed_at_ = now;
    }
    topology_ = topology;
    fault_count_ = fault_count;
    std::vector<Shortfall> found = shortfalls();
    add_stalls(found);
    for (const Shortfall& shortfall : found) {
        const Instant since = earlier.try_emplace(shortfall, now).first->second;
        since_.emplace(shortfall, since);
        const Duration lag_max = config_.get(settings::replica_lag_time_max);
        const bool is_stall = shortfall.property == &property::no_commit_stall;
        const Duration lasted = now - since;
        if (is_stall ? lasted > lag_max / 2 : is_overdue(lasted))
            report_(*shortfall.property,
                    fmt::format("{} (since {})", shortfall.text, since),
                    {.partition = shortfall.partition});
    }
}

void LivenessChecks::count(const Property& property, Duration patience) {
    if (is_awaited_ || cluster_.world().now() - changed_at_ > patience) report_.compared(property);
}

bool LivenessChecks::has_recovered() {
    is_awaited_ = true;
    const bool has_all = shortfalls().empty();
    is_awaited_ = false;
    return has_all;
}

// Steps can give a server longer timeouts than the first broker had at the start.
bool LivenessChecks::is_overdue(Duration lasted) {
    if (lasted <= patience_) return false;
    const Scenario& setup = cluster_.setup();
    for (const std::string& name : server_names(setup)) {
        if (const auto config = broker::config_from(server_properties(setup, name), ""))
            patience_ = std::max(patience_, recovery_time_max(setup, *config));
    }
    return lasted > patience_;
}

Topology LivenessChecks::present_topology() {
    World& world = cluster_.world();
    std::set<NodeId> live;
    for (const std::string& name : all_server_names(scenario_)) {
        const NodeId node = *world.find_node(name);
        if (world.is_running(node) && !world.is_paused(node)) live.insert(node);
    }
    std::vector<FaultReport> faults = world.faults();
    for (const Cut& link : cluster_.security().meddled_links())
        faults.emplace_back().fault = link;
    for (std::size_t at = 0; at < faults.size(); ++at) {
        const auto* const cut = std::get_if<CutOff>(&faults[at].fault);
        if (cut == nullptr || faults[at].is_healed) continue;
        const auto links = links_of(*cut, scenario_, world);
        faults[at].is_healed = links.has_value();
        for (const Cut& link : links.value_or(std::vector<Cut>()))
            faults.emplace_back().fault = link;
    }
    return {std::move(live), faults};
}

std::vector<LivenessChecks::Shortfall> LivenessChecks::shortfalls() {
    if (!topology_.is_exact() || cluster_.has_damaged_server()) return {};
    if (scenario_.is_zookeeper_mode) return shortfalls_with_ensemble();
    const auto controller = cluster_.controller();
    if (controller && is_linked_to_majority(*controller)) {
        count(property::quorum_available, patience_);
        const metadata::ImagePtr image = cluster_.metadata(*controller)->image();
        return partition_shortfalls(*controller, *image, *image);
    }
    if (!can_elect_controller()) return {};
    return {{&property::quorum_available,
             "a majority of the voters is linked, but has no active controller"}};
}

// The ensemble decides which brokers are alive, but the controller commands them. A broker that
// reaches the ensemble, but not the controller, stays alive and gets no metadata, as KIP-500 says
// of Kafka. The opposite case is not judged, because partition_available() takes a link to the
// controller for a session.
std::vector<LivenessChecks::Shortfall> LivenessChecks::shortfalls_with_ensemble() {
    const std::optional<NodeId> leader = cluster_.ensemble().leader();
    if (!leader || zookeeper_->has_load_written_metadata()) return {};
    const auto is_linked = [this](NodeId one) {
        return [this, one](NodeId other) { return topology_.are_linked(one, other); };
    };
    std::vector<NodeId> servers;
    for (const NodeId server : cluster_.ensemble().servers()) {
        if (topology_.are_linked(server, server)) servers.push_back(server);
    }
    if (2 * servers.size() <= cluster_.ensemble().servers().size() ||
        !std::ranges::all_of(servers, is_linked(*leader)))
        return {};
    std::vector<NodeId> alive;
    std::vector<NodeId> gone;
    for (const std::string& name : scenario_.brokers) {
        const NodeId node = *cluster_.world().find_node(name);
        const auto link_count = std::ranges::count_if(servers, is_linked(node));
        if ((link_count > 0 && link_count < std::ssize(servers)) || is_filled_by_hog(node))
            return {};
        (link_count > 0 ? alive : gone).push_back(node);
    }
    if (alive.empty()) return {};
    const NodeId controller = cluster_.controller().value_or(no_node);
    if (std::ranges::count(alive, controller) == 0)
        return {{&property::partitions_available,
                 "brokers are linked to the ensemble, but none of them is the controller"}};
    if (!std::ranges::all_of(alive, is_linked(controller)) ||
        std::ranges::any_of(gone, is_linked(controller)))
        return {};
    return partition_shortfalls(controller,
                                *cluster_.latest_image(),
                                *cluster_.zookeeper_mode(controller)->image());
}

// The text has the high watermark, so a stall ends when it moves.
void LivenessChecks::add_stalls(std::vector<Shortfall>& found) {
    const metadata::ImagePtr image = cluster_.latest_image();
    if (image == nullptr) return;
    for (const TopicSpec& spec : scenario_.topics) {
        const metadata::Topic* const topic = image->find_topic(spec.name);
        for (std::size_t index = 0; topic != nullptr && index < topic->partitions.size(); ++index) {
            const std::string partition = fmt::format("{}-{}", spec.name, index);
            const PartitionValues log = conditions_.partition(partition);
            const metadata::PartitionState& state = topic->partitions[index];
            const bool has_majority = 2 * state.isr.size() > state.replicas.size();
            if (!has_majority || log.log_end <= 0) continue;
            count(property::no_commit_stall, config_.get(settings::replica_lag_time_max) / 2);
            if (std::max(log.high_watermark, log.log_start) >= log.log_end) continue;
            found.push_back(
                {&property::no_commit_stall,
                 fmt::format("{}: most replicas are in sync, but the high watermark stays at {}",
                             partition,
                             log.high_watermark),
                 partition});
        }
    }
}

// In ZooKeeper mode, `image` has what the ensemble has stored about the partitions. That includes
// topics that are being deleted, and no settings.
std::vector<LivenessChecks::Shortfall> LivenessChecks::partition_shortfalls(
    NodeId controller, const metadata::Image& image, const metadata::Image& configs) {
    std::vector<Shortfall> found;
    const metadata::ConfigLayers layers{configs, config_.properties, no_node};
    image.topics.for_each([&](const std::string& name, const metadata::TopicPtr& topic) {
        if (configs.find_topic(topic->id) == nullptr) return;
        const std::int64_t min_isr =
            metadata::topic_value(layers, name, settings::min_insync_replicas);
        for (std::size_t index = 0; index < topic->partitions.size(); ++index) {
            const PartitionIndex own(static_cast<std::int32_t>(index));
            count(property::partitions_available, patience_);
            const metadata::PartitionState& state = topic->partitions[index];
            const std::string partition = fmt::format("{}-{}", name, index);
            const PartitionValues log = conditions_.partition(partition);
            const LeaderProgress leader{
                .high_watermark =
                    committed_end_on(cluster_.world(), state.leader, {topic->id, own}, log),
                .log_end = log.log_end,
                .min_isr = std::min<std::int64_t>(min_isr, std::ssize(state.replicas))};
            if (const auto missed = missed_successor(topology_, controller, state, leader.min_isr))
                found.push_back(
                    {&property::partitions_available, partition + ": " + *missed, partition});
            auto text = partition_available(topology_, controller, state, leader);
            if (!text || may_await_replica(controller, state) ||
                may_await_command(controller, state))
                continue;
            const metadata::PartitionState unhindered =
                is_filled_by_hog(state.leader)
                    ? without_followers(state)
                    : without_throttled(cluster_.world(),
                                        topology_,
                                        {topic->id, own},
                                        metadata::topic_settings(layers, name),
                                        state);
            text = partition_available(topology_, controller, unhindered, leader);
            if (text)
                found.push_back(
                    {&property::partitions_available, partition + ": " + *text, partition});
        }
    });
    return found;
}

// In ZooKeeper mode, the last member stays in the ISR even if it may have lost records. Unlike
// Kafka's, the controller then waits for the other replicas, to compare their logs (Plan::settle).
bool LivenessChecks::may_await_replica(NodeId controller,
                                       const metadata::PartitionState& state) const {
    const auto is_absent = [&](NodeId node) { return !topology_.are_linked(controller, node); };
    return scenario_.is_zookeeper_mode && state.leader == no_node && state.isr.size() == 1 &&
           std::ranges::any_of(state.replicas, is_absent);
}

// The controller of ZooKeeper mode sends a broker one command at a time, and no heartbeats. So it
// notices a half-open connection only when a command times out, and until then the broker does not
// learn its roles. Kafka waits as long (request.timeout.ms in ControllerChannelManager).
bool LivenessChecks::may_await_command(NodeId controller,
                                       const metadata::PartitionState& state) const {
    return std::ranges::any_of(state.replicas, [&](NodeId node) {
        const auto entry = command_links_.find({controller, node});
        if (entry == command_links_.end()) return false;
        const CommandLink& link = entry->second;
        return link.is_lost_by_broker && link.unanswered_since &&
               cluster_.world().now() - *link.unanswered_since <= rpc::SendOptions().timeout;
    });
}

// Kafka exempts the listener for other brokers from max.connections only if it is not the only
// listener (KIP-402, ConnectionQuotas.protectedListener). Otherwise a hog keeps followers out.
bool LivenessChecks::is_filled_by_hog(NodeId node) {
    if (node == no_node) return false;
    auto* const program = dynamic_cast<BrokerProgram*>(cluster_.world().program(node));
    if (cluster_.metadata(node) == nullptr && cluster_.zookeeper_mode(node) == nullptr)
        return false;
    broker::Reactor& first = program->reactor(0);
    const broker::Config& config = first.config();
    const bool has_hog = std::ranges::any_of(cluster_.setup().loads, [&](const LoadSpec& load) {
        return std::holds_alternative<HogLoad>(load.work) &&
               first.connection_count_from(load.client) > 0;
    });
    if (!has_hog || first.server().is_protected(config.replication_listener)) return false;
    const std::int64_t limit =
        metadata::broker_value({first.image(), config.properties, node}, settings::max_connections);
    for (std::size_t i = 0; i < static_cast<std::size_t>(config.reactor_count); ++i) {
        if (program->reactor(i).server().member_count() >= broker::share_of_reactor(config, limit))
            return true;
    }
    return false;
}

// A node whose disk was replaced is no longer the voter with its id.
std::vector<NodeId> LivenessChecks::running_voters(const raft::VoterSet& voters) {
    std::vector<NodeId> nodes;
    for (const raft::Voter& voter : voters.all()) {
        const raft::State* const state = cluster_.quorum_state(voter.voter_id);
        if (state != nullptr && voters.contains(state->self)) nodes.push_back(voter.voter_id);
    }
    return nodes;
}

// During a change of the voters, controllers have different sets. Each needs a linked majority.
bool LivenessChecks::can_elect_controller() {
    bool has_voter = false;
    for (const std::string& name : scenario_.controllers) {
        const raft::State* const state = cluster_.quorum_state(*cluster_.world().find_node(name));
        if (state == nullptr || !state->is_voter()) continue;
        const std::vector<NodeId> linked =
            topology_.largest_clique(running_voters(state->voters()));
        if (linked.size() < state->voters().majority()) return false;
        has_voter = true;
    }
    return has_voter;
}

bool LivenessChecks::is_linked_to_majority(NodeId controller) {
    const raft::VoterSet& voters = cluster_.quorum_state(controller)->voters();
    std::vector<NodeId> linked = running_voters(voters);
    std::erase_if(linked, [&](NodeId voter) { return !topology_.are_linked(controller, voter); });
    return linked.size() >= voters.majority();
}

}  // namespace glasslog::sim
