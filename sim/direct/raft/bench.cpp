#include "sim/direct/raft/bench.hpp"

namespace glasslog::sim::kraft {
namespace {

WorldOptions world_of(const ElectionOptions& elections) {
    WorldOptions options;
    options.voters = elections.voters;
    options.has_endpoints = false;
    options.is_checked = false;
    options.seed = elections.seed;
    return options;
}

Pace pace_of(std::uint64_t seed) {
    Pace pace;
    pace.seed = seed;
    return pace;
}

}  // namespace

LossyElections::LossyElections(const ElectionOptions& options)
    : options_(options), world_(world_of(options)), pacer_(world_, pace_of(options.seed)) {}

std::optional<Election> LossyElections::next(std::uint64_t steps_max) {
    const std::uint64_t end = world_.steps() + steps_max;
    while (world_.steps() < end) {
        const Due due = pacer_.next();
        pacer_.advance(due.at);
        const std::uint64_t draw = StableHash().add(options_.seed).add(++drawn_).value();
        if (due.verb == Verb::deliver && options_.loss.holds(draw)) {
            world_.apply({.verb = Verb::drop, .message = world_.flights()[due.index].name});
            continue;
        }
        pacer_.perform(due);
        const std::size_t leader = world_.leader();
        if (leader == 0) continue;
        const raft::State& state = world_.node(leader).state();
        if (state.epoch > epoch_) {
            election_ = {pacer_.now() - last_end_, state.epoch.value() - epoch_.value()};
            epoch_ = state.epoch;
        }
        if (!state.leading.has_committed) continue;
        end_leader(leader);
        last_end_ = pacer_.now();
        return election_;
    }
    return std::nullopt;
}

void LossyElections::end_leader(std::size_t leader) {
    Command command{.node = static_cast<std::uint8_t>(leader), .at = pacer_.now()};
    if (options_.end == LeaderEnd::resigns) {
        command.verb = Verb::resign;
        world_.apply(command);
        return;
    }
    command.verb = Verb::crash;
    world_.apply(command);
    command.verb = Verb::restart;
    world_.apply(command);
}

}  // namespace glasslog::sim::kraft
