// Nodes: start, stop and crash, their disks, the metadata that they have applied.

#include "core/timeline/fold/rule.hpp"
#include "core/trace/kinds/metadata.hpp"

#include <array>
#include <vector>

namespace glasslog::trace {
namespace {

void close_logs(const Step& step, LogState state) {
    for (auto& [key, log] : step.snapshot.replicas.edit()) {
        if (key.node != step.event.node) continue;
        ReplicaPicture& picture = log.edit();
        picture.state = state;
        picture.is_unsure = picture.is_unsure || state == LogState::uncertain;
    }
}

// A node that crashes cannot report the end of its connections, and an external client has no trace
// that could.
void close_external_connections(const Step& step) {
    std::vector<std::int64_t> closed;
    for (const auto& [id, connection] : *step.snapshot.connections) {
        const bool is_external = connection.from <= no_node;
        if (connection.to == step.event.node && is_external) closed.push_back(id);
    }
    for (const std::int64_t id : closed)
        step.close_connection(id);
}

// Such a consumer begins at the start of the log again.
void clear_tables(const Step& step) {
    for (auto& [key, client] : step.snapshot.clients.edit()) {
        if (key.node != step.event.node || !client->table || !client->table->is_in_memory) continue;
        ClientPicture& picture = client.edit();
        picture.table->values.clear();
        picture.consumed = 0;
        picture.consumed_upto = Offset(0);
    }
}

void node_started(const Step& step, const kinds::NodeStarted& k) {
    NodePicture& node = step.enter(NodeState::up);
    node.name = k.name;
    node.role = k.role;
    node.reactors = k.reactors;
    ++node.starts;
}

void node_crashed(const Step& step, const kinds::NodeCrashed& k) {
    const bool is_power = k.how == CrashSort::power;
    step.enter(is_power ? NodeState::lost_power : NodeState::crashed).quorum = {};
    close_logs(step, is_power ? LogState::uncertain : LogState::closed);
    close_external_connections(step);
    clear_tables(step);
    note_for_zookeeper(step);
    end_zookeeper_process(step);
}

void node_stopped(const Step& step, const kinds::NodeStopped& /*k*/) {
    step.enter(NodeState::stopped).quorum = {};
    close_logs(step, LogState::closed);
    clear_tables(step);
    end_zookeeper_process(step);
}

void node_paused(const Step& step, const kinds::NodePaused& /*k*/) {
    step.enter(NodeState::paused);
    note_for_zookeeper(step);
}

void node_resumed(const Step& step, const kinds::NodeResumed& /*k*/) {
    step.enter(NodeState::up);
    note_for_zookeeper(step);
}

void disk_state(const Step& step, const kinds::DiskState& k) {
    step.node().disk_state = k.state;
}

constexpr const char* damaged_disk = tr_later("damaged");

void damage_found(const Step& step, const kinds::DamageFound& /*k*/) {
    step.node().disk_state = damaged_disk;
}

void damage_repaired(const Step& step, const kinds::DamageRepaired& /*k*/) {
    if (step.node().disk_state == damaged_disk) step.node().disk_state = kinds::DiskState::healthy;
}

void metadata_committed(const Step& step, const kinds::MetadataCommitted& k) {
    step.node().metadata_offset = k.offset.value();
}

void broker_fenced(const Step& step, const kinds::BrokerFenced& k) {
    if (step.snapshot.nodes->contains(k.broker))
        step.snapshot.nodes.edit()[k.broker].edit().is_fenced = k.is_fenced;
}

}  // namespace

std::span<const Rule> node_rules() {
    static constexpr std::array rules{rule<node_started>,
                                      rule<node_crashed>,
                                      rule<node_stopped>,
                                      rule<node_paused>,
                                      rule<node_resumed>,
                                      rule<disk_state>,
                                      rule<damage_found>,
                                      rule<damage_repaired>,
                                      rule<metadata_committed>,
                                      rule<broker_fenced>};
    return rules;
}

}  // namespace glasslog::trace
