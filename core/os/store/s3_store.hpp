#pragma once

// The store of tiered storage in a bucket of S3, or of a server with its API. It uses PutObject,
// GetObject with a range, DeleteObject and ListObjectsV2. libcurl signs the requests (AWS Signature
// Version 4). A failed request is not repeated here: the broker repeats its work.

#include "core/base/time.hpp"
#include "core/os/store/blocking_store.hpp"
#include "core/os/store/s3_credentials.hpp"

#include <memory>
#include <string>

namespace glasslog::os {

struct S3Options {
    // The URL of an object is these two and its key: "https://bucket.host/" and "prefix/". They
    // have no character that needs an escape, and no secret.
    std::string bucket_url;
    std::string prefix;
    std::string region;
    S3CredentialSource credentials;
    std::string ca_file;  // empty: the CAs of the system
    Duration stall_max;   // a request fails after twice this time below 1 KiB/s
};

// Call it while the process has one thread.
std::unique_ptr<BlockingStore> make_s3_store(S3Options options);

}  // namespace glasslog::os
