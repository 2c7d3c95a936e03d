#include "core/raft/driver/snapshot_store.hpp"

#include "core/storage/atomic_file.hpp"
#include "core/storage/integrity/report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::raft {

namespace {

using storage::DiskOp;
using storage::IfMissing;

constexpr storage::FileSlot slot{0};

IoError broken(const std::string& path, const std::string& why) {
    return {.code = IoCode::failed, .subject = path, .detail = why};
}

// Operations that append `bytes` to the file. position 0: creates the file.
std::vector<DiskOp> append_to(const std::string& path, std::int64_t position, Payload bytes) {
    std::vector<DiskOp> operations;
    if (position == 0) operations.emplace_back(storage::RemovePath{path, IfMissing::go_on});
    operations.emplace_back(
        storage::OpenFile{slot,
                          path,
                          position == 0 ? runtime::OpenMode::create : runtime::OpenMode::append,
                          IfMissing::fail});
    operations.emplace_back(storage::AppendFile{slot, std::move(bytes)});
    return operations;
}

storage::Job read_range(const std::string& path,
                        const SnapshotStore::Wanted& wanted,
                        std::shared_ptr<SnapshotStore::Range> range) {
    enum class At : std::uint8_t { begin, opened, read, closed };
    return [path, wanted, range = std::move(range), at = At::begin](
               const storage::Completion& completion) mutable -> storage::Step {
        if (completion.error) return storage::Finished{completion.error};
        switch (std::exchange(at, static_cast<At>(static_cast<int>(at) + 1))) {
            case At::begin:
                return storage::OpenFile{slot, path, runtime::OpenMode::read, IfMissing::fail};
            case At::opened:
                range->size = static_cast<std::int64_t>(completion.size);
                if (wanted.position < 0 || wanted.position >= range->size) {
                    range->error = protocol::WireError::position_out_of_range;
                    at = At::closed;
                    return storage::CloseFile{slot};
                }
                return storage::ReadFile{slot,
                                         static_cast<std::uint64_t>(wanted.position),
                                         wanted.bytes_max};
            case At::read:
                range->bytes = completion.bytes;
                return storage::CloseFile{slot};
            case At::closed:
                return storage::Finished{};
        }
        UNREACHABLE();
    };
}

}  // namespace

SnapshotStore::SnapshotStore(const runtime::Runtime& runtime,
                             std::string directory,
                             SnapshotLimits limits)
    : runtime_(runtime),
      directory_(std::move(directory)),
      limits_(limits),
      runner_(runtime.executor, runtime.disk) {}

std::string SnapshotStore::path_of(const SnapshotId& id, SnapshotFileKind kind) const {
    return fmt::format("{}/{}", directory_, snapshot_file_name({id, kind}));
}

void SnapshotStore::run(storage::Job job, runtime::IoDone<void> done) {
    queue_.push_back({std::move(job), std::move(done)});
    if (queue_.size() == 1) run_next();
}

void SnapshotStore::run_next() {
    runner_.run(std::move(queue_.front().job), gate_.wrap([this](Expected<void, IoError> outcome) {
        runtime::IoDone<void> done = std::move(queue_.front().done);
        queue_.pop_front();
        // A new task, because a job must not start inside the callback of another.
        if (!queue_.empty()) {
            runtime_.executor.post(gate_.wrap([this] { run_next(); }));
        }
        done(std::move(outcome));
    }));
}

void SnapshotStore::open(runtime::IoDone<std::vector<SnapshotId>> done) {
    runtime_.disk.list(
        directory_,
        gate_.wrap([this, done = std::move(done)](
                       Expected<std::vector<runtime::DirectoryEntry>, IoError> listed) mutable {
            if (!listed) return done(Unexpected{std::move(listed).error()});
            std::vector<DiskOp> removals;
            for (const runtime::DirectoryEntry& entry : *listed) {
                const auto name = parse_snapshot_file_name(entry.name);
                if (!name) continue;
                if (name->kind == SnapshotFileKind::whole) {
                    add(name->id);
                } else {
                    removals.emplace_back(
                        storage::RemovePath{directory_ + "/" + entry.name, IfMissing::go_on});
                }
            }
            if (removals.empty()) return done(all_);
            run(storage::run_in_order(std::move(removals)),
                [this, done = std::move(done)](Expected<void, IoError> removed) mutable {
                    if (!removed) return done(Unexpected{std::move(removed).error()});
                    done(all_);
                });
        }));
}

void SnapshotStore::add(SnapshotId id) {
    const auto at = std::lower_bound(all_.begin(), all_.end(), id);
    if (at == all_.end() || *at != id) all_.insert(at, id);
}

