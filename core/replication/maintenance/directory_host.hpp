#pragma once

// DirectoryHost creates and deletes the partition directories of one log directory, and writes its
// checkpoint files, which contain the partitions of all reactors. It runs on reactor 0. A call with
// nothing to wait for completes at once; DirectorySet passes each answer on in a later task.

#include "core/base/unique_function.hpp"
#include "core/runtime/gate.hpp"
#include "core/storage/log_directory.hpp"

#include <array>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::replication {

class DirectoryHost {
public:
    // Is called before a folder is deleted or renamed, and calls unlist() in all directories. After
    // an error, the folder stays.
    using Unlist = UniqueFunction<void(const storage::PartitionName&, runtime::IoDone<void>)>;

    // The directory must be open.
    DirectoryHost(storage::LogDirectory& directory,
                  const storage::OpenedDirectory& opened,
                  Unlist unlist_everywhere);

    DirectoryHost(const DirectoryHost&) = delete;
    DirectoryHost& operator=(const DirectoryHost&) = delete;

    // Keeps the recovery point of a replica in another directory in the file until its reactor
    // reports, so that a start notices the loss of that directory. Called before the first write.
    void keep_listed(const storage::PartitionName& name);

    // Keeps all lines of all files in the same way, also those without a folder.
    void keep_all_listed();

    // Creates the directory of a partition, or keeps an existing one. If a deleted topic had the
    // same name, its directory and its lines in the checkpoint files are removed first. Otherwise,
    // after a crash, the old log start would delete records of the new topic. If that directory
    // could not be removed, the error is returned until the broker is restarted.
    void create(const storage::PartitionName& name,
                const Uuid& topic_id,
                runtime::IoDone<void> done);

    // Deletes the folder that create() made for this topic. If create() still waits for the folder
    // of an earlier topic, it is cancelled and completes now.
    void remove(const storage::PartitionName& name,
                const Uuid& topic_id,
                runtime::IoDone<void> done);
    void mark_stray(const storage::PartitionName& name, runtime::IoDone<void> done);

    // Gives an empty log of `reactor` its recovery point, durably, in a time that does not depend
    // on the other partitions. Fails with IoCode::full if too many are new; write() then makes
    // room.
    void list_new(ReactorId reactor,
                  const storage::PartitionName& name,
                  runtime::IoDone<void> done);

    // Removes the recovery point of a partition from its file, durably. Without a folder here, the
    // other offsets are forgotten, too.
    void unlist(const storage::PartitionName& name, runtime::IoDone<void> done);

    // Replaces the offsets that `reactor` has reported before.
    void report(ReactorId reactor, storage::CheckpointKind kind, storage::OffsetCheckpoint offsets);

    // Writes the file with the offsets of all reactors.
    void write(storage::CheckpointKind kind, runtime::IoDone<void> done);

    bool has_folder(const storage::PartitionName& name) const { return folders_.contains(name); }

    // Reserves the name for a replica that moves here. False if another topic has it.
    bool reserve(const storage::PartitionName& name, const Uuid& topic_id);

    // Frees the name after a move, from or to this directory, which has left no such folder.
    void release(const storage::PartitionName& name) { removed(name, {}); }

private:
    using ByReactor = std::map<ReactorId, storage::OffsetCheckpoint>;

    struct Waiting {
        Uuid topic_id;
        runtime::IoDone<void> done;
    };

    struct Folder {
        std::optional<Uuid> topic_id;    // empty: partition.metadata was missing; matches any topic
        std::vector<Waiting> waiting;    // until the folder is removed
        bool is_complete = false;        // found at the start, with its partition.metadata
        std::optional<IoError> failure;  // its removal failed, so it may have the old records
    };

    using Rename = void (storage::LogDirectory::*)(const storage::PartitionName&,
                                                   runtime::IoDone<void>);

    void give_up_folder(const storage::PartitionName& name,
                        Rename rename,
                        runtime::IoDone<void> done);
    void write_unlisted();
    void cancel_create(Folder& folder, const Uuid& topic_id);
    void removed(const storage::PartitionName& name, const Expected<void, IoError>& outcome);
    void forget(const storage::PartitionName& name);
    bool is_in_files(const storage::PartitionName& name) const;
    void clean_files(std::size_t kind);
    ByReactor& of(storage::CheckpointKind kind);

    storage::LogDirectory& directory_;
    Unlist unlist_everywhere_;
    std::vector<runtime::IoDone<void>> unlisted_;  // calls of unlist() that wait for the next write
    bool is_unlisting_ = false;                    // a write for earlier calls is running
    std::map<storage::PartitionName, Folder> folders_;
    std::array<ByReactor, storage::checkpoint_kind_count> reported_;
    // The lines that each file may have, followed by the contents that are being written.
    std::array<std::vector<storage::OffsetCheckpoint>, storage::checkpoint_kind_count> in_files_;
    bool is_cleaning_ = false;                 // lines of a deleted topic are being removed
    std::deque<UniqueFunction<void()>> held_;  // calls that wait for that, in order
    std::optional<IoError> failure_;           // the cleaning failed; every create() returns this
    runtime::Gate gate_;
};

}  // namespace glasslog::replication
