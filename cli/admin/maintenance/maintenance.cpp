#include "cli/admin/maintenance/maintenance.hpp"

#include "cli/common/messages.hpp"
#include "core/base/overloaded.hpp"
#include "core/client/admin/access.hpp"

#include <fmt/format.h>

namespace glasslog::cli {

namespace {

namespace actions = operations::actions;

// Returns nothing for an action that the user need not see.
std::string action_text(const operations::Action& action) {
    return std::visit(
        overloaded{
            [](const actions::Wait& wait) { return operations::text_of(wait); },
            [](const actions::Cordon& one) {
                return fmt::format("{} broker {}",
                                   one.is_on ? "cordoning" : "uncordoning",
                                   one.broker);
            },
            [](const actions::Move& move) {
                return move.targets.empty()
                           ? ""
                           : "reassigning " + counted(move.targets.size(), "partition");
            },
            [](const actions::ElectPreferred&) {
                return std::string("electing the preferred leaders");
            },
            [](const actions::Unregister& one) {
                return fmt::format("unregistering broker {}", one.broker);
            },
            [](const actions::Restart& one) { return fmt::format("restarting node {}", one.node); },
            [](const auto&) { return std::string(); }},
        action);
}

}  // namespace

void add_maintenance_flags(CLI::App& command, MaintenanceFlags& flags) {
    command.add_flag("--dry-run", flags.is_dry_run, "Only show the plan");
    command
        .add_option("--patience MS", flags.patience_ms, "Give up after this time without progress")
        ->capture_default_str()
        ->check(CLI::Range(1, INT32_MAX));
    add_client_flags(command, flags.client);
}

Expected<operations::Inspection, client::ClientError> inspect_cluster(Session& session,
                                                                      client::Cluster& cluster) {
    operations::Inspector inspector(cluster);
    client::Retries retries(cluster);
    return session.wait<operations::Inspection>([&](auto done) {
        retries.run<operations::Inspection>(
            [&](client::ClientDone<operations::Inspection> found) {
                inspector.inspect(std::move(found));
            },
            std::move(done));
    });
}

// Metadata silently omits the topics that the user may not describe, but refuses a request for such
// a name even if no topic has it. One name for each ACL, and one other, cover all cases.
Expected<bool, client::ClientError> sees_all_topics(Session& session) {
    client::Cluster probe(session.runtime(), session.config());
    client::Retries retries(probe);
    const auto acls = session.wait<client::Acls>(
        [&](auto done) { client::describe_acls(retries, std::move(done)); });
    if (!acls && acls.error().code == protocol::WireError::security_disabled) return true;
    if (!acls) return Unexpected{acls.error()};
    const std::string other = "glasslog-any-topic";
    probe.watch(other);
    for (const protocol::Acl& acl : *acls) {
        if (acl.type != protocol::ResourceType::topic) continue;
        probe.watch(acl.resource + (acl.pattern == protocol::PatternType::prefixed ? other : ""));
    }
    TRY(session.wait<void>([&](auto done) { probe.refresh(std::move(done)); }));
    return std::ranges::none_of(probe.view().topics(), [](const auto& topic) {
        return topic.second.error == protocol::WireError::topic_authorization_failed;
    });
}

ExitCode run_operation(const std::string& command,
                       Session& session,
                       const MaintenanceFlags& flags,
                       operations::Operation& operation,
                       operations::RunnerOptions options) {
    constexpr Duration quiet_time = Duration::seconds(2);
    const runtime::Runtime runtime = session.runtime();
    std::string printed;
    Instant printed_at = runtime.clock.now();
    bool was_agreement = false;
    options.patience = Duration::milliseconds(flags.patience_ms);
    options.observe = [&](const operations::Action& action) {
        const auto* const wait = std::get_if<actions::Wait>(&action);
        // A single wait for agreement is routine.
        const bool is_agreement = wait != nullptr && wait->what == actions::Wait::For::agreement;
        if (!std::exchange(was_agreement, is_agreement) && is_agreement) return;
        const std::string text = action_text(action);
        if (text.empty() || text == printed ||
            (wait != nullptr && runtime.clock.now() < printed_at + quiet_time))
            return;
        fmt::print(stderr, "{}\n", text);
        printed = text;
        printed_at = runtime.clock.now();
    };
    std::fflush(stdout);
    operations::OperationRunner runner(runtime, session.config(), operation, std::move(options));
    const auto outcome = session.wait<void>([&](auto done) { runner.run(std::move(done)); });
    if (outcome) return ExitCode::done;
    if (outcome.error().cause != client::Cause::closed)
        return fail(command, outcome.error(), flags.client);
    fmt::print(stderr,
               "glasslog {}: {}\n  look for the cause with glasslog status, and then run the "
               "command again\n",
               command,
               outcome.error().detail);
    return ExitCode::failed;
}

}  // namespace glasslog::cli
