// glasslog sim zookeeper: runs only the state machines of a ZooKeeper ensemble, and checks its
// guarantees after every event. Random runs, replays, shrinking.

#include "cli/common/commands.hpp"
#include "cli/sim/machine_command.hpp"
#include "sim/direct/zookeeper/script.hpp"

#include <fmt/format.h>

#include <memory>

namespace glasslog::cli {
namespace {

constexpr const char* sim_zookeeper_examples =
    "Examples:\n"
    "  glasslog sim zookeeper --seeds 1..100000 --jobs 2\n"
    "  glasslog sim zookeeper --seeds 1..1000 --rule zk-local-expiry\n"
    "  glasslog sim zookeeper --seed 1 --rule event=after_next_reply --shrink > late.zookeeper\n"
    "  glasslog sim zookeeper --replay late.zookeeper --trace\n"
    "Exit codes: 0 all properties hold, 1 one is violated, 2 invalid input.";

struct SimZooKeeperFlags : MachineFlags {
    bool is_listed = false;
};

void print_ensemble(const sim::zk::World& world) {
    constexpr std::array roles{"looking", "read-only", "follower", "leader"};
    for (const sim::zk::Server& server : world.servers()) {
        const zookeeper::MemberState& state = server.member.state();
        const zookeeper::TreeState& tree = server.member.tree().state();
        fmt::print(
            "    server {}: {}, zxid {}, znodes {}, sessions {}, connections {}, watches {}\n",
            server.id,
            roles.at(static_cast<std::size_t>(state.role)),
            hex(tree.zxid),
            tree.znodes.size(),
            tree.sessions.size(),
            state.connections.size(),
            state.watches.all().size());
    }
    int number = 0;
    for (const sim::zk::Client& client : world.clients()) {
        fmt::print("    client {}: {}, session {}, has seen zxid {}, unanswered {}\n",
                   ++number,
                   client.is_connected ? "connected" : "not connected",
                   hex(client.session.id),
                   hex(client.session.last_zxid_seen),
                   client.unanswered.size());
    }
}

ExitCode run_sim_zookeeper(const SimZooKeeperFlags& flags) {
    if (!flags.is_listed)
        return MachineVerb<sim::zk::Simulation>("sim zookeeper", flags, print_ensemble).run();
    for (const sim::Mistake* const mistake : sim::mistakes_of(sim::Simulation::zookeeper))
        fmt::print("{:<31}{}\n", mistake->name, mistake->about);
    return ExitCode::done;
}

}  // namespace

void add_sim_zookeeper_command(CLI::App& sim, Action& action) {
    CLI::App* verb = sim.add_subcommand(
        "zookeeper",
        "Run only the state machines of a ZooKeeper ensemble, and check its guarantees");
    auto flags = std::make_shared<SimZooKeeperFlags>();
    add_machine_flags(*verb, *flags, {"zookeeper-direct", "Z6", "servers and clients"});
    verb->add_flag("--list", flags->is_listed, "List the mistakes that --rule accepts");
    verb->footer(sim_zookeeper_examples);
    verb->callback([flags, &action] { action = [flags] { return run_sim_zookeeper(*flags); }; });
}

}  // namespace glasslog::cli
