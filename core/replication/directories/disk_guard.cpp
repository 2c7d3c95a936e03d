#include "core/replication/directories/disk_guard.hpp"

#include "core/metadata/configs/configs.hpp"
#include "core/replication/replica.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::replication {

namespace {

// Returns the part of the reserve that must be free after the write.
std::uint64_t floor_of(std::uint64_t reserve, DiskWriter writer, bool is_internal) {
    if (writer == DiskWriter::compaction) return reserve / 2;
    const std::uint64_t eighths = is_internal ? 2 : 4;
    return reserve / 8 * (writer == DiskWriter::follower ? eighths - 1 : eighths);
}

}  // namespace

std::uint64_t reserve_of(const runtime::Disk::Space& space, std::uint64_t bytes_max) {
    return std::min(space.total_bytes / 8, bytes_max);
}

void DiskGuard::set_news(DiskNews news) {
    news_ = std::move(news);
    if (std::ranges::none_of(news_.directories, &DiskCondition::is_full)) named_leaders_.clear();
}

std::set<PartitionId> DiskGuard::take_without_room() {
    return std::exchange(without_room_, {});
}

const DiskCondition& DiskGuard::condition_of(const Replica& replica) const {
    return news_.directories.at(replica.place().directory);
}

bool DiskGuard::is_outdated(const Replica& replica) const {
    return news_.is_outdated && replica.has_peers();
}

// The limit of producers does not depend on the size of a batch. Otherwise small batches would go
// on overtaking a large one that was refused.
std::optional<std::string> DiskGuard::refusal(const Replica& replica,
                                              DiskWriter writer,
                                              std::uint64_t bytes) {
    const std::string& path = paths_.at(replica.place().directory);
    if (condition_of(replica).is_stalled)
        return fmt::format("the disk of log directory {} does not respond", path);
    if (is_outdated(replica)) return "the disk of this broker's metadata log does not respond";
    const auto space = bytes == 0 ? std::nullopt : disk_.estimate_space(path);
    if (!space || reserve_bytes_max_ == 0) return std::nullopt;
    const std::uint64_t reserve = reserve_of(*space, reserve_bytes_max_);
    const bool is_internal = metadata::is_internal_topic(replica.name().topic) ||
                             replica.name().topic == remote_log_metadata_topic;
    const bool is_producer = writer == DiskWriter::leader && !is_internal;
    const std::uint64_t needed =
        std::max(floor_of(reserve, writer, is_internal) + bytes, is_producer ? reserve : 0);
    if (space->free_bytes >= needed) return std::nullopt;
    if (condition_of(replica).is_full && writer != DiskWriter::compaction &&
        (writer == DiskWriter::follower ||
         (space->free_bytes < reserve / 2 && named_leaders_.insert(replica.id()).second)))
        without_room_.insert(replica.id());
    return fmt::format(
        "the disk of log directory {} is full: {} bytes are free, and the reserve is {}; delete a "
        "topic, lower the retention, or free space",
        path,
        space->free_bytes,
        reserve);
}

std::uint64_t DiskGuard::compaction_floor(const Replica& replica) const {
    const auto space = disk_.estimate_space(paths_.at(replica.place().directory));
    if (!space) return 0;
    return floor_of(reserve_of(*space, reserve_bytes_max_), DiskWriter::compaction, false);
}

}  // namespace glasslog::replication
