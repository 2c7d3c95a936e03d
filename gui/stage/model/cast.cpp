#include "gui/stage/model/cast.hpp"

#include "core/trace/stage_names.hpp"
#include "gui/model/partitions.hpp"

namespace glasslog::gui {
namespace {

// "orders-2" is "orders (partition 2)" if `orders` is an actor. Any other name stays as it is.
std::string partition_in_words(const Cast& cast, const std::string& name, const Translator& tr) {
    const auto named = partition_named(name);
    if (!named || !cast.actors.contains(named->topic)) return name;
    return tr("%1 (partition %2)", cast.name_of(named->topic, tr), named->partition);
}

}  // namespace

std::string Cast::name_of(const std::string& name, const Translator& tr) const {
    if (const auto actor = actors.find(name); actor != actors.end()) return tr(actor->second.name);
    const auto numbered = trace::default_stage_name(name);
    return numbered ? tr(numbered->en) : name;
}

std::string Cast::word_of(const std::string& text, const Translator& tr) const {
    if (words.empty()) return text;
    if (const auto word = words.find(text); word != words.end()) return tr(word->second.name);
    const std::size_t end = text.find_first_of(" =,/");
    if (end == std::string::npos) return text;
    return word_of(text.substr(0, end), tr) + text[end] + word_of(text.substr(end + 1), tr);
}

std::string Cast::text_of(Phrase text, const Translator& tr) const {
    if (text.pattern.empty()) return {};
    for (std::string& argument : text.arguments) {
        std::string name = name_of(argument, tr);
        if (name == argument && !words.contains(name))
            name = partition_in_words(*this, argument, tr);
        argument = name == argument ? word_of(argument, tr) : std::move(name);
    }
    return tr(text);
}

std::optional<Icon> Cast::icon_of(const std::string& name) const {
    const auto actor = actors.find(name);
    return actor == actors.end() ? std::nullopt : actor->second.icon;
}

}  // namespace glasslog::gui
