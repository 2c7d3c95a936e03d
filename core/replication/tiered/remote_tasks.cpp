// This part of RemoteTasks decides which step a partition takes next. segment_changes.cpp has the
// steps.

#include "core/replication/tiered/remote_tasks.hpp"

#include "core/base/check.hpp"
#include "core/config/settings/tiered_storage.hpp"
#include "core/replication/log_settings.hpp"
#include "core/trace/log.hpp"
#include "core/trace/marks.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::replication {

namespace {

constexpr Duration task_warning_interval = Duration::seconds(30);

bool may_have_remote_segments(const Replica& replica) {
    return replica.settings().is_tiered || replica.settings().deletes_on_disable;
}

bool is_from_later_leader(const RemoteSegment& segment, const State& state) {
    return !segment.epochs.empty() && segment.epochs.back().epoch > state.leader_epoch;
}

// Suppose that the replicas delete a local segment because its copy has finished, and then the
// record `copied` is lost with a disk or with the power. The only copy now looks abandoned.
bool may_be_only_copy(const RemoteSegment& segment,
                      const Replica& replica,
                      RemoteLog& remote,
                      TieringRule rule) {
    if (segment.state != RemoteState::copying || !replica.settings().is_tiered) return false;
    const Lineage lineage = replica.lineage();
    const Offset upto = std::min(matching_end(segment, lineage), replica.log().local_start());
    return remote.chain(lineage, rule)->covered_from(std::max(segment.base, lineage.log_start)) <
           upto;
}

}  // namespace

RemoteTasks::RemoteTasks(const runtime::Runtime& runtime,
                         ReplicaSet& replicas,
                         MetadataTopic& metadata)
    : runtime_(runtime),
      replicas_(replicas),
      metadata_(metadata),
      rule_(replicas.options().rules.tiering) {}

void RemoteTasks::configure(const metadata::ConfigLayers& layers) {
    const auto number = [&](const auto& setting) {
        return std::clamp<std::int64_t>(metadata::broker_value(layers, setting), 1, INT32_MAX);
    };
    interval_ = Duration::milliseconds(number(settings::remote_log_manager_task_interval_ms));
    running_count_max_ = std::max<std::int64_t>(
        number(settings::remote_log_manager_copier_thread_pool_size) / runtime_.reactor_count,
        1);
    throttle_.set_rate(runtime_.clock.now(),
                       share_of_rate(layers,
                                     settings::remote_log_manager_copy_max_bytes_per_second,
                                     runtime_.reactor_count));
}

// The first round is soon, because the replicas do not know yet what is in the store.
void RemoteTasks::start() {
    if (runtime_.store == nullptr) return;
    const Instant soon = runtime_.clock.now() + std::min(interval_, Duration::seconds(1));
    round_timer_ = runtime_.executor.at(soon, gate_.wrap([this] { begin_round(); }));
}

void RemoteTasks::stop() {
    round_timer_.cancel();
    throttle_timer_.cancel();
    gate_.close();
    running_count_max_ = 0;
}

// Each replica deletes the segments, because the leader may fail first. The leader begins at once.
void RemoteTasks::note_deleted_topics(const metadata::Image& before, const metadata::Image& after) {
    if (runtime_.store == nullptr) return;
    const auto note =
        [this](const Uuid& topic, const metadata::TopicPtr* was, const metadata::TopicPtr* is) {
            for (std::int32_t i = 0; is == nullptr && i < std::ssize((*was)->partitions); ++i) {
                const PartitionId id{topic, PartitionIndex(i)};
                const Replica* const replica = replicas_.find(id);
                if (replica == nullptr || !may_have_remote_segments(*replica)) continue;
                tasks_[id].is_topic_deleted = true;
                if (replica->is_leader()) activate(id);
            }
        };
    metadata::PersistentMap<Uuid, metadata::TopicPtr>::for_each_change(before.topics_by_id,
                                                                       after.topics_by_id,
                                                                       note);
}

void RemoteTasks::begin_round() {
    const Instant now = runtime_.clock.now();
    round_timer_ = runtime_.executor.at(now + interval_, gate_.wrap([this] { begin_round(); }));
    retention_time_ = clock_.read(now, runtime_.clock.wall()).time;
    std::erase_if(tasks_, [this](const auto& entry) {
        const Replica* const replica = replicas_.find(entry.first);
        const bool is_needed = replica != nullptr && may_have_remote_segments(*replica);
        return !is_needed && !entry.second.is_active && !entry.second.is_topic_deleted &&
               !entry.second.given_up;
    });
    bool has_tiered = false;
    replicas_.for_each([&](const Replica& replica) {
        has_tiered = has_tiered || replica.settings().is_tiered;
        if (may_have_remote_segments(replica)) tasks_.try_emplace(replica.id());
    });
    if (has_tiered && !metadata_.exists() && create_topic_) create_topic_();
    for (const auto& [id, task] : tasks_)
        activate(id);
}

