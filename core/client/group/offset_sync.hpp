#pragma once

// Moves offsets between a member's fetcher and its coordinator: sends commits in order, and starts
// new partitions at their committed offsets. One request at a time, and none during a join, so the
// generation in a request is never overtaken by a join of the same member.

#include "core/client/consumer/consumer.hpp"
#include "core/client/group/committed_offsets.hpp"
#include "core/client/group/membership.hpp"

#include <deque>

namespace glasslog::client {

class OffsetSync {
public:
    OffsetSync(Membership& membership, Consumer& consumer)
        : group_(membership), consumer_(consumer) {}

    // See GroupConsumer::commit. Owned partitions are not released before is_idle(). Otherwise
    // their next owner could start at the previous offset, and process records a second time.
    void commit(const GroupOffsets& offsets, ClientDone<void> done);

    Expected<GroupCommit, ClientError> prepare_commit(const GroupOffsets& offsets) const;

    // Begin and end the fetching of a partition.
    void start_at_committed(const TopicPartition& partition);
    void start_at(const Assignment& assignment, const Uuid& topic_id = {});
    void rewind(const TopicPartition& partition, Offset lowest);
    void stop(const TopicPartition& partition);

    void advance();

    bool is_idle() const { return !is_waiting_ && commits_.empty(); }

private:
    struct Commit {
        CommittedOffsets offsets;
        Instant deadline;
        ClientDone<void> done;
    };

    Expected<void, ClientError> admit(const GroupOffsets& offsets) const;
    CommittedOffsets with_origins(const GroupOffsets& offsets) const;
    Committer committer() const;
    void report(Expected<void, ClientError> result, ClientDone<void> done);
    void send_commit();
    void committed(const Expected<void, ClientError>& result);
    bool should_retry(const ClientError& error) const;
    void look_up();
    void start_with(const TopicPartition& partition, const CommittedOffsets& offsets);

    Membership& group_;
    Consumer& consumer_;
    std::deque<Commit> commits_;
    PartitionSet unstarted_;
    // Lower bounds for the start of those partitions in unstarted_ that were read before.
    CommittedOffsets lowest_;
    std::uint64_t awaited_metadata_version_ = 0;  // for the ids of the topics in unstarted_
    bool is_waiting_ = false;                     // a request is in flight
    Instant commit_not_before_;
    Instant look_up_not_before_;
    runtime::Gate gate_;
};

}  // namespace glasslog::client
