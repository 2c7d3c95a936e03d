#include "core/os/security/sasl_server.hpp"

#include "core/os/security/digest_token.hpp"

#include <gsasl.h>

namespace glasslog::os {
namespace {

using SaslSession = std::unique_ptr<Gsasl_session, void (*)(Gsasl_session*)>;

const char* mechanism_name(SaslMechanism mechanism) {
    switch (mechanism) {
        case SaslMechanism::digest_md5:
            return "DIGEST-MD5";
    }
    UNREACHABLE();
}

std::string property_of(Gsasl_session* session, Gsasl_property property) {
    const char* const value = gsasl_property_fast(session, property);
    return value == nullptr ? "" : value;
}

// The library calls it for each value that a mechanism needs.
int provide(Gsasl* library, Gsasl_session* session, Gsasl_property property) {
    const auto& config = *static_cast<const SaslConfig*>(gsasl_callback_hook_get(library));
    if (property == GSASL_SERVICE)
        return gsasl_property_set(session, property, config.service.c_str());
    if (property == GSASL_REALM || property == GSASL_HOSTNAME)
        return gsasl_property_set(session, property, config.realm.c_str());
    if (property != GSASL_PASSWORD) return GSASL_NO_CALLBACK;
    const auto user = config.passwords.find(property_of(session, GSASL_AUTHID));
    if (user == config.passwords.end()) return GSASL_NO_CALLBACK;
    return gsasl_property_set(session, property, user->second.c_str());
}

Expected<protocol::SaslStep, std::string> sasl_step(Gsasl_session* session,
                                                    std::string_view received,
                                                    const SaslConfig& config) {
    const std::string token = TRY(checked_digest_token(received, config.realm));
    char* output = nullptr;
    std::size_t size = 0;
    const int outcome = gsasl_step(session, token.c_str(), token.size(), &output, &size);
    if (outcome == GSASL_NO_PASSWORD || outcome == GSASL_AUTHENTICATION_ERROR)
        return Unexpected{"invalid user name or password"};
    if (outcome != GSASL_OK && outcome != GSASL_NEEDS_MORE)
        return Unexpected{gsasl_strerror(outcome)};
    protocol::SaslStep step{.token = std::string(output, output + size)};
    gsasl_free(output);
    if (outcome == GSASL_NEEDS_MORE) return step;
    step.user = property_of(session, GSASL_AUTHID);
    const std::string acts_as = property_of(session, GSASL_AUTHZID);
    if (!acts_as.empty() && acts_as != step.user)
        return Unexpected{"a user cannot act as another user"};
    return step;
}

}  // namespace

SaslServer::SaslServer(SaslConfig config)
    : config_(std::move(config)), library_(nullptr, gsasl_done) {
    Gsasl* library = nullptr;
    const int outcome = gsasl_init(&library);
    CHECK(outcome == GSASL_OK);
    library_.reset(library);
    gsasl_callback_hook_set(library, &config_);
    gsasl_callback_set(library, provide);
}

protocol::SaslExchange SaslServer::begin(SaslMechanism mechanism) {
    Gsasl_session* started = nullptr;
    const int outcome = gsasl_server_start(library_.get(), mechanism_name(mechanism), &started);
    SaslSession session(outcome == GSASL_OK ? started : nullptr, gsasl_finish);
    return [this, outcome, session = std::move(session)](
               std::string_view token) mutable -> Expected<protocol::SaslStep, std::string> {
        if (outcome != GSASL_OK) return Unexpected{gsasl_strerror(outcome)};
        if (session == nullptr) return Unexpected{"the exchange has ended"};
        auto step = sasl_step(session.get(), token, config_);
        if (!step || step->user) session.reset();
        return step;
    };
}

}  // namespace glasslog::os
