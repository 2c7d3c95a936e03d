#pragma once

// Call: one system call of a guest. Each file of this folder declares the calls of one subject in a
// table, with the functions that answer them as their manual pages in section 2 say.
//
// A call that is in no table ends the guest with a refusal. To add one, give it an answer that
// depends on nothing but the simulation. If programs have another way, ENOSYS is enough.

#include "sim/host/kernel.hpp"

#include <span>
#include <string_view>
#include <sys/syscall.h>

namespace glasslog::sim::host {

// It stays valid while its thread waits, so an attempt may have a copy.
class Call {
public:
    Call(Kernel& its_kernel, Thread& its_thread);

    Result answer();

    Word number() const { return number_; }

    // These return an argument, counted from 0.
    Word word(std::size_t index) const { return arguments_.at(index); }

    int integer(std::size_t index) const { return static_cast<int>(word(index)); }

    std::int64_t offset(std::size_t index) const { return static_cast<std::int64_t>(word(index)); }

    bool has_flag(std::size_t index, int flag) const { return (integer(index) & flag) != 0; }

    const Arguments& arguments() const { return arguments_; }

    // Returns the same call with other arguments, to answer an old call like its successor.
    Call with(const Arguments& arguments) const;

    // Returns what the descriptor in an argument refers to, or `otherwise` if that is no T.
    template <typename T = File>
    OrErrno<std::shared_ptr<T>> file(std::size_t index, int otherwise = EINVAL) const {
        const auto found = std::dynamic_pointer_cast<T>(TRY(process.file(integer(index))));
        if (!found) return fail(otherwise);
        return found;
    }

    // Reads a timespec, or a timeval if the `unit` of its second field is a microsecond.
    OrErrno<Nanoseconds> span_at(Word address, Nanoseconds unit = 1) const;

    // Like span_at(), but returns when that time has passed, or `never` for a null pointer.
    OrErrno<Nanoseconds> deadline_at(Word address, Nanoseconds unit = 1) const;

    // Converts a time on one of the guest's clocks.
    Nanoseconds deadline_on(int clock, Nanoseconds time) const;

    Result wait(Wait wait) const { return kernel.wait(thread, std::move(wait)); }

    // Lets the thread make a real system call, which returns.
    Result inject(Word number, const Arguments& arguments) const;

    Kernel& kernel;
    Thread& thread;
    Process& process;
    Memory memory;
    bool takes_time = true;

private:
    Word number_;
    Arguments arguments_;
};

enum class Cost : std::uint8_t { timed, free };

struct CallRow {
    int number = 0;
    Result (*answer)(Call& call) = nullptr;
    Cost cost = Cost::timed;
};

template <int Value>
Result always(Call& /*call*/) {
    return Value;
}

template <int Number>
Result always_fail(Call& /*call*/) {
    return fail(Number);
}

std::span<const CallRow> descriptor_calls();
std::span<const CallRow> file_calls();
std::span<const CallRow> machine_calls();
std::span<const CallRow> poll_calls();
std::span<const CallRow> process_calls();
std::span<const CallRow> signal_calls();
std::span<const CallRow> socket_calls();
std::span<const CallRow> time_calls();

// The names of the calls of Linux 6.1 by their numbers, from its headers. A gap has an empty name.
std::span<const std::string_view> system_call_names();

// True for a clock that measures the time of a processor.
bool is_cpu_clock(int clock);

// These make descriptors. In all calls that do so, the `flags` have the values of O_NONBLOCK and
// O_CLOEXEC. A pair is stored at the address `into`.
Result add_file(const Call& call, const std::shared_ptr<File>& file, int flags);
Result add_pair(const Call& call,
                const std::array<std::shared_ptr<File>, 2>& files,
                int flags,
                Word into);

// A piece of a guest's memory, as in readv(2).
struct Buffer {
    Word address = 0;
    Word size = 0;
};

OrErrno<std::vector<Buffer>> buffers_at(const Call& call, Word address, Word count);

// These read or write the descriptor in the first argument. `flags` are those of recv(2).
Result read_into(Call& call, std::vector<Buffer> buffers, int flags = 0);
Result write_from(Call& call, const std::vector<Buffer>& buffers, int flags = 0);

// When a blocking call on the file gives up. `option` is SO_RCVTIMEO or SO_SNDTIMEO.
Nanoseconds deadline_of_socket(const Call& call, const File& file, int option);

// Finds a path, which begins at the directory of the descriptor `start` if it is relative.
OrErrno<Place> place_of(const Call& call, int start, std::string_view path, bool follows_last_link);

// Gives the real process a real descriptor of a regular file. `access` is O_RDONLY or O_RDWR.
OrErrno<int> open_really(const Call& call, const Inode& file, int access);

Result execute(Call& call);

// Answers fcntl(2) and flock(2) for the locks of files.
Result lock_range(Call& call);
Result lock_file(Call& call);

}  // namespace glasslog::sim::host
