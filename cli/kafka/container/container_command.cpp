// glasslog container: the first process of a container. It translates the variables of Kafka's
// images, formats the directories, and becomes the server.

#include "cli/common/messages.hpp"
#include "cli/kafka/container/environment.hpp"
#include "cli/node/broker/node_flags.hpp"
#include "cli/node/storage/config.hpp"
#include "cli/node/verify/read_directory.hpp"
#include "core/base/encoding/base64.hpp"
#include "core/broker/config/security.hpp"
#include "core/client/admin/access.hpp"
#include "core/config/modes.hpp"
#include "core/config/settings/zookeeper_mode.hpp"
#include "core/metadata/access/scram.hpp"
#include "core/os/disk/locks.hpp"
#include "core/os/os_random.hpp"
#include "core/os/process.hpp"
#include "core/os/settings/java_options.hpp"
#include "core/storage/checkpoints.hpp"
#include "core/zookeeper/keys.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <memory>

namespace glasslog::cli::container {
namespace {

// The default of Apache's image, so that a volume which it has formatted belongs to the same
// cluster.
constexpr const char* default_cluster_id = "5L6g3nShT-eMCtK--X86sw";

// The start script of wurstmeister/kafka waits as long for its broker.
constexpr const char* first_topic_timeout_ms = "600000";

struct ContainerFlags {
    std::string role;
    bool prints = false;
};

bool is_for_zookeeper(const Environment& environment) {
    if (os::environment("COMPONENT") == "zookeeper") return true;
    const bool has_own = environment.has("ZOOKEEPER_CLIENT_PORT") ||
                         environment.has_prefix("ZOO_") || environment.has("ALLOW_ANONYMOUS_LOGIN");
    return has_own && !environment.has_prefix("KAFKA_CFG_") &&
           !environment.has("KAFKA_ZOOKEEPER_CONNECT") && !environment.has("KAFKA_PROCESS_ROLES");
}

std::string properties_text(const broker::Properties& settings) {
    std::string text;
    for (const auto& [key, value] : settings) {
        text += key + '=';
        for (const char c : value)
            text += c == '\\' ? "\\\\" : c == '\n' ? "\\n" : c == '\r' ? "\\r" : std::string(1, c);
        text += '\n';
    }
    return text;
}

// The option --add-scram cannot take a password with a comma or in quotes, but it takes its hash.
std::string salted_credential(const runtime::Credentials& user) {
    os::OsRandom random;
    const auto salted = client::salt_password(user, metadata::scram_iterations_min, random);
    return fmt::format("{}=[name={},salt={},saltedpassword={}]",
                       user.mechanism,
                       user.user,
                       encode_base64(salted.salt.view()),
                       encode_base64(salted.salted_password.view()));
}

// The node would name its temporary file in an error. A variable is to blame if it has the same
// error by itself.
Expected<void, InputError> check_settings(const Plan& plan) {
    const auto whole = config_of(plan.settings, "the settings");
    if (whole) return {};
    for (const auto& [key, variable] : plan.sources) {
        if (!plan.settings.contains(key)) continue;
        const auto alone = broker::config_from({{key, plan.settings.at(key)}}, variable);
        if (!alone && alone.error().what == whole.error().what) return Unexpected{alone.error()};
    }
    return Unexpected{whole.error()};
}

// Another container may have the same volume. Prints the error if so.
bool is_any_locked(const std::vector<std::string>& directories) {
    return std::ranges::any_of(directories, [](const std::string& directory) {
        const auto unlocked = os::check_unlocked(directory);
        if (!unlocked) fmt::print(stderr, "glasslog container: {}\n", unlocked.error().text());
        return !unlocked;
    });
}

// Runs the commands of a plan.
class Launch {
public:
    Launch(Plan plan, std::string folder, RunCommand run)
        : plan_(std::move(plan)), folder_(std::move(folder)), run_(run) {}

    ExitCode zookeeper() {
        const std::string directory = plan_.settings[zookeeper::keys::data_dir.key];
        if (is_any_locked({directory, directory + "/glasslog"})) return ExitCode::failed;
        if (const auto written = write_files("zoo.cfg"); !written)
            return complain("container", written.error().text());
        return run_({"zookeeper", file_});
    }

