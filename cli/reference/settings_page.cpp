// docs/reference/settings.md, from the declarations in core/config and core/zookeeper/keys.hpp.

#include "cli/reference/markdown.hpp"
#include "cli/reference/pages.hpp"
#include "core/base/text/parse.hpp"
#include "core/config/advice.hpp"
#include "core/config/modes.hpp"
#include "core/config/protections.hpp"
#include "core/zookeeper/keys.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::cli {
namespace {

using SettingRows = std::vector<std::vector<std::string>>;

constexpr const char* settings_introduction = R"(# Settings

A node reads Kafka's `server.properties` (`glasslog broker --config FILE`), and `--set KEY=VALUE`
overrides the file. Names and defaults are those of Apache Kafka 4.4, except for the defaults in
bold and the settings that begin with `glasslog.`.

A change of the file needs a restart. A setting that is marked as dynamic can also be changed with
`glasslog config` while the cluster runs, and so can every setting of a topic or a group.

Spaces around values, repeated words in a list, and the case of `true`, `false` and the names of
listeners do not count. A backslash begins an escape, as in Java's properties files.

`glasslog zookeeper` has [keys of its own](#keys-of-zoocfg).

)";

constexpr const char* topic_settings_introduction = R"(## Settings of a topic

A topic that does not set one of these takes the value of the broker setting beside it.

)";

constexpr const char* group_settings_introduction = R"(## Settings of a group

A group that does not set one of these takes the value of the broker setting beside it.

)";

constexpr const char* rejected_settings_introduction = R"(## Rejected

These settings protect a Kafka cluster, and Glasslog does not implement them. With a value other
than the default a node does not start, and a running broker rejects the change.

)";

constexpr const char* ignored_settings_introduction = R"(## Accepted without effect

These settings are checked, stored and described, so that Kafka's files and tools work, but they do
nothing. A node logs a warning for those in its file, and for those that are set while it runs.

)";

constexpr const char* kafka_3_introduction = R"(## Different in ZooKeeper mode

This mode has the limits, defaults and keys of Kafka 3.9 where Kafka 4 has changed them.

)";

constexpr const char* zoo_cfg_introduction = R"(## Keys of zoo.cfg

`glasslog zookeeper` reads the keys of Apache ZooKeeper from its file, and `-Dkey=value` or
`-Dzookeeper.key=value` overrides the file. A change needs a restart, and an unknown key causes a
warning. A number may be hexadecimal (`0x100000`), and -1 means its default. A key that ends in `*`
stands for all that begin with it and have no row of their own.

)";

constexpr const char* restricted_keys_introduction = R"(### Restricted keys

These keys can ask for something that Glasslog does not implement. A server starts only with the
values that are listed, in upper or lower case.

)";

std::string setting_default_cell(const config::Definition& setting) {
    const auto own = config::text_of(setting.own_default);
    std::string value = own.value_or(config::text_of(setting.default_value).value_or(""));
    if (!setting.default_note.empty()) value = setting.default_note;
    if (value.empty()) value = "none";
    const bool differs = own || !setting.default_note.empty();
    return differs && setting.scope != config::Scope::file_only ? "**" + value + "**" : value;
}

std::string setting_values_cell(config::Type type, const config::Bounds& bounds) {
    if (type == config::Type::boolean) return "true, false";
    if (!bounds.words.empty()) return fmt::format("{}", fmt::join(bounds.words, ", "));
    if (bounds.last < INT64_MAX) return fmt::format("{} to {}", bounds.first, bounds.last);
    return bounds.first == INT64_MIN ? "" : fmt::format("from {}", bounds.first);
}

std::string setting_synonyms_cell(const config::Definition& setting) {
    std::vector<std::string> keys;
    for (const char* const key : setting.synonyms) {
        if (key != nullptr) keys.push_back(markdown::code(key));
    }
    return fmt::format("{}", fmt::join(keys, ", "));
}

// The defaults of topics have no rows of their own: they stand beside their topic setting.
bool has_own_row(const config::Definition& setting) {
    return setting.effect != config::Effect::none && setting.effect != config::Effect::rejected &&
           setting.relation != config::Relation::default_of_topics;
}

std::string broker_setting_sections() {
    std::vector<std::pair<std::string_view, SettingRows>> sections;
    for (const config::Definition& one : config::all_definitions()) {
        if (one.resource != config::Resource::broker || !has_own_row(one)) continue;
        if (sections.empty() || sections.back().first != one.section) {
            const SettingRows head{{"Setting", "Default", "Values", "Dynamic", "Meaning"}};
            sections.emplace_back(one.section, head);
        }
        sections.back().second.push_back({markdown::code(one.key),
                                          setting_default_cell(one),
                                          setting_values_cell(one.type, one.bounds),
                                          config::applies_at_run_time(one) ? "yes" : "",
                                          config::documentation(one)});
    }
    std::string page;
    for (const auto& [title, rows] : sections)
        page += fmt::format("## {}\n\n{}", title, markdown::table(rows));
    return page;
}

