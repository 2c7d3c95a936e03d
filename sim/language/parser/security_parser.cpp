#include "sim/language/parser/security_parser.hpp"

#include "sim/faults/duration_text.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::sim {
namespace {

using protocol::Acl;

// In the order of their numbers, which begin at 2.
const std::vector<std::string> acl_operation_words{"all",
                                                   "read",
                                                   "write",
                                                   "create",
                                                   "delete",
                                                   "alter",
                                                   "describe",
                                                   "cluster-action",
                                                   "describe-configs",
                                                   "alter-configs",
                                                   "idempotent-write"};
const std::vector<std::string> acl_resource_words{"topic", "group", "cluster", "transactional-id"};

Expected<std::int8_t, InputError> take_acl_number(TokenReader& line,
                                                  const std::vector<std::string>& words) {
    const std::string word = TRY(line.take_one_of(words));
    return static_cast<std::int8_t>(std::ranges::find(words, word) - words.begin() + 2);
}

std::vector<std::string> users_and(const SecuritySpec& spec, std::vector<std::string> others) {
    for (const auto& [user, password] : spec.passwords)
        others.push_back(user);
    return others;
}

std::string print_acl(const Acl& acl) {
    const bool has_name = acl.type != protocol::ResourceType::cluster;
    return fmt::format("{} {} {} {}{}{}",
                       acl.permission == protocol::Permission::allow ? "allow" : "deny",
                       acl.principal.substr(acl.principal.find(':') + 1),
                       acl_operation_words[static_cast<std::size_t>(acl.operation) - 2],
                       acl_resource_words[static_cast<std::size_t>(acl.type) - 2],
                       has_name ? " " + acl.resource : "",
                       acl.pattern == protocol::PatternType::prefixed ? "*" : "");
}

std::string print_login(const SecuritySpec& spec, const std::string& client) {
    const auto found = spec.logins.find(client);
    if (found == spec.logins.end()) return {};
    const LoginSpec& login = found->second;
    std::string out = fmt::format("\nlogin    {} as {}", client, login.user);
    if (login.is_plain) out += " by plain";
    return login.password.empty() ? out : out + " password " + login.password;
}

Expected<void, InputError> take_protections(TokenReader& line, Scenario& into) {
    const TextPlace place = line.place();
    const auto refuse = [&](const Wording& what, const Wording& expected) {
        return Unexpected{line.error_at(place, what, expected, {})};
    };
    SecuritySpec& spec = into.security;
    if (spec.is_given)
        return refuse(phrase("a second security line"), phrase("one line with all its words"));
    if (into.brokers.empty())
        return refuse(phrase("security protects brokers, but the cluster has no brokers"),
                      phrase("a line such as cluster brokers b1 above"));
    // The first users and ACLs get into the metadata when the controllers are formatted.
    if (into.controllers.empty() && !into.is_zookeeper_mode) {
        into.controllers = into.brokers;
        into.is_combined = true;
    }
    spec.is_given = true;
    if (line.skip("none")) return {};
    do {
        const std::string word =
            TRY(line.take_one_of({"tls", "sasl", "session", "acls", "allow-without-acl"}));
        if (word == "tls") spec.has_tls = true;
        if (word == "sasl") spec.has_sasl = true;
        if (word == "session") spec.session_max = TRY(line.take_timeout());
        if (word == "acls") spec.has_acls = true;
        if (word == "allow-without-acl") spec.allows_without_acl = true;
    } while (!line.is_at_end());
    if (spec.has_acls && into.is_zookeeper_mode)
        return refuse(phrase("simulated ZooKeeper mode has no ACLs"),
                      phrase("no acls, or coordination kraft"));
    if (spec.has_acls && !spec.has_tls && !spec.has_sasl)
        return refuse(phrase("without logins, no ACL can tell a server from a client"),
                      phrase("tls or sasl, too"));
    if (spec.session_max > Duration() && !spec.has_sasl)
        return refuse(phrase("only a login by SASL has a session"), phrase("sasl, too"));
    if (spec.allows_without_acl && !spec.has_acls)
        return refuse(phrase("without an authorizer, everything is allowed anyway"),
                      phrase("acls, too"));
    return {};
}

Expected<void, InputError> take_user(TokenReader& line, SecuritySpec& spec) {
    const std::string name = line.peek().text;
    if (std::ranges::count(users_and(spec, {cluster_user, "ANONYMOUS", "*"}), name) > 0)
        return Unexpected{line.error(phrase("the name of a new user"))};
    TRY(line.take_word(phrase("the name of a new user")));
    spec.passwords[name] = name + "-secret";
    if (line.skip("password")) spec.passwords[name] = TRY(line.take_word(phrase("a password")));
    return {};
}

Expected<std::vector<std::string>, InputError> take_clients(TokenReader& line,
                                                            const Scenario& above) {
    std::vector<std::string> loads;
    for (const LoadSpec& load : above.loads)
        loads.push_back(load.client);
    std::vector<std::string> clients;
    do {
        clients.push_back(TRY(line.take_name(phrase("a load defined above"), loads)));
    } while (line.skip(","));
    return clients;
}

Expected<void, InputError> take_login(TokenReader& line, Scenario& into) {
    std::vector<std::string> clients{other_loads_word};
    if (!line.skip(other_loads_word)) clients = TRY(take_clients(line, into));
    TRY(line.take_one_of({"as"}));
    LoginSpec login{
        TRY(line.take_name(phrase("a user"), users_and(into.security, {cluster_user})))};
    if (!line.is_at_end()) TRY(require_security(line, "password", into.security));
    const bool has_only_plain = into.is_zookeeper_mode && into.security.has_sasl;
    const TextPlace place = line.place();
    login.is_plain = has_only_plain;
    if (line.skip("by")) login.is_plain = TRY(line.take_one_of({"plain", "scram"})) == "plain";
    if (has_only_plain && !login.is_plain)
        return Unexpected{line.error_at(place,
                                        phrase("simulated ZooKeeper mode has no SCRAM"),
                                        Wording::verbatim("by plain"),
                                        {})};
    if (line.skip("password")) login.password = TRY(line.take_word(phrase("a password")));
    for (const std::string& client : clients)
        into.security.logins[client] = login;
    return {};
}

InputError missing_security(const TokenReader& line, std::string_view word, const char* missing) {
    return line.error_at(line.place(),
                         phrase("%1 does not fit the security of this cluster", word),
                         phrase("a line such as security %1 above", missing),
                         {});
}

}  // namespace

