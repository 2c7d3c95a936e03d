#pragma once

// Stepper executes one step of the Partition machine (partition.hpp). It is private to the machine:
// only the files named below include this header.

#include "core/replication/partition/partition.hpp"

namespace glasslog::replication {

class Stepper {
public:
    Stepper(State& state, const Rules& rules, Instant now)
        : state_(state), rules_(rules), now_(now) {}

    Effects take(const Event& event);

private:
    // --- partition.cpp: dispatch, truncation, retention
    void on(const Configure& event);
    void on(const TimerFired& event);
    void on(const LogFailed&);
    void on(const Truncated& event);
    void on(const LogStartMoved& event);
    void on(const Tiered& event);
    void on(const ExpireProducers& event);
    void move_log_start(Offset to);
    void arm(Timer timer, Instant& armed, Instant when);

    // --- writes.cpp: batches on their way to the disk
    void record_batch(const log::BatchFacts& facts);
    void on(const Appended& event);
    void advance_local_end();
    void keep_uncommitted(const Unwritten& batch);

    // --- flushing.cpp: syncs by flush.messages and flush.ms
    void on(const Synced& event);
    void flush_timer_fired();
    void count_unsynced(std::int64_t record_count);
    bool is_flush_due() const;
    void request_sync();
    void arm_flush();

    // --- leading.cpp: leadership, produces
    void on(const Lead& event);
    void on(const Resign&);
    void on(const Produce& event);
    void stop_leading();
    WireError produce_error(const Produce& event) const;
    bool is_overloaded() const;
    void append_if_admitted(const Produce& event, const log::BatchFacts& facts);
    void append(const Produce& event, const log::BatchFacts& facts);
    void answer_duplicate(const Produce& event, const log::Duplicate& duplicate);
    void park(ParkedProduce produce);
    void start_deadlines();
    void answer_produces();
    void answer_produce(const ParkedProduce& produce);
    void reject_produces(WireError error);
    void reply_produce(RequestToken token, ProduceReply reply);
    void expire_requests();
    void arm_timeout();

    // --- transactions.cpp: verification, markers, the last stable offset
    void on(const Verify& event);
    log::Verdict judge(const Produce& event, const log::BatchFacts& facts) const;
    void note_transaction(const log::BatchFacts& facts);
    void follow_stable_end();

    // --- followers.cpp: progress of the followers, the ISR, the high watermark
    void on(const IsrAltered& event);
    void on(const BrokerChanged& event);
    void adopt_followers(const Lead& event);
    Follower* find_follower(NodeId node);
    void note_progress(const Fetch& event);
    void let_join(const Follower& follower);
    void shrink_isr();
    void propose(std::vector<NodeId> isr);
    void revoke_proposal();
    void withdraw_proposal();
    void isr_changed();
    void arm_isr_timer();
    void advance_high_watermark();
    std::uint64_t drop_committed();

    // --- following.cpp: the replica follows another one
    void on(const Follow& event);
    void on(const Replicated& event);
    void on(const Diverged& event);
    void on(const LeaderRange& event);
    void on(const MovedToStore& event);
    bool is_current(const Requested& requested) const;
    void follow_log_start();
    void drop_uncompared_transactions();
    void resume_inside(Offset base);
    void restart_at(Offset start);
    void truncate_to(Offset end);

    // --- reads.cpp: reads of consumers and followers
    void on(const Fetch& event);
    void on(const Watch& event);
    void on(const Unwatch& event);
    void on(const ListOffset& event);
    void on(const EndOfEpoch& event);
    void on(const DeleteRecords& event);
    WireError epoch_error(LeaderEpoch current) const;
    WireError read_error(LeaderEpoch current) const;
    WireError fetch_error(const Fetch& event) const;
    WireError follower_error(const Fetch& event) const;
    WireError delete_error(const DeleteRecords& event) const;
    Offset readable_end(const Reader& reader, IsolationLevel isolation) const;
    log::EpochEnd end_of(LeaderEpoch epoch) const;
    FetchReply fetch_reply(const Fetch& event) const;
    ListOffsetReply list_offset(std::int64_t timestamp, Offset upto) const;
    Offset low_watermark() const;
    void answer_deletes();
    void notify_watchers(IsolationLevel isolation, std::uint64_t bytes);
    void wake_watchers();

    State& state_;
    const Rules& rules_;
    Instant now_;
    Effects effects_;
};

}  // namespace glasslog::replication
