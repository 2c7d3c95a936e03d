#pragma once

// A disk job is a sequence of disk operations (recovery, truncation, an atomic file) as a state
// machine, `step(Completion) -> DiskOp | Finished`, run by one JobRunner. A job identifies open
// files by slot numbers and has no runtime objects, so tests can simulate a crash between any two
// steps. Each operation completes in its own task and reads or writes at most `chunk_bytes_max`
// bytes, so a long job never blocks the reactor.

#include "core/base/bytes.hpp"
#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/base/payload.hpp"
#include "core/base/strong.hpp"
#include "core/base/time.hpp"
#include "core/base/unique_function.hpp"
#include "core/runtime/disk.hpp"
#include "core/runtime/executor.hpp"
#include "core/runtime/gate.hpp"

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace glasslog::storage {

inline constexpr std::size_t chunk_bytes_max = 1 << 20;

// Identifies an open file within its job.
using FileSlot = Strong<struct FileSlotTag, std::int32_t>;

// Says what an operation does if its file does not exist.
enum class IfMissing : std::uint8_t {
    fail,
    go_on,  // succeeds without an effect
};

struct OpenFile {
    FileSlot slot;
    std::string path;
    runtime::OpenMode mode = runtime::OpenMode::read;
    IfMissing if_missing = IfMissing::fail;
};

struct CloseFile {
    FileSlot slot;
};

struct AppendFile {
    FileSlot slot;
    Payload payload;
};

struct ReadFile {
    FileSlot slot;
    std::uint64_t position = 0;
    std::size_t max_bytes = 0;
};

struct SyncFile {
    FileSlot slot;
};

struct DropCache {
    FileSlot slot;
};

struct TruncateFile {
    FileSlot slot;
    std::uint64_t size = 0;
};

struct RenamePath {
    std::string from;
    std::string to;
    IfMissing if_missing = IfMissing::fail;
};

struct RemovePath {
    std::string path;
    IfMissing if_missing = IfMissing::fail;
};

struct MakeDirectory {
    std::string path;
};

struct SyncDirectory {
    std::string path;
};

struct SyncTree {
    std::string path;
};

struct ListDirectory {
    std::string path;
};

struct ModifiedAt {
    std::string path;
};

using DiskOp = std::variant<OpenFile,
                            CloseFile,
                            AppendFile,
                            ReadFile,
                            SyncFile,
                            DropCache,
                            TruncateFile,
                            RenamePath,
                            RemovePath,
                            MakeDirectory,
                            SyncDirectory,
                            SyncTree,
                            ListDirectory,
                            ModifiedAt>;

// The result of the previous operation; the first step of a job gets a default one.
struct Completion {
    std::optional<IoError> error;                  // empty: success
    bool is_missing = false;                       // the file did not exist (IfMissing::go_on)
    Bytes bytes;                                   // set by ReadFile
    std::uint64_t size = 0;                        // set by OpenFile, in bytes
    std::vector<runtime::DirectoryEntry> entries;  // set by ListDirectory
    WallTime modified_at;                          // set by ModifiedAt
};

// The job has ended. `error` is set if it has failed.
struct Finished {
    std::optional<IoError> error;
};

using Step = std::variant<DiskOp, Finished>;

// A job is not called again after Finished.
using Job = UniqueFunction<Step(Completion)>;

// Returns a job that runs the operations one by one, up to the first error.
Job run_in_order(std::vector<DiskOp> operations);

// Returns a job that runs the jobs one by one, up to the first error.
Job run_each(std::deque<Job> jobs);

// Runs one job at a time.
class JobRunner {
public:
    JobRunner(runtime::Executor& executor, runtime::Disk& disk);

    // `done` runs once, in a later task. Files that the job left open are closed afterwards, unless
    // `done` takes them with keep(). Must not be called while a job is running.
    void run(Job job, runtime::IoDone<void> done);

    bool is_running() const { return static_cast<bool>(job_); }

    // Passes an open file to the next job. Called before run().
    void lend(FileSlot slot, std::shared_ptr<runtime::File> file);

    // Returns a file that the job left open, or null. Called in `done`.
    std::shared_ptr<runtime::File> keep(FileSlot slot);

private:
    void step(Completion completion);
    void issue(DiskOp& operation);
    void finish(Finished finished);
    void open(OpenFile& operation);
    void on_file(DiskOp& operation);
    void on_path(DiskOp& operation);
    runtime::IoDone<void> plain(IfMissing if_missing = IfMissing::fail);
    runtime::File& file_of(FileSlot slot);

    runtime::Executor& executor_;
    runtime::Disk& disk_;
    Job job_;
    runtime::IoDone<void> done_;
    std::map<FileSlot, std::shared_ptr<runtime::File>> files_;
    std::map<FileSlot, std::shared_ptr<runtime::File>> finished_files_;  // for keep()
    runtime::Gate gate_;
};

// Returns the operation as text, for messages and traces: "truncate 00000000000000000000.log to
// 4096".
std::string describe(const DiskOp& operation);

}  // namespace glasslog::storage
