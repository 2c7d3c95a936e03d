#pragma once

// Shortens a run that violates a property until it is one-minimal: without any single command,
// the violation is gone (delta debugging; Zeller and Hildebrandt, 2002). The model says which
// numbers of the header, such as that of the brokers, are lowered as well.

#include "sim/direct/script.hpp"
#include "sim/world/drop_chunks.hpp"

namespace glasslog::sim::direct {

template <Model M>
struct Shrunk {
    Script<M> script;
    std::uint64_t replays = 0;
    bool is_minimal = false;  // false: the limit of replays was reached first
};

template <Model M>
class Shrinker {
public:
    Shrinker(Script<M> script, std::uint64_t replays_max)
        : best_(std::move(script)), replays_max_(replays_max) {}

    // Each kind of change can make another one possible, so all repeat until none succeeds.
    Shrunk<M> run() && {
        attempt(best_);
        bool is_smaller = true;
        while (is_smaller && replays_ < replays_max_) {
            is_smaller = drop_chunks(
                [this] { return best_.commands.size(); },
                [this](std::size_t begin, std::size_t count) { return drop(begin, count); });
            for (const auto& field : M::header())
                is_smaller |= simplify_header(field);
            for (const auto simplified : M::simplifications())
                is_smaller |= simplify_all(simplified) || simplify_each(simplified);
        }
        return {std::move(best_), replays_, replays_ < replays_max_};
    }

private:
    // Keeps the candidate if it violates the same property. Another one might be another bug.
    bool attempt(Script<M> candidate) {
        if (replays_ >= replays_max_) return false;
        ++replays_;
        Outcome<M> outcome = replay(std::move(candidate));
        if (!outcome.finding || outcome.finding->property != best_.expected) return false;
        best_ = std::move(outcome.script);
        return true;
    }

    bool drop(std::size_t begin, std::size_t count) {
        Script<M> candidate = best_;
        const auto first = candidate.commands.begin() + static_cast<std::ptrdiff_t>(begin);
        candidate.commands.erase(first, first + static_cast<std::ptrdiff_t>(count));
        return attempt(std::move(candidate));
    }

    bool simplify_header(const HeaderField<typename M::Options>& field) {
        const std::uint64_t value = field.get(best_.world);
        std::uint64_t simpler = value;
        if (field.shrinking == Shrinking::lower && value > field.min) simpler = value - 1;
        if (field.shrinking == Shrinking::reset) simpler = field.get({});
        if (simpler == value) return false;
        Script<M> candidate = best_;
        field.set(candidate.world, simpler);
        return M::flaw_of(candidate.world).empty() && attempt(std::move(candidate));
    }

    bool simplify_all(Simplification<typename M::Command> simplified) {
        Script<M> candidate = best_;
        for (auto& command : candidate.commands)
            command = simplified(command);
        return candidate.commands != best_.commands && attempt(std::move(candidate));
    }

    bool simplify_each(Simplification<typename M::Command> simplified) {
        bool is_simpler = false;
        for (std::size_t at = 0; at < best_.commands.size(); ++at) {
            const auto simpler = simplified(best_.commands[at]);
            if (simpler == best_.commands[at]) continue;
            Script<M> candidate = best_;
            candidate.commands[at] = simpler;
            is_simpler |= attempt(std::move(candidate));
        }
        return is_simpler;
    }

    Script<M> best_;
    std::uint64_t replays_max_;
    std::uint64_t replays_ = 0;
};

// The script must violate the property that it expects, as that of a failed Outcome does.
template <Model M>
Shrunk<M> shrink(Script<M> script, std::uint64_t replays_max = 20'000) {
    return Shrinker<M>(std::move(script), replays_max).run();
}

}  // namespace glasslog::sim::direct
