#include "core/client/group/offset_sync.hpp"

#include <utility>

namespace glasslog::client {

using protocol::WireError;

namespace {

// The offsets of two topics with the same name have no order.
bool is_below(const CommittedOffset& one, const CommittedOffset& other) {
    const bool has_ids = !one.topic_id.is_zero() && !other.topic_id.is_zero();
    return one.offset < other.offset && (!has_ids || one.topic_id == other.topic_id);
}

}  // namespace

void OffsetSync::advance() {
    if (is_waiting_ || group_.state.is_joining) return;
    const bool can_look_up = group_.state.standing == Standing::active &&
                             group_.link.is_confirmed() &&
                             group_.metadata_version() >= awaited_metadata_version_;
    if (!unstarted_.empty() && can_look_up && group_.is_due(look_up_not_before_)) return look_up();
    if (!commits_.empty() && group_.is_due(commit_not_before_)) send_commit();
}

// --- commits ------------------------------------------------------------------------------------

void OffsetSync::commit(const GroupOffsets& offsets, ClientDone<void> done) {
    const auto admitted = admit(offsets);
    if (!admitted || offsets.empty()) return report(admitted, std::move(done));
    commits_.push_back(
        {with_origins(offsets), group_.now() + group_.request_timeout, std::move(done)});
    group_.wake();
}

Expected<GroupCommit, ClientError> OffsetSync::prepare_commit(const GroupOffsets& offsets) const {
    TRY(admit(offsets));
    // Without a member id, the coordinator would accept the offsets unchecked, and a removed member
    // could overwrite the progress of the partition's next owner.
    const bool is_member = group_.state.standing == Standing::active &&
                           group_.state.generation >= 0 && !group_.state.member_id.empty();
    if (!is_member && !offsets.empty()) {
        return Unexpected{refused(WireError::illegal_generation,
                                  "this member was removed from " + group_.link.subject())};
    }
    return GroupCommit{group_.config.group_id, committer(), with_origins(offsets)};
}

CommittedOffsets OffsetSync::with_origins(const GroupOffsets& offsets) const {
    CommittedOffsets result;
    for (const auto& [partition, offset] : offsets) {
        const bool was_read = offset <= consumer_.position(partition).value_or(no_offset);
        result[partition] = {offset,
                             was_read ? consumer_.leader_epoch(partition) : no_leader_epoch,
                             consumer_.topic_id(partition, offset)};
    }
    return result;
}

Committer OffsetSync::committer() const {
    return {group_.state.member_id, group_.config.instance_id, group_.state.generation};
}

// The coordinator checks only the generation, so it would let us overwrite another member's offset.
Expected<void, ClientError> OffsetSync::admit(const GroupOffsets& offsets) const {
    for (const auto& [partition, offset] : offsets) {
        if (group_.state.owned.contains(partition)) continue;
        return Unexpected{refused(WireError::illegal_generation,
                                  partition.text() + " is not assigned to this member")};
    }
    if (commits_.size() < group_.config.queued_commit_count_max) return {};
    return Unexpected{
        ClientError{.cause = Cause::full,
                    .detail = fmt::format("{} commits are waiting", commits_.size())}};
}

void OffsetSync::report(Expected<void, ClientError> result, ClientDone<void> done) {
    if (!done) return;
    group_.cluster.runtime().executor.post(gate_.wrap(
        [result = std::move(result), done = std::move(done)]() mutable { done(result); }));
}

void OffsetSync::send_commit() {
    is_waiting_ = true;
    commit_offsets(
        group_.link,
        committer(),
        commits_.front().offsets,
        group_.short_timeout(),
        gate_.wrap([this](const Expected<void, ClientError>& result) { committed(result); }));
}

void OffsetSync::committed(const Expected<void, ClientError>& result) {
    is_waiting_ = false;
    const auto complete_first = [&] {
        report(result, std::move(commits_.front().done));
        commits_.pop_front();
    };
    if (!result && should_retry(result.error())) {
        commit_not_before_ = group_.now() + group_.cluster.config().retry_backoff;
        while (!commits_.empty() && commits_.front().deadline <= commit_not_before_)
            complete_first();
    } else {
        if (!result) group_.notice_removal(result.error());
        complete_first();
    }
    group_.wake();
}

bool OffsetSync::should_retry(const ClientError& error) const {
    // The response that has the new epoch is on its way, or the next heartbeat gets it.
    if (error.code == WireError::stale_member_epoch)
        return group_.state.standing == Standing::active;
    return is_retriable(error) && error.code != WireError::unknown_topic_or_partition &&
           error.code != WireError::unknown_topic_id;
}

// --- start offsets ------------------------------------------------------------------------------

void OffsetSync::start_at_committed(const TopicPartition& partition) {
    unstarted_.insert(partition);
    // The leader of a classic group can assign a topic before this member has heard of it.
    const TopicView* const topic = group_.cluster.view().find_topic(partition.topic);
    if (topic != nullptr && topic->error == WireError::none) return;
    awaited_metadata_version_ = group_.metadata_version() + 1;
    group_.limit_metadata_age(Duration());
}

void OffsetSync::start_at(const Assignment& assignment, const Uuid& topic_id) {
    unstarted_.erase(assignment.partition);
    lowest_.erase(assignment.partition);
    consumer_.add(assignment, topic_id);
}

void OffsetSync::rewind(const TopicPartition& partition, Offset lowest) {
    const Uuid topic_id = consumer_.topic_id(partition, lowest);
    stop(partition);
    start_at_committed(partition);
    lowest_[partition] = {.offset = lowest, .topic_id = topic_id};
    group_.wake();
}

void OffsetSync::stop(const TopicPartition& partition) {
    lowest_.erase(partition);
    unstarted_.erase(partition);
    consumer_.remove(partition);
}

void OffsetSync::look_up() {
    is_waiting_ = true;
    auto found = [this,
                  asked = unstarted_](const Expected<CommittedOffsets, ClientError>& offsets) {
        is_waiting_ = false;
        group_.wake();
        if (!offsets) {
            if (offsets.error().code == WireError::unknown_topic_id)
                group_.limit_metadata_age(group_.cluster.config().retry_backoff);
            look_up_not_before_ = group_.fail(offsets.error());
            return;
        }
        for (const TopicPartition& partition : asked) {
            if (unstarted_.contains(partition)) start_with(partition, *offsets);
        }
    };
    fetch_offsets(group_.link,
                  group_.cluster.view(),
                  unstarted_,
                  group_.short_timeout(),
                  gate_.wrap(std::move(found)));
}

void OffsetSync::start_with(const TopicPartition& partition, const CommittedOffsets& offsets) {
    const auto found = offsets.find(partition);
    // A former coordinator lacks the latest commits, and `latest` would skip an aborted first poll.
    if (const auto lowest = lowest_.find(partition); lowest != lowest_.end()) {
        const CommittedOffset bound = lowest->second;
        if (found == offsets.end() || is_below(found->second, bound))
            return start_at({partition, bound.offset}, bound.topic_id);
    }
    if (found != offsets.end()) {
        const CommittedOffset& committed = found->second;
        return start_at({partition, committed.offset, committed.leader_epoch}, committed.topic_id);
    }
    switch (group_.config.fetching.out_of_range) {
        case OutOfRange::earliest:
            return start_at({partition, Earliest{}});
        case OutOfRange::latest:
            return start_at({partition, Latest{}});
        case OutOfRange::fail:
            look_up_not_before_ =
                group_.fail({.cause = Cause::out_of_range,
                             .detail = fmt::format("group {} has no committed offset for {}",
                                                   group_.config.group_id,
                                                   partition.text())});
    }
}

}  // namespace glasslog::client
