#pragma once

// ControllerApis: serves the requests on a controller's listener. Requests of the quorum go to its
// log, all others to the metadata service. On reactor 0. An Envelope contains a client's request
// that a broker forwards (KIP-590).

#include "core/base/bytes.hpp"
#include "core/base/payload.hpp"
#include "core/broker/config/config.hpp"
#include "core/broker/security/access.hpp"
#include "core/metadata/driver/service.hpp"
#include "core/protocol/api.hpp"
#include "core/protocol/messages/api_versions.hpp"
#include "core/protocol/messages/cluster/describe_cluster.hpp"
#include "core/protocol/messages/cluster/envelope.hpp"

#include <string>
#include <utility>

namespace glasslog::broker {

class ControllerApis {
public:
    // Called with the encoded body of the response.
    using Done = UniqueFunction<void(Payload)>;

    // What is known of a request before it is decoded.
    struct Arrival {
        protocol::ApiKey key{};
        protocol::Version version;
        Access access = {};
        std::string listener = {};  // the name of the listener
    };

    ControllerApis(const runtime::Runtime& runtime,
                   metadata::Service& service,
                   const Config& config,
                   std::string cluster_id);

    // Handles a request on a controller's listener. Returns false, without calling `done`, if the
    // API or version is not served or the body is malformed; the caller closes the connection.
    bool serve(const Arrival& arrival, const Bytes& body, Done done);

    // Works like serve() for a request that a broker has forwarded. Accepts only APIs that declare
    // `is_forwarded`.
    bool serve_forwarded(const Arrival& arrival, const Bytes& body, Done done);

    // False if the request must wait until the node has caught up with the metadata log; the caller
    // closes the connection, and the client retries. A restarted node that has replayed the
    // creation of an ACL, but not yet its deletion, would admit a user whose right was revoked, and
    // a denial would be final for a user who has the right. Super users never wait, and neither do
    // the requests without which the quorum cannot elect a leader.
    bool can_authorize(protocol::ApiKey key, const Requester& requester) const;

    // Returns null if the node has no authorizer. Until the node has caught up, the authorizer has
    // the ACLs that were replayed from a snapshot on. Without one, it allows only super users.
    const metadata::Authorizer* authorizer();

    metadata::ImagePtr image() const { return service_.image(); }

    // Requests of the quorum go to its log, all others to the metadata controller. The ACLs are not
    // checked here.
    template <typename Body>
    void handle(Body body,
                protocol::Version version,
                const Requester& requester,
                metadata::Answer<typename Body::Response> done) {
        using Response = typename Body::Response;
        if constexpr (requires { service_.log().handle(body, std::move(done)); }) {
            service_.log().handle(body, std::move(done));
        } else if constexpr (metadata::ChangesToken<Body>) {
            service_.ask(
                metadata::TokenRequest<Body>{std::move(body),
                                             requester.has_own_login() ? requester.principal : "",
                                             runtime_.clock.wall(),
                                             random_token_id()},
                [done = std::move(done)](metadata::Response response) mutable {
                    done(std::get<Response>(std::move(response)));
                });
        } else {
            service_.handle<Response>(std::move(body), version, std::move(done));
        }
    }

    void handle(const protocol::EnvelopeRequest& request,
                const Access& access,
                metadata::Answer<protocol::EnvelopeResponse> done);
    void handle(const protocol::ApiVersionsRequest& request,
                protocol::Version version,
                const Requester& requester,
                metadata::Answer<protocol::ApiVersionsResponse> done);
    void handle(const protocol::DescribeClusterRequest& request,
                const std::string& listener,
                metadata::Answer<protocol::DescribeClusterResponse> done);

private:
    Uuid random_token_id();
    void add_controllers(const std::string& listener,
                         protocol::DescribeClusterResponse& response) const;

    runtime::Runtime runtime_;
    metadata::Service& service_;
    const Config& config_;
    std::string cluster_id_;
    std::optional<metadata::Authorizer> authorizer_;
};

}  // namespace glasslog::broker
