#include "sim/direct/raft/shrink.hpp"

#include "sim/world/drop_chunks.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::sim::direct {
namespace {

class Shrinker {
public:
    Shrinker(Script script, std::uint64_t replays_max)
        : best_(std::move(script)), replays_max_(replays_max) {}

    Shrunk run() {
        cut_tail();
        bool is_smaller = true;
        while (is_smaller && !is_at_limit()) {
            is_smaller = drop_chunks(
                [this] { return best_.commands.size(); },
                [this](std::size_t begin, std::size_t count) { return drop_range(begin, count); });
            is_smaller |= drop_nodes();
            is_smaller |= clear_times();
            is_smaller |= clear_numbers();
        }
        Shrunk shrunk{std::move(best_), replays_, !is_at_limit()};
        return shrunk;
    }

private:
    bool is_at_limit() const { return replays_ >= replays_max_; }

    // Keeps the candidate if it breaks the same property.
    bool attempt(Script candidate) {
        if (is_at_limit()) return false;
        ++replays_;
        const Replay result = replay(candidate.world, candidate.pace, candidate.commands);
        if (!result.finding || result.finding->property != candidate.expected) return false;
        candidate.commands.resize(result.used);
        best_ = std::move(candidate);
        return true;
    }

    void cut_tail() { attempt(best_); }

    bool drop_range(std::size_t begin, std::size_t count) {
        Script candidate = best_;
        const auto first = candidate.commands.begin() + static_cast<std::ptrdiff_t>(begin);
        const std::size_t rest = candidate.commands.size() - begin;
        candidate.commands.erase(first, first + static_cast<std::ptrdiff_t>(std::min(count, rest)));
        return attempt(std::move(candidate));
    }

    // Removes observers, then spares, as long as the property still breaks.
    bool drop_nodes() {
        bool has_dropped = false;
        for (const auto field : {&WorldOptions::observers, &WorldOptions::spares}) {
            while (best_.world.*field > 0) {
                Script candidate = best_;
                --(candidate.world.*field);
                if (!attempt(std::move(candidate))) break;
                has_dropped = true;
            }
        }
        return has_dropped;
    }

    // Removes the times of commands where they are not needed.
    bool clear_times() {
        Script candidate = best_;
        for (Command& command : candidate.commands)
            command.at = Instant{};
        if (candidate.commands != best_.commands && attempt(candidate)) return true;
        bool has_cleared = false;
        for (std::size_t i = 0; i < best_.commands.size(); ++i) {
            if (best_.commands[i].at == Instant{}) continue;
            Script one = best_;
            one.commands[i].at = Instant{};
            has_cleared |= attempt(std::move(one));
        }
        return has_cleared;
    }

    // Replaces "message 17 of its kind" by "the oldest message of its kind" where possible.
    bool clear_numbers() {
        bool has_cleared = false;
        for (std::size_t i = 0; i < best_.commands.size(); ++i) {
            if (best_.commands[i].message.n == 0) continue;
            Script one = best_;
            one.commands[i].message.n = 0;
            has_cleared |= attempt(std::move(one));
        }
        return has_cleared;
    }

    Script best_;
    std::uint64_t replays_max_;
    std::uint64_t replays_ = 0;
};

}  // namespace

Shrunk shrink(const Script& script, std::uint64_t replays_max) {
    return Shrinker(script, replays_max).run();
}

}  // namespace glasslog::sim::direct
