#include "core/zookeeper/server/config.hpp"

#include "core/zookeeper/server/four_letter_words.hpp"

#include <gmock/gmock.h>

namespace glasslog::zookeeper {
namespace {

Expected<Config, InputError> config_with(Properties more, std::optional<NodeId> my_id = {}) {
    more.merge(Properties{{"dataDir", "/data"}, {"clientPort", "2181"}});
    return config_from(std::move(more), my_id, "zoo.cfg");
}

TEST(ZooKeeperConfigTest, AcceptsTheFileThatComesWithKafka) {
    const auto config = config_with({{"maxClientCnxns", "0"}, {"admin.enableServer", "false"}});

    ASSERT_TRUE(config);
    EXPECT_EQ(config->client_endpoint->text(), "0.0.0.0:2181");
    EXPECT_EQ(config->member.session_timeout_max, Duration::seconds(60));
    EXPECT_TRUE(config_warnings(*config).empty());
}

TEST(ZooKeeperConfigTest, StartsWithAnyLargeBufferAndWarnsOfItsLimit) {
    const auto config = config_with({{"jute.maxbuffer", "0x7fffffff"}});

    ASSERT_TRUE(config);
    EXPECT_EQ(config->frame_bytes_max, 32U << 20);
    EXPECT_THAT(config_warnings(*config), testing::ElementsAre(testing::HasSubstr("32 MiB")));
    EXPECT_TRUE(config_warnings(*config_with({{"jute.maxbuffer", "0x2000000"}})).empty());
}

TEST(ZooKeeperConfigTest, NamesTheCauseAndTheFix) {
    const Properties two{{"server.1", "a:1:2"}, {"server.2", "b:1:2"}};
    const auto error = [](const auto& config) { return config ? "" : config.error().text(); };

    EXPECT_THAT(error(config_with(two)), testing::HasSubstr("/data/myid is missing"));
    EXPECT_THAT(error(config_with(two, NodeId(3))), testing::HasSubstr("correct the file myid"));
    EXPECT_THAT(error(config_with({{"server.1", "a:1"}})), testing::HasSubstr("HOST:2888:3888"));
    EXPECT_THAT(error(config_with({{"tickTime", "0"}})), testing::HasSubstr("a number from 10"));
    EXPECT_THAT(error(config_with({{"group.1", "1:2"}})), testing::HasSubstr("hierarchical"));
    EXPECT_THAT(config_warnings(*config_with({{"ticktime", "1"}})),
                testing::ElementsAre(testing::HasSubstr("'ticktime'")));
}

TEST(ZooKeeperConfigTest, DeclaresEachKeyOnceWithASentence) {
    const auto check = [](std::span<const Key> rows) {
        for (const Key& key : rows) {
            EXPECT_EQ(find_key(key.name), &key) << key.name;
            EXPECT_TRUE(key.about.text.ends_with('.')) << key.name;
        }
    };

    for (const KeySection& section : key_sections())
        check(section.keys);
    check(restricted_keys());
    check(ignored_keys());
}

TEST(ZooKeeperConfigTest, ChecksEachNumberAgainstItsDeclaredBounds) {
    for (const KeySection& section : key_sections()) {
        for (const Key& key : section.keys) {
            if (key.type != config::Type::int32) continue;
            const std::string too_large = std::to_string(key.bounds.last + 1);

            EXPECT_FALSE(config_with({{std::string(key.name), too_large}})) << key.name;
        }
    }
}

TEST(ZooKeeperConfigTest, FindsAKeyByItsLongestPrefix) {
    EXPECT_EQ(find_key("ssl.crl")->name, "ssl.");
    EXPECT_EQ(find_key("ssl.quorum.crl")->name, "ssl.quorum.");
    EXPECT_EQ(find_key("ssl.keyStore.type")->name, "ssl.keyStore.type");
    EXPECT_EQ(find_key("tickTimes"), nullptr);
}

TEST(FourLetterWordsTest, AnswersOnlyWordsOfTheWhitelistAndFewWithoutAQuorum) {
    const Config config = *config_with({{"4lw.commands.whitelist", "ruok, mntr"}});
    Member member(config.member);
    const auto answer = [&](const char* word) { return answer_word(word, member, config, {}); };

    EXPECT_EQ(answer("ruok"), "imok");
    EXPECT_THAT(answer("srvr"), testing::HasSubstr("not currently serving"));
    member.enter(Instant(), Role::leader);
    EXPECT_THAT(answer("srvr"), testing::HasSubstr("Mode: standalone\nNode count: 4\n"));
    EXPECT_THAT(answer("mntr"), testing::HasSubstr("zk_znode_count\t4\n"));
    EXPECT_THAT(answer("dump"), testing::HasSubstr("not in the whitelist"));
}

TEST(FourLetterWordsTest, TheLeaderListsSessionsByTheDateOfTheirEnd) {
    const Config config = *config_with({{"4lw.commands.whitelist", "*"}});
    Member member(config.member);
    member.enter(Instant(), Role::leader);
    const Command open{.kind = CommandKind::open_session,
                       .payload = Bytes::copy_of(as_bytes("0123456789abcdef"))};
    member.apply(Instant(), open, {});

    const std::string text = answer_word("dump",
                                         member,
                                         config,
                                         {.wall = WallTime::from_milliseconds(1'797'618'360'000)});

    EXPECT_THAT(text, testing::HasSubstr("1 expire at Fri Dec 18 18:26:03 UTC 2026:"));
}

}  // namespace
}  // namespace glasslog::zookeeper
