#pragma once

// A regular expression in the syntax of RE2. Matching takes time linear in the text, so patterns
// from clients are safe.

#include "core/base/expected.hpp"

#include <functional>
#include <string>
#include <string_view>
#include <utility>

namespace glasslog {

class Pattern {
public:
    // The error says what is wrong: the syntax, a Unicode class, or too many repetitions.
    static Expected<Pattern, std::string> compile(const std::string& expression);

    // True if the whole text matches.
    bool matches(std::string_view text) const { return matcher_(text); }

private:
    using Matcher = std::function<bool(std::string_view)>;

    explicit Pattern(Matcher matcher) : matcher_(std::move(matcher)) {}

    Matcher matcher_;
};

}  // namespace glasslog
