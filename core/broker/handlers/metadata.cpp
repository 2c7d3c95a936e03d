// Metadata, DescribeCluster, DescribeTopicPartitions: from the image of this reactor. Only the
// automatic creation of topics sends a request to the controller.

#include "core/protocol/messages/topics/metadata.hpp"

#include "core/broker/client_view.hpp"
#include "core/broker/handlers/auto_create.hpp"
#include "core/broker/handlers/routes.hpp"
#include "core/broker/reactor.hpp"
#include "core/config/settings/connections.hpp"
#include "core/config/settings/logs.hpp"
#include "core/config/values.hpp"
#include "core/metadata/controller/topic_name.hpp"
#include "core/protocol/messages/cluster/describe_cluster.hpp"
#include "core/protocol/messages/topics/describe_topic_partitions.hpp"

#include <algorithm>
#include <set>

namespace glasslog::broker {
namespace {

using protocol::MetadataRequest;
using protocol::MetadataResponse;
using protocol::Version;
using protocol::WireError;

constexpr std::int32_t not_asked = INT32_MIN;

// One request creates at most this many topics automatically. Clients repeat the request while
// topics are missing.
constexpr std::size_t created_per_request_max = 100;

// What the response shows depends on the version of the request.
struct Shown {
    const ClientView& reach;
    Version version;
};

MetadataResponse::Partition describe(const metadata::PartitionState& state,
                                     PartitionIndex index,
                                     const Shown& shown) {
    MetadataResponse::Partition partition;
    const ShownLeader leader = shown.reach.leader(state, shown.version >= Version(6));
    partition.partition_index = index;
    partition.error_code = leader.error;
    partition.leader_id = leader.id;
    partition.offline_replicas = shown.reach.offline_replicas(state);
    partition.leader_epoch = state.leader_epoch;
    partition.replica_nodes = state.replicas;
    partition.isr_nodes = state.isr;
    return partition;
}

MetadataResponse::Topic describe(const metadata::Topic& topic,
                                 std::int32_t operations,
                                 const Shown& shown) {
    MetadataResponse::Topic out;
    out.name = topic.name;
    out.topic_id = topic.id;
    out.is_internal = metadata::is_internal_topic(topic.name);
    out.topic_authorized_operations = operations;
    out.partitions.reserve(topic.partitions.size());
    for (std::size_t i = 0; i < topic.partitions.size(); ++i) {
        out.partitions.push_back(
            describe(topic.partitions[i], PartitionIndex(static_cast<std::int32_t>(i)), shown));
    }
    return out;
}

// All registered brokers that have this listener, also fenced ones.
template <typename Visit>
void for_each_registered(const metadata::Image& image, const std::string& listener, Visit visit) {
    image.brokers.for_each([&](NodeId id, const metadata::BrokerPtr& broker) {
        const metadata::ListenerEndpoint* endpoint = broker->find_endpoint(listener);
        if (endpoint != nullptr) visit(id, *broker, *endpoint);
    });
}

template <typename Visit>
void for_each_reachable(const metadata::Image& image, const std::string& listener, Visit visit) {
    for_each_registered(
        image,
        listener,
        [&](NodeId id, const metadata::Broker& broker, const metadata::ListenerEndpoint& endpoint) {
            if (!broker.is_fenced) visit(id, broker, endpoint);
        });
}

// Clients cannot reach the controllers of KRaft, so they get a broker that forwards their requests.
NodeId shown_controller(const Reactor& reactor) {
    const NodeId controller = reactor.image().controller;
    return reactor.config().zookeeper && controller != no_node ? controller
                                                               : reactor.config().node_id;
}

class MetadataAnswer {
public:
    MetadataAnswer(Reactor& reactor, const Call<MetadataRequest>& call)
        : reactor_(reactor), image_(reactor.image()), call_(call), reach_(image_, call.listener) {}

    MetadataResponse make() {
        const auto& topics = call_.body.topics;
        if (topics && uses_ids_too_early(*topics)) return reject_all(*topics);
        // In version 0 the list cannot be null: an empty list requests all.
        const bool asks_all = !topics || (call_.version == Version(0) && topics->empty());
        if (asks_all) {
            image_.topics.for_each([&](const std::string&, const metadata::TopicPtr& topic) {
                if (call_.access.may(AclOperation::describe, AclResource::topic(topic->name)))
                    add_known(*topic);
            });
        } else {
            for (const MetadataRequest::Topic& topic : *topics)
                add(topic);
        }
        add_cluster();
        return std::move(response_);
    }

private:
    void add_known(const metadata::Topic& topic) {
        const std::int32_t operations =
            call_.body.include_topic_authorized_operations
                ? call_.access.operations(AclResource::topic(topic.name))
                : not_asked;
        response_.topics.push_back(describe(topic, operations, {reach_, call_.version}));
    }

    bool may_describe(const std::string& name) const {
        return call_.access.require(AclOperation::describe, AclResource::topic(name));
    }

