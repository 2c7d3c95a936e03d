#include "core/coordinator/group/driver/group_shard.hpp"

#include "core/coordinator/group/machine/log_format.hpp"
#include "core/trace/limits.hpp"
#include "core/trace/log.hpp"

#include <utility>

namespace glasslog::coordinator {
namespace {

// Frees the memory of a request of this type. An assignment would keep the buffers of strings.
template <typename Body>
void empty_if(Request& request) {
    if (std::holds_alternative<Body>(request.body)) std::exchange(request, {.body = Body{}});
}

// Clients choose these texts and their length, so they are cut.
std::string_view for_log(std::string_view text) {
    return text.substr(0, 300);
}

std::optional<std::string> log_line_of(const GroupEvent& event) {
    if (const auto* joined = std::get_if<trace::kinds::MemberJoined>(&event)) {
        return fmt::format("member {:?} of client {:?} joined group {:?}",
                           for_log(joined->member),
                           for_log(joined->client),
                           for_log(joined->group));
    }
    if (const auto* removed = std::get_if<trace::kinds::MemberRemoved>(&event)) {
        return fmt::format("removed member {:?} from group {:?}: {}",
                           for_log(removed->member),
                           for_log(removed->group),
                           for_log(removed->reason));
    }
    const auto* changed = std::get_if<trace::kinds::GroupChanged>(&event);
    if (changed == nullptr) return std::nullopt;
    return fmt::format("group {:?} is {} (generation {}, members: {}){}{}",
                       for_log(changed->group),
                       changed->state,
                       changed->generation,
                       changed->members,
                       changed->reason.empty() ? "" : ": ",
                       for_log(changed->reason));
}

}  // namespace

shard::ShardOptions GroupShard::shard_options(const Surroundings& surroundings) {
    return {.waiting_requests_max = 100'000,
            .commit_timeout = surroundings.options.offsets.commit_timeout};
}

GroupShard::GroupShard(Surroundings& surroundings)
    : surroundings_(surroundings), coordinator_(surroundings.options) {}

void GroupShard::end_load(Offset) {
    const Instant now = surroundings_.runtime.clock.now();
    coordinator_.load_share_epoch(loaded_.share_epoch());
    for (auto& [id, stored] : std::exchange(loaded_, {}).take_groups()) {
        events_ = coordinator_.load(id, std::move(stored), context(now)).events;
        emit_events();
    }
}

GroupShard::Decision GroupShard::begin(Instant) {
    return {.wake_at = coordinator_.wake_at()};
}

GroupShard::Decision GroupShard::handle(Request& request, Token token, Instant now, Offset) {
    Context input = context(now);
    if (may_need_member_id(request))
        input.random = surroundings_.runtime.random.draw_uuid("uuid", "member");
    Outcome outcome = coordinator_.handle(request, token, input);
    if (outcome.has_hit_limit)
        trace::note_hit(surroundings_.runtime, trace::Limit::group_memory, request.client.tenant);
    empty_if<protocol::JoinGroupRequest>(request);
    empty_if<protocol::SyncGroupRequest>(request);
    if (const auto* commit = std::get_if<CommitInTransaction>(&request.body))
        return decide(std::move(outcome), input, {commit->producer_id, commit->producer_epoch});
    Decision decision = decide(std::move(outcome), input);
    if (const auto* marker = std::get_if<CompleteOffsets>(&request.body)) {
        marker_ = *marker;
        decision.batches.push_back(
            {replication::marker_batch({marker->producer_id, marker->producer_epoch, marker->end},
                                       input.wall)});
    }
    return decision;
}

GroupShard::Decision GroupShard::on_timer(Instant now, Offset) {
    const Context input = context(now);
    return decide(coordinator_.on_timer(input), input);
}

// A marker takes effect only here, when the log has accepted it, because it changes many groups and
// roll_back() can undo only one. If it were applied first and then refused, clients would read
// offsets as committed that the next coordinator loads as pending.
void GroupShard::replay(const Batch&, const shard::Appended&) {
    if (const auto marker = std::exchange(marker_, std::nullopt))
        events_ = coordinator_.complete(*marker, context(surroundings_.runtime.clock.now())).events;
    emit_events();
}

GroupShard::Decision GroupShard::roll_back(Instant now) {
    if (std::exchange(marker_, std::nullopt)) return {.wake_at = coordinator_.wake_at()};
    const Context input = context(now);
    return decide(coordinator_.roll_back(input, std::move(events_)), input);
}

// Clients search for the coordinator again after NOT_COORDINATOR and COORDINATOR_NOT_AVAILABLE.
Response GroupShard::refuse(const Request& request, shard::Refusal why) {
    switch (why) {
        case shard::Refusal::not_leader:
        case shard::Refusal::stopping:
            return Failure{WireError::not_coordinator};
        case shard::Refusal::overloaded:
            // A classic member gets no error while its coordinator loads, because no session can
            // end then. Here one can, and the member would keep partitions that others have.
            if (std::holds_alternative<protocol::HeartbeatRequest>(request.body))
                return Failure{WireError::coordinator_not_available};
            [[fallthrough]];
        case shard::Refusal::loading:
            return Failure{WireError::coordinator_load_in_progress};
        case shard::Refusal::log_unavailable:
        case shard::Refusal::timed_out:
            return Failure{WireError::coordinator_not_available};
        case shard::Refusal::too_large:
            break;
    }
    if (std::holds_alternative<protocol::OffsetCommitRequest>(request.body) ||
        std::holds_alternative<CommitInTransaction>(request.body))
        return Failure{WireError::invalid_commit_offset_size};
    return Failure{WireError::unknown_server_error,
                   "The records of the group exceed max.message.bytes of __consumer_offsets."};
}

Context GroupShard::context(Instant now) {
    return {.now = now,
            .wall = surroundings_.wall_clock.read(now, surroundings_.runtime.clock.wall()).time,
            .image = *surroundings_.image,
            .topics_version = surroundings_.topics_version,
            .is_reactor_full = surroundings_.is_full,
            .authorizer = surroundings_.authorizer};
}

GroupShard::Decision GroupShard::decide(Outcome outcome,
                                        const Context& input,
                                        const BatchProducer& producer) {
    trace::note_use(surroundings_.runtime,
                    trace::Limit::group_memory,
                    {coordinator_.state().memory.total(), surroundings_.options.memory_bytes_max});
    events_ = std::move(outcome.events);
    Decision decision{.replies = std::move(outcome.replies), .wake_at = coordinator_.wake_at()};
    if (outcome.records.empty()) {
        emit_events();
    } else if (auto batch = encode_batch(outcome.group,
                                         outcome.records,
                                         input.wall,
                                         producer,
                                         coordinator_.state().share_epoch)) {
        decision.batches.push_back({std::move(*batch)});
    } else {
        decision.is_too_large = true;
    }
    return decision;
}

void GroupShard::emit_events() {
    runtime::Trace& sink = surroundings_.runtime.trace;
    bool is_loading = false;  // the events of a loaded group report no change
    for (const GroupEvent& event : std::exchange(events_, {})) {
        std::visit([&](const auto& kind) { trace::emit(sink, kind); }, event);
        is_loading = is_loading || std::holds_alternative<trace::kinds::GroupLoaded>(event);
        if (is_loading) continue;
        if (auto line = log_line_of(event))
            trace::log(sink, trace::LogLevel::info, "coordinator", std::move(*line));
    }
}

}  // namespace glasslog::coordinator
