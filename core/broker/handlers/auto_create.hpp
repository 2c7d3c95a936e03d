#pragma once

// Topics that a broker creates when a client first asks for them.

#include <string>

namespace glasslog::broker {

class Reactor;

// Asks the controller in the background; the client repeats its request. __consumer_offsets gets
// the settings offsets.topic.*, __transaction_state transaction.state.log.*, all others the
// defaults of the cluster.
void auto_create_topic(Reactor& reactor, const std::string& name);

}  // namespace glasslog::broker
