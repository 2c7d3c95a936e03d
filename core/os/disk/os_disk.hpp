#pragma once

// The files and directories of one reactor. Appends and truncations run after the task that
// requested them (write_queue.hpp), and reads from the page cache inside the call, with their
// callbacks in a later task. Syncs, reads from disk and work on directories run in the worker pool.

#include "core/os/disk/completion.hpp"
#include "core/os/disk/file_table.hpp"
#include "core/os/disk/worker_pool.hpp"
#include "core/os/disk/write_queue.hpp"
#include "core/os/io_error.hpp"
#include "core/os/reactor/fifo.hpp"
#include "core/os/reactor/os_executor.hpp"
#include "core/runtime/disk.hpp"

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::os {

IoError poisoned_error(const FileNode& node);

class OsDisk final : public runtime::Disk, public BetweenTasks {
public:
    struct Options {
        std::string root;  // the base of relative paths; empty: the working directory
        std::size_t descriptors_max = 64;
    };

    OsDisk(OsExecutor& executor, WorkerPool& workers, Options options);

    // Waiting writes are not executed.
    ~OsDisk() override;

    void open(const std::string& path,
              runtime::OpenMode mode,
              runtime::IoDone<std::unique_ptr<runtime::File>> done) override;
    void rename(const std::string& from,
                const std::string& to,
                runtime::IoDone<void> done) override;
    void remove(const std::string& path, runtime::IoDone<void> done) override;
    void make_directory(const std::string& path, runtime::IoDone<void> done) override;
    void sync_directory(const std::string& path, runtime::IoDone<void> done) override;
    void sync_tree(const std::string& path, runtime::IoDone<void> done) override;
    void list(const std::string& path,
              runtime::IoDone<std::vector<runtime::DirectoryEntry>> done) override;
    void modified_at(const std::string& path, runtime::IoDone<WallTime> done) override;
    void lock(const std::string& path,
              runtime::IoDone<std::unique_ptr<runtime::DirectoryLock>> done) override;
    void space(const std::string& path, runtime::IoDone<Space> done) override;

    // --- for the threads of the reactor

    // Executes the requested writes. Their callbacks run before it returns.
    Outcome run_between_tasks() override;

    // Called on the thread that does not run the reactor. Returns true when it must take over,
    // because the other thread is blocked by a write, and false when the reactor has ended.
    bool watch_writes();

    // Called after the reactor has been stopped.
    void end_writes() { writes_.end(); }

    // --- for OsFile

    void write(FileWrite write);

    // Calls the callback in a later task, in the order of the calls to finish().
    void finish(Waiting<void> waiting, std::optional<IoError> error);
    void finish(Waiting<Bytes> waiting, Expected<Bytes, IoError> result);

    // Runs `job` in a worker thread, then `then` with its result on the reactor.
    template <typename T>
    void run_job(UniqueFunction<T()> job, UniqueFunction<void(T)> then) {
        workers_.submit([&reactor = executor_,
                         cause = executor_.cause(),
                         job = std::move(job),
                         then = std::move(then)]() mutable {
            reactor.post_from_outside(
                [result = job(), then = std::move(then)]() mutable { then(std::move(result)); },
                cause);
        });
    }

    // Works like run_job() for a job that opens a file. If no descriptor is left, runs it again
    // after closing some files, or after the other jobs.
    template <typename T>
    void run_opening_job(UniqueFunction<Expected<T, IoError>()> job, runtime::IoDone<T> then) {
        using Result = Expected<T, IoError>;

        struct Tried {
            Result result;
            UniqueFunction<Result()> job;
        };

        take_turn([this, job = std::move(job), then = std::move(then)]() mutable {
            run_job<Tried>(
                [job = std::move(job)]() mutable {
                    Result result = job();
                    return Tried{std::move(result), std::move(job)};
                },
                [this, was_alone = is_short_of_descriptors_, then = std::move(then)](
                    Tried tried) mutable {
                    const bool is_limit =
                        !tried.result && is_out_of_descriptors(tried.result.error().errno_value);
                    if (is_limit && make_room(was_alone)) {
                        run_opening_job<T>(std::move(tried.job), std::move(then));
                    } else {
                        then(std::move(tried.result));
                    }
                    end_turn();
                });
        });
    }

    FileTable& files() { return files_; }

    OsExecutor& executor() { return executor_; }

private:
    struct Finished {
        Waiting<void> plain;
        Waiting<Bytes> read;  // either plain or read has a callback
        std::optional<IoError> error;
        Bytes bytes;
    };

    std::string absolute(const std::string& path) const;
    void complete(WriteQueue::Writes& writes);
    void complete(FileWrite& write);
    void fail(FileWrite& write);
    void await_stall(Instant since);
    void end_stall();

    // Jobs that open or sync a file hold a descriptor that cannot be closed, so only a few run at a
    // time. `begin` starts one, which must call end_turn() at the end of a later task.
    void take_turn(UniqueFunction<void()> begin);
    void end_turn();
    bool has_free_turn() const;

    // Called after a job got no descriptor. Returns true if another attempt may get one.
    bool make_room(bool was_alone);

    // One sync serves all requests for the same file that were made before it starts. A later
    // request needs its own: the running sync may miss its append, which a power failure would then
    // lose although it was reported as durable.
    void sync(const std::shared_ptr<FileNode>& node, Waiting<void> waiting);
    void queue_sync(const std::shared_ptr<FileNode>& node);
    void begin_sync(const std::shared_ptr<FileNode>& node);
    void end_sync(const std::shared_ptr<FileNode>& node,
                  std::vector<Waiting<void>> served,
                  int errno_value);
    void schedule_finished();
    void run_finished();

    OsExecutor& executor_;
    WorkerPool& workers_;
    Options options_;
    FileTable files_;
    Fifo<UniqueFunction<void()>> waiting_turns_;
    std::size_t turn_count_ = 0;            // running
    bool is_short_of_descriptors_ = false;  // then only one turn runs, until all are over
    Fifo<Finished> finished_;
    bool is_finishing_scheduled_ = false;
    WriteQueue writes_;
    runtime::Timer stall_timer_;
    std::optional<Instant> stall_reported_;  // when it began, if it was logged
};

}  // namespace glasslog::os
