#include "sim/direct/partitions/explorer.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

namespace glasslog::sim::partitions {
namespace {

constexpr std::array<std::string_view, strategy_count> strategy_names{
    {"uniform", "swarm", "metadata-cuts", "leader-shuffle", "slow-answers"}};

using Weights = std::array<std::uint32_t, verb_count>;

// How often each verb is tried, relative to the others. `settle` comes only at the end.
constexpr Weights usual_weights{30, 5,  6,  4,  1,  60, 60, 60, 4, 4, 60, 20, 4,
                                4,  20, 12, 12, 12, 2,  2,  1,  2, 1, 1,  10, 0};

constexpr std::array<Verb, 13> fault_verbs{Verb::retry,
                                           Verb::prune,
                                           Verb::lose,
                                           Verb::late,
                                           Verb::tick,
                                           Verb::save,
                                           Verb::fence,
                                           Verb::elect,
                                           Verb::move,
                                           Verb::kill,
                                           Verb::power,
                                           Verb::shutdown,
                                           Verb::list};

// What a broker is cut off from.
enum class Cut : std::uint8_t { metadata, followers, all };

constexpr std::size_t cut_count = 3;

bool is_metadata(Verb verb) {
    return verb == Verb::learn || verb == Verb::alter || verb == Verb::altered ||
           verb == Verb::beat;
}

bool is_replication(Verb verb) {
    return verb == Verb::serve || verb == Verb::take || verb == Verb::late;
}

class Explorer {
public:
    Explorer(const ExploreOptions& options, std::uint64_t seed) : seed_(seed) {
        report_.seed = seed;
        report_.strategy = options.strategy.value_or(static_cast<Strategy>(seed % strategy_count));
        plan_world(options);
        plan_faults();
    }

