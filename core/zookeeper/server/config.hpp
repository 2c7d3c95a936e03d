#pragma once

// The settings of a server, from the keys of ZooKeeper's zoo.cfg. A Java system property
// zookeeper.NAME is the key NAME. docs/explanation/zookeeper.md lists them.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/raft/options.hpp"
#include "core/runtime/transport.hpp"
#include "core/zookeeper/member/options.hpp"
#include "core/zookeeper/tree/membership.hpp"
#include "core/zookeeper/wire/codec.hpp"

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
    bool listens_on_all_addresses = false;             // quorumListenOnAllIPs
    std::size_t frame_bytes_max = frame_bytes_usual;   // jute.maxbuffer
    std::size_t host_connection_count_max = 60;        // maxClientCnxns; 0: no limit
    std::size_t connection_count_max = 10'000;         // maxCnxns
    std::set<std::string> words{"srvr"};               // 4lw.commands.whitelist; "*": all
    bool has_read_only_mode = false;                   // readonlymode.enabled

    std::int32_t init_limit = 10;                  // in ticks; only printed
    std::int32_t sync_limit = 5;                   // in ticks; bounds the timeouts of the quorum
    std::int64_t snapshot_after_count = 100'000;   // snapCount: records in the log
    std::int64_t snapshot_after_bytes = 64 << 20;  // snapSizeLimitInKb; at least the tree's size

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
