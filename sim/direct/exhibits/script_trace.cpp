#include "sim/direct/exhibits/script_trace.hpp"

#include "core/trace/kinds/lesson.hpp"
#include "sim/direct/exhibits/narration.hpp"
#include "sim/direct/exhibits/stage.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>

namespace glasslog::sim {
namespace {

constexpr std::int16_t fetch_key = 1;
constexpr std::int16_t alter_partition_key = 56;

// --- Raft

std::vector<StagedNode> staged(const kraft::World& world) {
    std::vector<StagedNode> nodes;
    for (const kraft::Node& node : world.nodes()) {
        const std::string name = fmt::format("{}{}", node.can_vote ? 'c' : 'b', node.id);
        const auto role = node.can_vote ? trace::NodeRole::controller : trace::NodeRole::broker;
        nodes.push_back({node.id, name, role, node.is_up(), node.is_paused});
        if (!node.is_up()) continue;
        const raft::State& state = node.state();
        nodes.back().quorum_role = raft::reported_role(state);
        nodes.back().voted = state.voted.id;
        StagedLog log{std::string(metadata_topic), PartitionIndex(0)};
        for (const LoggedBatch& batch : node.disk.log()) {
            const auto crc = static_cast<std::int64_t>(batch.digest >> 32);
            log.batches.push_back({batch.base, batch.end - 1, batch.epoch, crc});
        }
        log.start = node.disk.log_start();
        log.synced = node.disk.durable_end();
        log.high_watermark = std::max(state.high_watermark, Offset(0));
        log.leader = state.leader;
        log.leader_epoch = state.epoch;
        nodes.back().logs = {std::move(log)};
    }
    return nodes;
}

std::optional<StagedMessage> message_of(const kraft::Command& command) {
    // These are Vote, BeginQuorumEpoch, EndQuorumEpoch, Fetch and FetchSnapshot. All other kinds
    // appear as AddRaftVoter.
    constexpr std::array<std::int16_t, 6> api_keys{52, 53, 54, fetch_key, 59, 80};
    const kraft::MessageName& name = command.message;
    if (command.verb != kraft::Verb::deliver || name.kind == kraft::any_kind) return std::nullopt;
    const std::size_t kind = name.kind % kraft::first_answer_kind;
    return StagedMessage{NodeId(name.from),
                         NodeId(name.to),
                         api_keys.at(std::min(kind, api_keys.size() - 1)),
                         name.kind >= kraft::first_answer_kind};
}

bool is_routine(kraft::Verb verb) {
    using enum kraft::Verb;
    return verb == deliver || verb == tick || verb == sync;
}

void show_links(Stage& stage, const kraft::World& before, const kraft::World& now) {
    const std::size_t count = now.nodes().size();
    for (std::size_t link = 0; link < count * count; ++link) {
        const std::size_t from = link / count + 1;
        const std::size_t to = link % count + 1;
        if (before.is_cut(from, to) == now.is_cut(from, to)) continue;
        stage.emit(no_node,
                   trace::kinds::LinkChanged{
                       now.node(from).id,
                       now.node(to).id,
                       now.is_cut(from, to) ? trace::LinkState::cut : trace::LinkState::up});
    }
}

// --- partitions

std::vector<StagedNode> staged(const partitions::World& world) {
    std::vector<StagedNode> nodes{{staged_controller, "c1", trace::NodeRole::controller, true}};
    for (const partitions::Broker& broker : world.brokers()) {
        nodes.push_back(
            {broker.id, fmt::format("b{}", broker.id), trace::NodeRole::broker, broker.is_up});
        const metadata::BrokerPtr& registered = world.controller().latest().broker(broker.id);
        nodes.back().is_fenced = registered != nullptr && registered->is_fenced;
        for (std::size_t at = 0; at < broker.replicas.size(); ++at) {
            const partitions::Replica& replica = broker.replicas[at];
            if (!replica.is_running()) continue;
            const replication::State& state = replica.state();
            nodes.back().logs.push_back({"orders",
                                         PartitionIndex(static_cast<std::int32_t>(at)),
                                         {replica.log.batches.begin(), replica.log.batches.end()},
                                         replica.log.start,
                                         replica.synced,
                                         state.high_watermark,
                                         replica.leads() ? broker.id : state.leader,
                                         state.leader_epoch,
                                         replica.leads() ? state.isr : trace::NodeList()});
        }
    }
    return nodes;
}

std::optional<StagedMessage> message_of(const partitions::Command& command,
                                        const partitions::World& world) {
    using enum partitions::Verb;
    const NodeId broker(command.broker);
    if (command.verb == alter) return {{broker, staged_controller, alter_partition_key, false}};
    if (command.verb == altered) return {{staged_controller, broker, alter_partition_key, true}};
    if (command.verb == learn) return {{staged_controller, broker, fetch_key, true}};
    if (command.verb != serve && command.verb != take) return std::nullopt;
    const auto& flight = world.brokers()[command.broker - 1U].replicas.at(command.partition).flight;
    if (!flight) return std::nullopt;
    if (command.verb == serve) return {{broker, flight->leader, fetch_key, false}};
    return {{flight->leader, broker, fetch_key, true}};
}

bool is_routine(partitions::Verb verb) {
    using enum partitions::Verb;
    return verb != lose && verb != late && verb != retry && verb < fence;
}

}  // namespace

void show_world(Stage& stage, const kraft::World& world) {
    stage.show(staged(world));
}

void show_world(Stage& stage, const partitions::World& world) {
    stage.show(staged(world));
}

void show_command(Stage& stage,
                  const kraft::World& before,
                  const kraft::Command& command,
                  const kraft::World& after) {
    stage.pass_time(message_of(command));
    show_links(stage, before, after);
    stage.show(staged(after), trace::CrashSort::power);
}

void show_command(Stage& stage,
                  const partitions::World& before,
                  const partitions::Command& command,
                  const partitions::World& after) {
    const bool is_power_loss = command.verb == partitions::Verb::power;
    stage.pass_time(message_of(command, before));
    stage.show(staged(after), is_power_loss ? trace::CrashSort::power : trace::CrashSort::process);
}

Expected<void, IoError> write_trace(const direct::Script<kraft::Model>& script,
                                    const std::string& introduction,
                                    trace::Sink& sink) {
    Stage stage(sink, {.build = "glasslog sim exhibits", .configuration = text(script)});
    kraft::World world(script.world);
    kraft::Pacer pacer(world, script.world.pace);
    show_world(stage, world);
    stage.emit(no_node, trace::kinds::Said{introduction, {}});
    stage.emit(no_node, trace::kinds::PanesShown{"map quorum"});
    for (const kraft::Command& command : script.commands) {
        if (world.finding()) break;
        // NOLINTNEXTLINE(performance-unnecessary-copy-initialization): the pacer changes the world.
        const kraft::World before = world;
        if (!pacer.apply(command)) continue;
        show_command(stage, before, command, world);
        if (!is_routine(command.verb)) stage.say(narration_of(command, script.world));
    }
    stage.judge(world.finding());
    return stage.finish();
}

Expected<void, IoError> write_trace(const direct::Script<partitions::Model>& script,
                                    const std::string& introduction,
                                    trace::Sink& sink) {
    Stage stage(sink, {.build = "glasslog sim exhibits", .configuration = text(script)});
    partitions::World world(script.world);
    show_world(stage, world);
    stage.emit(no_node, trace::kinds::Said{introduction, {}});
    stage.emit(no_node, trace::kinds::PanesShown{"map logs"});
    for (const partitions::Command& command : script.commands) {
        if (world.finding()) break;
        const partitions::World before = world;
        if (!world.apply(command)) continue;
        show_command(stage, before, command, world);
        if (!is_routine(command.verb)) stage.say(narration_of(command, script.world));
    }
    stage.judge(world.finding());
    return stage.finish();
}

}  // namespace glasslog::sim
