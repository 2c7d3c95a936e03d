// CreateDelegationToken, RenewDelegationToken and ExpireDelegationToken (KIP-48, KIP-373).

#include "core/metadata/controller/controller.hpp"

#include <algorithm>

namespace glasslog::metadata {
namespace {

using protocol::DelegationTokenRecord;
using protocol::WireError;

// The number is limited because every user may create tokens, without any ACL.
constexpr std::size_t token_count_max = 10'000;
constexpr std::size_t tokens_per_requester_max = 1'000;
constexpr std::size_t token_text_bytes_max = 2'048;
constexpr std::size_t expired_per_request_max = 100;

constexpr std::int16_t first_level_with_tokens = 14;  // metadata.version 3.6-IV2

WireError token_refusal(const TokenOptions& options, const Image& image, const auto& request) {
    if (request.requester.empty()) return WireError::delegation_token_request_not_allowed;
    if (options.key.empty()) return WireError::delegation_token_auth_disabled;
    const auto level = image.features.find("metadata.version");
    const bool is_too_old =
        level != image.features.end() && level->second < first_level_with_tokens;
    return is_too_old ? WireError::unsupported_version : WireError::none;
}

// `wanted_ms` after `now`, but at most `limit_ms`, which also replaces a period that is not
// positive.
std::int64_t token_time(WallTime now, std::int64_t wanted_ms, std::int64_t limit_ms) {
    const std::int64_t period_ms = wanted_ms > 0 ? std::min(wanted_ms, limit_ms) : limit_ms;
    return now.milliseconds() + std::min(period_ms, INT64_MAX / 2);
}

// The token with the HMAC of the request, if its sender may change it. The HMAC is also the
// password, so it is not enough: a thief could keep renewing a token that should expire.
Expected<DelegationTokenRecord, WireError> own_token(const TokenOptions& options,
                                                     const TokenIndex& index,
                                                     const Image& image,
                                                     const auto& request) {
    const WireError refusal = token_refusal(options, image, request);
    if (refusal != WireError::none) return Unexpected{refusal};
    const DelegationTokenRecord* const found = index.find(request.body.hmac.view());
    if (found == nullptr) return Unexpected{WireError::delegation_token_not_found};
    if (!may_renew(*found, request.requester))
        return Unexpected{WireError::delegation_token_owner_mismatch};
    return *found;
}

Expected<DelegationTokenRecord, WireError> new_token(
    const TokenOptions& options,
    const TokenRequest<protocol::CreateDelegationTokenRequest>& request) {
    const auto& body = request.body;
    const std::int64_t end = token_time(request.now, body.max_lifetime_ms, options.lifetime_ms_max);
    DelegationTokenRecord token{
        .owner = request.requester,
        .requester = request.requester,
        .issue_timestamp = request.now.milliseconds(),
        .max_timestamp = end,
        .expiration_timestamp = std::min(end, token_time(request.now, 0, options.expiry_ms)),
        .token_id = request.random_id.text()};
    if (!body.owner_principal_name.value_or("").empty()) {
        if (body.owner_principal_type != "User")
            return Unexpected{WireError::invalid_principal_type};
        token.owner = "User:" + *body.owner_principal_name;
    }
    std::size_t text_bytes = token.owner.size();
    for (const auto& renewer : body.renewers) {
        if (renewer.principal_type != "User") return Unexpected{WireError::invalid_principal_type};
        text_bytes += token.renewers.emplace_back("User:" + renewer.principal_name).size();
    }
    if (text_bytes > token_text_bytes_max) return Unexpected{WireError::invalid_request};
    return token;
}

// Removes expired tokens, so that no timer is needed. False if there is no room for another one.
bool make_room_for_token(const Image& image,
                         const DelegationTokenRecord& added,
                         std::vector<Record>& records) {
    std::size_t own_count = 0;
    image.security.delegation_tokens.for_each([&](const std::string& id, const auto& token) {
        if (token->expiration_timestamp < added.issue_timestamp &&
            records.size() < expired_per_request_max) {
            records.emplace_back(protocol::RemoveDelegationTokenRecord{id});
        } else if (token->requester == added.requester) {
            ++own_count;
        }
    });
    return own_count < tokens_per_requester_max &&
           image.security.delegation_tokens.size() - records.size() < token_count_max;
}

}  // namespace

template <>
Response Controller::decide(const TokenRequest<protocol::CreateDelegationTokenRequest>& request,
                            const Moment& /*at*/,
                            Records& records) {
    using Created = protocol::CreateDelegationTokenResponse;
    const WireError refusal = token_refusal(options_.tokens, image_, request);
    if (refusal != WireError::none) return Created{.error_code = refusal};
    const auto token = new_token(options_.tokens, request);
    if (!token) return Created{.error_code = token.error()};
    if (!make_room_for_token(image_, *token, records))
        return Created{.error_code = WireError::policy_violation};
    records.emplace_back(*token);
    return Created{.principal_type = "User",
                   .principal_name = std::string(user_of(token->owner)),
                   .token_requester_principal_type = "User",
                   .token_requester_principal_name = std::string(user_of(token->requester)),
                   .issue_timestamp_ms = token->issue_timestamp,
                   .expiry_timestamp_ms = token->expiration_timestamp,
                   .max_timestamp_ms = token->max_timestamp,
                   .token_id = token->token_id,
                   .hmac = Bytes::from(options_.tokens.hmac_of(token->token_id))};
}

template <>
Response Controller::decide(const TokenRequest<protocol::RenewDelegationTokenRequest>& request,
                            const Moment& /*at*/,
                            Records& records) {
    using Renewed = protocol::RenewDelegationTokenResponse;
    auto token = own_token(options_.tokens, tokens_, image_, request);
    if (!token) return Renewed{token.error()};
    // An expired token stays in the image until make_room_for_token() removes it. Renewing it would
    // revive a password that its owner takes for dead.
    if (token->expiration_timestamp < request.now.milliseconds())
        return Renewed{WireError::delegation_token_expired};
    token->expiration_timestamp =
        std::min(token->max_timestamp,
                 token_time(request.now, request.body.renew_period_ms, options_.tokens.expiry_ms));
    records.emplace_back(*token);
    return Renewed{WireError::none, token->expiration_timestamp};
}

// A negative period removes the token.
template <>
Response Controller::decide(const TokenRequest<protocol::ExpireDelegationTokenRequest>& request,
                            const Moment& /*at*/,
                            Records& records) {
    using Expired = protocol::ExpireDelegationTokenResponse;
    auto token = own_token(options_.tokens, tokens_, image_, request);
    if (!token) return Expired{token.error()};
    const std::int64_t now_ms = request.now.milliseconds();
    const std::int64_t period_ms = request.body.expiry_time_period_ms;
    if (period_ms < 0) {
        records.emplace_back(protocol::RemoveDelegationTokenRecord{token->token_id});
        return Expired{WireError::none, now_ms};
    }
    if (token->expiration_timestamp < now_ms) return Expired{WireError::delegation_token_expired};
    token->expiration_timestamp = now_ms + std::min(period_ms, token->max_timestamp - now_ms);
    records.emplace_back(*token);
    return Expired{WireError::none, token->expiration_timestamp};
}

}  // namespace glasslog::metadata