void RemoteTasks::activate(const PartitionId& id) {
    Task& task = tasks_.at(id);
    task.empty_below.reset();
    task.keeps_log_start = task.has_failed_deleting = false;
    if (!metadata_.exists() || std::exchange(task.is_active, true)) return;
    metadata_.refresh(id, gate_.wrap([this, id](Expected<void, IoError> refreshed) {
        report_copies(id);
        ++running_count_;
        then_continue(id, "read the metadata of the store")(std::move(refreshed));
    }));
}

void RemoteTasks::run_queued() {
    while (running_count_ < running_count_max_ && !queue_.empty()) {
        ++running_count_;
        runtime_.executor.post(gate_.wrap([this, id = queue_.front()] { step(id); }));
        queue_.pop_front();
    }
}

// Lets the replica know what the store has, and returns it. Returns nullptr if it has no log or is
// truncating it: its epochs then still describe records that are about to be replaced. A copy of
// those would match, and retention would delete their successors without a copy.
// `Replica::set_copies` asserts it.
Replica* RemoteTasks::report_copies(const PartitionId& id) {
    Replica* const replica = replicas_.find(id);
    if (replica == nullptr || replica->state() == nullptr || replica->has_failed() ||
        replica->state()->is_truncating)
        return nullptr;
    if (replica->settings().is_tiered)
        replica->set_copies(*metadata_.log_of(id).chain(replica->lineage(), rule_));
    return replica;
}

// Each path ends in end_step() or wait_for_throttle(), now or in a callback.
void RemoteTasks::step(const PartitionId& id) {
    Task& task = tasks_.at(id);
    Replica* const replica = report_copies(id);
    const bool leads = replica != nullptr && replica->is_leader();
    if (replica != nullptr && replica->settings().is_tiered) {
        task.disabled_at.reset();
        if (leads && lead(*replica, task)) return;
    } else if (leads && !task.disabled_at) {
        task.disabled_at = runtime_.clock.wall();
    }
    if (task.given_up) return withdraw(id, then_continue(id, "give up a copy"));
    // Only the leader deletes, because a follower would take the leader's running upload for an
    // abandoned one, and abort it. A deleted topic has no leader, and no upload that matters. After
    // a failure, deleting pauses for this round, so that it cannot keep the copies from their turn.
    const bool may_delete = (leads || task.is_topic_deleted) && !task.has_failed_deleting;
    if (const RemoteSegment* const segment = may_delete ? next_to_delete(id, task) : nullptr) {
        check_deletable(id, task, *segment);
        return delete_segment(*segment, [this, id](const Expected<void, IoError>& deleted) {
            tasks_.at(id).has_failed_deleting = !deleted;
            if (!deleted) warn(id, "delete a remote segment", deleted.error());
            end_step(id, true);
        });
    }
    const bool may_copy =
        leads && replica->settings().is_tiered && !replica->settings().is_copy_disabled;
    if (may_copy && copy_next(*replica, *metadata_.log_of(id).chain(replica->lineage(), rule_)))
        return;
    if (may_delete) task.is_topic_deleted = false;
    end_step(id, false);
}

// Moves the log start. Returns true if it has begun a step that must come first.
//
// The log start of a replica can be too low: it was saved before a crash, or the former leader has
// deleted segments. It then moves to the first segment that exists. But a segment may also be
// missing because its metadata has not been read yet. If a new leader moved the log start past it,
// the next step would delete it. So the leader first proves that it has read everything. The
// property `tiers-complete` checks it.
bool RemoteTasks::lead(Replica& replica, Task& task) {
    const storage::PartitionLog& log = replica.log();
    // This planted mistake gives up all records that are only in the store (KAFKA-15351).
    if (rule_ == TieringRule::forgets_start && replica.state()->epoch_start >= log.local_start())
        replica.advance_log_start(log.local_start());
    const ChainPtr chain = metadata_.log_of(replica.id()).chain(replica.lineage(), rule_);
    const Offset first = chain->spans.empty()
                             ? log.local_start()
                             : std::min(chain->spans.front().from, log.local_start());
    const bool has_gap =
        chain->covered_from(log.log_start()) < log.local_start() && !task.keeps_log_start;
    const bool is_proven = std::exchange(task.empty_below, std::nullopt) >= first &&
                           task.proven_load == metadata_.load_count();
    if (has_gap && !is_proven) {
        prove_empty_below(replica, first);
        return true;
    }
    if (has_gap && first > log.log_start()) {
        trace::log(
            runtime_.trace,
            trace::LogLevel::info,
            "tiered",
            fmt::format(
                "{}: the log start moves from {} to {}, because the store has no earlier segment",
                storage::partition_directory_name(replica.name()),
                log.log_start(),
                first));
        replica.advance_log_start(first);
    }
    apply_retention(replica, *chain);
    return false;
}

