#include "core/storage/log_directories.hpp"

#include "core/base/internal_topics.hpp"
#include "core/storage/atomic_file.hpp"
#include "core/storage/names.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

namespace glasslog::storage {

namespace {

// A crash has interrupted the creation of this folder. If a topic was recreated meanwhile, two
// directories can have one. The scenario `two-unfinished-folders` checks it.
bool is_unfinished(const FoundPartition& found) {
    return !found.topic_id && found.recovery_point == Offset(0);
}

}  // namespace

FoundPartition OpenedDirectory::partition_in(const PartitionName& name, std::string path) const {
    const auto at = [&](CheckpointKind kind) -> std::optional<Offset> {
        const OffsetCheckpoint& offsets = checkpoints[static_cast<std::size_t>(kind)];
        const auto found = offsets.find(name);
        return found == offsets.end() ? std::nullopt : std::optional(found->second);
    };
    return {.name = name,
            .path = std::move(path),
            .topic_id = std::nullopt,
            .recovery_point = at(CheckpointKind::recovery_point).value_or(Offset(0)),
            .log_start = at(CheckpointKind::log_start).value_or(Offset(0)),
            .high_watermark = at(CheckpointKind::high_watermark),
            .clean_end = at(CheckpointKind::clean_end).value_or(Offset(0)),
            .is_foreign = is_foreign,
            .had_seal = had_seals};
}

LogDirectories::LogDirectories(const runtime::Runtime& runtime,
                               const std::vector<std::string>& paths)
    : runtime_(runtime), runner_(runtime.executor, runtime.disk) {
    for (const std::string& path : paths)
        directories_.push_back(std::make_unique<LogDirectory>(runtime, path));
}

void LogDirectories::open(OpenDirectory how, runtime::IoDone<OpenedDirectory> done) {
    how_ = std::move(how);
    done_ = std::move(done);
    if (how_.format && size() > 1) return find_formatted(0);
    open_next();
}

// The first directory is formatted first. If only a later one is formatted, its disk is missing,
// and formatting its mount point would found another cluster.
void LogDirectories::find_formatted(std::size_t index) {
    if (index == size()) return open_next();
    const auto is_meta = [](const runtime::DirectoryEntry& one) {
        return one.name.starts_with(meta_file_name);
    };
    auto listed = [this, index, is_meta](
                      const Expected<std::vector<runtime::DirectoryEntry>, IoError>& entries) {
        if (!entries || std::ranges::none_of(*entries, is_meta)) return find_formatted(index + 1);
        if (index == 0) return open_next();
        fail(at(0).path(),
             fmt::format(
                 "it should have the metadata log of the node that has used {}, but it is not "
                 "formatted; mount its disk, or correct metadata.log.dir or the order of log.dirs",
                 at(index).path()));
    };
    runtime_.disk.list(at(index).path(), gate_.wrap(std::move(listed)));
}

void LogDirectories::fail(const std::string& subject, std::string detail) {
    std::exchange(done_, {})(Unexpected{IoError{IoCode::failed, subject, 0, std::move(detail)}});
}

void LogDirectories::open_next() {
    at(opened_.size()).open(how_, [this](Expected<OpenedDirectory, IoError> opened) {
        if (opened) return take(std::move(*opened));
        if (opened_.empty()) return std::exchange(done_, {})(std::move(opened));
        IoError& error = opened.error();
        // A new node has nothing to serve, and its error is more likely one of the configuration.
        const bool is_of_disk = error.code == IoCode::failed && error.errno_value != 0;
        if (is_of_disk && !opened_.front().partitions.empty()) return skip(std::move(error));
        error.detail += "; or remove this directory from log.dirs";
        std::exchange(done_, {})(std::move(opened));
    });
}

void LogDirectories::skip(IoError error) {
    failures_.emplace(opened_.size(), std::move(error));
    opened_.emplace_back().meta.directory_id = unknown_directory;
    opened_.size() == size() ? resolve_copies() : open_next();
}

void LogDirectories::take(OpenedDirectory opened) {
    const std::string& path = at(opened_.size()).path();
    for (std::size_t i = 0; i < opened_.size(); ++i) {
        const Uuid& id = opened.meta.directory_id;
        if (!id.is_zero() && id != opened_[i].meta.directory_id) continue;
        return fail(path,
                    fmt::format("its directory.id is missing, or is that of {}; write an id from "
                                "glasslog storage random-uuid into its meta.properties",
                                at(i).path()));
    }
    opened_.push_back(std::move(opened));
    if (opened_.size() == size()) return resolve_copies();
    const OpenedDirectory& first = opened_.front();
    how_.owner.cluster_id = first.meta.cluster_id;
    // A node that has data formats no further directory. An empty one may be a disk that is not
    // mounted, whose replicas would start again without their records. The test
    // `DoesNotFormatAnEmptyDirectoryBesideOneWithPartitions` checks it.
    if (!first.partitions.empty()) how_.format.reset();
    if (how_.format) {
        how_.format->cluster_id = first.meta.cluster_id;
        how_.format->directory_id = runtime_.random.draw_uuid("uuid", "directory");
    }
    open_next();
}

runtime::IoDone<void> LogDirectories::then_resolve() {
    return gate_.wrap([this](const Expected<void, IoError>& outcome) {
        if (!outcome) return std::exchange(done_, {})(Unexpected{outcome.error()});
        resolve_copies();
    });
}

// Each call resolves one folder `…-future`.
void LogDirectories::resolve_copies() {
    for (std::size_t index = 0; index < size(); ++index) {
        for (const std::string& path : opened_[index].stray) {
            const auto copy = parse_partition_directory_name(path.substr(path.rfind('/') + 1));
            if (!copy || copy->kind != DirectoryKind::future) continue;
            const std::string folder = path;
            std::erase(opened_[index].stray, folder);
            return promote(index, folder, copy->name);
        }
    }
    merge();
}

// A complete copy replaces an original that was already renamed. Every other one is discarded:
// while the original has its name, it may have records that the copy lacks. The test
// `NoAcknowledgedRecordIsLostByAPowerLossAtAnyBoundary` checks both cases.
void LogDirectories::promote(std::size_t index,
                             const std::string& folder,
                             const PartitionName& name) {
    const auto text = std::make_shared<std::vector<std::uint8_t>>();
    auto decide = [this, index, folder, name, text](const Expected<void, IoError>& read) {
        if (!read && read.error().code != IoCode::not_found) return then_resolve()(read);
        const auto topic_id = decode_partition_metadata(*text);
        bool is_needed = topic_id.has_value();
        for (std::size_t i = 0; i < size() && is_needed; ++i) {
            is_needed = std::ranges::none_of(opened_[i].partitions, [&](const auto& one) {
                return one.name == name &&
                       (i == index || one.topic_id.value_or(*topic_id) == *topic_id);
            });
        }
        if (!is_needed) {
            opened_[index].interrupted_moves[name] = index;
            return at(index).discard_copy(folder, then_resolve());
        }
        // The original can be in a failed directory, so a later start decides.
        if (!failures_.empty()) return then_resolve()({});
        OpenedDirectory& opened = opened_[index];
        const std::string path = at(index).partition_path(name);
        opened.partitions.push_back(opened.partition_in(name, path));
        opened.partitions.back().topic_id = *topic_id;
        opened.partitions.back().is_foreign = true;  // a copy gets its seal when it is opened
        opened.partitions.back().had_seal = false;
        // The move was interrupted, so nobody has closed this log. It is recovered as after a
        // crash.
        opened.clean_shutdown.reset();
        runner_.run(run_in_order({RenamePath{folder, path}, SyncDirectory{at(index).path()}}),
                    then_resolve());
    };
    runner_.run(
        read_whole({fmt::format("{}/{}", folder, partition_metadata_name), chunk_bytes_max}, text),
        decide);
}

// Two folders can have the same name if one belongs to a topic that was deleted. If the topic is
// the same, nothing shows which one is outdated, and choosing it would lose acknowledged records.
// So the broker does not start. The test `RefusesAPartitionThatIsInTwoDirectories` checks it.
void LogDirectories::merge() {
    const char* const duplicate_text =
        " is the same partition; move the outdated one of the two folders out of log.dirs";
    OpenedDirectory all;
    all.meta = opened_.front().meta;
    all.clean_shutdown = opened_.front().clean_shutdown;
    all.is_foreign = opened_.front().is_foreign;
    all.failures = failures_;
    std::multimap<PartitionName, FoundPartition> sorted;
    for (std::size_t index = 0; index < size(); ++index) {
        const OpenedDirectory& one = opened_[index];
        // The shutdown was clean only if all directories have the same marker. A disk that was
        // replaced or restored has another one or none, and the controller must learn that its
        // replicas may lack records before it elects one.
        if (one.clean_shutdown != all.clean_shutdown) all.clean_shutdown.reset();
        all.interrupted_moves.insert(one.interrupted_moves.begin(), one.interrupted_moves.end());
        for (std::size_t kind = 0; kind < checkpoint_kind_count; ++kind)
            all.checkpoints[kind].insert(one.checkpoints[kind].begin(),
                                         one.checkpoints[kind].end());
        for (const FoundPartition& found : one.partitions) {
            const auto [first, end] = sorted.equal_range(found.name);
            const auto same = std::find_if(first, end, [&](const auto& other) {
                const bool are_unfinished = is_unfinished(other.second) && is_unfinished(found);
                return other.second.topic_id == found.topic_id && !are_unfinished;
            });
            if (same != end) return fail(found.path, same->second.path + duplicate_text);
            if (index > 0 && found.name.topic == metadata_topic)
                return fail(found.path,
                            "the metadata log must be in metadata.log.dir, or else in the first of "
                            "log.dirs; move it there with its meta.properties");
            sorted.emplace(found.name, found)->second.directory = index;
        }
    }
    // These lines are of folders that were given up, not lost (LogDirectory::note_still_listed).
    auto& listed = all.checkpoints[static_cast<std::size_t>(CheckpointKind::recovery_point)];
    for (const auto& directory : directories_) {
        for (const auto& [path, folder] : directory->marked_folders())
            std::erase_if(listed, [&name = folder.name](const auto& line) {
                // The name of such a folder has only the beginning of a long topic.
                return deleted_directory_name(line.first, {}) == deleted_directory_name(name, {});
            });
    }
    for (auto& [name, found] : sorted)
        all.partitions.push_back(std::move(found));
    std::exchange(done_, {})(std::move(all));
}

void LogDirectories::close_clean(BrokerEpoch epoch, runtime::IoDone<void> done, std::size_t from) {
    auto next =
        [this, epoch, from, done = std::move(done)](Expected<void, IoError> closed) mutable {
            if (!closed || from + 1 == size()) return done(std::move(closed));
            close_clean(epoch, std::move(done), from + 1);
        };
    // If the disk has returned meanwhile, a marker would vouch for logs that nobody has recovered.
    if (failures_.contains(from)) return next(Unexpected{failures_.at(from)});
    at(from).close_clean(epoch, std::move(next));
}

void LogDirectories::end_adoption() {
    for (std::size_t index = 0; index < size(); ++index) {
        if (!failures_.contains(index)) at(index).end_adoption();
    }
}

void LogDirectories::set_file_delete_delay(Duration delay) {
    for (const auto& directory : directories_)
        directory->set_file_delete_delay(delay);
}

}  // namespace glasslog::storage
