// ACLs, SCRAM users and delegation tokens; and the APIs of SASL where no login is due. Logins are
// in core/broker/security.

#include "core/broker/handlers/forward.hpp"
#include "core/broker/handlers/routes.hpp"
#include "core/broker/reactor.hpp"
#include "core/metadata/access/acls.hpp"
#include "core/protocol/messages/security/create_acls.hpp"
#include "core/protocol/messages/security/delete_acls.hpp"
#include "core/protocol/messages/security/describe_acls.hpp"
#include "core/protocol/messages/security/describe_user_scram_credentials.hpp"
#include "core/protocol/messages/security/sasl_authenticate.hpp"
#include "core/protocol/messages/security/sasl_handshake.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <string_view>

namespace glasslog::broker {
namespace {

using protocol::WireError;
using DescribedUser = protocol::DescribeUserScramCredentialsResponse::Result;

constexpr const char* no_authorizer = "the broker has no authorizer; set authorizer.class.name";

void handle_sasl_handshake(Reactor& /*reactor*/, Call<protocol::SaslHandshakeRequest> call) {
    protocol::SaslHandshakeResponse response;
    response.error_code = WireError::illegal_sasl_state;
    call.answer(response);
}

void handle_sasl_authenticate(Reactor& /*reactor*/, Call<protocol::SaslAuthenticateRequest> call) {
    protocol::SaslAuthenticateResponse response;
    response.error_code = WireError::illegal_sasl_state;
    response.error_message = "this listener does not use SASL, or the client has already logged in";
    call.answer(response);
}

void handle_describe_acls(Reactor& reactor, Call<protocol::DescribeAclsRequest> call) {
    using Response = protocol::DescribeAclsResponse;
    if (reactor.authorizer() == nullptr)
        return call.answer(
            {.error_code = WireError::security_disabled, .error_message = no_authorizer});
    const protocol::AclFilter filter = protocol::acl_filter_of(call.body);
    if (const auto complaint = acl_complaint(filter))
        return call.answer({.error_code = WireError::invalid_request, .error_message = complaint});
    std::set<protocol::Acl> found;  // sorted by resource
    reactor.image().security.access_rules.for_each([&](const Uuid&, const auto& record) {
        protocol::Acl acl = metadata::acl_of(*record);
        if (filter.matches(acl)) found.insert(std::move(acl));
    });
    Response response;
    const protocol::Acl* last = nullptr;
    for (const protocol::Acl& acl : found) {
        if (last == nullptr || last->type != acl.type || last->pattern != acl.pattern ||
            last->resource != acl.resource) {
            response.resources.push_back({static_cast<std::int8_t>(acl.type),
                                          acl.resource,
                                          static_cast<std::int8_t>(acl.pattern)});
        }
        response.resources.back().acls.push_back({acl.principal,
                                                  acl.host,
                                                  static_cast<std::int8_t>(acl.operation),
                                                  static_cast<std::int8_t>(acl.permission)});
        last = &acl;
    }
    call.answer(response);
}

template <typename Body>
void handle_change_acls(Reactor& reactor, Call<Body> call) {
    if (reactor.authorizer() != nullptr) return forward_to_controller(reactor, std::move(call));
    call.answer(call.body.error_response(WireError::security_disabled, no_authorizer));
}

using DescribedTokens = protocol::DescribeDelegationTokenResponse;

// Without an authorizer, a user sees only the tokens that it has requested or may renew.
bool may_see_token(const Access& access, const protocol::DelegationTokenRecord& token) {
    const std::string& principal = access.requester().principal;
    if (metadata::may_renew(token, principal) || token.requester == principal) return true;
    return access.is_checked() &&
           (access.may(AclOperation::describe_tokens, {ResourceType::user, token.owner}) ||
            access.may(AclOperation::describe, {ResourceType::delegation_token, token.token_id}));
}

DescribedTokens::Token describe_token(const metadata::TokenOptions& options,
                                      const protocol::DelegationTokenRecord& token) {
    DescribedTokens::Token described{"User",
                                     std::string(metadata::user_of(token.owner)),
                                     "User",
                                     std::string(metadata::user_of(token.requester)),
                                     token.issue_timestamp,
                                     token.expiration_timestamp,
                                     token.max_timestamp,
                                     token.token_id,
                                     Bytes::from(options.hmac_of(token.token_id))};
    for (const std::string& renewer : token.renewers)
        described.renewers.push_back({"User", std::string(metadata::user_of(renewer))});
    return described;
}

void handle_describe_tokens(Reactor& reactor, Call<protocol::DescribeDelegationTokenRequest> call) {
    const metadata::TokenOptions& options = reactor.config().security.tokens;
    if (!call.access.requester().has_own_login())
        return call.answer({.error_code = WireError::delegation_token_request_not_allowed});
    if (options.key.empty())
        return call.answer({.error_code = WireError::delegation_token_auth_disabled});
    std::set<std::string> owners;
    if (call.body.owners) {
        for (const auto& owner : *call.body.owners)
            owners.insert(owner.principal_type + ":" + owner.principal_name);
    }
    const auto is_owner = [&owners](const std::string& one) { return owners.contains(one); };
    DescribedTokens response;
    reactor.image().security.delegation_tokens.for_each([&](const std::string&, const auto& token) {
        const bool is_wanted = !call.body.owners || is_owner(token->owner) ||
                               is_owner(token->requester) ||
                               std::ranges::any_of(token->renewers, is_owner);
        if (is_wanted && may_see_token(call.access, *token))
            response.tokens.push_back(describe_token(options, *token));
    });
    call.answer(response);
}

// request_count: how often the request lists the user.
DescribedUser describe_user(const metadata::Security& security,
                            const std::string& user,
                            int request_count) {
    if (request_count > 1) return {user, WireError::duplicate_resource, "duplicate user", {}};
    DescribedUser result{user, WireError::none, std::nullopt, {}};
    const auto add = [&](const metadata::ScramName& name, const auto& record) {
        if (name.user != user) return false;
        result.credential_infos.push_back({name.mechanism, record->iterations});
        return true;
    };
    security.scram_credentials.for_each_from(metadata::ScramName{user, 0}, add);
    if (!result.credential_infos.empty()) return result;
    return {user, WireError::resource_not_found, "the user has no credential", {}};
}

void handle_describe_credentials(Reactor& reactor,
                                 Call<protocol::DescribeUserScramCredentialsRequest> call) {
    const metadata::Security& security = reactor.image().security;
    std::map<std::string_view, int> times;
    if (call.body.users && !call.body.users->empty()) {
        for (const auto& user : *call.body.users)
            ++times[user.name];
    } else {
        security.scram_credentials.for_each(
            [&](const metadata::ScramName& name, const auto&) { times[name.user] = 1; });
    }
    protocol::DescribeUserScramCredentialsResponse response;
    for (const auto& [user, count] : times)
        response.results.push_back(describe_user(security, std::string(user), count));
    call.answer(response);
}

}  // namespace

Routes security_routes() {
    return routes_to<handle_sasl_handshake,
                     handle_sasl_authenticate,
                     handle_describe_acls,
                     handle_change_acls<protocol::CreateAclsRequest>,
                     handle_change_acls<protocol::DeleteAclsRequest>,
                     handle_describe_tokens,
                     handle_describe_credentials>;
}

}  // namespace glasslog::broker
