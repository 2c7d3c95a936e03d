#pragma once

// The loads and steps of a scenario that use a ZooKeeper ensemble:
// docs/reference/scenario-loads.md.

#include "core/base/time.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace glasslog::sim {

// Does only what `zk` steps request.
struct PlainWork {};

// Takes a lock, holds it, releases it, rests, and begins again.
struct LockWork {
    bool is_herd = false;  // all waiters watch the holder, not their predecessors
    Duration hold = Duration::seconds(1);
    Duration rest = Duration::milliseconds(100);
    std::optional<std::int64_t> count;  // the number of turns; none: until the end
    std::string resource;               // the load that the holder writes to; may be empty
    Duration every = Duration::milliseconds(200);  // between two writes
};

// How often a reader sets its watch.
enum class Watching : std::uint8_t { always, once, never };

// Keeps a copy of the data of a znode, or of the number of its children.
struct WatchWork {
    bool is_of_children = false;
    Watching watching = Watching::always;
};

// Has a child of the path, with its own name.
struct PresenceWork {
    bool is_persistent = false;
};

// Sends random requests for a few znodes below the path.
struct RandomWork {
    Duration every = Duration::milliseconds(50);
    bool is_varied = false;  // also uses ACLs, containers, TTLs, lasting watches and long multis
    bool only_reads = false;
};

// A client with a session. After an expiry it opens a new one.
struct SessionLoad {
    std::variant<PlainWork, LockWork, WatchWork, PresenceWork, RandomWork> work;
    std::string path;  // empty for PlainWork
    Duration session_timeout = Duration::seconds(4);
    std::vector<std::string> servers;  // its connection string; empty: the whole ensemble
    bool starts_later = false;         // by a `restart` step
};

// What a lock guards, such as a file on a storage server. It has no session.
struct ResourceLoad {
    bool is_fenced = true;  // rejects a write whose token is older than one that it has accepted
};

// verb: "create", "set", "delete", "check", "get", "ls", "exists", "sync" or "close".
struct ZnodeOperation {
    std::string verb;
    std::string path;
    std::string data;
    std::int32_t version = -1;
    bool is_ephemeral = false;
    bool is_sequential = false;
    bool has_bad_ttl = false;  // a createTTL request without a TTL mode
    bool sets_watch = false;
};

// A request of a client. Several operations are a multi.
struct ZnodeStep {
    std::string client;
    std::vector<ZnodeOperation> operations;
};

}  // namespace glasslog::sim
