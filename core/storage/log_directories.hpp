#pragma once

// LogDirectories opens and closes all directories of log.dirs. It checks that they belong together,
// and completes or undoes the moves that a crash has interrupted. It runs on reactor 0.

#include "core/runtime/gate.hpp"
#include "core/storage/job.hpp"
#include "core/storage/log_directory.hpp"

#include <map>
#include <memory>
#include <string>
#include <vector>

namespace glasslog::storage {

// No broker registers a directory with this id, so a replica in it counts as offline.
inline constexpr Uuid unknown_directory{1, 1};

class LogDirectories {
public:
    // There must be at least one path. The first has the metadata log.
    LogDirectories(const runtime::Runtime& runtime, const std::vector<std::string>& paths);

    // Returns the `meta` of the first directory and the partitions and checkpoints of all; the
    // shutdown was clean if it was so in all. Fails if one is not formatted for this node, or if
    // two have the same id or the same partition. An error of a disk fails it only in the first
    // directory. With how.format, further directories are only formatted while the first is new:
    // later an empty one can be the mount point of a missing disk.
    void open(OpenDirectory how, runtime::IoDone<OpenedDirectory> done);

    void end_adoption();

    // Stops at the first error.
    void close_clean(BrokerEpoch epoch, runtime::IoDone<void> done, std::size_t from = 0);

    void set_file_delete_delay(Duration delay);

    std::size_t size() const { return directories_.size(); }

    LogDirectory& at(std::size_t index) { return *directories_.at(index); }

    // The content of one directory at the start.
    const OpenedDirectory& opened(std::size_t index) const { return opened_.at(index); }

    // The directories that could not be opened. They count as empty, and have unknown_directory as
    // their id.
    const std::map<std::size_t, IoError>& failures() const { return failures_; }

private:
    void find_formatted(std::size_t index);
    void open_next();
    void take(OpenedDirectory opened);
    void skip(IoError error);
    void resolve_copies();
    void promote(std::size_t index, const std::string& folder, const PartitionName& name);
    void merge();
    void fail(const std::string& subject, std::string detail);
    runtime::IoDone<void> then_resolve();

    runtime::Runtime runtime_;
    std::vector<std::unique_ptr<LogDirectory>> directories_;
    std::vector<OpenedDirectory> opened_;
    std::map<std::size_t, IoError> failures_;
    OpenDirectory how_;
    runtime::IoDone<OpenedDirectory> done_;
    JobRunner runner_;
    runtime::Gate gate_;
};

}  // namespace glasslog::storage
