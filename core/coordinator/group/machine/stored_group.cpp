#include "core/coordinator/group/machine/stored_group.hpp"

#include "core/base/overloaded.hpp"
#include "core/protocol/codec/codec.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace glasslog::coordinator {
namespace {

constexpr std::int64_t partition_bytes = 128;

std::int64_t bytes_of(const std::optional<std::string>& text) {
    return text ? std::ssize(*text) : 0;
}

std::int64_t bytes_of(const std::vector<std::string>& names) {
    std::int64_t bytes = 0;
    for (const std::string& name : names)
        bytes += std::ssize(name) + std::int64_t{sizeof(std::string)};
    return bytes;
}

// Adds a row to the derived values of a group (sign 1), or subtracts it (sign -1).
struct Derive {
    StoredGroup& group;
    std::int32_t sign;

    void add_bytes(std::int64_t bytes) const { group.memory_bytes += sign * (row_bytes + bytes); }

    void operator()(const GroupEpoch&) const { add_bytes(0); }

    void operator()(const TargetEpoch&) const { add_bytes(0); }

    void operator()(const ClassicGeneration& generation) const {
        add_bytes(std::ssize(generation.protocol_type));
        for (const auto& member : generation.members)
            add_bytes(std::ssize(member.assignment));
    }

    void operator()(const TopicPartition& partition, const CommittedOffset& offset) const {
        add_bytes(std::ssize(partition.topic) + std::ssize(offset.metadata));
    }

    void operator()(const TopicPartition& partition, const PendingOffsets& pending) const {
        for (const PendingOffset& one : pending)
            (*this)(partition, one.offset);
    }

    void operator()(const std::string& regex, const RegexMatches& matches) const {
        add_bytes(std::ssize(regex) + bytes_of(matches.topics));
    }

    void operator()(const std::string& id, const Partitions& target) const {
        add_bytes(std::ssize(id) + partition_bytes * std::ssize(target));
    }

    void operator()(const std::string& id, const CurrentAssignment& current) const {
        for (const PartitionEpochs* owned : {&current.assigned, &current.revoking}) {
            add_bytes(std::ssize(id) + partition_bytes * std::ssize(*owned));
            for (const auto& [partition, epoch] : *owned)
                add_count(group.owners, partition, sign);
        }
    }

    void operator()(const std::string& id, const ConsumerMember& member) const {
        add_bytes(std::ssize(id) + std::ssize(member.client_id) + bytes_of(member.instance_id) +
                  bytes_of(member.rack_id) + bytes_of(member.subscribed_topic_regex) +
                  bytes_of(member.subscribed_topic_names));
        for (const std::string& name : member.subscribed_topic_names)
            add_count(group.subscribed_names, name, sign);
        if (bytes_of(member.subscribed_topic_regex) > 0)
            add_count(group.subscribed_regexes, *member.subscribed_topic_regex, sign);
        if (member.instance_id) note_instance(*member.instance_id, id);
        if (!member.classic_member_metadata) return;
        group.classic_member_count += sign;
        for (const auto& supported : member.classic_member_metadata->supported_protocols) {
            add_bytes(std::ssize(supported.name) + std::ssize(supported.metadata));
            add_count(group.classic_protocols, supported.name, sign);
        }
    }

    // The values of share groups and streams groups.
    template <typename Value>
    void operator()(const Value& value) const {
        add_bytes(8 * std::ssize(protocol::encode(value, protocol::Version(0))));
    }

    template <typename Value>
    void operator()(const std::string& id, const Value& value) const {
        add_bytes(std::ssize(id));
        (*this)(value);
    }

    // In a compacted log, the new member of an instance can precede the tombstone of the old one.
    void note_instance(const std::string& instance, const std::string& id) const {
        const auto found = group.static_members.find(instance);
        if (sign > 0) {
            group.static_members[instance] = id;
        } else if (found != group.static_members.end() && found->second == id) {
            group.static_members.erase(found);
        }
    }
};

template <typename Key, typename Value>
Record replace_in(StoredGroup& group, std::map<Key, Value>& table, const Row<Key, Value>& row) {
    Row<Key, Value> before{row.key};
    if (auto node = table.extract(row.key)) {
        Derive{group, -1}(row.key, node.mapped());
        before.value = std::move(node.mapped());
    }
    if (row.value) {
        Derive{group, 1}(row.key, *row.value);
        table.emplace(row.key, *row.value);
    }
    return before;
}

template <typename Value>
Record replace_in(StoredGroup& group, std::optional<Value>& place, const Single<Value>& single) {
    if (place) Derive{group, -1}(*place);
    if (single.value) Derive{group, 1}(*single.value);
    return Single<Value>{std::exchange(place, single.value)};
}

template <typename Value>
void drop(StoredGroup& group, const std::optional<Value>& place) {
    if (place) group.apply(Single<Value>{});
}

template <typename Value>
void drop(StoredGroup& group, std::map<std::string, Value>& table) {
    while (!table.empty())
        group.apply(Row<std::string, Value>{table.begin()->first});
}

template <typename Value, typename Members>
void drop_strangers(StoredGroup& group,
                    std::map<std::string, Value>& table,
                    const Members& members) {
    for (auto next = table.begin(); next != table.end();) {
        const Row<std::string, Value> tombstone{(next++)->first};
        if (!members.contains(tombstone.key)) group.apply(tombstone);
    }
}

// An assignment without its member would own its partitions forever, because no session ends for
// it. The test `ThePartitionsOfALostMemberAreFree` checks it.
template <typename Tables>
void drop_member_rows(StoredGroup& group, Tables& tables, bool has_this_type) {
    if (!has_this_type) {
        drop(group, tables.epoch);
        drop(group, tables.target_epoch);
        drop(group, tables.members);
    }
    drop_strangers(group, tables.targets, tables.members);
    drop_strangers(group, tables.assignments, tables.members);
}

// If the batch that converted or deleted a group is missing, the group has the rows of two types.
// The former type was usually left empty, so one with members is preferred.
enum class Presence : std::uint8_t { absent, empty, with_members };

Presence presence(bool exists, bool has_members) {
    if (!exists) return Presence::absent;
    return has_members ? Presence::with_members : Presence::empty;
}

}  // namespace

