// FindCoordinator: the coordinator of a group is the leader of its partition of __consumer_offsets;
// that of a transactional id is found in the same way in __transaction_state, and that of a
// partition of a share group in __share_group_state.

#include "core/protocol/messages/groups/find_coordinator.hpp"

#include "core/broker/client_view.hpp"
#include "core/broker/handlers/auto_create.hpp"
#include "core/broker/handlers/routes.hpp"
#include "core/broker/reactor.hpp"
#include "core/coordinator/group/driver/service.hpp"
#include "core/coordinator/share/machine/state_coordinator.hpp"
#include "core/coordinator/transaction/driver/transaction_topic.hpp"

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

// Returns the topic whose leaders are the coordinators for a type of key.
std::optional<std::string_view> coordinator_topic(const Reactor& reactor, KeyType type) {
    if (type == KeyType::group) return offsets_topic;
    if (type == KeyType::transaction) return transaction_topic;
    if (type == KeyType::share && !reactor.config().zookeeper) return share_state_topic;
    return std::nullopt;
}

// A key of a share group is GROUP:TOPIC-ID:PARTITION.
bool is_valid_key(const FindCall& call, const std::string& key) {
    if (static_cast<KeyType>(call.body.key_type) != KeyType::share) return true;
    return call.version >= protocol::Version(6) && std::ranges::count(key, ':') >= 2;
}

std::vector<FoundCoordinator> find_coordinators(Reactor& reactor, const FindCall& call) {
    const metadata::Image& image = reactor.image();
    const auto type = static_cast<KeyType>(call.body.key_type);
    const std::optional<std::string_view> wanted = coordinator_topic(reactor, type);
    const metadata::Topic* topic = wanted ? image.find_topic(*wanted) : nullptr;
    const auto is_valid = [&](const std::string& key) { return wanted && is_valid_key(call, key); };
    std::string missing =
        fmt::format("the key's partition of {} has no leader", wanted.value_or(""));
    if (topic == nullptr && std::ranges::any_of(call.body.coordinator_keys, is_valid))
        missing = prepare_internal_topic(reactor, *wanted);
    const ClientView view(image, call.listener);
    const auto find_one = [&](const std::string& key) {
        if (!is_valid(key))
            return no_coordinator(key,
                                  WireError::invalid_request,
                                  "the key or its type is invalid");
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
