#pragma once

// The open files of one reactor. Handles of the same file share a FileNode, identified by device
// and inode. The number of descriptors is limited: the least recently used one is closed, and
// opened again when it is needed. So are those of idle files (idle_files.hpp).

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/os/disk/completion.hpp"
#include "core/os/disk/file_anchor.hpp"
#include "core/os/disk/file_handle.hpp"
#include "core/os/process.hpp"

#include <compare>
#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

namespace glasslog::os {

class DiskLane;
class FileTable;

// One file. It is closed when its last handle is destroyed and its last operation has completed.
class FileNode {
public:
    FileNode(FileTable& table, FileIdentity identity) : table_(table), identity_(identity) {}

    ~FileNode();

    FileNode(const FileNode&) = delete;
    FileNode& operator=(const FileNode&) = delete;

    const FileIdentity& identity() const { return identity_; }

    std::string path;                 // absolute; follows renames
    std::uint64_t size = 0;           // after all writes that were requested
    std::uint64_t readable_size = 0;  // after all writes that have completed
    std::uint64_t writing_count = 0;  // requested and not completed
    std::uint64_t write_epoch = 0;    // incremented when the callback of a failed write runs
    DiskLane* lane = nullptr;         // set when it is opened first
    bool is_poisoned = false;
    bool is_syncing = false;
    bool is_dirty = false;  // it was changed since its last sync began

    // Only the thread that executes writes (FileWrite) uses this.
    struct Writer {
        std::uint64_t file_end = 0;
        int failure = 0;                 // errno of the latest failed write
        std::uint64_t failed_epoch = 0;  // write_epoch when it was requested
    };

    Writer writer;

    std::vector<Waiting<void>> waiting_for_sync;  // for the sync after the running one

private:
    friend class FileTable;

    FileTable& table_;
    FileIdentity identity_;
    std::shared_ptr<FileHandle> descriptor_;  // null: closed at the moment
    FileAnchor anchor_;                       // while it is dirty and has no descriptor
    bool is_writable_ = false;
    bool was_idle_ = false;      // that is why it has no descriptor
    std::uint64_t used_in_ = 0;  // a period of the table
    int pins_ = 0;               // while above 0, it cannot be opened again by its path
    std::list<FileNode*>::iterator recency_;  // in recent_, while it has a descriptor
};

// The files whose paths change because of a rename or remove in progress.
struct Renamed {
    std::vector<std::shared_ptr<FileNode>> moving;     // at or below the old name
    std::vector<std::shared_ptr<FileNode>> replaced;   // at or below the new one
    std::vector<std::shared_ptr<FileHandle>> handles;  // must be opened before the names change
};

enum class Access : std::uint8_t { reading, appending };

class FileTable {
public:
    FileTable(std::size_t descriptors_max, std::size_t anchors_max)
        : descriptors_max_(descriptors_max), anchors_max_(anchors_max) {}

    // The node of the file that `descriptor`, just opened at `path`, refers to.
    Expected<std::shared_ptr<FileNode>, IoError> adopt(const std::string& path,
                                                       Descriptor descriptor,
                                                       Access access);

    // Opens the file again if needed, or leaves that to FileHandle::open(). The caller may keep the
    // result during an operation.
    Expected<std::shared_ptr<FileHandle>, IoError> descriptor(FileNode& node);

    // Called before and after the system call that renames or removes a file. A removed file can
    // still be used through its open handles.
    Renamed begin_rename(const std::string& from, const std::string& to);
    void end_rename(const Renamed& renamed,
                    const std::string& from,
                    const std::string& to,
                    bool has_happened);
    Renamed begin_remove(const std::string& path);
    void end_remove(const Renamed& removed, bool has_happened);

    // Called after a failed sync. All later operations on the file fail, even if it is opened
    // again. Linux may mark the unwritten pages as clean, so a second fsync() would succeed, and
    // the broker would acknowledge records that are not on the disk.
    void poison(FileNode& node);

    // Closes some of the least recently used descriptors, because the process has none left. False
    // if all are in use.
    bool release_some();

    // Begins the next period, and returns the files for which is_idle() holds.
    std::vector<std::weak_ptr<FileNode>> begin_period();

    // True if the file has a descriptor or an anchor that it has not needed for a whole period. A
    // dirty file waits for several.
    bool is_idle(const FileNode& node) const;

    // Requires is_idle(), and a file that is not dirty.
    void close_idle(FileNode& node);

    std::size_t descriptor_count() const { return recent_.size(); }

private:
    friend class FileNode;

    std::vector<std::shared_ptr<FileNode>> pin_below(const std::string& path, Renamed& change);
    Expected<std::shared_ptr<FileHandle>, IoError> reopen(const FileNode& node);
    void unlist(const FileNode& node);
    void set_descriptor(FileNode& node, std::shared_ptr<FileHandle> descriptor);
    void touch(FileNode& node);
    static bool can_close(const FileNode& node);
    void close(FileNode& node);
    bool close_oldest();
    bool try_keep_errors(FileNode& node);
    void drop_anchor(FileNode& node);
    void forget(FileNode& node);

    std::size_t descriptors_max_;
    std::size_t anchors_max_;
    std::uint64_t period_ = 0;
    std::map<FileIdentity, std::weak_ptr<FileNode>> nodes_;
    // This second index of nodes_ finds those below a directory without a scan of all open files.
    std::multimap<std::string, FileIdentity> by_path_;
    std::set<FileIdentity> poisoned_;
    std::set<FileIdentity> anchored_;
    std::list<FileNode*> recent_;  // nodes with a descriptor, the newest use first
};

}  // namespace glasslog::os