    ExitCode node() {
        if (const auto valid = check_settings(plan_); !valid)
            return complain("container", valid.error());
        if (const auto storage = storage_config_from(plan_.settings, "the settings");
            storage && is_any_locked(storage->directories()))
            return ExitCode::failed;
        if (const auto written = write_files("server.properties"); !written)
            return complain("container", written.error().text());
        const bool has_zookeeper = config::mode_of(plan_.settings) == config::Mode::zookeeper;
        if (const ExitCode code = has_zookeeper ? store_users() : format(); code != ExitCode::done)
            return code;
        if (!plan_.topics.empty()) {
            std::fflush(stdout);
            std::signal(SIGCHLD, SIG_IGN);  // Nobody waits for the child.
            const auto creator = os::fork_worker(
                [this](int /*output*/) { return static_cast<int>(create_topics()); });
            if (!creator) return complain("container", creator.error().text());
        }
        return run_({"broker", file_, "--kafka-format"});
    }

private:
    Expected<void, IoError> write_files(const std::string& name) {
        plan_.files[name] = properties_text(plan_.settings);
        const std::filesystem::path folder(folder_);
        file_ = folder / name;
        for (const auto& [path, content] : plan_.files) {
            TRY(os::make_directories((folder / path).parent_path()));
            TRY(os::replace_file(folder / path, as_bytes(content)));
        }
        ::setenv(container_mark, "1", 1);
        if (plan_.jaas_file.empty()) return {};
        const std::string options = fmt::format("-D{}={} {}",
                                                os::jaas_file_property,
                                                (folder / plan_.jaas_file).string(),
                                                os::environment("KAFKA_OPTS"));
        ::setenv("KAFKA_OPTS", options.c_str(), 1);
        return {};
    }

    // Returns an empty text if no directory is formatted.
    std::string stored_cluster_id() const {
        const auto storage = storage_config_from(plan_.settings, file_);
        if (!storage) return {};
        for (const std::string& directory : storage->directories()) {
            const auto text = read_meta_text(directory);
            if (!text) continue;
            if (const auto meta = storage::decode_meta_properties(text->view()))
                return meta->cluster_id;
        }
        return {};
    }

    ExitCode format() const {
        const std::string stored_id = stored_cluster_id();
        std::string id = plan_.cluster_id.empty() ? stored_id : plan_.cluster_id;
        if (id.empty()) id = default_cluster_id;
        if (!stored_id.empty() && stored_id != id) {
            fmt::print(stderr,
                       "glasslog container: the volume belongs to cluster {0}, not to {1}; set "
                       "CLUSTER_ID={0}, or empty the volume if this node has never been a part of "
                       "that cluster\n",
                       stored_id,
                       id);
            return ExitCode::failed;
        }
        if (!stored_id.empty() && !plan_.scram_users.empty())
            std::fputs(
                "glasslog container: SCRAM keeps the users and passwords of the first start; "
                "change them with: glasslog user\n",
                stderr);
        Words
            line{"storage", "format", "--ignore-formatted", "--config", file_, "--cluster-id", id};
        line.insert(line.end(), plan_.format_options.begin(), plan_.format_options.end());
        for (const runtime::Credentials& user : plan_.scram_users)
            line.insert(line.end(), {"--add-scram", salted_credential(user)});
        const ExitCode code = run_(line);
        std::fflush(stdout);
        return code;
    }

    ExitCode store_users() const {
        for (const runtime::Credentials& user : plan_.scram_users) {
            const ExitCode code = run_({"user",
                                        "add",
                                        user.user,
                                        "--mechanism",
                                        user.mechanism,
                                        "--password",
                                        user.password.reveal(),
                                        "--zookeeper",
                                        plan_.settings.at(settings::zookeeper_connect.key),
                                        "--request-timeout",
                                        "60000"});
            if (code != ExitCode::done) return code;
        }
        return ExitCode::done;
    }

