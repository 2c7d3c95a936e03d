#pragma once

// The allocator of the process: tcmalloc if the program is linked with it (decision 0047), and that
// of the C library otherwise.

#include "core/runtime/runtime.hpp"

#include <cstddef>

namespace glasslog::os {

bool has_tcmalloc();

// Returns free memory to the system every few seconds. An allocator would keep what a snapshot or a
// burst of requests has needed for a moment.
class HeapTrimmer {
public:
    // kept_bytes: how much free memory stays, so that the next buffers cause no page faults.
    HeapTrimmer(const runtime::Runtime& runtime, std::size_t kept_bytes);

private:
    void arm();

    runtime::Runtime runtime_;
    std::size_t kept_bytes_;
    runtime::Timer timer_;
};

}  // namespace glasslog::os
