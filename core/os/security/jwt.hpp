#pragma once

// JSON Web Tokens (RFC 7519), as OAUTHBEARER carries them. cjose checks the signatures. Only keys
// of RSA and elliptic curves count: with a shared key, all who can verify could also sign.

#include "core/base/expected.hpp"
#include "core/base/time.hpp"
#include "core/config/settings/security.hpp"

#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>

struct _cjose_jwk_int;  // NOLINT(bugprone-reserved-identifier): cjose chose this name.

namespace glasslog::os {

// The public keys of an issuer, by their ids.
using JwtKeys = std::map<std::string, std::shared_ptr<_cjose_jwk_int>>;

// text: a JSON Web Key Set (RFC 7517). Keys for other purposes are skipped; one must be left.
Expected<JwtKeys, std::string> parse_jwt_keys(std::string_view text);

// The settings sasl.oauthbearer.*.
struct JwtRules {
    std::set<std::string> audiences;  // empty: a token must not have one
    std::string issuer;               // empty: any
    std::string subject_claim = "sub";
    Duration clock_skew =
        Duration::seconds(settings::sasl_oauthbearer_clock_skew_seconds.default_value);
    bool ignores_audience = false;
};

struct JwtClaims {
    std::string subject;
    WallTime expires_at;
};

struct JwtError {
    std::string reason;
    bool is_key_unknown = false;  // the issuer may have a newer set of keys
};

// keys: null to accept only tokens without a signature, for tests; their audience and issuer are
// not checked. No error quotes the token.
Expected<JwtClaims, JwtError> check_jwt(std::string_view token,
                                        const JwtRules& rules,
                                        const JwtKeys* keys,
                                        WallTime now);

}  // namespace glasslog::os
