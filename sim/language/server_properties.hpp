#pragma once

// The addresses and the server.properties of the servers that a scenario declares.

#include "core/broker/config/config.hpp"
#include "core/zookeeper/server/config.hpp"
#include "sim/language/scenario.hpp"

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace glasslog::sim {

inline constexpr std::uint16_t broker_port = 9092;
inline constexpr std::uint16_t controller_port = 9093;
inline constexpr std::uint16_t ensemble_port = 2181;

// The port of the listener for the loads of `plaintext` lines.
inline constexpr std::uint16_t plaintext_port = 9094;

// In ZooKeeper mode, only clients can have TLS or SASL. Brokers then use this listener among
// themselves.
inline constexpr const char* replication_listener = "REPLICATION";
inline constexpr std::uint16_t replication_port = 9095;

// A host name that leads to each present broker in turn, like a DNS name with several addresses.
inline constexpr const char* any_broker_host = "kafka.cluster";

// The name of a server's clone ends with this.
inline constexpr const char* copy_suffix = "-copy";

// "SASL_SSL": the protocol of all other listeners, and the name of that for clients.
std::string security_protocol(const SecuritySpec& spec);

// "z1:2181,z2:2181".
std::string connection_string(const std::vector<std::string>& servers);

// Returns the setting with which all servers find the controllers.
std::pair<std::string, std::string> quorum_property(const Scenario& scenario);

// The configuration of a broker or controller: defaults of the simulator, overridden by the
// settings of the scenario. Its node.id is its number in the world, unless a step has added or
// removed a broker.
broker::Properties server_properties(const Scenario& scenario, const std::string& name);

// Returns the number of a ZooKeeper server in the world. These follow the brokers and controllers.
NodeId ensemble_node(const Scenario& scenario, const std::string& name);

// Returns the zoo.cfg of a server: the defaults of the simulator, overridden by the scenario. The
// myid is the number of the node.
Expected<zookeeper::Config, InputError> ensemble_config(const Scenario& scenario,
                                                        const std::string& name,
                                                        const std::string& where);

}  // namespace glasslog::sim
