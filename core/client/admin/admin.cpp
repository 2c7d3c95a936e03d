#include "core/client/admin/admin.hpp"

#include "core/protocol/messages/cluster/update_features.hpp"
#include "core/protocol/messages/configs/describe_configs.hpp"
#include "core/protocol/messages/configs/incremental_alter_configs.hpp"
#include "core/protocol/messages/partitions/delete_records.hpp"
#include "core/protocol/messages/partitions/list_offsets.hpp"
#include "core/protocol/messages/topics/create_partitions.hpp"
#include "core/protocol/messages/topics/create_topics.hpp"
#include "core/protocol/messages/topics/delete_topics.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace glasslog::client {
namespace {

using protocol::WireError;

// The result of a request with a single subject.
template <typename Result>
Expected<const Result*, ClientError> only(const std::vector<Result>& results,
                                          const std::string& subject) {
    if (results.size() != 1) {
        return Unexpected{
            ClientError{.cause = Cause::corrupt,
                        .detail = fmt::format("{} results for {}", results.size(), subject)}};
    }
    const Result& result = results.front();
    if (result.error_code == WireError::none) return &result;
    std::string detail = subject;
    if constexpr (requires { result.error_message; }) {
        if (result.error_message.has_value()) detail = *result.error_message;
    }
    return Unexpected{refused(result.error_code, std::move(detail))};
}

template <typename Result>
Expected<void, ClientError> only_success(const std::vector<Result>& results,
                                         const std::string& subject) {
    const auto result = only(results, subject);
    if (!result) return Unexpected{result.error()};
    return {};
}

}  // namespace

Admin::Admin(const runtime::Runtime& runtime, const ClusterConfig& cluster)
    : cluster_(runtime, cluster), retries_(cluster_) {}

Admin::~Admin() = default;

// --- topics -------------------------------------------------------------------------------------

void Admin::create_topic(NewTopic topic, ClientDone<CreatedTopic> done) {
    protocol::CreateTopicsRequest request;
    protocol::CreateTopicsRequest::Topic wanted;
    wanted.name = topic.name;
    wanted.num_partitions = topic.partition_count;
    wanted.replication_factor = topic.replication_factor;
    for (std::size_t i = 0; i < topic.assignment.size(); ++i)
        wanted.assignments.push_back(
            {PartitionIndex(static_cast<std::int32_t>(i)), topic.assignment[i]});
    for (const auto& [name, value] : topic.configs)
        wanted.configs.push_back({.name = name, .value = value});
    request.topics.push_back(std::move(wanted));
    request.timeout_ms =
        static_cast<std::int32_t>(cluster_.config().request_timeout.milliseconds());
    retries_.ask<protocol::CreateTopicsResponse, CreatedTopic>(
        request,
        [name = topic.name](
            const protocol::CreateTopicsResponse& response) -> Expected<CreatedTopic, ClientError> {
            const auto* const created = TRY(only(response.topics, name));
            return CreatedTopic{.name = created->name,
                                .id = created->topic_id,
                                .partition_count = created->num_partitions,
                                .replication_factor = created->replication_factor};
        },
        std::move(done));
}

void Admin::delete_topic(const std::string& name, ClientDone<void> done) {
    protocol::DeleteTopicsRequest request;
    request.topics.push_back({.name = name, .topic_id = {}});
    request.topic_names.push_back(name);
    request.timeout_ms =
        static_cast<std::int32_t>(cluster_.config().request_timeout.milliseconds());
    retries_.ask<protocol::DeleteTopicsResponse, void>(
        request,
        [name](const protocol::DeleteTopicsResponse& response) {
            return only_success(response.responses, name);
        },
        std::move(done));
}

