// IncrementalAlterConfigs on a broker: changes that it checks before it forwards them to the
// controller. Expected results are those of Apache Kafka 4.3.1.

#include "core/config/settings/topics.hpp"
#include "core/protocol/messages/configs/describe_configs.hpp"
#include "core/protocol/messages/configs/incremental_alter_configs.hpp"
#include "core/protocol/messages/partitions/delete_records.hpp"
#include "tests/core/broker/broker_lab.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace glasslog::broker::test {
namespace {

using protocol::ConfigOperation;
using protocol::ConfigResourceType;
using protocol::WireError;
using Resource = protocol::IncrementalAlterConfigsRequest::Resource;
using testing::ElementsAre;

Resource broker(const std::string& name, const std::string& key, const std::string& value) {
    return {ConfigResourceType::broker, name, {{key, ConfigOperation::set, value}}};
}

std::vector<WireError> alter(BrokerLab& lab, std::vector<Resource> resources) {
    const auto answer = lab.ask<protocol::IncrementalAlterConfigsResponse>(
        lab.connect(),
        protocol::IncrementalAlterConfigsRequest{.resources = resources});
    std::vector<WireError> errors;
    if (!answer) return errors;
    for (std::size_t at = 0; at < answer->responses.size(); ++at) {
        EXPECT_EQ(answer->responses[at].resource_name, resources.at(at).resource_name);
        errors.push_back(answer->responses[at].error_code);
    }
    return errors;
}

TEST(AlterConfigsAtABrokerTest, AcceptsOnlyItsOwnIdAndForwardsTheRest) {
    BrokerLab lab(2);  // node 1

    const auto errors = alter(lab,
                              {broker("77", "log.cleaner.threads", "2"),
                               broker("1", "log.retention.ms", "70000"),
                               broker("abc", "log.cleaner.threads", "2"),
                               broker("", "log.retention.bytes", "9000"),
                               broker("1x", "log.retention.ms", "70000"),
                               {ConfigResourceType::topic, "nosuch", {}}});

    EXPECT_THAT(errors,
                ElementsAre(WireError::invalid_request,
                            WireError::none,
                            WireError::invalid_request,
                            WireError::none,
                            WireError::invalid_request,
                            WireError::unknown_topic_or_partition));
    const auto& image = lab.reactor().image();
    EXPECT_EQ(image.configs_of({ConfigResourceType::broker, "1"}).at("log.retention.ms"), "70000");
    EXPECT_TRUE(image.configs_of({ConfigResourceType::broker, "77"}).empty());
}

TEST(AlterConfigsAtABrokerTest, RejectsThreadPoolSizesThatChangeByMoreThanAFactorOfTwo) {
    BrokerLab lab(1, {{"num.io.threads", "60"}});

    EXPECT_THAT(alter(lab, {broker("1", "num.io.threads", "121")}),
                ElementsAre(WireError::invalid_request));
    EXPECT_THAT(alter(lab, {broker("1", "num.io.threads", "120")}), ElementsAre(WireError::none));
    lab.run_for(Duration::seconds(1));
    EXPECT_THAT(alter(lab, {broker("", "num.io.threads", "30")}),
                ElementsAre(WireError::invalid_request));
    EXPECT_THAT(alter(lab, {broker("1", "num.io.threads", "240")}), ElementsAre(WireError::none));
}

// Source: KAFKA-20532.
TEST(AlterConfigsAtABrokerTest, IgnoresLineBreaksAroundAValue) {
    BrokerLab lab(1, {{"num.io.threads", "60"}});

    EXPECT_THAT(alter(lab, {broker("1", "num.io.threads", "\n121")}),
                ElementsAre(WireError::invalid_request));
    EXPECT_THAT(alter(lab, {broker("1", "num.io.threads", "\n120\r\n")}),
                ElementsAre(WireError::none));
}

// Each entry alone would be accepted.
TEST(AlterConfigsAtABrokerTest, RejectsBothEntriesOfARepeatedResource) {
    BrokerLab lab;

    EXPECT_THAT(
        alter(lab, {broker("1", "num.io.threads", "100"), broker("1", "num.io.threads", "9")}),
        ElementsAre(WireError::invalid_request, WireError::invalid_request));

    EXPECT_TRUE(lab.reactor().image().configs_of({ConfigResourceType::broker, "1"}).empty());
}

TEST(AlterConfigsAtABrokerTest, ValidatesEveryValueThatHasADefinition) {
    BrokerLab lab;
    Resource appended = broker("", "log.cleanup.policy", "junk");
    appended.configs[0].config_operation = ConfigOperation::append;

    for (const Resource& invalid : {appended,
                                    broker("", "log.retention.ms", "0"),
                                    broker("1", "leader.replication.throttled.rate", "10M"),
                                    broker("", "follower.replication.throttled.rate", "-5"),
                                    broker("1", "listener.name.a.num.network.threads", "x"),
                                    broker("1", "listener.name.a.ssl.key.password", "x"),
                                    broker("1", "listener.name.a.plain.sasl.jaas.config", "x"),
                                    broker("1", "ssl.keystore.location", "x"),
                                    broker("", "listener.name.a.ssl.keystore.location", "x")}) {
        EXPECT_THAT(alter(lab, {invalid}), ElementsAre(WireError::invalid_request))
            << invalid.configs[0].name;
    }
}

TEST(AlterConfigsAtABrokerTest, DescribesAllDynamicKeysAndHidesPossibleSecrets) {
    for (const char* const name : {"1", ""}) {
        BrokerLab lab;
        const std::vector<std::string> keys{"leader.replication.throttled.rate",
                                            "listener.name.a.num.network.threads",
                                            "unknown.key"};
        for (const std::string& key : keys)
            ASSERT_THAT(alter(lab, {broker(name, key, "4")}), ElementsAre(WireError::none)) << key;
        lab.run_for(Duration::seconds(1));

        protocol::DescribeConfigsRequest request;
        request.resources = {{ConfigResourceType::broker, name, keys}};
        const auto answer = lab.ask<protocol::DescribeConfigsResponse>(lab.connect(), request);

        std::vector<std::string> values;
        for (const auto& config : answer.value().results.at(0).configs)
            values.push_back(config.value.value_or("hidden"));
        EXPECT_THAT(values, ElementsAre("4", "4", "hidden"));
    }
}

TEST(AlterConfigsAtABrokerTest, DescribesWhatASettingDoesOnlyOnRequest) {
    BrokerLab lab;
    lab.create(lab.connect(), "orders", 1);
    const auto documentation = [&](bool is_requested) {
        protocol::DescribeConfigsRequest request;
        request.resources = {
            {ConfigResourceType::topic, "orders", std::vector<std::string>{"segment.bytes"}}};
        request.include_documentation = is_requested;
        const auto answer = lab.ask<protocol::DescribeConfigsResponse>(lab.connect(), request);
        return answer.value().results.at(0).configs.at(0).documentation;
    };

    EXPECT_EQ(documentation(true), settings::segment_bytes.about.text);
    EXPECT_EQ(documentation(false), std::nullopt);
}

WireError set_for_orders(BrokerLab& lab, const std::string& key, const std::string& value) {
    const Resource orders{ConfigResourceType::topic,
                          "orders",
                          {{key, ConfigOperation::set, value}}};
    return alter(lab, {orders}).at(0);
}

TEST(AlterConfigsAtABrokerTest, ValidatesListsOfThrottledReplicas) {
    BrokerLab lab;
    lab.create(lab.connect(), "orders", 1);
    const std::string key = "leader.replication.throttled.replicas";

    for (const char* const valid : {"", " * ", "0:1, 10:21", "0:1,,1:1"})
        EXPECT_EQ(set_for_orders(lab, key, valid), WireError::none) << valid;
    for (const char* const invalid : {"1", "0:1:2", "-1:1", "0:", ":1", "[0:1]", "*,0:1"})
        EXPECT_EQ(set_for_orders(lab, key, invalid), WireError::invalid_config) << invalid;
}

TEST(AlterConfigsAtABrokerTest, AnEmptyCleanupPolicyPermitsDeleteRecords) {
    BrokerLab lab;
    lab.create(lab.connect(), "orders", 1);
    ASSERT_EQ(set_for_orders(lab, "cleanup.policy", ""), WireError::none);
    ASSERT_EQ(lab.produce(lab.connect(), "orders", 0, 10), WireError::none);

    protocol::DeleteRecordsRequest request;
    request.topics = {{"orders", {{PartitionIndex(0), Offset(1)}}}};
    const auto answer = lab.ask<protocol::DeleteRecordsResponse>(lab.connect(), request);

    EXPECT_EQ(answer.value().topics.at(0).partitions.at(0).low_watermark, Offset(1));
}

}  // namespace
}  // namespace glasslog::broker::test
