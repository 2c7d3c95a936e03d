#pragma once

// StoredGroup: what __consumer_offsets contains about one group. It consists of tables, and a
// Record sets or deletes one row. Rows are independent of each other, so a compacted log gives the
// same result, and every record can be undone by another. See docs/reference/file-formats.md.

#include "core/coordinator/group/machine/assignment.hpp"
#include "core/log/batch_facts.hpp"
#include "core/protocol/messages/coordinator_log/classic_group_records.hpp"
#include "core/protocol/messages/coordinator_log/consumer_group_records.hpp"
#include "core/protocol/messages/coordinator_log/consumer_member_records.hpp"
#include "core/protocol/messages/coordinator_log/offset_records.hpp"
#include "core/protocol/messages/share/group_records.hpp"
#include "core/protocol/messages/share/member_records.hpp"
#include "core/protocol/messages/streams/group_records.hpp"
#include "core/protocol/messages/streams/member_records.hpp"

#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace glasslog::coordinator {

struct TopicPartition {
    std::string topic;
    PartitionIndex index;

    friend auto operator<=>(const TopicPartition&, const TopicPartition&) = default;
};

using CommittedOffset = protocol::OffsetCommitValue;
using ClassicGeneration = protocol::GroupMetadataValue;
using GroupEpoch = protocol::ConsumerGroupMetadataValue;
using TargetEpoch = protocol::ConsumerGroupTargetAssignmentMetadataValue;
using ConsumerMember = protocol::ConsumerGroupMemberMetadataValue;
using RegexMatches = protocol::ConsumerGroupRegularExpressionValue;

using ShareEpoch = protocol::ShareGroupMetadataValue;
using ShareTargetEpoch = protocol::ShareGroupTargetAssignmentMetadataValue;
using ShareTopics = protocol::ShareGroupStatePartitionMetadataValue;
using ShareMember = protocol::ShareGroupMemberMetadataValue;
using ShareTarget = protocol::ShareGroupTargetAssignmentMemberValue;
using ShareAssignment = protocol::ShareGroupCurrentMemberAssignmentValue;

using StreamsEpoch = protocol::StreamsGroupMetadataValue;
using StreamsTargetEpoch = protocol::StreamsGroupTargetAssignmentMetadataValue;
using Topology = protocol::StreamsGroupTopologyValue;
using StreamsMember = protocol::StreamsGroupMemberMetadataValue;
using StreamsTarget = protocol::StreamsGroupTargetAssignmentMemberValue;
using StreamsAssignment = protocol::StreamsGroupCurrentMemberAssignmentValue;

// An offset of an open transaction.
struct PendingOffset {
    ProducerId producer;
    CommittedOffset offset;

    friend bool operator==(const PendingOffset&, const PendingOffset&) = default;
};

// The pending offsets of one partition that are newer than its committed offset, in log order.
using PendingOffsets = std::vector<PendingOffset>;

// A row of a table. Without a value, the record is a tombstone.
template <typename Key, typename Value>
struct Row {
    Key key;
    std::optional<Value> value;
};

// A value that a group has only once. Without a value, the record is a tombstone.
template <typename Value>
struct Single {
    std::optional<Value> value;
};

using OffsetRecord = Row<TopicPartition, CommittedOffset>;
using PendingRecord = Row<TopicPartition, PendingOffsets>;  // the log has its last offset
using ClassicRecord = Single<ClassicGeneration>;
using GroupEpochRecord = Single<GroupEpoch>;
using TargetEpochRecord = Single<TargetEpoch>;
using MemberRecord = Row<std::string, ConsumerMember>;
using TargetRecord = Row<std::string, Partitions>;
using AssignmentRecord = Row<std::string, CurrentAssignment>;
using RegexRecord = Row<std::string, RegexMatches>;

// A row whose key is a member id.
template <typename Value>
using MemberRow = Row<std::string, Value>;

using Record = std::variant<OffsetRecord,
                            ClassicRecord,
                            GroupEpochRecord,
                            TargetEpochRecord,
                            MemberRecord,
                            TargetRecord,
                            AssignmentRecord,
                            RegexRecord,
                            PendingRecord,
                            Single<ShareEpoch>,
                            Single<ShareTargetEpoch>,
                            Single<ShareTopics>,
                            MemberRow<ShareMember>,
                            MemberRow<ShareTarget>,
                            MemberRow<ShareAssignment>,
                            Single<StreamsEpoch>,
                            Single<StreamsTargetEpoch>,
                            Single<Topology>,
                            MemberRow<StreamsMember>,
                            MemberRow<StreamsTarget>,
                            MemberRow<StreamsAssignment>>;

