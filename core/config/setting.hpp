#pragma once

// The declaration of a setting. Each one is a constant in a header of settings/:
//
//     inline constexpr Setting<Duration> replica_lag_time_max{
//         .key = "replica.lag.time.max.ms",
//         .default_value = Duration::seconds(30),
//         .about = "A follower that stays behind for this long is removed from the ISR."};
//
// The build collects these constants (core/CMakeLists.txt), so there is no list to extend.
// Validation, warnings, DescribeConfigs and the reference page follow from the declaration. Code
// reads it with Reactor::setting(), or with value_in() where it has only the node's file.

#include "core/base/time.hpp"
#include "core/protocol/config_enums.hpp"

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>

namespace glasslog::config {

using Resource = protocol::ConfigResourceType;
using Type = protocol::ConfigType;

// Where a broker setting can be set.
enum class Scope : std::uint8_t {
    read_only,      // in the file
    per_broker,     // also at run time, for one broker
    cluster_wide,   // also at run time, for one broker or for all
    file_only,      // in the file; like the key of a plug-in, DescribeConfigs does not list it
    run_time_only,  // for one broker or for all; DescribeConfigs lists it only while it is set
};

// What Glasslog does with a value.
enum class Effect : std::uint8_t {
    full,           // It applies wherever the scope allows it to be set.
    after_restart,  // Only the file counts. A change at run time is stored, with a warning.
    from_file,      // Only the file counts. A change at run time is refused: it may protect.
    none,           // It is checked, stored and described, with a warning.
    rejected,       // Only the default is accepted (protections.hpp).
};

// A number must be in [first, last]. Text must be one of `words`, unless that is empty.
struct Bounds {
    std::int64_t first = INT64_MIN;
    std::int64_t last = INT64_MAX;
    std::span<const std::string_view> words{};
};

// Returns an error message if a value that has the right type and is within its bounds is invalid.
using Check = std::optional<std::string> (*)(std::string_view key, std::string_view value);

// Text for people, such as the sentence of a setting.
struct Prose {
    // It is implicit, so that a declaration can give a plain literal. The page has these texts
    // too, although each of its bytes counts, because its workshop shows the sentence of every
    // setting.
    constexpr Prose(const char* words) : text(words) {}

    // It refers to a literal, so it is always valid.
    std::string_view text;
};

// A broker setting that limits what a group may set.
struct GroupLimit {
    const char* key = nullptr;
    std::int32_t default_value = 0;
};

// The key under which one group can override a broker setting. It declares the group setting, and
// the broker settings for its limits.
struct GroupOverride {
    const char* key = nullptr;
    GroupLimit lowest = {};
    GroupLimit highest = {};
};

// The value type of strings, lists, passwords and decimals. A null default means that there is no
// default, which DescribeConfigs distinguishes from an empty one.
using Text = const char*;

// Returns the type that Kafka's protocol usually has for a value of type T.
template <typename T>
constexpr Type usual_type() {
    if (std::is_same_v<T, bool>) return Type::boolean;
    if (std::is_same_v<T, std::int16_t>) return Type::int16;
    if (std::is_same_v<T, std::int64_t>) return Type::int64;
    return std::is_same_v<T, Text> ? Type::string : Type::int32;
}

// One setting of a resource. T is bool, a signed integer, Text, or a Duration that is written in
// milliseconds.
template <typename T, Resource Of = Resource::broker>
struct Setting {
    const char* key;
    Type type = usual_type<T>();
    T default_value = {};
    const char* kafka_default = nullptr;  // only if it differs
    Prose default_note = "";              // for the reference, if the default depends on something
    Bounds bounds = {};
    Check check = nullptr;
    Scope scope = Of == Resource::broker ? Scope::read_only : Scope::cluster_wide;
    Effect effect = Effect::full;
    // For a topic setting, this declares the broker settings that give its default, finest unit
    // first.
    std::array<const char*, 3> synonyms = {};
    GroupOverride per_group = {};
    Prose about;  // whole sentences that say what follows for the reader
};

}  // namespace glasslog::config

// The declarations, and the words in which they are written.
namespace glasslog::settings {

using config::Effect;
using config::Scope;
using config::Setting;
using config::Text;
using config::Type;

template <typename T>
using TopicSetting = Setting<T, config::Resource::topic>;
template <typename T>
using GroupSetting = Setting<T, config::Resource::group>;
template <typename T>
using ClientMetricsSetting = Setting<T, config::Resource::client_metrics>;

constexpr config::Bounds at_least(std::int64_t first) {
    return {.first = first};
}

constexpr config::Bounds between(std::int64_t first, std::int64_t last) {
    return {.first = first, .last = last};
}

constexpr config::Bounds one_of(std::span<const std::string_view> words) {
    return {.words = words};
}

}  // namespace glasslog::settings
