#include "sim/world/disk/sim_disk.hpp"

#include "core/base/check.hpp"
#include "core/trace/kinds.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

// The macros of <cerrno> have other values in WebAssembly.
constexpr int linux_eio = 5;
constexpr int linux_ebadf = 9;
constexpr int linux_emfile = 24;

}  // namespace

// --- the process's side -------------------------------------------------------------------------

class DiskDrive::OpenFile final : public runtime::File {
public:
    OpenFile(DiskDrive& drive, Handle handle, std::string path, runtime::OpenMode mode)
        : drive_(drive), handle_(handle), path_(std::move(path)), mode_(mode) {
        drive_.handles_.insert(handle_.number);
        drive_.image_.pin(handle_.inode);
        known_cut_bytes_ = state().cut_bytes;
    }

    ~OpenFile() override {
        if (!drive_.engine_.is_alive(handle_.owner)) return;
        drive_.handles_.erase(handle_.number);
        drive_.image_.unpin(handle_.inode);
    }

    void append(Payload payload, runtime::IoDone<void> done) override {
        if (!is_alive()) return;
        if (mode_ == runtime::OpenMode::read) {
            refuse(std::move(done));
            return;
        }
        const std::uint64_t hole = take_hole();
        state().issued_bytes += payload.size();
        state().dirty_bytes += payload.size();
        submit({handle_, std::move(payload), std::nullopt, std::move(done), hole});
    }

    void truncate(std::uint64_t size, runtime::IoDone<void> done) override {
        if (!is_alive()) return;
        if (mode_ == runtime::OpenMode::read) {
            refuse(std::move(done));
            return;
        }
        const std::uint64_t hole = take_hole();
        CHECK(size <= state().issued_bytes, "to {} of {}", size, state().issued_bytes);
        state().issued_bytes = size;
        submit({handle_, {}, size, std::move(done), hole});
    }

    void read_at(std::uint64_t position, std::size_t max, runtime::IoDone<Bytes> done) override {
        if (!is_alive()) return;
        FileState& file = state();
        const Duration time = drive_.service_time(drive_.config_.read, file.read_key);
        drive_.image_.pin(handle_.inode);
        drive_.plan(
            drive_.engine_.now() + time,
            file.lane,
            handle_.owner,
            runtime::DiskWork::read,
            [&drive = drive_, handle = handle_, position, max, done = std::move(done)]() mutable {
                const std::string& path = drive.states_.at(handle.inode).path;
                ActiveFault* const failing = drive.find_failing_read(path);
                if (failing != nullptr) ++failing->effects;
                if (failing != nullptr || drive.find_dead(path) != nullptr) {
                    drive.finish<Bytes>(handle, done, drive.failed(IoCode::failed, path, "read"));
                } else {
                    drive.finish<Bytes>(handle, done, drive.read(handle, position, max));
                }
            });
    }

    void sync(runtime::IoDone<void> done) override {
        if (!is_alive()) return;
        FileState& file = state();
        const std::uint64_t upto = drive_.image_.changes(handle_.inode) + file.pending.size();
        const Instant begin =
            std::max({drive_.engine_.now(), file.writes_done_at, file.syncs_done_at});
        constexpr std::uint64_t second = 1'000'000'000;
        const std::uint64_t transfer =
            std::exchange(file.dirty_bytes, 0) * second / drive_.config_.sync_bytes_per_second;
        const Duration time = drive_.service_time(drive_.config_.sync, file.sync_key) +
                              Duration::nanoseconds(static_cast<std::int64_t>(transfer));
        file.syncs_done_at = drive_.work(begin, time);
        drive_.image_.pin(handle_.inode);
        drive_.plan(file.syncs_done_at,
                    file.lane,
                    handle_.owner,
                    runtime::DiskWork::sync,
                    [&drive = drive_, handle = handle_, upto, done = std::move(done)]() mutable {
                        Expected<void, IoError> result = drive.sync(handle, upto);
                        drive.finish<void>(handle, done, std::move(result));
                    });
    }

