#include "core/zookeeper/server/config.hpp"

#include "core/base/text/parse.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace glasslog::zookeeper {
namespace {

// Keys that are read here or by the command, or that only tune what this server does not have. A
// key that ends in a dot stands for all that begin with it.
constexpr std::string_view known_keys =
    "4lw.commands.whitelist DigestAuthenticationProvider. admin.serverPort admin.enableServer "
    "authProvider. autopurge. clientPort clientPortAddress clientPortListenBacklog cnxTimeout "
    "dataDir dynamicConfigFile electionAlg enforceQuota extendedTypesEnabled forceSync "
    "globalOutstandingLimit initLimit java. jaasLoginRenew jute.maxbuffer leaderServes "
    "localSessionsEnabled localSessionsUpgradingEnabled log. log4j. root.logger maxClientCnxns "
    "maxCnxns maxSessionTimeout maxTreeBytes minSessionTimeout peerType preAllocSize "
    "quorumListenOnAllIPs readonlymode.enabled reconfigEnabled requireClientAuthScheme sasl. "
    "secureClientPort secureClientPortAddress server. serverCnxnFactory "
    "sessionRequireClientSASLAuth skipACL snapCount snapSizeLimitInKb ssl. standaloneEnabled "
    "sslQuorum portUnification client.portUnification quorum.auth. enforce.auth. fips-mode "
    "audit.enable superUser syncLimit tickTime znode.container.checkIntervalMs";

// A request is one record of the log, and must reach the followers within their timeout.
constexpr std::size_t frame_bytes_most = 32 << 20;

bool is_known_key(std::string_view key) {
    return std::ranges::any_of(split_list(known_keys, ' '), [&](std::string_view known) {
        return known.ends_with('.') ? key.starts_with(known) : key == known;
    });
}

// Reads typed values, and keeps the first error.
class Settings {
public:
    Settings(const Properties& properties, std::string where)
        : properties_(properties), where_(std::move(where)) {}

    void reject(std::string what, std::string expected, std::string hint = "") {
        if (!error) error = {where_, std::move(what), std::move(expected), std::move(hint)};
    }

    std::string text(const std::string& key, const std::string& otherwise = "") const {
        const auto found = properties_.find(key);
        return found == properties_.end() ? otherwise : std::string(trim(found->second));
    }

    // -1 means the default, as in ZooKeeper. Java's system properties may be hexadecimal.
    template <typename Number>
    void read(const std::string& key, Number& value, std::pair<std::int64_t, std::int64_t> range) {
        const std::string given = text(key, "-1");
        if (given == "-1") return;
        const bool is_hex = given.starts_with("0x");
        const char* const end = given.data() + given.size();
        std::int64_t number = 0;
        const auto parsed =
            std::from_chars(given.data() + (is_hex ? 2 : 0), end, number, is_hex ? 16 : 10);
        if (parsed.ec == std::errc() && parsed.ptr == end && number >= range.first &&
            number <= range.second) {
            value = static_cast<Number>(number);
            return;
        }
        reject(fmt::format("{}={} is not valid", key, given),
               fmt::format("a number from {} to {}", range.first, range.second));
    }

    Duration milliseconds(const std::string& key,
                          Duration otherwise,
                          std::int64_t most = INT32_MAX) {
        std::int64_t value = otherwise.milliseconds();
        read(key, value, {10, most});
        return Duration::milliseconds(value);
    }

    bool flag(const std::string& key) {
        std::string given = text(key, "false");
        for (char& c : given)
            c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
        if (given != "true" && given != "yes" && given != "false" && given != "no")
            reject(fmt::format("{}={} is not valid", key, text(key)), "true or false");
        return given == "true" || given == "yes";
    }

    std::optional<runtime::Endpoint> endpoint(const std::string& port_key) {
        if (text(port_key, "-1") == "-1") return std::nullopt;
        runtime::Endpoint result{text(port_key + "Address", "0.0.0.0")};
        read(port_key, result.port, {0, UINT16_MAX});
        return result;
    }

