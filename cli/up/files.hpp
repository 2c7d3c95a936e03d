#pragma once

// The files in the directory of a cluster: those created before the nodes start, and the state of
// their processes.
//
//   DIR/lock      locked by the running `glasslog up`
//   DIR/control   named pipe for commands from other terminals: "restart 2\n"
//   DIR/up.json   the processes: pid, start time, state

#include "cli/up/plan.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::cli {

inline std::string lock_path(const std::string& directory) {
    return directory + "/lock";
}

inline std::string control_path(const std::string& directory) {
    return directory + "/control";
}

// --- before the nodes start

struct PreparedCluster {
    ClusterPlan plan;
    std::string cluster_id;        // empty with ZooKeeper
    std::vector<NodeId> replaced;  // had lost their data, and were formatted again
};

// Creates the directory and its parents, if they are missing.
Expected<void, InputError> create_directory(const std::string& directory);

// Returns an error if the cluster cannot run on this machine.
using PlanCheck = Expected<void, InputError> (*)(const ClusterPlan& plan);

// Creates what is missing after `check` has succeeded: server.properties and a formatted data
// directory for each node. Existing files stay as they are. The caller holds the lock. A directory
// that has lost its meta.properties gets a new directory id, because the node has also lost its
// votes and must not count as the same voter.
Expected<PreparedCluster, InputError> prepare(const PlanWish& wish, PlanCheck check);

// Reads the plan of an existing cluster.
Expected<ClusterPlan, InputError> read_cluster(const std::string& directory);

// --- while they run

// The start time distinguishes a process from a later one with the same pid.
struct ProcessRecord {
    int pid = -1;
    std::uint64_t start = 0;

    friend bool operator==(const ProcessRecord&, const ProcessRecord&) = default;
};

struct NodeRecord {
    NodeId id = no_node;
    ProcessRecord process;
    std::int32_t starts = 0;  // number of starts by this `glasslog up`
    std::string state;        // a name of NodeState
    std::string ending;
    bool was_killed = false;  // a signal has ended its last process

    friend bool operator==(const NodeRecord&, const NodeRecord&) = default;
};

struct UpRecord {
    ProcessRecord up;
    bool is_ready = false;  // all nodes have started, and the quorum has had a leader
    std::vector<NodeRecord> nodes;

    const NodeRecord* find(NodeId id) const;

    friend bool operator==(const UpRecord&, const UpRecord&) = default;
};

std::string record_text(const UpRecord& record);

// The result is empty if the text is not from record_text().
std::optional<UpRecord> parse_record(std::string_view text);

Expected<void, IoError> save_record(const std::string& directory, const UpRecord& record);

// The result is empty if no cluster has run there.
std::optional<UpRecord> load_record(const std::string& directory);

ProcessRecord own_process();

bool is_alive(const ProcessRecord& process);

// The last line of a log file; empty if the file is missing or empty.
std::string last_line(const std::string& log_file);

}  // namespace glasslog::cli
