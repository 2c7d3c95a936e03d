#include "core/coordinator/group/machine/log_format.hpp"

#include "core/coordinator/record_bytes.hpp"
#include "core/protocol/batch/batch_builder.hpp"

#include <algorithm>

namespace glasslog::coordinator {
namespace {

using MemberKey = protocol::ConsumerGroupMemberMetadataKey;
using TargetKey = protocol::ConsumerGroupTargetAssignmentMemberKey;
using TargetValue = protocol::ConsumerGroupTargetAssignmentMemberValue;
using AssignmentKey = protocol::ConsumerGroupCurrentMemberAssignmentKey;
using AssignmentValue = protocol::ConsumerGroupCurrentMemberAssignmentValue;
using GroupEpochKey = protocol::ConsumerGroupMetadataKey;
using TargetEpochKey = protocol::ConsumerGroupTargetAssignmentMetadataKey;
using RegexKey = protocol::ConsumerGroupRegularExpressionKey;

// Larger batches are compressed. This is well below the default of max.message.bytes, which limits
// the size of a group in Kafka.
constexpr std::size_t uncompressed_bytes_max = 256 << 10;

// The value of an offset with a time of expiry has no field for the topic id.
constexpr std::string_view topic_id_header = "glasslog.topic.id";

// The tombstone of a share group has State::share_epoch in a header. Compaction keeps a tombstone
// for delete.retention.ms, by default a day, which is far longer than a request or an idle
// connection of the old group lasts.
bool is_share_tombstone(const Record& record) {
    const auto* epoch = std::get_if<Single<ShareEpoch>>(&record);
    return epoch != nullptr && !epoch->value;
}

// ---------------------------------------------------------------------------------------- encoding

std::vector<AssignmentValue::TopicPartitions> with_epochs(const PartitionEpochs& owned) {
    std::vector<AssignmentValue::TopicPartitions> topics;
    to_topic_list(partitions_of(owned), topics);
    for (auto& topic : topics) {
        topic.assignment_epochs.emplace();
        for (const PartitionIndex index : topic.partitions)
            topic.assignment_epochs->push_back(owned.at({topic.topic_id, index}));
    }
    return topics;
}

template <typename Value>
Bytes value_bytes(const Value& value) {
    return prefixed(0, value, 0);
}

// Only version 1 has a time of expiry.
Bytes value_bytes(const CommittedOffset& offset) {
    const std::int16_t version = offset.expire_timestamp == -1 ? 4 : 1;
    return prefixed(version, offset, version);
}

Bytes value_bytes(const PendingOffsets& pending) {
    return value_bytes(pending.back().offset);
}

Bytes value_bytes(const ClassicGeneration& generation) {
    return prefixed(3, generation, 3);
}

Bytes value_bytes(const Partitions& target) {
    TargetValue value;
    to_topic_list(target, value.topic_partitions);
    return value_bytes(value);
}

Bytes value_bytes(const CurrentAssignment& current) {
    return value_bytes(
        AssignmentValue{.member_epoch = current.epoch,
                        .previous_member_epoch = current.previous_epoch,
                        .state = static_cast<std::int8_t>(current.state),
                        .assigned_partitions = with_epochs(current.assigned),
                        .partitions_pending_revocation = with_epochs(current.revoking)});
}

// The keys of share groups and streams groups have the fields of those of consumer groups, and the
// type of their value.
template <typename Key, typename Value>
struct KeyFor {
    static constexpr std::int16_t key = Value::key;

    Key fields;
};

template <typename Key>
Bytes key_bytes(const Key& key) {
    if constexpr (requires { key.fields; }) {
        return prefixed(Key::key, key.fields, 0);
    } else {
        return prefixed(Key::key, key, 0);
    }
}

struct KeyOf {
    const std::string& group;

    template <typename Value>
    protocol::OffsetCommitKey operator()(const Row<TopicPartition, Value>& row) const {
        return {group, row.key.topic, row.key.index};
    }

