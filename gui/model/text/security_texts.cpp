#include "gui/model/text/security_texts.hpp"

namespace glasslog::gui {
namespace {

// The map shows a sign for as long as it `lasts`.
struct SecuritySort {
    trace::SecuritySign sign;
    const char* title;
    Duration lasts;
};

// The most important first.
constexpr SecuritySort security_sorts[]{
    {trace::SecuritySign::expired, tr_later("TLS fails"), Duration::milliseconds(1500)},
    {trace::SecuritySign::broken, tr_later("TLS: changed message"), Duration::seconds(1)},
    {trace::SecuritySign::rejected, tr_later("login rejected"), Duration::seconds(2)},
    {trace::SecuritySign::denied, tr_later("denied"), Duration::seconds(1)},
    {trace::SecuritySign::forged, tr_later("forged"), Duration::seconds(1)},
    {trace::SecuritySign::password, tr_later("password leaked"), Duration::seconds(2)},
    {trace::SecuritySign::proof, tr_later("proof leaked"), Duration::seconds(1)},
    {trace::SecuritySign::record, tr_later("leaked"), Duration::seconds(1)},
    {trace::SecuritySign::ciphertext, tr_later("ciphertext"), Duration::seconds(1)},
    {trace::SecuritySign::name, tr_later("name leaked"), {}},
    {trace::SecuritySign::login, tr_later("logged in"), {}}};

// A meddler matters more than an eavesdropper on the same link.
void mark_links(const trace::Snapshot& snapshot,
                NodeId id,
                const trace::AttackPicture& attack,
                std::map<std::pair<NodeId, NodeId>, std::string>& links) {
    for (const auto& [other_id, other] : *snapshot.nodes) {
        if (other->name != attack.peer && attack.peer != "others") continue;
        std::string& attacker = links[std::minmax(id, other_id)];
        if (attack.sort == trace::FaultSort::meddler) attacker = tr_later("meddler");
        if (attacker.empty()) attacker = tr_later("eavesdropper");
    }
}

}  // namespace

std::string security_title(trace::SecuritySign sign, Translator tr) {
    for (const SecuritySort& one : security_sorts) {
        if (one.sign == sign) return tr(one.title);
    }
    return {};
}

std::map<std::pair<NodeId, NodeId>, std::string> attackers_of(const trace::Snapshot& snapshot) {
    std::map<std::pair<NodeId, NodeId>, std::string> links;
    for (const auto& [id, node] : *snapshot.nodes) {
        for (const trace::AttackPicture& attack : node->attacks) {
            if (!attack.peer.empty()) mark_links(snapshot, id, attack, links);
        }
    }
    return links;
}

bool has_expired_certificate(const trace::NodePicture& node) {
    return std::ranges::count(node.attacks,
                              trace::FaultSort::certificate_expired,
                              &trace::AttackPicture::sort) > 0;
}

std::optional<SecurityWarning> security_warning(const trace::Snapshot& snapshot,
                                                NodeId client,
                                                Instant now,
                                                Translator tr) {
    const auto node = snapshot.nodes->find(client);
    if (node == snapshot.nodes->end()) return std::nullopt;
    const auto& notes = node->second->security;
    for (const SecuritySort& sort : security_sorts) {
        if (sort.lasts == Duration()) break;
        const auto note = notes.find(sort.sign);
        if (note == notes.end() || note->second.time + sort.lasts <= now) continue;
        return SecurityWarning{tr(sort.title), note->second.text};
    }
    return std::nullopt;
}

}  // namespace glasslog::gui