// Writes a record that has no effect. When it is read back, so are all that were committed before.
void RemoteTasks::prove_empty_below(const Replica& replica, Offset first) {
    const PartitionId id = replica.id();
    const RemoteSegmentId no_segment{{replica.name().topic, id.topic, id.index}, {}};
    tasks_.at(id).proven_load = metadata_.load_count();
    auto read = [this, id, no_segment, first](Expected<void, IoError> written) {
        if (written) return look_for_unlisted(no_segment.partition, first);
        then_continue(id, "read the metadata of the store")(std::move(written));
    };
    metadata_.append(update_of(no_segment, RemoteState::deleted), gate_.wrap(read));
}

// Suppose that __remote_log_metadata is deleted, or its disks are lost. All segments then seem to
// be gone, and a log start that passed them could never return when the metadata is rebuilt.
void RemoteTasks::look_for_unlisted(const RemoteSegmentId::Partition& partition, Offset first) {
    auto listed = [this, partition, first](const Expected<runtime::ObjectNames, IoError>& names) {
        const PartitionId id{partition.id, partition.partition};
        if (names) return judge_stored(id, stored_segments(partition, *names), first);
        tasks_.at(id).keeps_log_start = true;
        warn(id, "list the store", names.error());
        end_step(id, true);
    };
    runtime_.store->list(object_folder(partition), gate_.wrap(listed));
}

// `stored` are the segments of which the store has all objects.
void RemoteTasks::judge_stored(const PartitionId& id,
                               const std::vector<RemoteSegment>& stored,
                               Offset first) {
    Task& task = tasks_.at(id);
    const Replica* const replica = report_copies(id);
    if (replica == nullptr || !replica->is_leader() || task.proven_load != metadata_.load_count())
        return end_step(id, true);
    RemoteLog& remote = metadata_.log_of(id);
    const ChainPtr chain = remote.chain(replica->lineage(), rule_);
    bool has_unlisted = false;
    for (const RemoteSegment& one : stored) {
        const auto known = remote.segments().find(one.id.id);
        if (known == remote.segments().end()) {
            has_unlisted |= one.base < replica->log().local_start() &&
                            chain->covered_from(one.base) == one.base;
        } else if (may_be_only_copy(known->second, *replica, remote, rule_)) {
            return metadata_.append(update_of(one.id, RemoteState::copied),
                                    gate_.wrap(then_continue(id, "finish a copy")));
        }
    }
    if (has_unlisted) {
        runtime::count(runtime_, runtime::Counter::unlisted_segments);
        warn(id,
             "serve its oldest records",
             {.subject = std::string(remote_log_metadata_topic),
              .detail = "it lacks segments that the store has; run glasslog storage rebuild"});
    }
    // The log start cannot skip a hole between two segments.
    task.keeps_log_start = has_unlisted || first <= replica->log().log_start();
    if (!task.keeps_log_start) task.empty_below = first;
    end_step(id, true);
}

// Also deletes records that were never copied, so a store that is down does not fill the disks for
// longer than retention.ms.
void RemoteTasks::apply_retention(Replica& replica, const Chain& chain) {
    const State& state = *replica.state();
    const std::vector<storage::SegmentSummary> local = replica.log().segments();
    std::vector<storage::SegmentSummary> all = chain.with_local(local);
    for (storage::SegmentSummary& segment : all) {
        const bool is_on_both =
            segment.base >= local.front().base && segment.end <= chain.whole_end;
        // This planted mistake counts a copied segment on both tiers, and so deletes too early.
        if (is_on_both && rule_ == TieringRule::counts_twice) segment.size_bytes *= 2;
    }
    const std::size_t count =
        storage::judge_retention(total_retention(replica.settings()),
                                 all,
                                 {retention_time_, state.log_start, state.high_watermark})
            .count();
    // Retention only moves the log start. The objects go in later steps, so that this leader never
    // offers an offset whose segment it has deleted. `check_deletable` asserts it.
    if (count > 0) replica.advance_log_start(all[count - 1].end);
}

