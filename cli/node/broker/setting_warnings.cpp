#include "cli/node/broker/setting_warnings.hpp"

#include "cli/node/broker/node_flags.hpp"
#include "cli/node/broker/variables.hpp"
#include "cli/node/doctor/checks.hpp"
#include "cli/node/doctor/safety.hpp"
#include "core/base/internal_topics.hpp"
#include "core/config/advice.hpp"
#include "core/os/process.hpp"
#include "core/trace/log.hpp"

#include <fmt/ranges.h>

#include <set>

namespace glasslog::cli {
namespace {

class SettingWatch {
public:
    explicit SettingWatch(runtime::Trace& sink) : sink_(sink) {}

    void operator()(const metadata::ImagePtr& image) {
        Configs::for_each_change(seen_,
                                 image->configs,
                                 [this](const metadata::ConfigResource& resource,
                                        const metadata::ConfigValuesPtr* /*before*/,
                                        const metadata::ConfigValuesPtr* after) {
                                     if (after != nullptr) check(resource, **after);
                                 });
        seen_ = image->configs;
    }

private:
    using Configs = decltype(metadata::Image::configs);

    // Clients can invent names.
    static constexpr std::size_t warned_count_max = 1'000;

    void check(const metadata::ConfigResource& resource, const metadata::ConfigValues& values) {
        if (resource.name == offsets_topic) return;  // the broker has chosen these
        for (const auto& [key, value] : values) {
            if (warned_.size() == warned_count_max) return;
            const auto warning = config::dynamic_setting_warning(resource.type, key);
            if (warning && warned_.insert(*warning).second)
                trace::log(sink_, trace::LogLevel::warning, "broker", *warning);
        }
    }

    runtime::Trace& sink_;
    Configs seen_;
    std::set<std::string> warned_;
};

// Only the start scripts of Kafka's images read these variables, and Kafka itself does not.
std::optional<std::string> unread_variables_warning(const broker::Config& config) {
    std::vector<std::string> unread;
    for (const auto& [name, value] : all_variables()) {
        const std::optional<std::string> key = key_of_variable(name);
        if (key && !value.empty() && config::find_in_file(*key) != nullptr &&
            !config.properties.contains(*key))
            unread.push_back(name);
    }
    if (unread.empty() || os::environment(container_mark) == "1") return std::nullopt;
    return fmt::format(
        "the variables {} are ignored; to use them, start the node with: glasslog container",
        fmt::join(unread, ", "));
}

}  // namespace

std::vector<std::string> static_setting_warnings(const broker::Config& config, bool is_temporary) {
    std::vector<std::string> warnings = unknown_setting_warnings(config);
    if (const auto warning = unread_variables_warning(config)) warnings.push_back(*warning);
    Diagnoses found;
    diagnose_unused_settings(config, found);
    diagnose_advertised_ports(config, found);
    if (!is_temporary) diagnose_durability(config, found);
    if (!is_temporary) diagnose_weak_settings(config, found);
    for (const Diagnosis& one : found) {
        if (one.severity != Severity::ok) warnings.push_back(one.text);
    }
    return warnings;
}

metadata::MetadataFeed dynamic_setting_watch(runtime::Trace& sink) {
    return SettingWatch(sink);
}

}  // namespace glasslog::cli
