// glasslog zk: reads, changes and watches the znodes of any ZooKeeper ensemble.

#include "cli/admin/zk/commands.hpp"
#include "cli/common/commands.hpp"

#include <fmt/format.h>

#include <memory>

namespace glasslog::cli::zk {
namespace {

struct Command {
    const char* name;
    const char* about;
    void (*add_flags)(CLI::App& verb, Flags& flags);
    Result<void> (*run)(Session& session, const Flags& flags);
};

Result<void> run_checked(const Command& command, const Flags& flags) {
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
    return command.run(session, flags);
}

ExitCode run_and_report(const Command& command, const Flags& flags) {
    const auto result = run_checked(command, flags);
    if (result) return ExitCode::done;
    const Failure& failure = result.error();
    std::fflush(stdout);
    if (!failure.what.empty())
        fmt::print(stderr, "glasslog zk {}: {}\n", command.name, failure.what);
    if (!failure.advice.empty()) fmt::print(stderr, "  {}\n", failure.advice);
    return failure.code;
}

void add_connection_flags(CLI::App& verb, ConnectionFlags& flags) {
    verb.add_option("--server,-s HOST:PORT,...",
                    flags.servers,
                    "Servers of the ensemble; a path at the end, such as /kafka, is the root")
        ->capture_default_str();
    verb.add_option("--timeout MS",
                    flags.timeout_ms,
                    "Time limit for connecting and for each reply, and the timeout of the session, "
                    "in milliseconds")
        ->capture_default_str()
        ->check(CLI::Range(1, 3'600'000));
    verb.add_text(
        "--digest USER:PASSWORD",
        [&flags](const std::string& digest) { flags.digests.push_back(digest); },
        "Authenticate with the digest scheme");
    verb.add_flag("--tls", flags.has_tls, "Use TLS; the options for stores imply it");
    verb.add_option("--trust-store FILE",
                    flags.trust_store,
                    "Trusted certificates: PEM, PKCS12 or JKS (default: those of the system)");
    verb.add_option("--key-store FILE", flags.key_store, "Key and certificate of this client");
    verb.add_option("--store-password TEXT", flags.store_password, "Password of both stores");
}

void add_path(CLI::App& verb, Flags& flags) {
    verb.add_option("path", flags.path, "Path of the znode")->required();
}

void add_data(CLI::App& verb, Flags& flags) {
    auto* data = verb.add_option("data", flags.data, "Data of the znode");
    verb.add_option("--file FILE", flags.file, "Read the data from FILE; - is standard input")
        ->excludes(data);
}

void add_version(CLI::App& verb, Flags& flags) {
    verb.add_option("--version N", flags.version, "Only if the data of the znode has this version")
        ->check(CLI::Range(0, INT32_MAX));
}

void add_ls_flags(CLI::App& verb, Flags& flags) {
    verb.add_option("path", flags.path, "Path of the znode")->capture_default_str();
    verb.add_flag("--recursive,-R,-r", flags.is_recursive, "List the paths of the whole subtree");
    verb.footer(
        "Examples:\n"
        "  glasslog zk ls /brokers/ids\n"
        "  glasslog zk ls -R / --server zoo1:2181,zoo2:2181/kafka");
}

void add_get_flags(CLI::App& verb, Flags& flags) {
    add_path(verb, flags);
    verb.add_flag("--raw", flags.is_raw, "Do not add a newline");
    verb.footer(
        "Examples:\n"
        "  glasslog zk get /controller\n"
        "  glasslog zk get /app/logo --raw > logo.png");
}

void add_stat_flags(CLI::App& verb, Flags& flags) {
    add_path(verb, flags);
    verb.footer(
        "Times are milliseconds since 1970 UTC.\n"
        "Examples:\n"
        "  glasslog zk stat /controller");
}

void add_set_flags(CLI::App& verb, Flags& flags) {
    add_path(verb, flags);
    add_data(verb, flags);
    add_version(verb, flags);
    verb.footer(
        "Examples:\n"
        "  glasslog zk set /app/config fast\n"
        "  glasslog zk set /app/config --file config.json --version 3");
}

void add_create_flags(CLI::App& verb, Flags& flags) {
    add_path(verb, flags);
    add_data(verb, flags);
    auto* ephemeral = verb.add_flag("--ephemeral,-e",
                                    flags.is_ephemeral,
                                    "Keep running; the znode is deleted when the session ends");
    auto* sequential =
        verb.add_flag("--sequential", flags.is_sequential, "Append a counter to the name");
    auto* container = verb.add_flag("--container",
                                    flags.is_container,
                                    "The ensemble deletes the znode after its last child")
                          ->excludes(ephemeral)
                          ->excludes(sequential);
    verb.add_option("--ttl MS",
                    flags.ttl_ms,
                    "The ensemble deletes the znode when it has no children, and has not been "
                    "changed for this time")
        ->check(CLI::Range(1, (std::int64_t{1} << 40) - 1))
        ->excludes(ephemeral)
        ->excludes(container);
    verb.add_flag("--parents,-p", flags.with_parents, "Create missing parents, with the open ACL");
    verb.add_option("--acl SCHEME:ID:PERMS",
                    flags.acl,
                    "Who may create, delete, read, write, administer; can be repeated "
                    "(default: world:anyone:cdrwa)");
    verb.footer(
        "Prints the path of the new znode.\n"
        "Examples:\n"
        "  glasslog zk create /app/config slow --parents\n"
        "  glasslog zk create /app/worker- --ephemeral --sequential\n"
        "  glasslog zk create /key 1234 --digest alice:secret --acl auth::cdrwa");
}

void add_delete_flags(CLI::App& verb, Flags& flags) {
    add_path(verb, flags);
    add_version(verb, flags);
    verb.add_flag("--recursive,-R,-r",
                  flags.is_recursive,
                  "First delete all znodes below it, one by one");
    verb.footer(
        "Examples:\n"
        "  glasslog zk delete /controller        the brokers elect a new controller\n"
        "  glasslog zk delete -R /app");
}

void add_watch_flags(CLI::App& verb, Flags& flags) {
    add_path(verb, flags);
    verb.add_flag("--recursive,-R,-r", flags.is_recursive, "Watch the whole subtree");
    verb.add_option("--count N", flags.event_count, "Exit after N events")
        ->check(CLI::PositiveNumber);
    verb.footer(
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

void add_zk_verb(CLI::App& app, Action& action) {
    CLI::App* parent =
        app.add_subcommand("zk", "Read, change and watch the znodes of a ZooKeeper ensemble");
    parent->require_subcommand(1);
    parent->footer(
        "The ensemble can be Glasslog's or Apache's.\n"
        "Examples:\n"
        "  glasslog up --zookeeper 3        then, in another terminal:\n"
        "  glasslog zk ls -R /\n"
        "  glasslog zk watch /controller");
    for (const zk::Command& command : zk::commands) {
        CLI::App* verb = parent->add_subcommand(command.name, command.about);
        auto flags = std::make_shared<zk::Flags>();
        command.add_flags(*verb, *flags);
        verb->add_flag("--json", flags->is_json, "Print JSON");
        zk::add_connection_flags(*verb, flags->connection);
        verb->callback([&command, flags, &action] {
            action = [&command, flags] { return zk::run_and_report(command, *flags); };
        });
    }
}

}  // namespace glasslog::cli
