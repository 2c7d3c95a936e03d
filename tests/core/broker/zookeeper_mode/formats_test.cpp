// Znodes and control requests against recordings of Apache Kafka 3.9.1, and old server.properties.

#include "core/base/text/json.hpp"
#include "core/base/text/parse.hpp"
#include "core/broker/config/config.hpp"
#include "core/protocol/codec/codec.hpp"
#include "core/protocol/frame.hpp"
#include "core/zookeeper_mode/config_znodes.hpp"
#include "core/zookeeper_mode/metadata_cache.hpp"
#include "core/zookeeper_mode/znodes.hpp"
#include "tests/support/golden.hpp"

#include <gmock/gmock.h>

namespace glasslog::zookeeper::kafka {
namespace {

using protocol::WireError;

std::vector<std::string> recorded_lines(const std::string& file) {
    const Bytes text = support::golden("zookeeper/" + file);
    const auto lines = split_list(as_text(text.view()), '\n');
    return {lines.begin(), lines.end()};
}

// The znodes with data, by path.
std::map<std::string, std::string> recorded_znodes() {
    std::map<std::string, std::string> znodes;
    for (const std::string& line : recorded_lines("kafka-tree.jsonl")) {
        auto strings = parse_json_object(line).value().strings;
        if (strings.contains("data")) znodes[strings["path"]] = strings["data"];
    }
    return znodes;
}

// Parses the data and writes it again. nullopt for other kinds of znodes.
std::optional<std::string> rewritten(const std::string& path, const std::string& data) {
    const Reply znode{.data = data};
    const auto written_at = [&] {
        const std::string ms = parse_json_object(data).value().strings["timestamp"];
        return WallTime::from_milliseconds(parse_number<std::int64_t>(ms).value());
    };
    if (path == paths::controller) return controller_text(NodeId(1), written_at());
    if (path == paths::producer_ids)
        return producer_ids_text(NodeId(2), parse_producer_ids(data).value());
    if (path.starts_with(paths::brokers))
        return broker_text(parse_broker(NodeId(0), znode).value(), written_at());
    if (path.starts_with(paths::config_changes))
        return change_notification(parse_change_notification(data).value()).data;
    if (path.ends_with("/state")) {
        const StateZnode state = parse_state(data).value();
        return state_text(
            {.isr = state.isr, .leader = state.leader, .leader_epoch = state.leader_epoch},
            state.controller_epoch);
    }
    if (path.starts_with(paths::topics)) return topic_text(parse_topic("t", znode).value());
    return std::nullopt;
}

TEST(ZnodesTest, WritesTheBytesThatKafkaWrites) {
    int count = 0;
    for (const auto& [path, data] : recorded_znodes()) {
        const auto again = rewritten(path, data);
        count += again ? 1 : 0;
        EXPECT_EQ(again.value_or(data), data) << path;
    }

    EXPECT_EQ(count, 24);
}

TEST(ZnodesTest, EachConfigurationOfKafkaBecomesARecordAndBack) {
    int count = 0;
    for (const auto& [path, data] : recorded_znodes()) {
        if (!path.starts_with("/config/")) continue;
        for (const auto& [key, value] : parse_config(data)) {
            const ConfigEdit edit =
                edit_of(record_of({path.substr(8), key, value}).value(), {}).value();
            EXPECT_EQ(std::tuple(config_path(edit.entity), edit.key, edit.value),
                      std::tuple(path, key, std::optional(value)));
            ++count;
        }
    }

    EXPECT_EQ(count, 10);
}

TEST(ZnodesTest, RejectsDataThatNoControllerCanUse) {
    for (const char* data : {"",
                             "[]",
                             R"({"partitions":{}})",
                             R"({"partitions":{"1":[1]}})",
                             R"({"partitions":{"0":[1,1]}})",
                             R"({"partitions":{"0":[-1]}})",
                             R"({"partitions":{"0":[1]},"topic_id":"x"})",
                             R"({"partitions":{"0":[1]},"adding_replicas":{"0":[1]}})"})
        EXPECT_FALSE(parse_topic("t", {.data = data})) << data;
    EXPECT_FALSE(parse_state(R"({"controller_epoch":1,"leader":2,"leader_epoch":0,"isr":[1]})"));
    EXPECT_FALSE(parse_broker(NodeId(1), {.data = R"({"endpoints":["PLAINTEXT://host"]})"}));
    EXPECT_FALSE(record_of({"topics/t", "retention.ms", "soon"}));
    EXPECT_FALSE(record_of({"users/u", "producer_byte_rate", "-1"}));
}

Bytes bytes_of_hex(std::string_view hex) {
    std::vector<std::uint8_t> bytes(hex.size() / 2);
    for (std::size_t at = 0; at < bytes.size(); ++at)
        std::from_chars(hex.data() + 2 * at, hex.data() + 2 * at + 2, bytes[at], 16);
    return Bytes::from(std::move(bytes));
}

// Counts a request of this type, and passes it to the cache.
template <typename Sent>
int replay(const protocol::RequestFrame& request, const Bytes& response, MetadataCache& cache) {
    if (request.header.request_api_key != Sent::key) return 0;
    const protocol::Version version = request.header.request_api_version;
    const Sent sent = protocol::decode<Sent>(request.body, version).value();
    const Bytes answer = protocol::decode_response_frame(Sent::key, version, response)->body;
    EXPECT_EQ(protocol::encode(sent, version).flatten(), request.body);
    const auto decoded = protocol::decode<typename Sent::Response>(answer, version).value();
    EXPECT_EQ(protocol::encode(decoded, version).flatten(), answer);
    if constexpr (requires { cache.take(sent); }) {
        EXPECT_EQ(cache.take(sent).error_code, decoded.error_code);
    }
    return 1;
}

template <typename... Sent>
int replay_any(protocol::ApiList<Sent...> /*of*/, const std::string& line, MetadataCache& cache) {
    const auto frames = split_list(line, ' ');
    const auto request = protocol::decode_request_frame(bytes_of_hex(frames.at(0))).value();
    return (replay<Sent>(request, bytes_of_hex(frames.at(1)), cache) + ...);
}

// Each line has a request to broker 0, or a ControlledShutdown, and its response.
TEST(MetadataCacheTest, KafkasControlRequestsRoundTripAndLeadToItsTopics) {
    MetadataCache cache({.id = NodeId(0)}, {});
    int count = 0;

    for (const std::string& line : recorded_lines("control-requests.txt"))
        count += replay_any(protocol::ControlApis{}, line, cache);
    for (const Uuid& added : cache.take_news().added)
        cache.configured(added);

    EXPECT_EQ(count, 78);
    const auto znodes = recorded_znodes();
    EXPECT_EQ(cache.image().topics.size(), 3U);
    cache.image().topics.for_each([&](const std::string& topic, const metadata::TopicPtr& known) {
        EXPECT_EQ(topic_text(*known), znodes.at(paths::topic(topic)));
    });
}

class HostedTopicTest : public testing::Test {
protected:
    WireError command(const std::string& topic, Uuid id, int epoch, NodeId leader = NodeId(1)) {
        protocol::LeaderAndIsrRequest request;
        request.topic_states.push_back({topic,
                                        id,
                                        {{.leader = leader,
                                          .leader_epoch = LeaderEpoch(epoch),
                                          .isr = {NodeId(1)},
                                          .replicas = {NodeId(1)}}}});
        return cache_.take(request).topics.at(0).partition_errors.at(0).error_code;
    }

    const Uuid id_{1, 1};
    MetadataCache cache_{
        {.id = NodeId(1)},
        {{"t", id_, {{.replicas = {NodeId(1)}, .leader_epoch = no_leader_epoch}}}}};
};

TEST_F(HostedTopicTest, LeaderEpochsOnlyGrow) {
    EXPECT_EQ(command("t", id_, 4), WireError::none);
    EXPECT_EQ(command("t", id_, 4), WireError::stale_controller_epoch);
    EXPECT_EQ(command("t", id_, 3), WireError::stale_controller_epoch);
    EXPECT_EQ(cache_.image().find_topic("t")->partitions.at(0).leader_epoch, LeaderEpoch(4));
}

TEST_F(HostedTopicTest, NeitherOmissionsNorInvalidRequestsRemoveIt) {
    cache_.take(protocol::UpdateMetadataRequest{});
    cache_.drop_unless_hosted(id_);

    EXPECT_EQ(command("t", {2, 2}, 0), WireError::inconsistent_topic_id);
    EXPECT_EQ(command("../t", {2, 2}, 0), WireError::inconsistent_topic_id);
    EXPECT_EQ(command("t", id_, 0, NodeId(9)), WireError::invalid_request);
    EXPECT_EQ(cache_.image().find_topic("t")->id, id_);
}

TEST_F(HostedTopicTest, ItsSuccessorReplacesItIfItsDeletionHadBegunBeforeTheStart) {
    cache_.note_deletion("t");

    EXPECT_EQ(command("t", {2, 2}, 0), WireError::none);
    EXPECT_EQ(cache_.image().find_topic(id_), nullptr);
}

TEST(ZookeeperConfigTest, ReadsTheAddressOfAnOldFile) {
    const auto config = broker::config_from({{"broker.id", "0"},
                                             {"port", "9093"},
                                             {"advertised.host.name", "kafka"},
                                             {"zookeeper.connect", "a:2182,b/kafka"},
                                             {"zookeeper.connection.timeout.ms", "6000"}},
                                            "old");

    ASSERT_TRUE(config.has_value()) << config.error().text();
    EXPECT_EQ(config->listeners.at(0).advertised.text(), "kafka:9093");
    EXPECT_EQ(config->listeners.at(0).bind.endpoint.text(), "0.0.0.0:9093");
    EXPECT_EQ(config->zookeeper->chroot, "/kafka");
    EXPECT_EQ(config->zookeeper->connection_timeout, Duration::seconds(6));
    EXPECT_THAT(broker::unknown_keys(*config), testing::IsEmpty());
}

TEST(ZookeeperConfigTest, RejectsSettingsOfKraftAndMissingProtections) {
    for (const char* key : {"controller.quorum.voters", "zookeeper.ssl.client.enable"}) {
        const auto config = broker::config_from({{"zookeeper.connect", "a"}, {key, "true"}}, "old");

        ASSERT_FALSE(config.has_value());
        EXPECT_THAT(config.error().text(), testing::HasSubstr(key));
    }
}

}  // namespace
}  // namespace glasslog::zookeeper::kafka
