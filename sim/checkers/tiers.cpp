#include "sim/checkers/tiers.hpp"

#include "core/protocol/batch/record_batch.hpp"
#include "sim/world/sim_store.hpp"

#include <algorithm>

namespace glasslog::sim {
namespace {

// The folder of a key is the partition, a dash, and a topic id of 22 characters.
constexpr std::size_t topic_id_size = 22;

// Returns the segments in the store. Those with the same topic id are sorted by base offset.
std::vector<ByteView> stored_segments(World& world, const std::string& partition) {
    std::vector<ByteView> segments;
    for (const auto& [key, content] : world.store().objects()) {
        const bool is_own = key.starts_with(partition + "-") &&
                            key.find('/') == partition.size() + 1 + topic_id_size;
        if (is_own && key.ends_with(".log")) segments.push_back(content.view());
    }
    return segments;
}

}  // namespace

std::int64_t disk_bytes(World& world, const std::string& partition) {
    std::uint64_t sum = 0;
    for (std::int32_t node = 1; node <= world.node_count(); ++node) {
        const DiskImage& disk = world.disk(NodeId(node));
        const auto entries = disk.list(folder_of(disk, partition));
        if (!entries) continue;
        for (const runtime::DirectoryEntry& entry : *entries)
            sum += entry.name.ends_with(".log") ? entry.size : 0;
    }
    return static_cast<std::int64_t>(sum);
}

std::int64_t store_bytes(World& world, const std::string& partition) {
    std::int64_t sum = 0;
    for (const ByteView segment : stored_segments(world, partition))
        sum += std::ssize(segment);
    return sum;
}

Offset first_local_offset(const DiskImage& disk, const std::string& partition) {
    const auto bases = bases_in(disk, folder_of(disk, partition), storage::SegmentFile::log);
    return bases.empty() ? Offset(0) : bases.front();
}

std::optional<Offset> missing_in_store(World& world,
                                       const std::string& partition,
                                       std::span<const CommittedBatch> batches,
                                       Offset end) {
    auto next = batches.begin();
    const auto is_done = [&] { return next == batches.end() || next->facts.last_offset >= end; };
    for (ByteView rest : stored_segments(world, partition)) {
        while (!is_done()) {
            const auto batch = protocol::BatchView::read(rest);
            if (!batch) break;
            if (as_text(rest.first(batch->size())) == as_text(next->bytes.view())) ++next;
            rest = rest.subspan(batch->size());
        }
    }
    return is_done() ? std::nullopt : std::optional(next->facts.base_offset);
}

}  // namespace glasslog::sim
