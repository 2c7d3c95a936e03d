#include "core/client/admin/replicas.hpp"

#include "core/protocol/codec/first_error.hpp"
#include "core/protocol/messages/cluster/describe_cluster.hpp"
#include "core/protocol/messages/cluster/unregister_broker.hpp"
#include "core/protocol/messages/partitions/alter_replica_log_dirs.hpp"
#include "core/protocol/messages/partitions/describe_log_dirs.hpp"
#include "core/protocol/messages/partitions/list_offsets.hpp"
#include "core/protocol/messages/topics/alter_partition_reassignments.hpp"
#include "core/protocol/messages/topics/list_partition_reassignments.hpp"

#include <algorithm>
#include <memory>
#include <set>
#include <utility>

namespace glasslog::client {
namespace {

using protocol::WireError;

constexpr std::int64_t log_end_timestamp = -1;

std::int32_t timeout_ms(const Cluster& cluster) {
    return static_cast<std::int32_t>(cluster.config().request_timeout.milliseconds());
}

// Adds an element to `topics` for each topic of the sorted partitions, and calls add(topic, one)
// for each partition.
template <typename Topics, typename Partitions, typename Add>
void group_by_topic(const Partitions& partitions, Topics& topics, Add add) {
    const auto name_of = [](const auto& one) -> const std::string& {
        if constexpr (requires { one.first; }) {
            return one.first.topic;
        } else {
            return one.topic;
        }
    };
    const std::string* last = nullptr;
    for (const auto& one : partitions) {
        if (last == nullptr || *last != name_of(one)) topics.emplace_back();
        last = &name_of(one);
        add(topics.back(), one);
    }
}

template <typename Response>
Expected<void, ClientError> check(const Response& response) {
    if (response.error_code == WireError::none) return {};
    std::string detail;
    if constexpr (requires { response.error_message; })
        detail = response.error_message.value_or("");
    return Unexpected{refused(response.error_code, std::move(detail))};
}

Expected<PartitionResults, ClientError> elected(const protocol::ElectLeadersResponse& response) {
    TRY(check(response));
    PartitionResults results;
    for (const auto& topic : response.replica_election_results) {
        for (const auto& one : topic.partition_result) {
            results[{topic.topic, one.partition_id}] = {one.error_code,
                                                        one.error_message.value_or("")};
        }
    }
    return results;
}

Expected<PartitionResults, ClientError> reassigned(
    const protocol::AlterPartitionReassignmentsResponse& response) {
    TRY(check(response));
    PartitionResults results;
    for (const auto& topic : response.responses) {
        for (const auto& one : topic.partitions) {
            results[{topic.name, one.partition_index}] = {one.error_code,
                                                          one.error_message.value_or("")};
        }
    }
    return results;
}

ClientError not_running(NodeId broker) {
    return refused(WireError::broker_not_available, fmt::format("node {} is not running", broker));
}

Expected<void, ClientError> altered(const protocol::IncrementalAlterConfigsResponse& response) {
    for (const auto& one : response.responses) {
        if (one.error_code == WireError::none) continue;
        return Unexpected{
            refused(one.error_code,
                    one.error_message.value_or("cannot change " + one.resource_name))};
    }
    return {};
}

}  // namespace

Expected<std::vector<BrokerView>, ClientError> brokers_of(
    const protocol::DescribeClusterResponse& response) {
    TRY(check(response));
    std::vector<BrokerView> brokers;
    for (const auto& broker : response.brokers) {
        const auto port = static_cast<std::uint16_t>(broker.port);
        brokers.push_back({.id = broker.broker_id,
                           .endpoint = {.host = broker.host, .port = port},
                           .rack = broker.rack,
                           .is_fenced = broker.is_fenced});
    }
    std::ranges::sort(brokers, {}, &BrokerView::id);
    return brokers;
}

Expected<Reassignments, ClientError> reassignments_of(
    const protocol::ListPartitionReassignmentsResponse& response) {
    TRY(check(response));
    Reassignments found;
    for (const auto& topic : response.topics) {
        for (const auto& one : topic.partitions) {
            found[{topic.name, one.partition_index}] = {.replicas = one.replicas,
                                                        .adding = one.adding_replicas,
                                                        .removing = one.removing_replicas};
        }
    }
    return found;
}

ReplicaAdmin::ReplicaAdmin(const runtime::Runtime& runtime, const ClusterConfig& cluster)
    : cluster_(runtime, cluster), retries_(cluster_) {}

void ReplicaAdmin::describe_brokers(ClientDone<std::vector<BrokerView>> done) {
    protocol::DescribeClusterRequest request;
    request.include_fenced_brokers = true;
    retries_.ask<protocol::DescribeClusterResponse, std::vector<BrokerView>>(request,
                                                                             &brokers_of,
                                                                             std::move(done));
}

// --- replicas -----------------------------------------------------------------------------------

void ReplicaAdmin::describe_replicas(const std::vector<std::string>& topics,
                                     ClientDone<std::map<TopicPartition, ReplicaSets>> done) {
    protocol::DescribeTopicPartitionsRequest request;
    for (const std::string& topic : topics)
        request.topics.push_back({.name = topic});
    std::ranges::sort(request.topics, {}, [](const auto& topic) { return topic.name; });
    ask_replicas(std::move(request), {}, std::move(done));
}

// Requests one page after another.
void ReplicaAdmin::ask_replicas(protocol::DescribeTopicPartitionsRequest request,
                                std::map<TopicPartition, ReplicaSets> found,
                                ClientDone<std::map<TopicPartition, ReplicaSets>> done) {
    using Response = protocol::DescribeTopicPartitionsResponse;
    const protocol::DescribeTopicPartitionsRequest sent = request;
    retries_.ask<Response, Response>(
        sent,
        [](const Response& response) -> Expected<Response, ClientError> { return response; },
        gate_.wrap([this,
                    request = std::move(request),
                    found = std::move(found),
                    done = std::move(done)](Expected<Response, ClientError> page) mutable {
            if (!page) return done(Unexpected{page.error()});
            for (const auto& topic : page->topics) {
                for (const auto& partition : topic.partitions) {
                    found[{topic.name.value_or(""), partition.partition_index}] = {
                        .elr = partition.eligible_leader_replicas.value_or(std::vector<NodeId>()),
                        .last_known_elr = partition.last_known_elr.value_or(std::vector<NodeId>()),
                        .offline = partition.offline_replicas};
                }
            }
            if (!page->next_cursor) return done(std::move(found));
            request.cursor = {.topic_name = page->next_cursor->topic_name,
                              .partition_index = page->next_cursor->partition_index};
            ask_replicas(std::move(request), std::move(found), std::move(done));
        }));
}

// Joins the responses to DescribeLogDirs and ListOffsets.
struct ReplicaAdmin::Logs {
    ReplicaLogs found;
    int missing_count = 2;
    std::optional<ClientError> error;  // set if DescribeLogDirs has failed
    ClientDone<ReplicaLogs> done;