Record StoredGroup::apply(const Record& record) {
    const auto set = [this](auto& table, const auto& row) { return replace_in(*this, table, row); };
    return std::visit(
        overloaded{
            [&](const OffsetRecord& row) { return set(offsets, row); },
            [&](const PendingRecord& row) { return set(pending, row); },
            [&](const ClassicRecord& row) { return set(classic, row); },
            [&](const GroupEpochRecord& row) { return set(epoch, row); },
            [&](const TargetEpochRecord& row) { return set(target_epoch, row); },
            [&](const MemberRecord& row) { return set(members, row); },
            [&](const TargetRecord& row) { return set(targets, row); },
            [&](const AssignmentRecord& row) { return set(assignments, row); },
            [&](const RegexRecord& row) { return set(regexes, row); },
            [&](const Single<ShareEpoch>& row) { return set(share.epoch, row); },
            [&](const Single<ShareTargetEpoch>& row) { return set(share.target_epoch, row); },
            [&](const Single<ShareTopics>& row) { return set(share.topics, row); },
            [&](const MemberRow<ShareMember>& row) { return set(share.members, row); },
            [&](const MemberRow<ShareTarget>& row) { return set(share.targets, row); },
            [&](const MemberRow<ShareAssignment>& row) { return set(share.assignments, row); },
            [&](const Single<StreamsEpoch>& row) { return set(streams.epoch, row); },
            [&](const Single<StreamsTargetEpoch>& row) { return set(streams.target_epoch, row); },
            [&](const Single<Topology>& row) { return set(streams.topics, row); },
            [&](const MemberRow<StreamsMember>& row) { return set(streams.members, row); },
            [&](const MemberRow<StreamsTarget>& row) { return set(streams.targets, row); },
            [&](const MemberRow<StreamsAssignment>& row) { return set(streams.assignments, row); }},
        record);
}

PendingRecord StoredGroup::with_pending(const TopicPartition& partition,
                                        PendingOffset offset) const {
    const auto found = pending.find(partition);
    PendingOffsets all = found == pending.end() ? PendingOffsets() : found->second;
    std::erase_if(all, [&](const PendingOffset& one) { return one.producer == offset.producer; });
    all.push_back(std::move(offset));
    return {partition, std::move(all)};
}

// The committed record that is latest in the log counts, whatever the order of the markers, because
// compaction keeps that one. So a commit also removes the older offsets of other transactions.
// Suppose that A sends 10, B then sends 50 and commits, and A commits last. If A's marker counted,
// the offset would be 10 here, but 50 at a coordinator that reads the compacted log. LogReplay uses
// this function too, so both agree. The test `TheLatestRecordCountsWhateverTheOrderOfTheMarkers`
// checks it.
std::vector<TopicPartition> StoredGroup::end_transaction(ProducerId producer,
                                                         log::EndMarker::Kind kind) {
    std::vector<TopicPartition> committed;
    std::vector<PendingRecord> changed;
    for (const auto& [partition, all] : pending) {
        const auto own = std::ranges::find(all, producer, &PendingOffset::producer);
        if (own == all.end()) continue;
        PendingOffsets rest(own + 1, all.end());
        if (kind == log::EndMarker::Kind::commit) {
            apply(OffsetRecord{partition, own->offset});
            committed.push_back(partition);
        } else {
            rest.insert(rest.begin(), all.begin(), own);
        }
        changed.push_back({partition});
        if (!rest.empty()) changed.back().value = std::move(rest);
    }
    for (const PendingRecord& record : changed)
        apply(record);
    return committed;
}

// The dropped rows stay in the log. If the group has a new epoch at the next load, its former
// members return, and are expelled when their sessions end.
void StoredGroup::drop_orphans() {
    // Only a new member stores the topology, so these members would never get a task.
    if (!streams.topics) drop(*this, streams.members);

    const std::array types{presence(epoch.has_value(), !members.empty()),
                           presence(classic.has_value(), classic && !classic->members.empty()),
                           presence(streams.epoch.has_value(), !streams.members.empty()),
                           presence(share.epoch.has_value(), !share.members.empty())};
    const auto best = std::ranges::max_element(types);
    const auto is_best = [&](const Presence& type) {
        return &type == &*best && type != Presence::absent;
    };
    const auto& [as_consumer, as_classic, as_streams, as_share] = types;

    drop_member_rows(*this, *this, is_best(as_consumer));
    drop_member_rows(*this, streams, is_best(as_streams));
    drop_member_rows(*this, share, is_best(as_share));
    if (!is_best(as_classic)) drop(*this, classic);
    if (!epoch) drop(*this, regexes);
    if (!streams.epoch) drop(*this, streams.topics);
    if (!share.epoch) drop(*this, share.topics);
}

const Partitions& StoredGroup::target_of(const std::string& member) const {
    return row_or_empty(targets, member);
}

const CurrentAssignment& StoredGroup::assignment_of(const std::string& member) const {
    return row_or_empty(assignments, member);
}

}  // namespace glasslog::coordinator
