#include "core/broker/security/logins.hpp"

#include "core/broker/metrics/activity.hpp"
#include "core/broker/reactor.hpp"
#include "core/protocol/messages/api_versions.hpp"
#include "core/protocol/messages/security/sasl_authenticate.hpp"
#include "core/protocol/messages/security/sasl_handshake.hpp"
#include "core/trace/kinds/security.hpp"
#include "core/trace/log.hpp"

#include <algorithm>

namespace glasslog::broker {
namespace {

using protocol::ApiVersionsRequest;
using protocol::SaslAuthenticateRequest;
using protocol::SaslHandshakeRequest;
using Verdict = rpc::Responder::Login;

template <typename Body>
bool is_request(const rpc::Request& request) {
    return request.header.request_api_key == Body::key &&
           Body::versions.contains(request.header.request_api_version);
}

}  // namespace

bool Logins::intercept(const rpc::ConnectionFacts& from, rpc::Request& request) {
    if (!from.is_stranger && !sessions_.contains(from.id))
        return from.subject && take_certificate(from, request);
    if (!reactor_.is_connected(from.id)) return true;  // it has waited for the start of the broker
    Session& session = sessions_[from.id];
    const bool may_shake_hands = !session.identity || session.ends_at != Instant::never();
    if (session.awaits_verdict) {
        request.responder.close_connection();
    } else if (session.exchange) {
        is_request<SaslAuthenticateRequest>(request)
            ? authenticate(from, std::move(request))
            : refuse_out_of_order(from, std::move(request));
    } else if (may_shake_hands && is_request<SaslHandshakeRequest>(request)) {
        shake_hands(from, std::move(request));
    } else if (session.identity && is_revoked(from, *session.identity)) {
        close(from,
              std::move(request),
              "its user was removed, or its delegation token has expired");
    } else if (session.identity) {
        if (session.ends_at == Instant::never() || reactor_.runtime().clock.now() < session.ends_at)
            return false;
        close(from, std::move(request), "its session has ended, and it has not logged in again");
    } else if (request.header.request_api_key == ApiVersionsRequest::key &&
               session.api_versions_left > 0) {
        // A client asks again if we lack its version of this request.
        const bool is_supported =
            ApiVersionsRequest::versions.contains(request.header.request_api_version);
        session.api_versions_left = is_supported ? 0 : session.api_versions_left - 1;
        return false;
    } else {
        const std::string api = protocol::api_name(request.header.request_api_key);
        close(from, std::move(request), api + " before the login; does the client use SASL?");
    }
    return true;
}

// A new password ends no session, so that it can be replaced without an outage.
bool Logins::is_revoked(const rpc::ConnectionFacts& from, const Identity& identity) const {
    if (!identity.credential) return false;
    const metadata::ImagePtr image = reactor_.image_at(from.listener);
    if (!identity.has_delegation_token)
        return image->security.scram_credentials.find(*identity.credential) == nullptr;
    const auto* const token = image->security.delegation_tokens.find(identity.credential->user);
    return token == nullptr ||
           (*token)->expiration_timestamp <= reactor_.runtime().clock.wall().milliseconds();
}

Requester Logins::requester(const rpc::ConnectionFacts& from) const {
    const auto found = sessions_.find(from.id);
    if (found == sessions_.end() || !found->second.identity) return {.host = from.peer.host};
    const Identity& identity = *found->second.identity;
    return {"User:" + identity.user, from.peer.host, identity.has_delegation_token};
}

// A certificate becomes a session only with the first request, which already needs memory.
std::string Logins::tenant_of(const rpc::ConnectionFacts& from) const {
    if (sessions_.contains(from.id) || !from.subject) return requester(from).tenant();
    return "User:" + user_of_certificate(from).value_or("");
}

std::optional<std::string> Logins::user_of_certificate(const rpc::ConnectionFacts& from) const {
    const auto& rules = listener_of(from).user_of_subject;
    return rules ? rules(*from.subject) : from.subject;
}

bool Logins::take_certificate(const rpc::ConnectionFacts& from, rpc::Request& request) {
    if (!reactor_.is_connected(from.id)) return true;
    const std::optional<std::string> user = user_of_certificate(from);
    if (!user) {
        const std::string why =
            fmt::format("no rule of ssl.principal.mapping.rules matches {:.300}", *from.subject);
        close(from, std::move(request), why);
        return true;
    }
    sessions_[from.id].identity = Identity{*user};
    reactor_.activity().count_login();
    trace::emit(
        reactor_.runtime().trace,
        trace::kinds::LoggedIn{static_cast<std::int64_t>(from.id), "User:" + *user, "certificate"});
    return false;
}

void Logins::shake_hands(const rpc::ConnectionFacts& from, rpc::Request request) {
    const protocol::Version version = request.header.request_api_version;
    const auto asked = protocol::decode<SaslHandshakeRequest>(request.body, version);
    if (!asked) return close(from, std::move(request), "its SaslHandshake is malformed");
    Session& session = sessions_.at(from.id);
    const bool is_bare = version == protocol::Version(0);
    if (session.identity && (is_bare || asked->mechanism != session.mechanism))
        return close(from, std::move(request), "a session must be renewed in the same way");
    protocol::SaslHandshakeResponse response{.mechanisms = listener_of(from).mechanisms};
    if (std::ranges::count(response.mechanisms, asked->mechanism) == 0) {
        response.error_code = protocol::WireError::unsupported_sasl_mechanism;
        report_rejection(from, "its mechanism is not in sasl.enabled.mechanisms");
        return reject_later(from, std::move(request), protocol::encode(response, version));
    }
    session.mechanism = asked->mechanism;
    session.exchange = begin_exchange(session.mechanism, reactor_.runtime().random);
    session.has_bare_tokens = is_bare;
    request.responder.respond(protocol::encode(response, version),
                              is_bare ? Verdict::bare_tokens : Verdict::unchanged);
}

void Logins::authenticate(const rpc::ConnectionFacts& from, rpc::Request request) {
    Session& session = sessions_.at(from.id);
    const protocol::Version version = request.header.request_api_version;
    const auto asked = session.has_bare_tokens
                           ? SaslAuthenticateRequest{request.body}
                           : protocol::decode<SaslAuthenticateRequest>(request.body, version);
    if (!asked ||
        std::cmp_greater(asked->auth_bytes.size(), reactor_.config().security.login_bytes_max))
        return close(from, std::move(request), "its SaslAuthenticate is malformed");
    const metadata::ImagePtr image = reactor_.image_at(from.listener);
    LoginStep step = session.exchange(as_text(asked->auth_bytes.view()),
                                      {listener_of(from),
                                       image->security,
                                       reactor_.config().security.tokens,
                                       token_credentials_,
                                       reactor_.runtime().clock.wall()});
    // Renewing a session as another user fails like a wrong password. Otherwise a renewal would be
    // a way to test the passwords of other users.
    if (step.identity && session.identity && step.identity->user != session.identity->user)
        step = {.failure = wrong_password, .guessed = step.guessed};
    session.guessed = step.guessed;
    const Duration delay = verdict_delay(from, step);
    protocol::SaslAuthenticateResponse response{.auth_bytes = Bytes::copy_of(as_bytes(step.token))};
    Verdict verdict = Verdict::unchanged;
    if (step.failure) {
        verdict = Verdict::rejected;
        response.error_code = protocol::WireError::sasl_authentication_failed;
        response.error_message = "Authentication failed: " + *step.failure;
        report_rejection(from, *step.failure);
    } else if (step.identity) {
        verdict = Verdict::accepted;
        response.session_lifetime_ms =
            begin_session(from, std::move(*step.identity)).milliseconds();
    }
    Payload body = session.has_bare_tokens ? Payload(response.auth_bytes)
                                           : protocol::encode(response, version);
    const Duration wait = step.failure ? delay + listener_of(from).failure_delay : delay;
    respond_later(from, wait, std::move(request.responder), {std::move(body), 0, verdict});
}

Duration Logins::verdict_delay(const rpc::ConnectionFacts& from, const LoginStep& step) {
    if (!step.guessed) return {};
    const runtime::Runtime& runtime = reactor_.runtime();
    if (!guesses_) guesses_.emplace(runtime.random.draw("login", ""));
    return guesses_->add({from.peer.host, *step.guessed, step.identity.has_value()},
                         runtime.clock.now());
}

// Returns the lifetime of the session, or zero if it has no end.
Duration Logins::begin_session(const rpc::ConnectionFacts& from, Identity identity) {
    const runtime::Runtime& runtime = reactor_.runtime();
    Duration lifetime = listener_of(from).session_max;
    if (identity.expires_at) {
        const Duration left = Duration::milliseconds(std::clamp<std::int64_t>(
            identity.expires_at->milliseconds() - runtime.clock.wall().milliseconds(),
            1,
            INT32_MAX));
        lifetime = lifetime == Duration() ? left : std::min(lifetime, left);
    }
    Session& session = sessions_.at(from.id);
    trace::emit(runtime.trace,
                trace::kinds::LoggedIn{static_cast<std::int64_t>(from.id),
                                       "User:" + identity.user,
                                       session.mechanism});
    session.identity = std::move(identity);
    reactor_.activity().count_login();
    session.exchange = {};
    session.ends_at = lifetime == Duration() ? Instant::never() : runtime.clock.now() + lifetime;
    return lifetime;
}

// Kafka also answers all other APIs, for which it would have to decode the request of a stranger.
void Logins::refuse_out_of_order(const rpc::ConnectionFacts& from, rpc::Request request) {
    constexpr auto error = protocol::WireError::illegal_sasl_state;
    const protocol::Version version = request.header.request_api_version;
    const std::string why =
        protocol::api_name(request.header.request_api_key) + " instead of a token";
    Payload response;
    if (is_request<SaslHandshakeRequest>(request))
        response = protocol::encode(protocol::SaslHandshakeResponse{.error_code = error}, version);
    if (is_request<ApiVersionsRequest>(request))
        response = protocol::encode(protocol::ApiVersionsResponse{.error_code = error}, version);
    if (response.empty()) return close(from, std::move(request), why);
    report_rejection(from, why);
    reject_later(from, std::move(request), std::move(response));
}

void Logins::reject_later(const rpc::ConnectionFacts& from,
                          rpc::Request request,
                          Payload response) {
    respond_later(from,
                  listener_of(from).failure_delay,
                  std::move(request.responder),
                  {std::move(response), 0, Verdict::rejected});
}

// After bare tokens, the only way to reject a login is to close the connection.
void Logins::respond_later(const rpc::ConnectionFacts& from,
                           Duration delay,
                           rpc::Responder responder,
                           rpc::Responder::Body body) {
    Session& session = sessions_.at(from.id);
    session.awaits_verdict = true;
    auto respond = [this,
                    &session,
                    host = from.peer.host,
                    to = std::move(responder),
                    body = std::move(body)]() mutable {
        session.awaits_verdict = body.login == Verdict::rejected;
        if (body.login == Verdict::accepted && session.guessed)
            guesses_->confirm(host, *session.guessed);
        if (session.awaits_verdict && session.has_bare_tokens) return to.close_connection();
        to.respond(std::move(body.bytes), body.login);
    };
    if (delay == Duration()) return respond();
    const runtime::Runtime& runtime = reactor_.runtime();
    session.delay = runtime.executor.at(runtime.clock.now() + delay, std::move(respond));
}

void Logins::close(const rpc::ConnectionFacts& from, rpc::Request request, const std::string& why) {
    report_rejection(from, why);
    request.responder.close_connection();
}

void Logins::report_rejection(const rpc::ConnectionFacts& from, const std::string& why) {
    reactor_.activity().count_failed_login();
    runtime::Trace& sink = reactor_.runtime().trace;
    trace::log(sink,
               trace::LogLevel::info,
               "login",
               fmt::format("rejecting the login from {} on listener {}: {}",
                           from.peer.text(),
                           from.listener,
                           why));
    trace::emit(sink, trace::kinds::LoginRejected{static_cast<std::int64_t>(from.id), why});
}

const ListenerSecurity& Logins::listener_of(const rpc::ConnectionFacts& from) const {
    static const ListenerSecurity without_mechanisms;
    const auto& listeners = reactor_.config().security.listeners;
    const auto found = listeners.find(from.listener);
    return found == listeners.end() ? without_mechanisms : found->second;
}

}  // namespace glasslog::broker
