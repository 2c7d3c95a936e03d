#include "sim/direct/zookeeper/explorer.hpp"

#include "sim/direct/zookeeper/world.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

namespace glasslog::sim::zk {
namespace {

constexpr std::array<std::string_view, strategy_count> strategy_names{
    {"uniform", "swarm", "reconnects", "lossy-log", "long-pauses"}};

using Weights = std::array<std::uint32_t, verb_count>;

// How often each verb is tried, relative to the others. `settle` comes only at the end.
// clang-format off
constexpr Weights usual_weights{
    14, 8, 10, 1, 8,  6, 6, 6, 2, 1, 1, 2, 1,  // requests with a path
    2, 4, 1,                                   // sync, ping, close
    3, 4, 2, 2, 2, 2,                          // recipes
    3, 90, 10, 90, 2,                          // connections
    70, 2, 6, 80, 3, 2, 1, 1, 2, 1,            // servers
    5, 6, 0};                                  // wait, deliver, settle

// clang-format on

// Without these nothing would happen.
bool is_essential(Verb verb) {
    return verb == Verb::create || verb == Verb::connect || verb == Verb::serve ||
           verb == Verb::take || verb == Verb::forward || verb == Verb::apply || verb == Verb::lead;
}

class Explorer {
public:
    Explorer(const ExploreOptions& options, std::uint64_t seed) : seed_(seed) {
        report_.seed = seed;
        report_.strategy = options.strategy.value_or(static_cast<Strategy>(seed % strategy_count));
        report_.world.rules = options.rules;
        report_.world.watched = options.watched;
        report_.world.servers = upto(8) == 0 ? 1 + static_cast<int>(upto(servers_max)) : 3;
        report_.world.clients = 2 + static_cast<int>(upto(clients_max - 1));
        plan();
    }

    RunReport run() {
        World world(report_.world);
        const std::size_t length = 100 + upto(600);
        for (; tries_ < length * 10 && report_.commands.size() < length; ++tries_) {
            if (world.finding()) break;
            change_pauses();
            const Command command = draw_command(world);
            if (!is_held(command)) apply(world, command);
        }
        if (!world.finding()) apply(world, {.verb = Verb::settle});
        report_.finding = world.finding();
        report_.steps = world.steps();
        report_.digest = world.digest();
        return std::move(report_);
    }

private:
    std::uint32_t upto(std::size_t bound) {
        return static_cast<std::uint32_t>(
            below(StableHash().add(seed_).add(++draws_).value(), bound));
    }

    std::uint32_t& weight(Verb verb) { return weights_.at(static_cast<std::size_t>(verb)); }

    void scale(std::initializer_list<Verb> verbs, std::uint32_t factor) {
        for (const Verb verb : verbs)
            weight(verb) *= factor;
    }

    // ---------------------------------------------------------------------------------- the plan

    void plan() {
        weights_ = usual_weights;
        path_count_ = 1 + upto(paths.size());
        if (upto(2) == 0) pause_every_ = 100 + upto(500);
        if (upto(2) == 0) lag_every_ = 100 + upto(500);
        plan_strategy();
        for (std::size_t i = 0; i < verb_count; ++i)
            report_.requested |= weights_.at(i) > 0 ? std::uint64_t{1} << i : 0;
        sum_ = std::accumulate(weights_.begin(), weights_.end(), std::size_t{0});
    }

    void plan_strategy() {
        switch (report_.strategy) {
            case Strategy::uniform:
                return;
            case Strategy::swarm:
                for (std::size_t i = 0; i < verb_count; ++i) {
                    constexpr std::array<std::uint32_t, 4> factors{0, 0, 1, 4};
                    if (!is_essential(static_cast<Verb>(i))) weights_.at(i) *= factors.at(upto(4));
                }
                return;
            case Strategy::reconnects:
                scale({Verb::connect, Verb::get, Verb::exists, Verb::ls, Verb::install}, 3);
                scale({Verb::restart, Verb::look, Verb::close, Verb::wait}, upto(2));
                lag_every_ = 50 + upto(200);
                return;
            case Strategy::lossy_log:
                scale({Verb::drop, Verb::resubmit, Verb::snapshot, Verb::restart, Verb::set}, 3);
                weight(Verb::forward) /= 2;
                reorders_ = true;
                return;
            case Strategy::long_pauses:
                scale({Verb::lock, Verb::act, Verb::elect, Verb::control, Verb::direct}, 5);
                scale({Verb::ping, Verb::wait}, 4);
                scale({Verb::restart, Verb::look, Verb::close, Verb::cut, Verb::stall}, 0);
                weight(Verb::lead) = upto(2);
                pause_every_ = 100 + upto(200);
                return;
        }
    }

