#include "core/config/catalogue.hpp"

#include "core/config/advice.hpp"
#include "core/config/settings/connections.hpp"
#include "core/config/settings/replication.hpp"
#include "core/config/values.hpp"
#include "tests/support/golden.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>

namespace glasslog::config {
namespace {

using testing::HasSubstr;

// Compares names, defaults and update modes with what a broker of Kafka 4.3.1 described.
void compare_with_kafka(const std::string& file, Resource resource) {
    const auto kafka = nlohmann::json::parse(support::unzipped_golden("configs/" + file + ".gz"));
    for (const nlohmann::json& key : kafka) {
        const std::string name = key.at("name");
        if (name.starts_with(listener_prefix)) continue;
        const Definition* const row = find(resource, name);
        ASSERT_NE(row, nullptr) << name;
        const nlohmann::json& value = key.at("default");
        EXPECT_EQ(text_of(row->default_value),
                  value.is_null() ? std::nullopt : std::optional(value.get<std::string>()))
            << name;
        EXPECT_EQ(row->scope == Scope::read_only, key.at("readOnly").get<bool>()) << name;
        EXPECT_EQ(row->is_sensitive(), key.at("sensitive").get<bool>()) << name;
    }
}

TEST(SettingsCatalogueTest, TopicKeysAreThoseOfKafka) {
    compare_with_kafka("topic.json", Resource::topic);
}

TEST(SettingsCatalogueTest, BrokerKeysAreThoseOfKafka) {
    compare_with_kafka("broker.json", Resource::broker);
}

TEST(SettingsCatalogueTest, ListsSettingsInTheOrderOfTheirKeys) {
    for (const Resource resource : {Resource::topic, Resource::broker, Resource::group})
        EXPECT_TRUE(std::ranges::is_sorted(listed(resource), {}, &Definition::key));
}

TEST(SettingsCatalogueTest, EveryDefaultIsValid) {
    for (const Definition& one : all_definitions()) {
        for (const Literal& value : {one.default_value, one.own_default}) {
            const auto text = text_of(value);
            EXPECT_EQ(text ? complaint(one, *text) : std::nullopt, std::nullopt) << one.key;
        }
    }
}

TEST(SettingsCatalogueTest, EverySettingIsDocumentedInSentences) {
    for (const Definition& one : all_definitions())
        EXPECT_THAT(documentation(one), testing::MatchesRegex("[A-Z][^ ]* .* .*\\.")) << one.key;
}

TEST(SettingsCatalogueTest, ReadsATypedValueOrItsDefault) {
    const std::map<std::string, std::string> file{{"replica.lag.time.max.ms", "1500"}};

    EXPECT_EQ(value_in(file, settings::replica_lag_time_max), Duration::milliseconds(1'500));
    EXPECT_EQ(value_in(file, settings::max_connections), 10'000);
    EXPECT_EQ(value_in(file, settings::inter_broker_listener_name), "");
}

TEST(SettingsCatalogueTest, FindsAKeyOnlyWhereItCanBeSet) {
    EXPECT_NE(find_in_file("glasslog.reactors"), nullptr);
    EXPECT_EQ(find_alterable(Resource::broker, "glasslog.reactors"), nullptr);
    EXPECT_EQ(find_in_file("leader.replication.throttled.rate"), nullptr);
    EXPECT_NE(find_alterable(Resource::broker, "leader.replication.throttled.rate"), nullptr);
    EXPECT_NE(find_alterable(Resource::broker, "listener.name.a.ssl.keystore.location"), nullptr);
}

TEST(SettingsCatalogueTest, WarnsOfAChangeThatDoesNotApply) {
    const auto warning = [](std::string_view key) {
        return dynamic_setting_warning(Resource::broker, key).value_or("");
    };

    EXPECT_EQ(warning("log.retention.ms"), "");
    EXPECT_EQ(warning("listener.name.a.ssl.keystore.location"), "");
    EXPECT_THAT(warning("retention.ms"), HasSubstr("for brokers use log.retention.ms"));
    EXPECT_THAT(warning("producer.id.expiration.ms"), HasSubstr("restart the node"));
    EXPECT_THAT(warning("num.io.threads"), HasSubstr("docs/reference/settings.md"));
}

TEST(SettingsCatalogueTest, SuggestsTheKeyThatWasMeant) {
    EXPECT_EQ(nearest_key(Resource::broker, "glasslog.reactor"), "glasslog.reactors");
    EXPECT_EQ(nearest_key(Resource::topic, "retension.ms"), "retention.ms");
    EXPECT_EQ(nearest_key(Resource::topic, "retention.ms"), "");
}

// Returns the string literals of a source file that are keys of settings.
std::vector<std::string> spelled_keys(const std::filesystem::path& path) {
    std::vector<std::string> keys;
    std::ifstream source(path);
    for (std::string part; std::getline(source, part, '"');) {
        if (part.find('.') == part.npos) continue;
        if (find_in_file(part) || find(Resource::topic, part) || find(Resource::group, part))
            keys.push_back(part);
    }
    return keys;
}

// A key as a string would let code read a setting that is declared to have no effect.
TEST(SettingsCatalogueTest, TheBrokerNamesSettingsByTheirDeclarations) {
    const std::filesystem::path core = GLASSLOG_SOURCE_DIR "/core";
    std::size_t file_count = 0;

    for (const char* folder : {"broker", "coordinator", "metadata", "replication"}) {
        for (const auto& file : std::filesystem::recursive_directory_iterator(core / folder)) {
            if (!file.is_regular_file()) continue;
            ++file_count;
            EXPECT_THAT(spelled_keys(file.path()), testing::IsEmpty()) << file.path();
        }
    }

    EXPECT_GT(file_count, 100U);
}

}  // namespace
}  // namespace glasslog::config
