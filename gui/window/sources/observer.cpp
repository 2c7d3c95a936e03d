#include "gui/window/sources/observer.hpp"

#include "core/base/internal_topics.hpp"
#include "core/timeline/snapshot/group_picture.hpp"
#include "core/trace/kinds/group.hpp"
#include "core/trace/kinds/metadata.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::gui {
namespace {

namespace kinds = trace::kinds;

// It includes the fenced brokers, which Metadata lists only as replicas.
std::set<NodeId> all_brokers(const client::ClusterView& view) {
    std::set<NodeId> out;
    for (const auto& [id, endpoint] : view.brokers())
        out.insert(id);
    for (const auto& [name, topic] : view.topics()) {
        for (const auto& [index, partition] : topic.partitions)
            out.insert(partition.replicas.begin(), partition.replicas.end());
    }
    return out;
}

// Adds the next `count` candidates from `turn` on, and advances `turn`.
template <typename T>
void add_in_turns(const std::vector<T>& candidates,
                  std::size_t count,
                  std::size_t& turn,
                  std::set<T>& out) {
    for (std::size_t i = 0; i < std::min(count, candidates.size()); ++i)
        out.insert(candidates[turn++ % candidates.size()]);
}

// The first partitions_max partitions.
std::vector<std::pair<client::TopicPartition, client::PartitionView>> pictured_partitions(
    const client::ClusterView& view) {
    std::vector<std::pair<client::TopicPartition, client::PartitionView>> out;
    for (const auto& [name, topic] : view.topics()) {
        for (const auto& [index, partition] : topic.partitions) {
            if (out.size() == ClusterObserver::partitions_max) return out;
            out.emplace_back(client::TopicPartition{name, index}, partition);
        }
    }
    return out;
}

// Returns the names of the partitions, as an event has them.
trace::PartitionList listed(const client::PartitionSet& partitions) {
    trace::PartitionList names;
    for (const client::TopicPartition& partition : partitions)
        names.add(partition.text());
    return names;
}

}  // namespace

std::vector<trace::Event> ClusterObserver::see(const Observation& seen) {
    std::vector<trace::Event> out;
    see_brokers(seen, out);
    see_quorum(seen, out);
    see_deletions(seen, out);
    for (const auto& [name, partition] : pictured_partitions(seen.view))
        see_partition(seen, name, partition, out);
    see_groups(seen, out);
    return out;
}

void ClusterObserver::forget(NodeId node) {
    nodes_.erase(node);
    voters_.erase(node);
    listed_.erase(node);
    std::erase_if(groups_, [node](const auto& entry) {
        return entry.second.description.coordinator.node == node;
    });
    std::erase_if(replicas_, [node](const auto& entry) { return entry.first.second == node; });
}

std::set<client::TopicPartition> ClusterObserver::choose_partitions(
    const client::ClusterView& view, const std::set<NodeId>& sampled) {
    std::set<client::TopicPartition> chosen;
    std::vector<client::TopicPartition> known;
    for (const auto& entry : pictured_partitions(view)) {
        const auto is_new = [&](NodeId node) {
            const auto replica = replicas_.find({entry.first, node});
            return view.brokers().contains(node) &&
                   (replica == replicas_.end() || !replica->second.ends);
        };
        const auto is_sampled = [&](NodeId node) { return sampled.contains(node); };
        if (std::ranges::any_of(entry.second.replicas, is_new)) {
            chosen.insert(entry.first);
        } else if (std::ranges::any_of(entry.second.replicas, is_sampled)) {
            known.push_back(entry.first);
        }
    }
    add_in_turns(known, sampled_partitions_max, partition_turn_, chosen);
    return chosen;
}

std::set<std::string> ClusterObserver::choose_groups(const client::SurveyResult& listed) {
    std::set<std::string> chosen;
    std::vector<std::string> known;
    for (const auto& [id, group] : listed.groups) {
        if (groups_.contains(id)) {
            known.push_back(id);
        } else if (groups_.size() + chosen.size() < trace::pictured_groups_max) {
            chosen.insert(id);
        }
    }
    add_in_turns(known, sampled_groups_max, group_turn_, chosen);
    return chosen;
}

