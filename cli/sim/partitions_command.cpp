// glasslog sim partitions: runs only the state machines of partitions and the controller, and
// checks the properties of replication after every event. Random runs, replays, shrinking.

#include "cli/common/commands.hpp"
#include "cli/sim/machine_command.hpp"
#include "sim/direct/partitions/script.hpp"

#include <fmt/format.h>

#include <memory>

namespace glasslog::cli {
namespace {

namespace partitions = sim::partitions;

constexpr const char* partitions_examples =
    "Examples:\n"
    "  glasslog sim partitions --seeds 1..100000 --jobs 2\n"
    "  glasslog sim partitions --seeds 1..1000 --rule truncation=own_high_watermark\n"
    "  glasslog sim partitions --seed 1 --rule commit=isr_before --shrink > lost.partitions\n"
    "  glasslog sim partitions --replay lost.partitions --trace\n"
    "Exit codes: 0 all properties hold, 1 one is violated, 2 invalid input.";

void print_replicas(const partitions::World& world) {
    for (const partitions::Broker& broker : world.brokers()) {
        for (const partitions::Replica& replica : broker.replicas) {
            if (!replica.is_running()) continue;
            const replication::State& state = replica.state();
            fmt::print("    {}: {} of epoch {}, log {}..{}, written {}, committed {}, ISR {}\n",
                       broker.id,
                       state.role == replication::Role::leader ? "leader" : "follower",
                       state.leader_epoch,
                       state.log_start,
                       state.log_end,
                       state.written_end,
                       state.high_watermark,
                       fmt::join(state.isr, ","));
        }
    }
}

}  // namespace

void add_partitions_command(CLI::App& sim, Action& action) {
    CLI::App* verb = sim.add_subcommand(
        "partitions",
        "Run only the state machines of partitions and the controller, and check replication");
    auto flags = std::make_shared<MachineFlags>();
    add_machine_flags(*verb, *flags, {"partitions", "K3", "replicas"});
    verb->footer(partitions_examples);
    verb->callback([flags, &action] {
        action = [flags] {
            return MachineVerb<partitions::Simulation>("sim partitions", *flags, print_replicas)
                .run();
        };
    });
}

}  // namespace glasslog::cli
