#include "cli/kafka/container/environment.hpp"

#include "cli/common/messages.hpp"
#include "core/base/text/letter_case.hpp"
#include "core/base/text/parse.hpp"
#include "core/base/text/pattern.hpp"
#include "core/broker/config/values.hpp"
#include "core/os/process.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>

namespace glasslog::cli::container {
namespace {

constexpr std::size_t value_bytes_max = 1U << 20;

// The fifth field of each line is a mount point (proc(5)).
std::set<std::string> mount_points() {
    std::set<std::string> points;
    std::ifstream table("/proc/self/mountinfo");
    for (std::string line; std::getline(table, line);) {
        if (const auto fields = split_list(line, ' '); fields.size() > 4) points.emplace(fields[4]);
    }
    return points;
}

// A service named kafka or zoo gives every container variables such as
// KAFKA_PORT=tcp://10.0.0.1:9092 and ZOO_SERVICE_HOST, which would pass for settings.
Variables without_services(Variables variables) {
    const Pattern of_service =
        *Pattern::compile(".*_(SERVICE_HOST|SERVICE_PORT(_.*)?|PORT_[0-9]+_(TCP|UDP)(_.*)?)");
    std::erase_if(variables, [&](const auto& variable) {
        const auto& [name, value] = variable;
        return of_service.matches(name) ||
               (name.ends_with("_PORT") && value.find("://") != value.npos);
    });
    return variables;
}

}  // namespace

Environment::Environment(Variables variables)
    : all_(without_services(std::move(variables))), left_(all_) {}

std::string Environment::take(std::initializer_list<std::string_view> names) {
    std::string first;
    for (const std::string_view name : names) {
        const auto taken = left_.extract(std::string(name));
        if (taken && first.empty()) first = taken.mapped();
    }
    return first;
}

Expected<std::string, InputError> Environment::take_output(
    std::initializer_list<std::string_view> names, Words* notes) {
    const std::string command = take(names);
    if (command.empty()) return command;
    const auto failure = [&](const std::string& why) {
        return Unexpected{InputError{std::string(*names.begin()),
                                     "the command has failed: " + why,
                                     {},
                                     "set the value itself"}};
    };
    auto shell = os::spawn({.program = "bash", .arguments = {"-c", command}, .has_pipes = true});
    if (!shell) return failure(shell.error().text());
    shell->input.close();
    std::string output;
    while (output.size() < value_bytes_max) {
        const auto more = os::read_some(shell->output.get(), value_bytes_max);
        if (!more || more->empty()) break;
        output += as_text(more->view());
    }
    shell->output.close();
    const auto status = shell->child.wait();
    if (!status || !status->is_success())
        return failure(status ? status->text() : status.error().text());
    // A pipeline succeeds even if its first program is missing.
    if (trim(output).empty() && notes == nullptr) return failure("it has printed nothing");
    if (trim(output).empty())
        notes->push_back(
            fmt::format("{} has no effect, because it has printed nothing", *names.begin()));
    return std::string(trim(output));
}

Expected<std::string, InputError> Environment::take_secret(std::string_view name) {
    const std::string value = take({name});
    const std::string path = take({fmt::format("{}_FILE", name)});
    if (path.empty()) return value;
    // An empty result would stand for the default password, which everybody knows.
    std::string secret = TRY(read_secret(path));
    if (!secret.empty()) return secret;
    return Unexpected{
        InputError{path, "the file is empty", fmt::format("the value of {}", name), {}}};
}

Variables Environment::take_all(std::string_view prefix) {
    Variables taken;
    for (auto one = left_.lower_bound(std::string(prefix));
         one != left_.end() && one->first.starts_with(prefix);)
        taken.insert(left_.extract(one++));
    return taken;
}

bool Environment::has(std::string_view name) const {
    const auto found = all_.find(std::string(name));
    return found != all_.end() && !found->second.empty();
}

bool Environment::has_secret(std::string_view name) const {
    return has(name) || has(fmt::format("{}_FILE", name));
}

bool Environment::has_prefix(std::string_view prefix) const {
    const auto first = all_.lower_bound(std::string(prefix));
    return first != all_.end() && first->first.starts_with(prefix);
}

bool is_yes(std::string_view value) {
    const std::string word = in_lower_case(trim(value));
    return word == "yes" || word == "true" || word == "1";
}

Words items_of(std::string list) {
    std::ranges::replace_if(list, [](char c) { return c == ';' || c == ' ' || c == '\n'; }, ',');
    const std::vector<std::string_view> items = split_list(list, ',');
    return {items.begin(), items.end()};
}

std::string directory_on_volume(const Words& candidates, const std::string& mark) {
    std::set<std::string> points = mount_points();
    const auto is_on_volume = [&](const std::string& directory) {
        return std::ranges::any_of(points, [&](const std::string& point) {
            return point != "/tmp" && (directory + '/').starts_with(point + '/');
        });
    };
    for (const std::string& directory : candidates) {
        if (is_on_volume(directory) && os::path_exists(fmt::format("{}/{}", directory, mark)))
            return directory;
    }
    const auto first = std::find_if(candidates.begin(), candidates.end() - 1, is_on_volume);
    // The image declares this volume, so it may be one that vanishes with the container.
    points.erase("/var/lib/kafka");
    const auto on_users_volume = std::ranges::find_if(candidates, is_on_volume);
    return on_users_volume == candidates.end() ? *first : *on_users_volume;
}

Expected<std::string, InputError> read_secret(const std::string& path) {
    const auto bytes = os::read_file(path, value_bytes_max);
    if (!bytes)
        return Unexpected{unreadable(bytes.error(), "a file that the container's user can read")};
    std::string text(as_text(bytes->view()));
    text.erase(text.find_last_not_of("\r\n") + 1);
    return text;
}

Expected<void, InputError> add_mounted_file(const std::string& path, Plan& plan) {
    if (!os::path_exists(path)) return {};
    const std::string text = TRY(read_secret(path));
    plan.settings.merge(TRY(broker::parse_properties(text, path)));
    return {};
}

std::map<std::string, std::string> listeners_in(const Plan& plan, const std::string& key) {
    std::map<std::string, std::string> listeners;
    const auto found = plan.settings.find(key);
    if (found == plan.settings.end()) return listeners;
    for (const std::string_view text : split_list(found->second, ',')) {
        const std::size_t scheme = text.find("://");
        if (scheme != text.npos)
            listeners.emplace(broker::normal_name(text.substr(0, scheme)), text.substr(scheme + 3));
    }
    return listeners;
}

bool is_of_bitnami(const Environment& environment) {
    return environment.has_prefix("KAFKA_CFG_") || environment.has("KAFKA_ENABLE_KRAFT") ||
           environment.has("KAFKA_KRAFT_CLUSTER_ID") || environment.has("KAFKA_CLIENT_USERS");
}

}  // namespace glasslog::cli::container
