#include "core/rpc/client_login.hpp"

#include "core/base/encoding/base64.hpp"
#include "core/base/security/sha2.hpp"
#include "core/base/text/parse.hpp"

#include <algorithm>
#include <functional>

namespace glasslog::rpc {
namespace {

// With fewer iterations, a false server could guess the password faster. With many more it could
// stall the client.
constexpr std::int32_t login_iterations_min = 4'096;
constexpr std::int32_t login_iterations_max = 65'536;

}  // namespace

Secret ClientLogin::first_token() const {
    const std::string& password = credentials_.password.reveal();
    if (mechanism() == "PLAIN") return Secret('\0' + credentials_.user + '\0' + password);
    if (mechanism() == "OAUTHBEARER") return Secret("n,,\1auth=Bearer " + password + "\1\1");
    return Secret("n,," + scram_start());
}

Expected<std::optional<Secret>, std::string> ClientLogin::answer(std::string_view challenge) {
    if (!mechanism().starts_with("SCRAM")) {
        if (!challenge.empty()) return Unexpected{"the token is invalid or has expired"};
        return {std::nullopt};
    }
    if (server_signature_.empty()) return prove(challenge);
    if (challenge.substr(0, challenge.find(',')) == server_signature_) return {std::nullopt};
    return Unexpected{"the server does not have the credential of this user"};
}

std::string ClientLogin::scram_start() const {
    std::string name;
    for (const char c : credentials_.user)
        name += c == ',' ? "=2C" : c == '=' ? "=3D" : std::string(1, c);
    return "n=" + name + ",r=" + nonce_ +
           (credentials_.is_delegation_token ? ",tokenauth=true" : "");
}

// challenge: "r=NONCE,s=SALT,i=ITERATIONS".
Expected<std::optional<Secret>, std::string> ClientLogin::prove(std::string_view challenge) {
    const std::vector<std::string_view> fields = split_list(challenge, ',');
    if (fields.size() < 3 || !fields[0].starts_with("r=" + nonce_) ||
        !fields[1].starts_with("s=") || !fields[2].starts_with("i="))
        return Unexpected{"the challenge of the server is malformed"};
    const auto salt = decode_base64(fields[1].substr(2));
    const std::int32_t iterations = parse_digits<std::int32_t>(fields[2].substr(2)).value_or(0);
    if (!salt || iterations < login_iterations_min || iterations > login_iterations_max)
        return Unexpected{"the server demands an unacceptable salt or number of iterations"};
    const Sha2 hash = mechanism().ends_with("256") ? Sha2::sha256 : Sha2::sha512;
    const Digest salted =
        pbkdf2(hash, {as_bytes(credentials_.password.reveal()), salt->view(), iterations});
    const std::string last = "c=biws," + std::string(fields[0]);
    const std::string said = fmt::format("{},{},{}", scram_start(), challenge, last);
    Digest proof = hmac(hash, salted, as_bytes("Client Key"));
    const Digest signature = hmac(hash, sha2(hash, proof), as_bytes(said));
    std::ranges::transform(proof, signature, proof.begin(), std::bit_xor());
    const Digest server_key = hmac(hash, salted, as_bytes("Server Key"));
    server_signature_ = "v=" + encode_base64(hmac(hash, server_key, as_bytes(said)));
    return {Secret(last + ",p=" + encode_base64(proof))};
}

}  // namespace glasslog::rpc
