#include "sim/checkers/servers/coordinator_logs.hpp"

#include "core/broker/handlers/share/shares.hpp"
#include "core/broker/reactor.hpp"
#include "core/coordinator/group/driver/service.hpp"
#include "core/coordinator/record_bytes.hpp"
#include "core/coordinator/transaction/driver/transaction_service.hpp"
#include "core/coordinator/transaction/driver/transaction_topic.hpp"
#include "core/coordinator/transaction/machine/coordinator.hpp"
#include "core/protocol/messages/share/state_records.hpp"
#include "sim/checkers/servers/duties.hpp"
#include "sim/specification/groups.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::sim::servers {
namespace {

using coordinator::share::Progress;
using coordinator::share::ShareKey;

Expected<std::int16_t, DecodeError> type_of_record(const protocol::RecordView& record) {
    return coordinator::prefix_of(record.key.value_or(ByteView()));
}

// The result is empty for a tombstone.
template <typename Value>
Expected<std::optional<Value>, DecodeError> value_of_record(const protocol::RecordView& record) {
    if (!record.value) return std::optional<Value>();
    const std::int16_t version = TRY(coordinator::prefix_of(*record.value));
    return std::optional<Value>(TRY(coordinator::after_prefix<Value>(*record.value, version)));
}

GroupMembers members_of(const coordinator::StoredGroup& stored) {
    GroupMembers group{.classic = stored.classic};
    for (const auto& [id, current] : stored.assignments) {
        GroupMembers::Member& member = group.members[id] = {current.epoch, current.previous_epoch};
        for (const auto& [partition, epoch] : current.assigned)
            member.assigned.emplace(partition.topic.text(), partition.index);
        member.owned = current.assigned;
        member.owned->insert(current.revoking.begin(), current.revoking.end());
    }
    for (const auto& [id, current] : stored.share.assignments) {
        auto& member = group.members[id] = {current.member_epoch, current.previous_member_epoch};
        for (const auto& topic : current.assigned_partitions) {
            for (const PartitionIndex index : topic.partitions)
                member.assigned.emplace(topic.topic_id.text(), index);
        }
    }
    for (const auto& [id, current] : stored.streams.assignments) {
        auto& member = group.members[id] = {current.member_epoch, current.previous_member_epoch};
        for (const auto& tasks : current.active_tasks) {
            for (const PartitionIndex index : tasks.partitions)
                member.assigned.emplace(tasks.subtopology_id, index);
        }
    }
    const auto add_instances = [&group](const auto& members) {
        for (const auto& [id, member] : members) {
            if (member.instance_id) group.instances[id] = *member.instance_id;
        }
    };
    add_instances(stored.members);
    add_instances(stored.streams.members);
    return group;
}

// The replay of a log derives these values with the code of the coordinator, so it would repeat a
// mistake in them.
bool has_right_tallies(const coordinator::StoredGroup& stored) {
    coordinator::OwnerCounts owners;
    for (const auto& [id, current] : stored.assignments) {
        for (const auto* const owned : {&current.assigned, &current.revoking}) {
            for (const auto& [partition, epoch] : *owned)
                ++owners[partition];
        }
    }
    coordinator::NameCounts names;
    coordinator::NameCounts regexes;
    std::int32_t classic_count = 0;
    for (const auto& [id, member] : stored.members) {
        for (const std::string& name : member.subscribed_topic_names)
            ++names[name];
        if (!member.subscribed_topic_regex.value_or("").empty())
            ++regexes[*member.subscribed_topic_regex];
        if (member.classic_member_metadata) ++classic_count;
    }
    const auto is_static = [&](const auto& entry) {
        return coordinator::row_or_empty(stored.members, entry.second).instance_id == entry.first;
    };
    return owners == stored.owners && names == stored.subscribed_names &&
           regexes == stored.subscribed_regexes && classic_count == stored.classic_member_count &&
           std::ranges::all_of(stored.static_members, is_static);
}

// A classic group works in memory, and stores only the result of each rebalance.
bool is_stored_generation(const coordinator::Group& group) {
    const coordinator::ClassicGroup& live = group.classic;
    const auto& stored = group.stored.classic;
    if (live.state != coordinator::ClassicState::stable)
        return !stored || live.generation >= stored->generation;
    const auto is_live = [&live](const protocol::GroupMetadataValue::Member& member) {
        const auto found = live.members.find(member.member_id);
        return found != live.members.end() && found->second.assignment == member.assignment &&
               found->second.instance_id == member.group_instance_id;
    };
    return stored && stored->generation == live.generation && stored->leader == live.leader &&
           stored->members.size() == live.members.size() &&
           std::ranges::all_of(stored->members, is_live);
}

bool is_same_transaction(const coordinator::transaction::Transaction& live,
                         const LoggedTransaction& logged) {
    coordinator::transaction::Partitions partitions;
    if (logged.transaction_partitions) {
        for (const auto& [topic, indexes] : *logged.transaction_partitions)
            partitions[topic].insert(indexes.begin(), indexes.end());
    }
    // Without transaction.version, a record lacks the fields that only its protocol needs.
    const bool has_tags = logged.previous_producer_id != no_producer_id;
    const bool has_same_tags = live.previous_id == logged.previous_producer_id &&
                               live.client_version == logged.client_transaction_version;
    return live.producer.id == logged.producer_id && live.producer.epoch == logged.producer_epoch &&
           live.next_id == logged.next_producer_id &&
           static_cast<std::int8_t>(live.phase) == logged.transaction_status &&
           live.timeout_ms == logged.transaction_timeout_ms && live.partitions == partitions &&
           live.started.milliseconds() == logged.transaction_start_timestamp_ms &&
           live.updated.milliseconds() == logged.transaction_last_update_timestamp_ms &&
           (has_same_tags || !has_tags);
}

struct ShareRecord {
    ShareKey key;
    bool is_snapshot = false;
    std::optional<LoggedShare> value = {};  // an update has no state epoch
};

Expected<ShareRecord, DecodeError> decode_share_record(const protocol::RecordView& record) {
    const std::int16_t type = TRY(type_of_record(record));
    const auto key = TRY(coordinator::after_prefix<protocol::ShareSnapshotKey>(*record.key, 0));
    ShareRecord decoded{{key.group_id, key.topic_id, key.partition},
                        type == protocol::ShareSnapshotKey::key};
    using coordinator::share::progress_in;
    if (decoded.is_snapshot) {
        if (const auto value = TRY(value_of_record<protocol::ShareSnapshotValue>(record)))
            decoded.value = {value->state_epoch, value->leader_epoch, progress_in(*value), {}};
    } else if (const auto value = TRY(value_of_record<protocol::ShareUpdateValue>(record))) {
        decoded.value = {0, value->leader_epoch, progress_in(*value), {}};
    }
    return decoded;
}

}  // namespace

