#pragma once

// Command: one record of the ensemble's log. The log contains requests, not their results, and
// every server computes the result when it applies the command (decision 0021). So a command
// carries all that the result depends on besides the tree: the client's identities, and the
// server's settings. If each server used its own zoo.cfg, one with skipACL would execute a write
// that the others reject, and their trees would differ forever.

#include "core/base/bytes.hpp"
#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/base/ids.hpp"
#include "core/zookeeper/keys.hpp"
#include "core/zookeeper/wire/types.hpp"

namespace glasslog::zookeeper {

// Identifies a connection among all servers and their restarts.
using ConnectionId = Strong<struct ConnectionIdTag, std::uint64_t>;

// Settings of the server that has received a request.
struct Policy {
    bool allows_ttl = keys::extended_types_enabled.default_value;
    bool allows_reconfig = keys::reconfig_enabled.default_value;
    bool enforces_quota = keys::enforce_quota.default_value;
    bool skips_acl = keys::skip_acl.default_value;
    std::int64_t bytes_max = keys::max_tree_bytes.default_value;  // a snapshot may have 1 GiB
    std::int32_t session_count_max = 1'000'000;

    friend bool operator==(const Policy&, const Policy&) = default;
};

enum class CommandKind : std::int8_t {
    open_session,    // payload: the password
    resume_session,  // payload: the password that the client has sent
    request,         // payload: the client's frame
    expire_session,  // only the leader makes this and the following two
    remove_unused,   // payload: the path of an empty container or an expired TTL znode
    configure,       // payload: the servers in the leader's zoo.cfg
};

struct Command {
    CommandKind kind = CommandKind::request;
    NodeId server = no_node;  // the server that has the connection
    ConnectionId connection;
    SessionId session;
    std::int32_t timeout_ms = 0;  // for a session that is opened or resumed

    // A request is applied only if these match the session, so each is applied once and in order,
    // however often it is forwarded. attached_at: see Session. sequence: 0, 1, … on a connection.
    Offset attached_at;
    std::int64_t sequence = 0;

    std::vector<Identity> identities;
    Policy policy;
    Error refusal = Error::ok;  // set by the leader for a reconfig that it cannot carry out
    Bytes payload;

    friend bool operator==(const Command&, const Command&) = default;
};

// Where the log has a command. time: the leader's wall clock, in milliseconds since 1970.
struct Stamp {
    Offset offset;
    LeaderEpoch epoch;
    std::int64_t time = 0;
};

Bytes encode(const Command& command);

// False for any other record of a batch, such as the id of the ensemble (server.cpp).
bool is_command(ByteView record);

Expected<Command, DecodeError> decode_command(ByteView record);

}  // namespace glasslog::zookeeper
