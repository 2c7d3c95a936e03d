#pragma once

// Key stores and trust stores in the three formats that Kafka and ZooKeeper accept: PEM, PKCS12 and
// JKS. The format is recognized by the content.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/base/security/secret.hpp"
#include "core/os/security/openssl.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace glasslog::os {

struct KeyStore {
    PrivateKey key;                  // the first one in the file; may be null
    std::vector<Certificate> chain;  // the certificate of that key, then its issuers

    // For use as a trust store: all certificates, but in JKS not the issuers in a key's chain.
    std::vector<Certificate> trusted;
};

struct StoreFile {
    std::string path;
    Secret password = {};  // unlocks the store, and its key unless that has a password of its own
    Secret content = {};   // if not empty, it replaces the file, and `path` only names it in errors
    Secret key_password = {};
    bool is_trust_store = false;  // It may hold a key, whose password is then not needed.
};

// InputError::where is the path. No error contains the password.
Expected<KeyStore, InputError> parse_key_store(std::string_view bytes, const StoreFile& file);

// Blocks while it reads the file.
Expected<KeyStore, InputError> read_key_store(const StoreFile& file);

}  // namespace glasslog::os
