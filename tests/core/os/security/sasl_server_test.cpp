#include "core/os/security/sasl_server.hpp"

#include "core/base/bytes.hpp"

#include <gmock/gmock.h>

#include <openssl/evp.h>

namespace glasslog::os {
namespace {

// The client is written from RFC 2831, section 2.1.2.1.
class SaslServerTest : public testing::Test {
protected:
    struct Login {
        std::string user = "alice";
        std::string password = "secret";
        std::string acts_as;
    };

    SaslServerTest() {
        challenge_ = exchange_("")->token;
        const std::size_t begin = challenge_.find("nonce=\"") + 7;
        nonce_ = challenge_.substr(begin, challenge_.find('"', begin) - begin);
    }

    static std::string md5(const std::string& text) {
        std::array<std::uint8_t, 16> hash{};
        EVP_Digest(text.data(), text.size(), hash.data(), nullptr, EVP_md5(), nullptr);
        return std::string(as_text(hash));
    }

    static std::string hex_md5(const std::string& text) { return to_hex(as_bytes(md5(text))); }

    std::string proof(const Login& login, const std::string& method) const {
        const std::string a1 = md5(login.user + ":zk-sasl-md5:" + login.password) + ":" + nonce_ +
                               ":c" + (login.acts_as.empty() ? "" : ":" + login.acts_as);
        return hex_md5(hex_md5(a1) + ":" + nonce_ +
                       ":00000001:c:auth:" + hex_md5(method + ":zookeeper/zk-sasl-md5"));
    }

    std::string response(const Login& login) const {
        return "username=\"" + login.user + "\",realm=\"zk-sasl-md5\",nonce=\"" + nonce_ +
               "\",cnonce=\"c\",nc=00000001,qop=auth,digest-uri=\"zookeeper/zk-sasl-md5\"," +
               (login.acts_as.empty() ? "" : "authzid=\"" + login.acts_as + "\",") +
               "response=" + proof(login, "AUTHENTICATE");
    }

    SaslServer server_{{"zookeeper", "zk-sasl-md5", {{"alice", "secret"}, {"super", "other"}}}};
    protocol::SaslExchange exchange_ = server_.begin(SaslMechanism::digest_md5);
    std::string challenge_;
    std::string nonce_;
};

TEST_F(SaslServerTest, AuthenticatesTheClientAndItself) {
    const auto step = exchange_(response({}));

    ASSERT_TRUE(step) << step.error();
    EXPECT_EQ(step->user, "alice");
    EXPECT_EQ(step->token, "rspauth=" + proof({}, ""));
    EXPECT_THAT(challenge_, testing::HasSubstr("realm=\"zk-sasl-md5\""));
}

TEST_F(SaslServerTest, AcceptsTheOwnNameAsAuthorizationIdAsJavaSendsIt) {
    EXPECT_EQ(exchange_(response({.acts_as = "alice"}))->user, "alice");
}

TEST_F(SaslServerTest, RejectsAnotherAuthorizationId) {
    EXPECT_EQ(exchange_(response({.acts_as = "super"})).error(),
              "a user cannot act as another user");
}

TEST_F(SaslServerTest, RejectsAnUnknownUser) {
    EXPECT_EQ(exchange_(response({.user = "bob", .password = ""})).error(),
              "invalid user name or password");
}

TEST_F(SaslServerTest, RejectsAWrongPasswordAndAllowsNoSecondTry) {
    EXPECT_EQ(exchange_(response({.password = "other"})).error(), "invalid user name or password");
    EXPECT_EQ(exchange_(response({})).error(), "the exchange has ended");
}

TEST_F(SaslServerTest, RejectsAResponseFromAnotherExchange) {
    protocol::SaslExchange other = server_.begin(SaslMechanism::digest_md5);
    ASSERT_TRUE(other(""));

    EXPECT_FALSE(other(response({})));
}

TEST_F(SaslServerTest, RejectsAResponseWithoutTheRealmOnWhichTheLibraryWouldCrash) {
    std::string token = response({});
    token.replace(token.find("realm"), 5, "other");

    EXPECT_EQ(exchange_(token).error(), "the token lacks the realm zk-sasl-md5");
}

TEST_F(SaslServerTest, RejectsMalformedTokens) {
    for (const std::string& token :
         {std::string("username"), std::string("realm,nc,qop=,\""), std::string(5000, 'x')}) {
        protocol::SaslExchange other = server_.begin(SaslMechanism::digest_md5);
        ASSERT_TRUE(other(""));

        EXPECT_FALSE(other(token));
    }
}

}  // namespace
}  // namespace glasslog::os
