// The settings of a ZooKeeper server, from the variables of the images confluentinc/cp-zookeeper,
// bitnami/zookeeper, wurstmeister/zookeeper and zookeeper.

#include "cli/kafka/container/environment.hpp"
#include "core/base/text/letter_case.hpp"
#include "core/base/text/parse.hpp"
#include "core/os/process.hpp"
#include "core/os/security/jaas.hpp"
#include "core/zookeeper/keys.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::cli::container {
namespace {

// Without these protections, the server would admit more than the file says.
constexpr const char* unsupported_protections[] = {
    "ZOO_TLS_CLIENT_ENABLE", "ZOO_TLS_QUORUM_ENABLE", "ZOO_ENABLE_QUORUM_AUTH"};

std::string letters_of(std::string_view name) {
    std::string letters = in_lower_case(name);
    std::erase_if(letters, [](char c) { return c == '_' || c == '.'; });
    return letters;
}

// Returns "maxClientCnxns" for MAX_CLIENT_CNXNS, or an empty text if no key with an effect has
// these letters.
std::string zoo_key_of(std::string_view name) {
    std::vector<zookeeper::Key> keys(zookeeper::restricted_keys().begin(),
                                     zookeeper::restricted_keys().end());
    for (const zookeeper::KeySection& section : zookeeper::key_sections())
        keys.insert(keys.end(), section.keys.begin(), section.keys.end());
    for (const zookeeper::Key& key : keys) {
        if (!key.is_prefix() && letters_of(key.name) == letters_of(name))
            return std::string(key.name);
    }
    return {};
}

// The official image has "server.1=host:2888:3888;2181", Bitnami's "host:2888:3888::1", and
// Confluent's only addresses. An entry without an id gets that of its place.
void add_ensemble(std::string list, Plan& plan) {
    std::ranges::replace(list, '\n', ' ');
    const bool has_keys = list.find('=') != list.npos;
    Words entries = items_of(list);
    if (has_keys) {
        const std::vector<std::string_view> lines = split_list(list, ' ');
        entries = {lines.begin(), lines.end()};
    }
    for (std::size_t at = 0; at < entries.size(); ++at) {
        const std::string& entry = entries[at];
        const std::size_t mark = has_keys ? entry.find('=') : entry.find("::");
        if (has_keys) {
            plan.settings[entry.substr(0, mark)] = entry.substr(mark + 1);
        } else {
            plan.settings["server." +
                          (mark == entry.npos ? std::to_string(at + 1) : entry.substr(mark + 2))] =
                entry.substr(0, mark);
        }
    }
}

Expected<void, InputError> add_zookeeper_users(Environment& environment, Plan& plan) {
    if (!is_yes(environment.take({"ZOO_ENABLE_AUTH"}))) return {};
    const Words users = items_of(environment.take({"ZOO_SERVER_USERS"}));
    const Words passwords = items_of(TRY(environment.take_secret("ZOO_SERVER_PASSWORDS")));
    if (users.size() != passwords.size())
        return Unexpected{InputError{"ZOO_SERVER_PASSWORDS",
                                     "it does not have one password for each user",
                                     {},
                                     {}}};
    os::LoginModule module{.name = "org.apache.zookeeper.server.auth.DigestLoginModule",
                           .options = {}};
    for (std::size_t at = 0; at < users.size(); ++at)
        module.options["user_" + users[at]] = passwords[at];
    plan.jaas_file = "jaas.conf";
    plan.files[plan.jaas_file] = fmt::format("Server {{ {} }};\n", module.text());
    plan.notes.emplace_back(
        "ZOO_ENABLE_AUTH lets users log in, but clients without a login are admitted too");
    return {};
}

}  // namespace

Expected<Plan, InputError> plan_zookeeper(Environment environment) {
    Plan plan;
    for (const char* file : {"/conf/zoo.cfg", "/opt/bitnami/zookeeper/conf/zoo.cfg"}) {
        TRY(add_mounted_file(file, plan));
    }
    for (const char* name : unsupported_protections) {
        if (is_yes(environment.take({name})))
            return Unexpected{InputError{name,
                                         "this protection is not supported",
                                         {},
                                         "remove the variable if you can do without it"}};
    }
    TRY(add_zookeeper_users(environment, plan));
    const std::string id = environment.take({"ZOOKEEPER_SERVER_ID", "ZOO_MY_ID", "ZOO_SERVER_ID"});
    const std::string servers = environment.take({"ZOOKEEPER_SERVERS", "ZOO_SERVERS"});
    add_ensemble(servers, plan);
    add_ensemble(environment.take({"ZOO_CFG_EXTRA"}), plan);
    const std::string port = environment.take({"ZOO_PORT_NUMBER", "ZOO_PORT"});
    if (!port.empty()) plan.settings["clientPort"] = port;
    environment.take({"KAFKA_OPTS", "KAFKA_HOME"});
    for (const auto& [name, value] : environment.take_all("KAFKA_"))
        plan.notes.push_back(name + " has no effect on ZooKeeper");
    for (const std::string_view prefix : {"ZOOKEEPER_", "ZOO_"}) {
        for (const auto& [name, value] : environment.take_all(prefix)) {
            const std::string key = zoo_key_of(std::string_view(name).substr(prefix.size()));
            if (key.empty()) plan.notes.push_back(name + " has no effect");
            if (!key.empty() && !value.empty()) plan.settings[key] = value;
        }
    }
    const bool has_ports = servers.find(';') != servers.npos && servers.find('=') != servers.npos;
    if (!has_ports && !plan.settings.contains("secureClientPort"))
        plan.settings.try_emplace("clientPort", "2181");
    plan.settings.try_emplace("tickTime", "2000");
    // ZooKeeper 3.4 answered all of these, and health checks from that time ask them.
    plan.settings.try_emplace("4lw.commands.whitelist", "srvr,ruok,stat,mntr,isro");
    plan.settings.try_emplace("quorumListenOnAllIPs", "true");
    plan.settings.try_emplace("dataDir",
                              directory_on_volume({"/bitnami/zookeeper/data",
                                                   "/data",
                                                   "/opt/zookeeper-3.4.13/data",
                                                   "/opt/zookeeper-3.4.6/data",
                                                   "/var/lib/zookeeper/data"},
                                                  "glasslog"));
    const std::string id_file = os::absolute_path(plan.settings["dataDir"]) + "/myid";
    if (!id.empty()) plan.files[id_file] = id;
    if (!servers.empty() && !os::path_exists(id_file)) plan.files.try_emplace(id_file, "1");
    return plan;
}

}  // namespace glasslog::cli::container
