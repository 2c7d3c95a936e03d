#pragma once

// OperatorProgram: the admin client that executes the steps `finalize`, `grow`, `recreate`,
// `reassign`, `set` for a topic, and the changes of ACLs. Its ChangeQueue builds a cluster
// while it runs, and its AdminQueue carries out the admin steps.

#include "core/client/admin/admin.hpp"
#include "core/client/admin/replicas.hpp"
#include "core/runtime/gate.hpp"
#include "sim/language/scenario.hpp"
#include "sim/workloads/admin/admin_queue.hpp"
#include "sim/workloads/changes/change_queue.hpp"
#include "sim/workloads/changes/topic_changes.hpp"
#include "sim/workloads/stage_reporter.hpp"
#include "sim/world/world.hpp"

#include <deque>
#include <string>

namespace glasslog::sim {

// The result of each step is a log line in the trace.
class OperatorProgram final : public Program {
public:
    OperatorProgram(const runtime::Runtime& runtime,
                    const client::ClusterConfig& cluster,
                    Machines& machines,
                    const AdminContext& context)
        : runtime_(runtime),
          admin_(runtime, cluster),
          replicas_(runtime, cluster),
          topics_(runtime, admin_, machines),
          changes_(runtime, machines),
          errands_(runtime, machines, context),
          reporter_(context.setup, runtime.trace) {}

    void start() override {}

    ChangeQueue& changes() { return changes_; }

    TopicChanges& topics() { return topics_; }

    AdminQueue& errands() { return errands_; }

    // Requests the feature levels of the newest release, like `kafka-features upgrade`.
    void finalize();

    void configure(const SetTopicStep& step);

    // Begins to move a partition, "orders-0", to these brokers.
    void reassign(const std::string& partition, std::vector<NodeId> brokers);

    // True while configure() or reassign() has had no response.
    bool has_requests() const { return request_count_ > 0; }

    // Changes are made in the order of the calls. Each is repeated until it succeeds.
    void change_acl(const AclStep& step);

private:
    void send_acl_change();
    void end_acl_change(bool is_done);

    template <typename T>
    void report(const std::string& step, const Expected<T, client::ClientError>& result);

    runtime::Runtime runtime_;
    client::Admin admin_;
    client::ReplicaAdmin replicas_;
    TopicChanges topics_;
    ChangeQueue changes_;
    AdminQueue errands_;
    StageReporter reporter_;
    std::deque<AclStep> acl_changes_;
    std::int64_t request_count_ = 0;
    runtime::Timer retry_;
    runtime::Gate gate_;
};

}  // namespace glasslog::sim
