#pragma once

// DiskLane: what all reactors share about one log directory: its workers, the counts of its
// operations, and its free space. Any thread may call it.
//
// Another program can fill the disk. So the lane keeps a ballast: blocks that are allocated beyond
// the end of the empty lock file. It frees them when an operation finds no space, which leaves room
// for the deletion of a topic.

#include "core/os/disk/worker_pool.hpp"
#include "core/os/process.hpp"
#include "core/runtime/disk.hpp"

#include <array>
#include <atomic>
#include <cstdint>
#include <mutex>
#include <optional>
#include <string>

namespace glasslog::os {

class DiskLane {
public:
    // An empty `directory` stands for all paths outside of the log directories.
    DiskLane(std::string directory, WorkerPool& workers)
        : directory_(std::move(directory)), workers_(workers) {}

    const std::string& directory() const { return directory_; }

    bool contains(const std::string& path) const;

    WorkerPool& workers() { return workers_; }

    void begin(runtime::DiskWork work) { ++begun_[static_cast<std::size_t>(work)]; }

    void end(runtime::DiskWork work) { ++ended_[static_cast<std::size_t>(work)]; }

    runtime::DiskProgress progress() const;

    // Keeps the first error; see Disk::background_error().
    void note_background_error(IoError error);
    std::optional<IoError> background_error() const;

    // Called when an append is requested. Others use the disk too, so a worker measures it again
    // whenever a part of the free space has been used.
    void begin_append(std::uint64_t bytes);

    void end_append(std::uint64_t bytes) { written_bytes_ += bytes; }

    std::optional<runtime::Disk::Space> estimate_space() const;

    // These two can block. measure() also allocates the ballast if there is plenty of room.
    Expected<runtime::Disk::Space, IoError> measure();
    void free_ballast();

    // Implements Disk::sync_tree(), and can block. Folders that an operator has mounted or linked
    // are synced only until the first success. Later calls are for folders that the node has made.
    Expected<void, IoError> sync_tree(const std::string& path);

    // Opens an existing file if that needs no disk, as for a path that the kernel has cached. It
    // returns no descriptor otherwise, nor before a local file system has been detected.
    Descriptor open_cached(const std::string& path, int flags) const;
    // This can block.
    void detect_file_system();

private:
    enum class FileSystem : std::uint8_t { unknown, local, other };

    void allocate_ballast(const runtime::Disk::Space& space);

    using Counter = std::atomic<std::uint64_t>;

    const std::string directory_;
    WorkerPool& workers_;
    std::array<Counter, 4> begun_{};
    std::array<Counter, 4> ended_{};
    Counter total_bytes_ = 0;  // 0: not measured
    Counter requested_bytes_ = 0;
    Counter written_bytes_ = 0;
    // At these values of requested_bytes_, the disk is full, and is measured again.
    Counter full_at_ = 0;
    Counter measure_at_ = UINT64_MAX;
    std::atomic<FileSystem> file_system_ = FileSystem::unknown;
    std::atomic<bool> has_synced_tree_ = false;
    std::mutex ballast_mutex_;
    bool has_ballast_ = false;
    mutable std::mutex error_mutex_;
    std::optional<IoError> background_error_;
};

// True for the errors of a disk or a quota that has no block left.
bool is_out_of_space(int errno_value);

}  // namespace glasslog::os
