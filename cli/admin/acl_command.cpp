// glasslog acl: adds, lists and removes access control entries.

#include "cli/common/commands.hpp"
#include "cli/common/json.hpp"
#include "cli/common/session.hpp"
#include "core/client/admin/access.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace glasslog::cli {
namespace {

using protocol::Acl;
using protocol::AclOperation;
using protocol::ResourceType;

struct AclFlags {
    ClientFlags client;
    std::vector<std::string> users, topics, groups, transactional_ids, operations;
    std::string host = "*";
    bool has_cluster = false;
    bool is_prefixed = false;
    bool denies = false;
    bool is_for_producer = false;
    bool is_for_consumer = false;
    bool is_json = false;
};

// One ACL for each resource, without a principal or an operation.
std::vector<Acl> named_resources(const AclFlags& flags) {
    std::vector<Acl> acls;
    const auto pattern =
        flags.is_prefixed ? protocol::PatternType::prefixed : protocol::PatternType::literal;
    for (const auto& [type, names] :
         {std::pair(ResourceType::topic, &flags.topics),
          std::pair(ResourceType::group, &flags.groups),
          std::pair(ResourceType::transactional_id, &flags.transactional_ids)}) {
        for (const std::string& name : *names)
            acls.push_back({type, pattern, name});
    }
    if (flags.has_cluster)
        acls.push_back(
            {.type = ResourceType::cluster, .resource = std::string(protocol::cluster_resource)});
    return acls;
}

std::string principal_named(const std::string& user) {
    return user.starts_with("User:") ? user : "User:" + user;
}

Expected<std::vector<AclOperation>, std::string> operations_on(ResourceType type,
                                                               const AclFlags& flags) {
    std::vector<AclOperation> operations;
    for (const std::string& text : flags.operations) {
        const auto operation = protocol::parse_acl_operation(text);
        if (!operation) return Unexpected{fmt::format("unknown operation '{}'; see --help", text)};
        operations.push_back(*operation);
    }
    if (flags.is_for_producer &&
        (type == ResourceType::topic || type == ResourceType::transactional_id))
        operations.push_back(AclOperation::write);
    if (flags.is_for_consumer && (type == ResourceType::topic || type == ResourceType::group))
        operations.push_back(AclOperation::read);
    if (operations.empty())
        return Unexpected{fmt::format("name the right on the {} with --operation", name(type))};
    return operations;
}

// An ACL with a mistyped name protects nothing, and nothing else would show it.
void note_unmatched_topics(const std::vector<Acl>& acls,
                           Session& session,
                           client::Cluster& cluster) {
    if (!session.wait<void>([&](auto done) { cluster.refresh_all(std::move(done)); })) return;
    std::set<std::string> unmatched;
    for (const Acl& acl : acls) {
        const auto applies = [&acl](const auto& topic) {
            return protocol::AclFilter{acl.type, protocol::PatternType::match, topic.first}.matches(
                acl);
        };
        if (acl.type == ResourceType::topic &&
            std::ranges::none_of(cluster.view().topics(), applies))
            unmatched.insert(acl.resource);
    }
    for (const std::string& name : unmatched)
        fmt::print(stderr, "glasslog acl add: note: '{}' matches no topic yet\n", name);
}

Expected<std::vector<Acl>, std::string> described_acls(const AclFlags& flags) {
    std::vector<Acl> acls;
    for (Acl acl : named_resources(flags)) {
        acl.host = flags.host;
        acl.permission = flags.denies ? protocol::Permission::deny : protocol::Permission::allow;
        const auto operations = TRY(operations_on(acl.type, flags));
        for (const std::string& user : flags.users) {
            acl.principal = principal_named(user);
            for (const AclOperation operation : operations) {
                acl.operation = operation;
                acls.push_back(acl);
            }
        }
    }
    if (acls.empty())
        return Unexpected{"name a resource with --topic, --group, --transactional-id or --cluster"};
    return acls;
}

void print_acls(const std::vector<Acl>& acls, const AclFlags& flags, std::string_view prefix) {
    Json all = Json::array();
    for (const Acl& acl : acls) {
        if (!flags.is_json) fmt::print("{}{}\n", prefix, acl.text());
        Json& one = all.emplace_back();
        one["permission"] = acl.permission == protocol::Permission::allow ? "allow" : "deny";
        one["principal"] = acl.principal;
        one["host"] = acl.host;
        one["operation"] = name(acl.operation);
        one["resource_type"] = name(acl.type);
        one["resource"] = acl.resource;
        one["prefixed"] = acl.pattern == protocol::PatternType::prefixed;
    }
    if (flags.is_json) fmt::print("{}\n", to_text(all));
}

// With resources, the ACLs that apply to one of them; with users, those that apply to one of them.
bool is_listed(const Acl& acl, const AclFlags& flags) {
    const auto applies_to = [&](const Acl& named) {
        return protocol::AclFilter{named.type, protocol::PatternType::match, named.resource}
            .matches(acl);
    };
    const auto is_for = [&](const std::string& user) {
        return acl.principal == principal_named(user) || acl.principal == "User:*";
    };
    const std::vector<Acl> resources = named_resources(flags);
    return (resources.empty() || std::ranges::any_of(resources, applies_to)) &&
           (flags.users.empty() || std::ranges::any_of(flags.users, is_for));
}

ExitCode run_acl(const std::string& subcommand, const AclFlags& flags) {
    const std::string command = "acl " + subcommand;
    auto config = cluster_config(flags.client);
    if (!config) return complain(command, config.error());
    const auto wanted = subcommand == "list" ? std::vector<Acl>() : described_acls(flags);
    if (!wanted) return complain(command, wanted.error());
    for (const Acl& acl : *wanted) {
        const bool is_wildcard = acl.resource == "*" && !flags.is_prefixed;
        if (subcommand == "add" && acl.resource.ends_with('*') && !is_wildcard)
            return complain(
                command,
                fmt::format(
                    "'{}' is not a pattern; for a prefix, remove the '*' and use --prefixed",
                    acl.resource));
    }
    Session session(std::move(*config));
    client::Cluster cluster(session.runtime(), session.config());
    client::Retries retries(cluster);
    auto acls = session.wait<std::vector<Acl>>([&](auto done) {
        if (subcommand == "list") return client::describe_acls(retries, std::move(done));
        (subcommand == "add" ? client::create_acls
                             : client::delete_acls)(retries, *wanted, std::move(done));
    });
    if (!acls) return fail(command, acls.error(), flags.client);
    if (subcommand == "list")
        std::erase_if(*acls, [&](const Acl& acl) { return !is_listed(acl, flags); });
    print_acls(*acls,
               flags,
               subcommand == "list"  ? ""
               : subcommand == "add" ? "added: "
                                     : "removed: ");
    if (subcommand == "add") note_unmatched_topics(*acls, session, cluster);
    if (subcommand != "remove" || !acls->empty()) return ExitCode::done;
    fmt::print(stderr, "glasslog acl remove: there is no such ACL; see: glasslog acl list\n");
    return ExitCode::failed;
}

void add_acl_subcommand(CLI::App& acl,
                        const std::string& subcommand,
                        const char* about,
                        Action& action) {
    CLI::App* command = acl.add_subcommand(subcommand, about);
    auto flags = std::make_shared<AclFlags>();
    auto* users =
        command->add_option("--user NAME", flags->users, "User, or '*' for all; can be repeated");
    command->add_option("--topic NAME", flags->topics, "Topic, or '*' for all; can be repeated");
    command->add_option("--group NAME", flags->groups, "The same for groups");
    command->add_option("--transactional-id ID",
                        flags->transactional_ids,
                        "The same for transactional ids");
    command->add_flag("--cluster", flags->has_cluster, "The cluster");
    if (subcommand != "list") {
        users->required();
        command->add_flag("--prefixed",
                          flags->is_prefixed,
                          "All names that begin with the given ones");
        command->add_option("--operation NAME",
                            flags->operations,
                            "Read, Write, Create, Delete, Alter, Describe, DescribeConfigs, "
                            "AlterConfigs, ClusterAction, IdempotentWrite or All; can be repeated");
        command->add_flag("--producer",
                          flags->is_for_producer,
                          "Write on topics and transactional ids");
        command->add_flag("--consumer", flags->is_for_consumer, "Read on topics and groups");
        command->add_flag("--deny",
                          flags->denies,
                          "Deny the operations, whatever other ACLs allow");
        command->add_option("--host IP", flags->host, "Only for clients with this address");
    }
    command->add_flag("--json", flags->is_json, "Print a JSON array");
    add_client_flags(*command, flags->client);
    command->callback([flags, subcommand, &action] {
        action = [flags, subcommand] { return run_acl(subcommand, *flags); };
    });
}

}  // namespace

void add_acl_command(CLI::App& app, Action& action) {
    CLI::App* acl = app.add_subcommand("acl", "Grant, list and revoke the rights of users");
    acl->require_subcommand(1);
    acl->footer(
        "The brokers need authorizer.class.name; see docs/how-to/secure.md.\n"
        "Examples:\n"
        "  glasslog acl add --user alice --producer --topic orders\n"
        "  glasslog acl add --user bob --consumer --topic orders --group billing\n"
        "  glasslog acl add --user '*' --deny --operation All --topic pay --prefixed\n"
        "  glasslog acl list --topic payroll --command-config admin.properties");
    add_acl_subcommand(*acl, "add", "Add ACLs", action);
    add_acl_subcommand(*acl,
                       "list",
                       "List all ACLs, or those that apply to a user or resource",
                       action);
    add_acl_subcommand(*acl,
                       "remove",
                       "Remove the ACLs that 'add' creates with the same options",
                       action);
}

}  // namespace glasslog::cli
