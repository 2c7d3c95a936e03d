#pragma once

// Step: one request or timer of one group, with its results so far. The functions below are the
// inside of Coordinator, by source file.

#include "core/base/check.hpp"
#include "core/base/expected.hpp"
#include "core/coordinator/group/machine/coordinator.hpp"
#include "core/coordinator/group/machine/group_settings.hpp"
#include "core/coordinator/group/machine/tasks.hpp"

namespace glasslog::coordinator {

struct Step {
    const Options& options;
    const Context& context;
    Group& group;
    Outcome outcome;
    bool is_new = false;           // the group did not exist; it is dropped again if it stays blank
    bool is_full = false;          // the memory limit is reached, and the client has no share left
    std::int32_t share_epoch = 1;  // State::share_epoch
    bool is_deleted = false;
    bool has_new_member = false;
    Client client = {};  // the sender of the request
    Token token = {};
    std::string reason = {};  // for the next change in the trace
    std::vector<Record> undo = {};
    std::int64_t former_bytes = 0;  // what the group used before this step

    const std::string& id() const { return outcome.group; }

    GroupSettings settings() const { return {context.image, id()}; }

    // Applies the record, and adds it to the outcome.
    void write(Record record);

    void reply(Response response);
    void reply_to(Token waiting, Response response);
    void emit(GroupEvent event);
    void set_timer(const TimerKey& key, Duration delay);

