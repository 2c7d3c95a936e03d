#include "core/metadata/access/authorizer.hpp"

#include "core/base/random.hpp"
#include "core/metadata/access/acls.hpp"

#include <gtest/gtest.h>

#include <algorithm>

namespace glasslog::metadata {
namespace {

using protocol::Acl;
using enum protocol::AclOperation;
constexpr auto topic_type = protocol::ResourceType::topic;

class AuthorizerTest : public testing::Test {
protected:
    // A name that ends with '+' is a prefix.
    static Acl acl(char sign,
                   const std::string& user,
                   protocol::AclOperation operation,
                   std::string name) {
        const bool is_prefix = name.ends_with('+');
        if (is_prefix) name.pop_back();
        return {
            .pattern = is_prefix ? protocol::PatternType::prefixed : protocol::PatternType::literal,
            .resource = name,
            .principal = "User:" + user,
            .operation = operation,
            .permission = sign == '+' ? protocol::Permission::allow : protocol::Permission::deny};
    }

    void set(const std::vector<Acl>& acls) {
        Image image;
        for (const Acl& one : acls)
            image.security.apply(record_of(one));
        authorizer_.apply(std::make_shared<const Image>(std::move(image)));
    }

    bool may(protocol::AclOperation operation,
             std::string_view name,
             std::string_view user = "User:bob") const {
        return authorizer_.decide({user, "::1", operation, topic_type, name}).is_allowed;
    }

    Authorizer authorizer_{{.super_users = {"User:admin"}}};
};

TEST_F(AuthorizerTest, ADenialWinsAndImpliesNothing) {
    const Acl denial = acl('-', "*", read, "a+");
    set({acl('+', "bob", read, "ab"), denial});

    EXPECT_EQ(*authorizer_.decide({"User:bob", "", read, topic_type, "ab"}).rule, denial);
    EXPECT_FALSE(may(read, "ab"));
    EXPECT_TRUE(may(describe, "ab"));
    EXPECT_FALSE(may(write, "ab"));
    EXPECT_TRUE(may(read, "ab", "User:admin"));
}

TEST_F(AuthorizerTest, AHostCountsInEveryFormOfItsAddress) {
    std::vector acls{acl('+', "bob", read, "a"), acl('+', "bob", read, "b")};
    acls[0].host = "0:0:0:0:0:0:0:1";
    acls[1].host = "::2";
    set(acls);

    EXPECT_TRUE(may(read, "a"));
    EXPECT_FALSE(may(read, "b"));
}

TEST_F(AuthorizerTest, ARangeOfHostsHasTheAddressesWithItsFirstBits) {
    const auto has = [this](const char* range, const char* host) {
        Acl allowed = acl('+', "bob", read, "a");
        allowed.host = range;
        set({allowed});
        return authorizer_.decide({"User:bob", host, read, topic_type, "a"}).is_allowed;
    };

    EXPECT_TRUE(has("10.1.16.0/20", "10.1.31.255"));
    EXPECT_FALSE(has("10.1.16.0/20", "10.1.32.0"));
    EXPECT_FALSE(has("10.1.16.0/20", "10.1.15.255"));
    EXPECT_TRUE(has("0.0.0.0/0", "1.2.3.4"));
    EXPECT_FALSE(has("0.0.0.0/0", "::1"));
    EXPECT_TRUE(has("fc00::/7", "fd12:0:0:0:0:0:0:1"));
    EXPECT_FALSE(has("::/128", "::1"));
}

TEST_F(AuthorizerTest, AResourceWithoutAclsIsOpenOnlyAfterTheyAreLoaded) {
    authorizer_ = Authorizer({.allows_without_acl = true});
    EXPECT_FALSE(may(read, "b"));

    set({acl('+', "alice", write, "a")});

    EXPECT_TRUE(may(read, "b"));
    EXPECT_FALSE(may(read, "a"));
}

TEST_F(AuthorizerTest, ARightThatIsDeniedElsewhereIsNoRightOnAnyTopic) {
    const AccessQuery query{"User:bob", "", write, topic_type};
    set({acl('+', "bob", write, "ab+")});
    EXPECT_TRUE(authorizer_.allows_any(query));

    set({acl('+', "bob", write, "ab+"), acl('-', "bob", all, "a+")});

    EXPECT_FALSE(authorizer_.allows_any(query));
}

TEST_F(AuthorizerTest, FindsThePatternsThatASearchOfAllAclsFinds) {
    std::uint64_t count = 0;
    const auto draw = [&count](std::uint64_t bound) {
        return below(keyed_draw(1, "", "", ++count), bound);
    };
    const auto name = [&] {
        std::string text;
        for (std::uint64_t left = 1 + draw(4); left > 0; --left)
            text.push_back("ab"[draw(2)]);
        return text;
    };
    for (int round = 0; round < 300; ++round) {
        std::vector<Acl> acls;
        for (std::uint64_t left = draw(8); left > 0; --left) {
            const std::string pattern = draw(20) == 0 ? "*" : name();
            const char sign = "+++-"[draw(4)];
            acls.push_back(acl(sign, "bob", read, pattern + (draw(2) == 0 ? "+" : "")));
        }
        set(acls);
        const std::string asked = name();
        std::erase_if(acls, [&](const Acl& one) {
            return !protocol::AclFilter{topic_type, protocol::PatternType::match, asked}.matches(
                one);
        });

        const auto denial_count =
            std::ranges::count(acls, protocol::Permission::deny, &Acl::permission);
        ASSERT_EQ(may(read, asked), !acls.empty() && denial_count == 0) << round;
    }
}

}  // namespace
}  // namespace glasslog::metadata
