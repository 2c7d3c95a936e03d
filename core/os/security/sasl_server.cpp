#include "core/os/security/sasl_server.hpp"

#include "core/base/text/parse.hpp"

#include <algorithm>
#include <gsasl.h>

namespace glasslog::os {
namespace {

using SaslSession = std::unique_ptr<Gsasl_session, void (*)(Gsasl_session*)>;

// The limit of RFC 2831, section 2.1.2.
constexpr std::size_t token_bytes_max = 4096;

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

// GNU SASL 2.2 dereferences a null pointer if a response has no realm. So it gets only tokens that
// are written here, name="value",…, and that have our realm. A value cannot contain a comma.
Expected<std::string, std::string> checked_digest_token(std::string_view token,
                                                        std::string_view realm) {
    if (token.empty()) return std::string();
    const auto is_letter = [](char c) { return (c >= 'a' && c <= 'z') || c == '-'; };
    const auto is_special = [](char c) { return c == '"' || c == '\\' || c == '\0'; };
    std::vector<std::string> directives;
    bool has_realm = false;
    for (const std::string_view directive : split_list(token, ',')) {
        const std::size_t equals = directive.find('=');
        if (equals == directive.npos) return Unexpected{"the token is malformed"};
        const std::string_view name = trim(directive.substr(0, equals));
        std::string_view value = trim(directive.substr(equals + 1));
        if (value.size() >= 2 && value.starts_with('"') && value.ends_with('"'))
            value = value.substr(1, value.size() - 2);
        if (name.empty() || !std::ranges::all_of(name, is_letter) ||
            std::ranges::any_of(value, is_special))
            return Unexpected{"the token is malformed"};
        has_realm |= name == "realm" && value == realm;
        directives.push_back(fmt::format("{}=\"{}\"", name, value));
    }
    if (!has_realm) return Unexpected{fmt::format("the token lacks the realm {}", realm)};
    return fmt::format("{}", fmt::join(directives, ","));
}

Expected<protocol::SaslStep, std::string> sasl_step(Gsasl_session* session,
                                                    std::string_view received,
                                                    const SaslConfig& config) {
    if (received.size() > token_bytes_max) return Unexpected{"the token is too long"};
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