    RunReport run() {
        World world(report_.world);
        const std::uint64_t length = 100 + upto(1'000);
        for (std::uint64_t tries = 0; tries < length * 8 && report_.commands.size() < length;
             ++tries) {
            if (world.finding()) break;
            change_cuts(tries);
            const Command command = draw_command(world);
            if (is_held(command, tries)) continue;
            apply(world, command);
        }
        if (!world.finding()) apply(world, {.verb = Verb::settle});
        report_.finding = world.finding();
        report_.steps = world.steps();
        report_.digest = world.digest();
        return std::move(report_);
    }

private:
    std::uint64_t draw() { return StableHash().add(seed_).add(++draws_).value(); }

    std::size_t upto(std::size_t bound) { return below(draw(), bound); }

    bool holds(std::uint32_t parts, std::uint32_t whole) {
        return Ratio{parts, whole}.holds(draw());
    }

    std::uint32_t& weight(Verb verb) { return weights_.at(static_cast<std::size_t>(verb)); }

    // ---------------------------------------------------------------------------------- the plan

    void plan_world(const ExploreOptions& options) {
        WorldOptions& world = report_.world;
        world.rules = options.rules;
        world.watched = options.watched;
        world.brokers = holds(1, 3) ? 4 : 3;
        world.replicas = holds(1, 8) ? 2 : 3;
        world.partitions = holds(1, 6) ? 2 : 1;
        world.min_isr = holds(1, 5) ? 1 : 2;
        world.flush = holds(1, 6) ? 1 : 0;
        world.batch_count = holds(1, 2) ? 1 : 4;
    }

    void plan_faults() {
        weights_ = usual_weights;
        if (report_.strategy == Strategy::swarm) {
            for (const Verb verb : fault_verbs) {
                constexpr std::array<std::uint32_t, 4> factors{0, 0, 1, 6};
                weight(verb) *= factors.at(upto(factors.size()));
            }
        }
        if (report_.strategy == Strategy::metadata_cuts) {
            cut_every_[static_cast<std::size_t>(Cut::metadata)] = 50 + upto(300);
            weight(Verb::fence) = 6;
            plan_outdated();
        }
        if (report_.strategy == Strategy::leader_shuffle) {
            weight(Verb::fence) = 12;
            weight(Verb::elect) = 8;
            weight(Verb::beat) = 40;
        }
        if (report_.strategy == Strategy::slow_answers) {
            weight(Verb::altered) = 1;
            weight(Verb::fence) = 6;
            weight(Verb::tick) = 12;
        }
        if (holds(1, 3)) cut_every_[static_cast<std::size_t>(Cut::followers)] = 100 + upto(600);
        if (holds(1, 3)) cut_every_[static_cast<std::size_t>(Cut::all)] = 100 + upto(600);
        if (holds(1, 2)) weight(Verb::prune) = 0;
        for (std::size_t i = 0; i < verb_count; ++i)
            report_.requested |= weights_.at(i) > 0 ? 1U << i : 0U;
        sum_ = std::accumulate(weights_.begin(), weights_.end(), std::size_t{0});
    }

    // Brokers whose metadata is many versions old, in different ways. A restart would end this.
    void plan_outdated() {
        if (holds(1, 3)) return;
        learns_slowly_ = true;
        weight(Verb::learn) = 2 + static_cast<std::uint32_t>(upto(8));
        for (const Verb verb : {Verb::kill, Verb::power, Verb::shutdown, Verb::move})
            weight(verb) = 0;
    }

    // ------------------------------------------------------------------------------------ the run

    void apply(World& world, const Command& command) {
        if (!world.apply(command)) return;
        report_.commands.push_back(command);
        ++report_.applied.at(static_cast<std::size_t>(command.verb));
    }

    void change_cuts(std::uint64_t now) {
        for (std::size_t cut = 0; cut < cut_count; ++cut) {
            if (cut_every_.at(cut) == 0 || upto(cut_every_.at(cut)) != 0) continue;
            const std::size_t broker = upto(static_cast<std::size_t>(report_.world.brokers));
            cut_until_.at(broker).at(cut) = now + 50 + upto(800);
        }
    }

    bool is_held(const Command& command, std::uint64_t now) const {
        if (command.broker == 0) return false;
        const auto& until = cut_until_.at(command.broker - std::size_t{1});
        if (now < until[static_cast<std::size_t>(Cut::all)]) return command.verb != Verb::fence;
        if (is_metadata(command.verb)) return now < until[static_cast<std::size_t>(Cut::metadata)];
        return is_replication(command.verb) &&
               now < until[static_cast<std::size_t>(Cut::followers)];
    }

    Verb draw_verb() {
        std::size_t at = upto(sum_);
        std::size_t verb = 0;
        while (at >= weights_.at(verb))
            at -= weights_.at(verb++);
        return static_cast<Verb>(verb);
    }

    Command draw_command(const World& world) {
        Command command{.verb = draw_verb()};
        const WorldOptions& options = report_.world;
        command.broker =
            static_cast<std::uint8_t>(1 + upto(static_cast<std::size_t>(options.brokers)));
        if (options.partitions > 1) command.partition = static_cast<std::uint8_t>(upto(2));
        const metadata::PartitionState& state =
            world.controller().latest().partition(command.partition);
        switch (command.verb) {
            case Verb::produce:
            case Verb::retry:
                if (state.leader != no_node && holds(2, 3))
                    command.broker = static_cast<std::uint8_t>(state.leader.value());
                command.count = holds(1, 2) ? 0 : static_cast<std::uint32_t>(upto(client_count));
                break;
            case Verb::consume:
            case Verb::prune:
            case Verb::power:
                command.count = static_cast<std::uint32_t>(upto(3));
                break;
            case Verb::learn:
                command.count = holds(learns_slowly_ ? 2 : 1, 3) ? 1 : 0;
                break;
            case Verb::fence:
                command.count = holds(1, 8) ? 1 : 0;
                break;
            case Verb::alter:
                command.count = holds(1, 4) ? 1 + static_cast<std::uint32_t>(upto(2)) : 0;
                break;
            case Verb::move:
                command.count = draw_target();
                break;
            default:
                break;
        }
        return command;
    }

    // As many brokers as the partition has replicas, in random order; or 0.
    std::uint32_t draw_target() {
        if (holds(1, 6)) return 0;
        std::vector<std::uint32_t> rest(static_cast<std::size_t>(report_.world.brokers));
        std::iota(rest.begin(), rest.end(), 1U);
        std::uint32_t target = 0;
        for (int i = 0; i < report_.world.replicas; ++i) {
            const auto at = rest.begin() + static_cast<std::ptrdiff_t>(upto(rest.size()));
            target = target * 10 + *at;
            rest.erase(at);
        }
        return target;
    }

    std::uint64_t seed_;
    std::uint64_t draws_ = 0;
    Weights weights_{};
    std::size_t sum_ = 0;
    bool learns_slowly_ = false;                      // one version at a time
    std::array<std::size_t, cut_count> cut_every_{};  // tries, on average; 0: never
    std::array<std::array<std::uint64_t, cut_count>, brokers_max> cut_until_{};
    RunReport report_;
};

}  // namespace

std::string_view name_of(Strategy strategy) {
    return strategy_names.at(static_cast<std::size_t>(strategy));
}

std::optional<Strategy> find_strategy(std::string_view text) {
    for (std::size_t i = 0; i < strategy_names.size(); ++i) {
        if (strategy_names.at(i) == text) return static_cast<Strategy>(i);
    }
    return std::nullopt;
}

RunReport explore(const ExploreOptions& options, std::uint64_t seed) {
    return Explorer(options, seed).run();
}

}  // namespace glasslog::sim::partitions
