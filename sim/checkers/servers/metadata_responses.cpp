// Judges the responses that direct clients to brokers, by the image of the connection's reactor. If
// that has changed during the request, it is unknown which one a response was made from.

#include "core/broker/reactor.hpp"
#include "core/protocol/messages/cluster/describe_cluster.hpp"
#include "core/protocol/messages/configs/describe_configs.hpp"
#include "core/protocol/messages/groups/find_coordinator.hpp"
#include "core/protocol/messages/topics/describe_topic_partitions.hpp"
#include "core/protocol/messages/topics/metadata.hpp"
#include "sim/checkers/servers/response_checks.hpp"
#include "sim/specification/servers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>
#include <utility>
#include <vector>

namespace glasslog::sim::servers {
namespace {

using protocol::MetadataRequest;
using protocol::MetadataResponse;
using protocol::WireError;

// Returns nullptr unless the client can use this broker.
const metadata::ListenerEndpoint* usable_endpoint(const Exchange& exchange, NodeId id) {
    const metadata::Broker* const broker = exchange.image->find_broker(id);
    if (broker == nullptr || broker->is_fenced) return nullptr;
    return broker->find_endpoint(exchange.line.listener);
}

template <typename Shown>
bool is_usable_address(const Exchange& exchange, const Shown& shown) {
    const metadata::ListenerEndpoint* const endpoint = usable_endpoint(exchange, shown.node_id);
    return endpoint != nullptr && endpoint->host == shown.host && endpoint->port == shown.port;
}

Complaint judge_shown_brokers(const Exchange& exchange,
                              const std::vector<MetadataResponse::Broker>& brokers) {
    std::vector<NodeId> usable;
    exchange.image->brokers.for_each([&](NodeId id, const metadata::BrokerPtr&) {
        if (usable_endpoint(exchange, id) != nullptr) usable.push_back(id);
    });
    std::vector<NodeId> shown;
    for (const MetadataResponse::Broker& broker : brokers) {
        if (!is_usable_address(exchange, broker))
            return fmt::format("broker {} cannot be used at this address", broker.node_id);
        shown.push_back(broker.node_id);
    }
    std::ranges::sort(shown);
    return shown == usable ? Complaint() : "a usable broker is missing, or listed twice";
}

template <typename Shown>
bool is_shown_rightly(const Exchange& exchange,
                      const Shown& shown,
                      const metadata::PartitionState& state) {
    const bool has_leader = usable_endpoint(exchange, state.leader) != nullptr;
    return shown.leader_id == (has_leader ? state.leader : no_node) &&
           (shown.error_code == WireError::none) == has_leader &&
           shown.replica_nodes == state.replicas && shown.isr_nodes == state.isr;
}

Complaint judge_shown_topic(const Exchange& exchange, const MetadataResponse::Topic& shown) {
    const metadata::Topic* const topic = shown.name ? exchange.image->find_topic(*shown.name)
                                                    : exchange.image->find_topic(shown.topic_id);
    const bool is_unknown = shown.error_code == WireError::unknown_topic_or_partition ||
                            shown.error_code == WireError::unknown_topic_id;
    if (is_unknown && topic != nullptr) return fmt::format("{} is called unknown", topic->name);
    if (shown.error_code != WireError::none) return std::nullopt;
    if (topic == nullptr || (exchange.version() >= 10 && shown.topic_id != topic->id))
        return "a topic is shown that does not exist";
    std::set<PartitionIndex> indexes;
    for (const MetadataResponse::Partition& partition : shown.partitions) {
        const metadata::PartitionState* const state = topic->find(partition.partition_index);
        if (state == nullptr || !indexes.insert(partition.partition_index).second ||
            !is_shown_rightly(exchange, partition, *state) ||
            (exchange.version() >= 7 && partition.leader_epoch != state->leader_epoch))
            return fmt::format("{}-{} is shown wrongly", topic->name, partition.partition_index);
    }
    if (indexes.size() == topic->partitions.size()) return std::nullopt;
    return fmt::format("a partition of {} is missing", topic->name);
}

// A list of all topics lacks those that the client may not describe.
bool may_hide_topics(const Exchange& exchange) {
    return exchange.server.program.reactor(0).authorizer() != nullptr;
}

Complaint judge_shown_topics(const Exchange& exchange, const MetadataResponse& response) {
    std::set<std::string_view> names;
    for (const MetadataResponse::Topic& shown : response.topics) {
        if (Complaint complaint = judge_shown_topic(exchange, shown)) return complaint;
        if (shown.name) names.insert(*shown.name);
    }
    const auto& asked = exchange.asked.as<MetadataRequest>().topics;
    if (asked && !(asked->empty() && exchange.version() == 0)) {
        const auto is_shown = [&](const MetadataRequest::Topic& topic) {
            return !topic.topic_id.is_zero() || !topic.name || names.contains(*topic.name);
        };
        const bool fits =
            response.topics.size() <= asked->size() && std::ranges::all_of(*asked, is_shown);
        return fits ? Complaint() : "the topics are not the requested ones";
    }
    const bool has_all = names.size() == exchange.image->topics.size();
    return has_all || may_hide_topics(exchange) ? Complaint() : "a topic is missing";
}

using PagePlace = std::pair<std::string, PartitionIndex>;

// Returns the partitions that are left for this page and the following ones, in their order.
std::vector<PagePlace> partitions_from_cursor(const Exchange& exchange) {
    const auto& request = exchange.asked.as<protocol::DescribeTopicPartitionsRequest>();
    PagePlace first;
    if (request.cursor) first = {request.cursor->topic_name, request.cursor->partition_index};
    std::vector<PagePlace> all;
    exchange.image->topics.for_each([&](const std::string& name, const metadata::TopicPtr& topic) {
        const auto is_named = [&](const auto& asked) { return asked.name == name; };
        if (!request.topics.empty() && std::ranges::none_of(request.topics, is_named)) return;
        for (std::int32_t index = 0; index < std::ssize(topic->partitions); ++index)
            all.emplace_back(name, PartitionIndex(index));
    });
    std::erase_if(all, [&](const PagePlace& place) { return place < first; });
    std::ranges::sort(all);
    return all;
}

// A client that follows the cursors must see each partition once (KIP-966).
Complaint judge_page(const Exchange& exchange) {
    using Request = protocol::DescribeTopicPartitionsRequest;
    const auto& response = exchange.response_to<Request>();
    const std::vector<PagePlace> due = partitions_from_cursor(exchange);
    std::vector<PagePlace> shown;
    for (const auto& topic : response.topics) {
        for (const auto& partition : topic.partitions)
            shown.emplace_back(topic.name.value_or(""), partition.partition_index);
    }
    const std::int32_t limit = std::max(exchange.asked.as<Request>().response_partition_limit, 1);
    if (std::ssize(shown) > limit || shown.empty() != due.empty())
        return "the page is empty or too long";
    const auto& next = response.next_cursor;
    if (next) shown.emplace_back(next->topic_name, next->partition_index);
    const bool fits = next ? std::ranges::mismatch(shown, due).in1 == shown.end() : shown == due;
    return fits ? Complaint() : "the page or its cursor skips or repeats a partition";
}

Complaint judge_own_settings(const metadata::ConfigValues& own,
                             const protocol::DescribeConfigsResponse::Resource& result) {
    for (const auto& shown : result.configs) {
        const auto set = own.find(shown.name);
        const bool is_shown_as_own = shown.config_source == protocol::ConfigSource::dynamic_topic;
        if (is_shown_as_own != (set != own.end()) ||
            (is_shown_as_own && shown.value != set->second))
            return fmt::format("the setting {} is shown wrongly", shown.name);
    }
    return std::nullopt;
}

Complaint judge_coordinator(const Exchange& exchange,
                            const protocol::FindCoordinatorResponse::Coordinator& shown) {
    const std::array topics{GroupLog::topic(), TransactionLog::topic(), ShareLog::topic()};
    const auto type =
        static_cast<std::uint8_t>(exchange.asked.as<protocol::FindCoordinatorRequest>().key_type);
    const metadata::Topic* const topic =
        type < topics.size() ? exchange.image->find_topic(topics[type]) : nullptr;
    const NodeId leader =
        topic == nullptr ? no_node : topic->find(home_of(shown.key, *topic))->leader;
    if (shown.error_code == WireError::coordinator_not_available &&
        usable_endpoint(exchange, leader) != nullptr)
        return fmt::format("the coordinator of {} is available", shown.key);
    if (shown.error_code != WireError::none ||
        (shown.node_id == leader && is_usable_address(exchange, shown)))
        return std::nullopt;
    return fmt::format("the coordinator of {} is elsewhere", shown.key);
}

}  // namespace

bool is_absurd_metadata(const Asked& asked) {
    const auto& topics = asked.as<MetadataRequest>().topics;
    return topics && std::ranges::any_of(*topics, [](const MetadataRequest::Topic& topic) {
               return !topic.name && topic.topic_id.is_zero();
           });
}

void check_metadata(const Exchange& exchange) {
    const auto& response = exchange.response_to<MetadataRequest>();
    const auto is_malformed = [](const MetadataResponse::Topic& topic) {
        return topic.error_code == WireError::invalid_request ||
               topic.error_code == WireError::unknown_server_error;
    };
    if (!exchange.has_same_image() || std::ranges::any_of(response.topics, is_malformed)) return;
    const Complaint complaint = judge_shown_brokers(exchange, response.brokers);
    exchange.report(property::metadata_matches_image,
                    complaint ? complaint : judge_shown_topics(exchange, response));
}

void check_described_partitions(const Exchange& exchange) {
    if (!exchange.has_same_image()) return;
    for (const auto& topic :
         exchange.response_to<protocol::DescribeTopicPartitionsRequest>().topics) {
        for (const auto& shown : topic.partitions) {
            const auto* const state =
                exchange.image->find_partition(topic.topic_id, shown.partition_index);
            const bool is_right =
                state != nullptr && is_shown_rightly(exchange, shown, *state) &&
                shown.leader_epoch == state->leader_epoch &&
                shown.eligible_leader_replicas == state->eligible_leader_replicas &&
                shown.last_known_elr == state->last_known_elr;
            exchange.report(property::metadata_matches_image,
                            is_right ? Complaint() : "a partition is shown wrongly");
        }
    }
    const auto& cursor = exchange.asked.as<protocol::DescribeTopicPartitionsRequest>().cursor;
    const bool is_valid = !cursor || cursor->partition_index >= PartitionIndex(0);
    if (is_valid && !may_hide_topics(exchange))
        exchange.report(property::metadata_matches_image, judge_page(exchange));
}

void check_described_cluster(const Exchange& exchange) {
    const auto& response = exchange.response_to<protocol::DescribeClusterRequest>();
    if (!exchange.has_same_image() || response.error_code != WireError::none ||
        response.endpoint_type != protocol::EndpointType::brokers)
        return;
    std::vector<MetadataResponse::Broker> unfenced;
    for (const auto& shown : response.brokers) {
        if (!shown.is_fenced) unfenced.push_back({shown.broker_id, shown.host, shown.port});
    }
    exchange.report(property::metadata_matches_image, judge_shown_brokers(exchange, unfenced));
}

void check_described_configs(const Exchange& exchange) {
    if (!exchange.has_same_image()) return;
    for (const auto& result : exchange.response_to<protocol::DescribeConfigsRequest>().results) {
        if (result.resource_type != protocol::ConfigResourceType::topic || result.configs.empty())
            continue;
        const auto& own = exchange.image->configs_of({result.resource_type, result.resource_name});
        exchange.report(property::metadata_matches_image, judge_own_settings(own, result));
    }
}

void check_find_coordinator(const Exchange& exchange) {
    using Request = protocol::FindCoordinatorRequest;
    if (!exchange.has_same_image()) return;
    const auto& response = exchange.response_to<Request>();
    auto all = response.coordinators;
    if (exchange.version() < 4) {
        all.push_back({.key = exchange.asked.as<Request>().coordinator_key,
                       .node_id = response.node_id,
                       .host = response.host,
                       .port = response.port,
                       .error_code = response.error_code});
    }
    for (const auto& shown : all)
        exchange.report(property::metadata_matches_image, judge_coordinator(exchange, shown));
}

void check_leader_hint(const Exchange& exchange,
                       const NamedPartition& named,
                       NodeId leader,
                       LeaderEpoch epoch) {
    if (leader == no_node || !exchange.has_same_image()) return;
    const metadata::Topic* const topic = exchange.lasting_topic(named);
    const metadata::PartitionState* const state = topic ? topic->find(named.index) : nullptr;
    const bool is_right =
        state != nullptr && state->leader == leader && state->leader_epoch == epoch;
    exchange.report(property::metadata_matches_image,
                    is_right ? Complaint() : "the broker suggests another leader than it knows");
}

}  // namespace glasslog::sim::servers