void Admin::upgrade_features(const std::map<std::string, std::int16_t>& levels,
                             ClientDone<void> done) {
    protocol::UpdateFeaturesRequest request;
    for (const auto& [name, level] : levels)
        request.feature_updates.push_back({.feature = name, .max_version_level = level});
    retries_.ask<protocol::UpdateFeaturesResponse, void>(
        request,
        [](const protocol::UpdateFeaturesResponse& response) -> Expected<void, ClientError> {
            if (response.error_code == WireError::none) return {};
            return Unexpected{refused(response.error_code, response.error_message.value_or(""))};
        },
        std::move(done));
}

void Admin::create_partitions(const std::string& topic, std::int32_t total, ClientDone<void> done) {
    protocol::CreatePartitionsRequest request;
    request.topics.push_back({.name = topic, .count = total, .assignments = std::nullopt});
    request.timeout_ms =
        static_cast<std::int32_t>(cluster_.config().request_timeout.milliseconds());
    retries_.ask<protocol::CreatePartitionsResponse, void>(
        request,
        [topic](const protocol::CreatePartitionsResponse& response) {
            return only_success(response.results, topic);
        },
        std::move(done));
}

void Admin::list_topics(ClientDone<std::vector<TopicView>> done) {
    using Topics = std::vector<TopicView>;
    retries_.run<Topics>(
        [this](ClientDone<Topics> answered) {
            cluster_.refresh_all(gate_.wrap([this, answered = std::move(answered)](
                                                const Expected<void, ClientError>& result) mutable {
                if (!result) return answered(Unexpected{result.error()});
                Topics topics;
                for (const auto& [name, topic] : cluster_.view().topics())
                    topics.push_back(topic);
                answered(std::move(topics));
            }));
        },
        std::move(done));
}

void Admin::describe_topic(const std::string& name, ClientDone<TopicView> done) {
    cluster_.watch(name);
    retries_.run<TopicView>(
        [this, name](ClientDone<TopicView> answered) {
            cluster_.refresh(gate_.wrap([this, name, answered = std::move(answered)](
                                            const Expected<void, ClientError>& result) mutable {
                if (!result) return answered(Unexpected{result.error()});
                const TopicView* const topic = cluster_.view().find_topic(name);
                const WireError error =
                    topic == nullptr ? WireError::unknown_topic_or_partition : topic->error;
                if (error != WireError::none) return answered(Unexpected{refused(error, name)});
                answered(*topic);
            }));
        },
        std::move(done));
}

// --- offsets ------------------------------------------------------------------------------------

Expected<NodeId, ClientError> Admin::leader_of(const TopicPartition& partition) const {
    const std::optional<NodeId> leader = cluster_.view().leader_of(partition);
    if (leader.has_value()) return *leader;
    if (cluster_.view().find_partition(partition) == nullptr)
        return Unexpected{refused(WireError::unknown_topic_or_partition, partition.text())};
    return Unexpected{
        refused(WireError::leader_not_available, cluster_.view().missing_leader_text(partition))};
}

void Admin::list_offsets(const std::vector<TopicPartition>& partitions,
                         std::int64_t timestamp,
                         ClientDone<std::vector<ListedOffset>> done) {
    query_offsets(partitions, {.timestamp = timestamp}, std::move(done));
}

void Admin::list_stable_offsets(const std::vector<TopicPartition>& partitions,
                                ClientDone<std::vector<ListedOffset>> done) {
    query_offsets(partitions,
                  {.isolation = protocol::IsolationLevel::read_committed},
                  std::move(done));
}

void Admin::query_offsets(const std::vector<TopicPartition>& partitions,
                          OffsetQuery query,
                          ClientDone<std::vector<ListedOffset>> done) {
    for (const TopicPartition& partition : partitions)
        cluster_.watch(partition.topic);
    using Listed = std::vector<ListedOffset>;
    retries_.run<Listed>(
        [this, partitions, query](ClientDone<Listed> answered) {
            cluster_.refresh(gate_.wrap([this, partitions, query, answered = std::move(answered)](
                                            const Expected<void, ClientError>& result) mutable {
                if (!result) return answered(Unexpected{result.error()});
                ask_offsets(partitions, query, std::move(answered));
            }));
        },
        std::move(done));
}

