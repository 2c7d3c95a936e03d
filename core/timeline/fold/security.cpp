// Logins, denials and attacks, as notes of the node that has opened the connection.

#include "core/trace/kinds/security.hpp"

#include "core/timeline/fold/rule.hpp"
#include "core/trace/kinds/security.hpp"

#include <algorithm>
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
    note_security(step, k.connection, k.what.text(), k.text);
}

void meddled(const Step& step, const kinds::Meddled& k) {
    if (k.what == MessagePart::record) note_security(step, k.connection, "forged", k.after);
}

void tls_failed(const Step& step, const kinds::TlsFailed& k) {
    note_security(step, k.connection, k.expired.empty() ? "broken" : "expired", k.expired);
}

}  // namespace

// "eavesdrop p1 | b1" is the note "eavesdrop | b1" of p1, until "heal eavesdrop p1 | b1".
void note_attack(const Step& step, std::string_view text) {
    const auto next_word = [&text] {
        const std::string word(text.substr(0, text.find(' ')));
        text.remove_prefix(std::min(text.size(), word.size() + 1));
        return word;
    };
    std::string verb = next_word();
    const bool is_over = verb == "heal" || verb == "renew-certificate";
    if (is_over) verb = verb == "heal" ? next_word() : "expire-certificate";
    if (verb != "eavesdrop" && verb != "meddle" && verb != "expire-certificate") return;
    const std::string name = next_word();
    const auto& nodes = *step.snapshot.nodes;
    const auto node =
        std::ranges::find_if(nodes, [&](const auto& entry) { return entry.second->name == name; });
    if (node == nodes.end()) return;
    const NodeId id = node->first;
    auto& notes = step.snapshot.nodes.edit()[id].edit().security;
    const std::string sort = text.empty() ? verb : verb + " " + std::string(text);
    notes[sort] = {"", step.event.time, step.event.id};
    if (is_over) notes.erase(sort);
}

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
