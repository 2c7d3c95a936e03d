#include "gui/model/text/offers.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

// Words of the scenario language. Each is followed by its value, or stands alone.
const std::map<std::string_view, const char*> setting_names = {
    {"batch", "max.poll.records"},
    {"from", "auto.offset.reset"},
    {"heartbeat", "heartbeat.interval.ms"},
    {"idempotent", "enable.idempotence=true"},
    {"linger", "linger.ms"},
    {"poll-interval", "max.poll.interval.ms"},
    {"request-timeout", "request.timeout.ms"},
    {"session", "session.timeout.ms"},
    {"keyed", tr_later("a key for each record")},
    {"partitions", tr_later("partitions")},
    {"replicas", tr_later("replicas")},
    {"static", tr_later("a static member (group.instance.id)")},
    {"after", tr_later("after processing")},
    {"before", tr_later("before processing")},
    {"auto", tr_later("automatic")}};

}  // namespace

std::string offer_text(const std::string& offer, const Head& head, Translator tr) {
    const auto change = std::ranges::find(head.settings, offer, &trace::SettingChange::text);
    return change == head.settings.end() ? offer : offer_text(*change, tr);
}

std::string offer_text(const trace::SettingChange& change, Translator tr) {
    const auto named = [&tr](const std::string& word) {
        const auto found = setting_names.find(word);
        return found == setting_names.end() ? word : tr(found->second);
    };
    if (change.setting.empty()) return change.text;
    const std::string text = change.subject + ": " + named(change.setting);
    if (change.value.empty()) return text;
    const std::string old = change.old_value.empty() ? "" : named(change.old_value) + " ";
    return fmt::format("{} {}→ {}", text, old, named(change.value));
}

}  // namespace glasslog::gui
