#pragma once

// The servers of an ensemble, as zoo.cfg and /zookeeper/config list them, and how a reconfig
// request changes them. Source: "ZooKeeper Dynamic Reconfiguration".

#include "core/base/expected.hpp"
#include "core/base/ids.hpp"
#include "core/zookeeper/wire/messages.hpp"

#include <map>

namespace glasslog::zookeeper {

inline constexpr std::string_view config_path = "/zookeeper/config";

// "zoo1:2888:3888:participant;0.0.0.0:2181". The role and the client address are optional.
struct ServerAddress {
    std::string host;
    std::uint16_t quorum_port = 0;
    std::uint16_t election_port = 0;  // unused, because Raft needs only one port
    bool is_observer = false;
    std::string client_host;
    std::uint16_t client_port = 0;  // 0: not listed

    friend bool operator==(const ServerAddress&, const ServerAddress&) = default;
};

using Servers = std::map<NodeId, ServerAddress>;

inline constexpr std::size_t server_count_max = 255;

std::optional<ServerAddress> parse_server_address(std::string_view text);

// Entries "server.1=…" between separators; an entry "version=…" is skipped. Empty if one is
// invalid.
std::optional<Servers> parse_servers(std::string_view text, char separator);

// The data of /zookeeper/config: a line for each server, then the version. Empty without servers.
std::string config_text(const Servers& servers, Zxid version);

// The version in that text; 0 if it has none.
Zxid config_version(std::string_view text);

// The servers after a reconfig request. Errors: bad_version, bad_arguments.
Expected<Servers, Error> reconfigured(std::string_view config, const Request& request);

}  // namespace glasslog::zookeeper
