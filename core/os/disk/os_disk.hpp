#pragma once

// The files and directories of one reactor. Appends and truncations run after the task that
// requested them (write_queue.hpp), and opens and reads of what is cached inside the call, with
// their callbacks in a later task. All other work runs in worker threads.
// Each log directory has its own workers and queues, so a disk that hangs delays no other one.

#include "core/os/disk/completion.hpp"
#include "core/os/disk/disk_lane.hpp"
#include "core/os/disk/file_table.hpp"
#include "core/os/disk/idle_files.hpp"
#include "core/os/disk/worker_pool.hpp"
#include "core/os/disk/write_queue.hpp"
#include "core/os/io_error.hpp"
#include "core/os/reactor/fifo.hpp"
#include "core/os/reactor/os_executor.hpp"
#include "core/runtime/disk.hpp"

#include <cstddef>
#include <deque>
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
        std::size_t anchors_max = 1'024;              // see FileAnchor
        std::vector<DiskLane*> lanes = {};            // their directories begin with `root`
        Duration idle_period = Duration::seconds(5);  // see IdleFiles
    };

    // Says where a job runs, and how it is counted.
    struct Work {
        DiskLane& lane;
        // Empty for a job that a stalled disk may answer from memory, which is no progress.
        std::optional<runtime::DiskWork> kind;
    };

    // `workers` serve the paths that belong to no lane.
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
    runtime::DiskProgress progress(const std::string& path) const override;
    std::optional<Space> estimate_space(const std::string& path) const override;
    std::optional<IoError> background_error(const std::string& path) const override;

    TimeHistogram sync_times() const override { return sync_times_; }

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
    void run_job(Work work, UniqueFunction<T()> job, UniqueFunction<void(T)> then) {
        if (work.kind) work.lane.begin(*work.kind);
        work.lane.workers().submit([&reactor = executor_,
                                    work,
                                    cause = executor_.cause(),
                                    job = std::move(job),
                                    then = std::move(then)]() mutable {
            T outcome = job();
            if (work.kind) work.lane.end(*work.kind);
            reactor.post_from_outside(
                [result = std::move(outcome), then = std::move(then)]() mutable {
                    then(std::move(result));
                },
                cause);
        });
    }

    // Works like run_job() for a job that opens a file. If no descriptor is left, runs it again
    // after closing some files, or after the other jobs.
    template <typename T>
    void run_opening_job(Work work,
                         UniqueFunction<Expected<T, IoError>()> job,
                         runtime::IoDone<T> then) {
        using Result = Expected<T, IoError>;

        struct Tried {
            Result result;
            UniqueFunction<Result()> job;
        };

        Queue& queue = queue_of(work.lane);
        auto begin = [this, work, &queue, job = std::move(job), then = std::move(then)]() mutable {
            run_job<Tried>(
                work,
                [job = std::move(job)]() mutable {
                    Result result = job();
                    return Tried{std::move(result), std::move(job)};
                },
                [this,
                 work,
                 &queue,
                 was_alone = queue.is_short_of_descriptors,
                 then = std::move(then)](Tried tried) mutable {
                    const bool is_limit =
                        !tried.result && is_out_of_descriptors(tried.result.error().errno_value);
                    if (is_limit && make_room(queue, was_alone)) {
                        run_opening_job<T>(work, std::move(tried.job), std::move(then));
                    } else {
                        then(std::move(tried.result));
                    }
                    end_turn(queue);
                });
        };
        take_turn(queue, std::move(begin));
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

    // What this reactor has for one lane. The callers limit their operations in flight.
    struct Queue {
        DiskLane& lane;
        WriteQueue::Writes added = {};
        bool is_writing = false;  // the added writes must not overtake those before them
        Fifo<UniqueFunction<void()>> waiting_turns = {};
        std::size_t turn_count = 0;            // running
        bool is_short_of_descriptors = false;  // then only one turn runs, until all are over
    };

    std::string absolute(const std::string& path) const;
    DiskLane& lane_of(const std::string& full) const;
    Queue& queue_of(const DiskLane& lane);
    Queue* next_to_write();
    void write_in_worker(Queue& queue);
    void send_back(WriteQueue::Writes writes);
    void complete(WriteQueue::Writes& writes);
    void complete(FileWrite& write);
    void fail(FileWrite& write);

    // Jobs that open or sync a file hold a descriptor that cannot be closed, so only a few run at a
    // time. `begin` starts one, which must call end_turn() at the end of a later task.
    void take_turn(Queue& queue, UniqueFunction<void()> begin);
    void end_turn(Queue& queue);
    bool has_free_turn(const Queue& queue) const;

    // Called after a job got no descriptor. Returns true if another attempt may get one.
    bool make_room(Queue& queue, bool was_alone);

    // One sync serves all requests for the same file that were made before it starts. A later
    // request needs its own: the running sync may miss its append, which a power failure would then
    // lose although it was reported as durable.
    void sync(const std::shared_ptr<FileNode>& node, Waiting<void> waiting);
    void queue_sync(const std::shared_ptr<FileNode>& node);
    void begin_sync(const std::shared_ptr<FileNode>& node);
    void end_sync(const std::shared_ptr<FileNode>& node,
                  std::vector<Waiting<void>> served,
                  Expected<int, IoError> outcome);
    void schedule_finished();
    void run_finished();

    OsExecutor& executor_;
    DiskLane other_paths_;
    Options options_;
    FileTable files_;
    std::deque<Queue> queues_;  // the first is that of other_paths_
    std::size_t last_queue_ = 0;
    Fifo<Finished> finished_;
    TimeHistogram sync_times_;
    bool is_finishing_scheduled_ = false;
    WriteQueue writes_;
    IdleFiles idle_files_{*this, options_.idle_period};
};

}  // namespace glasslog::os
