#include "core/replication/shard_log.hpp"

#include "core/replication/replica.hpp"

namespace glasslog::replication {

namespace {

shard::Refusal refusal_of(WireError error) {
    switch (error) {
        case WireError::not_leader_or_follower:
            return shard::Refusal::not_leader;
        case WireError::message_too_large:
        case WireError::record_list_too_large:
            return shard::Refusal::too_large;
        case WireError::request_timed_out:
            return shard::Refusal::overloaded;
        default:
            return shard::Refusal::log_unavailable;
    }
}

}  // namespace

Expected<shard::Appended, shard::Refusal> ShardLog::propose(const ShardBatch& batch) {
    Replica* const replica = find_(partition_);
    if (replica == nullptr || !replica->is_open()) return Unexpected{shard::Refusal::not_leader};
    const Expected<Offset, WireError> base = replica->propose(batch.bytes);
    if (!base) return Unexpected{refusal_of(base.error())};
    return shard::Appended{*base, replica->leader_epoch()};
}

Offset ShardLog::end() const {
    const Replica* const replica = find_(partition_);
    return replica == nullptr || replica->state() == nullptr ? Offset(0)
                                                             : replica->state()->log_end;
}

// A follower knows the leader epoch, too. If it returned it, a deposed coordinator would go on
// answering from its outdated state.
std::optional<LeaderEpoch> ShardLog::leader_epoch() const {
    const Replica* const replica = find_(partition_);
    const State* const state = replica == nullptr ? nullptr : replica->state();
    const bool leads = state != nullptr && state->role == Role::leader && !state->is_failed;
    return leads ? std::optional(state->leader_epoch) : std::nullopt;
}

void ShardListeners::listen(const PartitionId& id, ShardLogListener* listener) {
    shards_.erase(id);
    if (listener != nullptr) shards_[id].listener = listener;
}

void ShardListeners::report(const PartitionId& id, const State& state) {
    const auto at = shards_.find(id);
    if (at == shards_.end()) return;
    News& news = at->second;
    const bool leads = state.role == Role::leader;
    const auto epoch = leads ? std::optional(state.leader_epoch) : std::nullopt;
    // A resignation is reported before the high watermark. Suppose that a reply waits for offset 7,
    // and this replica becomes a follower, replaces that record and learns that 7 is committed. The
    // coordinator must have refused the reply by then (Shard::unload), or it would report success
    // for a record that is gone.
    if (std::exchange(news.leads, epoch) != epoch) {
        notify(id, [leads, latest = state.leader_epoch](ShardLogListener& shard) {
            leads ? shard.on_leader(latest) : shard.on_resigned(latest);
        });
    }
    if (std::exchange(news.committed, state.high_watermark) == state.high_watermark) return;
    notify(id, [end = state.high_watermark](ShardLogListener& shard) { shard.on_committed(end); });
}

void ShardListeners::report_closed(const PartitionId& id) {
    if (shards_.contains(id)) notify(id, [](ShardLogListener& shard) { shard.on_closed(); });
}

// The call is dropped if the listener has been replaced or removed meanwhile.
void ShardListeners::notify(const PartitionId& id, UniqueFunction<void(ShardLogListener&)> call) {
    executor_.post(gate_.wrap(
        [this, id, listener = shards_.at(id).listener, call = std::move(call)]() mutable {
            const auto at = shards_.find(id);
            if (at != shards_.end() && at->second.listener == listener) call(*listener);
        }));
}

}  // namespace glasslog::replication