    void drop_cache(runtime::IoDone<void> done) override {
        if (!is_alive()) return;
        drive_.image_.pin(handle_.inode);
        drive_.plan(drive_.engine_.now(),
                    state().lane,
                    handle_.owner,
                    runtime::DiskWork::read,
                    [&drive = drive_, handle = handle_, done = std::move(done)]() mutable {
                        drive.image_.drop_cache(handle.inode);
                        drive.finish<void>(handle, done, {});
                    });
    }

    std::uint64_t size() const override {
        if (!is_alive()) return 0;
        const FileState& file = drive_.states_.at(handle_.inode);
        return file.issued_bytes + (file.cut_bytes - known_cut_bytes_);
    }

    const std::string& path() const override { return path_; }

private:
    bool is_alive() const { return drive_.engine_.is_alive(handle_.owner); }

    FileState& state() { return drive_.states_.at(handle_.inode); }

    // Like a real one, the handle writes where it believes the end of the file to be.
    std::uint64_t take_hole() {
        const std::uint64_t hole = state().cut_bytes - known_cut_bytes_;
        known_cut_bytes_ = state().cut_bytes;
        state().issued_bytes += hole;
        return hole;
    }

    // A file that was opened for reading cannot be changed.
    void refuse(runtime::IoDone<void> done) {
        drive_.image_.pin(handle_.inode);
        drive_.plan(
            drive_.engine_.now(),
            state().lane,
            handle_.owner,
            runtime::DiskWork::read,
            [&drive = drive_, handle = handle_, path = path_, done = std::move(done)]() mutable {
                const IoError error{IoCode::failed,
                                    path,
                                    linux_ebadf,
                                    "the file is open for reading only"};
                drive.finish<void>(handle, done, Unexpected{error});
            });
    }

    void submit(Pending pending) {
        FileState& file = state();
        const Instant begin = std::max(drive_.engine_.now(), file.writes_done_at);
        file.writes_done_at = begin + drive_.service_time(drive_.config_.append, file.append_key);
        drive_.requested_bytes_ += pending.payload.size();
        file.pending.push_back(std::move(pending));
        drive_.image_.pin(handle_.inode);
        drive_.plan(file.writes_done_at,
                    file.lane,
                    handle_.owner,
                    runtime::DiskWork::write,
                    [&drive = drive_, inode = handle_.inode] { drive.write_next(inode); });
    }

    DiskDrive& drive_;
    Handle handle_;
    std::string path_;
    runtime::OpenMode mode_;
    std::uint64_t known_cut_bytes_ = 0;
};

class DiskDrive::Lock final : public runtime::DirectoryLock {
public:
    Lock(DiskDrive& drive, Owner owner, std::string path)
        : drive_(drive), owner_(owner), path_(std::move(path)) {}

    ~Lock() override {
        if (drive_.engine_.is_alive(owner_)) drive_.locks_.erase(path_);
    }

private:
    DiskDrive& drive_;
    Owner owner_;
    std::string path_;
};

class DiskDrive::Attached final : public runtime::Disk {
public:
    Attached(DiskDrive& drive, Owner owner) : drive_(drive), owner_(owner) {}

    void open(const std::string& path,
              runtime::OpenMode mode,
              runtime::IoDone<std::unique_ptr<runtime::File>> done) override {
        using Result = Expected<std::unique_ptr<runtime::File>, IoError>;
        plan<std::unique_ptr<runtime::File>>(
            path,
            std::move(done),
            [this, path, mode]() -> std::optional<Result> {
                const bool creates = mode == runtime::OpenMode::create ||
                                     (mode == runtime::OpenMode::create_or_append &&
                                      !drive_.image_.find(path).has_value());
                if (ActiveFault* const none = drive_.find_fault<NoDescriptors>()) {
                    ++none->effects;
                    const IoError error{IoCode::full, path, linux_emfile, "too many open files"};
                    drive_.engine_.emit(drive_.node_,
                                        trace::kinds::DiskFailed{path, "open", error.detail});
                    return Unexpected{error};
                }
                if (creates && !drive_.has_room()) return drive_.failed(IoCode::full, path, "open");
                if (creates && !drive_.pass_boundary()) return std::nullopt;
                drive_.count_effects(drive_.image_.meet_name(path));
                const auto inode = drive_.image_.open(path, mode);
                if (!inode) return Unexpected{inode.error()};
                drive_.open_state(*inode, path);
                const Handle handle{owner_, *inode, ++drive_.last_handle_};
                return Result(std::make_unique<OpenFile>(drive_, handle, path, mode));
            });
    }

