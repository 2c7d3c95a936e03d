#include "sim/cluster/scenario_cluster.hpp"

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "core/coordinator/group/driver/service.hpp"
#include "core/metadata/driver/bootstrap.hpp"
#include "core/metadata/driver/service.hpp"
#include "core/metadata/image/features.hpp"
#include "core/metadata/image/releases.hpp"
#include "core/trace/log.hpp"
#include "sim/language/setup.hpp"
#include "sim/mistakes/mistakes.hpp"
#include "sim/workloads/member_program.hpp"
#include "sim/world/sim_store.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

bool is_of_quorum(const std::string& path) {
    return path.find(metadata_topic) != std::string::npos;
}

// The default replication factors of the internal topics follow the number of brokers. An added
// broker must not raise them: they would differ between the brokers, and once the cluster has
// shrunk to its first size, that broker could never create an internal topic.
Scenario with_brokers_at_most(Scenario setup, std::size_t count, const std::string& kept) {
    std::ranges::stable_partition(setup.brokers, [&](const auto& name) { return name == kept; });
    setup.brokers.resize(std::min(setup.brokers.size(), std::max<std::size_t>(count, 1)));
    return setup;
}

WorldConfig world_config(const Scenario& scenario, std::uint64_t seed) {
    WorldConfig config;
    config.seed = seed;
    config.network.latency = scenario.latency;
    return config;
}

bool is_one_of(const std::vector<std::string>& names, const std::string& name) {
    return std::ranges::find(names, name) != names.end();
}

const metadata::Release& release_named(const std::string& name) {
    return *(name.empty() ? metadata::find_release(metadata::default_metadata_version)
                          : metadata::find_release(name));
}

NodeConfig node_config(const std::string& name, trace::NodeRole role) {
    NodeConfig config;
    config.name = name;
    config.role = role;
    return config;
}

// In a wild run, a partition may stay without a leader, and would keep the audit from reading the
// others. So it is taken from the list, and its records count as lost.
void write_off_leaderless(std::vector<TopicPartition>& partitions,
                          const metadata::ImagePtr& image,
                          Promises& promises) {
    if (image == nullptr || !promises.is_wild()) return;
    const auto is_out = [&](const TopicPartition& name) {
        const metadata::Topic* const topic = image->find_topic(name.topic);
        if (topic == nullptr) return false;
        const auto* const state = image->find_partition(topic->id, name.partition);
        return state != nullptr && state->leader == no_node;
    };
    if (std::ranges::all_of(partitions, is_out)) return;  // then there is nothing to judge
    for (const TopicPartition& name : partitions) {
        if (!is_out(name)) continue;
        PartitionFate& fate = promises.edit(name);
        Offset end(std::ssize(fate.offsets));
        for (const LeaderTerm& term : fate.terms)
            end = std::max(end, term.end);
        fate.losses.push_back({promises.breach()->reason, Offset(0), end, promises.now()});
    }
    std::erase_if(partitions, is_out);
}

}  // namespace

PartitionIndex offsets_partition_of(const Scenario& scenario, const std::string& group) {
    const std::string& name = scenario.brokers.front();
    const auto config = broker::config_from(server_properties(scenario, name), name);
    const auto count = static_cast<std::size_t>(config->groups.offsets.partition_count);
    return coordinator::partition_of(group, count);
}

PartitionIndex transaction_partition_of(const Scenario& scenario, const std::string& id) {
    const std::string& name = scenario.brokers.front();
    const auto config = broker::config_from(server_properties(scenario, name), name);
    const auto count = static_cast<std::size_t>(config->transactions.topic.partition_count);
    return coordinator::partition_of(id, count);
}

ScenarioCluster::ScenarioCluster(const Scenario& scenario,
                                 std::uint64_t seed,
                                 History& history,
                                 EnsembleHistory& sessions)
    : first_(scenario),
      scenario_(scenario),
      history_(history),
      is_workshop_(scenario.stage && !scenario.brokers.empty()),
      ensemble_(first_, world_, sessions),
      security_(scenario_, world_),
      world_(world_config(scenario, seed)) {
    for (const std::string& name : scenario_.brokers) {
        if (!is_one_of(scenario_.late_brokers, name))
            client_config_.bootstrap.push_back({name, broker_port});
    }
    for (const std::string& name : server_names(scenario_))
        add_server(name);
    for (const std::string& name : server_names(scenario_)) {
        if (!scenario_.controllers.empty()) format(name);
    }
    for (const std::string& name : scenario_.ensemble)
        add_zookeeper_server(name);
    if (!scenario_.brokers.empty()) add_admin();
    for (const LoadSpec& load : scenario_.loads)
        add_load(load);
    if (!scenario_.brokers.empty()) add_auditor();
    if (is_workshop_) update_bootstrap();
}

