// The input as a JSON Web Key Set, as a JWT, and as the header or the claims of one.

#include "core/base/check.hpp"
#include "core/base/encoding/base64.hpp"
#include "core/os/security/jwt.hpp"

#include <algorithm>

namespace glasslog::os {
namespace {

std::string base64url(std::string_view text) {
    std::string encoded = encode_base64(as_bytes(text));
    std::ranges::replace(encoded, '+', '-');
    std::ranges::replace(encoded, '/', '_');
    std::erase(encoded, '=');
    return encoded;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    // The point is the generator of the curve.
    static const JwtKeys keys =
        *parse_jwt_keys(R"({"keys":[{"kty":"RSA","kid":"r","e":"AQAB","n":")" +
                        base64url(std::string(256, '\xab')) +
                        R"("},{"kty":"EC","kid":"e","crv":"P-256",)"
                        R"("x":"axfR8uEsQkf4vOblY6RA8ncDfYEt6zOg9KE5RdiYwpY",)"
                        R"("y":"T-NC4v4af5uO5-tKfA-eFivOM1drMV7Oy7ZAaDe_UfU"}]})");
    CHECK(keys.size() == 2);
    const std::string text(as_text({data, size}));
    ignore(parse_jwt_keys(R"({"keys":[)" + text + "]}"), "it only must not crash");
    ignore(check_jwt(base64url(R"({"alg":"none"})") + "." + base64url(text) + ".", {}, nullptr, {}),
           "likewise");

    const std::string claims = "." + base64url(R"({"sub":"a","iat":0,"exp":1})") + ".";
    constexpr const char* algorithms[] = {"RS256", "PS384", "ES256", "ES512", "HS256"};
    const std::string header =
        fmt::format(R"({{"alg":"{}","kid":"{}"}})", algorithms[size % 5], "re"[size / 5 % 2]);
    for (const std::string& token :
         {text, base64url(text) + claims + "AAAA", base64url(header) + claims + base64url(text)})
        CHECK(!check_jwt(token, {}, &keys, {}).has_value());
    return 0;
}

}  // namespace glasslog::os
