#pragma once

// Znodes: all znodes by path, with indexes of those that the ensemble deletes by itself. It checks
// no rules; Transaction does.

#include "core/base/unique_function.hpp"
#include "core/zookeeper/wire/types.hpp"

#include <map>
#include <set>

namespace glasslog::zookeeper {

enum class ZnodeKind : std::int8_t { persistent, ephemeral, container, ttl };

struct Znode {
    Buffer data;
    std::vector<Acl> acl;  // empty: the open ACL, which most znodes have
    Zxid czxid;
    Zxid mzxid;
    Zxid pzxid;
    std::int64_t ctime = 0;
    std::int64_t mtime = 0;
    SessionId owner;          // if it is ephemeral
    std::int64_t ttl_ms = 0;  // if it has a TTL
    std::int32_t version = 0;
    std::int32_t aversion = 0;
    std::int32_t created_count = 0;  // children ever created: the next sequence number
    std::int32_t child_count = 0;
    ZnodeKind kind = ZnodeKind::persistent;

    Stat stat() const;

    friend bool operator==(const Znode&, const Znode&) = default;
};

class Znodes {
public:
    using Visit = UniqueFunction<void(std::string_view path, const Znode&)>;

    // Null if it does not exist. The empty path is the root, too.
    const Znode* find(std::string_view path) const;

    // The caller may change only counters, zxids and times. The znode must exist.
    Znode& edit(std::string_view path);

    // Adds a znode that does not exist, or removes one that does; neither changes the parent.
    void put(std::string_view path, Znode znode);
    Znode take(std::string_view path);

    void set_data(std::string_view path, Buffer data);
    void set_acl(std::string_view path, std::vector<Acl> acl);

    // Both lists are sorted.
    std::vector<std::string> children_of(std::string_view path) const;
    std::vector<std::string> ephemerals_of(SessionId session) const;

    // Visits all znodes below the path, at any depth.
    void for_each_below(std::string_view path, Visit visit) const;

    // Paths of containers and of znodes with a TTL.
    const std::set<std::string, std::less<>>& perishable() const { return perishable_; }

    const std::set<std::pair<SessionId, std::string>>& ephemerals() const { return ephemerals_; }

    // Only the planted mistake SnapshotRule::drops_owners calls this.
    void drop_owners() { ephemerals_.clear(); }

    std::size_t size() const { return by_key_.size(); }

    // An estimate of the memory in use, which is the same on every platform.
    std::int64_t bytes() const { return bytes_; }

    friend bool operator==(const Znodes&, const Znodes&) = default;

private:
    // A key is a path whose last slash is replaced by NUL, so siblings are neighbours in the map.
    std::map<std::string, Znode, std::less<>> by_key_;
    std::set<std::pair<SessionId, std::string>> ephemerals_;
    std::set<std::string, std::less<>> perishable_;
    std::int64_t bytes_ = 0;
};

// What a znode, its data or its ACL adds to Znodes::bytes().
std::int64_t bytes_of(std::string_view path, const Znode& znode);
std::int64_t bytes_of(const Buffer& data);
std::int64_t bytes_of(const std::vector<Acl>& acl);

}  // namespace glasslog::zookeeper
