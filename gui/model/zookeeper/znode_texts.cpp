#include "gui/model/zookeeper/znode_texts.hpp"

#include "core/trace/kinds/zookeeper.hpp"
#include "gui/model/zookeeper/ensemble.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

namespace kinds = trace::kinds;

constexpr std::size_t named_receivers_max = 4;

// The value of a member, up to the comma or brace that ends it. The JSON may be cut short, so no
// parser would accept it.
std::optional<std::string_view> member_in(std::string_view json, std::string_view name) {
    const std::string key = fmt::format("\"{}\":", name);
    const std::size_t at = json.find(key);
    if (at == json.npos) return std::nullopt;
    json.remove_prefix(at + key.size());
    int depth = 0;
    for (std::size_t i = 0; i < json.size(); ++i) {
        if (json[i] == '[' || json[i] == '{') ++depth;
        if (json[i] == ']' || json[i] == '}') --depth;
        if (depth < 0 || (depth == 0 && json[i] == ',')) return json.substr(0, i);
    }
    return json;
}

std::string znode_sentence(const kinds::ZnodeChanged& k,
                           const trace::Snapshot& names,
                           Translator tr) {
    if (k.change == "found") return tr("%1 exists, version %2", k.path, k.version);
    if (k.change == "changed" && k.by != 0)
        return tr("%1 writes %2: %3", session_name(names, k.by), k.path, data_summary(k.data));
    if (k.change == "changed") return tr("%1 is changed to version %2", k.path, k.version);
    if (k.change == "deleted") return tr("%1 is deleted", k.path);
    if (k.owner == 0) return tr("%1 is created", k.path);
    return tr("%1 is created, ephemeral, owned by %2", k.path, session_name(names, k.owner));
}

std::string session_sentence(const kinds::SessionChanged& k,
                             const trace::Snapshot& names,
                             Translator tr) {
    const std::string name = session_name(names, k.session);
    const std::string server = server_name(names, k.server);
    if (k.change == "expired") return tr("the session of %1 expires", name);
    if (k.change == "closed") return tr("the session of %1 is closed", name);
    if (k.change == "gone") return tr("the session of %1 is no longer listed", name);
    if (k.change == "found") return tr("%1 has a session", name);
    if (k.change == "resumed") return tr("the session of %1 continues at %2", name, server);
    const std::string timeout = seconds_text(Duration::milliseconds(k.timeout_ms));
    return tr("the session of %1 begins at %2, timeout %3", name, server, timeout);
}

std::string seen_sentence(const kinds::SessionSeen& k, Translator tr) {
    if (k.state == "connected") return tr("is connected to ZooKeeper");
    if (k.state == "expired") return tr("finds that its session has expired");
    return k.state == "closed" ? tr("has closed its session") : tr("connects to ZooKeeper");
}

std::string claim_sentence(const kinds::RoleClaimed& k, Translator tr) {
    if (is_controller_path(k.path)) {
        if (k.state == "trying") return tr("tries to create /controller");
        if (k.state == "found") return tr("controller, epoch %1", k.token);
        if (k.state == "won") return tr("has created /controller: controller, epoch %1", k.token);
        return k.state == "lost" ? tr("is too late: /controller exists")
                                 : tr("is no longer the controller");
    }
    if (k.state == "trying") return tr("asks for the lock %1", k.path);
    if (k.state == "won") return tr("gets the lock %1, token %2", k.path, k.token);
    return k.state == "lost" ? tr("loses its claim to the lock %1", k.path)
                             : tr("no longer holds the lock %1", k.path);
}

// Kafka's requests are capitalised, and their token is the controller epoch.
std::string token_sentence(const kinds::TokenChecked& k,
                           const trace::Snapshot& names,
                           Translator tr) {
    const bool is_of_kafka = !k.what.empty() && k.what[0] >= 'A' && k.what[0] <= 'Z';
    std::string token = is_of_kafka ? tr("epoch %1", k.token) : tr("token %1", k.token);
    if (k.token < k.newest_token) token = tr("%1 is older than %2", token, k.newest_token);
    const std::string what = k.what == "write" ? tr("a write") : k.what;
    const std::string from = names.node_name(NodeId(k.from));
    if (!k.is_accepted) return tr("rejects %1 from %2: %3", what, from, token);
    return k.token < k.newest_token ? tr("accepts %1 from %2, although %3", what, from, token)
                                    : tr("accepts %1 from %2, %3", what, from, token);
}

}  // namespace

