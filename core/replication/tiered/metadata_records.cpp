#include "core/replication/tiered/metadata_records.hpp"

#include "core/base/encoding/murmur2.hpp"
#include "core/base/text/parse.hpp"
#include "core/metadata/controller/topic_name.hpp"
#include "core/protocol/codec/codec.hpp"
#include "core/protocol/codec/message_codec.hpp"
#include "core/storage/names.hpp"

#include <algorithm>
#include <array>

namespace glasslog::replication {

namespace {

constexpr std::size_t remote_prefix_bytes = 3;

// These records come from a topic, so they are validated. A segment that began as `copied` would
// let replicas delete local records that nobody has uploaded. Epochs out of order would match the
// wrong history, and a name such as `../x` would lead to objects outside the partition's folder.
bool is_possible(const RemoteSegment& segment) {
    const auto is_out_of_order = [](const auto& a, const auto& b) {
        return a.epoch >= b.epoch || a.start > b.start;
    };
    const auto& epochs = segment.epochs;
    return segment.base >= Offset(0) && segment.last >= segment.base &&
           segment.last < Offset(INT64_MAX) && segment.last - segment.base <= UINT32_MAX &&
           segment.size_bytes >= 0 && segment.state == RemoteState::copying &&
           !metadata::topic_name_complaint(segment.id.partition.name) &&
           std::ranges::adjacent_find(epochs, is_out_of_order) == epochs.end();
}

// Long.hashCode of Java.
std::uint32_t folded(std::uint64_t number) {
    return static_cast<std::uint32_t>(number ^ (number >> 32));
}

}  // namespace

Bytes encode_remote_record(const RemoteRecord& record) {
    Payload value(Bytes::from({1, static_cast<std::uint8_t>(record.index()), 0}));
    std::visit([&](const auto& one) { value.append(protocol::encode(one, protocol::Version(0))); },
               record);
    return value.flatten();
}

Expected<RemoteRecord, DecodeError> decode_remote_record(ByteView value) {
    if (value.size() < remote_prefix_bytes || value[0] != 1 || value[1] > 1 || value[2] != 0)
        return Unexpected{DecodeError{.what = "unknown type or version"}};
    const Bytes message = Bytes::copy_of(value.subspan(remote_prefix_bytes));
    const protocol::Version version(0);
    if (value[1] == RemoteSegmentUpdate::key)
        return RemoteRecord(TRY(protocol::decode<RemoteSegmentUpdate>(message, version)));
    RemoteSegment segment = TRY(protocol::decode<RemoteSegment>(message, version));
    if (!is_possible(segment)) return Unexpected{DecodeError{.what = "invalid segment"}};
    return RemoteRecord(std::move(segment));
}

// Murmur2 of Java's Objects.hash(low bits of the topic id, high bits, partition). All records of a
// partition go to one log, so every broker replays them in the same order. Otherwise one broker
// could see `copied` win and delete its local segment, while another saw `deleting` win and removed
// the objects.
PartitionIndex metadata_partition_of(const PartitionId& partition, std::size_t partition_count) {
    std::uint32_t hash = 1;
    for (const std::uint32_t part : {folded(partition.topic.low),
                                     folded(partition.topic.high),
                                     static_cast<std::uint32_t>(partition.index.value())})
        hash = 31 * hash + part;
    std::array<std::uint8_t, 4> bytes{};
    store_be(bytes.data(), hash);
    return partition_of_key(bytes, static_cast<std::int32_t>(partition_count));
}

// The key has the id of the copy. If two leaders that copy the same offsets shared a key, the one
// that gives up would remove the objects of the one that has finished. The property
// `tiers-complete` checks it.
std::string object_key(const RemoteSegmentId& id, Offset base, std::string_view suffix) {
    return fmt::format("{}/{:020}-{}{}", object_folder(id.partition), base.value(), id.id, suffix);
}

// The name has at most 255 bytes.
std::string object_folder(const RemoteSegmentId::Partition& partition) {
    constexpr std::size_t topic_bytes_max = 220;
    return fmt::format("{}-{}-{}",
                       partition.name.substr(0, topic_bytes_max),
                       partition.partition,
                       partition.id);
}

// The records are uploaded last and removed first, so their object vouches for the optional one.
std::vector<RemoteSegment> stored_segments(const RemoteSegmentId::Partition& partition,
                                           const std::vector<std::string>& names) {
    using storage::SegmentFile;
    std::vector<RemoteSegment> segments;
    for (const std::string& name : names) {
        if (!name.ends_with(epochs_suffix)) continue;
        const std::string stem = name.substr(0, name.size() - epochs_suffix.size());
        const auto base = parse_digits<std::int64_t>(stem.substr(0, stem.find('-')));
        const auto id = Uuid::parse(stem.substr(stem.find('-') + 1));
        const auto has = [&](SegmentFile file) {
            return std::ranges::binary_search(names, stem + std::string(storage::suffix(file)));
        };
        if (base && id && has(SegmentFile::log) && has(SegmentFile::offset_index) &&
            has(SegmentFile::time_index) && has(SegmentFile::snapshot))
            segments.push_back({.id = {partition, *id},
                                .base = Offset(*base),
                                .has_no_txn_index = !has(SegmentFile::txn_index)});
    }
    return segments;
}

}  // namespace glasslog::replication
