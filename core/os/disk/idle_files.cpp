#include "core/os/disk/idle_files.hpp"

#include "core/os/disk/os_disk.hpp"

namespace glasslog::os {

IdleFiles::IdleFiles(OsDisk& disk, Duration period) : disk_(disk), period_(period) {
    wait();
}

void IdleFiles::wait() {
    timer_ = disk_.executor().after(period_, [this] {
        begin_passes();
        wait();
    });
}

void IdleFiles::begin_passes() {
    std::map<DiskLane*, Files> idle;
    for (std::weak_ptr<FileNode>& node : disk_.files().begin_period())
        idle[node.lock()->lane].push_back(std::move(node));
    for (auto& [lane, files] : idle) {
        if (due_.try_emplace(lane, std::move(files)).second) continue_pass(*lane);
    }
}

void IdleFiles::continue_pass(DiskLane& lane) {
    for (Files& due = due_.at(&lane); !due.empty(); due.pop_back()) {
        std::shared_ptr<FileNode> node = due.back().lock();
        if (node == nullptr || !disk_.files().is_idle(*node)) continue;
        return node->is_dirty ? sync(std::move(node)) : close_some(lane);
    }
    due_.erase(&lane);
}

// Linux can forget a failed write-back once a file has no descriptor. A later sync would then
// succeed, and confirm records that are not on the disk. A failure here poisons the file, and
// the broker gives up its directory. After a success, a later pass closes the file.
void IdleFiles::sync(std::shared_ptr<FileNode> node) {
    DiskLane& lane = *node->lane;
    due_.at(&lane).pop_back();
    auto synced = [this, &lane, weak = std::weak_ptr(node)](Expected<void, IoError> outcome) {
        const std::shared_ptr<FileNode> file = weak.lock();
        if (!outcome && file != nullptr && file->is_poisoned)
            lane.note_background_error(std::move(outcome).error());
        continue_pass(lane);
    };
    disk_.write(
        {.kind = FileWrite::Kind::sync, .node = std::move(node), .waiting = {alive_, synced}});
}

// A file keeps its descriptor if another reactor or program has renamed or removed it, because it
// could not be opened again.
void IdleFiles::close_some(DiskLane& lane) {
    constexpr std::size_t count_max = 64;
    using Candidates = std::vector<std::pair<std::weak_ptr<FileNode>, KnownFile>>;
    Candidates candidates;
    for (Files& due = due_.at(&lane); !due.empty() && candidates.size() < count_max;
         due.pop_back()) {
        const std::shared_ptr<FileNode> node = due.back().lock();
        if (node == nullptr || node->is_dirty) break;
        candidates.emplace_back(node, KnownFile{.path = node->path, .identity = node->identity()});
    }
    auto keep_named = [candidates = std::move(candidates)]() mutable {
        std::erase_if(candidates, [](const auto& one) {
            const std::optional<FileStatus> status = status_at(one.second.path);
            return !status || status->identity != one.second.identity;
        });
        return std::move(candidates);
    };
    disk_.run_job<Candidates>(
        {lane, std::nullopt},
        std::move(keep_named),
        [this, &lane](const Candidates& named) {
            for (const auto& [weak, file] : named) {
                const std::shared_ptr<FileNode> node = weak.lock();
                if (node != nullptr && !node->is_dirty && disk_.files().is_idle(*node))
                    disk_.files().close_idle(*node);
            }
            continue_pass(lane);
        });
}

}  // namespace glasslog::os
