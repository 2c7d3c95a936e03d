#include "gui/stage/pace/show/answer.hpp"

#include <utility>

namespace glasslog::gui::pace {

std::string Answer::name(NodeId id) const {
    const NodeFacts* const node = facts.node(id);
    return node == nullptr ? tr("node %1", id) : name(node->node.name);
}

std::string Answer::names(const std::vector<NodeId>& ids) const {
    std::vector<std::string> all;
    all.reserve(ids.size());
    for (const NodeId id : ids)
        all.push_back(name(id));
    if (all.size() < 2) return join(all, "");
    const std::string last = all.back();
    all.pop_back();
    return tr("%1 and %2", join(all, ", "), last);
}

std::string Answer::name(const PartitionName& partition) const {
    const auto& all = facts.partitions;
    if (all.empty() || all.begin()->first.topic == all.rbegin()->first.topic)
        return tr("partition %1", partition.partition);
    return tr("partition %1 of %2", partition.partition, name(partition.topic));
}

void Answer::step(std::optional<Instant> time, std::string text) {
    result.causes.push_back({time, std::move(text), false});
}

void Answer::harm(std::optional<Instant> time, std::string text) {
    result.causes.push_back({time, std::move(text), true});
}

bool Answer::add_obstacle(NodeId node, NodeId from) {
    const NodeFacts* const known = facts.node(node);
    if (known != nullptr && !known->is_up()) {
        harm(known->since, tr("%1 went off.", name(node)));
        return true;
    }
    const std::optional<Instant> cut = facts.cut_since(node, from);
    if (cut) harm(cut, tr("The link between %1 and %2 was cut.", name(from), name(node)));
    return cut.has_value();
}

}  // namespace glasslog::gui::pace
