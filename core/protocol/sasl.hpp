#pragma once

// The server's side of a SASL exchange (RFC 4422), for Kafka's protocol and for ZooKeeper's. The
// mechanisms are in core/os/security.

#include "core/base/expected.hpp"
#include "core/base/unique_function.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace glasslog::protocol {

struct SaslStep {
    std::string token;                // for the client
    std::optional<std::string> user;  // set when the client is authenticated
};

// Called with each token of one client. The error says why it was rejected, for the log.
using SaslExchange = UniqueFunction<Expected<SaslStep, std::string>(std::string_view token)>;

}  // namespace glasslog::protocol
