#include "gui/stage/model/cast.hpp"

#include "core/base/text/parse.hpp"

namespace glasslog::gui {

std::string Cast::name_of(const std::string& name, const Translator& tr) const {
    if (const auto actor = actors.find(name); actor != actors.end()) return tr(actor->second.name);
    constexpr std::pair<std::string_view, const char*> numbered[] = {
        {"b", tr_later("Broker %1")},
        {"c", tr_later("Controller %1")},
        {"z", tr_later("ZooKeeper %1")},
        {"consumer-", tr_later("consumer %1")},
        {"producer-", tr_later("producer %1")}};
    for (const auto& [prefix, pattern] : numbered) {
        if (!name.starts_with(prefix)) continue;
        const auto number =
            parse_number<std::uint32_t>(std::string_view(name).substr(prefix.size()));
        if (number) return tr(pattern, *number);
    }
    return name;
}

std::optional<Icon> Cast::icon_of(const std::string& name) const {
    const auto actor = actors.find(name);
    return actor == actors.end() ? std::nullopt : actor->second.icon;
}

}  // namespace glasslog::gui
