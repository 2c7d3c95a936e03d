#pragma once

// A client that sends requests of different APIs without waiting for the responses.

#include "core/client/cluster.hpp"
#include "sim/workloads/workload.hpp"

namespace glasslog::sim {

// Sends a Produce with acks=all to partition 0, and right behind it a ListOffsets or a Fetch. The
// read is stale if both succeed, and its high watermark does not cover the record. Kafka's protocol
// guide rules that out: the requests of a connection are processed in the order of sending.
class PipelineProgram final : public LoadProgram {
public:
    PipelineProgram(const runtime::Runtime& runtime,
                    const client::ClusterConfig& cluster,
                    const LoadSpec& load,
                    History& history);

    void start() override { later(); }

    void finish() override { is_finished_ = true; }

    bool is_idle() const override { return !is_asking_; }

private:
    void later();
    void begin_round();
    void write(NodeId leader);
    void list_end(NodeId leader, LeaderEpoch epoch);
    void fetch_end(NodeId leader, LeaderEpoch epoch);
    void end_round(std::optional<Offset> high_watermark);

    runtime::Runtime runtime_;
    LoadSpec load_;
    History& history_;
    client::Cluster cluster_;
    std::int64_t round_count_ = 0;
    std::optional<Offset> written_;  // the record of this round, once it is acknowledged
    Offset fetch_offset_{0};
    bool is_asking_ = false;
    bool is_finished_ = false;
    runtime::Timer timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::sim
