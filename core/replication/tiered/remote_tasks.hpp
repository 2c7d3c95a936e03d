#pragma once

// RemoteTasks moves the old segments of tiered partitions to the store, and deletes them there.
// Every remote.log.manager.task.interval.ms, each replica of this reactor learns which of its
// records are in the store. A leader then applies retention, deletes remote segments and copies
// sealed ones, one segment at a time and taking turns with other partitions, until nothing is left
// or a step fails.
//
// Each attempt to copy a segment has its own id and objects. Its states are records in
// __remote_log_metadata, so all brokers see the same transitions in the same order:
//
//              objects are put          below the log start            objects are removed
//   copying ------------------> copied ---------------------> deleting ------------------> deleted
//      |                                                         ^
//      +----------- abandoned, unless `copied` came first -------+
//
// Safety: every committed record from the log start on is on the replicas' disks or in the store,
// and a read from the store returns what the leader's log had. Any leader must be able to continue
// the work of another, and a deposed one that works on must do no harm. These rules ensure it:
//
// 1. Only stable, flushed segments are copied (copy_next). A copy counts when all of its objects
//    exist, and its broker has led throughout (upload, RemoteLog::chain).
// 2. A remote segment is used only as far as its epochs match the replica's (matching_end).
// 3. A local segment is deleted only if such segments cover it (Replica::set_copies,
//    PartitionLog::apply_retention).
// 4. A finished copy is deleted only below the log start, or if the topic or its tiering has ended
//    (next_to_delete). A broker reads its own record back before it acts (delete_segment).
// 5. The log start skips a missing segment only when all metadata is known to be read, and the
//    store does not have it either (lead). A copy whose `copied` was lost is finished again
//    (may_be_only_copy).
// 6. A follower that skips to the store takes over its epochs and producers
//    (RemoteReads::read_history), and a read finds every abort (RemoteScan::find_aborted).
//
// Sources: KIP-405; docs/explanation/tiered-storage.md.

#include "core/replication/fetch/throttle.hpp"
#include "core/replication/maintenance/retention_clock.hpp"
#include "core/replication/replica_set.hpp"
#include "core/replication/tiered/metadata_topic.hpp"
#include "core/runtime/object_store.hpp"

#include <deque>
#include <map>

namespace glasslog::replication {

class RemoteTasks {
public:
    RemoteTasks(const runtime::Runtime& runtime, ReplicaSet& replicas, MetadataTopic& metadata);

    // `create` is called while __remote_log_metadata is needed and missing.
    void on_missing_topic(UniqueFunction<void()> create) { create_topic_ = std::move(create); }

    void configure(const metadata::ConfigLayers& layers);

    // Has no effect without runtime.store.
    void start();
    void stop();

    // Called before the replicas of deleted topics are removed.
    void note_deleted_topics(const metadata::Image& before, const metadata::Image& after);

    // Called when the log of a replica has failed, and may be opened again.
    void note_failure(const PartitionId& id);

private:
    struct Task {
        bool is_active = false;  // in queue_, or running
        bool is_topic_deleted = false;
        // A proof in this round that the store has nothing below this offset. It is void once the
        // metadata has been loaded again.
        std::optional<Offset> empty_below;
        std::uint64_t proven_load = 0;
        bool keeps_log_start = false;         // that proof has failed in this round
        bool has_failed_deleting = false;     // in this round; copying goes on
        bool has_log_failed = false;          // since the last upload began
        std::optional<WallTime> disabled_at;  // when remote.storage.enable was seen turned off
        std::optional<RemoteSegment>
            given_up;         // an upload of this broker, until withdraw() succeeds
        Instant quiet_until;  // no further warning before it
    };

    // A call to the store. Without content it removes the object.
    struct ObjectChange {
        std::string key;
        std::optional<runtime::ObjectContent> content;
    };

    using Done = runtime::IoDone<void>;

    // --- remote_tasks.cpp
    void begin_round();
    void activate(const PartitionId& id);
    void run_queued();
    void step(const PartitionId& id);
    Replica* report_copies(const PartitionId& id);
    bool lead(Replica& replica, Task& task);
    void prove_empty_below(const Replica& replica, Offset first);
    void look_for_unlisted(const RemoteSegmentId::Partition& partition, Offset first);
    void judge_stored(const PartitionId& id,
                      const std::vector<RemoteSegment>& stored,
                      Offset first);
    void apply_retention(Replica& replica, const Chain& chain);
    const RemoteSegment* next_to_delete(const PartitionId& id, const Task& task);
    void check_deletable(const PartitionId& id, const Task& task, const RemoteSegment& segment);
    Done then_continue(const PartitionId& id, const char* action);
    void warn(const PartitionId& id, const char* action, const IoError& error);
    void end_step(const PartitionId& id, bool has_more);

    // --- segment_changes.cpp
    bool copy_next(Replica& replica, const Chain& chain);
    void wait_for_throttle(const PartitionId& id);
    static std::vector<ObjectChange> objects_of(const RemoteSegment& segment,
                                                const storage::PartitionLog& log);
    void upload(const RemoteSegment& segment,
                std::vector<ObjectChange> objects,
                LeaderEpoch epoch,
                Done done);
    void verify_source(const RemoteSegment& segment, Offset from, std::uint64_t damage_count, Done);
    void withdraw(const PartitionId& id, Done done);
    void delete_segment(const RemoteSegment& segment, Done done);
    void remove_objects(const RemoteSegment& segment, Done done);
    void change_objects(std::vector<ObjectChange> changes, int attempt, Done done);
    RemoteSegmentUpdate update_of(const RemoteSegmentId& id, RemoteState state) const;
    RemoteState state_of(const RemoteSegmentId& id);

    const runtime::Runtime& runtime_;
    ReplicaSet& replicas_;
    MetadataTopic& metadata_;
    TieringRule rule_;
    UniqueFunction<void()> create_topic_;
    Duration interval_;
    std::int64_t running_count_max_ = 1;
    std::int64_t running_count_ = 0;
    Throttle throttle_;
    RetentionClock clock_;
    WallTime retention_time_;  // the time by which this round judges ages
    std::map<PartitionId, Task> tasks_;
    std::deque<PartitionId> queue_;
    std::vector<PartitionId> throttled_;
    runtime::Timer round_timer_;
    runtime::Timer throttle_timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::replication
