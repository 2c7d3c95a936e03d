#include "core/replication/maintenance/directory_host.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace glasslog::replication {

namespace {

// This key has the offsets that the files held at the start. It sorts after every reactor, so
// reported offsets take precedence.
constexpr ReactorId at_start{INT32_MAX};

// Each new partition rewrites the lines of the other new ones.
constexpr std::size_t new_partition_count_max = 128;

}  // namespace

DirectoryHost::DirectoryHost(storage::LogDirectory& directory,
                             const storage::OpenedDirectory& opened,
                             Unlist unlist_everywhere)
    : directory_(directory), unlist_everywhere_(std::move(unlist_everywhere)) {
    const storage::OffsetCheckpoint& listed =
        opened.checkpoints.at(static_cast<std::size_t>(storage::CheckpointKind::recovery_point));
    for (const storage::FoundPartition& found : opened.partitions) {
        Folder& folder = folders_[found.name];
        folder.topic_id = found.topic_id;
        folder.is_complete = found.topic_id.has_value();
        // Until its reactor reports, a partition keeps the offsets of the files. Otherwise the
        // first checkpoint of another reactor would drop its log start, and after a crash its
        // deleted records would come back.
        of(storage::CheckpointKind::log_start)[at_start][found.name] = found.log_start;
        if (found.clean_end > Offset(0))
            of(storage::CheckpointKind::clean_end)[at_start][found.name] = found.clean_end;
        // If a folder whose creation was interrupted got a recovery point now, the next start would
        // take it for one that has lost its files, and a sole replica would serve nothing. The
        // scenario `unfinished-folder-and-a-second-crash` checks it.
        if (folder.is_complete || listed.contains(found.name))
            of(storage::CheckpointKind::recovery_point)[at_start][found.name] =
                found.recovery_point;
        if (!found.high_watermark) continue;
        of(storage::CheckpointKind::high_watermark)[at_start][found.name] = *found.high_watermark;
    }
    for (std::size_t at = 0; at < storage::checkpoint_kind_count; ++at)
        in_files_.at(at).push_back(opened.checkpoints.at(at));
}

void DirectoryHost::keep_listed(const storage::PartitionName& name) {
    constexpr auto kind = storage::CheckpointKind::recovery_point;
    const storage::OffsetCheckpoint& file = in_files_.at(static_cast<std::size_t>(kind)).front();
    if (const auto line = file.find(name); line != file.end()) of(kind)[at_start].insert(*line);
}

void DirectoryHost::keep_all_listed() {
    for (std::size_t kind = 0; kind < storage::checkpoint_kind_count; ++kind) {
        const storage::OffsetCheckpoint& file = in_files_.at(kind).front();
        reported_.at(kind)[at_start].insert(file.begin(), file.end());
    }
}

DirectoryHost::ByReactor& DirectoryHost::of(storage::CheckpointKind kind) {
    return reported_.at(static_cast<std::size_t>(kind));
}

void DirectoryHost::create(const storage::PartitionName& name,
                           const Uuid& topic_id,
                           runtime::IoDone<void> done) {
    if (is_cleaning_) {
        held_.emplace_back([this, name, topic_id, done = std::move(done)]() mutable {
            create(name, topic_id, std::move(done));
        });
        return;
    }
    if (failure_) return done(Unexpected{*failure_});
    // The checkpoint files know a partition only by its name. Suppose that a topic with a log start
    // of 10 is deleted and created again, gets three records, and the broker crashes before the
    // next checkpoint. Recovery would discard all three. So the old lines are removed, durably,
    // before the new folder exists. The test `ANewTopicDoesNotInheritTheLogStartOfADeletedOne`
    // checks it.
    if (!folders_.contains(name) && is_in_files(name)) {
        forget(name);
        held_.emplace_back([this, name, topic_id, done = std::move(done)]() mutable {
            create(name, topic_id, std::move(done));
        });
        is_cleaning_ = true;
        return clean_files(0);
    }
    Folder& folder = folders_[name];
    if (folder.failure) return done(Unexpected{*folder.failure});
    // The folder still belongs to a deleted topic of this name. If the new topic opened it, it
    // would serve the old records, and lose its own when the removal arrives. The test
    // `DeletesTheFolderOfATopicAndANewTopicOfThatNameIsEmpty` checks it.
    if (folder.topic_id && folder.topic_id != topic_id) {
        folder.waiting.push_back({topic_id, std::move(done)});
        return;
    }
    if (folder.is_complete) return done({});
    folder.topic_id = topic_id;
    directory_.create_partition(
        name,
        topic_id,
        gate_.wrap([done = std::move(done)](Expected<std::string, IoError> made) mutable {
            if (made || made.error().code == IoCode::exists) return done({});
            done(Unexpected{std::move(made).error()});
        }));
}