    // Emits the summary of the group if it has changed.
    void report_state();
};

// A function that returns a Failure has not replied to the request.
using Status = Expected<void, Failure>;

Unexpected<Failure> fail(WireError error, std::optional<std::string> message = std::nullopt);
Unexpected<Failure> group_not_found(const Step& step);

// GROUP_ID_NOT_FOUND unless the group exists and has this type.
Status check_type(const Step& step, GroupType type);

// True if the coordinator should compute a target now. A large group gets at most one in each
// `interval`.
bool may_assign(const Step& step, std::size_t member_count, Duration interval);

inline bool is_blank_name(const std::optional<std::string>& name) {
    return name && name->find_first_not_of(" \t\r\n") == std::string::npos;
}

// These member epochs have a special meaning in heartbeats.
inline constexpr std::int32_t joins = 0;
inline constexpr std::int32_t leaves = -1;
inline constexpr std::int32_t restarts = -2;  // a static member, which keeps its partitions

// Changes when one of the topics is created, deleted or extended. Kafka uses another function, so
// a group that moves between the two brokers gets one additional epoch.
std::int64_t metadata_hash(const std::set<std::string>& topics, const metadata::Image& image);

// Fails if the coordinator may not store more.
Status check_memory(const Step& step);

// The size of a subscription in bytes. `before` is 0 for a new member.
struct Growth {
    std::size_t before = 0;
    std::size_t after = 0;
};

// Fails if a subscription exceeds its own limit, or is large and grows while the memory is full.
Status check_growth(const Step& step, Growth bytes);

std::size_t protocol_bytes(const auto& protocols) {
    std::size_t bytes = 0;
    for (const auto& supported : protocols)
        bytes += 64 + supported.name.size() + supported.metadata.size();
    return bytes;
}

// Wraps around to 1, because 0 and negative epochs have special meanings.
inline std::int32_t next_epoch(std::int32_t epoch) {
    return epoch == INT32_MAX ? 1 : epoch + 1;
}

// The time must have come from a field or a setting of 32 bits.
inline std::int32_t int32_milliseconds(Duration time) {
    return static_cast<std::int32_t>(time.milliseconds());
}

// How a request names a member.
struct Identity {
    std::string member_id;
    std::optional<std::string> instance_id;
};

// Fails with UNKNOWN_MEMBER_ID, or with FENCED_INSTANCE_ID if another member has replaced this one.
// It does not apply to share groups.
Status check_identity(const Group& group, const Identity& who);

// Fails if the heartbeat has come on a connection that its member has given up.
Status note_connection(Step& step, const std::string& member_id);

// The member id of a static member, or nullopt.
std::optional<std::string> find_static(const Group& group,
                                       const std::optional<std::string>& instance_id);

// --- classic_requests.cpp

Status handle(Step& step, const protocol::JoinGroupRequest& request);
Status handle(Step& step, const protocol::SyncGroupRequest& request);
Status handle(Step& step, const protocol::HeartbeatRequest& request);
Status handle(Step& step, const protocol::LeaveGroupRequest& request);
ClassicMember joining_member(const Step& step, const protocol::JoinGroupRequest& request);
std::string new_member_id(const Step& step, const protocol::JoinGroupRequest& request);

// True if all of `member_count` members support one of the protocols in the request.
bool shares_protocol(const protocol::JoinGroupRequest& request,
                     const NameCounts& supporters,
                     std::int64_t member_count);

// True if the member must first get its id, and join again with it (KIP-394).
bool needs_member_id(const Step& step, const protocol::JoinGroupRequest& request);

// --- classic_rebalance.cpp

// rebalance() begins the join phase, unless the group is in it. Both functions end that phase if
// all members have joined.
void rebalance(Step& step, std::string reason);
void continue_rebalance(Step& step);
void complete_sync(Step& step, const protocol::SyncGroupRequest& of_leader);
protocol::JoinGroupResponse join_response(const ClassicGroup& group, const std::string& id);
protocol::SyncGroupResponse sync_response(const Group& whole, const std::string& id);
void renew_classic_session(Step& step, const std::string& id);

// Answers the JoinGroup or SyncGroup of this member, if one waits.
void fail_waiting(Step& step, const std::string& id, WireError error);
void remove_classic_member(Step& step, const std::string& id, const std::string& reason);
void on_classic_timer(Step& step, const TimerKey& timer);
void store_generation(Step& step);
void restore_generation(Step& step);
void restore_assignments(Group& group);
void report_classic_assignment(Step& step, const std::string& id);

// Answers all waiting requests, and empties Group::classic.
void clear_classic_group(Step& step);

// --- consumer_heartbeat.cpp

Status handle(Step& step, const protocol::ConsumerGroupHeartbeatRequest& request);

// --- consumer_group.cpp

// Fails if the group has no room for a further member.
Status check_room(const Step& step);

// Stores a new or changed member.
void update_member(Step& step, const std::string& id, ConsumerMember member);

// Updates the epoch and the target of the group if necessary, and reconciles this member.
void advance_member(Step& step, const std::string& id, const std::optional<Partitions>& reported);

// Returns the hash of the topics that the group subscribes to.
std::int64_t metadata_hash(const Step& step);

// True while some subscribed topics are not known yet.
// Notes whose rights count for the expression of a member. Call it before update_member().
void note_viewer(Step& step, const std::string& id, const ConsumerMember& member);

bool has_unresolved_regex(const StoredGroup& stored);

// Starts a new epoch if subscribed topics have changed.
void notice_new_topics(Step& step);

// A restarted static member takes the place of `old`, with its partitions.
void replace_consumer_member(Step& step, const Identity& old, const std::string& id);
void remove_consumer_members(Step& step,
                             const std::set<std::string>& ids,
                             const std::string& reason);
void delete_consumer_records(Step& step);
Duration session_timeout_of(const Step& step, const std::string& id);
Duration heartbeat_interval_of(const Step& step);
std::string assignor_of(const Step& step);
void start_rebalance_timeout(Step& step, const std::string& id);
void resume_consumer_timers(Step& step);
void on_consumer_timer(Step& step, const TimerKey& timer);
void report_consumer_assignment(Step& step, const std::string& id);

// --- migration.cpp

Status upgrade_group(Step& step);

// Converts a consumer group in which only classic members are left. Returns false if it may not.
bool downgrade_group(Step& step);

// Converts a consumer group that would have only classic members after this request.
void downgrade_for(Step& step, const protocol::JoinGroupRequest& request);

// These handle requests of the classic protocol in a consumer group.
Status join_consumer_group(Step& step, const protocol::JoinGroupRequest& request);
Status sync_consumer_group(Step& step, const protocol::SyncGroupRequest& request);
Status heartbeat_consumer_group(Step& step, const protocol::HeartbeatRequest& request);

// --- share_group.cpp

Status handle(Step& step, const protocol::ShareGroupHeartbeatRequest& request);
Status handle(Step& step, const DescribeShareGroup& request);
void resume_share_group(Step& step);
void on_share_timer(Step& step, const TimerKey& timer);
void report_share_members(Step& step);
void delete_share_records(Step& step);

// Raises the group epoch, and creates the group if it does not exist.
void begin_share_epoch(Step& step, std::string reason);

// --- share_topics.cpp

Status handle(Step& step, const ShareWorkDone& request);
Status handle(Step& step, const AlterShareOffsets& request);
Status handle(Step& step, const DeleteShareOffsets& request);
Status handle(Step& step, const ListSharePartitions& request);

// Fails unless this is a share group without members, and without work in progress.
Status check_idle_share_group(const Step& step);

// Stores that the partitions of these topics need a state, and drops deleted topics.
void note_share_topics(Step& step, const std::set<std::string>& subscribed);

// Returns the unfinished work, unless a handler is probably still doing it.
ShareWork take_share_work(Step& step);

// The partitions that have a state.
Partitions initialized_partitions(const Group& group);

// Begins to delete the state of all topics. The work is empty if no topic has a state.
ShareWork delete_share_topics(Step& step);

// --- streams_heartbeat.cpp

Status handle(Step& step, const protocol::StreamsGroupHeartbeatRequest& request);

// --- streams_reports.cpp

Status handle(Step& step, const protocol::StreamsGroupTopologyDescriptionUpdateRequest& request);

// True if this member should send the description of the topology.
bool ask_for_description(Step& step);
void add_description(const Group& group, protocol::StreamsGroupDescribeResponse::Group& response);
void take_task_offsets(Step& step, const protocol::StreamsGroupHeartbeatRequest& request);
void drop_task_offsets(Step& step, const std::string& id);

// --- streams_group.cpp

Status handle(Step& step, const DescribeStreamsGroup& request);
void resume_streams_group(Step& step);
void on_streams_timer(Step& step, const TimerKey& timer);
void report_streams_members(Step& step);
void delete_streams_records(Step& step);
void remove_streams_member(Step& step, const std::string& id, const std::string& reason);

// A restarted static member takes the place of `old`, with its tasks.
void replace_streams_member(Step& step, const std::string& old, MemberRow<StreamsMember> next);

// Raises the group epoch, and creates the group if it does not exist.
void begin_streams_epoch(Step& step, std::string reason);

// Updates the epoch and the target of the group if necessary, and reconciles this member.
void advance_streams_member(Step& step,
                            const std::string& id,
                            const std::optional<RoleTasks>& reported);

// True if the member has had the task that reads this partition ever since `epoch`.
bool has_task_since(const Group& group,
                    const std::string& id,
                    const TopicPartition& partition,
                    std::int32_t epoch);

// --- offsets.cpp

Status handle(Step& step, const protocol::OffsetCommitRequest& request);
Status handle(Step& step, const CommitInTransaction& request);
Status handle(Step& step, const protocol::OffsetFetchRequest::Group& request);
Status handle(Step& step, const protocol::OffsetDeleteRequest& request);
Status handle(Step& step, const DeleteGroup& request);
void on_offsets_timer(Step& step, const TimerKey& timer);

// --- describe.cpp

Status handle(Step& step, const DescribeClassicGroup& request);
Status handle(Step& step, const DescribeConsumerGroup& request);
protocol::ListGroupsResponse list_groups(const State& state);

// Emits the whole group: members, assignments, offsets.
void report_group(Step& step);

}  // namespace glasslog::coordinator
