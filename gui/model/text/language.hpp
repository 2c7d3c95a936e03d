#pragma once

// The texts of pictures and of the window: in English, or in Brazilian Portuguese from
// portuguese_table.cpp.

#include "core/base/text/phrase.hpp"

#include <fmt/core.h>

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace glasslog::gui {

enum class Language : std::uint8_t { english, portuguese };

// "en", "pt" or "pt_BR", also "pt_BR.UTF-8". Empty for another language.
std::optional<Language> parse_language(std::string_view name);

// English and Portuguese, sorted by the English text.
std::span<const std::pair<const char*, const char*>> portuguese_texts();

// Its parts.
std::span<const std::pair<const char*, const char*>> portuguese_texts_before_a();
std::span<const std::pair<const char*, const char*>> portuguese_texts_from_a();
std::span<const std::pair<const char*, const char*>> portuguese_texts_of_zookeeper();
std::span<const std::pair<const char*, const char*>> portuguese_texts_of_security();

// Null if the table does not have the text.
const char* in_portuguese(std::string_view english);

// A text in both languages, such as the narration of a lesson. pt may be empty.
struct Bilingual {
    std::string en;
    std::string pt;
};

// Translates a text, and replaces %1 to %9 by the arguments: tr("end %1", offset).
class Translator {
public:
    constexpr Translator(Language language = Language::english) : language_(language) {}

    template <typename... Arguments>
    std::string operator()(std::string_view english, const Arguments&... arguments) const {
        return translate(english, {fmt::format("{}", arguments)...});
    }

    std::string operator()(const Phrase& text) const {
        return translate(text.pattern, text.arguments);
    }

    const std::string& operator()(const Bilingual& text) const {
        return language_ == Language::portuguese && !text.pt.empty() ? text.pt : text.en;
    }

    Language language() const { return language_; }

private:
    std::string translate(std::string_view english,
                          const std::vector<std::string>& arguments) const;

    Language language_;
};

// The text in both languages.
template <typename... Arguments>
Bilingual tr_both(const char* english, const Arguments&... arguments) {
    return {Translator(Language::english)(english, arguments...),
            Translator(Language::portuguese)(english, arguments...)};
}

std::string join(const std::vector<std::string>& parts, std::string_view separator);

// Empty parts are omitted.
std::vector<std::string> split(std::string_view text, char separator);

}  // namespace glasslog::gui
