#pragma once

// SharedPages: the memory that the simulator shares with all processes of one guest.
//
// The first page is a vDSO (vdso(7)), which replaces that of Linux. Nine of ten system calls of a
// client ask for the time, and with it they read the simulated clock without a stop. It also has
// the instructions with which the Tracer lets a process make a system call. The second page has the
// clock, and the third a path for such a call.

#include "core/os/process.hpp"
#include "sim/host/result.hpp"

#include <string_view>

namespace glasslog::sim::host {

// The code of the vDSO depends on the order of these members.
struct SharedClock {
    Nanoseconds now = 0;
    Nanoseconds limit = 0;  // beyond this time, a reading is a system call
    Nanoseconds step = 0;   // the time that a reading takes
    Nanoseconds wall_offset = 0;
    Nanoseconds monotonic_offset = 0;
    std::int64_t busy_count = 0;  // the readings and calls since all threads last waited
};

class SharedPages {
public:
    // Linux maps nothing here by itself, and neither do Go, the JVM and the sanitizers.
    static constexpr Word address = 0x7F00'0000'0000;
    static constexpr std::size_t scratch_size = 1 << 21;
    static constexpr std::size_t size = 0x3000 + scratch_size;

    // No system call has this number. It reports the result of an injected call.
    static constexpr Word report_number = 1'000;

    SharedPages();
    ~SharedPages();
    SharedPages(const SharedPages&) = delete;
    SharedPages& operator=(const SharedPages&) = delete;

    // It is negative if the pages could not be made. Nothing else may then be called.
    int descriptor() const { return pages_ == nullptr ? -1 : file_.get(); }

    SharedClock& clock() const;

    // Stores a path of less than PATH_MAX bytes in place of the last one, and returns its address.
    Word put_path(std::string_view path) const;

    // Does the same, in another place, for at most scratch_size bytes.
    Word put_scratch(std::string_view bytes) const;

    // Here is a `syscall` instruction that no filter stops. The code at report_address() follows
    // it, and makes the call report_number with the result as its first argument.
    static Word injection_address();
    static Word report_address();

private:
    os::Descriptor file_;
    char* pages_ = nullptr;
};

}  // namespace glasslog::sim::host