    void rename(const std::string& from,
                const std::string& to,
                runtime::IoDone<void> done) override {
        change(from, std::move(done), [from, to](DiskImage& image) {
            return image.rename(from, to);
        });
    }

    void remove(const std::string& path, runtime::IoDone<void> done) override {
        change(path, std::move(done), [path](DiskImage& image) { return image.remove(path); });
    }

    void make_directory(const std::string& path, runtime::IoDone<void> done) override {
        change(path, std::move(done), [this, path](DiskImage& image) -> Expected<void, IoError> {
            if (!image.list(path) && !drive_.has_room())
                return drive_.failed(IoCode::full, path, "make directory");
            return image.make_directory(path);
        });
    }

    void sync_directory(const std::string& path, runtime::IoDone<void> done) override {
        if (!drive_.engine_.is_alive(owner_)) return;
        drive_.plan_name<void>(owner_,
                               path,
                               runtime::DiskWork::sync,
                               std::move(done),
                               [this, path]() -> std::optional<Expected<void, IoError>> {
                                   if (!drive_.pass_boundary()) return std::nullopt;
                                   return drive_.image_.sync_directory(path);
                               });
    }

    void sync_tree(const std::string& path, runtime::IoDone<void> done) override {
        if (!drive_.engine_.is_alive(owner_)) return;
        drive_.plan_name<void>(owner_,
                               path,
                               runtime::DiskWork::sync,
                               std::move(done),
                               [this, path]() -> std::optional<Expected<void, IoError>> {
                                   if (!drive_.pass_boundary()) return std::nullopt;
                                   return sync_tree_now(path);
                               });
    }

    // Like syncfs on Linux, it fails once if a sync of an earlier process has failed.
    Expected<void, IoError> sync_tree_now(const std::string& path) {
        bool has_old_error = false;
        for (auto& [inode, state] : drive_.states_) {
            if (state.poisoned_incarnation == owner_.incarnation) continue;
            has_old_error |= std::exchange(state.poisoned_incarnation, 0U) != 0;
        }
        if (has_old_error) return drive_.failed(IoCode::failed, path, "sync");
        return drive_.image_.sync_tree(path);
    }

    void list(const std::string& path,
              runtime::IoDone<std::vector<runtime::DirectoryEntry>> done) override {
        using Result = Expected<std::vector<runtime::DirectoryEntry>, IoError>;
        plan<std::vector<runtime::DirectoryEntry>>(
            path,
            std::move(done),
            [this, path]() -> std::optional<Result> {
                drive_.count_effects(drive_.image_.meet_name(path));
                return drive_.image_.list(path);
            });
    }

    void modified_at(const std::string& path, runtime::IoDone<WallTime> done) override {
        using Result = Expected<WallTime, IoError>;
        plan<WallTime>(path, std::move(done), [this, path]() -> std::optional<Result> {
            const auto inode = drive_.image_.find(path);
            if (!inode) return Unexpected{IoError{IoCode::not_found, path, 0, {}}};
            return drive_.image_.modified_at(*inode);
        });
    }

    void lock(const std::string& path,
              runtime::IoDone<std::unique_ptr<runtime::DirectoryLock>> done) override {
        using Result = Expected<std::unique_ptr<runtime::DirectoryLock>, IoError>;
        plan<std::unique_ptr<runtime::DirectoryLock>>(
            path,
            std::move(done),
            [this, path]() -> std::optional<Result> {
                if (drive_.locks_.contains(path)) {
                    return Unexpected{
                        IoError{IoCode::exists, path, 0, "another process has the lock"}};
                }
                if (!drive_.image_.find(path) && !drive_.pass_boundary()) return std::nullopt;
                const auto inode = drive_.image_.open(path, runtime::OpenMode::create_or_append);
                if (!inode) return Unexpected{inode.error()};
                drive_.locks_.insert(path);
                return Result(std::make_unique<Lock>(drive_, owner_, path));
            });
    }

