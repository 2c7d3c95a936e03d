#include "sim/properties/log_files.hpp"

#include "core/base/random.hpp"
#include "core/protocol/batch/record_batch.hpp"
#include "core/storage/checkpoints.hpp"
#include "sim/history/history.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

constexpr std::size_t record_bytes_max = 128U << 20;  // per batch, decompressed
constexpr std::size_t name_bytes_max = 100;

// The name of the load is in the value, or in a name_header() if the value is something else. The
// results of a streams member have no name.
std::string_view writer_of(const protocol::RecordView& record) {
    protocol::HeaderView header;
    const auto name = protocol::HeaderIterator(record).next(header) ? header.value : record.value;
    const std::string_view text = name ? as_text(*name).substr(0, name_bytes_max) : "";
    const std::size_t end = text.find('/');
    return end == text.npos ? "" : text.substr(0, end);
}

Expected<FileBatch, std::string> read_batch(ByteView bytes) {
    const auto view = protocol::BatchView::read(bytes);
    const auto facts = log::read_facts(bytes);
    if (!view || !facts) return Unexpected{std::string("an incomplete or invalid batch")};
    if (!view->is_crc_right()) return Unexpected{std::string("a wrong checksum")};
    FileBatch batch;
    batch.facts = *facts;
    const auto section = protocol::RecordSection::open(*view, record_bytes_max);
    if (!section) return Unexpected{std::string("records that cannot be decompressed")};
    batch.records.reserve(
        std::min(static_cast<std::size_t>(view->record_count()), section->bytes().size()));
    protocol::RecordIterator records = section->records();
    while (records.next()) {
        const protocol::RecordView& record = records.record();
        batch.records.push_back({facts->base_offset + record.offset_delta,
                                 hash_of_part(record.key),
                                 hash_of_part(record.value),
                                 record.header_count == 0 ? 0 : hash_of_headers(record),
                                 view->timestamp_of(record)});
        if (batch.writer.empty()) batch.writer = writer_of(record);
    }
    if (records.error()) return Unexpected{records.error()->text()};
    return batch;
}

}  // namespace

std::string FileSegment::path(storage::SegmentFile kind) const {
    return fmt::format("{}/{}{}", directory, storage::segment_file_name(base, kind), ending);
}

std::vector<std::string> log_directories_on(const DiskImage& disk) {
    std::vector<std::string> roots{"data"};
    for (std::string root = "data2"; disk.find(root + "/meta.properties"); ++root.back())
        roots.push_back(root);
    return roots;
}

std::string folder_of(const DiskImage& disk, const std::string& partition) {
    std::string folder = "data/" + partition;
    for (std::string root = "data2"; disk.find(root + "/meta.properties"); ++root.back()) {
        const std::string other = root + "/" + partition;
        const auto file = disk.find(other + "/partition.metadata");
        if (file && file > disk.find(folder + "/partition.metadata")) folder = other;
    }
    return folder;
}

std::string folder_of(const DiskImage& disk, const std::string& partition, const Uuid& topic_id) {
    const std::string youngest = folder_of(disk, partition);
    const std::vector<std::string> roots = log_directories_on(disk);
    if (roots.size() == 1 || topic_id_in(disk, youngest) == topic_id) return youngest;
    for (const std::string& root : roots) {
        const std::string folder = root + "/" + partition;
        if (topic_id_in(disk, folder) == topic_id) return folder;
    }
    return youngest;
}

std::optional<Uuid> topic_id_in(const DiskImage& disk, const std::string& folder) {
    const auto text = disk.contents(folder + "/partition.metadata");
    if (!text) return std::nullopt;
    const auto id = storage::decode_partition_metadata(text->view());
    return id ? std::optional(*id) : std::nullopt;
}

Offset saved_offset(const DiskImage& disk,
                    std::string_view kind,
                    const client::TopicPartition& partition,
                    const Uuid& topic_id) {
    const storage::PartitionName name{partition.topic, partition.partition};
    const std::string folder = folder_of(disk, storage::partition_directory_name(name), topic_id);
    const std::string root = folder.substr(0, folder.find('/'));
    const Bytes text =
        disk.contents(fmt::format("{}/{}-offset-checkpoint", root, kind)).value_or(Bytes());
    const auto offsets = storage::decode_offset_checkpoint(text.view());
    return offsets && offsets->contains(name) ? offsets->at(name) : Offset(0);
}

std::vector<Offset> bases_in(const DiskImage& disk,
                             const std::string& directory,
                             storage::SegmentFile kind) {
    std::vector<Offset> bases;
    const auto entries = disk.list(directory);
    if (!entries) return bases;
    for (const runtime::DirectoryEntry& entry : *entries) {
        const auto name = storage::parse_segment_file_name(entry.name);
        if (name && name->kind == kind) bases.push_back(name->base);
    }
    std::ranges::sort(bases);
    return bases;
}

void read_batches(const DiskImage& disk, FileSegment& segment, std::uint64_t position) {
    segment.batches.clear();
    segment.fault.clear();
    const auto file = disk.find(segment.path(storage::SegmentFile::log));
    if (!file || disk.size(*file) <= position) return;
    const Bytes bytes =
        disk.read(*file, position, static_cast<std::size_t>(disk.size(*file) - position));
    ByteView rest = bytes.view();
    while (!rest.empty()) {
        auto batch = read_batch(rest);
        if (!batch) {
            segment.fault = fmt::format("{} at position {}", batch.error(), position);
            return;
        }
        batch->position = position;
        batch->bytes = bytes.slice(bytes.size() - rest.size(), batch->facts.size_bytes);
        position += batch->facts.size_bytes;
        rest = rest.subspan(batch->facts.size_bytes);
        segment.batches.push_back(*std::move(batch));
    }
}

const FileBatch* find_batch(std::span<const FileSegment> segments, Offset base) {
    const auto above = std::ranges::upper_bound(segments, base, {}, &FileSegment::base);
    if (above == segments.begin()) return nullptr;
    const std::vector<FileBatch>& batches = (above - 1)->batches;
    const auto base_of = [](const FileBatch& batch) { return batch.facts.base_offset; };
    const auto found = std::ranges::lower_bound(batches, base, {}, base_of);
    return found != batches.end() && base_of(*found) == base ? &*found : nullptr;
}

const FileRecord* find_record(const FileBatch* batch, Offset offset) {
    if (batch == nullptr) return nullptr;
    const auto found = std::ranges::lower_bound(batch->records, offset, {}, &FileRecord::offset);
    return found != batch->records.end() && found->offset == offset ? &*found : nullptr;
}

}  // namespace glasslog::sim
