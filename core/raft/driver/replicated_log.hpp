#pragma once

// ReplicatedLog: the interface of the metadata log. Its user proposes records, and a listener
// receives the committed log, and is notified when this node becomes leader or stops being leader.
// The implementation is the Raft machine (raft.hpp) with its driver (driver.hpp). A quorum can
// consist of this node alone.
//
//   on_snapshot, on_batch: the committed log from its beginning, in order, each part once, in every
//   role;
//   on_leadership(e): called after the batch with the LeaderChange record of epoch e. From then on
//   propose() accepts records, until on_leadership_lost(e).
//
// Callbacks run on the reactor's executor, never inside a call. Each callback runs exactly once,
// unless the log is destroyed first. Callbacks must not destroy the log.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/base/unique_function.hpp"
#include "core/config/settings/logs.hpp"
#include "core/protocol/messages/partitions/fetch.hpp"
#include "core/protocol/messages/quorum/add_raft_voter.hpp"
#include "core/protocol/messages/quorum/begin_quorum_epoch.hpp"
#include "core/protocol/messages/quorum/describe_quorum.hpp"
#include "core/protocol/messages/quorum/end_quorum_epoch.hpp"
#include "core/protocol/messages/quorum/fetch_snapshot.hpp"
#include "core/protocol/messages/quorum/remove_raft_voter.hpp"
#include "core/protocol/messages/quorum/update_raft_voter.hpp"
#include "core/protocol/messages/quorum/vote.hpp"
#include "core/raft/machine/state.hpp"
#include "core/raft/machine/step_observer.hpp"
#include "core/raft/options.hpp"
#include "core/runtime/runtime.hpp"
#include "core/storage/log_directory.hpp"
#include "core/storage/recovery/recovery.hpp"

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <vector>

namespace glasslog::raft {

struct QuorumOptions {
    Options machine;  // seed and bootstrap_server_count are set by the driver
    std::string cluster_id;
    std::string listener = "CONTROLLER";  // name of the controllers' listener
    // Where a node without a leader sends its first Fetch (controller.quorum.bootstrap.servers).
    std::vector<runtime::Endpoint> bootstrap_servers;
    // The voters until a snapshot or the log sets others: this node alone, or those in
    // controller.quorum.voters.
    VotersAt configured;
    storage::Shutdown shutdown = storage::Shutdown::unclean;
    bool is_new = true;                       // create the directory
    bool is_foreign = true;                   // see storage::OpenLog
    std::int64_t scrub_bytes_per_second = 0;  // 0: the files are not scrubbed
    Duration scrub_interval = settings::scrub_interval.default_value;
    std::int32_t fetch_bytes_max = 1 << 20;         // controller.quorum.fetch.max.bytes
    std::int32_t snapshot_bytes_max = 1 << 20;      // controller.quorum.fetch.snapshot.max.bytes
    Duration stop_wait_max = Duration::seconds(1);  // for responses to EndQuorumEpoch
    StepObserver on_step = {};                      // for the simulator
    // Returns the unused memory for responses (read_queue.hpp).
    std::function<std::size_t()> answer_bytes_left = [] { return SIZE_MAX; };
};

// One batch of the log, unchanged.
struct CommittedBatch {
    Offset base;
    Offset end;
    LeaderEpoch epoch;
    Bytes bytes;
};

// A snapshot, which replaces all batches below id.end. `values` are those of its records.
struct LoadedSnapshot {
    SnapshotId id;
    std::int16_t kraft_version = 0;
    std::vector<Bytes> values;
};

struct LogListener {
    UniqueFunction<void(LoadedSnapshot)> on_snapshot;
    UniqueFunction<void(const CommittedBatch&)> on_batch;
    UniqueFunction<void(LeaderEpoch)> on_leadership;
    UniqueFunction<void(LeaderEpoch)> on_leadership_lost;
    // The log has failed and the node should stop. Called once, as the last callback.
    UniqueFunction<void(IoError)> on_failure;
    // A file is damaged that a snapshot can replace: see wants_snapshot_at().
    UniqueFunction<void()> on_snapshot_wanted = {};
};

// Offset and epoch of the proposed records, if they become committed.
struct Proposal {
    Offset base;
    LeaderEpoch epoch;
};

template <typename Response>
using Answer = UniqueFunction<void(Response)>;

class ReplicatedLog {
public:
    // directory: already open.
    ReplicatedLog(const runtime::Runtime& runtime,
                  storage::LogDirectory& directory,
                  QuorumOptions options);
    ~ReplicatedLog();
    ReplicatedLog(const ReplicatedLog&) = delete;
    ReplicatedLog& operator=(const ReplicatedLog&) = delete;

