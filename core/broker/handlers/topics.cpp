// CreateTopics, CreatePartitions and DeleteTopics: forwarded to the controller, unless the broker
// forbids them or the client has exceeded its controller_mutation_rate (KIP-599).

#include "core/broker/handlers/forward.hpp"
#include "core/broker/handlers/routes.hpp"
#include "core/broker/quotas/client_quotas.hpp"
#include "core/broker/reactor.hpp"
#include "core/config/settings/logs.hpp"
#include "core/protocol/messages/topics/create_partitions.hpp"
#include "core/protocol/messages/topics/create_topics.hpp"
#include "core/protocol/messages/topics/delete_topics.hpp"

#include <algorithm>
#include <iterator>
#include <map>

namespace glasslog::broker {
namespace {

// The partitions that a request creates or deletes, by the name of the topic.
using Mutations = std::map<std::optional<std::string>, std::int64_t>;

Mutations mutations_of(const Reactor& reactor, const protocol::CreateTopicsRequest& request) {
    Mutations mutations;
    if (request.validate_only) return mutations;
    for (const auto& topic : request.topics) {
        const auto count =
            std::max<std::int64_t>(topic.num_partitions, std::ssize(topic.assignments));
        mutations[topic.name] = count > 0 ? count : reactor.config().get(settings::num_partitions);
    }
    return mutations;
}

Mutations mutations_of(const Reactor& reactor, const protocol::CreatePartitionsRequest& request) {
    Mutations mutations;
    if (request.validate_only) return mutations;
    for (const auto& topic : request.topics) {
        if (const metadata::Topic* const known = reactor.image().find_topic(topic.name))
            mutations[topic.name] = std::int64_t{topic.count} - std::ssize(known->partitions);
    }
    return mutations;
}

Mutations mutations_of(const Reactor& reactor, const protocol::DeleteTopicsRequest& request) {
    const metadata::Image& image = reactor.image();
    Mutations mutations;
    const auto add = [&mutations](const metadata::Topic* known) {
        if (known != nullptr) mutations[known->name] = std::ssize(known->partitions);
    };
    for (const std::string& name : request.topic_names)
        add(image.find_topic(name));
    for (const auto& topic : request.topics)
        add(topic.name ? image.find_topic(*topic.name) : image.find_topic(topic.topic_id));
    return mutations;
}

// Forwards the request, and charges the topics that succeed. From version `strict_from` on, a
// client over its quota gets an error; older ones are only delayed. results: the member of the
// response with a result for each topic.
template <auto results, typename Body>
void forward_mutation(Reactor& reactor, Call<Body> call, protocol::Version strict_from) {
    static constexpr QuotaKind kind = QuotaKind::changed_partitions;
    if (!reactor.quotas().has(kind)) return forward_to_controller(reactor, std::move(call));
    const Duration delay = reactor.quotas().delay(kind, call.quota_client());
    const protocol::Version version = call.version;
    if (delay > Duration() && version >= strict_from) {
        call.responder.throttle(delay);
        return call.answer(
            call.body.error_response(protocol::WireError::throttling_quota_exceeded,
                                     "the quota controller_mutation_rate is exceeded"));
    }
    Body body = std::move(call.body);
    Requester requester = call.access.requester();
    auto done = [&reactor, mutations = mutations_of(reactor, body), call = std::move(call)](
                    const typename Body::Response& response) mutable {
        std::int64_t count = 0;
        for (const auto& result : response.*results) {
            if (result.error_code == protocol::WireError::none) count += mutations[result.name];
        }
        call.responder.throttle(reactor.quotas().charge(kind, call.quota_client(), count));
        call.answer(response);
    };
    ask_controller(reactor, std::move(body), version, std::move(requester), std::move(done));
}

void handle_create_topics(Reactor& reactor, Call<protocol::CreateTopicsRequest> call) {
    forward_mutation<&protocol::CreateTopicsResponse::topics>(reactor,
                                                              std::move(call),
                                                              protocol::Version(6));
}

void handle_create_partitions(Reactor& reactor, Call<protocol::CreatePartitionsRequest> call) {
    forward_mutation<&protocol::CreatePartitionsResponse::results>(reactor,
                                                                   std::move(call),
                                                                   protocol::Version(3));
}

// The response for delete.topic.enable=false. Old versions do not have the error code.
protocol::DeleteTopicsResponse deletion_disabled(const Call<protocol::DeleteTopicsRequest>& call) {
    const auto error = call.version >= protocol::Version(3)
                           ? protocol::WireError::topic_deletion_disabled
                           : protocol::WireError::invalid_request;
    protocol::DeleteTopicsResponse response;
    for (const auto& topic : call.body.topics)
        response.responses.push_back({topic.name, topic.topic_id, error, {}});
    for (const std::string& name : call.body.topic_names)
        response.responses.push_back({name, {}, error, {}});
    return response;
}

void handle_delete_topics(Reactor& reactor, Call<protocol::DeleteTopicsRequest> call) {
    if (!reactor.config().get(settings::delete_topic_enable))
        return call.answer(deletion_disabled(call));
    forward_mutation<&protocol::DeleteTopicsResponse::responses>(reactor,
                                                                 std::move(call),
                                                                 protocol::Version(5));
}

}  // namespace

Routes topics_routes() {
    return routes_to<handle_create_topics, handle_create_partitions, handle_delete_topics>;
}

}  // namespace glasslog::broker
