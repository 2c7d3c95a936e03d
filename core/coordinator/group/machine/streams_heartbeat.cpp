// StreamsGroupHeartbeat: the one request with which a member joins with its topology, receives and
// confirms its tasks, and leaves. Fields that have not changed are null.

#include "core/config/settings/streams_groups.hpp"
#include "core/config/values.hpp"
#include "core/coordinator/group/machine/step.hpp"
#include "core/protocol/codec/codec.hpp"

#include <algorithm>

namespace glasslog::coordinator {
namespace {

using StreamsBeat = protocol::StreamsGroupHeartbeatRequest;
using StreamsBeatResponse = protocol::StreamsGroupHeartbeatResponse;

// The interval while the group waits for its internal topics, or the member for the tasks of
// others.
constexpr Duration waiting_heartbeat = Duration::milliseconds(500);

// These are Kafka's defaults. A member reports its task offsets at this interval, and when the lag
// of a warm-up task falls below this number of records.
constexpr std::int32_t task_offset_interval_ms = 60'000;
constexpr std::int64_t acceptable_recovery_lag = 10'000;

// Returns a complaint if the request uses a feature that Kafka 4.4 also lacks, or else nullptr.
const char* unsupported_in(const StreamsBeat& beat) {
    const auto has_regex = [](const auto& one) { return !one.source_topic_regex.empty(); };
    if (beat.topology && std::ranges::any_of(beat.topology->subtopologies, has_regex))
        return "Regular expressions for source topics are not supported.";
    return nullptr;
}

// Each task gets a copy of its subtopology id, so a small request could otherwise fill the memory.
// The test `RejectsSmallRequestsThatWouldTakeMuchMemoryOrTime` checks it.
bool are_too_many(const std::optional<std::vector<protocol::StreamsTaskIds>>& tasks) {
    std::int64_t count = 0;
    for (const auto& [id, partitions] : tasks.value_or(std::vector<protocol::StreamsTaskIds>())) {
        if (id.size() > subtopology_id_bytes_max) return true;
        count += std::ssize(partitions);
    }
    return count > task_count_max;
}

// Returns nullptr if the request is well-formed.
const char* streams_beat_complaint(const Step& step, const StreamsBeat& beat) {
    if (is_blank_name(beat.member_id)) return "The member id is empty.";
    if (is_blank_name(step.id())) return "The group id is empty.";
    if (is_blank_name(beat.rack_id)) return "The rack id is empty.";
    if (is_blank_name(beat.instance_id)) return "The instance id is empty.";
    if (beat.member_epoch == restarts && !beat.instance_id)
        return "Only a static member can leave with the epoch -2.";
    if (are_too_many(beat.active_tasks) || are_too_many(beat.standby_tasks))
        return "The tasks are too many, or their ids too long.";
    if (beat.member_epoch < restarts) return "The member epoch is invalid.";
    if (beat.active_tasks.has_value() != beat.standby_tasks.has_value() ||
        beat.active_tasks.has_value() != beat.warmup_tasks.has_value())
        return "A member must send all three lists of tasks, or none.";
    if (beat.member_epoch != joins)
        return beat.topology ? "Only a joining member can send a topology." : nullptr;
    if (beat.rebalance_timeout_ms == -1) return "A joining member needs a rebalance timeout.";
    if (!beat.active_tasks || !beat.active_tasks->empty() || !beat.standby_tasks->empty() ||
        !beat.warmup_tasks->empty())
        return "A joining member must send empty lists of tasks.";
    return beat.topology ? unsupported_in(beat) : "A joining member needs a topology.";
}

// Sorts the topology, so that members that list the same parts in another order have the same one.
Topology stored_form(const StreamsBeat::Topology& sent) {
    const auto topics = [](const std::vector<protocol::StreamsTopic>& list) {
        std::vector<Topology::Topic> all;
        for (const auto& [name, partitions, replication_factor, configs] : list) {
            all.push_back({name, partitions, replication_factor, configs});
            std::ranges::stable_sort(all.back().topic_configs, {}, &protocol::StreamsKeyValue::key);
        }
        return all;
    };
    Topology topology{sent.epoch};
    for (const auto& one : sent.subtopologies) {
        topology.subtopologies.push_back({one.subtopology_id,
                                          one.source_topics,
                                          {},
                                          topics(one.state_changelog_topics),
                                          one.repartition_sink_topics,
                                          topics(one.repartition_source_topics)});
        for (const auto& [sources, regexes, repartitioned] : one.copartition_groups)
            topology.subtopologies.back().copartition_groups.push_back(
                {sources, regexes, repartitioned});
    }
    std::ranges::stable_sort(topology.subtopologies, {}, &Topology::Subtopology::subtopology_id);
    return topology;
}

std::size_t encoded_bytes(const auto& value) {
    return protocol::encode(value, protocol::Version(0)).size();
}

StreamsMember updated_member(const Step& step, const StreamsBeat& beat) {
    const auto& members = step.group.stored.streams.members;
    StreamsMember member = row_or_empty(members, beat.member_id);
    if (beat.rack_id) member.rack_id = beat.rack_id;
    if (beat.rebalance_timeout_ms != -1) member.rebalance_timeout_ms = beat.rebalance_timeout_ms;
    if (beat.user_endpoint || beat.member_epoch == joins) member.user_endpoint = beat.user_endpoint;
    if (beat.client_tags) member.client_tags = *beat.client_tags;
    if (beat.member_epoch != joins) return member;
    member.instance_id = beat.instance_id;
    member.client_id = step.client.id;
    member.client_host = step.client.host;
    member.topology_epoch = beat.topology->epoch;
    // A member cannot move to another process with its tasks. If that had a standby copy of one of
    // them, both copies would write the same directory. The invariant `one-copy-per-process` checks
    // it.
    if (!members.contains(beat.member_id))
        member.process_id = beat.process_id.value_or(beat.member_id);
    // With this planted mistake, two members of one process can get copies of the same task.
    if (step.options.rules.streams == StreamsMistake::process_ignored)
        member.process_id = beat.member_id;
    return member;
}

// A static member that has restarted gets the tasks of `old`, and the others keep theirs. It joins
// as a new member if it moves to the process of another one, which may have copies of these tasks.
Status succeed_static_member(Step& step, const StreamsBeat& beat, const std::string& old) {
    const StreamsTables& tables = step.group.stored.streams;
    const bool is_released = row_or_empty(tables.assignments, old).member_epoch == restarts;
    if (old == beat.member_id && !is_released) return {};
    // The old process must have announced its restart, or both would run these tasks. The new id
    // must not be another member's, whose tasks would be free while it runs them.
    // replace_streams_member() asserts both.
    if (!is_released || (old != beat.member_id && tables.members.contains(beat.member_id))) {
        return fail(WireError::unreleased_instance_id,
                    fmt::format("The member {:.200} still uses this group.instance.id.", old));
    }
    StreamsMember member = tables.members.at(old);
    const std::string process = beat.process_id.value_or(member.process_id);
    const bool has_moved = std::exchange(member.process_id, process) != process;
    const auto is_there = [&](const auto& entry) { return entry.second.process_id == process; };
    if (has_moved && std::ranges::any_of(tables.members, is_there)) {
        remove_streams_member(step, old, "its instance has joined again");
        return {};
    }
    member.client_id = step.client.id;
    member.client_host = step.client.host;
    replace_streams_member(step, old, {beat.member_id, std::move(member)});
    if (has_moved) begin_streams_epoch(step, "a member has changed");
    return {};
}

// Its tasks wait for it until its session ends. Those that it should revoke are free. The previous
// epoch is overwritten, too, so that a delayed heartbeat does not pass as a retry and bring the
// member back.
void suspend_static_member(Step& step, const std::string& id) {
    StreamsAssignment current = row_or_empty(step.group.stored.streams.assignments, id);
    current.member_epoch = current.previous_member_epoch = restarts;
    current.state = streams_member_stable;
    current.active_tasks_pending_revocation.clear();
    current.standby_tasks_pending_revocation.clear();
    step.write(MemberRow<StreamsAssignment>{id, std::move(current)});
    step.group.timers.cancel({TimerKind::rebalance, id});
}

// An empty classic group becomes a streams group, and keeps its offsets.
Status admit_to_streams_group(Step& step, const StreamsBeat& beat) {
    const StreamsTables& tables = step.group.stored.streams;
    Topology topology = stored_form(*beat.topology);
    TRY(check_growth(step,
                     {tables.topics ? encoded_bytes(*tables.topics) : 0, encoded_bytes(topology)}));
    if (auto complaint = topology_complaint(topology))
        return fail(WireError::streams_invalid_topology, std::move(complaint));
    // Members of another protocol own partitions that no task accounts for, so both would read
    // them. The CHECK below asserts it for classic members, and the invariant `one-group-type` for
    // a consumer group.
    if (step.group.type() != GroupType::classic || step.group.has_members())
        TRY(check_type(step, GroupType::streams));
    // Tasks are named by subtopology and partition. In another topology, the same name could mean
    // other topics, so two members might read one partition under different names. The test
    // `RefusesAMemberWithAnotherTopology` checks the refusal, and the invariant `topology-stays`
    // that the stored topology is never replaced.
    if (tables.topics && *tables.topics != topology) {
        return fail(
            WireError::invalid_request,
            "The group has another topology. Delete the group, or use another application.id.");
    }
    if (const auto old = find_static(step.group, beat.instance_id))
        TRY(succeed_static_member(step, beat, *old));
    if (tables.members.contains(beat.member_id)) return {};
    if (std::ssize(tables.members) >= step.options.streams.member_count_max)
        return fail(WireError::group_max_size_reached,
                    "The group has reached group.streams.max.size.");
    TRY(check_memory(step));
    CHECK(step.group.classic.members.empty());
    if (step.group.stored.classic) step.write(ClassicRecord{});
    clear_classic_group(step);
    if (tables.members.empty()) {
        step.group.streams.assign_at =
            step.context.now + step.settings().time(settings::group_streams_initial_rebalance_delay,
                                                    step.options.streams.initial_rebalance_delay);
    }
    if (tables.topics) return {};
    step.write(Single<Topology>{std::move(topology)});
    step.group.topics_version.reset();
    return {};
}

// Suppose that A's heartbeat with empty lists is delayed. A then gets a task in a new epoch, and is
// later asked to revoke it. If the old heartbeat counted as that revocation, B would start the task
// while A runs it, which the property `one-active-task` forbids. Its epoch shows that it is
// outdated.
//
// The previous epoch is accepted from a member that has only missed the last response, and so
// reports nothing beyond its assignment. The empty lists above do not pass as such a retry, because
// asking for a revocation overwrites the previous epoch (reconcile_tasks). A member that leaves has
// stopped its tasks, and needs no valid epoch.
Status check_streams_member(const Step& step,
                            const StreamsBeat& beat,
                            const std::optional<RoleTasks>& reported) {
    TRY(check_type(step, GroupType::streams));
    TRY(check_identity(step.group, {beat.member_id, beat.instance_id}));
    const StreamsAssignment& current =
        row_or_empty(step.group.stored.streams.assignments, beat.member_id);
    if (beat.member_epoch < joins || beat.member_epoch == current.member_epoch) return {};
    const RoleTasks assigned = tasks_in(current);
    const bool is_retry = beat.member_epoch == current.previous_member_epoch && reported &&
                          std::ranges::includes(assigned.active, reported->active) &&
                          std::ranges::includes(assigned.standby, reported->standby);
    if (is_retry) return {};
    return fail(
        WireError::fenced_member_epoch,
        fmt::format(
            "The member epoch is {}, not {}. The member must give up its tasks and join again.",
            current.member_epoch,
            beat.member_epoch));
}

// The input partitions of some tasks, for interactive queries.
std::vector<StreamsBeatResponse::TopicPartitions> partitions_read(
    const Step& step, const std::vector<StreamsAssignment::Tasks>& tasks) {
    std::vector<StreamsBeatResponse::TopicPartitions> all;
    const auto& subtopologies = step.group.stored.streams.topics->subtopologies;
    for (const auto& entry : tasks) {
        const auto own = std::ranges::find(subtopologies,
                                           entry.subtopology_id,
                                           &Topology::Subtopology::subtopology_id);
        if (own == subtopologies.end()) continue;
        for (const std::string& name : inputs_of(*own)) {
            const metadata::Topic* const topic = step.context.image.find_topic(name);
            if (topic == nullptr) continue;
            all.push_back({name, entry.partitions});
            std::erase_if(all.back().partitions,
                          [&](PartitionIndex index) { return topic->find(index) == nullptr; });
        }
    }
    return all;
}

// The epoch of the endpoints is a hash, so that it has the same meaning at the next coordinator. It
// is 0 if no member has an endpoint.
void add_endpoints(Step& step, const StreamsBeat& beat, StreamsBeatResponse& response) {
    const StreamsTables& tables = step.group.stored.streams;
    std::optional<std::int32_t>& epoch = step.group.streams.endpoints_epoch;
    if (epoch != beat.endpoint_information_epoch) {
        StreamsBeatResponse all{.partitions_by_user_endpoint =
                                    std::vector<StreamsBeatResponse::EndpointToPartitions>()};
        for (const auto& [id, member] : tables.members) {
            const StreamsAssignment& current = row_or_empty(tables.assignments, id);
            if (!member.user_endpoint || !tables.topics) continue;
            all.partitions_by_user_endpoint->push_back(
                {*member.user_endpoint,
                 partitions_read(step, current.active_tasks),
                 partitions_read(step, current.standby_tasks)});
        }
        const std::uint64_t hash =
            StableHash().add(protocol::encode(all, protocol::Version(0)).flatten().view()).value();
        epoch = all.partitions_by_user_endpoint->empty()
                    ? 0
                    : static_cast<std::int32_t>(1 + hash % INT32_MAX);
        if (epoch != beat.endpoint_information_epoch)
            response.partitions_by_user_endpoint = std::move(all.partitions_by_user_endpoint);
    }
    response.endpoint_information_epoch = *epoch;
}

// The keys of streams.rack.aware.assignment.tags for which the member has no value.
std::string missing_tags(const Step& step, const std::string& id) {
    const auto& tags = step.group.stored.streams.members.at(id).client_tags;
    std::string missing;
    for (const std::string_view key :
         config::words_of(step.settings().text(settings::group_streams_rack_aware_assignment_tags,
                                               step.options.streams.rack_tags))) {
        if (std::ranges::count(tags, key, &protocol::StreamsKeyValue::key) == 0)
            missing += fmt::format(" client.tag.{:.100}", key);
    }
    return missing;
}

void add_status(const Step& step, StreamsBeatResponse& response) {
    const StreamsGroup& group = step.group.streams;
    const auto add = [&response](StreamsStatus status, std::string detail) {
        response.status->push_back({static_cast<std::int8_t>(status), std::move(detail)});
    };
    if (const auto& problem = group.topology.problem) add(problem->status, problem->detail);
    if (group.shutdown_by) {
        add(StreamsStatus::shutdown_application,
            fmt::format("The member {:.200} has asked the application to shut down.",
                        *group.shutdown_by));
    }
    if (step.context.now < group.assign_at)
        add(StreamsStatus::assignment_delayed, "The first assignment waits for further members.");
    if (step.client.version < protocol::Version(1)) return;
    if (const std::string missing = missing_tags(step, response.member_id); !missing.empty())
        add(StreamsStatus::missing_client_tags,
            fmt::format("These are not set:{:.1000}.", missing));
}

Duration streams_heartbeat_interval(const Step& step, const StreamsAssignment& current) {
    const Duration usual = step.settings().time(settings::group_streams_heartbeat_interval,
                                                step.options.streams.heartbeat_interval);
    const bool waits = current.state == streams_member_waiting ||
                       !step.group.streams.topology.missing.empty() ||
                       step.context.now < step.group.streams.assign_at;
    return waits ? std::min(usual, waiting_heartbeat) : usual;
}

// A member reports its tasks after an error, when it may have missed that it should revoke some.
void advance_and_respond(Step& step,
                         const StreamsBeat& beat,
                         const std::optional<RoleTasks>& reported) {
    const auto& assignments = step.group.stored.streams.assignments;
    const StreamsAssignment before = row_or_empty(assignments, beat.member_id);
    advance_streams_member(step, beat.member_id, reported);
    const StreamsAssignment& current = assignments.at(beat.member_id);
    StreamsBeatResponse response{
        .member_id = beat.member_id,
        .member_epoch = current.member_epoch,
        .heartbeat_interval_ms = int32_milliseconds(streams_heartbeat_interval(step, current)),
        .task_offset_interval_ms = task_offset_interval_ms,
        .acceptable_recovery_lag = acceptable_recovery_lag,
        .status = std::vector<StreamsBeatResponse::Status>(),
        .topology_description_required = ask_for_description(step)};
    const RoleTasks tasks = tasks_in(current);
    const bool differs = reported && *reported != tasks;
    if (beat.member_epoch != before.member_epoch || beat.member_epoch == joins || differs ||
        tasks != tasks_in(before)) {
        response.active_tasks = response.standby_tasks = response.warmup_tasks =
            std::vector<protocol::StreamsTaskIds>();
        to_task_list(tasks.active, *response.active_tasks);
        to_task_list(tasks.standby, *response.standby_tasks);
    }
    add_status(step, response);
    add_endpoints(step, beat, response);
    step.reply(StreamsHeartbeatResult{std::move(response), step.group.streams.topology.missing});
}

}  // namespace

Status handle(Step& step, const StreamsBeat& request) {
    if (const char* complaint = streams_beat_complaint(step, request))
        return fail(WireError::invalid_request, complaint);
    const std::string& id = request.member_id;
    TRY(note_connection(step, id));
    const auto& members = step.group.stored.streams.members;
    std::optional<RoleTasks> reported;
    if (request.active_tasks)
        reported = RoleTasks{from_task_list(*request.active_tasks),
                             from_task_list(*request.standby_tasks)};
    // The error of the memory limit is retriable, so a removed member that got it would keep its
    // tasks. Its id is therefore checked first.
    if (request.member_epoch != joins) TRY(check_streams_member(step, request, reported));
    if (const StreamsMember sent = updated_member(step, request); sent != row_or_empty(members, id))
        TRY(check_growth(step, {encoded_bytes(row_or_empty(members, id)), encoded_bytes(sent)}));
    if (request.member_epoch == joins) TRY(admit_to_streams_group(step, request));
    if (request.shutdown_application && !step.group.streams.shutdown_by)
        step.group.streams.shutdown_by = id;
    if (request.member_epoch < joins) {
        request.member_epoch == leaves ? remove_streams_member(step, id, "it has left")
                                       : suspend_static_member(step, id);
        step.reply(StreamsHeartbeatResult{{.member_id = id,
                                           .member_epoch = request.member_epoch,
                                           .status = std::vector<StreamsBeatResponse::Status>()}});
        return {};
    }
    take_task_offsets(step, request);
    StreamsMember member = updated_member(step, request);
    if (!members.contains(id) || member != members.at(id)) {
        const bool is_new = !members.contains(id);
        if (is_new) step.emit(trace::kinds::MemberJoined{step.id(), id, member.client_id});
        step.write(MemberRow<StreamsMember>{id, std::move(member)});
        begin_streams_epoch(step, is_new ? "a member has joined" : "a member has changed");
    }
    advance_and_respond(step, request, reported);
    return {};
}

}  // namespace glasslog::coordinator
