#include "gui/model/text/security_texts.hpp"

namespace glasslog::gui {
namespace {

// lasts: how long the map shows it.
struct SecuritySort {
    std::string_view name;
    const char* title;
    Duration lasts;
};

// The most important first.
constexpr SecuritySort security_sorts[]{
    {"expired", tr_later("TLS fails"), Duration::milliseconds(1500)},
    {"broken", tr_later("TLS: changed message"), Duration::seconds(1)},
    {"rejected", tr_later("login rejected"), Duration::seconds(2)},
    {"denied", tr_later("denied"), Duration::seconds(1)},
    {"forged", tr_later("forged"), Duration::seconds(1)},
    {"password", tr_later("password leaked"), Duration::seconds(2)},
    {"proof", tr_later("proof leaked"), Duration::seconds(1)},
    {"record", tr_later("leaked"), Duration::seconds(1)},
    {"ciphertext", tr_later("ciphertext"), Duration::seconds(1)},
    {"name", tr_later("name leaked"), {}},
    {"login", tr_later("logged in"), {}}};

// sort: "eavesdrop | b1". A meddler matters more than an eavesdropper on the same link.
void mark_links(const trace::Snapshot& snapshot,
                NodeId id,
                const std::string& sort,
                std::map<std::pair<NodeId, NodeId>, std::string>& links) {
    const std::string peer = sort.substr(sort.rfind(' ') + 1);
    for (const auto& [other_id, other] : *snapshot.nodes) {
        if (other->name != peer && peer != "others") continue;
        std::string& attacker = links[std::minmax(id, other_id)];
        if (sort.starts_with("meddle")) attacker = tr_later("meddler");
        if (attacker.empty()) attacker = tr_later("eavesdropper");
    }
}

}  // namespace

std::string security_title(const std::string& sort, Translator tr) {
    for (const SecuritySort& one : security_sorts) {
        if (one.name == sort) return tr(one.title);
    }
    return {};
}

std::map<std::pair<NodeId, NodeId>, std::string> attackers_of(const trace::Snapshot& snapshot) {
    std::map<std::pair<NodeId, NodeId>, std::string> links;
    for (const auto& [id, node] : *snapshot.nodes) {
        for (const auto& [sort, note] : node->security) {
            if (sort.find(" | ") != std::string::npos) mark_links(snapshot, id, sort, links);
        }
    }
    return links;
}

bool has_expired_certificate(const trace::NodePicture& node) {
    return node.security.contains("expire-certificate");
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
        const auto note = notes.find(std::string(sort.name));
        if (note == notes.end() || note->second.time + sort.lasts <= now) continue;
        return SecurityWarning{tr(sort.title), note->second.text};
    }
    return std::nullopt;
}

}  // namespace glasslog::gui
