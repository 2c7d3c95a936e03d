#pragma once

// DiskImage: the files and directories of one machine: their contents in the page cache and on the
// disk, and the changes between the two. DiskDrive (sim_disk.hpp) adds time and callbacks.
//
// Paths as in core/runtime/disk.hpp; a leading '/' means nothing. The root directory exists.

#include "core/base/bytes.hpp"
#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/base/payload.hpp"
#include "core/base/strong.hpp"
#include "core/base/time.hpp"
#include "core/base/unique_function.hpp"
#include "core/runtime/disk.hpp"
#include "sim/faults/fault.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::sim {

using InodeId = Strong<struct InodeIdTag, std::uint64_t>;

// The effect of a power loss on the unsynced bytes of one file.
struct FileCrash {
    std::string path;
    std::uint64_t written_bytes = 0;  // unsynced before
    std::uint64_t kept_bytes = 0;     // how many of these survived
    bool is_torn = false;
};

// What a fault has done to a file. It belongs to the image, so a copy of the disk has it too.
struct Wound {
    enum class Sort : std::uint8_t { changed, cut, missing };

    FaultId fault;
    Sort sort = Sort::changed;
    std::string path;
    InodeId file = {};
    std::uint64_t begin = 0;
    std::uint64_t end = UINT64_MAX;
    bool was_synced = true;       // no power loss could have had this effect
    bool is_met = false;          // a process has read the place, or looked for what is gone
    bool is_overwritten = false;  // a process has cut the place off, or gone on without the file

    // What WithoutWounds puts back: the bytes from `begin` on, or the file that had the name.
    Bytes former_bytes = {};
    std::optional<InodeId> former_file = {};
    InodeId folder = {};
};

class DiskImage {
public:
    // Random numbers for power_loss(): each call returns the next one of (what, path).
    using Draw = UniqueFunction<std::uint64_t(std::string_view what, const std::string& path)>;

    DiskImage();

    // --- names, in the page cache; durable after sync_directory

    Expected<InodeId, IoError> open(const std::string& path, runtime::OpenMode mode);
    Expected<void, IoError> rename(const std::string& from, const std::string& to);
    Expected<void, IoError> remove(const std::string& path);
    Expected<void, IoError> make_directory(const std::string& path);
    Expected<void, IoError> sync_directory(const std::string& path);
    Expected<void, IoError> sync_tree(const std::string& path);
    Expected<std::vector<runtime::DirectoryEntry>, IoError> list(const std::string& path) const;

    // Empty when the path does not name a file.
    std::optional<InodeId> find(const std::string& path) const;

    bool exists(InodeId file) const { return files_.contains(file); }

    // --- contents of a file, in the page cache; durable after sync

    void append(InodeId file, const Payload& payload, WallTime now);

    // Appends only the first `bytes` of the payload: an interrupted write.
    void append_part(InodeId file, const Payload& payload, std::uint64_t bytes);
    void truncate(InodeId file, std::uint64_t size, WallTime now);
    Bytes read(InodeId file, std::uint64_t position, std::size_t max) const;
    std::uint64_t size(InodeId file) const;
    WallTime modified_at(InodeId file) const;

    // Changes made so far, counted per file; sync_upto(file, changes(file)) syncs all.
    std::uint64_t changes(InodeId file) const;
    void sync_upto(InodeId file, std::uint64_t change);

    // A sync of the changes before `change` has failed. As on Linux, their bytes can still be read,
    // and later syncs succeed, but the bytes never reach the disk.
    void fail_sync(InodeId file, std::uint64_t change);

    // The bytes of failed syncs read as zeros from now on.
    void drop_cache(InodeId file);

    // The number of bytes of this file that a power loss can lose.
    std::uint64_t unsynced_bytes(InodeId file) const;

    // True if a power loss can lose data of any file.
    bool has_unsynced() const;

    // Called when a handle is opened. The content of a removed file exists until its last handle is
    // closed.
    void pin(InodeId file);
    void unpin(InodeId file);

    // Called when the process that held the handles has ended.
    void drop_pins();

    std::uint64_t used_bytes() const { return used_bytes_; }

    // Creates a file with this content, and its directories. All are durable at once.
    void put(const std::string& path, const Bytes& content);

    // --- damage

    // Drops the page cache; `model` decides what remains of unsynced data. Reports each file that
    // had unsynced bytes.
    std::vector<FileCrash> power_loss(const CrashModel& model, Draw draw);

    // Flips one bit in the page cache and on the disk. Returns false when the file is shorter.
    bool rot(InodeId file, std::uint64_t position, std::uint8_t bit);

    // These two change the page cache and the disk. All unsynced bytes of a cut file become
    // durable.
    void zero(InodeId file, std::uint64_t begin, std::uint64_t end);
    void cut(InodeId file, std::uint64_t size);