void ScenarioCluster::add_server(const std::string& name) {
    names_.push_back(name);
    add_broker_node(name, properties_of(name));
}

// A server that is about to be added gets the next number.
broker::Properties ScenarioCluster::properties_of(const std::string& name) const {
    const Scenario setup = with_brokers_at_most(scenario_, first_.brokers.size(), name);
    broker::Properties properties = server_properties(setup, name);
    const NodeId node = world_.find_node(name).value_or(NodeId(world_.node_count() + 1));
    properties[settings::node_id.key] = std::to_string(node.value());
    if (first_.is_quorum_static) {
        const auto [key, voters] = quorum_property(first_);
        properties[key] = voters;
    }
    return properties;
}

void ScenarioCluster::read_config(const std::string& name, const broker::Properties& properties) {
    auto parsed = broker::config_from(properties, name);
    CHECK(parsed.has_value(), "the parser has checked it");
    security_.configure(*parsed);
    configs_.insert_or_assign(name, *std::move(parsed));
}

void ScenarioCluster::add_zookeeper_server(const std::string& name) {
    names_.push_back(name);
    NodeConfig config = node_config(name, trace::NodeRole::zookeeper);
    config.disk = scenario_.disk;
    world_.add_node(config, [this, name](std::vector<runtime::Runtime> reactors) {
        const auto ended = [this, name](bool has_started, const IoError& error) {
            end_broker(name, has_started ? BrokerEnd::failed_later : BrokerEnd::never_ready, error);
        };
        stopping_.erase(*world_.find_node(name));
        return ensemble_.server_program(name,
                                        reactors.front(),
                                        planted_in(name),
                                        quorum_observer(name, broken_rule_),
                                        ended);
    });
}

void ScenarioCluster::add_broker_node(const std::string& name,
                                      const broker::Properties& properties) {
    const bool is_controller = is_one_of(scenario_.controllers, name);
    const bool is_broker = is_one_of(scenario_.brokers, name) || !is_controller;
    NodeConfig config =
        node_config(name, is_broker ? trace::NodeRole::broker : trace::NodeRole::controller);
    if (is_controller) config.controller_port = controller_port;
    config.disk = scenario_.disk;
    read_config(name, properties);
    config.reactors = static_cast<std::int32_t>(configs_.at(name).reactor_count);
    world_.add_node(config, [this, name](std::vector<runtime::Runtime> reactors) {
        const auto ended = [this, name](BrokerEnd end, const IoError& error) {
            end_broker(name, end, error);
        };
        stopping_.erase(*world_.find_node(name));
        outdated_.erase(*world_.find_node(name));
        broker::BrokerRules rules = rules_of(name);
        started_levels_[name] = rules.metadata_version_max;
        for (const auto& adjust : adjustments_)
            adjust(rules);
        check_machines(rules, name, broken_rule_);
        ServerTap& tap = new_tap(*world_.find_node(name));
        tap.attach(rules);
        std::vector<runtime::Runtime> observed;
        for (runtime::Runtime& reactor : reactors) {
            if (has_store(scenario_)) reactor.store = &world_.store().attach(reactor);
            observed.push_back(
                tap.tapped(security_.secured_server(name, ensemble_.observed(reactor))));
        }
        auto program =
            std::make_unique<BrokerProgram>(std::move(observed), configs_.at(name), rules, ended);
        if (watch_server_) tap.begin(*program, watch_server_(tap.node(), *program));
        return program;
    });
}

ServerTap& ScenarioCluster::new_tap(NodeId node) {
    for (ServerTap& former : taps_) {
        if (former.node() == node) former.end();
    }
    return taps_.emplace_back(world_, node);
}

void ScenarioCluster::watch_servers(WatchServer watch) {
    watch_server_ = std::move(watch);
    for (ServerTap& tap : taps_)
        tap.end();
}

Uuid ScenarioCluster::draw_id(const std::string& entity) {
    const std::uint64_t high = world_.draw(no_node, "format", entity);
    const std::uint64_t low = world_.draw(no_node, "format", entity);
    return Uuid::version_4(high, low);
}