// Selects the oldest segment first. If a crash left a hole instead, a leader with an older log
// start would offer the records before it, and consumers would get stuck at the hole.
// `check_deletable` asserts it.
const RemoteSegment* RemoteTasks::next_to_delete(const PartitionId& id, const Task& task) {
    const auto is_due = [&](const RemoteSegment& segment) {
        // A topic that is created again has another id, so nothing can need these segments.
        if (task.is_topic_deleted) return true;
        const State& state = *replicas_.find(id)->state();
        // A later epoch shows that this broker is deposed. Suppose that A has a log start of 20 and
        // is cut off. B is elected uncleanly with ten records, appends 10 to 19, copies them and
        // deletes its local segment. By its own log start, A would delete their only copy.
        // `check_deletable` asserts it.
        if (is_from_later_leader(segment, state)) {
            trace::mark(runtime_.trace, trace::Mark::copy_of_later_leader);
            return false;
        }
        if (may_be_only_copy(segment, *replicas_.find(id), metadata_.log_of(id), rule_))
            return false;
        // Three kinds of segment are due:
        // - It is `copying` or `deleting`, so no replica relies on it. A partition takes one step
        //   at a time, so this task is not uploading it. If another broker still is, the order of
        //   their records decides (delete_segment).
        // - It lies wholly below the log start, where no read can begin.
        // - Tiering was turned off, and the copy began before this leader saw that. A later copy
        //   shows that tiering is on again, and replicas may have deleted their local segments for
        //   it. This compares the wall clocks of two brokers, so it is only as exact as they are.
        return segment.state != RemoteState::copied || segment.end() <= state.log_start ||
               (task.disabled_at && segment.event_timestamp <= task.disabled_at->milliseconds());
    };
    const RemoteSegment* oldest = nullptr;
    for (const auto& [key, segment] : metadata_.log_of(id).segments()) {
        if ((oldest == nullptr || segment.last < oldest->last) && is_due(segment))
            oldest = &segment;
    }
    return oldest;
}

void RemoteTasks::check_deletable(const PartitionId& id,
                                  const Task& task,
                                  const RemoteSegment& segment) {
    if (task.is_topic_deleted) return;
    const State& state = *replicas_.find(id)->state();
    for (const RemoteSegment::Epoch& one : segment.epochs)
        CHECK(one.epoch <= state.leader_epoch, "a deposed leader would delete a segment");
    if (segment.state != RemoteState::copied || task.disabled_at) return;
    CHECK(segment.end() <= state.log_start, "the segment at {} is still needed", segment.base);
    for (const auto& [key, other] : metadata_.log_of(id).segments())
        CHECK(other.last >= segment.last || is_from_later_leader(other, state),
              "the deletion would leave a hole");
}

// After an error, the partition waits for the next round.
RemoteTasks::Done RemoteTasks::then_continue(const PartitionId& id, const char* action) {
    return [this, id, action](const Expected<void, IoError>& outcome) {
        if (!outcome) warn(id, action, outcome.error());
        end_step(id, outcome.has_value());
    };
}

void RemoteTasks::warn(const PartitionId& id, const char* action, const IoError& error) {
    const Instant now = runtime_.clock.now();
    // An error about a topic is not the store's. Each restart of a broker causes some.
    const metadata::Topic* const topic = replicas_.image()->find_topic(id.topic);
    if (error.subject != remote_log_metadata_topic &&
        (topic == nullptr || error.subject != topic->name))
        runtime::count(runtime_, runtime::Counter::remote_task_errors);
    if (now < tasks_.at(id).quiet_until) return;
    tasks_.at(id).quiet_until = now + task_warning_interval;
    const Replica* const replica = replicas_.find(id);
    trace::log(runtime_.trace,
               trace::LogLevel::warning,
               "tiered",
               fmt::format("{}-{}: cannot {}: {}; retrying in {} ms",
                           replica == nullptr ? id.topic.text() : replica->name().topic,
                           id.index,
                           action,
                           error.text(),
                           interval_.milliseconds()));
}

void RemoteTasks::end_step(const PartitionId& id, bool has_more) {
    --running_count_;
    tasks_.at(id).is_active = has_more;
    if (has_more) queue_.push_back(id);
    run_queued();
}

}  // namespace glasslog::replication
