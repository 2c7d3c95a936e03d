#include "core/broker/security/mechanisms.hpp"

#include "core/base/encoding/base64.hpp"
#include "core/base/security/sha2.hpp"
#include "core/metadata/access/scram.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>

namespace glasslog::broker {
namespace {

using ScramCredential = protocol::UserScramCredentialRecord;

constexpr const char* malformed_token = "the token is malformed";
constexpr const char* other_user = "a user cannot act as another user";

constexpr std::size_t token_credentials_max = 1'000;

// Returns 128 random bits as text.
std::string random_text(runtime::Random& random) {
    const std::uint64_t first = random.draw("login", "");
    return fmt::format("{:016x}{:016x}", first, random.draw("login", ""));
}

LoginStep failed_login(std::string why) {
    return {.failure = std::move(why)};
}

// Removes the text up to the first separator, and the separator. Empty without one.
std::optional<std::string_view> take_field(std::string_view& rest, char separator) {
    const std::size_t end = rest.find(separator);
    if (end == rest.npos) return std::nullopt;
    const std::string_view field = rest.substr(0, end);
    rest.remove_prefix(end + 1);
    return field;
}

LoginStep check_plain(std::string_view token,
                      const ListenerSecurity& listener,
                      const std::string& blinding) {
    const auto acts_as = take_field(token, '\0');
    const auto user = take_field(token, '\0');
    if (!user || user->empty() || token.empty() || token.find('\0') != token.npos)
        return failed_login(malformed_token);
    if (!acts_as->empty() && acts_as != user) return failed_login(other_user);
    const auto known = listener.passwords.find(*user);
    const bool is_known = known != listener.passwords.end();
    const bool is_same = is_same_secret(blinding,
                                        as_bytes(token),
                                        as_bytes(is_known ? known->second.reveal() : blinding));
    const std::string name(*user);
    if (!is_same || !is_known) return {.failure = wrong_password, .guessed = name};
    return {.identity = Identity{name}, .guessed = name};
}

// "a=2Cb" is the name "a,b".
std::optional<std::string> decode_name(std::string_view rest) {
    std::string name;
    while (const auto before = take_field(rest, '=')) {
        if (!rest.starts_with("2C") && !rest.starts_with("3D")) return std::nullopt;
        name.append(*before).push_back(rest[0] == '2' ? ',' : '=');
        rest.remove_prefix(2);
    }
    return name.append(rest);
}

class Scram {
public:
    Scram(std::int8_t mechanism, runtime::Random& random)
        : mechanism_(mechanism),
          hash_(mechanism == 1 ? Sha2::sha256 : Sha2::sha512),
          nonce_(random_text(random)),
          blinding_(random_text(random)) {}

    LoginStep operator()(std::string_view token, const LoginContext& context) {
        return said_.empty() ? challenge(token, context) : verify(token, context);
    }

private:
    // "n,,n=alice,r=NONCE"; extensions may follow.
    LoginStep challenge(std::string_view token, const LoginContext& context) {
        std::string_view rest = token;
        const auto binding = take_field(rest, ',');
        const auto acts_as = take_field(rest, ',');
        const std::string_view bare = rest;
        const auto name = take_field(rest, ',');
        if (!name || binding != "n" || !name->starts_with("n=") || !rest.starts_with("r="))
            return failed_login(malformed_token);
        const auto user = decode_name(name->substr(2));
        const std::string_view nonce = rest.substr(2, rest.find(',') - 2);
        if (!user || user->empty() || nonce.empty()) return failed_login(malformed_token);
        if (!acts_as->empty() && *acts_as != "a" + std::string(name->substr(1)))
            return failed_login(other_user);
        user_ = *user;
        has_token_ = rest.find(",tokenauth=true") != rest.npos;
        const ScramCredential credential = find_credential(context);
        header_ = token.substr(0, token.size() - bare.size());
        nonce_.insert(0, nonce);
        const std::string reply = fmt::format("r={},s={},i={}",
                                              nonce_,
                                              encode_base64(credential.salt.view()),
                                              credential.iterations);
        said_ = fmt::format("{},{},", bare, reply);
        return {.token = reply};
    }

    // "c=HEADER,r=NONCE,p=PROOF". Before 2.6.1, librdkafka writes its own part of the nonce twice.
    // The credential may have been replaced or removed since the challenge.
    LoginStep verify(std::string_view token, const LoginContext& context) const {
        const ScramCredential credential = find_credential(context);
        const std::size_t end = token.rfind(",p=");
        if (end == token.npos) return failed_login(malformed_token);
        std::string_view rest = token;
        const auto binding = take_field(rest, ',');
        const auto nonce = take_field(rest, ',');
        const auto proof = decode_base64(token.substr(end + 3));
        const std::string said = said_ + std::string(token.substr(0, end));
        Digest client_key = hmac(hash_, credential.stored_key.view(), as_bytes(said));
        if (!nonce || !nonce->starts_with("r=") || !nonce->ends_with(nonce_) ||
            binding != "c=" + encode_base64(as_bytes(header_)) || !proof ||
            proof->size() != client_key.size())
            return failed_login(malformed_token);
        std::ranges::transform(client_key, proof->view(), client_key.begin(), std::bit_xor());
        if (!is_same_secret(blinding_, sha2(hash_, client_key), credential.stored_key.view()))
            return {.failure = wrong_password, .guessed = user_};
        const Digest signature = hmac(hash_, credential.server_key.view(), as_bytes(said));
        Identity identity{user_};
        if (has_token_) {
            const auto& record = **context.security.delegation_tokens.find(user_);
            identity = {std::string(metadata::user_of(record.owner)),
                        WallTime::from_milliseconds(record.expiration_timestamp),
                        true};
        }
        identity.credential = metadata::ScramName{user_, mechanism_};
        return {.token = "v=" + encode_base64(signature), .identity = identity, .guessed = user_};
    }

