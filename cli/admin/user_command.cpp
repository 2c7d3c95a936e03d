// glasslog user: adds, lists and removes the users of SCRAM.

#include "cli/admin/zk/kafka_znodes.hpp"
#include "cli/common/commands.hpp"
#include "cli/common/json.hpp"
#include "cli/common/kafka_format.hpp"
#include "cli/common/session.hpp"
#include "core/client/admin/access.hpp"
#include "core/metadata/access/scram.hpp"
#include "core/os/machine.hpp"
#include "core/os/process.hpp"

#include <fmt/format.h>

namespace glasslog::cli {
namespace {

struct UserFlags {
    ClientFlags client;
    std::string name;
    std::string mechanism;  // empty: both
    std::string password_file;
    std::optional<std::string> password;
    std::int32_t iterations = metadata::scram_iterations_min;
    std::string zookeeper;
    bool is_json = false;
    bool is_kafka_format = false;
};

Expected<Secret, InputError> password_of(const UserFlags& flags) {
    std::string text;
    if (flags.password) {
        text = *flags.password;
    } else if (flags.password_file.empty()) {
        text = os::read_password("Password: ");
    } else {
        const auto bytes = os::read_file(flags.password_file, 1 << 16);
        if (!bytes) return Unexpected{unreadable(bytes.error(), "a file with the password")};
        text = as_text(bytes->view());
    }
    text.resize(std::min(text.size(), text.find_first_of("\r\n")));
    if (!text.empty()) return Secret(std::move(text));
    return Unexpected{
        InputError{"password", "it is empty", {}, "type it, pipe it in, or use --password-file"}};
}

void print_users(const client::ScramUsers& users, const UserFlags& flags) {
    Json all = Json::array();
    for (const auto& [user, iterations] : users) {
        if (!flags.name.empty() && user != flags.name) continue;
        std::vector<std::string> mechanisms;
        for (const auto& [mechanism, count] : iterations) {
            mechanisms.push_back(flags.is_kafka_format
                                     ? fmt::format("{}=iterations={}", mechanism, count)
                                     : mechanism);
        }
        all.push_back({{"user", user}, {"mechanisms", mechanisms}});
        if (flags.is_kafka_format) {
            fmt::print("SCRAM credential configs for user-principal '{}' are {}\n",
                       user,
                       fmt::join(mechanisms, ", "));
        } else if (!flags.is_json) {
            fmt::print("{}  {}\n", user, fmt::join(mechanisms, ", "));
        }
    }
    if (flags.is_json) fmt::print("{}\n", to_text(all));
}

// A request can change only one mechanism of a user.
Expected<void, client::ClientError> manage_users(const std::string& subcommand,
                                                 const UserFlags& flags,
                                                 const Secret& password,
                                                 Session& session) {
    client::Cluster cluster(session.runtime(), session.config());
    client::Retries retries(cluster);
    std::vector<std::string> mechanisms{"SCRAM-SHA-256", "SCRAM-SHA-512"};
    if (subcommand != "add") {
        auto users = TRY(session.wait<client::ScramUsers>(
            [&](auto done) { client::describe_users(retries, std::move(done)); }));
        if (subcommand == "list") {
            print_users(users, flags);
            return {};
        }
        std::erase_if(mechanisms,
                      [&](const auto& one) { return !users[flags.name].contains(one); });
    }
    if (!flags.mechanism.empty()) mechanisms = {flags.mechanism};
    if (mechanisms.empty())
        return Unexpected{
            client::refused(protocol::WireError::resource_not_found, "there is no such user")};
    for (const std::string& mechanism : mechanisms) {
        TRY(session.wait<void>([&](auto done) {
            client::alter_user(retries,
                               {mechanism, flags.name, password},
                               flags.iterations,
                               session.runtime().random,
                               std::move(done));
        }));
        if (flags.is_kafka_format) continue;
        fmt::print("{} {} for {}\n",
                   subcommand == "add" ? "set the password of" : "removed",
                   flags.name,
                   mechanism);
    }
    return {};
}

// Brokers that log in at each other with SCRAM need their user before any of them can be asked.
ExitCode add_in_zookeeper(const UserFlags& flags, const Secret& password) {
    const zk::ConnectionFlags connection{.servers = flags.zookeeper,
                                         .timeout_ms = flags.client.timeout_ms};
    zk::Session session(connection);
    zk::Result<void> stored = session.connect();
    for (const std::string mechanism : {"SCRAM-SHA-256", "SCRAM-SHA-512"}) {
        if (!stored || (!flags.mechanism.empty() && flags.mechanism != mechanism)) continue;
        stored = zk::store_credential(session, {mechanism, flags.name, password}, flags.iterations);
        if (stored && !flags.is_kafka_format)
            fmt::print("set the password of {} for {}\n", flags.name, mechanism);
    }
    return stored ? ExitCode::done : zk::report("user add", stored.error());
}

ExitCode run_user(const std::string& subcommand, const UserFlags& flags) {
    const std::string command = "user " + subcommand;
    auto config = cluster_config(flags.client);
    if (!config) return complain(command, config.error());
    const auto password = subcommand == "add" ? password_of(flags) : Secret();
    if (!password) return complain(command, password.error());
    if (!flags.zookeeper.empty()) return add_in_zookeeper(flags, *password);
    Session session(std::move(*config));
    const auto done = manage_users(subcommand, flags, *password, session);
    return done ? ExitCode::done : fail(command, done.error(), flags.client);
}

void add_password_flags(CLI::App& command, UserFlags& flags) {
    auto* file =
        command.add_option("--password-file FILE",
                           flags.password_file,
                           "File with the password in its first line (default: standard input)");
    command
        .add_option("--password TEXT",
                    flags.password,
                    "The password; other users of this machine can see it")
        ->excludes(file);
    command.add_option("--iterations N", flags.iterations, "How often the password is hashed")
        ->capture_default_str()
        ->check(CLI::Range(metadata::scram_iterations_min, metadata::scram_iterations_max));
    command.add_option("--zookeeper HOST:PORT,...",
                       flags.zookeeper,
                       "In ZooKeeper mode: write to this ensemble, also while no broker runs");
}

void add_user_subcommand(CLI::App& user,
                         const std::string& subcommand,
                         const char* about,
                         Action& action) {
    CLI::App* command = user.add_subcommand(subcommand, about);
    auto flags = std::make_shared<UserFlags>();
    if (subcommand == "list") {
        command->add_option("name", flags->name, "List only this user");
        command->add_flag("--json", flags->is_json, "Print a JSON array");
    } else {
        command->add_option("name", flags->name, "Name of the user")->required();
        command
            ->add_option("--mechanism NAME",
                         flags->mechanism,
                         "SCRAM-SHA-256 or SCRAM-SHA-512 (default: both)")
            ->check(CLI::IsMember({"SCRAM-SHA-256", "SCRAM-SHA-512"}));
    }
    if (subcommand == "add") add_password_flags(*command, *flags);
    add_kafka_format_flag(*command, flags->is_kafka_format, "kafka-configs");
    add_client_flags(*command, flags->client);
    command->callback([flags, subcommand, &action] {
        action = [flags, subcommand] { return run_user(subcommand, *flags); };
    });
}

}  // namespace

void add_user_command(CLI::App& app, Action& action) {
    CLI::App* user =
        app.add_subcommand("user", "Add, list and remove users with a password (SCRAM)");
    user->require_subcommand(1);
    user->footer(
        "What 'add' sends is enough to log in, so use TLS or the loopback.\n"
        "Examples:\n"
        "  glasslog user add alice\n"
        "  glasslog user add bob --password-file bob.txt --command-config admin.properties\n"
        "  glasslog user list");
    add_user_subcommand(*user, "add", "Add a user, or change the password", action);
    add_user_subcommand(*user, "list", "List the users", action);
    add_user_subcommand(*user,
                        "remove",
                        "Remove a user and close its connections; its ACLs stay",
                        action);
}

}  // namespace glasslog::cli
