#include "cli/client/backup/retention.hpp"

#include "core/config/settings/topics.hpp"
#include "core/config/values.hpp"

#include <fmt/ranges.h>

#include <algorithm>

namespace glasslog::cli::backup {
namespace {

constexpr std::int64_t minute_ms = 60'000;
constexpr std::int64_t hour_ms = 60 * minute_ms;

// For each key, the values that the brokers give a topic without one of its own.
using Inherited = std::map<std::string, std::set<std::string>>;

std::string in_unit_of_topics(const client::ConfigSynonym& synonym) {
    const std::int64_t factor = synonym.name.ends_with(".hours")     ? hour_ms
                                : synonym.name.ends_with(".minutes") ? minute_ms
                                                                     : 1;
    const auto number = config::parse_integer(*synonym.value);
    if (!number || factor == 1) return *synonym.value;
    return std::to_string(*number < 0 ? -1 : std::min<std::int64_t>(*number, INT32_MAX) * factor);
}

// Each replica deletes records by the defaults of its own broker.
Result<Inherited> inherited_settings(Job& job, const std::string& topic) {
    Inherited inherited;
    const auto is_default = [](const client::ConfigSynonym& one) {
        return one.value && one.source != protocol::ConfigSource::dynamic_topic;
    };
    const auto brokers = job.cluster.view().brokers();
    for (const auto& [node, endpoint] : brokers) {
        const client::ConfigResource resource{.name = topic,
                                              .broker = node,
                                              .wants_synonyms = true};
        const auto entries =
            TRY(job.once<std::vector<client::ConfigEntry>>(&client::Admin::describe_configs,
                                                           job.admin,
                                                           resource));
        for (const client::ConfigEntry& entry : entries) {
            const auto first = std::ranges::find_if(entry.synonyms, is_default);
            if (first != entry.synonyms.end())
                inherited[entry.name].insert(in_unit_of_topics(*first));
        }
    }
    return inherited;
}

// Returns the least limit that applies. It is empty if retention is off.
std::optional<std::int64_t> limit_of(const settings::TopicSetting<std::int64_t>& setting,
                                     const Settings& own,
                                     Inherited& inherited) {
    const std::string key(setting.key);
    std::set<std::string> texts = own.contains(key) ? std::set{own.at(key)} : inherited[key];
    if (texts.empty()) texts.insert(std::to_string(setting.default_value));
    std::optional<std::int64_t> least;
    for (const std::string& text : texts) {
        const std::int64_t limit = config::parse_integer(text).value_or(-1);
        if (limit >= 0) least = std::min(limit, least.value_or(limit));
    }
    return least;
}

// Returns the keys, each with its limit, whose limit the records have used up by more than half. An
// hour must be left, too.
std::map<std::string, std::int64_t> tight_limits(const Extent& extent,
                                                 std::int64_t now_ms,
                                                 const Settings& own,
                                                 Inherited& inherited) {
    std::map<std::string, std::int64_t> tight;
    const std::int64_t age_ms = now_ms - std::min(extent.oldest_ms, now_ms);
    const auto time = limit_of(settings::retention_ms, own, inherited);
    if (time && *time - age_ms < std::max(*time / 2, hour_ms))
        tight.emplace(settings::retention_ms.key, *time);
    const auto size = limit_of(settings::retention_bytes, own, inherited);
    if (size && extent.partition_bytes > *size / 2)
        tight.emplace(settings::retention_bytes.key, *size);
    return tight;
}

}  // namespace

Result<> protect_records(Job& job,
                         const std::string& topic,
                         const Extent& extent,
                         const Settings& chosen,
                         Settings& final_settings) {
    Inherited inherited = TRY(job.persist([&] { return inherited_settings(job, topic); }));
    const Settings saved = final_settings;
    std::vector<std::string>& warnings = job.manifest.warnings;
    // A backup lacks the policy only if it was Kafka's default.
    const std::string policy(settings::cleanup_policy.key);
    const auto is_other = [](const std::string& text) { return text != "delete"; };
    if (!saved.contains(policy) && std::ranges::any_of(inherited[policy], is_other)) {
        final_settings[policy] = "delete";
        warnings.push_back(
            fmt::format("{} keeps {}=delete, although the brokers have another", topic, policy));
    }
    const bool deletes = !saved.contains(policy) || saved.at(policy).find("delete") != policy.npos;
    if (!deletes || extent.partition_bytes == 0) return {};
    const std::int64_t now_ms = job.session.runtime().clock.wall().milliseconds();
    for (const auto& [key, limit] : tight_limits(extent, now_ms, saved, inherited)) {
        if (chosen.contains(key)) {
            warnings.push_back(
                fmt::format("--config {}={} may soon delete records of {}", key, limit, topic));
            continue;
        }
        final_settings[key] = "-1";
        std::string command = saved.contains(key)
                                  ? fmt::format("set --topic {} {}={}", topic, key, limit)
                                  : fmt::format("unset --topic {} {}", topic, key);
        // While nothing is copied to the store, brokers refuse a local limit that differs.
        const auto copy = saved.find(std::string(settings::remote_log_copy_disable.key));
        if (copy != saved.end() && config::is_true(copy->second))
            final_settings["local." + key] = "-2";
        warnings.push_back(fmt::format(
            "{0} has {1}=-1, because {1}={2} could soon delete restored records; to set it back: "
            "glasslog config {3}",
            topic,
            key,
            limit,
            command));
    }
    return {};
}

}  // namespace glasslog::cli::backup
