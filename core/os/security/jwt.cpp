#include "core/os/security/jwt.hpp"

#include "core/base/encoding/base64.hpp"
#include "core/os/security/openssl.hpp"

#include <algorithm>
#include <cjose/cjose.h>
#include <jansson.h>

namespace glasslog::os {
namespace {

void release_json(json_t* json) {
    json_decref(json);
}

using JsonValue = std::unique_ptr<json_t, void (*)(json_t*)>;

JsonValue parse_json(std::string_view text) {
    return {json_loadb(text.data(), text.size(), JSON_REJECT_DUPLICATES, nullptr), release_json};
}

// Null unless it is base64url of JSON.
JsonValue parse_jwt_part(std::string_view part) {
    std::string text(part);
    std::ranges::replace(text, '-', '+');
    std::ranges::replace(text, '_', '/');
    const auto bytes = decode_base64(text);
    return parse_json(bytes && !bytes->empty() ? as_text(bytes->view()) : "?");
}

// Empty unless it is a string.
std::string json_text(const json_t* value) {
    return json_is_string(value) ? json_string_value(value) : "";
}

std::string member_text(const json_t* object, const char* key) {
    return json_text(json_object_get(object, key));
}

// Seconds since 1970, possibly with a fraction.
std::optional<WallTime> member_time(const json_t* object, const char* key) {
    const json_t* const value = json_object_get(object, key);
    if (!json_is_number(value)) return std::nullopt;
    const auto seconds = std::clamp(json_number_value(value), 0.0, 1e12);
    return WallTime::from_milliseconds(static_cast<std::int64_t>(seconds * 1'000));
}

Expected<void, JwtError> check_signature(std::string_view token,
                                         const json_t* header,
                                         const JwtKeys& keys) {
    const std::string algorithm = member_text(header, "alg");
    if (!algorithm.starts_with("RS") && !algorithm.starts_with("PS") &&
        !algorithm.starts_with("ES"))
        return Unexpected{JwtError{"it is not signed with RSA or ECDSA"}};
    const std::string id = member_text(header, "kid");
    const auto key = id.empty() && keys.size() == 1 ? keys.begin() : keys.find(id);
    if (key == keys.end())
        return Unexpected{JwtError{.reason = "its key is unknown", .is_key_unknown = true}};
    const Owned<cjose_jws_t, cjose_jws_release> signed_token(
        cjose_jws_import(token.data(), token.size(), nullptr));
    const bool is_valid =
        signed_token && cjose_jws_verify(signed_token.get(), key->second.get(), nullptr);
    ERR_clear_error();
    if (!is_valid) return Unexpected{JwtError{"its signature is wrong"}};
    return {};
}

bool has_audience(const json_t* audience, const JwtRules& rules) {
    if (rules.ignores_audience) return true;
    if (audience == nullptr) return rules.audiences.empty();
    for (std::size_t i = 0; i < json_array_size(audience); ++i) {
        if (rules.audiences.contains(json_text(json_array_get(audience, i)))) return true;
    }
    return rules.audiences.contains(json_text(audience));
}

}  // namespace

Expected<JwtKeys, std::string> parse_jwt_keys(std::string_view text) {
    const JsonValue set = parse_json(text);
    const json_t* const all = json_object_get(set.get(), "keys");
    JwtKeys keys;
    for (std::size_t i = 0; i < json_array_size(all); ++i) {
        json_t* const one = json_array_get(all, i);
        const std::string type = member_text(one, "kty");
        if ((type != "RSA" && type != "EC") || member_text(one, "use") == "enc") continue;
        if (cjose_jwk_t* const key = cjose_jwk_import_json(one, nullptr))
            keys[member_text(one, "kid")].reset(key, cjose_jwk_release);
    }
    ERR_clear_error();
    if (keys.empty()) return Unexpected{"it is not a JSON Web Key Set with a key of RSA or EC"};
    return keys;
}

Expected<JwtClaims, JwtError> check_jwt(std::string_view token,
                                        const JwtRules& rules,
                                        const JwtKeys* keys,
                                        WallTime now) {
    const std::size_t first = token.find('.');
    const std::size_t last = token.rfind('.');
    if (std::ranges::count(token, '.') != 2) return Unexpected{JwtError{"it is not a JWT"}};
    const JsonValue header = parse_jwt_part(token.substr(0, first));
    const JsonValue body = parse_jwt_part(token.substr(first + 1, last - first - 1));
    if (!json_is_object(header.get()) || !json_is_object(body.get()) ||
        json_object_get(header.get(), "crit") != nullptr)
        return Unexpected{JwtError{"it is not a JWT"}};
    if (keys == nullptr) {
        if (member_text(header.get(), "alg") != "none" || !token.ends_with('.'))
            return Unexpected{JwtError{"this listener takes only tokens without a signature"}};
    } else {
        TRY(check_signature(token, header.get(), *keys));
        if (!has_audience(json_object_get(body.get(), "aud"), rules))
            return Unexpected{JwtError{"its audience is not expected"}};
        if (!rules.issuer.empty() && member_text(body.get(), "iss") != rules.issuer)
            return Unexpected{JwtError{"its issuer is not expected"}};
        if (!member_time(body.get(), "iat")) return Unexpected{JwtError{"it has no time of issue"}};
    }
    const std::optional<WallTime> end = member_time(body.get(), "exp");
    if (!end || *end + rules.clock_skew <= now)
        return Unexpected{JwtError{"it has expired, or has no end"}};
    if (member_time(body.get(), "nbf") > now + rules.clock_skew)
        return Unexpected{JwtError{"it is not valid yet"}};
    std::string subject = member_text(body.get(), rules.subject_claim.c_str());
    if (subject.empty()) return Unexpected{JwtError{"it has no subject"}};
    return JwtClaims{std::move(subject), *end};
}

}  // namespace glasslog::os
