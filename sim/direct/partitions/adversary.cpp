// Chooses the commands of a random run of partitions: a random order of weighted commands, during
// which brokers are cut off from time to time, and then `settle`.

#include "sim/direct/partitions/model.hpp"

#include <numeric>

namespace glasslog::sim::partitions {
namespace {

constexpr std::size_t index_of(Cut cut) {
    return static_cast<std::size_t>(cut);
}

// --- the plan

void plan_world(Plan& plan) {
    WorldOptions& world = plan.world;
    world.brokers = plan.dice.holds(1, 3) ? 4 : 3;
    world.replicas = plan.dice.holds(1, 8) ? 2 : 3;
    world.partitions = plan.dice.holds(1, 6) ? 2 : 1;
    world.min_isr = plan.dice.holds(1, 5) ? 1 : 2;
    world.flush = plan.dice.holds(1, 6) ? 1 : 0;
    world.batch_count = plan.dice.holds(1, 2) ? 1 : 4;
    world.reports_logs = plan.dice.holds(2, 3);
}

void plan_swarm(Plan& plan) {
    constexpr std::uint32_t boost = 6;
    for (const CommandKind& kind : command_kinds) {
        if (kind.is_fault) plan.weights.swarm(kind.verb, boost, plan.dice);
    }
    plan.weights.swarm(Verb::list, boost, plan.dice);  // Progress does not depend on it either.
}

// Lets the metadata of brokers become many versions old. A restart would bring it up to date.
void plan_outdated(Plan& plan) {
    plan.learns_slowly = true;
    plan.weights[Verb::learn] = 2 + plan.dice.upto(8);
    plan.weights.scale({Verb::kill, Verb::power, Verb::shutdown, Verb::move}, 0);
}

void plan_strategy(Plan& plan, Strategy strategy) {
    switch (strategy) {
        case Strategy::uniform:
            return;
        case Strategy::swarm:
            return plan_swarm(plan);
        case Strategy::metadata_cuts:
            plan.cut_every[index_of(Cut::metadata)] = 50 + plan.dice.upto(300);
            plan.weights[Verb::fence] = 6;
            if (!plan.dice.holds(1, 3)) plan_outdated(plan);
            return;
        case Strategy::leader_shuffle:
            plan.weights[Verb::fence] = 12;
            plan.weights[Verb::elect] = 8;
            plan.weights[Verb::beat] = 40;
            return;
        case Strategy::slow_answers:
            plan.weights[Verb::altered] = 1;
            plan.weights[Verb::fence] = 6;
            plan.weights[Verb::tick] = 12;
            return;
    }
}

// --- the run

bool is_metadata(Verb verb) {
    return verb == Verb::learn || verb == Verb::alter || verb == Verb::altered ||
           verb == Verb::beat;
}

bool is_replication(Verb verb) {
    return verb == Verb::serve || verb == Verb::take || verb == Verb::late;
}

// Time is measured in tries. A cut has no command; it holds back the commands that would cross it.
class Adversary {
public:
    Adversary(const Plan& plan, const World& world)
        : plan_(plan), world_(world), dice_(plan.dice) {}

    std::size_t draw_length() { return 100 + dice_.upto(1'000); }

    std::optional<Command> draw(std::size_t now) {
        begin_cuts(now);
        const Command command = draw_command();
        if (is_held(command, now)) return std::nullopt;
        return command;
    }

private:
    std::size_t broker_count() const { return world_.brokers().size(); }

    void begin_cuts(std::size_t now) {
        for (std::size_t cut = 0; cut < cut_count; ++cut) {
            if (plan_.cut_every.at(cut) == 0 || dice_.upto(plan_.cut_every.at(cut)) != 0) continue;
            const std::size_t broker = dice_.upto(broker_count());
            cut_until_.at(broker).at(cut) = now + 50 + dice_.upto(800);
        }
    }

    bool is_held(const Command& command, std::size_t now) const {
        const auto& until = cut_until_.at(command.broker - std::size_t{1});
        if (now < until[index_of(Cut::all)]) return command.verb != Verb::fence;
        if (is_metadata(command.verb)) return now < until[index_of(Cut::metadata)];
        return is_replication(command.verb) && now < until[index_of(Cut::followers)];
    }

    Command draw_command() {
        Command command{.verb = plan_.weights.pick(dice_.draw())};
        command.broker = static_cast<std::uint8_t>(1 + dice_.upto(broker_count()));
        if (plan_.world.partitions > 1)
            command.partition = static_cast<std::uint8_t>(dice_.upto(2));
        const NodeId leader = world_.controller().latest().partition(command.partition).leader;
        const bool is_write = command.verb == Verb::produce || command.verb == Verb::retry;
        if (is_write && leader != no_node && dice_.holds(2, 3))
            command.broker = static_cast<std::uint8_t>(leader.value());
        command.count = draw_count(command.verb);
        return command;
    }

    std::uint32_t draw_count(Verb verb) {
        switch (verb) {
            case Verb::produce:
            case Verb::retry:
                return dice_.holds(1, 2) ? 0 : dice_.upto(client_count);
            case Verb::consume:
            case Verb::prune:
            case Verb::power:
                return dice_.upto(3);
            case Verb::learn:
                return dice_.holds(plan_.learns_slowly ? 2 : 1, 3) ? 1 : 0;
            case Verb::fence:
                return dice_.holds(1, 8) ? 1 : 0;
            case Verb::alter:
                return dice_.holds(1, 4) ? 1 + dice_.upto(2) : 0;
            case Verb::move:
                return draw_target();
            default:
                return 0;
        }
    }

    // Returns the operand of `move`: one digit for each of its brokers, in random order, or 0.
    std::uint32_t draw_target() {
        if (dice_.holds(1, 6)) return 0;
        std::vector<std::uint32_t> rest(broker_count());
        std::iota(rest.begin(), rest.end(), 1U);
        std::uint32_t target = 0;
        for (int i = 0; i < plan_.world.replicas; ++i) {
            const auto at = rest.begin() + static_cast<std::ptrdiff_t>(dice_.upto(rest.size()));
            target = target * 10 + *at;
            rest.erase(at);
        }
        return target;
    }

    const Plan& plan_;
    const World& world_;
    direct::Dice dice_;
    std::array<std::array<std::size_t, cut_count>, brokers_max> cut_until_{};
};

}  // namespace

Plan Model::plan(const direct::ExploreOptions&, std::size_t strategy, std::uint64_t seed) {
    Plan plan{.dice = direct::Dice(StableHash().add(seed))};
    plan_world(plan);
    plan_strategy(plan, static_cast<Strategy>(strategy));
    for (const Cut cut : {Cut::followers, Cut::all}) {
        if (plan.dice.holds(1, 3)) plan.cut_every[index_of(cut)] = 100 + plan.dice.upto(600);
    }
    if (plan.dice.holds(1, 2)) plan.weights[Verb::prune] = 0;
    return plan;
}

std::vector<direct::EffectCount> Model::drive(const Plan& plan, direct::Explorer<Model>& run) {
    Adversary adversary(plan, run.world());
    const std::size_t length = adversary.draw_length();
    run.apply_drawn(length, length * 8, [&](std::size_t now) { return adversary.draw(now); });
    if (!run.world().finding()) run.apply({.verb = Verb::settle});
    return run.count_commands(command_kinds, plan.weights);
}

}  // namespace glasslog::sim::partitions