    // Removes the name of a file or a folder durably. Returns what had the name.
    std::optional<InodeId> lose(const std::string& path);

    // Gives a durable file to a free name in an existing folder. Unlike put(), it syncs nothing
    // else.
    InodeId plant(const std::string& path, const Bytes& content);

    // Appends zeros, as a write beyond the end of a file does.
    void append_hole(InodeId file, std::uint64_t bytes);

    // Returns earlier durable contents that differ from the present one, the latest first.
    std::vector<Bytes> former_contents(const std::string& path) const;

    // Returns the paths of the files that were removed, and have former contents.
    std::vector<std::string> former_files() const;

    void add_wound(Wound wound);

    const std::vector<Wound>& wounds() const { return wounds_; }

    // False if the file has been replaced, removed or cut at the place since.
    bool is_open(const Wound& wound) const;

    // These note that a process reads these bytes, or looks for a file or into a folder. They
    // return the faults whose wounds it meets.
    std::vector<FaultId> meet_bytes(InodeId file, std::uint64_t begin, std::uint64_t count);
    std::vector<FaultId> meet_name(const std::string& path);

    // --- for tests and checkers: as the page cache shows it

    std::optional<Bytes> contents(const std::string& path) const;
    std::vector<std::string> files() const;  // paths, sorted

private:
    friend class WithoutWounds;

    static constexpr InodeId nothing{0};

    // An unsynced change of a file. append: bytes [begin, end) were added. truncation: bytes
    // [begin, end) were removed; `removed` has them, because they are still on the disk.
    struct Change {
        bool is_append = false;
        std::uint64_t begin = 0;
        std::uint64_t end = 0;
        std::vector<std::uint8_t> removed;
    };

    // Bytes [begin, end) of a file.
    struct Range {
        std::uint64_t begin = 0;
        std::uint64_t end = 0;
    };

    struct File {
        std::vector<std::uint8_t> bytes;
        std::vector<Range> missing;               // on the disk, because a sync failed
        std::vector<Change> unsynced;             // the last of the `changes`
        std::vector<std::uint64_t> synced_sizes;  // the first one and the last few
        std::uint64_t changes = 0;
        WallTime modified;
        std::int32_t pins = 0;
    };

    using Entries = std::map<std::string, InodeId, std::less<>>;

    struct Directory {
        Entries cached;
        Entries durable;
    };

    // inode 0: the name was removed.
    struct Edit {
        InodeId directory;
        std::string name;
        InodeId inode;
    };

    using NameChange = std::vector<Edit>;  // all or nothing

    struct Place {
        InodeId directory;
        std::string name;
        InodeId inode;  // 0: the name does not exist
    };

    Expected<Place, IoError> locate(const std::string& path) const;
    Expected<InodeId, IoError> directory_at(const std::string& path) const;
    File& file(InodeId id);
    const File& file(InodeId id) const;

    bool is_directory(InodeId id) const { return directories_.contains(id); }

    void apply(NameChange change);
    void collect_garbage();
    void reach(InodeId id, std::vector<bool>& reached) const;
    std::map<InodeId, std::string> paths() const;
    void walk(InodeId directory,
              const std::string& prefix,
              std::map<InodeId, std::string>& out) const;
    void lose_unsynced_names(Unsynced fate, Draw& draw);
    void remember(const std::string& path, InodeId id);
    static void note_synced_size(File& file, std::uint64_t size);
    void overwrite_wounds(InodeId id, Wound::Sort sort, std::uint64_t from);
    void pass_lost_files(const Place& changed, bool is_append);
    void follow_copy(InodeId copy, const std::string& path);
    void see_append(InodeId id, std::uint64_t position);
    void toggle(Wound& wound, bool is_hidden);
    static void clear_missing(File& file);
    static void cut_missing(File& file, FileCrash& crash);
    FileCrash lose_unsynced(File& file,
                            const std::string& path,
                            const CrashModel& model,
                            Draw& draw);

    std::map<InodeId, File> files_;
    std::map<InodeId, Directory> directories_;
    std::vector<NameChange> unsynced_names_;
    std::map<std::string, std::vector<Bytes>> replaced_;  // by path: the first and the last few
    std::vector<Wound> wounds_;                           // one for each fault
    std::vector<std::size_t> hidden_;  // the indexes of the wounds that WithoutWounds has undone
    std::uint64_t last_inode_ = 1;
    std::uint64_t used_bytes_ = 0;
};

// While this exists, the disk shows what the processes have written, as if no fault had damaged it.
// A checker learns from it what a server owes. No event may run meanwhile.
class WithoutWounds {
public:
    explicit WithoutWounds(DiskImage& disk);
    ~WithoutWounds();
    WithoutWounds(const WithoutWounds&) = delete;
    WithoutWounds& operator=(const WithoutWounds&) = delete;

private:
    DiskImage& disk_;
    bool is_outermost_;
};

}  // namespace glasslog::sim
