// Committed offsets: how they are committed, fetched, deleted and expired (KIP-211, KIP-496); and
// how a group ends.

#include "core/coordinator/group/machine/step.hpp"
#include "core/coordinator/group/machine/subscriptions.hpp"
#include "core/coordinator/record_bytes.hpp"

#include <algorithm>

namespace glasslog::coordinator {
namespace {

using Commit = protocol::OffsetCommitRequest;
using Fetched = protocol::OffsetFetchResponse;
using NewOffsets = std::map<TopicPartition, CommittedOffset>;

// These versions apply to both OffsetCommit and OffsetFetch.
constexpr protocol::Version first_with_member_epoch{9};
constexpr protocol::Version first_with_topic_ids{10};

template <typename Topic>
const metadata::Topic* find_requested(const Step& step, const Topic& topic) {
    if (step.client.version >= first_with_topic_ids)
        return step.context.image.find_topic(topic.topic_id);
    return step.context.image.find_topic(topic.name);
}

// False if the topic was deleted, even if a new one has its name. With the old offset of 500, the
// group would skip the first 500 records of the new topic. A timer deletes such offsets, but a
// fetch can come first, so it compares the ids too; the test `ANewTopicWithTheSameNameHasNoOffsets`
// checks both. Records that Kafka or release 1.0 has written may have no topic id.
bool belongs_to(const CommittedOffset& offset, const metadata::Topic* topic) {
    return topic != nullptr && (offset.topic_id.is_zero() || offset.topic_id == topic->id);
}

// ------------------------------------------------------------------------------------------ commit

WireError partition_error(const Step& step,
                          const metadata::Topic* topic,
                          const Commit::Partition& partition) {
    if (topic == nullptr && step.client.version >= first_with_topic_ids)
        return WireError::unknown_topic_id;
    if (topic == nullptr || topic->find(partition.partition_index) == nullptr)
        return WireError::unknown_topic_or_partition;
    const auto& text = partition.committed_metadata;
    if (text && std::ssize(*text) > step.options.offsets.metadata_bytes_max)
        return WireError::offset_metadata_too_large;
    return WireError::none;
}

// Adds the valid partitions to `valid`, and returns the errors of the others.
protocol::OffsetCommitResponse select_offsets(const Step& step,
                                              const Commit& request,
                                              NewOffsets& valid) {
    const std::int64_t now = step.context.wall.milliseconds();
    const std::int64_t retention = std::min(request.retention_time_ms, INT64_MAX / 2);
    protocol::OffsetCommitResponse response;
    for (const Commit::Topic& asked : request.topics) {
        const metadata::Topic* topic = find_requested(step, asked);
        response.topics.push_back({asked.name, asked.topic_id});
        for (const Commit::Partition& partition : asked.partitions) {
            const WireError error = partition_error(step, topic, partition);
            response.topics.back().partitions.push_back({partition.partition_index, error});
            if (error != WireError::none) continue;
            valid[{topic->name, partition.partition_index}] = {
                .offset = partition.committed_offset,
                .leader_epoch = partition.committed_leader_epoch,
                .metadata = partition.committed_metadata.value_or(""),
                .commit_timestamp = now,
                .expire_timestamp = retention < 0 ? -1 : now + retention,
                .topic_id = topic->id};
        }
    }
    return response;
}

// An older epoch is valid only for partitions that the member has owned ever since (KIP-1251).
// Suppose that A's commit of offset 10 is delayed, the partition moves to B, and B commits 50. A's
// commit would set the group back to 10, even if the partition has returned to A meanwhile. The
// property `committed-no-regress` checks the case in which it has not returned, and the test
// `AcceptsAnOlderEpochOnlyForPartitionsOwnedSinceThen` one in which the committer is the owner.
bool is_valid_epoch(const Step& step, const Commit& request, const NewOffsets& offsets) {
    const std::int32_t epoch = request.generation_id_or_member_epoch;
    if (step.group.type() == GroupType::streams) {
        const std::int32_t own =
            row_or_empty(step.group.stored.streams.assignments, request.member_id).member_epoch;
        return epoch == own ||
               (epoch < own &&
                std::ranges::all_of(
                    offsets,
                    [&](const auto& entry) {
                        return has_task_since(step.group, request.member_id, entry.first, epoch);
                    }));
    }
    const CurrentAssignment& current = step.group.stored.assignment_of(request.member_id);
    // The coordinator has never given this member a higher epoch, so one proves no ownership. The
    // current epoch is accepted for any partition, as in Kafka: a member that has lost one to a new
    // target got a new epoch in the step that freed it (reconcile).
    if (epoch >= current.epoch) return epoch == current.epoch;
    return std::ranges::all_of(offsets, [&](const auto& entry) {
        const TopicIdPartition partition{step.context.image.find_topic(entry.first.topic)->id,
                                         entry.first.index};
        // A partition that is being revoked still counts: the member commits its last offset before
        // it lets go. Each partition has the epoch in which the member got it.
        const auto& owned =
            current.assigned.contains(partition) ? current.assigned : current.revoking;
        return owned.contains(partition) && owned.at(partition) <= epoch;
    });
}

// Suppose that A pauses at offset 10 and is expelled. B takes over and commits 50. When A wakes up,
// its commit of 10 must fail, or the next owner would process 40 records again. store_offsets()
// asserts that the sender is a member, and the property `commit-fenced` also checks its generation.
Status check_committer(const Step& step, const Commit& request, const NewOffsets& offsets) {
    const Group& group = step.group;
    const std::int32_t generation = request.generation_id_or_member_epoch;
    const bool knows_epochs = step.client.version >= first_with_member_epoch;
    if (group.type() == GroupType::share) return check_type(step, GroupType::consumer);
    if (step.options.rules.commit_fencing == CommitFencing::none) return {};  // planted mistake
    // Without a generation, the sender is a tool or a consumer that assigns its own partitions. It
    // may commit only to an empty group: members would not notice its offsets, and overwrite them.
    // store_offsets() asserts it.
    if (generation < 0 && !group.has_members()) return {};
    if (step.is_new)
        return fail(knows_epochs ? WireError::group_id_not_found : WireError::illegal_generation);
    TRY(check_identity(group, {request.member_id, request.group_instance_id}));
    if (group.type() == GroupType::classic) {
        // A static member stays in the group although it has missed a rebalance. Suppose that A's
        // partition has moved to B in this way, and B has committed 50. Only the old generation
        // shows that A's commit of 10 would set the group back. The property `commit-fenced` checks
        // it.
        if (generation != group.classic.generation) return fail(WireError::illegal_generation);
        // In the join phase, members commit what they are about to give up. The sync phase is
        // closed: if that A joins the next rebalance, it has the current generation before an
        // assignment shows it what it has lost, and its commit of 10 would pass. The test
        // `RefusesTheCommitsOfAStaticMemberThatMissedARebalance` checks both refusals.
        //
        // This is a second line of defence, because a stable group accepts any partition from any
        // member of its generation. The first is the client, which drops its partitions when it
        // sees that it has skipped a generation (ClassicProtocol::joined).
        if (group.classic.state != ClassicState::completing_rebalance) return {};
        return fail(WireError::rebalance_in_progress);
    }
    const bool is_classic =
        row_or_empty(group.stored.members, request.member_id).classic_member_metadata.has_value();
    if (!is_classic && !knows_epochs) return fail(WireError::unsupported_version);
    if (is_valid_epoch(step, request, offsets)) return {};
    return fail(is_classic ? WireError::illegal_generation : WireError::stale_member_epoch);
}

// Fences a transactional commit like a plain one. Suppose that A is expelled in the middle of a
// transaction, and B processes the same input. A has its own transactional id, so only this check
// keeps both from committing their results (KIP-447). A's refused commit makes it abort. If A had
// sent its offsets before it was expelled, B waits for their outcome (fetch_offset). The property
// `exactly-once` checks it.
//
// An older producer names no member; then only its producer epoch fences it.
Status check_producer(const Step& step, const Commit& request, const NewOffsets& offsets) {
    const Group& group = step.group;
    const std::int32_t generation = request.generation_id_or_member_epoch;
    const bool is_anonymous = request.member_id.empty() && !request.group_instance_id;
    if (group.type() == GroupType::share) return check_type(step, GroupType::consumer);
    if (step.options.rules.commit_fencing == CommitFencing::none) return {};  // planted mistake
    // Such a producer is accepted even while the group has members, as in Kafka. It is safe only if
    // each input partition has its own transactional id.
    if (generation < 0 && (is_anonymous || !group.has_members())) return {};
    const bool knows_epochs = step.client.version >= first_with_member_epoch;
    if (step.is_new)
        return fail(knows_epochs ? WireError::group_id_not_found : WireError::illegal_generation);
    TRY(check_identity(group, {request.member_id, request.group_instance_id}));
    // As in Kafka, the sync phase is open to transactions. A member with a cooperative assignor
    // keeps working during a rebalance, and a refusal would cost it its transaction. Nobody gains a
    // partition in that phase, and the next owner waits for the marker (fetch_offset); the test
    // `AreAcceptedInTheSyncPhase` checks it. A static member that has missed a rebalance and joined
    // again is stopped only by its client (check_committer).
    const bool is_current = group.type() == GroupType::classic
                                ? generation == group.classic.generation
                                : is_valid_epoch(step, request, offsets);
    if (is_current) return {};
    const bool is_classic =
        group.type() == GroupType::classic ||
        row_or_empty(group.stored.members, request.member_id).classic_member_metadata;
    return fail(knows_epochs && !is_classic ? WireError::stale_member_epoch
                                            : WireError::illegal_generation);
}

Status check_size(const Step& step, const NewOffsets& offsets) {
    const auto& stored = step.group.stored.offsets;
    const auto added =
        static_cast<std::size_t>(std::ranges::count_if(offsets, [&](const auto& entry) {
            return !stored.contains(entry.first);
        }));
    // The tombstones of all offsets must fit in one batch, or the group could never be deleted.
    // That allows about 100,000.
    constexpr std::size_t tombstone_bytes_max = 300;  // without the group id
    if (added > 0 && stored.size() + step.group.stored.pending.size() + added + 8 >
                         batch_content_bytes_max / (step.id().size() + tombstone_bytes_max))
        return fail(WireError::invalid_commit_offset_size);
    const auto grows = [&](const auto& entry) {
        const auto bytes = std::ssize(entry.second.metadata);
        return bytes > row_bytes && bytes > std::ssize(stored.at(entry.first).metadata);
    };
    if (added > 0 || std::ranges::any_of(offsets, grows)) TRY(check_memory(step));
    return {};
}

// These offsets count only when their transaction commits. If they counted at once and it aborted,
// the input would be skipped although its results were discarded. The property `exactly-once`
// checks it.
Status store_pending(Step& step, const CommitInTransaction& request, const NewOffsets& offsets) {
    constexpr std::size_t transactions_per_partition_max = 100;
    TRY(check_producer(step, request.commit, offsets));
    TRY(check_size(step, offsets));
    const StoredGroup& stored = step.group.stored;
    const auto is_crowded = [&](const auto& entry) {
        const auto found = stored.pending.find(entry.first);
        return found != stored.pending.end() &&
               found->second.size() >= transactions_per_partition_max;
    };
    // Each write copies the pending offsets of its partition, so their number is limited. The error
    // makes the producer retry.
    if (std::ranges::any_of(offsets, is_crowded))
        return fail(WireError::coordinator_load_in_progress);
    for (const auto& [partition, offset] : offsets) {
        step.write(stored.with_pending(partition, {request.producer_id, offset}));
        step.emit(trace::kinds::OffsetPending{step.id(),
                                              partition.topic,
                                              partition.index,
                                              offset.offset,
                                              request.producer_id});
    }
    return {};
}

// Replies to a commit that has succeeded. A failure is traced and returned.
Status finish_commit(Step& step,
                     const Commit& request,
                     Status stored,
                     protocol::OffsetCommitResponse response) {
    if (stored) {
        step.reply(std::move(response));
    } else {
        step.emit(trace::kinds::CommitRefused{step.id(),
                                              request.member_id,
                                              request.generation_id_or_member_epoch,
                                              protocol::to_wire(stored.error().error)});
    }
    return stored;
}

Status store_offsets(Step& step, const Commit& request, const NewOffsets& offsets) {
    TRY(check_committer(step, request, offsets));
    const Group& group = step.group;
    if (step.options.rules.commit_fencing != CommitFencing::none && group.has_members()) {
        CHECK(group.classic.members.contains(request.member_id) ||
              group.stored.members.contains(request.member_id) ||
              group.stored.streams.members.contains(request.member_id));
    }
    TRY(check_size(step, offsets));
    // Each event has a copy of the id, so it is cut. The ids that the coordinator makes are
    // shorter.
    const std::string member = request.member_id.substr(0, 1100);
    for (const auto& [partition, offset] : offsets) {
        step.write(OffsetRecord{partition, offset});
        step.emit(trace::kinds::OffsetCommitted{step.id(),
                                                member,
                                                request.generation_id_or_member_epoch,
                                                partition.topic,
                                                partition.index,
                                                offset.offset});
    }
    if (group.classic.members.contains(request.member_id))
        renew_classic_session(step, request.member_id);
    return {};
}

// ------------------------------------------------------------------------------------------- fetch

// Suppose that A is assigned partition 0 and pauses before it fetches the offset. It is expelled,
// and B takes over. If A then got the offset, it would process the same records as B until its next
// heartbeat. The error only saves that repeated work; check_committer() protects the offsets. The
// test `AMemberFetchesOnlyInItsCurrentEpoch` checks it. Tools and classic members name no member in
// this request, so they can always fetch.
Status check_fetcher(const Group& group, const protocol::OffsetFetchRequest::Group& request) {
    const std::string id = request.member_id.value_or("");
    const bool is_streams = group.type() == GroupType::streams;
    if ((!group.is_consumer_group() && !is_streams) || (id.empty() && request.member_epoch < 0))
        return {};
    TRY(check_identity(group, {id}));
    const std::int32_t epoch = is_streams
                                   ? row_or_empty(group.stored.streams.assignments, id).member_epoch
                                   : group.stored.assignment_of(id).epoch;
    if (request.member_epoch == epoch) return {};
    return fail(WireError::stale_member_epoch);
}

Fetched::GroupPartition fetch_offset(const Step& step,
                                     const metadata::Topic* topic,
                                     PartitionIndex index) {
    Fetched::GroupPartition absent{index, no_offset, no_leader_epoch, ""};
    if (topic == nullptr) {
        if (step.client.version >= first_with_topic_ids)
            absent.error_code = WireError::unknown_topic_id;
        return absent;
    }
    // Suppose that the previous owner has committed a transaction up to offset 50, but its marker
    // has not arrived here. A new owner that got the old offset would process that input again. It
    // retries until the marker has decided which offset counts. The property `exactly-once` checks
    // it.
    if (step.client.requires_stable && step.group.stored.pending.contains({topic->name, index})) {
        absent.error_code = WireError::unstable_offset_commit;
        return absent;
    }
    const auto found = step.group.stored.offsets.find({topic->name, index});
    if (found == step.group.stored.offsets.end() || !belongs_to(found->second, topic))
        return absent;
    return {index, found->second.offset, found->second.leader_epoch, found->second.metadata};
}

std::vector<Fetched::GroupTopic> fetch_all(const Step& step) {
    std::vector<Fetched::GroupTopic> topics;
    for (const auto& [partition, offset] : step.group.stored.offsets) {
        const metadata::Topic* topic = step.context.image.find_topic(partition.topic);
        if (!belongs_to(offset, topic)) continue;
        if (topics.empty() || topics.back().name != topic->name)
            topics.push_back({topic->name, topic->id});
        topics.back().partitions.push_back(fetch_offset(step, topic, partition.index));
    }
    return topics;
}

// An offset with metadata is returned once, however often it is requested.
std::vector<Fetched::GroupTopic> fetch_some(
    const Step& step, const std::vector<protocol::OffsetFetchRequest::GroupTopic>& requested) {
    std::vector<Fetched::GroupTopic> topics;
    Partitions returned;
    for (const auto& asked : requested) {
        const metadata::Topic* topic = find_requested(step, asked);
        topics.push_back({asked.name, asked.topic_id});
        for (const PartitionIndex index : asked.partition_indexes) {
            Fetched::GroupPartition partition = fetch_offset(step, topic, index);
            if (partition.metadata->empty() || returned.insert({topic->id, index}).second)
                topics.back().partitions.push_back(std::move(partition));
        }
    }
    return topics;
}

// ------------------------------------------------------------------------------------------ delete

void delete_offset(Step& step, const TopicPartition& partition) {
    const StoredGroup& stored = step.group.stored;
    if (!stored.offsets.contains(partition) && !stored.pending.contains(partition)) return;
    // The offset of a subscribed topic goes only with that topic.
    if (stored.offsets.contains(partition) && stored.subscribed_names.contains(partition.topic))
        CHECK(!belongs_to(stored.offsets.at(partition),
                          step.context.image.find_topic(partition.topic)));
    step.emit(trace::kinds::OffsetCommitted{step.id(),
                                            "",
                                            -1,
                                            partition.topic,
                                            partition.index,
                                            no_offset});
    step.write(OffsetRecord{partition});
}

void delete_group(Step& step, std::string reason) {
    CHECK(!step.group.has_members());
    const StoredGroup& stored = step.group.stored;
    while (!stored.offsets.empty())
        delete_offset(step, stored.offsets.begin()->first);
    while (!stored.pending.empty())
        delete_offset(step, stored.pending.begin()->first);
    if (step.group.is_consumer_group()) delete_consumer_records(step);
    if (stored.share.epoch) delete_share_records(step);
    if (stored.streams.epoch) delete_streams_records(step);
    if (stored.classic) step.write(ClassicRecord{});
    step.reason = std::move(reason);
    step.is_deleted = true;
}

// True if an open transaction has sent an offset for this partition of the topic that exists.
bool awaits_marker(const Step& step, const TopicPartition& partition) {
    const auto found = step.group.stored.pending.find(partition);
    const metadata::Topic* topic = step.context.image.find_topic(partition.topic);
    return found != step.group.stored.pending.end() &&
           std::ranges::any_of(found->second, [&](const PendingOffset& one) {
               return belongs_to(one.offset, topic);
           });
}

// In an empty group, the time counts from when the last member left. Otherwise a short restart of
// all members could lose the offsets of a topic that has had no new records for a week. The test
// `RetentionBeginsWhenTheLastMemberLeaves` checks it.
bool has_expired(const Step& step, const CommittedOffset& offset) {
    const std::int64_t now = step.context.wall.milliseconds();
    if (offset.expire_timestamp != -1) return now >= offset.expire_timestamp;
    const StoredGroup& stored = step.group.stored;
    std::int64_t changed = step.group.changed_at.milliseconds();
    if (stored.target_epoch) changed = stored.target_epoch->assignment_timestamp;
    if (stored.streams.target_epoch) changed = stored.streams.target_epoch->assignment_timestamp;
    const std::int64_t emptied = step.group.has_members() ? 0 : changed;
    return now - step.options.offsets.retention_minutes * 60'000 >=
           std::max(offset.commit_timestamp, emptied);
}

}  // namespace

Status handle(Step& step, const Commit& request) {
    NewOffsets offsets;
    protocol::OffsetCommitResponse response = select_offsets(step, request, offsets);
    const Status stored = offsets.empty() ? Status() : store_offsets(step, request, offsets);
    return finish_commit(step, request, stored, std::move(response));
}

Status handle(Step& step, const CommitInTransaction& request) {
    NewOffsets offsets;
    protocol::OffsetCommitResponse response = select_offsets(step, request.commit, offsets);
    const Status stored = offsets.empty() ? Status() : store_pending(step, request, offsets);
    return finish_commit(step, request.commit, stored, std::move(response));
}

Status handle(Step& step, const protocol::OffsetFetchRequest::Group& request) {
    TRY(check_fetcher(step.group, request));
    step.reply(
        Fetched::Group{step.id(),
                       request.topics ? fetch_some(step, *request.topics) : fetch_all(step)});
    return {};
}

Status handle(Step& step, const protocol::OffsetDeleteRequest& request) {
    if (step.id().empty()) return fail(WireError::invalid_group_id);
    if (step.is_new || step.group.type() == GroupType::share) return group_not_found(step);
    const auto subscribed = subscribed_topics(step.group, step.context.image);
    // An offset that is in use must stay: the next owner of its partition would start from
    // auto.offset.reset. If the subscriptions cannot be decoded, any offset may be in use.
    // delete_offset() asserts it for consumer groups.
    if (!subscribed) return fail(WireError::non_empty_group);
    protocol::OffsetDeleteResponse response;
    for (const auto& asked : request.topics) {
        const metadata::Topic* topic = step.context.image.find_topic(asked.name);
        const bool is_subscribed = subscribed->contains(asked.name);
        response.topics.push_back({asked.name});
        for (const auto& [index] : asked.partitions) {
            WireError error =
                is_subscribed ? WireError::group_subscribed_to_topic : WireError::none;
            if (topic == nullptr || topic->find(index) == nullptr)
                error = WireError::unknown_topic_or_partition;
            if (error == WireError::none) delete_offset(step, {asked.name, index});
            response.topics.back().partitions.push_back({index, error});
        }
    }
    step.reply(std::move(response));
    return {};
}

Status handle(Step& step, const DeleteGroup&) {
    if (step.is_new) return group_not_found(step);
    // Members would lose their offsets, and keep reading partitions that a new group with this name
    // gives to others. delete_group() asserts it.
    if (step.group.has_members()) return fail(WireError::non_empty_group);
    if (step.group.type() == GroupType::share) TRY(check_idle_share_group(step));
    // The states at the share coordinators go first, because only this group records that they
    // exist. A new group with the same name would inherit them. delete_share_records() asserts it.
    if (ShareWork work = delete_share_topics(step); !work.is_empty()) {
        step.reply(std::move(work));
        return {};
    }
    delete_group(step, "it was deleted");
    step.reply(GroupDeleted{});
    return {};
}

// Deletes the offsets of deleted topics. The retention timer also deletes expired offsets, and then
// the group if nothing is left of it.
void on_offsets_timer(Step& step, const TimerKey& timer) {
    constexpr std::size_t tombstones_per_step_max = 900;  // fit in a batch, also with long names
    const Group& group = step.group;
    if (group.type() == GroupType::share) return;  // it stays until it is deleted
    const bool is_retention = timer.kind == TimerKind::retention;
    const ClassicState state = group.classic.state;
    // Nothing expires while the subscriptions are incomplete. During a rebalance, or before an
    // expression is resolved, a topic can seem to have no subscriber, and its reader would then
    // start from auto.offset.reset. The tests `NothingExpiresDuringARebalance` and
    // `NothingExpiresBeforeARegularExpressionIsResolved` check it.
    const bool is_settled = (state == ClassicState::empty || state == ClassicState::stable) &&
                            !has_unresolved_regex(group.stored);
    const auto subscribed =
        is_retention && is_settled ? subscribed_topics(group, step.context.image) : std::nullopt;
    std::vector<TopicPartition> obsolete;
    for (const auto& [partition, offset] : group.stored.offsets) {
        // A tombstone also erases the pending offsets (Step::write). Suppose that a transaction has
        // sent offset 50, and the stored offset is deleted because it has expired or belongs to a
        // former topic with this name. The transaction would commit its results but no offset, and
        // its input would be processed again. The tests
        // `TheyAreDeletedWithTheirGroupButDoNotExpire` and
        // `SurviveTheCleanupAfterAFormerTopicWithTheSameName` check it.
        if (awaits_marker(step, partition)) continue;
        // The offset of a subscribed topic stays, or the group would lose its place in a quiet
        // topic. delete_offset() asserts it for consumer groups.
        const bool may_expire = subscribed && !subscribed->contains(partition.topic);
        const bool has_topic = belongs_to(offset, step.context.image.find_topic(partition.topic));
        if (!has_topic || (may_expire && has_expired(step, offset))) obsolete.push_back(partition);
        if (obsolete.size() < tombstones_per_step_max) continue;
        step.set_timer(timer, Duration());
        break;
    }
    for (const TopicPartition& partition : obsolete)
        delete_offset(step, partition);
    // A group whose first offsets are still pending is in use: deleting it would erase them, and
    // their transaction would commit without them; the test `KeepAGroupThatHasNothingElse` checks
    // it. A pending member is about to join with an id that only this group knows.
    const bool is_unused = group.stored.offsets.empty() && group.stored.pending.empty() &&
                           !group.has_members() && group.classic.pending.empty();
    if (is_retention && is_unused) delete_group(step, "it has no members and no offsets");
}

}  // namespace glasslog::coordinator
