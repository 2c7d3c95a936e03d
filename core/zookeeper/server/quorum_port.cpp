#include "core/zookeeper/server/quorum_port.hpp"

#include "core/protocol/messages/api_versions.hpp"
#include "core/protocol/messages/cluster/envelope.hpp"

namespace glasslog::zookeeper {
namespace {

using protocol::WireError;

// Calls handler(body, respond) if the request has this type. A request that is not valid stays
// unanswered, which closes its connection.
template <typename Body>
bool serve(rpc::Request& request, auto handler) {
    if (request.header.request_api_key != Body::key) return false;
    const protocol::Version version = request.header.request_api_version;
    const auto body = protocol::decode<Body>(request.body, version);
    if (!body) return true;
    handler(*body,
            [version,
             responder = std::move(request.responder)](typename Body::Response response) mutable {
                responder.respond(protocol::encode(response, version));
            });
    return true;
}

template <typename... Bodies>
struct QuorumApis {
    static bool serve_all(rpc::Request& request, raft::ReplicatedLog& log) {
        const auto handler = [&](const auto& body, auto respond) {
            log.handle(body, std::move(respond));
        };
        return (serve<Bodies>(request, handler) || ...);
    }

    static protocol::ApiVersionsResponse versions() {
        protocol::ApiVersionsResponse response;
        for (const protocol::ApiKey key :
             {Bodies::key..., protocol::ApiVersionsRequest::key, protocol::EnvelopeRequest::key}) {
            const protocol::VersionRange& range = protocol::find_api(key)->advertised;
            response.api_keys.push_back({key, range.first, range.last});
        }
        response.supported_features.push_back({"kraft.version", 0, raft::dynamic_voters});
        return response;
    }
};

// AddRaftVoter and RemoveRaftVoter are not served. They would bypass the ACL of reconfig, and the
// leader would undo them, because it makes the voters follow /zookeeper/config.
using ServedByRaft = QuorumApis<protocol::FetchRequest,
                                protocol::VoteRequest,
                                protocol::BeginQuorumEpochRequest,
                                protocol::EndQuorumEpochRequest,
                                protocol::FetchSnapshotRequest,
                                protocol::UpdateRaftVoterRequest,
                                protocol::DescribeQuorumRequest>;

}  // namespace

QuorumPort::QuorumPort(const runtime::Runtime& runtime, raft::ReplicatedLog& log, Receive receive)
    : log_(log),
      receive_(std::move(receive)),
      server_(runtime, {.connection_count_max = 2'000}, *this) {}

Expected<runtime::Endpoint, IoError> QuorumPort::listen(const runtime::Endpoint& endpoint) {
    return server_.listen({std::string(quorum_listener), endpoint});
}

void QuorumPort::handle(const rpc::ConnectionFacts& /*from*/, rpc::Request request) {
    if (ServedByRaft::serve_all(request, log_)) return;
    const auto list_versions = [](const auto& /*body*/, auto respond) {
        respond(ServedByRaft::versions());
    };
    if (serve<protocol::ApiVersionsRequest>(request, list_versions)) return;
    serve<protocol::EnvelopeRequest>(request, [this](const auto& body, auto respond) {
        auto forwarded = decode_forwarded(body.request_data.view());
        if (!forwarded) return respond({.error_code = WireError::invalid_request});
        const bool is_leader = receive_(std::move(*forwarded));
        respond({.error_code = is_leader ? WireError::none : WireError::not_controller});
    });
}

}  // namespace glasslog::zookeeper
