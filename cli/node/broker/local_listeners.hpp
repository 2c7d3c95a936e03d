#pragma once

// Servers that only this machine is meant to use do not listen on the network.

#include "core/broker/config/config.hpp"

namespace glasslog::cli {

bool is_loopback_host(const std::string& host);

// True in our image, and wherever the variable `container` is set, as by Podman and LXC. A
// published port arrives there from outside, although clients know it as localhost.
bool is_in_container();

// Binds each listener that has no host and advertises a loopback address to that address, unless
// this is a container or the node has Kafka's defaults.
void keep_listeners_local(broker::Config& config);

// Returns a line for each such listener, which says what was chosen and how to change it.
std::vector<std::string> local_listener_notes(const broker::Config& config);

}  // namespace glasslog::cli
