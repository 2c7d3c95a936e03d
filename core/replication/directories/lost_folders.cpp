#include "core/replication/directories/lost_folders.hpp"

#include "core/metadata/image/directories.hpp"
#include "core/storage/atomic_file.hpp"
#include "core/storage/integrity/seal.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <utility>

namespace glasslog::replication {

namespace {

const storage::OffsetCheckpoint& listed_in(const storage::OpenedDirectory& opened) {
    return opened.checkpoints.at(static_cast<std::size_t>(storage::CheckpointKind::recovery_point));
}

// The first directory lists all replicas, and each other one its own.
std::size_t former_directory(const storage::LogDirectories& directories,
                             const storage::PartitionName& name,
                             bool is_first_apart) {
    for (std::size_t index = 1; index < directories.size(); ++index) {
        if (listed_in(directories.opened(index)).contains(name)) return index;
    }
    return is_first_apart ? 1 : 0;
}

bool is_segment_or_seal(const runtime::DirectoryEntry& entry) {
    const auto name = storage::parse_segment_file_name(entry.name);
    return entry.name == storage::seal_file_name ||
           (name && name->kind == storage::SegmentFile::log);
}

// The seal precedes partition.metadata, because a folder with only that file is a new one. A folder
// that has lost just its topic id keeps its log.
storage::Job seal_unless_used(const std::string& folder, const storage::Seal& seal) {
    std::uint32_t crc = 0;
    const Bytes text = Bytes::copy_of(as_bytes(storage::encode_seal(seal, crc)));
    storage::Job write = storage::run_in_order(
        storage::write_atomically(fmt::format("{}/{}", folder, storage::seal_file_name), text));
    return [folder, write = std::move(write), count = 0](
               storage::Completion completion) mutable -> storage::Step {
        if (++count == 1) return storage::ListDirectory{folder};
        if (count > 2) return write(std::move(completion));
        if (completion.error || std::ranges::any_of(completion.entries, is_segment_or_seal))
            return storage::Finished{completion.error};
        return write({});
    };
}

}  // namespace

bool must_have_only_copy(const storage::OpenedDirectory& opened,
                         const metadata::Image& image,
                         const storage::PartitionName& name,
                         NodeId self) {
    const metadata::Topic* const topic = image.find_topic(name.topic);
    const metadata::PartitionState* const state =
        topic == nullptr ? nullptr : topic->find(name.index);
    return state != nullptr && state->replicas.size() == 1 && state->replicas.front() == self &&
           opened.failures.empty() && listed_in(opened).contains(name) &&
           !metadata::is_replica_offline(image, *state, self);
}

Offset former_end_of(const storage::OpenedDirectory& opened, const storage::PartitionName& name) {
    const storage::FoundPartition saved = opened.partition_in(name, {});
    // After a crash, it can have had records that no checkpoint knows.
    const Offset least = opened.clean_shutdown ? saved.log_start : saved.log_start + 1;
    return std::max({least, saved.recovery_point, saved.high_watermark.value_or(least)});
}

LostFolders find_lost_folders(std::shared_ptr<const storage::OpenedDirectory> opened,
                              storage::LogDirectories& directories,
                              const metadata::Image& image,
                              NodeId self,
                              bool is_first_apart) {
    using storage::FoundPartition;
    std::deque<storage::Job> jobs;
    std::vector<FoundPartition> made;
    for (const auto& [name, point] : listed_in(*opened)) {
        const auto found =
            std::ranges::equal_range(opened->partitions, name, std::less(), &FoundPartition::name);
        const auto has_id = [](const FoundPartition& one) { return one.topic_id.has_value(); };
        if (std::ranges::any_of(found, has_id) || !must_have_only_copy(*opened, image, name, self))
            continue;
        const Offset start = opened->partition_in(name, {}).log_start;
        const Offset end = former_end_of(*opened, name);
        if (end <= start) continue;
        if (found.empty()) {
            const std::size_t index = former_directory(directories, name, is_first_apart);
            const storage::LogDirectory& directory = directories.at(index);
            made.push_back(opened->partition_in(name, directory.partition_path(name)));
            made.back().directory = index;
            jobs.push_back(storage::run_in_order({storage::MakeDirectory{made.back().path},
                                                  storage::SyncDirectory{directory.path()}}));
        }
        jobs.push_back(seal_unless_used(found.empty() ? made.back().path : found.front().path,
                                        {.topic_id = image.find_topic(name.topic)->id,
                                         .first_base = start,
                                         .log_start = start,
                                         .gaps_below = storage::any_segment,
                                         .synced_end = end}));
    }
    if (jobs.empty()) return {{}, std::move(opened)};
    auto all = std::make_shared<storage::OpenedDirectory>(*opened);
    all->partitions.clear();
    std::ranges::merge(opened->partitions,
                       made,
                       std::back_inserter(all->partitions),
                       std::less(),
                       &FoundPartition::name,
                       &FoundPartition::name);
    return {storage::run_each(std::move(jobs)), std::move(all)};
}

}  // namespace glasslog::replication