// Formats the data directory before the run starts. All nodes get the same cluster id.
void ScenarioCluster::format(const std::string& name) {
    if (cluster_id_.empty()) {
        cluster_id_ = draw_id("cluster").text();
        for (const std::string& one : scenario_.controllers)
            voters_.voters.push_back({*world_.find_node(one),
                                      draw_id(one),
                                      {{"CONTROLLER", one, controller_port}},
                                      {0, 1}});
    }
    const NodeId node = *world_.find_node(name);
    const auto own = std::ranges::find(voters_.voters, node, &raft::Voter::voter_id);
    const bool is_voter = own != voters_.voters.end();
    format_as(name, is_voter ? own->voter_directory_id : draw_id(name), is_voter);
}

// Writes the files of `glasslog storage format`.
void ScenarioCluster::format_as(const std::string& name, const Uuid& directory_id, bool is_voter) {
    const NodeId node = *world_.find_node(name);
    const auto levels = metadata::initial_levels(release_named(scenario_.release), {});
    CHECK(levels.has_value(), "the default feature levels are valid");
    metadata::Formatting formatting;
    formatting.meta = {cluster_id_, node, directory_id};
    formatting.records = metadata::level_records(*levels);
    for (const metadata::Record& record : security_.bootstrap_records())
        formatting.records.push_back(record);
    if (is_voter && !scenario_.is_quorum_static) formatting.voters = voters_;
    formatting.now = WorldConfig{}.wall_start.milliseconds();
    for (const metadata::FormattedFile& file : metadata::formatted_files(formatting))
        world_.disk(node).put("data/" + file.name, file.content);
    for (std::int32_t i = 2; is_one_of(scenario_.brokers, name) && i <= scenario_.directories;
         ++i) {
        const std::string text =
            storage::encode_meta_properties({cluster_id_, node, draw_id(name)});
        world_.disk(node).put(fmt::format("data{}/meta.properties", i),
                              Bytes::copy_of(as_bytes(text)));
    }
}

void ScenarioCluster::clone(const std::string& name) {
    const std::string copy = name + copy_suffix;
    CHECK(!has_running_copy(name));
    if (!world_.find_node(copy)) add_copy(name, copy);
    const NodeId node = *world_.find_node(copy);
    world_.disk(node) = world_.disk(*world_.find_node(name));
    world_.disk(node).drop_pins();
    new_disk_(node, FaultOperation::clone);
    world_.restart(node);
}

void ScenarioCluster::add_copy(const std::string& name, const std::string& copy) {
    broker::Properties properties = properties_of(name);
    for (const char* const key : {"listeners", "advertised.listeners"}) {
        std::string& value = properties[key];
        const std::string host = "//" + name + ":";
        for (auto at = value.find(host); at != std::string::npos; at = value.find(host, at + 1))
            value.replace(at, host.size(), "//" + copy + ":");
    }
    add_broker_node(copy, properties);
}

void ScenarioCluster::end_clone(const std::string& name) {
    if (!has_running_copy(name)) return;
    ignore(world_.power_loss(*world_.find_node(name + copy_suffix), CrashModel{}),
           "no node starts from this disk again");
}

void ScenarioCluster::end_clones() {
    for (const std::string& name : server_names(scenario_))
        end_clone(name);
}

bool ScenarioCluster::has_running_copy(const std::string& name) {
    const auto copy = world_.find_node(name + copy_suffix);
    return copy && world_.is_running(*copy);
}

void ScenarioCluster::wipe(const std::string& name) {
    const NodeId node = *world_.find_node(name);
    ignore(world_.power_loss(node, CrashModel{}), "all data is lost anyway");
    world_.disk(node) = DiskImage();
    if (!scenario_.controllers.empty() && !ensemble_.has_server(node))
        format_as(name, draw_id(name), false);
    new_disk_(node, FaultOperation::wipe);
}

void ScenarioCluster::backup(const std::string& name) {
    DiskImage& copy = backups_[name];
    copy = world_.disk(*world_.find_node(name));
    copy.drop_pins();
}

void ScenarioCluster::restore(const std::string& name) {
    const NodeId node = *world_.find_node(name);
    ignore(world_.power_loss(node, CrashModel{}), "the disk is replaced");
    world_.disk(node) = backups_.at(name);
    new_disk_(node, FaultOperation::restore);
}

void ScenarioCluster::upgrade(const std::string& name, const std::string& release) {
    upgraded_[name] = release;
    stop(*world_.find_node(name));
}

