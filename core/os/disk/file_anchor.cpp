#include "core/os/disk/file_anchor.hpp"

#include <sys/mman.h>

namespace glasslog::os {

FileAnchor::FileAnchor(int descriptor) {
    void* const address = ::mmap(nullptr, 1, PROT_NONE, MAP_PRIVATE, descriptor, 0);
    if (address != MAP_FAILED) mapping_.reset(address);
}

void FileAnchor::Unmap::operator()(void* address) const {
    ::munmap(address, 1);
}

}  // namespace glasslog::os
