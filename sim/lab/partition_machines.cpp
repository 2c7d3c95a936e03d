// The steps of the laboratory on a partition and its controller. The controller notices each fault
// within its step, and all brokers that are alive learn the result. A broker that is cut off keeps
// its old metadata, so it may go on taking records as a leader.

#include "core/metadata/image/node_sets.hpp"
#include "sim/direct/exhibits/script_trace.hpp"
#include "sim/direct/exhibits/stage.hpp"
#include "sim/lab/machines.hpp"

#include <algorithm>

namespace glasslog::sim::lab {
namespace {

class PartitionMachines final : public Machines {
public:
    explicit PartitionMachines(const partitions::WorldOptions& options) : world_(options) {}

    std::unique_ptr<Machines> clone() const override {
        return std::make_unique<PartitionMachines>(*this);
    }

    std::string_view obstacle_to(const Step& step) const override;
    void take(const Step& step) override;
    void look(Cluster& cluster) const override;
    void add_hidden_state(StableHash& hash) const override;

    const std::optional<Finding>& finding() const override { return world_.finding(); }

    void show_on(Stage& stage) override {
        stage_ = &stage;
        show_world(stage, world_);
    }

private:
    using Verb = partitions::Verb;

    // An exchange needs a round for each epoch in which two logs differ.
    static constexpr int rounds_max = steps_max;

    const partitions::Broker& broker(int id) const {
        return world_.brokers()[static_cast<std::size_t>(id - 1)];
    }

    const partitions::Replica& replica(int id) const { return broker(id).replicas.front(); }

    const metadata::PartitionState& decided() const {
        return world_.controller().latest().partition(0);
    }

    int leader() const { return decided().leader.value(); }

    int count() const { return world_.options().brokers; }

    bool is_cut(int id) const { return (cut_ & only_node(id)) != 0; }

    bool is_alive(int id) const { return broker(id).is_up && !is_cut(id); }

    bool can_follow(int id) const { return is_alive(id) && leader() != nobody && leader() != id; }

    bool has_leaders_log(int id) const {
        return replica(id).log.batches == replica(leader()).log.batches;
    }

    std::string_view obstacle_to_copy(int id, int source) const;
    std::string_view obstacle_to_fault(Action fault, int id) const;
    bool has_nothing_to_copy(int id) const;
    bool apply(Verb verb, int id, std::uint32_t operand = 0);
    void write(int id);
    void copy(int id);
    void show_remains(int id);
    void set_cut(int id, bool is_now_cut);
    void spread_metadata();

