#pragma once

// FileHandle: the descriptor of a file, which can be opened by the thread that needs it first. So a
// reactor need not wait for the disk when an idle file is used again.

#include "core/os/io_error.hpp"
#include "core/os/process.hpp"

#include <atomic>
#include <cstdint>
#include <mutex>
#include <optional>
#include <string>

namespace glasslog::os {

// A new file can get the inode of a removed one that has no descriptor. Their times of birth
// differ.
struct FileIdentity {
    std::uint64_t device = 0;
    std::uint64_t inode = 0;
    std::uint64_t born_ns = 0;  // 0 if the file system does not record it

    friend auto operator<=>(const FileIdentity&, const FileIdentity&) = default;
};

struct FileStatus {
    FileIdentity identity;
    std::uint64_t size = 0;
    bool is_regular = false;
};

// These set errno if they fail. The second can block.
std::optional<FileStatus> status_of(const Descriptor& file);
std::optional<FileStatus> status_at(const std::string& path);

// A file that was open before. `flags` are those of open().
struct KnownFile {
    std::string path;
    int flags = 0;
    FileIdentity identity;

    // Both fail with IoCode::not_found if the path leads to another file now. reopen() can block.
    Expected<Descriptor, IoError> confirm(Descriptor opened) const;
    Expected<Descriptor, IoError> reopen() const;
};

// Any thread may call it.
class FileHandle {
public:
    explicit FileHandle(Descriptor descriptor)
        : descriptor_(std::move(descriptor)), state_(State::open) {}

    // `spare` is any descriptor. It is closed just before the file is opened, so that one is free.
    FileHandle(KnownFile file, Descriptor spare)
        : file_(std::move(file)), descriptor_(std::move(spare)) {}

    bool is_open() const { return state_ == State::open; }

    // True until the first call of open() has ended.
    bool is_pending() const { return state_ == State::pending; }

    bool has_failed() const { return state_ == State::failed; }

    // Can block unless is_open().
    Expected<void, IoError> open();

    // Requires is_open().
    int get() const { return descriptor_.get(); }

private:
    enum class State : std::uint8_t { pending, open, failed };

    const KnownFile file_;
    std::mutex opening_;
    Descriptor descriptor_;
    std::atomic<State> state_ = State::pending;
};

}  // namespace glasslog::os
