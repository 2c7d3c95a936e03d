// Generates docs/reference/settings.md and compares it with the file. GLASSLOG_UPDATE=1 rewrites
// the file.

#include "cli/node/doctor/settings_table.hpp"

#include "core/base/text/parse.hpp"
#include "core/broker/config/config.hpp"
#include "core/metadata/configs/configs.hpp"
#include "core/metadata/configs/protections.hpp"
#include "core/os/disk/directory_work.hpp"
#include "core/os/process.hpp"

#include <gtest/gtest.h>

namespace glasslog::cli {
namespace {

using metadata::ConfigDefinition;

constexpr const char* config_introduction = R"(# Settings

Generated from `cli/node/doctor/settings_table.cpp` and `core/metadata/configs/config_table.cpp`.
To update it, run `cli_operations_test` with `GLASSLOG_UPDATE=1`.

A node reads Kafka's `server.properties` (`glasslog broker --config FILE`); `--set KEY=VALUE`
overrides the file. Names and defaults are those of Apache Kafka 4.4, except for defaults in bold.
A change of the file needs a restart. Blanks around values, repeated words in a list, and the case
of `true`, `false` and the names of listeners do not count. A backslash begins an escape, as in
Java's properties files.
)";

constexpr const char* topics_introduction = R"(
## Settings of a topic

These can change while the cluster runs, for one topic or as the default of brokers.

| setting | default | values | default of brokers | meaning |
|---|---|---|---|---|
)";

constexpr const char* rejected_introduction = R"(
## Rejected

These settings protect a cluster of Kafka, and are not implemented. With a value other than the
default a node does not start, and a broker rejects the change.

| setting | if it were ignored | instead |
|---|---|---|
)";

constexpr const char* unused_introduction = R"(
## Accepted without effect

These settings of Kafka are checked, stored and described, and do nothing. A node logs a warning
for those in its file, and for those that are set while it runs.
)";

std::string text_of_file(const std::string& path) {
    const auto bytes = os::read_file(path);
    return bytes ? std::string(as_text(bytes->view())) : std::string();
}

std::string default_cell(const DescribedSetting& setting, const ConfigDefinition* in_kafka) {
    if (!setting.own_default.empty()) return fmt::format("**{}**", setting.own_default);
    const std::string_view value = in_kafka == nullptr ? "" : in_kafka->default_value.value_or("");
    return std::string(value.empty() ? "none" : value);
}

std::string values_cell(const ConfigDefinition& definition) {
    const metadata::ConfigBounds& bounds = definition.bounds;
    if (definition.type == metadata::ConfigType::boolean) return "true, false";
    if (!bounds.words.empty()) return fmt::format("{}", fmt::join(bounds.words, ", "));
    return bounds.first == INT64_MIN ? std::string() : fmt::format("from {}", bounds.first);
}

std::string broker_tables() {
    std::string page;
    for (const SettingSection& section : broker_setting_sections()) {
        page += fmt::format("\n## {}\n\n", section.title);
        page += "| setting | default | meaning |\n|---|---|---|\n";
        for (const DescribedSetting& setting : section.settings) {
            const std::string value =
                default_cell(setting, metadata::find_broker_config(setting.key));
            page += fmt::format("| `{}` | {} | {} |\n", setting.key, value, setting.meaning);
        }
    }
    return page;
}

std::string topic_table() {
    std::string page = topics_introduction;
    for (const DescribedSetting& setting : described_topic_settings()) {
        const ConfigDefinition& definition = *metadata::find_topic_config(setting.key);
        std::vector<std::string> synonyms;
        for (const std::string_view synonym : definition.synonyms) {
            if (!synonym.empty()) synonyms.push_back(fmt::format("`{}`", synonym));
        }
        page += fmt::format("| `{}` | {} | {} | {} | {} |\n",
                            setting.key,
                            default_cell(setting, &definition),
                            values_cell(definition),
                            fmt::join(synonyms, ", "),
                            setting.meaning);
    }
    return page;
}

std::string rejected_table() {
    std::string page = rejected_introduction;
    for (const metadata::Protection& one : metadata::unsupported_protections())
        page += fmt::format("| `{}` | {} | {} |\n", one.key, one.consequence, one.alternative);
    return page;
}

std::string unused_lists() {
    std::string page = unused_introduction;
    page += "\nOf a topic:\n";
    for (const ConfigDefinition& one : metadata::topic_config_table()) {
        if (std::ranges::count(described_topic_settings(), one.name, &DescribedSetting::key) == 0)
            page += fmt::format("`{}`\n", one.name);
    }
    page += "\nOf a node:\n";
    for (const ConfigDefinition& one : metadata::broker_config_table()) {
        if (metadata::protection_complaint(std::string(one.name), "any")) continue;
        if (!has_effect(one.name)) page += fmt::format("`{}`\n", one.name);
    }
    return page;
}

TEST(SettingsTableTest, TheDocumentIsCurrent) {
    const std::string path = GLASSLOG_SOURCE_DIR "/docs/config.md";

    const std::string page = fmt::format("{}{}{}{}{}",
                                         config_introduction,
                                         broker_tables(),
                                         topic_table(),
                                         rejected_table(),
                                         unused_lists());

    if (!os::environment("GLASSLOG_UPDATE").empty()) {
        ASSERT_TRUE(os::write_file(path, as_bytes(page)).has_value());
    }
    EXPECT_EQ(text_of_file(path), page) << "GLASSLOG_UPDATE=1 updates docs/reference/settings.md";
}

TEST(SettingsTableTest, DescribesOnlySettingsThatANodeAccepts) {
    broker::Config config;
    for (const SettingSection& section : broker_setting_sections()) {
        for (const DescribedSetting& setting : section.settings)
            config.properties.emplace(setting.key, "");
    }

    EXPECT_EQ(broker::unknown_keys(config), std::vector<std::string>());
}

TEST(SettingsTableTest, DescribesEverySettingThatTheBrokerReads) {
    const std::string folder = GLASSLOG_SOURCE_DIR "/core/broker/config/";
    const auto files = os::list_directory(folder);
    ASSERT_TRUE(files.has_value());
    std::size_t count = 0;

    for (const runtime::DirectoryEntry& file : *files) {
        const std::string source = text_of_file(folder + file.name);
        for (const std::string_view literal : split_list(source, '"')) {
            if (!literal.starts_with("glasslog.") && !metadata::find_broker_config(literal))
                continue;
            ++count;
            EXPECT_TRUE(has_effect(literal)) << file.name << " reads " << literal
                                             << ": add it to cli/node/doctor/settings_table.cpp";
        }
    }

    EXPECT_GT(count, 50U);
}

}  // namespace
}  // namespace glasslog::cli
