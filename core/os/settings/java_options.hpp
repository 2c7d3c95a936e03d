#pragma once

// The system properties that the scripts of Kafka and ZooKeeper pass to Java, and the JAAS file
// that one of them names. Guides and compose files set up logins in this way.

#include "core/broker/config/config.hpp"

#include <initializer_list>

namespace glasslog::os {

inline constexpr const char* jaas_file_property = "java.security.auth.login.config";

// Returns each -Dkey=value in these variables of the environment. A later one replaces an earlier.
broker::Properties java_properties(std::initializer_list<const char*> variables);

// Returns the JAAS file that the environment names for a broker or a client, or an empty text.
std::string jaas_file_path();

// Gives each mechanism of a listener with SASL its sasl.jaas.config, unless it has one. The source
// is the section LISTENER.KafkaServer, or else KafkaServer, of the JAAS file in KAFKA_OPTS
// (KIP-103). Blocks while it reads that file.
Expected<void, InputError> add_jaas_file_to_node(broker::Config& config);

// Does the same for the settings of a client, with the section KafkaClient.
Expected<void, InputError> add_jaas_file_to_client(broker::Properties& settings);

// Returns the login at ZooKeeper, from the section Client of the JAAS file. It is empty if there is
// none, or with -Dzookeeper.sasl.client=false. Blocks while it reads that file.
Expected<protocol::SaslLogin, InputError> read_zookeeper_login();

}  // namespace glasslog::os