    void space(const std::string& path, runtime::IoDone<Space> done) override {
        plan<Space>(path, std::move(done), [this]() -> std::optional<Expected<Space, IoError>> {
            const std::uint64_t total = drive_.config_.capacity_bytes;
            const std::uint64_t room = drive_.room_for(total);
            if (ActiveFault* const full = drive_.find_fault<FullDisk>()) ++full->effects;
            drive_.estimated_full_at_ = drive_.requested_bytes_ + room;
            return Space{total, room};
        });
    }

    runtime::DiskProgress progress(const std::string& /*path*/) const override {
        return drive_.progress_;
    }

    std::optional<Space> estimate_space(const std::string& /*path*/) const override {
        const std::optional<std::uint64_t> full_at = drive_.estimated_full_at_;
        if (!full_at) return std::nullopt;
        return Space{drive_.config_.capacity_bytes,
                     *full_at - std::min(*full_at, drive_.requested_bytes_)};
    }

private:
    template <typename T, typename F>
    void plan(const std::string& path, runtime::IoDone<T> done, F effect) {
        if (!drive_.engine_.is_alive(owner_)) return;
        drive_.plan_name<T>(owner_,
                            path,
                            runtime::DiskWork::name_change,
                            std::move(done),
                            std::move(effect));
    }

    template <typename F>
    void change(const std::string& path, runtime::IoDone<void> done, F effect) {
        using Result = Expected<void, IoError>;
        plan<void>(path,
                   std::move(done),
                   [this, effect = std::move(effect)]() -> std::optional<Result> {
                       if (!drive_.pass_boundary()) return std::nullopt;
                       return effect(drive_.image_);
                   });
    }

    DiskDrive& drive_;
    Owner owner_;
};

// --- the drive ----------------------------------------------------------------------------------

DiskDrive::DiskDrive(Engine& engine, NodeId node, const DiskConfig& config, const NodeClock& clock)
    : engine_(engine),
      node_(node),
      config_(config),
      clock_(clock),
      slots_free_at_(static_cast<std::size_t>(config.slots)) {
    CHECK(config.slots > 0);
    lane_.key = KeyedRandom::key_of("disk", node, "");
}

DiskDrive::~DiskDrive() = default;

std::unique_ptr<runtime::Disk> DiskDrive::attach(Owner owner) {
    return std::make_unique<Attached>(*this, owner);
}

DiskDrive::FileState& DiskDrive::open_state(InodeId inode, const std::string& path) {
    FileState& state = states_[inode];
    if (state.append_key == 0) {
        state.append_key = KeyedRandom::key_of("disk-append", node_, path);
        state.read_key = KeyedRandom::key_of("disk-read", node_, path);
        state.sync_key = KeyedRandom::key_of("disk-sync", node_, path);
        state.lane.key = KeyedRandom::key_of("disk-order", node_, path);
    }
    state.path = path;
    if (state.pending.empty()) state.issued_bytes = image_.size(inode);
    return state;
}

Duration DiskDrive::service_time(const Latency& latency, std::uint64_t key) {
    constexpr Duration slowest = Duration::seconds(24 * 3600);
    Duration time = latency.sample(engine_.random().next(key));
    for (ActiveFault* fault : faults_) {
        const auto* slow = std::get_if<SlowDisk>(&fault->fault);
        if (slow == nullptr) continue;
        const Duration slowed = std::min(time * slow->factor, slowest);
        fault->effects += slowed == time ? 0 : 1;
        time = slowed;
    }
    return time;
}

Instant DiskDrive::work(Instant begin, Duration time) {
    const auto slot = std::ranges::min_element(slots_free_at_);
    *slot = std::max(begin, *slot) + time;
    return *slot;
}

template <typename F>
void DiskDrive::plan(Instant when, Lane& lane, Owner owner, runtime::DiskWork kind, F operation) {
    if (find_fault<SlowDisk>() != nullptr) slow_until_ = std::max(slow_until_, when);
    ++progress_.of(kind).begun;
    auto effect = [this, kind, operation = std::move(operation)]() mutable {
        ++progress_.of(kind).ended;
        operation();
    };
    engine_.plan(when, lane, Owner{}, [this, owner, effect = std::move(effect)]() mutable {
        if (!engine_.is_alive(owner)) return;
        ActiveFault* const stall = find_fault<StallDisk>();
        if (stall != nullptr) ++stall->effects;
        if (stall != nullptr || !held_.empty()) {
            hold(owner, std::move(effect));
        } else {
            effect();
        }
    });
}

