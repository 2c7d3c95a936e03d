#pragma once

// Shares: what one reactor has for share groups: the sessions of its connections, the partitions
// that it leads, and its share coordinators.

#include "core/coordinator/share_driver/share_leaders.hpp"
#include "core/coordinator/share_driver/state_service.hpp"

namespace glasslog::broker {

class Reactor;

// The requests of one member on one connection. It ends with the connection, and releases the
// records that it has acquired. Source: KIP-932.
struct ShareSession {
    struct Key {
        std::uint64_t connection = 0;
        std::string group;
        std::string member;

        friend auto operator<=>(const Key&, const Key&) = default;
    };

    coordinator::share::SessionId id;
    std::int32_t next_epoch = 1;
    std::set<replication::PartitionId> partitions = {};  // that it fetches
    std::set<replication::PartitionId> used = {};  // also forgotten ones, which can have locks
    std::size_t turn = 0;                          // the first partition of the next fetch
    std::uint64_t waiting = 0;                     // the token in Parked of a waiting fetch
};

class Shares {
public:
    // After the reactor has its replicas.
    explicit Shares(Reactor& reactor);

    void apply(const metadata::ImagePtr& image);
    void stop();

    // Replaces an earlier session. Null at group.share.max.share.sessions.
    ShareSession* open_session(const ShareSession::Key& key);
    ShareSession* find_session(const ShareSession::Key& key);
    void close_session(const ShareSession::Key& key);
    void close_sessions(std::uint64_t connection);

    // True if all sessions together have too many partitions.
    bool is_full() const;

    coordinator::share::StateService& coordinators() { return coordinators_; }

    coordinator::share::StateChannel& channel() { return channel_; }

    coordinator::share::ShareLeaders& leaders() { return leaders_; }

private:
    Reactor& reactor_;
    coordinator::share::StateService coordinators_;
    coordinator::share::StateChannel channel_;
    coordinator::share::LetterWriter letters_;
    coordinator::share::ShareLeaders leaders_;
    std::map<ShareSession::Key, ShareSession> sessions_;
};

// False until the feature share.version is 1.
bool has_share_groups(const Reactor& reactor);

inline constexpr const char* share_groups_disabled =
    "Share groups are disabled. They need the feature share.version=1.";

}  // namespace glasslog::broker