PlantedRules ScenarioCluster::planted_in(const std::string& name) const {
    return rules_with(upgraded_.contains(name) ? "" : scenario_.mistake);
}

broker::BrokerRules ScenarioCluster::rules_of(const std::string& name) const {
    const auto upgraded = upgraded_.find(name);
    const bool is_upgraded = upgraded != upgraded_.end();
    const PlantedRules planted = planted_in(name);
    broker::BrokerRules rules{.replication = planted.replication,
                              .storage = planted.storage,
                              .quorum = planted.quorum,
                              .controller = planted.controller,
                              .groups = planted.groups,
                              .transactions = planted.transactions,
                              .zookeeper_mode = planted.zookeeper_mode};
    rules.metadata_version_max =
        release_named(is_upgraded ? upgraded->second : scenario_.release).level;
    return rules;
}

// True if the cluster has finalized a metadata.version that the server's process does not support.
bool ScenarioCluster::is_outdated(const std::string& name) {
    const auto own = started_levels_.find(name);
    if (own == started_levels_.end()) return false;
    return std::ranges::any_of(server_names(scenario_), [&](const std::string& other) {
        return metadata_version(*world_.find_node(other)) > own->second;
    });
}

const broker::Config* ScenarioCluster::config_of(NodeId node) const {
    const auto found = configs_.find(world_.name_of(node));
    return found == configs_.end() ? nullptr : &found->second;
}

bool ScenarioCluster::has_damaged_server() {
    return std::ranges::any_of(all_server_names(scenario_), [this](const std::string& name) {
        const NodeId node = *world_.find_node(name);
        const DiskImage& disk = world_.disk(node);
        const auto hinders = [&](const Wound& wound) {
            return wound.is_met && disk.is_open(wound);
        };
        return has_disk_error(node) || has_running_copy(name) ||
               std::ranges::any_of(disk.wounds(), hinders);
    });
}

// A damaged file of an ordinary partition explains only an error about that partition. What a
// server reads from any other file can mislead it in any way.
bool ScenarioCluster::is_ended_by_rot(NodeId node, const IoError& error) {
    const broker::Config* const config = config_of(node);
    return std::ranges::any_of(world_.disk(node).wounds(), [&](const Wound& wound) {
        const std::string& path = wound.path;
        const std::string folder = path.substr(0, path.rfind('/'));
        if (config == nullptr || folder.find('/') == std::string::npos || is_of_quorum(folder))
            return true;
        return error.subject == folder || error.subject.starts_with(folder + "/") ||
               (config->zookeeper && error.subject == config->log_directory);
    });
}

bool ScenarioCluster::is_rejected_rightly(const std::string& name) {
    const auto* const server =
        dynamic_cast<BrokerProgram*>(world_.program(*world_.find_node(name)));
    return server != nullptr && server->rejection() == protocol::WireError::unsupported_version &&
           is_outdated(name);
}

// True if the process ends with an error that its disk has returned. A running broker outlives all
// directories but the first, unless its end is the only way to move the leadership: without ids of
// directories (KIP-858). In ZooKeeper mode, it also ends for a single partition.
bool ScenarioCluster::is_ended_by_disk(NodeId node, BrokerEnd end, const IoError& error) const {
    const auto failed = failed_paths_.find(node);
    if (failed == failed_paths_.end()) return false;
    const broker::Config* const config = config_of(node);
    const auto is_further = [config](const std::string& path) {
        return config != nullptr && path.substr(0, path.find('/')) != config->log_directory;
    };
    if (failed->second.contains(error.subject))
        return end == BrokerEnd::never_ready || !is_further(error.subject);
    if (config == nullptr) return false;
    if (error.subject == config->log_directory) return config->zookeeper.has_value();
    const bool lacks_ids = release_named(first_.release).level < release_named("3.7-IV2").level;
    return lacks_ids && error.subject == settings::log_dirs.key &&
           std::ranges::any_of(failed->second, is_further);
}

// In a strict run, a server may end with an error of its disk, if it has read a damaged file, or if
// its release is too old. Any other end is a problem.
void ScenarioCluster::end_broker(const std::string& name, BrokerEnd end, const IoError& error) {
    const NodeId node = *world_.find_node(name);
    const bool may_end = is_ended_by_disk(node, end, error) || is_ended_by_rot(node, error) ||
                         is_rejected_rightly(name) || history_.promises().is_wild();
    if (!may_end) {
        const char* const what = end == BrokerEnd::never_ready ? "could not start" : "stopped";
        const std::string complaint =
            fmt::format("{} {}",
                        what,
                        has_disk_error(node) ? "for another reason than the error of its disk"
                                             : "although its disk has no fault");
        problems_.push_back(
            {"a server " + complaint, fmt::format("{} {}: {}", name, complaint, error.text())});
    }
    if (name.ends_with(copy_suffix)) {
        world_.at(world_.now(), [this, node] { world_.crash(node); });
        return;
    }
    end_process(name, ensemble_.has_server(node) ? "zookeeper" : "broker", error.text());
}

