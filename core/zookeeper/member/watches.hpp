#pragma once

// Watches: which connections of one server watch which paths. They are not replicated: a client
// sets them again on its next connection.

#include "core/zookeeper/tree/command.hpp"
#include "core/zookeeper/wire/messages.hpp"

#include <map>
#include <set>

namespace glasslog::zookeeper {

struct WatchEntry {
    std::string path;
    ConnectionId connection;
    WatchType type = WatchType::data;

    friend auto operator<=>(const WatchEntry&, const WatchEntry&) = default;
};

class Watches {
public:
    // Both return false if nothing has changed.
    bool add(const WatchEntry& watch);
    bool remove(const WatchEntry& watch);

    // The watches that this event fires, ordered by connection. Recursive ones can be on ancestors.
    std::vector<WatchEntry> fired_by(EventType type, std::string_view path) const;

    std::vector<WatchEntry> of(ConnectionId connection) const;

    const std::set<WatchEntry>& all() const { return by_path_; }

    // An estimate of the memory in use.
    std::size_t bytes() const { return bytes_; }

    std::size_t bytes_of(ConnectionId connection) const;

private:
    struct Owned {
        std::set<std::pair<std::string, WatchType>> watches;
        std::size_t bytes = 0;
    };

    std::set<WatchEntry> by_path_;
    std::map<ConnectionId, Owned> by_connection_;
    std::size_t recursive_count_ = 0;
    std::size_t bytes_ = 0;
};

}  // namespace glasslog::zookeeper
