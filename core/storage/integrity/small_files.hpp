#pragma once

// SmallFiles reads, repairs and writes the files at the top of a data directory, each with its
// checked copy: meta.properties, the marker of a clean shutdown, and the checkpoints.
//
// In a directory that another program has written, the copies are stale. They are all replaced
// before any log is opened, because from the first seal on a stale copy would be believed.

#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"
#include "core/storage/integrity/checked_copy.hpp"
#include "core/storage/integrity/directory_check.hpp"

#include <array>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::storage {

class SmallFiles {
public:
    using Entries = std::vector<runtime::DirectoryEntry>;
    using Checkpoints = std::array<OffsetCheckpoint, checkpoint_kind_count>;

    SmallFiles(const runtime::Runtime& runtime, std::string path);

    // A start makes the next four calls, one after the other. `entries` are those of the directory.
    // The first call returns the content of meta.properties, if there is one.
    void read_meta(Entries entries, Writers writers, runtime::IoDone<std::optional<Bytes>> done);
    // The directory is known to belong to this node, so its meta.properties is repaired or written.
    void keep_meta(Bytes content, runtime::IoDone<void> done);
    // Removes the marker durably, and returns its epoch if it was intact.
    void take_clean_marker(runtime::IoDone<std::optional<BrokerEpoch>> done);
    void read_checkpoints(runtime::IoDone<Checkpoints> done);

    // True if a log without a seal is not damaged.
    bool is_foreign() const { return is_foreign_ || is_adopting_; }

    // True if Glasslog has sealed the logs before, and neither the marker of a clean shutdown nor a
    // checkpoint shows that Kafka has used them since.
    bool had_seals() const { return had_seals_; }

    // Damage that has happened since the last write is reported before it is overwritten.
    void write_checkpoint(CheckpointKind kind,
                          const OffsetCheckpoint& offsets,
                          runtime::IoDone<void> done);

    // See LogDirectory::list_new_partition().
    void list_new_partition(const PartitionName& name, runtime::IoDone<void> done);

    std::size_t new_partition_count() const { return new_partitions_.size(); }

    // Returns the operations that end the adoption, if there is one. Called when all logs are open.
    std::vector<DiskOp> end_adoption();

private:
    std::string in(std::string_view name) const { return path_ + "/" + std::string(name); }

    void list_folder(std::size_t index, Writers writers, runtime::IoDone<void> done);
    void read_checkpoint(std::size_t index, Checkpoints all, runtime::IoDone<Checkpoints> done);
    void read_new_partitions(Checkpoints all, runtime::IoDone<Checkpoints> done);
    void write_new_partitions(runtime::IoDone<void> done);
    runtime::IoDone<void> drop_new_partitions_before(runtime::IoDone<void> done);
    void write_file(CheckedFile& file, Bytes content, runtime::IoDone<void> done);
    OffsetCheckpoint offsets_of(CheckpointKind kind, const PairVerdict& verdict);
    void adopt(runtime::IoDone<void> done);

    runtime::Runtime runtime_;
    const std::string path_;
    JobRunner runner_;
    Entries entries_;
    Authorship authorship_;
    bool is_foreign_ = true;
    bool is_meta_foreign_ = true;
    bool is_adopting_ = false;
    bool had_seals_ = false;
    bool has_own_marker_ = false;  // Glasslog has made the last shutdown, which was clean
    PairVerdict meta_;
    std::array<std::unique_ptr<CheckedFile>, checkpoint_kind_count> checkpoints_;
    CheckedFile spare_{runtime_, in(spare_log_starts_name)};
    std::optional<Bytes> spare_found_;  // by the start
    bool has_spare_ = false;
    CheckedFile new_partitions_file_{runtime_, in(new_partitions_name)};
    std::map<PartitionName, std::uint64_t> new_partitions_;  // with the number of their listing
    std::uint64_t listing_count_ = 0;
    bool has_new_partitions_file_ = false;
    runtime::Gate gate_;
};

}  // namespace glasslog::storage