std::unique_ptr<CoordinatorLog> CoordinatorLog::of(const ReplicaMirror& mirror,
                                                   const Ticks& ticks) {
    const storage::PartitionName& name = mirror.replica().name();
    if (mirror.known_from() > mirror.stances().last().log_start) return nullptr;
    std::unique_ptr<CoordinatorLog> log;
    if (name.topic == GroupLog::topic()) log = std::make_unique<GroupLog>(name.index, ticks);
    if (name.topic == ShareLog::topic()) log = std::make_unique<ShareLog>(name.index, ticks);
    if (name.topic == TransactionLog::topic())
        log = std::make_unique<TransactionLog>(name.index, ticks);
    if (log == nullptr) return nullptr;
    for (const MirroredBatch& batch : mirror.batches())
        ignore(log->add(batch), "it was judged when its leader appended it");
    return log->is_complete() ? std::move(log) : nullptr;
}

Complaint CoordinatorLog::add(const MirroredBatch& batch) {
    Added added = begin_batch(batch);
    if (added && !batch.facts.is_control) {
        added = coordinator::for_each_record(batch.view(), [&](const protocol::RecordView& record) {
            return add_record(record, batch);
        });
    }
    if (added) return std::nullopt;
    return fmt::format("the batch at {} is wrong: {}", batch.facts.base_offset, added.error().what);
}

// ---------------------------------------------------------------------------------------- GroupLog

std::string_view GroupLog::topic() {
    return offsets_topic;
}

CoordinatorLog::Added GroupLog::begin_batch(const MirroredBatch& batch) {
    if (batch.facts.marker) end_transaction(batch);
    return replay_.add(batch.view());
}

// The key of every other record begins with its group. The replay already has the whole batch.
CoordinatorLog::Added GroupLog::add_record(const protocol::RecordView& record,
                                           const MirroredBatch& batch) {
    if (TRY(type_of_record(record)) <= protocol::OffsetCommitKey::key)
        return add_offset(record, batch);
    const auto key = TRY(coordinator::after_prefix<protocol::GroupMetadataKey>(*record.key, 0));
    if (groups_[key.group].last().end > batch.facts.base_offset) return {};
    const coordinator::StoredGroup& stored = coordinator::row_or_empty(replay_.groups(), key.group);
    groups_.set(key.group, members_of(stored), batch, ticks());
    return {};
}

