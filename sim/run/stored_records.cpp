#include "sim/run/stored_records.hpp"

#include "core/protocol/batch/record_batch.hpp"
#include "core/trace/kinds/disk.hpp"
#include "core/trace/kinds/stage.hpp"
#include "sim/history/group_record.hpp"
#include "sim/history/history.hpp"
#include "sim/history/schemas.hpp"
#include "sim/history/values.hpp"
#include "sim/properties/log_files.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

constexpr std::size_t unpacked_bytes_max = 64 * 1024 * 1024;

std::string text_or_empty(const std::optional<ByteView>& bytes) {
    return bytes ? std::string(as_text(*bytes)) : std::string();
}

Sequence sequence_of(const protocol::BatchView& batch, const protocol::RecordView& record) {
    if (batch.base_sequence() < Sequence(0)) return no_sequence;
    return log::sequence_after(batch.base_sequence(), record.offset_delta);
}

// `guests` knows the writers of the records in `topic` that have no name in them.
void append_records(const protocol::BatchView& batch,
                    const GuestHistory& guests,
                    const std::string& topic,
                    std::vector<StoredRecord>& into) {
    if (batch.is_control()) return;
    const auto section = protocol::RecordSection::open(batch, unpacked_bytes_max);
    if (!section) return;
    for (protocol::RecordIterator records = section->records(); records.next();) {
        const protocol::RecordView& record = records.record();
        protocol::HeaderView header;
        const bool has_header = protocol::HeaderIterator(record).next(header);
        RecordName name = record_name_in(text_or_empty(has_header ? header.value : record.value));
        if (!guests.guests.empty()) {
            const auto writer =
                guests.writer_of(content_of(topic, record), batch.timestamp_of(record));
            if (writer) name = {writer->first, writer->second};
        }
        into.push_back({batch.base_offset() + record.offset_delta,
                        batch.leader_epoch(),
                        text_or_empty(record.key),
                        text_or_empty(record.value),
                        std::move(name.producer),
                        name.number,
                        sequence_of(batch, record),
                        !record.value});
    }
}

bool is_reported_batch(ByteView bytes, const trace::kinds::BatchAppended& reported) {
    const auto batch = protocol::BatchView::read(bytes);
    return batch && batch->base_offset() == reported.base && batch->crc() == reported.crc;
}

// Returns the file that has the batch, and the position in it.
std::optional<std::pair<InodeId, std::uint64_t>> locate_batch(
    const DiskImage& disk, const trace::kinds::BatchAppended& reported) {
    const std::string folder = folder_of(disk, partition_text(reported));
    const std::vector<Offset> bases = bases_in(disk, folder, storage::SegmentFile::log);
    const auto after = std::ranges::upper_bound(bases, reported.base);
    if (after == bases.begin()) return std::nullopt;
    const std::string path = FileSegment{folder, *(after - 1), ""}.path(storage::SegmentFile::log);
    const Bytes bytes = *disk.contents(path);
    for (ByteView rest = bytes.view(); const auto batch = protocol::BatchView::read(rest);) {
        if (is_reported_batch(rest, reported))
            return std::pair{*disk.find(path), std::uint64_t{bytes.size() - rest.size()}};
        rest = rest.subspan(batch->size());
    }
    return std::nullopt;
}

// Returns the batches of a partition that the wound touches, as they were before it.
std::vector<FileBatch> wounded_batches(DiskImage& disk,
                                       const std::string& partition,
                                       const Wound& wound) {
    const WithoutWounds sound(disk);
    const std::string folder = folder_of(disk, partition);
    for (const Offset base : bases_in(disk, folder, storage::SegmentFile::log)) {
        FileSegment segment{folder, base, ""};
        if (segment.path(storage::SegmentFile::log) != wound.path) continue;
        read_batches(disk, segment);
        std::erase_if(segment.batches, [&](const FileBatch& batch) {
            return batch.position >= wound.end ||
                   batch.position + batch.bytes.size() <= wound.begin;
        });
        return std::move(segment.batches);
    }
    return {};
}

}  // namespace

