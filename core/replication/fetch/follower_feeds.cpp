#include "core/replication/fetch/follower_feeds.hpp"

#include "core/base/check.hpp"
#include "core/replication/fetch/fetched_batches.hpp"
#include "core/replication/partition/isr.hpp"

#include <algorithm>
#include <optional>
#include <utility>

namespace glasslog::replication {

namespace {

// A follower waits this long for a new high watermark when there are no new records.
constexpr Duration quiet_wait = Duration::milliseconds(10);
constexpr Duration rejoin_interval = Duration::seconds(1);

bool is_news(const ReadResult& result) {
    return result.error != WireError::none || result.diverging || !result.records.empty();
}

// Returns a result without records, unless the replica does not lead in the follower's epoch.
std::optional<ReadResult> present_offsets(const Replica* replica, LeaderEpoch epoch) {
    const State* const state = replica == nullptr ? nullptr : replica->state();
    if (state == nullptr || state->role != Role::leader || state->leader_epoch != epoch)
        return std::nullopt;
    return ReadResult{.high_watermark = state->high_watermark,
                      .last_stable_offset = state->last_stable_offset(),
                      .log_start = state->log_start,
                      .leader_epoch = state->leader_epoch};
}

}  // namespace

FollowerFeeds::FollowerFeeds(const runtime::Runtime& runtime,
                             NodeId self,
                             FetchJoin& fetches,
                             Throttle& throttle,
                             UniqueFunction<Replica*(const PartitionId&)> find)
    : runtime_(runtime),
      self_(self),
      fetches_(fetches),
      throttle_(throttle),
      find_(std::move(find)) {}

void FollowerFeeds::start(FeedRequest request, Answer<std::vector<FeedResult>> done) {
    const FeedId id = request.feed;
    if (request.is_first) close(id);
    Feed& feed = feeds_[id];
    CHECK(!feed.done, "a connection has one Fetch at a time");
    feed.follower = request.follower;
    feed.max_bytes = request.max_bytes;
    feed.min_bytes = std::min<std::int64_t>(request.min_bytes, request.max_bytes / 2);
    feed.done = std::move(done);
    feed.is_over = request.max_wait <= Duration();
    feed.wants_all = request.is_first;
    for (const PartitionId& partition : request.forgotten)
        forget(id, feed, partition);
    for (const PartitionRead& read : request.reads)
        set_position(id, feed, read);
    repeat_outside_isr(feed);
    if (!feed.is_over) {
        feed.deadline = runtime_.executor.at(runtime_.clock.now() + request.max_wait,
                                             gate_.wrap([this, id] { interrupt(id); }));
    }
    serve_soon(id);
}

void FollowerFeeds::set_position(FeedId id, Feed& feed, const PartitionRead& read) {
    const auto [at, is_new] = feed.entries.try_emplace(read.partition);
    if (is_new) {
        readers_[read.partition].push_back(id);
        feed.outside.insert(read.partition);
    }
    Entry& entry = at->second;
    // The follower ignores responses to its earlier positions, whether it has moved forwards or
    // backwards. An idle partition would never repeat the high watermark that it has missed.
    entry.high_watermark = no_offset;
    entry.log_start = std::min(entry.log_start, read.log_start);
    entry.read = read;
    entry.is_compared = false;
    make_due(feed, read.partition, entry);
}

// Only a read lets a follower join the ISR. If it could not join then, and the partition gets no
// new records, its position never changes, and the read must be repeated here. That confirms the
// position again, which is safe: the feed ends with the connection of the follower's process, and
// the position names its leader epoch, so that it is refused after an election.
void FollowerFeeds::repeat_outside_isr(Feed& feed) {
    const Instant now = runtime_.clock.now();
    if (now < feed.rejoin_at) return;
    feed.rejoin_at = now + rejoin_interval;
    std::erase_if(feed.outside, [&](const PartitionId& id) {
        const Replica* const replica = find_(id);
        const State* const state = replica == nullptr ? nullptr : replica->state();
        return state == nullptr || is_member(state->isr, feed.follower.node);
    });
    for (const PartitionId& id : feed.outside)
        make_due(feed, id, feed.entries.at(id));
}

void FollowerFeeds::check_isr(const Replica& replica) {
    const auto readers = readers_.find(replica.id());
    if (readers == readers_.end()) return;
    for (const FeedId id : readers->second) {
        Feed& feed = feeds_.at(id);
        if (!is_member(replica.state()->isr, feed.follower.node)) feed.outside.insert(replica.id());
    }
}

void FollowerFeeds::interrupt(FeedId id) {
    const auto at = feeds_.find(id);
    if (at == feeds_.end() || !at->second.done) return;
    at->second.is_over = true;
    serve_soon(id);
}

void FollowerFeeds::interrupt_all() {
    for (const auto& [id, feed] : feeds_)
        interrupt(id);
}

void FollowerFeeds::close(FeedId id) {
    const auto at = feeds_.find(id);
    if (at == feeds_.end()) return;
    while (!at->second.entries.empty()) {
        const PartitionId partition = at->second.entries.begin()->first;
        forget(id, at->second, partition);
    }
    // The broker keeps the request until it is answered.
    if (at->second.done) std::exchange(at->second.done, {})({});
    feeds_.erase(at);
}

void FollowerFeeds::forget(FeedId id, Feed& feed, const PartitionId& partition) {
    if (feed.entries.erase(partition) == 0) return;
    feed.quiet.erase(partition);
    feed.outside.erase(partition);
    feed.held.erase(partition);
    const auto readers = readers_.find(partition);
    std::erase(readers->second, id);
    if (readers->second.empty()) readers_.erase(readers);
}

// ------------------------------------------------------------------------------------- new records

void FollowerFeeds::on_readable(const Replica& replica) {
    const auto readers = readers_.find(replica.id());
    if (readers == readers_.end()) return;
    const State& state = *replica.state();
    for (const FeedId id : readers->second) {
        Feed& feed = feeds_.at(id);
        Entry& entry = feed.entries.at(replica.id());
        const bool must_read = state.role != Role::leader || state.is_failed ||
                               state.leader_epoch != entry.read.current_leader_epoch ||
                               copyable_end(state) > entry.read.offset;
        if (must_read) {
            make_due(feed, replica.id(), entry);
            if (feed.done) serve_soon(id);
        } else {
            feed.quiet.insert(replica.id());
            wait_quietly(id, feed);
        }
    }
}

void FollowerFeeds::wait_quietly(FeedId id, Feed& feed) {
    if (feed.min_bytes > 1) return;  // the follower prefers fewer responses
    if (feed.quiet.empty() || !feed.done || feed.quiet_timer.is_armed()) return;
    feed.quiet_timer = runtime_.executor.at(runtime_.clock.now() + quiet_wait,
                                            gate_.wrap([this, id] { interrupt(id); }));
}

void FollowerFeeds::make_due(Feed& feed, const PartitionId& id, Entry& entry) {
    if (std::exchange(entry.is_due, true)) return;
    feed.due.push_back(id);
}

// --------------------------------------------------------------------------------------- responses

// The feed is served in a later task, because a replica may be in the middle of a step.
void FollowerFeeds::serve_soon(FeedId id) {
    if (!to_serve_.insert(id).second) return;
    runtime_.executor.post(gate_.wrap([this, id] {
        to_serve_.erase(id);
        serve(id);
    }));
}

void FollowerFeeds::serve(FeedId id) {
    const auto at = feeds_.find(id);
    if (at == feeds_.end()) return;
    Feed& feed = at->second;
    if (!feed.done || feed.is_reading) return;
    if (feed.is_over || (!feed.held.empty() && can_read_due(feed))) release_held(feed);
    if (!feed.due.empty()) return read_due(id, feed);
    if (feed.is_over) return answer(feed);
    wait_quietly(id, feed);
}

// True if the partition is throttled, and the follower is not in sync.
bool FollowerFeeds::is_slowed(const Feed& feed, const PartitionId& id) {
    const Replica* const replica = find_(id);
    const State* const state = replica == nullptr ? nullptr : replica->state();
    if (state == nullptr || is_member(state->isr, feed.follower.node)) return false;
    return is_throttled(replica->settings().leader_throttled_replicas, id.index, state->leader);
}

// A throttled partition stays due. If that counted, the held ones would be read without a pause.
bool FollowerFeeds::can_read_due(const Feed& feed) {
    const Instant now = runtime_.clock.now();
    const bool is_free = throttle_.free_at(now) <= now;
    return std::ranges::any_of(feed.due, [&](const PartitionId& id) {
        return is_free || !is_slowed(feed, id);
    });
}

void FollowerFeeds::read_due(FeedId id, Feed& feed) {
    const Instant now = runtime_.clock.now();
    const Instant free_at = throttle_.free_at(now);
    std::vector<PartitionId> partitions;
    FetchRequest request{.reader = feed.follower, .max_bytes = feed.max_bytes};
    for (const PartitionId& partition : std::exchange(feed.due, {})) {
        const auto entry = feed.entries.find(partition);
        if (entry == feed.entries.end()) continue;
        if (free_at > now && is_slowed(feed, partition)) {
            feed.due.push_back(partition);
            continue;
        }
        entry->second.is_due = false;
        request.partitions.push_back(entry->second.read);
        partitions.push_back(partition);
    }
    if (!feed.due.empty() && !feed.throttle_timer.is_armed()) {
        feed.throttle_timer = runtime_.executor.at(free_at, gate_.wrap([this, id] {
            const auto slowed = feeds_.find(id);
            if (slowed == feeds_.end()) return;
            slowed->second.throttle_timer.cancel();
            serve_soon(id);
        }));
    }
    if (partitions.empty()) {
        if (feed.is_over) answer(feed);
        return;
    }
    feed.is_reading = true;
    fetches_.start(
        std::move(request),
        gate_.wrap([this, id, partitions = std::move(partitions)](std::vector<ReadResult> results) {
            take(id, partitions, std::move(results));
        }));
}

void FollowerFeeds::take(FeedId id,
                         const std::vector<PartitionId>& read,
                         std::vector<ReadResult> results) {
    const auto at = feeds_.find(id);
    if (at == feeds_.end() || !at->second.is_reading) return;
    Feed& feed = at->second;
    feed.is_reading = false;
    if (should_hold(feed, results)) {
        for (const PartitionId& partition : read) {
            if (feed.entries.contains(partition)) feed.held.insert(partition);
        }
        return serve(id);
    }
    std::vector<PartitionId> without_room;
    for (std::size_t i = 0; i < read.size(); ++i) {
        const auto entry = feed.entries.find(read[i]);
        if (entry == feed.entries.end()) continue;
        if (!is_news(results[i]) && results[i].seen.upto > entry->second.read.offset)
            without_room.push_back(read[i]);
        keep(feed, read[i], std::move(results[i]));
        if (feed.follower.node == self_) forget(id, feed, read[i]);
    }
    if (feed.results.empty()) return serve(id);
    put_first(feed, without_room);
    answer(feed);
}

// True if the results are fewer bytes than replica.fetch.min.bytes, and waiting can add to them.
bool FollowerFeeds::should_hold(const Feed& feed, const std::vector<ReadResult>& results) const {
    if (feed.min_bytes <= 1 || feed.is_over || feed.wants_all) return false;
    std::int64_t bytes = 0;
    for (const ReadResult& result : results) {
        if (result.error != WireError::none || result.diverging) return false;
        if (next_fetch_offset(result.records, result.seen.upto) < result.seen.upto) return false;
        bytes += static_cast<std::int64_t>(result.records.size());
    }
    return bytes > 0 && bytes < feed.min_bytes;
}

void FollowerFeeds::release_held(Feed& feed) {
    for (const PartitionId& id : std::exchange(feed.held, {}))
        make_due(feed, id, feed.entries.at(id));
}

// Only the first partition of a response can exceed the limits, so each must get its turn.
void FollowerFeeds::put_first(Feed& feed, const std::vector<PartitionId>& partitions) {
    const std::set<PartitionId> moved(partitions.begin(), partitions.end());
    std::erase_if(feed.due, [&](const PartitionId& id) { return moved.contains(id); });
    feed.due.insert(feed.due.begin(), partitions.begin(), partitions.end());
    for (const PartitionId& id : partitions)
        feed.entries.at(id).is_due = true;
}

// Adds the result to the response if it has news. Another high watermark alone can wait a little.
void FollowerFeeds::keep(Feed& feed, const PartitionId& id, ReadResult result) {
    Entry& entry = feed.entries.at(id);
    entry.is_compared = result.error == WireError::none && !result.diverging;
    const bool has_news = is_news(result) || feed.wants_all;
    if (!has_news) {
        feed.quiet.insert(id);
        return;
    }
    feed.quiet.erase(id);
    // The read itself may have raised the high watermark. Without records, the follower keeps its
    // position and causes no further read, so it would not learn of that until the next append.
    if (!is_news(result)) {
        if (auto present = present_offsets(find_(id), entry.read.current_leader_epoch))
            result = *std::move(present);
    }
    if (!result.records.empty() && is_slowed(feed, id))
        throttle_.add(runtime_.clock.now(), result.records.size());
    entry.high_watermark = result.high_watermark;
    entry.log_start = result.log_start;
    feed.results.push_back({id, std::move(result)});
}

void FollowerFeeds::answer(Feed& feed) {
    for (const PartitionId& id : std::exchange(feed.quiet, {})) {
        Entry& entry = feed.entries.at(id);
        // A follower gets a high watermark only after its log was compared in this epoch. If it has
        // offset 9 from a deposed leader, a high watermark of 10 would commit the wrong record
        // there. The property `committed-records-same` checks it.
        auto present = present_offsets(find_(id), entry.read.current_leader_epoch);
        if (!present || !entry.is_compared) continue;
        const bool is_same = present->high_watermark == entry.high_watermark &&
                             present->log_start == entry.log_start;
        if (is_same) continue;
        entry.high_watermark = present->high_watermark;
        entry.log_start = present->log_start;
        feed.results.push_back({id, *std::move(present)});
    }
    feed.deadline.cancel();
    feed.quiet_timer.cancel();
    feed.wants_all = false;
    auto done = std::exchange(feed.done, {});
    done(std::exchange(feed.results, {}));
}

}  // namespace glasslog::replication
