#pragma once

// The security protocols of listeners, with Kafka's numbers and names.

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

namespace glasslog::protocol {

enum class SecurityProtocol : std::int16_t { plaintext, ssl, sasl_plaintext, sasl_ssl };

// In the order of SecurityProtocol.
inline constexpr std::array<std::string_view, 4> security_protocol_names{
    "PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"};

// Names them all, for a message.
inline constexpr const char* security_protocol_choices =
    "PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL";

inline std::optional<SecurityProtocol> parse_security_protocol(std::string_view name) {
    const auto found = std::ranges::find(security_protocol_names, name);
    if (found == security_protocol_names.end()) return std::nullopt;
    return static_cast<SecurityProtocol>(found - security_protocol_names.begin());
}

inline bool has_tls(SecurityProtocol protocol) {
    return protocol == SecurityProtocol::ssl || protocol == SecurityProtocol::sasl_ssl;
}

inline bool has_sasl(SecurityProtocol protocol) {
    return protocol == SecurityProtocol::sasl_plaintext || protocol == SecurityProtocol::sasl_ssl;
}

}  // namespace glasslog::protocol
