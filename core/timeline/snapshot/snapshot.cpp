#include "core/timeline/snapshot/snapshot.hpp"

#include "core/base/check.hpp"
#include "core/timeline/snapshot/zookeeper_picture.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <tuple>

namespace glasslog::trace {

const char* name(NodeState state) {
    switch (state) {
        case NodeState::unknown:
            return "unknown";
        case NodeState::up:
            return "up";
        case NodeState::paused:
            return "paused";
        case NodeState::crashed:
            return "crashed";
        case NodeState::lost_power:
            return "lost power";
        case NodeState::stopped:
            return "stopped";
    }
    UNREACHABLE();
}

const char* name(LogState state) {
    switch (state) {
        case LogState::open:
            return tr_later("open");
        case LogState::recovering:
            return tr_later("recovering");
        case LogState::closed:
            return tr_later("closed");
        case LogState::uncertain:
            return "uncertain";
    }
    UNREACHABLE();
}

std::string PartitionName::text() const {
    return fmt::format("{}-{}", topic, partition);
}

void ReplicaPicture::cut_transactional(Offset end) {
    if (transactional.empty() || transactional.back().last < end) return;
    std::erase_if(transactional, [end](const auto& batch) { return batch.last >= end; });
    for (TransactionalPicture& batch : transactional) {
        if (batch.marker < end) continue;
        batch.outcome = Outcome::open;
        batch.marker = Offset(-1);
    }
}

const TransactionalPicture* ReplicaPicture::transactional_at(Offset offset) const {
    const auto at =
        std::ranges::lower_bound(transactional, offset, {}, &TransactionalPicture::last);
    return at != transactional.end() && at->base <= offset ? &*at : nullptr;
}

bool ReplicaPicture::is_removed(Offset first, Offset last) const {
    const auto gap = std::ranges::lower_bound(gaps, last, {}, &GapPicture::last);
    return gap != gaps.end() && gap->base <= first;
}

Snapshot::Snapshot() = default;

std::string Snapshot::node_name(NodeId id) const {
    if (id == no_node) return "world";
    const auto found = nodes->find(id);
    const bool is_named = found != nodes->end() && !found->second->name.empty();
    return is_named ? found->second->name : fmt::format("node {}", id);
}

std::map<PartitionName, std::vector<const ReplicaPicture*>> Snapshot::replicas_by_partition()
    const {
    std::map<PartitionName, std::vector<const ReplicaPicture*>> out;
    for (const auto& [key, log] : *replicas)
        out[key.name].push_back(&*log);
    return out;
}

std::vector<NodeId> Snapshot::voters() const {
    const NodePicture* best = nullptr;
    const auto rank = [](const NodePicture& node) {
        const bool leads = node.quorum.role == QuorumRole::leader;
        return std::tuple(leads, leads ? node.quorum.epoch : LeaderEpoch(), node.voters_offset);
    };
    for (const auto& [id, node] : *nodes) {
        if (node->voters.empty()) continue;
        if (best == nullptr || rank(*best) < rank(*node)) best = &*node;
    }
    return best == nullptr ? std::vector<NodeId>() : best->voters;
}

const ReplicaPicture* leader_of(const std::vector<const ReplicaPicture*>& replicas) {
    if (replicas.empty()) return nullptr;
    const ReplicaPicture* const newest =
        *std::ranges::max_element(replicas, {}, &ReplicaPicture::leader_epoch);
    const auto leader = std::ranges::find(replicas, newest->leader, &ReplicaPicture::node);
    const bool leads = leader != replicas.end() && (*leader)->state == LogState::open &&
                       (*leader)->leader == newest->leader;
    return leads ? *leader : nullptr;
}

bool operator==(const Snapshot& a, const Snapshot& b) {
    return a.time == b.time && a.last == b.last && a.event_count == b.event_count &&
           a.overflow_count == b.overflow_count && a.nodes == b.nodes && a.replicas == b.replicas &&
           a.clients == b.clients && a.connections == b.connections && a.requests == b.requests &&
           a.in_flight == b.in_flight && a.dropped == b.dropped && a.links == b.links &&
           a.scenario == b.scenario && a.groups == b.groups && a.transactions == b.transactions &&
           a.records == b.records && a.zookeeper == b.zookeeper && a.copies == b.copies;
}

}  // namespace glasslog::trace