void ScenarioCluster::end_process(const std::string& name,
                                  const char* room,
                                  const std::string& reason) {
    const NodeId node = *world_.find_node(name);
    const std::string text = fmt::format("{} ended: {}", name, reason);
    world_.at(world_.now(), [this, node, room, text] {
        const auto level = static_cast<std::int8_t>(trace::LogLevel::error);
        world_.emit(node, trace::kinds::LogLine{level, room, text});
        world_.crash(node);
    });
}

void ScenarioCluster::add_admin() {
    world_.add_node(node_config("admin", trace::NodeRole::admin),
                    [this](std::vector<runtime::Runtime> reactors) {
                        return std::make_unique<AdminProgram>(
                            security_.secured("admin", reactors.front()),
                            client_config_,
                            first_.topics,
                            [this](std::optional<std::string> problem) {
                                if (problem)
                                    problems_.push_back({"the topics cannot be created", *problem});
                                world_.at(world_.now(), [this] { start_loads(); });
                            });
                    });
}

void ScenarioCluster::add_load(const LoadSpec& load) {
    names_.push_back(load.client);
    security_.add_load(load);
    using trace::NodeRole;
    const NodeRole role =
        std::visit(overloaded{[](const ProduceLoad&) { return NodeRole::producer; },
                              [](const ConsumeLoad&) { return NodeRole::consumer; },
                              [](const MemberLoad&) { return NodeRole::consumer; },
                              [](const WorkerLoad&) { return NodeRole::consumer; },
                              [](const SourceLoad&) { return NodeRole::connector; },
                              [](const JobLoad&) { return NodeRole::job; },
                              [](const RegistryLoad&) { return NodeRole::registry; },
                              [](const SessionLoad&) { return NodeRole::client; },
                              [](const ResourceLoad&) { return NodeRole::resource; },
                              [](const GuestLoad&) { return NodeRole::guest; },
                              [](const auto&) { return NodeRole::admin; }},
                   load.work);
    world_.add_node(node_config(load.client, role),
                    [this, name = load.client](std::vector<runtime::Runtime> reactors) {
                        stopping_.erase(*world_.find_node(name));
                        const LoadSpec& present = *find_load(scenario_, name);
                        auto program = load_program(present, runtime_of(present, reactors.front()));
                        const StageReporter reporter(scenario_, reactors.front().trace);
                        reporter.emit(configuration_event(present, scenario_.security));
                        program->report_to(reporter);
                        program->begin_pauses(reactors.front(), present.tuning);
                        program->on_failure([this, name](const std::string& reason) {
                            end_process(name, "client", reason);
                        });
                        const TopicSpec* const topic = find_topic(scenario_, present.topic);
                        if (is_workshop_ && topic != nullptr)
                            program->expect_partitions(topic->partitions);
                        if (are_loads_finished_) finish_load(present, *program);  // a late restart
                        return program;
                    });
}

void ScenarioCluster::add_auditor() {
    world_.add_node(
        node_config("auditor", trace::NodeRole::consumer),
        [this](std::vector<runtime::Runtime> reactors) {
            std::vector<TopicPartition> partitions;
            for (const TopicSpec& topic : scenario_.topics) {
                // A `grow` can succeed although its response is lost.
                const std::int32_t known = history_.promises().of_topic(topic.name).partition_count;
                for (std::int32_t i = 0; i < (known > 0 ? known : topic.partitions); ++i)
                    partitions.push_back({topic.name, PartitionIndex(i)});
            }
            write_off_leaderless(partitions, latest_image(), history_.promises());
            return std::make_unique<AuditProgram>(security_.secured("auditor", reactors.front()),
                                                  client_config_,
                                                  std::move(partitions),
                                                  history_,
                                                  std::move(audited_));
        });
}

