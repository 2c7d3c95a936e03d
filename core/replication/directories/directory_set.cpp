#include "core/replication/directories/directory_set.hpp"

#include "core/base/check.hpp"
#include "core/base/internal_topics.hpp"
#include "core/trace/kinds/disk.hpp"
#include "core/trace/log.hpp"
#include "core/trace/marks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>
#include <utility>

namespace glasslog::replication {

DirectorySet::DirectorySet(const runtime::Runtime& runtime,
                           storage::LogDirectories& directories,
                           Hooks hooks,
                           bool is_first_apart)
    : runtime_(runtime),
      directories_(directories),
      hooks_(std::move(hooks)),
      first_for_replicas_(is_first_apart ? 1 : 0),
      outbox_(runtime) {
    for (std::size_t index = 0; index < directories.size(); ++index) {
        const storage::OpenedDirectory& opened = directories.opened(index);
        paths_.push_back(directories.at(index).path());
        auto everywhere = [this, index](const storage::PartitionName& name,
                                        runtime::IoDone<void> done) {
            unlist(name, index, 0, std::move(done));
        };
        members_.push_back(
            {std::make_unique<DirectoryHost>(directories.at(index), opened, everywhere)});
        for (const storage::FoundPartition& found : opened.partitions) {
            if (!found.topic_id || found.name.topic == metadata_topic) continue;
            members_.back().replicas.insert(found.name);
            members_.front().host->keep_listed(found.name);
            places_[{*found.topic_id, found.name.index}] = index;
        }
    }
}

// Returns the healthy directory with the fewest replicas, unless one still has the folder of a
// deleted topic with this name. The new replica then waits there, because the checkpoints and the
// trace could not tell two open logs with one name apart.
std::size_t DirectorySet::directory_for(const storage::PartitionName& name) const {
    const auto rank = [](const Member& one) {
        const auto& [is_stalled, is_full] = one.condition;
        return std::tuple(one.failure.has_value(),
                          one.is_cordoned,
                          is_stalled,
                          is_full,
                          one.replicas.size());
    };
    std::size_t best = first_for_replicas_;
    for (std::size_t index = best; index < members_.size(); ++index) {
        const Member& one = members_[index];
        if (one.failure) continue;
        if (one.host->has_folder(name)) return index;
        if (rank(one) < rank(members_[best])) best = index;
    }
    return best;
}

void DirectorySet::place(const ReplicaFolder& folder, std::size_t directory) {
    places_[folder.id] = directory;
    members_[directory].replicas.insert(folder.name);
    report_place(folder.id);
}

void DirectorySet::report_place(const PartitionId& id) {
    const auto place = places_.find(id);
    if (members_.size() > 1 && place != places_.end())
        hooks_.placed(id, directories_.opened(place->second).meta.directory_id);
}

// Unlists a replica of the directory `home` in all directories from `index` on: the first one lists
// all replicas, and another one can still list a replica that has moved away. Where another topic
// has a folder with this name, the line is that topic's. A full disk does not keep the folder,
// because its deletion makes room; the new name of the folder then voids the line. The test
// `AFolderThatWasGivenUpOnAFullDiskDoesNotCountAsLost` checks it.
void DirectorySet::unlist(const storage::PartitionName& name,
                          std::size_t home,
                          std::size_t index,
                          runtime::IoDone<void> done) {
    while (index < members_.size() && index != home && members_[index].host->has_folder(name))
        ++index;
    if (index == members_.size()) return done({});
    auto next =
        [this, name, home, index, done = std::move(done)](Expected<void, IoError> outcome) mutable {
            const bool is_broken = !outcome && outcome.error().code != IoCode::full;
            if (is_broken && index == 0) {
                first_failure_ = outcome.error();
                return done(std::move(outcome));
            }
            if (!outcome) directories_.at(home).note_still_listed(name);
            if (is_broken) fail(index, outcome.error());
            unlist(name, home, index + 1, std::move(done));
        };
    members_[index].host->unlist(name, std::move(next));
}

runtime::IoDone<void> DirectorySet::reply_of(std::size_t directory, Done done) {
    return [this, directory, done = std::move(done)](Expected<void, IoError> outcome) mutable {
        if (first_failure_) return done({Unexpected{*first_failure_}});
        if (outcome || directory == 0 || outcome.error().code == IoCode::full)
            return done({std::move(outcome)});
        fail(directory, outcome.error());
        done({});
    };
}

// A replica keeps its directory, also if that has failed. If it were created again in another one,
// the broker would have an empty log while it may still be in the ISR, and could be elected with
// it. The property `leader-candidate-complete` checks it.
void DirectorySet::create(const ReplicaFolder& folder, Done done) {
    const auto known = places_.find(folder.id);
    const std::size_t index = known != places_.end()
                                  ? known->second
                                  : folder.directory.value_or(directory_for(folder.name));
    place(folder, index);
    if (members_[index].failure) return done({Unexpected{*members_[index].failure}, index});
    members_[index].host->create(
        folder.name,
        folder.id.topic,
        [index, done = std::move(done)](Expected<void, IoError> made) mutable {
            done({std::move(made), index});
        });
}

void DirectorySet::remove(const ReplicaFolder& folder, Done done) {
    if (const auto future = futures_.extract(folder.id)) {
        trace::mark(runtime_.trace, trace::Mark::removed_while_moving);
        members_[future.mapped()].host->release(folder.name);
    }
    const auto known = places_.find(folder.id);
    if (known == places_.end()) return done({});
    const std::size_t index = known->second;
    // The removal is also tried in a failed directory, which may only be full.
    members_[index].replicas.erase(folder.name);
    auto removed = [this, index, id = folder.id, done = std::move(done)](auto reply) mutable {
        if (!members_[index].failure) places_.erase(id);
        done(std::move(reply));
    };
    members_[index].host->remove(folder.name, folder.id.topic, reply_of(index, std::move(removed)));
}

void DirectorySet::mark_stray(const ReplicaFolder& folder, Done done) {
    Member& member = members_.at(*folder.directory);
    member.replicas.erase(folder.name);
    places_.erase(folder.id);
    member.host->mark_stray(folder.name, reply_of(*folder.directory, std::move(done)));
}

void DirectorySet::list_new(const ReplicaFolder& folder, Done done) {
    // A mark on an earlier folder of this name would void the line, until a checkpoint removes it.
    for (std::size_t index = 0; index < members_.size(); ++index) {
        if (!directories_.at(index).marked_folders().empty())
            return done({Unexpected{IoError{IoCode::exists, paths_[index], 0, "it has a mark"}}});
    }
    members_.front().host->list_new(reactor_of(folder.id, runtime_.reactor_count),
                                    folder.name,
                                    reply_of(0, std::move(done)));
}

// A checkpoint that begins after a folder was marked lacks its line. Once all directories have it,
// the mark must go, or it would hide the loss of a later folder with that name.
DirectorySet::Done DirectorySet::unmark_before(Done done) {
    std::vector<std::pair<std::size_t, std::string>> marked;
    for (std::size_t index = 0; index < members_.size(); ++index) {
        for (const auto& [path, folder] : directories_.at(index).marked_folders())
            marked.emplace_back(index, path);
    }
    return [this, marked = std::move(marked), done = std::move(done)](
               DirectoryReply reply) mutable {
        const auto has_failed = [](const Member& one) { return one.failure.has_value(); };
        if (reply.outcome && reply.stalled.empty() && std::ranges::none_of(members_, has_failed)) {
            for (const auto& [index, path] : marked)
                directories_.at(index).unmark(path);
        }
        done(std::move(reply));
    };
}

void DirectorySet::checkpoint(ReactorId reactor,
                              storage::CheckpointKind kind,
                              std::vector<storage::OffsetCheckpoint> offsets,
                              Done done) {
    struct Progress {
        std::size_t left = 0;
        DirectoryReply reply;
        Done done;
    };

    if (kind == storage::CheckpointKind::recovery_point) done = unmark_before(std::move(done));
    const auto progress =
        std::make_shared<Progress>(Progress{members_.size(), {}, std::move(done)});
    const auto written = [progress](DirectoryReply reply) {
        if (!reply.outcome) progress->reply.outcome = std::move(reply.outcome);
        progress->reply.stalled.merge(reply.stalled);
        if (--progress->left == 0) progress->done(progress->reply);
    };
    for (std::size_t index = 0; index < members_.size(); ++index) {
        if (members_[index].failure) {
            written({});
            continue;
        }
        members_[index].host->report(reactor, kind, std::move(offsets[index]));
        write_checkpoint(index, kind, written);
    }
}

void DirectorySet::write_checkpoint(std::size_t directory,
                                    storage::CheckpointKind kind,
                                    Done done) {
    Member& member = members_[directory];
    if (directory > 0 && member.condition.is_stalled) {
        member.postponed.insert(kind);
        return done({.stalled = {directory}});
    }
    member.writing.emplace(++write_count_, std::move(done));
    auto written = [&member, number = write_count_](DirectoryReply reply) {
        if (auto waiting = member.writing.extract(number)) waiting.mapped()(std::move(reply));
    };
    member.host->write(kind, reply_of(directory, written));
}

void DirectorySet::set_condition(std::size_t directory, DiskCondition condition) {
    Member& member = members_.at(directory);
    member.condition = condition;
    if (!condition.is_stalled) {
        for (const storage::CheckpointKind kind : std::exchange(member.postponed, {}))
            write_checkpoint(directory, kind, [](const DirectoryReply&) {});
    } else if (directory > 0) {
        for (auto& [number, done] : std::exchange(member.writing, {}))
            done({.stalled = {directory}});
    }
}

void DirectorySet::set_cordoned(const std::set<std::size_t>& directories) {
    for (std::size_t index = 0; index < members_.size(); ++index)
        members_[index].is_cordoned = directories.contains(index);
}

void DirectorySet::create_copy(const ReplicaFolder& folder, Done done) {
    const std::size_t to = *folder.directory;
    if (members_[to].failure) return done({});
    directories_.at(to).create_copy(folder.copy, reply_of(to, std::move(done)));
}

void DirectorySet::discard_copy(const ReplicaFolder& folder, Done done) {
    const std::size_t to = *folder.directory;
    if (members_[to].failure) return done({});
    directories_.at(to).discard_copy(folder.copy, reply_of(to, std::move(done)));
}

void DirectorySet::begin_move(const ReplicaFolder& folder, Done done) {
    const std::size_t to = *folder.directory;
    if (!members_[to].host->reserve(folder.name, folder.id.topic)) {
        const char* const reason = "it still has the folder of a deleted topic with this name";
        return done({Unexpected{IoError{IoCode::exists, paths_[to], 0, reason}}});
    }
    futures_[folder.id] = to;
    create_copy(folder, std::move(done));
}

void DirectorySet::end_move(const ReplicaFolder& folder, const MoveEnd& end) {
    const std::size_t to = *folder.directory;
    const bool is_reserved = futures_.erase(folder.id) > 0;
    if (!end.has_moved) {
        if (is_reserved) members_[to].host->release(folder.name);
        if (!end.leftover.empty()) discard_copy(folder, [](const auto&) {});
        return;
    }
    CHECK(is_reserved, "a log is closed, and then removed, after the end of its move");
    const std::size_t from = places_.at(folder.id);
    members_[from].replicas.erase(folder.name);
    members_[from].host->release(folder.name);
    if (!end.leftover.empty()) directories_.at(from).remove_later(end.leftover);
    if (!end.is_offline) return place(folder, to);
    // The new place is not reported, because the controller could then let the offline replica
    // lead.
    places_[folder.id] = to;
}

void DirectorySet::fail(std::size_t directory, const IoError& error) {
    CHECK(directory > 0, "without the metadata log a node stops");
    if (members_[directory].failure) return;
    members_[directory].failure = error;
    trace::emit(runtime_.trace, trace::kinds::DirectoryFailed{paths_[directory], error.text()});
    trace::log(runtime_.trace,
               trace::LogLevel::error,
               "replication",
               fmt::format("log directory {} has failed, and its replicas are offline: {}; "
                           "repair its disk, or replace and format it; then restart the broker",
                           paths_[directory],
                           error.text()));
    for (const auto& [reactor, failed] : subscribers_)
        outbox_.send(reactor, [call = failed, directory, error] { call(directory, error); });
    const Uuid& id = directories_.opened(directory).meta.directory_id;
    hooks_.failed(id);
    for (const auto& [replica, index] : places_) {
        if (index == directory) hooks_.placed(replica, id);
    }
}

// The others go on listing their replicas, so that a start without these disks notices what is
// lost, and the copy of an interrupted move keeps its log start.
void DirectorySet::fail_unopened() {
    if (directories_.failures().empty()) return;
    for (const Member& member : members_)
        member.host->keep_all_listed();
    for (const auto& [directory, error] : directories_.failures())
        fail(directory, error);
}

void DirectorySet::subscribe(ReactorId reactor, Failed failed) {
    for (std::size_t index = 0; index < members_.size(); ++index) {
        if (const auto& error = members_[index].failure)
            outbox_.send(reactor, [failed, index, error] { failed(index, *error); });
    }
    subscribers_[reactor] = std::move(failed);
}

void DirectoryClient::ask(void (DirectorySet::*call)(const ReplicaFolder&, DirectorySet::Done),
                          ReplicaFolder folder,
                          DirectorySet::Done done) {
    request(
        [call, folder = std::move(folder)](DirectorySet& set, DirectorySet::Done answer) {
            (set.*call)(folder, std::move(answer));
        },
        std::move(done));
}

void DirectoryClient::checkpoint(storage::CheckpointKind kind,
                                 std::vector<storage::OffsetCheckpoint> offsets,
                                 DirectorySet::Done done) {
    const ReactorId reactor = runtime_.reactor;
    request(
        [reactor, kind, offsets = std::move(offsets)](DirectorySet& set,
                                                      DirectorySet::Done answer) mutable {
            set.checkpoint(reactor, kind, std::move(offsets), std::move(answer));
        },
        std::move(done));
}

void DirectoryClient::send(UniqueFunction<void(DirectorySet&)> call) {
    outbox_.send(ReactorId(0), [&set = set_, call = std::move(call)]() mutable { call(set); });
}

void DirectoryClient::request(Call call, DirectorySet::Done done) {
    const std::uint64_t ticket = ++last_ticket_;
    waiting_.emplace(ticket, std::move(done));
    // The message to the other reactor holds a ticket and a gate, and no object of this reactor.
    auto answer = gate_.wrap([this, ticket](DirectoryReply reply) {
        auto waiting = waiting_.extract(ticket);
        waiting.mapped()(std::move(reply));
    });
    send([home = runtime_.reactor, call = std::move(call), answer = std::move(answer)](
             DirectorySet& set) mutable {
        call(set, [&set, home, answer = std::move(answer)](DirectoryReply reply) {
            set.outbox().send(home, [answer, reply = std::move(reply)]() mutable {
                answer(std::move(reply));
            });
        });
    });
}

}  // namespace glasslog::replication