// How many members have each name; absent if there are none.
using NameCounts = std::map<std::string, std::int32_t>;

// Adds `change` to a count.
template <typename Key>
void add_count(std::map<Key, std::int32_t>& counts, const Key& key, std::int32_t change) {
    counts[key] += change;
    if (counts[key] == 0) counts.erase(key);
}

// The estimate for a node of a map, with the fixed parts of its key and value.
inline constexpr std::int64_t row_bytes = 256;

// The tables of a share group or of a streams group, with the values as they are in the log.
template <typename Epoch,
          typename TargetEpoch,
          typename Topics,
          typename Member,
          typename Target,
          typename Assignment>
struct MemberTables {
    std::optional<Epoch> epoch;
    std::optional<TargetEpoch> target_epoch;
    std::optional<Topics> topics;
    std::map<std::string, Member> members;
    std::map<std::string, Target> targets;
    std::map<std::string, Assignment> assignments;

    std::int32_t assignment_epoch() const {
        return target_epoch ? target_epoch->assignment_epoch : 1;
    }

    friend bool operator==(const MemberTables&, const MemberTables&) = default;
};

using ShareTables = MemberTables<ShareEpoch,
                                 ShareTargetEpoch,
                                 ShareTopics,
                                 ShareMember,
                                 ShareTarget,
                                 ShareAssignment>;
using StreamsTables = MemberTables<StreamsEpoch,
                                   StreamsTargetEpoch,
                                   Topology,
                                   StreamsMember,
                                   StreamsTarget,
                                   StreamsAssignment>;

template <typename Value>
const Value& row_or_empty(const std::map<std::string, Value>& table, const std::string& key) {
    static const Value empty;
    const auto found = table.find(key);
    return found == table.end() ? empty : found->second;
}

struct StoredGroup {
    std::map<TopicPartition, CommittedOffset> offsets;
    std::map<TopicPartition, PendingOffsets> pending;
    std::optional<ClassicGeneration> classic;  // the last one that was stable or empty

    // The consumer protocol. The keys are member ids, except in `regexes`.
    std::optional<GroupEpoch> epoch;
    std::optional<TargetEpoch> target_epoch;
    std::map<std::string, ConsumerMember> members;
    std::map<std::string, Partitions> targets;
    std::map<std::string, CurrentAssignment> assignments;
    std::map<std::string, RegexMatches> regexes;

    ShareTables share;
    StreamsTables streams;

    // apply() derives these from the tables.
    OwnerCounts owners;
    std::map<std::string, std::string> static_members;  // the member id of each instance id
    NameCounts subscribed_names;
    NameCounts subscribed_regexes;
    NameCounts classic_protocols;
    std::int32_t classic_member_count = 0;
    std::int64_t memory_bytes = 0;  // an estimate

    // Sets or deletes a row, and returns the record that undoes this.
    Record apply(const Record& record);

    // Returns the record that adds an offset of a transaction, in place of its earlier one.
    PendingRecord with_pending(const TopicPartition& partition, PendingOffset offset) const;

    // Applies a marker. Returns the partitions whose committed offset it has set.
    std::vector<TopicPartition> end_transaction(ProducerId producer, log::EndMarker::Kind kind);

    // Deletes the rows that depend on a missing one. Afterwards the group has one type, members
    // only if it has an epoch, and targets and assignments only for members. Offsets are kept.
    // Changes nothing unless the coordinator has skipped a damaged batch of its log.
    void drop_orphans();

    // Both are empty for a member without such a row.
    const Partitions& target_of(const std::string& member) const;
    const CurrentAssignment& assignment_of(const std::string& member) const;

    // The epoch of a new group is 1, and its target is empty.
    std::int32_t assignment_epoch() const {
        return target_epoch ? target_epoch->assignment_epoch : 1;
    }

    bool is_blank() const { return memory_bytes == 0; }

    friend bool operator==(const StoredGroup&, const StoredGroup&) = default;
};

using StoredGroups = std::map<std::string, StoredGroup>;

}  // namespace glasslog::coordinator
