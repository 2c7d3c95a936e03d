#pragma once

// FollowerFeeds serves what followers fetch from the leaders of this reactor. A feed remembers the
// offset of each partition, so a request names only those that have changed, and its cost depends
// on the partitions with new records, not on all. A request waits until there is something to
// return.

#include "core/base/unique_function.hpp"
#include "core/replication/fetch/fetch_join.hpp"
#include "core/replication/fetch/throttle.hpp"
#include "core/replication/replica.hpp"
#include "core/replication/requests.hpp"
#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"

#include <map>
#include <set>
#include <vector>

namespace glasslog::replication {

class FollowerFeeds {
public:
    // `self` is this broker. As a follower, it stands for a sender that has not proved its
    // identity. Such a feed gets only errors, and keeps no partition, so that clients cannot fill
    // the memory. `throttle` limits the partitions that their topics list, for followers that are
    // not in sync. `find` returns the replica of a partition, or nullptr.
    FollowerFeeds(const runtime::Runtime& runtime,
                  NodeId self,
                  FetchJoin& fetches,
                  Throttle& throttle,
                  UniqueFunction<Replica*(const PartitionId&)> find);

    // A feed has one request at a time. `done` gets the partitions with new records, an error, a
    // diverging epoch, or another high watermark or log start.
    void start(FeedRequest request, Answer<std::vector<FeedResult>> done);

    // Answers the waiting request now.
    void interrupt(FeedId id);

    // The connection of the follower was closed.
    void close(FeedId id);

    // Called by a replica during its step.
    void on_readable(const Replica& replica);

    // Called after the ISR of the replica may have changed.
    void check_isr(const Replica& replica);

    void interrupt_all();

private:
    struct Entry {
        PartitionRead read;
        Offset high_watermark = no_offset;  // in the last response
        Offset log_start = no_offset;
        bool is_compared = false;  // a read at this position has found no divergence
        bool is_due = false;       // in Feed::due
    };

    struct Feed {
        Reader follower;
        std::map<PartitionId, Entry> entries;
        std::vector<PartitionId> due;   // must be read: another offset, or new records
        std::set<PartitionId> quiet;    // only the high watermark or the log start may be new
        std::set<PartitionId> outside;  // the follower may be missing in their ISR
        std::set<PartitionId> held;     // were read, but had too few bytes for a response
        std::int32_t max_bytes = 0;
        std::int64_t min_bytes = 1;
        Answer<std::vector<FeedResult>> done;  // answers the waiting request
        std::vector<FeedResult> results;
        bool is_reading = false;
        bool is_over = false;  // answer, even without results
        bool wants_all = false;
        Instant rejoin_at;  // the next time to repeat the reads outside the ISR
        runtime::Timer deadline;
        runtime::Timer quiet_timer;
        runtime::Timer throttle_timer;
    };

    void set_position(FeedId id, Feed& feed, const PartitionRead& read);
    void repeat_outside_isr(Feed& feed);
    void put_first(Feed& feed, const std::vector<PartitionId>& partitions);
    void make_due(Feed& feed, const PartitionId& id, Entry& entry);
    void wait_quietly(FeedId id, Feed& feed);
    void serve_soon(FeedId id);
    bool is_slowed(const Feed& feed, const PartitionId& id);
    bool can_read_due(const Feed& feed);
    void serve(FeedId id);
    void read_due(FeedId id, Feed& feed);
    void take(FeedId id, const std::vector<PartitionId>& read, std::vector<ReadResult> results);
    bool should_hold(const Feed& feed, const std::vector<ReadResult>& results) const;
    void release_held(Feed& feed);
    void keep(Feed& feed, const PartitionId& id, ReadResult result);
    void answer(Feed& feed);
    void forget(FeedId id, Feed& feed, const PartitionId& partition);

    const runtime::Runtime& runtime_;
    NodeId self_;
    FetchJoin& fetches_;
    Throttle& throttle_;
    UniqueFunction<Replica*(const PartitionId&)> find_;
    std::map<FeedId, Feed> feeds_;
    std::map<PartitionId, std::vector<FeedId>> readers_;
    std::set<FeedId> to_serve_;
    runtime::Gate gate_;
};

}  // namespace glasslog::replication
