#pragma once

// The client side: one connection to one endpoint, opened for the first request and again after it
// was lost. Negotiates versions, logs in if the transport has credentials, sends requests in order,
// and applies a timeout to each request.

#include "core/base/bytes.hpp"
#include "core/base/expected.hpp"
#include "core/base/ids.hpp"
#include "core/base/payload.hpp"
#include "core/base/time.hpp"
#include "core/base/unique_function.hpp"
#include "core/protocol/api.hpp"
#include "core/protocol/codec/codec.hpp"
#include "core/runtime/runtime.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>

namespace glasslog::rpc {

enum class RpcFailure : std::uint8_t {
    unreachable,  // could not connect; nothing was sent
    lost,         // the connection was lost before the response; the request may have been executed
    timed_out,    // the request may have been executed, unless is_unsent
    full,         // queued_count_max; nothing was sent
    unsupported,  // no common version; nothing was sent
    garbage,      // the response is malformed or belongs to no request
    rejected,     // the login failed; nothing was sent
};

const char* name(RpcFailure failure);

// What is known about why a connection has ended, so that a program can advise its user.
enum class Symptom : std::uint8_t {
    none,
    tls,             // TLS has failed, or the listener needs it
    closed_by_peer,  // the peer has closed the connection without a reason
};

struct RpcError {
    RpcFailure failure = RpcFailure::lost;
    std::string detail;
    bool is_unsent = false;  // timed_out before the request was sent
    Symptom symptom = Symptom::none;
    runtime::Endpoint peer = {};  // set if a connection has failed

    std::string text() const;
};

// The node that an address should lead to.
struct PeerId {
    std::string cluster_id;
    NodeId node = no_node;
};

struct ClientConfig {
    std::string client_id = "glasslog";
    std::size_t in_flight_count_max = 5;    // sent and unanswered
    std::size_t queued_count_max = 10'000;  // requests that wait to be sent
    std::size_t response_bytes_max = 256 * 1024 * 1024;
    Duration connect_timeout = Duration::seconds(10);

    // Wait before connecting again after a failure. Doubles each time, with 20% of jitter.
    Duration reconnect_backoff = Duration::milliseconds(50);
    Duration reconnect_backoff_max = Duration::milliseconds(1000);

    // With a cluster id, a connection to another broker fails as `unreachable`. An outdated DNS
    // entry or a reused address would otherwise keep the client there for ever. Kafka checks the
    // ids from 4.4 on. Source: KIP-1242.
    PeerId expected = {};
};

// The versions in the response to ApiVersions.
using PeerVersions = std::map<protocol::ApiKey, protocol::VersionRange>;

enum class AnswerKind : std::uint8_t { expected, none };  // none: Produce with acks=0

struct SendOptions {
    Duration timeout = Duration::seconds(30);  // from the call to the response
    AnswerKind answer = AnswerKind::expected;

    // Limits the version, which is otherwise the highest that both sides support.
    std::optional<protocol::Version> version_max;

    // The request is not sent if the peer supports only lower versions, because they have a
    // different meaning.
    std::optional<protocol::Version> version_min;
};

// A decoded response and its version.
template <typename Response>
struct Answered {
    Response response;
    protocol::Version version;
};

// Callbacks run on the reactor's executor, after the call has returned, and exactly once while the
// client exists. A callback must not destroy the client.
class Client {
public:
    template <typename Response>
    using Done = UniqueFunction<void(Expected<Answered<Response>, RpcError>)>;

    Client(const runtime::Runtime& runtime,
           const runtime::Endpoint& peer,
           const ClientConfig& config);
    ~Client();
    Client(const Client&) = delete;
    Client& operator=(const Client&) = delete;

    // client.send<ProduceResponse>(request, options, done) queues the request; requests are sent in
    // the order of the calls. With AnswerKind::none, `done` gets a default response when the
    // request is sent. If the connection fails, all queued and unanswered requests fail; the client
    // does not retry them.
    template <typename Response, typename Request>
    void send(Request request, const SendOptions& options, Done<Response> done) {
        Call call;
        call.key = Request::key;
        call.ours = Request::versions;
        call.options = options;
        call.encode = [body = std::move(request)](protocol::Version version) {
            return protocol::encode(body, version);
        };
        call.finish = [callback = std::move(done)](Expected<Reply, RpcError> reply) mutable {
            callback(decode_reply<Response>(std::move(reply)));
        };
        enqueue(std::move(call));
    }

    // Closes the connection. All queued and unanswered requests fail with RpcFailure::lost.
    void disconnect();

    // The peer reads no request for this long because of a quota (KIP-219). That time does not
    // count for the timeout of any request: a new connection would evade the quota.
    void throttle(Duration time);

    Instant throttled_until() const;
    bool is_connected() const;
    std::size_t in_flight_count() const;
    std::size_t queued_count() const;
    const runtime::Endpoint& peer() const;

    // Empty before the first connection.
    const std::optional<PeerVersions>& peer_versions() const;

private:
    struct Reply {
        Bytes body;  // after the response header
        protocol::Version version;
        AnswerKind answer = AnswerKind::expected;
    };

    struct Call {
        protocol::ApiKey key{};
        protocol::VersionRange ours;
        SendOptions options;
        Instant deadline;
        UniqueFunction<Payload(protocol::Version)> encode;
        UniqueFunction<void(Expected<Reply, RpcError>)> finish;
    };

    class Link;  // the connection and its queue

    template <typename Response>
    static Expected<Answered<Response>, RpcError> decode_reply(Expected<Reply, RpcError> reply) {
        if (!reply) return Unexpected{std::move(reply).error()};
        if (reply->answer == AnswerKind::none) {
            return Answered<Response>{Response{}, reply->version};
        }
        auto response = protocol::decode<Response>(reply->body, reply->version);
        if (response) return Answered<Response>{std::move(response).value(), reply->version};
        return Unexpected{RpcError{RpcFailure::garbage, response.error().text()}};
    }

    void enqueue(Call call);

    std::unique_ptr<Link> link_;
};

}  // namespace glasslog::rpc
