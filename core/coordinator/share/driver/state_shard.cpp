#include "core/coordinator/share/driver/state_shard.hpp"

#include "core/base/check.hpp"
#include "core/trace/limits.hpp"

namespace glasslog::coordinator::share {

shard::ShardOptions StateShard::shard_options(const Surroundings& surroundings) {
    return {.commit_timeout = surroundings.options.share.state.write_timeout};
}

StateShard::StateShard(const Surroundings& surroundings)
    : surroundings_(surroundings),
      coordinator_({surroundings.options.share.state.updates_per_snapshot,
                    surroundings.options.memory_bytes_max}) {}

Expected<void, DecodeError> StateShard::load(const protocol::BatchView& batch) {
    return coordinator_.replay(batch, batch.base_offset());
}

StateShard::Decision StateShard::handle(const Request& request,
                                        Token token,
                                        Instant /*now*/,
                                        Offset log_end) const {
    auto [result, batches] =
        coordinator_.handle(request,
                            {surroundings_.runtime.clock.wall(), *surroundings_.image, log_end});
    if (result.error == protocol::WireError::coordinator_not_available)
        trace::note_hit(surroundings_.runtime, trace::Limit::share_state, request.key.group);
    Decision decision{.replies = {{token, std::move(result)}}};
    for (Bytes& batch : batches)
        decision.batches.push_back({std::move(batch)});
    return decision;
}

void StateShard::replay(const Batch& batch, const shard::Appended& appended) {
    const auto replayed =
        coordinator_.replay(*protocol::BatchView::read(batch.bytes.view()), appended.base);
    CHECK(replayed.has_value());
    trace::note_use(surroundings_.runtime,
                    trace::Limit::share_state,
                    {coordinator_.state().memory_bytes, surroundings_.options.memory_bytes_max});
}

StateResult StateShard::refuse(const Request& /*request*/, shard::Refusal why) {
    using protocol::WireError;
    if (why == shard::Refusal::not_leader || why == shard::Refusal::stopping)
        return {WireError::not_coordinator};
    if (why == shard::Refusal::too_large) return {WireError::unknown_server_error};
    return {why == shard::Refusal::loading ? WireError::coordinator_load_in_progress
                                           : WireError::coordinator_not_available};
}

}  // namespace glasslog::coordinator::share
