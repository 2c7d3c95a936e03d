#pragma once

// IdleFiles closes the descriptors of files that are open but unused, so that an idle partition
// needs none. It has one job in flight, and so hardly delays other work of the disk.

#include "core/os/disk/file_table.hpp"
#include "core/runtime/executor.hpp"

#include <memory>
#include <vector>

namespace glasslog::os {

class OsDisk;

class IdleFiles {
public:
    // Looks for idle files after each `period`.
    IdleFiles(OsDisk& disk, Duration period);

private:
    void wait();
    void continue_pass();
    void sync(std::shared_ptr<FileNode> node);
    void close_some(DiskLane& lane);

    OsDisk& disk_;
    Duration period_;
    std::vector<std::weak_ptr<FileNode>> due_;  // in the current pass
    runtime::Timer timer_;
    std::shared_ptr<char> alive_ = std::make_shared<char>();
};

}  // namespace glasslog::os
