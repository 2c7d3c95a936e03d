#pragma once

// The nodes of a cluster of `glasslog up`, and the text of their configuration files. Values only;
// files.hpp reads and writes the files.
//
//   DIR/cluster.properties           the cluster id and the directory ids
//   DIR/node-1/server.properties     the configuration of the node; created only once
//   DIR/node-4/zoo.cfg               the same for a ZooKeeper server
//   DIR/node-1/data/ log trace       the data directory, log file and trace of the node
//   DIR/store/                       the store of tiered storage, with --tiered
//   DIR/lock control up.json         the state of the running cluster; see files.hpp
//
// Node i uses port PORT+i-1 for clients and PORT+1000+i-1 for the quorum. Without --port, the
// clients of ZooKeeper servers use the ports from 2181 on.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/base/ids.hpp"
#include "core/base/uuid.hpp"
#include "core/runtime/transport.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::cli {

struct NodePlan {
    NodeId id = no_node;
    std::string directory;                        // DIR/node-1
    std::string data;                             // log.dirs
    std::optional<runtime::Endpoint> broker;      // listener for clients, if it is a broker
    std::optional<runtime::Endpoint> controller;  // listener for the quorum, if it is a controller
    std::string rack;                             // broker.rack; may be empty

    // A ZooKeeper server has these two listeners instead.
    std::optional<runtime::Endpoint> zookeeper;  // for clients
    std::optional<runtime::Endpoint> ensemble;   // for the other servers, if there are any

    bool is_tiered = false;  // remote.log.storage.system.enable

    std::string config_file() const {
        return directory + (zookeeper ? "/zoo.cfg" : "/server.properties");
    }

    std::string log_file() const { return directory + "/log"; }

    std::string trace_file() const { return directory + "/trace"; }

    std::string roles() const;  // "broker,controller"

    friend bool operator==(const NodePlan&, const NodePlan&) = default;
};

struct ClusterPlan {
    std::string directory;
    std::vector<NodePlan> nodes;  // by id
    bool is_temporary = false;    // its data is deleted at the end

    bool has_zookeeper() const;

    std::string store_directory() const { return directory + "/store"; }
};

// The cluster that the command line asks for. Either nodes, or controllers and brokers, or
// ZooKeeper servers and brokers.
struct PlanWish {
    std::string directory;
    std::optional<std::int32_t> nodes;  // each broker and controller
    std::optional<std::int32_t> controllers;
    std::optional<std::int32_t> brokers;
    std::optional<std::int32_t> port;
    std::optional<std::int32_t> zones;  // racks zone-1 to zone-N, which the brokers use in turn
    std::optional<std::int32_t> zookeeper_servers;
    bool is_tiered = false;
    bool is_temporary = false;
};

inline constexpr std::string_view controller_listener_name = "CONTROLLER";
inline constexpr std::int32_t default_port = 9092;
inline constexpr std::int32_t default_zookeeper_port = 2181;
inline constexpr std::int32_t default_node_count = 3;

// The plan of a new cluster. With separate roles, brokers have the lower ids. Errors: ports above
// 65535; only one of controllers and brokers; more zones than brokers.
Expected<ClusterPlan, InputError> new_plan(const PlanWish& wish);

// The text of the config_file() of one node. It leaves the numbers of replicas to the defaults,
// which follow the number of brokers.
std::string properties_text(const ClusterPlan& plan, const NodePlan& node);

// What the nodes need with glasslog.defaults=kafka, whose internal topics wait for three brokers.
std::map<std::string, std::string> settings_for_few_brokers(const ClusterPlan& plan);

// Parses server.properties. where: its path, for errors. directory: DIR/node-N.
Expected<NodePlan, InputError> read_node(std::string_view text,
                                         const std::string& where,
                                         const std::string& directory);

// Parses a zoo.cfg. The caller supplies the id, which the file does not contain.
Expected<NodePlan, InputError> read_zookeeper_node(std::string_view text,
                                                   NodeId id,
                                                   const std::string& directory);

// Returns an error if the options do not match an existing cluster.
Expected<void, InputError> check_wish(const ClusterPlan& existing, const PlanWish& wish);

// The values for --bootstrap-server, --bootstrap-controller and zookeeper.connect.
std::string broker_list(const ClusterPlan& plan);
std::string controller_list(const ClusterPlan& plan);
std::string zookeeper_list(const ClusterPlan& plan);

// Random ids, saved before the first directory is formatted. is_complete: all directories have been
// formatted, so a directory without meta.properties has lost its data.
struct Identities {
    std::string cluster_id;
    std::map<NodeId, Uuid> directory_ids;
    bool is_complete = false;

    // With ZooKeeper there are no such ids, because the brokers agree on the cluster id and format
    // their own directories. Then this is the number of nodes, otherwise 0.
    std::int32_t zookeeper_mode_node_count = 0;

    friend bool operator==(const Identities&, const Identities&) = default;
};

std::string identities_text(const Identities& identities);
Expected<Identities, InputError> read_identities(std::string_view text, const std::string& where);

}  // namespace glasslog::cli
