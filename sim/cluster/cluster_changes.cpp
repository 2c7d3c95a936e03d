// The steps that change the set-up of a running cluster; a part of ScenarioCluster.

#include "core/base/overloaded.hpp"
#include "core/config/settings/groups.hpp"
#include "core/config/settings/topics.hpp"
#include "core/trace/kinds/stage.hpp"
#include "sim/cluster/scenario_cluster.hpp"
#include "sim/language/setup.hpp"
#include "sim/workloads/member_program.hpp"
#include "sim/workloads/producer_program.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

constexpr Duration workshop_metadata_age = Duration::seconds(1);
constexpr Duration restart_check_interval = Duration::milliseconds(50);

// The next server of a rolling restart waits at most this long for the previous one.
constexpr Duration restart_patience = Duration::seconds(15);

// A removed member that cannot reach its coordinator stops without leaving after this time.
constexpr Duration leave_patience = Duration::seconds(3);

bool assigns_replicas_to(const metadata::Image& image, NodeId broker) {
    bool has_replica = false;
    image.topics.for_each([&](const std::string& /*name*/, const metadata::TopicPtr& topic) {
        for (const metadata::PartitionState& partition : topic->partitions)
            has_replica = has_replica || std::ranges::count(partition.replicas, broker) > 0;
    });
    return has_replica;
}

}  // namespace

void ScenarioCluster::change(const Step& step) {
    const auto* const set = std::get_if<SetLoadStep>(&step);
    const bool is_basic =
        std::holds_alternative<GrowStep>(step) || std::holds_alternative<SetTopicStep>(step) ||
        (set != nullptr &&
         std::holds_alternative<ProduceLoad>(find_load(scenario_, set->load)->work));
    if (!is_basic) is_workshop_ = true;
    if (const auto* const more = std::get_if<GrowStep>(&step); more != nullptr && !is_workshop_)
        return grow_at_once(*more);
    if (const auto* const removal = std::get_if<RemoveStep>(&step)) {
        for (const std::string& name : loads_removed_by(scenario_, *removal))
            remove_load(*world_.find_node(name));
    }
    change_setup(scenario_, step);
    if (is_workshop_ && !scenario_.brokers.empty()) update_bootstrap();
    if (const auto* const added = std::get_if<AddLoadStep>(&step)) add_load(added->load);
    if (!std::holds_alternative<SeekStep>(step)) changed_(step);
    const std::string text = print(step);
    std::visit(overloaded{[&](const AddBrokerStep& s) { start_added_broker(s.name); },
                          [&](const AddTopicStep& s) {
                              queue().push(text, changes::CreateTopic{s.topic});
                          },
                          [&](const AddLoadStep& s) { start_added_load(s.load); },
                          [&](const RemoveStep& s) { remove(s); },
                          [&](const GrowStep& s) { grow(s); },
                          [&](const SpreadStep& s) { spread(s); },
                          [&](const SeekStep& s) { queue().push(text, s); },
                          [&](const SetTopicStep& s) { configure(s); },
                          [&](const SetLoadStep& s) { configure(s); },
                          [&](const SetBrokerStep& s) { configure(s); },
                          [](const auto&) { UNREACHABLE(); }},
               step);
}

ChangeQueue& ScenarioCluster::queue() {
    return operator_client().changes();
}

std::size_t ScenarioCluster::open_change_count() {
    if (!world_.find_node("operator")) return restarts_.size();
    OperatorProgram& client = operator_client();
    return restarts_.size() + client.topics().open_count() + client.changes().open_count() +
           client.errands().open_count();
}

bool ScenarioCluster::has_operator_requests() {
    return world_.find_node("operator") && operator_client().has_requests();
}

bool ScenarioCluster::is_changing(const std::string& topic) {
    if (!world_.find_node("operator")) return false;
    OperatorProgram& client = operator_client();
    return client.topics().is_changing(topic) || client.changes().is_changing(topic);
}

std::string ScenarioCluster::oldest_change_text() {
    if (!restarts_.empty()) return "the restart of " + world_.name_of(restarts_.front());
    OperatorProgram& client = operator_client();
    if (client.topics().open_count() > 0) return client.topics().oldest_text();
    return client.changes().is_idle() ? client.errands().oldest_text()
                                      : client.changes().oldest_text();
}

const TopicSpec* ScenarioCluster::wanted_topic(const std::string& name) {
    return find_topic(scenario_, name);
}

