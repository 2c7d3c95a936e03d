#include "core/metadata/access/scram.hpp"

#include "core/base/check.hpp"
#include "core/base/encoding/base64.hpp"
#include "core/base/security/sha2.hpp"
#include "core/base/text/parse.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <string>
#include <utility>

namespace glasslog::metadata {

namespace {

struct Mechanism {
    std::string_view name;
    std::int8_t number;
    Sha2 hash;
};

constexpr std::array mechanisms{Mechanism{"SCRAM-SHA-256", 1, Sha2::sha256},
                                Mechanism{"SCRAM-SHA-512", 2, Sha2::sha512}};

Unexpected<InputError> refuse(std::string what, std::string expected) {
    return Unexpected{InputError{"--add-scram",
                                 std::move(what),
                                 std::move(expected),
                                 "for example 'SCRAM-SHA-256=[name=alice,password=alice-secret]'"}};
}

using Parts = std::map<std::string, std::string, std::less<>>;

// Removes the quotes of name="alice".
Expected<Parts, InputError> parse_parts(std::string_view text) {
    Parts parts;
    while (!text.empty()) {
        const std::size_t end = std::min(text.find(','), text.size());
        const std::string_view part = text.substr(0, end);
        const std::size_t sign = part.find('=');
        if (sign == std::string_view::npos) {
            return refuse("a part of the credential has no '='",
                          "key=value, and no comma in a value");
        }
        std::string_view value = part.substr(sign + 1);
        if (value.size() >= 2 && value.front() == '"' && value.back() == '"') {
            value = value.substr(1, value.size() - 2);
        }
        const std::string key(part.substr(0, sign));
        constexpr std::array known{"name", "password", "iterations", "salt", "saltedpassword"};
        if (std::ranges::find(known, key) == known.end()) {
            return refuse(fmt::format("unknown part '{}' of a credential", key),
                          "name, password, iterations, salt or saltedpassword");
        }
        parts[key] = value;
        text.remove_prefix(std::min(end + 1, text.size()));
    }
    return parts;
}

Expected<std::int32_t, InputError> iterations_of(const Parts& parts) {
    const auto found = parts.find("iterations");
    if (found == parts.end()) return scram_iterations_min;
    const std::string& text = found->second;
    const auto count = parse_number<std::int32_t>(text);
    if (count && *count >= scram_iterations_min && *count <= scram_iterations_max) return *count;
    return refuse(
        fmt::format("invalid iterations={}", text),
        fmt::format("a number from {} to {}", scram_iterations_min, scram_iterations_max));
}

Expected<Bytes, InputError> bytes_of(const Parts& parts, const char* key) {
    auto bytes = decode_base64(parts.find(key)->second);
    if (!bytes || bytes->empty())
        return refuse(fmt::format("{} is not valid base64", key), "base64");
    return *std::move(bytes);
}

Expected<Bytes, InputError> salted_password(const Parts& parts,
                                            Sha2 hash,
                                            const protocol::UserScramCredentialRecord& record) {
    const bool is_salted = parts.contains("saltedpassword");
    if (is_salted == parts.contains("password")) {
        return refuse("either password or saltedpassword is required", "exactly one of them");
    }
    if (!is_salted) {
        return Bytes::from(pbkdf2(hash,
                                  {.password = as_bytes(parts.find("password")->second),
                                   .salt = record.salt.view(),
                                   .iteration_count = record.iterations}));
    }
    if (!parts.contains("salt")) return refuse("saltedpassword requires salt", "salt=BASE64");
    return bytes_of(parts, "saltedpassword");
}

}  // namespace

bool is_scram_mechanism(std::int8_t number) {
    return std::ranges::find(mechanisms, number, &Mechanism::number) != mechanisms.end();
}

// Every broker can read the metadata log. A client proves that it knows the client key, so only the
// hash of that key is stored. With the key or the salted password, any reader of the log could
// authenticate as that user.
void derive_scram_keys(ByteView salted, protocol::UserScramCredentialRecord& record) {
    const auto mechanism = std::ranges::find(mechanisms, record.mechanism, &Mechanism::number);
    CHECK(mechanism != mechanisms.end());
    const Digest client = hmac(mechanism->hash, salted, as_bytes("Client Key"));
    record.stored_key = Bytes::from(sha2(mechanism->hash, client));
    record.server_key = Bytes::from(hmac(mechanism->hash, salted, as_bytes("Server Key")));
}

Expected<protocol::UserScramCredentialRecord, InputError> scram_credential(std::string_view text,
                                                                           const Bytes& salt) {
    const std::size_t sign = std::min(text.find('='), text.size());
    const auto mechanism = std::ranges::find(mechanisms, text.substr(0, sign), &Mechanism::name);
    if (mechanism == mechanisms.end()) {
        return refuse(fmt::format("unknown mechanism '{}'", text.substr(0, sign)),
                      "SCRAM-SHA-256 or SCRAM-SHA-512");
    }
    const std::string_view list = text.substr(std::min(sign + 1, text.size()));
    if (list.size() < 2 || list.front() != '[' || list.back() != ']') {
        return refuse("the list of parts is missing", "MECHANISM=[key=value,...]");
    }
    const Parts parts = TRY(parse_parts(list.substr(1, list.size() - 2)));
    if (!parts.contains("name")) return refuse("name is missing", "name=USER");
    protocol::UserScramCredentialRecord record;
    record.name = parts.find("name")->second;
    record.mechanism = mechanism->number;
    record.salt = parts.contains("salt") ? TRY(bytes_of(parts, "salt")) : salt;
    record.iterations = TRY(iterations_of(parts));
    const Bytes salted = TRY(salted_password(parts, mechanism->hash, record));
    derive_scram_keys(salted.view(), record);
    return record;
}

}  // namespace glasslog::metadata