std::string data_text(std::string_view data) {
    std::string text;
    for (const char byte : data) {
        const bool is_plain = byte >= ' ' && byte <= '~';
        text += is_plain ? std::string(1, byte) : fmt::format("\\x{:02x}", std::uint8_t(byte));
    }
    return text;
}

std::string data_summary(std::string_view data) {
    std::vector<std::string> members;
    for (const char* name : {"brokerid", "leader", "isr", "endpoints", "partitions", "config"}) {
        const auto value = data.starts_with('{') ? member_in(data, name) : std::nullopt;
        if (!value) continue;
        std::string text = data_text(*value);
        std::erase_if(text, [](char letter) { return letter == '"' || letter == '\\'; });
        if (name != std::string_view("endpoints")) {
            members.push_back(fmt::format("{}: {}", name, text));
        } else if (const std::size_t host = text.find("://"); host != text.npos) {
            members.push_back(text.substr(host + 3, text.find_first_of(",]", host) - host - 3));
        }
    }
    return members.empty() ? data_text(data) : join(members, ", ");
}

std::string purpose_of(std::string_view path, Translator tr) {
    constexpr std::pair<std::string_view, const char*> purposes[] = {
        {"/controller", tr_later("who is the controller")},
        {"/controller_epoch", tr_later("counts the elections")},
        {"/brokers/ids", tr_later("the live brokers")},
        {"/brokers/topics", tr_later("replicas and leaders")}};
    for (const auto& [end, purpose] : purposes) {
        if (path.ends_with(end)) return tr(purpose);
    }
    return {};
}

std::string zookeeper_sentence(const trace::Event& event,
                               const trace::Snapshot& names,
                               Translator tr) {
    if (event.kind.value() < kinds::ZnodeChanged::kind.number) return {};
    const auto name = [&](std::int64_t session) { return session_name(names, session); };
    std::string text;
    trace::decode(event).match(
        [&](const kinds::ZnodeChanged& k) { text = znode_sentence(k, names, tr); },
        [&](const kinds::ZnodeWriteRejected& k) {
            text = tr("rejects %1 %2 from %3: %4", k.operation, k.path, name(k.session), k.error);
        },
        [&](const kinds::SessionChanged& k) { text = session_sentence(k, names, tr); },
        [&](const kinds::SessionRenewed& k) {
            text = tr("the session of %1 has %2 ms left", name(k.session), k.left_ms);
        },
        [&](const kinds::WatchChanged& k) {
            text = k.is_set ? tr("%1 watches %2 (%3)", name(k.session), k.path, k.type)
                            : tr("%1 no longer watches %2 (%3)", name(k.session), k.path, k.type);
        },
        [&](const kinds::WatchFired& k) {
            text = k.is_received
                       ? tr("receives the watch event %1 %2", k.event, k.path)
                       : tr("sends the watch event %1 %2 to %3", k.event, k.path, name(k.session));
        },
        [&](const kinds::ZnodeRead& k) { text = tr("reads %1: %2", k.path, data_text(k.value)); },
        [&](const kinds::SessionSeen& k) { text = seen_sentence(k, tr); },
        [&](const kinds::RoleClaimed& k) { text = claim_sentence(k, tr); },
        [&](const kinds::TokenChecked& k) { text = token_sentence(k, names, tr); });
    return text;
}

std::string notification_text(const trace::NotificationPicture& notification,
                              const trace::Snapshot& now,
                              Translator tr) {
    std::vector<std::string> receivers;
    for (const auto& [id, delivery] : notification.receivers) {
        const trace::SessionPicture* const session = now.zookeeper->session(id);
        std::string name = session_name(now, id);
        if (delivery == trace::Delivery::received) name += " ✓";
        if (delivery == trace::Delivery::lost) name += " ✕";
        if (delivery == trace::Delivery::sent && session != nullptr && session->seen == "connected")
            name += " …";
        receivers.push_back(std::move(name));
    }
    std::ranges::sort(receivers);
    if (receivers.size() > named_receivers_max)
        receivers = {tr(plural("%1 client", "%1 clients", receivers.size()))};
    return tr("watch: %1 %2 → %3", notification.type, notification.path, join(receivers, ", "));
}

}  // namespace glasslog::gui
