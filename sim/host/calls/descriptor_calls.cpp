// The calls that read, write, duplicate and close descriptors of any sort.

#include "sim/host/calls/call.hpp"
#include "sim/host/calls/interfaces.hpp"
#include "sim/host/signals.hpp"

#include <climits>

#include <algorithm>
#include <cstring>
#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/socket.h>

namespace glasslog::sim::host {
namespace {

// A larger transfer is cut short, which every program must expect.
constexpr std::size_t transfer_bytes_max = 64 << 20;
constexpr int close_range_on_exec = 4;  // CLOSE_RANGE_CLOEXEC

std::size_t size_of(const std::vector<Buffer>& buffers, std::size_t limit) {
    std::size_t size = 0;
    for (const Buffer& buffer : buffers)
        size = std::min<Word>(size + std::min<Word>(buffer.size, limit), limit);
    return size;
}

// Calls `move` with the address and the size of each piece of the range that begins at `offset`.
OrErrno<void> for_each_piece(const std::vector<Buffer>& buffers,
                             std::size_t offset,
                             std::size_t size,
                             const auto& move) {
    for (const Buffer& buffer : buffers) {
        const std::size_t skipped = std::min<Word>(offset, buffer.size);
        const std::size_t count = std::min<Word>(size, buffer.size - skipped);
        TRY(move(buffer.address + skipped, count));
        offset -= skipped;
        size -= count;
    }
    return {};
}

// A read or a write.
struct Transfer {
    // Moves some bytes after those that are done, and returns their number.
    std::function<Result(std::size_t done)> step;

