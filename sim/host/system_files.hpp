#pragma once

// The files that describe the machine of a guest, in place of the real /proc, /sys and /dev, and of
// the files in /etc that resolve host names. The machine has one processor and 4 GiB.

#include "sim/host/file_system.hpp"
#include "sim/workloads/guests/guest_host.hpp"

#include <optional>
#include <string>

namespace glasslog::sim::host {

inline constexpr std::uint64_t guest_memory_bytes = std::uint64_t{4} << 30;

// `launch` is that of any guest of the run.
void add_system_files(FileSystem& files, const GuestLaunch& launch);

// Node n has the IPv4 address 10.0.0.0 + n. `hosts` are the names of the nodes, from node 1 on.
std::uint32_t address_of_host(const std::vector<std::string>& hosts, const std::string& name);
std::optional<std::string> host_at(const std::vector<std::string>& hosts, std::uint32_t address);

// Returns /proc/PID/maps of a real process, without the devices and inodes of its files.
std::string memory_map_of(int real_process);

bool is_in_shared_memory(int real_process, Word address);

}  // namespace glasslog::sim::host
