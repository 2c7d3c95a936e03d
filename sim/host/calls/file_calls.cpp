// The calls that name paths, and those that only a file in the FileSystem can answer. A call such
// as mkdir(2) is answered like its successor mkdirat(2).

#include "sim/host/calls/call.hpp"

#include <fmt/format.h>

#include <linux/magic.h>
#include <sys/mman.h>
#include <sys/statfs.h>
#include <sys/sysmacros.h>
#include <unistd.h>

namespace glasslog::sim::host {
namespace {

constexpr Word here = static_cast<Word>(AT_FDCWD);
constexpr Nanoseconds sync_time = 2 * millisecond;

Nanoseconds wall_time(const Call& call) {
    return call.kernel.time_of(CLOCK_REALTIME);
}

// The arguments `first` and the next are a descriptor and a path.
OrErrno<Place> place_at(const Call& call, std::size_t first, bool follows_last_link) {
    const std::string path = TRY(call.memory.text(call.word(first + 1)));
    return place_of(call, call.integer(first), path, follows_last_link);
}

// A slash at the end of a path that is made or removed is only a habit.
OrErrno<Place> entry_at(const Call& call, std::size_t first) {
    std::string path = TRY(call.memory.text(call.word(first + 1)));
    while (path.size() > 1 && path.ends_with('/'))
        path.pop_back();
    return place_of(call, call.integer(first), path, false);
}

OrErrno<void> check_new_entry(const Call& call, const Place& place) {
    if (place.directory->link_count == 0) return fail(ENOENT);
    return call.kernel.site().files.check_room(0);
}

OrErrno<Place> new_entry_at(const Call& call, std::size_t first) {
    Place place = TRY(entry_at(call, first));
    if (place.inode) return fail(EEXIST);
    TRY(check_new_entry(call, place));
    return place;
}

// Returns what the first two arguments name. It is null if that is a descriptor without a file in
// the FileSystem, such as a pipe. `flags` may have AT_EMPTY_PATH and AT_SYMLINK_NOFOLLOW.
OrErrno<InodePtr> inode_at(const Call& call, int flags) {
    const std::string path = call.word(1) == 0 ? "" : TRY(call.memory.text(call.word(1)));
    if (path.empty() && (call.word(1) == 0 || (flags & AT_EMPTY_PATH) != 0)) {
        if (call.integer(0) == AT_FDCWD) return call.process.directory;
        const auto file = std::dynamic_pointer_cast<InodeFile>(TRY(call.file(0)));
        return file ? file->inode() : nullptr;
    }
    const Place place =
        TRY(place_of(call, call.integer(0), path, (flags & AT_SYMLINK_NOFOLLOW) == 0));
    if (!place.inode) return fail(ENOENT);
    return place.inode;
}

InodePtr make_inode(const Call& call, mode_t sort, Word permissions) {
    const mode_t mode = static_cast<mode_t>(permissions) & 07777 & ~call.process.umask;
    return call.kernel.site().files.make(sort | mode, wall_time(call));
}

Result open_at(const Call& call) {
    const int flags = call.integer(2);
    const bool must_be_new = (flags & O_CREAT) != 0 && (flags & O_EXCL) != 0;
    const Place place = TRY(place_at(call, 0, !must_be_new && (flags & O_NOFOLLOW) == 0));
    InodePtr inode = place.inode;
    if (inode && must_be_new) return fail(EEXIST);
    if (inode && inode->descriptor >= 0) {
        const std::shared_ptr<File> open = TRY(call.process.file(inode->descriptor));
        const auto* const stored = dynamic_cast<const InodeFile*>(open.get());
        if (stored == nullptr) return call.process.add(open, (flags & O_CLOEXEC) != 0);
        inode = stored->inode();
    }
    if (!inode && (flags & O_CREAT) == 0) return fail(ENOENT);
    if (!inode) TRY(check_new_entry(call, place));
    if (inode && (flags & O_DIRECTORY) != 0 && !inode->is_directory()) return fail(ENOTDIR);
    const bool is_unnamed = (flags & O_TMPFILE) == O_TMPFILE;
    if (!inode || is_unnamed) inode = make_inode(call, S_IFREG, call.word(3));
    const auto file = std::make_shared<InodeFile>(inode, call.kernel.surroundings());
    file->flags = flags;
    TRY(file->open());
    file->flags &= ~(O_CREAT | O_EXCL | O_TRUNC | O_CLOEXEC);
    if (!place.inode) FileSystem::link(place, inode, wall_time(call));
    return call.process.add(file, (flags & O_CLOEXEC) != 0);
}

OrErrno<struct stat> facts_at(const Call& call, int flags) {
    const InodePtr inode = TRY(inode_at(call, flags));
    if (!inode) return TRY(call.file(0))->facts();
    if (inode->descriptor >= 0) return TRY(call.process.file(inode->descriptor))->facts();
    return inode->facts();
}

Result describe_at(const Call& call) {
    return call.memory.put(call.word(2), TRY(facts_at(call, call.integer(3))));
}

Result describe_extended(Call& call) {
    const struct stat facts = TRY(facts_at(call, call.integer(2)));
    struct statx more{};
    more.stx_mask = STATX_BASIC_STATS;
    more.stx_blksize = static_cast<unsigned>(facts.st_blksize);
    more.stx_nlink = static_cast<unsigned>(facts.st_nlink);
    more.stx_uid = facts.st_uid;
    more.stx_gid = facts.st_gid;
    more.stx_mode = static_cast<std::uint16_t>(facts.st_mode);
    more.stx_ino = facts.st_ino;
    more.stx_size = static_cast<Word>(facts.st_size);
    more.stx_blocks = static_cast<Word>(facts.st_blocks);
    more.stx_mtime = {facts.st_mtim.tv_sec, static_cast<unsigned>(facts.st_mtim.tv_nsec)};
    more.stx_atime = more.stx_ctime = more.stx_mtime;
    more.stx_rdev_major = major(facts.st_rdev);
    more.stx_rdev_minor = minor(facts.st_rdev);
    more.stx_dev_minor = minor(facts.st_dev);
    return call.memory.put(call.word(4), more);
}

Result describe_disk(Call& call) {
    if (call.number() == SYS_statfs) TRY(inode_at(call.with({here, call.word(0)}), 0));
    struct statfs disk{};
    disk.f_type = EXT4_SUPER_MAGIC;
    disk.f_bsize = disk.f_frsize = 4'096;
    disk.f_blocks = disk.f_bfree = disk.f_bavail = disk.f_files = disk.f_ffree =
        disk_bytes_max / 4'096;
    disk.f_namelen = NAME_MAX;
    return call.memory.put(call.word(1), disk);
}

// A guest may change its own view of any file, but it can read only what its user can.
Result check_access(const Call& call) {
    const InodePtr inode = TRY(inode_at(call, call.integer(3)));
    if (!inode) return 0;
    if (call.has_flag(2, X_OK) && (inode->mode & 0111) == 0) return fail(EACCES);
    const bool asks_real = call.has_flag(2, R_OK) && !inode->real_path.empty() && !inode->is_link();
    return asks_real && ::access(inode->real_path.c_str(), R_OK) != 0 ? Result(fail(EACCES))
                                                                      : Result(0);
}

Result read_link_at(const Call& call) {
    const InodePtr inode = TRY(inode_at(call, AT_SYMLINK_NOFOLLOW));
    const InodePtr opened = inode && inode->descriptor >= 0
                                ? TRY(inode_at(call.with({Word(inode->descriptor)}), 0))
                                : nullptr;
    if (!opened && (!inode || !inode->is_link())) return fail(EINVAL);
    const std::string target = (opened ? opened->path() : inode->text).substr(0, call.word(3));
    TRY(call.memory.write(call.word(2), target));
    return target.size();
}

Result list_directory(Call& call) {
    const auto directory = TRY(call.file<InodeFile>(0, ENOTDIR));
    const std::string entries = TRY(directory->read_entries(unsigned(call.word(2))));
    TRY(call.memory.write(call.word(1), entries));
    return entries.size();
}

Result working_directory(Call& call) {
    const std::string path = call.process.directory->path() + '\0';
    if (path.size() > call.word(1)) return fail(ERANGE);
    TRY(call.memory.write(call.word(0), path));
    return path.size();
}

Result change_directory(const Call& call) {
    const InodePtr inode = TRY(inode_at(call, 0));
    if (!inode || !inode->is_directory()) return fail(ENOTDIR);
    call.process.directory = inode;
    return 0;
}

Result make_directory_at(const Call& call) {
    const Place place = TRY(new_entry_at(call, 0));
    FileSystem::link(place, make_inode(call, S_IFDIR, call.word(2)), wall_time(call));
    return 0;
}

Result make_symbolic_link_at(const Call& call) {
    const Place place = TRY(new_entry_at(call, 1));
    const InodePtr link = make_inode(call, S_IFLNK, 0777);
    link->text = TRY(call.memory.text(call.word(0)));
    if (link->text.empty()) return fail(ENOENT);
    FileSystem::link(place, link, wall_time(call));
    return 0;
}

Result make_hard_link_at(const Call& call) {
    const int flags = call.has_flag(4, AT_SYMLINK_FOLLOW) ? 0 : AT_SYMLINK_NOFOLLOW;
    InodePtr inode = TRY(inode_at(call, flags | (call.integer(4) & AT_EMPTY_PATH)));
    if (inode && inode->descriptor >= 0)
        inode = TRY(inode_at(call.with({Word(inode->descriptor)}), 0));
    if (!inode || inode->is_directory()) return fail(EPERM);
    FileSystem::link(TRY(new_entry_at(call, 2)), inode, wall_time(call));
    return 0;
}

// Fails unless an entry that is removed or replaced is of the expected sort, and has no entries.
OrErrno<void> check_removal(const Place& place, bool expects_directory) {
    if (place.name.empty()) return fail(EBUSY);
    if (place.inode->is_directory() != expects_directory)
        return fail(expects_directory ? ENOTDIR : EISDIR);
    if (expects_directory && !FileSystem::list(place.inode).empty()) return fail(ENOTEMPTY);
    return {};
}

Result remove_at(const Call& call) {
    const Place place = TRY(entry_at(call, 0));
    if (!place.inode) return fail(ENOENT);
    TRY(check_removal(place, call.has_flag(2, AT_REMOVEDIR)));
    FileSystem::link(place, nullptr, wall_time(call));
    return 0;
}

Result rename_at(const Call& call) {
    const Place from = TRY(entry_at(call, 0));
    const Place to = TRY(entry_at(call, 2));
    if (!from.inode) return fail(ENOENT);
    if (from.name.empty() || call.has_flag(4, ~RENAME_NOREPLACE)) return fail(EINVAL);
    if (to.inode && call.has_flag(4, RENAME_NOREPLACE)) return fail(EEXIST);
    if (to.inode == from.inode) return 0;
    for (InodePtr outer = to.directory; outer; outer = outer->parent.lock()) {
        if (outer == from.inode) return fail(EINVAL);
    }
    if (to.inode) TRY(check_removal(to, from.inode->is_directory()));
    FileSystem::link(from, nullptr, wall_time(call));
    FileSystem::link(to, from.inode, wall_time(call));
    return 0;
}

Result change_mode_at(const Call& call) {
    if (const InodePtr inode = TRY(inode_at(call, 0)))
        inode->mode = (inode->mode & S_IFMT) | (static_cast<mode_t>(call.word(2)) & 07777);
    return 0;
}

// The second of the two times is that of the last change. `unit` is that of its fraction.
Result change_times_at(const Call& call, Nanoseconds unit) {
    const InodePtr inode = TRY(inode_at(call, call.integer(3)));
    const Word address = call.word(2) + sizeof(timespec);
    const long fraction =
        call.word(2) == 0 ? UTIME_NOW : TRY(call.memory.get<timespec>(address)).tv_nsec;
    if (!inode || fraction == UTIME_OMIT) return 0;
    inode->modified_at = fraction == UTIME_NOW ? wall_time(call) : TRY(call.span_at(address, unit));
    return 0;
}

Result truncate_path(Call& call) {
    InodeFile file(TRY(inode_at(call.with({here, call.word(0)}), 0)), call.kernel.surroundings());
    TRY(file.open());
    return file.resize(call.offset(1));
}

Result allocate(Call& call) {
    const auto file = TRY(call.file<InodeFile>(0, ESPIPE));
    std::int64_t end = 0;
    if (call.integer(1) == FALLOC_FL_KEEP_SIZE) return 0;
    if (call.integer(1) != 0) return fail(EOPNOTSUPP);
    if (__builtin_add_overflow(call.offset(2), call.offset(3), &end)) return fail(EFBIG);
    return end > file->inode()->size ? Result(file->resize(end)) : Result(0);
}

// Nothing that a guest has written is ever lost, so this only takes its time.
Result sync_file(Call& call) {
    TRY(call.file<InodeFile>(0));
    return call.wait({.deadline = call.kernel.now() + sync_time, .interruption = Wait::impossible});
}

// Only Linux can map a file, so the process gets a real descriptor. It keeps that for the next
// call, because the loader maps each library in several pieces.
Result map_file(Call& call) {
    const auto file = TRY(call.file<InodeFile>(4, ENODEV));
    const InodePtr& inode = file->inode();
    Process& process = call.process;
    Arguments arguments = call.arguments();
    if (inode->device == Device::zero) {
        arguments[3] |= MAP_ANONYMOUS;
        return call.inject(SYS_mmap, arguments);
    }
    const bool is_real = !inode->content;
    if (!S_ISREG(inode->mode) || (is_real && inode->real_path.empty())) return fail(ENODEV);
    if (call.has_flag(3, MAP_SHARED) && call.has_flag(2, PROT_WRITE) &&
        (file->flags & O_ACCMODE) != O_RDWR)
        return fail(EACCES);
    if (process.mapped_descriptor < 0 || process.mapped_inode.lock() != inode ||
        process.is_mapped_inode_real != is_real) {
        if (process.mapped_descriptor >= 0)
            TRY(call.inject(SYS_close, {Word(std::exchange(process.mapped_descriptor, -1))}));
        process.mapped_descriptor = TRY(open_really(call, *inode, is_real ? O_RDONLY : O_RDWR));
        process.mapped_inode = inode;
        process.is_mapped_inode_real = is_real;
    }
    arguments[4] = Word(process.mapped_descriptor);
    return call.inject(SYS_mmap, arguments);
}

// Answers a call that has just the arguments of a function above.
template <Result (*Answer)(const Call&)>
Result as_it_is(Call& call) {
    return Answer(call);
}

// Answers an old call, whose paths begin at the working directory, and which has `Count` arguments.
// The successor gets `Last` as its next argument.
template <Result (*Answer)(const Call&), std::size_t Count, int Last = 0>
Result from_here(Call& call) {
    Arguments arguments{here};
    std::copy_n(call.arguments().begin(), Count, arguments.begin() + 1);
    arguments.at(Count + 1) = Last;
    return Answer(call.with(arguments));
}

Call with_two_paths(const Call& call) {
    return call.with({here, call.word(0), here, call.word(1)});
}

constexpr Cost no_cost = Cost::free;

constexpr CallRow file_rows[]{
    {SYS_openat, as_it_is<open_at>, no_cost},
    {SYS_open, from_here<open_at, 3>, no_cost},
    {SYS_creat,
     [](Call& c) {
         return open_at(c.with({here, c.word(0), O_CREAT | O_WRONLY | O_TRUNC, c.word(1)}));
     },
     no_cost},
    {SYS_newfstatat, as_it_is<describe_at>, no_cost},
    {SYS_stat, from_here<describe_at, 2>, no_cost},
    {SYS_lstat, from_here<describe_at, 2, AT_SYMLINK_NOFOLLOW>, no_cost},
    {SYS_fstat, [](Call& c) { return describe_at(c.with({c.word(0), 0, c.word(1)})); }, no_cost},
    {SYS_statx, describe_extended, no_cost},
    {SYS_statfs, describe_disk, no_cost},
    {SYS_fstatfs, describe_disk, no_cost},
    {SYS_faccessat2, as_it_is<check_access>, no_cost},
    {SYS_faccessat,
     [](Call& c) { return check_access(c.with({c.word(0), c.word(1), c.word(2)})); },
     no_cost},
    {SYS_access, from_here<check_access, 2>, no_cost},
    {SYS_readlinkat, as_it_is<read_link_at>, no_cost},
    {SYS_readlink, from_here<read_link_at, 3>, no_cost},
    {SYS_getdents64, list_directory, no_cost},
    {SYS_getcwd, working_directory, no_cost},
    {SYS_chdir, from_here<change_directory, 1>, no_cost},
    {SYS_fchdir, [](Call& c) { return change_directory(c.with({c.word(0)})); }, no_cost},
    {SYS_mkdirat, as_it_is<make_directory_at>, no_cost},
    {SYS_mkdir, from_here<make_directory_at, 2>, no_cost},
    {SYS_unlinkat, as_it_is<remove_at>, no_cost},
    {SYS_unlink, from_here<remove_at, 1>, no_cost},
    {SYS_rmdir, from_here<remove_at, 1, AT_REMOVEDIR>, no_cost},
    {SYS_renameat2, as_it_is<rename_at>, no_cost},
    {SYS_renameat,
     [](Call& c) { return rename_at(c.with({c.word(0), c.word(1), c.word(2), c.word(3)})); },
     no_cost},
    {SYS_rename, [](Call& c) { return rename_at(with_two_paths(c)); }, no_cost},
    {SYS_linkat, as_it_is<make_hard_link_at>, no_cost},
    {SYS_link, [](Call& c) { return make_hard_link_at(with_two_paths(c)); }, no_cost},
    {SYS_symlinkat, as_it_is<make_symbolic_link_at>, no_cost},
    {SYS_symlink,
     [](Call& c) { return make_symbolic_link_at(c.with({c.word(0), here, c.word(1)})); },
     no_cost},
    {SYS_fchmodat, as_it_is<change_mode_at>, no_cost},
    {SYS_chmod, from_here<change_mode_at, 2>, no_cost},
    {SYS_fchmod,
     [](Call& c) { return change_mode_at(c.with({c.word(0), 0, c.word(1)})); },
     no_cost},
    {SYS_utimensat, [](Call& c) { return change_times_at(c, 1); }, no_cost},
    {SYS_utimes,
     [](Call& c) { return change_times_at(c.with({here, c.word(0), c.word(1)}), microsecond); },
     no_cost},
    {SYS_umask,
     [](Call& c) { return Result(std::exchange(c.process.umask, mode_t(c.word(0) & 0777))); },
     no_cost},
    {SYS_truncate, truncate_path, no_cost},
    {SYS_ftruncate,
     [](Call& c) -> Result { return TRY(c.file<InodeFile>(0))->resize(c.offset(1)); },
     no_cost},
    {SYS_fallocate, allocate, no_cost},
    {SYS_mmap, map_file, no_cost},
    {SYS_fsync, sync_file},
    {SYS_fdatasync, sync_file},

    // All files belong to the user, have no extended attributes, and need no hints.
    {SYS_chown, always<0>, no_cost},
    {SYS_fchown, always<0>, no_cost},
    {SYS_lchown, always<0>, no_cost},
    {SYS_fchownat, always<0>, no_cost},
    {SYS_getxattr, always_fail<ENOTSUP>, no_cost},
    {SYS_lgetxattr, always_fail<ENOTSUP>, no_cost},
    {SYS_fgetxattr, always_fail<ENOTSUP>, no_cost},
    {SYS_setxattr, always_fail<ENOTSUP>, no_cost},
    {SYS_lsetxattr, always_fail<ENOTSUP>, no_cost},
    {SYS_fsetxattr, always_fail<ENOTSUP>, no_cost},
    {SYS_listxattr, always<0>, no_cost},
    {SYS_llistxattr, always<0>, no_cost},
    {SYS_flistxattr, always<0>, no_cost},
    {SYS_fadvise64, always<0>, no_cost},
    {SYS_readahead, always<0>, no_cost},
    {SYS_sync_file_range, always<0>, no_cost},
    {SYS_sync, always<0>},
    {SYS_syncfs, always<0>},
    {SYS_openat2, always_fail<ENOSYS>, no_cost}};

}  // namespace

std::span<const CallRow> file_calls() {
    return file_rows;
}

OrErrno<Place> place_of(const Call& call,
                        int start,
                        std::string_view path,
                        bool follows_last_link) {
    InodePtr directory = call.process.directory;
    if (start != AT_FDCWD && !path.starts_with('/'))
        directory = TRY(call.with({Word(start)}).file<InodeFile>(0, ENOTDIR))->inode();
    return call.kernel.site().files.locate(call.process, directory, path, follows_last_link);
}

OrErrno<int> open_really(const Call& call, const Inode& file, int access) {
    const std::string path = file.content
                                 ? fmt::format("/proc/{}/fd/{}", ::getpid(), file.content.get())
                                 : file.real_path;
    const Word address = call.kernel.tracer().pages().put_path(path);
    return static_cast<int>(
        TRY(call.inject(SYS_openat, {here, address, Word(access | O_CLOEXEC)})));
}

}  // namespace glasslog::sim::host
