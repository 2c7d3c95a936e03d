#pragma once

// DirectorySet knows which replica is in which log directory, and which directories have failed
// (docs/how-to/manage-disks.md). It runs on reactor 0; each reactor sends it requests through its
// own DirectoryClient. A directory is named by its position in log.dirs, which
// metadata.log.dir precedes.
//
// The first directory has the metadata log, so it cannot fail alone: its errors are returned. An
// error of another one makes that directory fail, and only create() returns it. A lack of space is
// always returned.

#include "core/replication/directories/disk_guard.hpp"
#include "core/replication/maintenance/directory_host.hpp"
#include "core/replication/outbox.hpp"
#include "core/replication/requests.hpp"
#include "core/storage/log_directories.hpp"

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace glasslog::replication {

// Names the folder of a replica. `directory` is where it is, or is to be created.
struct ReplicaFolder {
    PartitionId id;
    storage::PartitionName name;
    std::optional<std::size_t> directory = {};
    std::string copy = {};  // for a move to `directory`: the path of its folder `…-future`
};

struct DirectoryReply {
    Expected<void, IoError> outcome = {};
    std::size_t directory = 0;           // where create() has put the replica
    std::set<std::size_t> stalled = {};  // checkpoint() has not waited for these directories
};

// With has_moved, the replica is in the new directory. `leftover` is the folder to remove, if any.
struct MoveEnd {
    bool has_moved = false;
    bool is_offline = false;  // the old directory has failed during the last pass
    std::string leftover = {};
};

class DirectorySet {
public:
    using Done = UniqueFunction<void(DirectoryReply)>;
    using Failed = std::function<void(std::size_t directory, const IoError&)>;

    // The hooks report to the controller, with the id of a directory. They are called only if there
    // are several directories. After a failure, `placed` is called again for each replica in that
    // directory.
    struct Hooks {
        UniqueFunction<void(const PartitionId&, const Uuid&)> placed;
        UniqueFunction<void(const Uuid&)> failed;
    };

    // The directories must be open. The set must outlive every ReplicaManager. With is_first_apart,
    // the first directory gets no replicas.
    DirectorySet(const runtime::Runtime& runtime,
                 storage::LogDirectories& directories,
                 Hooks hooks,
                 bool is_first_apart = false);

    // These work as in DirectoryHost. A new replica without a wanted directory gets the one with
    // the fewest replicas.
    void create(const ReplicaFolder& folder, Done done);
    void remove(const ReplicaFolder& folder, Done done);
    void mark_stray(const ReplicaFolder& folder, Done done);

    // Lists an empty log in the first directory. After an error, checkpoint() must do that.
    void list_new(const ReplicaFolder& folder, Done done);

    // `offsets` has one entry for each directory. Except for the first, a stalled directory does
    // not hold up the reply; it gets its file when it responds.
    void checkpoint(ReactorId reactor,
                    storage::CheckpointKind kind,
                    std::vector<storage::OffsetCheckpoint> offsets,
                    Done done);

    // The empty copy of a move that has to wait tells the next start about it.
    void create_copy(const ReplicaFolder& folder, Done done);
    void discard_copy(const ReplicaFolder& folder, Done done);

    // Reserves the name, and creates the copy. Fails if the directory has a folder of this name.
    // end_move() follows in any case.
    void begin_move(const ReplicaFolder& folder, Done done);
    void end_move(const ReplicaFolder& folder, const MoveEnd& end);

    // Calls the hook `placed` again.
    void report_place(const PartitionId& id);

    void fail(std::size_t directory, const IoError& error);

    // Calls fail() for the directories that could not be opened. It must precede all requests.
    void fail_unopened();

    bool has_failed(std::size_t directory) const {
        return members_.at(directory).failure.has_value();
    }

    // True if all directories that can have replicas have failed.
    bool have_all_failed() const { return has_failed(directory_for({})); }

    // New replicas avoid a directory that is stalled or full.
    void set_condition(std::size_t directory, DiskCondition condition);

    // These directories get a new replica only if no other one can take it.
    void set_cordoned(const std::set<std::size_t>& directories);

    const std::map<PartitionId, std::size_t>& places() const { return places_; }

    // Collects the replicas that should be handed over; see DiskGuard::take_without_room().
    void note_without_room(std::set<PartitionId> ids) { without_room_.merge(ids); }

    std::set<PartitionId> take_without_room() { return std::exchange(without_room_, {}); }

    // `failed` runs on `reactor`, before the replies that follow the failure.
    void subscribe(ReactorId reactor, Failed failed);

    Outbox& outbox() { return outbox_; }

    // Can be called on any reactor.
    const std::vector<std::string>& paths() const { return paths_; }

private:
    struct Member {
        std::unique_ptr<DirectoryHost> host;
        std::set<storage::PartitionName> replicas = {};
        std::optional<IoError> failure = {};
        DiskCondition condition = {};
        bool is_cordoned = false;
        std::map<std::uint64_t, Done> writing = {};        // the replies to its running checkpoints
        std::set<storage::CheckpointKind> postponed = {};  // during a stall
    };

    std::size_t directory_for(const storage::PartitionName& name) const;
    void place(const ReplicaFolder& folder, std::size_t directory);
    void unlist(const storage::PartitionName& name,
                std::size_t home,
                std::size_t index,
                runtime::IoDone<void> done);
    runtime::IoDone<void> reply_of(std::size_t directory, Done done);
    void write_checkpoint(std::size_t directory, storage::CheckpointKind kind, Done done);
    Done unmark_before(Done done);

    runtime::Runtime runtime_;
    storage::LogDirectories& directories_;
    Hooks hooks_;
    std::size_t first_for_replicas_;
    std::vector<std::string> paths_;
    std::vector<Member> members_;
    // A removed replica stays in a failed directory, because its folder cannot be deleted.
    std::map<PartitionId, std::size_t> places_;
    std::map<PartitionId, std::size_t> futures_;  // where replicas are moving to
    std::set<PartitionId> without_room_;
    std::uint64_t write_count_ = 0;
    std::map<ReactorId, Failed> subscribers_;
    std::optional<IoError> first_failure_;  // unlist() has failed in the first directory
    Outbox outbox_;
};

// Sends the requests of one reactor to the DirectorySet, in order.
class DirectoryClient {
public:
    DirectoryClient(const runtime::Runtime& runtime, DirectorySet& set)
        : runtime_(runtime), set_(set), outbox_(runtime) {}

    // Calls a function of the set. `done` is called on this reactor.
    void ask(void (DirectorySet::*call)(const ReplicaFolder&, DirectorySet::Done),
             ReplicaFolder folder,
             DirectorySet::Done done);
    void checkpoint(storage::CheckpointKind kind,
                    std::vector<storage::OffsetCheckpoint> offsets,
                    DirectorySet::Done done);

    // Calls a function of the set that has no reply.
    void send(UniqueFunction<void(DirectorySet&)> call);

    const std::vector<std::string>& paths() const { return set_.paths(); }

    std::string path_of(std::size_t directory, const storage::PartitionName& name) const {
        return paths().at(directory) + "/" + storage::partition_directory_name(name);
    }

private:
    using Call = UniqueFunction<void(DirectorySet&, DirectorySet::Done)>;

    void request(Call call, DirectorySet::Done done);

    const runtime::Runtime& runtime_;
    DirectorySet& set_;
    Outbox outbox_;
    // The callbacks, by number. Only the number is sent to reactor 0.
    std::map<std::uint64_t, DirectorySet::Done> waiting_;
    std::uint64_t last_ticket_ = 0;
    runtime::Gate gate_;
};

}  // namespace glasslog::replication