void DiskDrive::hold(Owner owner, runtime::Task effect) {
    held_.push_back({owner, engine_.cause(), std::move(effect)});
}

void DiskDrive::run_held() {
    const trace::EventId cause = engine_.cause();
    while (!held_.empty() && find_fault<StallDisk>() == nullptr) {
        Held next = std::move(held_.front());
        held_.pop_front();
        engine_.set_cause(next.cause);
        if (engine_.is_alive(next.owner)) next.effect();
    }
    engine_.set_cause(cause);
}

template <typename T, typename F>
void DiskDrive::plan_name(Owner owner,
                          const std::string& path,
                          runtime::DiskWork kind,
                          runtime::IoDone<T> done,
                          F effect) {
    const Latency& latency = kind == runtime::DiskWork::sync ? config_.sync : config_.name;
    const Duration time = service_time(latency, KeyedRandom::key_of("disk-name", node_, path));
    Lane lane{lane_.key + ++name_operations_, {}, 0, 0};  // operations on names have no order
    plan(work(engine_.now(), time),
         lane,
         owner,
         kind,
         [this, owner, path, done = std::move(done), effect = std::move(effect)]() mutable {
             std::optional<Expected<T, IoError>> result;
             if (find_dead(path) != nullptr) {
                 result = failed(IoCode::failed, path, "name");
             } else {
                 result = effect();
             }
             if (!result) return;
             engine_.enter(owner,
                           engine_.cause(),
                           [done = std::move(done), result = *std::move(result)]() mutable {
                               done(std::move(result));
                           });
         });
}

template <typename T>
void DiskDrive::finish(const Handle& handle,
                       runtime::IoDone<T>& done,
                       Expected<T, IoError> result) {
    if (!engine_.is_alive(handle.owner)) return;  // crashed at this boundary
    image_.unpin(handle.inode);
    if (!handles_.contains(handle.number)) return;
    engine_.enter(handle.owner,
                  engine_.cause(),
                  [this,
                   number = handle.number,
                   done = std::move(done),
                   result = std::move(result)]() mutable {
                      if (handles_.contains(number)) done(std::move(result));
                  });
}

bool DiskDrive::pass_boundary() {
    if (crash_boundary_ == boundaries_) {
        crash_boundary_.reset();
        crash_();
        return false;
    }
    if (strikes_ && strikes_()) return false;
    ++boundaries_;
    return true;
}

void DiskDrive::crash_at(std::uint64_t boundary, runtime::Task crash) {
    crash_boundary_ = boundary;
    crash_ = std::move(crash);
}

template <typename F>
ActiveFault* DiskDrive::find_fault() {
    for (ActiveFault* fault : faults_) {
        if (std::holds_alternative<F>(fault->fault)) return fault;
    }
    return nullptr;
}

Unexpected<IoError> DiskDrive::failed(IoCode code, const std::string& path, const char* operation) {
    ActiveFault* const dead = code == IoCode::failed ? find_dead(path) : nullptr;
    if (dead != nullptr) ++dead->effects;
    const int number = code == IoCode::failed ? linux_eio : 0;
    engine_.emit(node_, trace::kinds::DiskFailed{path, operation, name(code)});
    return Unexpected{IoError{code, path, number, fmt::format("{} (injected fault)", name(code))}};
}

// --- files --------------------------------------------------------------------------------------

void DiskDrive::write_next(InodeId inode) {
    FileState& state = states_.at(inode);
    CHECK(!state.pending.empty());
    const bool fails = find_dead(state.path) != nullptr ||
                       state.poisoned_incarnation == state.pending.front().handle.owner.incarnation;
    if (!fails && !pass_boundary()) return;  // what is pending is resolved by process_died()
    Pending pending = std::move(state.pending.front());
    state.pending.pop_front();
    Expected<void, IoError> result = write(state, pending);
    if (!result && !pending.truncate_to) {
        const std::uint64_t end = image_.size(inode);
        if (state.pending.empty()) state.issued_bytes = end;
    }
    finish<void>(pending.handle, pending.done, std::move(result));
}