    std::optional<InputError> error;

private:
    const Properties& properties_;
    std::string where_;
};

void read_member(Settings& settings, MemberOptions& member) {
    member.tick = settings.milliseconds("tickTime", member.tick, INT32_MAX / 20);
    member.session_timeout_min = settings.milliseconds("minSessionTimeout", member.tick * 2);
    member.session_timeout_max = settings.milliseconds("maxSessionTimeout", member.tick * 20);
    if (member.session_timeout_min > member.session_timeout_max) {
        settings.reject("minSessionTimeout is above maxSessionTimeout",
                        "",
                        "set both; their defaults are 2 and 20 times tickTime");
    }
    member.unused_check_interval =
        settings.milliseconds("znode.container.checkIntervalMs", member.unused_check_interval);
    settings.read("globalOutstandingLimit", member.unanswered_count_max, {1, 1'000'000});
    settings.read("maxTreeBytes", member.policy.bytes_max, {1 << 20, 900 << 20});
    member.policy.allows_ttl = settings.flag("extendedTypesEnabled");
    member.policy.allows_reconfig = settings.flag("reconfigEnabled");
    member.policy.enforces_quota = settings.flag("enforceQuota");
    member.policy.skips_acl = settings.flag("skipACL");
    member.authentication.super_digest = settings.text("DigestAuthenticationProvider.superDigest");
    member.authentication.super_user = settings.text("superUser");
    member.authentication.requires_sasl = settings.flag("sessionRequireClientSASLAuth");
}

void read_limits(Settings& settings, Config& config) {
    settings.read("initLimit", config.init_limit, {1, 1'000'000});
    settings.read("syncLimit", config.sync_limit, {1, 10'000});
    settings.read("jute.maxbuffer", config.frame_bytes_max, {1024, INT32_MAX});
    config.frame_bytes_max = std::min(config.frame_bytes_max, frame_bytes_most);
    settings.read("maxClientCnxns", config.host_connection_count_max, {0, INT32_MAX});
    std::size_t count = 0;
    settings.read("maxCnxns", count, {0, INT32_MAX});
    if (count > 0) config.connection_count_max = count;
    settings.read("snapCount", config.snapshot_after_count, {2, INT32_MAX});
    std::int64_t kibibytes = 0;
    settings.read("snapSizeLimitInKb", kibibytes, {0, INT32_MAX});
    if (kibibytes > 0) config.snapshot_after_bytes = kibibytes * 1024;
}

void read_servers(Settings& settings, Config& config, std::optional<NodeId> my_id) {
    for (const auto& [key, value] : config.properties) {
        if (key.starts_with("group.") || key.starts_with("weight.")) {
            settings.reject(fmt::format("{}: hierarchical quorums are not supported", key),
                            "",
                            "remove the keys group.N and weight.N");
        }
        if (!key.starts_with("server.")) continue;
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
    config.directory = settings.text("dataDir");
    if (config.directory.empty())
        settings.reject("dataDir is not set", "", "add a line such as dataDir=/var/lib/zookeeper");
    read_member(settings, config.member);
    read_limits(settings, config);
    config.client_endpoint = settings.endpoint("clientPort");
    config.secure_endpoint = settings.endpoint("secureClientPort");
    config.listens_on_all_addresses = settings.flag("quorumListenOnAllIPs");
    config.has_read_only_mode = settings.flag("readonlymode.enabled");
    if (config.has_read_only_mode) config.words.emplace("isro");
    const std::string words = settings.text("4lw.commands.whitelist");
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
        if (key == "dataLogDir") {
            warnings.push_back("dataLogDir is ignored: the log is in dataDir, with the snapshots");
        } else if (key == "forceSync" && trim(value) == "no") {
            warnings.push_back("forceSync=no is ignored: every write is synced before its reply");
        } else if (key == "jute.maxbuffer") {
            std::size_t wanted = 0;
            Settings(config.properties, "").read(key, wanted, {0, INT32_MAX});
            if (wanted > frame_bytes_most)
                warnings.push_back("jute.maxbuffer is lowered to 32 MiB, the limit for a request");
        } else if (!is_known_key(key)) {
            warnings.push_back(fmt::format("unknown setting '{}' is ignored", key));
        }
    }
    return warnings;
}

}  // namespace glasslog::zookeeper
