#pragma once

// Error messages for users that can be translated.

#include "core/base/errors.hpp"
#include "core/base/text/phrase.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace glasslog {

// A Phrase whose arguments can be phrases themselves. A string does not convert to it, so a text
// cannot miss its translation by accident.
class Wording {
public:
    Wording() = default;

    // It is implicit, because most messages are plain phrases.
    Wording(Phrase text) : pattern_(std::move(text.pattern)) {
        for (std::string& argument : text.arguments)
            arguments_.push_back(verbatim(std::move(argument)));
    }

    // Wording(tr_later("%1, but none is defined"), {phrase("a topic")})
    explicit Wording(const char* pattern, std::vector<Wording> arguments)
        : pattern_(pattern), arguments_(std::move(arguments)) {}

    // For names and keywords, which are the same in every language.
    static Wording verbatim(std::string text) { return with_gist(std::move(text), {}); }

    // For a message that exists only in English, such as a broker's. Other languages get its gist.
    static Wording with_gist(std::string english, Wording gist) {
        gist.english_ = std::move(english);
        return gist;
    }

    bool empty() const { return pattern_.empty() && english_.empty(); }

    // Returns the English text.
    std::string text() const {
        if (!english_.empty()) return english_;
        Phrase flat{pattern_, {}};
        for (const Wording& argument : arguments_)
            flat.arguments.push_back(argument.text());
        return flat.text();
    }

    // `translate` turns a Phrase into the words of a language other than English.
    std::string translated(const auto& translate) const {
        if (pattern_.empty()) return english_;
        Phrase flat{pattern_, {}};
        for (const Wording& argument : arguments_)
            flat.arguments.push_back(argument.translated(translate));
        return translate(flat);
    }

private:
    std::string pattern_;
    std::vector<Wording> arguments_;
    std::string english_;
};

// The parts of the message of an InputError.
struct InputWording {
    Wording what;
    Wording expected = {};
    Wording hint = {};

    // Joins the parts as InputError::message() does.
    Wording message() const {
        Wording out = what;
        if (!expected.empty()) out = Wording(tr_later("%1; expected %2"), {out, expected});
        return hint.empty() ? out : Wording("%1; %2", {out, hint});
    }

    InputError at(std::string where, std::int32_t line = 0, std::int32_t column = 0) const {
        return {std::move(where),
                what.text(),
                expected.text(),
                hint.text(),
                line,
                column,
                std::make_shared<const InputWording>(*this)};
    }
};

// An error that was not made from a wording stays in English.
inline InputWording wording_of(const InputError& error) {
    if (error.wording) return *error.wording;
    return {Wording::verbatim(error.what),
            Wording::verbatim(error.expected),
            Wording::verbatim(error.hint)};
}

// Returns the error with another hint, unless that is empty.
inline InputError with_hint(const InputError& error, Wording hint) {
    InputWording parts = wording_of(error);
    if (!hint.empty()) parts.hint = std::move(hint);
    return parts.at(error.where, error.line, error.column);
}

// Returns an empty hint for an empty word.
inline Wording hint_at_word(const std::string& meant) {
    return meant.empty() ? Wording() : Wording(phrase("did you mean '%1'?", meant));
}

}  // namespace glasslog