    // Versions 10 and 11 have the fields for topic ids, but do not support them (KAFKA-12701).
    bool uses_ids_too_early(const std::vector<MetadataRequest::Topic>& topics) const {
        if (call_.version < Version(10) || call_.version >= Version(12)) return false;
        return std::ranges::any_of(topics, [](const MetadataRequest::Topic& topic) {
            return !topic.name || !topic.topic_id.is_zero();
        });
    }

    static MetadataResponse reject_all(const std::vector<MetadataRequest::Topic>& topics) {
        MetadataResponse response;
        for (const MetadataRequest::Topic& topic : topics) {
            response.topics.push_back({.error_code = WireError::invalid_request,
                                       .name = topic.name.value_or(""),
                                       .topic_id = topic.topic_id});
        }
        return response;
    }

    void add(const MetadataRequest::Topic& asked) {
        const bool by_id = call_.version >= Version(12) && !asked.topic_id.is_zero();
        if (by_id) return add_by_id(asked.topic_id);
        if (!asked.name && call_.version >= Version(12)) {
            is_malformed_ = true;
            return add_error(WireError::unknown_server_error, "");
        }
        const std::string name = asked.name.value_or("");
        if (!names_.insert(name).second) return;
        if (!may_describe(name)) return add_error(WireError::topic_authorization_failed, name);
        if (const metadata::Topic* topic = image_.find_topic(name)) return add_known(*topic);
        if (metadata::topic_name_complaint(name))
            return add_error(WireError::invalid_topic_exception, name);
        if (call_.body.allow_auto_topic_creation &&
            reactor_.config().get(settings::auto_create_topics_enable)) {
            if (!call_.access.may(AclOperation::create, AclResource::cluster()) &&
                !call_.access.require(AclOperation::create, AclResource::topic(name)))
                return add_error(WireError::topic_authorization_failed, name);
            if (++missing_count_ <= created_per_request_max) auto_create_topic(reactor_, name);
        }
        add_error(WireError::unknown_topic_or_partition, name);
    }

    void add_by_id(const Uuid& id) {
        if (!ids_.insert(id).second) return;
        const metadata::Topic* const topic = image_.find_topic(id);
        if (topic != nullptr && may_describe(topic->name)) {
            names_.insert(topic->name);
            return add_known(*topic);
        }
        MetadataResponse::Topic unknown;
        unknown.error_code =
            topic == nullptr ? WireError::unknown_topic_id : WireError::topic_authorization_failed;
        unknown.topic_id = id;
        response_.topics.push_back(std::move(unknown));
    }

    void add_error(WireError error, const std::string& name) {
        MetadataResponse::Topic topic;
        topic.error_code = error;
        topic.name = name;
        topic.is_internal = metadata::is_internal_topic(name);
        response_.topics.push_back(std::move(topic));
    }

    void add_cluster() {
        if (is_malformed_) {
            response_.error_code = WireError::unknown_server_error;
            return;
        }
        response_.cluster_id = reactor_.cluster_id();
        response_.controller_id = shown_controller(reactor_);
        const bool asks_operations = call_.body.include_cluster_authorized_operations;
        response_.cluster_authorized_operations =
            asks_operations ? call_.access.operations(AclResource::cluster()) : not_asked;
        for_each_reachable(
            image_,
            call_.listener,
            [&](NodeId id,
                const metadata::Broker& broker,
                const metadata::ListenerEndpoint& endpoint) {
                response_.brokers.push_back({id, endpoint.host, endpoint.port, broker.rack});
            });
    }