// A client never changes its bootstrap servers, so it finds later brokers by the names that
// stand for all of them.
void ScenarioCluster::update_bootstrap() {
    std::vector<NodeId> nodes;
    client_config_.bootstrap.clear();
    for (const std::string& name : scenario_.brokers) {
        if (const auto node = world_.find_node(name)) nodes.push_back(*node);
        if (std::ranges::count(scenario_.late_brokers, name) == 0)
            client_config_.bootstrap.push_back({name, broker_port});
    }
    client_config_.bootstrap.push_back({any_broker_host, broker_port});
    client_config_.metadata_age_max = workshop_metadata_age;
    world_.set_alias(any_broker_host, nodes);
    for (const NodeId gone : retired_)
        world_.set_alias(world_.name_of(gone), nodes);
}

std::vector<Machines::Broker> ScenarioCluster::servers_at(const std::vector<std::string>& names,
                                                          std::uint16_t port) {
    std::vector<Broker> all;
    for (const std::string& name : names) {
        const NodeId node = *world_.find_node(name);
        all.push_back({node, {name, port}, world_.is_running(node) && !is_stopping(node)});
    }
    return all;
}

std::vector<Machines::Broker> ScenarioCluster::brokers() {
    return servers_at(scenario_.brokers, broker_port);
}

std::vector<Machines::Broker> ScenarioCluster::staying_controllers() {
    return servers_at(scenario_.controllers, controller_port);
}

// --- adding -------------------------------------------------------------------------------------

void ScenarioCluster::start_added_broker(const std::string& name) {
    add_server(name);
    if (!scenario_.controllers.empty()) format(name);
    update_bootstrap();
    world_.start(*world_.find_node(name));
}

void ScenarioCluster::start_added_load(const LoadSpec& load) {
    if (std::holds_alternative<MemberLoad>(load.work)) create_offsets_topic();
    if (!starts_later(load)) world_.start(*world_.find_node(load.client));
}

// A broker would create it with as many replicas as the cluster had brokers at its start, and fail
// if fewer are left.
void ScenarioCluster::create_offsets_topic() {
    const broker::Properties file = server_properties(scenario_, scenario_.brokers.front());
    const auto running_count =
        static_cast<std::int32_t>(std::ranges::count(brokers(), true, &Broker::is_running));
    const std::int32_t replicas =
        config::value_in(file, settings::offsets_topic_replication_factor);
    const std::int32_t bytes = config::value_in(file, settings::offsets_topic_segment_bytes);
    const TopicSpec topic{std::string(offsets_topic),
                          config::value_in(file, settings::offsets_topic_num_partitions),
                          std::clamp(running_count, 1, replicas),
                          {{settings::cleanup_policy.key, "compact"},
                           {settings::compression_type.key, "producer"},
                           {settings::segment_bytes.key, std::to_string(bytes)}}};
    queue().push("create " + topic.name, changes::CreateTopic{topic});
}

void ScenarioCluster::grow(const GrowStep& step) {
    queue().push(print(Step(step)), changes::Grow{step.topic, step.partitions});
    for (const LoadSpec& load : scenario_.loads) {
        if (LoadProgram* const program = running_load(load); program && load.topic == step.topic)
            program->expect_partitions(step.partitions);
    }
}

void ScenarioCluster::spread(const SpreadStep& step) {
    const TopicSpec* const topic = find_topic(scenario_, step.topic);
    if (topic == nullptr) create_offsets_topic();
    const std::int32_t partitions = topic == nullptr ? 1 : topic->partitions;
    queue().push(print(Step(step)), changes::Place{step.topic, partitions, step.replicas, true});
}

// --- removing -----------------------------------------------------------------------------------

bool ScenarioCluster::is_removed(NodeId node) const {
    return std::ranges::count(scenario_.removed_names, world_.name_of(node)) > 0;
}

void ScenarioCluster::remove(const RemoveStep& step) {
    const std::string text = print(Step(step));
    if (step.what == RemoveStep::What::topic) {
        history_.promises().edit_topic(step.name).may_be_deleted = true;
        return queue().push(text, changes::DeleteTopic{step.name});
    }
    if (step.what == RemoveStep::What::group)
        return queue().push(text, changes::DeleteGroup{step.name});
    if (!configs_.contains(step.name)) return;  // it is a load
    const NodeId node = *world_.find_node(step.name);
    const auto is_member = [](const LoadSpec& load) {
        return std::holds_alternative<MemberLoad>(load.work);
    };
    restarting_.erase(node);
    std::erase(restarts_, node);
    if (std::ranges::any_of(scenario_.loads, is_member)) create_offsets_topic();
    const bool is_controller = std::ranges::count(controllers_, step.name) > 0;
    for (const LoadSpec& load : scenario_.loads) {
        // The present process of such a load would add the voter again.
        if (is_controller && std::holds_alternative<VotersLoad>(load.work) && running_load(load))
            restart_cleanly(*world_.find_node(load.client));
    }
    const auto remaining_count = static_cast<std::int32_t>(scenario_.brokers.size());
    queue().push(text, changes::Retire{node, remaining_count, scenario_.is_zookeeper_mode});
}

