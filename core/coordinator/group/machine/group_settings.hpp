#pragma once

// GroupSettings: the settings of one group, from `kafka-configs --entity-type groups`.

#include "core/base/check.hpp"
#include "core/base/time.hpp"
#include "core/config/settings/share_groups.hpp"
#include "core/config/values.hpp"
#include "core/metadata/image/image.hpp"

namespace glasslog::coordinator {

class GroupSettings {
public:
    // The image must outlive this object, and the results of text().
    GroupSettings(const metadata::Image& image, const std::string& group)
        : values_(image.configs_of({metadata::ConfigResourceType::group, group})) {}

    // Returns a setting that only groups have.
    template <typename T>
    config::Value<T> get(const settings::GroupSetting<T>& setting) const {
        return config::value_in(values_, setting);
    }

    // Returns whether a share group gets only committed records; `usual` unless it has a setting.
    bool reads_committed(bool usual) const {
        const auto& level = settings::share_isolation_level;
        return values_.contains(level.key) ? get(level) == "read_committed" : usual;
    }

    // The following return the group's override of a broker setting, or else `usual`.
    std::string_view text(const config::Setting<config::Text>& setting,
                          std::string_view usual) const {
        const auto found = values_.find(key_in_group(setting));
        return found == values_.end() ? usual : found->second;
    }

    std::int64_t number(const config::Setting<std::int32_t>& setting, std::int64_t usual) const {
        return own_number(key_in_group(setting)).value_or(usual);
    }

    Duration time(const config::Setting<Duration>& setting, Duration usual) const {
        const auto ms = own_number(key_in_group(setting));
        return ms ? Duration::milliseconds(*ms) : usual;
    }

private:
    template <typename T>
    static std::string_view key_in_group(const config::Setting<T>& setting) {
        CHECK(setting.per_group.key != nullptr, "no group can override {}", setting.key);
        return setting.per_group.key;
    }

    // Returns a number from 0 to INT32_MAX, or nullopt.
    std::optional<std::int64_t> own_number(std::string_view key) const {
        const auto found = values_.find(key);
        const auto value =
            found == values_.end() ? std::nullopt : config::parse_integer(found->second);
        return value >= 0 && value <= INT32_MAX ? value : std::nullopt;
    }

    const metadata::ConfigValues& values_;
};

}  // namespace glasslog::coordinator