std::vector<StoredRecord> read_records(const DiskImage& disk, const std::string& partition) {
    std::vector<StoredRecord> records;
    const std::string folder = folder_of(disk, partition);
    for (const Offset base : bases_in(disk, folder, storage::SegmentFile::log)) {
        const Bytes bytes =
            *disk.contents(FileSegment{folder, base, ""}.path(storage::SegmentFile::log));
        for (ByteView rest = bytes.view(); const auto batch = protocol::BatchView::read(rest);) {
            append_records(*batch, {}, {}, records);
            rest = rest.subspan(batch->size());
        }
    }
    return records;
}

void StoredRecordReporter::see(NodeId node, const trace::AnyKind& kind) {
    kind.match([&](const trace::kinds::LeaderChanged& e) { see_leader(node, e); },
               [&](const trace::kinds::BatchAppended& e) { see_batch(node, e); },
               [&](const trace::kinds::DiskState&) { see_disk_fault(node); });
}

// An epoch that is not higher than the last one belongs to a new topic with the same name.
void StoredRecordReporter::see_leader(NodeId node, const trace::kinds::LeaderChanged& change) {
    if (change.topic.starts_with("__")) return;
    Leadership& own = leaderships_[{node, change.topic, change.partition}];
    const bool had_ended = std::exchange(own.has_ended, change.leader != node);
    if (own.has_ended) return;
    if (had_ended || change.leader_epoch <= own.last_epoch) {
        own.first_epoch = change.leader_epoch;
        own.end = Offset(0);
    }
    own.last_epoch = change.leader_epoch;
}

// A write of a leader can complete after its epoch has ended. Later, as a follower, it can fetch
// the batches of its own epochs again, but these lie below `end`.
void StoredRecordReporter::see_batch(NodeId node, const trace::kinds::BatchAppended& batch) {
    const auto found = leaderships_.find({node, batch.topic, batch.partition});
    if (found == leaderships_.end()) return;
    Leadership& own = found->second;
    const bool is_own =
        batch.leader_epoch >= own.first_epoch && batch.leader_epoch <= own.last_epoch;
    if (!is_own || batch.base < own.end) return;
    DiskImage& disk = world_.disk(node);
    const WithoutWounds sound(disk);
    const auto size = static_cast<std::size_t>(batch.bytes);
    Bytes bytes;
    if (disk.exists(own.file) && own.position < disk.size(own.file))
        bytes = disk.read(own.file, own.position, size);
    if (!is_reported_batch(bytes.view(), batch)) {
        const auto place = locate_batch(disk, batch);
        if (!place) return;
        std::tie(own.file, own.position) = *place;
        bytes = disk.read(own.file, own.position, size);
    }
    own.position += size;
    own.end = batch.last + 1;
    std::vector<StoredRecord> records;
    append_records(*protocol::BatchView::read(bytes.view()), guests_, batch.topic, records);
    for (const StoredRecord& record : records) {
        world_.emit(node,
                    trace::kinds::RecordStored{batch.topic,
                                               batch.partition,
                                               record.offset,
                                               record.leader_epoch,
                                               staged_text(record.key),
                                               staged_text(readable_value(as_bytes(record.value))),
                                               record.producer,
                                               record.number,
                                               record.sequence.value(),
                                               record.is_tombstone});
    }
}

void StoredRecordReporter::see_disk_fault(NodeId node) {
    DiskImage& disk = world_.disk(node);
    if (disk.wounds().empty()) return;
    const Wound wound = disk.wounds().back();
    if (wound.sort != Wound::Sort::changed || !reported_faults_.insert(wound.fault).second) return;
    for (const auto& [replica, leadership] : leaderships_) {
        const auto& [broker, topic, partition] = replica;
        if (broker != node) continue;
        trace::kinds::BatchDamaged damaged{topic, partition, no_offset, no_offset, wound.path};
        for (const FileBatch& batch : wounded_batches(disk, partition_text(damaged), wound)) {
            damaged.base = batch.facts.base_offset;
            damaged.last = batch.facts.last_offset;
            world_.emit(node, damaged);
        }
    }
}

}  // namespace glasslog::sim
