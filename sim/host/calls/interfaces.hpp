#pragma once

// The network interfaces of a guest: `lo`, and `eth0` with the address of its node. Runtimes list
// them to make unique ids, and throw if they cannot.

#include "sim/host/calls/call.hpp"

namespace glasslog::sim::host {

// A socket of netlink(7), which answers the questions of getifaddrs(3).
std::shared_ptr<Stream> make_route_socket(const Call& call);

// Answers an ioctl(2) of netdevice(7), as Java uses them. Any other request fails with ENOTTY.
Result describe_interfaces(const Call& call);

}  // namespace glasslog::sim::host
