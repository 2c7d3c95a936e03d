#pragma once

// Processes, and files outside a Runtime, for the command line, the workers of the explorer and the
// sinks of traces. Every function here may block: none may be called on a reactor of a broker.

#include "core/base/bytes.hpp"
#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/base/time.hpp"
#include "core/base/unique_function.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace glasslog::os {

// Owns a file descriptor; -1 when empty.
class Descriptor {
public:
    Descriptor() = default;

    explicit Descriptor(int fd) : fd_(fd) {}

    Descriptor(Descriptor&& other) noexcept : fd_(std::exchange(other.fd_, -1)) {}

    Descriptor& operator=(Descriptor&& other) noexcept {
        std::swap(fd_, other.fd_);
        return *this;
    }

    ~Descriptor() { close(); }

    void close();

    // Returns the open descriptor, which the caller then owns.
    int release() { return std::exchange(fd_, -1); }

    int get() const { return fd_; }

    explicit operator bool() const { return fd_ >= 0; }

private:
    int fd_ = -1;
};

// --- files

// Reads the whole file. IoCode::full if it is larger than `bytes_max`.
Expected<Bytes, IoError> read_file(const std::string& path, std::size_t bytes_max = 1u << 30);

// Creates or overwrites the file; neither atomic nor synced.
Expected<void, IoError> write_file(const std::string& path, ByteView bytes);

// Creates the file or replaces it atomically: a reader gets the old or the new content, also after
// a power loss. Durable when it returns.
Expected<void, IoError> replace_file(const std::string& path, ByteView bytes);

// At most `bytes_max` bytes from the end of the file.
Expected<Bytes, IoError> read_tail(const std::string& path, std::size_t bytes_max);

// Creates missing parents too.
Expected<void, IoError> make_directories(const std::string& path);

// Removes the directory and all in it, if it exists.
Expected<void, IoError> remove_tree(const std::string& path);

// Creates an empty directory with a unique name in TMPDIR or /tmp.
Expected<std::string, IoError> make_temporary_directory(const std::string& prefix);

// The directory PREFIX-UID in TMPDIR or /tmp, which all processes of this user share. Creates it if
// it is missing. Fails with EACCES if the path is a link, or if another user can write to it.
Expected<std::string, IoError> user_temporary_directory(const std::string& prefix);

// Returns the path from the root, without ".." and without a trailing slash.
std::string absolute_path(const std::string& path);

bool path_exists(const std::string& path);

// The path of this program, to start it in another process.
std::string executable_path();

// The value of an environment variable; empty when it is not set.
std::string environment(const std::string& name);

// --- reading and writing descriptors

// Creates the file at `path`, or truncates it.
Expected<Descriptor, IoError> create_file(const std::string& path);

// From now on a write to a closed pipe returns an error instead of ending this process (SIGPIPE).
void survive_closed_output();

// Writes all bytes. IoCode::reset when a pipe has no reader (SIGPIPE is ignored for the call).
Expected<void, IoError> write_all(int fd, ByteView bytes);

// Waits for bytes and returns up to `max`; empty at the end. Restarts when interrupted.
Expected<Bytes, IoError> read_some(int fd, std::size_t max);

// --- between processes

// Creates a named pipe, and replaces an existing one. It can have several writers. Read it with
// read_now(); it has no end of file.
Expected<Descriptor, IoError> make_fifo(const std::string& path);

// Returns up to `max` bytes without waiting; empty when there are none.
Expected<Bytes, IoError> read_now(int fd, std::size_t max);

// Writes one line of up to 4096 bytes atomically. refused: the pipe has no reader.
Expected<void, IoError> write_to_fifo(const std::string& path, std::string_view line);

// Facts about a process from /proc. Pids are reused; a pid with its start time is unique.
struct ProcessFacts {
    char state = '?';         // R running, S sleeping, D waiting for a disk, T stopped, Z ended, …
    std::uint64_t start = 0;  // clock ticks since the machine's start
};

// Empty when there is no such process.
std::optional<ProcessFacts> process_facts(int pid);

// A handle for any process, which need not be a child. While the handle exists, its pid cannot be
// reused.
class ProcessHandle {
public:
    // not_found: there is no such process, or the pid was reused by another process.
    static Expected<ProcessHandle, IoError> open(int pid, std::uint64_t start);

    Expected<void, IoError> signal(int number) const;

    // Waits until the process has ended; false when it still runs after `limit`.
    bool wait_for_end(Duration limit) const;

private:
    ProcessHandle(int pid, Descriptor descriptor) : pid_(pid), descriptor_(std::move(descriptor)) {}

    int pid_ = -1;
    Descriptor descriptor_;
};

// --- children

// How a child ended: it exited with `code`, or was killed by `signal` (then code is -1).
struct ExitStatus {
    int code = 0;
    int signal = 0;

    bool is_success() const { return code == 0 && signal == 0; }

    std::string text() const;  // "exited with 3", "killed by signal 9 (Killed)"
};

// A child process. The destructor neither kills it nor waits for it.
class Child {
public:
    Child() = default;

    explicit Child(int pid) : pid_(pid) {}

    int pid() const { return pid_; }

    // Blocks until it has ended.
    Expected<ExitStatus, IoError> wait();

    // Returns nothing while the child still runs.
    Expected<std::optional<ExitStatus>, IoError> poll();

    // Sends a signal (SIGTERM, SIGKILL, SIGSTOP, …); not_found when it has ended.
    Expected<void, IoError> signal(int number) const;

private:
    int pid_ = -1;
    std::optional<ExitStatus> ended_;
};

struct Command {
    std::string program;                 // a path, or a name to be found in PATH
    std::vector<std::string> arguments;  // without the program
    std::string output_file;  // standard output and error are appended to it; empty: inherited
    bool has_pipes = false;   // standard input and output are pipes, see Spawned
    bool dies_with_parent = true;
    // The child does not get Ctrl-C from the terminal of this process; its standard input is empty.
    bool has_own_group = false;
};

struct Spawned {
    Child child;
    Descriptor input;   // write here, with has_pipes
    Descriptor output;  // read here, with has_pipes
};

// Fails with IoCode::not_found if there is no such program.
Expected<Spawned, IoError> spawn(const Command& command);

struct Forked {
    Child child;
    Descriptor output;  // what the child writes; its end is reached when the child has ended
};

// Runs `work` in a forked process, which exits with the returned value and runs no destructors.
// `work` gets the descriptor to write its output to. Call it only while this process has one
// thread.
Expected<Forked, IoError> fork_worker(UniqueFunction<int(int output)> work);

// Waits until a descriptor has bytes or is at its end, and returns its index; empty after `limit`.
std::optional<std::size_t> wait_readable(const std::vector<int>& descriptors, Duration limit);

}  // namespace glasslog::os