    // Invents a credential even for a known user. Otherwise the time of the response would reveal
    // which users exist.
    ScramCredential find_credential(const LoginContext& context) const {
        ScramCredential invented = invented_credential(context.security);
        const metadata::ScramName name{user_, mechanism_};
        if (!has_token_) {
            const auto* const stored = context.security.scram_credentials.find(name);
            return stored == nullptr ? invented : **stored;
        }
        const auto* const token = context.security.delegation_tokens.find(user_);
        if (token == nullptr || context.tokens.key.empty() ||
            (*token)->expiration_timestamp <= context.now.milliseconds())
            return invented;
        TokenCredentials& cache = context.token_credentials;
        if (cache.size() >= token_credentials_max && !cache.contains(name))
            cache.erase(cache.begin());
        const auto [cached, is_new] = cache.try_emplace(name);
        if (is_new) cached->second = token_credential(context.tokens);
        return cached->second;
    }

    ScramCredential token_credential(const metadata::TokenOptions& tokens) const {
        ScramCredential credential{.mechanism = mechanism_,
                                   .salt = Bytes::copy_of(as_bytes(user_)),
                                   .iterations = metadata::scram_iterations_min};
        const std::string password = encode_base64(tokens.hmac_of(user_));
        metadata::derive_scram_keys(
            pbkdf2(hash_, {as_bytes(password), credential.salt.view(), credential.iterations}),
            credential);
        return credential;
    }

    // Makes the credential for an unknown user. It resembles the first credential of the mechanism,
    // and is the same on all brokers, or a client could find out which users exist by comparing
    // salts. Kafka's tools make salts of digits and small letters. No proof matches its stored key,
    // which is shorter than a hash.
    ScramCredential invented_credential(const metadata::Security& security) const {
        ScramCredential model{.salt = Bytes::copy_of(as_bytes(blinding_)),
                              .server_key = Bytes::copy_of(as_bytes("none")),
                              .iterations = metadata::scram_iterations_min};
        security.scram_credentials.for_each_from(metadata::ScramName{},
                                                 [&](const auto& name, const auto& first) {
                                                     if (name.mechanism != mechanism_) return true;
                                                     model = *first;
                                                     return false;
                                                 });
        Digest salt = hmac(Sha2::sha512,
                           model.server_key.view(),
                           as_bytes(fmt::format("salt {} {}", mechanism_, user_)));
        salt.resize(std::min(salt.size(), model.salt.size()));
        constexpr std::string_view digits = "0123456789abcdefghijklmnopqrstuvwxyz";
        if (as_text(model.salt.view()).find_first_not_of(digits) == digits.npos) {
            for (std::uint8_t& byte : salt)
                byte = static_cast<std::uint8_t>(digits[byte % digits.size()]);
        }
        return {.salt = Bytes::from(std::move(salt)),
                .stored_key = Bytes::copy_of(as_bytes("none")),
                .iterations = model.iterations};
    }

    std::int8_t mechanism_;
    Sha2 hash_;
    std::string nonce_;
    std::string blinding_;
    std::string user_;  // a name, or the id of a delegation token
    bool has_token_ = false;
    std::string header_;  // "n,,"
    std::string said_;    // the start of the AuthMessage
};

// The first token is "n,a=USER,^Aauth=Bearer TOKEN^AKEY=VALUE^A^A", where the user and further keys
// are optional. The client must confirm a rejection before the login fails.
class Bearer {
public:
    LoginStep operator()(std::string_view token, const LoginContext& context) {
        if (rejection_) return failed_login(*rejection_);
        const auto binding = take_field(token, ',');
        const auto acts_as = take_field(token, ',');
        constexpr std::string_view key = "\1auth=Bearer ";
        const std::size_t start = token.find(key);
        if (!acts_as || binding != "n" || start == token.npos || !token.ends_with("\1\1"))
            return failed_login(malformed_token);
        token.remove_prefix(start + key.size());
        const auto bearer = take_field(token, '\1');
        if (!bearer || !context.listener.check_bearer) return failed_login(malformed_token);
        auto identity = context.listener.check_bearer(*bearer, context.now);
        if (!identity) {
            rejection_ = "invalid_token: " + identity.error();
            return {.token = R"({"status":"invalid_token"})"};
        }
        const bool is_self =
            acts_as->empty() ||
            decode_name(acts_as->substr(std::min<std::size_t>(2, acts_as->size()))) ==
                identity->user;
        return is_self ? LoginStep{.identity = std::move(*identity)} : failed_login(other_user);
    }

private:
    std::optional<std::string> rejection_;
};

}  // namespace

bool is_supported_mechanism(std::string_view name) {
    return name == "PLAIN" || name == "SCRAM-SHA-256" || name == "SCRAM-SHA-512" ||
           name == "OAUTHBEARER";
}

LoginExchange begin_exchange(std::string_view mechanism, runtime::Random& random) {
    CHECK(is_supported_mechanism(mechanism));
    if (mechanism == "OAUTHBEARER") return Bearer();
    if (mechanism != "PLAIN") return Scram(mechanism.ends_with("256") ? 1 : 2, random);
    return [blinding = random_text(random)](std::string_view token, const LoginContext& context) {
        return check_plain(token, context.listener, blinding);
    };
}

}  // namespace glasslog::broker
