#include "core/coordinator/group/machine/coordinator.hpp"

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "core/coordinator/group/machine/step.hpp"
#include "core/protocol/group_type_error.hpp"

#include <algorithm>
#include <array>

namespace glasslog::coordinator {
namespace {

// Retention continues after this time if the log has refused its tombstones.
constexpr Duration retention_retry = Duration::seconds(10);

// A request that follows a refusal more closely can have been queued behind the refused one.
constexpr Duration repetition_delay_min = Duration::milliseconds(50);

std::int64_t group_bytes(const std::string& id, const Group& group) {
    return 8 * row_bytes + 3 * std::ssize(id) + std::ssize(group.classic.protocol_type) +
           group.memory_bytes() + group.streams.memory_bytes;
}

// The first tenant that makes a group grow pays for all of it. If the last one did, two tenants
// could free each other's share without end.
void charge(Step& step, TenantLedger& memory) {
    const std::int64_t bytes = group_bytes(step.id(), step.group);
    if (bytes == step.former_bytes) return;
    memory.add(step.group.tenant, -step.former_bytes);
    if (bytes > step.former_bytes && step.group.tenant.empty())
        step.group.tenant = step.client.tenant;
    memory.add(step.group.tenant, bytes);
}

// The members of a classic group live in memory, so a refused write does not bring one back.
// `restored` lists the members that the group has after the roll-back.
std::vector<GroupEvent> lasting_removals(std::vector<GroupEvent> refused,
                                         const std::vector<GroupEvent>& restored) {
    std::set<std::string_view> members;
    for (const GroupEvent& event : restored) {
        if (const auto* joined = std::get_if<trace::kinds::MemberJoined>(&event))
            members.insert(joined->member);
    }
    std::erase_if(refused, [&](const GroupEvent& event) {
        const auto* const removed = std::get_if<trace::kinds::MemberRemoved>(&event);
        return removed == nullptr || members.contains(removed->member);
    });
    return refused;
}

bool has_only_offsets(const std::vector<Record>& records) {
    return std::ranges::all_of(records, [](const Record& record) {
        return std::holds_alternative<OffsetRecord>(record) ||
               std::holds_alternative<PendingRecord>(record);
    });
}

// Makes the state in memory agree with what is stored. Every member gets a session timer; without
// one, a member that died during the fail-over would keep its partitions forever. The invariant
// `session-ends` checks it.
void resume(Step& step) {
    Group& group = step.group;
    if (group.is_consumer_group()) {
        clear_classic_group(step);
        group.topics_version.reset();
        resume_consumer_timers(step);
    } else if (group.type() == GroupType::share) {
        resume_share_group(step);
    } else if (group.type() == GroupType::streams) {
        resume_streams_group(step);
    } else if (group.classic.members.empty() && group.classic.generation == 0) {
        restore_generation(step);
    } else {
        restore_assignments(group);
    }
    report_group(step);
}

}  // namespace

bool may_need_member_id(const Request& request) {
    const auto* beat = std::get_if<protocol::ConsumerGroupHeartbeatRequest>(&request.body);
    const auto* join = std::get_if<protocol::JoinGroupRequest>(&request.body);
    return (beat != nullptr && beat->member_id.empty()) ||
           (join != nullptr && join->member_id.empty());
}

// -------------------------------------------------------------------------------------------- Step

// An offset or its tombstone replaces the older offsets of open transactions. Suppose that a
// transaction sends the offset 10, a plain commit then stores 50, and the transaction commits. If
// its marker revived 10, this coordinator would return 10, but its successor 50, because compaction
// keeps the last record of a key. The tests compare the state with the log after every step
// (`state-is-the-log`).
void Step::write(Record record) {
    const auto* offset = std::get_if<OffsetRecord>(&record);
    if (offset != nullptr && group.stored.pending.contains(offset->key))
        undo.push_back(group.stored.apply(PendingRecord{offset->key}));
    undo.push_back(group.stored.apply(record));
    outcome.records.push_back(std::move(record));
}

void Step::reply(Response response) {
    reply_to(token, std::move(response));
}

void Step::reply_to(Token waiting, Response response) {
    outcome.replies.push_back({waiting, std::move(response)});
}

void Step::emit(GroupEvent event) {
    outcome.events.push_back(std::move(event));
}

void Step::set_timer(const TimerKey& key, Duration delay) {
    group.timers.set(key, context.now + delay);
}

void Step::report_state() {
    GroupSummary summary = group.summary();
    if (is_deleted) summary.state = "Dead";
    if (std::exchange(group.reported, summary) == summary) return;
    emit(trace::kinds::GroupChanged{
        .group = id(),
        .protocol = trace::Word<trace::GroupProtocol>::from_text(summary.type),
        .state = trace::Word<trace::GroupState>::from_text(summary.state),
        .generation = summary.generation,
        .members = static_cast<std::int32_t>(summary.member_count),
        .reason = std::exchange(reason, {})});
}

Unexpected<Failure> fail(WireError error, std::optional<std::string> message) {
    return Unexpected{Failure{error, std::move(message)}};
}

Unexpected<Failure> group_not_found(const Step& step) {
    return fail(WireError::group_id_not_found, fmt::format("Group {} not found.", step.id()));
}

Status check_type(const Step& step, GroupType type) {
    constexpr std::array names{"classic", "consumer", "share", "streams"};
    if (step.is_new) return group_not_found(step);
    if (step.group.type() == type) return {};
    const char* const wanted = names.at(static_cast<std::size_t>(type));
    return fail(WireError::group_id_not_found,
                fmt::format("Group {} {}.", step.id(), protocol::wrong_group_type_mark(wanted)));
}

// Smaller groups get a new target at once. For larger ones, a target for each joining member would
// take quadratic time (KIP-1263).
bool may_assign(const Step& step, std::size_t member_count, Duration interval) {
    constexpr std::size_t small_group_members_max = 32;
    const std::optional<Instant>& last = step.group.assigned_at;
    return !last || member_count <= small_group_members_max || step.context.now - *last >= interval;
}

std::int64_t metadata_hash(const std::set<std::string>& topics, const metadata::Image& image) {
    std::uint64_t hash = 0;
    for (const std::string& name : topics) {
        if (const metadata::Topic* topic = image.find_topic(name))
            hash += StableHash()
                        .add(topic->id.high)
                        .add(topic->id.low)
                        .add(topic->partitions.size())
                        .value();
    }
    return static_cast<std::int64_t>(hash);
}

Status check_memory(const Step& step) {
    if (!step.is_full) return {};
    return fail(WireError::coordinator_not_available,
                "The coordinator has reached glasslog.groups.memory.bytes.");
}

Status check_growth(const Step& step, Growth bytes) {
    constexpr std::size_t subscription_bytes_max = 2 << 20;
    constexpr std::size_t usual_bytes_max = 4096;  // it varies with the partitions of the member
    if (bytes.after > subscription_bytes_max)
        return fail(WireError::invalid_request, "The subscription is larger than 2 MiB.");
    return bytes.after > std::max(bytes.before, usual_bytes_max) ? check_memory(step) : Status();
}

std::optional<std::string> find_static(const Group& group,
                                       const std::optional<std::string>& instance_id) {
    if (!instance_id) return std::nullopt;
    for (const auto& [id, member] : group.stored.streams.members) {
        if (member.instance_id == instance_id) return id;
    }
    const auto& ids =
        group.is_consumer_group() ? group.stored.static_members : group.classic.static_members;
    if (!ids.contains(*instance_id)) return std::nullopt;
    return ids.at(*instance_id);
}

// Suppose that a static member is started twice. The second process gets a new member id and the
// same partitions. The first one must fail for good: after UNKNOWN_MEMBER_ID it would join again,
// and the two would replace each other without end. The test
// `ReplacesAStaticMemberWithoutARebalance` checks it.
Status check_identity(const Group& group, const Identity& who) {
    const std::optional<std::string> current = find_static(group, who.instance_id);
    if (current && current != who.member_id) {
        return fail(WireError::fenced_instance_id,
                    "Another member has joined with the same group.instance.id.");
    }
    const bool is_member = group.stored.members.contains(who.member_id) ||
                           group.classic.members.contains(who.member_id) ||
                           group.stored.streams.members.contains(who.member_id);
    // An expelled member is in no table, and this is what fences it. An instance id that the group
    // does not know belongs to no member either. store_offsets() asserts it for commits.
    if (is_member && (current || !who.instance_id)) return {};
    return fail(WireError::unknown_member_id, "The member is not in the group.");
}

// Suppose that A's heartbeat with an empty list is delayed. A connects again, and gains partition 0
// without a new epoch. If the old heartbeat arrived after the target has moved that partition, B
// would get it while A reads it. A delayed leave does the same to a member that has joined again.
// Heartbeats have no sequence number, but a client sends them on one connection at a time, so the
// order of the connections stands in for it. The log does not have that order, and two reactors can
// accept in another. So an older connection can show that it is in use, by repeating its heartbeat
// after the refusal. The tests `AHeartbeatOnAFormerConnectionIsRefused` and
// `AConnectionFromBeforeTheLoadMustRepeatItsHeartbeat` check it.
Status note_connection(Step& step, const std::string& member_id) {
    const StoredGroup& stored = step.group.stored;
    std::map<std::string, MemberConnections>& connections = step.group.connections;
    const auto is_member = [&](const std::string& id) {
        return stored.members.contains(id) || stored.streams.members.contains(id);
    };
    if (connections.size() > 2 * (stored.members.size() + stored.streams.members.size()))
        std::erase_if(connections, [&](const auto& one) { return !is_member(one.first); });
    const Instant own = step.client.connected_at;
    MemberConnections& known = connections[member_id];
    const bool is_older = own < known.used ||
                          (own > known.used && own < step.group.loaded_at && is_member(member_id));
    if (is_older && std::exchange(known.refused, own) != own) known.refused_at = step.context.now;
    if (is_older && step.context.now - known.refused_at < repetition_delay_min)
        return fail(WireError::coordinator_load_in_progress,
                    "The member may have given up this connection; send the heartbeat again.");
    known = {.used = own};
    return {};
}

// ------------------------------------------------------------------------------------- Coordinator

Outcome Coordinator::load(const std::string& id, StoredGroup stored, const Context& context) {
    // Suppose that the batch with the epoch of a consumer group was damaged. The group would count
    // as a classic one, so its stored members would get no session timers and stay forever.
    // check_identity() would still accept them, and a classic heartbeat in their name would crash
    // the broker. The test `MembersOfAGroupWithoutAnEpochMustJoinAgain` checks it.
    stored.drop_orphans();
    if (stored.is_blank()) return {};

    Step step = begin_step(id, context);
    step.group.stored = std::move(stored);
    step.group.loaded_at = context.now;
    resume(step);
    const ClassicGroup& classic = step.group.classic;
    // Only the leader notices new partitions and assigns them, so a group must not stay without
    // one.
    if (!classic.members.empty() && !classic.members.contains(classic.leader))
        rebalance(step, "the group has no leader");
    if (std::ssize(classic.members) > options_.classic.member_count_max)
        rebalance(step, "the group exceeds group.max.size");
    return finish_step(step);
}

void Coordinator::load_share_epoch(std::int32_t epoch) {
    state_.share_epoch = std::max(state_.share_epoch, epoch);
}

Outcome Coordinator::handle(const Request& request, Token token, const Context& context) {
    if (std::holds_alternative<ListGroups>(request.body))
        return {.replies = {{token, list_groups(state_)}}};
    if (std::holds_alternative<CompleteOffsets>(request.body))
        return {.replies = {{token, OffsetsCompleted{}}}};
    Step step = begin_step(request.group, context, request.client);
    step.token = token;
    const Status status =
        std::visit(overloaded{[](const ListGroups&) { return Status(); },
                              [](const CompleteOffsets&) { return Status(); },
                              [&](const auto& body) { return coordinator::handle(step, body); }},
                   request.body);
    if (!status) step.reply(status.error());
    step.outcome.has_hit_limit =
        step.is_full && !status && status.error().error == WireError::coordinator_not_available;
    return finish_step(step);
}

Outcome Coordinator::complete(const CompleteOffsets& marker, const Context& context) {
    Outcome all;
    for (auto next = state_.with_pending.begin(); next != state_.with_pending.end();) {
        Step step = begin_step(*next++, context);
        StoredGroup& stored = step.group.stored;
        for (const TopicPartition& partition :
             stored.end_transaction(marker.producer_id, marker.end.kind)) {
            step.emit(trace::kinds::OffsetCommitted{step.id(),
                                                    "",
                                                    -1,
                                                    partition.topic,
                                                    partition.index,
                                                    stored.offsets.at(partition).offset});
        }
        step.is_deleted = step.group.is_blank();
        for (GroupEvent& event : finish_step(step).events)
            all.events.push_back(std::move(event));
    }
    return all;
}

Outcome Coordinator::on_timer(const Context& context) {
    const std::optional<std::string> id = state_.timers.take_due(context.now);
    if (!id) return {};
    Step step = begin_step(*id, context);
    const std::optional<TimerKey> due = step.group.timers.take_due(context.now);
    CHECK(due.has_value());
    const TimerKey& timer = *due;
    if (timer.kind == TimerKind::retention || timer.kind == TimerKind::deleted_topics) {
        on_offsets_timer(step, timer);
    } else if (step.group.is_consumer_group()) {
        on_consumer_timer(step, timer);
    } else if (step.group.type() == GroupType::share) {
        on_share_timer(step, timer);
    } else if (step.group.type() == GroupType::streams) {
        on_streams_timer(step, timer);
    } else {
        on_classic_timer(step, timer);
    }
    return finish_step(step);
}

// Suppose that the log refuses a commit of 50. Without the undo, OffsetFetch would return 50, and
// after a fail-over the older offset again. No other step comes between the refusal and the undo,
// so nobody has seen the change. The tests compare the state with the log after every step
// (`state-is-the-log`).
Outcome Coordinator::roll_back(const Context& context, std::vector<GroupEvent> refused) {
    Step step = begin_step(last_group_, context);
    for (auto record = undo_.rbegin(); record != undo_.rend(); ++record)
        step.group.stored.apply(*record);
    if (!has_only_offsets(undo_)) {
        resume(step);
        // The assignment of this generation was not stored, so the members need another. In a
        // stable group, a repeated SyncGroup would get the restored assignment of an older
        // generation. sync_response() asserts that its generation is the stored one.
        if (step.group.classic.state == ClassicState::stable)
            rebalance(step, "the group could not be stored");
    }
    // A classic group can go through generations of which the log accepts none. It ends with its
    // last member, and the next group with its id starts at generation 0.
    if (step.group.is_blank() && step.group.classic.generation > 0) {
        step.is_deleted = true;
        step.reason = "the group could not be stored";
        step.report_state();
    }
    // If the refused step has created the group, finish_step() drops it again.
    step.is_new = true;
    step.group.timers.cancel({TimerKind::deleted_topics});
    step.set_timer({TimerKind::retention}, retention_retry);
    CHECK(step.outcome.records.empty());
    Outcome outcome = finish_step(step);
    const std::vector<GroupEvent> lasting = lasting_removals(std::move(refused), outcome.events);
    outcome.events.insert(outcome.events.begin(), lasting.begin(), lasting.end());
    return outcome;
}

void Coordinator::on_topics_deleted(Instant now) {
    for (auto& [id, group] : state_.groups) {
        if (group.stored.offsets.empty()) continue;
        group.timers.set({TimerKind::deleted_topics}, now);
        state_.timers.set(id, group.timers.next());
    }
}

Step Coordinator::begin_step(const std::string& id, const Context& context, const Client& client) {
    const auto [entry, is_new] = state_.groups.try_emplace(id);
    const std::string& payer = entry->second.tenant.empty() ? client.tenant : entry->second.tenant;
    const bool is_full =
        context.is_reactor_full || !state_.memory.use_of(payer).may_grow(options_.memory_bytes_max);
    Step step{options_, context, entry->second, {.group = id}, is_new, is_full, state_.share_epoch};
    step.client = client;
    step.former_bytes = is_new ? 0 : group_bytes(id, step.group);
    return step;
}

Outcome Coordinator::finish_step(Step& step) {
    Group& group = step.group;
    const bool is_unused = step.is_new && group.is_blank();
    const bool may_differ =
        group.type() == GroupType::classic || !has_only_offsets(step.outcome.records);
    if (!is_unused && may_differ) step.report_state();
    if (const auto& share = group.stored.share.epoch)
        state_.share_epoch = std::max(state_.share_epoch, share->epoch);
    if (group.stored.pending.empty()) {
        state_.with_pending.erase(step.id());
    } else {
        state_.with_pending.insert(step.id());
    }
    if (is_unused || step.is_deleted) {
        state_.memory.add(group.tenant, -step.former_bytes);
        state_.groups.erase(step.id());
        state_.timers.cancel(step.id());
    } else {
        group.timers.set_if_absent({TimerKind::retention},
                                   step.context.now + options_.offsets.retention_check_interval);
        state_.timers.set(step.id(), group.timers.next());
        charge(step, state_.memory);
    }
    last_group_ = step.id();
    undo_ = std::move(step.undo);
    return std::move(step.outcome);
}

}  // namespace glasslog::coordinator
