// Chooses the commands of a random run of ZooKeeper: a random order of weighted commands, during
// which clients pause and servers lag from time to time, and then `settle`.

#include "sim/direct/zookeeper/model.hpp"

#include <algorithm>

namespace glasslog::sim::zk {
namespace {

void plan_strategy(Plan& plan, Strategy strategy) {
    direct::Weights<Verb>& weights = plan.weights;
    switch (strategy) {
        case Strategy::uniform:
            return;
        case Strategy::swarm:
            for (const CommandKind& kind : command_kinds) {
                if (!kind.is_essential) weights.swarm(kind.verb, 4, plan.dice);
            }
            return;
        case Strategy::reconnects:
            weights.scale({Verb::connect, Verb::get, Verb::exists, Verb::ls, Verb::install}, 3);
            weights.scale({Verb::restart, Verb::look, Verb::close, Verb::wait}, plan.dice.upto(2));
            plan.lag_every = 50 + plan.dice.upto(200);
            return;
        case Strategy::lossy_log:
            weights.scale({Verb::drop, Verb::resubmit, Verb::snapshot, Verb::restart, Verb::set},
                          3);
            weights[Verb::forward] /= 2;
            plan.reorders = true;
            return;
        case Strategy::long_pauses:
            weights.scale({Verb::lock, Verb::act, Verb::elect, Verb::control, Verb::direct}, 5);
            weights.scale({Verb::ping, Verb::wait}, 4);
            weights.scale({Verb::restart, Verb::look, Verb::close, Verb::cut, Verb::stall}, 0);
            weights[Verb::lead] = plan.dice.upto(2);
            plan.pause_every = 100 + plan.dice.upto(200);
            return;
    }
}

// Time is measured in tries. A pause has no command; it holds back the commands of its node.
class Adversary {
public:
    Adversary(const Plan& plan, const World& world)
        : plan_(plan), world_(world), dice_(plan.dice) {}

    std::size_t draw_length() { return 100 + dice_.upto(600); }

    std::optional<Command> draw(std::size_t now) {
        begin_pauses(now);
        const Command command = draw_command();
        if (is_held(command, now)) return std::nullopt;
        return command;
    }

private:
    void begin_pauses(std::size_t now) {
        if (plan_.pause_every > 0 && dice_.upto(plan_.pause_every) == 0) {
            const std::size_t until = now + 50 + dice_.upto(800);
            paused_until_.at(dice_.upto(world_.clients().size())) = until;
        }
        if (plan_.lag_every > 0 && dice_.upto(plan_.lag_every) == 0) {
            const std::size_t until = now + 20 + dice_.upto(400);
            lags_until_.at(dice_.upto(world_.servers().size())) = until;
        }
    }

    // A paused client neither sends nor receives. A server that lags does not apply the log.
    bool is_held(const Command& command, std::size_t now) const {
        const std::size_t index = command.who - std::size_t{1};
        if (is_of_client(command.verb)) return now < paused_until_.at(index);
        if (command.verb == Verb::apply) return now < lags_until_.at(index);
        return command.verb == Verb::deliver && now < std::ranges::max(lags_until_);
    }

    Command draw_command() {
        Command command{.verb = plan_.weights.pick(dice_.draw())};
        if (is_of_server(command.verb))
            command.who = static_cast<std::uint8_t>(1 + dice_.upto(world_.servers().size()));
        if (is_of_client(command.verb)) {
            command.who = static_cast<std::uint8_t>(1 + dice_.upto(world_.clients().size()));
            // A client without a connection would wait for the rare `connect`.
            const bool is_idle = !world_.clients().at(command.who - std::size_t{1}).connection;
            if (is_idle && command.verb == Verb::serve) command.verb = Verb::connect;
        }
        if (has_path(command.verb))
            command.path = static_cast<std::uint8_t>(dice_.upto(plan_.path_count));
        command.count = draw_count(command.verb);
        return command;
    }

    std::uint32_t draw_count(Verb verb) {
        switch (verb) {
            case Verb::create:
                return dice_.upto(3) == 0 ? 0 : dice_.upto(8);
            case Verb::remove:
            case Verb::set:
            case Verb::set_acl:
                return dice_.upto(2) == 0 ? 0 : dice_.upto(4);
            case Verb::multi:
                return draw_parts();
            case Verb::get:
            case Verb::exists:
            case Verb::ls:
            case Verb::reads:
                return dice_.upto(4) == 0 ? 0 : 1;
            case Verb::watch:
                return dice_.upto(2);
            case Verb::unwatch:
                return 1 + dice_.upto(5);
            case Verb::connect:
                return 1 + dice_.upto(world_.servers().size());
            case Verb::forward:
                return dice_.upto(plan_.reorders ? 2 : 10) == 0 ? dice_.upto(4) : 0;
            case Verb::apply:
                return dice_.upto(3);
            case Verb::stall:
                return dice_.upto(12);
            case Verb::wait:
                return dice_.upto(4) == 0 ? dice_.upto(8) : 0;
            default:
                return 0;
        }
    }

    std::uint32_t draw_parts() {
        std::uint32_t digits = 0;
        for (std::uint32_t count = dice_.upto(4); count > 0; --count)
            digits = digits * 10 + 1 + dice_.upto(7);
        return digits;
    }

    const Plan& plan_;
    const World& world_;
    direct::Dice dice_;
    std::array<std::size_t, clients_max> paused_until_{};
    std::array<std::size_t, servers_max> lags_until_{};
};

}  // namespace

Plan Model::plan(const direct::ExploreOptions&, std::size_t strategy, std::uint64_t seed) {
    Plan plan{.dice = direct::Dice(StableHash().add(seed))};
    direct::Dice& dice = plan.dice;
    plan.world.servers = dice.holds(1, 8) ? 1 + static_cast<int>(dice.upto(servers_max)) : 3;
    plan.world.clients = 2 + static_cast<int>(dice.upto(clients_max - 1));
    plan.path_count = 1 + dice.upto(paths.size());
    if (dice.holds(1, 2)) plan.pause_every = 100 + dice.upto(500);
    if (dice.holds(1, 2)) plan.lag_every = 100 + dice.upto(500);
    plan_strategy(plan, static_cast<Strategy>(strategy));
    return plan;
}

std::vector<direct::EffectCount> Model::drive(const Plan& plan, direct::Explorer<Model>& run) {
    Adversary adversary(plan, run.world());
    const std::size_t length = adversary.draw_length();
    run.apply_drawn(length, length * 10, [&](std::size_t now) { return adversary.draw(now); });
    if (!run.world().finding()) run.apply({.verb = Verb::settle});
    return run.count_commands(command_kinds, plan.weights);
}

}  // namespace glasslog::sim::zk
