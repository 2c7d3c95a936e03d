#include "gui/model/zookeeper/znode_texts.hpp"

#include "core/base/text/parse.hpp"
#include "core/trace/kinds/zookeeper.hpp"
#include "gui/model/zookeeper/ensemble.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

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

NodeId leader_in_state(std::string_view data) {
    const auto id = parse_digits<std::int32_t>(member_in(data, "leader").value_or(""));
    return id ? NodeId(*id) : no_node;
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

std::string notification_text(const trace::NotificationPicture& notification,
                              const trace::Snapshot& now,
                              Translator tr) {
    std::vector<std::string> receivers;
    for (const auto& [id, delivery] : notification.receivers) {
        const trace::SessionPicture* const session = now.zookeeper->session(id);
        std::string name = session_name(now, id);
        if (delivery == trace::Delivery::received) name += " ✓";
        if (delivery == trace::Delivery::lost) name += " ✕";
        if (delivery == trace::Delivery::sent && session != nullptr &&
            session->seen == trace::SeenState::connected)
            name += " …";
        receivers.push_back(std::move(name));
    }
    std::ranges::sort(receivers);
    if (receivers.size() > named_receivers_max)
        receivers = {tr(plural("%1 client", "%1 clients", receivers.size()))};
    return tr("watch: %1 %2 → %3", notification.type, notification.path, join(receivers, ", "));
}

}  // namespace glasslog::gui
