#pragma once

// Files and directories of one node, with the guarantees that recovery depends on. Paths are
// relative to the node's root ("data/orders-0/00000000000000000000.log") or absolute on a real
// machine, and use '/'.
//
// Guarantees:
// - appends to a file are written in order; a read returns every append whose callback has run;
// - sync covers every append and truncate that was started on this file before, on any handle;
// - a created, renamed or removed name is durable after sync_directory of its directory;
// - rename over an existing file is atomic: after a crash the name is the old file or the new one;
// - operations on different files complete in any order; the callbacks of the appends to one file
//   run in order;
// - after a failed sync, every later append or sync of the file in this process fails with
//   IoCode::poisoned. The node stops. The data of the failed sync is lost, although it can still be
//   read: a later process must call drop_cache before it reads the file to recover it.
//
// Callbacks run after the call has returned, at most once, and exactly once while the File (or the
// Disk, for its own operations) exists. An operation owns its buffers.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/base/payload.hpp"
#include "core/base/time.hpp"
#include "core/base/time_histogram.hpp"
#include "core/base/unique_function.hpp"

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::runtime {

template <typename T>
using IoDone = UniqueFunction<void(Expected<T, IoError>)>;

// An open file. Destruction closes it; operations in flight finish without their callbacks. If
// another reactor or program renames or removes it, operations can fail with IoCode::not_found.
class File {
public:
    virtual ~File() = default;

    // Writes the whole payload at the end of the file, or reports an error. A failed append may
    // have written a part.
    virtual void append(Payload payload, IoDone<void> done) = 0;

    // Reads up to `max` bytes from `position`. It returns fewer only at the end of the file.
    virtual void read_at(std::uint64_t position, std::size_t max, IoDone<Bytes> done) = 0;

    virtual void sync(IoDone<void> done) = 0;

    // `size` is at most the current size. Executed in order with the appends to this file.
    virtual void truncate(std::uint64_t size, IoDone<void> done) = 0;

    // The next reads return what the disk has. Data that is not written yet stays.
    virtual void drop_cache(IoDone<void> done) = 0;

    // The size when the file was opened, plus the bytes of all appends that were started.
    virtual std::uint64_t size() const = 0;

    virtual const std::string& path() const = 0;
};

enum class OpenMode : std::uint8_t {
    read,    // must exist
    append,  // must exist
    create,  // must not exist; append
    create_or_append,
};

struct DirectoryEntry {
    std::string name;  // without the directory
    bool is_directory = false;
    std::uint64_t size = 0;  // bytes, of a file

    friend auto operator<=>(const DirectoryEntry&, const DirectoryEntry&) = default;
};

// At most one process holds the lock of a path. The destructor releases it.
class DirectoryLock {
public:
    virtual ~DirectoryLock() = default;
};

// A disk that hangs can still do some kinds of work: it reads from the page cache, or writes to it.
enum class DiskWork : std::uint8_t { write, sync, name_change, read };

// Counts the operations that a process has requested, and those that are over, by DiskWork.
struct DiskProgress {
    struct Count {
        std::uint64_t begun = 0;
        std::uint64_t ended = 0;
    };

    std::array<Count, 4> counts;

    Count& of(DiskWork work) { return counts[static_cast<std::size_t>(work)]; }
};

class Disk {
public:
    virtual ~Disk() = default;

    virtual void open(const std::string& path,
                      OpenMode mode,
                      IoDone<std::unique_ptr<File>> done) = 0;

    virtual void rename(const std::string& from, const std::string& to, IoDone<void> done) = 0;

    // Removes a file or an empty directory.
    virtual void remove(const std::string& path, IoDone<void> done) = 0;

    // Also creates missing parents. Succeeds if the directory exists.
    virtual void make_directory(const std::string& path, IoDone<void> done) = 0;

    virtual void sync_directory(const std::string& path, IoDone<void> done) = 0;

    // Makes everything below a directory durable: names and contents. Cheaper than many syncs, but
    // can take longer than a few, because it may also write other files of the same file system.
    virtual void sync_tree(const std::string& path, IoDone<void> done) = 0;

    // Returns the entries of a directory, sorted by name.
    virtual void list(const std::string& path, IoDone<std::vector<DirectoryEntry>> done) = 0;

    // The time of the last change of the file's content.
    virtual void modified_at(const std::string& path, IoDone<WallTime> done) = 0;

    // path: the lock file (".lock"). IoCode::exists if another process holds the lock.
    virtual void lock(const std::string& path, IoDone<std::unique_ptr<DirectoryLock>> done) = 0;

    struct Space {
        std::uint64_t total_bytes = 0;
        std::uint64_t free_bytes = 0;
    };

    virtual void space(const std::string& path, IoDone<Space> done) = 0;

    // The next three functions answer from memory, for all reactors, about the log directory that
    // contains `path`. Directories on one disk may be counted together.
    virtual DiskProgress progress(const std::string& /*path*/) const { return {}; }

    // Returns what space() has found last, less the bytes of later appends; nothing before that.
    virtual std::optional<Space> estimate_space(const std::string& /*path*/) const { return {}; }

    // Returns the first failure of a sync that nobody had asked for, such as that of an idle file.
    // On a real disk it is also a failure if space() has found the directory removed or emptied.
    virtual std::optional<IoError> background_error(const std::string& /*path*/) const {
        return {};
    }

    // How long the syncs of files have taken, if this disk measures that.
    virtual TimeHistogram sync_times() const { return {}; }
};

}  // namespace glasslog::runtime
