// What consumers have read and processed, their groups, and the bookmarks of these.

#include "gui/model/partitions.hpp"
#include "gui/stage/pace/facts/fold.hpp"

#include <algorithm>

namespace glasslog::gui::pace {
namespace {

constexpr std::size_t noted_reads_max = 8;
constexpr std::size_t noted_members_max = 256;

NodeFacts* consumer_node(Facts& facts, NodeId id) {
    NodeFacts* const node = facts.node(id);
    return node != nullptr && node->is_consumer() ? node : nullptr;
}

GroupFacts* coordinated_group(Facts& facts, Origin at, const std::string& name) {
    if (name.empty() || (facts.groups.size() == groups_max && !facts.groups.contains(name)))
        return nullptr;
    GroupFacts& group = facts.groups[name];
    group.coordinator = at.node;
    return &group;
}

void note_reads(PartitionFacts& partition, Origin at, Offset from, Offset upto) {
    auto entry = partition.records.lower_bound({from, no_leader_epoch});
    for (; entry != partition.records.end() && entry->first.offset < upto; ++entry) {
        if (partition.is_abandoned(entry->first)) continue;
        std::vector<Sighting>& reads = entry->second.reads;
        if (reads.size() == noted_reads_max) reads.erase(reads.begin());
        reads.push_back({at.node, at.time});
    }
}

void delete_group(Facts& facts, const std::string& name) {
    facts.groups.erase(name);
    for (auto& [partition_name, partition] : facts.partitions)
        partition.bookmarks.erase(name);
}

}  // namespace

bool fold(Facts& facts, Origin at, const kinds::RecordConsumed& k) {
    NodeFacts* const node = consumer_node(facts, at.node);
    const auto partition = facts.partitions.find(partition_in(k));
    if (node == nullptr || partition == facts.partitions.end()) return false;
    if (!is_sound(k.from) || !is_sound(k.next) || k.count < 0 || k.count > k.next - k.from)
        return false;
    node->topic = k.topic;
    note_reads(partition->second, at, k.from, k.next);
    if (const GroupFacts* const group = facts.group(node->consumer.group);
        group && !group->is_shared) {
        const BookmarkFacts first{k.from,
                                  BookmarkFacts::Origin::first_read,
                                  at.time,
                                  node->node.name};
        partition->second.bookmarks.try_emplace(node->consumer.group, first);
    }

    Reading& reading = node->consumer.readings[partition->first];
    if (k.from < reading.received) reading.pending_count = 0;  // it reads them again
    if (reading.pending_count == 0) reading.done = k.from;
    reading.received = k.next;
    (facts.reports_work(*node) ? reading.pending_count : node->consumer.processed_count) += k.count;
    if (reading.pending_count == 0) reading.done = k.next;
    return true;
}

bool fold(Facts& facts, Origin at, const kinds::RecordProcessed& k) {
    NodeFacts* const node = consumer_node(facts, at.node);
    const auto partition = facts.partitions.find(partition_in(k));
    if (node == nullptr || partition == facts.partitions.end()) return false;
    if (!facts.reports_work(*node) || !is_sound(k.offset)) return false;
    ++node->consumer.processed_count;
    Reading& reading = node->consumer.readings[partition->first];
    reading.pending_count = std::max<std::int64_t>(0, reading.pending_count - 1);
    reading.done = k.offset + 1;
    if (reading.pending_count == 0) reading.done = std::max(reading.done, reading.received);

    RecordFacts* const record = partition->second.find({k.offset, no_leader_epoch});
    if (record == nullptr) return true;
    const auto read =
        std::ranges::find(record->reads.rbegin(), record->reads.rend(), at.node, &Sighting::node);
    if (read != record->reads.rend()) read->processed = at.time;
    return true;
}

// The events that follow restore the members.
bool fold(Facts& facts, Origin at, const kinds::GroupLoaded& k) {
    GroupFacts* const group = coordinated_group(facts, at, k.group);
    if (group != nullptr) group->members.clear();
    return group != nullptr;
}

bool fold(Facts& facts, Origin at, const kinds::GroupChanged& k) {
    using enum trace::GroupState;
    GroupFacts* const group = coordinated_group(facts, at, k.group);
    if (group == nullptr) return false;
    group->is_shared = k.protocol == trace::GroupProtocol::share;
    const bool is_rebalancing =
        k.state.is_one_of(preparing_rebalance, completing_rebalance, assigning, reconciling);
    if (std::exchange(group->is_rebalancing, is_rebalancing) != is_rebalancing)
        group->since = at.time;
    if (k.state == dead) delete_group(facts, k.group);
    return true;
}

bool fold(Facts& facts, Origin at, const kinds::MemberJoined& k) {
    GroupFacts* const group = coordinated_group(facts, at, k.group);
    if (group == nullptr || group->members.size() == noted_members_max) return false;
    const auto guest = std::ranges::find_if(facts.nodes, [&k](const NodeFacts& node) {
        return node.node.is_guest && node.consumer.guest_member == k.member;
    });
    const std::string& client = guest == facts.nodes.end() ? k.client : guest->node.name;
    group->members[k.member].client = client;
    if (NodeFacts* const node = facts.node_named(client)) {
        node->consumer.group = k.group;
        node->consumer.expelled.reset();
    }
    return true;
}

bool fold(Facts& facts, Origin at, const kinds::MemberAssigned& k) {
    GroupFacts* const group = coordinated_group(facts, at, k.group);
    if (group == nullptr || !group->members.contains(k.member)) return false;
    MemberFacts& member = group->members[k.member];
    std::vector<PartitionName> partitions;
    for (const std::string& text : k.partitions.items()) {
        const auto name = partition_named(text);
        if (name && partitions.size() < partitions_max) partitions.push_back(*name);
    }
    std::sort(partitions.begin(), partitions.end());
    if (!partitions.empty()) group->topic = partitions.front().topic;

    // In a partition that it gets or gives away, the next reader begins at the bookmark.
    if (NodeFacts* const node = facts.node_named(member.client)) {
        std::erase_if(node->consumer.readings, [&](const auto& entry) {
            return std::ranges::count(partitions, entry.first) == 0 ||
                   std::ranges::count(member.partitions, entry.first) == 0;
        });
    }
    member.partitions = std::move(partitions);
    return true;
}

bool fold(Facts& facts, Origin at, const kinds::MemberRemoved& k) {
    GroupFacts* const group = coordinated_group(facts, at, k.group);
    if (group == nullptr || !group->members.contains(k.member)) return false;
    NodeFacts* const node = facts.node_named(group->members[k.member].client);
    group->members.erase(k.member);
    if (node == nullptr || facts.is_member(*node)) return true;
    const bool is_unreachable = facts.cut_since(node->node.id, at.node).has_value();
    const bool has_left = node->is_up() || node->node.state == trace::NodeState::stopped;
    if (is_unreachable || !has_left) node->consumer.expelled = at.time;
    return true;
}

bool fold(Facts& facts, Origin at, const kinds::OffsetCommitted& k) {
    const auto partition = facts.partitions.find(partition_in(k));
    if (partition == facts.partitions.end()) return false;
    auto& bookmarks = partition->second.bookmarks;
    if (!is_sound(k.offset)) return bookmarks.erase(k.group) > 0;
    GroupFacts* const group = coordinated_group(facts, at, k.group);
    if (group == nullptr) return false;
    if (group->topic.empty()) group->topic = k.topic;

    using enum BookmarkFacts::Origin;
    const auto [entry, is_new] = bookmarks.try_emplace(k.group);
    BookmarkFacts& bookmark = entry->second;
    if (!is_new && bookmark.offset == k.offset) return false;
    const auto member = group->members.find(k.member);
    bookmark = {k.offset,
                k.offset < bookmark.offset ? moved_back : commit,
                at.time,
                member == group->members.end() ? std::string() : member->second.client};

    // After a seek, the bookmark says where the members are until they read again.
    for (NodeFacts& node : facts.nodes) {
        if (node.consumer.group != k.group) continue;
        const auto reading = node.consumer.readings.find(partition->first);
        if (reading == node.consumer.readings.end()) continue;
        if (bookmark.origin == moved_back || k.offset > reading->second.received)
            node.consumer.readings.erase(reading);
    }
    return true;
}

}  // namespace glasslog::gui::pace