    // ------------------------------------------------------------------------------------ the run

    void apply(World& world, const Command& command) {
        if (!world.apply(command)) return;
        report_.commands.push_back(command);
        ++report_.applied.at(static_cast<std::size_t>(command.verb));
    }

    void change_pauses() {
        if (pause_every_ > 0 && upto(pause_every_) == 0) {
            const std::size_t until = tries_ + 50 + upto(800);
            paused_until_.at(upto(static_cast<std::size_t>(report_.world.clients))) = until;
        }
        if (lag_every_ > 0 && upto(lag_every_) == 0) {
            const std::size_t until = tries_ + 20 + upto(400);
            lags_until_.at(upto(static_cast<std::size_t>(report_.world.servers))) = until;
        }
    }

    // A paused client neither sends nor receives. A server that lags does not apply the log.
    bool is_held(const Command& command) const {
        const std::size_t index = command.who - std::size_t{1};
        if (is_of_client(command.verb)) return tries_ < paused_until_.at(index);
        if (command.verb == Verb::apply) return tries_ < lags_until_.at(index);
        return command.verb == Verb::deliver && tries_ < std::ranges::max(lags_until_);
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
        if (is_of_server(command.verb))
            command.who = static_cast<std::uint8_t>(1 + upto(world.servers().size()));
        if (is_of_client(command.verb)) {
            command.who = static_cast<std::uint8_t>(1 + upto(world.clients().size()));
            // A client without a connection would wait for the rare `connect`.
            const bool is_idle = !world.clients().at(command.who - std::size_t{1}).connection;
            if (is_idle && command.verb == Verb::serve) command.verb = Verb::connect;
        }
        if (has_path(command.verb)) command.path = static_cast<std::uint8_t>(upto(path_count_));
        command.count = draw_count(command.verb);
        return command;
    }

    std::uint32_t draw_count(Verb verb) {
        switch (verb) {
            case Verb::create:
                return upto(3) == 0 ? 0 : upto(8);
            case Verb::remove:
            case Verb::set:
            case Verb::set_acl:
                return upto(2) == 0 ? 0 : upto(4);
            case Verb::multi:
                return draw_parts();
            case Verb::get:
            case Verb::exists:
            case Verb::ls:
            case Verb::reads:
                return upto(4) == 0 ? 0 : 1;
            case Verb::watch:
                return upto(2);
            case Verb::unwatch:
                return 1 + upto(5);
            case Verb::connect:
                return 1 + upto(static_cast<std::size_t>(report_.world.servers));
            case Verb::forward:
                return upto(reorders_ ? 2 : 10) == 0 ? upto(4) : 0;
            case Verb::apply:
                return upto(3);
            case Verb::stall:
                return upto(12);
            case Verb::wait:
                return upto(4) == 0 ? upto(8) : 0;
            default:
                return 0;
        }
    }

    std::uint32_t draw_parts() {
        std::uint32_t digits = 0;
        for (std::uint32_t count = upto(4); count > 0; --count)
            digits = digits * 10 + 1 + upto(7);
        return digits;
    }

    std::uint64_t seed_;
    std::uint64_t draws_ = 0;
    std::size_t tries_ = 0;
    Weights weights_{};
    std::size_t sum_ = 0;
    std::size_t path_count_ = 1;  // few paths make requests meet
    bool reorders_ = false;
    std::size_t pause_every_ = 0;  // tries, on average; 0: never
    std::size_t lag_every_ = 0;
    std::array<std::size_t, clients_max> paused_until_{};
    std::array<std::size_t, servers_max> lags_until_{};
    RunReport report_;
};

}  // namespace

std::string_view name_of(Strategy strategy) {
    return strategy_names.at(static_cast<std::size_t>(strategy));
}

std::optional<Strategy> find_strategy(std::string_view text) {
    const auto found = std::ranges::find(strategy_names, text);
    if (found == strategy_names.end()) return std::nullopt;
    return static_cast<Strategy>(found - strategy_names.begin());
}

RunReport explore(const ExploreOptions& options, std::uint64_t seed) {
    return Explorer(options, seed).run();
}

}  // namespace glasslog::sim::zk
