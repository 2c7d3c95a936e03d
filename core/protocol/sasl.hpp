#pragma once

// One side of a SASL exchange (RFC 4422), for Kafka's protocol and for ZooKeeper's. The mechanisms
// are in core/os/security.

#include "core/base/expected.hpp"
#include "core/base/unique_function.hpp"

#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace glasslog::protocol {

struct SaslStep {
    std::string token;                // for the other side
    std::optional<std::string> user;  // set when the client is authenticated
};

// Called with each token of the other side. The error says why it was rejected, for the log.
using SaslExchange = UniqueFunction<Expected<SaslStep, std::string>(std::string_view token)>;

// Begins the client's side for one connection. Its first call gets an empty token.
using SaslLogin = std::function<SaslExchange()>;

}  // namespace glasslog::protocol