// Collects the responses of several leaders.
struct Admin::Offsets {
    std::vector<ListedOffset> listed;
    std::size_t missing_count = 0;
    std::optional<ClientError> error;
    ClientDone<std::vector<ListedOffset>> done;

    void take(const protocol::ListOffsetsResponse& response) {
        for (const auto& topic : response.topics) {
            for (const auto& partition : topic.partitions)
                take(TopicPartition{topic.name, partition.partition_index}, partition);
        }
    }

    void take(const TopicPartition& partition,
              const protocol::ListOffsetsResponse::Partition& answer) {
        if (answer.error_code != WireError::none) {
            error = refused(answer.error_code, partition.text());
            return;
        }
        for (ListedOffset& one : listed) {
            if (one.partition != partition) continue;
            one.offset = answer.offset;
            one.timestamp = WallTime::from_milliseconds(answer.timestamp);
            one.leader_epoch = answer.leader_epoch;
        }
    }

    void finish() {
        if (error.has_value()) return done(Unexpected{*error});
        done(std::move(listed));
    }
};

void Admin::ask_offsets(const std::vector<TopicPartition>& partitions,
                        OffsetQuery query,
                        ClientDone<std::vector<ListedOffset>> done) {
    std::map<NodeId, protocol::ListOffsetsRequest> requests;
    const std::set<TopicPartition> distinct(partitions.begin(), partitions.end());
    for (const TopicPartition& partition : distinct) {
        const auto leader = leader_of(partition);
        if (!leader) return done(Unexpected{leader.error()});
        protocol::ListOffsetsRequest& request = requests[*leader];
        request.replica_id = no_node;
        request.isolation_level = query.isolation;
        if (request.topics.empty() || request.topics.back().name != partition.topic) {
            request.topics.push_back({.name = partition.topic, .partitions = {}});
        }
        protocol::ListOffsetsRequest::Partition wanted;
        wanted.partition_index = partition.partition;
        wanted.timestamp = query.timestamp;
        request.topics.back().partitions.push_back(wanted);
    }
    if (requests.empty()) return done(std::vector<ListedOffset>{});
    const std::uint64_t number = ++last_offsets_;
    Offsets& join = offsets_[number];
    join.done = std::move(done);
    join.missing_count = requests.size();
    for (const TopicPartition& partition : partitions)
        join.listed.push_back({.partition = partition});
    for (auto& [leader, request] : requests) {
        request.timeout_ms =
            static_cast<std::int32_t>(cluster_.config().request_timeout.milliseconds());
        const TopicPartition first{request.topics.front().name,
                                   request.topics.front().partitions.front().partition_index};
        using Answer = Expected<rpc::Answered<protocol::ListOffsetsResponse>, rpc::RpcError>;
        cluster_.send<protocol::ListOffsetsResponse>(
            leader,
            std::move(request),
            rpc::SendOptions{.timeout = cluster_.config().request_timeout},
            gate_.wrap([this, number, first](const Answer& answer) {
                Offsets& waiting = offsets_.at(number);
                if (answer) {
                    waiting.take(answer->response);
                } else {
                    waiting.error = refused(WireError::leader_not_available,
                                            cluster_.view().silent_leader_text(first));
                }
                if (--waiting.missing_count > 0) return;
                Offsets whole = std::move(waiting);
                offsets_.erase(number);
                whole.finish();
            }));
    }
}

void Admin::delete_records(const TopicPartition& partition,
                           Offset before,
                           ClientDone<Offset> done) {
    cluster_.watch(partition.topic);
    retries_.run<Offset>(
        [this, partition, before](ClientDone<Offset> answered) {
            cluster_.refresh(gate_.wrap([this, partition, before, answered = std::move(answered)](
                                            const Expected<void, ClientError>& result) mutable {
                if (!result) return answered(Unexpected{result.error()});
                delete_at_leader(partition, before, std::move(answered));
            }));
        },
        std::move(done));
}

