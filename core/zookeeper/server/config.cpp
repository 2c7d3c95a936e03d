#include "core/zookeeper/server/config.hpp"

#include "core/base/text/parse.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

namespace glasslog::zookeeper {
namespace {

// A request is one record of the log, and must reach the followers within their timeout.
constexpr std::size_t frame_bytes_most = 32 << 20;

// Reads the values of declared keys, and keeps the first error.
class Settings {
public:
    Settings(const Properties& properties, std::string where)
        : properties_(properties), where_(std::move(where)) {}

    void reject(std::string what, std::string expected, std::string hint = "") {
        if (!error) error = {where_, std::move(what), std::move(expected), std::move(hint)};
    }

    std::string read(const config::Setting<config::Text>& key) const {
        return text(key.key, key.default_value == nullptr ? "" : key.default_value);
    }

    std::int32_t read(const config::Setting<std::int32_t>& key) {
        return static_cast<std::int32_t>(number(key.key, key.bounds).value_or(key.default_value));
    }

    std::size_t read_size(const config::Setting<std::int32_t>& key) {
        return static_cast<std::size_t>(read(key));
    }

    Duration read(const config::Setting<Duration>& key) { return read(key, key.default_value); }

    // This is for a key whose default depends on another key.
    Duration read(const config::Setting<Duration>& key, Duration otherwise) {
        const auto given = number(key.key, key.bounds);
        return given ? Duration::milliseconds(*given) : otherwise;
    }

    bool read(const config::Setting<bool>& key) {
        std::string given = text(key.key, key.default_value ? "true" : "false");
        for (char& c : given)
            c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
        if (given != "true" && given != "yes" && given != "false" && given != "no")
            reject(fmt::format("{}={} is not valid", key.key, text(key.key, "")), "true or false");
        return given == "true" || given == "yes";
    }

    std::optional<runtime::Endpoint> endpoint(const config::Setting<config::Text>& address,
                                              const config::Setting<std::int32_t>& port) {
        const auto given = number(port.key, port.bounds);
        if (!given) return std::nullopt;
        return runtime::Endpoint{read(address), static_cast<std::uint16_t>(*given)};
    }

    std::optional<InputError> error;

private:
    std::string text(const char* key, const char* otherwise) const {
        const auto found = properties_.find(key);
        return found == properties_.end() ? otherwise : std::string(trim(found->second));
    }

    // -1 means the default, as in ZooKeeper. Java's system properties may be hexadecimal.
    std::optional<std::int64_t> number(const char* key, const config::Bounds& bounds) {
        const std::string given = text(key, "-1");
        if (given == "-1") return std::nullopt;
        const bool is_hex = given.starts_with("0x");
        const char* const end = given.data() + given.size();
        std::int64_t value = 0;
        const auto parsed =
            std::from_chars(given.data() + (is_hex ? 2 : 0), end, value, is_hex ? 16 : 10);
        const bool is_number = parsed.ec == std::errc() && parsed.ptr == end;
        if (is_number && value >= bounds.first && value <= bounds.last) return value;
        reject(fmt::format("{}={} is not valid", key, given),
               fmt::format("a number from {} to {}", bounds.first, bounds.last));
        return std::nullopt;
    }

