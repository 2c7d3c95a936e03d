#pragma once

// The settings of a node for logins and ACLs. What needs files or a library for TLS is filled in by
// cli/node/broker/node_security, or by the simulator. Reactors call the functions at the same time.

#include "core/base/expected.hpp"
#include "core/base/security/secret.hpp"
#include "core/base/time.hpp"
#include "core/config/settings/security.hpp"
#include "core/metadata/access/authorizer.hpp"
#include "core/metadata/access/tokens.hpp"
#include "core/metadata/image/security.hpp"

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::broker {

// The result of a successful login.
struct Identity {
    std::string user;
    std::optional<WallTime> expires_at = {};  // when the token of the login expires
    bool has_delegation_token = false;
    // A login with SCRAM lasts only while this user or delegation token is in the metadata.
    std::optional<metadata::ScramName> credential = {};
};

// A listener with SASL or TLS.
struct ListenerSecurity {
    std::vector<std::string> mechanisms = {};                   // sasl.enabled.mechanisms
    std::map<std::string, Secret, std::less<>> passwords = {};  // for PLAIN, by user
    Duration failure_delay = settings::connection_failed_authentication_delay.default_value;
    // Zero means that a session does not end.
    Duration session_max = settings::connections_max_reauth.default_value;

    // Checks a token of OAUTHBEARER. The error is for the log, and does not quote the token.
    std::function<Expected<Identity, std::string>(std::string_view token, WallTime now)>
        check_bearer = {};

    // ssl.principal.mapping.rules; empty if no rule matches. Without it, the user is the subject.
    std::function<std::optional<std::string>(const std::string& subject)> user_of_subject = {};
};

struct SecurityConfig {
    // The key is the listener's name. Nobody can log in with SASL at a listener without an entry.
    std::map<std::string, ListenerSecurity> listeners;
    std::int64_t login_bytes_max = settings::sasl_server_max_receive_size.default_value;
    std::optional<metadata::AuthorizerOptions> authorizer;  // empty: everything is allowed
    metadata::TokenOptions tokens;

    // Returns why the listeners could not use TLS with these dynamic settings of this broker, or
    // nothing if they can.
    std::function<std::optional<std::string>(const metadata::ConfigValues&)> tls_complaint;

    // Returns the Unix time in seconds at which the certificate of each listener expires.
    std::function<std::map<std::string, std::int64_t>()> certificate_expiries;
};

}  // namespace glasslog::broker
