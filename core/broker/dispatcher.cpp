#include "core/broker/dispatcher.hpp"

#include "core/broker/config/security.hpp"
#include "core/broker/handlers/api_versions.hpp"
#include "core/broker/handlers/routes.hpp"
#include "core/broker/quotas/client_quotas.hpp"
#include "core/broker/reactor.hpp"
#include "core/protocol/messages/groups/find_coordinator.hpp"
#include "core/protocol/messages/partitions/fetch.hpp"
#include "core/protocol/messages/topics/metadata.hpp"
#include "core/trace/log.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::broker {
namespace {

using protocol::ApiKey;

// Produce and Fetch come first, because they are the most frequent. The forwarded APIs come last,
// because some of them have a handler of their own before them.
const Route* find_route(ApiKey key) {
    for (const auto family :
         {produce_routes,  fetch_routes,         metadata_routes,         offsets_routes,
          group_routes,    share_fetch_routes,   share_state_routes,      share_group_routes,
          streams_routes,  transaction_routes,   find_coordinator_routes, api_versions_routes,
          marker_routes,   topics_routes,        configs_routes,          describe_quotas_routes,
          security_routes, alter_configs_routes, log_dirs_routes,         forwarded_routes}) {
        for (const Route& route : family()) {
            if (route.key == key) return &route;
        }
    }
    return nullptr;
}

bool is_served(const Config& config, ApiKey key, protocol::Version version) {
    const protocol::Api* api = protocol::find_api(key);
    if (api == nullptr || !api->versions.contains(version) || !api->advertised.contains(version))
        return false;
    return config.zookeeper ? is_served_with_zookeeper(*api) : api->served_on.broker;
}

std::string why_not_served(const protocol::RequestHeader& header) {
    const protocol::Api* api = protocol::find_api(header.request_api_key);
    if (api == nullptr || header.request_api_version.value() >= api->versions.first)
        return "not supported by a broker";
    return fmt::format(
        "the client '{:.100}' is too old: version {} is the lowest, as in Kafka 4; use a library "
        "for Kafka 2.1 or later (docs/reference/compatibility.md)",
        header.client_id.value_or(""),
        api->versions.first);
}

bool is_replication(const Route& to, Reactor& reactor, const rpc::ConnectionFacts& from) {
    if (to.key != protocol::FetchRequest::key) return false;
    const FollowerSession* const session = reactor.follower_sessions().find(from.id);
    return session != nullptr && session->is_verified;
}

// Charges the time in which a request is decoded and its handler runs to request_percentage. The
// handler may respond at once, so this time delays the client after its next request. Replication
// is exempt.
void call_metered(const Route& to,
                  Reactor& reactor,
                  const rpc::ConnectionFacts& from,
                  rpc::Request request) {
    constexpr QuotaKind kind = QuotaKind::request_microseconds;
    if (!reactor.quotas().has(kind) || is_replication(to, reactor, from))
        return to.call(reactor, from, std::move(request));
    const std::string client_id = request.header.client_id.value_or("");
    const Requester requester = reactor.requester(from);
    const QuotaClient client{client_id, metadata::user_of(requester.principal)};
    // The charge is at most one window, as in Kafka: a pause of the broker must not expel members
    // of groups.
    const Duration window = Duration::seconds(reactor.config().quota_window_seconds);
    request.responder.throttle(std::min(reactor.quotas().delay(kind, client), window));
    const Instant start = reactor.runtime().clock.now();
    to.call(reactor, from, std::move(request));
    const Duration taken = reactor.runtime().clock.now() - start;
    reactor.quotas().charge(kind, client, taken.nanoseconds() / 1'000);
}

}  // namespace

void reject(Reactor& reactor,
            const rpc::ConnectionFacts& from,
            rpc::Request request,
            const std::string& why) {
    trace::log(reactor.runtime().trace,
               trace::LogLevel::info,
               "broker",
               fmt::format("closing the connection from {}: {} version {}: {}",
                           from.peer.text(),
                           protocol::api_name(request.header.request_api_key),
                           request.header.request_api_version,
                           why));
    request.responder.close_connection();
}

// In ZooKeeper mode a broker forwards a request in its own name, after it has checked the rights of
// the client. ClusterAction suffices for that, as it does for an Envelope in KRaft. Any client can
// choose the client id of a broker, so the id opens nothing without that right. Where everybody has
// it because the cluster has no ACL, everybody can also delete ACLs.
Access access_of(Reactor& reactor,
                 const rpc::ConnectionFacts& from,
                 const protocol::RequestHeader& header) {
    Access::Scene scene{reactor.authorizer(),
                        &reactor.runtime().trace,
                        from.id,
                        header.request_api_key,
                        reactor.config().zookeeper.has_value()};
    Access access(scene, reactor.requester(from));
    const Config& config = reactor.config();
    if (!config.zookeeper || !is_forwarded_by_broker(header) ||
        from.listener != config.replication_listener ||
        !access.may(AclOperation::cluster_action, AclResource::cluster()))
        return access;
    scene.authorizer = nullptr;
    return {scene, access.requester()};
}

void charge_decoded(Reactor& reactor, rpc::Responder& responder, std::size_t bytes) {
    constexpr std::size_t negligible_bytes = 4096;
    if (bytes > negligible_bytes) reactor.server().charge(responder, bytes);
}

void dispatch(Reactor& reactor, const rpc::ConnectionFacts& from, rpc::Request request) {
    // Such a node stops, but it takes time to move its leaders.
    if (would_ignore_acls(reactor.config(), reactor.image()))
        return reject(reactor, from, std::move(request), "ACLs need authorizer.class.name");
    if (!reactor.has_lease())
        return reject(reactor, from, std::move(request), "reactor 0 does not respond");
    const ApiKey key = request.header.request_api_key;
    if (!is_served(reactor.config(), key, request.header.request_api_version)) {
        if (key != protocol::ApiVersionsRequest::key) {
            const std::string why = why_not_served(request.header);
            return reject(reactor, from, std::move(request), why);
        }
        request.responder.respond(
            protocol::encode(unsupported_api_versions(), protocol::Version(0)));
        return;
    }
    // The client asks another broker. This one would send it to leaders that have been replaced.
    const bool asks_the_way =
        key == protocol::MetadataRequest::key || key == protocol::FindCoordinatorRequest::key;
    if (asks_the_way && reactor.is_ready() && reactor.replicas().is_outdated())
        return reject(reactor, from, std::move(request), "the metadata log's disk has stalled");
    if (reactor.config().zookeeper) {
        const Route* const own = find_zookeeper_route(request.header);
        if (own != nullptr) return own->call(reactor, from, std::move(request));
    }
    const Route* route = find_route(key);
    CHECK(route != nullptr, "{} has no handler", protocol::api_name(key));
    call_metered(*route, reactor, from, std::move(request));
}

}  // namespace glasslog::broker