// If two offsets count, the later record wins, whatever the order of the markers.
CoordinatorLog::Added GroupLog::add_offset(const protocol::RecordView& record,
                                           const MirroredBatch& batch) {
    const auto named = TRY(coordinator::after_prefix<protocol::OffsetCommitKey>(*record.key, 0));
    const OffsetKey key{named.group, named.topic, named.partition};
    GroupOffsets next{.committed = TRY(coordinator::offset_in(record))};
    if (next.committed && batch.facts.is_transactional) {
        GroupOffsets::Pending sent{batch.facts.producer_id, *std::move(next.committed)};
        next = offsets_[key].last().value;
        std::erase_if(next.pending, [&](const auto& one) { return one.producer == sent.producer; });
        next.pending.push_back(std::move(sent));
        with_pending_.insert(key);
    }
    offsets_.set(key, std::move(next), batch, ticks());
    return {};
}

void GroupLog::end_transaction(const MirroredBatch& marker) {
    const bool commits = marker.facts.marker->kind == log::EndMarker::Kind::commit;
    for (const OffsetKey& key : std::exchange(with_pending_, {})) {
        GroupOffsets next = offsets_[key].last().value;
        const auto own = std::ranges::find(next.pending,
                                           marker.facts.producer_id,
                                           &GroupOffsets::Pending::producer);
        const bool is_affected = own != next.pending.end();
        if (is_affected && commits) next.committed = own->offset;
        if (is_affected) next.pending.erase(commits ? next.pending.begin() : own, own + 1);
        if (!next.pending.empty()) with_pending_.insert(key);
        if (is_affected) offsets_.set(key, std::move(next), marker, ticks());
    }
}

bool GroupLog::is_complete() const {
    return std::ranges::all_of(replay_.groups(), [](const auto& entry) {
        coordinator::StoredGroup loaded = entry.second;
        loaded.drop_orphans();
        return loaded == entry.second;
    });
}

bool GroupLog::is_loaded(broker::Reactor& owner) const {
    return owner.groups().state(index()) != nullptr;
}

Complaint GroupLog::judge_state(broker::Reactor& owner, Offset /*log_start*/) const {
    const coordinator::State& state = *owner.groups().state(index());
    for (const auto& [id, stored] : replay_.groups()) {
        if (!state.groups.contains(id)) return fmt::format("the coordinator lacks group {}", id);
    }
    for (const auto& [id, group] : state.groups) {
        if (group.stored != coordinator::row_or_empty(replay_.groups(), id))
            return fmt::format("group {} has other rows than its records describe", id);
        if (!is_stored_generation(group))
            return fmt::format("group {} has another generation than it has stored", id);
        if (!has_right_tallies(group.stored) ||
            state.with_pending.contains(id) == group.stored.pending.empty())
            return fmt::format("group {} has other counts or indexes than its rows give", id);
        if (const Complaint complaint = judge_duties(group))
            return fmt::format("group {} {}", id, *complaint);
    }
    return judge_offsets(state);
}

// A loaded member needs its timers, which no record describes. A second owner of a partition is a
// wrong decision, which has its own property.
Complaint GroupLog::judge_invariants(broker::Reactor& owner) const {
    const auto broken = coordinator::check_invariants(*owner.groups().state(index()));
    if (!broken || *broken == property::single_owner.name) return std::nullopt;
    return fmt::format("a group breaks the invariant {}", *broken);
}

Complaint GroupLog::judge_offsets(const coordinator::State& state) const {
    for (const auto& [key, row] : offsets_.rows()) {
        const auto& [id, topic, index] = key;
        const coordinator::StoredGroup& live = coordinator::row_or_empty(state.groups, id).stored;
        const coordinator::TopicPartition partition{topic, index};
        const GroupOffsets& logged = row.last().value;
        const auto found = live.offsets.find(partition);
        const bool is_same =
            found == live.offsets.end() ? !logged.committed : logged.committed == found->second;
        if (!is_same || live.pending.contains(partition) == logged.pending.empty())
            return fmt::format("group {} has another offset for {}-{}", id, topic, index);
    }
    return std::nullopt;
}

// ---------------------------------------------------------------------------------- TransactionLog

std::string_view TransactionLog::topic() {
    return transaction_topic;
}

CoordinatorLog::Added TransactionLog::add_record(const protocol::RecordView& record,
                                                 const MirroredBatch& batch) {
    TRY(type_of_record(record));
    const auto key = TRY(coordinator::after_prefix<protocol::TransactionLogKey>(*record.key, 0));
    auto value = TRY(value_of_record<LoggedTransaction>(record));
    transactions_.set(key.transactional_id, std::move(value), batch, ticks());
    return {};
}

