#pragma once

// StreamsProgram: a member of a streams group (KIP-1071), with this topology:
//
//   TOPIC ──> subtopology 0 ──> GROUP-repartition ──> subtopology 1 ──> GROUP-changelog
//
// An active task copies its records to the next topic, and commits when they are acknowledged. A
// standby task only has its place; it reads nothing. Tasks change between two polls, while
// heartbeats continue. A task has the name of the partition that it reads.

#include "core/client/group/committed_offsets.hpp"
#include "core/client/producer/producer.hpp"
#include "core/trace/kinds/group.hpp"
#include "sim/language/scenario.hpp"
#include "sim/workloads/load_program.hpp"

#include <deque>
#include <optional>

namespace glasslog::protocol {
struct StreamsGroupHeartbeatResponse;
}

namespace glasslog::sim {

class StreamsProgram final : public LoadProgram {
public:
    // The load must be a MemberLoad. The internal topics get as many replicas as `source`.
    StreamsProgram(const runtime::Runtime& runtime,
                   const client::ClusterConfig& cluster,
                   const LoadSpec& load,
                   const TopicSpec& source);

    void start() override;
    bool leave(UniqueFunction<void()> done) override;

    void speed_up() override { load_.work = Duration(); }

    bool is_idle() const override { return unprocessed_.empty() && unwritten_count_ == 0; }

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
    void process_next();
    void write(const client::NewRecord& record);
    void commit();
    void report(trace::AssignmentChange change, const client::PartitionSet& partitions) const;
    void advance_later();

    runtime::Runtime runtime_;
    MemberLoad load_;
    TopicSpec source_;
    client::Consumer consumer_;
    client::Producer producer_;
    client::CoordinatorLink link_;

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
    std::deque<client::ConsumedRecord> unprocessed_;
    std::int64_t result_count_ = 0;
    std::int64_t unwritten_count_ = 0;
    client::CommittedOffsets uncommitted_;
    runtime::Timer timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::sim
