#include "sim/history/group_history.hpp"

#include "core/base/check.hpp"
#include "core/base/internal_topics.hpp"
#include "core/timeline/snapshot/group_picture.hpp"
#include "core/trace/kinds/transaction.hpp"

#include <algorithm>
#include <iterator>

namespace glasslog::sim {
namespace {

namespace kinds = trace::kinds;

void mix_topics(GroupRecord& group, const std::string& topic) {
    for (auto& [name, partition] : group.partitions) {
        if (partition.name.topic == topic) partition.has_mixed_topics = true;
    }
}

// A log that has failed is opened again in the same epoch, and its coordinator reloads it. As
// after a fail-over, the generations that it could not store are gone.
void forget_generations(auto& groups, const trace::kinds::LeaderChanged& change) {
    for (auto& [id, group] : groups) {
        const auto view = group.coordinators.find(change.leader_epoch);
        if (group.offsets_partition.partition == change.partition &&
            view != group.coordinators.end())
            view->second.generation = 0;
    }
}

}  // namespace

// --- steps --------------------------------------------------------------------------------------

void GroupHistory::add_application(NodeId node,
                                   const LoadSpec& load,
                                   PartitionIndex offsets_partition) {
    const auto& work = std::get<MemberLoad>(load.work);
    GroupRecord& group = groups_[work.group];
    group.offsets_partition = {std::string(offsets_topic), offsets_partition};
    group.rebalance_timeout_min = std::min(group.rebalance_timeout_min, work.poll_interval_max);
    ApplicationView& added = group.applications[node];
    added.name = load.client;
    added.topic = load.topic;
    added.protocol = work.protocol;
    added.assignor = work.assignor == Assignor::unset ? Assignor::range : work.assignor;
    added.is_static |= work.is_static;
    added.commits = work.commit != CommitMode::never;
    added.has_results = !work.output.empty();
    (work.commits_in_transactions() ? added.writes : added.has_committed_apart) = true;
    added.has_started_at_latest |= work.from == OffsetReset::latest;
    // An application that writes reads only committed input.
    added.has_read_committed |= work.is_read_committed || added.has_results;
    (work.commit == CommitMode::before ? added.has_committed_before : added.has_committed_later) =
        true;
    incarnations_.try_emplace(load.topic, promises().of_topic(load.topic).incarnation);
    if (work.protocol == MemberProtocol::streams) {
        group.is_streams = true;
        added.process = work.process.empty() ? load.client : work.process;
    }
    for (const TopicPartition& partition : opened_)
        add_partition(partition);
}

void GroupHistory::seek(const SeekStep& step) {
    move_position(groups_.at(step.group),
                  {step.topic, PartitionIndex(step.partition)},
                  Offset(step.offset));
}

void GroupHistory::move_position(GroupRecord& group,
                                 const TopicPartition& name,
                                 Offset target) const {
    GroupPartition& partition = group.partitions[name.text()];
    const bool is_beyond_end = target.value() > std::ssize(promises().of(name).offsets);
    if (partition.commits.back().offset != target)
        partition.commits.push_back({target, promises().now(), is_beyond_end});
    if (is_beyond_end) partition.why_position_is_back = "its offset was set beyond the log end";
    partition.is_moved = true;
    partition.progress.seek(target);
    for (auto& [node, application] : group.applications) {
        const auto owned = application.owned.find(name.text());
        if (owned != application.owned.end()) owned->second = {owned->second.first_commit};
    }
}

void GroupHistory::remove(const RemoveStep& step) {
    const auto group = groups_.find(step.name);
    if (step.what == RemoveStep::What::group && group != groups_.end())
        group->second.is_removed = true;
}

// --- events -------------------------------------------------------------------------------------

bool GroupHistory::see(NodeId node, const trace::AnyKind& kind) {
    follow_deletions();
    if (kind.is<kinds::ClockJumped>()) inexact_clocks_.insert(node);
    follow_markers(node, kind);
    if (see_cluster(node, kind)) return !groups_.empty();
    if (groups_.empty() || is_of_other_group(kind)) return false;
    return see_coordinator(node, kind) || see_application(node, kind);
}

bool GroupHistory::is_of_other_group(const trace::AnyKind& kind) const {
    const std::string* group = nullptr;
    kind.match([&](const kinds::GroupLoaded& e) { group = &e.group; },
               [&](const kinds::GroupChanged& e) { group = &e.group; },
               [&](const kinds::MemberJoined& e) { group = &e.group; },
               [&](const kinds::MemberAssigned& e) { group = &e.group; },
               [&](const kinds::MemberRemoved& e) { group = &e.group; },
               [&](const kinds::OffsetCommitted& e) { group = &e.group; },
               [&](const kinds::OffsetPending& e) { group = &e.group; },
               [&](const kinds::CommitRefused& e) { group = &e.group; });
    return group != nullptr && !groups_.contains(*group);
}

// --- topics and processes -----------------------------------------------------------------------

bool GroupHistory::see_cluster(NodeId node, const trace::AnyKind& kind) {
    return kind.match(
        [&](const kinds::LeaderChanged& e) {
            leaders_[{e.topic, e.partition}].insert(e.leader);
            if (e.topic != offsets_topic) return;
            Epochs& epochs = epochs_[{node, e.partition}];
            if (std::exchange(epochs.seen, e.leader_epoch) != e.leader_epoch)
                epochs.markers.clear();
            if (e.leader == node && epochs.led == e.leader_epoch) forget_generations(groups_, e);
            if (e.leader == node) epochs.led = e.leader_epoch;
        },
        [&](const kinds::LogOpened& e) {
            add_partition(*opened_.insert({e.topic, e.partition}).first);
        },
        [&](const kinds::NodeStarted&) { see_process(node, true); },
        [&](const kinds::NodeCrashed&) { see_process(node, false); },
        [&](const kinds::NodeStopped&) { see_process(node, false); });
}

void GroupHistory::add_partition(const TopicPartition& log) {
    const auto subscribes = [&](const auto& entry) { return entry.second.topic == log.topic; };
    for (auto& [id, group] : groups_) {
        const bool is_repartition = group.is_streams && log.topic == repartition_topic(id);
        if (is_repartition || (group.is_streams && log.topic == changelog_topic(id)))
            group.internal_partitions.insert(log);
        if (is_repartition || std::ranges::any_of(group.applications, subscribes))
            group.partitions[log.text()].name = log;
    }
}

void GroupHistory::follow_deletions() {
    for (auto& [topic, known] : incarnations_) {
        const std::int32_t present = promises().of_topic(topic).incarnation;
        if (std::exchange(known, present) == present) continue;
        for (auto& [id, group] : groups_)
            begin_topic(group, topic);
    }
}

// The next topic with this name has no commits, and nothing of it is processed. A commit of a
// member that has crashed can arrive as long as the coordinator counts that member.
void GroupHistory::begin_topic(GroupRecord& group, const std::string& topic) const {
    for (auto& [name, partition] : group.partitions) {
        if (partition.name.topic != topic) continue;
        partition.first_of_topic = partition.acknowledged = partition.commits.size();
        partition.settled = partition.acknowledged;
        partition.commits.push_back({no_offset, promises().now()});
        partition.progress = {};
        partition.has_mixed_topics =
            group.has(&ApplicationView::is_running) || !group.newest().members.empty();
    }
}

void GroupHistory::see_process(NodeId node, bool is_running) {
    for (auto& [id, group] : groups_) {
        const auto found = group.applications.find(node);
        if (found == group.applications.end()) continue;
        ApplicationView& application = found->second;
        application.is_running = is_running;
        while (!application.owned.empty())
            release(group, application, std::string(application.owned.begin()->first));
        application.standby.clear();
        const std::string& topic = application.topic;
        if (is_running && incarnations_.at(topic) > 0 && brokers_->has_former_topic(no_node, topic))
            mix_topics(group, topic);
    }
}

// --- coordinators -------------------------------------------------------------------------------

bool GroupHistory::see_coordinator(NodeId node, const trace::AnyKind& kind) {
    return kind.match(
        [&](const kinds::GroupLoaded& e) {
            edit_view(node, e.group) = {.node = node, .loaded_at = promises().now()};
        },
        [&](const kinds::GroupChanged& e) { see_state(node, e); },
        [&](const kinds::MemberJoined& e) {
            edit_view(node, e.group).members.try_emplace(e.member);
        },
        [&](const kinds::MemberAssigned& e) {
            edit_view(node, e.group).members[e.member] = {e.generation, e.partitions.items()};
            for (const std::string& partition : e.partitions.items())
                groups_.at(e.group).last_assignees[partition] = e.member;
        },
        [&](const kinds::MemberRemoved& e) {
            CoordinatorView& view = edit_view(node, e.group);
            view.members.erase(e.member);
            view.member_removed_at = promises().now();
            GroupRecord& group = groups_.at(e.group);
            if (group.has(&ApplicationView::is_static)) group.removed_members.insert(e.member);
        },
        [&](const kinds::OffsetCommitted& e) { see_commit(node, e); },
        [&](const kinds::OffsetPending& e) {
            GroupPartition& partition = groups_.at(e.group).partitions[partition_text(e)];
            partition.commits.push_back({.offset = e.offset,
                                         .at = promises().now(),
                                         .pending_producer = e.producer_id,
                                         .may_be_aborted = true});
        },
        [&](const kinds::CommitRefused& e) { ++groups_.at(e.group).refused; });
}

// A marker counts when it is committed, because the next coordinator may lack it until then.
void GroupHistory::follow_markers(NodeId node, const trace::AnyKind& kind) {
    kind.match(
        [&](const kinds::MarkerAppended& e) {
            if (e.topic != offsets_topic) return;
            const auto found = epochs_.find({node, e.partition});
            if (found != epochs_.end() && found->second.led == found->second.seen)
                found->second.markers.insert_or_assign(e.offset, e);
        },
        [&](const kinds::HighWatermarkMoved& e) {
            if (e.topic != offsets_topic) return;
            const auto found = epochs_.find({node, e.partition});
            if (found == epochs_.end()) return;
            auto& markers = found->second.markers;
            while (!markers.empty() && markers.begin()->first < e.to)
                settle(markers.extract(markers.begin()).mapped());
        });
}

void GroupHistory::settle(const kinds::MarkerAppended& marker) {
    const auto settle_in = [&marker](GroupPartition& partition) {
        for (AppendedCommit& commit :
             std::span(partition.commits).subspan(partition.acknowledged)) {
            if (commit.pending_producer != marker.producer_id) continue;
            commit.pending_producer.reset();
            commit.may_be_aborted = marker.result.value() != trace::MarkerResult::commit;
        }
    };
    for (auto& [id, group] : groups_) {
        if (group.offsets_partition.partition != marker.partition) continue;
        for (auto& [name, partition] : group.partitions)
            settle_in(partition);
    }
}

// A join phase ends when all members have joined, or else after the rebalance timeout (KIP-345).
// Its first event can wait for a write, so it may seem a little shorter than it was.
void GroupHistory::see_state(NodeId node, const kinds::GroupChanged& change) {
    using trace::GroupState;
    GroupRecord& group = groups_.at(change.group);
    CoordinatorView& view = edit_view(node, change.group);
    view.is_classic = change.protocol == trace::GroupProtocol::classic;
    view.is_stable = change.state == GroupState::stable;
    view.is_not_ready = change.state == GroupState::not_ready;
    view.generation = change.state == GroupState::dead ? 0 : change.generation;
    const Instant now = promises().now();
    if (change.state == GroupState::preparing_rebalance) {
        view.joining_since = view.joining_since.value_or(now);
        return;
    }
    const std::optional<Instant> since = std::exchange(view.joining_since, std::nullopt);
    if (!since) return;
    const bool has_timed_out =
        now - *since >= group.rebalance_timeout_min / 10 * 9 || inexact_clocks_.contains(node);
    if (&view == &group.newest()) group.maybe_absent.clear();
    if (!has_timed_out) return;
    for (const auto& [id, member] : view.members)
        group.maybe_absent.insert(id);
}

// An event without a member repeats a known offset after a load or a transaction, unless an
// operator has set or deleted it.
void GroupHistory::see_commit(NodeId node, const kinds::OffsetCommitted& commit) {
    GroupRecord& group = groups_.at(commit.group);
    CoordinatorView& view = edit_view(node, commit.group);
    const std::string name = partition_text(commit);
    const CoordinatorView::Commit before =
        std::exchange(view.commits[name], {commit.offset, commit.member});
    const Instant now = promises().now();
    if (commit.member.empty() && commit.offset != no_offset) {
        if (view.loaded_at != now && is_set_by_operator(commit))
            move_position(group, {commit.topic, commit.partition}, commit.offset);
        return;
    }
    GroupPartition& partition = group.partitions[name];
    const Offset last = partition.commits.back().offset;
    partition.commits.push_back({commit.offset, now});
    if (commit.offset == no_offset && last != no_offset) {
        partition.why_position_is_back = "its committed offset was deleted, or has expired";
    } else if (commit.member == before.member && commit.offset < before.offset &&
               !partition.is_moved) {
        partition.why_position_is_back = "a commit that had timed out has arrived late";
    }
}

bool GroupHistory::is_set_by_operator(const kinds::OffsetCommitted& commit) const {
    return std::ranges::any_of(history_.operations().offset_changes(), [&](const auto& change) {
        const auto offset = change.offsets.find(commit.partition);
        return !change.is_refused && change.group == commit.group && change.topic == commit.topic &&
               offset != change.offsets.end() && offset->second == commit.offset;
    });
}

// --- applications -------------------------------------------------------------------------------

bool GroupHistory::see_application(NodeId node, const trace::AnyKind& kind) {
    return kind.match([&](const kinds::PartitionsChanged& e) { see_ownership(node, e); },
                      [&](const kinds::RecordProcessed& e) { see_record(node, e); },
                      [&](const kinds::CommitAnswered& e) { see_answer(node, e); });
}

void GroupHistory::see_ownership(NodeId node, const kinds::PartitionsChanged& change) {
    GroupRecord& group = groups_.at(change.group);
    ApplicationView& application = group.applications.at(node);
    application.member = change.member;
    if (change.change == trace::AssignmentChange::standby) application.standby.clear();
    for (const std::string& name : change.partitions.items()) {
        if (change.change == trace::AssignmentChange::assigned) {
            application.owned[name] = {group.partitions[name].acknowledged};
        } else if (change.change == trace::AssignmentChange::standby) {
            application.standby.insert(name);
        } else {
            release(group, application, name);
        }
    }
}

// The owner may have committed the end of the log without processing a record.
void GroupHistory::release(GroupRecord& group,
                           ApplicationView& owner,
                           const std::string& name) const {
    const auto owned = owner.owned.extract(name);
    if (owned.empty()) return;
    GroupPartition& partition = group.partitions.at(name);
    if (!may_be_at_latest(owner, partition, owned.mapped(), promises())) return;
    partition.progress.reset_to_latest(Offset(std::ssize(promises().of(partition.name).offsets)));
}

void GroupHistory::see_record(NodeId node, const kinds::RecordProcessed& record) {
    GroupRecord& group = groups_.at(record.group);
    ApplicationView& application = group.applications.at(node);
    const std::string name = partition_text(record);
    GroupPartition& partition = group.partitions[name];
    ++application.processed;
    if (const auto owned = application.owned.find(name); owned != application.owned.end()) {
        if (may_be_at_latest(application, partition, owned->second, promises()))
            partition.progress.reset_to_latest(record.offset);
        owned->second.next = record.offset + 1;
    }
    const GroupInput input{promises(),
                           partition.name,
                           group.has(&ApplicationView::has_read_committed)};
    ++(partition.progress.process(record.offset, input) ? partition.processed_count
                                                        : group.repeated);
}

// If several commits have this offset, only the first one is certain.
void GroupHistory::see_answer(NodeId node, const kinds::CommitAnswered& answer) {
    if (answer.error != 0) return;
    GroupRecord& group = groups_.at(answer.group);
    const std::string name = partition_text(answer);
    GroupPartition& partition = group.partitions[name];
    ApplicationView& application = group.applications.at(node);
    if (const auto own = application.owned.find(name); own != application.owned.end()) {
        // The owner may have gone to the end of the log, and processed nothing there yet.
        if (may_be_at_latest(application, partition, own->second, promises()))
            partition.progress.reset_to_latest(answer.offset);
        own->second.committed = answer.offset;
    }
    const auto open = partition.commits_since(partition.acknowledged);
    const auto found = std::ranges::find(open, answer.offset, &AppendedCommit::offset);
    if (found != open.begin() && !partition.is_awaiting_marker())
        partition.settled = partition.acknowledged;
    if (found != open.end()) partition.acknowledged += std::size_t(found - open.begin());
}

// --- views --------------------------------------------------------------------------------------

bool GroupHistory::are_clocks_exact(const TopicPartition& log) const {
    const auto leaders = leaders_.find(log);
    return leaders == leaders_.end() || std::ranges::none_of(leaders->second, [this](NodeId node) {
               return inexact_clocks_.contains(node);
           });
}

// The copy of a broker leads under the id of its original, so it never finds itself as the leader.
LeaderEpoch GroupHistory::epoch_at(NodeId node, const GroupRecord& group) const {
    const auto found = epochs_.find({node, group.offsets_partition.partition});
    CHECK(found != epochs_.end(), "broker {} lacks {}", node, group.offsets_partition.text());
    return found->second.led == no_leader_epoch ? found->second.seen : found->second.led;
}

CoordinatorView& GroupHistory::edit_view(NodeId node, const std::string& group) {
    GroupRecord& record = groups_.at(group);
    CoordinatorView& view = record.coordinators[epoch_at(node, record)];
    view.node = node;
    return view;
}

const CoordinatorView& GroupHistory::view_at(NodeId node, const std::string& group) const {
    const GroupRecord& record = groups_.at(group);
    const LeaderEpoch epoch = epoch_at(node, record);
    return record.coordinators.at(record.coordinators.contains(epoch) ? epoch : no_leader_epoch);
}

const ApplicationView& GroupHistory::application(const std::string& name) const {
    for (const auto& [id, group] : groups_) {
        for (const auto& [node, one] : group.applications) {
            if (one.name == name) return one;
        }
    }
    static const ApplicationView undeclared;
    return undeclared;
}

}  // namespace glasslog::sim
