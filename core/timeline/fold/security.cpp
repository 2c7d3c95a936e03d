// Logins, denials and attacks, as notes of the node that has opened the connection.

#include "core/trace/kinds/security.hpp"

#include "core/timeline/fold/rule.hpp"

#include <algorithm>
#include <array>

namespace glasslog::trace {
namespace {

void note_security(const Step& step, std::int64_t connection, SecuritySign sign, std::string text) {
    const auto found = step.snapshot.connections->find(connection);
    if (found == step.snapshot.connections->end()) return;
    const NodeId client = found->second.from;
    if (!step.snapshot.nodes->contains(client)) return;
    step.snapshot.nodes.edit()[client].edit().security[sign] = {std::move(text),
                                                                step.event.time,
                                                                step.event.id};
}

void logged_in(const Step& step, const kinds::LoggedIn& k) {
    note_security(step, k.connection, SecuritySign::login, k.principal);
}

void login_rejected(const Step& step, const kinds::LoginRejected& k) {
    note_security(step, k.connection, SecuritySign::rejected, "");
}

void access_denied(const Step& step, const kinds::AccessDenied& k) {
    note_security(step, k.connection, SecuritySign::denied, k.operation + " " + k.resource);
}

void overheard(const Step& step, const kinds::Overheard& k) {
    using enum SecuritySign;
    constexpr SecuritySign by_message_part[]{name, password, proof, record, ciphertext};
    static_assert(std::size(by_message_part) == spellings_of<MessagePart>.size());
    if (const auto part = k.what.value())
        note_security(step, k.connection, by_message_part[static_cast<std::size_t>(*part)], k.text);
}

void meddled(const Step& step, const kinds::Meddled& k) {
    if (k.what == MessagePart::record)
        note_security(step, k.connection, SecuritySign::forged, k.after);
}

void tls_failed(const Step& step, const kinds::TlsFailed& k) {
    note_security(step,
                  k.connection,
                  k.expired.empty() ? SecuritySign::broken : SecuritySign::expired,
                  k.expired);
}

}  // namespace

void note_attack(const Step& step, const kinds::FaultInjected& fault) {
    using enum FaultSort;
    const bool is_renewal = fault.sort == certificate_renewed;
    const FaultSort sort = is_renewal ? certificate_expired : fault.sort.value().value_or(other);
    if (sort != eavesdropper && sort != meddler && sort != certificate_expired) return;
    const std::vector<std::string> targets = fault.targets.items();
    if (targets.empty()) return;
    const auto& nodes = *step.snapshot.nodes;
    const auto node = std::ranges::find_if(nodes, [&](const auto& entry) {
        return entry.second->name == targets.front();
    });
    if (node == nodes.end()) return;
    const NodeId id = node->first;
    std::vector<AttackPicture>& attacks = step.snapshot.nodes.edit()[id].edit().attacks;
    const AttackPicture attack{sort, targets.size() > 1 ? targets[1] : ""};
    std::erase(attacks, attack);
    if (!fault.is_end() && !is_renewal) attacks.push_back(attack);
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
