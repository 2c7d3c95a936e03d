#pragma once

// The credentials with which a broker signs its requests to S3. Temporary ones come from a file or
// from the endpoint of a container, where they are replaced before they expire.

#include "core/base/expected.hpp"
#include "core/runtime/object_store.hpp"

#include <chrono>
#include <mutex>
#include <string>

namespace glasslog::os {

struct S3Credentials {
    std::string access_key_id;
    std::string secret_access_key;
    std::string session_token;  // may be empty

    bool is_complete() const { return !access_key_id.empty() && !secret_access_key.empty(); }
};

// The first of `fixed`, `file` and `url` that is set counts.
struct S3CredentialSource {
    S3Credentials fixed;
    std::string file;  // like ~/.aws/credentials, or the JSON of a credential_process
    std::string profile = "default";  // the section of such a file
    std::string url;                  // responds with that JSON, as in ECS and EKS
    std::string authorization;        // a header for the URL
    std::string authorization_file;   // holds an authorization that changes
};

// It can block for some seconds. No error contains what was read.
Expected<S3Credentials, IoError> read_s3_credentials(const S3CredentialSource& source);

// Reads the source again every minute, and keeps the last credentials while that fails. Any thread
// may call it.
class RenewedS3Credentials {
public:
    explicit RenewedS3Credentials(S3CredentialSource source) : source_(std::move(source)) {}

    Expected<S3Credentials, IoError> get();

    // The server has refused a request, so the next one reads the source first.
    void doubt();

private:
    const S3CredentialSource source_;
    std::mutex mutex_;  // guards what follows
    S3Credentials last_;
    std::chrono::steady_clock::time_point read_at_;
    bool is_doubted_ = true;
};

}  // namespace glasslog::os
