#pragma once

// Decides the properties of consumer groups and streams groups, which sim/specification/groups.hpp
// states. A result describes a violation, and is empty while the property holds.

#include "core/trace/kinds/group.hpp"
#include "sim/history/group_record.hpp"
#include "sim/specification/evidence.hpp"

#include <optional>
#include <string>

namespace glasslog::sim {

// --- single-owner, one-active-task

// A static member is exempt, because it stays a member although it has missed a rebalance, or has
// left because it did not poll.
// Called before `member` receives the partition.
std::optional<std::string> single_owner(const GroupRecord& group,
                                        const std::string& member,
                                        const std::string& partition);

// --- commit-fenced

// In the consumer protocol, an older member epoch can be valid, but a later one cannot.
// view: before the commit.
std::optional<std::string> commit_fenced(const CoordinatorView& view,
                                         const trace::kinds::OffsetCommitted& commit);

// --- committed-no-regress

// The member that has committed the offset is exempt: a request that timed out can arrive late.
// view: before the commit.
std::optional<Evidence> committed_no_regress(const CoordinatorView& view,
                                             const trace::kinds::OffsetCommitted& commit);

// --- offsets-survive-failover

// Must not be called between the events that describe a loaded group.
std::optional<Evidence> offsets_survive_failover(const GroupRecord& group);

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

// An expelled member is exempt: it may have read the offset from a former coordinator.
std::optional<Evidence> resume_rule(const GroupRecord& group,
                                    const ApplicationView& application,
                                    const trace::kinds::ReadingResumed& first,
                                    Offset log_start);

// --- groups-converge

// Returns what is still missing of the membership.
std::optional<std::string> members_converge(const GroupRecord& group);

// Returns what is still missing of a partition to which a running application subscribes.
std::optional<std::string> partition_converges(const GroupRecord& group,
                                               const std::string& name,
                                               Offset log_end);

// --- at-least-once, at-most-once

// Called at the end: until then, a slow member may still process the records.
std::optional<Evidence> at_least_once(const GroupRecord& group);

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

// Returns what is still missing. It holds for other groups, and without a running member.
std::optional<std::string> tasks_assigned(const std::string& id, const GroupRecord& group);

}  // namespace glasslog::sim
