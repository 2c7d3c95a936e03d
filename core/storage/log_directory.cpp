#include "core/storage/log_directory.hpp"

#include "core/base/check.hpp"
#include "core/base/internal_topics.hpp"
#include "core/runtime/gate.hpp"
#include "core/storage/atomic_file.hpp"
#include "core/storage/integrity/report.hpp"
#include "core/storage/integrity/seal.hpp"
#include "core/storage/integrity/small_files.hpp"
#include "core/storage/job.hpp"
#include "core/storage/names.hpp"
#include "core/trace/log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <deque>
#include <set>
#include <utility>

namespace glasslog::storage {

namespace {

constexpr std::string_view node_root = ".";  // as returned by parent_of()
constexpr std::size_t checkpoint_bytes_max = 64U << 20;

// Up to this number of new partitions, syncing each is faster than syncing the file system.
constexpr std::size_t few_partitions = 4;

// Creates the folder, then syncs its parent and, for a relative path, every folder up to the node's
// root. Folders above an absolute path were created by an administrator.
std::vector<DiskOp> make_durably(const std::string& path) {
    std::vector<DiskOp> operations;
    operations.emplace_back(MakeDirectory{path});
    std::string parent = parent_of(path);
    operations.emplace_back(SyncDirectory{parent});
    while (!path.starts_with('/') && parent != node_root) {
        parent = parent_of(parent);
        operations.emplace_back(SyncDirectory{parent});
    }
    return operations;
}

// Replaces the syncs of several atomic writes by two syncs of the tree `root`. The renames wait for
// the first, because a power loss could otherwise keep the final name of a file without its
// content.
std::vector<DiskOp> with_shared_syncs(std::vector<DiskOp> writes, const std::string& root) {
    std::vector<DiskOp> operations;
    std::vector<DiskOp> renames;
    for (DiskOp& operation : writes) {
        if (std::holds_alternative<SyncFile>(operation) ||
            std::holds_alternative<SyncDirectory>(operation))
            continue;
        const bool is_rename = std::holds_alternative<RenamePath>(operation);
        (is_rename ? renames : operations).push_back(std::move(operation));
    }
    operations.emplace_back(SyncTree{root});
    for (DiskOp& operation : renames)
        operations.push_back(std::move(operation));
    operations.emplace_back(SyncTree{root});
    return operations;
}

constexpr const char* no_id_remedy = "the metadata decides whether the log is used";

// Segments, indexes and snapshots begin with an offset of 20 digits.
bool is_file_of_partition(const runtime::DirectoryEntry& entry) {
    return entry.name.find_first_not_of("0123456789") == 20 ||
           entry.name.starts_with(partition_metadata_name) ||
           entry.name.starts_with(epoch_file_name) || entry.name.starts_with(seal_file_name);
}

// The unique part of a marked folder begins with 16 zeros, which no random UUID does.
bool is_marked(std::string_view folder) {
    const std::size_t dot = folder.rfind('.');
    return dot != std::string_view::npos && folder.substr(dot).starts_with(".0000000000000000");
}

Bytes bytes_of(const std::string& text) {
    return Bytes::copy_of(as_bytes(text));
}

}  // namespace

std::optional<std::string> ownership_complaint(const MetaProperties& meta,
                                               const OpenDirectory& how) {
    const bool wants_zookeeper = how.format && how.format->is_of_zookeeper_mode;
    if (meta.is_of_zookeeper_mode && how.format && !wants_zookeeper) {
        return "the directory belongs to a cluster with ZooKeeper; first migrate the cluster to "
               "KRaft with Apache Kafka 3.9, or set zookeeper.connect";
    }
    if (wants_zookeeper && !meta.is_of_zookeeper_mode) {
        return "the directory belongs to a KRaft cluster; remove zookeeper.connect, or use another "
               "directory";
    }
    if (how.owner.node_id != no_node && how.owner.node_id != meta.node_id) {
        if (wants_zookeeper) {
            return fmt::format(
                "the directory belongs to broker {0}, but broker.id is {1}; give each broker its "
                "own log.dirs, or set broker.id={0}",
                meta.node_id,
                how.owner.node_id);
        }
        return fmt::format(
            "the directory belongs to node {0}, but node.id is {1}; use another directory, or set "
            "node.id={0}",
            meta.node_id,
            how.owner.node_id);
    }
    if (!how.owner.cluster_id || *how.owner.cluster_id == meta.cluster_id) return std::nullopt;
    if (wants_zookeeper) {
        return fmt::format(
            "the directory belongs to cluster {}, but ZooKeeper has cluster {}; correct "
            "zookeeper.connect, or restore the data of ZooKeeper, or use another directory",
            meta.cluster_id,
            *how.owner.cluster_id);
    }
    return fmt::format(
        "the directory belongs to cluster {}, but this node is configured for cluster {}; use "
        "another directory",
        meta.cluster_id,
        *how.owner.cluster_id);
}

class LogDirectory::State {
public:
    State(const runtime::Runtime& runtime, std::string path);