    void take(const protocol::DescribeLogDirsResponse& response) {
        for (const auto& directory : response.results) {
            for (const auto& topic : directory.topics)
                take(topic);
        }
        std::set<std::string_view> damaged;
        for (const protocol::Trouble& trouble : response.troubles) {
            if (trouble.kind == protocol::TroubleKind::damaged_replica)
                damaged.insert(trouble.subject);
        }
        for (auto& [partition, log] : found)
            log.is_damaged = damaged.contains(partition.text());
    }

    void take(const protocol::DescribeLogDirsResponse::Topic& topic) {
        for (const auto& partition : topic.partitions) {
            if (partition.is_future_key) continue;
            found[{topic.name, partition.partition_index}].size_bytes = partition.partition_size;
        }
    }

    void take(const protocol::ListOffsetsResponse& response) {
        for (const auto& topic : response.topics) {
            for (const auto& partition : topic.partitions) {
                if (partition.error_code != WireError::none) continue;
                found[{topic.name, partition.partition_index}].log_end = partition.offset;
            }
        }
    }

    void finish_one() {
        if (--missing_count > 0) return;
        if (error && found.empty()) return done(Unexpected{*error});
        done(std::move(found));
    }
};

void ReplicaAdmin::describe_logs(NodeId broker,
                                 const std::vector<TopicPartition>& partitions,
                                 ClientDone<ReplicaLogs> done) {
    std::vector<TopicPartition> sorted = partitions;
    std::ranges::sort(sorted);
    cluster_.refresh(gate_.wrap([this, broker, sorted = std::move(sorted), done = std::move(done)](
                                    const Expected<void, ClientError>& result) mutable {
        if (!result) return done(Unexpected{result.error()});
        if (cluster_.view().find_broker(broker) == nullptr) {
            return done(Unexpected{
                refused(WireError::broker_not_available, fmt::format("node {}", broker))});
        }
        ask_logs(broker, sorted, std::move(done));
    }));
}

void ReplicaAdmin::ask_logs(NodeId broker,
                            const std::vector<TopicPartition>& partitions,
                            ClientDone<ReplicaLogs> done) {
    protocol::DescribeLogDirsRequest sizes;
    sizes.wants_status = true;
    sizes.topics.emplace();
    group_by_topic(partitions, *sizes.topics, [](auto& topic, const TopicPartition& one) {
        topic.topic = one.topic;
        topic.partitions.push_back(one.partition);
    });
    protocol::ListOffsetsRequest ends;
    ends.replica_id = debugging_replica;
    ends.timeout_ms = timeout_ms(cluster_);
    group_by_topic(partitions, ends.topics, [](auto& topic, const TopicPartition& one) {
        topic.name = one.topic;
        auto& wanted = topic.partitions.emplace_back();
        wanted.partition_index = one.partition;
        wanted.timestamp = log_end_timestamp;
    });
    auto logs = std::make_shared<Logs>();
    logs->done = std::move(done);
    const rpc::SendOptions options{.timeout = cluster_.config().request_timeout};
    using protocol::DescribeLogDirsResponse;
    using protocol::ListOffsetsResponse;
    cluster_.send<DescribeLogDirsResponse>(
        broker,
        std::move(sizes),
        options,
        gate_.wrap(
            [logs](const Expected<rpc::Answered<DescribeLogDirsResponse>, rpc::RpcError>& answer) {
                if (answer) logs->take(answer->response);
                if (!answer) logs->error = from_rpc(answer.error());
                logs->finish_one();
            }));
    cluster_.send<ListOffsetsResponse>(
        broker,
        std::move(ends),
        options,
        gate_.wrap(
            [logs](const Expected<rpc::Answered<ListOffsetsResponse>, rpc::RpcError>& answer) {
                if (answer) logs->take(answer->response);
                logs->finish_one();
            }));
}

// --- changes ------------------------------------------------------------------------------------

void ReplicaAdmin::elect_leaders(protocol::ElectionType type,
                                 const std::optional<std::vector<TopicPartition>>& partitions,
                                 ClientDone<PartitionResults> done) {
    protocol::ElectLeadersRequest request;
    request.election_type = type;
    request.timeout_ms = timeout_ms(cluster_);
    if (partitions) {
        std::vector<TopicPartition> sorted = *partitions;
        std::ranges::sort(sorted);
        request.topic_partitions.emplace();
        group_by_topic(sorted, *request.topic_partitions, [](auto& topic, const auto& one) {
            topic.topic = one.topic;
            topic.partitions.push_back(one.partition);
        });
    }
    retries_.ask<protocol::ElectLeadersResponse, PartitionResults>(request,
                                                                   &elected,
                                                                   std::move(done));
}

void ReplicaAdmin::reassign(
    const std::map<TopicPartition, std::optional<std::vector<NodeId>>>& targets,
    ClientDone<PartitionResults> done,
    ReplicaCount count) {
    protocol::AlterPartitionReassignmentsRequest request;
    request.allow_replication_factor_change = count == ReplicaCount::may_change;
    request.timeout_ms = timeout_ms(cluster_);
    group_by_topic(targets, request.topics, [](auto& topic, const auto& target) {
        topic.name = target.first.topic;
        topic.partitions.push_back({target.first.partition, target.second});
    });
    retries_.ask<protocol::AlterPartitionReassignmentsResponse, PartitionResults>(request,
                                                                                  &reassigned,
                                                                                  std::move(done));
}

void ReplicaAdmin::list_reassignments(ClientDone<Reassignments> done) {
    protocol::ListPartitionReassignmentsRequest request;
    request.timeout_ms = timeout_ms(cluster_);
    retries_.ask<protocol::ListPartitionReassignmentsResponse, Reassignments>(request,
                                                                              &reassignments_of,
                                                                              std::move(done));
}

void ReplicaAdmin::alter_topics(const std::vector<ConfigChange>& changes, ClientDone<void> done) {
    protocol::IncrementalAlterConfigsRequest request;
    request.resources = changes;
    retries_.ask<protocol::IncrementalAlterConfigsResponse, void>(request,
                                                                  &altered,
                                                                  std::move(done));
}

void ReplicaAdmin::alter_broker(NodeId broker, const ConfigChange& change, ClientDone<void> done) {
    using protocol::IncrementalAlterConfigsResponse;
    protocol::IncrementalAlterConfigsRequest request;
    request.resources.push_back(change);
    retries_.run<void>(
        [this, broker, request](ClientDone<void> answered) {
            cluster_.refresh(gate_.wrap([this, broker, request, answered = std::move(answered)](
                                            const Expected<void, ClientError>& result) mutable {
                if (!result) return answered(Unexpected{result.error()});
                if (cluster_.view().find_broker(broker) == nullptr)
                    return answered(Unexpected{not_running(broker)});
                using Answer =
                    Expected<rpc::Answered<IncrementalAlterConfigsResponse>, rpc::RpcError>;
                cluster_.send<IncrementalAlterConfigsResponse>(
                    broker,
                    request,
                    rpc::SendOptions{.timeout = cluster_.config().request_timeout},
                    [answered = std::move(answered)](const Answer& answer) mutable {
                        if (answer) return answered(altered(answer->response));
                        answered(Unexpected{from_rpc(answer.error())});
                    });
            }));
        },
        std::move(done));
}

void ReplicaAdmin::move_to_directory(NodeId broker,
                                     const TopicPartition& partition,
                                     const std::string& path,
                                     ClientDone<void> done) {
    using Response = protocol::AlterReplicaLogDirsResponse;
    if (cluster_.view().find_broker(broker) == nullptr)
        return done(Unexpected{not_running(broker)});
    protocol::AlterReplicaLogDirsRequest request;
    request.dirs.push_back({path, {{partition.topic, {partition.partition}}}});
    const auto read = [=](const Response& response) -> Expected<void, ClientError> {
        const WireError error = protocol::first_error(response);
        if (error == WireError::none) return {};
        return Unexpected{
            refused(error,
                    fmt::format("broker {} cannot move {} to {}", broker, partition.text(), path))};
    };
    retries_.ask<Response, void>(broker, request, read, std::move(done));
}

void ReplicaAdmin::unregister_broker(NodeId broker, ClientDone<void> done) {
    using Response = protocol::UnregisterBrokerResponse;
    retries_.ask<Response, void>(protocol::UnregisterBrokerRequest{broker},
                                 &check<Response>,
                                 std::move(done));
}

}  // namespace glasslog::client
