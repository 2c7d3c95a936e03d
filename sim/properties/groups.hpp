#pragma once

// Decides the properties of consumer groups and streams groups, which sim/specification/groups.hpp
// states. A result describes a violation, and is empty while the property holds.

#include "core/trace/kinds/group.hpp"
#include "sim/history/broker_facts.hpp"
#include "sim/history/group_record.hpp"
#include "sim/specification/evidence.hpp"

#include <optional>
#include <string>

namespace glasslog::sim {

// --- single-owner, one-active-task

// Called before the application on `node`, whose id is `member`, receives the partition.
std::optional<std::string> single_owner(const GroupRecord& group,
                                        NodeId node,
                                        const std::string& member,
                                        const std::string& partition);

// --- commit-fenced

// In the consumer protocol, an older member epoch can be valid, but a later one cannot.
// view: before the commit.
std::optional<std::string> commit_fenced(const CoordinatorView& view,
                                         const trace::kinds::OffsetCommitted& commit);

// --- committed-no-regress

// The member that has committed the offset is exempt: a request that timed out can arrive late.
// A member commits while it revokes a partition, which has left its assignment by then (KIP-429,
// KIP-848). So it counts as the owner until it leaves the group, or another member is assigned the
// partition. view: before the commit.
std::optional<Evidence> committed_no_regress(const GroupRecord& group,
                                             const CoordinatorView& view,
                                             const trace::kinds::OffsetCommitted& commit);

// --- offsets-survive-failover

// Must not be called between the events that describe a loaded group.
std::optional<Evidence> offset_survives(const GroupRecord& group, const std::string& name);

// Called before a coordinator deletes an offset that no operator has asked it to delete.
std::optional<Evidence> offset_has_expired(const CoordinatorView& view,
                                           const GroupPartition& partition,
                                           Duration retention,
                                           Instant now);

// Called when a static member finds that it has lost its partitions. If a coordinator has forgotten
// its id, the application is fenced for good.
std::optional<std::string> static_member_survives(const GroupRecord& group,
                                                  const std::string& member);

// --- generation-monotonic

// A fail-over can lose a generation that was not yet committed, so each coordinator has its own
// view.
// view: before the change. An empty group that changes its protocol is a new group, as in Kafka.
std::optional<std::string> generation_monotonic(const CoordinatorView& view,
                                                const trace::kinds::GroupChanged& change);

// Epochs below 1 stand for joining and leaving.
std::optional<std::string> generation_monotonic(const CoordinatorView& view,
                                                const trace::kinds::MemberAssigned& change);

// --- resume-rule

// The application must be a member. An expelled one may have asked a former coordinator.
std::optional<Evidence> resume_rule(const GroupRecord& group,
                                    const ApplicationView& application,
                                    const trace::kinds::ReadingResumed& first,
                                    const Promises& promises);

// --- groups-converge

// True if the coordinator must accept all running applications. It refuses one if the group is
// full, or if it has no protocol in common with the members.
bool has_room_for_all(const GroupRecord& group, const GroupLimits& limits);

// True if the topic of a streams group has outgrown its internal topics. The coordinator then
// assigns no tasks until an operator deletes them (KIP-1071, INCORRECTLY_PARTITIONED_TOPICS).
bool has_outgrown_topology(const GroupRecord& group, const std::string& id);

// Returns what is still missing of the membership. An application must be running.
std::optional<std::string> members_converge(const GroupRecord& group,
                                            const std::string& id,
                                            const GroupLimits& limits);

// Returns what is still missing of a partition to which a member subscribes.
std::optional<std::string> partition_converges(const GroupRecord& group,
                                               const std::string& name,
                                               Offset log_end,
                                               const Promises& promises);

// All running applications must be members, and subscribe to this topic. Each of Kafka's assignors
// then spreads its partitions evenly.
std::optional<std::string> load_is_even(const GroupRecord& group, const std::string& topic);

// --- at-least-once, at-most-once

// Called at the end: until then, a slow member may still process the records.
std::optional<Evidence> at_least_once(const GroupRecord& group,
                                      const std::string& name,
                                      const Promises& promises);

// Called before the record counts as processed.
std::optional<Evidence> at_most_once(const GroupRecord& group,
                                     const trace::kinds::RecordProcessed& record);

// --- one-copy-per-process, tasks-assigned

// Called before the application on `node` receives the task. Its standby tasks are
// reported together, so a task that it keeps in this role is no second copy.
std::optional<std::string> one_copy_per_process(const GroupRecord& group,
                                                NodeId node,
                                                const trace::kinds::PartitionsChanged& change,
                                                const std::string& task);

// Returns what is still missing of a streams group with a running member.
std::optional<std::string> tasks_assigned(const GroupRecord& group,
                                          const std::string& id,
                                          const GroupLimits& limits);

}  // namespace glasslog::sim
