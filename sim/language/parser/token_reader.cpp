#include "sim/language/parser/token_reader.hpp"

#include "core/base/text/nearest_word.hpp"
#include "core/base/text/parse.hpp"
#include "sim/faults/duration_text.hpp"
#include "sim/language/parser/scenario_parser.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <utility>

namespace glasslog::sim {
namespace {

bool is_blank(char c) {
    return c == ' ' || c == '\t' || c == '\r';
}

constexpr std::array<std::string_view, 6> long_signs{"==", "!=", "<=", ">=", "->", "|"};
constexpr std::string_view short_signs = "(){},<>=|";

struct Unit {
    std::string_view name;
    std::int64_t nanoseconds;
};

// This limit keeps every sum of times in a scenario from overflowing.
constexpr Duration duration_max = Duration::seconds(100'000'000);
constexpr Duration latency_max = Duration::seconds(60);

constexpr std::array units{Unit{"ns", 1},
                           Unit{"us", 1'000},
                           Unit{"ms", 1'000'000},
                           Unit{"min", 60'000'000'000},
                           Unit{"s", 1'000'000'000}};

// Other spellings of some words. Only the usual ones are printed.
std::string_view usual_spelling(std::string_view word) {
    if (word == "hw") return "high-watermark";
    if (const FaultKind* const fault = find_fault_kind(word)) return fault->name;
    return word == "isolation=read_committed" ? "read-committed" : word;
}

// The sign that begins here, or nothing.
std::string_view sign_at(std::string_view rest) {
    for (const std::string_view sign : long_signs) {
        if (rest.starts_with(sign)) return rest.substr(0, sign.size());
    }
    return short_signs.find(rest.front()) == std::string_view::npos ? "" : rest.substr(0, 1);
}

// Returns the end of the word that begins at `at`. A comma within the value of key=value belongs
// to the word, as in cleanup.policy=compact,delete.
std::size_t end_of_word(std::string_view line, std::size_t at) {
    for (bool is_value = false; at < line.size(); ++at) {
        const bool continues = at + 1 < line.size() && !ends_word(line[at + 1]);
        if (ends_word(line[at]) && !(is_value && line[at] == ',' && continues)) break;
        is_value = is_value || line[at] == '=';
    }
    return at;
}

}  // namespace

bool ends_word(char c) {
    return is_blank(c) || std::string_view("(){},<>|\"#").find(c) != std::string_view::npos;
}

TokenReader::Read<TokenReader> TokenReader::split(std::string_view line,
                                                  const std::string& where,
                                                  std::int32_t number) {
    TokenReader out;
    out.where_ = where;
    out.is_indented_ = !line.empty() && is_blank(line.front());
    // With these, a terminal would hide a guest from the user who reads a file before running it.
    if (const std::size_t hiding = line.find_first_of("\b\x1b"); hiding != line.npos) {
        return Unexpected{out.error_at({number, static_cast<std::int32_t>(hiding) + 1},
                                       phrase("the line has a control character"),
                                       {},
                                       {})};
    }
    std::size_t at = 0;
    while (at < line.size()) {
        if (is_blank(line[at])) {
            ++at;
            continue;
        }
        if (line[at] == '#') break;
        Token token;
        token.line = number;
        token.column = static_cast<std::int32_t>(at) + 1;
        if (line[at] == '"') {
            const std::size_t close = line.find('"', at + 1);
            if (close == std::string_view::npos) {
                return Unexpected{out.error_at({number, token.column},
                                               phrase("the closing quote is missing"),
                                               phrase("a closing \""),
                                               {})};
            }
            token.kind = TokenKind::text;
            token.text = line.substr(at + 1, close - at - 1);
            at = close + 1;
        } else if (const std::string_view sign = sign_at(line.substr(at)); !sign.empty()) {
            token.kind = TokenKind::sign;
            token.text = sign;
            at += sign.size();
        } else {
            const std::size_t begin = at;
            at = end_of_word(line, at);
            token.kind = TokenKind::word;
            token.text = usual_spelling(line.substr(begin, at - begin));
        }
        out.tokens_.push_back(std::move(token));
    }
    out.tokens_.push_back({TokenKind::end, "", number, static_cast<std::int32_t>(line.size()) + 1});
    return out;
}

bool TokenReader::skip(std::string_view text) {
    if (peek().kind == TokenKind::text || peek().kind == TokenKind::end) return false;
    if (peek().text != text) return false;
    next();
    return true;
}

void TokenReader::append(const TokenReader& other) {
    tokens_.pop_back();
    const auto unread = other.tokens_.begin() + static_cast<std::ptrdiff_t>(other.at_);
    tokens_.insert(tokens_.end(), unread, other.tokens_.end());
}

TokenReader TokenReader::extract(bool (*is_wanted)(const std::string& word)) {
    TokenReader extracted = *this;
    const auto is_extracted = [&](const Token& token) {
        return token.kind == TokenKind::word && is_wanted(token.text);
    };
    const auto is_left = [&](const Token& token) {
        return token.kind != TokenKind::end && !is_extracted(token);
    };
    const auto erase_unread = [this](std::vector<Token>& tokens, const auto& predicate) {
        const auto unread = tokens.begin() + static_cast<std::ptrdiff_t>(at_);
        tokens.erase(std::remove_if(unread, tokens.end(), predicate), tokens.end());
    };
    erase_unread(tokens_, is_extracted);
    erase_unread(extracted.tokens_, is_left);
    return extracted;
}

InputError TokenReader::error_at(TextPlace place,
                                 Wording what,
                                 Wording expected,
                                 Wording hint) const {
    return error_at(place, InputWording{std::move(what), std::move(expected), std::move(hint)});
}

InputError TokenReader::error_at(TextPlace place, const InputWording& wording) const {
    return wording.at(where_, place.line, place.column);
}

InputError TokenReader::error(const Wording& expected,
                              const std::vector<std::string>& candidates) const {
    const Token& token = peek();
    Wording what = phrase("unexpected end of the line");
    if (token.kind == TokenKind::text) what = phrase("unexpected text \"%1\"", token.text);
    if (token.kind == TokenKind::word) what = phrase("unexpected word '%1'", token.text);
    if (token.kind == TokenKind::sign) what = phrase("unexpected '%1'", token.text);
    const std::string near =
        token.kind == TokenKind::word ? nearest_word(token.text, candidates) : "";
    return error_at(place(), std::move(what), expected, hint_at_word(near));
}

TokenReader::Read<std::string> TokenReader::take_word(const Wording& expected) {
    if (peek().kind != TokenKind::word) return Unexpected{error(expected)};
    return next().text;
}

TokenReader::Read<std::string> TokenReader::take_text() {
    if (peek().kind != TokenKind::text) return Unexpected{error(phrase("a text in \"quotes\""))};
    return next().text;
}

TokenReader::Read<std::string> TokenReader::take_one_of(const std::vector<std::string>& words) {
    for (const std::string& word : words) {
        if (skip(word)) return word;
    }
    if (words.size() < 2)
        return Unexpected{error(Wording::verbatim(words.empty() ? "" : words.front()), words)};
    const std::string others = fmt::format("{}", fmt::join(words.begin(), words.end() - 1, ", "));
    return Unexpected{error(phrase("%1 or %2", others, words.back()), words)};
}

TokenReader::Read<std::string> TokenReader::take_name(const Wording& kind,
                                                      const std::vector<std::string>& names) {
    for (const std::string& name : names) {
        if (skip(name)) return name;
    }
    if (names.empty())
        return Unexpected{error(Wording(tr_later("%1, but none is defined"), {kind}))};
    const Wording list = Wording::verbatim(fmt::format("{}", fmt::join(names, ", ")));
    return Unexpected{error(Wording("%1: %2", {kind, list}), names)};
}

TokenReader::Read<void> TokenReader::take_sign(const std::string& sign) {
    if (!skip(sign)) return Unexpected{error(Wording::verbatim("'" + sign + "'"))};
    return {};
}

TokenReader::Read<std::int64_t> TokenReader::take_count(std::int64_t low, std::int64_t high) {
    const Wording expected = high == INT64_MAX ? phrase("a number >= %1", low)
                                               : phrase("a number from %1 to %2", low, high);
    if (peek().kind != TokenKind::word) return Unexpected{error(expected)};
    const auto value = parse_number<std::int64_t>(peek().text);
    if (!value || *value < low || *value > high) return Unexpected{error(expected)};
    next();
    return *value;
}

TokenReader::Read<Duration> TokenReader::take_duration() {
    return take_duration(Duration{}, phrase("a time such as 1.5s, 20ms or 300us"));
}

Expected<Duration, InputError> TokenReader::take_timeout(Duration high) {
    const InputError outside = error(phrase("a time from %1 to %2", "10ms", duration_text(high)));
    const Duration time = TRY(take_duration());
    if (time < Duration::milliseconds(10) || time > high) return Unexpected{outside};
    return time;
}

TokenReader::Read<Duration> TokenReader::take_signed_duration() {
    return take_duration(Duration{} - duration_max, phrase("a time such as 1.5s or -20ms"));
}

TokenReader::Read<Duration> TokenReader::take_duration(Duration low, const Wording& expected) {
    if (peek().kind != TokenKind::word) return Unexpected{error(expected)};
    const auto value = to_duration(peek().text);
    if (!value || *value < low || *value > duration_max) return Unexpected{error(expected)};
    next();
    return *value;
}

TokenReader::Read<Latency> TokenReader::take_range() {
    const Wording expected = phrase("a time range such as 1ms..5ms, at most 60s");
    if (peek().kind != TokenKind::word) return Unexpected{error(expected)};
    const std::string_view text = peek().text;
    const std::size_t dots = text.find("..");
    const bool is_single = dots == std::string_view::npos;
    const auto low = to_duration(text.substr(0, dots));
    const auto high = is_single ? low : to_duration(text.substr(dots + 2));
    if (!low || !high || *low > *high || *low < Duration{} || *high > latency_max)
        return Unexpected{error(expected)};
    next();
    return Latency{*low, *high, Shape::uniform};
}

TokenReader::Read<void> TokenReader::take_end() {
    if (!is_at_end()) return Unexpected{error(phrase("the end of the line"))};
    return {};
}

std::optional<Duration> to_duration(std::string_view text) {
    if (text.starts_with('-')) {
        if (text.starts_with("--")) return std::nullopt;
        const auto positive = to_duration(text.substr(1));
        return positive ? std::optional(Duration{} - *positive) : std::nullopt;
    }
    for (const Unit& unit : units) {
        if (!text.ends_with(unit.name)) continue;
        const std::string_view digits = text.substr(0, text.size() - unit.name.size());
        const std::size_t dot = digits.find('.');
        const auto whole = parse_number<std::int64_t>(digits.substr(0, dot));
        if (!whole || *whole > 1'000'000'000'000'000'000 / unit.nanoseconds) return std::nullopt;
        std::int64_t ns = *whole * unit.nanoseconds;
        if (dot == std::string_view::npos) return Duration::nanoseconds(ns);
        std::int64_t place = unit.nanoseconds;
        for (const char c : digits.substr(dot + 1)) {
            if (c < '0' || c > '9') return std::nullopt;
            place /= 10;
            ns += (c - '0') * place;
        }
        return Duration::nanoseconds(ns);
    }
    return std::nullopt;
}

std::optional<std::int64_t> to_thousandths(std::string_view text) {
    constexpr std::int64_t thousandth = 1'000'000;  // one millisecond in nanoseconds
    if (text.find_first_not_of("0123456789.") != std::string_view::npos) return std::nullopt;
    const auto seconds = to_duration(std::string(text) + "s");
    if (!seconds || seconds->nanoseconds() % thousandth != 0) return std::nullopt;
    return seconds->nanoseconds() / thousandth;
}

std::string thousandths_text(std::int64_t thousandths) {
    std::string out = std::to_string(thousandths / 1000);
    if (thousandths % 1000 == 0) return out;
    out += fmt::format(".{:03}", thousandths % 1000);
    while (out.back() == '0')
        out.pop_back();
    return out;
}

}  // namespace glasslog::sim
