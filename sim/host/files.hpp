#pragma once

// What the descriptors of a guest refer to. Nothing here waits: it fails with EAGAIN, and the
// Kernel tries again whenever something has changed.

#include "sim/host/file_system.hpp"

#include <deque>
#include <fcntl.h>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <sys/epoll.h>

namespace glasslog::sim::host {

// A pipe or a socket accepts no further write while it holds this much.
inline constexpr std::size_t buffer_bytes_max = 256 * 1024;

// An open file description, in the terms of open(2).
class File {
public:
    File() = default;
    File(const File&) = delete;
    File& operator=(const File&) = delete;
    virtual ~File() = default;

    virtual struct stat facts() const;

    // What poll(2) would report. The bits of poll and epoll are the same.
    virtual unsigned events() { return EPOLLIN | EPOLLOUT; }

    // This grows whenever the file may have become ready, for EPOLLET.
    virtual std::uint64_t edge_count() { return 1; }

    // Returns at most `max` bytes, and none at the end. With `is_peek` they stay where they are.
    virtual OrErrno<std::string> read(std::size_t /*max*/, bool /*is_peek*/) {
        return fail(EINVAL);
    }

    // Returns the number of bytes that it has taken.
    virtual Result write(std::string_view /*bytes*/) { return fail(EINVAL); }

    // The bytes that a read would return at once.
    virtual std::size_t available() const { return 0; }

    // True for what never waits. Its calls take no time, and it cannot be added to an epoll.
    virtual bool is_always_ready() const { return false; }

    bool is_nonblocking() const { return (flags & O_NONBLOCK) != 0; }

    int flags = O_RDWR;  // as F_GETFL returns them
};

// Bytes that wait for their reader.
class ByteQueue {
public:
    void push(std::string_view bytes);

    // With `is_packet` it returns only the first write, and drops what of it does not fit.
    std::string take(std::size_t max, bool is_peek, bool is_packet = false);

    std::size_t size() const { return size_; }

private:
    std::deque<std::string> writes_;
    std::size_t size_ = 0;
};

// Something in the FileSystem: a regular file, a directory, a device or a file of the system.
class InodeFile final : public File {
public:
    struct Surroundings {
        FileSystem& files;
        std::function<Nanoseconds()> wall_time;
        std::function<std::string(std::size_t)> random_bytes;
    };

    InodeFile(InodePtr inode, const Surroundings& around);

    // Must be called once, when `flags` are set.
    OrErrno<void> open();

    struct stat facts() const override { return inode_->facts(); }

    OrErrno<std::string> read(std::size_t max, bool is_peek) override;
    Result write(std::string_view bytes) override;
    std::size_t available() const override;

    bool is_always_ready() const override { return true; }

    OrErrno<void> resize(std::int64_t size);

    // Returns the next entries of a directory as getdents64(2) does.
    OrErrno<std::string> read_entries(std::size_t max);

    const InodePtr& inode() const { return inode_; }

    // In a directory, this counts entries.
    std::int64_t position = 0;

private:
    InodePtr inode_;
    const Surroundings& around_;
    os::Descriptor real_;
    std::string text_;  // A file of the system stays as it was when it was opened.
    std::vector<std::pair<std::string, InodePtr>> entries_;
};

// Standard output or standard error.
class Output final : public File {
public:
    explicit Output(std::function<void(std::string_view)> take) : take_(std::move(take)) {}

    struct stat facts() const override;

    unsigned events() override { return EPOLLOUT; }

    Result write(std::string_view bytes) override;

private:
    std::function<void(std::string_view)> take_;
};

// What pipes and sockets have in common.
class Stream : public File {
public:
    struct stat facts() const override;

    // Ends reading, writing or both, as shutdown(2) does.
    virtual OrErrno<void> shut_down(int /*how*/) { return fail(ENOTCONN); }

    int domain = 0;  // It is 0 for a pipe.
    int type = 0;
    int pending_error = 0;                               // for SO_ERROR
    std::map<std::pair<int, int>, std::string> options;  // by level and name
};

// One end of a pipe, or of a pair of sockets.
class PipeEnd final : public Stream {
public:
    // The first end of a pipe reads. `socket_type` is 0 for a pipe.
    static std::array<std::shared_ptr<PipeEnd>, 2> make_pair(int socket_type);

    ~PipeEnd() override;

    unsigned events() override;

    std::uint64_t edge_count() override { return *edge_count_; }

    OrErrno<std::string> read(std::size_t max, bool is_peek) override;
    Result write(std::string_view bytes) override;

    std::size_t available() const override { return in_ ? in_->bytes.size() : 0; }

    OrErrno<void> shut_down(int how) override;

private:
    struct Direction {
        ByteQueue bytes;
        bool is_closed = false;  // by either end
    };

    std::shared_ptr<Direction> in_;
    std::shared_ptr<Direction> out_;
    std::shared_ptr<std::uint64_t> edge_count_;
};

// eventfd(2).
class Counter final : public File {
public:
    Counter(std::uint64_t count, bool is_semaphore) : count_(count), is_semaphore_(is_semaphore) {}

    unsigned events() override { return (count_ > 0 ? EPOLLIN : 0U) | EPOLLOUT; }

    std::uint64_t edge_count() override { return edge_count_; }

    OrErrno<std::string> read(std::size_t max, bool is_peek) override;
    Result write(std::string_view bytes) override;

private:
    std::uint64_t count_;
    bool is_semaphore_;
    std::uint64_t edge_count_ = 1;
};

// When a timer expires.
struct Alarm {
    // Returns how often it has expired since the last call.
    std::uint64_t expire(Nanoseconds now);

    Nanoseconds due = never;
    Nanoseconds interval = 0;  // 0: only once
};

// timerfd_create(2).
class TimerFile final : public File {
public:
    explicit TimerFile(int its_clock) : clock(its_clock) {}

    unsigned events() override { return count > 0 ? EPOLLIN : 0U; }

    std::uint64_t edge_count() override { return edge_count_; }

    OrErrno<std::string> read(std::size_t max, bool is_peek) override;

    void advance_to(Nanoseconds now);

    int clock;
    Alarm alarm;
    std::uint64_t count = 0;  // the expirations that are not read yet

private:
    std::uint64_t edge_count_ = 1;
};

// epoll(7).
class Epoll final : public File {
public:
    unsigned events() override { return collect(1, false).empty() ? 0U : EPOLLIN; }

    std::uint64_t edge_count() override;

    OrErrno<void> change(int operation,
                         int descriptor,
                         const std::shared_ptr<File>& file,
                         epoll_event wanted);

    // Returns the files that are ready. With `is_taking`, they count as reported.
    std::vector<epoll_event> collect(std::size_t max, bool is_taking);

private:
    struct Entry {
        std::weak_ptr<File> file;
        epoll_event wanted{};
        std::uint64_t reported_edge_count = 0;
        bool is_armed = true;
    };

    bool reaches(const File& file) const;

    std::map<int, Entry> entries_;
    int last_reported_ = -1;  // The next wait begins after it, so that no descriptor starves.
};

// The bytes of a value, as a guest reads them.
template <typename T>
std::string bytes_of(const T& value) {
    return {reinterpret_cast<const char*>(&value), sizeof value};
}

}  // namespace glasslog::sim::host
