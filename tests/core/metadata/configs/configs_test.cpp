#include "core/metadata/configs/configs.hpp"

#include "core/config/values.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <memory>

namespace glasslog::metadata {
namespace {

const ConfigEntry& entry(const std::vector<ConfigEntry>& entries, std::string_view name) {
    const auto at = std::find_if(entries.begin(), entries.end(), [&](const auto& one) {
        return one.name == name;
    });
    EXPECT_NE(at, entries.end()) << name;
    return *at;
}

class ConfigsTest : public testing::Test {
protected:
    void set(ConfigResourceType type, const std::string& name, ConfigValues values) {
        image.configs = image.configs.with({type, name},
                                           std::make_shared<const ConfigValues>(std::move(values)));
    }

    ConfigEntry topic_key(std::string_view key) {
        return entry(describe_topic(layers(), "orders"), key);
    }

    ConfigLayers layers() { return {image, file, NodeId(1)}; }

    Image image;
    StaticConfigs file;
};

TEST_F(ConfigsTest, ABrokerUsesOnlyItsOwnValues) {
    set(ConfigResourceType::broker, "2", {{"log.retention.ms", "7"}});

    for (const auto& [node, value] : {std::pair(1, "604800000"), std::pair(2, "7")}) {
        const ConfigLayers of_node{image, file, NodeId(node)};
        EXPECT_EQ(topic_settings(of_node, "orders").retention_ms, std::stoll(value)) << node;
    }
    const ConfigEntry own = entry(describe_broker({image, file, NodeId(2)}), "log.retention.ms");
    EXPECT_EQ(own.value, "7");
    EXPECT_EQ(own.source, ConfigSource::dynamic_broker);
    EXPECT_EQ(entry(describe_broker(layers()), "log.retention.ms").value, std::nullopt);
}

TEST_F(ConfigsTest, AcknowledgementsAreDurableUnlessSomebodyWroteOtherwise) {
    const auto is_durable = [&](const StaticConfigs& written, std::string_view topic) {
        return topic_settings({image, written, NodeId(1)}, topic).flush_messages == 1;
    };
    set(ConfigResourceType::topic, "clicks", {{"flush.ms", "1000"}});

    EXPECT_TRUE(is_durable({}, "orders"));
    EXPECT_TRUE(is_durable({}, offsets_topic));
    EXPECT_FALSE(is_durable({}, "clicks"));
    EXPECT_FALSE(is_durable({{"log.flush.interval.messages", "100"}}, "orders"));
    EXPECT_FALSE(is_durable({{"glasslog.durable.acks", "false"}}, "orders"));
    EXPECT_FALSE(is_durable({{"glasslog.defaults", "kafka"}}, "orders"));
    EXPECT_TRUE(is_durable({{"glasslog.durable.acks", "true"}}, "clicks"));
}

TEST_F(ConfigsTest, TheHighestPrecedenceIsEffective) {
    EXPECT_EQ(topic_key("flush.ms").value, "9223372036854775807");
    EXPECT_EQ(topic_key("flush.ms").source, ConfigSource::default_value);

    file["log.flush.interval.ms"] = "4";
    EXPECT_EQ(topic_key("flush.ms").value, "4");
    EXPECT_EQ(topic_key("flush.ms").source, ConfigSource::static_broker);

    set(ConfigResourceType::broker, "", {{"log.flush.interval.ms", "3"}});
    EXPECT_EQ(topic_key("flush.ms").source, ConfigSource::dynamic_default_broker);

    set(ConfigResourceType::broker, "1", {{"log.flush.interval.ms", "2"}});
    EXPECT_EQ(topic_key("flush.ms").value, "2");
    EXPECT_EQ(topic_key("flush.ms").source, ConfigSource::dynamic_broker);

    set(ConfigResourceType::topic, "orders", {{"flush.ms", "1"}});
    EXPECT_EQ(topic_key("flush.ms").value, "1");
    EXPECT_EQ(topic_key("flush.ms").synonyms.front().source, ConfigSource::dynamic_topic);
    EXPECT_EQ(topic_key("flush.ms").synonyms.size(), 5U) << "each layer, and one default";
}

TEST_F(ConfigsTest, ConvertsHoursAndMinutesToMilliseconds) {
    EXPECT_EQ(topic_settings(layers(), "orders").retention_ms, 604'800'000);

    file["log.retention.hours"] = "2";
    EXPECT_EQ(topic_settings(layers(), "orders").retention_ms, 7'200'000);

    file["log.retention.minutes"] = "1";
    EXPECT_EQ(topic_settings(layers(), "orders").retention_ms, 60'000);

    file["log.retention.ms"] = "-1";
    EXPECT_EQ(topic_settings(layers(), "orders").retention_ms, -1);
}

TEST_F(ConfigsTest, TheStateOfShareGroupsIsSyncedWithinThirtySeconds) {
    const std::string topic = "__share_group_state";
    EXPECT_EQ(topic_settings(layers(), topic).flush_ms, 30'000);
    EXPECT_EQ(topic_settings(layers(), "orders").flush_ms, INT64_MAX);

    set(ConfigResourceType::topic, topic, {{"flush.ms", "600000"}});
    EXPECT_EQ(topic_settings(layers(), topic).flush_ms, 30'000);

    set(ConfigResourceType::topic, topic, {{"flush.ms", "5"}});
    EXPECT_EQ(topic_settings(layers(), topic).flush_ms, 5);
}

TEST_F(ConfigsTest, RejectsTheSameValuesAsKafka) {
    const auto is_refused = [](std::string_view key, std::string_view value) {
        return config::complaint(*config::find(ConfigResourceType::topic, key), value).has_value();
    };
    EXPECT_TRUE(is_refused("retention.ms", "abc"));
    EXPECT_TRUE(is_refused("retention.ms", ""));
    EXPECT_TRUE(is_refused("retention.ms", "-2"));
    EXPECT_FALSE(is_refused("retention.ms", " 5 "));
    EXPECT_TRUE(is_refused("max.message.bytes", "2147483648"));
    EXPECT_TRUE(is_refused("cleanup.policy", "delete,shrink"));
    EXPECT_FALSE(is_refused("cleanup.policy", "delete,delete"));
    EXPECT_FALSE(is_refused("compression.type", " gzip"));
    EXPECT_FALSE(is_refused("min.cleanable.dirty.ratio", "10e-1"));
    for (const char* ratio : {"11e-1", "1e1", "e1", ".e1", "1e", "-1e-1", "1e324", "1e999999999"})
        EXPECT_TRUE(is_refused("min.cleanable.dirty.ratio", ratio)) << ratio;
    EXPECT_FALSE(is_refused("cleanup.policy", ""));
    EXPECT_TRUE(is_refused("min.cleanable.dirty.ratio", "1.01"));
    EXPECT_TRUE(is_refused("min.cleanable.dirty.ratio", "-0.1"));
    EXPECT_FALSE(is_refused("min.cleanable.dirty.ratio", "0.75"));
    EXPECT_FALSE(is_refused("min.cleanable.dirty.ratio", ".5"));
    EXPECT_TRUE(is_refused("preallocate", "yes"));
    EXPECT_FALSE(is_refused("preallocate", "TRUE"));
    EXPECT_TRUE(is_refused("compression.type", "brotli"));
}

TEST_F(ConfigsTest, HidesSensitiveValues) {
    set(ConfigResourceType::broker, "1", {{"ssl.key.password", "hunter2"}});

    const ConfigEntry password = entry(describe_broker(layers()), "ssl.key.password");

    EXPECT_TRUE(password.is_sensitive);
    EXPECT_EQ(password.value, std::nullopt);
    EXPECT_EQ(password.synonyms.at(0).value, std::nullopt);
}

TEST_F(ConfigsTest, RejectsSettingsThatTieredStorageCannotHonour) {
    const ConfigValues tiered{{"remote.storage.enable", "true"}};
    const auto why =
        [&](const ConfigValues& before, ConfigValues after, std::string_view topic = "orders") {
            after.insert(tiered.begin(), tiered.end());
            return tiering_complaint(layers(), {topic, before, after}).value_or("accepted");
        };
    EXPECT_THAT(why({}, {}), testing::HasSubstr("remote.log.storage.system.enable=true"));
    file["remote.log.storage.system.enable"] = "true";

    EXPECT_EQ(why({}, {{"local.retention.ms", "1"}, {"local.retention.bytes", "9"}}), "accepted");
    EXPECT_THAT(why({}, {}, "__remote_log_metadata"), testing::HasSubstr("internal"));
    EXPECT_THAT(why({}, {{"cleanup.policy", "compact,delete"}}), testing::HasSubstr("compacted"));
    EXPECT_THAT(why({}, {{"local.retention.ms", "-1"}}), testing::HasSubstr("more than"));
    EXPECT_THAT(why({}, {{"local.retention.bytes", "9"}, {"retention.bytes", "8"}}),
                testing::HasSubstr("more than"));
    EXPECT_THAT(why({}, {{"local.retention.ms", "1"}, {"remote.log.copy.disable", "true"}}),
                testing::HasSubstr("-2"));
    EXPECT_THAT(why(tiered, {{"remote.storage.enable", "false"}}),
                testing::HasSubstr("delete.on.disable"));
    EXPECT_EQ(
        why(tiered, {{"remote.storage.enable", "false"}, {"remote.log.delete.on.disable", "true"}}),
        "accepted");
}

}  // namespace
}  // namespace glasslog::metadata
