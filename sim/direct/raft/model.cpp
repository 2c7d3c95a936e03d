#include "sim/direct/raft/model.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::sim::kraft {
namespace {

using direct::Shrinking;
using Field = direct::HeaderField<PacedOptions>;

constexpr std::uint64_t hour_ms = 3'600'000;

// `seed` decides the election timeouts of the machines, and the times of messages and syncs.
std::uint64_t get_seed(const PacedOptions& options) {
    return options.seed;
}

void set_seed(PacedOptions& options, std::uint64_t seed) {
    options.seed = seed;
    options.pace.seed = seed;
}

// `fast` is the longest delay of an election after the leader has refused a connection, in
// milliseconds. 0 turns this fast detection off.
std::uint64_t get_fast(const PacedOptions& options) {
    return static_cast<std::uint64_t>(options.timing.fast_election_delay_max.milliseconds());
}

void set_fast(PacedOptions& options, std::uint64_t ms) {
    options.timing.fast_election_delay_max = Duration::milliseconds(static_cast<std::int64_t>(ms));
}

// `latency` and `sync-time` are the longest times of messages and syncs, in nanoseconds.
template <Duration Pace::* bound>
std::uint64_t get_bound(const PacedOptions& options) {
    return static_cast<std::uint64_t>((options.pace.*bound).nanoseconds());
}

// A bound is at least 1 ms, so that it stays above the shortest time.
template <Duration Pace::* bound>
void set_bound(PacedOptions& options, std::uint64_t ns) {
    const Duration time = Duration::nanoseconds(static_cast<std::int64_t>(ns));
    options.pace.*bound = std::max(time, Duration::milliseconds(1));
}

template <Duration Pace::* bound>
constexpr Field pace_field(std::string_view name) {
    return {name, 0, hour_ms * 1'000'000, Shrinking::keep, get_bound<bound>, set_bound<bound>};
}

constexpr Field header_fields[]{
    Field::of<&WorldOptions::voters>("nodes", 1, nodes_max),
    Field::of<&WorldOptions::spares>("nodes", 0, nodes_max, Shrinking::lower),
    Field::of<&WorldOptions::observers>("nodes", 0, nodes_max, Shrinking::lower),
    Field::of<&WorldOptions::kraft_version>("kraft", 0, 1),
    {.name = "seed", .max = UINT64_MAX, .get = get_seed, .set = set_seed},
    {.name = "fast", .max = hour_ms, .get = get_fast, .set = set_fast},
    pace_field<&Pace::latency_max>("latency"),
    pace_field<&Pace::sync_max>("sync-time"),
    Field::of<&WorldOptions::joins_by_itself>("joins", 0, 1),
    Field::of<&WorldOptions::begins_asking>("asks", 0, 1, Shrinking::lower),
    Field::of<&WorldOptions::snapshot_chunks>("chunks", 1, 1'000'000)};

Command without_time(Command command) {
    command.at = Instant{};
    return command;
}

Command with_oldest_message(Command command) {
    command.message.n = 0;
    return command;
}

}  // namespace

bool PacedWorld::apply(const Command& command) {
    const bool has_node = command.node >= 1 && command.node <= world_.nodes().size();
    const auto clock = [&] { return has_node ? world_.node(command.node).clock : Instant{}; };
    const Instant before = clock();
    return pacer_.apply(command) || clock() != before;
}

std::span<const Field> Model::header() {
    return header_fields;
}

std::string Model::flaw_of(const Options& options) {
    if (options.nodes() <= static_cast<int>(nodes_max)) return {};
    return fmt::format("there are more than {} nodes", nodes_max);
}

std::string Model::describe(const World& world) {
    std::string lines;
    for (const Node& node : world.machines().nodes()) {
        if (!node.is_up()) {
            lines += fmt::format("    {}: down, log end {}\n", node.id, node.disk.log_end());
            continue;
        }
        const raft::State& state = node.state();
        lines +=
            fmt::format("    {}: {} of epoch {}, leader {}, log {}..{}, synced {}, committed {}\n",
                        node.id,
                        raft::role_name(state),
                        state.epoch,
                        state.leader,
                        state.log_start,
                        state.log_end,
                        state.synced_end,
                        state.high_watermark);
    }
    return lines;
}

std::span<const direct::Simplification<Command>> Model::simplifications() {
    static constexpr direct::Simplification<Command> all[]{without_time, with_oldest_message};
    return all;
}

}  // namespace glasslog::sim::kraft
