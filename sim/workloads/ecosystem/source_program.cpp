#include "sim/workloads/ecosystem/source_program.hpp"

#include "core/base/text/parse.hpp"

#include <algorithm>

namespace glasslog::sim {

// After a `grow` step, older and newer positions can be in different partitions.
void SourceProgram::see(const TextRecord& record, Offset /*offset*/) {
    if (record.key == load_.client)
        position_ = std::max(position_, parse_digits<std::int64_t>(record.value).value_or(0));
    read_next();
}

void SourceProgram::caught_up() {
    consumer_.assign({});
    wait_for_row();
}

void SourceProgram::wait_for_row() {
    timer_ = runtime_.executor.at(runtime_.clock.now() + work().every, [this] { copy_row(); });
}

void SourceProgram::copy_row() {
    const std::vector<std::string>& rows = work().rows;
    if (is_finished_ || position_ >= std::ssize(rows)) return;
    const std::string& row = rows[static_cast<std::size_t>(position_)];
    write(load_.topic, {std::to_string(position_ + 1), row}, [this] {
        ++position_;
        const bool is_last = position_ == std::ssize(work().rows);
        if (is_last || position_ % work().store_every == 0) return store_position();
        wait_for_row();
    });
}

void SourceProgram::store_position() {
    write(work().positions, {load_.client, std::to_string(position_)}, [this] {
        history_.store(load_.client, {.position = position_});
        wait_for_row();
    });
}

}  // namespace glasslog::sim
