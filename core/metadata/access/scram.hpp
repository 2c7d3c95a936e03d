#pragma once

// Converts a SCRAM credential with a password to the metadata record, which does not contain the
// password. Source: RFC 5802, KIP-84, KIP-900.

#include "core/base/bytes.hpp"
#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/protocol/messages/metadata_log/security_records.hpp"

#include <string_view>

namespace glasslog::metadata {

inline constexpr std::int32_t scram_iterations_min = 4096;
inline constexpr std::int32_t scram_iterations_max = 16384;
inline constexpr std::int16_t first_level_with_scram = 11;  // metadata.version 3.5-IV2

// True for 1 (SCRAM-SHA-256) and 2 (SCRAM-SHA-512).
bool is_scram_mechanism(std::int8_t number);

// Sets the stored key and the server key of a record with a valid mechanism.
void derive_scram_keys(ByteView salted, protocol::UserScramCredentialRecord& record);

// text: "SCRAM-SHA-256=[name=alice,password=alice-secret]", or with SCRAM-SHA-512, and with
// iterations=N (4096 to 16384), salt="base64", saltedpassword="base64" instead of the password.
// salt: used if the text has none. Errors name the missing part.
Expected<protocol::UserScramCredentialRecord, InputError> scram_credential(std::string_view text,
                                                                           const Bytes& salt);

}  // namespace glasslog::metadata
