#include "core/os/security/jaas.hpp"

#include <gtest/gtest.h>

namespace glasslog::os {
namespace {

TEST(JaasTest, ReadsTheUsersOfEachSection) {
    const auto sections = parse_jaas(R"(// a comment
        Server { a.b.DigestLoginModule REQUIRED /* user_old="x" */
            user_alice = "se;cr\"et//" user_bob='two\twords' debug=true; };
        Client { a.b.DigestLoginModule required username="alice"; Other optional; };)",
                                     "jaas.conf");

    ASSERT_TRUE(sections) << sections.error().text();
    EXPECT_EQ(sections->at("Server").at(0).name, "a.b.DigestLoginModule");
    EXPECT_EQ(sections->at("Server").at(0).users(),
              (Passwords{{"alice", "se;cr\"et//"}, {"bob", "two\twords"}}));
    EXPECT_EQ(sections->at("Client").size(), 2U);
    EXPECT_EQ(sections->at("Client").at(0).users(), Passwords{});
}

TEST(JaasTest, AnEmptyFileHasNoSections) {
    EXPECT_TRUE(parse_jaas("", "jaas.conf")->empty());
}

TEST(JaasTest, NamesTheLineOfAnErrorButNotItsText) {
    const std::pair<const char*, const char*> cases[] = {
        {"Server {\nM required\nuser_a=\"secret\n};",
         "f:3: invalid JAAS syntax; expected a closing quote, and ';' after the last option"},
        {"Server {\nM required user_a=\"secret\"\n};",
         "f:3: invalid JAAS syntax; expected NAME=\"VALUE\", or ';' after the last one"},
        {"Server { M secret; };",
         "f:1: invalid JAAS syntax; expected required, requisite, sufficient or optional"},
        {"A {};\nA {};", "f:2: invalid JAAS syntax; expected each section only once"},
        {"A { M required user_a=\"${x}\"; };",
         "f:1: invalid JAAS syntax; expected a value without ${…}"},
        {"A {}", "f:1: invalid JAAS syntax; expected ';' after '}'"}};
    for (const auto& [text, message] : cases)
        EXPECT_EQ(parse_jaas(text, "f").error().text(), message);
}

}  // namespace
}  // namespace glasslog::os
