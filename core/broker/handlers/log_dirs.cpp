// DescribeLogDirs: the size of each partition, collected from all reactors.
// AlterReplicaLogDirs: begins to move replicas between the log directories of this broker.

#include "core/broker/config/node_options.hpp"
#include "core/broker/disks/cordons.hpp"
#include "core/broker/handlers/routes.hpp"
#include "core/broker/metrics/sample.hpp"
#include "core/broker/metrics/troubles.hpp"
#include "core/broker/scatter.hpp"
#include "core/protocol/messages/partitions/alter_replica_log_dirs.hpp"
#include "core/protocol/messages/partitions/describe_log_dirs.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <utility>

namespace glasslog::broker {
namespace {

using protocol::DescribeLogDirsRequest;
using protocol::DescribeLogDirsResponse;
using protocol::WireError;
using replication::LogSize;

// What one reactor adds to the response. Only the sizes are set without wants_status.
struct ReactorLogs {
    std::vector<LogSize> sizes;
    std::vector<protocol::Trouble> troubles = {};
    std::vector<DirectoryHealth> directories = {};  // only from reactor 0
};

ReactorLogs logs_of(Reactor& reactor, bool wants_status) {
    if (!wants_status) return {reactor.replicas().log_sizes()};
    NodeSample sample;
    add_brief_sample(reactor, sample);
    return {reactor.replicas().log_sizes(),
            troubles_in(sample, reactor.runtime().clock),
            sample.directories};
}

// The requested partitions, by topic: a request can have one long name and a million partitions.
// Refers to the names in the request. Empty: all.
using Wanted = std::optional<std::map<std::string_view, std::set<PartitionIndex>>>;

Wanted wanted_of(const DescribeLogDirsRequest& request) {
    if (!request.topics) return std::nullopt;
    Wanted wanted(std::in_place);
    for (const auto& topic : *request.topics)
        (*wanted)[topic.topic].insert(topic.partitions.begin(), topic.partitions.end());
    return wanted;
}

bool is_wanted(const Wanted& wanted, const storage::PartitionName& name) {
    if (!wanted) return true;
    const auto topic = wanted->find(name.topic);
    return topic != wanted->end() && topic->second.contains(name.index);
}

DescribeLogDirsResponse::Directory directory_of(const std::vector<ReactorLogs>& reactors,
                                                const Wanted& wanted,
                                                std::size_t index) {
    std::map<std::string, std::vector<DescribeLogDirsResponse::Partition>> topics;
    for (const ReactorLogs& logs : reactors) {
        for (const LogSize& log : logs.sizes) {
            const bool is_future = log.directory != index;
            if ((is_future && log.wanted != index) || !is_wanted(wanted, log.name)) continue;
            const std::uint64_t bytes = is_future ? log.moved_bytes : log.size_bytes;
            topics[log.name.topic].push_back({.partition_index = log.name.index,
                                              .partition_size = static_cast<std::int64_t>(bytes),
                                              .offset_lag = is_future ? log.unmoved_count : 0,
                                              .is_future_key = is_future});
        }
    }
    DescribeLogDirsResponse::Directory directory;
    for (auto& [name, partitions] : topics)
        directory.topics.push_back({name, std::move(partitions)});
    return directory;
}

// Adds the sizes of the volumes from `index` on. They stay unknown if a disk does not report them.
void answer_with_space(runtime::Disk& disk,
                       Call<DescribeLogDirsRequest> call,
                       DescribeLogDirsResponse response,
                       std::size_t index) {
    const auto& all = response.results;
    while (index < all.size() && all[index].error_code != WireError::none)
        ++index;
    if (index == all.size()) return call.answer(response);
    const std::string path = all[index].log_dir;
    disk.space(path,
               [&disk, index, call = std::move(call), response = std::move(response)](
                   Expected<runtime::Disk::Space, IoError> space) mutable {
                   if (space) {
                       auto& one = response.results[index];
                       one.total_bytes = static_cast<std::int64_t>(space->total_bytes);
                       one.usable_bytes = static_cast<std::int64_t>(space->free_bytes);
                   }
                   answer_with_space(disk, std::move(call), std::move(response), index + 1);
               });
}

// The space is that of the last regular check, because a stalled disk would not answer now.
void add_status(const Reactor& reactor,
                const std::vector<ReactorLogs>& parts,
                DescribeLogDirsResponse& response) {
    if (const metadata::Broker* const self = reactor.image().find_broker(reactor.config().node_id))
        response.broker_epoch = self->epoch;
    for (const ReactorLogs& part : parts)
        response.troubles.insert(response.troubles.end(),
                                 part.troubles.begin(),
                                 part.troubles.end());
    for (const DirectoryHealth& health : parts.front().directories) {
        for (auto& result : response.results) {
            if (result.log_dir != health.path || health.space.total_bytes == 0) continue;
            result.total_bytes = static_cast<std::int64_t>(health.space.total_bytes);
            result.usable_bytes = static_cast<std::int64_t>(health.space.free_bytes);
        }
    }
}

void describe_directories(Reactor& reactor,
                          Call<DescribeLogDirsRequest> call,
                          const std::vector<ReactorLogs>& parts) {
    DescribeLogDirsResponse response;
    const Wanted wanted = wanted_of(call.body);
    const std::set<std::size_t> cordoned = cordoned_directories(reactor.config(), reactor.image());
    for (const std::string& path : log_directories(reactor.config())) {
        const std::size_t index = response.results.size();
        auto& result = response.results.emplace_back();
        result.error_code = WireError::kafka_storage_error;
        if (!reactor.replicas().has_failed(index)) result = directory_of(parts, wanted, index);
        result.log_dir = path;
        result.is_cordoned = cordoned.contains(index);
    }
    if (reactor.config().is_metadata_apart) response.results.erase(response.results.begin());
    if (!call.body.wants_status)
        return answer_with_space(reactor.runtime().disk, std::move(call), std::move(response), 0);
    add_status(reactor, parts, response);
    call.answer(response);
}

void handle_describe_log_dirs(Reactor& reactor, Call<DescribeLogDirsRequest> call) {
    std::vector<Owned<bool>> asks;
    for (std::int32_t i = 0; i < reactor.runtime().reactor_count; ++i)
        asks.push_back({ReactorId(i), call.body.wants_status});
    scatter<bool, ReactorLogs>(
        reactor,
        std::move(asks),
        [](Reactor& there, bool wants_status, AnswerDone<ReactorLogs> done) {
            done(logs_of(there, wants_status));
        },
        [&reactor, call = std::move(call)](const std::vector<ReactorLogs>& parts) mutable {
            describe_directories(reactor, std::move(call), parts);
        });
}

struct WantedMove {
    replication::PartitionId partition;
    std::size_t directory = 0;
};

// Responds with the errors of the moves, which belong to the entries without an error.
void move_and_answer(Reactor& reactor,
                     Call<protocol::AlterReplicaLogDirsRequest> call,
                     protocol::AlterReplicaLogDirsResponse response,
                     std::vector<Owned<WantedMove>> moves) {
    scatter<WantedMove, WireError>(
        reactor,
        std::move(moves),
        [](Reactor& there, WantedMove move, AnswerDone<WireError> done) {
            done(there.replicas().move(move.partition, move.directory));
        },
        [call = std::move(call),
         response = std::move(response)](const std::vector<WireError>& errors) mutable {
            auto next = errors.begin();
            for (auto& topic : response.results) {
                for (auto& partition : topic.partitions) {
                    if (partition.error_code == WireError::none) partition.error_code = *next++;
                }
            }
            call.answer(response);
        });
}

void handle_alter_replica_log_dirs(Reactor& reactor,
                                   Call<protocol::AlterReplicaLogDirsRequest> call) {
    const std::vector<std::string> paths = log_directories(reactor.config());
    protocol::AlterReplicaLogDirsResponse response;
    std::vector<Owned<WantedMove>> moves;
    const std::set<std::size_t> cordoned = cordoned_directories(reactor.config(), reactor.image());
    const auto take =
        [&](std::size_t directory, const metadata::Topic* topic, PartitionIndex index) {
            if (directory == paths.size() || (directory == 0 && reactor.config().is_metadata_apart))
                return WireError::log_dir_not_found;
            if (cordoned.contains(directory)) return WireError::invalid_replica_assignment;
            if (topic == nullptr || topic->find(index) == nullptr)
                return WireError::unknown_topic_or_partition;
            const replication::PartitionId id{topic->id, index};
            moves.push_back({reactor_of(id, reactor.runtime().reactor_count), {id, directory}});
            return WireError::none;
        };
    for (const auto& directory : call.body.dirs) {
        const auto at = std::ranges::find(paths, directory.path) - paths.begin();
        for (const auto& wanted : directory.topics) {
            const metadata::Topic* topic = reactor.image().find_topic(wanted.name);
            auto& result = response.results.emplace_back();
            result.topic_name = wanted.name;
            for (const PartitionIndex index : wanted.partitions)
                result.partitions.push_back(
                    {index, take(static_cast<std::size_t>(at), topic, index)});
        }
    }
    move_and_answer(reactor, std::move(call), std::move(response), std::move(moves));
}

}  // namespace

Routes log_dirs_routes() {
    return routes_to<handle_describe_log_dirs, handle_alter_replica_log_dirs>;
}

}  // namespace glasslog::broker