std::string resource_setting_table(config::Resource resource) {
    SettingRows rows{{"Setting", "Default", "Values", "Broker setting", "Meaning"}};
    for (const config::Definition& one : config::all_definitions()) {
        if (one.resource != resource || !has_own_row(one)) continue;
        rows.push_back({markdown::code(one.key),
                        setting_default_cell(one),
                        setting_values_cell(one.type, one.bounds),
                        setting_synonyms_cell(one),
                        std::string(one.about)});
    }
    return markdown::table(rows);
}

std::string rejected_setting_table() {
    SettingRows rows{{"Setting", "If it were ignored", "Instead"}};
    for (const config::Protection& one : config::unsupported_protections())
        rows.push_back({markdown::code(one.key), one.consequence, one.alternative});
    return markdown::table(rows);
}

std::string ignored_setting_table(config::Resource resource, const std::string& head) {
    SettingRows rows;
    for (const config::Definition& one : config::all_definitions()) {
        if (one.resource == resource && one.effect == config::Effect::none)
            rows.push_back({markdown::code(one.key), std::string(one.about)});
    }
    std::ranges::sort(rows);
    rows.insert(rows.begin(), {head, "Meaning in Kafka"});
    return markdown::table(rows);
}

std::string kafka_3_table() {
    SettingRows rows{{"Setting", "Default", "Values", "Broker setting", "Meaning"}};
    for (const config::Definition& one : config::settings_of_kafka_3()) {
        if (one.relation == config::Relation::default_of_topics) continue;
        rows.push_back({markdown::code(one.key),
                        setting_default_cell(one),
                        setting_values_cell(one.type, one.bounds),
                        setting_synonyms_cell(one),
                        config::documentation(one)});
    }
    return markdown::table(rows);
}

std::string zoo_key_cell(const zookeeper::Key& key) {
    return markdown::code(std::string(key.name) + (key.is_prefix() ? "*" : ""));
}

std::string zoo_default_cell(const zookeeper::Key& key) {
    if (!key.default_note.text.empty()) return std::string(key.default_note.text);
    const std::string value = key.written_default();
    return value.empty() ? "none" : value;
}

std::string zoo_values_cell(const zookeeper::Key& key) {
    if (key.restriction.values.empty()) return setting_values_cell(key.type, key.bounds);
    return fmt::format("{}", fmt::join(split_list(key.restriction.values, ' '), ", "));
}

std::string zoo_cfg_sections() {
    std::string page = zoo_cfg_introduction;
    for (const zookeeper::KeySection& section : zookeeper::key_sections()) {
        SettingRows rows{{"Key", "Default", "Values", "Meaning"}};
        for (const zookeeper::Key& key : section.keys) {
            rows.push_back({zoo_key_cell(key),
                            zoo_default_cell(key),
                            zoo_values_cell(key),
                            std::string(key.about.text)});
        }
        page += fmt::format("### {}\n\n{}", section.title.text, markdown::table(rows));
    }
    SettingRows restricted{{"Key", "Values", "Meaning in ZooKeeper"}};
    for (const zookeeper::Key& key : zookeeper::restricted_keys()) {
        const std::string values = key.restriction.values.empty() ? "none" : zoo_values_cell(key);
        restricted.push_back({zoo_key_cell(key), values, std::string(key.about.text)});
    }
    SettingRows ignored{{"Key", "Why it has no effect"}};
    for (const zookeeper::Key& key : zookeeper::ignored_keys())
        ignored.push_back({zoo_key_cell(key), std::string(key.about.text)});
    page += restricted_keys_introduction + markdown::table(restricted);
    return page + "### Keys without effect\n\n" + markdown::table(ignored);
}

}  // namespace

std::string settings_page() {
    using config::Resource;
    std::string page = settings_introduction + broker_setting_sections();
    page += topic_settings_introduction + resource_setting_table(Resource::topic);
    page += group_settings_introduction + resource_setting_table(Resource::group);
    page += rejected_settings_introduction + rejected_setting_table();
    page += ignored_settings_introduction;
    page += ignored_setting_table(Resource::broker, "Broker setting");
    page += ignored_setting_table(Resource::topic, "Topic setting");
    page += ignored_setting_table(Resource::client_metrics, "Setting of client metrics");
    page += kafka_3_introduction + kafka_3_table();
    return page + zoo_cfg_sections();
}

}  // namespace glasslog::cli
