#pragma once

// ConsumerSessions: the fetch sessions that were opened on one reactor. A session stores the
// partitions of a consumer, so that requests and responses name only those that have changed. Its
// user can continue it on any connection (session_home.hpp). Source: KIP-227.
//
// A partition that had no news in several responses becomes idle. No Fetch reads it until its
// replica reports a change (idle_watches.hpp), or a request names it.

#include "core/base/tenants.hpp"
#include "core/base/time.hpp"
#include "core/base/unique_function.hpp"
#include "core/config/settings/connections.hpp"
#include "core/config/settings/internal.hpp"
#include "core/protocol/messages/partitions/fetch.hpp"
#include "core/replication/requests.hpp"
#include "core/trace/limits.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace glasslog::broker {

// True if the request continues a session. Otherwise it is a full request, with all partitions.
inline bool is_incremental(const protocol::FetchRequest& request) {
    return request.session_epoch != 0 && request.session_epoch != -1;
}

// Returns the id of a topic that a session knows by its name, or zero.
using FindTopicId = UniqueFunction<Uuid(const std::string& name)>;

// The idle partitions of all sessions, each with the id of its session.
using IdleIndex = std::set<std::pair<replication::PartitionId, std::int32_t>>;

// The partitions of one session.
class SessionPartitions {
public:
    SessionPartitions(IdleIndex& index, std::int32_t session) : index_(index), session_(session) {}

    SessionPartitions(SessionPartitions&&) = default;
    ~SessionPartitions();

    // Adds or replaces the partitions of the request, and removes its forgotten topics.
    void update(const protocol::FetchRequest& request);

    // Stores the offsets of a response, and removes the partitions without records, errors or new
    // offsets from it. Those with records or errors are read last next time, so that a limit on the
    // size of responses starves no partition.
    void keep_changes(std::vector<protocol::FetchResponse::Topic>& topics);

    // Makes those partitions idle that have been quiet for long enough, and returns them.
    std::vector<replication::IdlePartition> rest(FindTopicId& find_id);

    // Requires an idle partition.
    void wake(const replication::PartitionId& id);
    void wake_all();

    bool has_idle() const { return !idle_.empty(); }

    // The partitions that are not idle, in the order in which they are read. A topic can be listed
    // more than once.
    std::vector<protocol::FetchRequest::Topic> list() const;

    std::size_t size() const { return entries_.size(); }

    // Returns an estimate of the memory that the session uses.
    std::size_t memory_bytes() const { return memory_bytes_; }

private:
    struct Key {
        Uuid topic_id;
        PartitionIndex index;
        std::string topic;

        friend auto operator<=>(const Key&, const Key&) = default;
    };

    struct Entry {
        protocol::FetchRequest::Partition requested;
        std::uint64_t turn = 0;             // lower ones are read first
        Offset high_watermark = no_offset;  // as last sent; no_offset after an error
        Offset log_start = no_offset;
        std::int32_t quiet_count = 0;  // responses in a row that had no news, at the high watermark
        std::optional<replication::PartitionId> idle_as;
    };

    using Entries = std::map<Key, Entry>;

    void take_turn(Entries::iterator entry);

    static std::size_t bytes_of(const Key& key);
    bool record_change(Entries::iterator found, const protocol::FetchResponse::Partition& result);

    IdleIndex& index_;
    std::int32_t session_;
    Entries entries_;                                   // each is also in one of the next two
    std::map<std::uint64_t, Entries::iterator> awake_;  // by turn
    std::map<replication::PartitionId, Entries::iterator> idle_;
    std::uint64_t last_turn_ = 0;
    std::size_t memory_bytes_ = 0;
};

// Beyond a limit and its tenant's share, a consumer gets no session, and continues with full
// requests.
struct SessionLimits {
    std::size_t session_count_max =
        settings::max_incremental_fetch_session_cache_slots.default_value;
    std::size_t partition_count_max = 10'000;  // in one session
    std::size_t memory_bytes_max = 64 << 20;   // for all sessions together
    Duration evictable_after = settings::glasslog_fetch_session_eviction.default_value;
};

// The sender of a Fetch.
struct SessionUser {
    std::uint64_t connection = 0;
    std::string_view principal;    // only the one that has opened a session can use it
    std::string_view tenant = {};  // pays for a new session
};

