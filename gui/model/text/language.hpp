#pragma once

// Translates the texts of pictures, of the window and of the page. The sources have them in
// English, and each gettext file in gui/locale adds a language.

#include "core/base/text/phrase.hpp"
#include "core/base/text/wording.hpp"
#include "core/trace/kinds/field_types.hpp"

#include <fmt/core.h>

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::gui {

// `code` is "en", or the name of a file in gui/locale without ".po".
struct Language {
    std::string_view code;

    // Lessons are narrated in these two.
    static const Language english;
    static const Language portuguese;

    friend bool operator==(Language, Language) = default;
};

inline constexpr Language Language::english{"en"};
inline constexpr Language Language::portuguese{"pt_BR"};

// Accepts "pt_BR", "pt_BR.UTF-8" and "pt". Returns nothing for a language without a translation.
std::optional<Language> parse_language(std::string_view name);

// Cycles through English and the languages of catalogs().
Language next_language(Language language);

// A text with plurals has one of these for each of its two English texts and each translated form.
struct Translation {
    const char* english = nullptr;  // as in gettext, a context and the byte 4 may precede it
    const char* text = nullptr;
    int form = -1;  // the index of its msgstr, or -1 for a text without plurals
};

// The translations of one .po file, without those that are fuzzy or empty.
struct Catalog {
    Language language;
    std::span<const Translation> texts;
    int (*plural_form)(std::uint64_t count) = nullptr;
};

// The build generates this function with gui/locale/compile.cmake.
std::span<const Catalog> catalogs();

// Returns null if the language does not translate the text. `count` chooses among plural forms.
const char* find_translation(Language language, std::string_view english, std::uint64_t count = 1);

// A text in both languages, such as the narration of a lesson. pt may be empty.
struct Bilingual {
    std::string en;
    std::string pt;

    friend bool operator==(const Bilingual&, const Bilingual&) = default;
};

// Translates a text, and replaces %1 to %9 by the arguments: tr("end %1", offset). For a text
// that counts something, write tr(plural("%1 record", "%1 records", count)).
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

    std::string operator()(const Wording& text) const {
        return language_ == Language::english ? text.text() : text.translated(*this);
    }

    template <typename Enum>
    std::string operator()(const trace::Word<Enum>& word) const {
        return translate(word.text(), {});
    }

    const std::string& operator()(const Bilingual& text) const {
        return language_ == Language::portuguese && !text.pt.empty() ? text.pt : text.en;
    }

    // Translates a text whose translation depends on what it is about, such as an adjective.
    std::string in_context(std::string_view context, std::string_view english) const;

    // Gives a number such as "2.5 s" the decimal mark of the language.
    std::string decimal(std::string_view number) const;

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
