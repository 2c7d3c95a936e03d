#pragma once

// Texts for people that can be translated. xgettext extracts the literal patterns of phrase(),
// plural() and tr_later() into the files of gui/locale.

#include <fmt/core.h>

#include <concepts>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog {

// Marks an English text that is translated where it is shown.
constexpr const char* tr_later(const char* english) {
    return english;
}

// Replaces %1 to %9 in the pattern by the arguments. Other characters stay as they are.
std::string fill_pattern(std::string_view pattern, std::span<const std::string> arguments);

// A sentence whose language is not chosen yet. The code that knows the facts makes it, and the code
// that shows it translates the pattern and then fills it. Nothing else looks at its words.
struct Phrase {
    std::string pattern;  // in English: "%1 has lost %2 records"
    std::vector<std::string> arguments;

    // Returns the English sentence.
    std::string text() const { return fill_pattern(pattern, arguments); }

    // Returns the form for a field of a trace event: the pattern and the arguments, separated by
    // tabs. A tab in one of them becomes a space.
    std::string packed() const;

    // Reverses packed(). A text without a tab becomes a phrase without arguments.
    static Phrase unpack(std::string_view packed);

    friend bool operator==(const Phrase&, const Phrase&) = default;
};

// phrase("%1 has lost %2 records", node, count)
template <typename... Arguments>
Phrase phrase(std::string_view pattern, const Arguments&... arguments) {
    return {std::string(pattern), {fmt::format("{}", arguments)...}};
}

// A phrase whose words depend on a count, which is its %1. Further arguments are %2, %3 and so on:
// plural("%2 has lost %1 record", "%2 has lost %1 records", count, node)
template <std::integral Count, typename... Arguments>
Phrase plural(std::string_view one,
              std::string_view many,
              Count count,
              const Arguments&... arguments) {
    return phrase(count == 1 ? one : many, count, arguments...);
}

}  // namespace glasslog