    void open(OpenDirectory how, runtime::IoDone<OpenedDirectory> done);
    void create_partition(const PartitionName& name,
                          const Uuid& topic_id,
                          runtime::IoDone<std::string> done);
    void delete_partition(const PartitionName& name, runtime::IoDone<void> done);
    void mark_stray(const PartitionName& name, runtime::IoDone<void> done);
    void unmark(const std::string& folder);
    void remove_later(const std::string& folder);
    void create_copy(const std::string& folder, runtime::IoDone<void> done);
    void discard_copy(const std::string& folder, runtime::IoDone<void> done);
    void end_adoption();
    void close_clean(BrokerEpoch epoch, runtime::IoDone<void> done);

    void set_file_delete_delay(Duration delay) {
        if (std::exchange(file_delete_delay_, delay) != delay) arm_remover();
    }

    std::string in(std::string_view name) const { return path_ + "/" + std::string(name); }

    SmallFiles& small_files() { return small_files_; }

    const std::string path_;
    std::set<PartitionName> still_listed_;  // their folders are about to be marked
    MarkedFolders marked_;

private:
    struct Opening {
        OpenDirectory how;
        runtime::IoDone<OpenedDirectory> done;
        OpenedDirectory result;
        std::vector<runtime::DirectoryEntry> entries;
        std::size_t next_partition = 0;
        bool is_synced = false;
    };

    // The content; empty when the file does not exist.
    using Content = std::optional<Bytes>;

    struct NewPartition {
        std::string folder;
        Uuid topic_id;
        runtime::IoDone<std::string> done;
    };

    // Runs after all jobs that were started before.
    struct Queued {
        Job job;
        runtime::IoDone<void> done;
    };

    void run(Job job, runtime::IoDone<void> done);
    void run_next();
    static std::vector<DiskOp> create_each(const std::vector<NewPartition>& partitions);
    Job create_waiting(std::shared_ptr<std::vector<NewPartition>> created);
    void read_file(const std::string& path, runtime::IoDone<Content> done);
    void list();
    void read_meta();
    void check_meta(const Bytes& content);
    void read_clean_marker();
    void sync_all();
    void read_checkpoints();
    void sort_folders();
    void read_next_topic_id();
    void check_topic_id(const Content& file);
    void take_topic_id(const Content& file, const Uuid& sealed);
    void check_is_partition(const std::string& folder);
    void opened();
    void fail_open(IoError error);
    IoError unusable(std::string_view file, std::string detail) const;
    void remove_folder(const std::string& folder);
    void remove_listed(const std::string& folder, std::vector<runtime::DirectoryEntry> entries);
    void arm_remover();
    Uuid draw_unique();
    std::string draw_path(const PartitionDirectoryName& folder, bool must_mark);
    Job rename_folder(const PartitionName& name, const std::string& to) const;

    runtime::Runtime runtime_;
    Duration file_delete_delay_;
    std::unique_ptr<runtime::DirectoryLock> lock_;
    std::optional<Opening> opening_;
    JobRunner runner_;
    std::deque<Queued> queue_;
    std::vector<NewPartition> to_create_;
    SmallFiles small_files_;

    struct Removal {
        Instant deleted_at;
        std::string folder;
    };

