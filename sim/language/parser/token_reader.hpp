#pragma once

// TokenReader: reads the words, texts and signs of one line of the scenario language.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/base/text/wording.hpp"
#include "core/base/time.hpp"
#include "core/trace/kinds/field_types.hpp"
#include "sim/language/scenario.hpp"
#include "sim/world/latency.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::sim {

enum class TokenKind : std::uint8_t { word, text, sign, end };

struct Token {
    TokenKind kind = TokenKind::end;
    std::string text;  // a quoted text is stored without its quotes
    std::int32_t line = 0;
    std::int32_t column = 0;
};

// The tokens of one line, and the position of the reader. Every take_… returns the next token and
// advances, or returns an error that names what was expected.
class TokenReader {
public:
    template <typename T>
    using Read = Expected<T, InputError>;

    // `number` is the line number, counted from 1.
    static Read<TokenReader> split(std::string_view line,
                                   const std::string& where,
                                   std::int32_t number);

    bool is_empty() const { return tokens_.size() == 1; }

    bool is_indented() const { return is_indented_; }

    bool is_at_end() const { return peek().kind == TokenKind::end; }

    const Token& peek() const { return tokens_[at_]; }

    // True before a word with an argument: "leader(orders-0)".
    bool is_at_call() const { return !is_at_end() && tokens_[at_ + 1].text == "("; }

    TextPlace place() const { return {peek().line, peek().column}; }

    // Skips the next token and returns true if it is this word or sign.
    bool skip(std::string_view text);

    // Appends the tokens that `other` has not read yet. They keep their positions.
    void append(const TokenReader& other);

    // Moves the unread words that `is_wanted` accepts into a reader of their own.
    TokenReader extract(bool (*is_wanted)(const std::string& word));

    Read<std::string> take_word(const Wording& expected);
    Read<std::string> take_text();

    // Takes one of `words`.
    Read<std::string> take_one_of(const std::vector<std::string>& words);

    // Takes one of the spellings() of an enum.
    template <typename Enum>
    Read<Enum> take_enum() {
        const auto& words = trace::spellings_of<Enum>;
        const std::string word = TRY(take_one_of({words.begin(), words.end()}));
        return *trace::Word<Enum>::from_text(word).value();
    }

    // Takes one of `names`. `kind` describes them in error messages ("a topic").
    Read<std::string> take_name(const Wording& kind, const std::vector<std::string>& names);
    Read<void> take_sign(const std::string& sign);
    Read<std::int64_t> take_count(std::int64_t low, std::int64_t high = INT64_MAX);

    // Takes a duration of at most three years: "1.5s", "20ms", "300us", "5ns".
    Read<Duration> take_duration();

    // Takes a duration in [10 ms, high], for a timeout that is sent in milliseconds.
    Read<Duration> take_timeout(Duration high = Duration::seconds(3600));

    // Also accepts "-5s".
    Read<Duration> take_signed_duration();

    // Takes a latency of at most a minute: "1ms..5ms" or "2ms".
    Read<Latency> take_range();
    Read<void> take_end();

    // The error for a next token that is not allowed here.
    InputError error(const Wording& expected,
                     const std::vector<std::string>& candidates = {}) const;
    InputError error_at(TextPlace place, Wording what, Wording expected, Wording hint) const;
    InputError error_at(TextPlace place, const InputWording& wording) const;

private:
    Read<Duration> take_duration(Duration low, const Wording& expected);

    const Token& next() { return tokens_[at_ + 1 < tokens_.size() ? at_++ : at_]; }

    std::string where_;
    bool is_indented_ = false;
    std::vector<Token> tokens_;  // ends with an `end`
    std::size_t at_ = 0;
};

// Only blanks, quotes and some signs end a word, so "acks=all" is one word.
bool ends_word(char c);

std::optional<Duration> to_duration(std::string_view text);

// "0.2" is 200: a number with up to three places after the point.
std::optional<std::int64_t> to_thousandths(std::string_view text);

// The shortest text that to_thousandths() reads as the same.
std::string thousandths_text(std::int64_t thousandths);

}  // namespace glasslog::sim
