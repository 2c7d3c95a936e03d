#include "core/client/admin/access.hpp"

#include "core/base/security/sha2.hpp"
#include "core/protocol/messages/security/create_acls.hpp"
#include "core/protocol/messages/security/delete_acls.hpp"
#include "core/protocol/messages/security/describe_acls.hpp"
#include "core/protocol/messages/security/describe_user_scram_credentials.hpp"

#include <algorithm>

namespace glasslog::client {
namespace {

Expected<void, ClientError> check_result(const auto& result) {
    if (result.error_code == protocol::WireError::none) return {};
    return Unexpected{refused(result.error_code, result.error_message.value_or(""))};
}

// A creation and a filter have the same members.
template <typename Wire>
Wire wire_acl(const protocol::Acl& acl) {
    return {static_cast<std::int8_t>(acl.type),
            acl.resource,
            static_cast<std::int8_t>(acl.pattern),
            acl.principal,
            acl.host,
            static_cast<std::int8_t>(acl.operation),
            static_cast<std::int8_t>(acl.permission)};
}

Expected<Acls, ClientError> described_in(const protocol::DescribeAclsResponse& response) {
    TRY(check_result(response));
    Acls acls;
    for (const auto& resource : response.resources) {
        for (const auto& acl : resource.acls) {
            acls.push_back({protocol::ResourceType{resource.resource_type},
                            protocol::PatternType{resource.pattern_type},
                            resource.resource_name,
                            acl.principal,
                            acl.host,
                            protocol::AclOperation{acl.operation},
                            protocol::Permission{acl.permission_type}});
        }
    }
    std::ranges::sort(acls);
    return acls;
}

Expected<Acls, ClientError> deleted_in(const protocol::DeleteAclsResponse& response) {
    Acls acls;
    for (const auto& result : response.filter_results) {
        TRY(check_result(result));
        for (const auto& acl : result.matching_acls)
            acls.push_back(protocol::acl_of(acl, acl.pattern_type));
    }
    return acls;
}

Expected<ScramUsers, ClientError> users_in(
    const protocol::DescribeUserScramCredentialsResponse& response) {
    TRY(check_result(response));
    ScramUsers users;
    for (const auto& result : response.results) {
        for (const auto& credential : result.credential_infos)
            users[result.user].emplace(
                credential.mechanism == 1 ? "SCRAM-SHA-256" : "SCRAM-SHA-512",
                credential.iterations);
    }
    return users;
}

Expected<void, ClientError> check_results(const auto& response) {
    for (const auto& result : response.results)
        TRY(check_result(result));
    return {};
}

std::int8_t mechanism_of(const runtime::Credentials& user) {
    return user.mechanism.ends_with("256") ? 1 : 2;
}

}  // namespace

void describe_acls(Retries& retries, ClientDone<Acls> done) {
    const protocol::DescribeAclsRequest all{
        .resource_type_filter = std::int8_t(protocol::ResourceType::any),
        .pattern_type_filter = std::int8_t(protocol::PatternType::any),
        .operation = std::int8_t(protocol::AclOperation::any),
        .permission_type = std::int8_t(protocol::Permission::any)};
    retries.ask<protocol::DescribeAclsResponse, Acls>(all, &described_in, std::move(done));
}

void create_acls(Retries& retries, const Acls& acls, ClientDone<Acls> done) {
    protocol::CreateAclsRequest request;
    for (const protocol::Acl& acl : acls)
        request.creations.push_back(wire_acl<protocol::CreateAclsRequest::Creation>(acl));
    auto read =
        [acls](const protocol::CreateAclsResponse& response) -> Expected<Acls, ClientError> {
        TRY(check_results(response));
        return acls;
    };
    retries.ask<protocol::CreateAclsResponse, Acls>(request, std::move(read), std::move(done));
}

void delete_acls(Retries& retries, const Acls& acls, ClientDone<Acls> done) {
    protocol::DeleteAclsRequest request;
    for (const protocol::Acl& acl : acls)
        request.filters.push_back(wire_acl<protocol::DeleteAclsRequest::Filter>(acl));
    retries.ask<protocol::DeleteAclsResponse, Acls>(request, &deleted_in, std::move(done));
}

void describe_users(Retries& retries, ClientDone<ScramUsers> done) {
    retries.ask<protocol::DescribeUserScramCredentialsResponse, ScramUsers>(
        protocol::DescribeUserScramCredentialsRequest(),
        &users_in,
        std::move(done));
}

// The salt looks like those of Kafka's tools, and like those that a broker invents for unknown
// users.
SaltedPassword salt_password(const runtime::Credentials& user,
                             std::int32_t iterations,
                             runtime::Random& random) {
    std::string salt;
    while (salt.size() < 25)
        salt.push_back("0123456789abcdefghijklmnopqrstuvwxyz"[random.draw("salt", "") % 36]);
    const std::int8_t mechanism = mechanism_of(user);
    const Digest salted = pbkdf2(mechanism == 1 ? Sha2::sha256 : Sha2::sha512,
                                 {as_bytes(user.password.reveal()), as_bytes(salt), iterations});
    return {user.user,
            mechanism,
            iterations,
            Bytes::copy_of(as_bytes(salt)),
            Bytes::copy_of(salted)};
}

void alter_user(Retries& retries,
                const runtime::Credentials& user,
                std::int32_t iterations,
                runtime::Random& random,
                ClientDone<void> done) {
    using Response = protocol::AlterUserScramCredentialsResponse;
    protocol::AlterUserScramCredentialsRequest request;
    if (user.password.empty()) {
        request.deletions.push_back({user.user, mechanism_of(user)});
    } else {
        request.upsertions.push_back(salt_password(user, iterations, random));
    }
    retries.ask<Response, void>(
        request,
        [](const Response& response) { return check_results(response); },
        std::move(done));
}

}  // namespace glasslog::client