    // Opens the log and joins the quorum. Called once. If the log is damaged, the start
    // completes, and the node joins when other voters have helped; the only voter fails.
    void start(LogListener listener, runtime::IoDone<void> done);

    // Resigns if this node is leader, waits for responses at most stop_wait_max, and closes the
    // log. Can be called before start() has completed. is_clean: the log was open and closed
    // without error.
    void stop(UniqueFunction<void(bool is_clean)> done);

    // Lets another voter lead, if there is one.
    void resign();

    // Appends one atomic batch with these values at end(). Fails with not_leader_or_follower unless
    // is_active().
    Expected<Proposal, protocol::WireError> propose(std::span<const Bytes> values);

    // A linearizable read. Completes when a majority has confirmed that this node is leader, and
    // the listener has received all records that were committed before the call. Returns the end
    // offset of these records.
    void read(UniqueFunction<void(Expected<Offset, protocol::WireError>)> done);

    // Raises kraft.version: writes the static voters into the log, so that voters can be added and
    // removed afterwards (UpgradeKraftVersion). Completes when the record is committed; with
    // is_validate_only, at once.
    void upgrade_kraft_version(std::int16_t level,
                               bool is_validate_only,
                               UniqueFunction<void(UpgradeReply)> done);

    // A snapshot of the state after all records below id.end, which the listener must have
    // received. id.epoch: the epoch of the last of these records. time: the timestamp of the newest
    // batch. When the snapshot is durable, the log below it can be deleted.
    struct NewSnapshot {
        SnapshotId id;
        std::int64_t time = 0;
        std::vector<Bytes> values;
    };

    void take_snapshot(NewSnapshot snapshot, runtime::IoDone<void> done);

    // True if a snapshot with this end should be taken now, because it replaces damaged files.
    bool wants_snapshot_at(Offset end) const;

    // True from on_leadership until this node is no longer leader of that epoch.
    bool is_active() const;

    // True while a replica fetches a snapshot in several pieces. A new snapshot would remove that
    // one, and the records that the replica needs next.
    bool is_sending_snapshot() const;

    // The offset after the last record, committed or not.
    Offset end() const;

    // The high watermark; 0 while it is unknown.
    Offset committed_end() const;

    // Until the log is open and complete, this is the state of a new machine.
    const State& state() const;

    // Handles requests from other nodes and administrators. A response can take a long time. No
    // response is sent after the log has stopped.
    void handle(const protocol::FetchRequest& request, Answer<protocol::FetchResponse> done);
    void handle(const protocol::VoteRequest& request, Answer<protocol::VoteResponse> done);
    void handle(const protocol::BeginQuorumEpochRequest& request,
                Answer<protocol::BeginQuorumEpochResponse> done);
    void handle(const protocol::EndQuorumEpochRequest& request,
                Answer<protocol::EndQuorumEpochResponse> done);
    void handle(const protocol::FetchSnapshotRequest& request,
                Answer<protocol::FetchSnapshotResponse> done);
    void handle(const protocol::AddRaftVoterRequest& request,
                Answer<protocol::AddRaftVoterResponse> done);
    void handle(const protocol::RemoveRaftVoterRequest& request,
                Answer<protocol::RemoveRaftVoterResponse> done);
    void handle(const protocol::UpdateRaftVoterRequest& request,
                Answer<protocol::UpdateRaftVoterResponse> done);
    void handle(const protocol::DescribeQuorumRequest& request,
                Answer<protocol::DescribeQuorumResponse> done);

private:
    class Driver;
    std::unique_ptr<Driver> driver_;
};

}  // namespace glasslog::raft
