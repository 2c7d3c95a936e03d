#pragma once

// Replica is the driver of one Partition machine (partition/partition.hpp). It executes the
// machine's effects on the partition's log, and reports their completions to the machine as events.
//
// The effects of a step are executed before the next step begins: log first, then notifications and
// answers. A callback can send the next request for the same partition: an append, a deletion, a
// watch or a change of leadership then waits in a queue until the current step is finished. Reads
// (fetch, list_offset, end_of_epoch) are executed immediately, because a step calls the log before
// it calls the first callback. So are propose() and verify(); the effects of such a step wait.

#include "core/base/unique_function.hpp"
#include "core/metadata/configs/configs.hpp"
#include "core/protocol/batch/record_batch.hpp"
#include "core/replication/directories/disk_guard.hpp"
#include "core/replication/options.hpp"
#include "core/replication/partition/partition.hpp"
#include "core/replication/replica_listener.hpp"
#include "core/replication/requests.hpp"
#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"
#include "core/storage/partition_log/partition_log.hpp"

#include <array>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace glasslog::replication {

struct Chain;
struct Lineage;

struct ReplicaSetup {
    PartitionId id;
    storage::PartitionName name;
    std::string path;
    storage::OpenLog how;
    std::optional<Offset> high_watermark;  // from the checkpoint
    metadata::TopicSettings settings;
    const ReplicaOptions& options;  // owned by the manager
};

class Replica {
public:
    // Log directories, by their position in log.dirs.
    struct Place {
        std::size_t directory = 0;
        std::size_t wanted = 0;                  // differs until a requested move has ended
        std::optional<std::size_t> future = {};  // during a move
    };

    // What Repairs has decided about the damage of the log.
    struct DamageState {
        bool is_withdrawn = false;  // see ReplicaListener::on_withdrawn
        bool is_stuck = false;      // no other replica has supplied the lost batches for a while
    };

    Replica(const runtime::Runtime& runtime, ReplicaListener& listener, ReplicaSetup setup);
    ~Replica();

    Replica(const Replica&) = delete;
    Replica& operator=(const Replica&) = delete;

    // Must be called before open(). `path` is the replica's folder.
    void set_directory(std::size_t directory, std::string path);

    // The directory must exist. If the log cannot be opened, every request fails with
    // KAFKA_STORAGE_ERROR.
    void open(UniqueFunction<void()> done);

    // Takes the replica offline. It is called after open(), or instead of it if the folder could
    // not be created.
    void fail(const IoError& error);

    // Works like fail(), but never blames the disk. The files have all that was written to them.
    void fail_alone(const IoError& error);

    bool has_failed() const { return has_failed_; }

    // Returns what a successor needs to open the log again, through recovery.
    ReplicaSetup setup_of_successor() const;

    // True if the partition has further replicas.
    bool has_peers() const { return partition_ && state()->replicas.size() > 1; }

    // Returns why the disk takes no such write now; see disk_guard.hpp.
    std::optional<std::string> disk_refusal(DiskWriter writer, std::uint64_t bytes) const;

    void remove_deleted_files() { log_.remove_deleted_files(); }

    // ReplicaMoves calls these. want_directory() cancels the running copy.
    void want_directory(std::size_t directory);

    void begin_move() { place_.future = place_.wanted; }

    void move(const storage::MovePlan& plan, runtime::IoDone<void> done);

    void end_move(std::size_t wanted) { place_ = {place_.directory, wanted}; }

    const Place& place() const { return place_; }

    bool is_open() const { return partition_.has_value() || has_failed_; }

    // True from the call of open() until it has completed.
    bool is_opening() const { return static_cast<bool>(opened_); }

    // Also calls `next` when open() has completed. Must only be called while is_opening().
    void open_then(UniqueFunction<void()> next);

    // Calls `ready` when is_open(), in the order of the calls. Returns false if too many requests
    // wait.
    bool when_open(UniqueFunction<void()> ready);

    // Calls all callbacks of when_open() now, because the replica is closed or removed.
    void release_waiting();

    // May be called before the log is open.
    void lead(Lead lead);
    void follow(Follow follow);
    void resign();
    void configure(const metadata::TopicSettings& settings);

    // The following functions must only be called if is_open().
    void append(AppendRequest request, Answer<AppendResult> done);
    FetchReply fetch(const Fetch& event);

    // Appends one batch of a coordinator, with base offset 0, and returns its offset. Errors: those
    // of a Produce with acks=-1.
    Expected<Offset, WireError> propose(const Bytes& batch);
    VerifyReply verify(const Verify& event);

    // Responds as it does to a Produce with acks=-1.
    void append_marker(const Marker& marker, Answer<AppendResult> done);
    void watch(const Watch& event);
    void unwatch(RequestToken token);
    void list_offset(ListOffset event, Answer<ListOffsetReply> done);
    void delete_records(Offset offset, Duration timeout, Answer<DeleteRecordsReply> done);
    EndOfEpochReply end_of_epoch(const EpochRequest& request);

