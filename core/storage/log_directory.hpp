#pragma once

// LogDirectory handles the files of a data directory that do not belong to one partition (lock,
// meta.properties, clean-shutdown marker, checkpoints), and the creation and deletion of partition
// directories. It runs on reactor 0, and each PartitionLog on the reactor of its partition, so they
// exchange paths and offsets, but share no objects.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/base/ids.hpp"
#include "core/base/uuid.hpp"
#include "core/config/settings/topics.hpp"
#include "core/runtime/disk.hpp"
#include "core/runtime/runtime.hpp"
#include "core/storage/checkpoints.hpp"
#include "core/storage/integrity/directory_check.hpp"
#include "core/storage/names.hpp"

#include <array>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::storage {

// The node and cluster that the directory must belong to. Empty fields are not compared.
struct DirectoryOwner {
    std::optional<std::string> cluster_id;
    NodeId node_id = no_node;
};

struct OpenDirectory {
    DirectoryOwner owner;
    // A single node writes this if meta.properties is missing. If it is empty, a missing
    // meta.properties is an error.
    std::optional<MetaProperties> format;
    Duration file_delete_delay =
        Duration::milliseconds(settings::file_delete_delay_ms.default_value);
    Writers writers = Writers::also_kafka;
};

// Returns why a directory with this meta.properties cannot be opened in this way, or nothing if it
// can. It must belong to this node, its cluster and its mode.
std::optional<std::string> ownership_complaint(const MetaProperties& meta,
                                               const OpenDirectory& how);

struct FoundPartition {
    PartitionName name;
    std::string path;              // the folder, for PartitionLog
    std::optional<Uuid> topic_id;  // from partition.metadata; empty: missing or unreadable
    Offset recovery_point{0};      // from the checkpoint; 0 when it has no line for the partition
    Offset log_start{0};
    std::optional<Offset> high_watermark;
    Offset clean_end{0};
    std::size_t directory = 0;  // the position of its log directory in log.dirs
    bool is_foreign = false;    // its log was written by a program that leaves no seal
    bool had_seal = false;      // see SmallFiles::had_seals()
    bool is_synced = false;     // the start has synced all its files, as it does after a crash
};

// Every broker writes these three. The fourth file exists only after a compaction.
inline constexpr std::array checkpoint_kinds{
    CheckpointKind::recovery_point, CheckpointKind::log_start, CheckpointKind::high_watermark};

struct OpenedDirectory {
    MetaProperties meta;
    std::optional<BrokerEpoch> clean_shutdown;  // empty: the last shutdown was not clean
    std::vector<FoundPartition> partitions;     // sorted by name
    std::vector<std::string> stray;             // folders that belong to no partition
    // Contents of the files, by CheckpointKind; they may name deleted partitions.
    std::array<OffsetCheckpoint, checkpoint_kind_count> checkpoints;
    // Apache Kafka or an older Glasslog has written the logs, or nobody has. A missing seal is then
    // no damage.
    bool is_foreign = true;
    bool had_seals = false;
    // The disks of these directories have failed, so nobody knows which partitions they have. The
    // key is the position in log.dirs. Only LogDirectories sets it.
    std::map<std::size_t, IoError> failures;
    // These replicas were on their way to the directory at this position when the node stopped.
    std::map<PartitionName, std::size_t> interrupted_moves;

    // Describes the folder `path` of this directory, with the offsets of its partition in the
    // checkpoints.
    FoundPartition partition_in(const PartitionName& name, std::string path) const;
};

using MarkedFolders = std::map<std::string, PartitionDirectoryName>;

class LogDirectory {
public:
    LogDirectory(const runtime::Runtime& runtime, std::string path);
    ~LogDirectory();
    LogDirectory(const LogDirectory&) = delete;
    LogDirectory& operator=(const LogDirectory&) = delete;

    // Creates the directory, locks it (IoCode::exists if another process has the lock), reads
    // meta.properties or writes it, reads and removes the clean-shutdown marker, reads the
    // checkpoints, lists the partitions, and removes the directories of deleted partitions.
    void open(OpenDirectory how, runtime::IoDone<OpenedDirectory> done);

    // Creates the directory with its partition.metadata, durably, and returns its path. Succeeds if
    // it already exists.
    void create_partition(const PartitionName& name,
                          const Uuid& topic_id,
                          runtime::IoDone<std::string> done);

    // Renames the directory, durably, and removes it after file_delete_delay. The partition's log
    // must be closed. Succeeds if the directory does not exist.
    void delete_partition(const PartitionName& name, runtime::IoDone<void> done);

    // Removes a folder with a name `…-delete` after file_delete_delay.
    void remove_later(const std::string& folder);

    // Creates the empty folder `…-future` of a partition, durably, unless it exists. The calls of
    // this and of discard_copy() take effect in their order.
    void create_copy(const std::string& folder, runtime::IoDone<void> done);

    // Renames the unused copy `…-future` of a partition, durably, and then removes it.
    void discard_copy(const std::string& folder, runtime::IoDone<void> done);

    // The new delay also applies to the directories that already wait for their removal.
    void set_file_delete_delay(Duration delay);

    // Renames the directory to `…-stray`, durably. It is kept until an operator removes it.
    // Succeeds if the directory does not exist.
    void mark_stray(const PartitionName& name, runtime::IoDone<void> done);

    // The recovery point of this partition could not be removed from a checkpoint, so a start would
    // take the replica for lost. The next delete_partition() or mark_stray() therefore marks the
    // name of its folder, which needs no room on the disk. A marked folder is emptied, but stays.
    void note_still_listed(const PartitionName& name);

    // Returns the marked folders by their paths, including those of earlier processes.
    const MarkedFolders& marked_folders() const;

    // Gives the folder an ordinary name. Called when no checkpoint has its old line.
    void unmark(const std::string& folder);

    // Replaces the whole checkpoint; durable when `done` runs.
    void write_checkpoint(CheckpointKind kind,
                          const OffsetCheckpoint& offsets,
                          runtime::IoDone<void> done);

    // Durably adds a recovery point of 0, without rewriting the others. The next checkpoint of
    // recovery points replaces it. The time grows with new_partition_count().
    void list_new_partition(const PartitionName& name, runtime::IoDone<void> done);

    // The partitions that were listed in this way since the last such checkpoint.
    std::size_t new_partition_count() const;

    // Called when all logs have been opened. From then on, a log without a seal is damaged.
    void end_adoption();

    // Writes the clean-shutdown marker and releases the lock. Called after all logs were closed.
    void close_clean(BrokerEpoch epoch, runtime::IoDone<void> done);

    const std::string& path() const;
    std::string partition_path(const PartitionName& name) const;

private:
    class State;
    std::unique_ptr<State> state_;
};

}  // namespace glasslog::storage
