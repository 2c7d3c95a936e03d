#pragma once

// Reads JKS, the format of Java's keytool up to Java 8, which OpenSSL does not support. Integers
// are big-endian; a text has an int16 length, a blob an int32 length.
//
//   file         FE ED FE ED, int32 version (2), int32 count, entries, checksum
//   entry        int32 1, text alias, int64 time, blob key, int32 count, certificates
//                int32 2, text alias, int64 time, certificate
//   certificate  text "X.509", blob DER
//   key          EncryptedPrivateKeyInfo (RFC 5208) around: salt, encrypted PKCS#8, checksum

#include "core/os/security/key_store.hpp"

namespace glasslog::os {

bool is_java_key_store(std::string_view bytes);

// Like Java, it skips the checksum of the file if the password is empty.
Expected<KeyStore, std::string> parse_java_key_store(std::string_view bytes,
                                                     const std::string& password);

}  // namespace glasslog::os