bool TransactionLog::is_loaded(broker::Reactor& owner) const {
    return owner.transactions().state(index()) != nullptr;
}

Complaint TransactionLog::judge_state(broker::Reactor& owner, Offset /*log_start*/) const {
    const auto& entries = owner.transactions().state(index())->entries;
    for (const auto& [id, row] : transactions_.rows()) {
        if (row.last().value && !entries.contains(id))
            return fmt::format("the coordinator lacks the transactional id {}", id);
    }
    for (const auto& [id, entry] : entries) {
        const std::optional<LoggedTransaction>& logged = transactions_[id].last().value;
        if (!logged || !is_same_transaction(entry.stored, *logged))
            return fmt::format("the transactional id {} differs from its last record", id);
    }
    return std::nullopt;
}

// ---------------------------------------------------------------------------------------- ShareLog

bool includes(const Progress& later, const Progress& earlier) {
    Progress both = later;
    both.merge(earlier);
    return both == later;
}

std::string_view ShareLog::topic() {
    return share_state_topic;
}

// Only a reset, which has a new state epoch, may take progress back.
CoordinatorLog::Added ShareLog::add_record(const protocol::RecordView& record,
                                           const MirroredBatch& batch) {
    ShareRecord added = TRY(decode_share_record(record));
    const std::optional<LoggedShare> before = shares_[added.key].last().value;
    std::optional<LoggedShare>& next = added.value;
    if (next && added.is_snapshot) next->snapshot_offset = batch.facts.base_offset;
    if (next && !added.is_snapshot) {
        if (!before) return {};  // its snapshot is deleted, and a later one follows
        LoggedShare merged = *before;
        merged.leader_epoch = std::max(merged.leader_epoch, next->leader_epoch);
        merged.progress.merge(next->progress);
        next = std::move(merged);
    }
    const bool has_lost = before && next && before->state_epoch == next->state_epoch &&
                          !includes(next->progress, before->progress);
    shares_.set(added.key, std::move(next), batch, ticks());
    if (!has_lost) return {};
    return Unexpected{DecodeError{.what = "its snapshot lacks progress that was stored before"}};
}

bool ShareLog::is_loaded(broker::Reactor& owner) const {
    return owner.shares().coordinators().state(index()) != nullptr;
}

Complaint ShareLog::judge_state(broker::Reactor& owner, Offset log_start) const {
    const auto& states = owner.shares().coordinators().state(index())->states;
    for (const auto& [key, row] : shares_.rows()) {
        const std::optional<LoggedShare>& logged = row.last().value;
        if (logged && !states.contains(key))
            return fmt::format("the coordinator lacks the state of {}", key.text());
        if (logged && logged->snapshot_offset < log_start)
            return fmt::format("the last snapshot of {} is deleted", key.text());
    }
    for (const auto& [key, live] : states) {
        const std::optional<LoggedShare>& logged = shares_[key].last().value;
        if (!logged || live.state_epoch != logged->state_epoch ||
            live.leader_epoch != logged->leader_epoch || live.progress != logged->progress)
            return fmt::format("the state of {} differs from its records", key.text());
    }
    return std::nullopt;
}

void StoredProgress::add(const protocol::BatchView& batch, Instant now) {
    const auto add_record = [&](const protocol::RecordView& view) -> Expected<void, DecodeError> {
        const ShareRecord record = TRY(decode_share_record(view));
        const Progress added = record.value ? record.value->progress : Progress();
        if (record.value) stored_.insert(record.key);
        if (!record.value) stored_.erase(record.key);
        std::vector<Version>& versions = versions_[record.key];
        if (versions.empty()) versions.push_back({});
        if (!record.is_snapshot || includes(added, versions.back().progress)) {
            versions.back().progress.merge(added);
            return {};
        }
        versions.back().replaced_at = now;
        versions.push_back({added});
        return {};
    };
    ignore(coordinator::for_each_record(batch, add_record), "ShareLog complains about it");
}

bool StoredProgress::has_finished(const ShareKey& key,
                                  const coordinator::share::OffsetRange& range,
                                  Instant since) const {
    const auto has_range = [&](const Version& version) {
        if (version.replaced_at < since) return false;
        Offset next = std::max(range.first, version.progress.start);
        for (const auto& piece : version.progress.deliveries.within(range)) {
            if (piece.range.first == next && piece.value.is_finished()) next = piece.range.last + 1;
        }
        return next > range.last;
    };
    const auto found = versions_.find(key);
    return found != versions_.end() && std::ranges::any_of(found->second, has_range);
}

}  // namespace glasslog::sim::servers
