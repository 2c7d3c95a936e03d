#pragma once

// FileSystem: the files of all guests of a run. They begin as those of the real machine, which are
// only read. Whatever a guest changes is kept in memory, and is gone after the run. So each run
// finds the same files under the same paths, and their times are those of the simulated clock.
//
// This protects the next run, and not the machine: a guest is not in a sandbox.

#include "core/os/process.hpp"
#include "sim/host/result.hpp"

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <sys/stat.h>
#include <vector>

namespace glasslog::sim::host {

struct Process;
struct Inode;
using InodePtr = std::shared_ptr<Inode>;

enum class Device : std::uint8_t { none, null, zero, random };

// A lock of flock(2) or fcntl(2). It ends with its owner, which is an open file or a process.
struct FileLock {
    std::weak_ptr<const void> owner;
    bool is_of_flock = false;  // The two sorts do not affect each other.
    bool is_exclusive = false;
    std::int64_t begin = 0;
    std::int64_t end = INT64_MAX;
};

struct Inode {
    bool is_directory() const { return S_ISDIR(mode); }

    bool is_link() const { return S_ISLNK(mode); }

    struct stat facts() const;

    // Returns the path by which it was last linked.
    std::string path() const;

    mode_t mode = 0;
    ino_t number = 0;
    std::int64_t size = 0;
    Nanoseconds modified_at = 0;  // on the wall clock
    nlink_t link_count = 1;

    // The real file that has its content or its entries. It is empty for one that a guest has made
    // or written.
    std::string real_path = {};

    os::Descriptor content = {};        // the memory of a file without a real path
    std::shared_ptr<void> charge = {};  // Its end returns the space to the disk.
    std::vector<FileLock> locks = {};
    std::string text = {};  // the target of a link, or the content of a file of the system
    Device device = Device::none;
    int descriptor = -1;  // Opening it duplicates this descriptor of the process.

    // A file of the system is brought up to date for the process that looks at it.
    std::function<void(Inode&, const Process&)> refresh = {};

    // A directory has the entries that were looked up so far. A null one does not exist.
    std::map<std::string, InodePtr> entries = {};
    bool is_listed = false;
    std::weak_ptr<Inode> parent = {};
    std::string name = {};
};

// Where a path leads.
struct Place {
    InodePtr directory;
    std::string name;  // empty if the path ends with "/", "." or ".."
    InodePtr inode;    // null if the directory has no such entry
};

class FileSystem {
public:
    FileSystem();
    FileSystem(const FileSystem&) = delete;
    FileSystem& operator=(const FileSystem&) = delete;
    ~FileSystem();

    const InodePtr& root() const { return root_; }

    // A relative path begins at `start`. Fails unless at least its directory exists.
    OrErrno<Place> locate(const Process& process,
                          const InodePtr& start,
                          std::string_view path,
                          bool follows_last_link) const;

    // Returns null if there is no such entry.
    static InodePtr entry(const InodePtr& directory, const std::string& name);

    // The entries in the order of their names.
    static std::vector<std::pair<std::string, InodePtr>> list(const InodePtr& directory);

    // Returns a new inode that is in no directory.
    InodePtr make(mode_t mode, Nanoseconds now);

    // Sets an entry, or removes it if `inode` is null.
    static void link(const Place& place, const InodePtr& inode, Nanoseconds now);

    // Must be called before a regular file is changed. Copies the real file, unless `is_emptied`.
    OrErrno<void> make_writable(Inode& file, bool is_emptied);

    // Fails with ENOSPC if the files of the guests would take too much memory.
    OrErrno<void> check_room(std::int64_t bytes) const;

    // Must be called after the content of a file has changed. Its holes take no space.
    void recount(Inode& file);

private:
    void charge(Inode& file, std::int64_t content_bytes);

    InodePtr root_;
    ino_t last_number_ = 1;
    std::shared_ptr<std::int64_t> stored_bytes_ = std::make_shared<std::int64_t>();
};

// The size of the simulated disk.
inline constexpr std::int64_t disk_bytes_max = std::int64_t{2} << 30;

}  // namespace glasslog::sim::host