    std::size_t size = 0;
    bool wants_all = false;
    int timeout_option = 0;
};

// A call on a stream waits unless it is asked not to. With a timeout, no handler restarts it.
Result carry_out(const Call& call, const File& file, int flags, Transfer transfer) {
    const bool may_wait = !file.is_nonblocking() && (flags & MSG_DONTWAIT) == 0;
    const auto done = std::make_shared<std::size_t>();
    const auto attempt = [=]() -> Result {
        while (true) {
            const Result moved = transfer.step(*done);
            if (!moved && (*done == 0 || moved.is(EAGAIN))) return moved;
            if (!moved) return *done;
            *done += static_cast<std::size_t>(*moved);
            if (*moved == 0 || *done == transfer.size || !transfer.wants_all || !may_wait)
                return *done;
        }
    };
    if (!may_wait) return attempt();
    const Nanoseconds deadline = deadline_of_socket(call, file, transfer.timeout_option);
    return call.wait({attempt,
                      deadline,
                      fail(EAGAIN),
                      deadline == never ? Wait::may_restart : Wait::fails,
                      done});
}

// Answers pread(2) and its relatives, which leave the position as it is.
Result transfer_at(Call& call, const std::vector<Buffer>& buffers, bool is_write) {
    const auto file = TRY(call.file<InodeFile>(0, ESPIPE));
    if (call.offset(3) < 0) return fail(EINVAL);
    const std::int64_t position = std::exchange(file->position, call.offset(3));
    const Result result = is_write ? write_from(call, buffers) : read_into(call, buffers);
    file->position = position;
    return result;
}

std::vector<Buffer> one_buffer(const Call& call) {
    return {{call.word(1), call.word(2)}};
}

Result seek(Call& call) {
    const auto file = TRY(call.file<InodeFile>(0, ESPIPE));
    const std::int64_t size = file->facts().st_size;
    const int whence = call.integer(2);
    if (whence < SEEK_SET || whence > SEEK_HOLE) return fail(EINVAL);
    if (whence >= SEEK_DATA && call.offset(1) >= size) return fail(ENXIO);
    std::int64_t position = whence == SEEK_CUR ? file->position : whence == SEEK_END ? size : 0;
    if (__builtin_add_overflow(position, call.offset(1), &position) || position < 0)
        return fail(EINVAL);
    return file->position = whence == SEEK_HOLE ? size : position;
}

Result close_descriptor(Call& call) {
    call.takes_time = !TRY(call.file(0))->is_always_ready();
    return call.process.close(call.integer(0));
}

Result close_descriptors(Call& call) {
    for (const auto& [number, descriptor] : std::map(call.process.descriptors)) {
        if (unsigned(number) < unsigned(call.word(0)) || unsigned(number) > unsigned(call.word(1)))
            continue;
        call.process.descriptors[number].closes_on_exec = true;
        if (!call.has_flag(2, close_range_on_exec)) TRY(call.process.close(number));
    }
    return 0;
}

Result duplicate_to(Call& call) {
    const auto file = TRY(call.file(0));
    const int target = call.integer(1);
    const bool has_flags = call.number() == SYS_dup3;
    if (target < 0 || target >= descriptors_max) return fail(EBADF);
    if (target == call.integer(0)) return has_flags ? Result(fail(EINVAL)) : Result(target);
    ignore(call.process.close(target), "it need not be open");
    return call.process.add(file, has_flags && call.has_flag(2, O_CLOEXEC), target);
}

Result control_descriptor(Call& call) {
    const auto file = TRY(call.file(0));
    Descriptor& descriptor = call.process.descriptors.at(call.integer(0));
    constexpr int changeable_flags = O_NONBLOCK | O_APPEND;
    switch (const int command = call.integer(1)) {
        case F_DUPFD:
        case F_DUPFD_CLOEXEC:
            if (call.integer(2) < 0) return fail(EINVAL);
            return call.process.add(file, command == F_DUPFD_CLOEXEC, call.integer(2));
        case F_GETFD:
            return descriptor.closes_on_exec ? FD_CLOEXEC : 0;
        case F_SETFD:
            descriptor.closes_on_exec = call.has_flag(2, FD_CLOEXEC);
            return 0;
        case F_GETFL:
            return file->flags;
        case F_SETFL:
            file->flags = (file->flags & ~changeable_flags) | (call.integer(2) & changeable_flags);
            return 0;
        case F_GETPIPE_SZ:
        case F_SETPIPE_SZ:
            return buffer_bytes_max;
        case F_GETLK:
        case F_SETLK:
        case F_SETLKW:
        case F_OFD_GETLK:
        case F_OFD_SETLK:
        case F_OFD_SETLKW:
            return lock_range(call);
        default:
            return fail(EINVAL);
    }
}

Result control_device(Call& call) {
    const auto file = TRY(call.file(0));
    switch (const auto request = static_cast<unsigned>(call.word(1))) {
        case FIONBIO:
            file->flags &= ~O_NONBLOCK;
            if (TRY(call.memory.get<int>(call.word(2))) != 0) file->flags |= O_NONBLOCK;
            return 0;
        case FIONREAD:
            return call.memory.put(call.word(2),
                                   int(std::min<std::size_t>(file->available(), INT_MAX)));
        case FIOCLEX:
        case FIONCLEX:
            call.process.descriptors.at(call.integer(0)).closes_on_exec = request == FIOCLEX;
            return 0;
        default:
            return describe_interfaces(call);
    }
}

Result make_pipe(Call& call) {
    const int flags = call.number() == SYS_pipe2 ? call.integer(1) : 0;
    const auto [reader, writer] = PipeEnd::make_pair(0);
    return add_pair(call, {reader, writer}, flags, call.word(0));
}

Result make_counter(Call& call) {
    const int flags = call.number() == SYS_eventfd2 ? call.integer(1) : 0;
    const bool is_semaphore = (flags & EFD_SEMAPHORE) != 0;
    return add_file(call, std::make_shared<Counter>(unsigned(call.word(0)), is_semaphore), flags);
}

Result make_memory_file(Call& call) {
    const InodePtr inode =
        call.kernel.site().files.make(S_IFREG | 0777, call.kernel.time_of(CLOCK_REALTIME));
    const auto file = std::make_shared<InodeFile>(inode, call.kernel.surroundings());
    TRY(file->open());
    return call.process.add(file, call.has_flag(1, MFD_CLOEXEC));
}

constexpr CallRow descriptor_rows[]{
    {SYS_read, [](Call& c) { return read_into(c, one_buffer(c)); }},
    {SYS_write, [](Call& c) { return write_from(c, one_buffer(c)); }},
    {SYS_readv,
     [](Call& c) -> Result { return read_into(c, TRY(buffers_at(c, c.word(1), c.word(2)))); }},
    {SYS_writev,
     [](Call& c) -> Result { return write_from(c, TRY(buffers_at(c, c.word(1), c.word(2)))); }},
    {SYS_pread64, [](Call& c) { return transfer_at(c, one_buffer(c), false); }},
    {SYS_pwrite64, [](Call& c) { return transfer_at(c, one_buffer(c), true); }},
    {SYS_preadv,
     [](Call& c) -> Result {
         return transfer_at(c, TRY(buffers_at(c, c.word(1), c.word(2))), false);
     }},
    {SYS_pwritev,
     [](Call& c) -> Result {
         return transfer_at(c, TRY(buffers_at(c, c.word(1), c.word(2))), true);
     }},
    {SYS_lseek, seek, Cost::free},
    {SYS_close, close_descriptor},
    {SYS_close_range, close_descriptors},
    {SYS_dup, [](Call& c) -> Result { return c.process.add(TRY(c.file(0)), false); }, Cost::free},
    {SYS_dup2, duplicate_to},
    {SYS_dup3, duplicate_to},
    {SYS_fcntl, control_descriptor, Cost::free},
    {SYS_ioctl, control_device, Cost::free},
    {SYS_flock, lock_file},
    {SYS_pipe, make_pipe},
    {SYS_pipe2, make_pipe},
    {SYS_eventfd, make_counter},
    {SYS_eventfd2, make_counter},
    {SYS_memfd_create, make_memory_file},

    // After these errors, programs copy with read and write.
    {SYS_sendfile, always_fail<EINVAL>, Cost::free},
    {SYS_splice, always_fail<EINVAL>},
    {SYS_copy_file_range, always_fail<ENOSYS>, Cost::free},
    {SYS_preadv2, always_fail<ENOSYS>},
    {SYS_pwritev2, always_fail<ENOSYS>},
    {SYS_io_uring_setup, always_fail<ENOSYS>}};

}  // namespace

std::span<const CallRow> descriptor_calls() {
    return descriptor_rows;
}

Result add_file(const Call& call, const std::shared_ptr<File>& file, int flags) {
    file->flags |= flags & O_NONBLOCK;
    return call.process.add(file, (flags & O_CLOEXEC) != 0);
}

Result add_pair(const Call& call,
                const std::array<std::shared_ptr<File>, 2>& files,
                int flags,
                Word into) {
    if (std::ssize(call.process.descriptors) + 2 > descriptors_max) return fail(EMFILE);
    const auto first = static_cast<int>(TRY(add_file(call, files[0], flags)));
    const auto other = static_cast<int>(TRY(add_file(call, files[1], flags)));
    return call.memory.put(into, std::array{first, other});
}

OrErrno<std::vector<Buffer>> buffers_at(const Call& call, Word address, Word count) {
    return call.memory.array<Buffer>(address, count, IOV_MAX);
}

Nanoseconds deadline_of_socket(const Call& call, const File& file, int option) {
    const auto* const stream = dynamic_cast<const Stream*>(&file);
    if (stream == nullptr || !stream->options.contains({SOL_SOCKET, option})) return never;
    timeval time{};
    const std::string& value = stream->options.at({SOL_SOCKET, option});
    std::memcpy(&time, value.data(), std::min(value.size(), sizeof time));
    const Nanoseconds span = std::clamp<time_t>(time.tv_sec, 0, INT_MAX) * second +
                             std::clamp<time_t>(time.tv_usec, 0, INT_MAX) * microsecond;
    return span == 0 ? never : call.kernel.now() + span;
}

Result read_into(Call& call, std::vector<Buffer> buffers, int flags) {
    const auto file = TRY(call.file(0));
    call.takes_time = !file->is_always_ready();
    const std::size_t size = size_of(buffers, transfer_bytes_max);
    if (size == 0) return 0;
    const bool is_peek = (flags & MSG_PEEK) != 0;
    const auto step = [=, memory = call.memory](std::size_t done) -> Result {
        const std::string bytes = TRY(file->read(size - done, is_peek));
        std::size_t at = 0;
        TRY(for_each_piece(buffers, done, bytes.size(), [&](Word address, std::size_t count) {
            return memory.write(
                address,
                std::string_view(bytes).substr(std::exchange(at, at + count), count));
        }));
        return bytes.size();
    };
    return carry_out(call,
                     *file,
                     flags,
                     {step, size, (flags & MSG_WAITALL) != 0 && !is_peek, SO_RCVTIMEO});
}

// A stream gets the bytes in pieces, so that it never holds much more than its buffer.
Result write_from(Call& call, const std::vector<Buffer>& buffers, int flags) {
    const auto file = TRY(call.file(0));
    call.takes_time = !file->is_always_ready();
    const bool is_stream = dynamic_cast<Stream*>(file.get()) != nullptr;
    const std::size_t size = size_of(buffers, is_stream ? INT_MAX : transfer_bytes_max);
    const auto step = [=, memory = call.memory, &thread = call.thread](std::size_t done) -> Result {
        const bool is_full = (file->events() & (EPOLLOUT | EPOLLERR | EPOLLHUP)) == 0;
        const std::size_t room = !is_stream ? size : is_full ? 1 : buffer_bytes_max;
        std::string bytes(std::min(size - done, room), '\0');
        std::size_t at = 0;
        TRY(for_each_piece(buffers, done, bytes.size(), [&](Word address, std::size_t count) {
            return memory.read(address, bytes.data() + std::exchange(at, at + count), count);
        }));
        const Result result = file->write(bytes);
        if (result.is(EPIPE) && (flags & MSG_NOSIGNAL) == 0)
            post_signal(thread, signal_from(SIGPIPE, thread.process->id));
        return result;
    };
    return carry_out(call, *file, flags, {step, size, is_stream, SO_SNDTIMEO});
}

}  // namespace glasslog::sim::host