    Reactor& reactor_;
    const metadata::Image& image_;
    const Call<MetadataRequest>& call_;
    ClientView reach_;
    MetadataResponse response_;
    std::set<std::string> names_;  // each topic is returned once
    std::set<Uuid> ids_;
    std::size_t missing_count_ = 0;
    bool is_malformed_ = false;
};

using DescribePartitions = protocol::DescribeTopicPartitionsResponse;

DescribePartitions::Partition describe_page_entry(const metadata::PartitionState& state,
                                                  PartitionIndex index,
                                                  const ClientView& reach) {
    DescribePartitions::Partition out;
    const ShownLeader leader = reach.leader(state, true);
    out.error_code = leader.error;
    out.partition_index = index;
    out.leader_id = leader.id;
    out.offline_replicas = reach.offline_replicas(state);
    out.leader_epoch = state.leader_epoch;
    out.replica_nodes = state.replicas;
    out.isr_nodes = state.isr;
    out.eligible_leader_replicas = state.eligible_leader_replicas;
    out.last_known_elr = state.last_known_elr;
    return out;
}

// Sorted names of topics from the cursor on: the requested ones, or all if none are requested.
std::set<std::string> page_names(const metadata::Image& image,
                                 const Call<protocol::DescribeTopicPartitionsRequest>& call) {
    const protocol::DescribeTopicPartitionsRequest& request = call.body;
    std::set<std::string> names;
    for (const auto& topic : request.topics)
        names.insert(topic.name);
    if (request.topics.empty()) {
        image.topics.for_each([&](const std::string& name, const metadata::TopicPtr&) {
            if (call.access.may(AclOperation::describe, AclResource::topic(name)))
                names.insert(name);
        });
    }
    if (request.cursor) names.erase(names.begin(), names.lower_bound(request.cursor->topic_name));
    return names;
}

// The partitions of a topic for one page: at most `limit`, from `first` on.
struct PageSlice {
    std::int32_t first = 0;
    std::int32_t limit = 0;
};

// Adds the partitions of one topic that fit the page. Returns true if the page is full.
bool add_page_topic(const metadata::Topic& topic,
                    PageSlice slice,
                    const ClientView& reach,
                    DescribePartitions& out) {
    const auto [first, limit] = slice;
    DescribePartitions::Topic described;
    described.name = topic.name;
    described.topic_id = topic.id;
    described.is_internal = metadata::is_internal_topic(topic.name);
    const auto count = static_cast<std::int32_t>(topic.partitions.size());
    const std::int32_t end = std::min(count, first > count - limit ? count : first + limit);
    for (std::int32_t i = first; i < end; ++i) {
        described.partitions.push_back(
            describe_page_entry(topic.partitions[static_cast<std::size_t>(i)],
                                PartitionIndex(i),
                                reach));
    }
    out.topics.push_back(std::move(described));
    if (end >= count) return false;
    out.next_cursor = DescribePartitions::Cursor{topic.name, PartitionIndex(end)};
    return true;
}

void add_page_error(WireError error, const std::string& name, DescribePartitions& out) {
    DescribePartitions::Topic topic;
    topic.error_code = error;
    topic.name = name;
    topic.is_internal = metadata::is_internal_topic(name);
    out.topics.push_back(std::move(topic));
}

void handle_metadata(Reactor& reactor, Call<protocol::MetadataRequest> call) {
    call.answer(MetadataAnswer(reactor, call).make());
}

void handle_describe_cluster(Reactor& reactor, Call<protocol::DescribeClusterRequest> call) {
    protocol::DescribeClusterResponse response;
    response.endpoint_type = call.body.endpoint_type;
    if (call.body.endpoint_type != protocol::EndpointType::brokers) {
        const bool is_known = call.body.endpoint_type == protocol::EndpointType::controllers;
        response.error_code =
            is_known ? WireError::mismatched_endpoint_type : WireError::unsupported_endpoint_type;
        response.error_message =
            fmt::format("a broker's listener only supports endpoint type 1 (brokers), not type {}",
                        static_cast<int>(call.body.endpoint_type));
        return call.answer(response);
    }
    response.cluster_id = reactor.cluster_id();
    response.controller_id = shown_controller(reactor);
    if (call.body.include_cluster_authorized_operations) {
        response.cluster_authorized_operations = call.access.operations(AclResource::cluster());
    }
    for_each_registered(
        reactor.image(),
        call.listener,
        [&](NodeId id, const metadata::Broker& broker, const metadata::ListenerEndpoint& endpoint) {
            if (broker.is_fenced && !call.body.include_fenced_brokers) return;
            response.brokers.push_back(
                {id, endpoint.host, endpoint.port, broker.rack, broker.is_fenced});
        });
    call.answer(response);
}

void handle_describe_topic_partitions(Reactor& reactor,
                                      Call<protocol::DescribeTopicPartitionsRequest> call) {
    const metadata::Image& image = reactor.image();
    const auto& cursor = call.body.cursor;
    DescribePartitions response;
    if (cursor && cursor->partition_index < PartitionIndex(0)) {
        for (const auto& topic : call.body.topics)
            add_page_error(WireError::invalid_request, topic.name, response);
        return call.answer(response);
    }
    const auto page_max = reactor.config().get(settings::max_request_partition_size_limit);
    const ClientView reach(image, call.listener);
    // With a limit below 1 the client would get empty pages forever.
    std::int32_t left = std::clamp(call.body.response_partition_limit, 1, page_max);
    for (const std::string& name : page_names(image, call)) {
        if (!call.access.require(AclOperation::describe, AclResource::topic(name))) {
            add_page_error(WireError::topic_authorization_failed, name, response);
            continue;
        }
        const metadata::Topic* topic = image.find_topic(name);
        if (topic == nullptr) {
            const bool is_valid = !metadata::topic_name_complaint(name);
            add_page_error(is_valid ? WireError::unknown_topic_or_partition
                                    : WireError::invalid_topic_exception,
                           name,
                           response);
            continue;
        }
        if (left == 0) {
            response.next_cursor = DescribePartitions::Cursor{name, PartitionIndex(0)};
            break;
        }
        const bool is_first = cursor && cursor->topic_name == name;
        const std::int32_t first = is_first ? cursor->partition_index.value() : 0;
        const bool is_full = add_page_topic(*topic, {first, left}, reach, response);
        response.topics.back().topic_authorized_operations =
            call.access.operations(AclResource::topic(name));
        if (is_full) break;
        left -= static_cast<std::int32_t>(response.topics.back().partitions.size());
    }
    call.answer(response);
}

}  // namespace

Routes metadata_routes() {
    return routes_to<handle_metadata, handle_describe_cluster, handle_describe_topic_partitions>;
}

}  // namespace glasslog::broker
