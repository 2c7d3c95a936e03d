#include "sim/workloads/ecosystem/source_program.hpp"

#include "core/base/text/parse.hpp"

#include <algorithm>

namespace glasslog::sim {

void SourceProgram::start() {
    for (std::size_t i = 0; i < work().rows.size(); ++i) {
        const TextRecord row = row_at(i);
        reporter().emit(trace::kinds::RowFound{row.key, row.value});
    }
    if (!work().positions.empty()) return read(work().positions, client::Earliest{});
    position_ = history_.stored(load_.client).position;
    caught_up();
}

// After a `grow` step, older and newer positions can be in different partitions.
void SourceProgram::see(const TextRecord& record, Offset /*offset*/) {
    if (record.key == load_.client)
        position_ = std::max(position_, parse_digits<std::int64_t>(record.value).value_or(0));
    read_next();
}

void SourceProgram::caught_up() {
    consumer_.assign({});
    report(trace::PositionStep::restored);
    wait_for_row();
}

void SourceProgram::wait_for_row() {
    timer_ = runtime_.executor.at(runtime_.clock.now() + work().every, [this] { copy_row(); });
}

void SourceProgram::copy_row() {
    if (is_finished_ || position_ >= std::ssize(work().rows)) return;
    write(load_.topic, row_at(static_cast<std::size_t>(position_)), [this] {
        ++position_;
        report(trace::PositionStep::reached);
        const bool is_last = position_ == std::ssize(work().rows);
        if (is_last || position_ % work().store_every == 0) return store_position();
        wait_for_row();
    });
}

void SourceProgram::store_position() {
    const auto stored = [this] {
        history_.store(load_.client, {.position = position_});
        report(trace::PositionStep::stored);
        wait_for_row();
    };
    if (work().positions.empty()) return stored();
    write(work().positions, {load_.client, std::to_string(position_)}, stored);
}

TextRecord SourceProgram::row_at(std::size_t index) const {
    const std::vector<std::string>& keys = work().keys;
    return {keys.empty() ? std::to_string(index + 1) : keys[index % keys.size()],
            work().rows[index]};
}

void SourceProgram::report(trace::PositionStep step) const {
    reporter().emit(trace::kinds::PositionChanged{step, position_});
}

}  // namespace glasslog::sim
