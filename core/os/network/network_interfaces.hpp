#pragma once

// The IPv4 addresses by which other devices may reach this machine.

#include <cstdint>
#include <string>
#include <vector>

namespace glasslog::os {

// From the most to the least likely to be reached from the same room. tunnel: also the bridge of
// containers or virtual machines.
enum class Reach : std::uint8_t { private_network, other_network, tunnel, loopback };

// One address of an interface, such as "wlan0" and "192.168.0.7".
struct NetworkInterface {
    std::string name;
    std::string address;

    // Guesses the reach from the name and the address.
    Reach reach() const;
};

// The interfaces that are connected, ordered by reach. Never empty: the loopback address is
// returned if there is no other.
std::vector<NetworkInterface> network_interfaces();

}  // namespace glasslog::os
