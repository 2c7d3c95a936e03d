// FindCoordinator: the coordinator of a group is the leader of its partition of __consumer_offsets.

#include "core/protocol/messages/find_coordinator.hpp"

#include "core/broker/client_view.hpp"
#include "core/broker/handlers/auto_create.hpp"
#include "core/broker/handlers/routes.hpp"
#include "core/broker/reactor.hpp"
#include "core/coordinator/service.hpp"
#include "core/trace/log.hpp"

#include <algorithm>

namespace glasslog::broker {
namespace {

using protocol::WireError;
using FindCall = Call<protocol::FindCoordinatorRequest>;
using FoundCoordinator = protocol::FindCoordinatorResponse::Coordinator;

enum class KeyType : std::int8_t { group, transaction, share };

FoundCoordinator no_coordinator(const std::string& key, WireError error, std::string message) {
    return {key, no_node, "", -1, error, std::move(message)};
}

// Starts to create the topic if it can. Returns the message for the client.
std::string prepare_offsets_topic(Reactor& reactor) {
    const std::int64_t factor = reactor.config().groups.offsets.replication_factor;
    const auto broker_count = std::ssize(reactor.image().brokers);
    if (broker_count >= factor) {
        auto_create_topic(reactor, std::string(coordinator::offsets_topic));
        return "__consumer_offsets is being created";
    }
    const std::string message = fmt::format(
        "cannot create __consumer_offsets: offsets.topic.replication.factor is {}, but "
        "the number of brokers is {}; start more brokers, or lower the setting",
        factor,
        broker_count);
    trace::log(reactor.runtime().trace, trace::LogLevel::warning, "coordinator", message);
    return message;
}

// A key of a share group is GROUP:TOPIC-ID:PARTITION.
FoundCoordinator unsupported_coordinator(const FindCall& call, const std::string& key) {
    const auto type = static_cast<KeyType>(call.body.key_type);
    const bool is_share = type == KeyType::share && call.version >= protocol::Version(6) &&
                          std::ranges::count(key, ':') >= 2;
    if (type != KeyType::transaction && !is_share)
        return no_coordinator(key, WireError::invalid_request, "the key or its type is invalid");
    return no_coordinator(key,
                          WireError::unsupported_version,
                          "transactions and share groups are not supported yet");
}

std::vector<FoundCoordinator> find_coordinators(Reactor& reactor, const FindCall& call) {
    const metadata::Image& image = reactor.image();
    const metadata::Topic* topic = image.find_topic(coordinator::offsets_topic);
    const bool is_group = static_cast<KeyType>(call.body.key_type) == KeyType::group;
    const std::string missing = is_group && topic == nullptr
                                    ? prepare_offsets_topic(reactor)
                                    : "the group's partition of __consumer_offsets has no leader";
    const ClientView view(image, call.listener);
    const auto find_one = [&](const std::string& key) {
        if (!is_group) return unsupported_coordinator(call, key);
        NodeId leader = no_node;
        if (topic != nullptr)
            leader =
                view.leader(*topic->find(coordinator::partition_of(key, topic->partitions.size())),
                            false)
                    .id;
        if (leader == no_node)
            return no_coordinator(key, WireError::coordinator_not_available, missing);
        const auto* endpoint = image.find_broker(leader)->find_endpoint(call.listener);
        return FoundCoordinator{key, leader, endpoint->host, endpoint->port, WireError::none, ""};
    };
    std::vector<FoundCoordinator> found;
    for (const std::string& key : call.body.coordinator_keys)
        found.push_back(find_one(key));
    return found;
}

// Before version 4, a request has one key.
void handle_find_coordinator(Reactor& reactor, FindCall call) {
    if (call.body.coordinator_keys.size() > coordinator::groups_per_request_max)
        return call.responder.close_connection();
    if (call.version >= protocol::Version(4))
        return call.answer(
            protocol::FindCoordinatorResponse{.coordinators = find_coordinators(reactor, call)});
    call.body.coordinator_keys = {call.body.coordinator_key};
    const FoundCoordinator found = find_coordinators(reactor, call).front();
    call.answer(protocol::FindCoordinatorResponse{.error_code = found.error_code,
                                                  .error_message = found.error_message,
                                                  .node_id = found.node_id,
                                                  .host = found.host,
                                                  .port = found.port});
}

}  // namespace

Routes find_coordinator_routes() {
    return routes_to<handle_find_coordinator>;
}

}  // namespace glasslog::broker
