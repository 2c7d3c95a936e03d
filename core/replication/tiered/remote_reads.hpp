#pragma once

// RemoteReads reads from the store for the replicas of one reactor: records for a Fetch, offsets by
// time, and the history for a follower. Each `done` is called once, after the call has returned.

#include "core/replication/fetch/throttle.hpp"
#include "core/replication/replica.hpp"
#include "core/replication/tiered/metadata_topic.hpp"
#include "core/replication/tiered/remote_scan.hpp"

#include <map>
#include <memory>

namespace glasslog::replication {

// A follower learns this by ListOffsets, after its leader has returned
// OFFSET_MOVED_TO_TIERED_STORAGE.
struct LeaderTiers {
    Offset local_start;
    Offset last_copied;      // the last offset of a segment in the store
    LeaderEpoch last_epoch;  // the epoch of that offset
};

class RemoteReads {
public:
    using FindReplica = UniqueFunction<Replica*(const PartitionId&)>;
    using ListLocal = UniqueFunction<void(const OffsetRequest&, Answer<ListOffsetReply>)>;

    // Without runtime.store, every call fails. list_local answers from the local log.
    RemoteReads(const runtime::Runtime& runtime,
                MetadataTopic& metadata,
                TieringRule rule,
                FindReplica find,
                ListLocal list_local);

    void configure(const metadata::ConfigLayers& layers);

    // Returns until when a Fetch that begins now waits for the store: remote.fetch.max.wait.ms.
    Instant fetch_deadline() const { return runtime_.clock.now() + fetch_wait_max_; }

    // request.from is below the local start. The result is empty at the deadline, above the limit
    // for bytes per second, and if too many reads wait. A late read goes on, and the next Fetch
    // takes it over, so that it makes progress however slow the store is.
    void read(const Replica& replica,
              const storage::ReadRequest& request,
              IsolationLevel isolation,
              Instant deadline,
              runtime::IoDone<RemoteResult> done);

    // Searches the store and the local log for a timestamp >= 0, or for the largest one.
    void list_offset(const OffsetRequest& request, Answer<ListOffsetReply> done);

    // Chooses the segment after which a follower continues, and reads its epochs and producers.
    // Fails until this broker has read the segment's metadata.
    void read_history(const Replica& replica,
                      const LeaderTiers& leader,
                      runtime::IoDone<storage::History> done);

private:
    // A Fetch takes over a late read only from the same source. If a truncation has replaced the
    // records meanwhile, the latest epoch differs.
    struct Source {
        PartitionId partition;
        std::optional<LeaderEpoch> latest_epoch;
        IsolationLevel isolation;

        friend bool operator==(const Source&, const Source&) = default;
    };

    struct Scan {
        std::optional<Source> source;  // set for a read, empty for a search
        storage::ReadRequest read;
        runtime::IoDone<RemoteResult> done;  // empty after the deadline
        runtime::Timer deadline;
        std::unique_ptr<RemoteScan> scan;
    };

    // The best record so far in a search for the largest timestamp. A better one would have a
    // timestamp from `low` to `high`.
    struct Candidate {
        ListOffsetReply reply;
        std::int64_t low = 0;
        std::int64_t high = 0;
    };

    void start(const PartitionId& id,
               RemoteQuery query,
               Instant deadline,
               runtime::IoDone<RemoteResult> done);
    void set_deadline(std::uint64_t ticket, Instant deadline);
    void keep_late(std::uint64_t ticket, RemoteResult result);
    bool try_scan(std::uint64_t ticket, const PartitionId& id, const RemoteQuery& query);
    void finish(std::uint64_t ticket, Expected<RemoteResult, IoError> result);
    void search(const OffsetRequest& request, Offset readable_end, Answer<ListOffsetReply> done);
    void search_local(const OffsetRequest& request,
                      Offset local_start,
                      Answer<ListOffsetReply> done);
    void search_largest(OffsetRequest request,
                        const ListOffsetReply& local,
                        Answer<ListOffsetReply> done);
    void bisect_largest(OffsetRequest request, Candidate candidate, Answer<ListOffsetReply> done);
    void read_epochs(const PartitionId& id,
                     const LeaderTiers& leader,
                     runtime::IoDone<storage::History> done);
    void read_producers(const RemoteSegment& segment,
                        log::EpochCache epochs,
                        runtime::IoDone<storage::History> done);

    const runtime::Runtime& runtime_;
    MetadataTopic& metadata_;
    TieringRule rule_;
    FindReplica find_;
    ListLocal list_local_;
    ObjectCache cache_;
    Throttle throttle_;
    Duration fetch_wait_max_;
    Duration search_wait_max_;
    std::size_t scan_count_max_ = 0;
    bool starts_after_last_copy_ = false;  // follower.fetch.last.tiered.offset.enable
    std::uint64_t last_ticket_ = 0;
    std::map<std::uint64_t, Scan> scans_;
    std::map<std::uint64_t, RemoteResult> late_results_;  // for the scans_ that have finished
    Instant quiet_until_;                                 // no further warning before it
    runtime::Gate gate_;
};

}  // namespace glasslog::replication
