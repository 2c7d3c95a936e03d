#include "core/broker/security/mechanisms.hpp"

#include "core/base/encoding/base64.hpp"
#include "core/base/security/sha2.hpp"
#include "core/metadata/access/scram.hpp"

#include <gtest/gtest.h>

#include <functional>

namespace glasslog::broker {
namespace {

// Each exchange gets the same nonce, so one proof serves for all.
class MechanismsTest : public testing::Test, private runtime::Random {
protected:
    MechanismsTest() {
        security_.apply(
            *metadata::scram_credential("SCRAM-SHA-512=[name=a,password=x,iterations=10000]",
                                        Bytes::copy_of(as_bytes(salt))));
        security_.apply(*metadata::scram_credential("SCRAM-SHA-256=[name=a=b,password=secret]",
                                                    Bytes::copy_of(as_bytes(salt))));
    }

    UniqueFunction<LoginStep(std::string_view)> begin(std::string_view mechanism) {
        return [this, exchange = begin_exchange(mechanism, *this)](std::string_view token) mutable {
            return exchange(token, {listener_, security_, tokens_, token_credentials_, {}});
        };
    }

    std::string last_token(const std::string& password) {
        constexpr auto hash = Sha2::sha256;
        const std::string challenge = begin("SCRAM-SHA-256")(first_token).token;
        const std::string start = "c=biws," + challenge.substr(0, challenge.find(','));
        const auto salted = pbkdf2(hash, {as_bytes(password), as_bytes(salt)});
        Digest proof = hmac(hash, salted, as_bytes("Client Key"));
        const std::string said = first_token.substr(3) + "," + challenge + "," + start;
        const auto signature = hmac(hash, sha2(hash, proof), as_bytes(said));
        std::ranges::transform(proof, signature, proof.begin(), std::bit_xor());
        return start + ",p=" + encode_base64(proof);
    }

    // The user, or the error.
    std::string scram(const std::string& first, const std::string& last) {
        auto exchange = begin("SCRAM-SHA-256");
        LoginStep step = exchange(first);
        if (!step.failure) step = exchange(last);
        return step.failure ? "error: " + *step.failure : step.identity.value().user;
    }

    // Truncated, and with one byte changed. Not the last two: base64 has unused bits there.
    static std::vector<std::string> variants_of(const std::string& token) {
        std::vector<std::string> variants;
        for (std::size_t at = 0; at + 2 < token.size(); ++at) {
            variants.push_back(token.substr(0, at));
            for (const char other : std::string_view(",=n\xff\0", 5)) {
                if (token[at] != other)
                    variants.push_back(std::string(token).replace(at, 1, 1, other));
            }
        }
        return variants;
    }

    const std::string salt = "0123456789abc";
    const std::string first_token = "n,,n=a=3Db,r=nonce";
    metadata::Security security_;

private:
    std::uint64_t draw(std::string_view, std::string_view) override { return 7; }

    static Expected<Identity, std::string> check_bearer(std::string_view token, WallTime) {
        if (token == "good") return Identity{"alice"};
        return Unexpected{"it is bad"};
    }

    ListenerSecurity listener_{.passwords = {{"alice", Secret("secret")}},
                               .check_bearer = check_bearer};
    metadata::TokenOptions tokens_;
    TokenCredentials token_credentials_;
};

TEST_F(MechanismsTest, PlainAcceptsOnlyTheRightToken) {
    const std::string token("\0alice\0secret", 13);

    EXPECT_EQ(begin("PLAIN")(token).identity.value().user, "alice");
    EXPECT_EQ(begin("PLAIN")("alice" + token).identity.value().user, "alice");
    EXPECT_FALSE(begin("PLAIN")("admin" + token).identity);
    for (const std::string& variant : variants_of(token))
        EXPECT_FALSE(begin("PLAIN")(variant).identity) << variant;
}

TEST_F(MechanismsTest, ScramAcceptsOnlyTheRightTokens) {
    const std::string last = last_token("secret");

    EXPECT_EQ(scram(first_token, last), "a=b");
    for (const std::string& variant : variants_of(first_token))
        EXPECT_TRUE(scram(variant, last).starts_with("error")) << variant;
    for (const std::string& variant : variants_of(last))
        EXPECT_TRUE(scram(first_token, variant).starts_with("error")) << variant;
}

TEST_F(MechanismsTest, AUserWhoIsDeletedDuringTheLoginIsRejected) {
    const std::string last = last_token("secret");
    auto exchange = begin("SCRAM-SHA-256");
    exchange(first_token);

    security_.apply(protocol::RemoveUserScramCredentialRecord{"a=b", 1});

    EXPECT_TRUE(exchange(last).failure);
}

TEST_F(MechanismsTest, ABearerTokenCountsOnlyForItsSubjectAndIsNotTriedTwice) {
    const std::string good = ",\1auth=Bearer good\1key=value\1\1";
    auto exchange = begin("OAUTHBEARER");

    EXPECT_EQ(exchange("n,,\1auth=Bearer bad\1\1").token, R"({"status":"invalid_token"})");
    EXPECT_TRUE(exchange("n," + good).failure);
    EXPECT_TRUE(begin("OAUTHBEARER")("n," + good).identity);
    EXPECT_TRUE(begin("OAUTHBEARER")("n,a=alice" + good).identity);
    EXPECT_TRUE(begin("OAUTHBEARER")("n,a=admin" + good).failure);
}

TEST_F(MechanismsTest, AnUnknownUserLooksLikeAWrongPassword) {
    const std::string unknown = "n,,n=nobody,r=nonce";
    const std::string challenge = begin("SCRAM-SHA-256")(unknown).token;

    EXPECT_EQ(scram(unknown, last_token("secret")), scram(first_token, last_token("wrong")));
    EXPECT_EQ(challenge.size(), begin("SCRAM-SHA-256")(first_token).token.size());
    EXPECT_NE(challenge, begin("SCRAM-SHA-256")("n,,n=other,r=nonce").token);
    EXPECT_EQ(begin("PLAIN")(std::string("\0bob\0x", 6)).failure,
              begin("PLAIN")(std::string("\0alice\0x", 8)).failure);
}

}  // namespace
}  // namespace glasslog::broker
