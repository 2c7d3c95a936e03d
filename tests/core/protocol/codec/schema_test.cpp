// Compares the declarations with Kafka's message definitions.

#include "core/protocol/codec/schema.hpp"

#include "core/protocol/api.hpp"
#include "core/protocol/message.hpp"
#include "tests/support/golden.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <cstdlib>
#include <fstream>
#include <map>

namespace glasslog::protocol {
namespace {

TEST(SchemaTest, IsJsonWithEveryMessage) {
    const auto schema = nlohmann::json::parse(schema_json());

    EXPECT_EQ(schema.size(), all_messages().size());
    const auto& produce = schema.front();
    EXPECT_EQ(produce["name"], "ProduceRequest");
    EXPECT_EQ(produce["apiKey"], 0);
    EXPECT_EQ(produce["validVersions"], "3-13");
    EXPECT_EQ(produce["flexibleVersions"], "9+");
    EXPECT_EQ(produce["fields"][3]["type"], "[]TopicData");
    EXPECT_EQ(produce["fields"][3]["fields"][1]["versions"], "13+");
}

TEST(SchemaTest, AgreesWithKafkasDefinitions) {
    const std::string dump = testing::TempDir() + "glasslog-schema.json";
    std::ofstream(dump) << schema_json();

    const std::string command =
        "python3 -B " +
        support::shell_word(GLASSLOG_SOURCE_DIR "/tests/system/judges/schema_diff.py") + " " +
        support::shell_word(dump);

    EXPECT_EQ(std::system(command.c_str()), 0);
}

// The definitions of Kafka 4.3, then those that Kafka 4.4 changes or adds.
std::vector<nlohmann::json> kafka_definitions() {
    std::vector<nlohmann::json> all;
    for (const char* file : {"definitions/messages.json.gz", "definitions/changes-4.4.json.gz"}) {
        for (const auto& message : nlohmann::json::parse(support::unzipped_golden(file)))
            all.push_back(message);
    }
    return all;
}

TEST(SchemaTest, HasAllMessagesOfKafkaInAllVersions) {
    // The definitions lack this record of Kafka 4.4; metadata_record_test.cpp has its bytes.
    std::map<std::string, std::string> expected{{"UnregisterControllerRecord", "0"}};
    for (const auto& message : kafka_definitions()) {
        const auto versions = message["validVersions"].get<std::string>();
        if (versions != "none") expected[message["name"].get<std::string>()] = versions;
    }

    for (const MessageFacts* message : all_messages()) {
        const std::string name(message->head.name);
        EXPECT_EQ(schema_versions(message->head.versions), expected[name]) << name;
    }
    EXPECT_EQ(all_messages().size(), expected.size());
}

TEST(SchemaTest, ApisHaveTheListenersOfKafka) {
    std::map<std::int16_t, ListenerKinds> known;
    for (const auto& message : kafka_definitions()) {
        if (message["type"] != "request") continue;
        ListenerKinds& kinds = known[message["apiKey"].get<std::int16_t>()];
        for (const auto& listener : message.value("listeners", nlohmann::json::array())) {
            if (listener == "broker") kinds.broker = true;
            if (listener == "controller") kinds.controller = true;
        }
    }

    for (const Api& api : apis())
        EXPECT_TRUE(api.listener_kinds == known[to_wire(api.key)]) << api.name;
}

}  // namespace
}  // namespace glasslog::protocol
