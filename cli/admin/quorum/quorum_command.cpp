// glasslog quorum describe|add|remove|unregister|upgrade: shows and changes the metadata quorum,
// like kafka-metadata-quorum.

#include "cli/admin/quorum/describe_text.hpp"
#include "cli/common/commands.hpp"
#include "cli/common/session.hpp"
#include "cli/common/state_directory.hpp"
#include "core/broker/config/config.hpp"
#include "core/client/admin/quorum.hpp"
#include "core/config/settings/node.hpp"
#include "core/metadata/image/features.hpp"
#include "core/metadata/image/releases.hpp"
#include "core/os/machine.hpp"
#include "core/os/process.hpp"
#include "core/storage/checkpoints.hpp"
#include "core/storage/names.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::cli {
namespace {

using client::NewVoter;
using client::QuorumAdmin;
using client::QuorumView;

struct QuorumFlags {
    ClientFlags client;
    std::string controllers;  // --bootstrap-controller; empty: use brokers
    bool is_json = false;
    bool shows_status = false;
    bool shows_replication = false;
    bool is_readable = false;
    bool is_rehearsal = false;  // --dry-run
    std::string config_file;
    std::optional<std::int32_t> node;
    std::string directory_id;
    std::string release;  // --release-version
    std::vector<std::string> endpoints;
};

enum class QuorumCommand : std::uint8_t { describe, add, remove, unregister, upgrade };

std::string full_name(QuorumCommand command) {
    constexpr std::array words{"describe", "add", "remove", "unregister", "upgrade"};
    return fmt::format("quorum {}", words.at(static_cast<std::size_t>(command)));
}

// What was requested, for error messages.
struct Asked {
    QuorumCommand command = QuorumCommand::describe;
    bool is_change = false;
    bool is_by_brokers = true;
    ClientFlags client;  // Its `bootstrap` has the brokers or the controllers.
};

// Returns advice for a timeout of this client, or of the leader (REQUEST_TIMED_OUT).
std::string advice_on_time(const client::ClientError& error, const Asked& asked) {
    if (error.cause != client::Cause::timed_out) {
        return "the leader could not make the change in time. Possible reasons: another change is "
               "in progress, the leader was just elected, the new voter is not running or has not "
               "caught up, or a majority of the voters is down. Check with glasslog quorum "
               "describe --replication, then try again";
    }
    if (asked.is_change && asked.command == QuorumCommand::unregister)
        return "the leader did not confirm the change in time, but it may have been made";
    if (asked.is_change && asked.command == QuorumCommand::upgrade) {
        return "the leader did not confirm the upgrade in time, but it may have been made: check "
               "with glasslog quorum upgrade --dry-run. A majority of the voters must be running";
    }
    if (asked.is_change) {
        return "the leader did not confirm the change in time, but it may have been made: check "
               "with glasslog quorum describe. A new voter must be running and caught up, and a "
               "majority of the voters must be running; allow more time with --request-timeout MS";
    }
    if (asked.is_by_brokers) {
        return "the broker gets no response from a controller: is a majority of the voters "
               "running? If a node is slow or paused, name other brokers, or allow more time with "
               "--request-timeout MS";
    }
    return "the controller may be slow, paused or disconnected: name other controllers, or allow "
           "more time with --request-timeout MS";
}

std::string advice_on_invalid(const Asked& asked) {
    if (asked.command == QuorumCommand::unregister)
        return "first remove it with glasslog quorum remove ID, and stop it";
    if (asked.command == QuorumCommand::remove)
        return "the last voter cannot be removed: add another one first, with glasslog quorum add";
    return "a voter needs an id from 0 on, a directory id, the endpoint of a controller (not the "
           "port for clients), and support for the kraft.version of the quorum";
}

std::string advice(const client::ClientError& error, const Asked& asked) {
    using protocol::WireError;
    if (std::string hint = security_advice(error, asked.client); !hint.empty()) return hint;
    if (error.cause == client::Cause::unreachable) {
        return fmt::format(
            "is a node running at {}? for a cluster of `glasslog up`, check with: "
            "glasslog up --status --data DIR",
            asked.client.bootstrap);
    }
    if (error.code == WireError::not_leader_or_follower || error.code == WireError::not_controller)
        return "the quorum has no leader: is a majority of the voters running?";
    if (error.code == WireError::unsupported_version) {
        if (asked.command == QuorumCommand::describe)
            return "a cluster in ZooKeeper mode has no quorum; try: glasslog zk get /controller";
        if (asked.command == QuorumCommand::unregister)
            return "upgrade the cluster with: glasslog quorum upgrade --release-version 4.4";
        return "adding and removing voters needs kraft.version 1; a quorum that uses "
               "controller.quorum.voters has version 0; upgrade it with: glasslog quorum upgrade";
    }
    if (error.code == WireError::duplicate_voter) {
        return "a voter with this id exists: see glasslog quorum describe --replication; to "
               "replace its directory, first remove it with: glasslog quorum remove ID";
    }
    if (error.code == WireError::voter_not_found) {
        return "list the voters and their directory ids with: glasslog quorum describe "
               "--replication";
    }
    if (error.code == WireError::request_timed_out) return advice_on_time(error, asked);
    if (error.code == WireError::invalid_request) return advice_on_invalid(asked);
    return {};
}

ExitCode refuse(const client::ClientError& error, const Asked& asked) {
    if (error.cause == client::Cause::closed) return ExitCode::interrupted;
    fmt::print(stderr, "glasslog {}: {}\n", full_name(asked.command), error.text());
    const std::string hint = advice(error, asked);
    if (!hint.empty()) fmt::print(stderr, "  {}\n", hint);
    return ExitCode::failed;
}

// Connects to the brokers or controllers, and runs `work`.
template <typename Work>
ExitCode with_quorum(QuorumCommand command, const QuorumFlags& flags, Work work) {
    const bool is_by_brokers = flags.controllers.empty();
    ClientFlags client_flags = flags.client;
    if (!is_by_brokers) client_flags.bootstrap = flags.controllers;
    auto config = cluster_config(client_flags);
    if (!config) {
        InputError error = config.error();
        if (!is_by_brokers) error.where = "--bootstrap-controller";
        return complain(full_name(command), error);
    }
    Session session(*config);
    QuorumAdmin admin(
        session.runtime(),
        session.config(),
        is_by_brokers ? client::BootstrapKind::brokers : client::BootstrapKind::controllers);
    Asked asked{.command = command, .is_by_brokers = is_by_brokers, .client = client_flags};
    const Expected<void, client::ClientError> done = work(session, admin, asked);
    return done ? ExitCode::done : refuse(done.error(), asked);
}

Expected<QuorumView, client::ClientError> ask_view(Session& session, QuorumAdmin& admin) {
    return session.wait<QuorumView>([&](auto done) { admin.describe(std::move(done)); });
}

// --- describe -----------------------------------------------------------------------------------

void print_lines(const std::vector<std::string>& lines) {
    for (const std::string& line : lines)
        fmt::print("{}\n", line);
}

ExitCode describe(const QuorumFlags& flags) {
    using Done = Expected<void, client::ClientError>;
    const auto work = [&](Session& session, QuorumAdmin& admin, Asked&) -> Done {
        const QuorumView view = TRY(ask_view(session, admin));
        const std::string cluster =
            TRY(session.wait<std::string>([&](auto done) { admin.cluster_id(std::move(done)); }));
        if (flags.is_json) {
            fmt::print("{}\n", to_text(cli::json_of(view, cluster)));
            return {};
        }
        const bool shows_both = flags.shows_status == flags.shows_replication;
        if (shows_both || flags.shows_status) print_lines(status_text(view, cluster));
        if (shows_both) fmt::print("\n");
        if (shows_both || flags.shows_replication) {
            print_lines(
                replication_text(view,
                                 flags.is_readable ? TimeForm::readable : TimeForm::timestamps));
        }
        return {};
    };
    return with_quorum(QuorumCommand::describe, flags, work);
}

// --- add ----------------------------------------------------------------------------------------

Expected<Uuid, InputError> parse_directory_id(const std::string& text) {
    const auto id = Uuid::parse(text);
    if (id) return *id;
    return Unexpected{InputError{"--directory-id",
                                 fmt::format("'{}' is not a directory id", text),
                                 "22 characters, the directory.id in meta.properties",
                                 {}}};
}

// Reads directory.id from meta.properties.
Expected<Uuid, InputError> directory_id_of(const std::string& directory) {
    const std::string path = fmt::format("{}/{}", directory, storage::meta_file_name);
    const auto text = os::read_file(path, 1 << 20);
    if (!text) return Unexpected{unreadable(text.error(), "a formatted directory")};
    const auto meta = storage::decode_meta_properties(text->view());
    if (meta && !meta->directory_id.is_zero()) return meta->directory_id;
    return Unexpected{InputError{path,
                                 meta ? "directory.id is missing" : meta.error().text(),
                                 "directory.id=…, which identifies a voter",
                                 {}}};
}

Expected<NewVoter, InputError> voter_from_config(const std::string& file) {
    const auto text = os::read_file(file, 1 << 20);
    if (!text) return Unexpected{unreadable(text.error(), "a controller's server.properties")};
    auto properties = TRY(broker::parse_properties(as_text(text->view()), file));
    TRY(expand_state_home(properties));
    const auto metadata_directory = properties.find(settings::metadata_log_dir.key);
    const std::string named =
        metadata_directory == properties.end() ? std::string() : metadata_directory->second;
    const auto config = TRY(broker::config_from(std::move(properties), file, os::host_name()));
    if (!config.roles.is_controller || config.quorum.listeners.empty()) {
        return Unexpected{InputError{
            file,
            fmt::format("node {} is not a controller", config.node_id),
            "controller in process.roles, and a listener named in controller.listener.names",
            {}}};
    }
    const auto directory_id = TRY(directory_id_of(named.empty() ? config.log_directory : named));
    NewVoter voter{.id = config.node_id, .directory_id = directory_id, .listeners = {}};
    for (const auto& listener : config.quorum.listeners) {
        voter.listeners.push_back({.name = listener.bind.name,
                                   .host = listener.advertised.host,
                                   .port = listener.advertised.port});
    }
    return voter;
}

Expected<NewVoter, InputError> voter_from_flags(const QuorumFlags& flags) {
    if (!flags.node || flags.directory_id.empty() || flags.endpoints.empty()) {
        return Unexpected{InputError{"--config",
                                     "the new voter is missing",
                                     "--config FILE, or ID with --directory-id and --endpoint",
                                     {}}};
    }
    const auto directory_id = TRY(parse_directory_id(flags.directory_id));
    NewVoter voter{.id = NodeId(*flags.node), .directory_id = directory_id, .listeners = {}};
    for (const std::string& text : flags.endpoints) {
        const auto listener = TRY(broker::parse_listener(text, "--endpoint"));
        const bool has_name = text.find("://") != std::string::npos;
        voter.listeners.push_back({.name = has_name ? listener.name : "CONTROLLER",
                                   .host = listener.endpoint.host,
                                   .port = listener.endpoint.port});
    }
    return voter;
}

std::string text_of(const NewVoter& voter) {
    std::vector<std::string> endpoints;
    for (const auto& one : voter.listeners)
        endpoints.push_back(fmt::format("{}://{}:{}", one.name, one.host, one.port));
    return fmt::format("controller {} with directory id {} and endpoints {}",
                       voter.id,
                       voter.directory_id,
                       fmt::join(endpoints, ","));
}

Json change_json(const std::string& what, NodeId id, const Uuid& directory_id) {
    Json json;
    json["event"] = what;
    json["node"] = id.value();
    json["directory_id"] = directory_id.text();
    return json;
}

bool has_voter(Session& session, QuorumAdmin& admin, const NewVoter& wanted) {
    const auto view = ask_view(session, admin);
    const client::QuorumReplica* found = view ? view->find_voter(wanted.id) : nullptr;
    return found != nullptr && found->directory_id == wanted.directory_id;
}

ExitCode add(const QuorumFlags& flags) {
    using Done = Expected<void, client::ClientError>;
    const auto voter =
        flags.config_file.empty() ? voter_from_flags(flags) : voter_from_config(flags.config_file);
    if (!voter) return complain(full_name(QuorumCommand::add), voter.error());
    if (flags.is_rehearsal) {
        const Json json = change_json("would-add", voter->id, voter->directory_id);
        fmt::print("{}\n", flags.is_json ? to_line(json) : "would add " + text_of(*voter));
        return ExitCode::done;
    }
    const auto work = [&](Session& session, QuorumAdmin& admin, Asked& asked) -> Done {
        const QuorumView before = TRY(ask_view(session, admin));
        asked.is_change = true;
        const auto added =
            session.wait<void>([&](auto done) { admin.add_voter(*voter, std::move(done)); });
        if (!added && added.error().code == protocol::WireError::invalid_request) {
            return Unexpected{client::refused(
                added.error().code,
                fmt::format("the leader cannot request votes from {}", text_of(*voter)))};
        }
        // A retry fails with DUPLICATE_VOTER if the first attempt succeeded after its timeout.
        const bool may_be_ours = !added && before.find_voter(voter->id) == nullptr &&
                                 added.error().code == protocol::WireError::duplicate_voter;
        if (!added && !(may_be_ours && has_voter(session, admin, *voter)))
            return Unexpected{added.error()};
        const Json json = change_json("added", voter->id, voter->directory_id);
        fmt::print("{}\n", flags.is_json ? to_line(json) : "added " + text_of(*voter));
        return {};
    };
    return with_quorum(QuorumCommand::add, flags, work);
}

// --- remove -------------------------------------------------------------------------------------

Expected<Uuid, client::ClientError> find_directory(const QuorumView& view, NodeId id) {
    const client::QuorumReplica* voter = view.find_voter(id);
    if (voter != nullptr) return voter->directory_id;
    return Unexpected{client::refused(protocol::WireError::voter_not_found,
                                      fmt::format("node {} is not a voter", id))};
}

ExitCode remove(const QuorumFlags& flags) {
    using Done = Expected<void, client::ClientError>;
    std::optional<Uuid> given;
    if (!flags.directory_id.empty()) {
        const auto parsed = parse_directory_id(flags.directory_id);
        if (!parsed) return complain(full_name(QuorumCommand::remove), parsed.error());
        given = *parsed;
    }
    const NodeId id(*flags.node);
    const auto work = [&](Session& session, QuorumAdmin& admin, Asked& asked) -> Done {
        const QuorumView view = TRY(ask_view(session, admin));
        const Uuid directory = given ? *given : TRY(find_directory(view, id));
        if (flags.is_rehearsal) {
            const std::string words =
                fmt::format("would remove controller {} with directory id {}", id, directory);
            const Json json = change_json("would-remove", id, directory);
            fmt::print("{}\n", flags.is_json ? to_line(json) : words);
            return {};
        }
        asked.is_change = true;
        const auto removed = session.wait<void>(
            [&](auto done) { admin.remove_voter(id, directory, std::move(done)); });
        // A retry fails with VOTER_NOT_FOUND if the first attempt succeeded after its timeout.
        const bool is_ours = !removed && view.find_voter(id) != nullptr &&
                             view.find_voter(id)->directory_id == directory &&
                             removed.error().code == protocol::WireError::voter_not_found;
        if (!removed && !is_ours) return Unexpected{removed.error()};
        const std::string words =
            fmt::format("removed controller {} with directory id {}", id, directory);
        fmt::print("{}\n", flags.is_json ? to_line(change_json("removed", id, directory)) : words);
        return {};
    };
    return with_quorum(QuorumCommand::remove, flags, work);
}

ExitCode unregister(const QuorumFlags& flags) {
    using Done = Expected<void, client::ClientError>;
    const NodeId id(*flags.node);
    const auto work = [&](Session& session, QuorumAdmin& admin, Asked& asked) -> Done {
        // An upgrade checks only the registered controllers. It could enable a feature that an
        // unregistered voter does not support, and the quorum would lose that voter.
        const QuorumView view = TRY(ask_view(session, admin));
        if (view.find_voter(id) != nullptr) {
            return Unexpected{client::refused(protocol::WireError::invalid_request,
                                              fmt::format("controller {} is a voter", id))};
        }
        asked.is_change = true;
        TRY(session.wait<void>(
            [&](auto done) { admin.unregister_controller(id, std::move(done)); }));
        Json json;
        json["event"] = "unregistered";
        json["node"] = id.value();
        const std::string words = fmt::format("unregistered controller {}", id);
        fmt::print("{}\n", flags.is_json ? to_line(json) : words);
        return {};
    };
    return with_quorum(QuorumCommand::unregister, flags, work);
}

// --- upgrade ------------------------------------------------------------------------------------

// With voters from configuration files only the leader's directory id is known.
bool has_known_disks(const QuorumView& view) {
    return view.voters.size() > 1 && std::ranges::none_of(view.voters, [](const auto& voter) {
               return voter.directory_id.is_zero();
           });
}

ExitCode upgrade_release(const QuorumFlags& flags) {
    using Done = Expected<void, client::ClientError>;
    const metadata::Release* const release = metadata::find_release(flags.release);
    if (release == nullptr) {
        return complain(full_name(QuorumCommand::upgrade),
                        InputError{"--release-version",
                                   fmt::format("unknown release '{}'", flags.release),
                                   fmt::format("one up to {}", metadata::releases().back().name),
                                   {}});
    }
    const metadata::FeatureLevels levels = *metadata::initial_levels(*release, {});
    const auto work = [&](Session& session, QuorumAdmin& admin, Asked& asked) -> Done {
        TRY(ask_view(session, admin));
        asked.is_change = !flags.is_rehearsal;
        TRY(session.wait<void>([&](auto done) {
            admin.upgrade({levels.begin(), levels.end()}, flags.is_rehearsal, std::move(done));
        }));
        Json json;
        json["event"] = flags.is_rehearsal ? "would-upgrade" : "upgraded";
        json["metadata_version"] = release->level;
        const std::string words = fmt::format("the cluster {} the feature levels of {}",
                                              flags.is_rehearsal ? "can get" : "now has",
                                              release->name);
        fmt::print("{}\n", flags.is_json ? to_line(json) : words);
        return {};
    };
    return with_quorum(QuorumCommand::upgrade, flags, work);
}

ExitCode upgrade(const QuorumFlags& flags) {
    using Done = Expected<void, client::ClientError>;
    if (!flags.release.empty()) return upgrade_release(flags);
    const auto work = [&](Session& session, QuorumAdmin& admin, Asked& asked) -> Done {
        const QuorumView view = TRY(ask_view(session, admin));
        const bool is_done = has_known_disks(view);
        asked.is_change = !flags.is_rehearsal;
        TRY(session.wait<void>(
            [&](auto done) { admin.upgrade(flags.is_rehearsal, std::move(done)); }));
        Json json;
        json["event"] = is_done ? "unchanged" : flags.is_rehearsal ? "would-upgrade" : "upgraded";
        json["kraft_version"] = 1;
        const std::string_view words =
            is_done              ? "kraft.version is already 1"
            : flags.is_rehearsal ? "kraft.version can be upgraded to 1"
                                 : "upgraded kraft.version to 1; voters can be added and removed";
        fmt::print("{}\n", flags.is_json ? to_line(json) : words);
        return {};
    };
    return with_quorum(QuorumCommand::upgrade, flags, work);
}

// --- command line -------------------------------------------------------------------------------

void add_quorum_flags(CLI::App& command, QuorumFlags& flags) {
    add_client_flags(command, flags.client);
    command
        .add_option("--bootstrap-controller HOST:PORT,...",
                    flags.controllers,
                    "Connect to controllers instead of brokers")
        ->excludes("--bootstrap-server");
    command.add_flag("--json", flags.is_json, "Print JSON");
}

void add_describe(CLI::App& quorum, const std::shared_ptr<QuorumFlags>& flags, Action& action) {
    CLI::App* command =
        quorum.add_subcommand("describe", "Show the leader, the voters and the observers");
    command->add_flag("--status", flags->shows_status, "Show only the summary");
    command->add_flag("--replication",
                      flags->shows_replication,
                      "Show only the state of each replica");
    command->add_flag("--human-readable", flags->is_readable, "Print times as \"12 ms ago\"");
    add_quorum_flags(*command, *flags);
    command->footer(
        "Examples:\n"
        "  glasslog quorum describe\n"
        "  glasslog quorum describe --replication --human-readable\n"
        "  glasslog quorum describe --bootstrap-controller 127.0.0.1:10092 --json");
    command->callback([flags, &action] { action = [flags] { return describe(*flags); }; });
}

void add_add(CLI::App& quorum, const std::shared_ptr<QuorumFlags>& flags, Action& action) {
    CLI::App* command = quorum.add_subcommand("add", "Make an observer a voter");
    auto* node = command->add_option("id", flags->node, "node.id of the controller")
                     ->check(CLI::NonNegativeNumber);
    command
        ->add_option("--config FILE",
                     flags->config_file,
                     "Its server.properties; run the command on the machine of the controller")
        ->excludes(node);
    command->add_option("--directory-id UUID",
                        flags->directory_id,
                        "directory.id in its meta.properties; needed with ID");
    command->add_option("--endpoint NAME://HOST:PORT",
                        flags->endpoints,
                        "Its controller listener; needed with ID; can be repeated");
    command->add_flag("--dry-run", flags->is_rehearsal, "Print the change without making it");
    add_quorum_flags(*command, *flags);
    command->footer(
        "Examples:\n"
        "  glasslog quorum add --config cluster/node-4/server.properties\n"
        "  glasslog quorum add 4 --directory-id JEXY6aqzQY-32P5TStzaFg \\\n"
        "      --endpoint CONTROLLER://127.0.0.1:10095 --bootstrap-controller 127.0.0.1:10092");
    command->callback([flags, &action] { action = [flags] { return add(*flags); }; });
}

void add_remove(CLI::App& quorum, const std::shared_ptr<QuorumFlags>& flags, Action& action) {
    CLI::App* command = quorum.add_subcommand("remove", "Remove a voter from the quorum");
    command->add_option("id", flags->node, "node.id of the voter")
        ->required()
        ->check(CLI::NonNegativeNumber);
    command->add_option("--directory-id UUID",
                        flags->directory_id,
                        "Remove the voter only if it has this directory id");
    command->add_flag("--dry-run", flags->is_rehearsal, "Print the change without making it");
    add_quorum_flags(*command, *flags);
    command->footer(
        "Examples:\n"
        "  glasslog quorum remove 3\n"
        "  glasslog quorum remove 3 --directory-id JEXY6aqzQY-32P5TStzaFg --dry-run");
    command->callback([flags, &action] { action = [flags] { return remove(*flags); }; });
}

void add_unregister(CLI::App& quorum, const std::shared_ptr<QuorumFlags>& flags, Action& action) {
    CLI::App* command =
        quorum.add_subcommand("unregister", "Remove the registration of a controller");
    command->add_option("id", flags->node, "node.id of the controller")
        ->required()
        ->check(CLI::NonNegativeNumber);
    add_quorum_flags(*command, *flags);
    command->footer(
        "A controller that was removed and stopped stays registered, and blocks upgrades to\n"
        "versions that it did not support. It registers again if it is started.\n"
        "Examples:\n"
        "  glasslog quorum unregister 3");
    command->callback([flags, &action] { action = [flags] { return unregister(*flags); }; });
}

void add_upgrade(CLI::App& quorum, const std::shared_ptr<QuorumFlags>& flags, Action& action) {
    CLI::App* command = quorum.add_subcommand(
        "upgrade",
        "Upgrade a quorum with static voters, so that voters can be added and removed");
    command->add_option("--release-version RELEASE",
                        flags->release,
                        "Upgrade the other features instead, to a Kafka release such as 4.4");
    command->add_flag("--dry-run",
                      flags->is_rehearsal,
                      "Check whether the upgrade is possible, without making it");
    add_quorum_flags(*command, *flags);
    command->footer(
        "Upgrades kraft.version from 0 to 1, which writes the voters to the metadata log. This\n"
        "cannot be undone. Afterwards, replace controller.quorum.voters by\n"
        "controller.quorum.bootstrap.servers in the server.properties of each node, and restart\n"
        "the nodes one by one.\n"
        "Examples:\n"
        "  glasslog quorum upgrade --dry-run\n"
        "  glasslog quorum upgrade --release-version 4.4\n"
        "  glasslog quorum upgrade --bootstrap-controller 127.0.0.1:10092");
    command->callback([flags, &action] { action = [flags] { return upgrade(*flags); }; });
}

}  // namespace

void add_quorum_command(CLI::App& app, Action& action) {
    CLI::App* quorum = app.add_subcommand("quorum", "Show and change the metadata quorum");
    quorum->require_subcommand(1);
    quorum->footer(
        "Examples:\n"
        "  glasslog quorum describe\n"
        "  glasslog quorum add --config cluster/node-4/server.properties\n"
        "  glasslog quorum remove 3");
    auto flags = std::make_shared<QuorumFlags>();
    add_describe(*quorum, flags, action);
    add_add(*quorum, flags, action);
    add_remove(*quorum, flags, action);
    add_unregister(*quorum, flags, action);
    add_upgrade(*quorum, flags, action);
}

}  // namespace glasslog::cli