void ScenarioCluster::remove_load(NodeId node) {
    restarting_.erase(node);
    if (!world_.is_running(node)) {
        world_.emit(node, trace::kinds::NodeRemoved{});
        return;
    }
    leaving_.insert(node);
    stop_soon(node);
    world_.at(world_.now() + leave_patience, [this, node] { world_.stop(node); });
}

bool ScenarioCluster::is_voter(NodeId server) {
    if (std::ranges::count(controllers_, world_.name_of(server)) == 0) return false;
    bool is_removal_committed = false;
    for (const std::string& name : controllers_) {
        const raft::State* const state = quorum_state(*world_.find_node(name));
        if (state == nullptr) continue;
        if (state->voters().find(server) != nullptr) return true;
        // A controller with an empty disk knows no voters either, until it has found the leader.
        if (state->has_live_leader() && state->voter_history.back().offset < state->high_watermark)
            is_removal_committed = true;
    }
    return !is_removal_committed;
}

// A topic that is created while the broker stops, or before it is unregistered, can get its only
// replica there. So even a broker that has gone must return.
void ScenarioCluster::wake(NodeId broker) {
    world_.at(world_.now(), [this, broker] {
        const metadata::ImagePtr image = latest_image();
        if (image != nullptr && assigns_replicas_to(*image, broker)) retired_.erase(broker);
        if (!retired_.contains(broker) && !leaving_.contains(broker)) world_.restart(broker);
    });
}

// The controller may know of replicas that Metadata responses lack: in ZooKeeper mode, a deleted
// topic exists until each of its brokers has deleted its files.
bool ScenarioCluster::retire(NodeId broker) {
    const metadata::ImagePtr image = latest_image();
    if (image == nullptr || leaving_.contains(broker)) return false;
    if (assigns_replicas_to(*image, broker)) {
        wake(broker);
        return false;
    }
    if (retired_.contains(broker)) return true;
    leaving_.insert(broker);
    world_.at(world_.now(), [this, broker] {
        if (!world_.is_running(broker)) return see_end(broker, false);
        if (world_.is_paused(broker)) return world_.crash(broker);
        if (!is_stopping(broker)) stop(broker);
    });
    return false;
}

bool ScenarioCluster::is_forgotten(NodeId broker) {
    const metadata::ImagePtr image = latest_image();
    return image != nullptr && controller() && image->find_broker(broker) == nullptr &&
           !assigns_replicas_to(*image, broker);
}

void ScenarioCluster::see(NodeId node, const trace::AnyKind& kind) {
    kind.match([&](const trace::kinds::DiskFailed& e) { failed_paths_[node].insert(e.path); });
    if (kind.is<trace::kinds::NodeStarted>()) failed_paths_.erase(node);
    const bool has_stopped = kind.is<trace::kinds::NodeStopped>();
    if (!has_stopped && !kind.is<trace::kinds::NodeCrashed>()) return;
    if (!leaving_.contains(node) && !restarting_.contains(node)) return;
    world_.at(world_.now(), [this, node, has_stopped] { see_end(node, has_stopped); });
}

// A node that crashes while it stops for a restart stays down, as after any other crash.
void ScenarioCluster::see_end(NodeId node, bool has_stopped) {
    if (restarting_.erase(node) > 0 && has_stopped) world_.restart(node);
    if (leaving_.erase(node) == 0) return;
    // A topic that was created during the stop can have its only replica here. The operator starts
    // the broker again to drain it. The scenario `topic-on-a-leaving-broker` checks it.
    const metadata::ImagePtr image = latest_image();
    if (image != nullptr && assigns_replicas_to(*image, node)) return;
    world_.emit(node, trace::kinds::NodeRemoved{});
    if (!configs_.contains(world_.name_of(node))) return;
    retired_.insert(node);
    std::erase(controllers_, world_.name_of(node));
    update_bootstrap();
}

// --- settings -----------------------------------------------------------------------------------

void ScenarioCluster::configure(const SetTopicStep& step) {
    if (is_workshop_)
        return queue().push(print(Step(step)),
                            changes::Configure{{.name = step.topic}, step.configs});
    if (are_topics_created()) return operator_client().configure(step);
    world_.at(world_.now() + Duration::milliseconds(10), [this, step] {
        if (find_topic(scenario_, step.topic) != nullptr) configure(step);
    });
}

