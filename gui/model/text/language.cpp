#include "gui/model/text/language.hpp"

#include <algorithm>

namespace glasslog::gui {

std::optional<Language> parse_language(std::string_view name) {
    const std::string_view language = name.substr(0, name.find_first_of("_.-"));
    if (language == "en") return Language::english;
    if (language == "pt") return Language::portuguese;
    return std::nullopt;
}

const char* in_portuguese(std::string_view english) {
    const auto texts = portuguese_texts();
    const auto found = std::ranges::lower_bound(texts, english, {}, [](const auto& entry) {
        return std::string_view(entry.first);
    });
    return found != texts.end() && found->first == english ? found->second : nullptr;
}

std::string Translator::translate(std::string_view english,
                                  const std::vector<std::string>& arguments) const {
    const char* const found = language_ == Language::portuguese ? in_portuguese(english) : nullptr;
    return fill_pattern(found == nullptr ? english : found, arguments);
}

std::span<const std::pair<const char*, const char*>> portuguese_texts() {
    static const auto all = [] {
        std::vector<std::pair<const char*, const char*>> texts;
        for (const auto part : {portuguese_texts_before_a(), portuguese_texts_from_a()})
            texts.insert(texts.end(), part.begin(), part.end());
        for (const auto added : {portuguese_texts_of_zookeeper(), portuguese_texts_of_security()}) {
            const auto middle = texts.insert(texts.end(), added.begin(), added.end());
            std::ranges::inplace_merge(texts, middle, {}, [](const auto& entry) {
                return std::string_view(entry.first);
            });
        }
        return texts;
    }();
    return all;
}

std::string join(const std::vector<std::string>& parts, std::string_view separator) {
    std::string out;
    for (const std::string& part : parts) {
        if (&part != &parts.front()) out += separator;
        out += part;
    }
    return out;
}

std::vector<std::string> split(std::string_view text, char separator) {
    std::vector<std::string> parts;
    while (!text.empty()) {
        const std::size_t end = std::min(text.find(separator), text.size());
        if (end > 0) parts.emplace_back(text.substr(0, end));
        text.remove_prefix(std::min(end + 1, text.size()));
    }
    return parts;
}

}  // namespace glasslog::gui
