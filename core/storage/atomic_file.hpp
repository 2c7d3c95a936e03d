#pragma once

// Small files are replaced atomically: `path.tmp` is written and synced, renamed over `path`, and
// the directory synced. A crash leaves the old content or the new one, and perhaps a `.tmp`, which
// the next write replaces and the next start removes.

#include "core/base/bytes.hpp"
#include "core/storage/job.hpp"

#include <string>
#include <vector>

namespace glasslog::storage {

// Returns the operations that replace the content of `path`. They use `slot`, which must be free,
// and free it at the end.
std::vector<DiskOp> write_atomically(const std::string& path,
                                     Bytes content,
                                     FileSlot slot = FileSlot(0));

// Returns the directory of a path, or "." if the path is only a file name.
std::string parent_of(const std::string& path);

// Writes one file. If several contents are passed during a write, only the newest of them is
// written.
class AtomicFile {
public:
    AtomicFile(runtime::Executor& executor, runtime::Disk& disk, std::string path);

    // `done` runs when this content, or a newer one, is durable. After an error, every later write
    // fails with the same error.
    void write(Bytes content, runtime::IoDone<void> done);

    bool is_idle() const { return !runner_.is_running(); }

    // Called while is_idle(), when the file's directory was moved.
    void set_path(std::string path) { path_ = std::move(path); }

private:
    void start();
    void finished(Expected<void, IoError> outcome);

    std::string path_;
    runtime::Executor& executor_;
    JobRunner runner_;
    std::optional<Bytes> next_;
    std::vector<runtime::IoDone<void>> in_flight_;
    std::vector<runtime::IoDone<void>> waiting_;
    std::optional<IoError> failure_;
    runtime::Gate gate_;
};

// Reads the file `path` into `*content`, in chunks. Fails if the file is larger than `bytes_max`.
struct ReadWhole {
    std::string path;
    std::size_t bytes_max = 0;
};

Job read_whole(ReadWhole what, std::shared_ptr<std::vector<std::uint8_t>> content);

}  // namespace glasslog::storage
