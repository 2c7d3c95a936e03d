// glasslog zk: reads, changes and watches the znodes of any ZooKeeper ensemble.

#include "cli/admin/zk/commands.hpp"
#include "cli/common/commands.hpp"
#include "cli/common/kafka_format.hpp"

#include <fmt/format.h>

#include <memory>

namespace glasslog::cli::zk {
namespace {

struct Command {
    const char* name;
    const char* about;
    void (*add_flags)(CLI::App& command, Flags& flags);
    Result<void> (*run)(Session& session, const Flags& flags);
};

Result<void> run_checked(const Command& declared, const Flags& flags) {
    // A sequential name may consist of its number alone.
    const bool has_last_name = !flags.path.ends_with('/') || flags.is_sequential;
    if (!flags.path.starts_with('/') || (flags.path != "/" && !has_last_name)) {
        return Unexpected{unusable_input({"PATH",
                                          fmt::format("'{}' is not a path", flags.path),
                                          "'/' at the start and not at the end",
                                          "for example /brokers/ids"})};
    }
    for (const std::string& digest : flags.connection.digests) {
        if (digest.find(':') == digest.npos)
            return Unexpected{unusable_input({"--digest", "no password", "USER:PASSWORD", {}})};
    }
    Session session(flags.connection);
    return declared.run(session, flags);
}

ExitCode run_and_report(const Command& declared, const Flags& flags) {
    const auto result = run_checked(declared, flags);
    return result ? ExitCode::done : report(fmt::format("zk {}", declared.name), result.error());
}

void add_connection_flags(CLI::App& command, ConnectionFlags& flags) {
    command
        .add_option("--server,-s HOST:PORT,...",
                    flags.servers,
                    "Servers of the ensemble; a path at the end, such as /kafka, is the root")
        ->capture_default_str();
    command
        .add_option("--timeout MS",
                    flags.timeout_ms,
                    "Time limit for connecting and for each reply, and the timeout of the session, "
                    "in milliseconds")
        ->capture_default_str()
        ->check(CLI::Range(1, 3'600'000));
    command.add_text(
        "--digest USER:PASSWORD",
        [&flags](const std::string& digest) { flags.digests.push_back(digest); },
        "Authenticate with the digest scheme");
    command.add_flag("--tls", flags.has_tls, "Use TLS; the options for stores imply it");
    command.add_option("--trust-store FILE",
                       flags.trust_store,
                       "Trusted certificates: PEM, PKCS12 or JKS (default: those of the system)");
    command.add_option("--key-store FILE", flags.key_store, "Key and certificate of this client");
    command.add_option("--store-password TEXT", flags.store_password, "Password of both stores");
}

void add_path(CLI::App& command, Flags& flags) {
    command.add_option("path", flags.path, "Path of the znode")->required();
}

void add_data(CLI::App& command, Flags& flags) {
    auto* data = command.add_option("data", flags.data, "Data of the znode");
    command.add_option("--file FILE", flags.file, "Read the data from FILE; - is standard input")
        ->excludes(data);
}

void add_version(CLI::App& command, Flags& flags) {
    command
        .add_option("--version N", flags.version, "Only if the data of the znode has this version")
        ->check(CLI::Range(0, INT32_MAX));
}

void add_ls_flags(CLI::App& command, Flags& flags) {
    command.add_option("path", flags.path, "Path of the znode")->capture_default_str();
    command.add_flag("--recursive,-R,-r",
                     flags.is_recursive,
                     "List the paths of the whole subtree");
    command.footer(
        "Examples:\n"
        "  glasslog zk ls /brokers/ids\n"
        "  glasslog zk ls -R / --server zoo1:2181,zoo2:2181/kafka");
}

void add_get_flags(CLI::App& command, Flags& flags) {
    add_path(command, flags);
    command.add_flag("--raw", flags.is_raw, "Do not add a newline");
    command.footer(
        "Examples:\n"
        "  glasslog zk get /controller\n"
        "  glasslog zk get /app/logo --raw > logo.png");
}

void add_stat_flags(CLI::App& command, Flags& flags) {
    add_path(command, flags);
    command.footer(
        "Times are milliseconds since 1970 UTC.\n"
        "Examples:\n"
        "  glasslog zk stat /controller");
}

void add_set_flags(CLI::App& command, Flags& flags) {
    add_path(command, flags);
    add_data(command, flags);
    add_version(command, flags);
    command.footer(
        "Examples:\n"
        "  glasslog zk set /app/config fast\n"
        "  glasslog zk set /app/config --file config.json --version 3");
}

void add_create_flags(CLI::App& command, Flags& flags) {
    add_path(command, flags);
    add_data(command, flags);
    auto* ephemeral = command.add_flag("--ephemeral,-e",
                                       flags.is_ephemeral,
                                       "Keep running; the znode is deleted when the session ends");
    auto* sequential =
        command.add_flag("--sequential", flags.is_sequential, "Append a counter to the name");
    auto* container = command
                          .add_flag("--container",
                                    flags.is_container,
                                    "The ensemble deletes the znode after its last child")
                          ->excludes(ephemeral)
                          ->excludes(sequential);
    command
        .add_option("--ttl MS",
                    flags.ttl_ms,
                    "The ensemble deletes the znode when it has no children, and has not been "
                    "changed for this time")
        ->check(CLI::Range(1, (std::int64_t{1} << 40) - 1))
        ->excludes(ephemeral)
        ->excludes(container);
    command.add_flag("--parents,-p",
                     flags.with_parents,
                     "Create missing parents, with the open ACL");
    command.add_option("--acl SCHEME:ID:PERMS",
                       flags.acl,
                       "Who may create, delete, read, write, administer; can be repeated "
                       "(default: world:anyone:cdrwa)");
    command.footer(
        "Prints the path of the new znode.\n"
        "Examples:\n"
        "  glasslog zk create /app/config slow --parents\n"
        "  glasslog zk create /app/worker- --ephemeral --sequential\n"
        "  glasslog zk create /key 1234 --digest alice:secret --acl auth::cdrwa");
}

void add_delete_flags(CLI::App& command, Flags& flags) {
    add_path(command, flags);
    add_version(command, flags);
    command.add_flag("--recursive,-R,-r",
                     flags.is_recursive,
                     "First delete all znodes below it, one by one");
    command.footer(
        "Examples:\n"
        "  glasslog zk delete /controller        the brokers elect a new controller\n"
        "  glasslog zk delete -R /app");
}

void add_watch_flags(CLI::App& command, Flags& flags) {
    add_path(command, flags);
    command.add_flag("--recursive,-R,-r", flags.is_recursive, "Watch the whole subtree");
    command.add_option("--count N", flags.event_count, "Exit after N events")
        ->check(CLI::PositiveNumber);
    command.footer(
        "The znode need not exist. An event has no data: read it with `glasslog zk get`.\n"
        "Examples:\n"
        "  glasslog zk watch /controller\n"
        "  glasslog zk watch -R /brokers --json");
}

constexpr Command commands[] = {
    {"ls", "List the children of a znode", add_ls_flags, run_ls},
    {"get", "Print the data of a znode", add_get_flags, run_get},
    {"stat", "Show the versions, the owner and the ACL of a znode", add_stat_flags, run_stat},
    {"set", "Replace the data of a znode", add_set_flags, run_set},
    {"create", "Create a znode", add_create_flags, run_create},
    {"delete", "Delete a znode", add_delete_flags, run_delete},
    {"watch",
     "Print each change of a znode and of its list of children",
     add_watch_flags,
     run_watch}};

}  // namespace
}  // namespace glasslog::cli::zk

namespace glasslog::cli {

void add_zk_command(CLI::App& app, Action& action) {
    CLI::App* parent =
        app.add_subcommand("zk", "Read, change and watch the znodes of a ZooKeeper ensemble");
    parent->require_subcommand(1);
    parent->footer(
        "The ensemble can be Glasslog's or Apache's.\n"
        "Examples:\n"
        "  glasslog up --zookeeper 3        then, in another terminal:\n"
        "  glasslog zk ls -R /\n"
        "  glasslog zk watch /controller");
    for (const zk::Command& declared : zk::commands) {
        CLI::App* command = parent->add_subcommand(declared.name, declared.about);
        auto flags = std::make_shared<zk::Flags>();
        declared.add_flags(*command, *flags);
        command->add_flag("--json", flags->is_json, "Print JSON");
        add_kafka_format_flag(*command, flags->is_kafka_format, "zookeeper-shell");
        zk::add_connection_flags(*command, flags->connection);
        command->callback([&declared, flags, &action] {
            action = [&declared, flags] { return zk::run_and_report(declared, *flags); };
        });
    }
}

}  // namespace glasslog::cli
