#include "cli/admin/replicas/log_ends.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::cli {
namespace {

std::optional<Offset> end_of(const LogTable& logs,
                             const client::TopicPartition& partition,
                             NodeId replica) {
    const auto found = logs.find(partition);
    if (found == logs.end()) return std::nullopt;
    const auto log = found->second.find(replica);
    return log == found->second.end() ? std::nullopt : log->second.log_end;
}

}  // namespace

LogTable find_logs(Session& session,
                   client::ReplicaAdmin& replicas,
                   const std::map<NodeId, std::vector<client::TopicPartition>>& wanted) {
    LogTable table;
    for (const auto& [id, partitions] : wanted) {
        const auto logs = session.wait<client::ReplicaLogs>(
            [&](auto done) { replicas.describe_logs(id, partitions, std::move(done)); });
        if (!logs) continue;
        for (const auto& [partition, log] : *logs)
            table[partition][id] = log;
    }
    return table;
}

std::optional<std::int64_t> lag_of(const LogTable& logs,
                                   const client::TopicPartition& partition,
                                   NodeId leader,
                                   NodeId replica) {
    const auto leader_end = end_of(logs, partition, leader);
    const auto replica_end = end_of(logs, partition, replica);
    if (!leader_end || !replica_end) return std::nullopt;
    return std::max<std::int64_t>(0, *leader_end - *replica_end);
}

}  // namespace glasslog::cli