    const Properties& properties_;
    std::string where_;
};

void read_member(Settings& settings, MemberOptions& member) {
    member.tick = settings.read(keys::tick_time);
    member.session_timeout_min =
        settings.read(keys::min_session_timeout, member.tick * keys::session_ticks_min);
    member.session_timeout_max =
        settings.read(keys::max_session_timeout, member.tick * keys::session_ticks_max);
    if (member.session_timeout_min > member.session_timeout_max) {
        settings.reject("minSessionTimeout is above maxSessionTimeout",
                        "",
                        "set both; their defaults are 2 and 20 times tickTime");
    }
    member.unused_check_interval = settings.read(keys::container_check_interval);
    member.unanswered_count_max = settings.read_size(keys::global_outstanding_limit);
    member.policy.bytes_max = settings.read(keys::max_tree_bytes);
    member.policy.allows_ttl = settings.read(keys::extended_types_enabled);
    member.policy.allows_reconfig = settings.read(keys::reconfig_enabled);
    member.policy.enforces_quota = settings.read(keys::enforce_quota);
    member.policy.skips_acl = settings.read(keys::skip_acl);
    member.authentication.super_digest = settings.read(keys::super_digest);
    member.authentication.super_user = settings.read(keys::super_user);
    member.authentication.requires_sasl = settings.read(keys::session_requires_sasl);
}

void read_limits(Settings& settings, Config& config) {
    config.init_limit = settings.read(keys::init_limit);
    config.sync_limit = settings.read(keys::sync_limit);
    config.frame_bytes_max = std::min(settings.read_size(keys::jute_max_buffer), frame_bytes_most);
    config.host_connection_count_max = settings.read_size(keys::max_client_connections);
    if (const std::size_t count = settings.read_size(keys::max_connections); count > 0)
        config.connection_count_max = count;
    config.snapshot_after_count = settings.read(keys::snap_count);
    if (const std::int64_t kibibytes = settings.read(keys::snap_size_limit); kibibytes > 0)
        config.snapshot_after_bytes = kibibytes * 1024;
}

void read_servers(Settings& settings, Config& config, std::optional<NodeId> my_id) {
    for (const auto& [key, value] : config.properties) {
        if (key.starts_with(keys::group.key) || key.starts_with(keys::weight.key)) {
            settings.reject(fmt::format("{}: hierarchical quorums are not supported", key),
                            "",
                            "remove the keys group.N and weight.N");
        }
        if (!key.starts_with(keys::server.key)) continue;
        const std::string line = fmt::format("{}={}", key, value);
        const auto servers = parse_servers(line, '\n');
        if (servers) config.servers.insert(servers->begin(), servers->end());
        if (!servers)
            settings.reject(line + " is not valid", "server.1=HOST:2888:3888[:observer][;2181]");
    }
    config.member.id = my_id.value_or(NodeId(1));
    if (config.servers.empty()) return;
    const auto own = config.servers.find(config.member.id);
    if (!my_id && config.servers.size() > 1) {
        return settings.reject(fmt::format("{}/myid is missing", config.directory),
                               "",
                               "write the N of this server's line server.N into that file");
    }
    if (own == config.servers.end()) {
        return settings.reject(
            fmt::format("myid is {0}, but server.{0} is missing", config.member.id),
            "",
            "add that line, or correct the file myid");
    }
    const auto is_observer = [](const auto& one) { return one.second.is_observer; };
    if (std::ranges::all_of(config.servers, is_observer) ||
        config.servers.size() > server_count_max)
        settings.reject("the list of servers is not valid",
                        "at least one participant, at most 255 servers");
    if (!config.client_endpoint && own->second.client_port != 0)
        config.client_endpoint = {own->second.client_host, own->second.client_port};
}

}  // namespace

raft::Timing Config::timing() const {
    raft::Timing result;
    result.fetch_timeout =
        std::clamp(member.tick * sync_limit, Duration::milliseconds(200), result.fetch_timeout);
    result.request_timeout = result.fetch_timeout;
    result.election_timeout = result.election_backoff_max = result.fetch_timeout / 2;
    result.fetch_wait_max = result.fetch_timeout / 4;
    return result;
}

Expected<Config, InputError> config_from(Properties properties,
                                         std::optional<NodeId> my_id,
                                         const std::string& where) {
    Config config{.properties = std::move(properties)};
    Settings settings(config.properties, where);
    config.directory = settings.read(keys::data_dir);
    if (config.directory.empty())
        settings.reject("dataDir is not set", "", "add a line such as dataDir=/var/lib/zookeeper");
    read_member(settings, config.member);
    read_limits(settings, config);
    config.client_endpoint = settings.endpoint(keys::client_port_address, keys::client_port);
    config.secure_endpoint =
        settings.endpoint(keys::secure_client_port_address, keys::secure_client_port);
    config.listens_on_all_addresses = settings.read(keys::quorum_listen_on_all_ips);
    config.has_read_only_mode = settings.read(keys::read_only_mode_enabled);
    if (config.has_read_only_mode) config.words.emplace("isro");
    const std::string words = settings.read(keys::four_letter_words);
    for (const std::string_view word : split_list(words, ','))
        config.words.emplace(word);
    read_servers(settings, config, my_id);
    if (!config.client_endpoint && !config.secure_endpoint)
        settings.reject("clientPort is not set", "", "add the line clientPort=2181");
    if (settings.error) return Unexpected{*settings.error};
    return config;
}

std::vector<std::string> config_warnings(const Config& config) {
    std::vector<std::string> warnings;
    for (const auto& [key, value] : config.properties) {
        if (key == keys::data_log_dir.key) {
            warnings.push_back("dataLogDir is ignored: the log is in dataDir, with the snapshots");
        } else if (key == keys::force_sync.key && trim(value) == "no") {
            warnings.push_back("forceSync=no is ignored: every write is synced before its reply");
        } else if (key == keys::jute_max_buffer.key) {
            if (Settings(config.properties, "").read_size(keys::jute_max_buffer) > frame_bytes_most)
                warnings.push_back("jute.maxbuffer is lowered to 32 MiB, the limit for a request");
        } else if (find_key(key) == nullptr) {
            warnings.push_back(fmt::format("unknown setting '{}' is ignored", key));
        }
    }
    return warnings;
}

}  // namespace glasslog::zookeeper
