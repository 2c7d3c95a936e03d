#pragma once

// Requests and replies of ZooKeeper's client protocol. One struct serves all operations; the table
// in operations_table.cpp lists the fields that each one has on the wire.

#include "core/zookeeper/wire/types.hpp"

#include <array>

namespace glasslog::zookeeper {

// Reserved values of Request::xid and Reply::xid.
inline constexpr std::int32_t notification_xid = -1;
inline constexpr std::int32_t ping_xid = -2;
inline constexpr std::int32_t auth_xid = -4;
inline constexpr std::int32_t set_watches_xid = -8;

inline constexpr std::size_t password_bytes = 16;

// The first frame of a connection.
struct ConnectRequest {
    Zxid last_zxid_seen;
    std::int32_t timeout_ms = 0;
    SessionId session;  // no_session: a new one
    Buffer password = std::string(password_bytes, '\0');
    std::optional<bool> accepts_read_only;  // old clients omit it
};

// timeout_ms 0: the session has expired.
struct ConnectResponse {
    std::int32_t timeout_ms = 0;
    SessionId session;
    Buffer password = std::string(password_bytes, '\0');
    std::optional<bool> is_read_only;  // omitted if the request omits it
};

// The types are in the order of the lists in setWatches2. The first three fire once.
enum class WatchType : std::uint8_t { data, exists, children, persistent, recursive };

inline constexpr std::size_t watch_type_count = 5;

struct Request {
    OpCode op = OpCode::ping;
    std::int32_t xid = 0;
    std::string path;
    Buffer data;  // also the token of sasl, the credentials of auth, the prefix of getEphemerals
    std::optional<std::vector<Acl>> acl;
    std::int32_t version = any_version;
    std::int32_t mode = 0;  // a CreateMode; the mode of addWatch; the type of removeWatches
    bool watch = false;
    std::int64_t ttl_ms = 0;
    std::vector<Request> parts;  // in multi and multiRead
    Zxid zxid;                   // setWatches: the last one seen; reconfig: the expected version
    std::vector<std::vector<std::string>> watches;  // in setWatches, by WatchType
    std::vector<Buffer> texts;  // auth: the scheme; reconfig: joining, leaving, new members
};

// Only xid, zxid and error are set unless error is ok.
struct Reply {
    OpCode op = OpCode::ping;  // the request's operation
    std::int32_t xid = 0;
    Zxid zxid;  // the last one that the server has applied
    Error error = Error::ok;
    std::string path;
    Buffer data;
    Stat stat;
    std::vector<std::string> names;  // children; or paths of ephemeral znodes
    std::vector<Acl> acl;
    std::vector<Identity> identities;
    std::int32_t number = 0;  // a count of descendants, or the EventType of a notification
    std::vector<Reply> parts;

    // Like `error`, but for a multi the error of the part that failed.
    Error first_error() const;
};

enum class Watch : bool { no, yes };

// The requests that programs usually need. Znodes get the open ACL.
Request create(std::string path, Buffer data, CreateMode mode = CreateMode::persistent);
Request remove(std::string path, std::int32_t version = any_version);
Request set_data(std::string path, Buffer data, std::int32_t version = any_version);
Request check(std::string path, std::int32_t version);
Request multi(std::vector<Request> parts);
Request exists(std::string path, Watch watch = Watch::no);
Request get_data(std::string path, Watch watch = Watch::no);
Request get_children(std::string path, Watch watch = Watch::no);  // the reply has the Stat, too
Request sync(std::string path);
Request add_watch(std::string path, WatchType persistent_or_recursive);

}  // namespace glasslog::zookeeper
