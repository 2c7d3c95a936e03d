#pragma once

// The name, versions, listeners and header versions of each API, by API key. They are declared with
// the request in messages/; api_list.hpp lists the requests. To add an API, see
// docs/contributing/adding-an-api.md.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/protocol/codec/walk.hpp"

#include <span>

namespace glasslog::protocol {

// The number of an API in a request header. Each request declares its own: FetchRequest::key.
enum class ApiKey : std::int16_t {};

// Clients and brokers connect to a broker's listener, brokers and the nodes of the quorum to a
// controller's.
enum class ListenerKind : std::uint8_t { broker, controller };

struct ListenerKinds {
    bool broker = false;
    bool controller = false;

    constexpr bool contains(ListenerKind kind) const {
        return kind == ListenerKind::broker ? broker : controller;
    }

    friend bool operator==(ListenerKinds, ListenerKinds) = default;
};

inline constexpr ListenerKinds on_brokers{.broker = true};
inline constexpr ListenerKinds on_controllers{.controller = true};
inline constexpr ListenerKinds on_both{.broker = true, .controller = true};

// The listeners on which this node serves an API: the same as in Kafka, unless the request declares
// `served_on`.
template <typename Request>
constexpr ListenerKinds served_on() {
    if constexpr (requires { Request::served_on; }) return Request::served_on;
    return Request::listener_kinds;
}

// True for a request that a broker forwards to the active controller (KIP-590): the request
// declares `is_forwarded`.
template <typename Request>
constexpr bool is_forwarded() {
    return requires { requires Request::is_forwarded; };
}

struct Api {
    ApiKey key;
    std::string_view name;    // "ListOffsets"
    VersionRange versions;    // those that can be encoded and decoded
    VersionRange advertised;  // in the response to ApiVersions, as Kafka 4.4 does
    Version flexible_from;
    ListenerKinds listener_kinds;  // where Kafka serves it
    ListenerKinds
        served_on;  // where this node serves it; elsewhere a request closes the connection
};

// Returns all supported APIs, sorted by key.
std::span<const Api> apis();

// Null for an API that is not supported.
const Api* find_api(ApiKey key);

// "ListOffsets", or "API 11" for an API that is not supported.
std::string api_name(ApiKey key);

// The version of the header before a request's body: 2 for flexible versions, otherwise 1; also for
// versions out of range. Empty for an API that is not supported.
std::optional<Version> request_header_version(ApiKey key, Version version);

// The version of the header before a response's body: 1 for flexible versions, otherwise 0. Always
// 0 for ApiVersions, because the client sends it before it has the versions that the broker
// supports.
std::optional<Version> response_header_version(ApiKey key, Version version);

enum class Side : std::uint8_t { request, response };

// The body (without header) as one line of JSON, for `glasslog wire decode`.
Expected<std::string, DecodeError> describe(ApiKey key,
                                            Version version,
                                            Side side,
                                            const Bytes& body);

// The body of a message whose fields have their initial values. version is one of Api::versions.
Payload encode_initial(ApiKey key, Version version, Side side);

}  // namespace glasslog::protocol
