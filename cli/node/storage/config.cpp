#include "cli/node/storage/config.hpp"

#include "cli/common/state_directory.hpp"
#include "core/base/text/parse.hpp"
#include "core/broker/config/values.hpp"
#include "core/config/settings/node.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::cli {
namespace {

constexpr protocol::VotersRecord::VersionFeature kraft_versions{0, 1};

InputError no_controller(std::string_view text, const std::string& what) {
    return {"--initial-controllers",
            fmt::format("'{}': {}", text, what),
            "ID@HOST:PORT:DIRECTORY-ID, separated by commas",
            "for example 1@127.0.0.1:9093:JEXY6aqzQY-32P5TStzaFg; `glasslog storage random-uuid` "
            "makes a directory id"};
}

Expected<protocol::VotersRecord::Voter, InputError> parse_controller(std::string_view text,
                                                                     const std::string& listener) {
    const std::size_t at = text.find('@');
    const std::size_t last = text.rfind(':');
    if (at == std::string_view::npos) return Unexpected{no_controller(text, "no @ after the id")};
    if (last == std::string_view::npos || last < at) {
        return Unexpected{no_controller(text, "port and directory id are missing")};
    }
    const auto id = parse_number<std::int32_t>(text.substr(0, at));
    if (!id || *id < 0) return Unexpected{no_controller(text, "the id is not a number")};
    const std::string_view address = text.substr(at + 1, last - at - 1);
    const std::size_t colon = address.rfind(':');
    if (colon == std::string_view::npos || colon == 0) {
        return Unexpected{no_controller(text, "host, port or directory id is missing")};
    }
    const auto port = parse_number<std::uint16_t>(address.substr(colon + 1));
    if (!port || *port == 0) {
        return Unexpected{no_controller(text, "the port is not a number from 1 to 65535")};
    }
    const auto directory = Uuid::parse(text.substr(last + 1));
    if (!directory || directory->is_zero()) {
        return Unexpected{no_controller(text, "the directory id is not valid")};
    }
    std::string_view host = address.substr(0, colon);
    if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
    if (broker::is_wildcard_host(host))
        return Unexpected{no_controller(text, "nobody can connect to this host")};
    return protocol::VotersRecord::Voter{NodeId(*id),
                                         *directory,
                                         {{listener, std::string(host), *port}},
                                         kraft_versions};
}

}  // namespace

std::vector<std::string> StorageConfig::directories() const {
    std::vector<std::string> all{metadata};
    all.insert(all.end(), data.begin(), data.end());
    return all;
}

Expected<StorageConfig, InputError> storage_config_from(const broker::Properties& properties,
                                                        const std::string& where) {
    if (!properties.contains(settings::log_dirs.key) &&
        !properties.contains(settings::log_dir.key)) {
        return Unexpected{InputError{where,
                                     "log.dirs is missing",
                                     "log.dirs=DIRECTORY; separate several by commas",
                                     {}}};
    }
    broker::Properties expanded = properties;
    TRY(expand_state_home(expanded));
    const broker::Config node = TRY(broker::config_from(std::move(expanded), where, "localhost"));
    StorageConfig config{.node = node.node_id,
                         .is_controller = node.roles.is_controller,
                         .data = node.further_log_directories,
                         .metadata = node.log_directory,
                         .has_configured_voters = !node.quorum.voters.empty(),
                         .controller_listener = node.quorum.listener_name};
    for (const auto& [bind, advertised] : node.quorum.listeners) {
        if (bind.name == config.controller_listener)
            config.controller_endpoint = {bind.name, advertised.host, advertised.port};
    }
    return config;
}

Expected<protocol::VotersRecord, InputError> parse_initial_controllers(
    std::string_view text, const std::string& listener) {
    protocol::VotersRecord voters;
    for (const std::string_view part : split_list(text, ',')) {
        auto voter = TRY(parse_controller(part, listener));
        const bool is_there = std::ranges::count(voters.voters,
                                                 voter.voter_id,
                                                 &protocol::VotersRecord::Voter::voter_id);
        if (is_there) return Unexpected{no_controller(part, "duplicate id")};
        voters.voters.push_back(std::move(voter));
    }
    if (voters.voters.empty()) return Unexpected{no_controller(text, "no controller")};
    std::ranges::sort(voters.voters, {}, &protocol::VotersRecord::Voter::voter_id);
    return voters;
}

Expected<metadata::FeatureLevels, InputError> parse_features(
    const std::vector<std::string>& features) {
    metadata::FeatureLevels levels;
    for (const std::string& text : features) {
        const std::size_t sign = std::min(text.find('='), text.size());
        const auto level = parse_number<std::int16_t>(
            std::string_view(text).substr(std::min(sign + 1, text.size())));
        const bool is_new = level && levels.emplace(text.substr(0, sign), *level).second;
        if (!is_new) {
            return Unexpected{InputError{
                "--feature",
                fmt::format("'{}' {}", text, level ? "is given twice" : "has no valid level"),
                "NAME=LEVEL",
                "for example transaction.version=2"}};
        }
    }
    return levels;
}

}  // namespace glasslog::cli