// Writes one file after another, then makes the calls that waited.
void DirectoryHost::clean_files(std::size_t kind) {
    if (kind < storage::checkpoint_kind_count) {
        return write(static_cast<storage::CheckpointKind>(kind),
                     gate_.wrap([this, kind](Expected<void, IoError> written) {
                         if (!written) failure_ = written.error();
                         clean_files(kind + 1);
                     }));
    }
    is_cleaning_ = false;
    for (auto& call : std::exchange(held_, {}))
        call();
    // The lines are still known, so the next creation tries again.
    if (failure_ && failure_->code == IoCode::full) failure_.reset();
}

bool DirectoryHost::is_in_files(const storage::PartitionName& name) const {
    return std::any_of(in_files_.begin(), in_files_.end(), [&](const auto& contents) {
        return std::any_of(contents.begin(), contents.end(), [&](const auto& content) {
            return content.contains(name);
        });
    });
}

void DirectoryHost::remove(const storage::PartitionName& name,
                           const Uuid& topic_id,
                           runtime::IoDone<void> done) {
    if (is_cleaning_) {
        held_.emplace_back([this, name, topic_id, done = std::move(done)]() mutable {
            remove(name, topic_id, std::move(done));
        });
        return;
    }
    // Only the topic that has the folder may delete it. Suppose that a topic is deleted, created
    // and deleted again while the log of the first is still closing. The second deletion would
    // remove the folder under that open log, and the first would later remove that of a third
    // topic. The test `ADeletedTopicDoesNotDeleteTheFolderOfANewOne` checks it.
    const auto folder = folders_.find(name);
    if (folder == folders_.end()) return done({});
    if (folder->second.topic_id != topic_id) {
        cancel_create(folder->second, topic_id);
        return done({});
    }
    give_up_folder(name, &storage::LogDirectory::delete_partition, std::move(done));
}

// A start takes a recovery point without a folder for a replica that was lost, and keeps it from
// being elected. If the line of a deleted topic outlived its folder, that would strike a new topic
// of this name, which may have no other replica to elect. So the line goes first. The log start
// stays until the folder is gone, because after a crash the replica can be in use again. The test
// `NoCheckpointListsAFolderThatWasGivenUp` checks it.
void DirectoryHost::give_up_folder(const storage::PartitionName& name,
                                   Rename rename,
                                   runtime::IoDone<void> done) {
    auto finish = [this, name, done = std::move(done)](Expected<void, IoError> gone) mutable {
        removed(name, gone);
        done(std::move(gone));
    };
    auto unlisted =
        [this, name, rename, finish = std::move(finish)](Expected<void, IoError> outcome) mutable {
            if (!outcome) return finish(std::move(outcome));
            (directory_.*rename)(name, gate_.wrap(std::move(finish)));
        };
    unlist_everywhere_(name, gate_.wrap(std::move(unlisted)));
}

void DirectoryHost::list_new(ReactorId reactor,
                             const storage::PartitionName& name,
                             runtime::IoDone<void> done) {
    constexpr auto kind = storage::CheckpointKind::recovery_point;
    if (directory_.new_partition_count() >= new_partition_count_max) {
        const char* const reason = "too many partitions are new";
        return done(Unexpected{IoError{IoCode::full, directory_.path(), 0, reason}});
    }
    // The line must be in the next write, whichever reactor asks for it. The writes that are
    // running leave it in place, so unlist() must find it after them, too.
    of(kind)[reactor].emplace(name, Offset(0));
    for (storage::OffsetCheckpoint& content : in_files_.at(static_cast<std::size_t>(kind)))
        content.emplace(name, Offset(0));
    directory_.list_new_partition(name, gate_.wrap(std::move(done)));
}

