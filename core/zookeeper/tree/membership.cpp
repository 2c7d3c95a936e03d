#include "core/zookeeper/tree/membership.hpp"

#include "core/base/text/parse.hpp"
#include "core/zookeeper/wire/path.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace glasslog::zookeeper {
namespace {

constexpr std::string_view server_prefix = "server.";
constexpr std::string_view version_prefix = "version=";

bool is_host(std::string_view host) {
    const auto is_allowed = [](char c) {
        return c > ' ' && c < 0x7f && std::string_view("[],;|").find(c) == std::string_view::npos;
    };
    return !host.empty() && host.size() < 256 && std::ranges::all_of(host, is_allowed);
}

std::string bracketed(const std::string& host) {
    return host.find(':') == std::string::npos ? host : fmt::format("[{}]", host);
}

// "2181", or "0.0.0.0:2181".
bool parse_client_address(std::string_view text, ServerAddress& address) {
    address.client_host = "0.0.0.0";
    if (text.find(':') != std::string_view::npos) {
        address.client_host = take_host(text);
        if (!text.starts_with(':')) return false;
        text.remove_prefix(1);
    }
    address.client_port = parse_port(text).value_or(0);
    return address.client_port != 0 && is_host(address.client_host);
}

// These lists are mistakes of the operator, and get ZooKeeper's error for that. Without a
// participant nobody could vote, and of two servers with one address only one could listen. This is
// a second line of defence: the leader also refuses a list without a live majority (judge_reconfig
// in server.cpp).
bool is_possible(const Servers& servers) {
    std::set<std::pair<std::string, std::uint16_t>> addresses;
    bool has_participant = false;
    for (const auto& [id, server] : servers) {
        if (!addresses.emplace(server.host, server.quorum_port).second) return false;
        has_participant = has_participant || !server.is_observer;
    }
    return has_participant && servers.size() <= server_count_max;
}

}  // namespace

std::optional<ServerAddress> parse_server_address(std::string_view text) {
    ServerAddress address;
    if (const std::size_t semicolon = text.find(';'); semicolon != std::string_view::npos) {
        if (!parse_client_address(trim(text.substr(semicolon + 1)), address)) return std::nullopt;
        text = text.substr(0, semicolon);
    }
    address.host = take_host(text);
    const std::vector<std::string_view> parts = split_list(text, ':');
    if (!is_host(address.host) || parts.size() < 2 || parts.size() > 3) return std::nullopt;
    address.quorum_port = parse_port(parts[0]).value_or(0);
    address.election_port = parse_port(parts[1]).value_or(0);
    if (address.quorum_port == 0 || address.election_port == 0) return std::nullopt;
    const std::string_view role = parts.size() == 3 ? parts[2] : "participant";
    address.is_observer = role == "observer";
    if (!address.is_observer && role != "participant") return std::nullopt;
    return address;
}

std::optional<Servers> parse_servers(std::string_view text, char separator) {
    Servers servers;
    for (std::string_view entry : split_list(text, separator)) {
        if (entry.starts_with(version_prefix)) continue;
        const std::size_t equals = entry.find('=');
        if (!entry.starts_with(server_prefix) || equals == entry.npos) return std::nullopt;
        const auto id = parse_digits<std::int32_t>(
            trim(entry.substr(server_prefix.size(), equals - server_prefix.size())));
        auto address = parse_server_address(trim(entry.substr(equals + 1)));
        if (!id || !address) return std::nullopt;
        servers[NodeId(*id)] = std::move(*address);
    }
    return servers;
}

std::string config_text(const Servers& servers, Zxid version) {
    std::string text;
    if (servers.empty()) return text;
    for (const auto& [id, server] : servers) {
        text += fmt::format("{}{}={}:{}:{}:{}",
                            server_prefix,
                            id,
                            bracketed(server.host),
                            server.quorum_port,
                            server.election_port,
                            server.is_observer ? "observer" : "participant");
        if (server.client_port != 0)
            text += fmt::format(";{}:{}", bracketed(server.client_host), server.client_port);
        text += '\n';
    }
    return fmt::format("{}{}{:x}", text, version_prefix, version.value());
}

Zxid config_version(std::string_view text) {
    const std::size_t at = text.rfind(version_prefix);
    std::int64_t version = 0;
    if (at == std::string_view::npos) return Zxid(version);
    std::from_chars(text.data() + at + version_prefix.size(),
                    text.data() + text.size(),
                    version,
                    16);
    return Zxid(version);
}

Expected<Servers, Error> reconfigured(std::string_view config, const Request& request) {
    const Unexpected invalid{Error::bad_arguments};
    // Two operators read the same list of servers. One adds server 4, and the other then sends a
    // whole new list, made from the old one, which would remove server 4 again. The version is the
    // zxid of the last change, so the second request fails if it names the version that it has
    // read. The test `ReconfigNeedsTheSuperUserTheCurrentVersionAndAParticipant` checks it.
    if (request.zxid != Zxid(-1) && request.zxid != config_version(config))
        return Unexpected{Error::bad_version};
    const std::string joining = request.texts.at(0).value_or("");
    const std::string leaving = request.texts.at(1).value_or("");
    const std::string all = request.texts.at(2).value_or("");
    auto servers = all.empty() ? parse_servers(config, '\n') : parse_servers(all, ',');
    const auto joiners = parse_servers(joining, ',');
    if (!servers || !joiners) return invalid;
    for (const std::string_view leaver : split_list(leaving, ',')) {
        const auto id = parse_digits<std::int32_t>(leaver);
        if (!id) return invalid;
        servers->erase(NodeId(*id));
    }
    for (const auto& [id, address] : *joiners)
        (*servers)[id] = address;
    if (!is_possible(*servers)) return invalid;
    return std::move(*servers);
}

}  // namespace glasslog::zookeeper
