// Which partitions of a share group have a state at the share coordinators. The intention is logged
// before a request is sent to them, so that a new group coordinator finishes what was begun:
//
//   (no state) ──> initializing ──> initialized ──> deleting ──> (no state)

#include "core/coordinator/group/machine/step.hpp"

namespace glasslog::coordinator {
namespace {

// This is longer than a handler repeats its requests to the share coordinators.
constexpr Duration share_work_timeout = Duration::seconds(15);
constexpr Duration share_work_retry = Duration::seconds(1);

// The stored ShareTopics as sets.
struct TopicStates {
    Partitions initializing;
    Partitions initialized;
    std::set<Uuid> deleting;

    explicit TopicStates(const Group& group) {
        const ShareTopics stored = group.stored.share.topics.value_or(ShareTopics());
        initializing = from_topic_list(stored.initializing_topics);
        initialized = from_topic_list(stored.initialized_topics);
        for (const auto& topic : stored.deleting_topics)
            deleting.insert(topic.topic_id);
    }

    // Returns false if the topic has no state.
    bool begin_deletion(const Uuid& topic) {
        const auto erase_from = [&topic](Partitions& all) {
            const auto first = all.lower_bound({topic, PartitionIndex(0)});
            const auto end = all.upper_bound({topic, PartitionIndex(INT32_MAX)});
            const bool has_any = first != end;
            all.erase(first, end);
            return has_any;
        };
        if (erase_from(initializing)) deleting.insert(topic);
        if (erase_from(initialized)) deleting.insert(topic);
        return deleting.contains(topic);
    }
};

// The share coordinators delete the state of deleted topics by themselves. Returns true if it has
// written a record.
bool store_topic_states(Step& step, const TopicStates& states) {
    const metadata::Image& image = step.context.image;
    const auto named = [&image](auto& topics) {
        std::erase_if(topics, [&](const auto& topic) {
            return image.find_topic(topic.topic_id) == nullptr;
        });
        for (auto& topic : topics)
            topic.topic_name = image.find_topic(topic.topic_id)->name;
    };
    ShareTopics value;
    to_topic_list(states.initializing, value.initializing_topics);
    to_topic_list(states.initialized, value.initialized_topics);
    for (const Uuid& topic : states.deleting)
        value.deleting_topics.push_back({topic});
    named(value.initializing_topics);
    named(value.initialized_topics);
    named(value.deleting_topics);
    if (value == step.group.stored.share.topics.value_or(ShareTopics())) return false;
    step.write(Single<ShareTopics>{std::move(value)});
    return true;
}

Partitions partitions_in(const metadata::Topic* topic) {
    Partitions all;
    for (std::int32_t index = 0; topic != nullptr && index < std::ssize(topic->partitions); ++index)
        all.insert(all.end(), {topic->id, PartitionIndex(index)});
    return all;
}

ShareWork hand_out(Step& step, ShareWork work) {
    ShareGroup& group = step.group.share;
    // A deletion never overlaps with the work of another handler.
    CHECK(work.removed.empty() || step.context.now >= group.busy_until);
    if (!work.is_empty()) group.work_at = group.busy_until = step.context.now + share_work_timeout;
    return work;
}

ShareWork removal_of(const Step& step, const std::set<Uuid>& topics) {
    ShareWork work{step.group.stored.share.epoch->epoch};
    for (const Uuid& topic : topics)
        work.removed.merge(partitions_in(step.context.image.find_topic(topic)));
    return work;
}

}  // namespace

// The group must be empty. If the offsets of running members were deleted, their heartbeats would
// create a new state, which can start at the end of the log and skip all that they had not read.
// And two changes must not overlap: a deletion that a handler is still repeating could remove the
// offsets that an operator sets afterwards. hand_out() asserts that no deletion begins during other
// work.
Status check_idle_share_group(const Step& step) {
    TRY(check_type(step, GroupType::share));
    if (step.group.has_members())
        return fail(WireError::non_empty_group, "The group has members; stop them first.");
    if (step.context.now >= step.group.share.busy_until) return {};
    return fail(WireError::coordinator_load_in_progress,
                "Another change of the offsets is in progress.");
}

Partitions initialized_partitions(const Group& group) {
    return TopicStates(group).initialized;
}

void note_share_topics(Step& step, const std::set<std::string>& subscribed) {
    TopicStates states(step.group);
    const std::size_t count = states.initializing.size();
    for (const std::string& name : subscribed) {
        for (const TopicIdPartition& partition :
             partitions_in(step.context.image.find_topic(name))) {
            // A topic that is being deleted waits, or the deletion could remove its new state. The
            // invariant `no-start-while-deleting` checks it.
            if (!states.initialized.contains(partition) &&
                !states.deleting.contains(partition.topic))
                states.initializing.insert(partition);
        }
    }
    store_topic_states(step, states);
    if (states.initializing.size() == count) return;
    step.group.share.hurry_until = step.context.now + step.options.share.heartbeat_interval;
    if (states.deleting.empty()) step.group.share.work_at = step.context.now;
}

ShareWork take_share_work(Step& step) {
    const std::optional<ShareTopics>& stored = step.group.stored.share.topics;
    const bool has_work =
        stored && !(stored->initializing_topics.empty() && stored->deleting_topics.empty());
    // A deletion is handed out again only when its last handler has finished or given up;
    // hand_out() asserts it. A request of a handler from before a fail-over is fenced by its state
    // epoch.
    if (!has_work || step.context.now < step.group.share.work_at) return {};
    const TopicStates states(step.group);
    ShareWork work = removal_of(step, states.deleting);
    // A partition that was added to a topic of the group starts at 0. "latest" would skip the
    // records that arrive before the first fetch (KAFKA-20742). The test
    // `OnlyFurtherPartitionsOfAKnownTopicStartAtZero` checks it.
    for (const TopicIdPartition& partition : states.initializing) {
        const auto known = states.initialized.lower_bound({partition.topic, PartitionIndex(0)});
        const bool is_added = known != states.initialized.end() && known->topic == partition.topic;
        work.starts[partition] = is_added ? Offset(0) : no_offset;
    }
    return hand_out(step, std::move(work));
}

ShareWork delete_share_topics(Step& step) {
    if (step.group.type() != GroupType::share) return {};
    TopicStates states(step.group);
    while (!states.initializing.empty())
        states.begin_deletion(Uuid(states.initializing.begin()->topic));
    while (!states.initialized.empty())
        states.begin_deletion(Uuid(states.initialized.begin()->topic));
    store_topic_states(step, states);
    return hand_out(step, removal_of(step, states.deleting));
}

Status handle(Step& step, const ShareWorkDone& request) {
    TRY(check_type(step, GroupType::share));
    TopicStates states(step.group);
    for (const TopicIdPartition& partition : request.initialized)
        states.initialized.insert(states.initializing.extract(partition));
    for (const Uuid& topic : request.removed)
        states.deleting.erase(topic);
    if (store_topic_states(step, states))
        begin_share_epoch(step, "the state of partitions has changed");
    step.group.share.busy_until = step.context.now;
    step.group.share.work_at = step.context.now + share_work_retry;
    step.reply(ShareWork{});
    return {};
}

// The group's new epoch becomes the state epoch. Suppose that an operator resets the start from 100
// to 0. A leader that still has the former state would raise it to 100 again with its next write
// (KAFKA-20910). The share coordinator refuses that write for its lower state epoch
// (fencing_error). The test `EachChangeOfOffsetsHasAHigherStateEpoch` checks that the epoch rises.
Status handle(Step& step, const AlterShareOffsets& request) {
    if (step.id().empty()) return fail(WireError::invalid_group_id);
    if (!step.is_new) TRY(check_idle_share_group(step));
    TRY(check_memory(step));
    TopicStates states(step.group);
    for (const auto& [partition, start] : request.starts) {
        // The unfinished deletion would be repeated later, and remove the offsets that are set now.
        // The invariant `no-start-while-deleting` checks it.
        if (states.deleting.contains(partition.topic))
            return fail(WireError::coordinator_load_in_progress,
                        "The offsets are being deleted; delete them again, then set them.");
        if (!states.initialized.contains(partition)) states.initializing.insert(partition);
    }
    begin_share_epoch(step, "its offsets were set");
    store_topic_states(step, states);
    step.reply(hand_out(step, {step.group.stored.share.epoch->epoch, request.starts}));
    return {};
}

Status handle(Step& step, const DeleteShareOffsets& request) {
    if (step.id().empty()) return fail(WireError::invalid_group_id);
    TRY(check_idle_share_group(step));
    TopicStates states(step.group);
    std::set<Uuid> with_state;
    for (const Uuid& topic : request.topics) {
        if (states.begin_deletion(topic)) with_state.insert(topic);
    }
    store_topic_states(step, states);
    step.reply(hand_out(step, removal_of(step, with_state)));
    return {};
}

Status handle(Step& step, const ListSharePartitions&) {
    step.reply(initialized_partitions(step.group));
    return {};
}

}  // namespace glasslog::coordinator
