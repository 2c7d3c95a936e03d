#pragma once

// JobProgram: the model of a Flink job with state. A checkpoint has the counts together with the
// offsets up to which they are complete. After a restart the job writes the results since its last
// checkpoint again, like a Flink sink with at-least-once delivery.

#include "sim/workloads/ecosystem/model_program.hpp"

namespace glasslog::sim {

// Runs a JobLoad. Its checkpoints are in the History, which stands for a file store beside Kafka.
class JobProgram final : public ModelProgram {
public:
    using ModelProgram::ModelProgram;

    void start() override;

    void expect_partitions(std::int32_t count) override { read_partitions(count); }

    // The job stops, so that it does not write while the logs are audited.
    void finish() override { is_finished_ = true; }

private:
    const JobLoad& work() const { return std::get<JobLoad>(load_.work); }

    void see(const TextRecord& record, Offset offset) override;

    void caught_up() override { read_next(); }

    void take_checkpoint();
    void report(trace::PositionStep step) const;

    Checkpoint state_;
    std::int64_t unstored_count_ = 0;  // records since the last checkpoint
    bool is_finished_ = false;
};

}  // namespace glasslog::sim
