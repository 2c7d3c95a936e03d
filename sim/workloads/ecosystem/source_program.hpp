#pragma once

// SourceProgram: the model of a source connector of Kafka Connect. It stores its position in a
// topic, with its name as the key, and only after the rows before it are acknowledged. So a crash
// repeats rows, and loses none.

#include "sim/workloads/ecosystem/model_program.hpp"

namespace glasslog::sim {

// Runs a SourceLoad. The key of a record is the number of its row, counted from 1.
class SourceProgram final : public ModelProgram {
public:
    using ModelProgram::ModelProgram;

    void start() override { read(work().positions, client::Earliest{}); }

    void finish() override { is_finished_ = true; }

private:
    const SourceLoad& work() const { return std::get<SourceLoad>(load_.work); }

    void see(const TextRecord& record, Offset offset) override;
    void caught_up() override;
    void wait_for_row();
    void copy_row();
    void store_position();

    std::int64_t position_ = 0;  // the number of rows that are copied
    bool is_finished_ = false;
    runtime::Timer timer_;
};

}  // namespace glasslog::sim
