// Logins, denials and attacks, as notes of the node that has opened the connection.

#include "core/trace/kinds/security.hpp"

#include "core/trace/fold/rule.hpp"
#include "core/trace/kinds/simulated/wire.hpp"

#include <array>

namespace glasslog::trace {
namespace {

void note_security(const Step& step,
                   std::int64_t connection,
                   const std::string& sort,
                   std::string text) {
    const auto found = step.snapshot.connections->find(connection);
    if (found == step.snapshot.connections->end()) return;
    const NodeId client = found->second.from;
    if (!step.snapshot.nodes->contains(client)) return;
    step.snapshot.nodes.edit()[client].edit().security[sort] = {std::move(text),
                                                                step.event.time,
                                                                step.event.id};
}

void logged_in(const Step& step, const kinds::LoggedIn& k) {
    note_security(step, k.connection, "login", k.principal);
}

void login_rejected(const Step& step, const kinds::LoginRejected& k) {
    note_security(step, k.connection, "rejected", "");
}

void access_denied(const Step& step, const kinds::AccessDenied& k) {
    note_security(step, k.connection, "denied", k.operation + " " + k.resource);
}

void overheard(const Step& step, const kinds::Overheard& k) {
    note_security(step, k.connection, k.what, k.text);
}

void meddled(const Step& step, const kinds::Meddled& k) {
    if (k.what == "record") note_security(step, k.connection, "forged", k.after);
}

void tls_failed(const Step& step, const kinds::TlsFailed& k) {
    note_security(step, k.connection, k.expired.empty() ? "broken" : "expired", k.expired);
}

}  // namespace

std::span<const Rule> security_rules() {
    static constexpr std::array rules{rule<logged_in>,
                                      rule<login_rejected>,
                                      rule<access_denied>,
                                      rule<overheard>,
                                      rule<meddled>,
                                      rule<tls_failed>};
    return rules;
}

}  // namespace glasslog::trace
