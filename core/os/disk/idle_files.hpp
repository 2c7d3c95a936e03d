#pragma once

// IdleFiles closes the descriptors of files that are open but unused, so that an idle partition
// needs none. It has one job in flight for each log directory, so it hardly delays other work,
// and a directory that hangs does not hold up the others.

#include "core/os/disk/file_table.hpp"
#include "core/runtime/executor.hpp"

#include <map>
#include <memory>
#include <vector>

namespace glasslog::os {

class OsDisk;

class IdleFiles {
public:
    // Looks for idle files after each `period`.
    IdleFiles(OsDisk& disk, Duration period);

private:
    using Files = std::vector<std::weak_ptr<FileNode>>;

    void wait();
    void begin_passes();
    void continue_pass(DiskLane& lane);
    void sync(std::shared_ptr<FileNode> node);
    void close_some(DiskLane& lane);

    OsDisk& disk_;
    Duration period_;
    std::map<DiskLane*, Files> due_;  // what is left of the running passes
    runtime::Timer timer_;
    std::shared_ptr<char> alive_ = std::make_shared<char>();
};

}  // namespace glasslog::os