    // These pass on the answer to a leader's AlterIsr, and the changes of its followers' brokers.
    void isr_altered(const IsrAltered& answer);
    void broker_changed(const BrokerChanged& event);

    // These pass on the responses of the leader that this replica follows. `batches` has the bytes
    // of replicated.batches. `done` is called when they are written, or ignored because the replica
    // has changed.
    void replicate(Replicated replicated, Bytes batches, UniqueFunction<void()> done);
    void diverged(const Diverged& event);
    void leader_range(const LeaderRange& event);

    // Reads from memory. Returns nothing if a disk read is necessary.
    std::optional<storage::ReadResult> read_cached(const storage::ReadRequest& request) const;

    log::AbortedSearch find_aborted(const storage::ReadRequest& request) const;

    // `done` is called exactly once, even if the replica is closed first.
    void read(const storage::ReadRequest& request, runtime::IoDone<storage::ReadResult> done);

    // Tiered storage calls these. The log must be open.
    Lineage lineage() const;
    void set_copies(const Chain& chain);
    void advance_log_start(Offset to);
    void start_from_store(const Requested& requested, storage::History history);

    bool has_remote_part() const { return partition_ && log_.log_start() < log_.local_start(); }

    // `now` comes from the RetentionClock.
    void apply_retention(WallTime now, UniqueFunction<void()> done);
    void expire_producers(WallTime now);

    bool may_compact() const {
        return setup_.settings.is_compacting && partition_ && !has_failed_ && !is_closing_;
    }

    // Must only be called if may_compact().
    void compact(const storage::CompactionRequest& request, runtime::IoDone<void> done) {
        log_.compact(request, std::move(done));
    }

    void cancel_compaction() { log_.cancel_compaction(); }

    // True if cleaner-offset-checkpoint had a line for this partition at the start.
    bool had_clean_end() const { return setup_.how.clean_end > Offset(0); }

    // Repairs calls these, the first two only if may_repair(). They work like those of the log.
    void repair(storage::BatchSource source, runtime::IoDone<void> done);
    void abandon_damage(UniqueFunction<void()> done);
    void set_damage_state(DamageState state);

    const DamageState& damage_state() const { return damage_state_; }

    bool may_repair() const {
        return !state()->is_truncating && !cut_at_ && is_incomplete_ == log_.is_incomplete();
    }

    // False while the metadata names this replica as the leader of an epoch that it has left.
    bool knows_role() const { return lost_epoch_ == no_leader_epoch || role_.index() != 0; }

    // `done` is called exactly once, and within the call if the log is not open.
    void scrub(Offset from, std::size_t max_bytes, runtime::IoDone<storage::Scrubbed> done);

    const storage::PartitionLog& log() const { return log_; }

    // Responds to all waiting requests, then closes the log. Afterwards only recovery_point() can
    // be called. With is_clean, the next start does not need to recover this log.
    void close(UniqueFunction<void(bool is_clean)> done);

    const PartitionId& id() const { return setup_.id; }

    const storage::PartitionName& name() const { return setup_.name; }

    const metadata::TopicSettings& settings() const { return setup_.settings; }

    const State* state() const { return partition_ ? &partition_->state() : nullptr; }

    LeaderEpoch leader_epoch() const;

    // Also covers the records that a damaged log has lost.
    Offset known_high_watermark() const {
        const Offset saved = setup_.high_watermark.value_or(Offset(0));
        return partition_ && state()->high_watermark > saved ? state()->high_watermark : saved;
    }

    bool is_leader() const { return partition_ && state()->role == Role::leader; }

    std::uint64_t size_bytes() const { return log_.size_bytes(); }

    Offset recovery_point() const { return recovery_point_.value_or(log_.recovery_point()); }

    // True from a roll until the sealed segment is durable. Then the recovery point advances,
    // without a call to the listener.
    bool is_flushing() const { return log_.flushed_end() < log_.segments().back().base; }

    void recovery_point_saved(Offset point) { log_.recovery_point_saved(point); }

    // Returns the log start that a follower names in its Fetch, or nothing while it must not fetch.
    std::optional<Offset> confirmed_log_start() const;

    // Returns what goes into the checkpoint of the log start or the high watermark: that offset, or
    // the lower one to which the log is being truncated.
    Offset to_save(Offset offset) const { return cut_at_ && *cut_at_ < offset ? *cut_at_ : offset; }

private:
    // An event, and the bytes of its batches, which the machine does not get. Only a Produce has an
    // assignment, and only replicate() sets `done`.
    struct Input {
        Event event;
        Bytes batch = {};
        protocol::BatchAssignment assignment = {};
        std::size_t frame_bytes = 0;  // see AppendRequest
        UniqueFunction<void()> done = {};
    };