// Metadata has only brokers that are not fenced.
void ClusterObserver::see_brokers(const Observation& seen, std::vector<trace::Event>& out) {
    const std::set<NodeId> brokers = all_brokers(seen.view);
    for (const NodeId id : brokers) {
        if (nodes_.insert(id).second) {
            out.push_back(make(seen.time,
                               id,
                               kinds::NodeStarted{.name = fmt::format("node {}", id),
                                                  .role = trace::NodeRole::broker,
                                                  .reactors = 1}));
        }
        if (seen.view.brokers().contains(id) && fenced_.erase(id) > 0)
            out.push_back(make(seen.time, id, kinds::BrokerFenced{id, false}));
    }
    for (const NodeId id : nodes_) {
        const bool is_only_controller = voters_.contains(id) && !brokers.contains(id);
        const bool is_listed = seen.view.brokers().contains(id) || is_only_controller;
        if (!is_listed && fenced_.insert(id).second)
            out.push_back(make(seen.time, id, kinds::BrokerFenced{id, true}));
    }
}

void ClusterObserver::see_partition(const Observation& seen,
                                    const client::TopicPartition& name,
                                    const client::PartitionView& partition,
                                    std::vector<trace::Event>& out) {
    const Leading leading(partition.leader, partition.leader_epoch);
    for (const NodeId node : partition.replicas) {
        if (fenced_.contains(node) && !replicas_.contains({name, node})) continue;  // log unknown
        const auto [known, is_new] = replicas_.try_emplace({name, node});
        see_log(seen, name, node, out);
        if (!is_new && known->second.leading == leading) continue;
        known->second.leading = leading;
        out.push_back(make(seen.time,
                           node,
                           kinds::LeaderChanged{name.topic,
                                                name.partition,
                                                partition.leader,
                                                partition.leader_epoch}));
    }
    auto& isr = isr_[name];
    if (isr == partition.isr || partition.leader == no_node) return;
    isr = partition.isr;
    out.push_back(make(seen.time,
                       partition.leader,
                       kinds::IsrChanged{name.topic, name.partition, isr, partition.leader_epoch}));
}

// The records between two polls are reported as one batch. The log end of a replica is not public:
// those in the ISR have at least the records below the high watermark.
void ClusterObserver::see_log(const Observation& seen,
                              const client::TopicPartition& name,
                              NodeId node,
                              std::vector<trace::Event>& out) {
    const std::optional<client::LogEnds> ends = seen.survey.ends_of(name);
    if (!ends) return;
    const auto add = [&](const auto& fields) { out.push_back(make(seen.time, node, fields)); };
    const auto& [topic, index] = name;
    std::optional<client::LogEnds>& known = replicas_.at({name, node}).ends;
    if (!known) {
        known = ends;
        add(kinds::LogOpened{topic, index, ends->start, ends->end});
        return add(kinds::HighWatermarkMoved{topic, index, ends->end});
    }
    const client::PartitionView& partition = *seen.view.find_partition(name);
    if (!seen.sampled.contains(node) || std::ranges::count(partition.isr, node) == 0) return;
    if (ends->end < known->end) add(kinds::LogTruncated{topic, index, ends->end, 0});
    if (ends->end > known->end) {
        const std::int64_t count = std::min<std::int64_t>(ends->end - known->end, INT32_MAX);
        add(kinds::BatchAppended{.topic = topic,
                                 .partition = index,
                                 .base = known->end,
                                 .last = ends->end - 1,
                                 .leader_epoch = partition.leader_epoch,
                                 .records = static_cast<std::int32_t>(count)});
        add(kinds::HighWatermarkMoved{topic, index, ends->end});
    }
    if (ends->start != known->start) add(kinds::LogStartMoved{topic, index, ends->start});
    known = ends;
}

// Reports deleted topics and moved replicas. A node with a feed reports them itself.
void ClusterObserver::see_deletions(const Observation& seen, std::vector<trace::Event>& out) {
    const auto is_deleted = [&](const client::TopicPartition& name, NodeId node) {
        const client::TopicView* const topic = seen.view.find_topic(name.topic);
        if (topic != nullptr && topic->error != protocol::WireError::none) return false;
        const client::PartitionView* const partition = seen.view.find_partition(name);
        return partition == nullptr || std::ranges::count(partition->replicas, node) == 0;
    };
    std::erase_if(replicas_, [&](const auto& entry) {
        const auto& [name, node] = entry.first;
        if (!is_deleted(name, node)) return false;
        isr_.erase(name);
        if (seen.sampled.contains(node) || fenced_.contains(node))
            out.push_back(
                make(seen.time, node, kinds::PartitionDeleted{name.topic, name.partition}));
        return true;
    });
}

