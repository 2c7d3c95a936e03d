#pragma once

// Logins: who is at the other end of each connection of one reactor. At a listener with SASL it
// permits one ApiVersions, then SaslHandshake, then tokens; anything else closes the connection.
// A session can have an end, before which the client logs in again on the same connection.
// Sources: KIP-43, KIP-152, KIP-306, KIP-368.

#include "core/broker/security/access.hpp"
#include "core/broker/security/guesses.hpp"
#include "core/broker/security/mechanisms.hpp"
#include "core/rpc/server.hpp"

#include <map>
#include <optional>

namespace glasslog::broker {

class Reactor;

class Logins {
public:
    explicit Logins(Reactor& reactor) : reactor_(reactor) {}

    // Sees every request first. Returns true if it has taken it: it is part of a login, or closes
    // the connection.
    bool intercept(const rpc::ConnectionFacts& from, rpc::Request& request);

    // The sender of a request that intercept() has not taken.
    Requester requester(const rpc::ConnectionFacts& from) const;
    std::string tenant_of(const rpc::ConnectionFacts& from) const;

    void closed(std::uint64_t connection) { sessions_.erase(connection); }

private:
    struct Session {
        std::optional<Identity> identity;  // after the first login
        Instant ends_at = Instant::never();
        std::string mechanism;
        std::optional<std::string> guessed;  // the user whose password was checked last
        LoginExchange exchange;              // during a login
        bool has_bare_tokens = false;
        bool awaits_verdict = false;  // stays true after a rejection
        int api_versions_left = 2;
        runtime::Timer delay;  // holds back the verdict
    };

    std::optional<std::string> user_of_certificate(const rpc::ConnectionFacts& from) const;
    bool is_revoked(const rpc::ConnectionFacts& from, const Identity& identity) const;
    bool take_certificate(const rpc::ConnectionFacts& from, rpc::Request& request);
    void shake_hands(const rpc::ConnectionFacts& from, rpc::Request request);
    void authenticate(const rpc::ConnectionFacts& from, rpc::Request request);
    void refuse_out_of_order(const rpc::ConnectionFacts& from, rpc::Request request);
    Duration verdict_delay(const rpc::ConnectionFacts& from, const LoginStep& step);
    Duration begin_session(const rpc::ConnectionFacts& from, Identity identity);
    void respond_later(const rpc::ConnectionFacts& from,
                       Duration delay,
                       rpc::Responder responder,
                       rpc::Responder::Body body);
    void reject_later(const rpc::ConnectionFacts& from, rpc::Request request, Payload response);
    void close(const rpc::ConnectionFacts& from, rpc::Request request, const std::string& why);
    void report_rejection(const rpc::ConnectionFacts& from, const std::string& why);
    const ListenerSecurity& listener_of(const rpc::ConnectionFacts& from) const;

    Reactor& reactor_;
    std::map<std::uint64_t, Session> sessions_;  // by connection; none for an anonymous one
    std::optional<Guesses> guesses_;             // from the first password on
    TokenCredentials token_credentials_;
};

}  // namespace glasslog::broker