Expected<void, IoError> DiskDrive::write(FileState& state, const Pending& pending) {
    const InodeId inode = pending.handle.inode;
    std::optional<IoCode> code;
    if (find_dead(state.path) != nullptr) code = IoCode::failed;
    if (state.poisoned_incarnation == pending.handle.owner.incarnation) code = IoCode::poisoned;
    if (code) {
        image_.append_part(inode, pending.payload, 0);  // counts as a change of no bytes
        return failed(*code, state.path, pending.truncate_to ? "truncate" : "append");
    }
    if (pending.hole_bytes > 0) image_.append_hole(inode, pending.hole_bytes);
    if (pending.truncate_to) {
        const std::uint64_t size = std::min(*pending.truncate_to, image_.size(inode));
        image_.truncate(inode, size, clock_.wall());
        return {};
    }
    const std::uint64_t bytes = pending.payload.size();
    const std::uint64_t room = room_for(bytes);
    if (room < bytes) {
        image_.append_part(inode, pending.payload, room);
        if (ActiveFault* const full = find_fault<FullDisk>()) ++full->effects;
        return failed(IoCode::full, state.path, "append");
    }
    image_.append(inode, pending.payload, clock_.wall());
    return {};
}

// A new file or directory needs a block.
bool DiskDrive::has_room() {
    const bool has = room_for(1) > 0;
    if (ActiveFault* const full = has ? nullptr : find_fault<FullDisk>()) ++full->effects;
    return has;
}

ActiveFault* DiskDrive::find_dead(const std::string& path) {
    for (ActiveFault* fault : faults_) {
        if (std::holds_alternative<DeadDisk>(fault->fault)) return fault;
        const auto* dead = std::get_if<DeadDirectory>(&fault->fault);
        if (dead != nullptr && path.substr(0, path.find('/')) == dead->directory) return fault;
    }
    return nullptr;
}

ActiveFault* DiskDrive::find_failing_read(const std::string& path) {
    for (ActiveFault* fault : faults_) {
        const auto* failing = std::get_if<FailRead>(&fault->fault);
        if (failing != nullptr && path.starts_with(failing->path)) return fault;
    }
    return nullptr;
}

std::uint64_t DiskDrive::room_for(std::uint64_t bytes) {
    std::uint64_t limit = config_.capacity_bytes;
    for (const auto& [id, used] : full_at_)
        limit = std::min(limit, used);
    const std::uint64_t room = limit - std::min(limit, image_.used_bytes());
    return std::min(room, bytes);
}

Bytes DiskDrive::read(const Handle& handle, std::uint64_t position, std::size_t max) {
    count_effects(image_.meet_bytes(handle.inode, position, max));
    return image_.read(handle.inode, position, max);
}

Expected<void, IoError> DiskDrive::sync(const Handle& handle, std::uint64_t upto) {
    FileState& state = states_.at(handle.inode);
    if (find_dead(state.path) != nullptr) {
        image_.fail_sync(handle.inode, upto);
        return failed(IoCode::failed, state.path, "sync");
    }
    if (state.poisoned_incarnation == handle.owner.incarnation) {
        return failed(IoCode::poisoned, state.path, "sync");
    }
    for (ActiveFault* fault : faults_) {
        const auto* fail = std::get_if<FailSync>(&fault->fault);
        if (fail == nullptr || fault->effects > 0 || !state.path.starts_with(fail->path)) continue;
        ++fault->effects;
        state.poisoned_incarnation = handle.owner.incarnation;
        image_.fail_sync(handle.inode, upto);
        return failed(IoCode::failed, state.path, "sync");
    }
    if (!pass_boundary()) return {};  // finish() sees that the owner has died
    image_.sync_upto(handle.inode, upto);
    const auto bytes = static_cast<std::int64_t>(image_.size(handle.inode));
    engine_.emit(node_, trace::kinds::DiskSynced{state.path, bytes});
    return {};
}

}  // namespace glasslog::sim
