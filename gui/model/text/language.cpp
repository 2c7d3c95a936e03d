#include "gui/model/text/language.hpp"

#include "core/base/text/parse.hpp"

#include <algorithm>
#include <map>

namespace glasslog::gui {
namespace {

using TranslationIndex = std::multimap<std::string_view, const Translation*>;

// Returns one index for each catalog, because an editor may leave a file in any order.
std::vector<TranslationIndex> index_catalogs() {
    std::vector<TranslationIndex> indexes;
    for (const Catalog& catalog : catalogs()) {
        TranslationIndex& index = indexes.emplace_back();
        for (const Translation& translation : catalog.texts)
            index.emplace(translation.english, &translation);
    }
    return indexes;
}

std::string_view without_country(std::string_view code) {
    return code.substr(0, code.find_first_of("_.-"));
}

}  // namespace

std::optional<Language> parse_language(std::string_view name) {
    if (without_country(name) == Language::english.code) return Language::english;
    std::optional<Language> related;
    for (const Catalog& catalog : catalogs()) {
        const Language language = catalog.language;
        if (language.code == name.substr(0, name.find('.'))) return language;
        if (without_country(language.code) == without_country(name)) related = language;
    }
    return related;
}

Language next_language(Language language) {
    Language previous = Language::english;
    for (const Catalog& catalog : catalogs()) {
        if (previous == language) return catalog.language;
        previous = catalog.language;
    }
    return Language::english;
}

const char* find_translation(Language language, std::string_view english, std::uint64_t count) {
    const std::span<const Catalog> all = catalogs();
    const auto catalog = std::ranges::find(all, language, &Catalog::language);
    if (catalog == all.end()) return nullptr;
    static const std::vector<TranslationIndex> indexes = index_catalogs();
    const auto [first, last] = indexes[std::size_t(catalog - all.begin())].equal_range(english);
    for (auto entry = first; entry != last; ++entry) {
        const Translation& found = *entry->second;
        if (found.form == -1 || found.form == catalog->plural_form(count)) return found.text;
    }
    return nullptr;
}

std::string Translator::translate(std::string_view english,
                                  const std::vector<std::string>& arguments) const {
    // A phrase that plural() has made has its count as the first argument.
    const auto count = arguments.empty() ? std::nullopt : parse_number<std::uint64_t>(arguments[0]);
    const char* const found = find_translation(language_, english, count.value_or(1));
    return fill_pattern(found == nullptr ? english : found, arguments);
}

std::string Translator::in_context(std::string_view context, std::string_view english) const {
    const char* const found =
        find_translation(language_, fmt::format("{}\004{}", context, english));
    return std::string(found == nullptr ? english : found);
}

std::string Translator::decimal(std::string_view number) const {
    std::string text(number);
    const std::size_t point = text.find('.');
    if (point != std::string::npos) text.replace(point, 1, in_context("decimal mark", "."));
    return text;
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
