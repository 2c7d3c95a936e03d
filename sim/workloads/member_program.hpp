#pragma once

// MemberProgram: an application in a consumer group. It polls, processes the records one by one,
// and commits before or after that. It reports each of these steps as a trace event. With
// a ResultWriter, it writes the results of each poll in a transaction that lacks the offsets.

#include "core/client/group/group_consumer.hpp"
#include "core/trace/kinds/group.hpp"
#include "sim/workloads/transactional_program.hpp"
#include "sim/workloads/workload.hpp"

#include <deque>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace glasslog::sim {

client::GroupConfig member_config(const LoadSpec& spec);

// Returns the error code of a commit as the trace events of a member have it.
std::int16_t commit_error(const Expected<void, client::ClientError>& result);
trace::PartitionList partition_names(const client::PartitionSet& partitions);

class MemberProgram final : public LoadProgram {
public:
    // The load must be a MemberLoad. `writer` is null unless it has an output.
    MemberProgram(const runtime::Runtime& runtime,
                  const client::ClusterConfig& cluster,
                  const LoadSpec& load,
                  History& history,
                  std::unique_ptr<ResultWriter> writer);

    void start() override;

    bool leave(UniqueFunction<void()> done) override;

    bool is_idle() const override { return unprocessed_.empty() && unwritten_.empty(); }

    void finish() override;

    void stop_writing() override { may_write_ = writer_ == nullptr; }

    void speed_up() override;

    // Applies `work` and `batch` at once. Returns false if other options differ, which need a
    // restart.
    bool change(const MemberLoad& load);

    // After leave(): gives back the records that it has not processed, instead of completing them.
    void hurry();

    void seek(const SeekOrder& order) override;

private:
    client::RebalanceListener listener();
    void report_change(trace::AssignmentChange change, const client::PartitionSet& partitions);
    void release(trace::AssignmentChange change, const client::PartitionSet& partitions);
    void poll();
    void decode(const std::vector<client::ConsumedRecord>& records);
    void give_back(const std::vector<client::ConsumedRecord>& records);
    void give_back_surplus(std::vector<client::ConsumedRecord>& records);
    void write_results();
    void receive(const std::vector<client::ConsumedRecord>& records);
    void process_next();
    void plan_processing();
    void report_commit(const TopicPartition& partition,
                       Offset offset,
                       const Expected<void, client::ClientError>& result);
    void commit(UniqueFunction<void(bool is_committed)> then);

    runtime::Runtime runtime_;
    History& history_;
    std::string name_;
    client::Subscription subscription_;
    MemberLoad load_;
    client::GroupConsumer consumer_;
    RegistryClient deserializer_;
    std::unique_ptr<ResultWriter> writer_;
    std::vector<client::ConsumedRecord> unwritten_;  // processed, but without a committed result
    bool may_write_ = true;
    bool is_decoding_ = false;
    client::PartitionSet unread_;  // unread since they were assigned
    std::deque<client::ConsumedRecord> unprocessed_;
    // When work on the first unprocessed record began. It is set while that record has a timer.
    std::optional<Instant> processing_since_;
    client::GroupOffsets uncommitted_;
    std::set<std::uint64_t> seeks_;  // those whose commit has no response yet
    bool is_hurried_ = false;
    UniqueFunction<void()> stopped_;
    runtime::Timer timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::sim
