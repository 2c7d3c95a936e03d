#include "core/replication/fetch/idle_watches.hpp"

#include "core/replication/replica.hpp"

#include <utility>

namespace glasslog::replication {

IdleWatches::Visible IdleWatches::Visible::of(const Replica& replica) {
    const State* const state = replica.state();
    if (state == nullptr) return {};
    return {state->high_watermark,
            state->log_start,
            state->leader_epoch,
            state->leader,
            state->role != Role::none && !replica.has_failed()};
}

// The read is repeated here. A record that was committed since the consumer's read would otherwise
// stay hidden until the next one. The property `fetch-matches-log` checks it.
void IdleWatches::watch(ReactorId watcher, const IdlePartition& idle, Replica* replica) {
    const PartitionRead& read = idle.read;
    if (replica == nullptr || !replica->is_open()) return report(read.partition, {watcher});
    const FetchReply reply = replica->fetch({.offset = read.offset,
                                             .current_leader_epoch = read.current_leader_epoch,
                                             .last_fetched_epoch = read.last_fetched_epoch,
                                             .reader = idle.reader});
    const bool is_same = reply.error == WireError::none && !reply.diverging &&
                         reply.high_watermark == read.offset && reply.log_start == idle.log_start;
    if (!is_same) return report(read.partition, {watcher});
    const auto [at, is_new] = watched_.try_emplace(read.partition, Watched{Visible::of(*replica)});
    at->second.watchers.insert(watcher);
}

void IdleWatches::review(const Replica& replica) {
    const auto at = watched_.find(replica.id());
    if (at == watched_.end() || at->second.visible == Visible::of(replica)) return;
    report(at->first, at->second.watchers);
    watched_.erase(at);
}

void IdleWatches::wake_all() {
    for (const auto& [partition, watched] : std::exchange(watched_, {}))
        report(partition, watched.watchers);
}

// The replica may be in the middle of a step, and an election changes many partitions in one task.
void IdleWatches::report(const PartitionId& partition, const std::set<ReactorId>& watchers) {
    if (changed_.empty()) {
        executor_.post(gate_.wrap([this] {
            for (auto& [watcher, partitions] : std::exchange(changed_, {}))
                wake_(watcher, std::move(partitions));
        }));
    }
    for (const ReactorId watcher : watchers)
        changed_[watcher].push_back(partition);
}

}  // namespace glasslog::replication