void Admin::delete_at_leader(const TopicPartition& partition,
                             Offset before,
                             ClientDone<Offset> done) {
    const auto leader = leader_of(partition);
    if (!leader) return done(Unexpected{leader.error()});
    protocol::DeleteRecordsRequest request;
    request.timeout_ms =
        static_cast<std::int32_t>(cluster_.config().request_timeout.milliseconds());
    protocol::DeleteRecordsRequest::Partition wanted;
    wanted.partition_index = partition.partition;
    wanted.offset = before;
    request.topics.push_back({.name = partition.topic, .partitions = {wanted}});
    using Answer = Expected<rpc::Answered<protocol::DeleteRecordsResponse>, rpc::RpcError>;
    cluster_.send<protocol::DeleteRecordsResponse>(
        *leader,
        std::move(request),
        rpc::SendOptions{.timeout = cluster_.config().request_timeout},
        gate_.wrap([partition, done = std::move(done)](const Answer& answer) mutable {
            if (!answer) return done(Unexpected{from_rpc(answer.error())});
            if (answer->response.topics.size() != 1) {
                return done(
                    Unexpected{ClientError{.cause = Cause::corrupt, .detail = partition.text()}});
            }
            const auto result = only(answer->response.topics.front().partitions, partition.text());
            if (!result) return done(Unexpected{result.error()});
            done((*result)->low_watermark);
        }));
}

// --- configurations -----------------------------------------------------------------------------

void Admin::describe_configs(const ConfigResource& subject,
                             ClientDone<std::vector<ConfigEntry>> done) {
    protocol::DescribeConfigsRequest request;
    request.resources.push_back({.resource_type = subject.type,
                                 .resource_name = subject.name,
                                 .configuration_keys = std::nullopt});
    request.include_synonyms = subject.wants_synonyms;
    retries_.ask<protocol::DescribeConfigsResponse, std::vector<ConfigEntry>>(
        subject.broker,
        request,
        [subject](const protocol::DescribeConfigsResponse& response)
            -> Expected<std::vector<ConfigEntry>, ClientError> {
            const auto* const result = TRY(only(response.results, subject.name));
            std::vector<ConfigEntry> entries;
            for (const auto& config : result->configs) {
                entries.push_back({.name = config.name,
                                   .value = config.value,
                                   .source = config.config_source,
                                   .is_read_only = config.read_only,
                                   .is_sensitive = config.is_sensitive});
                for (const auto& [name, value, source] : config.synonyms)
                    entries.back().synonyms.push_back({name, value, source});
            }
            return entries;
        },
        std::move(done));
}

protocol::IncrementalAlterConfigsRequest alter_configs_request(
    const ConfigResource& subject,
    const std::map<std::string, std::optional<std::string>>& changes) {
    protocol::IncrementalAlterConfigsRequest request;
    protocol::IncrementalAlterConfigsRequest::Resource resource;
    resource.resource_type = subject.type;
    resource.resource_name = subject.name;
    for (const auto& [name, value] : changes) {
        resource.configs.push_back({.name = name,
                                    .config_operation = value.has_value()
                                                            ? protocol::ConfigOperation::set
                                                            : protocol::ConfigOperation::remove,
                                    .value = value});
    }
    request.resources.push_back(std::move(resource));
    return request;
}

void Admin::alter_configs(const ConfigResource& subject,
                          const std::map<std::string, std::optional<std::string>>& changes,
                          ClientDone<void> done) {
    retries_.ask<protocol::IncrementalAlterConfigsResponse, void>(
        subject.broker,
        alter_configs_request(subject, changes),
        [subject](const protocol::IncrementalAlterConfigsResponse& response) {
            return only_success(response.responses, subject.name);
        },
        std::move(done));
}

}  // namespace glasslog::client
