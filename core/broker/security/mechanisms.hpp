#pragma once

// The server's side of the SASL mechanisms PLAIN (RFC 4616), SCRAM (RFC 5802, KIP-84, KIP-48) and
// OAUTHBEARER (RFC 7628, KIP-255). As in Kafka, names and passwords are not normalized, and there
// is no channel binding. An unknown user fails at the same step and with the same error as a wrong
// password. No error quotes a token.

#include "core/base/unique_function.hpp"
#include "core/broker/config/security_config.hpp"
#include "core/runtime/random.hpp"

namespace glasslog::broker {

// The SCRAM credentials of delegation tokens. Each takes milliseconds to derive.
using TokenCredentials = std::map<metadata::ScramName, protocol::UserScramCredentialRecord>;

// What a token of the client is checked against. It can change between two tokens.
struct LoginContext {
    const ListenerSecurity& listener;
    const metadata::Security& security;
    const metadata::TokenOptions& tokens;
    TokenCredentials& token_credentials;
    WallTime now;
};

inline constexpr const char* wrong_password = "Invalid username or password";

// The login goes on while both `identity` and `failure` are empty.
struct LoginStep {
    std::string token = {};  // for the client
    std::optional<Identity> identity = {};
    std::optional<std::string> failure = {};  // for the client and the log
    std::optional<std::string> guessed = {};  // the user, if this step has checked a password
};

// Called with each token of one client, and not after the end of the login.
using LoginExchange = UniqueFunction<LoginStep(std::string_view token, const LoginContext&)>;

bool is_supported_mechanism(std::string_view name);

// The mechanism must be a supported one.
LoginExchange begin_exchange(std::string_view mechanism, runtime::Random& random);

}  // namespace glasslog::broker
