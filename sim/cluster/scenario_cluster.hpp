#pragma once

// ScenarioCluster: the simulated cluster of a scenario: its brokers, controllers and ZooKeeper
// servers, an admin client that creates the topics, clients that start when the topics exist, and
// an auditor that reads the logs at the end.

#include "core/broker/config/config.hpp"
#include "core/metadata/driver/service.hpp"
#include "core/protocol/messages/quorum/control_records.hpp"
#include "core/trace/kinds.hpp"
#include "sim/cluster/machine_checks.hpp"
#include "sim/cluster/scenario_ensemble.hpp"
#include "sim/cluster/scenario_guests.hpp"
#include "sim/cluster/scenario_security.hpp"
#include "sim/cluster/server_tap.hpp"
#include "sim/history/history.hpp"
#include "sim/language/scenario.hpp"
#include "sim/language/server_properties.hpp"
#include "sim/workloads/layers.hpp"
#include "sim/workloads/operator_program.hpp"
#include "sim/workloads/workload.hpp"
#include "sim/world/world.hpp"

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace glasslog::sim {

// Something that has gone wrong in the cluster although no fault explains it.
struct ClusterProblem {
    std::string name;  // independent of the seed: "the topics cannot be created"
    std::string text;  // with the server and the error
};

// The partition of __consumer_offsets whose leader coordinates the group.
PartitionIndex offsets_partition_of(const Scenario& scenario, const std::string& group);

// The partition of __transaction_state whose leader coordinates the transactional id.
PartitionIndex transaction_partition_of(const Scenario& scenario, const std::string& id);

class ScenarioCluster final : private Machines {
public:
    ScenarioCluster(const Scenario& scenario,
                    std::uint64_t seed,
                    History& history,
                    EnsembleHistory& sessions);

    World& world() { return world_; }

    const client::ClusterConfig& client_config() const { return client_config_; }

    ScenarioEnsemble& ensemble() { return ensemble_; }

    ScenarioGuests& guests() { return guests_; }

    ScenarioSecurity& security() { return security_; }

    // nullptr unless the node is a running broker in ZooKeeper mode.
    zookeeper::kafka::Coordination* zookeeper_mode(NodeId node);

    // Called for each step in which a state machine of a server breaks one of its rules.
    void on_broken_rule(std::function<void(const BrokenRule&)> report) {
        broken_rule_ = std::move(report);
    }

    // `adjust` is called for each process of a broker or controller that starts later.
    void before_server_start(std::function<void(broker::BrokerRules&)> adjust) {
        adjustments_.push_back(std::move(adjust));
    }

    // `watch` makes the observer of each process of a broker or controller that starts later. The
    // present observers are destroyed.
    using WatchServer = std::function<std::unique_ptr<ServerObserver>(NodeId, BrokerProgram&)>;
    void watch_servers(WatchServer watch);

    // Starts the brokers except the late ones, the controllers and the admin client.
    void begin();

    // The names of brokers, controllers and clients.
    const std::vector<std::string>& names() const { return names_; }

    // A controller that a step has removed is among these until it is gone.
    const std::vector<std::string>& controllers() const { return controllers_; }

    // The active controller: of several nodes that consider themselves active, the one of the
    // highest epoch. Empty when no node is active.
    std::optional<NodeId> controller();

    // The first controller that runs and is not the active one, while there is an active one. In
    // ZooKeeper mode every broker can be the controller.
    std::optional<NodeId> follower();

    // The metadata service of a node; nullptr when the node is not running or still opens its
    // directory.
    metadata::Service* metadata(NodeId node);

    // nullptr when the node is not running or still opens its metadata log.
    const raft::State* quorum_state(NodeId node);

    // The finalized metadata.version in the node's image; -1 without one.
    std::int16_t metadata_version(NodeId node);

    // The configuration with which a broker, a controller or a clone starts; otherwise nullptr.
    const broker::Config* config_of(NodeId node) const;

    // True if the present or last process of the node has had an error of its disk.
    bool has_disk_error(NodeId node) const { return failed_paths_.contains(node); }

    // True if a server may be unable to work: its process has had an error of its disk, its files
    // await a repair, a copy has its place, or the whole cluster waits for data that is gone.
    bool has_damaged_server();

    // `replaced` is called after a `wipe` or a `restore`, and before a `clone` starts, with the
    // node that has the new disk.
    void on_new_disk(std::function<void(NodeId, FaultOperation)> replaced) {
        new_disk_ = std::move(replaced);
    }

    // The client for the steps of an operator. Its node starts at the first call.
    OperatorProgram& operator_client();

    // Moves each replica of the broker to its next log directory.
    void move_replicas(NodeId node);

    // --- changes of the set-up (sim/language/setup.hpp)

    // Returns the set-up that the steps so far have asked for.
    const Scenario& setup() const { return scenario_; }

    // True in a staged scenario, and after the first step that needs the ChangeQueue. From then on
    // `grow` and `set` take their turn in it, and new clients refresh their metadata often.
    bool is_workshop() const { return is_workshop_; }

    // Executes `add`, `remove`, `grow`, `spread`, `seek` or `set`. The step must have no conflict.
    void change(const Step& step);

    // `changed` is called when the set-up has changed, before an added node starts. For a `seek`,
    // it is called whenever a member or the operator tries it.
    void on_change(std::function<void(const Step&)> changed) { changed_ = std::move(changed); }

    // Must be called with the events of the run, so that removals and restarts complete.
    void see(NodeId node, const trace::AnyKind& kind);

    // True from the `remove` step on, although a broker runs until it is drained.
    bool is_removed(NodeId node) const;

    // The changes that the cluster has not completed yet.
    std::size_t open_change_count();
    bool has_operator_requests();  // these are sent only once, and are not among the open changes
    bool is_changing(const std::string& topic);
    std::string oldest_change_text();

    // The producer must be running, or wait for the topics.
    void send(const SendStep& step);

    // True if the load starts by itself, as soon as the topics of the scenario exist.
    bool waits_for_topics(const std::string& load) const;

    // --- other steps

    void change_acl(const AclStep& step);

    // Deletes the topic, and creates it again.
    void recreate(const TopicSpec& topic);

    // Stops the node. It starts again with this release (empty: the newest), and without the
    // scenario's mistake.
    void upgrade(const std::string& name, const std::string& release);

    // A clean shutdown of the node: it syncs its logs and closes its connections. A member leaves
    // its group.
    void stop(NodeId node);

    // Starts a second machine, "b1-copy", with a copy of the node's disk and its configuration,
    // except the host name. The copy must not be running.
    void clone(const std::string& name);
    bool has_running_copy(const std::string& name);

    // The copy of the node, or every copy, loses power.
    void end_clone(const std::string& name);
    void end_clones();

    // The machine loses power and gets an empty disk, formatted with a new directory id, as when an
    // operator replaces it.
    void wipe(const std::string& name);

    // Copies all files of the node, while it may be running. Replaces its previous backup.
    void backup(const std::string& name);

    // The machine loses power and gets the files of its backup.
    void restore(const std::string& name);

    bool has_backup(const std::string& name) const { return backups_.contains(name); }

    bool is_stopping(NodeId node) override;

    // --- the end of a run
    void finish_loads();
    bool are_loads_idle();
    bool is_idle(const LoadSpec& load);

    // These call the function of LoadProgram for each load, also for one that starts later.
    void speed_up_loads();
    void stop_writing_members();

    // Starts every server that is down, with a release that the cluster accepts.
    void start_brokers();
    bool are_brokers_ready();

    // False while the admin client is still trying to create the topics of the scenario.
    bool are_topics_created() override;

    // The latest image of all controllers; nullptr while no controller is running.
    metadata::ImagePtr latest_image();

    std::optional<Uuid> topic_id(const std::string& name) override;

    // The settings for the next start of each broker and controller, by its name.
    const std::map<std::string, broker::Config>& configs() const { return configs_; }

    // True when every partition has a leader, and all its replicas are in sync.
    bool are_replicas_in_sync();

    // True when a controller is active, and every server has the metadata that the controller had
    // at the first call.
    bool is_metadata_quiet();

    // Reads all logs. `done` is called with the reason when they cannot be read.
    void audit(AuditProgram::Done done);

    // The progress of the audit: "orders-0 was read up to offset 17 of 25".
    std::string audit_progress();

    // Problems during the run: a broker that could not start, a topic that could not be created.
    const std::vector<ClusterProblem>& problems() const { return problems_; }

private:
    void add_server(const std::string& name);
    void add_zookeeper_server(const std::string& name);
    void add_copy(const std::string& name, const std::string& copy);
    void add_broker_node(const std::string& name, const broker::Properties& properties);
    ServerTap& new_tap(NodeId node);
    broker::Properties properties_of(const std::string& name) const;
    void read_config(const std::string& name, const broker::Properties& properties);
    void format(const std::string& name);
    void format_as(const std::string& name, const Uuid& directory_id, bool is_voter);
    Uuid draw_id(const std::string& entity);
    PlantedRules planted_in(const std::string& name) const;
    broker::BrokerRules rules_of(const std::string& name) const;
    const std::vector<std::string>& candidates() const;
    bool has_same_partitions(const metadata::Image& image, const std::string& name);
    bool is_outdated(const std::string& name);
    bool is_ended_by_rot(NodeId node, const IoError& error);
    bool is_rejected_rightly(const std::string& name);
    bool is_ended_by_disk(NodeId node, BrokerEnd end, const IoError& error) const;
    void end_broker(const std::string& name, BrokerEnd end, const IoError& error);
    void end_process(const std::string& name, const char* room, const std::string& reason);
    void add_admin();
    void add_load(const LoadSpec& load);
    std::unique_ptr<LoadProgram> load_program(const LoadSpec& load,
                                              const runtime::Runtime& runtime);
    std::unique_ptr<LoadProgram> voters_program(const LoadSpec& load,
                                                const runtime::Runtime& runtime,
                                                client::ClusterConfig cluster);
    std::unique_ptr<LoadProgram> misfit_program(const LoadSpec& load,
                                                const runtime::Runtime& runtime);
    runtime::Runtime runtime_of(const LoadSpec& load, const runtime::Runtime& plain);
    void finish_load(const LoadSpec& load, LoadProgram& program);
    LoadProgram* running_load(const LoadSpec& load);  // nullptr: not running
    void add_auditor();
    void start_loads();
    void grow_at_once(const GrowStep& step);

    // These are in cluster_changes.cpp.
    std::vector<Broker> brokers() override;
    std::vector<Broker> staying_controllers() override;
    std::vector<Broker> servers_at(const std::vector<std::string>& names, std::uint16_t port);
    bool is_voter(NodeId server) override;
    const TopicSpec* wanted_topic(const std::string& name) override;
    void wake(NodeId broker) override;
    bool begin_restart(NodeId server) override;
    bool retire(NodeId broker) override;
    bool is_forgotten(NodeId broker) override;
    Seeker seek(const SeekStep& step, std::uint64_t id, std::function<void()> done) override;
    ChangeQueue& queue();
    void update_bootstrap();
    void start_added_broker(const std::string& name);
    void start_added_load(const LoadSpec& load);
    void create_offsets_topic();
    void grow(const GrowStep& step);
    void spread(const SpreadStep& step);
    void remove(const RemoveStep& step);
    void remove_load(NodeId node);
    void see_end(NodeId node, bool has_stopped);
    void configure(const SetTopicStep& step);
    void configure(const SetLoadStep& step);
    void configure(const SetBrokerStep& step);
    void plan_restarts(const std::vector<std::string>& servers);
    void roll(Instant restarted_at);
    void restart_cleanly(NodeId node);
    void stop_soon(NodeId node);

    const Scenario first_;  // as the run began; the numbers of its nodes follow from it
    Scenario scenario_;
    std::vector<std::string> controllers_ = first_.controllers;
    History& history_;
    client::ClusterConfig client_config_;
    std::string cluster_id_;  // set when the cluster is formatted
    protocol::VotersRecord voters_;
    std::vector<std::string> names_;
    std::vector<ClusterProblem> problems_;
    std::optional<Offset> quiet_at_;
    std::set<NodeId> stopping_;
    std::map<NodeId, std::set<std::string>> failed_paths_;  // until the node starts again
    std::map<std::string, DiskImage> backups_;
    std::map<std::string, std::string> upgraded_;         // the release of each upgraded server
    std::map<std::string, std::int16_t> started_levels_;  // the newest that each process supports
    std::map<std::string, broker::Config>
        configs_;  // for the next start of each broker or controller
    bool is_workshop_ = false;
    bool have_loads_started_ = false;
    bool are_loads_finished_ = false;
    bool are_loads_sped_up_ = false;
    bool may_members_write_ = true;
    std::vector<SendStep> early_sends_;  // they wait for the start of their producers
    std::set<NodeId> leaving_;           // they are removed when their process ends
    std::set<NodeId> retired_;           // the brokers that are gone
    std::set<NodeId> restarting_;        // they start again when they have stopped
    std::set<NodeId> outdated_;          // their files have changed since their start
    std::deque<NodeId> restarts_;        // the servers of a rolling restart, the current one first
    bool is_rolling_ = false;
    std::function<void(const Step&)> changed_ = [](const Step&) {};
    std::function<void(NodeId, FaultOperation)> new_disk_ = [](NodeId, FaultOperation) {};
    AuditProgram::Done audited_;
    std::vector<std::function<void(broker::BrokerRules&)>> adjustments_;
    std::function<void(const BrokenRule&)> broken_rule_;
    WatchServer watch_server_;
    std::deque<ServerTap> taps_;  // one for each start of a broker or controller
    ScenarioEnsemble ensemble_;
    ScenarioSecurity security_;
    std::map<std::string, std::unique_ptr<LayeredTransport>> load_transports_;  // by name
    ScenarioGuests guests_{scenario_, world_, history_};
    World world_;  // last, so that it is destroyed first
};

}  // namespace glasslog::sim
