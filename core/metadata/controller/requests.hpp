#pragma once

// Requests to the controller and its responses. The list of both is protocol::ControllerApis. Most
// requests are the wire messages of brokers and clients; a request is wrapped here when its
// decision also needs random numbers or the version.

#include "core/base/expected.hpp"
#include "core/base/ids.hpp"
#include "core/base/strong.hpp"
#include "core/base/time.hpp"
#include "core/base/uuid.hpp"
#include "core/metadata/image/image.hpp"
#include "core/protocol/controller_api_list.hpp"
#include "core/protocol/errors.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

namespace glasslog::metadata {

// Identifies a request that waits for its reply.
using RequestToken = Strong<struct RequestTokenTag, std::uint64_t>;

inline constexpr std::int64_t producer_id_block_size = 1'000;

// `draw` is a random number for the placement of the replicas.
struct CreateTopics {
    protocol::CreateTopicsRequest body;
    std::vector<Uuid> topic_ids;  // one for each topic of the body
    std::uint64_t draw = 0;
};

struct DeleteTopics {
    protocol::DeleteTopicsRequest body;
    protocol::Version version;
};

struct CreatePartitions {
    protocol::CreatePartitionsRequest body;
    std::uint64_t draw = 0;
};

struct AlterConfigs {
    protocol::IncrementalAlterConfigsRequest body;
};

struct UpdateFeatures {
    protocol::UpdateFeaturesRequest body;
    protocol::Version version;
};

// A request that creates or changes a delegation token. requester: the principal of the sender;
// empty unless it has logged in, and not with a token.
template <typename Body>
struct TokenRequest {
    Body body;
    std::string requester = {};
    WallTime now = {};
    Uuid random_id = {};
};

template <typename Body>
concept ChangesToken = std::is_same_v<Body, protocol::CreateDelegationTokenRequest> ||
                       std::is_same_v<Body, protocol::RenewDelegationTokenRequest> ||
                       std::is_same_v<Body, protocol::ExpireDelegationTokenRequest>;

// A sign that a broker has stopped, before its session times out. disconnected: the connection with
// its heartbeats has ended, so another process with the same log directories may register.
// refusing: its listener also refuses connections, so it is fenced. If it is still running, its
// next heartbeat corrects both.
struct FenceBroker {
    enum class Sign : std::uint8_t { disconnected, refusing };

    NodeId id;
    BrokerEpoch epoch;
    Sign sign = Sign::refusing;
};

struct FenceBrokerResponse {
    protocol::WireError error = protocol::WireError::none;
};

// The type of a protocol message in Request.
template <typename Body>
struct Wrapped {
    using Type = Body;
};

template <ChangesToken Body>
struct Wrapped<Body> {
    using Type = TokenRequest<Body>;
};

template <>
struct Wrapped<protocol::CreateTopicsRequest> {
    using Type = CreateTopics;
};

template <>
struct Wrapped<protocol::DeleteTopicsRequest> {
    using Type = DeleteTopics;
};

template <>
struct Wrapped<protocol::CreatePartitionsRequest> {
    using Type = CreatePartitions;
};

template <>
struct Wrapped<protocol::IncrementalAlterConfigsRequest> {
    using Type = AlterConfigs;
};

template <>
struct Wrapped<protocol::UpdateFeaturesRequest> {
    using Type = UpdateFeatures;
};

template <typename... Bodies>
std::variant<typename Wrapped<Bodies>::Type..., FenceBroker> requests_of(
    protocol::ApiList<Bodies...>);

template <typename... Bodies>
std::variant<typename Bodies::Response..., FenceBrokerResponse> responses_of(
    protocol::ApiList<Bodies...>);

using Request = decltype(requests_of(protocol::ControllerApis{}));
using Response = decltype(responses_of(protocol::ControllerApis{}));

struct Reply {
    RequestToken token;
    Response response;
};

// True for a request of a user: its records form one batch, or the whole request is rejected. The
// number of records for requests of brokers and controllers is not limited, nor for
// UnregisterBroker, which fences the broker.
bool is_user_operation(const Request& request);

// The response that reports one error for the whole request. A request whose response has no error
// code at the top declares error_response().
template <typename Body>
typename Body::Response refuse_all(const Body& request,
                                   protocol::WireError error,
                                   std::string_view message) {
    if constexpr (requires { request.error_response(error, message); }) {
        return request.error_response(error, message);
    } else {
        typename Body::Response response;
        response.error_code = error;
        return response;
    }
}

// Refuses a request of any type. An empty message is replaced by the name of the error.
Response refuse_all(const Request& request,
                    protocol::WireError error,
                    std::string_view message = {});

}  // namespace glasslog::metadata