bool is_security_line(std::string_view word) {
    return word == "security" || word == "user" || word == "login" || word == "plaintext" ||
           word == "acl";
}

Expected<void, InputError> require_security(const TokenReader& line,
                                            const std::string& word,
                                            const SecuritySpec& spec) {
    const char* missing = nullptr;
    const bool is_of_users = word == "user" || word == "login" || word == "plaintext";
    if (is_of_users && !spec.has_tls && !spec.has_sasl) missing = "sasl";
    if (word == "password" && !spec.has_sasl) missing = "sasl";
    if (word.ends_with("acl") && !spec.has_acls) missing = "sasl acls";
    if (missing == nullptr) return {};
    return Unexpected{missing_security(line, word, missing)};
}

Expected<void, InputError> require_security(const TokenReader& line,
                                            const FaultKind& fault,
                                            const SecuritySpec& spec) {
    const char* missing = nullptr;
    if (fault.security == SecurityNeed::any_line && !spec.is_given) missing = "none";
    if (fault.security == SecurityNeed::tls && !spec.has_tls) missing = "tls";
    if (fault.security == SecurityNeed::acls && !spec.has_acls) missing = "sasl acls";
    if (missing == nullptr) return {};
    return Unexpected{missing_security(line, fault.name, missing)};
}

Expected<Acl, InputError> take_acl(TokenReader& line, const SecuritySpec& spec) {
    Acl acl;
    if (TRY(line.take_one_of({"allow", "deny"})) == "deny")
        acl.permission = protocol::Permission::deny;
    acl.principal =
        "User:" + TRY(line.take_name(phrase("a user"), users_and(spec, {"*", "ANONYMOUS"})));
    acl.operation = protocol::AclOperation{TRY(take_acl_number(line, acl_operation_words))};
    acl.type = protocol::ResourceType{TRY(take_acl_number(line, acl_resource_words))};
    acl.resource = protocol::cluster_resource;
    if (acl.type == protocol::ResourceType::cluster) return acl;
    acl.resource = TRY(line.take_word(phrase("a name, a prefix such as pay*, or *")));
    if (acl.resource.size() > 1 && acl.resource.ends_with('*')) {
        acl.resource.pop_back();
        acl.pattern = protocol::PatternType::prefixed;
    }
    return acl;
}

Expected<void, InputError> take_security_line(TokenReader& line,
                                              const std::string& word,
                                              Scenario& into) {
    TRY(require_security(line, word, into.security));
    if (word == "security") TRY(take_protections(line, into));
    if (word == "user") TRY(take_user(line, into.security));
    if (word == "login") TRY(take_login(line, into));
    if (word == "plaintext") {
        const std::vector<std::string> clients = TRY(take_clients(line, into));
        into.security.plaintext.insert(clients.begin(), clients.end());
    }
    if (word == "acl") into.security.acls.push_back(TRY(take_acl(line, into.security)));
    return line.take_end();
}

std::string print_security(const Scenario& scenario) {
    const SecuritySpec& spec = scenario.security;
    if (!spec.is_given) return {};
    std::string out = "security";
    if (!spec.has_tls && !spec.has_sasl) out += " none";
    if (spec.has_tls) out += " tls";
    if (spec.has_sasl) out += " sasl";
    if (spec.session_max > Duration()) out += " session " + duration_text(spec.session_max);
    if (spec.has_acls) out += " acls";
    if (spec.allows_without_acl) out += " allow-without-acl";
    for (const auto& [user, password] : spec.passwords)
        out += fmt::format("\nuser     {} password {}", user, password);
    for (const LoadSpec& load : scenario.loads) {
        if (spec.plaintext.contains(load.client)) out += "\nplaintext " + load.client;
        out += print_login(spec, load.client);
    }
    out += print_login(spec, other_loads_word);
    for (const Acl& acl : spec.acls)
        out += "\nacl      " + print_acl(acl);
    return out + "\n";
}

std::string print_acl_step(const AclStep& step) {
    return (step.is_added ? "add-acl " : "remove-acl ") + print_acl(step.acl);
}

}  // namespace glasslog::sim
