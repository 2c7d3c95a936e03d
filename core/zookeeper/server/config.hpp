#pragma once

// The settings of a server, from the keys of ZooKeeper's zoo.cfg. A Java system property
// zookeeper.NAME is the key NAME. keys.hpp declares them.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/raft/options.hpp"
#include "core/runtime/transport.hpp"
#include "core/zookeeper/keys.hpp"
#include "core/zookeeper/member/options.hpp"
#include "core/zookeeper/tree/membership.hpp"

#include <map>
#include <set>

namespace glasslog::zookeeper {

using Properties = std::map<std::string, std::string>;

struct Config {
    Properties properties;  // all keys, also those for TLS and SASL, which the command reads
    std::string directory;  // dataDir; the log and the snapshots are in its folder "glasslog"
    MemberOptions member;
    Servers servers;  // server.N; empty for a standalone server

    std::optional<runtime::Endpoint> client_endpoint;  // clientPortAddress, clientPort
    std::optional<runtime::Endpoint> secure_endpoint;  // secureClientPortAddress, secureClientPort
    std::set<std::string> words{"srvr"};               // 4lw.commands.whitelist; "*": all

    bool listens_on_all_addresses = keys::quorum_listen_on_all_ips.default_value;
    bool has_read_only_mode = keys::read_only_mode_enabled.default_value;
    std::size_t frame_bytes_max = keys::jute_max_buffer.default_value;
    std::size_t host_connection_count_max = keys::max_client_connections.default_value;
    std::size_t connection_count_max = keys::max_connections.default_value;

    std::int32_t init_limit = keys::init_limit.default_value;  // in ticks
    std::int32_t sync_limit = keys::sync_limit.default_value;  // in ticks
    std::int64_t snapshot_after_count = keys::snap_count.default_value;
    std::int64_t snapshot_after_bytes = std::int64_t{keys::snap_size_limit.default_value} * 1024;

    // The timeouts of the quorum: Kafka's defaults, or shorter ones if syncLimit is shorter.
    raft::Timing timing() const;
};

// my_id: from the file myid, which a standalone server does not need. where: the name of zoo.cfg,
// for errors.
Expected<Config, InputError> config_from(Properties properties,
                                         std::optional<NodeId> my_id,
                                         const std::string& where);

// The keys that ZooKeeper does not have, or that have no effect here and matter to an operator.
std::vector<std::string> config_warnings(const Config& config);

}  // namespace glasslog::zookeeper
