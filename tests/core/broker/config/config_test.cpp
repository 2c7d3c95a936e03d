// server.properties: typical files, and the errors for invalid ones.

#include "core/broker/config/config.hpp"

#include "core/broker/config/node_options.hpp"
#include "core/broker/config/security.hpp"
#include "core/config/settings/controllers.hpp"
#include "core/config/settings/logs.hpp"
#include "core/config/settings/replication.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace glasslog::broker {
namespace {

Expected<Config, InputError> config_of(const std::string& text) {
    auto properties = parse_properties(text, "server.properties");
    if (!properties) return Unexpected{properties.error()};
    return config_from(std::move(*properties), "server.properties");
}

TEST(ConfigTest, ReadsKafkasSampleFiles) {
    const auto config = config_of(
        "# a comment\n"
        "process.roles=broker,controller\n"
        "node.id = 7\n"
        "listeners=PLAINTEXT://:9092,CONTROLLER://:9093\n"
        "controller.listener.names=CONTROLLER\n"
        "controller.quorum.bootstrap.servers=localhost:9093\n"
        "advertised.listeners=PLAINTEXT://example.org:19092\n"
        "log.dirs=/tmp/a\n"
        "log.retention.hours=168\n"
        "connections.max.idle.ms=2000\r\n");

    ASSERT_TRUE(config.has_value()) << config.error().text();
    EXPECT_EQ(config->node_id, NodeId(7));
    ASSERT_EQ(config->listeners.size(), 1U);
    EXPECT_EQ(config->listeners[0].bind.endpoint.text(), ":9092");
    EXPECT_EQ(config->listeners[0].advertised.text(), "example.org:19092");
    EXPECT_EQ(config->log_directory, "/tmp/a");
    EXPECT_EQ(config->connection_idle_max, Duration::seconds(2));
    EXPECT_EQ(config->properties.at("log.retention.hours"), "168");
}

TEST(ConfigTest, ReadsHowOftenLeadersAreMovedBack) {
    const auto options = [](const std::string& text) {
        return service_options(*config_of(text), {}, {}).controller;
    };

    EXPECT_EQ(options("").balance_interval, Duration::seconds(300));
    EXPECT_EQ(options("leader.imbalance.check.interval.seconds=7").balance_interval,
              Duration::seconds(7));
    EXPECT_EQ(options("auto.leader.rebalance.enable=false").balance_interval, Duration::max());
}

TEST(ConfigTest, ReadsRolesAndQuorum) {
    const auto config = config_of(
        "process.roles=broker,controller\n"
        "node.id=2\n"
        "listeners=PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093\n"
        "controller.listener.names=CONTROLLER\n"
        "controller.quorum.bootstrap.servers=127.0.0.1:9093, 127.0.0.1:9094\n"
        "controller.quorum.fetch.timeout.ms=300\n"
        "glasslog.quorum.fast.election.ms=0\n"
        "broker.session.timeout.ms=1500\n");

    ASSERT_TRUE(config.has_value()) << config.error().text();
    EXPECT_TRUE(config->roles.is_broker && config->roles.is_controller);
    ASSERT_EQ(config->quorum.listeners.size(), 1U);
    EXPECT_EQ(config->quorum.listeners[0].bind.endpoint.port, 9093);
    ASSERT_EQ(config->quorum.bootstrap_servers.size(), 2U);
    EXPECT_EQ(config->quorum.bootstrap_servers[1].text(), "127.0.0.1:9094");
    EXPECT_EQ(config->quorum.timing.fetch_timeout, Duration::milliseconds(300));
    EXPECT_EQ(config->quorum.timing.fast_election_delay_max, Duration());
    EXPECT_EQ(config->life.session_timeout, Duration::milliseconds(1'500));
}

TEST(ConfigTest, RejectsRolesThatDoNotMatchTheListeners) {
    const auto refusal = [](const std::string& lines) {
        const auto config = config_of("controller.listener.names=CONTROLLER\n" + lines);
        return config ? std::string("taken") : config.error().text();
    };

    EXPECT_THAT(refusal("process.roles=zookeeper"), testing::HasSubstr("broker,controller"));
    EXPECT_THAT(refusal("process.roles=controller\nlisteners=PLAINTEXT://:9092"),
                testing::HasSubstr("CONTROLLER://127.0.0.1:9093"));
    EXPECT_THAT(refusal("process.roles=broker\nlisteners=PLAINTEXT://:9092"),
                testing::HasSubstr("controller.quorum.bootstrap.servers"));
    EXPECT_THAT(refusal("process.roles=broker\nlisteners=PLAINTEXT://:9092,CONTROLLER://:9093"),
                testing::HasSubstr("listener CONTROLLER is for controllers"));
    EXPECT_THAT(refusal("process.roles=controller\nlisteners=CONTROLLER://:9093\n"
                        "node.id=5\ncontroller.quorum.voters=1@h:1"),
                testing::HasSubstr("controller.quorum.voters: controller 5 is missing"));
    EXPECT_THAT(refusal("controller.quorum.voters=1@h:1,1@h:2"), testing::HasSubstr("twice"));
    EXPECT_THAT(refusal("controller.quorum.voters=h:1"), testing::HasSubstr("ID@HOST:PORT"));
}

// Started without the addresses of its quorum, a controller would form a second cluster.
TEST(ConfigTest, RejectsAControllerWithoutAQuorum) {
    const std::string roles =
        "process.roles=broker,controller\nlisteners=PLAINTEXT://:9092,CONTROLLER://:9093\n"
        "controller.listener.names=CONTROLLER\n";

    const auto forgotten = config_of(roles);
    const auto mistyped = config_of(roles + "controller.quorum.bootstrap.server=localhost:9093");

    for (const auto* config : {&forgotten, &mistyped}) {
        ASSERT_FALSE(config->has_value());
        EXPECT_THAT(config->error().hint,
                    testing::HasSubstr("set controller.quorum.bootstrap.servers"));
    }
}

TEST(ConfigTest, PutsTheDirectoryOfTheMetadataLogFirst) {
    const auto apart = config_of("log.dirs=/a,/b\nmetadata.log.dir=/m");
    const auto among = config_of("log.dirs=/a,/b,/a/\nmetadata.log.dir=/b/");

    EXPECT_EQ(apart->log_directory, "/m");
    EXPECT_THAT(apart->further_log_directories, testing::ElementsAre("/a", "/b"));
    EXPECT_TRUE(apart->is_metadata_apart);
    EXPECT_EQ(among->log_directory, "/b");
    EXPECT_THAT(among->further_log_directories, testing::ElementsAre("/a"));
    EXPECT_FALSE(among->is_metadata_apart);
}

TEST(ConfigTest, ContinuesALineAfterABackslash) {
    const auto properties = parse_properties("log.dirs=/tmp/\\\n   a\nnode.id: 3", "x");

    ASSERT_TRUE(properties.has_value());
    EXPECT_EQ(properties->at("log.dirs"), "/tmp/a");
    EXPECT_EQ(properties->at("node.id"), "3");
}

TEST(ConfigTest, ReadsTheEscapesThatJavaWrites) {
    const auto properties = parse_properties(R"(listeners=PLAINTEXT\://[\:\:1]\:9092
a\=b\ c=\ d\te\\
broker.rack=S\u00E3o \u20ac \uD83D\uDE00
)",
                                             "x");

    ASSERT_TRUE(properties.has_value()) << properties.error().text();
    EXPECT_EQ(*properties,
              (Properties{{"listeners", "PLAINTEXT://[::1]:9092"},
                          {"a=b c", " d\te\\"},
                          {"broker.rack", "São € 😀"}}));
}

TEST(ConfigTest, RejectsAMalformedUnicodeEscape) {
    for (const char* line : {R"(a=\u12)", R"(a=C:\users)", R"(\u+123=a)", R"(a=\uD83Dx)"}) {
        const auto properties = parse_properties(line, "x");

        ASSERT_FALSE(properties.has_value()) << line;
        EXPECT_THAT(properties.error().hint, testing::HasSubstr("write a backslash as"));
    }
}

TEST(ConfigTest, EndsKeysAndLinesAsJavaDoes) {
    const auto properties =
        parse_properties("listeners  A://h:1\rnode.id = 3\r\nlog.dirs=/a\\\r\n/b\nb=\\ \nlast=x\\",
                         "x");

    ASSERT_TRUE(properties.has_value()) << properties.error().text();
    EXPECT_EQ(*properties,
              (Properties{{"listeners", "A://h:1"},
                          {"node.id", "3"},
                          {"log.dirs", "/a/b"},
                          {"b", ""},
                          {"last", "x"}}));
}

TEST(ConfigTest, IgnoresTheCaseOfListenerNames) {
    const auto config = config_of(
        "process.roles=broker,controller\n"
        "listeners=outside://:9092,Inside://:9094,controller://:9093\n"
        "advertised.listeners=OUTSIDE://example.org:1\n"
        "controller.listener.names=Controller\n"
        "inter.broker.listener.name=inside\n"
        "listener.security.protocol.map=Outside:plaintext,INSIDE:PLAINTEXT,CONTROLLER:Plaintext\n"
        "controller.quorum.bootstrap.servers=localhost:9093\n");

    ASSERT_TRUE(config.has_value()) << config.error().text();
    EXPECT_EQ(config->listeners.at(0).advertised.text(), "example.org:1");
    EXPECT_EQ(config->replication_listener, "INSIDE");
    EXPECT_EQ(config->quorum.listener_name, "CONTROLLER");
    EXPECT_EQ(config->quorum.listeners.at(0).bind.name, "CONTROLLER");
}

TEST(ConfigTest, NeverUsesPlainTextForAListenerThatMayBeMeantAsSecure) {
    const std::string map = "\nlistener.security.protocol.map=";
    const std::string broker =
        "process.roles=broker\ncontroller.listener.names=C\ncontroller.quorum.voters=2@h:1";
    const std::pair<std::string, const char*> refusals[] = {
        {"listeners=A://:1" + map + "A:TLS", "protocol TLS"},
        {"listeners=A://:1" + map + "A:SSL,A:PLAINTEXT", "two security protocols"},
        {"listeners=A://:1" + map + "B:SSL", "add A:PLAINTEXT"},
        {"listeners=A://:1" + map + "A=SSL", "add A:PLAINTEXT"},
        {"listeners=A://:1", "add A:PLAINTEXT"},
        {broker + "\nlisteners=SSL://:1", "add C:PLAINTEXT"},
        {broker + map + "D:SSL", "add C:PLAINTEXT"},
        {"security.inter.broker.protocol=SSL", "listeners does not contain SSL"},
        {"authorizer.class.name=kafka.security.authorizer.AclAuthorizer", "is not supported"}};

    for (const auto& [text, words] : refusals) {
        const auto config = config_of(text);

        ASSERT_FALSE(config.has_value()) << text;
        EXPECT_THAT(config.error().text(), testing::HasSubstr(words));
    }
    EXPECT_TRUE(config_of(broker));
    EXPECT_TRUE(config_of("listeners=A://:1,PLAINTEXT://:2" + map + "A:PLAINTEXT,SSL:SSL"));
}

TEST(ConfigTest, FindsTheListenersWithTls) {
    const auto config = config_of(
        "listeners=ssl://:1,A://:2,B://:3\nlistener.security.protocol.map=a : ssl,B:PLAINTEXT");

    EXPECT_EQ(protocol_of(*config, "SSL"), SecurityProtocol::ssl);
    EXPECT_EQ(protocol_of(*config, "A"), SecurityProtocol::ssl);
    EXPECT_EQ(protocol_of(*config, "B"), SecurityProtocol::plaintext);
}

TEST(ConfigTest, AcceptsTheTimesThatMeanNeverInKafka) {
    const auto config = config_of(
        "connections.max.idle.ms=-1\n"
        "log.retention.check.interval.ms=9223372036854775807\n"
        "replica.lag.time.max.ms=9223372036854775807\n"
        "replica.high.watermark.checkpoint.interval.ms=9223372036854775807\n"
        "metadata.log.max.snapshot.interval.ms=2592000000\n"
        "offsets.retention.check.interval.ms=9223372036854775807\n");

    ASSERT_TRUE(config.has_value()) << config.error().text();
    const Duration day = Duration::seconds(86'400);
    for (const Duration time : {config->connection_idle_max,
                                config->get(settings::log_retention_check_interval),
                                config->get(settings::replica_lag_time_max),
                                config->get(settings::replica_high_watermark_checkpoint_interval),
                                config->groups.offsets.retention_check_interval})
        EXPECT_EQ(time, day * 3650);
    EXPECT_EQ(config->get(settings::metadata_log_max_snapshot_interval), day * 30);
    for (const char* line : {"connections.max.idle.ms=0",
                             "replica.lag.time.max.ms=-1",
                             "broker.session.timeout.ms=2147483648"})
        EXPECT_FALSE(config_of(line).has_value()) << line;
}

TEST(ConfigTest, ReportsTheRangeOfAnInvalidValue) {
    EXPECT_EQ(config_of("num.partitions=0").error().text(),
              "server.properties: num.partitions=0 is not valid; expected a number from 1 to "
              "2147483647; remove the setting to use its default");
    EXPECT_EQ(
        config_of("auto.create.topics.enable=yes").error().text(),
        "server.properties: auto.create.topics.enable=yes is not valid; expected true or false");
    EXPECT_EQ(config_of("a=1\nnonsense\n").error().text(),
              "server.properties:2: this is not a setting; expected key=value");
    EXPECT_EQ(config_of("log.dirs=/a,/b")->further_log_directories.at(0), "/b");
    EXPECT_TRUE(config_of("log.dirs=/a,/a")->further_log_directories.empty());
    EXPECT_THAT(config_of("log.dirs=/a,/b\nzookeeper.connect=z:1").error().expected,
                testing::HasSubstr("one directory"));
}

// Topics use defaults from the file. An invalid one must be reported at the start.
TEST(ConfigTest, AcceptsAnEmptyNumberOnlyInAKeyOfKafka) {
    EXPECT_TRUE(config_of("zookeeper.session.timeout.ms=").has_value());
    EXPECT_FALSE(config_of("glasslog.reactors=").has_value());
    EXPECT_FALSE(config_of("glasslog.fast.fence=").has_value());
}

TEST(ConfigTest, RejectsInvalidDefaultsOfTopics) {
    for (const char* line : {"log.segment.bytes=4294967296",
                             "log.segment.bytes=abc",
                             "message.max.bytes=-1",
                             "compression.type=brotli"}) {
        const auto config = config_of(line);
        ASSERT_FALSE(config.has_value()) << line;
        EXPECT_THAT(config.error().text(), testing::HasSubstr(line));
    }
    EXPECT_TRUE(config_of("log.segment.bytes=1048576\nlog.retention.ms=-1").has_value());
}

TEST(ConfigTest, ListsUnknownSettings) {
    const auto config = config_of(
        "log.dirs=/tmp/a\nlog.segment.byte=5\nglasslog.reactors=2\nfoo=1\n"
        "rsm.config.dir=/a\nrsm.config.dirs=/a");
    ASSERT_TRUE(config.has_value());
    EXPECT_THAT(unknown_keys(*config),
                testing::ElementsAre("foo", "log.segment.byte", "rsm.config.dirs"));
}

TEST(ConfigTest, ParsesAllFormsOfListeners) {
    EXPECT_EQ(parse_listener("127.0.0.1:9092", "--listen")->endpoint.text(), "127.0.0.1:9092");
    EXPECT_EQ(parse_listener("EXTERNAL://[::1]:0", "--listen")->endpoint.text(), "[::1]:0");
    EXPECT_EQ(parse_listener("EXTERNAL://[::1]:0", "--listen")->name, "EXTERNAL");
    for (const char* bad : {"localhost", "host:", "host:70000", "host:-1", ""}) {
        EXPECT_EQ(parse_listener(bad, "--listen").error().hint,
                  "for example 127.0.0.1:9092; port 0 selects a free port")
            << bad;
    }
}

}  // namespace
}  // namespace glasslog::broker
