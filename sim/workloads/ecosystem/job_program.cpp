#include "sim/workloads/ecosystem/job_program.hpp"

#include <utility>

namespace glasslog::sim {

void JobProgram::start() {
    if (reporter().is_on()) load_.values = TracedValues::names;
    state_ = history_.stored(load_.client);
    report(trace::PositionStep::restored);
    read(load_.topic, Offset(0), state_.offsets);
}

void JobProgram::see(const TextRecord& record, Offset offset) {
    if (is_finished_) return;
    const std::string key = record.key.empty() ? "all" : record.key;
    const std::int64_t count = ++state_.counts[key];
    Offset& next = state_.offsets.try_emplace(*record.partition, 0).first->second;
    state_.position += offset.value() + 1 - next.value();
    next = offset + 1;
    // A checkpoint before the acknowledgement could cover a result that is never written.
    write(work().output, {key, std::to_string(count)}, [this] {
        report(trace::PositionStep::reached);
        if (++unstored_count_ == work().store_every) take_checkpoint();
        read_next();
    });
}

void JobProgram::take_checkpoint() {
    Checkpoint checkpoint = state_;
    if (work().is_offset_only) checkpoint.counts.clear();
    history_.store(load_.client, std::move(checkpoint));
    unstored_count_ = 0;
    report(trace::PositionStep::stored);
}

void JobProgram::report(trace::PositionStep step) const {
    reporter().emit(trace::kinds::PositionChanged{step, state_.position, !work().is_offset_only});
}

}  // namespace glasslog::sim
