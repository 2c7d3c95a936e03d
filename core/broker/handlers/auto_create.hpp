#pragma once

// Topics that a broker creates when a client first asks for them.

#include <string>
#include <string_view>

namespace glasslog::broker {

class Reactor;

// Asks the controller in the background; the client repeats its request. __consumer_offsets gets
// the settings offsets.topic.*, __transaction_state transaction.state.log.*,
// __share_group_state share.coordinator.state.topic.*, all others the defaults of the cluster.
void auto_create_topic(Reactor& reactor, const std::string& name);

// Asks the controller in the background to create the topic of a dead-letter queue.
void create_dead_letter_topic(Reactor& reactor, const std::string& name);

// Begins to create one of `internal_topics`, or logs why it cannot. Returns the message for the
// client.
std::string prepare_internal_topic(Reactor& reactor, std::string_view name);

}  // namespace glasslog::broker