void DirectoryHost::unlist(const storage::PartitionName& name, runtime::IoDone<void> done) {
    constexpr auto kind = storage::CheckpointKind::recovery_point;
    if (!has_folder(name)) forget(name);
    for (auto& [reactor, offsets] : of(kind))
        offsets.erase(name);
    const auto has_line = [&](const auto& content) { return content.contains(name); };
    if (std::ranges::none_of(in_files_.at(static_cast<std::size_t>(kind)), has_line))
        return done({});
    unlisted_.push_back(std::move(done));
    if (!is_unlisting_) write_unlisted();
}

// Calls that arrive during a write share the next one. A write for each partition of a large topic
// would take quadratic time.
void DirectoryHost::write_unlisted() {
    is_unlisting_ = !unlisted_.empty();
    if (!is_unlisting_) return;
    auto written = [this,
                    calls = std::exchange(unlisted_, {})](Expected<void, IoError> outcome) mutable {
        for (runtime::IoDone<void>& done : calls)
            done(outcome);
        write_unlisted();
    };
    write(storage::CheckpointKind::recovery_point, std::move(written));
}

void DirectoryHost::cancel_create(Folder& folder, const Uuid& topic_id) {
    const auto at = std::ranges::find(folder.waiting, topic_id, &Waiting::topic_id);
    if (at == folder.waiting.end()) return;
    runtime::IoDone<void> cancelled = std::move(at->done);
    folder.waiting.erase(at);
    cancelled({});
}

void DirectoryHost::mark_stray(const storage::PartitionName& name, runtime::IoDone<void> done) {
    // No topic may use this folder from now on.
    Folder& folder = folders_[name];
    folder.topic_id = folder.topic_id.value_or(Uuid{});
    give_up_folder(name, &storage::LogDirectory::mark_stray, std::move(done));
}

void DirectoryHost::forget(const storage::PartitionName& name) {
    for (ByReactor& reported : reported_) {
        for (auto& [reactor, offsets] : reported)
            offsets.erase(name);
    }
}

void DirectoryHost::removed(const storage::PartitionName& name,
                            const Expected<void, IoError>& outcome) {
    forget(name);
    auto folder = folders_.extract(name);
    if (folder.empty()) return;
    // A folder that could not be removed may still have the old records, which a new topic of this
    // name would serve as its own. So the name is blocked until the next start. The test
    // `ANewTopicDoesNotGetAFolderThatCouldNotBeDeleted` checks it.
    if (!outcome) folders_[name] = {.topic_id = Uuid{}, .failure = outcome.error()};
    // The waiting creations are older than all held calls. If the removal of such a topic overtook
    // its creation, nobody would delete its folder, and the next topic of this name would wait for
    // ever. The scenario `recreated-twice` checks it.
    auto younger = std::exchange(held_, {});
    for (Waiting& waiting : folder.mapped().waiting)
        create(name, waiting.topic_id, std::move(waiting.done));
    std::ranges::move(younger, std::back_inserter(held_));
}

void DirectoryHost::report(ReactorId reactor,
                           storage::CheckpointKind kind,
                           storage::OffsetCheckpoint offsets) {
    of(kind)[reactor] = std::move(offsets);
}

void DirectoryHost::write(storage::CheckpointKind kind, runtime::IoDone<void> done) {
    storage::OffsetCheckpoint all;
    for (const auto& [reporter, part] : of(kind))
        all.insert(part.begin(), part.end());
    // As in Kafka, a log that begins at 0 has no line.
    if (kind == storage::CheckpointKind::log_start)
        std::erase_if(all, [](const auto& entry) { return entry.second == Offset(0); });
    auto& contents = in_files_.at(static_cast<std::size_t>(kind));
    const bool stays_empty = all.empty() && contents.size() == 1 && contents.front().empty();
    if (kind == storage::CheckpointKind::clean_end && stays_empty) return done({});
    contents.push_back(std::move(all));
    // Writes of one file finish in the order of issue.
    directory_.write_checkpoint(
        kind,
        contents.back(),
        gate_.wrap([&contents, done = std::move(done)](Expected<void, IoError> written) mutable {
            // After an error, the file can have the lines of either content.
            if (!written) contents.at(1).merge(contents.front());
            contents.erase(contents.begin());
            done(std::move(written));
        }));
}

bool DirectoryHost::reserve(const storage::PartitionName& name, const Uuid& topic_id) {
    if (folders_.contains(name)) return false;
    folders_[name].topic_id = topic_id;
    return true;
}

}  // namespace glasslog::replication
