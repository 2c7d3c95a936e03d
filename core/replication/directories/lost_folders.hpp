#pragma once

// The only replica of a partition must not start empty when its folder is lost, because it would
// give its offsets to other records. Only its lines in the checkpoints show the loss, and each new
// checkpoint drops the lines that have no folder. So before a start opens any log, it gives such a
// replica a folder whose seal claims the lost records. A crash then leaves the lines or the seal.

#include "core/metadata/image/image.hpp"
#include "core/storage/job.hpp"
#include "core/storage/log_directories.hpp"

#include <memory>
#include <optional>

namespace glasslog::replication {

// True if `self` has the only replica of this partition, and must have its folder. An operator who
// has replaced its disk has accepted the loss.
bool must_have_only_copy(const storage::OpenedDirectory& opened,
                         const metadata::Image& image,
                         const storage::PartitionName& name,
                         NodeId self);

// Returns the offset up to which a listed log may have had records.
Offset former_end_of(const storage::OpenedDirectory& opened, const storage::PartitionName& name);

struct LostFolders {
    storage::Job sealing;  // empty if no folder is lost
    // It also has the folders that the job makes, without a topic id, so that their replicas use
    // them even if the job fails halfway.
    std::shared_ptr<const storage::OpenedDirectory> opened;
};

// `opened` is what `directories` has returned. With is_first_apart, the first one has no replicas.
LostFolders find_lost_folders(std::shared_ptr<const storage::OpenedDirectory> opened,
                              storage::LogDirectories& directories,
                              const metadata::Image& image,
                              NodeId self,
                              bool is_first_apart);

}  // namespace glasslog::replication
