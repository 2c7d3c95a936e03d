#pragma once

// ScenarioCluster: the simulated cluster of a scenario: its brokers, controllers and ZooKeeper
// servers, an admin client that creates the topics, clients that start when the topics exist, and
// an auditor that reads the logs at the end.

#include "core/broker/config/config.hpp"
#include "core/metadata/driver/service.hpp"
#include "core/protocol/messages/quorum/control_records.hpp"
#include "sim/cluster/machine_checks.hpp"
#include "sim/cluster/scenario_ensemble.hpp"
#include "sim/cluster/scenario_security.hpp"
#include "sim/history/history.hpp"
#include "sim/language/scenario.hpp"
#include "sim/language/server_properties.hpp"
#include "sim/workloads/operator_program.hpp"
#include "sim/workloads/workload.hpp"
#include "sim/world/world.hpp"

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

class ScenarioCluster {
public:
    ScenarioCluster(const Scenario& scenario,
                    std::uint64_t seed,
                    History& history,
                    EnsembleHistory& sessions,
                    Chooser choose = {});

    World& world() { return world_; }

    const client::ClusterConfig& client_config() const { return client_config_; }

    ScenarioEnsemble& ensemble() { return ensemble_; }

    ScenarioSecurity& security() { return security_; }

    // nullptr unless the node is a running broker in ZooKeeper mode.
    zookeeper::kafka::Coordination* zookeeper_mode(NodeId node);

    // Called for each step in which a state machine of a server breaks one of its rules.
    void on_broken_rule(std::function<void(const BrokenRule&)> report) {
        broken_rule_ = std::move(report);
    }

    // Starts the brokers except the late ones, the controllers and the admin client.
    void begin();

    // The names of brokers, controllers and clients.
    const std::vector<std::string>& names() const { return names_; }

    const std::vector<std::string>& controllers() const { return scenario_.controllers; }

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

    // True if a server may be unable to work although it runs: its disk had an error, or a copy has
    // its place.
    bool has_damaged_server();

    // The client for the steps of an operator. Its node starts at the first call.
    OperatorProgram& operator_client();

    // Moves each replica of the broker to its next log directory.
    void move_replicas(NodeId node);

    // Adds partitions to a topic. The audit also reads these.
    void grow(const GrowStep& step);

    // Execute `set` steps.
    void configure(const SetTopicStep& step);
    void configure(const SetProducerStep& step);

    void change_acl(const AclStep& step);

    // Stops the node. It starts again with this release (empty: the newest), and without the
    // scenario's mistake.
    void upgrade(const std::string& name, const std::string& release);

    // A clean shutdown of the node: it syncs its logs and closes its connections. A member leaves
    // its group.
    void stop(NodeId node);

    // Starts a second machine, "b1-copy", with a copy of the node's disk and its configuration,
    // except the host name. Returns false if the copy is still running.
    bool clone(const std::string& name);

    // The copy of the node, or every copy, loses power.
    void end_clone(const std::string& name);
    void end_clones();

    // The machine loses power and gets an empty disk, formatted with a new directory id, as when an
    // operator replaces it.
    void wipe(const std::string& name);

    // Copies all files of the node, while it may be running. Replaces its previous backup.
    void backup(const std::string& name);

    // The machine loses power and gets the files of its backup. Returns false if it has no backup.
    bool restore(const std::string& name);

    // True while the node is stopping.
    bool is_stopping(NodeId node);

    // --- the end of a run
    void finish_loads();
    bool are_loads_idle();

    // Starts every server that is down, with a release that the cluster accepts.
    void start_brokers();
    bool are_brokers_ready();

    // False while the admin client is still trying to create the topics of the scenario.
    bool are_topics_created();

    // The latest image of all controllers; nullptr while no controller is running.
    metadata::ImagePtr latest_image();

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
    bool has_running_copy(const std::string& name);
    void add_broker_node(const std::string& name, const broker::Properties& properties);
    void format(const std::string& name);
    void format_as(const std::string& name, const Uuid& directory_id, bool is_voter);
    Uuid draw_id(const std::string& entity);
    PlantedRules planted_in(const std::string& name) const;
    broker::BrokerRules rules_of(const std::string& name) const;
    const std::vector<std::string>& candidates() const;
    bool has_same_partitions(const metadata::Image& image, const std::string& name);
    bool is_outdated(const std::string& name);
    bool has_disk_fault(NodeId node);
    void end_broker(const std::string& name, BrokerEnd end, const IoError& error);
    void end_process(const std::string& name, const char* room, const std::string& reason);
    void add_admin();
    void add_load(const LoadSpec& load);
    std::unique_ptr<LoadProgram> load_program(const LoadSpec& load,
                                              const runtime::Runtime& runtime);
    std::unique_ptr<LoadProgram> voters_program(const LoadSpec& load,
                                                const runtime::Runtime& runtime,
                                                client::ClusterConfig cluster);
    LoadProgram* running_load(const LoadSpec& load);  // nullptr: not running
    void add_auditor();
    void start_loads();

    Scenario scenario_;
    History& history_;
    client::ClusterConfig client_config_;
    std::string cluster_id_;  // set when the cluster is formatted
    protocol::VotersRecord voters_;
    std::vector<std::string> names_;
    std::vector<ClusterProblem> problems_;
    std::optional<Offset> quiet_at_;
    std::set<NodeId> stopping_;
    std::map<std::string, DiskImage> backups_;
    std::map<std::string, std::string> upgraded_;  // the release of each upgraded server
    bool are_loads_finished_ = false;
    AuditProgram::Done audited_;
    std::function<void(const BrokenRule&)> broken_rule_;
    ScenarioEnsemble ensemble_;
    ScenarioSecurity security_;
    World world_;  // last, so that it is destroyed first
};

}  // namespace glasslog::sim
