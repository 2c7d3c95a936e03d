#include "core/os/security/digest_login.hpp"

#include "core/base/check.hpp"
#include "core/os/security/digest_token.hpp"

#include <gsasl.h>
#include <memory>
#include <utility>

namespace glasslog::os {
namespace {

class DigestExchange {
public:
    DigestExchange(std::string user, const Secret& password) : user_(std::move(user)) {
        Gsasl* library = nullptr;
        const int initialized = gsasl_init(&library);
        CHECK(initialized == GSASL_OK);
        library_.reset(library);
        Gsasl_session* session = nullptr;
        outcome_ = gsasl_client_start(library, "DIGEST-MD5", &session);
        if (outcome_ != GSASL_OK) return;
        session_.reset(session);
        for (const auto& [property, value] : {std::pair{GSASL_SERVICE, zookeeper_service},
                                              {GSASL_HOSTNAME, zookeeper_realm},
                                              {GSASL_AUTHID, user_.c_str()},
                                              {GSASL_PASSWORD, password.reveal().c_str()}}) {
            if (outcome_ == GSASL_OK) outcome_ = gsasl_property_set(session, property, value);
        }
    }

    Expected<protocol::SaslStep, std::string> operator()(std::string_view received) {
        if (outcome_ != GSASL_OK) return Unexpected{gsasl_strerror(outcome_)};
        const std::string token = TRY(checked_digest_token(received, std::nullopt));
        char* output = nullptr;
        std::size_t size = 0;
        const int stepped = gsasl_step(session_.get(), token.c_str(), token.size(), &output, &size);
        if (stepped != GSASL_OK && stepped != GSASL_NEEDS_MORE)
            return Unexpected{gsasl_strerror(stepped)};
        protocol::SaslStep step{.token = std::string(output, output + size)};
        gsasl_free(output);
        if (stepped == GSASL_OK) step.user = user_;
        return step;
    }

private:
    std::string user_;
    std::unique_ptr<Gsasl, void (*)(Gsasl*)> library_{nullptr, gsasl_done};
    std::unique_ptr<Gsasl_session, void (*)(Gsasl_session*)> session_{nullptr, gsasl_finish};
    int outcome_ = GSASL_OK;  // An error of the constructor is kept for the first step.
};

}  // namespace

protocol::SaslLogin zookeeper_digest_login(std::string user, Secret password) {
    return [user = std::move(user), password = std::move(password)] {
        return protocol::SaslExchange(DigestExchange(user, password));
    };
}

}  // namespace glasslog::os
