#include "core/metadata/access/tokens.hpp"

#include <algorithm>

namespace glasslog::metadata {

Digest TokenOptions::hmac_of(std::string_view token_id) const {
    return hmac(Sha2::sha512, as_bytes(key.reveal()), as_bytes(token_id));
}

void TokenIndex::update(const TokenOptions& options, const Security& security) {
    using Stored = std::shared_ptr<const protocol::DelegationTokenRecord>;
    const auto change = [&](const std::string& id, const Stored* /*before*/, const Stored* after) {
        const Digest hash = sha2(Sha2::sha256, options.hmac_of(id));
        by_hash_.erase(hash);
        if (after != nullptr) by_hash_.emplace(hash, id);
    };
    if (!options.key.empty())
        decltype(tokens_)::for_each_change(tokens_, security.delegation_tokens, change);
    tokens_ = security.delegation_tokens;
}

const protocol::DelegationTokenRecord* TokenIndex::find(ByteView hmac) const {
    const auto found = by_hash_.find(sha2(Sha2::sha256, hmac));
    return found == by_hash_.end() ? nullptr : tokens_.find(found->second)->get();
}

bool may_renew(const protocol::DelegationTokenRecord& token, std::string_view principal) {
    return token.owner == principal ||
           std::ranges::find(token.renewers, principal) != token.renewers.end();
}

}  // namespace glasslog::metadata
