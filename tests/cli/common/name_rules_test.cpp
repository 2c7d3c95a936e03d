#include "cli/common/name_rules.hpp"

#include <gtest/gtest.h>

#include <array>

namespace glasslog::cli {
namespace {

// The results are those of Apache Kafka 4.3.1.
TEST(NameRulesTest, TheFirstRuleThatMatchesTheWholeSubjectCounts) {
    const std::array<const char*, 3> cases[] = {
        {"", "CN=Alice.Doe,OU=Log,O=x", "CN=bob"},
        {"RULE:^CN=([^,]+),.*$/$1/L, DEFAULT", "alice.doe", "CN=bob"},
        {"RULE:^CN=(.*?),OU=(.*?),.*$/$1@$2/U", "ALICE.DOE@LOG", "none"},
        {"RULE:CN=([^,]+)/$1/", "none", "bob"},
        {"RULE:^CN=([^,]+),.*$/$2/", "$2", "none"},
        {"RULE:^CN=([^,]+),.*$/a\\/b/", "a/b", "none"}};

    for (const auto& [text, alice, bob] : cases) {
        const NameRules rules = parse_name_rules(text).value();

        EXPECT_EQ(rules("CN=Alice.Doe,OU=Log,O=x").value_or("none"), alice) << text;
        EXPECT_EQ(rules("CN=bob").value_or("none"), bob) << text;
    }
}

TEST(NameRulesTest, RejectsAnInvalidRule) {
    for (const char* text : {"RULE:abc", "nonsense", "RULE:a/b/X", "RULE:(/b/", "RULE:a/b\\/"})
        EXPECT_FALSE(parse_name_rules(text)) << text;
}

}  // namespace
}  // namespace glasslog::cli
