#pragma once

// SourceProgram: the model of a source connector of Kafka Connect. It stores its position in a
// topic, with its name as the key, and only after the rows before it are acknowledged. So a crash
// repeats rows, and loses none.

#include "sim/workloads/ecosystem/model_program.hpp"

namespace glasslog::sim {

// Runs a SourceLoad. Without a topic for its positions, it keeps them in the History, which stands
// for the file of a standalone Connect worker.
class SourceProgram final : public ModelProgram {
public:
    using ModelProgram::ModelProgram;

    void start() override;

    void finish() override { is_finished_ = true; }

private:
    const SourceLoad& work() const { return std::get<SourceLoad>(load_.work); }

    void see(const TextRecord& record, Offset offset) override;
    void caught_up() override;
    void wait_for_row();
    void copy_row();
    void store_position();
    TextRecord row_at(std::size_t index) const;
    void report(trace::PositionStep step) const;

    std::int64_t position_ = 0;  // the number of rows that are copied
    bool is_finished_ = false;
    runtime::Timer timer_;
};

}  // namespace glasslog::sim
