#pragma once

// Topics that a broker creates when a client first asks for them.

#include "core/config/setting.hpp"

#include <cstdint>
#include <string>

namespace glasslog::broker {

class Reactor;

// Asks the controller in the background; the client repeats its request. __consumer_offsets gets
// the settings offsets.topic.*, __transaction_state transaction.state.log.*,
// __share_group_state share.coordinator.state.topic.*, all others the defaults of the cluster.
void auto_create_topic(Reactor& reactor, const std::string& name);

// Asks the controller in the background to create the topic of a dead-letter queue.
void create_dead_letter_topic(Reactor& reactor, const std::string& name);

// Creates __consumer_offsets, or logs why it cannot.
void prepare_offsets_topic(Reactor& reactor);

// Creates __share_group_state, or logs why it cannot.
void prepare_share_state_topic(Reactor& reactor);

// Creates __remote_log_metadata, or logs why it cannot.
void prepare_remote_metadata_topic(Reactor& reactor);

// Returns a setting of __remote_log_metadata. By default, a node that is not part of a cluster has
// one partition with one replica.
std::int64_t remote_metadata_setting(const Reactor& reactor,
                                     const config::Setting<std::int32_t>& setting);

// offsets.topic.replication.factor. In ZooKeeper mode without this setting, at most the number of
// live brokers, as in Kafka before 0.11, whose server.properties does not have it.
std::int64_t offsets_replication_factor(const Reactor& reactor);

}  // namespace glasslog::broker
