// AlterUserScramCredentials (KIP-554). The records contain keys that are derived from the salted
// password, but not the salted password itself.

#include "core/metadata/access/scram.hpp"
#include "core/metadata/controller/controller.hpp"
#include "core/metadata/image/features.hpp"

#include <fmt/format.h>

#include <map>
#include <string_view>
#include <utility>

namespace glasslog::metadata {

namespace {

using protocol::AlterUserScramCredentialsRequest;
using protocol::WireError;
using CredentialResult = protocol::AlterUserScramCredentialsResponse::Result;
using CredentialChange = Expected<Record, CredentialResult>;

CredentialChange credential_error(const std::string& user, WireError error, std::string message) {
    return Unexpected{CredentialResult{user, error, std::move(message)}};
}

CredentialChange credential_record(const Image& image,
                                   const AlterUserScramCredentialsRequest::Deletion& wanted) {
    if (image.security.scram_credentials.find(ScramName{wanted.name, wanted.mechanism}) ==
        nullptr) {
        return credential_error(wanted.name,
                                WireError::resource_not_found,
                                "the user has no credential for this mechanism");
    }
    return Record(protocol::RemoveUserScramCredentialRecord{wanted.name, wanted.mechanism});
}

CredentialChange credential_record(const Image& /*image*/,
                                   const AlterUserScramCredentialsRequest::Upsertion& wanted) {
    if (wanted.iterations < scram_iterations_min || wanted.iterations > scram_iterations_max) {
        return credential_error(wanted.name,
                                WireError::unacceptable_credential,
                                fmt::format("iterations must be from {} to {}",
                                            scram_iterations_min,
                                            scram_iterations_max));
    }
    protocol::UserScramCredentialRecord record;
    record.name = wanted.name;
    record.mechanism = wanted.mechanism;
    record.salt = Bytes::copy_of(wanted.salt.view());  // a slice would keep the whole request
    record.iterations = wanted.iterations;
    derive_scram_keys(wanted.salted_password.view(), record);
    return Record(std::move(record));
}

// wanted: a deletion or an upsertion.
CredentialChange credential_change(const Image& image, const auto& wanted) {
    if (wanted.name.empty())
        return credential_error(wanted.name, WireError::unacceptable_credential, "empty user name");
    if (!is_scram_mechanism(wanted.mechanism)) {
        return credential_error(wanted.name,
                                WireError::unsupported_sasl_mechanism,
                                "the mechanism is neither SCRAM-SHA-256 nor SCRAM-SHA-512");
    }
    return credential_record(image, wanted);
}

}  // namespace

template <>
Response Controller::decide(const AlterUserScramCredentialsRequest& request,
                            const Moment& /*at*/,
                            Records& records) {
    const auto level = image_.features.find(std::string(metadata_version));
    if (level != image_.features.end() && level->second < first_level_with_scram) {
        return request.error_response(WireError::unsupported_version,
                                      "SCRAM requires metadata.version 3.5-IV2 or later");
    }
    // The response has one result for each user. With two changes, it could not say that the old
    // password was deleted but the new one refused, so neither is made.
    std::map<std::string_view, CredentialChange> changes;
    const auto add = [&](const auto& wanted) {
        const auto earlier = changes.find(wanted.name);
        if (earlier == changes.end()) {
            changes.emplace(wanted.name, credential_change(image_, wanted));
        } else if (earlier->second.has_value()) {  // otherwise the first error is reported
            earlier->second = credential_error(wanted.name,
                                               WireError::duplicate_resource,
                                               "a request can change each user only once");
        }
    };
    for (const auto& deletion : request.deletions)
        add(deletion);
    for (const auto& upsertion : request.upsertions)
        add(upsertion);

    protocol::AlterUserScramCredentialsResponse response;
    for (auto& [user, change] : changes) {
        if (change) {
            records.push_back(std::move(*change));
            response.results.push_back({std::string(user), WireError::none, std::nullopt});
        } else {
            response.results.push_back(change.error());
        }
    }
    return response;
}

}  // namespace glasslog::metadata
