#pragma once

// FollowerSessions: the fetch sessions of the followers that are connected to this reactor. A
// session ends with its connection: afterwards a follower begins a new one. Source: KIP-227.

#include "core/base/ids.hpp"
#include "core/protocol/errors.hpp"
#include "core/replication/requests.hpp"

#include <cstdint>
#include <map>
#include <set>

namespace glasslog::broker {

struct FollowerSession {
    std::int32_t id = 0;  // 0: without a session, for one request
    std::int32_t next_epoch = 1;
    replication::FeedId feed;
    std::set<ReactorId> owners;  // the reactors that own its partitions
    bool is_verified = false;    // the last Fetch of the connection came from a broker
};

class FollowerSessions {
public:
    // Begins a session, instead of the former one of this connection. With is_lasting=false it is
    // only for one request.
    void begin(std::uint64_t connection, replication::FeedId feed, bool is_lasting) {
        FollowerSession session;
        if (is_lasting) session.id = last_id_ = last_id_ == INT32_MAX ? 1 : last_id_ + 1;
        session.feed = feed;
        sessions_.insert_or_assign(connection, std::move(session));
    }

    // Counts a request of the session. Errors: there is no such session; requests are missing.
    protocol::WireError continue_with(std::uint64_t connection,
                                      std::int32_t id,
                                      std::int32_t epoch) {
        FollowerSession* const session = find(connection);
        if (session == nullptr || session->id != id || id == 0) {
            return protocol::WireError::fetch_session_id_not_found;
        }
        if (session->next_epoch != epoch) return protocol::WireError::invalid_fetch_session_epoch;
        session->next_epoch = epoch == INT32_MAX ? 1 : epoch + 1;
        return protocol::WireError::none;
    }

    FollowerSession* find(std::uint64_t connection) {
        const auto at = sessions_.find(connection);
        return at == sessions_.end() ? nullptr : &at->second;
    }

    void end(std::uint64_t connection) { sessions_.erase(connection); }

private:
    std::map<std::uint64_t, FollowerSession> sessions_;  // by connection
    std::int32_t last_id_ = 0;
};

}  // namespace glasslog::broker
