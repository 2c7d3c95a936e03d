#pragma once

// The driver connects the Raft machine (raft.hpp) with disk and network: it passes events to the
// machine and executes the effects in the order of events.hpp. It makes no protocol decisions, and
// is private to ReplicatedLog.
//
//   step ──> write: truncate, append, save ──> sync ──> held messages ──> event Synced
//     └────> all other messages, at once
//
// Safety: no message may claim that a vote or a record is durable before it is.
//
// 1. The writes of a step are issued at once, in order (write).
// 2. Votes and acknowledgements are held until a sync completes that began after these writes
//    (hold, end_sync). One sync runs at a time and covers all earlier writes.
// 3. A held message is dropped if the records that it depends on are truncated (drop_held_above),
//    and a sync does not vouch for records that replace truncated ones (MetadataLog::truncate).
// 4. After a failed write or sync, the node takes no further step (fail).
//
// Responses to clients are posted as separate tasks. See docs/explanation/raft.md.

#include "core/raft/driver/applier.hpp"
#include "core/raft/driver/metadata_log.hpp"
#include "core/raft/driver/peers.hpp"
#include "core/raft/driver/read_queue.hpp"
#include "core/raft/driver/repairer.hpp"
#include "core/raft/driver/replicated_log.hpp"
#include "core/raft/driver/scrubber.hpp"
#include "core/raft/machine/raft.hpp"
#include "core/raft/wire/wire.hpp"
#include "core/runtime/gate.hpp"

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace glasslog::raft {

class ReplicatedLog::Driver {
public:
    Driver(const runtime::Runtime& runtime,
           storage::LogDirectory& directory,
           QuorumOptions options);

    void start(LogListener listener, runtime::IoDone<void> done);
    void stop(UniqueFunction<void(bool is_clean)> done);

    void resign() {
        if (state().role == Role::leader && state().voters().size() > 1) step({Resign{}});
    }

    Expected<Proposal, WireError> propose(std::span<const Bytes> values);
    void read(UniqueFunction<void(Expected<Offset, WireError>)> done);
    void upgrade_kraft_version(std::int16_t level,
                               bool is_validate_only,
                               UniqueFunction<void(UpgradeReply)> done);
    void take_snapshot(NewSnapshot snapshot, runtime::IoDone<void> done);

    // Passes a request to the machine, or rejects it at once if it is invalid.
    template <typename WireRequest, typename WireResponse>
    void handle(const WireRequest& request, Answer<WireResponse> done);

    void describe(const protocol::DescribeQuorumRequest& request,
                  Answer<protocol::DescribeQuorumResponse> done);

    const State& state() const { return raft_ ? raft_->state() : not_open_; }

    bool is_active() const { return applier_.is_active(); }

    bool is_sending_snapshot() const { return runtime_.clock.now() < next_piece_deadline_; }

    bool wants_snapshot_at(Offset end) const { return end >= wanted_snapshot_end_; }

private:
    // An event and its bytes, which the machine does not receive: the values of a Propose, the
    // batches of a Fetch response, or the range of a FetchSnapshot response.
    struct Input {
        Event event;
        std::vector<Bytes> bytes = {};
    };

    // Sends the response to a request. bytes: records, or a range of a snapshot.
    using Deliver = UniqueFunction<void(const Response& response, Payload bytes)>;

    struct PendingReply {
        Deliver deliver;
        std::size_t bytes_max = 0;
        ReadQueue::Reader reader = ReadQueue::Reader::observer;
        std::optional<VoteRequest> vote;  // for the trace
    };

    // The messages of one step that wait for a sync.
    struct Held {
        std::uint64_t sync_number = 0;  // the sync that releases them
        Offset appended_end;            // end of the records that the step appended; 0: none
        std::vector<Send> sends;
        std::vector<Reply> replies;
    };

    bool is_alive() const { return raft_ && !has_failed_ && !is_closed_; }

    // --- steps, writes and snapshots
    void opened(Opened opened);
    void complete_start();
    void warn_about_configured_voters();
    void step(Input input);
    Effects step_machine(const Event& event);
    void execute(Effects effects, const Input& input);
    void write(const Effects& effects, const Input& input);
    Bytes bytes_of(const Append& append, const Input& input) const;
    void hold(Effects& effects);
    void check_immediate_messages(const Effects& effects) const;
    void drop_held_above(Offset end);
    void begin_sync();
    void end_sync(Offset upto);
    void wake_at(Instant when);
    void write_snapshot(const WriteSnapshot& what, const Input& input);
    void install_snapshot(SnapshotId id);
    void snapshot_failed(SnapshotId id);
    void trace_state();
    void trace_commit();
    void log_inquiry();
    void fail(IoError error);
    void finish_stop();
    void close();

    // --- damage.cpp
    void tend_damage();
    void tend_damage_later();
    void update_readability();
    std::vector<runtime::Endpoint> repair_peers() const;
    bool has_lost_unsent_records(const RepairFindings& findings) const;
    void end_repair_at_start(const RepairFindings& findings);
    void end_repair(const RepairFindings& findings);
    void want_snapshot(Offset end);
    void serve_repair(const FetchRequest& request, Answer<protocol::FetchResponse> done);

    // --- requests to other nodes, and responses to theirs
    void send(Send what);
    std::optional<runtime::Endpoint> endpoint_of(NodeId to) const;
    template <typename WireResponse, typename WireRequest>
    void send_request(const Send& what, WireRequest request, const runtime::Endpoint& at);
    void warn_about_cluster_id(const runtime::Endpoint& at, protocol::WireError error);
    void connection_lost(NodeId to, const runtime::Endpoint& at, const rpc::RpcError& error);
    void request_failed(RequestId id);
    void response_received(RequestId id, ReceivedResponse response);
    void reply(Reply what);
    void reply_read(RequestToken token, const ReadReply& answer);
    void reply_upgrade(RequestToken token, UpgradeReply answer);
    void reply_from_log(ReplyFromLog what);
    void reply_from_snapshot(ReplyFromSnapshot what);
    template <typename Answering>
    void queue_read(Answering what, const PendingReply& pending);
    void start_read(ReplyFromLog what, std::size_t bytes_max);
    void start_read(ReplyFromSnapshot what, std::size_t bytes_max);
    void finish_read(RequestToken token, Response response, Payload bytes);
    void deliver(RequestToken token, Response response, Payload bytes);
    void post_in_order(runtime::Task task);
    void complete_confirmed_reads();

    const runtime::Runtime& runtime_;
    QuorumOptions options_;
    WireContext context_;
    MetadataLog log_;
    Applier applier_;
    Peers peers_;
    ReadQueue read_queue_;
    Repairer repairer_;
    Scrubber scrubber_;
    Instant next_piece_deadline_;  // for the next request of a replica that fetches a snapshot
    std::optional<Raft> raft_;
    State not_open_;

    runtime::IoDone<void> started_;
    UniqueFunction<void(bool)> stopped_;
    LogListener listener_;  // moved to applier_ when the log is open
    bool is_stopping_ = false;
    bool has_failed_ = false;
    bool is_closed_ = false;

    bool is_repairing_ = false;          // an attempt is running, or waits for repair_timer_
    bool is_outgrowing_ = false;         // snapshots are taken to get rid of a damaged segment
    int hopeless_count_ = 0;             // attempts in a row in which an intact node could not help
    std::size_t repair_read_count_ = 0;  // disk reads for the repairs of other nodes
    Offset last_unsent_ = no_offset;     // the highest one that the damage has kept from a Fetch
    Offset wanted_snapshot_end_ = unknown_end;
    runtime::Timer repair_timer_;

    std::deque<Input> inputs_;
    bool is_stepping_ = false;
    std::deque<runtime::Task> outbox_;

    std::deque<Held> held_;
    std::uint64_t syncs_begun_ = 0;
    bool is_syncing_ = false;

    std::uint64_t last_token_ = 0;
    std::map<RequestToken, PendingReply> pending_replies_;
    std::map<RequestToken, UniqueFunction<void(Expected<Offset, WireError>)>> reads_;
    std::map<RequestToken, UniqueFunction<void(UpgradeReply)>> upgrades_;

    // A confirmed read that waits until the listener has received all records below `upto`.
    struct ConfirmedRead {
        Offset upto;
        UniqueFunction<void(Expected<Offset, WireError>)> done;
    };

    std::vector<ConfirmedRead> confirmed_;
    std::optional<ProposeReply> proposed_;
    std::set<runtime::Endpoint> other_cluster_endpoints_;  // last error: INCONSISTENT_CLUSTER_ID
    std::size_t end_quorum_epoch_count_ = 0;               // outstanding EndQuorumEpoch requests

    // The last values written to the trace.
    struct Traced {
        trace::Word<trace::QuorumRole> role;
        LeaderEpoch epoch{-1};
        NodeId leader = no_node;
        NodeId voted = no_node;
        Offset high_watermark = no_offset;
        std::optional<VotersAt> voters;
        std::string inquiry;
    };

    Traced traced_;
    runtime::Timer tick_;
    runtime::Timer stop_timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::raft
