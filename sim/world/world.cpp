#include "sim/world/world.hpp"

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "sim/world/engine.hpp"
#include "sim/world/network/sim_network.hpp"
#include "sim/world/node.hpp"
#include "sim/world/sim_store.hpp"

#include <deque>
#include <map>
#include <utility>

namespace glasslog::sim {

struct World::Parts {
    explicit Parts(const WorldConfig& given)
        : config(given), engine(given), network(engine, given.network) {}

    Node& at(NodeId node) {
        const auto index = static_cast<std::size_t>(node.value()) - 1;
        CHECK(index < nodes.size(), "node {}", node);
        return *nodes[index];
    }

    void inject_into_device(ActiveFault& active);
    void heal_in_device(ActiveFault& active);

    WorldConfig config;
    Engine engine;
    SimNetwork network;
    ForcedPaths forced_paths{engine};
    std::vector<std::unique_ptr<Node>> nodes;
    std::deque<ActiveFault> faults;
    SimStore store{engine};  // after the nodes, because it can have files of theirs
    std::map<NodeId, trace::EventId> last_crash;  // each node's last crash event
    std::vector<ActiveFault*> triggers;           // those that have neither fired nor been healed
    bool counts_messages = false;
    Lane lane;
    Lane inspections{.key = 1};
};

World::World(const WorldConfig& config) : parts_(std::make_unique<Parts>(config)) {}

World::~World() {
    // Destructors of programs may call the world, so they run while it still exists.
    for (const auto& node : parts_->nodes)
        parts_->engine.end_incarnation(node->id());
    for (const auto& node : parts_->nodes)
        node->destroy_program();
    parts_->engine.clear();
}

// --- nodes --------------------------------------------------------------------------------------

NodeId World::add_node(NodeConfig config, ProgramFactory factory) {
    CHECK(!find_node(config.name), "two nodes named {}", config.name);
    const Node::Surroundings around{parts_->engine, parts_->network, parts_->forced_paths};
    parts_->nodes.push_back(
        std::make_unique<Node>(around, parts_->config, std::move(config), std::move(factory)));
    return parts_->nodes.back()->id();
}

std::optional<NodeId> World::find_node(std::string_view name) const {
    for (const auto& node : parts_->nodes) {
        if (node->config().name == name) return node->id();
    }
    return std::nullopt;
}

const std::string& World::name_of(NodeId node) const {
    return parts_->at(node).config().name;
}

std::int32_t World::node_count() const {
    return static_cast<std::int32_t>(parts_->nodes.size());
}

void World::set_alias(const std::string& host, std::vector<NodeId> nodes) {
    parts_->network.set_alias(host, std::move(nodes));
}

void World::start(NodeId node) {
    parts_->at(node).begin();
}

void World::restart(NodeId node) {
    if (!is_running(node)) start(node);
}

void World::stop(NodeId node) {
    if (!is_running(node)) return;
    Engine& engine = parts_->engine;
    engine.after_event([this, node, &engine] {
        if (!is_running(node)) return;
        Node& stopping = parts_->at(node);
        stopping.destroy_program();
        stopping.drive().finish_writes();
        stopping.end();
        parts_->network.process_died(node);
        stopping.drive().process_died();
        engine.emit(node, trace::kinds::NodeStopped{});
    });
}

void World::crash(NodeId node) {
    if (!is_running(node)) return;
    Engine& engine = parts_->engine;
    std::unique_ptr<Program> program = parts_->at(node).end();
    parts_->last_crash[node] =
        engine.emit(node, trace::kinds::NodeCrashed{trace::CrashSort::process});
    parts_->network.process_died(node);
    parts_->at(node).drive().process_died();
    engine.after_event([gone = std::move(program)] {});
}

bool World::power_loss(NodeId node, const CrashModel& model) {
    Engine& engine = parts_->engine;
    std::unique_ptr<Program> program = parts_->at(node).end();
    parts_->last_crash[node] =
        engine.emit(node, trace::kinds::NodeCrashed{trace::CrashSort::power});
    parts_->network.machine_died(node);
    parts_->at(node).drive().process_died();
    const bool had_unsynced = parts_->at(node).drive().power_loss(model);
    engine.after_event([gone = std::move(program)] {});
    return had_unsynced;
}

void World::pause(NodeId node) {
    if (!is_running(node) || is_paused(node)) return;
    parts_->engine.pause(node);
    parts_->engine.emit(node, trace::kinds::NodePaused{});
}

void World::resume(NodeId node) {
    if (!is_paused(node)) return;
    parts_->engine.emit(node, trace::kinds::NodeResumed{});
    parts_->engine.resume(node);
}

bool World::is_running(NodeId node) const {
    return parts_->engine.is_running(node);
}

bool World::is_paused(NodeId node) const {
    return parts_->engine.is_paused(node);
}

Program* World::program(NodeId node) {
    return parts_->at(node).program();
}

// --- time ---------------------------------------------------------------------------------------

Instant World::now() const {
    return parts_->engine.now();
}

void World::at(Instant when, runtime::Task task) {
    parts_->engine.plan(when, parts_->lane, Owner{}, std::move(task));
}

void World::inspect_at(Instant when, runtime::Task task) {
    parts_->engine.plan(when, parts_->inspections, Owner{}, std::move(task));
}

bool World::step() {
    return parts_->engine.step(Instant::never());
}

void World::run_until(Instant when) {
    while (parts_->engine.step(when)) {
    }
    parts_->engine.advance_to(when);
}

bool World::run_until(UniqueFunction<bool()> finished, Duration limit) {
    const Instant end = now() + limit;
    while (!finished()) {
        if (parts_->engine.step(end)) continue;
        parts_->engine.advance_to(end);
        return finished();
    }
    return true;
}

bool World::run_to_end(Duration limit) {
    const Instant end = now() + limit;
    while (parts_->engine.step(end)) {
    }
    return parts_->engine.is_idle();
}

// --- faults -------------------------------------------------------------------------------------

void World::Parts::inject_into_device(ActiveFault& active) {
    const FaultPart part = kind_of(active.fault).part;
    if (part == FaultPart::network) return network.inject(active);
    if (part == FaultPart::store) return store.inject(active);
    if (part == FaultPart::code) return forced_paths.inject(active);
    auto& node = at(nodes_of(active.fault).front());
    if (part == FaultPart::disk) return node.drive().inject(active);
    CHECK(part == FaultPart::clock, "a fault of a process needs a case in World::inject");
    node.clock().inject(active);
}

// The store needs no call, because it skips the faults that are marked as healed.
void World::Parts::heal_in_device(ActiveFault& active) {
    const FaultPart part = kind_of(active.fault).part;
    if (part == FaultPart::process) std::erase(triggers, &active);
    if (part == FaultPart::code) forced_paths.heal(active);
    if (part == FaultPart::network) network.heal(active);
    if (part == FaultPart::disk) at(nodes_of(active.fault).front()).drive().heal(active);
    if (part == FaultPart::clock) at(nodes_of(active.fault).front()).clock().heal(active);
}

FaultId World::inject(Fault fault) {
    const FaultId id(static_cast<std::int32_t>(parts_->faults.size()) + 1);
    parts_->faults.push_back({id, std::move(fault), now(), false, 0, 0});
    ActiveFault& active = parts_->faults.back();
    const trace::EventId outer = parts_->engine.cause();
    // The cause of a restart is the crash, not the condition or time that the scenario waited for.
    const auto* const again = std::get_if<Restart>(&active.fault);
    const auto ended = parts_->last_crash.find(again == nullptr ? no_node : again->node);
    if (ended != parts_->last_crash.end()) parts_->engine.set_cause(ended->second);
    parts_->engine.set_cause(emit(no_node, fault_event(active.fault, node_names())));
    const auto process = [&](NodeId node, bool has_effect) {
        active.effects += has_effect ? 1 : 0;
        return node;
    };
    std::visit(overloaded{[&](const Crash& f) { crash(process(f.node, is_running(f.node))); },
                          [&](const PowerLoss& f) {
                              const bool was_running = is_running(f.node);
                              const bool had_unsynced = power_loss(f.node, f.model);
                              active.effects += was_running || had_unsynced ? 1 : 0;
                          },
                          [&](const Restart& f) { restart(process(f.node, !is_running(f.node))); },
                          [&](const Pause& f) {
                              active.held_before = parts_->engine.held_count(f.node);
                              pause(f.node);
                          },
                          [&](Busy& f) {
                              const auto reactors =
                                  static_cast<std::uint64_t>(parts_->at(f.node).config().reactors);
                              f.reactor = static_cast<std::int32_t>(
                                  below(draw(f.node, "busy", ""), reactors));
                              active.held_before = parts_->engine.held_count(f.node);
                              parts_->engine.set_busy(f.node, f.reactor, true);
                          },
                          [&](const CrashAt& f) { arm_trigger(id, f.node); },
                          [&](const PowerLossAt& f) { arm_trigger(id, f.node); },
                          [&](const auto&) { parts_->inject_into_device(active); }},
               active.fault);
    parts_->engine.set_cause(outer);
    return id;
}

void World::arm_trigger(FaultId id, NodeId node) {
    parts_->triggers.push_back(&parts_->faults.at(static_cast<std::size_t>(id.value()) - 1));
    parts_->at(node).drive().before_change([this, node] {
        const std::optional<Fault> due = count_step(node, CountedStep::disk_change);
        if (due) inject(*due);
        return due.has_value();
    });
    if (std::exchange(parts_->counts_messages, true)) return;
    observe([this](const trace::Event& event) {
        const bool is_sent = event.kind.value() == trace::kinds::MessageSent::kind.number;
        if (!is_sent && event.kind.value() != trace::kinds::MessageDelivered::kind.number) return;
        const auto due =
            count_step(event.node,
                       is_sent ? CountedStep::sent_message : CountedStep::received_message);
        if (!due) return;
        // The node is in the middle of a task, which its checkers must see completed.
        at(now(), [this, node = event.node, fault = *due] {
            if (is_running(node)) inject(fault);
        });
    });
}

// Returns the fault of a trigger that fires at this step.
std::optional<Fault> World::count_step(NodeId node, CountedStep step) {
    if (parts_->triggers.empty() || !is_running(node)) return std::nullopt;
    for (ActiveFault* const active : parts_->triggers) {
        const auto is_due = [&](const auto* trigger) {
            return trigger != nullptr && trigger->node == node && trigger->step == step &&
                   ++active->counted == trigger->number;
        };
        const auto* const power = std::get_if<PowerLossAt>(&active->fault);
        if (!is_due(power) && !is_due(std::get_if<CrashAt>(&active->fault))) continue;
        ++active->effects;
        std::erase(parts_->triggers, active);
        return power != nullptr ? Fault(PowerLoss{node, power->model}) : Crash{node};
    }
    return std::nullopt;
}

void World::heal(FaultId id) {
    const auto index = static_cast<std::size_t>(id.value()) - 1;
    CHECK(index < parts_->faults.size(), "fault {}", id);
    ActiveFault& active = parts_->faults[index];
    if (!heals(active.fault) || std::exchange(active.is_healed, true)) return;
    emit(no_node, healing_event(fault_event(active.fault, node_names())));
    std::visit(
        overloaded{[&](const Pause& f) {
                       active.effects = parts_->engine.held_count(f.node) - active.held_before;
                       resume(f.node);
                   },
                   [&](const Busy& f) {
                       active.effects = parts_->engine.held_count(f.node) - active.held_before;
                       parts_->engine.set_busy(f.node, f.reactor, false);
                   },
                   [&](const auto&) { parts_->heal_in_device(active); }},
        active.fault);
}

std::vector<FaultReport> World::faults() const {
    std::vector<FaultReport> out;
    out.reserve(parts_->faults.size());
    for (const ActiveFault& f : parts_->faults)
        out.push_back({f.id, f.fault, f.injected_at, f.is_healed, f.effects});
    return out;
}

std::vector<std::string> World::node_names() const {
    std::vector<std::string> names;
    for (const auto& node : parts_->nodes)
        names.push_back(node->config().name);
    return names;
}

void World::crash_at_boundary(NodeId node, std::uint64_t n, std::optional<CrashModel> model) {
    DiskDrive& drive = parts_->at(node).drive();
    drive.crash_at(drive.boundaries() + n, [this, node, model] {
        if (model) {
            power_loss(node, *model);
        } else {
            crash(node);
        }
    });
}

std::uint64_t World::boundaries(NodeId node) const {
    return parts_->at(node).drive().boundaries();
}

Instant World::disk_slow_until(NodeId node) const {
    return parts_->at(node).drive().slow_until();
}

void World::add_filter(LinkFilter& filter) {
    parts_->network.add_filter(filter);
}

void World::remove_filter(LinkFilter& filter) {
    parts_->network.remove_filter(filter);
}

void World::tap(Tap tap) {
    parts_->network.tap(std::move(tap));
}

DiskImage& World::disk(NodeId node) {
    return parts_->at(node).drive().image();
}

SimStore& World::store() {
    return parts_->store;
}

std::uint64_t World::draw(NodeId node, std::string_view domain, std::string_view entity) {
    return parts_->engine.random().next(domain, node, entity);
}

// --- trace --------------------------------------------------------------------------------------

std::uint64_t World::hash() const {
    return parts_->engine.hash();
}

std::uint64_t World::event_count() const {
    return parts_->engine.event_count();
}

trace::EventId World::emit_bytes(NodeId node, trace::EventKind kind, ByteView bytes) {
    return parts_->engine.emit(node, kind, bytes);
}

void World::observe(Observer observer) {
    parts_->engine.observe(std::move(observer));
}

}  // namespace glasslog::sim
