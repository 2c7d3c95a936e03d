#include "sim/direct/partitions/model.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace glasslog::sim::partitions {
namespace {

using direct::Shrinking;
using Field = direct::HeaderField<WorldOptions>;

constexpr Field header_fields[]{
    Field::of<&WorldOptions::brokers>("brokers", 1, brokers_max, Shrinking::lower),
    Field::of<&WorldOptions::replicas>("replicas", 1, brokers_max, Shrinking::lower),
    Field::of<&WorldOptions::partitions>("partitions", 1, partitions_max, Shrinking::lower),
    Field::of<&WorldOptions::min_isr>("min-isr", 1, brokers_max, Shrinking::reset),
    Field::of<&WorldOptions::flush>("flush", 0, 1'000, Shrinking::reset),
    Field::of<&WorldOptions::batch_count>("batches", 1, 1'000, Shrinking::reset),
    Field::of<&WorldOptions::reports_logs>("reports-logs", 0, 1, Shrinking::reset)};

// The count of `move` is its target, and 0 would cancel the move.
Command without_count(Command command) {
    if (command.verb != Verb::move) command.count = 0;
    return command;
}

}  // namespace

std::span<const Field> Model::header() {
    return header_fields;
}

std::string Model::flaw_of(const Options& options) {
    return options.replicas <= options.brokers ? "" : "there are more replicas than brokers";
}

std::string Model::describe(const World& world) {
    std::string lines;
    for (const Broker& broker : world.brokers()) {
        for (const Replica& replica : broker.replicas) {
            if (!replica.is_running()) continue;
            const replication::State& state = replica.state();
            lines += fmt::format(
                "    {}: {} of epoch {}, log {}..{}, written {}, committed {}, ISR {}\n",
                broker.id,
                state.role == replication::Role::leader ? "leader" : "follower",
                state.leader_epoch,
                state.log_start,
                state.log_end,
                state.written_end,
                state.high_watermark,
                fmt::join(state.isr, ","));
        }
    }
    return lines;
}

std::span<const direct::Simplification<Command>> Model::simplifications() {
    static constexpr direct::Simplification<Command> all[]{without_count};
    return all;
}

}  // namespace glasslog::sim::partitions
