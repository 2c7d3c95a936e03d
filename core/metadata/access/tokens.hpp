#pragma once

// Delegation tokens: a user name and a password for SCRAM that stand for their owner, for a limited
// time. The password is derived from the id, and is not stored. Sources: KIP-48, KIP-373.

#include "core/base/security/secret.hpp"
#include "core/base/security/sha2.hpp"
#include "core/config/settings/security.hpp"
#include "core/metadata/image/security.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace glasslog::metadata {

// The settings delegation.token.*; all nodes need the same key.
struct TokenOptions {
    Secret key;  // empty: tokens are disabled
    std::int64_t expiry_ms = settings::delegation_token_expiry_time_ms.default_value;
    std::int64_t lifetime_ms_max = settings::delegation_token_max_lifetime_ms.default_value;

    // Returns 64 bytes, whose base64 is the password.
    Digest hmac_of(std::string_view token_id) const;
};

// Finds a token by its HMAC, which is all that a request to renew or expire it has.
class TokenIndex {
public:
    // The cost is proportional to the changes.
    void update(const TokenOptions& options, const Security& security);

    // Null if there is no such token. Valid until the next update().
    const protocol::DelegationTokenRecord* find(ByteView hmac) const;

private:
    decltype(Security::delegation_tokens) tokens_;

    // The ids, by the hash of the HMAC, so that the time of a search reveals nothing about it.
    std::map<Digest, std::string> by_hash_;
};

// True for the owner and the renewers.
bool may_renew(const protocol::DelegationTokenRecord& token, std::string_view principal);

}  // namespace glasslog::metadata
