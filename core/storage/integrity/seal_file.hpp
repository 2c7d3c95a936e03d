#pragma once

// SealFile keeps the seal of an open log (seal.hpp). Claims change seal() at once, and reach the
// file with the next write().

#include "core/runtime/runtime.hpp"
#include "core/storage/integrity/seal.hpp"
#include "core/storage/job.hpp"

#include <memory>
#include <string>
#include <vector>

namespace glasslog::storage {

class SealFile {
public:
    enum class Durability : std::uint8_t { written, synced };

    // Both arguments must outlive it.
    SealFile(const runtime::Runtime& runtime, const std::string& directory)
        : directory_(directory), runner_(runtime.executor, runtime.disk) {}

    // Continues the file that recovery has left. A new log has no file until its first write().
    void reset(DecodedSeal file, bool exists);

    const Seal& seal() const { return file_.seal; }

    const DecodedSeal& file() const { return file_; }

    // Claims the entries of `epochs` that are later than those of the seal. Returns true if there
    // are any.
    bool add_epochs(const log::EpochCache& epochs);
    void add_epoch_file(const FileSum& sum);
    void add_segment(const SegmentClaim& claim);
    void add_closed(const SegmentClaim& claim);
    void add_synced(Offset end);

    // Only this can withdraw a claim. The next write() is then durable in any case.
    void replace(Seal seal);

    // `done` runs in a later task, in the order of the calls. It must not destroy this object.
    void write(Durability durability, runtime::IoDone<void> done);

    // True if a power loss could take an epoch from the file. Recovery would then doubt batches of
    // this epoch, so they do not count as synced yet.
    bool has_unsynced_epochs() const { return synced_epoch_count_ < epoch_count_; }

    bool is_busy() const { return runner_.is_running(); }

    // Called while it is not busy, when the folder has moved.
    void close_file() { handle_.reset(); }

private:
    void add_line(const std::string& line);
    std::vector<DiskOp> take_operations();
    void start();

    const std::string& directory_;
    DecodedSeal file_;
    bool exists_ = false;
    bool is_named_ = false;  // its name is durable
    bool must_replace_ = false;
    bool must_sync_ = false;
    bool keeps_handle_ = false;  // the log syncs often, and each sync adds a line
    std::size_t head_line_count_ = 0;
    std::string unwritten_;
    std::uint64_t epoch_count_ = 0;  // calls of add_epochs() that have added a line
    std::uint64_t synced_epoch_count_ = 0;
    std::vector<runtime::IoDone<void>> waiting_;
    std::shared_ptr<runtime::File> handle_;
    JobRunner runner_;
};

}  // namespace glasslog::storage
