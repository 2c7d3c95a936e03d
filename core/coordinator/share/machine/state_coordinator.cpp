#include "core/coordinator/share/machine/state_coordinator.hpp"

#include "core/base/check.hpp"
#include "core/coordinator/record_bytes.hpp"
#include "core/protocol/batch/batch_builder.hpp"
#include "core/protocol/messages/share/state_records.hpp"

namespace glasslog::coordinator::share {
namespace {

using protocol::ShareSnapshotKey;
using protocol::ShareSnapshotValue;
using protocol::ShareUpdateKey;
using protocol::ShareUpdateValue;
using Kind = StateRequest::Kind;
using Stored = StateCoordinator::Stored;

// A snapshot with this many ranges still fits in a batch of 1 MiB.
constexpr std::size_t range_count_max = 40'000;

// A removal is remembered for this long. A request is repeated for only ten seconds.
constexpr Duration removal_memory = Duration::seconds(300);

std::int64_t key_bytes(const ShareKey& key) {
    return 256 + std::ssize(key.group);
}

std::int64_t stored_bytes(const ShareKey& key, const Stored& stored) {
    return key_bytes(key) + 80 * std::ssize(stored.progress.deliveries.pieces());
}

// An empty value makes a tombstone, which can have the state epoch of its removal.
template <typename Key>
Bytes batch_of(const ShareKey& key, const Bytes& value, WallTime wall, std::int32_t epoch = -1) {
    const Bytes encoded = prefixed(Key::key, Key{key.group, key.topic, key.index}, 0);
    protocol::NewRecord record{.timestamp = wall.milliseconds(), .key = encoded.view()};
    if (!value.empty()) record.value = value.view();
    std::vector<std::uint8_t> epoch_bytes;
    append_be(epoch_bytes, epoch);
    const protocol::HeaderView header{share_epoch_header, ByteView(epoch_bytes)};
    if (epoch != -1) record.headers = std::span(&header, 1);
    protocol::BatchBuilder builder({});
    builder.append(record);
    return builder.build();
}

Bytes snapshot_batch(const ShareKey& key, const Stored& stored, WallTime wall) {
    ShareSnapshotValue value{
        .snapshot_epoch = stored.snapshot_epoch == INT32_MAX ? 0 : stored.snapshot_epoch + 1,
        .state_epoch = stored.state_epoch,
        .leader_epoch = stored.leader_epoch,
        .create_timestamp = stored.created_ms,
        .write_timestamp = wall.milliseconds()};
    const bool has_start = stored.progress.start != no_offset;
    put_progress(stored.progress, has_start ? stored.progress.finished_count() : -1, value);
    return batch_of<ShareSnapshotKey>(key, prefixed(0, value, 0), wall);
}

// Asserts that a snapshot fences every leader that the previous one has fenced.
void check_fence_kept(const Stored& before, const Stored& next) {
    CHECK(next.leader_epoch >= before.leader_epoch);
}

StateResult result_of(const Stored& stored) {
    const bool has_start = stored.progress.start != no_offset;
    return {.state_epoch = stored.state_epoch,
            .leader_epoch = stored.leader_epoch,
            .progress = stored.progress,
            .finished_count = has_start ? stored.progress.finished_count() : -1};
}

// A sender omits the epoch that it cannot know: a reading leader has no state epoch yet, and the
// group coordinator has no leader epoch. A leader's writes always have both.
protocol::WireError fencing_error(const StateRequest& request, const Stored& stored) {
    // Suppose that leader A is cut off, and its successor B has read the state. If A could still
    // write, it would confirm the acceptance of a record that B regards as available and delivers.
    // B's read has stored its epoch, so each write of A is either in what B has read, or refused.
    // update() asserts it, and the property `accepted-stays` checks the result.
    if (request.leader_epoch != no_leader_epoch && request.leader_epoch < stored.leader_epoch)
        return protocol::WireError::fenced_leader_epoch;
    // Suppose that an operator has reset the start from 100 to 0. A write of the leader that still
    // has the old state would raise it to 100 again. update() asserts it.
    if (request.state_epoch != -1 && request.state_epoch < stored.state_epoch)
        return protocol::WireError::fenced_state_epoch;
    return protocol::WireError::none;
}

}  // namespace

StateCoordinator::Outcome StateCoordinator::handle(const StateRequest& request,
                                                   const Context& context) const {
    using protocol::WireError;
    if (request.kind == Kind::prune) return prune(context);
    if (request.kind == Kind::remove) return remove(request, context.wall);
    const auto found = state_.states.find(request.key);
    const bool exists = found != state_.states.end();
    if (context.image.find_partition(request.key.topic, request.key.index) == nullptr)
        return {{WireError::unknown_topic_or_partition}};
    if (request.kind == Kind::initialize) return initialize(request, context);
    // A summary changes nothing, and fences nobody, so it needs no epochs.
    if (request.kind == Kind::summary) return {exists ? result_of(found->second) : StateResult()};
    // Only `initialize` creates a state. Otherwise a late write would bring a deleted one back, and
    // a new group with the same name would skip the records that the old one has finished. The test
    // `RejectsAWriteWithoutAStateOrAPartition` checks it. A write that is so late that the new
    // group has its state is fenced by its state epoch (coordinator::State::share_epoch).
    if (!exists) return {{WireError::invalid_request}};
    const Stored& stored = found->second;
    if (const WireError error = fencing_error(request, stored); error != WireError::none)
        return {{error}};
    if (request.kind == Kind::write) return update(request, stored, context.wall);
    Outcome outcome{result_of(stored)};
    if (request.leader_epoch <= stored.leader_epoch) return outcome;
    // The epoch of the reader is logged before the reader gets its response. If it were only in
    // memory, the next share coordinator would accept the writes of the deposed leader again, and
    // the reader would deliver records whose acceptance was confirmed. The test
    // `AReadFencesEarlierLeadersAlsoAfterAFailOver` checks it.
    Stored next = stored;
    next.leader_epoch = request.leader_epoch;
    outcome.batches.push_back(snapshot_batch(request.key, next, context.wall));
    return outcome;
}

// Suppose that a removal is delayed until after its repetition, and a new group with the same name
// has its state. That state has a higher epoch, and stays. The test `ALateRemovalKeepsALaterState`
// checks it. Kafka sends no epoch.
StateCoordinator::Outcome StateCoordinator::remove(const StateRequest& request,
                                                   WallTime wall) const {
    const auto found = state_.states.find(request.key);
    const auto removal = state_.removals.find(request.key);
    const std::int32_t epoch = request.state_epoch;
    const bool is_due =
        found != state_.states.end()
            ? epoch == -1 || epoch >= found->second.state_epoch
            : epoch > (removal == state_.removals.end() ? -1 : removal->second.state_epoch);
    if (!is_due) return {};
    return {{}, {batch_of<ShareSnapshotKey>(request.key, {}, wall, epoch)}};
}

// A repeated request of the group coordinator can arrive after members have begun to work. If it
// reset the state again, the records that they have finished would be delivered once more. The test
// `ALateInitializationKeepsTheProgress` checks it.
StateCoordinator::Outcome StateCoordinator::initialize(const StateRequest& request,
                                                       const Context& context) const {
    Stored next{.created_ms = context.wall.milliseconds()};
    const auto found = state_.states.find(request.key);
    if (found != state_.states.end()) {
        // Without a start, the request only asks that a state exists.
        if (request.progress.start == no_offset) return {};
        // Each reset has its own state epoch. A lower one is a delayed request, which would undo a
        // later reset; an equal one is a repetition. The end of this function asserts it.
        if (const auto error = fencing_error(request, found->second);
            error != protocol::WireError::none)
            return {{error}};
        if (request.state_epoch == found->second.state_epoch) return {};
        next.snapshot_epoch = found->second.snapshot_epoch;
        // A reset keeps the leader epoch. The new state epoch fences only a leader that has the old
        // state. A deposed leader could read the new one, and would then deliver records and
        // confirm them as if it still led. check_fence_kept() asserts it.
        next.leader_epoch = found->second.leader_epoch;
    } else if (const auto removal = state_.removals.find(request.key);
               removal != state_.removals.end() && request.state_epoch != -1 &&
               request.state_epoch <= removal->second.state_epoch) {
        // The next group with this name would inherit the start that was meant for the deleted one.
        // The test `ALateInitializationBringsNoRemovedStateBack` checks it.
        return {{protocol::WireError::fenced_state_epoch}};
    } else if (state_.memory_bytes >= limits_.memory_bytes_max) {
        return {{protocol::WireError::coordinator_not_available}};
    }
    next.state_epoch = std::max(request.state_epoch, 0);
    next.progress.start = request.progress.start;
    if (found != state_.states.end()) {
        check_fence_kept(found->second, next);
        CHECK(request.state_epoch == -1 || request.state_epoch > found->second.state_epoch);
    }
    return {{}, {snapshot_batch(request.key, next, context.wall)}};
}

StateCoordinator::Outcome StateCoordinator::update(const StateRequest& request,
                                                   const Stored& stored,
                                                   WallTime wall) const {
    CHECK(request.leader_epoch == no_leader_epoch || request.leader_epoch >= stored.leader_epoch);
    CHECK(request.state_epoch == -1 || request.state_epoch >= stored.state_epoch);
    const std::size_t added = request.progress.deliveries.pieces().size();
    const std::size_t kept = stored.progress.deliveries.pieces().size();
    // Each added range can split a stored one. A state that outgrew a batch could never get another
    // snapshot. A write that only raises the start is accepted at both limits, because it frees
    // memory.
    if (added > 0 && kept + 2 * added > range_count_max)
        return {{protocol::WireError::invalid_request}};
    if (added > 0 && state_.memory_bytes / 2 >= limits_.memory_bytes_max)
        return {{protocol::WireError::coordinator_not_available}};
    // The stored epoch never decreases, or a write without an epoch would let a deposed leader in
    // again. check_fence_kept() asserts it for snapshots, and replay() keeps the higher epoch of an
    // update.
    const LeaderEpoch leader_epoch = std::max(request.leader_epoch, stored.leader_epoch);
    // An update record has no field for the state epoch, so a higher one needs a snapshot.
    if (stored.update_count < limits_.updates_per_snapshot &&
        request.state_epoch <= stored.state_epoch) {
        ShareUpdateValue value{stored.snapshot_epoch, leader_epoch};
        put_progress(request.progress, request.finished_count, value);
        return {{}, {batch_of<ShareUpdateKey>(request.key, prefixed(0, value, 0), wall)}};
    }
    Stored next = stored;
    next.state_epoch = std::max(request.state_epoch, stored.state_epoch);
    next.leader_epoch = leader_epoch;
    next.progress.merge(request.progress);
    check_fence_kept(stored, next);
    return {{}, {snapshot_batch(request.key, next, wall)}};
}

// An update is useless without its snapshot, so the log is needed from the oldest snapshot on. An
// idle key would thus keep the log from being deleted (KAFKA-19695), and its snapshot is written
// again. That happens only when the log after it is mostly obsolete, so an idle cluster writes
// nothing.
StateCoordinator::Outcome StateCoordinator::prune(const Context& context) const {
    constexpr std::size_t batch_count_max = 1000;
    const Offset cold_below =
        context.log_end - (2 * std::ssize(state_.states) + limits_.updates_per_snapshot);
    Outcome outcome;
    // A key that is written here needs nothing below the end of the log. Every other key keeps its
    // snapshot, or the next coordinator would load no progress for it. StateHost::on_pruned()
    // asserts it before it deletes.
    Offset& needed_from = outcome.result.progress.start = context.log_end;
    for (const auto& [key, stored] : state_.states) {
        // A missing topic is deleted, not too new: the coordinator that created the state had the
        // topic in its image, and a later coordinator has a later image.
        const bool is_deleted = context.image.find_topic(key.topic) == nullptr;
        const bool is_due = is_deleted || stored.snapshot_offset < cold_below;
        if (!is_due || outcome.batches.size() == batch_count_max) {
            needed_from = std::min(needed_from, stored.snapshot_offset);
        } else {
            outcome.batches.push_back(is_deleted ? batch_of<ShareSnapshotKey>(key, {}, context.wall)
                                                 : snapshot_batch(key, stored, context.wall));
        }
    }
    for (const auto& [key, removal] : state_.removals) {
        if (context.wall - removal.time < removal_memory) {
            needed_from = std::min(needed_from, removal.offset);
        } else if (outcome.batches.size() < batch_count_max) {
            outcome.batches.push_back(batch_of<ShareSnapshotKey>(key, {}, context.wall));
        }
    }
    return outcome;
}

Expected<void, DecodeError> StateCoordinator::replay(const protocol::BatchView& batch,
                                                     Offset base) {
    if (batch.is_control()) return {};
    return for_each_record(batch, [&](const protocol::RecordView& record) {
        return replay(record, base, WallTime::from_milliseconds(batch.max_timestamp()));
    });
}

// An update for an unknown key is skipped. Either its snapshot was deleted, because a later
// snapshot or tombstone replaces both, or it was in a damaged batch. The key then has no state
// until it gets another snapshot.
Expected<void, DecodeError> StateCoordinator::replay(const protocol::RecordView& record,
                                                     Offset base,
                                                     WallTime time) {
    const std::int16_t type = TRY(prefix_of(record.key.value_or(ByteView())));
    if (type != ShareSnapshotKey::key && type != ShareUpdateKey::key) return {};
    const auto [group, topic, index] = TRY(after_prefix<ShareSnapshotKey>(*record.key, 0));
    const ShareKey key{group, topic, index};
    std::optional<Stored> next;
    if (record.value) TRY(prefix_of(*record.value));
    const auto found = state_.states.find(key);
    if (record.value && type == ShareUpdateKey::key) {
        const auto value = TRY(after_prefix<ShareUpdateValue>(*record.value, 0));
        if (found == state_.states.end()) return {};
        Stored& stored = found->second;
        state_.memory_bytes -= stored_bytes(key, stored);
        stored.leader_epoch = std::max(stored.leader_epoch, value.leader_epoch);
        stored.progress.merge(progress_in(value));
        ++stored.update_count;
        state_.memory_bytes += stored_bytes(key, stored);
        return {};
    }
    if (record.value) {
        const auto value = TRY(after_prefix<ShareSnapshotValue>(*record.value, 0));
        next = {value.state_epoch,
                value.leader_epoch,
                progress_in(value),
                value.snapshot_epoch,
                value.create_timestamp,
                base};
    }
    if (found != state_.states.end()) {
        state_.memory_bytes -= stored_bytes(key, found->second);
        state_.states.erase(found);
    }
    if (state_.removals.erase(key) > 0) state_.memory_bytes -= key_bytes(key);
    if (next) {
        state_.memory_bytes += stored_bytes(key, *next);
        state_.states.emplace(key, std::move(*next));
    } else if (const std::int32_t epoch = share_epoch_in(record); epoch != -1) {
        state_.memory_bytes += key_bytes(key);
        state_.removals[key] = {epoch, time, base};
    }
    return {};
}

}  // namespace glasslog::coordinator::share