void ClusterObserver::see_groups(const Observation& seen, std::vector<trace::Event>& out) {
    std::erase_if(groups_, [&](const auto& entry) {
        const auto& [id, group] = entry;
        const NodeId node = group.description.coordinator.node;
        if (!seen.survey.listed.contains(node) || seen.survey.groups.contains(id)) return false;
        const auto type =
            trace::Word<trace::GroupProtocol>::from_text(group.description.summary.type);
        out.push_back(make(seen.time,
                           node,
                           kinds::GroupChanged{id, type, trace::GroupState::dead, -1, 0, {}}));
        return true;
    });
    for (const auto& [id, group] : seen.survey.groups) {
        if (group.is_described) see_group(seen.time, group, out);
    }
    listed_.insert(seen.survey.listed.begin(), seen.survey.listed.end());
}

void ClusterObserver::see_group(Instant time,
                                const client::SurveyedGroup& group,
                                std::vector<trace::Event>& out) {
    const NodeId node = group.description.coordinator.node;
    const auto add = [&](const auto& fields) { out.push_back(make(time, node, fields)); };
    const auto& [id, type, state] = group.description.summary;
    client::SurveyedGroup& known = groups_[id];
    if (known.description.coordinator.node != node) {
        known = {};
        add(kinds::GroupLoaded{id});
    }
    const auto member_count = static_cast<std::int32_t>(group.description.members.size());
    if (known.description.summary.state != state || known.description.summary.type != type ||
        known.generation != group.generation) {
        add(kinds::GroupChanged{id,
                                trace::Word<trace::GroupProtocol>::from_text(type),
                                trace::Word<trace::GroupState>::from_text(state),
                                group.generation,
                                member_count,
                                {}});
    }
    see_members(time, group, out);
    const auto add_commit = [&](const client::TopicPartition& name, Offset offset) {
        add(kinds::OffsetCommitted{group.description.summary.group_id,
                                   {},
                                   group.generation,
                                   name.topic,
                                   name.partition,
                                   offset});
    };
    for (const auto& [name, committed] : known.offsets) {
        if (!group.offsets.contains(name)) add_commit(name, no_offset);
    }
    for (const auto& [name, committed] : group.offsets) {
        const auto before = known.offsets.find(name);
        if (before == known.offsets.end() || before->second.offset != committed.offset)
            add_commit(name, committed.offset);
    }
    known = group;
}

void ClusterObserver::see_members(Instant time,
                                  const client::SurveyedGroup& group,
                                  std::vector<trace::Event>& out) {
    const NodeId node = group.description.coordinator.node;
    const auto add = [&](const auto& fields) { out.push_back(make(time, node, fields)); };
    const std::string& id = group.description.summary.group_id;
    std::map<std::string, client::PartitionSet> before;
    for (const client::MemberDescription& member : groups_.at(id).description.members)
        before[member.member_id] = member.partitions;
    for (const client::MemberDescription& member : group.description.members) {
        const auto [owned, is_new] = before.try_emplace(member.member_id);
        if (is_new) add(kinds::MemberJoined{id, member.member_id, member.client_id});
        if (owned->second != member.partitions)
            add(kinds::MemberAssigned{id,
                                      member.member_id,
                                      group.generation,
                                      listed(member.partitions)});
        before.erase(owned);
    }
    for (const auto& [member, owned] : before)
        add(kinds::MemberRemoved{id, member, "no longer listed"});
}

void ClusterObserver::see_quorum(const Observation& seen, std::vector<trace::Event>& out) {
    if (!seen.quorum) return;
    std::vector<NodeId> ids;
    for (const client::QuorumReplica& voter : seen.quorum->voters)
        ids.push_back(voter.id);
    const NodeId leader = seen.quorum->leader;
    const LeaderEpoch epoch = seen.quorum->epoch;
    for (const client::QuorumReplica& voter : seen.quorum->voters) {
        // This voter is no broker, so it has not been reported yet.
        if (nodes_.insert(voter.id).second) {
            const std::string name = fmt::format("node {}", voter.id);
            out.push_back(make(seen.time,
                               voter.id,
                               kinds::NodeStarted{name, trace::NodeRole::controller, 1}));
        }
        const auto [known, is_new] = voters_.try_emplace(voter.id, Leading(leader, epoch));
        if (!is_new && known->second == Leading(leader, epoch)) continue;
        known->second = {leader, epoch};
        const auto role =
            voter.id == leader ? trace::QuorumRole::leader : trace::QuorumRole::follower;
        out.push_back(
            make(seen.time, voter.id, kinds::QuorumRoleChanged{role, epoch, leader, no_node}));
        if (!is_new) continue;
        const Offset end = std::max(Offset(0), voter.log_end);
        out.push_back(
            make(seen.time,
                 voter.id,
                 kinds::LogOpened{std::string(metadata_topic), PartitionIndex(0), end, end}));
        out.push_back(make(seen.time, voter.id, kinds::QuorumVotersChanged{Offset(0), ids}));
    }
}

}  // namespace glasslog::gui