    partitions::World world_;
    NodeSet cut_ = 0;
    int written_count_ = 0;
    Stage* stage_ = nullptr;
};

std::string_view PartitionMachines::obstacle_to(const Step& step) const {
    const int id = step.node;
    const auto is_follower = [&](const auto& other) { return can_follow(other.id.value()); };
    switch (step.action) {
        case Action::replicate:
            if (id != leader()) return "that broker is not the leader";
            return std::ranges::any_of(world_.brokers(), is_follower) ? "" : "no follower is alive";
        case Action::write:
            return replica(id).leads() ? "" : "that broker is not the leader";
        case Action::copy:
            return obstacle_to_copy(id, ids_in(step.peers).front());
        case Action::crash:
        case Action::cut_off:
        case Action::power_loss:
            return obstacle_to_fault(step.action, id);
        case Action::restart:
            return broker(id).is_up ? "that broker is running" : "";
        case Action::reconnect:
            return is_cut(id) ? "" : "that broker is not cut off";
        case Action::wait:
            return "";
        default:
            return "a partition has no such step";
    }
}

std::string_view PartitionMachines::obstacle_to_copy(int id, int source) const {
    if (source != leader()) return "the second broker is not the leader";
    if (!is_alive(id)) return "the first broker is down or cut off";
    return has_nothing_to_copy(id) ? "there is nothing to copy" : "";
}

// The world allows only the faults that Kafka promises to survive.
std::string_view PartitionMachines::obstacle_to_fault(Action fault, int id) const {
    if (!broker(id).is_up) return "that broker is down";
    if (fault == Action::cut_off) return is_cut(id) ? "that broker is cut off already" : "";
    if (fault == Action::crash ? world_.may_crash(broker(id)) : world_.may_lose_power(broker(id)))
        return "";
    if (world_.options().min_isr == 1)
        return "with min.insync.replicas=1, Kafka does not promise to survive a power loss";
    return "Kafka does not promise to survive one broker's power loss together with another's "
           "crash or power loss, unless all are in sync in between";
}

bool PartitionMachines::has_nothing_to_copy(int id) const {
    const replication::State& leading = replica(leader()).state();
    const auto known =
        std::ranges::find(leading.followers, NodeId(id), &replication::Follower::node);
    return metadata::contains(leading.isr, NodeId(id)) && has_leaders_log(id) &&
           known->log_end == leading.log_end &&
           replica(id).state().high_watermark == leading.high_watermark;
}

void PartitionMachines::take(const Step& step) {
    const int id = step.node;
    switch (step.action) {
        case Action::replicate:
            write(id);
            for (int other = 1; other <= count(); ++other) {
                if (can_follow(other)) copy(other);
            }
            return;
        case Action::write:
            return write(id);
        case Action::copy:
            return copy(id);
        case Action::crash:
        case Action::power_loss:
            apply(step.action == Action::crash ? Verb::kill : Verb::power, id);
            show_remains(id);
            set_cut(id, false);
            apply(Verb::fence, id);
            return spread_metadata();
        case Action::cut_off:
            set_cut(id, true);
            apply(Verb::fence, id);
            return spread_metadata();
        case Action::restart:
        case Action::reconnect:
            set_cut(id, false);
            apply(step.action == Action::restart ? Verb::start : Verb::learn, id);
            apply(Verb::beat, id);
            return spread_metadata();
        case Action::wait:
            if (leader() != nobody) return;
            for (int other = 1; other <= count(); ++other) {
                if (is_alive(other)) apply(Verb::beat, other);
            }
            return spread_metadata();
        default:
            UNREACHABLE("a partition has no step '{}'", kind_of(step.action).name);
    }
}

bool PartitionMachines::apply(Verb verb, int id, std::uint32_t operand) {
    const partitions::Command command{verb, static_cast<std::uint8_t>(id), 0, operand};
    if (stage_ == nullptr) return world_.apply(command);
    const partitions::World before = world_;
    if (!world_.apply(command)) return false;
    show_command(*stage_, before, command, world_);
    return true;
}

// This client has acks=1, so it sends its next record without waiting for a commit.
void PartitionMachines::write(int id) {
    constexpr std::uint32_t impatient_client = 2;
    ++written_count_;
    apply(Verb::produce, id, impatient_client);
    apply(Verb::write, id);
}

// The last Fetch confirms the records. Its response is lost, because a follower learns of a commit
// later than the leader, and a rule must not rely on more.
void PartitionMachines::copy(int id) {
    for (int round = 0; round < rounds_max; ++round) {
        for (const Verb verb : {Verb::fetch, Verb::serve, Verb::take, Verb::write})
            apply(verb, id);
        if (has_leaders_log(id)) break;
    }
    for (const Verb verb : {Verb::fetch, Verb::serve, Verb::lose})
        apply(verb, id);
    spread_metadata();
}

// The stage learns what a crash has left only when the broker starts again. The story tells it at
// once, so the picture gets the result of the recovery in advance.
void PartitionMachines::show_remains(int id) {
    if (stage_ == nullptr) return;
    const partitions::Replica& rest = replica(id);
    const PartitionIndex index(0);
    stage_->emit(NodeId(id), trace::kinds::RecoveryFinished{"orders", index, rest.log.end});
    stage_->emit(NodeId(id), trace::kinds::HighWatermarkMoved{"orders", index, rest.checkpoint});
}

void PartitionMachines::set_cut(int id, bool is_now_cut) {
    if (is_cut(id) == is_now_cut) return;
    cut_ ^= only_node(id);
    if (stage_ == nullptr) return;
    std::vector<NodeId> others{staged_controller};
    for (int other = 1; other <= count(); ++other) {
        if (other != id && !is_cut(other)) others.emplace_back(other);
    }
    const auto state = is_now_cut ? trace::LinkState::cut : trace::LinkState::up;
    for (const NodeId other : others) {
        stage_->emit(no_node, trace::kinds::LinkChanged{NodeId(id), other, state});
        stage_->emit(no_node, trace::kinds::LinkChanged{other, NodeId(id), state});
    }
}

// New metadata can make a leader propose an ISR, which is new metadata again.
void PartitionMachines::spread_metadata() {
    bool has_news = true;
    for (int round = 0; round < rounds_max && has_news; ++round) {
        has_news = false;
        for (int id = 1; id <= count(); ++id) {
            for (const Verb verb : {Verb::alter, Verb::altered, Verb::learn})
                has_news |= is_alive(id) && apply(verb, id);
        }
    }
    // The stage has the ISR from the leader, so without one it would keep showing the last.
    if (stage_ == nullptr || leader() != nobody) return;
    stage_->emit(NodeId(1),
                 trace::kinds::IsrChanged{"orders",
                                          PartitionIndex(0),
                                          decided().isr,
                                          decided().leader_epoch});
}

void PartitionMachines::look(Cluster& cluster) const {
    cluster.replicas = {};
    for (int id = 1; id <= count(); ++id) {
        const partitions::Replica& real = replica(id);
        const Offset committed = real.is_running() ? real.state().high_watermark : real.checkpoint;
        Replica seen{
            .id = id,
            .is_alive = is_alive(id),
            .is_cut_off = is_cut(id),
            .is_leading = real.leads(),
            .is_in_sync = metadata::contains(decided().isr, NodeId(id)),
            .is_eligible = metadata::contains(decided().eligible_leader_replicas, NodeId(id)),
            .log_end = static_cast<int>(real.log.end.value()),
            .high_watermark = static_cast<int>(committed.value())};
        for (const StoredBatch& batch : real.log.batches) {
            seen.last_epoch = batch.epoch.value();
            seen.log.push_back({static_cast<int>(batch.crc), seen.last_epoch});
        }
        cluster.replicas.push_back(seen);
    }
    cluster.leader = leader();
    if (leader() != nobody) cluster.epoch = decided().leader_epoch.value();
}

// Broker epochs and partition epochs only grow, and are only compared, so it is enough to say
// whether they are current. No time passes.
void PartitionMachines::add_hidden_state(StableHash& hash) const {
    add_numbers(hash,
                {cut_,
                 written_count_,
                 decided().leader_epoch.value(),
                 decided().leader_recovery_state,
                 std::ssize(decided().last_known_elr)});
    hash.add(world_.spent_budget());
    for (int id = 1; id <= count(); ++id) {
        const partitions::Replica& real = replica(id);
        add_numbers(hash, {real.is_running(), real.synced.value(), real.checkpoint.value()});
        for (const auto& entry : real.epochs.entries())
            add_numbers(hash, {entry.epoch.value(), entry.start.value()});
        if (!real.leads()) continue;
        const replication::State& state = real.state();
        add_numbers(
            hash,
            {state.leader_epoch.value(), state.epoch_start.value(), state.proposed.has_value()});
        for (const replication::Follower& follower : state.followers) {
            add_numbers(hash,
                        {metadata::contains(state.isr, follower.node),
                         follower.log_end.value(),
                         follower.is_eligible,
                         follower.caught_up_at.has_value(),
                         follower.broker_epoch == broker(follower.node.value()).epoch});
        }
    }
}

}  // namespace

std::unique_ptr<Machines> partition_machines(const Setup& setup, metadata::LeaderChooser& chooser) {
    partitions::WorldOptions options;
    options.brokers = setup.nodes;
    options.replicas = setup.nodes;
    options.min_isr = setup.min_isr;
    options.batch_count = steps_max;
    options.has_larger_batches = false;
    options.rules.controller.chooser = &chooser;
    // The other properties of this world assume Kafka's rule.
    options.watched = {&property::controller_sanity, &property::partition_sanity};
    return std::make_unique<PartitionMachines>(options);
}

}  // namespace glasslog::sim::lab
