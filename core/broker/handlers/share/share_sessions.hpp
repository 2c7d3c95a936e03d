#pragma once

// ShareSessions: the share sessions of a broker. A session belongs to one member of one group,
// whichever connections its requests use: a client may well acknowledge on a second connection
// while its ShareFetch waits on the first. It ends when the connection that opened it closes.
// Source: KIP-932.

#include "core/base/tenants.hpp"
#include "core/coordinator/share/machine/share_partition.hpp"
#include "core/protocol/errors.hpp"
#include "core/replication/requests.hpp"
#include "core/trace/limits.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace glasslog::broker {

// Special session epochs.
inline constexpr std::int32_t opens_session = 0;
inline constexpr std::int32_t closes_session = -1;

inline constexpr std::size_t session_partitions_max = 10'000;

struct ShareMember {
    std::string group;
    std::string id;

    friend auto operator<=>(const ShareMember&, const ShareMember&) = default;
};

struct ShareConnection {
    ReactorId reactor;
    std::uint64_t id = 0;

    friend auto operator<=>(const ShareConnection&, const ShareConnection&) = default;
};

// What a ShareFetch or a ShareAcknowledge means for its session.
struct ShareVisit {
    ShareMember member;
    ShareConnection from;
    std::int32_t epoch = 0;
    bool is_fetch = false;
    std::set<replication::PartitionId> added = {};
    std::set<replication::PartitionId> forgotten = {};
    std::string tenant = {};  // pays for a new session
};

// Numbers the requests with epoch 0 of a broker. A member that opens its session again keeps its
// SessionId, and so its locks.
using ShareOpening = std::uint64_t;

// What a request needs of its session.
struct ShareTicket {
    coordinator::share::SessionId session;
    ShareOpening opening = 0;
    std::vector<replication::PartitionId> partitions = {};  // those to fetch
    std::uint64_t revision = 0;                             // see coordinator::share::Demand
    std::size_t turn = 0;  // counts the fetches, so that each begins at another partition
};

// The waiting fetches of an opening must end, and then the locks in `released`.
struct ShareEnding {
    std::string group;
    coordinator::share::SessionId session;
    ShareOpening opening = 0;
    std::set<ReactorId> fetchers;
    std::set<replication::PartitionId> released = {};
};

class ShareSessions {
public:
    // session_count_max: group.share.max.share.sessions.
    explicit ShareSessions(std::size_t session_count_max) : session_count_max_(session_count_max) {}

    // Opens a session, or counts a request in it. The caller closes it after a last request.
    // Errors: SHARE_SESSION_NOT_FOUND; INVALID_SHARE_SESSION_EPOCH; SHARE_SESSION_LIMIT_REACHED for
    // too many sessions or partitions, which also ends the session.
    Expected<ShareTicket, protocol::WireError> visit(const ShareVisit& visit);

    // No effect if the member has opened its session again since.
    void close(const ShareMember& member, ShareOpening opening);

    // Ends the sessions that this connection has opened.
    void close_all(const ShareConnection& connection);

    // Returns the sessions that have ended since the last call.
    std::vector<ShareEnding> take_endings() { return std::exchange(endings_, {}); }

    trace::LimitUse use() const {
        return {counts_.total(), static_cast<std::int64_t>(session_count_max_)};
    }

private:
    struct Session {
        coordinator::share::SessionId id;
        std::string tenant;
        ShareOpening opening = 0;
        ShareConnection opener = {};
        std::int32_t next_epoch = 1;
        std::set<replication::PartitionId> partitions = {};  // those that it fetches
        std::set<replication::PartitionId> used = {};  // also forgotten ones, which can have locks
        std::set<ReactorId> fetchers = {};
        std::uint64_t revision = 0;
        std::size_t turn = 0;

        std::int64_t entry_count() const { return std::ssize(partitions) + std::ssize(used); }
    };

    using Found = Expected<Session*, protocol::WireError>;

    Found open(const ShareVisit& visit);
    Found resume(const ShareVisit& visit);
    bool update_partitions(Session& session, const ShareVisit& visit);

    std::size_t session_count_max_;
    std::map<ShareMember, Session> sessions_;
    std::set<std::pair<ShareConnection, ShareMember>> by_opener_;
    TenantLedger counts_;
    TenantLedger entries_;
    ShareOpening last_opening_ = 0;
    std::vector<ShareEnding> endings_;
};

}  // namespace glasslog::broker
