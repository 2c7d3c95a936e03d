#include "core/os/heap.hpp"

#include <malloc.h>

// These are null without tcmalloc.
// NOLINTBEGIN(readability-identifier-naming)
extern "C" [[gnu::weak]] int MallocExtension_GetNumericProperty(const char*, std::size_t*);
extern "C" [[gnu::weak]] void MallocExtension_ReleaseToSystem(std::size_t);

// NOLINTEND(readability-identifier-naming)

namespace glasslog::os {

namespace {

void trim_heap(std::size_t kept_bytes) {
    if (!has_tcmalloc()) {
        // The C library can return only all free pages.
        if (kept_bytes == 0) ::malloc_trim(0);
        return;
    }
    std::size_t free_bytes = 0;
    MallocExtension_GetNumericProperty("tcmalloc.pageheap_free_bytes", &free_bytes);
    if (free_bytes > kept_bytes) MallocExtension_ReleaseToSystem(free_bytes - kept_bytes);
}

}  // namespace

bool has_tcmalloc() {
    return MallocExtension_ReleaseToSystem != nullptr;
}

HeapTrimmer::HeapTrimmer(const runtime::Runtime& runtime, std::size_t kept_bytes)
    : runtime_(runtime), kept_bytes_(kept_bytes) {
    arm();
}

void HeapTrimmer::arm() {
    timer_ = runtime_.executor.at(runtime_.clock.now() + Duration::seconds(5), [this] {
        trim_heap(kept_bytes_);
        arm();
    });
}

}  // namespace glasslog::os
