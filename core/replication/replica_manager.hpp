#pragma once

// ReplicaManager owns the partitions of one reactor. It opens and deletes their logs according to
// the metadata image, passes requests to their replicas (replica.hpp), reads the partitions of a
// Fetch, and runs retention and checkpoints. A partition belongs to the reactor that reactor_of()
// returns; all its calls and callbacks run there.

#include "core/base/unique_function.hpp"
#include "core/metadata/image/image.hpp"
#include "core/protocol/messages/cluster/log_report.hpp"
#include "core/replication/directories/directory_set.hpp"
#include "core/replication/options.hpp"
#include "core/replication/requests.hpp"
#include "core/replication/shard_log.hpp"
#include "core/runtime/runtime.hpp"

#include <memory>
#include <vector>

namespace glasslog::replication {

class ReplicaManager {
public:
    // `directories` lives on reactor 0, and is shared by the managers of all reactors.
    ReplicaManager(const runtime::Runtime& runtime,
                   DirectorySet& directories,
                   ReplicaOptions options);
    ~ReplicaManager();

    ReplicaManager(const ReplicaManager&) = delete;
    ReplicaManager& operator=(const ReplicaManager&) = delete;

    // Opens the logs of all partitions of `image` that belong to this reactor, and starts the
    // timers. `done` is called when each log is open or has failed; failures are reported to
    // on_failure. Called once.
    void start(metadata::ImagePtr image, UniqueFunction<void()> done);

    // Opens new partitions, deletes removed ones, applies configurations and leader epochs. The
    // cost is proportional to the difference from the previous image. Requests for a partition
    // whose log is being opened wait for it.
    void apply(metadata::ImagePtr image);

    // Responds to all waiting requests, closes every log, and writes the checkpoints. No call may
    // follow. With is_clean, every log was open, and was closed without an error, so the next start
    // needs no recovery.
    void stop(UniqueFunction<void(bool is_clean)> done);

    // Checks format, acks, leadership, records and sequences, in this order; returns the first
    // error. Calls `done` also for acks=0, so that the caller can close the connection after an
    // error.
    void append(AppendRequest request, Answer<AppendResult> done);

    // Returns the guard that the AppendRequest of a transactional batch needs.
    VerifyReply verify(const PartitionId& partition, const Verify& event);
    void append_marker(const PartitionId& partition,
                       const Marker& marker,
                       Answer<AppendResult> done);

    // `ask` is called when a leader wants to change its ISR. The controller's answer goes to
    // isr_altered(); without one, the leader waits for newer metadata.
    void on_alter_isr(UniqueFunction<void(const PartitionId&, AlterIsr)> ask);
    void isr_altered(const PartitionId& partition, const IsrAltered& answer);

    // These serve the Fetch requests of followers; see follower_feeds.hpp.
    void feed(FeedRequest request, Answer<std::vector<FeedResult>> done);
    void interrupt_feed(FeedId id);
    void close_feed(FeedId id);

    // Returns the log of a coordinator whose partition belongs to this reactor. The listener must
    // outlive the manager, or be removed with nullptr.
    std::unique_ptr<ShardLog> shard_log(const PartitionId& partition, ShardLogListener* listener);

    // `report` is called once, if a log or checkpoint in the first log directory cannot be written.
    // The node must then stop.
    void on_failure(UniqueFunction<void(IoError)> report);

    // `report` is called for a replica that has failed alone, or has withdrawn. Other replicas
    // should lead its partition.
    void on_offline(UniqueFunction<void(const PartitionId&)> report);

    // `report` is called for a replica that was reported as offline, and can serve again.
    void on_online(UniqueFunction<void(const PartitionId&)> report);

    // `charge` is called after an append that had to wait for its turn (turns.hpp), because the
    // caller of append() cannot measure its time.
    using ChargeAppend =
        UniqueFunction<void(std::string_view tenant, Instant began, std::size_t bytes)>;
    void on_late_append(ChargeAppend charge);

    // `create` is called while a tiered partition needs __remote_log_metadata, and it is missing.
    void on_missing_metadata_topic(UniqueFunction<void()> create);

    // Returns one result per partition, in order.
    void fetch(FetchRequest request, Answer<std::vector<ReadResult>> done);

    // Waits until a Fetch should read again (WaitEnd). Keeps no records.
    void wait(WaitRequest request, Answer<WaitEnd> done);

    // Ends a wait without calling its `done`. It is for a Fetch that got enough bytes from another
    // reactor. Has no effect if the wait has already ended.
    void cancel_wait(WaitId id);

    // Ends all waits with WaitEnd::stopping, and answers all followers.
    void end_waits();

    // These serve the idle partitions of fetch sessions; see idle_watches.hpp.
    void watch_idle(ReactorId watcher, const IdlePartition& idle);
    void on_wake_idle(WakeIdle wake);

    void list_offset(const OffsetRequest& request, Answer<ListOffsetReply> done);
    void delete_records(const PartitionId& partition,
                        Offset offset,
                        Duration timeout,
                        Answer<DeleteRecordsReply> done);
    void end_of_epoch(const EpochRequest& request, Answer<EndOfEpochReply> done);

    // Begins to move a replica to the log directory at this position of log.dirs; its present one
    // cancels a move. Errors: REPLICA_NOT_AVAILABLE if it is being opened, or does not exist and
    // will be created there; KAFKA_STORAGE_ERROR if one of the directories has failed;
    // INVALID_TOPIC_EXCEPTION if the name of the topic is too long for the folder of the copy.
    WireError move(const PartitionId& partition, std::size_t directory);

    bool has_failed(std::size_t directory) const;

    // Called when the condition of a disk has changed, and regularly while one is full.
    void set_disks(DiskNews news);

    // Returns the leaders that have answered no Fetch of this reactor for so long.
    std::vector<NodeId> leaders_silent_for(Duration time) const;

    // See DiskNews::is_outdated.
    bool is_outdated() const;

    // See DiskGuard::is_outdated().
    bool is_outdated(const PartitionId& id) const;

    // Counts the replicas whose logs could not be opened.
    std::size_t unopened_count() const;

    // Returns the sizes of all partitions on this reactor, sorted by topic id.
    std::vector<LogSize> log_sizes() const;

    // Describes a log for the controller, which elects by it; see LogReport::leader_epoch.
    protocol::LogReport describe_log(const PartitionId& partition) const;

    // Returns nullptr if the partition is not on this reactor, or not open yet.
    const State* find(const PartitionId& partition) const;

    // True while throttled replicas must wait, because this reactor has exceeded its rate.
    bool is_throttling_as_leader() const;
    bool is_throttling_as_follower() const;

    std::size_t partition_count() const;
    std::size_t parked_fetch_count() const;

private:
    class Core;
    std::unique_ptr<Core> core_;
};

}  // namespace glasslog::replication
