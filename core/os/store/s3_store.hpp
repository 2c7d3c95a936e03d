#pragma once

// The store of tiered storage in a bucket of S3, or of a server with its API. It uses PutObject,
// GetObject with a range, and DeleteObject. libcurl signs the requests (AWS Signature Version 4).
// A failed request is not repeated here: the broker repeats its work.

#include "core/base/time.hpp"
#include "core/os/store/blocking_store.hpp"

#include <memory>
#include <string>

namespace glasslog::os {

struct S3Options {
    // The URL of an object is this text and its key: "https://bucket.host/prefix/". It has no
    // character that needs an escape, and no secret.
    std::string base_url;
    std::string region;
    std::string access_key_id;
    std::string secret_access_key;
    std::string session_token;  // may be empty
    std::string ca_file;        // empty: the CAs of the system
    Duration stall_max;         // a request fails after twice this time below 1 KiB/s
};

// Call it while the process has one thread.
std::unique_ptr<BlockingStore> make_s3_store(S3Options options);

}  // namespace glasslog::os
