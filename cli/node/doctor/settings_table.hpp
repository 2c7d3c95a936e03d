#pragma once

// The settings that have an effect, with their meaning. A node warns of all others, and
// docs/reference/settings.md is generated from this table and
// core/metadata/configs/config_table.cpp.

#include "core/protocol/config_enums.hpp"

#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace glasslog::cli {

struct DescribedSetting {
    std::string_view key;
    std::string_view meaning;
    std::string_view own_default = {};  // empty: that of Kafka
};

struct SettingSection {
    std::string_view title;
    std::span<const DescribedSetting> settings;
};

// The settings of server.properties, without the defaults of topics.
std::span<const SettingSection> broker_setting_sections();

// The section with the settings that Kafka does not have.
SettingSection own_settings();

// The settings of brokers for tiered storage.
std::span<const DescribedSetting> tiered_settings();

std::span<const DescribedSetting> described_topic_settings();

// True for a key of server.properties that is described, or is the default of a described topic
// setting.
bool has_effect(std::string_view key);

// A warning if a setting that is given to a broker exists only for topics.
std::optional<std::string> topic_setting_warning(const std::string& key);

// A warning if a running cluster stores this setting, but does not apply it.
std::optional<std::string> dynamic_setting_warning(protocol::ConfigResourceType type,
                                                   const std::string& key);

}  // namespace glasslog::cli
