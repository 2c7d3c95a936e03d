#include "gui/stage/pace/facts/facts.hpp"

#include <algorithm>
#include <iterator>

namespace glasslog::gui::pace {
namespace {

constexpr std::size_t sweep_period = 128;  // in added records
constexpr std::size_t remembered_records_max = 2'048;

// A broker that is down still shows its last tiles, however far the others have moved on.
bool has_tile(const PartitionFacts& partition, Place place) {
    for (const auto& [node, log] : partition.logs) {
        const std::int64_t distance = log.spans.end() - place.offset;
        if (distance > 0 && distance <= std::int64_t(2 * tiles_max)) return true;
    }
    return std::ranges::count(partition.lost, place) > 0;
}

void sweep_records(PartitionFacts& partition) {
    auto& records = partition.records;
    if (records.empty()) return;
    const Offset oldest = records.rbegin()->first.offset - remembered_offsets;
    for (auto at = records.begin(); at != records.end() && at->first.offset < oldest;)
        at = has_tile(partition, at->first) ? std::next(at) : records.erase(at);
    while (records.size() > remembered_records_max)
        records.erase(records.begin());
}

}  // namespace

// -------------------------------------------------------------------------------------- partitions

const LogFacts* PartitionFacts::log_on(NodeId node) const {
    const auto found = logs.find(node);
    return found == logs.end() ? nullptr : &found->second;
}

bool PartitionFacts::is_in_sync(NodeId node) const {
    return in_sync.empty() || std::find(in_sync.begin(), in_sync.end(), node) != in_sync.end();
}

std::vector<NodeId> PartitionFacts::lacking(Offset offset) const {
    std::vector<NodeId> nodes;
    for (const auto& [node, log] : logs) {
        if (node != leader && is_in_sync(node) && log.spans.end() <= offset) nodes.push_back(node);
    }
    return nodes;
}

bool PartitionFacts::is_abandoned(Place place) const {
    if (place.epoch >= epoch || place.epoch == no_leader_epoch) return false;
    const LogFacts* const log = leader_log();
    return log != nullptr && log->spans.lacks(place);
}

const RecordFacts* PartitionFacts::find(Place place) const {
    if (place.epoch != no_leader_epoch) {
        const auto found = records.find(place);
        return found == records.end() ? nullptr : &found->second;
    }
    const auto after = records.lower_bound({place.offset + 1, no_leader_epoch});
    if (after == records.begin() || std::prev(after)->first.offset != place.offset) return nullptr;
    return &std::prev(after)->second;
}

RecordFacts* PartitionFacts::find(Place place) {
    return const_cast<RecordFacts*>(std::as_const(*this).find(place));
}

RecordFacts& PartitionFacts::remember(Place place) {
    if (RecordFacts* const known = find(place)) return *known;
    if (++added_count % sweep_period == 0) sweep_records(*this);
    return records[place];
}

const PartitionFacts* Facts::partition(const PartitionName& name) const {
    const auto found = partitions.find(name);
    return found == partitions.end() ? nullptr : &found->second;
}

PartitionFacts* Facts::edit(const PartitionName& name) {
    const auto found = partitions.find(name);
    if (found == partitions.end()) return nullptr;
    found->second.revision = ++revision;
    return &found->second;
}

std::vector<PartitionName> Facts::partitions_of(const std::string& topic) const {
    std::vector<PartitionName> names;
    auto at = partitions.lower_bound({topic, PartitionIndex(0)});
    for (; at != partitions.end() && at->first.topic == topic; ++at)
        names.push_back(at->first);
    return names;
}

// ------------------------------------------------------------------------------------------- nodes

const NodeFacts* Facts::node(NodeId id) const {
    for (const NodeFacts& one : nodes) {
        if (one.node.id == id) return &one;
    }
    return nullptr;
}

NodeFacts* Facts::node(NodeId id) {
    return const_cast<NodeFacts*>(std::as_const(*this).node(id));
}

const NodeFacts* Facts::node_named(std::string_view name) const {
    for (const NodeFacts& one : nodes) {
        if (!one.is_removed && one.node.name == name) return &one;
    }
    return nullptr;
}

NodeFacts* Facts::node_named(std::string_view name) {
    return const_cast<NodeFacts*>(std::as_const(*this).node_named(name));
}

bool Facts::is_up(NodeId id) const {
    const NodeFacts* const one = node(id);
    return one != nullptr && one->is_up();
}

bool Facts::is_gone(NodeId id) const {
    const NodeFacts* const one = node(id);
    return one != nullptr && (!one->is_up() || one->fenced);
}

bool Facts::is_controller(NodeId id) const {
    if (id == zookeeper_mode_controller) return id != no_node;
    const NodeFacts* const one = node(id);
    return one != nullptr && one->is_voter && one->role != trace::NodeRole::zookeeper &&
           one->quorum.role == trace::QuorumRole::leader;
}

const NodeFacts* Facts::quorum_leader() const {
    const NodeFacts* newest = nullptr;
    for (const NodeFacts& one : nodes) {
        if (!one.is_voter || !one.is_up() || one.quorum.role != trace::QuorumRole::leader) continue;
        if (newest == nullptr || one.quorum.epoch > newest->quorum.epoch) newest = &one;
    }
    return newest;
}

std::optional<Instant> Facts::cut_since(NodeId one, NodeId other) const {
    auto found = cuts.find({one, other});
    if (found == cuts.end()) found = cuts.find({other, one});
    return found == cuts.end() ? std::nullopt : std::optional(found->second);
}

bool Facts::has_cut_link(NodeId id) const {
    return std::ranges::any_of(cuts, [id](const auto& cut) {
        return cut.first.first == id || cut.first.second == id;
    });
}

bool Facts::is_visible(NodeId id) const {
    const NodeFacts* const one = node(id);
    if (one == nullptr || one->is_removed || one->role == trace::NodeRole::guest) return false;
    return !one->is_consumer() || !one->topic.empty() || !one->consumer.group.empty();
}

// --------------------------------------------------------------------------------------- consumers

bool ConsumerFacts::is_working() const {
    return std::ranges::any_of(readings,
                               [](const auto& entry) { return entry.second.pending_count > 0; });
}

const GroupFacts* Facts::group(const std::string& name) const {
    const auto found = groups.find(name);
    return found == groups.end() ? nullptr : &found->second;
}

bool Facts::is_member(const NodeFacts& consumer) const {
    const GroupFacts* const its = group(consumer.consumer.group);
    return its != nullptr && std::ranges::any_of(its->members, [&](const auto& member) {
               return member.second.client == consumer.node.name;
           });
}

std::vector<PartitionName> Facts::assignment_of(const NodeFacts& consumer) const {
    if (consumer.consumer.group.empty()) return partitions_of(consumer.topic);
    std::vector<PartitionName> names;
    const GroupFacts* const its = group(consumer.consumer.group);
    if (its == nullptr) return names;
    for (const auto& [id, member] : its->members) {
        if (member.client != consumer.node.name) continue;
        for (const PartitionName& name : member.partitions) {
            if (partitions.contains(name)) names.push_back(name);
        }
    }
    return names;
}

std::int64_t Facts::lag_of(const NodeFacts& consumer, const PartitionName& name) const {
    const PartitionFacts* const its = partition(name);
    if (its == nullptr || consumer.role == trace::NodeRole::registry) return 0;
    if (const GroupFacts* const own = group(consumer.consumer.group); own && own->is_shared)
        return 0;
    const auto reading = consumer.consumer.readings.find(name);
    const auto bookmark = its->bookmarks.find(consumer.consumer.group);
    Offset position(0);
    if (reading != consumer.consumer.readings.end()) {
        position = reading->second.done;
    } else if (bookmark != its->bookmarks.end()) {
        position = bookmark->second.offset;
    } else if (timing == Timing::real) {
        return 0;  // a real consumer may have begun at the end of the log
    }
    if (const LogFacts* const log = its->leader_log())
        position = std::max(position, log->spans.start());
    return std::max<std::int64_t>(0, std::min(its->lag_end, its->high_watermark) - position);
}

bool Facts::reports_work(const NodeFacts& consumer) const {
    return timing == Timing::simulated && !consumer.node.is_guest &&
           !consumer.consumer.group.empty();
}

}  // namespace glasslog::gui::pace
