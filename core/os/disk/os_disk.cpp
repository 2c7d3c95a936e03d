#include "core/os/disk/os_disk.hpp"

#include "core/os/disk/directory_work.hpp"
#include "core/os/disk/locks.hpp"
#include "core/os/disk/os_file.hpp"
#include "core/os/io_error.hpp"
#include "core/os/private_files.hpp"

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

namespace glasslog::os {

using runtime::DiskWork;
using runtime::IoDone;

namespace {

// Rounds of writes and their callbacks before the sockets are polled again.
constexpr int write_rounds_max = 4;

int flags_of(runtime::OpenMode mode) {
    switch (mode) {
        case runtime::OpenMode::read:
            return O_RDONLY;
        case runtime::OpenMode::append:
            return O_RDWR;
        case runtime::OpenMode::create:
            return O_RDWR | O_CREAT | O_EXCL;
        case runtime::OpenMode::create_or_append:
            return O_RDWR | O_CREAT;
    }
    UNREACHABLE("open mode {}", static_cast<int>(mode));
}

// A log directory that has vanished must not return as an empty parent. The broker would go on
// acknowledging appends to its open files, which no restart can find.
Expected<void, IoError> make_directory_in(const DiskLane& lane, const std::string& path) {
    const std::string& root = lane.directory();
    if (!root.empty() && path != root && ::access(root.c_str(), F_OK) != 0)
        return Unexpected{io_error(errno, root, "find the directory")};
    return create_private_directory(path);
}

Expected<Descriptor, IoError> open_file(const std::string& path, runtime::OpenMode mode) {
    Descriptor opened(::open(path.c_str(), flags_of(mode) | O_CLOEXEC, owner_file_mode));
    if (!opened) return Unexpected{io_error(errno, path, "open")};
    return opened;
}

// A new name can need a block of the disk.
template <typename Attempt>
auto using_ballast(DiskLane& lane, Attempt attempt) {
    auto first = attempt();
    if (first || !is_out_of_space(first.error().errno_value)) return first;
    lane.free_ballast();
    return attempt();
}

void open_all(const std::vector<std::shared_ptr<FileHandle>>& handles) {
    for (const std::shared_ptr<FileHandle>& handle : handles)
        ignore(handle->open(), "its next use fails");
}

Expected<void, IoError> rename_path(const std::string& source, const std::string& target) {
    if (::rename(source.c_str(), target.c_str()) == 0) return {};
    return Unexpected{io_error(errno, source, "rename to " + target)};
}

}  // namespace

IoError poisoned_error(const FileNode& node) {
    return {.code = IoCode::poisoned,
            .subject = node.path,
            .detail = "an earlier sync failed, so its content is unknown; restart the node"};
}

OsDisk::OsDisk(OsExecutor& executor, WorkerPool& workers, Options options)
    : executor_(executor),
      other_paths_({}, workers),
      options_(std::move(options)),
      files_(options_.descriptors_max, options_.anchors_max),
      writes_([this](WriteQueue::Writes writes) { send_back(std::move(writes)); }) {
    queues_.push_back({other_paths_});
    for (DiskLane* const lane : options_.lanes)
        queues_.push_back({*lane});
    executor_.set_between_tasks(this);
}

OsDisk::~OsDisk() {
    executor_.set_between_tasks(nullptr);
}

void OsDisk::open(const std::string& path,
                  runtime::OpenMode mode,
                  IoDone<std::unique_ptr<runtime::File>> done) {
    const std::string full = absolute(path);
    const Access access = mode == runtime::OpenMode::read ? Access::reading : Access::appending;
    const bool creates = access == Access::appending && mode != runtime::OpenMode::append;
    DiskLane& lane = lane_of(full);
    const auto adopt = [this, &lane, path, full, access](Expected<Descriptor, IoError> opened)
        -> Expected<std::unique_ptr<runtime::File>, IoError> {
        Descriptor descriptor = TRY(std::move(opened));
        std::shared_ptr<FileNode> node = TRY(files_.adopt(full, std::move(descriptor), access));
        if (node->lane == nullptr) node->lane = &lane;
        return std::unique_ptr<runtime::File>(
            std::make_unique<OsFile>(*this, std::move(node), path, access));
    };
    // The way to a worker and back costs several times as much as the system call.
    const bool may_exist = mode != runtime::OpenMode::create;
    if (Descriptor cached =
            may_exist ? lane.open_cached(full, flags_of(mode) & ~O_CREAT) : Descriptor(-1)) {
        return executor_.post([file = adopt(std::move(cached)), done = std::move(done)]() mutable {
            done(std::move(file));
        });
    }
    run_opening_job<Descriptor>(
        {lane, creates ? DiskWork::name_change : DiskWork::read},
        [&lane, full, mode] {
            lane.detect_file_system();
            return using_ballast(lane, [&] { return open_file(full, mode); });
        },
        [adopt, done = std::move(done)](Expected<Descriptor, IoError> opened) mutable {
            done(adopt(std::move(opened)));
        });
}

void OsDisk::rename(const std::string& from, const std::string& to, IoDone<void> done) {
    const std::string source = absolute(from);
    const std::string target = absolute(to);
    DiskLane& lane = lane_of(source);
    Renamed renamed = files_.begin_rename(source, target);
    auto handles = std::exchange(renamed.handles, {});
    run_job<Expected<void, IoError>>(
        {lane, DiskWork::name_change},
        [&lane, source, target, handles = std::move(handles)] {
            open_all(handles);
            return using_ballast(lane, [&] { return rename_path(source, target); });
        },
        [this, source, target, renamed = std::move(renamed), done = std::move(done)](
            Expected<void, IoError> result) mutable {
            files_.end_rename(renamed, source, target, result.has_value());
            done(std::move(result));
        });
}

void OsDisk::remove(const std::string& path, IoDone<void> done) {
    const std::string full = absolute(path);
    Renamed removed = files_.begin_remove(full);
    auto handles = std::exchange(removed.handles, {});
    run_job<Expected<void, IoError>>(
        {lane_of(full), DiskWork::name_change},
        [full, handles = std::move(handles)]() -> Expected<void, IoError> {
            open_all(handles);
            if (::remove(full.c_str()) == 0) return {};
            return Unexpected{io_error(errno, full, "remove")};
        },
        [this, removed = std::move(removed), done = std::move(done)](
            Expected<void, IoError> result) mutable {
            files_.end_remove(removed, result.has_value());
            done(std::move(result));
        });
}

void OsDisk::make_directory(const std::string& path, IoDone<void> done) {
    const std::string full = absolute(path);
    DiskLane& lane = lane_of(full);
    run_job<Expected<void, IoError>>(
        {lane, DiskWork::name_change},
        [&lane, full] {
            return using_ballast(lane, [&] { return make_directory_in(lane, full); });
        },
        std::move(done));
}

void OsDisk::sync_directory(const std::string& path, IoDone<void> done) {
    const std::string full = absolute(path);
    run_opening_job<void>(
        {lane_of(full), DiskWork::sync},
        [full] { return sync_directory_at(full); },
        std::move(done));
}

void OsDisk::sync_tree(const std::string& path, IoDone<void> done) {
    const std::string full = absolute(path);
    DiskLane& lane = lane_of(full);
    run_opening_job<void>(
        {lane, DiskWork::sync},
        [&lane, full] { return lane.sync_tree(full); },
        std::move(done));
}

void OsDisk::list(const std::string& path, IoDone<std::vector<runtime::DirectoryEntry>> done) {
    const std::string full = absolute(path);
    run_opening_job<std::vector<runtime::DirectoryEntry>>(
        {lane_of(full), DiskWork::read},
        [full] { return list_directory(full); },
        std::move(done));
}

void OsDisk::modified_at(const std::string& path, IoDone<WallTime> done) {
    const std::string full = absolute(path);
    run_job<Expected<WallTime, IoError>>(
        {lane_of(full), DiskWork::read},
        [full] { return modification_time(full); },
        std::move(done));
}

void OsDisk::lock(const std::string& path, IoDone<std::unique_ptr<runtime::DirectoryLock>> done) {
    const std::string full = absolute(path);
    run_opening_job<std::unique_ptr<runtime::DirectoryLock>>(
        {lane_of(full), DiskWork::name_change},
        [full] { return lock_file(full); },
        std::move(done));
}

void OsDisk::space(const std::string& path, IoDone<Space> done) {
    const std::string full = absolute(path);
    DiskLane& lane = lane_of(full);
    run_job<Expected<Space, IoError>>(
        {lane, std::nullopt},
        [&lane, full] { return full == lane.directory() ? lane.measure() : free_space(full); },
        std::move(done));
}

std::optional<IoError> OsDisk::background_error(const std::string& path) const {
    return lane_of(absolute(path)).background_error();
}

runtime::DiskProgress OsDisk::progress(const std::string& path) const {
    return lane_of(absolute(path)).progress();
}

std::optional<runtime::Disk::Space> OsDisk::estimate_space(const std::string& path) const {
    return (options_.root.empty() ? lane_of(path) : lane_of(absolute(path))).estimate_space();
}

// --- turns

void OsDisk::take_turn(Queue& queue, UniqueFunction<void()> begin) {
    if (has_free_turn(queue)) {
        ++queue.turn_count;
        return begin();
    }
    queue.waiting_turns.push([this, cause = executor_.cause(), begin = std::move(begin)]() mutable {
        executor_.run_under(cause, begin);
    });
}

void OsDisk::end_turn(Queue& queue) {
    --queue.turn_count;
    if (has_free_turn(queue) && !queue.waiting_turns.empty()) {
        ++queue.turn_count;
        queue.waiting_turns.pop()();
    }
    if (queue.turn_count == 0) queue.is_short_of_descriptors = false;
}

bool OsDisk::has_free_turn(const Queue& queue) const {
    const std::size_t lane_count = std::max<std::size_t>(options_.lanes.size(), 1);
    const std::size_t usual = std::max<std::size_t>(options_.descriptors_max / 8 / lane_count, 4);
    return queue.turn_count < (queue.is_short_of_descriptors ? 1 : usual);
}

bool OsDisk::make_room(Queue& queue, bool was_alone) {
    queue.is_short_of_descriptors = true;
    return files_.release_some() || !was_alone;
}

// --- writes

void OsDisk::write(FileWrite write) {
    DiskLane& lane = *write.node->lane;
    ++write.node->writing_count;
    if (write.kind != FileWrite::Kind::sync) {
        lane.begin(DiskWork::write);
        lane.begin_append(write.payload.size());
    }
    queue_of(lane).added.push_back(std::move(write));
}

// The queues take turns, so that a busy directory cannot hold back the writes of another.
OsDisk::Queue* OsDisk::next_to_write() {
    for (std::size_t tried = 0; tried < queues_.size(); ++tried) {
        Queue& queue = queues_[++last_queue_ % queues_.size()];
        if (!queue.added.empty() && !queue.is_writing) return &queue;
    }
    return nullptr;
}

BetweenTasks::Outcome OsDisk::run_between_tasks() {
    for (int round = 0; round < write_rounds_max; ++round) {
        Queue* const queue = next_to_write();
        if (queue == nullptr) return round == 0 ? Outcome::idle : Outcome::has_worked;
        queue->is_writing = true;
        if (writes_.is_blocked()) {
            write_in_worker(*queue);
            continue;
        }
        if (!writes_.execute(queue->added)) return Outcome::lost_reactor;
        queue->is_writing = false;
        executor_.handle([this] { complete(writes_.executed()); });
    }
    const auto is_due = [](const Queue& one) { return !one.added.empty() && !one.is_writing; };
    if (std::ranges::any_of(queues_, is_due)) executor_.wake_between_tasks();
    return Outcome::has_worked;
}

void OsDisk::write_in_worker(Queue& queue) {
    queue.lane.workers().submit_first([this, writes = std::exchange(queue.added, {})]() mutable {
        for (FileWrite& write : writes)
            write.execute();
        send_back(std::move(writes));
    });
}

// Called by another thread. A slow directory stays with its workers until no write waits.
void OsDisk::send_back(WriteQueue::Writes writes) {
    executor_.post_from_outside([this, writes = std::move(writes)]() mutable {
        Queue& queue = queue_of(*writes.front().node->lane);
        complete(writes);
        queue.is_writing = !queue.added.empty();
        if (queue.is_writing) write_in_worker(queue);
    });
}

void OsDisk::complete(WriteQueue::Writes& writes) {
    for (FileWrite& write : writes)
        complete(write);
    writes.clear();
}

void OsDisk::complete(FileWrite& write) {
    FileNode& node = *write.node;
    node.readable_size = write.file_end;
    if (--node.writing_count == 0) node.size = write.file_end;
    if (write.kind == FileWrite::Kind::sync) return sync(write.node, std::move(write.waiting));
    node.is_dirty = true;
    if (write.failure != 0) return fail(write);
    // A sync that failed while this write was waiting may have dropped its pages.
    if (!write.refusal && node.is_poisoned) write.refusal = poisoned_error(node);
    finish(std::move(write.waiting), std::move(write.refusal));
}

void OsDisk::fail(FileWrite& write) {
    // Begins a new epoch when the callback runs, or is destroyed.
    class Reported {
    public:
        explicit Reported(std::shared_ptr<FileNode> node) : node_(std::move(node)) {}

        Reported(Reported&&) = default;

        ~Reported() { begin_epoch(); }

        void begin_epoch() {
            if (node_ != nullptr) ++std::exchange(node_, nullptr)->write_epoch;
        }

    private:
        std::shared_ptr<FileNode> node_;
    };

    const bool is_append = write.kind == FileWrite::Kind::append;
    IoError error = io_error(write.failure, write.node->path, is_append ? "append" : "truncate");
    write.waiting.done = [reported = Reported(write.node), done = std::move(write.waiting.done)](
                             Expected<void, IoError> result) mutable {
        reported.begin_epoch();
        done(std::move(result));
    };
    finish(std::move(write.waiting), std::move(error));
}

bool OsDisk::watch_writes() {
    if (!writes_.watch()) return false;
    // Writes for other directories may wait.
    executor_.post_from_outside([this] { executor_.wake_between_tasks(); });
    return true;
}

void OsDisk::sync(const std::shared_ptr<FileNode>& node, Waiting<void> waiting) {
    node->waiting_for_sync.push_back(std::move(waiting));
    if (!node->is_syncing) queue_sync(node);
}

void OsDisk::queue_sync(const std::shared_ptr<FileNode>& node) {
    node->is_syncing = true;
    take_turn(queue_of(*node->lane), [this, node] { begin_sync(node); });
}

void OsDisk::begin_sync(const std::shared_ptr<FileNode>& node) {
    std::vector<Waiting<void>> served;
    served.swap(node->waiting_for_sync);
    std::optional<IoError> refused;
    if (node->is_poisoned) refused = poisoned_error(*node);
    auto descriptor = files_.descriptor(*node);
    if (!refused && !descriptor) refused = descriptor.error();
    if (refused) {
        for (Waiting<void>& waiting : served)
            finish(std::move(waiting), refused);
        node->is_syncing = false;
        return executor_.post([this, &queue = queue_of(*node->lane)] { end_turn(queue); });
    }
    node->is_dirty = false;
    run_job<Expected<int, IoError>>(
        {*node->lane, DiskWork::sync},
        [descriptor = *std::move(descriptor)]() -> Expected<int, IoError> {
            TRY(descriptor->open());
            return ::fdatasync(descriptor->get()) == 0 ? 0 : errno;
        },
        [this, node, served = std::move(served), began = std::chrono::steady_clock::now()](
            Expected<int, IoError> outcome) mutable {
            const std::chrono::nanoseconds taken = std::chrono::steady_clock::now() - began;
            sync_times_.add(Duration::nanoseconds(taken.count()));
            end_sync(node, std::move(served), std::move(outcome));
        });
}

// `outcome` is 0 or the errno of the sync, unless the file could not be opened.
void OsDisk::end_sync(const std::shared_ptr<FileNode>& node,
                      std::vector<Waiting<void>> served,
                      Expected<int, IoError> outcome) {
    node->is_syncing = false;
    std::optional<IoError> error;
    if (!outcome) {
        error = std::move(outcome).error();
    } else if (*outcome != 0) {
        files_.poison(*node);
        error = sync_error(*outcome, node->path);
    } else if (node->is_poisoned) {
        // Linux reports a failure once, and FileTable may have synced the same descriptor.
        error = poisoned_error(*node);
    }
    for (Waiting<void>& waiting : served)
        finish(std::move(waiting), error);
    if (!node->waiting_for_sync.empty()) queue_sync(node);
    end_turn(queue_of(*node->lane));
}

void OsDisk::finish(Waiting<void> waiting, std::optional<IoError> error) {
    finished_.push({.plain = std::move(waiting), .read = {}, .error = std::move(error)});
    schedule_finished();
}

void OsDisk::finish(Waiting<Bytes> waiting, Expected<Bytes, IoError> result) {
    Finished finished{.plain = {}, .read = std::move(waiting), .error = {}};
    if (result) {
        finished.bytes = *std::move(result);
    } else {
        finished.error = std::move(result.error());
    }
    finished_.push(std::move(finished));
    schedule_finished();
}

std::string OsDisk::absolute(const std::string& path) const {
    if (options_.root.empty() || path.starts_with('/')) return path;
    return path.empty() ? options_.root : options_.root + "/" + path;
}

// One log directory can be mounted inside another, so the longest match counts.
DiskLane& OsDisk::lane_of(const std::string& full) const {
    DiskLane* best = &queues_.front().lane;
    for (DiskLane* const lane : options_.lanes) {
        if (lane->contains(full) && lane->directory().size() > best->directory().size())
            best = lane;
    }
    return *best;
}

OsDisk::Queue& OsDisk::queue_of(const DiskLane& lane) {
    return *std::ranges::find(queues_, &lane, [](const Queue& one) { return &one.lane; });
}

void OsDisk::schedule_finished() {
    if (is_finishing_scheduled_) return;
    is_finishing_scheduled_ = true;
    executor_.post([this] { run_finished(); });
}

void OsDisk::run_finished() {
    is_finishing_scheduled_ = false;
    for (std::size_t left = finished_.size(); left > 0 && !executor_.is_stopped(); --left) {
        Finished finished = finished_.pop();
        if (finished.read.done && !finished.read.owner.expired()) {
            auto result = finished.error
                              ? Expected<Bytes, IoError>(Unexpected{*std::move(finished.error)})
                              : Expected<Bytes, IoError>(std::move(finished.bytes));
            executor_.run_under(finished.read.cause,
                                [&] { finished.read.done(std::move(result)); });
        } else if (finished.plain.done && !finished.plain.owner.expired()) {
            auto result = finished.error
                              ? Expected<void, IoError>(Unexpected{*std::move(finished.error)})
                              : Expected<void, IoError>();
            executor_.run_under(finished.plain.cause,
                                [&] { finished.plain.done(std::move(result)); });
        }
    }
}

}  // namespace glasslog::os