    protocol::GroupMetadataKey operator()(const ClassicRecord&) const { return {group}; }

    GroupEpochKey operator()(const GroupEpochRecord&) const { return {group}; }

    TargetEpochKey operator()(const TargetEpochRecord&) const { return {group}; }

    MemberKey operator()(const MemberRecord& row) const { return {group, row.key}; }

    TargetKey operator()(const TargetRecord& row) const { return {group, row.key}; }

    AssignmentKey operator()(const AssignmentRecord& row) const { return {group, row.key}; }

    RegexKey operator()(const RegexRecord& row) const { return {group, row.key}; }

    template <typename Value>
    KeyFor<GroupEpochKey, Value> operator()(const Single<Value>&) const {
        return {{group}};
    }

    template <typename Value>
    KeyFor<MemberKey, Value> operator()(const MemberRow<Value>& row) const {
        return {{group, row.key}};
    }
};

struct RecordBytes {
    Bytes key;
    Bytes value;                            // empty for a tombstone
    std::vector<std::uint8_t> header = {};  // the value of the only header, if there is one
    protocol::HeaderView header_view = {};
};

RecordBytes encode_record(const std::string& group,
                          const Record& record,
                          std::int32_t share_epoch) {
    RecordBytes bytes = std::visit(
        [&](const auto& row) {
            return RecordBytes{key_bytes(KeyOf{group}(row)),
                               row.value ? value_bytes(*row.value) : Bytes()};
        },
        record);
    const auto* const offset = std::get_if<OffsetRecord>(&record);
    if (is_share_tombstone(record)) {
        append_be(bytes.header, share_epoch);
        bytes.header_view = {share_epoch_header, ByteView(bytes.header)};
    } else if (offset != nullptr && offset->value && offset->value->expire_timestamp != -1) {
        append_be(bytes.header, offset->value->topic_id.high);
        append_be(bytes.header, offset->value->topic_id.low);
        bytes.header_view = {topic_id_header, ByteView(bytes.header)};
    }
    return bytes;
}

// ---------------------------------------------------------------------------------------- decoding

struct GroupRecord {
    std::string group;
    Record record;
};

// The value is nullopt for a type of record that this coordinator does not use.
using Decoded = Expected<std::optional<GroupRecord>, DecodeError>;

// Before Kafka 4.3 partitions had no epochs of their own.
PartitionEpochs epochs_from(const std::vector<AssignmentValue::TopicPartitions>& topics,
                            std::int32_t member_epoch) {
    PartitionEpochs owned;
    for (const auto& topic : topics) {
        auto epochs = topic.assignment_epochs.value_or(std::vector<std::int32_t>());
        epochs.resize(topic.partitions.size(), std::max(member_epoch, 0));
        for (std::size_t i = 0; i < epochs.size(); ++i)
            owned[{topic.topic_id, topic.partitions[i]}] = epochs[i];
    }
    return owned;
}

template <typename Value>
Value from_message(Value value) {
    return value;
}

Partitions from_message(const TargetValue& value) {
    return from_topic_list(value.topic_partitions);
}

CurrentAssignment from_message(const AssignmentValue& value) {
    return {.epoch = value.member_epoch,
            .previous_epoch = value.previous_member_epoch,
            .state = static_cast<MemberState>(value.state),
            .assigned = epochs_from(value.assigned_partitions, value.member_epoch),
            .revoking = epochs_from(value.partitions_pending_revocation, value.member_epoch)};
}

// Completes `row`, which has its key, with the value of the record.
template <typename Value, typename AnyRow>
Decoded with_value(const std::string& group, AnyRow row, const protocol::RecordView& record) {
    if (record.value) {
        const std::int16_t version = TRY(prefix_of(*record.value));
        row.value = from_message(TRY(after_prefix<Value>(*record.value, version)));
    }
    return std::optional(GroupRecord{group, std::move(row)});
}

Decoded decode_offset(const protocol::RecordView& record) {
    const auto key = TRY(after_prefix<protocol::OffsetCommitKey>(*record.key, 0));
    std::optional<CommittedOffset> offset = TRY(offset_in(record));
    return std::optional(
        GroupRecord{key.group, OffsetRecord{{key.topic, key.partition}, std::move(offset)}});
}

// A key that consists of the group.
template <typename Key, typename Value>
Decoded decode_single(const protocol::RecordView& record) {
    const auto [group] = TRY(after_prefix<Key>(*record.key, 0));
    return with_value<Value>(group, Single<Value>{}, record);
}

// A key that consists of the group and a name.
template <typename Key, typename Value, typename AnyRow>
Decoded decode_row(const protocol::RecordView& record) {
    const auto [group, name] = TRY(after_prefix<Key>(*record.key, 0));
    return with_value<Value>(group, AnyRow{name}, record);
}

Decoded decode_record(const protocol::RecordView& record) {
    const std::int16_t type = TRY(prefix_of(record.key.value_or(ByteView())));
    switch (type) {
        case protocol::LegacyOffsetCommitKey::key:
        case protocol::OffsetCommitKey::key:
            return decode_offset(record);
        case protocol::GroupMetadataKey::key:
            return decode_single<protocol::GroupMetadataKey, ClassicGeneration>(record);
        case GroupEpochKey::key:
            return decode_single<GroupEpochKey, GroupEpoch>(record);
        case TargetEpochKey::key:
            return decode_single<TargetEpochKey, TargetEpoch>(record);
        case MemberKey::key:
            return decode_row<MemberKey, ConsumerMember, MemberRecord>(record);
        case TargetKey::key:
            return decode_row<TargetKey, TargetValue, TargetRecord>(record);
        case AssignmentKey::key:
            return decode_row<AssignmentKey, AssignmentValue, AssignmentRecord>(record);
        case RegexKey::key:
            return decode_row<RegexKey, RegexMatches, RegexRecord>(record);
        case ShareEpoch::key:
            return decode_single<GroupEpochKey, ShareEpoch>(record);
        case ShareTargetEpoch::key:
            return decode_single<GroupEpochKey, ShareTargetEpoch>(record);
        case ShareTopics::key:
            return decode_single<GroupEpochKey, ShareTopics>(record);
        case StreamsEpoch::key:
            return decode_single<GroupEpochKey, StreamsEpoch>(record);
        case StreamsTargetEpoch::key:
            return decode_single<GroupEpochKey, StreamsTargetEpoch>(record);
        case Topology::key:
            return decode_single<GroupEpochKey, Topology>(record);
        case ShareMember::key:
            return decode_row<MemberKey, ShareMember, MemberRow<ShareMember>>(record);
        case ShareTarget::key:
            return decode_row<MemberKey, ShareTarget, MemberRow<ShareTarget>>(record);
        case ShareAssignment::key:
            return decode_row<MemberKey, ShareAssignment, MemberRow<ShareAssignment>>(record);
        case StreamsMember::key:
            return decode_row<MemberKey, StreamsMember, MemberRow<StreamsMember>>(record);
        case StreamsTarget::key:
            return decode_row<MemberKey, StreamsTarget, MemberRow<StreamsTarget>>(record);
        case StreamsAssignment::key:
            return decode_row<MemberKey, StreamsAssignment, MemberRow<StreamsAssignment>>(record);
        default:
            return std::optional<GroupRecord>();
    }
}

}  // namespace

Expected<std::optional<CommittedOffset>, DecodeError> offset_in(
    const protocol::RecordView& record) {
    if (!record.value) return std::optional<CommittedOffset>();
    const std::int16_t version = TRY(prefix_of(*record.value));
    CommittedOffset offset = TRY(after_prefix<CommittedOffset>(*record.value, version));
    if (const ByteView id = header_of(record, topic_id_header, sizeof(Uuid)); !id.empty())
        offset.topic_id = {load_be<std::uint64_t>(id.data()), load_be<std::uint64_t>(&id[8])};
    return std::optional(std::move(offset));
}

std::optional<Bytes> encode_batch(const std::string& group,
                                  std::span<const Record> records,
                                  WallTime timestamp,
                                  const BatchProducer& producer,
                                  std::int32_t share_epoch) {
    std::vector<RecordBytes> encoded;
    encoded.reserve(records.size());  // the views point into it
    std::vector<protocol::NewRecord> views;
    std::size_t size = 0;
    for (const Record& record : records) {
        const RecordBytes& bytes = encoded.emplace_back(encode_record(group, record, share_epoch));
        views.push_back({.timestamp = timestamp.milliseconds(), .key = bytes.key.view()});
        if (!bytes.value.empty()) views.back().value = bytes.value.view();
        if (!bytes.header.empty()) views.back().headers = std::span(&bytes.header_view, 1);
        size += protocol::BatchBuilder::size_bound(views.back());
        if (size > batch_content_bytes_max) return std::nullopt;
    }
    using protocol::Compression;
    const bool is_transactional = producer.id != no_producer_id;
    protocol::BatchBuilder builder(
        {.compression = size > uncompressed_bytes_max ? Compression::zstd : Compression::none,
         .is_transactional = is_transactional,
         .producer_id = producer.id,
         .producer_epoch = producer.epoch,
         .base_sequence = is_transactional ? Sequence(0) : no_sequence});
    for (const protocol::NewRecord& view : views)
        builder.append(view);
    return builder.build();
}

Expected<void, DecodeError> LogReplay::add(const protocol::BatchView& batch) {
    return for_each_record(batch,
                           [&](const protocol::RecordView& record) { return add(batch, record); });
}

Expected<void, DecodeError> LogReplay::add(const protocol::BatchView& batch,
                                           const protocol::RecordView& record) {
    if (batch.is_control()) {
        end_transaction(batch.producer_id(), record.key.value_or(ByteView()));
        return {};
    }
    const auto decoded = TRY(decode_record(record));
    if (!decoded) return {};
    if (is_share_tombstone(decoded->record))
        share_epoch_ = std::max(share_epoch_, share_epoch_in(record));
    const auto* offset = std::get_if<OffsetRecord>(&decoded->record);
    StoredGroup& stored = groups_[decoded->group];
    // The transaction may still abort, so its offset stays pending, as at the previous coordinator.
    // If it counted at once, the group would skip input whose results are then discarded. The test
    // `AreUnstableUntilTheMarkerAlsoAfterAFailOver` checks it.
    if (offset != nullptr && offset->value && batch.is_transactional()) {
        stored.apply(stored.with_pending(offset->key, {batch.producer_id(), *offset->value}));
        with_pending_.insert(decoded->group);
        return {};
    }
    stored.apply(decoded->record);
    // A later marker must not revive the offsets that this record has replaced; see Step::write().
    if (offset != nullptr) stored.apply(PendingRecord{offset->key});
    if (stored.is_blank()) groups_.erase(decoded->group);
    return {};
}

// The key of a marker is a version and a type, both int16. Type 1 is COMMIT.
void LogReplay::end_transaction(ProducerId producer, ByteView marker_key) {
    using Kind = log::EndMarker::Kind;
    const bool commits = marker_key.size() >= 4 && load_be<std::int16_t>(&marker_key[2]) == 1;
    for (auto id = with_pending_.begin(); id != with_pending_.end();) {
        StoredGroup& stored = groups_[*id];
        stored.end_transaction(producer, commits ? Kind::commit : Kind::abort);
        const bool has_pending = !stored.pending.empty();
        if (stored.is_blank()) groups_.erase(*id);
        id = has_pending ? std::next(id) : with_pending_.erase(id);
    }
}

}  // namespace glasslog::coordinator
