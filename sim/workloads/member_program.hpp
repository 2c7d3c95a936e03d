#pragma once

// MemberProgram: an application in a consumer group. It polls, processes the records one by one,
// and commits before or after that. It reports each of these steps as a trace event.

#include "core/client/group/group_consumer.hpp"
#include "core/trace/kinds/group.hpp"
#include "sim/workloads/workload.hpp"

#include <deque>
#include <string>
#include <vector>

namespace glasslog::sim {

client::GroupConfig member_config(const std::string& name, const MemberLoad& load);

// Returns the error code of a commit as the trace events of a member have it.
std::int16_t commit_error(const Expected<void, client::ClientError>& result);
trace::PartitionList partition_names(const client::PartitionSet& partitions);

class MemberProgram final : public LoadProgram {
public:
    // The load must be a MemberLoad.
    MemberProgram(const runtime::Runtime& runtime,
                  const client::ClusterConfig& cluster,
                  const LoadSpec& load,
                  History& history);

    void start() override;

    bool leave(UniqueFunction<void()> done) override;

    bool is_idle() const override { return unprocessed_.empty(); }

private:
    client::RebalanceListener listener();
    void report_change(trace::AssignmentChange change, const client::PartitionSet& partitions);
    void release(trace::AssignmentChange change, const client::PartitionSet& partitions);
    void poll();
    void receive(const std::vector<client::ConsumedRecord>& records);
    void process_next();
    void commit(UniqueFunction<void(bool is_committed)> then);

    runtime::Runtime runtime_;
    History& history_;
    std::string name_;
    std::string topic_;
    MemberLoad load_;
    client::GroupConsumer consumer_;
    client::PartitionSet unread_;  // unread since they were assigned
    std::deque<client::ConsumedRecord> unprocessed_;
    client::GroupOffsets uncommitted_;
    UniqueFunction<void()> stopped_;
    runtime::Timer timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::sim
