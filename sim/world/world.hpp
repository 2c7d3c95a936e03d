#pragma once

// World: one simulated run: time, random numbers, nodes, network, disks, faults and trace.
// Deterministic: the same configuration, programs and calls give the same events in the same order.
//
//   World world(config);
//   const NodeId b1 = world.add_node({.name = "b1", .reactors = 2}, [](auto reactors) {
//       return std::make_unique<BrokerProgram>(std::move(reactors), config);
//   });
//   world.start(b1);
//   world.run_for(Duration::seconds(3));
//   world.power_loss(b1, CrashModel{});
//   world.restart(b1);

#include "core/runtime/runtime.hpp"
#include "core/trace/event.hpp"
#include "sim/faults/fault_kind.hpp"
#include "sim/world/config.hpp"
#include "sim/world/disk/disk_image.hpp"
#include "sim/world/network/link_filter.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::sim {

class SimStore;

// The process that runs on a node: a broker, a controller or a client.
class Program {
public:
    // Called after a crash, when calls of the runtime have no effect, and by World::stop, when they
    // do have an effect.
    virtual ~Program() = default;

    // Called once, as the first event of the incarnation.
    virtual void start() = 0;
};

// Called at every start of the node, with one Runtime for each reactor, in order.
using ProgramFactory =
    UniqueFunction<std::unique_ptr<Program>(std::vector<runtime::Runtime> reactors)>;

// Called for every event of the trace, after it was hashed. An observer runs in the middle of a
// node's code: it may change the world only through World::at.
using Observer = UniqueFunction<void(const trace::Event& event)>;

class World {
public:
    explicit World(const WorldConfig& config);
    ~World();
    World(const World&) = delete;
    World& operator=(const World&) = delete;

    // --- nodes. Numbers count from 1 in the order of adding.

    NodeId add_node(NodeConfig config, ProgramFactory factory);
    std::optional<NodeId> find_node(std::string_view name) const;
    const std::string& name_of(NodeId node) const;
    std::int32_t node_count() const;

    // From now on, connections to `host` lead to these nodes in turn, even if a node has that name.
    // Only its controller port stays: a voter that has missed the removal of another would
    // otherwise send its requests to itself.
    void set_alias(const std::string& host, std::vector<NodeId> nodes);

    // Creates and starts the program. The node must not be running.
    void start(NodeId node);

    // Destroys the program while its runtime still works, then ends the process. Unlike after a
    // crash, calls made by destructors take effect.
    void stop(NodeId node);

    // Has no effect if the node is not running. The program is destroyed when the current event
    // returns; outside of events, immediately.
    void crash(NodeId node);

    // The node need not be running, because its page cache can still contain unsynced data. Returns
    // true if unsynced data was lost.
    bool power_loss(NodeId node, const CrashModel& model);

    // Like start(), but without effect when the node is running.
    void restart(NodeId node);
    void pause(NodeId node);
    void resume(NodeId node);
    bool is_running(NodeId node) const;  // also while paused
    bool is_paused(NodeId node) const;

    // The running program; nullptr when the node is not running.
    Program* program(NodeId node);

    // --- time

    // The time of the world; nodes have their own clocks.
    Instant now() const;

    // Runs `task` as an event of the world itself: faults, checks, the scenario's steps.
    void at(Instant when, runtime::Task task);

    // Runs a `task` that only reads. Unlike at(), it leaves the order of all other events as it is,
    // so a run is the same with and without the checker that plans it.
    void inspect_at(Instant when, runtime::Task task);

    // Runs the next event; returns false when no event is planned.
    bool step();

    // Runs all events up to and including `when`, and sets the time to `when`.
    void run_until(Instant when);

    void run_for(Duration duration) { run_until(now() + duration); }

    // Runs until `finished` returns true; it is called between events. Returns false when `limit`
    // passes first.
    bool run_until(UniqueFunction<bool()> finished, Duration limit);

    // Runs until no event is planned. Returns false when that takes longer than `limit`.
    bool run_to_end(Duration limit = Duration::seconds(3600));

    // --- faults

    // Injects a fault immediately. A fault that can be healed lasts until heal(); heal() has no
    // effect on other faults.
    FaultId inject(Fault fault);
    void heal(FaultId id);
    std::vector<FaultReport> faults() const;

    // Returns the names of all nodes, as fault_event() takes them.
    std::vector<std::string> node_names() const;

    // Plans a power loss (without a model: a process crash) instead of the n-th change of the
    // node's disk from now on (0: the next change). Changes are writes, truncations, syncs,
    // creations, renames and removals. See CrashTestNode.
    void crash_at_boundary(NodeId node, std::uint64_t n, std::optional<CrashModel> model);

    // The number of such changes so far.
    std::uint64_t boundaries(NodeId node) const;

    // Additional filters, called together with the faults; see link_filter.hpp. When a filter is
    // removed, held packets are filtered again.
    void add_filter(LinkFilter& filter);
    void remove_filter(LinkFilter& filter);

    // Replaces the previous tap. It is called before the message_sent event of the message.
    void tap(Tap tap);

    DiskImage& disk(NodeId node);

    // When the last operation ends that was started while the disk was slow.
    Instant disk_slow_until(NodeId node) const;

    SimStore& store();

    // The next random number of the node, from the same sequence as runtime::Random: H(seed,
    // domain, node, entity, n). no_node: of the world.
    std::uint64_t draw(NodeId node, std::string_view domain, std::string_view entity);

    // --- trace

    // The hash of every event so far; see trace::TraceHash. Observers and trace levels do not
    // change it.
    std::uint64_t hash() const;

    // The number of events that ran. It differs from the number of events in the trace.
    std::uint64_t event_count() const;

    // Emits an event of the world (no_node) or of a node.
    template <typename Kind>
    trace::EventId emit(NodeId node, const Kind& fields) {
        return emit_bytes(node, trace::EventKind(Kind::kind.number), trace::encode(fields).view());
    }

    // Observers are called in the order in which they were added and live as long as the world.
    void observe(Observer observer);

private:
    struct Parts;

    void arm_trigger(FaultId id, NodeId node);
    std::optional<Fault> count_step(NodeId node, CountedStep step);
    trace::EventId emit_bytes(NodeId node, trace::EventKind kind, ByteView bytes);

    std::unique_ptr<Parts> parts_;
};

}  // namespace glasslog::sim
