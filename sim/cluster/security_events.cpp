// Counts and describes logins, denials and attacks; a part of ScenarioSecurity.

#include "core/trace/kinds/security.hpp"
#include "sim/cluster/scenario_security.hpp"

namespace glasslog::sim {

bool ScenarioSecurity::see(const trace::Event& event) {
    namespace kinds = trace::kinds;
    if (!spec_.is_given) return false;
    if (const auto opened = trace::decode<kinds::ConnectionOpened>(event))
        connections_[opened->connection] = {opened->from, opened->to};
    const std::uint16_t number = event.kind.value();
    if (number < kinds::LoggedIn::kind.number || number > kinds::TlsFailed::kind.number)
        return false;
    const trace::AnyKind kind = trace::decode(event);
    see_access(kind);
    see_wire(kind, event.node);
    return true;
}

void ScenarioSecurity::see_access(const trace::AnyKind& kind) {
    namespace kinds = trace::kinds;
    // {0} is the client, {1} the server.
    const auto say = [&](std::int64_t id,
                         const char* en,
                         const char* pt,
                         std::string_view a,
                         std::string_view b) {
        const std::string& client = world_.name_of(ends(id).client);
        const std::string& server = world_.name_of(ends(id).server);
        const std::string text = fmt::format(fmt::runtime(en), client, server, a, b);
        note(text, text, fmt::format(fmt::runtime(pt), client, server, a, b));
    };
    kind.match(
        [&](const kinds::LoggedIn& e) {
            ++counts_of(e.connection).logins;
            if (!is_load(world_.name_of(ends(e.connection).client))) return;
            say(e.connection,
                "{0} logs in at {1} as {2} ({3})",
                "{0} autentica-se em {1} como {2} ({3})",
                e.principal,
                e.mechanism);
        },
        [&](const kinds::LoginRejected& e) {
            ++counts_of(e.connection).rejected_logins;
            say(e.connection,
                "{1} rejects the login of {0}: {2}",
                "{1} rejeita o login de {0}: {2}",
                e.reason,
                "");
        },
        [&](const kinds::AccessDenied& e) {
            ++counts_of(e.connection).denials;
            const bool has_rule = !e.rule.empty();
            say(e.connection,
                has_rule ? "{1} denies {0} {2}, by the ACL {3}"
                         : "{1} denies {0} {2}: no ACL allows it",
                has_rule ? "{1} nega a {0} {2}, pela ACL {3}"
                         : "{1} nega a {0} {2}: nenhuma ACL permite",
                fmt::format("({}) {} {}", e.principal, e.operation, e.resource),
                e.rule);
        });
}

void ScenarioSecurity::see_wire(const trace::AnyKind& kind, NodeId node) {
    namespace kinds = trace::kinds;
    static const std::map<std::string, const char*> in_portuguese{
        {"name", "o nome"},
        {"password", "a senha"},
        {"proof", "a prova"},
        {"record", "o registro"},
        {"ciphertext", "o texto cifrado"}};
    const std::string& name = world_.name_of(node);
    kind.match(
        [&](const kinds::Overheard& e) {
            if (e.what == trace::MessagePart::password)
                ++counts_of(e.connection).overheard_passwords;
            if (e.what == trace::MessagePart::record) ++counts_of(e.connection).overheard_records;
            note("overheard " + name + e.what.text(),
                 fmt::format("an eavesdropper reads from {} the {} {}", name, e.what, e.text),
                 fmt::format("um espião lê de {} {} {}",
                             name,
                             in_portuguese.at(e.what.text()),
                             e.text));
        },
        [&](const kinds::Meddled& e) {
            if (e.what == trace::MessagePart::record) ++counts_of(e.connection).forged_records;
            note("meddled " + name,
                 fmt::format("a meddler turns {} from {} into {}", e.before, name, e.after),
                 fmt::format("um intruso troca {} de {} por {}", e.before, name, e.after));
        },
        [&](const kinds::TlsFailed& e) {
            ++counts_of(e.connection).tls_failures;
            const bool is_changed = e.expired.empty();
            const std::string en = is_changed ? "a message was changed"
                                              : "the certificate " + e.expired + " has expired";
            const std::string pt =
                is_changed ? "uma mensagem foi alterada" : "o certificado " + e.expired + " venceu";
            note(name + en,
                 name + " closes a TLS connection: " + en,
                 name + " fecha uma conexão TLS: " + pt);
        });
}

ConnectionCounts& ScenarioSecurity::counts_of(std::int64_t connection) {
    return counts_[ends(connection).client];
}

void ScenarioSecurity::note(const std::string& key, const std::string& en, const std::string& pt) {
    if (on_note_ && noted_.insert(key).second) on_note_(en, pt);
}

}  // namespace glasslog::sim