    std::deque<Removal> to_remove_;
    runtime::Timer remove_timer_;
    runtime::Gate gate_;
};

LogDirectory::State::State(const runtime::Runtime& runtime, std::string path)
    : path_(std::move(path)),
      runtime_(runtime),
      runner_(runtime.executor, runtime.disk),
      small_files_(runtime, path_) {}

// `done` may destroy this object: it runs last.
void LogDirectory::State::run(Job job, runtime::IoDone<void> done) {
    queue_.push_back({std::move(job), std::move(done)});
    if (!runner_.is_running()) run_next();
}

void LogDirectory::State::run_next() {
    if (queue_.empty()) return;
    Queued next = std::move(queue_.front());
    queue_.pop_front();
    runner_.run(std::move(next.job),
                [this, done = std::move(next.done)](Expected<void, IoError> outcome) mutable {
                    run_next();
                    done(std::move(outcome));
                });
}

void LogDirectory::State::read_file(const std::string& path, runtime::IoDone<Content> done) {
    const auto content = std::make_shared<std::vector<std::uint8_t>>();
    run(read_whole({path, checkpoint_bytes_max}, content),
        [content, done = std::move(done)](Expected<void, IoError> outcome) mutable {
            if (outcome) return done(Content(Bytes::from(std::move(*content))));
            if (outcome.error().code == IoCode::not_found) return done(Content());
            done(Unexpected{outcome.error()});
        });
}

IoError LogDirectory::State::unusable(std::string_view file, std::string detail) const {
    return {.code = IoCode::failed,
            .subject = in(file),
            .errno_value = 0,
            .detail = std::move(detail)};
}

void LogDirectory::State::fail_open(IoError error) {
    Opening opening = *std::exchange(opening_, std::nullopt);
    lock_.reset();
    opening.done(Unexpected{std::move(error)});
}

void LogDirectory::State::open(OpenDirectory how, runtime::IoDone<OpenedDirectory> done) {
    CHECK(!opening_);
    file_delete_delay_ = how.file_delete_delay;
    opening_ = Opening{};
    opening_->how = std::move(how);
    opening_->done = std::move(done);
    run(run_in_order(make_durably(path_)), [this](Expected<void, IoError> made) {
        if (!made) return fail_open(made.error());
        runtime_.disk.lock(
            in(".lock"),
            gate_.wrap([this](Expected<std::unique_ptr<runtime::DirectoryLock>, IoError> lock) {
                if (!lock) return fail_open(lock.error());
                lock_ = std::move(*lock);
                list();
            }));
    });
}

void LogDirectory::State::list() {
    runtime_.disk.list(
        path_,
        gate_.wrap([this](Expected<std::vector<runtime::DirectoryEntry>, IoError> entries) {
            if (!entries) return fail_open(entries.error());
            opening_->entries = std::move(*entries);
            read_meta();
        }));
}

void LogDirectory::State::read_meta() {
    auto read = [this](Expected<Content, IoError> content) {
        if (!content) return fail_open(content.error());
        if (content->has_value()) return check_meta(**content);
        if (const auto& format = opening_->how.format)
            return check_meta(bytes_of(encode_meta_properties(*format)));
        if (has_entry_named(opening_->entries, fmt::format("{}{}", meta_file_name, copy_suffix)))
            return fail_open(unusable(meta_file_name,
                                      "it is missing, and its checked copy cannot replace it; "
                                      "restore it from a backup, or replace the node"));
        fail_open(unusable(meta_file_name,
                           "the directory is not formatted; run glasslog storage format "
                           "--config FILE --cluster-id ID"));
    };
    small_files_.read_meta(opening_->entries, opening_->how.writers, read);
}

// A directory of another node or cluster is refused. If two disks were mixed up, this node would
// serve the other's logs as its own, and count as in sync without having its committed records.
void LogDirectory::State::check_meta(const Bytes& content) {
    const auto meta = decode_meta_properties(content.view());
    if (!meta) return fail_open(unusable(meta_file_name, meta.error().text()));
    if (const auto complaint = ownership_complaint(*meta, opening_->how))
        return fail_open(unusable(meta_file_name, *complaint));
    opening_->result.meta = *meta;
    small_files_.keep_meta(content, [this](Expected<void, IoError> kept) {
        if (!kept) return fail_open(kept.error());
        read_clean_marker();
    });
}

void LogDirectory::State::read_clean_marker() {
    small_files_.take_clean_marker([this](Expected<std::optional<BrokerEpoch>, IoError> epoch) {
        if (!epoch) return fail_open(epoch.error());
        opening_->result.clean_shutdown = *epoch;
        epoch->has_value() ? read_checkpoints() : sync_all();
    });
}

// A process that was killed may have created folders and files without syncing them. This process
// finds them and would never sync their names, so a power loss could take a whole partition with
// its synced records. If a sync of that process has failed, Linux reports the error once again
// here; recovery removes what was lost.
void LogDirectory::State::sync_all() {
    run(run_in_order({SyncTree{path_}}), [this](const Expected<void, IoError>& first) {
        // After an error, each log syncs its own files, which shows whose error it was.
        opening_->is_synced = first.has_value();
        if (first) return read_checkpoints();
        run(run_in_order({SyncTree{path_}}), [this](const Expected<void, IoError>& second) {
            if (!second) return fail_open(second.error());
            read_checkpoints();
        });
    });
}

void LogDirectory::State::read_checkpoints() {
    small_files_.read_checkpoints([this](Expected<SmallFiles::Checkpoints, IoError> all) {
        if (!all) return fail_open(all.error());
        opening_->result.checkpoints = std::move(*all);
        opening_->result.is_foreign = small_files_.is_foreign();
        opening_->result.had_seals = small_files_.had_seals();
        sort_folders();
    });
}

void LogDirectory::State::sort_folders() {
    for (const runtime::DirectoryEntry& entry : opening_->entries) {
        if (!entry.is_directory) continue;
        auto folder = parse_partition_directory_name(entry.name);
        if (folder && folder->kind != DirectoryKind::partition && is_marked(entry.name))
            marked_.emplace(in(entry.name), *folder);
        if (folder && folder->kind == DirectoryKind::deleted) {
            remove_later(in(entry.name));
        } else if (!folder || folder->kind != DirectoryKind::partition) {
            opening_->result.stray.push_back(in(entry.name));
        } else {
            OpenedDirectory& result = opening_->result;
            result.partitions.push_back(result.partition_in(folder->name, in(entry.name)));
            result.partitions.back().is_synced = opening_->is_synced;
        }
    }
    std::sort(opening_->result.partitions.begin(),
              opening_->result.partitions.end(),
              [](const auto& a, const auto& b) { return a.name < b.name; });
    read_next_topic_id();
}

void LogDirectory::State::read_next_topic_id() {
    if (opening_->next_partition == opening_->result.partitions.size()) return opened();
    const FoundPartition& partition = opening_->result.partitions[opening_->next_partition];
    read_file(fmt::format("{}/{}", partition.path, partition_metadata_name),
              [this](Expected<Content, IoError> content) {
                  if (content) return check_topic_id(*content);
                  if (content.error().code == IoCode::full) return fail_open(content.error());
                  const char* const remedy = "it counts as missing";
                  report_damage(runtime_.trace,
                                content.error().subject,
                                content.error().reason(),
                                remedy);
                  check_topic_id({});
              });
}

// A seal that cannot be read is reported when its log is opened.
void LogDirectory::State::check_topic_id(const Content& file) {
    if (opening_->how.writers == Writers::unchecked) return take_topic_id(file, {});
    const FoundPartition& found = opening_->result.partitions[opening_->next_partition];
    if (file && found.name.topic == metadata_topic)
        return take_topic_id(file, found.is_foreign ? Uuid() : metadata_topic_id);
    read_file(fmt::format("{}/{}", found.path, seal_file_name),
              [this, file](const Expected<Content, IoError>& text) {
                  const auto seal = decode_seal(text && *text ? (*text)->view() : ByteView());
                  take_topic_id(file, seal ? seal->seal.topic_id : Uuid());
              });
}

void LogDirectory::State::take_topic_id(const Content& file, const Uuid& sealed) {
    FoundPartition& found = opening_->result.partitions[opening_->next_partition];
    if (!file && sealed.is_zero() && found.name.topic != metadata_topic)
        return check_is_partition(found.path);
    const TopicIdVerdict verdict = judge_topic_id(file, sealed);
    found.topic_id = verdict.topic_id;
    ++opening_->next_partition;
    if (verdict.damage.empty() || opening_->how.writers == Writers::unchecked)
        return read_next_topic_id();
    const std::string path = fmt::format("{}/{}", found.path, partition_metadata_name);
    const char* const remedy = verdict.topic_id ? "it is restored from the seal" : no_id_remedy;
    report_damage(runtime_.trace, path, verdict.damage, remedy);
    if (!verdict.topic_id) return read_next_topic_id();
    // After an error the seal still has the id, and the next start tries again.
    run(run_in_order(write_atomically(path, bytes_of(encode_partition_metadata(sealed)))),
        [this, path](const Expected<void, IoError>& written) {
            if (written) report_repair(runtime_.trace, path, "it was written again");
            read_next_topic_id();
        });
}

// A folder of the operator, such as backup-2024, can have the name of a partition.
void LogDirectory::State::check_is_partition(const std::string& folder) {
    auto listed = [this, folder](Expected<std::vector<runtime::DirectoryEntry>, IoError> entries) {
        // Glasslog makes the file durable before the first segment, but an old Kafka has none.
        const auto is_segment = [](const runtime::DirectoryEntry& one) {
            return is_file_of_partition(one) && one.name.ends_with(".log");
        };
        if (entries && !opening_->result.is_foreign && std::ranges::any_of(*entries, is_segment)) {
            const std::string path = fmt::format("{}/{}", folder, partition_metadata_name);
            report_damage(runtime_.trace, path, "it is missing", no_id_remedy);
        }
        // If the folder cannot be listed, only its replica fails, when the log is opened.
        if (!entries || entries->empty() || std::ranges::any_of(*entries, is_file_of_partition)) {
            ++opening_->next_partition;
            return read_next_topic_id();
        }
        const std::string text = fmt::format("ignoring {}, which is not a partition", folder);
        trace::log(runtime_.trace, trace::LogLevel::warning, "storage", text);
        opening_->result.stray.push_back(folder);
        std::erase_if(opening_->result.partitions, [&](auto& one) { return one.path == folder; });
        read_next_topic_id();
    };
    runtime_.disk.list(folder, gate_.wrap(std::move(listed)));
}

void LogDirectory::State::opened() {
    Opening opening = *std::exchange(opening_, std::nullopt);
    opening.done(std::move(opening.result));
}

// Partitions that are requested meanwhile are created together, in one job.
void LogDirectory::State::create_partition(const PartitionName& name,
                                           const Uuid& topic_id,
                                           runtime::IoDone<std::string> done) {
    to_create_.push_back({in(partition_directory_name(name)), topic_id, std::move(done)});
    if (to_create_.size() > 1) return;
    const auto created = std::make_shared<std::vector<NewPartition>>();
    run(create_waiting(created), [created](const Expected<void, IoError>& made) {
        for (NewPartition& one : *created) {
            if (made) {
                one.done(std::move(one.folder));
            } else {
                one.done(Unexpected{made.error()});
            }
        }
    });
}

std::vector<DiskOp> LogDirectory::State::create_each(const std::vector<NewPartition>& partitions) {
    std::vector<DiskOp> operations;
    for (const NewPartition& one : partitions) {
        operations.emplace_back(MakeDirectory{one.folder});
        for (DiskOp& operation :
             write_atomically(fmt::format("{}/{}", one.folder, partition_metadata_name),
                              bytes_of(encode_partition_metadata(one.topic_id))))
            operations.push_back(std::move(operation));
    }
    return operations;
}

Job LogDirectory::State::create_waiting(std::shared_ptr<std::vector<NewPartition>> created) {
    return [this, created = std::move(created), job = Job()](Completion completion) mutable {
        if (job) return job(std::move(completion));
        *created = std::exchange(to_create_, {});
        std::vector<DiskOp> operations = create_each(*created);
        if (created->size() <= few_partitions) {
            operations.emplace_back(SyncDirectory{path_});
        } else {
            operations = with_shared_syncs(std::move(operations), path_);
        }
        job = run_in_order(std::move(operations));
        return job(std::move(completion));
    };
}

Uuid LogDirectory::State::draw_unique() {
    return runtime_.random.draw_uuid("storage.deleted", path_);
}

// Returns a new path for a deleted or a stray folder.
std::string LogDirectory::State::draw_path(const PartitionDirectoryName& folder, bool must_mark) {
    Uuid unique = draw_unique();
    if (must_mark) unique.high = 0;
    std::string path =
        in(folder.kind == DirectoryKind::deleted ? deleted_directory_name(folder.name, unique)
                                                 : stray_directory_name(folder.name, unique));
    if (must_mark) marked_.emplace(path, folder);
    return path;
}

// After an error the folder keeps its mark, and the next start retries.
void LogDirectory::State::unmark(const std::string& folder) {
    const auto marked = marked_.extract(folder);
    if (marked.empty()) return;
    const std::string to = draw_path(marked.mapped(), false);
    run(run_in_order({RenamePath{folder, to}, SyncDirectory{path_}}),
        [this, folder, to, kind = marked.mapped().kind](const Expected<void, IoError>& renamed) {
            if (!renamed) return;
            if (kind == DirectoryKind::deleted) return remove_later(to);
            trace::log(runtime_.trace,
                       trace::LogLevel::warning,
                       "storage",
                       fmt::format("renamed stray partition directory {} to {}", folder, to));
        });
}

Job LogDirectory::State::rename_folder(const PartitionName& name, const std::string& to) const {
    std::vector<DiskOp> operations;
    operations.emplace_back(RenamePath{in(partition_directory_name(name)), to, IfMissing::go_on});
    operations.emplace_back(SyncDirectory{path_});
    return run_in_order(std::move(operations));
}

void LogDirectory::State::mark_stray(const PartitionName& name, runtime::IoDone<void> done) {
    const std::string to = draw_path({name, DirectoryKind::stray}, still_listed_.erase(name) > 0);
    trace::log(runtime_.trace,
               trace::LogLevel::warning,
               "storage",
               fmt::format("found stray partition directory {}, whose topic is not in the "
                           "metadata; renamed it to {}; delete it if you do not need its records",
                           partition_directory_name(name),
                           to));
    run(rename_folder(name, to), std::move(done));
}

void LogDirectory::State::delete_partition(const PartitionName& name, runtime::IoDone<void> done) {
    const std::string to = draw_path({name, DirectoryKind::deleted}, still_listed_.erase(name) > 0);
    run(rename_folder(name, to),
        [this, to, done = std::move(done)](Expected<void, IoError> renamed) mutable {
            if (renamed) remove_later(to);
            done(std::move(renamed));
        });
}

void LogDirectory::State::create_copy(const std::string& folder, runtime::IoDone<void> done) {
    run(run_in_order({MakeDirectory{folder}, SyncDirectory{path_}}), std::move(done));
}

void LogDirectory::State::discard_copy(const std::string& folder, runtime::IoDone<void> done) {
    const std::string to = folder.substr(0, folder.rfind('-')) + "-delete";
    run(run_in_order({RenamePath{folder, to, IfMissing::go_on}, SyncDirectory{path_}}),
        [this, to, done = std::move(done)](Expected<void, IoError> renamed) mutable {
            if (renamed) remove_folder(to);
            done(std::move(renamed));
        });
}

void LogDirectory::State::remove_later(const std::string& folder) {
    to_remove_.push_back({runtime_.clock.now(), folder});
    if (to_remove_.size() == 1) arm_remover();
}

void LogDirectory::State::arm_remover() {
    if (to_remove_.empty()) return;
    const Instant due = to_remove_.front().deleted_at + file_delete_delay_;
    remove_timer_ = runtime_.executor.at(due, gate_.wrap([this] {
        const std::string folder = to_remove_.front().folder;
        to_remove_.pop_front();
        remove_folder(folder);
        arm_remover();
    }));
}

// A folder that cannot be removed keeps its "-delete" name; the next start retries.
void LogDirectory::State::remove_folder(const std::string& folder) {
    runtime_.disk.list(
        folder,
        gate_.wrap([this, folder](Expected<std::vector<runtime::DirectoryEntry>, IoError> entries) {
            if (entries) remove_listed(folder, std::move(*entries));
        }));
}

void LogDirectory::State::remove_listed(const std::string& folder,
                                        std::vector<runtime::DirectoryEntry> entries) {
    std::vector<DiskOp> operations;
    for (const runtime::DirectoryEntry& entry : entries)
        operations.emplace_back(RemovePath{folder + "/" + entry.name, IfMissing::go_on});
    if (!marked_.contains(folder)) operations.emplace_back(RemovePath{folder, IfMissing::go_on});
    run(run_in_order(std::move(operations)),
        [this, folder](const Expected<void, IoError>& removed) {
            if (removed) return;
            trace::log(runtime_.trace,
                       trace::LogLevel::warning,
                       "storage",
                       fmt::format("cannot remove the directory of deleted partition {}: {}; "
                                   "retrying at the next start",
                                   folder,
                                   removed.error().text()));
        });
}

// After an error, the next start ends the adoption.
void LogDirectory::State::end_adoption() {
    std::vector<DiskOp> operations = small_files_.end_adoption();
    if (operations.empty()) return;
    run(run_in_order(std::move(operations)), [](const Expected<void, IoError>&) {});
}

// The lock is released last. Otherwise another process could begin to write, and this marker would
// declare its unsynced logs clean. The test `StaysLockedWhileItWritesTheCleanShutdownMarker` checks
// it.
void LogDirectory::State::close_clean(BrokerEpoch epoch, runtime::IoDone<void> done) {
    remove_timer_.cancel();
    run(run_in_order(write_pair(in(clean_file_name), bytes_of(encode_clean_shutdown(epoch)))),
        [this, done = std::move(done)](Expected<void, IoError> written) mutable {
            lock_.reset();
            done(std::move(written));
        });
}

LogDirectory::LogDirectory(const runtime::Runtime& runtime, std::string path)
    : state_(std::make_unique<State>(runtime, std::move(path))) {}

LogDirectory::~LogDirectory() = default;

void LogDirectory::open(OpenDirectory how, runtime::IoDone<OpenedDirectory> done) {
    state_->open(std::move(how), std::move(done));
}

void LogDirectory::create_partition(const PartitionName& name,
                                    const Uuid& topic_id,
                                    runtime::IoDone<std::string> done) {
    state_->create_partition(name, topic_id, std::move(done));
}

void LogDirectory::delete_partition(const PartitionName& name, runtime::IoDone<void> done) {
    state_->delete_partition(name, std::move(done));
}

void LogDirectory::remove_later(const std::string& folder) {
    state_->remove_later(folder);
}

void LogDirectory::create_copy(const std::string& folder, runtime::IoDone<void> done) {
    state_->create_copy(folder, std::move(done));
}

void LogDirectory::discard_copy(const std::string& folder, runtime::IoDone<void> done) {
    state_->discard_copy(folder, std::move(done));
}

void LogDirectory::set_file_delete_delay(Duration delay) {
    state_->set_file_delete_delay(delay);
}

void LogDirectory::mark_stray(const PartitionName& name, runtime::IoDone<void> done) {
    state_->mark_stray(name, std::move(done));
}

void LogDirectory::note_still_listed(const PartitionName& name) {
    state_->still_listed_.insert(name);
}

const MarkedFolders& LogDirectory::marked_folders() const {
    return state_->marked_;
}

void LogDirectory::unmark(const std::string& folder) {
    state_->unmark(folder);
}

void LogDirectory::write_checkpoint(CheckpointKind kind,
                                    const OffsetCheckpoint& offsets,
                                    runtime::IoDone<void> done) {
    state_->small_files().write_checkpoint(kind, offsets, std::move(done));
}

void LogDirectory::list_new_partition(const PartitionName& name, runtime::IoDone<void> done) {
    state_->small_files().list_new_partition(name, std::move(done));
}

std::size_t LogDirectory::new_partition_count() const {
    return state_->small_files().new_partition_count();
}

void LogDirectory::end_adoption() {
    state_->end_adoption();
}

void LogDirectory::close_clean(BrokerEpoch epoch, runtime::IoDone<void> done) {
    state_->close_clean(epoch, std::move(done));
}

const std::string& LogDirectory::path() const {
    return state_->path_;
}

std::string LogDirectory::partition_path(const PartitionName& name) const {
    return state_->in(partition_directory_name(name));
}

}  // namespace glasslog::storage