void ScenarioCluster::configure(const SetLoadStep& step) {
    const LoadSpec& load = *find_load(scenario_, step.load);
    LoadProgram* const program = running_load(load);
    if (program == nullptr) return;
    auto* const producer = dynamic_cast<ProducerProgram*>(program);
    auto* const member = dynamic_cast<MemberProgram*>(program);
    if (producer != nullptr) producer->change(std::get<ProduceLoad>(load.work));
    const bool is_applied = producer != nullptr ||
                            (member != nullptr && member->change(std::get<MemberLoad>(load.work)));
    const bool is_tuned = std::ranges::any_of(step.options, [](const auto& option) {
        return find_tuning_option(option.first) != nullptr;
    });
    if (!is_applied || is_tuned) restart_cleanly(*world_.find_node(load.client));
}

// All settings go into the files, so that servers which start later have them, too.
void ScenarioCluster::configure(const SetBrokerStep& step) {
    const std::vector<std::string> servers = servers_of(scenario_, step);
    for (const std::string& name : servers)
        read_config(name, properties_of(name));
    Settings dynamic = step.configs;
    const auto is_read_only = [&](const auto& one) { return !is_dynamic_setting(step, one.first); };
    if (std::erase_if(dynamic, is_read_only) > 0) plan_restarts(servers);
    if (dynamic.empty()) return;
    client::ConfigResource resource{.name = "", .type = protocol::ConfigResourceType::broker};
    if (!step.broker.empty()) {
        resource.broker = *world_.find_node(step.broker);
        resource.name = std::to_string(resource.broker.value());
    }
    const auto restart = [this, servers] { plan_restarts(servers); };
    queue().push(print(Step(step)), changes::Configure{resource, dynamic, restart});
}

void ScenarioCluster::plan_restarts(const std::vector<std::string>& servers) {
    for (const std::string& name : servers) {
        const NodeId node = *world_.find_node(name);
        if (is_removed(node)) continue;
        outdated_.insert(node);
        if (std::ranges::count(restarts_, node) == 0) restarts_.push_back(node);
    }
    if (!std::exchange(is_rolling_, true))
        world_.at(world_.now() + restart_check_interval, [this] { roll(Instant()); });
}

// Restarts one server at a time. A server that is down reads its new file when it starts.
void ScenarioCluster::roll(Instant restarted_at) {
    is_rolling_ = !restarts_.empty();
    if (!is_rolling_) return;
    const NodeId node = restarts_.front();
    const auto* const server = dynamic_cast<ServerProgram*>(world_.program(node));
    const bool is_overdue = world_.now() > restarted_at + restart_patience;
    if (server != nullptr && outdated_.contains(node)) {
        if (!world_.is_paused(node)) restart_cleanly(node);
        restarted_at = world_.now();
    } else if (server == nullptr ? !restarting_.contains(node) : server->is_ready() || is_overdue) {
        restarts_.pop_front();
    }
    world_.at(world_.now() + restart_check_interval, [this, restarted_at] { roll(restarted_at); });
}

bool ScenarioCluster::begin_restart(NodeId server) {
    if (is_removed(server) || !world_.is_running(server) || world_.is_paused(server) ||
        is_stopping(server))
        return false;
    restart_cleanly(server);
    return true;
}

void ScenarioCluster::restart_cleanly(NodeId node) {
    if (is_stopping(node)) return;
    restarting_.insert(node);
    stop_soon(node);
}

void ScenarioCluster::stop_soon(NodeId node) {
    stop(node);
    if (auto* const member = dynamic_cast<MemberProgram*>(world_.program(node))) member->hurry();
}

// --- records ------------------------------------------------------------------------------------

bool ScenarioCluster::waits_for_topics(const std::string& name) const {
    const LoadSpec* const load = find_load(first_, name);
    return !have_loads_started_ && load != nullptr && !starts_later(*load);
}

void ScenarioCluster::send(const SendStep& step) {
    const NodeId node = *world_.find_node(step.producer);
    if (auto* const producer = dynamic_cast<LoadProgram*>(world_.program(node))) {
        producer->send_record(step);
    } else if (!have_loads_started_) {
        early_sends_.push_back(step);
    }
}

Machines::Seeker ScenarioCluster::seek(const SeekStep& step,
                                       std::uint64_t id,
                                       std::function<void()> done) {
    Seeker seeker = Seeker::admin;
    for (const LoadSpec& load : scenario_.loads) {
        const auto* const work = std::get_if<MemberLoad>(&load.work);
        if (work == nullptr || work->group != step.group) continue;
        if (running_load(load) == nullptr) continue;
        const bool can_seek = load.topic == step.topic;
        if (seeker != Seeker::member) seeker = can_seek ? Seeker::member : Seeker::nobody;
        if (!can_seek) continue;
        const bool is_paused = world_.is_paused(*world_.find_node(load.client));
        if (!is_paused)
            running_load(load)->seek({step, id, [this, step] { changed_(step); }, done});
    }
    if (seeker == Seeker::admin) changed_(step);
    return seeker;
}

}  // namespace glasslog::sim
