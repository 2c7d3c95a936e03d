#pragma once

// Reads JKS, the format of Java's keytool up to Java 8, and its variant JCEKS. OpenSSL supports
// neither. Integers are big-endian; a text has an int16 length, a blob an int32 length.
//
//   file         magic, int32 version (2), int32 count, entries, checksum
//   magic        FE ED FE ED (JCEKS: CE CE CE CE)
//   entry        int32 1, text alias, int64 time, blob key, int32 count, certificates
//                int32 2, text alias, int64 time, certificate
//   certificate  text "X.509", blob DER
//   key          EncryptedPrivateKeyInfo (RFC 5208) around: salt, encrypted PKCS#8, checksum
//                (JCEKS: around PKCS#8 that is encrypted with PBEWithMD5AndTripleDES)

#include "core/os/security/key_store.hpp"

namespace glasslog::os {

bool is_java_key_store(std::string_view bytes);

// Like Java, it skips the checksum of the file if `password` is empty. If `key_password` is null,
// it reads only the trusted certificates.
Expected<KeyStore, std::string> parse_java_key_store(std::string_view bytes,
                                                     const std::string& password,
                                                     const std::string* key_password);

}  // namespace glasslog::os
