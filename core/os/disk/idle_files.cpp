#include "core/os/disk/idle_files.hpp"

#include "core/os/disk/os_disk.hpp"

namespace glasslog::os {

IdleFiles::IdleFiles(OsDisk& disk, Duration period) : disk_(disk), period_(period) {
    wait();
}

void IdleFiles::wait() {
    timer_ = disk_.executor().after(period_, [this] {
        due_ = disk_.files().begin_period();
        continue_pass();
    });
}

void IdleFiles::continue_pass() {
    for (; !due_.empty(); due_.pop_back()) {
        std::shared_ptr<FileNode> node = due_.back().lock();
        if (node == nullptr || !disk_.files().is_idle(*node)) continue;
        return node->is_dirty ? sync(std::move(node)) : close_some(*node->lane);
    }
    wait();
}

// Linux can forget a failed write-back once a file has no descriptor. A later sync would then
// succeed, and confirm records that are not on the disk. A failure here poisons the file, and
// the broker gives up its directory. After a success, a later pass closes the file.
void IdleFiles::sync(std::shared_ptr<FileNode> node) {
    due_.pop_back();
    auto synced = [this, weak = std::weak_ptr(node)](Expected<void, IoError> outcome) {
        const std::shared_ptr<FileNode> file = weak.lock();
        if (!outcome && file != nullptr && file->is_poisoned)
            file->lane->note_background_error(std::move(outcome).error());
        continue_pass();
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
    for (; !due_.empty() && candidates.size() < count_max; due_.pop_back()) {
        const std::shared_ptr<FileNode> node = due_.back().lock();
        if (node == nullptr || node->is_dirty || node->lane != &lane) break;
        candidates.emplace_back(node, KnownFile{.path = node->path, .identity = node->identity()});
    }
    auto keep_named = [candidates = std::move(candidates)]() mutable {
        std::erase_if(candidates, [](const auto& one) {
            const std::optional<FileStatus> status = status_at(one.second.path);
            return !status || status->identity != one.second.identity;
        });
        return std::move(candidates);
    };
    disk_.run_job<Candidates>({lane, std::nullopt},
                              std::move(keep_named),
                              [this](const Candidates& named) {
                                  for (const auto& [weak, file] : named) {
                                      const std::shared_ptr<FileNode> node = weak.lock();
                                      if (node != nullptr && disk_.files().is_idle(*node))
                                          disk_.files().close_idle(*node);
                                  }
                                  continue_pass();
                              });
}

}  // namespace glasslog::os
