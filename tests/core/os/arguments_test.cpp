#include "core/os/arguments.hpp"

#include <gtest/gtest.h>

namespace glasslog::os {
namespace {

using Line = std::vector<std::string>;

Line listed(const Line& given) {
    Line originals = given;
    std::vector<char*> arguments;
    for (std::string& word : originals)
        arguments.push_back(word.data());
    EXPECT_EQ(take_arguments(arguments), given);
    return originals;
}

TEST(ArgumentsTest, OverwritesWhatCouldBeASecret) {
    const std::pair<const char*, const char*> words[] = {
        {"--password=abc", "--password=xxx"},
        {"sasl.jaas.config=a b", "sasl.jaas.config=xxx"},
        {"--set=plugin.login=abc", "--set=plugin.login=xxx"},
        {"-Dssl.keyStore.password=abc", "-Dssl.keyStore.password=xxx"},
        {"SCRAM-SHA-256=[a=b]", "SCRAM-SHA-256=xxxxx"},
        {"retention.ms=1,b=abc", "retention.ms=1,b=xxx"},
        {"https://a:=@host/path", "https://xxx@host/path"},
        {"--schema-registry=http://a:b@host", "--schema-registry=http://xxx@host"}};

    for (const auto& [given, shown] : words)
        EXPECT_EQ(listed({"glasslog", given}), (Line{"glasslog", shown}));
    for (const char* option : {"--password", "--store-password", "--digest"})
        EXPECT_EQ(listed({"glasslog", option, "a:b", "c"}), (Line{"glasslog", option, "xxx", "c"}));
}

TEST(ArgumentsTest, KeepsWhatTellsProcessesApart) {
    const Line line{"glasslog",
                    "--config=/etc/a=b/server.properties",
                    "--password-file",
                    "file",
                    "-DdataDir=/data",
                    "listeners=A://:1",
                    "controller.quorum.voters=1@host:2",
                    "node.id=1"};

    EXPECT_EQ(listed(line), line);
}

}  // namespace
}  // namespace glasslog::os