    // Returns the address of a listener without TLS and SASL, or an empty text.
    std::string open_address() const {
        const auto config = broker::config_from(plan_.settings, file_);
        if (!config) return {};
        for (const broker::ListenerAddress& listener : config->listeners) {
            runtime::Endpoint endpoint = listener.bind.endpoint;
            if (endpoint.host.empty() || endpoint.host == "0.0.0.0") endpoint.host = "127.0.0.1";
            if (broker::protocol_of(*config, listener.bind.name) ==
                broker::SecurityProtocol::plaintext)
                return endpoint.text();
        }
        return {};
    }

    // A topic with several replicas must wait for other brokers, which may never come. It must not
    // hold up smaller ones, or a client would create them with the default settings.
    ExitCode create_topics() const {
        const std::string address = open_address();
        if (address.empty())
            return complain(
                "container",
                "KAFKA_CREATE_TOPICS has no effect, because every listener needs TLS or SASL");
        const auto run_at_broker = [&](Words line) {
            line.insert(
                line.end(),
                {"--bootstrap-server", address, "--request-timeout", first_topic_timeout_ms});
            run_(line);
        };
        std::vector<FirstTopic> topics = plan_.topics;
        std::ranges::stable_sort(topics, {}, &FirstTopic::replica_count);
        for (const FirstTopic& topic : topics) {
            const std::string count = std::to_string(topic.replica_count);
            if (topic.replica_count > 1)
                fmt::print(stderr,
                           "KAFKA_CREATE_TOPICS: {} waits for {} brokers\n",
                           topic.name,
                           count);
            run_at_broker({"cluster", "--wait-for", count});
            Words line{"topic",
                       "create",
                       topic.name,
                       "--if-not-exists",
                       "--partitions",
                       topic.partition_count,
                       "--replication-factor",
                       count};
            for (const std::string& setting : topic.settings)
                line.insert(line.end(), {"--config", setting});
            run_at_broker(std::move(line));
            std::fflush(stdout);
        }
        return ExitCode::done;
    }

    Plan plan_;
    std::string folder_;  // only this user can read it
    std::string file_;
    RunCommand run_;
};

ExitCode run_container(const ContainerFlags& flags, RunCommand run) {
    const Environment environment(all_variables());
    const bool is_zookeeper =
        flags.role.empty() ? is_for_zookeeper(environment) : flags.role == "zookeeper";
    auto plan = is_zookeeper ? plan_zookeeper(environment) : plan_node(environment);
    if (!plan) return complain("container", plan.error());
    for (const std::string& note : plan->notes)
        fmt::print(stderr, "glasslog container: {}\n", note);
    if (flags.prints) {
        fmt::print("{}", properties_text(plan->settings));
        return ExitCode::done;
    }
    const auto folder = os::make_temporary_directory("glasslog-container");
    if (!folder)
        return complain("container",
                        folder.error().text() + "; mount a writable /tmp, or set TMPDIR");
    Launch launch(std::move(*plan), *folder, run);
    const ExitCode code = is_zookeeper ? launch.zookeeper() : launch.node();
    ignore(os::remove_tree(*folder), "it has only copies of variables");
    if (code == ExitCode::unusable)
        fmt::print(stderr,
                   "  see the settings that the variables give with: glasslog container --print\n");
    return code;
}

}  // namespace
}  // namespace glasslog::cli::container

namespace glasslog::cli {

void add_container_command(CLI::App& app, Action& action, RunCommand run) {
    CLI::App* command =
        app.add_subcommand("container", "Run a server from the variables of Kafka's images");
    auto flags = std::make_shared<container::ContainerFlags>();
    command
        ->add_option("role", flags->role, "kafka or zookeeper (default: chosen by the variables)")
        ->check(CLI::IsMember({"kafka", "zookeeper"}));
    command->add_flag("--print",
                      flags->prints,
                      "Print the settings, with their passwords, and exit");
    command->footer(
        "It reads the variables of the images of Apache, Confluent, Bitnami and wurstmeister,\n"
        "and formats an empty data directory. See docs/how-to/replace-the-image.md.\n"
        "Examples:\n"
        "  KAFKA_LOG_DIRS=data KAFKA_NUM_PARTITIONS=3 glasslog container\n"
        "  KAFKA_CFG_ZOOKEEPER_CONNECT=localhost:2181 glasslog container --print");
    command->callback([flags, run, &action] {
        action = [flags, run] { return container::run_container(*flags, run); };
    });
}

}  // namespace glasslog::cli