// What decides the result of a read, apart from the partition's entry. A partition stays idle only
// while it is the same.
struct FetchManner {
    std::uint64_t connection = 0;
    protocol::Version version;
    protocol::IsolationLevel isolation{};
    bool is_usual = false;  // a consumer has sent it, with a valid max_bytes
    std::uint64_t rack_hash = 0;

    friend bool operator==(const FetchManner&, const FetchManner&) = default;
};

// Identifies one request of a session.
struct SessionRequest {
    std::int32_t id = 0;
    std::int32_t epoch = 0;
};

class ConsumerSessions {
public:
    // draw_id: returns a positive number for a new session.
    ConsumerSessions(const SessionLimits& limits, UniqueFunction<std::int32_t()> draw_id)
        : limits_(limits), draw_id_(std::move(draw_id)) {}

    // Called for each Fetch before it reads: begins or continues a session. Afterwards
    // request.topics has all partitions to read, and request.session_id is that of the session,
    // or 0. Errors, for incremental requests: there is no such session, or it has outgrown a limit;
    // the epoch is not the next one; the request changes between topic names and topic ids.
    protocol::WireError expand(const SessionUser& user,
                               protocol::FetchRequest& request,
                               protocol::Version version,
                               Instant now);

    // Called for the response to each request that expand() has accepted, with the session id and
    // the epoch of the request. Removes the partitions that have not changed. If the session has
    // ended, sets the id to 0. If a later request has continued it, the response becomes an error.
    void reduce(std::int32_t epoch, protocol::FetchResponse& response);

    // Called after reduce(). Returns the partitions that have become idle, whose next change the
    // caller must pass to wake().
    std::vector<replication::IdlePartition> rest(SessionRequest request,
                                                 FindTopicId find_id,
                                                 std::int32_t reactor_count);
    void wake(const replication::PartitionId& partition);
    void wake_session(std::int32_t id);
    void wake_all();

    // False if the session has ended, or a later request has continued it.
    bool is_current(SessionRequest request) const;

    // Returns the reactors that may own an idle partition of the session; none unless is_current().
    std::vector<ReactorId> idle_owners(SessionRequest request) const;

    // The next three require is_current(). has_woken() is true if partitions have woken since
    // expand() or relist(), which returns all that are awake.
    bool has_woken(SessionRequest request) const;
    std::vector<protocol::FetchRequest::Topic> relist(SessionRequest request);

    // Calls `notify` once, when a partition wakes or the request ceases to be current. It must not
    // use this object.
    void on_wake(SessionRequest request, UniqueFunction<void()> notify);

    // No effect if the principal has no such session.
    void end(std::int32_t id, std::string_view principal);

    // Few clients continue a session after their connection has closed. So the latest session that
    // this connection has opened is the first to be evicted, unless it is used again.
    void abandon(std::uint64_t connection);

    std::size_t size() const { return sessions_.size(); }

    std::size_t partition_count() const;

    // Counts the sessions that cannot be evicted.
    trace::LimitUse use(Instant now) const;

    std::int64_t eviction_count() const { return eviction_count_; }

private:
    struct Session {
        std::int32_t id = 0;
        std::string principal;
        std::string tenant;
        std::int32_t next_epoch = 1;
        bool has_topic_ids = false;
        std::optional<Instant> used_at;  // empty while it is abandoned
        SessionPartitions partitions;
        FetchManner manner;
        std::set<ReactorId> idle_owners = {};
        bool has_woken = false;
        UniqueFunction<void()> on_wake = {};

        void note_wake();
    };

    // Returns the id of the new session, or 0.
    std::int32_t open(const SessionUser& user,
                      const protocol::FetchRequest& request,
                      protocol::Version version,
                      Instant now);

    // Evicts unused sessions until one more of this size fits. False if it does not.
    bool make_room(std::string_view tenant, std::size_t bytes, Instant now);
    bool has_share(std::string_view tenant, std::int64_t bytes) const;

    // Applies the request to a session that is not in the cache, and inserts it if it fits.
    bool store(Session session, const protocol::FetchRequest& request);
    Session extract(std::int32_t id);

    SessionLimits limits_;
    UniqueFunction<std::int32_t()> draw_id_;
    IdleIndex idle_;
    std::map<std::int32_t, Session> sessions_;
    std::set<std::pair<std::optional<Instant>, std::int32_t>> by_use_;  // used_at and id
    std::map<std::uint64_t, std::int32_t> latest_;  // the id, by the connection that opened it
    TenantLedger counts_;
    TenantLedger memory_;
    std::int64_t eviction_count_ = 0;
};

}  // namespace glasslog::broker
