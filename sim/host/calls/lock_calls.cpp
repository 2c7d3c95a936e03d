// The locks of files, which SQLite, RocksDB and Kafka Streams need.

#include "sim/host/calls/call.hpp"

#include <algorithm>
#include <sys/file.h>

namespace glasslog::sim::host {
namespace {

constexpr std::size_t locks_of_file_max = 10'000;

bool is_rival(const FileLock& one, const FileLock& other) {
    return one.is_of_flock == other.is_of_flock && one.begin < other.end && other.begin < one.end;
}

const FileLock* find_conflict(Inode& inode, const FileLock& wanted) {
    std::erase_if(inode.locks, [](const FileLock& lock) { return lock.owner.expired(); });
    const auto found = std::ranges::find_if(inode.locks, [&wanted](const FileLock& held) {
        return is_rival(held, wanted) && held.owner.lock() != wanted.owner.lock() &&
               (held.is_exclusive || wanted.is_exclusive);
    });
    return found == inode.locks.end() ? nullptr : &*found;
}

// Removes the range from the locks of its owner, which can split one in two.
void unlock(Inode& inode, const FileLock& range) {
    for (const FileLock& held : std::exchange(inode.locks, {})) {
        if (!is_rival(held, range) || held.owner.lock() != range.owner.lock()) {
            inode.locks.push_back(held);
            continue;
        }
        if (held.begin < range.begin) inode.locks.emplace_back(held).end = range.begin;
        if (held.end > range.end) inode.locks.emplace_back(held).begin = range.end;
    }
}

Result acquire(const Call& call, const InodePtr& inode, const FileLock& wanted, bool may_wait) {
    const auto attempt = [inode, wanted]() -> Result {
        if (find_conflict(*inode, wanted) != nullptr) return fail(EAGAIN);
        if (inode->locks.size() >= locks_of_file_max) return fail(ENOLCK);
        unlock(*inode, wanted);
        inode->locks.push_back(wanted);
        return 0;
    };
    if (!may_wait) return attempt();
    return call.wait(
        {.attempt = attempt, .interruption = Wait::may_restart, .depends_on_other_guests = true});
}

}  // namespace

Result lock_range(Call& call) {
    const auto file = TRY(call.file<InodeFile>(0));
    const int command = call.integer(1);
    auto request = TRY(call.memory.get<struct flock>(call.word(2)));
    const bool is_of_file =
        command == F_OFD_GETLK || command == F_OFD_SETLK || command == F_OFD_SETLKW;
    FileLock range{is_of_file ? file : call.process.lock_owner, false, request.l_type == F_WRLCK};
    if (request.l_whence != SEEK_SET)
        range.begin = request.l_whence == SEEK_CUR ? file->position : file->inode()->size;
    if (__builtin_add_overflow(range.begin, request.l_start, &range.begin)) return fail(EOVERFLOW);
    if (request.l_len != 0 && __builtin_add_overflow(range.begin, request.l_len, &range.end))
        range.end = INT64_MAX;
    if (range.end < range.begin) std::swap(range.begin, range.end);
    if (range.begin < 0) return fail(EINVAL);
    call.takes_time = true;
    if (command == F_GETLK || command == F_OFD_GETLK) {
        request.l_type = F_UNLCK;
        if (const FileLock* const held = find_conflict(*file->inode(), range)) {
            const short type = held->is_exclusive ? F_WRLCK : F_RDLCK;
            request = {type,
                       SEEK_SET,
                       held->begin,
                       held->end == INT64_MAX ? 0 : held->end - held->begin,
                       -1};
        }
        return call.memory.put(call.word(2), request);
    }
    if (request.l_type != F_UNLCK)
        return acquire(call, file->inode(), range, command == F_SETLKW || command == F_OFD_SETLKW);
    unlock(*file->inode(), range);
    return 0;
}

Result lock_file(Call& call) {
    const auto file = TRY(call.file<InodeFile>(0));
    const FileLock whole{file, true, call.has_flag(1, LOCK_EX)};
    if (!call.has_flag(1, LOCK_UN))
        return acquire(call, file->inode(), whole, !call.has_flag(1, LOCK_NB));
    unlock(*file->inode(), whole);
    return 0;
}

}  // namespace glasslog::sim::host