    // A step whose effects are executed after those of the current one.
    struct Later {
        Effects effects;
        Input input;
    };

    // A change of these values is reported by on_readable.
    struct Readable {
        Offset end = no_offset;
        Offset high_watermark = no_offset;
        Offset log_start = no_offset;
        LeaderEpoch epoch = no_leader_epoch;
        Role role = Role::none;

        friend bool operator==(const Readable&, const Readable&) = default;
    };

    struct WaitingProduce {
        RequestToken token;
        WallTime append_time;  // for a topic with LogAppendTime
        Answer<AppendResult> done;
    };

    void opened(Expected<storage::Loaded, IoError> loaded);
    bool enter_failure();
    bool is_outdated() const;
    void fail_to_open(const IoError& error);
    void load_machine();
    void log_damaged();
    void reload();
    void note_read_error(const IoError& error);
    void lower_saved_high_watermark();
    void save_lowered(Offset end, bool lowers_start, UniqueFunction<void()> done);
    void save_clean_end(Offset before, UniqueFunction<void()> done);
    bool owes_log_start() const;
    void save_log_start_if_due();
    bool may_change_role() const;
    void configure_log();
    void take_due_role();
    bool admit_epoch(LeaderEpoch epoch, NodeId leader);
    void delete_expired(WallTime now, Offset limit, UniqueFunction<void()> done);
    WireError error_before_batch(const AppendRequest& request) const;
    void run(Input&& input);
    Effects step(const Event& event);
    Effects step_question(const Event& event);
    void execute(const Effects& effects, Input& input);
    void run_waiting();
    void execute_later(Effects effects, Input input);
    void append_to_log(const Append& append, const Input& input);
    void append_replicated(Input& input);
    void truncate(const Truncate& how);
    void move_back(Offset start);
    void truncate_log(const Truncate& how);
    void truncated(const Expected<void, IoError>& outcome);
    void sync_log();
    void report_local_start();
    void report_changes(const Effects& effects);
    AppendResult append_result(const WaitingProduce& waiting, const ProduceReply& reply) const;
    void answer(const Reply& reply, const Input& input);
    void answer_produce(const Reply& reply, const Input& input);
    void search_by_time(const ReplyByTime& question);
    void wake_at(const WakeAt& alarm);
    void trace_step(const Effects& effects);
    void trace_transactions(const Effects& effects, const Input& input);
    void trace_stable_end(const Effects& effects);
    template <typename T>
    T ask(const Event& event);

    void scrub_compacted();

    const runtime::Runtime& runtime_;
    ReplicaListener& listener_;
    ReplicaObserver* observer_;  // null outside of the simulator
    ReplicaSetup setup_;
    storage::PartitionLog log_;
    std::optional<Partition> partition_;  // when the log is open
    Place place_;
    bool has_failed_ = false;
    bool has_reported_read_ = false;
    bool is_closing_ = false;
    bool is_sole_ = false;  // it leads a partition without other replicas

    std::deque<Input> inputs_;  // events that arrived during a step
    std::deque<Later> later_;   // steps that were made during another one
    bool is_stepping_ = false;

    std::variant<std::monostate, Lead, Follow> due_role_;  // until the log is open, or truncated
    std::variant<std::monostate, Lead, Follow> role_;      // the latest one, for a new machine
    LeaderEpoch lost_epoch_ = no_leader_epoch;             // it led when its log became incomplete
    bool is_incomplete_ = false;  // the machine lacks records, and has no role
    DamageState damage_state_;
    bool is_scrubbing_compacted_ = false;
    Offset scrubbed_end_{0};  // how far that scrub has come
    Instant intact_until_;    // its result counts until then
    Readable readable_;
    bool can_fetch_ = false;
    UniqueFunction<void()> opened_;
    std::vector<UniqueFunction<void()>> waiting_for_log_;

    std::uint64_t last_token_ = 0;
    std::deque<WaitingProduce> produces_;
    std::map<RequestToken, Answer<ListOffsetReply>> by_time_;
    std::map<RequestToken, Answer<DeleteRecordsReply>> deletes_;
    std::map<std::uint64_t, runtime::IoDone<storage::ReadResult>> reads_;
    std::map<std::uint64_t, runtime::IoDone<storage::Scrubbed>> scrubs_;
    std::optional<Offset> recovery_point_;  // after a clean close
    std::optional<Offset> cut_at_;          // while the log is cut below the high watermark
    Offset saved_log_start_{0};             // a restart would find at least this one
    bool is_saving_log_start_ = false;
    std::optional<storage::History> history_;  // during start_from_store()
    std::array<runtime::Timer, 3> timers_;
    std::optional<LeaderEpoch> forgotten_epoch_;  // the controllers have gone back from it
    runtime::Gate machine_gate_;                  // closed when the machine is replaced
    runtime::Gate gate_;
};

}  // namespace glasslog::replication
