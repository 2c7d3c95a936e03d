#pragma once

// The values of ZooKeeper's client protocol, with the numbers that they have on the wire. Source:
// ZooKeeper Programmer's Guide 3.9; docs/explanation/zookeeper.md.

#include "core/base/strong.hpp"

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::zookeeper {

// The position of a transaction in the order of all writes: leader epoch << 32 | counter.
using Zxid = Strong<struct ZxidTag, std::int64_t>;

// The high byte is the id of the server at which the session began.
using SessionId = Strong<struct SessionIdTag, std::int64_t>;

inline constexpr SessionId no_session{0};

// A buffer or a string that may be null, which is different from empty.
using Buffer = std::optional<std::string>;

enum class OpCode : std::int32_t {
    close_session = -11,
    connect = -10,  // the first frame of a connection; it has no header
    error = -1,     // a failed part of a multi
    notification = 0,
    create = 1,
    remove = 2,  // ZooKeeper's "delete"
    exists = 3,
    get_data = 4,
    set_data = 5,
    get_acl = 6,
    set_acl = 7,
    get_children = 8,
    sync = 9,
    ping = 11,
    get_children2 = 12,
    check = 13,
    multi = 14,
    create2 = 15,
    reconfig = 16,
    check_watches = 17,
    remove_watches = 18,
    create_container = 19,
    create_ttl = 21,
    multi_read = 22,
    auth = 100,
    set_watches = 101,
    sasl = 102,
    get_ephemerals = 103,
    get_all_children_number = 104,
    set_watches2 = 105,
    add_watch = 106,
    who_am_i = 107,
};

enum class Error : std::int32_t {
    ok = 0,
    runtime_inconsistency = -2,  // a part of a multi after the part that failed
    connection_loss = -4,        // set by clients: the request may have been executed
    marshalling_error = -5,
    unimplemented = -6,
    bad_arguments = -8,
    new_config_no_quorum = -13,
    reconfig_in_progress = -14,
    no_node = -101,
    no_auth = -102,
    bad_version = -103,
    no_children_for_ephemerals = -108,
    node_exists = -110,
    not_empty = -111,
    session_expired = -112,
    invalid_acl = -114,
    auth_failed = -115,
    session_moved = -118,
    not_read_only = -119,
    no_watcher = -121,
    reconfig_disabled = -123,
    sasl_required = -124,
    quota_exceeded = -125,
    throttled = -127,
};

enum class CreateMode : std::int32_t {
    persistent,
    ephemeral,
    persistent_sequential,
    ephemeral_sequential,
    container,
    persistent_with_ttl,
    persistent_sequential_with_ttl,
};

enum class EventType : std::int32_t { created = 1, deleted, data_changed, children_changed };

// ZooKeeper's names: "getData", "NoNode", "NodeCreated". A number if the value is unknown.
std::string name(OpCode op);
std::string name(Error error);
std::string name(EventType type);

// Both format the number as ZooKeeper prints zxids and session ids: "0x100000001".
std::string hex(Zxid zxid);
std::string hex(SessionId session);

// The api_key in the MessageTag, and so in the trace, is this number plus the opcode.
inline constexpr std::int16_t api_key_base = 1000;

// In a request, this matches every version of a znode.
inline constexpr std::int32_t any_version = -1;

// An authenticated client, or whom an ACL means: "world" and "anyone", "ip" and "10.0.0.0/8".
struct Identity {
    std::string scheme;
    std::string id;

    friend auto operator<=>(const Identity&, const Identity&) = default;
};

// The bits of Acl::permissions.
enum class Permission : std::int32_t { read = 1, write = 2, create = 4, remove = 8, admin = 16 };

inline constexpr std::int32_t all_permissions = 31;

struct Acl {
    std::int32_t permissions = 0;
    Identity identity;

    friend auto operator<=>(const Acl&, const Acl&) = default;
};

// world:anyone with all permissions.
const std::vector<Acl>& open_acl();

// 68 bytes on the wire. Times are milliseconds since 1970, by the clock of the leader.
struct Stat {
    Zxid czxid;  // created the znode
    Zxid mzxid;  // last changed its data
    std::int64_t ctime = 0;
    std::int64_t mtime = 0;
    std::int32_t version = 0;   // changes of the data
    std::int32_t cversion = 0;  // children created and deleted
    std::int32_t aversion = 0;  // changes of the ACL
    SessionId ephemeral_owner;
    std::int32_t data_length = 0;
    std::int32_t child_count = 0;
    Zxid pzxid;  // last created or deleted a child

    friend bool operator==(const Stat&, const Stat&) = default;
};

// `zxid` is that of the change, or -1 if the watch fired when it was set again after a
// reconnection.
struct WatchEvent {
    EventType type = EventType::created;
    std::string path;
    Zxid zxid;

    friend bool operator==(const WatchEvent&, const WatchEvent&) = default;
};

}  // namespace glasslog::zookeeper
