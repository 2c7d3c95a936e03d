#pragma once

// GroupSettings: the settings of one group, from `kafka-configs --entity-type groups`. Each
// function returns `fallback` if the group does not have the key.

#include "core/base/time.hpp"
#include "core/metadata/configs/values.hpp"
#include "core/metadata/image/image.hpp"

namespace glasslog::coordinator {

class GroupSettings {
public:
    // The image must outlive this object, and the results of text().
    GroupSettings(const metadata::Image& image, const std::string& group)
        : values_(image.configs_of({metadata::ConfigResourceType::group, group})) {}

    std::string_view text(std::string_view key, std::string_view fallback) const {
        const auto found = values_.find(key);
        return found == values_.end() ? fallback : found->second;
    }

    // From 0 to INT32_MAX.
    std::int64_t number(std::string_view key, std::int64_t fallback) const {
        const std::int64_t value = metadata::parse_integer(text(key, "")).value_or(-1);
        return value < 0 || value > INT32_MAX ? fallback : value;
    }

    Duration time(std::string_view key, Duration fallback) const {
        const std::int64_t ms = number(key, -1);
        return ms < 0 ? fallback : Duration::milliseconds(ms);
    }

private:
    const metadata::ConfigValues& values_;
};

}  // namespace glasslog::coordinator