// The content must be synced before this call, and the directory is synced after the rename. Only
// then may the log below the snapshot be deleted. Otherwise a power loss could leave a truncated
// file under the final name, or no file, when the records that it replaces are already gone.
// `MetadataLog::advance_start` asserts it.
void SnapshotStore::rename_to_final(SnapshotSum file, runtime::IoDone<void> done) {
    const SnapshotId id = file.id;
    std::vector<DiskOp> operations;
    operations.emplace_back(
        storage::RenamePath{path_of(id, SnapshotFileKind::partial), path_of(id), IfMissing::fail});
    operations.emplace_back(storage::SyncDirectory{directory_});
    run(storage::run_in_order(std::move(operations)),
        [this, file, done = std::move(done)](Expected<void, IoError> renamed) mutable {
            if (!renamed) return done(std::move(renamed));
            add(file.id);
            expect(file);
            while (!damaged_.empty() && *damaged_.begin() <= file.id) {
                const std::string path = path_of(damaged_.extract(damaged_.begin()).value());
                storage::report_repair(runtime_.trace, path, "a new snapshot has replaced it");
            }
            done({});
        });
}

void SnapshotStore::write(SnapshotId id,
                          const Snapshot& content,
                          runtime::IoDone<std::int64_t> done) {
    Payload bytes;
    const SnapshotWriting how{.epoch = id.epoch,
                              .written_at = runtime_.clock.wall().milliseconds()};
    for (Bytes& batch : encode_snapshot(content, how))
        bytes.append(std::move(batch));
    const auto size = static_cast<std::int64_t>(bytes.size());
    const Bytes whole = bytes.flatten();
    const SnapshotSum file{id, storage::sum_of(whole.view())};
    std::vector<DiskOp> operations =
        append_to(path_of(id, SnapshotFileKind::partial), 0, Payload(whole));
    operations.emplace_back(storage::SyncFile{slot});
    operations.emplace_back(storage::CloseFile{slot});
    run(storage::run_in_order(std::move(operations)),
        [this, file, size, done = std::move(done)](Expected<void, IoError> written) mutable {
            if (!written) return done(Unexpected{std::move(written).error()});
            rename_to_final(file,
                            [size, done = std::move(done)](Expected<void, IoError> named) mutable {
                                if (!named) return done(Unexpected{std::move(named).error()});
                                done(size);
                            });
        });
}

void SnapshotStore::receive(Piece piece, runtime::IoDone<void> done) {
    const std::string path = path_of(piece.id, SnapshotFileKind::partial);
    if (piece.position == 0) {
        receiving_ = piece.id;
        received_bytes_ = 0;
    }
    if (piece.id != receiving_ || piece.position != received_bytes_) {
        runtime_.executor.post(gate_.wrap([path, done = std::move(done)]() mutable {
            done(Unexpected{broken(path, "the fetched bytes do not follow the previous ones")});
        }));
        return;
    }
    received_bytes_ += static_cast<std::int64_t>(piece.bytes.size());
    std::vector<DiskOp> operations = append_to(path, piece.position, Payload(piece.bytes));
    operations.emplace_back(storage::CloseFile{slot});
    run(storage::run_in_order(std::move(operations)), std::move(done));
}

// The file is decoded before it gets its final name, because every later start would load it.
void SnapshotStore::accept(SnapshotId id, runtime::IoDone<Snapshot> done) {
    const std::string path = path_of(id, SnapshotFileKind::partial);
    std::vector<DiskOp> operations;
    operations.emplace_back(
        storage::OpenFile{slot, path, runtime::OpenMode::append, IfMissing::fail});
    operations.emplace_back(storage::SyncFile{slot});
    operations.emplace_back(storage::CloseFile{slot});
    auto named = [this, id, done = std::move(done)](Expected<Content, IoError> read) mutable {
        if (!read) return done(Unexpected{std::move(read).error()});
        rename_to_final({id, read->sum},
                        [content = std::move(read->snapshot),
                         done = std::move(done)](Expected<void, IoError> renamed) mutable {
                            if (!renamed) return done(Unexpected{std::move(renamed).error()});
                            done(std::move(content));
                        });
    };
    run(storage::run_in_order(std::move(operations)),
        [this, id, path, named = std::move(named)](Expected<void, IoError> synced) mutable {
            if (!synced) return named(Unexpected{std::move(synced).error()});
            read(path, id.epoch, std::move(named));
        });
}

void SnapshotStore::load(SnapshotId id, runtime::IoDone<Snapshot> done) {
    auto loaded = [this, id, done = std::move(done)](Expected<Content, IoError> content) mutable {
        // A newer snapshot may have removed the file meanwhile.
        const bool is_in_use = std::ranges::binary_search(all_, id);
        if (!content) {
            const IoError& error = content.error();
            const bool is_missing = is_in_use && error.code == IoCode::not_found;
            if (!is_missing && error.code != IoCode::damaged) return done(Unexpected{error});
            return done(Unexpected{note_damage(id, is_missing ? "it is missing" : error.detail)});
        }
        if (is_in_use && sums_.try_emplace(id, content->sum).first->second != content->sum)
            return done(Unexpected{note_damage(id, "it is not the file that was written")});
        done(std::move(content->snapshot));
    };
    read(path_of(id), id.epoch, std::move(loaded));
}

