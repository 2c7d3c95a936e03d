#pragma once

// A FileAnchor keeps the inode of a file in memory, and with it the error of a failed write-back,
// which the next fsync() on any descriptor then reports. It is a mapping that nobody can access, so
// it needs no descriptor and no page. Source: Linux, Documentation/core-api/errseq.rst.

#include <memory>

namespace glasslog::os {

class FileAnchor {
public:
    FileAnchor() = default;

    // The anchor is empty if Linux refuses the mapping.
    explicit FileAnchor(int descriptor);

    explicit operator bool() const { return mapping_ != nullptr; }

private:
    struct Unmap {
        void operator()(void* address) const;
    };

    std::unique_ptr<void, Unmap> mapping_;
};

}  // namespace glasslog::os
