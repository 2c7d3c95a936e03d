#include "cli/common/client_settings.hpp"

#include "cli/common/messages.hpp"
#include "core/base/text/letter_case.hpp"
#include "core/base/text/parse.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace glasslog::cli {
namespace {

constexpr ClientRoles of_producers{.produces = true};
constexpr ClientRoles of_consumers{.consumes = true};

// A file serves many uses, so it may name a group although this command reads without one.
constexpr std::string_view without_group = "--partition --offset --from-time --share";

// A setting comes after those that supply the option which it needs.
// clang-format off
constexpr ClientSetting known_client_settings[] = {
    {"bootstrap.servers", "--bootstrap-server"},
    {"client.id", "--client-id"},
    {"acks", "--acks", of_producers},
    {"compression.type", "--compression", of_producers},
    {"batch.size", "--batch-bytes", of_producers},
    {"linger.ms", "--linger", of_producers},
    {"delivery.timeout.ms", "--delivery-timeout", of_producers},
    {"enable.idempotence", "--no-idempotent", of_producers, "false", "true"},
    {"partitioner.class", "--round-robin", of_producers, "RoundRobinPartitioner",
     "DefaultPartitioner"},
    {"isolation.level", "--isolation-level", of_consumers, {}, {}, {}, "--share"},
    {"auto.offset.reset", "--from-beginning", of_consumers, "earliest", "latest", {}, "--share"},
    {"group.id", "--group", of_consumers, {}, {}, {}, without_group},
    {"group.instance.id", "--instance-id", of_consumers, {}, {}, "--group"},
    {"group.protocol", "--group-protocol", of_consumers, {}, {}, "--group"},
    {"session.timeout.ms", "--session-timeout", of_consumers, {}, {}, "--group"},
    {"enable.auto.commit", "--no-commit", of_consumers, "false", "true", "--group"},
};
// clang-format on

bool is_for(const ClientSetting& setting, const options::App& command, ClientRoles roles) {
    const auto is_given = [&](std::string_view name) {
        return command.is_given(std::string(name));
    };
    return (roles.produces || !setting.roles.produces) &&
           (roles.consumes || !setting.roles.consumes) &&
           command.has_option(std::string(setting.option)) &&
           (setting.needs.empty() || is_given(setting.needs)) &&
           std::ranges::none_of(split_list(setting.unless, ' '), is_given);
}

// Kafka's clients accept a few spellings that our options do not.
std::string option_value(const ClientSetting& setting, std::string_view text) {
    if (setting.key.ends_with(".id")) return std::string(text);
    if (setting.key == "batch.size" && text == "0") return "1";
    if (setting.key != "bootstrap.servers") return in_lower_case(text);
    std::string addresses(text);
    std::erase(addresses, ' ');
    return addresses;
}

// Returns false if the option cannot express this value.
Expected<bool, InputError> obey(const ClientSetting& setting,
                                std::string_view text,
                                options::App& command) {
    const bool is_flag = !setting.on.empty();
    const std::string word = in_lower_case(text.substr(text.rfind('.') + 1));
    if (setting.key == "enable.idempotence" && word == "true" &&
        (command.is_given_as("--acks", "0") || command.is_given_as("--acks", "1")))
        return false;
    if (is_flag && word != in_lower_case(setting.on)) {
        if (word == in_lower_case(setting.off)) return true;
        if (!setting.key.ends_with(".class")) return false;
        // Records would go to other partitions than those in which their readers look.
        return Unexpected{InputError{std::string(text),
                                     "this class needs Java",
                                     {},
                                     "choose the partition with: glasslog produce --partition N"}};
    }
    const std::string problem =
        command.supply(std::string(setting.option), is_flag ? "true" : option_value(setting, text));
    if (problem.empty()) return true;
    return Unexpected{InputError{std::string(setting.key), "as " + problem, {}, {}}};
}

}  // namespace

std::span<const ClientSetting> client_settings() {
    return known_client_settings;
}

Expected<std::vector<std::string>, InputError> apply_client_settings(options::App& command,
                                                                     ClientRoles roles,
                                                                     broker::Properties settings) {
    for (const ClientSetting& setting : known_client_settings) {
        const auto found = settings.find(std::string(setting.key));
        if (found == settings.end() || !is_for(setting, command, roles)) continue;
        const std::string_view text = trim(found->second);
        if (!text.empty() && TRY(obey(setting, text, command))) settings.erase(found);
    }
    std::vector<std::string> ignored;
    for (const auto& [key, value] : settings)
        ignored.push_back(key);
    return ignored;
}

}  // namespace glasslog::cli