void SnapshotStore::expect(const SnapshotSum& written) {
    if (all_.empty() || all_.back() < written.id) add(written.id);
    if (std::ranges::binary_search(all_, written.id)) sums_[written.id] = written.sum;
}

IoError SnapshotStore::note_damage(SnapshotId id, const std::string& reason) {
    if (!std::ranges::binary_search(all_, id)) {
        // Nothing is left to repair, but the operator must learn that the disk changes files.
        storage::report_damage(runtime_.trace, path_of(id), reason, "it is no longer needed");
    } else if (damaged_.insert(id).second) {
        storage::report_damage(runtime_.trace, path_of(id), reason, "it is not used");
        if (notify_) notify_();
    }
    return {.code = IoCode::damaged, .subject = path_of(id), .detail = reason};
}

std::optional<SnapshotSum> SnapshotStore::newest() const {
    const auto at = all_.empty() ? sums_.end() : sums_.find(all_.back());
    if (at == sums_.end() || damaged_.contains(at->first)) return std::nullopt;
    return SnapshotSum{at->first, at->second};
}

void SnapshotStore::set_damaged_aside(runtime::IoDone<void> done) {
    std::vector<DiskOp> operations;
    for (const SnapshotId id : std::exchange(damaged_, {})) {
        const std::string to =
            fmt::format("{}.{}.aside", path_of(id), runtime_.clock.wall().milliseconds());
        operations.emplace_back(storage::RenamePath{path_of(id), to, IfMissing::go_on});
        std::erase(all_, id);
        sums_.erase(id);
    }
    if (!operations.empty()) operations.emplace_back(storage::SyncDirectory{directory_});
    run(storage::run_in_order(std::move(operations)), std::move(done));
}

void SnapshotStore::read(std::string path, LeaderEpoch epoch, runtime::IoDone<Content> done) {
    auto content = std::make_shared<std::vector<std::uint8_t>>();
    run(storage::read_whole({path, limits_.file_bytes_max}, content),
        [this, path, epoch, content, done = std::move(done)](
            Expected<void, IoError> whole) mutable {
            if (!whole) return done(Unexpected{std::move(whole).error()});
            const Bytes file = Bytes::from(std::move(*content));
            auto snapshot = decode_snapshot(file, epoch, limits_);
            if (snapshot) return done(Content{std::move(*snapshot), storage::sum_of(file.view())});
            done(Unexpected{IoError{.code = IoCode::damaged,
                                    .subject = path,
                                    .detail = snapshot.error().text()}});
        });
}

// Damage that arises during a transfer is found by the receiver, which then starts over.
void SnapshotStore::serve(const Wanted& wanted, UniqueFunction<void(Range)> done) {
    const bool is_damaged = damaged_.contains(wanted.id);
    if (wanted.position != 0 && !is_damaged) return serve_unchecked(wanted, std::move(done));
    auto checked = [this, wanted, done = std::move(done)](bool is_intact) mutable {
        if (is_intact) return serve_unchecked(wanted, std::move(done));
        done({.error = protocol::WireError::snapshot_not_found});
    };
    if (is_damaged) {
        return runtime_.executor.post(
            gate_.wrap([checked = std::move(checked)]() mutable { checked(false); }));
    }
    load(wanted.id,
         [checked = std::move(checked)](const Expected<Snapshot, IoError>& loaded) mutable {
             checked(loaded.has_value());
         });
}

void SnapshotStore::serve_unchecked(const Wanted& wanted, UniqueFunction<void(Range)> done) {
    auto range = std::make_shared<Range>();
    run(read_range(path_of(wanted.id), wanted, range),
        [range, done = std::move(done)](const Expected<void, IoError>& read) mutable {
            if (!read) range->error = protocol::WireError::snapshot_not_found;
            done(std::move(*range));
        });
}

void SnapshotStore::remove_below(Offset end) {
    std::vector<DiskOp> operations;
    std::erase_if(all_, [&](const SnapshotId& id) {
        const bool is_old = id.end < end && id != bootstrap_snapshot;
        if (is_old) operations.emplace_back(storage::RemovePath{path_of(id), IfMissing::go_on});
        if (is_old) sums_.erase(id);
        return is_old;
    });
    if (operations.empty()) return;
    // Files that remain after a crash are removed after the next snapshot.
    run(storage::run_in_order(std::move(operations)), [](const Expected<void, IoError>&) {});
}

}  // namespace glasslog::raft
