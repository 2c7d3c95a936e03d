#pragma once

// StreamsProgram: a member of a streams group (KIP-1071), with this topology:
//
//   TOPIC ──> subtopology 0 ──> GROUP-repartition ──> subtopology 1 ──> GROUP-changelog
//
// An active task copies its records to the next topic, and commits when they are acknowledged. A
// standby task only has its place; it reads nothing. Tasks change between two polls, while
// heartbeats continue. A task has the name of the partition that it reads.
//
// With a ResultWriter, subtopology 0 also writes a result for each record, in one transaction with
// the offsets. After an abort, the tasks return to their committed offsets.

#include "core/client/group/committed_offsets.hpp"
#include "core/client/producer/producer.hpp"
#include "core/trace/kinds/group.hpp"
#include "sim/language/scenario.hpp"
#include "sim/workloads/load_program.hpp"
#include "sim/workloads/transactional_program.hpp"

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

namespace glasslog::protocol {
struct StreamsGroupHeartbeatResponse;
}

namespace glasslog::sim {

class StreamsProgram final : public LoadProgram {
public:
    // The load must be a MemberLoad. The internal topics get as many replicas as `source`.
    // `writer` is null unless the load has an output.
    StreamsProgram(const runtime::Runtime& runtime,
                   const client::ClusterConfig& cluster,
                   const LoadSpec& load,
                   const TopicSpec& source,
                   std::unique_ptr<ResultWriter> writer);

    void start() override;
    bool leave(UniqueFunction<void()> done) override;

    void finish() override;
    void speed_up() override;
    void seek(const SeekOrder& order) override;

    void stop_writing() override { may_write_ = writer_ == nullptr; }

    bool is_idle() const override {
        return unprocessed_.empty() && unwritten_count_ == 0 && inputs_.empty();
    }

private:
    using Answer = Expected<protocol::StreamsGroupHeartbeatResponse, client::ClientError>;

    struct Tasks {
        client::PartitionSet active;
        client::PartitionSet standby;
    };

    void heartbeat();
    void answered(const Answer& answer);
    void advance();
    void adopt_target();
    void resume();
    void poll();
    void decode();
    void process_next();
    void write(const client::NewRecord& record);
    void commit();
    void commit_in_transaction();
    void end_commit(const Expected<void, client::ClientError>& result);
    void rewind();
    void follow_seek();
    void report(trace::AssignmentChange change, const client::PartitionSet& partitions) const;
    void advance_later();

    runtime::Runtime runtime_;
    MemberLoad load_;
    TopicSpec source_;
    client::Consumer consumer_;
    client::Producer producer_;
    client::CoordinatorLink link_;
    RegistryClient deserializer_;
    std::unique_ptr<ResultWriter> writer_;
    bool may_write_ = true;

    std::string member_id_;
    std::optional<std::string> instance_id_;
    std::int32_t epoch_ = 0;  // 0: it must join
    Tasks target_;            // from the last response
    Tasks held_;
    bool is_beating_ = false;  // a heartbeat waits for its response
    UniqueFunction<void()> stopped_;
    runtime::Timer heartbeat_timer_;

    client::PartitionSet unpositioned_;  // active tasks that wait for their committed offset
    client::PartitionSet unread_;        // unread since they were assigned
    std::map<client::TopicPartition, Offset> aborted_from_;  // by unpositioned task
    std::deque<client::ConsumedRecord> unprocessed_;
    std::int64_t result_count_ = 0;
    std::int64_t unwritten_count_ = 0;
    client::CommittedOffsets uncommitted_;
    std::vector<client::ConsumedRecord> inputs_;  // for the next transaction
    std::optional<SeekOrder> seek_;               // it waits for the next commit
    std::function<void()> seek_committed_;        // set while a commit has the offset of a seek
    runtime::Timer timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::sim