void ScenarioCluster::begin() {
    for (const protocol::Acl& acl : scenario_.security.acls) {
        if (scenario_.stage) world_.emit(no_node, acl_event({acl}));
    }
    for (const std::string& name : all_server_names(scenario_)) {
        if (!is_one_of(scenario_.late_brokers, name)) world_.start(*world_.find_node(name));
    }
    if (scenario_.brokers.empty()) return start_loads();
    world_.start(*world_.find_node("admin"));
}

void ScenarioCluster::start_loads() {
    if (const auto admin = world_.find_node("admin")) world_.stop(*admin);
    if (are_loads_finished_) return;
    for (const LoadSpec& load : scenario_.loads) {
        if (waits_for_topics(load.client)) world_.restart(*world_.find_node(load.client));
    }
    have_loads_started_ = true;
    for (const SendStep& step : std::exchange(early_sends_, {}))
        send(step);
}

bool ScenarioCluster::is_stopping(NodeId node) {
    return stopping_.contains(node) && world_.is_running(node);
}

void ScenarioCluster::stop(NodeId node) {
    if (auto* const load = dynamic_cast<LoadProgram*>(world_.program(node))) {
        if (!stopping_.insert(node).second) return;
        load->end_pauses();
        if (!load->leave([this, node] { world_.stop(node); })) world_.stop(node);
        return;
    }
    auto* const server = dynamic_cast<ServerProgram*>(world_.program(node));
    if (server == nullptr) {
        world_.stop(node);
        return;
    }
    stopping_.insert(node);
    server->stop([this, node] {
        world_.at(world_.now(), [this, node] {
            world_.stop(node);
            // At the end every server is started again; this one may still have been stopping.
            world_.at(world_.now(), [this, node] {
                if (are_loads_finished_ && !is_removed(node)) world_.restart(node);
            });
        });
    });
}

// --- the end of a run ---------------------------------------------------------------------------

void ScenarioCluster::finish_loads() {
    quiet_at_.reset();  // The metadata can have changed in a frozen phase.
    are_loads_finished_ = true;
    if (world_.find_node("operator")) operator_client().errands().finish();
    for (LoadSpec& load : scenario_.loads) {
        if (LoadProgram* const program = running_load(load)) finish_load(load, *program);
        // A slow member is a fault that is healed, because it may be hours behind.
        auto* const member = std::get_if<MemberLoad>(&load.work);
        if (!is_workshop_ || member == nullptr) continue;
        member->work = Duration();
        if (auto* const program = dynamic_cast<MemberProgram*>(running_load(load)))
            program->change(*member);
    }
}

bool ScenarioCluster::is_idle(const LoadSpec& load) {
    const LoadProgram* const program = running_load(load);
    return program == nullptr || program->is_idle();
}

bool ScenarioCluster::are_loads_idle() {
    return std::ranges::all_of(scenario_.loads, [this](const auto& one) { return is_idle(one); });
}

LoadProgram* ScenarioCluster::running_load(const LoadSpec& load) {
    return dynamic_cast<LoadProgram*>(world_.program(*world_.find_node(load.client)));
}

void ScenarioCluster::start_brokers() {
    for (auto& [name, release] : upgraded_)
        release.clear();
    for (const std::string& name : all_server_names(scenario_))
        world_.restart(*world_.find_node(name));
    // The quorum may need a removed controller until that has left it.
    for (const std::string& name : controllers_) {
        const NodeId node = *world_.find_node(name);
        if (is_removed(node)) wake(node);
    }
}

// The end of a run asks after every event, so this builds no list of names.
bool ScenarioCluster::are_brokers_ready() {
    const auto is_ready = [this](const std::string& name) {
        const auto* const server =
            dynamic_cast<ServerProgram*>(world_.program(*world_.find_node(name)));
        return server != nullptr && server->is_ready();
    };
    return std::ranges::all_of(scenario_.brokers, is_ready) &&
           std::ranges::all_of(scenario_.controllers, is_ready) &&
           std::ranges::all_of(scenario_.ensemble, is_ready);
}

bool ScenarioCluster::are_topics_created() {
    return scenario_.brokers.empty() || !world_.is_running(*world_.find_node("admin"));
}

void ScenarioCluster::audit(AuditProgram::Done done) {
    audited_ = std::move(done);
    world_.start(*world_.find_node("auditor"));
}

std::string ScenarioCluster::audit_progress() {
    const auto* const audit =
        dynamic_cast<AuditProgram*>(world_.program(*world_.find_node("auditor")));
    return audit == nullptr ? "the auditor is not running" : audit->progress();
}

}  // namespace glasslog::sim
