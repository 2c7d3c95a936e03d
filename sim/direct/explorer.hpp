#pragma once

// Explorer: one random run of a model. The model plans a world and chooses commands. The explorer
// applies and records them, so that every run can be replayed and shrunk.

#include "sim/direct/dice.hpp"
#include "sim/direct/script.hpp"

#include <iterator>

namespace glasslog::sim::direct {

template <Model M>
struct RandomRun : Outcome<M> {
    std::uint64_t seed = 0;
    std::string_view strategy;
    std::vector<EffectCount> effects;  // All runs of a model list the same names, in order.
};

template <Model M>
class Explorer {
public:
    using Command = typename M::Command;

    Explorer(const ExploreOptions& options, std::uint64_t seed)
        : seed_(seed),
          strategy_(options.strategy.value_or(seed % std::size(M::strategies))),
          plan_(M::plan(options, strategy_, seed)),
          script_(empty_script(plan_.world, options)),
          world_(script_.world) {}

    // Call this once. Afterwards, world() is the state at the end of the run.
    RandomRun<M> run() {
        std::vector<EffectCount> effects = M::drive(plan_, *this);
        return {outcome_of(std::move(script_), world_),
                seed_,
                M::strategies[strategy_].name,
                std::move(effects)};
    }

    typename M::World& world() { return world_; }

    // --- for Model::drive()

    // Returns false if the command has had no effect.
    bool apply(const Command& command) {
        const bool has_effect = world_.apply(command);
        if (has_effect) record(command);
        return has_effect;
    }

    // Adds a command that the model has applied by a quicker way than apply().
    void record(const Command& command) { script_.commands.push_back(command); }

    // Applies commands until `length` of them have had an effect, or a property is violated. Most
    // drawn commands do not apply, so this gives up after `tries_max`. draw(n) returns the command
    // for try n, or nothing if it is held back.
    void apply_drawn(std::size_t length, std::size_t tries_max, auto draw) {
        for (std::size_t tries = 0; tries < tries_max; ++tries) {
            if (script_.commands.size() >= length || world_.finding()) return;
            if (const std::optional<Command> command = draw(tries)) apply(*command);
        }
    }

    // Counts the recorded commands for each row of a table that is indexed by their verb.
    template <typename Verb>
    std::vector<EffectCount> count_commands(const auto& kinds, const Weights<Verb>& weights) const {
        std::vector<EffectCount> counts;
        for (const auto& kind : kinds)
            counts.push_back({.name = kind.name, .is_planned = weights[kind.verb] > 0});
        for (const Command& command : script_.commands)
            ++counts.at(static_cast<std::size_t>(command.verb)).count;
        return counts;
    }

private:
    static Script<M> empty_script(const typename M::Options& world, const ExploreOptions& options) {
        Script<M> script;
        script.world = world;
        script.world.watched = options.watched;
        for (const Mistake* const mistake : options.planted)
            script.plant(*mistake);
        return script;
    }

    std::uint64_t seed_;
    std::size_t strategy_;
    typename M::Plan plan_;
    Script<M> script_;
    typename M::World world_;
};

// Equal options and seeds always give the same run.
template <Model M>
RandomRun<M> explore(const ExploreOptions& options, std::uint64_t seed) {
    return Explorer<M>(options, seed).run();
}

}  // namespace glasslog::sim::direct
